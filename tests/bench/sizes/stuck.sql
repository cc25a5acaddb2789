-- Arrivals queue for :rows rows, whose holders outlast the run.
CREATE TABLE tally (id int PRIMARY KEY, n int);
INSERT INTO tally SELECT g, 0 FROM generate_series(1, 200) g;

-- transaction add
\set id random(1, :rows)
BEGIN;
UPDATE tally SET n = n + 1 WHERE id = :id;
\sleep 60 s
COMMIT;
