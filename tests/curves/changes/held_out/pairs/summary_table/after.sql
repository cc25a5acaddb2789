-- After: maintain branch totals on every write instead of summing for the dashboard
CREATE TABLE invoices (id int PRIMARY KEY, branch_id int NOT NULL, amount int NOT NULL);
CREATE TABLE branch_totals (id int PRIMARY KEY, total bigint NOT NULL);
INSERT INTO invoices SELECT i, 1 + i % 2, 100 FROM generate_series(1, 2000) AS s(i);
INSERT INTO branch_totals SELECT i, 100000 FROM generate_series(1, 2) AS s(i);

-- transaction add_charge, weight 49
\set k random(1, 2000)
\set amt random(1, 50)
\set b 1 + :k % 2
BEGIN;
UPDATE invoices SET amount = amount + :amt WHERE id = :k;
UPDATE branch_totals SET total = total + :amt WHERE id = :b;
SELECT amount FROM invoices WHERE id = :k;
COMMIT;

-- transaction dashboard, weight 1
\set b random(1, 2)
SELECT total FROM branch_totals WHERE id = :b;
