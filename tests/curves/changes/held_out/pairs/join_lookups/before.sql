-- Before: replace three primary key lookups with one join
CREATE TABLE shipments (id int PRIMARY KEY, carrier_id int NOT NULL, depot_id int NOT NULL);
CREATE TABLE carriers (id int PRIMARY KEY, phone int NOT NULL);
CREATE TABLE depots (id int PRIMARY KEY, postcode int NOT NULL);
INSERT INTO shipments SELECT i, 1 + i % 50, 1 + i % 700 FROM generate_series(1, 15000) AS s(i);
INSERT INTO carriers SELECT i, 5550000 + i FROM generate_series(1, 50) AS s(i);
INSERT INTO depots SELECT i, 10000 + i FROM generate_series(1, 700) AS s(i);

-- transaction track, weight 1
\set k random(1, 15000)
SELECT carrier_id, depot_id FROM shipments WHERE id = :k \gset
SELECT phone FROM carriers WHERE id = :carrier_id;
SELECT postcode FROM depots WHERE id = :depot_id;
