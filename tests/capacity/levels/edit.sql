CREATE TABLE page (id int PRIMARY KEY, n int);
INSERT INTO page SELECT g, 0 FROM generate_series(1, 10) g;
-- transaction edit
\set a random(1, 10)
BEGIN;
SELECT n FROM page WHERE id = :a \gset
\sleep 6 ms
UPDATE page SET n = :n + 1 WHERE id = :a;
COMMIT;
