CREATE TABLE buyer (id int PRIMARY KEY); CREATE TABLE part (id int PRIMARY KEY, stock int);
CREATE TABLE cart (id int PRIMARY KEY, buyer_id int REFERENCES buyer); CREATE INDEX ON cart (buyer_id);
CREATE TABLE item (cart_id int REFERENCES cart, part_id int REFERENCES part, PRIMARY KEY (cart_id, part_id)); CREATE INDEX ON item (part_id);
INSERT INTO buyer VALUES (1), (2); INSERT INTO part VALUES (1, 9), (2, 9);
-- session a
BEGIN; INSERT INTO cart VALUES (1, 1); INSERT INTO item VALUES (1, 1), (1, 2); UPDATE part SET stock = stock - 1 WHERE id IN (1, 2); COMMIT;
-- session b
BEGIN; INSERT INTO cart VALUES (2, 2); INSERT INTO item VALUES (2, 1), (2, 2); UPDATE part SET stock = stock - 1 WHERE id IN (1, 2); COMMIT;
