-- A generated seed of 715,000 rows with random decimals. Only the time for loading it is measured.
CREATE TABLE customer (id serial PRIMARY KEY, name text NOT NULL, email text UNIQUE, balance numeric(12,2), created timestamp DEFAULT now());
CREATE TABLE product (id serial PRIMARY KEY, name text, price numeric(10,2), stock int);
CREATE TABLE sale (id serial PRIMARY KEY, customer int REFERENCES customer, total numeric(12,2), state text, at timestamp);
CREATE TABLE line (id serial PRIMARY KEY, sale int REFERENCES sale, product int REFERENCES product, amount int, price numeric(10,2));
CREATE INDEX ON sale (customer);
CREATE INDEX ON line (sale);
INSERT INTO customer (name, email, balance)
SELECT 'Customer ' || i, 'c' || i || '@example.com', round((random() * 10000)::numeric, 2)
FROM generate_series(1, 10000) i;
INSERT INTO product (name, price, stock)
SELECT md5(i::text), (random() * 500 + 1)::numeric(10,2), (random() * 1000)::int
FROM generate_series(1, 5000) i;
INSERT INTO sale (customer, total, state, at)
SELECT 1 + floor(random() * 10000), round((random() * 1000)::numeric, 2), CASE WHEN random() < 0.8 THEN 'paid' ELSE 'open' END, now() - random() * interval '365 days'
FROM generate_series(1, 200000);
INSERT INTO line (sale, product, amount, price)
SELECT 1 + floor(random() * 200000), (random() * 4999 + 1)::int, 1 + (random() * 4)::int, round((random() * 500 + 1)::numeric, 2)
FROM generate_series(1, 500000);

-- transaction buy, weight 1
\set id random(1, 5000)
UPDATE product SET stock = stock - 1 WHERE id = :id;
