-- Can the last seat be sold twice?
--
-- One seat is left on the night train. Alice and Bob each check that it is free, and then book it. The database is
-- PostgreSQL at its default level, READ COMMITTED.
--
-- algorithms: postgres, postgres-rr, innodb-rr, 2pl
-- predict: Both check before either books. How many get a ticket?
-- choice: One. The database refuses the second booking.
-- answer: Two. Both bookings commit.
-- choice: None. The bookings block each other for ever.
-- goal: Sell the last seat twice.
-- reached: broken
--
-- explanation: The second customer acts on a value that was true when it was read. READ COMMITTED does not check that
-- value again. At REPEATABLE READ, PostgreSQL refuses the second UPDATE, but MySQL does not.
--
-- To sell the seat once, add FOR UPDATE to each SELECT. The second customer then waits, and sees no free seat.
CREATE TABLE train (id int PRIMARY KEY, name varchar(20), free_seats int);
CREATE TABLE ticket (passenger varchar(20) PRIMARY KEY, train_id int);
INSERT INTO train VALUES (7, 'Night Owl', 1);

Alice: BEGIN;
Alice: SELECT free_seats FROM train WHERE id = 7 \gset
Bob:   BEGIN;
Bob:   SELECT free_seats FROM train WHERE id = 7 \gset
Alice: \if :free_seats > 0
Alice: UPDATE train SET free_seats = free_seats - 1 WHERE id = 7;
Bob:   \if :free_seats > 0
Bob:   UPDATE train SET free_seats = free_seats - 1 WHERE id = 7;
Alice: INSERT INTO ticket VALUES ('Alice', 7);
Alice: \endif
Alice: COMMIT;
Bob:   INSERT INTO ticket VALUES ('Bob', 7);
Bob:   \endif
Bob:   COMMIT;

-- invariant one seat, one ticket: SELECT count(*) <= 1 FROM ticket
