#!/usr/bin/env bats
# What `explore` calls safe: units without BEGIN, keys, other plans, further sessions, purge, timeouts and the stages.
bats_require_minimum_version 1.5.0
load ../common
verdicts=$root/tests/explore/verdicts

# is KINDS ALGORITHM LINE...: a complete search finds exactly these kinds. The answer stays in the file `answer`.
is() {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, n int, m int, at timestamp NULL);' 'CREATE TABLE log (id serial PRIMARY KEY, n int);' \
        'INSERT INTO t VALUES (5, 4, 0, NULL), (7, 3, 0, NULL);' "${@:3}" >case.sql
    "$ccsim" explore case.sql -a "$2" --json >answer
    jq '.sentence' answer
    jq -e --arg kinds "$1" '.complete and ([.findings[], .warnings[] | .kind] | join(" ")) == $kinds' answer
}
replays() { jq -r '(.findings + .warnings)[0].example' answer | "$ccsim" play - -a "$1" | grep "$2"; }
type='-- transaction a'

@test "each case gets its verdict and its first cure" {
    "$verdicts/check.py" "$ccsim" "$verdicts"/*.sql
}

@test "a write depends on a read through a variable, a branch or a constant" {
    for product in postgres mysql; do
        is unserializable $product "$type" 'SELECT n FROM t WHERE id = 5 \gset' '\set k :n + 1' 'UPDATE t SET n = :k WHERE id = 5;'
        is unserializable $product "$type" 'SELECT n FROM t WHERE id = 5 \gset' '\if :n > 0' 'UPDATE t SET n = n - 1 WHERE id = 5;' '\endif'
        is unserializable $product "$type" 'SELECT * FROM t WHERE id = 5;' 'BEGIN; UPDATE t SET n = 9 WHERE id = 5; COMMIT;'
        is unserializable $product "$type" 'SELECT id FROM t WHERE n = 4;' '\if :ROW_COUNT > 0' 'UPDATE t SET n = n + 1 WHERE id = 5;' '\endif'
        is unserializable $product "$type" 'SELECT id FROM log WHERE n = 1;' 'INSERT INTO log (n) VALUES (1);'
        is unserializable $product "$type" 'SELECT id FROM t WHERE at IS NULL ORDER BY id LIMIT 1;' 'UPDATE t SET at = now() WHERE id = 5;'
    done
}

@test "the correct requests of an ORM are not accused" {
    read='SELECT * FROM t WHERE id = 5;'
    for product in postgres mysql; do
        is '' $product "$type" "$read" 'UPDATE t SET n = n + 1, at = now() WHERE id = 5;'
        is '' $product "$type" 'SELECT id, n FROM t WHERE id = 5 \gset' 'UPDATE t SET n = n + 1 WHERE id = :id;' 'INSERT INTO log (n) VALUES (:id);'
        is '' $product "T1: $read UPDATE t SET n = 1 WHERE id = 5;" "T2: $read UPDATE t SET m = 1 WHERE id = 5;"
        is '' $product "$type" "$read" 'BEGIN; SELECT * FROM t WHERE id = 5 FOR UPDATE; UPDATE t SET n = 9 WHERE id = 5; COMMIT;'
        is '' $product "T1: SELECT id FROM log WHERE n = 1; INSERT INTO log (n) VALUES (1); INSERT INTO log (n) VALUES (1);" \
            "T2: SELECT id FROM log WHERE n = 2; INSERT INTO log (n) VALUES (2);"
    done
}

@test "a write that tests the row again may follow a stale read" {
    for begin in '' 'BEGIN;'; do
        is '' postgres "$type" "$begin" 'SELECT m FROM t WHERE id = 5 \gset' 'UPDATE t SET m = :m + 1 WHERE id = 5 AND m = :m;' "${begin:+COMMIT;}"
        guard=("$type" "$begin" 'SELECT n FROM t WHERE id = 5 \gset' '\if :n > 0')
        is '' postgres "${guard[@]}" 'UPDATE t SET n = n - 1 WHERE id = 5 AND n > 0;' '\endif' "${begin:+COMMIT;}"
        is unserializable postgres "${guard[@]}" 'UPDATE t SET n = :n - 1 WHERE id = 5 AND n > 0;' '\endif' "${begin:+COMMIT;}"
    done
}

@test "a guard, a lock or an earlier write excuses only what it protects" {
    is unserializable postgres "$type" 'SELECT count(*) AS c FROM t WHERE id = 5 \gset' '\if :c = 1' 'DELETE FROM t WHERE id = 5;' 'INSERT INTO log (n) VALUES (1);' '\endif'
    is unserializable postgres "$type" 'SELECT n FROM t WHERE id = 5 AND n > 0;' 'UPDATE t SET n = 3 WHERE id = 5 AND n > 0;'
    is unserializable postgres "$type" 'SELECT n FROM t WHERE id = 5;' 'BEGIN; SELECT n FROM t WHERE id = 7 FOR UPDATE; UPDATE t SET n = 3 WHERE id = 5; COMMIT;'
    is unserializable postgres "$type" 'UPDATE log SET n = 1 WHERE n = 1;' '\if :ROW_COUNT = 0' 'INSERT INTO log (n) VALUES (1);' '\endif'
    is unserializable postgres "$type" 'UPDATE t SET m = 1 WHERE id = 5 RETURNING n \gset' 'UPDATE t SET n = :n + 1 WHERE id = 5;'
    is unserializable mysql "$type" 'SET @v = (SELECT n FROM t WHERE id = 5);' 'UPDATE t SET n = @v + 1 WHERE id = 5;'
    jq -e '.findings[0].orders == 4' answer
}

@test "an error that the script handles is no fault" {
    is '' postgres "$type" 'BEGIN; SAVEPOINT p; INSERT INTO t (id) VALUES (1);' '\if :ROW_COUNT = 0' 'ROLLBACK TO p;' '\endif' 'COMMIT;'
    jq -e '.codes["23505"] > 0' answer
}

@test "an upsert is not offered before LAST_INSERT_ID, and names the later writes" {
    is error mysql "$type" 'SELECT n FROM t WHERE id = 1; INSERT INTO t (id) VALUES (1); INSERT INTO log (n) VALUES (LAST_INSERT_ID());'
    "$ccsim" explore case.sql -a mysql --fix --json | jq -e 'all(.cures[].kinds[]; . != "upsert")'
    sed 's/LAST_INSERT_ID()/1/' case.sql | "$ccsim" explore - -a mysql --fix | grep 'The later writes now also run'
}

@test "equal sessions switch inside their only statement" {
    insert='INSERT INTO t (id) SELECT 9 WHERE NOT EXISTS (SELECT 1 FROM t WHERE id = 9);'
    is error postgres "$type" "$insert"
    is error postgres "T1: $insert" "T2: $insert"
}

@test "each pair of types has its own finding" {
    is 'unserializable unserializable' postgres "$type" 'SELECT n FROM t WHERE id = 5 \gset' 'UPDATE t SET n = :n + 1 WHERE id = 5;' \
        '-- transaction b' 'SELECT n FROM t WHERE id = 7 \gset' 'UPDATE t SET n = :n + 1 WHERE id = 7;'
    jq -e '[.findings[].types] == ["a and a", "b and b"]' answer
}

@test "a random key takes two rows, and a key without a row unless that fails alone" {
    is '' postgres "$type" '\set k random(1, 1000)' 'UPDATE t SET n = n + 1 WHERE id = :k;'
    grep -F 'k is 1 (no row), 5 or 7' answer
    is '' postgres "$type" '\set k random(1, 1000)' 'SELECT n FROM t WHERE id = :k \gset'
    grep -F 'k is 5 or 7 (1 has no row' answer
    is '' postgres "$type" '\set k random(1, 1000)' 'SELECT n FROM t WHERE id = :k UNION ALL SELECT 0;'
    grep -F 'k is 1 (no row), 5 or 7' answer
}

@test "InnoDB may search a secondary range through the primary key" {
    other='T2: BEGIN; UPDATE t SET m = 2 WHERE id = 7; UPDATE t SET m = 2 WHERE id = 5; COMMIT;'
    for change in 'UPDATE t SET m = 1' 'DELETE FROM t'; do
        is deadlock mysql 'CREATE INDEX by_n ON t (n);' "T1: $change WHERE n > 0 ORDER BY id;" "$other"
        jq -e '.findings[0] | .needs == ["plan"] and .hint == "FORCE INDEX (PRIMARY) in line 5"' answer
        replays mysql 'ERROR 1213'
    done
    is '' mysql 'CREATE INDEX by_n ON t (n);' 'T1: UPDATE t FORCE INDEX (by_n) SET m = 1 WHERE n > 0;' "$other"
}

@test "the examples of a late purge, another plan, three sessions and a copy repeat their deadlocks" {
    for case in purge:mysql:purge other_plan:postgres:plan three_sessions:postgres:three second_copy:postgres:copy; do
        IFS=: read -r name product need <<<"$case"
        "$ccsim" explore "$verdicts/$name.sql" --json >answer
        jq -e --arg need "$need" '(.findings + .warnings)[0].needs[-1] == $need' answer
        replays "$product" 'deadlock: '
    done
}

@test "a further session is not accused of what it does without any overlap" {
    rule='-- invariant two at most: SELECT count(*) <= 2 FROM log'
    is '' postgres "$rule" "$type" 'INSERT INTO log (n) VALUES (1);'
    is '' postgres "$rule" 'T1: INSERT INTO log (n) VALUES (1);' 'T2: INSERT INTO log (n) VALUES (2);'
}

@test "only a timeout below a second fires behind a short transaction" {
    change='BEGIN; UPDATE t SET n = n + 1 WHERE id = 5; COMMIT;'
    is error postgres "SET lock_timeout = '999ms';" "T1: $change" "T2: $change"
    is '' postgres "SET lock_timeout = '1s';" "T1: $change" "T2: $change"
    is deadlock postgres "SET lock_timeout = '1s';" "T1: ${change/COMMIT/DELETE FROM t WHERE id = 7; COMMIT}" \
        "T2: ${change/BEGIN/BEGIN; DELETE FROM t WHERE id = 7}"
    replays postgres 'ERROR 40P01'
}

@test "each session has its own client_id, also in an example" {
    is '' postgres "$type" 'INSERT INTO t (id) VALUES (:client_id);'
    is error postgres "$type" 'INSERT INTO t (id) VALUES (4 + :client_id);'
    replays postgres 'ERROR 23505'
}

@test "a search that uses up its work states its bound, with any number of workers" {
    for workers in 1 3; do "$ccsim" explore "$root/tests/bench/explore/three_counters.sql" --json -j $workers >"answer$workers"; done
    cmp answer1 answer3
    jq -e '[.safe, .complete, .bound, .orders] == [false, false, 2, 90]' answer1
    run -0 "$ccsim" explore "$root/tests/bench/explore/put_off_statements.sql" --level rc --switch statements -q --require safe
    [ "$output" = 'READ COMMITTED   safe in all orders of whole statements' ]
}

@test "the answer tells the fault, its steps and its reason" {
    diff - <("$ccsim" explore "$verdicts/lost_without_begin.sql" | head -n 8) <<'TEXT'
Not safe: an update is lost in 4 of 6 orders (PostgreSQL at READ COMMITTED).

  ana  SELECT likes FROM recipe WHERE id = 1               reads 4
  ben  SELECT likes FROM recipe WHERE id = 1               reads 4
  ben  UPDATE recipe SET likes = :likes + 1 WHERE id = 1   writes 5
  ana  UPDATE recipe SET likes = :likes + 1 WHERE id = 1   writes 5

Why: ana writes a value that it chose before ben's change. One after the other, they leave likes = 6, not 5.
TEXT
    is error postgres "$type" 'INSERT INTO t (id) VALUES (1);'
    [[ $("$ccsim" explore case.sql) == 'Not safe, even if the sessions run one after the other: '* ]]
    is retry postgres-rr "$type" 'BEGIN; SELECT pg_advisory_xact_lock(1); UPDATE t SET n = 1 WHERE id = 5; COMMIT;'
    "$ccsim" explore case.sql --level rr --example 1 | grep 'The snapshot began with the first query'
}

@test "sessions that back off from table locks in lockstep do not hang the search" {
    printf '%s\n' 'CREATE TABLE p (id int PRIMARY KEY);' 'CREATE TABLE r (p int, FOREIGN KEY (p) REFERENCES p (id) ON DELETE CASCADE);' \
        'T1: LOCK TABLES p READ, r WRITE; UNLOCK TABLES;' 'T2: LOCK TABLES p WRITE; UNLOCK TABLES;' >locks.sql
    timeout -s KILL 120 "$ccsim" explore locks.sql -a mariadb --switch statements --json | jq -e .complete
}
