-- How does SERIALIZABLE stop write skew?
--
-- Alice and Bob again count the doctors on call, and leave if there are two. Now the database is PostgreSQL at
-- SERIALIZABLE, which uses serializable snapshot isolation (SSI).
--
-- algorithms: postgres-ser, postgres-rr, innodb-ser, ssi
-- predict: Both count, then both update, then both commit. What does PostgreSQL do?
-- choice: It makes the first UPDATE wait for the other reader.
-- answer: It lets both update, and refuses the second COMMIT.
-- choice: It lets both commit.
-- goal: Make PostgreSQL refuse a doctor.
-- reached: abort
--
-- explanation: SSI records what each transaction reads, and these records block no writer. Alice read the row that Bob
-- changes, so Alice must come before Bob. Bob read the row that Alice changes, so Bob must come before Alice. Both
-- cannot hold, and PostgreSQL refuses one of them. No order sends both doctors home.
--
-- At SERIALIZABLE, MySQL (InnoDB) locks the rows that it reads. There, the same order ends in a deadlock.
CREATE TABLE doctor (name varchar(20) PRIMARY KEY, on_call boolean);
INSERT INTO doctor VALUES ('Alice', true), ('Bob', true);

Alice: BEGIN;
Alice: SELECT count(*) AS doctors FROM doctor WHERE on_call \gset
Bob:   BEGIN;
Bob:   SELECT count(*) AS doctors FROM doctor WHERE on_call \gset
Alice: UPDATE doctor SET on_call = false WHERE name = 'Alice' AND :doctors > 1;
Bob:   UPDATE doctor SET on_call = false WHERE name = 'Bob' AND :doctors > 1;
Alice: COMMIT;
Bob:   COMMIT;

-- invariant a doctor is on call: SELECT count(*) >= 1 FROM doctor WHERE on_call
-- broken: No doctor is on call
