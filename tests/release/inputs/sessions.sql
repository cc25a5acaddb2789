CREATE TABLE seat (id int PRIMARY KEY, free int NOT NULL);
INSERT INTO seat VALUES (1, 1), (2, 1);
BEGIN; UPDATE seat SET free = 0 WHERE id = 1; -- T1
T2: BEGIN;
T2> UPDATE seat SET free = 0 WHERE id = 2;
-- session T1
UPDATE seat SET free = 0 WHERE id = 2;
-- session T2
UPDATE seat SET free = 0 WHERE id = 1;
COMMIT;
T1: COMMIT;
-- invariant no seat is oversold: SELECT min(free) >= 0 FROM seat
