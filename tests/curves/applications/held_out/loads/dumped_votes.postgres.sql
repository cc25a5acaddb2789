-- One vote for each member and poll. The key is added after the rows, as in a dump.
-- Run with -c 32 -T 30 at ser
CREATE TABLE vote (poll int NOT NULL, member bigint NOT NULL, choice int);
INSERT INTO vote SELECT i * 7919 % 3000, i, 1 FROM generate_series(1, 20000) AS i;
ALTER TABLE vote ADD PRIMARY KEY (poll, member);
ANALYZE;

-- transaction call
\set pause random(180, 420)
\set p random(0, 2999)
\set m random(100000, 2000000000)
BEGIN;
SELECT count(*) FROM vote WHERE poll = :p AND member = :m;
\sleep :pause ms
INSERT INTO vote VALUES (:p, :m, 1);
COMMIT;
