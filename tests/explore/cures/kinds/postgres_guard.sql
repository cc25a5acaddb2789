CREATE TABLE job (id int PRIMARY KEY, state text, runs int);
INSERT INTO job SELECT i, 'new', 0 FROM generate_series(1, 20) AS i;
-- invariant each job runs once: SELECT max(runs) <= 1 FROM job
-- transaction work
\set id random(1, 20)
SELECT runs FROM job WHERE id = :id \gset
\if :runs = 0
UPDATE job SET runs = runs + 1 WHERE id = :id;
\endif
