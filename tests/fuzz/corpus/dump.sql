CREATE TABLE t (id int PRIMARY KEY, name text, price decimal(8,2), sold boolean);
COPY t (id, name, price, sold) FROM stdin;
1	one	1.5	t
2	\N	2	f
\.
INSERT INTO t VALUES (3, 'it''s', -0.25, true);

-- further rows
INSERT INTO t VALUES (4, NULL, 7.5, false); -- cheap
INSERT INTO t (id, price) VALUES (5, 1), (6, NULL), (7, 2.5);
SELECT * FROM t ORDER BY id; -- T1
