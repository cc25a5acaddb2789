-- After: move the payment gateway call out of the transaction, between two transactions
CREATE TABLE customers (id int PRIMARY KEY, region int NOT NULL);
CREATE TABLE payment_events (id serial PRIMARY KEY, customer_id int NOT NULL, amount int NOT NULL, state varchar(12) NOT NULL);
INSERT INTO customers SELECT i, i % 40 FROM generate_series(1, 20000) AS s(i);

-- transaction pay, weight 1
\set c random(1, 20000)
\set amt random(1, 500)
BEGIN;
SELECT region FROM customers WHERE id = :c;
INSERT INTO payment_events (customer_id, amount, state) VALUES (:c, :amt, 'started');
COMMIT;
\sleep 6 ms
BEGIN;
INSERT INTO payment_events (customer_id, amount, state) VALUES (:c, :amt, 'paid');
COMMIT;
