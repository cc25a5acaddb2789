#!/usr/bin/env bats
# The rules of SQL sessions that the measured cases do not reach: settings, timeouts, variables, functions and texts.
load ../common

# play ALGORITHM: plays the steps of standard input on a table of two rows.
play() {
    { echo 'CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0), (2, 0);' && cat; } >t.sql
    "$ccsim" play t.sql -a "$1" --json >out.json
}
is() { diff <(jq -c "$1" out.json) <(echo "$2"); }
codes='[.steps[].code | values]'

refused() {
    run play "$1" <<<"$2"
    [ "$status" -eq 2 ]
    [[ $output == *"t.sql:"*"$3"* ]]
}

@test "a lock timeout belongs to its session" {
    play postgres <<'END'
BEGIN; UPDATE t SET v = 1 WHERE id = 1; -- T1
SET lock_timeout = '2s'; UPDATE t SET v = 2 WHERE id = 1; -- T2
SET statement_timeout = 5000; UPDATE t SET v = 3 WHERE id = 1; -- T3
UPDATE t SET v = v + 4 WHERE id = 1; -- T4
SELECT pg_sleep(1); SELECT pg_sleep(60); COMMIT; -- T1
END
    is "$codes" '["55P03","57014"]'
    is '[.steps[].resumed_after | values]' '[8,8,9]'
    is .final.t '[[1,5],[2,0]]'
}

@test "SET LOCAL ends with its transaction, and a rollback undoes SET" {
    play postgres <<'END'
BEGIN; SET LOCAL statement_timeout = '1s'; SELECT pg_sleep(2); COMMIT; SELECT pg_sleep(2); -- T1
BEGIN; SET statement_timeout = '1s'; ROLLBACK; SELECT pg_sleep(2); -- T2
BEGIN; SET statement_timeout = '1s'; COMMIT; SELECT pg_sleep(2); -- T3
END
    is '[.steps[] | select(.code) | [.session, .code]]' '[["T1","57014"],["T3","57014"]]'
}

@test "at the end, InnoDB times out and PostgreSQL still waits" {
    steps='BEGIN; DELETE FROM t; -- T1
DELETE FROM t; SELECT 1; -- T2'
    play mysql <<<"$steps"
    is '[.steps[2].code, .steps[3].rows]' '["1205",[[1]]]'
    play postgres <<<"$steps"
    is '[.steps[2].waited, .steps[2].resumed_after, .steps[3].rows, .final.t]' '[true,null,null,[[1,0],[2,0]]]'
}

@test "a delayed search for a deadlock comes before the next step" {
    steps='BEGIN; UPDATE t SET v = 1 WHERE id = 1; -- T1
BEGIN; UPDATE t SET v = 2 WHERE id = 2; -- T2
UPDATE t SET v = 1 WHERE id = 2; -- T1
UPDATE t SET v = 2 WHERE id = 1; -- T2
SELECT 1; -- T3'
    play sqlserver <<<"$steps"
    is '[.steps[4].resumed_after, .steps[5].code]' '[5,"1205"]'
    play oracle <<<"$steps"
    is '[.steps[4].resumed_after, .steps[4].code]' '[5,"ORA-00060"]'
}

@test "a textbook algorithm's locks are listed with their rows and statements" {
    play 2pl <<'END'
BEGIN; UPDATE t SET v = 1 WHERE id = 1; SELECT v FROM t WHERE id = 2; -- T1
END
    "$ccsim" play t.sql -a 2pl --locks --json >out.json
    is '[.steps[2].locks[] | [.on, .mode, .step]]' '[["the row id = 1 of t","X",1],["the row id = 2 of t","S",2]]'
}

@test "a wounded session learns of it at its next statement" {
    play wound-wait <<'END'
BEGIN; -- T1
BEGIN; UPDATE t SET v = 2; -- T2
UPDATE t SET v = 1 WHERE id = 1; COMMIT; -- T1
SELECT 1; SELECT 2; COMMIT; SELECT 3; -- T2
END
    is "$codes" '["40001","25P02"]'
    is '[.steps[-1].rows, .final.t]' '[[[3]],[[1,1],[2,0]]]'
}

@test "SET TRANSACTION applies as in each product" {
    steps='SET TRANSACTION ISOLATION LEVEL READ UNCOMMITTED; -- T2
BEGIN; UPDATE t SET v = 1 WHERE id = 1; -- T1
SELECT v FROM t WHERE id = 1; SELECT v FROM t WHERE id = 1; -- T2'
    play mysql <<<"$steps"
    is '[.steps[3,4].rows[][]]' '[1,0]'
    play sqlserver <<<"$steps"
    is '[.steps[3,4].rows[][]]' '[1,1]'
    play postgres <<'END'
BEGIN; SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1; -- T1
UPDATE t SET v = 1; -- T2
SELECT sum(v) FROM t; SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; -- T1
END
    is '[.steps[4].rows, .steps[5].code]' '[[[0]],"25001"]'
    refused oracle 'SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; -- T1' 'no level REPEATABLE READ'
}

@test "the database's modes come from the file" {
    steps='BEGIN TRANSACTION; UPDATE t SET v = 1; -- T1
SELECT sum(v) FROM t; -- T2'
    play sqlserver <<<"$steps"
    is .steps[2].waited true
    play sqlserver <<<"ALTER DATABASE CURRENT SET READ_COMMITTED_SNAPSHOT ON;
$steps"
    is '[.steps[2].waited, .steps[2].rows]' '[false,[[0]]]'
}

@test "savepoints nest, and only the innermost ones can be reached" {
    steps="BEGIN; $(for i in {1..10}; do printf 'SAVEPOINT s%d; UPDATE t SET v = %d; ' "$i" "$i"; done)"
    play postgres <<<"$steps ROLLBACK TO s4; COMMIT; -- T1"
    is .final.t '[[1,3],[2,3]]'
    refused postgres "$steps ROLLBACK TO s1; -- T1" '8 innermost savepoints'
}

@test "a deferred check fails the COMMIT, which only SQLite survives" {
    steps='CREATE TABLE c (id int PRIMARY KEY, p int REFERENCES t (id) DEFERRABLE INITIALLY DEFERRED);
PRAGMA foreign_keys = ON;
BEGIN; INSERT INTO c VALUES (1, 3); COMMIT; INSERT INTO t VALUES (3, 0); COMMIT; -- T1'
    play sqlite <<<"$steps"
    is '[.steps[2].code, .steps[4].code, .final.c]' '["SQLITE_CONSTRAINT_FOREIGNKEY",null,[[1,3]]]'
    play postgres <<<"${steps/PRAGMA foreign_keys = ON;/}"
    is '[.steps[2].code, .final.c, .final.t[2]]' '["23503",[],[3,0]]'
}

@test "variables choose a branch, and an invariant is tested after each commit" {
    play postgres <<'END'
-- session ann
SELECT count(*) AS n FROM t \gset
\if :n > 2
UPDATE t SET v = 1;
\elif :n = 2
\if false
UPDATE t SET v = 2;
\else
UPDATE t SET v = :n + 1;
\endif
\else
UPDATE t SET v = 4;
\endif
UPDATE t SET v = 0 WHERE id = 1;
SELECT v AS none FROM t WHERE id = 9 \gset
SELECT :none;
-- invariant small: SELECT sum(v) < 6 FROM t
END
    is '[.final.t, .broken]' '[[[1,0],[2,3]],["small"]]'
    is "$codes" '["psql","42601"]'
}

@test "sessions remember what they drew from a sequence" {
    steps='CREATE TABLE s (id serial PRIMARY KEY, v int);
INSERT INTO s (v) VALUES (0), (0); -- T1
INSERT INTO s (v) VALUES (0); -- T2'
    play mysql <<<"$steps
INSERT INTO s VALUES (4, 0); SELECT last_insert_id(); -- T1"
    is '.steps[-1].rows' '[[1]]'
    play postgres <<<"$steps
SELECT currval('s_id_seq'), nextval('s_id_seq'), lastval(), random(7, 7); -- T1
SELECT lastval(); -- T3"
    is '[.steps[2].rows, .steps[3].code]' '[[[2,4,4,7]],"55000"]'
}

@test "errors name the user's tables and constraints" {
    steps='CREATE TABLE u (a int, b int NOT NULL, CONSTRAINT pair UNIQUE (a, b));
INSERT INTO u VALUES (1, 2), (1, 2); INSERT INTO u VALUES (1, NULL); -- T1'
    play mysql <<<"$steps"
    is '[.steps[].message]' "[\"Duplicate entry '1-2' for key 'u.pair'\",\"Column 'b' cannot be null\"]"
    play sqlite <<<"$steps"
    is '[.steps[].message]' '["UNIQUE constraint failed: u.a, u.b","NOT NULL constraint failed: u.b"]'
}

@test "mistakes are refused, even in a branch that does not run" {
    refused postgres $'-- session a\n\\if false\nSELECT w FROM t;\n\\endif' 'no column w'
    refused postgres 'SET session_replication_role = replica; -- T1' 'setting session_replication_role'
    refused postgres $'INSERT INTO t VALUES (1, 1);\nSELECT 1; -- T1' 'this statement fails: 23505'
}

@test "MySQL's conditions follow the values, the collation and the aliases" {
    play mysql <<'END'
CREATE TABLE u (id int PRIMARY KEY, name varchar(3) UNIQUE, due decimal(5, 2));
INSERT IGNORE INTO u VALUES (1, 'Ada', 0.00), (2, '5xyz', 0.40);
-- session a
SELECT id FROM u WHERE due;
SELECT name FROM u WHERE name;
SELECT id FROM u WHERE name = BINARY 'ada';
SELECT id FROM u WHERE BINARY name = 'ada';
SELECT id FROM u WHERE name < BINARY 'a' ORDER BY id;
SELECT count(*) AS id FROM t GROUP BY v HAVING id = 2;
END
    is '[.steps[].rows]' '[[[2]],[["5xy"]],[],[],[[1],[2]],[[2]]]'
}

@test "a statement that the product rejects is refused" {
    refused mysql 'DELETE FROM t WHERE id IN (SELECT max(id) FROM t); -- T1' 'error 1093'
    play mysql <<<'DELETE FROM t WHERE id IN (SELECT m FROM (SELECT max(id) AS m FROM t) x); -- T1'
    is .final.t '[[1,0]]'
    refused mariadb 'SELECT v FROM t WHERE id IN (SELECT id FROM t LIMIT 1); -- T1' 'error 1235'
    join='SELECT a.id FROM t a LEFT JOIN t b ON b.id = a.id + 1'
    refused postgres "$join FOR UPDATE; -- T1" 'cannot lock b'
    play postgres <<<"$join FOR UPDATE OF a; $join WHERE b.v = 0 FOR UPDATE; -- T1"
    is '[.steps[].rows]' '[[[1],[2]],[[1]]]'
}

@test "values of different types meet as on the server" {
    schema="CREATE TABLE u (id bigint PRIMARY KEY, name varchar(3) UNIQUE, day date);
INSERT INTO u VALUES (1, 'ada', NULL), (2, '2x', NULL), (4, NULL, NULL);"
    play mysql <<END
$schema
SELECT id FROM u WHERE name IN (SELECT id FROM t); SELECT id FROM u WHERE name = false; -- T1
SELECT id * 2 AS twice FROM u HAVING twice > 2 ORDER BY id; -- T1
END
    is '[.steps[].rows]' '[[[2]],[[1]],[[4],[8]]]'
    play postgres <<END
$schema
SELECT sum(id) / 2 = 3.5, coalesce(1, 0.5) / 2 = 0.5 FROM u; -- T1
SELECT count(*) FROM (SELECT 1 AS x UNION ALL SELECT 2.5) s WHERE x / 2 > 0; -- T1
END
    is '.steps[0].rows' '[[true,true]]'
    is '.steps[1].rows' '[[2]]'
    refused postgres "$schema"$'\nSELECT 1 FROM u WHERE name = 2; -- T1' 'compare name with a number'
    refused mysql "$schema"$'\nSELECT 1 FROM u WHERE day = 20240229; -- T1' 'a number as a date'
    refused postgres 'SELECT (SELECT max(t.id)) FROM t; -- T1' 'outer query'
}

@test "lock_wait_timeout ends the wait of an ALTER, and frees the readers behind it" {
    play mysql <<'END'
BEGIN; SELECT * FROM t; -- T1
SET lock_wait_timeout = 2; ALTER TABLE t ADD COLUMN w int; -- T2
SELECT count(*) FROM t; -- T3
SELECT SLEEP(1); SELECT SLEEP(2); -- T1
ALTER TABLE t ADD COLUMN x int; SELECT 1; -- T2
COMMIT; -- T1
END
    is "$codes" '["1205","1205"]'
    is '[.steps[].resumed_after | values]' '[6,6,7]'
}

@test "the timeout of GET_LOCK fires during a sleep" {
    play mysql <<'END'
SELECT GET_LOCK('a', 0); -- T1
SELECT GET_LOCK('a', 60); -- T2
SELECT GET_LOCK('A', 1); -- T3
SELECT SLEEP(5); SELECT RELEASE_LOCK('a'); -- T1
END
    is '[.steps[1,2] | [.rows[0][0], .resumed_after]]' '[[1,4],[0,3]]'
}

@test "one SET may have several settings, as Rails sends them" {
    play mysql <<'END'
SET NAMES utf8mb4, @@SESSION.sql_mode = CONCAT(CONCAT(@@sql_mode, ',STRICT_ALL_TABLES'), ',NO_AUTO_VALUE_ON_ZERO'),
    autocommit = 0, @@SESSION.wait_timeout = 2147483; -- T1
UPDATE t SET v = 1 WHERE id = 1; -- T1
SELECT v FROM t WHERE id = 1; -- T2
END
    is '.steps[2].rows' '[[0]]'
    refused mysql 'SET autocommit = 0, foreign_key_checks = 0; -- T1' 'several settings'
}
