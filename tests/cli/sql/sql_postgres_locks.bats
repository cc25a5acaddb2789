#!/usr/bin/env bats
# Advisory locks, LOCK TABLE, DDL and TRUNCATE in PostgreSQL, where the measured cases do not reach.
load ../common

# play: plays the steps of standard input on a table of two rows.
play() {
    { echo 'CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0), (2, 0);' && cat; } >t.sql
    "$ccsim" play t.sql -a postgres --json >out.json
}
is() { diff <(jq -c "$1" out.json) <(echo "$2"); }
errors='[.steps | to_entries[] | select(.value.code) | [.key + 1, .value.code]]'

@test "an advisory lock without xact is counted and survives a rollback" {
    play <<'END'
BEGIN; SELECT pg_advisory_lock(1); SELECT pg_advisory_lock(1); ROLLBACK; -- T1
SELECT pg_advisory_xact_lock_shared(1); -- T2
SELECT pg_advisory_unlock(1); SELECT pg_advisory_unlock(1); SELECT pg_advisory_unlock(1); -- T1
END
    is '[.steps[4].resumed_after, .steps[5,6,7].rows[0][0]]' '[6,true,true,false]'
    run "$ccsim" play t.sql -a postgres
    [[ $(tr -s ' \n' ' ' <<<"$output") == *"the name 1, and T1 holds an exclusive lock on it"* ]]
}

@test "a lock from an earlier transaction is part of a deadlock with a row lock" {
    play <<'END'
SELECT pg_advisory_lock(1, 2); -- T1
BEGIN; UPDATE t SET v = 2 WHERE id = 1; SELECT pg_advisory_lock(1, 2); -- T2
UPDATE t SET v = 1 WHERE id = 1; SELECT pg_advisory_unlock_all(); -- T1
COMMIT; -- T2
SELECT pg_try_advisory_lock(1, 2), pg_try_advisory_lock(1); -- T1
END
    is "$errors" '[[5,"40P01"]]'
    is '[.steps[3].resumed_after, .steps[7].rows]' '[5,[[false,true]]]'
}

@test "a rollback to a savepoint releases only the advisory locks of the transaction" {
    play <<'END'
BEGIN; SAVEPOINT s; SELECT pg_advisory_xact_lock(1), pg_advisory_lock(2), pg_advisory_xact_lock(2); ROLLBACK TO s; -- T1
SELECT pg_try_advisory_xact_lock(1), pg_try_advisory_xact_lock(2); -- T2
SELECT pg_advisory_xact_lock(2), pg_advisory_unlock(2); -- T1
SELECT pg_try_advisory_xact_lock(2); SET lock_timeout = '1s'; SELECT pg_advisory_lock(2); SELECT 1; -- T2
END
    is '[.steps[4,6].rows[0]]' '[[true,false],[false]]'
    is "$errors" '[[9,"55P03"]]'
}

@test "TRUNCATE empties the table for an old snapshot, and can be rolled back" {
    play <<'END'
BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1; -- T1
BEGIN; TRUNCATE t; ROLLBACK; -- T2
SAVEPOINT s; SELECT count(*) FROM t; ROLLBACK TO s; -- T1
TRUNCATE t; INSERT INTO t VALUES (1, 5); -- T2
SELECT count(*) FROM t; SELECT v FROM t WHERE id = 1; COMMIT; -- T1
END
    is '[.steps[6,10,11].rows]' '[[[2]],[[0]],[]]'
    is .final.t '[[1,5]]'
}

@test "TRUNCATE removes rows that its own snapshot does not see" {
    play <<'END'
BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1; -- T1
UPDATE t SET v = 1 WHERE id = 1; DELETE FROM t WHERE id = 2; INSERT INTO t VALUES (3, 0); -- T2
TRUNCATE t; INSERT INTO t VALUES (2, 7); SELECT * FROM t; SELECT * FROM t WHERE id = 2; COMMIT; -- T1
END
    is "$errors" '[]'
    is '[.steps[7,8].rows, .final.t]' '[[[2,7]],[[2,7]],[[2,7]]]'
}

@test "the foreign key of a new table waits for the writers of its parent" {
    play <<'END'
BEGIN; UPDATE t SET v = 1 WHERE id = 1; -- T1
CREATE TABLE c (id int PRIMARY KEY, t_id int REFERENCES t); -- T2
COMMIT; -- T1
END
    is .steps[2].resumed_after 3
}

@test "DDL with other locks is refused by name" {
    while IFS='|' read -r step words; do
        run play <<<"$step; -- T1"
        [ "$status" -eq 2 ]
        [[ $output == *"t.sql:2"*"$words"* ]]
    done <<'END'
CREATE INDEX CONCURRENTLY i ON t (v)|CREATE INDEX CONCURRENTLY
ALTER TABLE t SET (fillfactor = 70)|changes no column
TRUNCATE u|no table u
LOCK TABLE u|no table u
END
}

@test "a subquery in GROUP BY or OFFSET waits for its table" {
    for clause in 'GROUP BY (SELECT max(v) FROM t)' 'OFFSET (SELECT max(v) FROM t)'; do
        printf '%s\n' 'BEGIN; LOCK TABLE t; -- T1' "SELECT 1 $clause; -- T2" 'COMMIT; -- T1' | play
        is '.steps[2].resumed_after' 3
    done
}
