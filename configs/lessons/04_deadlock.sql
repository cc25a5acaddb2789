-- What happens when two transfers run in opposite directions?
--
-- Alice sends 10 to Bob, and Bob sends 20 to Alice. Each transfer debits the sender first, and then credits the
-- receiver. The database is PostgreSQL. A transaction keeps the lock on a changed row until it ends.
--
-- algorithms: postgres, innodb-rr, 2pl, wait-die
-- predict: Both debit before either credits. How do the transfers end?
-- choice: One waits for the other, and then both commit.
-- answer: One is aborted, and the other commits.
-- choice: Both are aborted.
-- goal: Make Alice and Bob wait for each other.
-- reached: deadlock
-- live: bank
--
-- explanation: Each transaction holds the lock that the other needs next. This cycle of waits is a deadlock. The
-- database aborts one transaction, the victim, and releases its locks. No money is lost, but the application must retry
-- the victim.
--
-- Wait-die prevents the cycle instead: it aborts a younger transaction that would wait for an older one.
CREATE TABLE account (owner varchar(20) PRIMARY KEY, balance int);
INSERT INTO account VALUES ('Alice', 100), ('Bob', 100);

Alice: BEGIN;
Alice: UPDATE account SET balance = balance - 10 WHERE owner = 'Alice';
Bob:   BEGIN;
Bob:   UPDATE account SET balance = balance - 20 WHERE owner = 'Bob';
Alice: UPDATE account SET balance = balance + 10 WHERE owner = 'Bob';
Bob:   UPDATE account SET balance = balance + 20 WHERE owner = 'Alice';
Alice: COMMIT;
Bob:   COMMIT;
