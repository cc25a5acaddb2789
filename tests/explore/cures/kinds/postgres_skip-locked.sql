CREATE TABLE job (id int PRIMARY KEY, state text, runs int);
INSERT INTO job SELECT i, 'new', 0 FROM generate_series(1, 20) AS i;
-- invariant each job runs once: SELECT max(runs) <= 1 FROM job
-- transaction work
UPDATE job SET state = 'done', runs = runs + 1 WHERE id = (SELECT id FROM job WHERE state = 'new' ORDER BY id LIMIT 1);
