-- Do row locks keep the result of a query stable?
--
-- Alice counts the purchases of 100 or more twice, and reports both counts. She locks each row that she reads until
-- she ends. This is REPEATABLE READ by locking (lock-rr). Bob buys a sofa for 300.
--
-- algorithms: lock-rr, 2pl, postgres-rc, postgres-rr
-- predict: Alice counts 2. Bob sends his INSERT and his COMMIT. What is Alice's second count?
-- choice: 2, because Bob must wait.
-- choice: 2, because the new row is invisible.
-- answer: 3.
-- goal: Make Alice's two counts differ.
-- reached: broken
--
-- explanation: Alice cannot lock a row that does not exist yet, so nothing blocks the insert. The new row is a phantom.
--
-- Two-phase locking (2pl) also locks the gaps between rows, so Bob waits. At REPEATABLE READ, PostgreSQL allows the
-- insert, but answers both queries from the same snapshot.
CREATE TABLE purchase (item varchar(20) PRIMARY KEY, price int);
CREATE TABLE report (id int PRIMARY KEY, early int, late int);
INSERT INTO purchase VALUES ('chair', 100), ('desk', 200);

Alice: BEGIN;
Alice: SELECT count(*) AS early FROM purchase WHERE price >= 100 \gset
Bob:   BEGIN;
Bob:   INSERT INTO purchase VALUES ('sofa', 300);
Bob:   COMMIT;
Alice: SELECT count(*) AS late FROM purchase WHERE price >= 100 \gset
Alice: INSERT INTO report VALUES (1, :early, :late);
Alice: COMMIT;

-- invariant the two counts agree: SELECT count(*) = 0 FROM report WHERE early <> late
-- broken: The two counts differ
