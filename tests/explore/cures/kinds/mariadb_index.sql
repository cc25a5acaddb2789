CREATE TABLE t (id int PRIMARY KEY, owner int, n int);
INSERT INTO t VALUES (1, 1, 0), (2, 2, 0), (3, 3, 0), (4, 4, 0), (5, 5, 0), (6, 6, 0), (7, 7, 0), (8, 8, 0);
CREATE TABLE u (id int PRIMARY KEY, n int);
INSERT INTO u VALUES (1, 0);
-- invariant the sums agree: SELECT (SELECT sum(n) FROM t) = (SELECT n FROM u)
-- transaction first
BEGIN;
UPDATE t SET n = n + 1 WHERE owner = 1;
UPDATE u SET n = n + 1 WHERE id = 1;
COMMIT;
-- transaction fifth
BEGIN;
UPDATE u SET n = n + 1 WHERE id = 1;
UPDATE t SET n = n + 1 WHERE owner = 5;
COMMIT;
