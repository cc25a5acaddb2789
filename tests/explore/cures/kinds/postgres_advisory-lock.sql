CREATE TABLE booking (room int);
-- invariant no room is booked twice: SELECT count(*) = count(DISTINCT room) FROM booking
-- transaction book
\set room random(1, 30)
BEGIN;
SELECT count(*) AS n FROM booking WHERE room = :room \gset
\if :n = 0
INSERT INTO booking VALUES (:room);
\endif
COMMIT;
