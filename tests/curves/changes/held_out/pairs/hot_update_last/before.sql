-- Before: update the flash sale stock last in the transaction instead of first
CREATE TABLE stock (id int PRIMARY KEY, qty int NOT NULL);
CREATE TABLE buyers (id int PRIMARY KEY, points int NOT NULL, region int NOT NULL);
CREATE TABLE orders (id serial PRIMARY KEY, buyer_id int NOT NULL, item_id int NOT NULL, region int NOT NULL);
INSERT INTO stock SELECT i, 10000000 FROM generate_series(1, 2) AS s(i);
INSERT INTO buyers SELECT i, 0, i % 30 FROM generate_series(1, 10000) AS s(i);

-- transaction buy, weight 1
\set p random(1, 2)
\set b random(1, 10000)
BEGIN;
UPDATE stock SET qty = qty - 1 WHERE id = :p;
SELECT region FROM buyers WHERE id = :b \gset
INSERT INTO orders (buyer_id, item_id, region) VALUES (:b, :p, :region);
UPDATE buyers SET points = points + 10 WHERE id = :b;
COMMIT;
