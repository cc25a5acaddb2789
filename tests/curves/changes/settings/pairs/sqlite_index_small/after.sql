-- After: index 500 rows
PRAGMA journal_mode = WAL;
CREATE TABLE item (id integer PRIMARY KEY, code int NOT NULL, sold int NOT NULL);
INSERT INTO item SELECT i, i * 7 % 500, 0 FROM generate_series(1, 500) AS s(i);
CREATE INDEX item_code ON item (code);

-- transaction look
\set code random(1, 500)
SELECT sold FROM item WHERE code = :code;
