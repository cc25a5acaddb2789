-- Can two transactions break a rule that each of them checks?
--
-- Alice and Bob are doctors on call, and at least one must stay. Each counts the doctors on call, and leaves if there
-- are two. The database is PostgreSQL at REPEATABLE READ, which is snapshot isolation.
--
-- algorithms: postgres-rr, innodb-rr, 2pl, occ
-- predict: Both count before either leaves. How many doctors are on call at the end?
-- choice: Two. Both transactions are refused.
-- choice: One. The second transaction is refused.
-- answer: None. Both transactions commit.
-- goal: Send both doctors home.
-- reached: broken
--
-- explanation: Each transaction reads a snapshot in which the other doctor is on call. Snapshot isolation finds a
-- conflict only if two transactions write the same row, and these write different rows. This is write skew.
--
-- No serial order gives this result: the second doctor would see that the first has left.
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
