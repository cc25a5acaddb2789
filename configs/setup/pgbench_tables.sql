-- Which tables does `pgbench -i` create?
--
-- This is a set-up for scripts that use these tables:
--
--     ccsim run pgbench_tables.sql script.sql --scale 10
--
-- The scale is 1 by default. Each branch has 10 tellers and 100,000 accounts, as the manual of pgbench describes.
CREATE TABLE pgbench_branches (bid int PRIMARY KEY, bbalance int, filler char(88));
CREATE TABLE pgbench_tellers (tid int PRIMARY KEY, bid int, tbalance int, filler char(84));
CREATE TABLE pgbench_accounts (aid int PRIMARY KEY, bid int, abalance int, filler char(84));
CREATE TABLE pgbench_history (tid int, bid int, aid int, delta int, mtime timestamp, filler char(22));

INSERT INTO pgbench_branches (bid, bbalance) SELECT n, 0 FROM generate_series(1, :scale) AS n;
INSERT INTO pgbench_tellers (tid, bid, tbalance) SELECT n, floor((n + 9) / 10), 0 FROM generate_series(1, 10 * :scale) AS n;
INSERT INTO pgbench_accounts SELECT n, floor((n + 99999) / 100000), 0, '' FROM generate_series(1, 100000 * :scale) AS n;
