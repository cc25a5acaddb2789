-- How does an update get lost?
--
-- goal: make a deposit vanish
--
-- explanation: Both sessions read the balance 100, and each writes its own sum back. The second UPDATE waits, and then
-- overwrites the first deposit. FOR UPDATE on the SELECT repairs it, and so does SET balance = balance + 10.
CREATE TABLE account (id int PRIMARY KEY, balance int NOT NULL);
CREATE TABLE deposit (payer text, amount int);
INSERT INTO account VALUES (1, 100);

Alice: BEGIN;
Alice: SELECT balance FROM account WHERE id = 1 \gset
Bob:   BEGIN;
Bob:   SELECT balance FROM account WHERE id = 1 \gset
Alice: UPDATE account SET balance = :balance + 10 WHERE id = 1;
Bob:   UPDATE account SET balance = :balance + 20 WHERE id = 1;
Alice: INSERT INTO deposit VALUES ('Alice', 10);
Alice: COMMIT;
Bob:   INSERT INTO deposit VALUES ('Bob', 20);
Bob:   COMMIT;

-- invariant every deposit counts: SELECT balance = 100 + (SELECT coalesce(sum(amount), 0) FROM deposit) FROM account
-- broken: A deposit is lost
