-- A sensor compares with its latest reading, which a backward search with LIMIT finds.
-- Run with -c 32 -T 30 at ser
CREATE TABLE reading (id bigserial PRIMARY KEY, sensor int NOT NULL, value int);
CREATE INDEX reading_sensor ON reading (sensor, id);
INSERT INTO reading (sensor, value) SELECT i * 7919 % 2000, i FROM generate_series(1, 30000) AS i;
ANALYZE;

-- transaction call
\set pause random(180, 420)
\set s random(0, 1999)
BEGIN;
SELECT value FROM reading WHERE sensor = :s ORDER BY id DESC LIMIT 1;
\sleep :pause ms
INSERT INTO reading (sensor, value) VALUES (:s, 1);
COMMIT;
