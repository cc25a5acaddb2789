CREATE TABLE t (id int PRIMARY KEY, n int);
INSERT INTO t VALUES (1, 0), (2, 0), (3, 0);
-- invariant the sum stays: SELECT sum(n) = 0 FROM t
-- transaction move
BEGIN;
UPDATE t SET n = n - 1 WHERE id = 1;
UPDATE t SET n = n + 1 WHERE id = 2;
