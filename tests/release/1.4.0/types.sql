CREATE TABLE account (id int PRIMARY KEY, balance bigint NOT NULL);
INSERT INTO account SELECT g, 100 FROM generate_series(1, 20) AS g;

-- transaction transfer, weight 3
\set payer random(1, 10)
\set payee random(11, 20)
BEGIN;
UPDATE account SET balance = balance - 1 WHERE id = :payer; -- cost: exp(2ms)
UPDATE account SET balance = balance + 1 WHERE id = :payee;
COMMIT;

-- transaction audit
SELECT sum(balance) FROM account;

-- invariant no money is lost: SELECT sum(balance) = 2000 FROM account
