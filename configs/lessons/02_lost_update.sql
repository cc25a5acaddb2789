-- Does REPEATABLE READ prevent a lost update?
--
-- An account holds 100. Alice deposits 10, and Bob deposits 20. Each reads the balance, adds the deposit in the
-- application, and writes the sum back. The database is MySQL (InnoDB) at its default level, REPEATABLE READ.
--
-- algorithms: mysql, postgres-rr, 2pl, occ
-- predict: Both read the balance. Then Alice writes, and then Bob. What is the balance at the end?
-- choice: 130. Both deposits count.
-- choice: 110. The database refuses Bob.
-- answer: 120. Alice's deposit is lost.
-- goal: Make a deposit vanish.
-- reached: broken
--
-- explanation: The second writer may have to wait for the lock, but its sum comes from the old balance. InnoDB lets it
-- overwrite the newer value. This is a lost update. PostgreSQL has a level of the same name, and refuses that write.
--
-- Let the database do the addition: drop the SELECT, and write SET balance = balance + 10. InnoDB then always ends
-- with 130.
CREATE TABLE account (id int PRIMARY KEY, balance int) ENGINE = InnoDB;
CREATE TABLE deposit (payer varchar(20) PRIMARY KEY, amount int) ENGINE = InnoDB;
INSERT INTO account VALUES (1, 100);

Alice: BEGIN;
Alice: SELECT balance FROM account WHERE id = 1 \gset
Bob:   BEGIN;
Bob:   SELECT balance FROM account WHERE id = 1 \gset
Alice: INSERT INTO deposit VALUES ('Alice', 10);
Alice: UPDATE account SET balance = :balance + 10 WHERE id = 1;
Bob:   INSERT INTO deposit VALUES ('Bob', 20);
Bob:   UPDATE account SET balance = :balance + 20 WHERE id = 1;
Alice: COMMIT;
Bob:   COMMIT;

-- invariant every deposit counts: SELECT balance = 100 + (SELECT coalesce(sum(amount), 0) FROM deposit) FROM account
-- broken: A deposit is lost
