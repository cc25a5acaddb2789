#!/usr/bin/env bats
# The heap executor: corners measured on PostgreSQL, and what differs under the other algorithms.
# shellcheck disable=SC2154 # common.bash sets ccsim

bats_require_minimum_version 1.5.0

load ../common

# Plays the standard input under an algorithm, and prints the error codes and the sorted final rows of the table t.
outcome() {
    cat >"$BATS_TEST_TMPDIR/case.sql"
    timeout 20 "$ccsim" play "$BATS_TEST_TMPDIR/case.sql" -a "$1" --json |
        jq -r '"\([.steps[].code | values]) \(.final.t | sort) \(.serializable)"'
}

@test "PostgreSQL's measured corners are exact" {
    local cases=$BATS_TEST_DIRNAME/../../sql/cases
    "$cases/compare.py" "$ccsim" "$cases/postgres_corners.jsonl" --share 1 --show 1
}

@test "only PostgreSQL checks a key before the statement has changed its last row" {
    local sql="CREATE TABLE t (id int PRIMARY KEY, u int UNIQUE); INSERT INTO t VALUES (1, 1), (2, 2);
UPDATE t SET id = id + 1, u = 3 - u; -- T1
UPDATE t SET u = u; -- T1"
    [ "$(outcome postgres <<<"$sql")" = '["23505"] [[1,1],[2,2]] true' ]
    for algorithm in 2pl occ si oracle sqlserver; do
        [ "$(outcome "$algorithm" <<<"$sql")" = "[] [[2,2],[3,1]] true" ]
    done
}

@test "a subquery in SET sees the rows as they were before the statement" {
    local sql="CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1), (2, 1), (3, 1);
UPDATE t SET v = (SELECT sum(v) FROM t AS u WHERE u.id <= t.id);
UPDATE t SET v = (SELECT sum(v) FROM t AS u WHERE u.id <= t.id); -- T1"
    for algorithm in postgres 2pl occ si oracle sqlserver; do
        [ "$(outcome "$algorithm" <<<"$sql")" = "[] [[1,1],[2,3],[3,6]] true" ]
    done
}

@test "an update ends even if its algorithm reads one version and writes over another" {
    run -0 outcome none <<'SQL'
CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0);
BEGIN; UPDATE t SET v = 1; -- T1
BEGIN; UPDATE t SET v = 2; -- T2
UPDATE t SET v = v + 10; COMMIT; -- T1
ROLLBACK; -- T2
SQL
    [[ $output == "[] [[1,12]]"* ]]
}

@test "a refused change that a savepoint takes back is no anomaly" {
    run -0 outcome postgres <<'SQL'
CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0), (2, 0);
BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT sum(v) FROM t; -- T1
BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT sum(v) FROM t; UPDATE t SET v = 1 WHERE id = 1; COMMIT; -- T2
SAVEPOINT s; UPDATE t SET v = 2 WHERE id = 2; ROLLBACK; -- T1
SQL
    [ "$output" = '["40001"] [[1,1],[2,0]] true' ]
}

@test "SQLite's measured corners are exact" {
    local cases=$BATS_TEST_DIRNAME/../../sql/cases
    "$cases/compare.py" "$ccsim" "$cases/sqlite_corners.jsonl" --share 1 --show 1
}

@test "a row that a waiting DELETE comes to match: Oracle restarts, SQL Server reads on, PostgreSQL misses it" {
    local sql="CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 4), (2, 5);
SET TRANSACTION ISOLATION LEVEL READ COMMITTED; BEGIN TRANSACTION; -- T1
UPDATE t SET n = n + 1; -- T1
DELETE FROM t WHERE n = 5; -- T2
COMMIT; -- T1"
    [[ $(outcome oracle <<<"${sql/ BEGIN TRANSACTION;/}") == "[] [[2,6]] "* ]]
    [[ $(outcome sqlserver <<<"$sql") == "[] [[2,6]] "* ]]
    [[ $(outcome postgres <<<"$sql") == "[] [[1,5],[2,6]] "* ]]
}

@test "at SNAPSHOT, SQL Server does not delete a parent whose child it cannot see" {
    run outcome sqlserver-snapshot <<'END'
CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE child (id int PRIMARY KEY, up int REFERENCES t (id));
INSERT INTO t VALUES (1);
BEGIN TRANSACTION; SELECT * FROM t; -- T1
INSERT INTO child VALUES (1, 1); -- T2
DELETE FROM t WHERE id = 1; -- T1
END
    [[ $output == '["3960"] [[1]] '* ]]
}

@test "an algorithm that needs a footprint refuses SQL, and a branch is no isolation level" {
    printf 'CREATE TABLE t (id int PRIMARY KEY);\n\\if 1 = 1 -- T1\nSELECT * FROM t; -- T1\n\\endif -- T1\n' >"$BATS_TEST_TMPDIR/case.sql"
    run -2 "$ccsim" play "$BATS_TEST_TMPDIR/case.sql" -a calvin
    [[ $output == *"calvin cannot run SQL"* ]]
    run -0 "$ccsim" play "$BATS_TEST_TMPDIR/case.sql" -a oracle
}

@test "RESET ends a lock timeout" {
    local start="CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1);
BEGIN; DELETE FROM t; -- T1
SET lock_timeout = '1s'; -- T2"
    local end="DELETE FROM t; -- T2
SELECT pg_sleep(2); ROLLBACK; -- T1"
    [ "$(outcome postgres <<<"$start"$'\n'"$end")" != "[] [] true" ]
    [ "$(outcome postgres <<<"$start"$'\nRESET lock_timeout; -- T2\n'"$end")" = "[] [] true" ]
}

@test "a negative LIMIT is refused, except in SQLite" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY);' 'SELECT * FROM t LIMIT -1; -- T1' >"$BATS_TEST_TMPDIR/case.sql"
    run -2 "$ccsim" play "$BATS_TEST_TMPDIR/case.sql" -a postgres
    [[ $output == *"case.sql:2:"*"must not be negative"* ]]
    "$ccsim" play "$BATS_TEST_TMPDIR/case.sql" -a sqlite
}
