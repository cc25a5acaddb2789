CREATE TABLE branch (id int PRIMARY KEY, name text);
CREATE TABLE customer (id int PRIMARY KEY, branch int, name text);
CREATE TABLE account (id int PRIMARY KEY, customer int, balance bigint);
INSERT INTO branch SELECT i, 'branch ' || i FROM generate_series(1, 1000) i;
INSERT INTO customer SELECT i, 1 + i % 1000, 'customer ' || i FROM generate_series(1, 10000) i;
INSERT INTO account SELECT i, 1 + i % 10000, 0 FROM generate_series(1, 100000) i;
