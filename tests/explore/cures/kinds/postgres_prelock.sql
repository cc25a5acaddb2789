CREATE TABLE t (id int PRIMARY KEY, n int);
INSERT INTO t VALUES (1, 0), (2, 0), (3, 0);
-- invariant the sum stays: SELECT sum(n) = 0 FROM t
-- transaction move
\set a random(1, 3)
\set b random(1, 3)
BEGIN;
UPDATE t SET n = n - 1 WHERE id = :a;
UPDATE t SET n = n + 1 WHERE id = :b;
COMMIT;
