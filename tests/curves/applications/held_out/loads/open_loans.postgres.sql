-- A limit on the open loans of a reader, with a partial index.
-- Run with -c 32 -T 30 at ser
CREATE TABLE loan (id bigserial PRIMARY KEY, reader int NOT NULL, is_open boolean NOT NULL);
CREATE INDEX loan_open ON loan (reader) WHERE is_open;
INSERT INTO loan (reader, is_open) SELECT i * 7919 % 20011, i % 5 = 0 FROM generate_series(1, 50000) AS i;
ANALYZE;

-- transaction call
\set pause random(180, 420)
\set r random(0, 20010)
BEGIN;
SELECT count(*) FROM loan WHERE reader = :r AND is_open;
\sleep :pause ms
INSERT INTO loan (reader, is_open) VALUES (:r, true);
COMMIT;
