CREATE TABLE t (id int PRIMARY KEY, n int);
INSERT INTO t VALUES (1, 0), (2, 0), (3, 0);
CREATE TABLE log (n int);
-- invariant no update is lost: SELECT (SELECT sum(n) FROM t) = (SELECT count(*) FROM log)
-- transaction add
\set id random(4, 30)
BEGIN;
SELECT count(*) AS found FROM t WHERE id = :id \gset
\if :found = 0
INSERT INTO t VALUES (:id, 1);
\else
UPDATE t SET n = n + 1 WHERE id = :id;
\endif
INSERT INTO log VALUES (1);
COMMIT;
