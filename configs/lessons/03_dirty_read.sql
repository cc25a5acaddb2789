-- Can a customer be billed a price that was never committed?
--
-- A lamp costs 10. Alice sets the price to 99 by mistake, and rolls back. Bob copies the price to a bill. The
-- database is MySQL (InnoDB) at READ UNCOMMITTED.
--
-- algorithms: innodb-ru, innodb-rc, postgres-rc, 2pl
-- predict: Bob writes the bill between Alice's UPDATE and her ROLLBACK. What does it say at the end?
-- answer: 99, although the price is 10 again.
-- choice: 10, the last committed price.
-- choice: Nothing. Alice's rollback also removes the bill.
-- goal: Bill 99 for a lamp that costs 10.
-- reached: broken
--
-- explanation: Bob reads a value that Alice has not committed. This is a dirty read. The rollback restores the price,
-- but it cannot undo Bob's transaction.
--
-- There are two remedies. At READ COMMITTED, InnoDB and PostgreSQL give Bob the last committed version at once.
-- Two-phase locking (2pl) makes Bob wait until Alice ends.
CREATE TABLE product (name varchar(20) PRIMARY KEY, price int) ENGINE = InnoDB;
CREATE TABLE bill (id int PRIMARY KEY, amount int) ENGINE = InnoDB;
INSERT INTO product VALUES ('lamp', 10);

Alice: BEGIN;
Alice: UPDATE product SET price = 99 WHERE name = 'lamp';
Bob:   BEGIN;
Bob:   SELECT price FROM product WHERE name = 'lamp' \gset
Bob:   INSERT INTO bill VALUES (1, :price);
Bob:   COMMIT;
Alice: ROLLBACK;

-- invariant the bill has the real price: SELECT count(*) = 0 FROM bill WHERE amount <> 10
-- broken: The bill has a price that was never committed
