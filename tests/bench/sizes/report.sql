-- A report of :length seconds beside orders with rising keys. Run it at SERIALIZABLE.
CREATE TABLE orders (id bigserial PRIMARY KEY, customer int);
CREATE TABLE line (id bigserial PRIMARY KEY, order_id bigint REFERENCES orders, amount int);
CREATE TABLE region (id int PRIMARY KEY, name text);
INSERT INTO orders (customer) SELECT i FROM generate_series(1, 2000) i;
INSERT INTO region VALUES (1, 'north');

-- transaction order
BEGIN;
INSERT INTO orders (customer) VALUES (7) RETURNING id \gset
INSERT INTO line (order_id, amount) VALUES (:id, 5);
COMMIT;

-- transaction report
BEGIN;
SELECT name FROM region WHERE id = 1;
\sleep :length s
COMMIT;
