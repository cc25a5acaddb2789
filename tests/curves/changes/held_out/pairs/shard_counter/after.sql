-- After: spread the campaign total over sixteen rows
CREATE TABLE totals (id int PRIMARY KEY, raised bigint NOT NULL);
CREATE TABLE donations (id serial PRIMARY KEY, donor_id int NOT NULL, amount int NOT NULL);
INSERT INTO totals SELECT i, 0 FROM generate_series(1, 16) AS s(i);

-- transaction donate, weight 9
\set d random(1, 10000)
\set amt random(1, 100)
\set slot random(1, 16)
BEGIN;
INSERT INTO donations (donor_id, amount) VALUES (:d, :amt);
UPDATE totals SET raised = raised + :amt WHERE id = :slot;
COMMIT;

-- transaction show_total, weight 1
SELECT SUM(raised) FROM totals;
