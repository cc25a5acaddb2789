-- Why does a quick ALTER TABLE stop all reads?
--
-- goal: make the shop wait
--
-- explanation: The ALTER TABLE waits for the open report. Every later SELECT queues behind the ALTER TABLE, although
-- it does not conflict with the report.
CREATE TABLE product (id int PRIMARY KEY, name text);
INSERT INTO product VALUES (1, 'lamp');

report:  BEGIN;
report:  SELECT count(*) FROM product;
migrate: ALTER TABLE product ADD COLUMN colour text;
shop:    SELECT name FROM product WHERE id = 1;
report:  COMMIT;
