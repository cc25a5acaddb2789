CREATE TABLE item (id int PRIMARY KEY, n int);
INSERT INTO item SELECT g, 0 FROM generate_series(1, 20) g;
-- transaction browse, weight 80
\set a random(1, 20)
SELECT n FROM item WHERE id = :a;
-- transaction buy, weight 19
\set a random(1, 20)
BEGIN;
UPDATE item SET n = n - 1 WHERE id = :a;
\sleep 4 ms
COMMIT;
-- transaction restock, weight 1
\set a random(1, 20)
BEGIN;
UPDATE item SET n = n + 19 WHERE id = :a;
\sleep 30 ms
COMMIT;
