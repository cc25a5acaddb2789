CREATE TABLE t (id int PRIMARY KEY, n int);
INSERT INTO t VALUES (1, 0), (2, 0), (3, 0);
CREATE TABLE invoice (number int);
-- invariant numbers are unique: SELECT count(*) = count(DISTINCT number) FROM invoice
-- transaction bill
BEGIN;
SELECT n FROM t WHERE id = 1 \gset
UPDATE t SET n = n + 1 WHERE id = 1;
INSERT INTO invoice VALUES (:n);
COMMIT;
