-- No queue: new lockers join a pool, and a visitor borrows the one that has been free the longest and then gives it back.
CREATE TABLE locker (id bigserial PRIMARY KEY, borrower int, free_since timestamptz NOT NULL DEFAULT now());
CREATE INDEX locker_free ON locker (free_since) WHERE borrower IS NULL;
INSERT INTO locker (borrower) SELECT NULL FROM generate_series(1, 20);
-- queue locker: none

-- transaction send
INSERT INTO locker (borrower) VALUES (NULL);

-- transaction work
\set visitor random(1, 100000)
UPDATE locker SET borrower = :visitor
WHERE id = (SELECT id FROM locker WHERE borrower IS NULL ORDER BY free_since LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id AS mine \gset
\sleep 100 ms
UPDATE locker SET borrower = NULL, free_since = now() WHERE id = :mine;
