-- A range of numbers must be free before one of them is taken.
-- Run with -c 32 -T 30 at ser
CREATE TABLE claim (number bigint PRIMARY KEY);
INSERT INTO claim SELECT i * 10000 FROM generate_series(1, 40000) AS i;
ANALYZE;

-- transaction call
\set pause random(180, 420)
\set n random(1, 400000000)
BEGIN;
SELECT count(*) FROM claim WHERE number BETWEEN :n - 50000 AND :n + 50000;
\sleep :pause ms
INSERT INTO claim VALUES (:n) ON CONFLICT DO NOTHING;
COMMIT;
