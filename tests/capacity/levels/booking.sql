CREATE TABLE seat (id int PRIMARY KEY, n int);
INSERT INTO seat SELECT g, 0 FROM generate_series(1, 2) g;
-- transaction book
\set a random(1, 2)
BEGIN;
UPDATE seat SET n = n + 1 WHERE id = :a;
\sleep 20 ms
COMMIT;
