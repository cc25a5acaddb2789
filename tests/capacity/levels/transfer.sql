CREATE TABLE account (id int PRIMARY KEY, n int);
INSERT INTO account SELECT g, 0 FROM generate_series(1, 200) g;
-- transaction transfer
\set a random(1, 200)
\set b random(1, 200)
BEGIN;
UPDATE account SET n = n - 1 WHERE id = :a;
\sleep 4 ms
UPDATE account SET n = n + 1 WHERE id = :b;
COMMIT;
