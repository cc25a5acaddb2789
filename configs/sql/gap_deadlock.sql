-- Why do two MySQL sessions deadlock when they create different rows?
--
-- goal: make two new carts deadlock
--
-- explanation: Each SELECT finds no row, and locks the gap in which the row would be. Gap locks do not conflict with
-- each other, but each blocks the other session's INSERT. With --level 'read committed', the SELECTs lock no gap.
CREATE TABLE cart (
  id int NOT NULL AUTO_INCREMENT,
  customer int NOT NULL,
  PRIMARY KEY (id),
  UNIQUE KEY by_customer (customer)
) ENGINE=InnoDB;
INSERT INTO cart (customer) VALUES (10), (50);

T1: BEGIN;
T2: BEGIN;
T1: SELECT id FROM cart WHERE customer = 20 FOR UPDATE;
T2: SELECT id FROM cart WHERE customer = 30 FOR UPDATE;
T1: INSERT INTO cart (customer) VALUES (20);
T2: INSERT INTO cart (customer) VALUES (30);
T1: COMMIT;
T2: COMMIT;
