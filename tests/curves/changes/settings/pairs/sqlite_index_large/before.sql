-- Before: index 20,000 rows
PRAGMA journal_mode = WAL;
CREATE TABLE item (id integer PRIMARY KEY, code int NOT NULL, sold int NOT NULL);
INSERT INTO item SELECT i, i * 7 % 20000, 0 FROM generate_series(1, 20000) AS s(i);

-- transaction look
\set code random(1, 20000)
SELECT sold FROM item WHERE code = :code;
