-- Does FOR UPDATE stop two bookings of one free room?
--
-- goal: book one room twice
--
-- explanation: PostgreSQL locks only rows that exist, so an empty result locks nothing. Both bookings commit. A
-- UNIQUE constraint on room repairs it, and so does --level serializable.
CREATE TABLE booking (id serial PRIMARY KEY, room int NOT NULL, guest text);
CREATE INDEX by_room ON booking (room);

T1: BEGIN;
T2: BEGIN;
T1: SELECT guest FROM booking WHERE room = 12 FOR UPDATE;
T2: SELECT guest FROM booking WHERE room = 12 FOR UPDATE;
T1: INSERT INTO booking (room, guest) SELECT 12, 'alice' WHERE NOT EXISTS (SELECT 1 FROM booking WHERE room = 12);
T2: INSERT INTO booking (room, guest) SELECT 12, 'bob' WHERE NOT EXISTS (SELECT 1 FROM booking WHERE room = 12);
T1: COMMIT;
T2: COMMIT;

-- invariant one guest in the room: SELECT count(*) <= 1 FROM booking
-- broken: One room, two guests
