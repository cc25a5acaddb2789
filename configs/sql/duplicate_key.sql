-- Why do three MySQL inserts of one key deadlock after a rollback?
--
-- goal: deadlock two inserts of one key
--
-- explanation: T2 and T3 ask for a shared lock to check the key. When T1 rolls back, both get a lock on the gap, and
-- each blocks the other's INSERT. On a server, either can be the victim. Under -a postgres, T2 inserts and T3 gets a
-- duplicate key error.
CREATE TABLE coupon (code varchar(12) PRIMARY KEY, owner int) ENGINE=InnoDB;

T1: BEGIN;
T2: BEGIN;
T3: BEGIN;
T1: INSERT INTO coupon VALUES ('SPRING', 1);
T2: INSERT INTO coupon VALUES ('SPRING', 2);
T3: INSERT INTO coupon VALUES ('SPRING', 3);
T1: ROLLBACK;
T2: COMMIT;
T3: COMMIT;
