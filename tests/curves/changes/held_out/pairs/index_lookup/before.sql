-- Before: index the column by which tickets are listed
CREATE TABLE tickets (id int PRIMARY KEY, customer_id int NOT NULL, replies int NOT NULL, subject varchar(60) NOT NULL);
INSERT INTO tickets SELECT i, 1 + i % 1500, 0, 'Cannot sign in' FROM generate_series(1, 12000) AS s(i);

-- transaction list_tickets, weight 7
\set c random(1, 1500)
SELECT id, subject, replies FROM tickets WHERE customer_id = :c;

-- transaction reply, weight 3
\set t random(1, 12000)
UPDATE tickets SET replies = replies + 1 WHERE id = :t;
