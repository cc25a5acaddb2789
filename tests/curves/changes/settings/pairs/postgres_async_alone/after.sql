-- After: commit without a flush, with one client
CREATE TABLE item (id integer PRIMARY KEY, code int NOT NULL, sold int NOT NULL);
INSERT INTO item SELECT i, i * 7 % 1000, 0 FROM generate_series(1, 1000) AS s(i);
SET synchronous_commit = off;

-- transaction sell
\set id random(1, 1000)
UPDATE item SET sold = sold + 1 WHERE id = :id;
