CREATE TABLE t (id int PRIMARY KEY, n int);
INSERT INTO t VALUES (1, 0), (2, 0);
-- invariant the rows stay equal: SELECT min(n) = max(n) FROM t
-- transaction add
BEGIN;
UPDATE t SET n = n + 1 WHERE id = 1;
UPDATE t SET n = n + 1 WHERE id = 2;
COMMIT;
-- transaction report
BEGIN READ ONLY;
SELECT n FROM t WHERE id = 1;
SELECT n FROM t WHERE id = 2;
COMMIT;
