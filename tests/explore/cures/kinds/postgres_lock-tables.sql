CREATE TABLE t (id int, n int);
INSERT INTO t VALUES (1, 0), (2, 0);
-- invariant the sum stays: SELECT sum(n) = 0 FROM t
-- transaction move
\set a random(1, 2)
\set b 3 - :a
BEGIN;
UPDATE t SET n = n - 1 WHERE id = :a;
UPDATE t SET n = n + 1 WHERE id = :b;
COMMIT;
