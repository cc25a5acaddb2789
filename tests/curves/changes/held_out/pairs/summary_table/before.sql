-- Before: maintain branch totals on every write instead of summing for the dashboard
CREATE TABLE invoices (id int PRIMARY KEY, branch_id int NOT NULL, amount int NOT NULL);
INSERT INTO invoices SELECT i, 1 + i % 2, 100 FROM generate_series(1, 2000) AS s(i);

-- transaction add_charge, weight 49
\set k random(1, 2000)
\set amt random(1, 50)
\set b 1 + :k % 2
BEGIN;
UPDATE invoices SET amount = amount + :amt WHERE id = :k;
SELECT amount FROM invoices WHERE id = :k;
COMMIT;

-- transaction dashboard, weight 1
\set b random(1, 2)
SELECT SUM(amount) FROM invoices WHERE branch_id = :b;
