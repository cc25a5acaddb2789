-- Does a fixed order of access prevent the deadlock?
--
-- Alice sends 10 to Bob, and Bob sends 20 to Alice. Now both update the accounts in alphabetical order, whichever way
-- the money moves. The database is PostgreSQL.
--
-- algorithms: postgres, innodb-rr, 2pl, wait-die
-- predict: Both send their first UPDATE before either sends the second. How do the transfers end?
-- answer: One waits for the other, and then both commit.
-- choice: One is aborted, and the other commits.
-- choice: Both commit without a wait.
-- goal: Make one wait, and let both commit.
-- reached: wait, all commit
--
-- explanation: The second transfer waits for Alice's account before it has locked Bob's, so the first can finish. If
-- all transactions lock rows in the same order, the waits cannot form a cycle. No order of these statements deadlocks.
--
-- Wait-die may still abort a transfer. It looks only at the ages of the transactions, so it also refuses harmless waits.
CREATE TABLE account (owner varchar(20) PRIMARY KEY, balance int);
INSERT INTO account VALUES ('Alice', 100), ('Bob', 100);

Alice: BEGIN;
Alice: UPDATE account SET balance = balance - 10 WHERE owner = 'Alice';
Bob:   BEGIN;
Bob:   UPDATE account SET balance = balance + 20 WHERE owner = 'Alice';
Alice: UPDATE account SET balance = balance + 10 WHERE owner = 'Bob';
Alice: COMMIT;
Bob:   UPDATE account SET balance = balance - 20 WHERE owner = 'Bob';
Bob:   COMMIT;
