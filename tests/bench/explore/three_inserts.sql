CREATE TABLE person (id int PRIMARY KEY, name text UNIQUE, email text UNIQUE);
INSERT INTO person VALUES (1, 'a', 'a@example.org'); -- T1
INSERT INTO person VALUES (2, 'b', 'b@example.org'); -- T2
INSERT INTO person VALUES (3, 'c', 'c@example.org'); -- T3
