-- Why does a MySQL update of one order block an update of another?
--
-- goal: make one update wait for the other
--
-- explanation: No index has the column status, so the first UPDATE reads the whole table and locks every row. Add
-- KEY by_status (status) to the table, and T2 does not wait.
CREATE TABLE orders (id int PRIMARY KEY, status varchar(10) NOT NULL, note varchar(40)) ENGINE=InnoDB;
INSERT INTO orders VALUES (1, 'new', NULL), (2, 'paid', NULL), (3, 'sent', NULL);

T1: BEGIN;
T1: UPDATE orders SET note = 'reminded' WHERE status = 'new';
T2: UPDATE orders SET note = 'left at the door' WHERE id = 3;
T1: COMMIT;
