CREATE TABLE t (id int PRIMARY KEY, n int);
INSERT INTO t VALUES (1, 0), (2, 0), (3, 0);
CREATE TABLE log (n int);
-- invariant no update is lost: SELECT (SELECT sum(n) FROM t) = (SELECT count(*) FROM log)
-- transaction add
BEGIN;
SELECT n FROM t WHERE id = 1 \gset
UPDATE t SET n = :n + 1 WHERE id = 1;
INSERT INTO log VALUES (1);
COMMIT;
