CREATE TABLE counter (id int PRIMARY KEY, n int NOT NULL);
INSERT INTO counter VALUES (1, 0);

-- transaction add
BEGIN;
UPDATE counter SET n = n + 1 WHERE id = 1;
\sleep 1 ms
COMMIT;
