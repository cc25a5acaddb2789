-- Why do two transfers between the same accounts deadlock?
--
-- goal: make the two transfers deadlock
--
-- explanation: Each transfer locks its source first, so the two take the same locks in opposite orders. Update the
-- account with the lower id first, and the second transfer only waits.
CREATE TABLE account (id int PRIMARY KEY, balance numeric(10,2) NOT NULL CHECK (balance >= 0));
INSERT INTO account VALUES (1, 100), (2, 100);

T1: BEGIN;
T2: BEGIN;
T1: UPDATE account SET balance = balance - 10 WHERE id = 1;
T2: UPDATE account SET balance = balance - 25 WHERE id = 2;
T1: UPDATE account SET balance = balance + 10 WHERE id = 2;
T2: UPDATE account SET balance = balance + 25 WHERE id = 1;
T1: COMMIT;
T2: COMMIT;

-- invariant no money is lost: SELECT sum(balance) = 200 FROM account
