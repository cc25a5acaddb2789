-- Can the last seat be sold twice?
--
-- goal: sell the last seat twice
--
-- explanation: Both clerks see a free seat before either sells it. At READ COMMITTED, Bob's UPDATE waits and then
-- goes ahead. With --level 'repeatable read' it fails instead. FOR UPDATE on the SELECT also repairs it.
CREATE TABLE train (id int PRIMARY KEY, name text, seats int NOT NULL);
CREATE TABLE ticket (train_id int, clerk text);
INSERT INTO train VALUES (7, 'Night Owl', 1);

Alice: BEGIN;
Alice: SELECT seats FROM train WHERE id = 7 \gset
Bob:   BEGIN;
Bob:   SELECT seats FROM train WHERE id = 7 \gset
Alice: \if :seats > 0
Alice: UPDATE train SET seats = seats - 1 WHERE id = 7;
Bob:   \if :seats > 0
Bob:   UPDATE train SET seats = seats - 1 WHERE id = 7;
Alice: INSERT INTO ticket VALUES (7, 'Alice');
Alice: \endif
Alice: COMMIT;
Bob:   INSERT INTO ticket VALUES (7, 'Bob');
Bob:   \endif
Bob:   COMMIT;

-- invariant one seat, one ticket: SELECT count(*) <= 1 FROM ticket
-- broken: One seat, two tickets
