#!/usr/bin/env bats
# The cures of `explore --fix`, with the real search.
load ../common
examples=$root/tests/explore/examples
cases=$root/tests/sql/cases

# Writes the answer to cures.json, and prints the titles of the safe cures.
safe_cures() {
    "$ccsim" explore "$@" --fix --json >cures.json
    jq -r '.cures[] | select(.safe) | .title' cures.json
}

@test "the last seat needs FOR UPDATE, or REPEATABLE READ with a retry" {
    run safe_cures "$examples/last_seat.sql" -a postgres
    [ "${lines[0]}" = 'read train with FOR NO KEY UPDATE' ]
    [[ $output == *'all transactions at REPEATABLE READ'* && $output != *SERIALIZABLE* ]]
    [ "$(jq -c '[.cures[] | [.level, .retries] | select(.[1] > 0)]' cures.json)" = '[["repeatable_read",68]]' ]
    run "$ccsim" explore "$examples/last_seat.sql" -a postgres --fix
    [[ $output == *'  + SELECT free_seats FROM train WHERE id = 7 FOR NO KEY UPDATE \gset'* ]]
    [[ $output == *'REPEATABLE READ; retry after error 40001'* ]]
}

@test "a queue claims with SKIP LOCKED in its subquery" {
    jobs=10000
    [ -z "${CCSIM_LONG:-}" ] || jobs=100000
    sed "s/100000/$jobs/" "$examples/job_queue.sql" >queue.sql
    run safe_cures queue.sql -a postgres
    [ "${lines[0]}" = 'claim rows of jobs with FOR UPDATE SKIP LOCKED' ]
    [[ $(jq -r '.cures[0].source' cures.json) == *'LIMIT 1 FOR UPDATE SKIP LOCKED)'* ]]
}

@test "transfers lock both accounts first, and need no retry" {
    only_long
    run safe_cures "$examples/transfers.sql" -a postgres
    [ "${lines[0]}" = 'lock the rows first, in a fixed order' ]
    [ "$(jq -r '.cures[0].change[].text' cures.json)" = 'SELECT id FROM accounts WHERE id IN (:payer, :payee) ORDER BY id FOR NO KEY UPDATE;' ]
    jq -e '.cures[0].speed.retry_share == 0 and .speed.clients == 8' cures.json
}

@test "batches sort their rows, and a count locks its rows in a subquery" {
    run safe_cures "$examples/two_batches.sql" -a postgres
    [ "${lines[0]}" = 'sort the rows of VALUES by their key' ]
    run safe_cures "$examples/doctors.sql" -a postgres
    [ "${lines[0]}" = 'read doctors with FOR NO KEY UPDATE' ]
    [ "${lines[1]}" = 'run all transactions at SERIALIZABLE' ]
}

@test "a missing COMMIT is added" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, v int);' 'INSERT INTO t VALUES (1, 1);' \
        'T1: BEGIN;' 'T1: UPDATE t SET v = 2;' 'T2: UPDATE t SET v = 3;' >open.sql
    [ "$(safe_cures open.sql)" = 'only add the COMMIT' ]
}

@test "a schedule gets FOR UPDATE or another level" {
    echo 'r1(p) r2(p) w1(p) w2(p) c1 c2' >upgrade.txt
    safe_cures upgrade.txt
    [ "$(jq -r '.cures[0] | select(.safe) | .source' cures.json)" = 'u1(p) u2(p) w1(p) w2(p) c1 c2' ]
    echo 'r1(x) r2(y) w1(y) w2(x) c1 c2' >skew.txt
    [ "$(safe_cures skew.txt -a postgres)" = 'run all transactions at SERIALIZABLE' ]
}

@test "each reported deadlock of two sessions is found, and its cures are tried" {
    "$cases/cures.py" "$ccsim" --sessions 2 >cures.txt
    diff "$cases/cures_2.txt" cures.txt
}

@test "each reported deadlock of three sessions is found, and its cures are tried" {
    only_long
    "$cases/cures.py" "$ccsim" --sessions 3 >cures.txt
    diff "$cases/cures_3.txt" cures.txt
}

@test "LOCK TABLES is no cure for a statement that names its table twice" {
    insert='INSERT INTO t SELECT 1 FROM dual WHERE NOT EXISTS (SELECT 1 FROM t)'
    printf '%s\n' 'CREATE TABLE t (v int);' "T1: $insert;" "T2: $insert;" >twice.sql
    safe_cures twice.sql -a mysql
    [ "$(jq -c '[.cures[].source | contains("LOCK TABLES")] | unique' cures.json)" = '[false]' ]
}

@test "each safe cure has its throughput, and only a level needs retries" {
    safe_cures "$examples/doctors.sql" -a postgres
    [ "$(jq -c '[.speed, (.cures[] | select(.safe) | .speed) | .retry_share > 0]' cures.json)" = '[false,false,true]' ]
    jq -e '.speed.throughput > 0 and .speed.clients == 8 and (.costs | test("^Assumed costs: 8 CPUs"))' cures.json
    run "$ccsim" explore "$root/configs/sql/last_seat.sql" -a postgres --fix
    [[ $output == *' transactions/s. Without a cure: '*'Simulated with 8 clients. Assumed costs: '* ]]
}

@test "--costs takes the costs and the deadlock timeout of a config" {
    local file=$root/configs/sql/opposite_transfers.sql
    printf '%s\n' 'defaults = none' '[experiment]' 'algorithm = postgres' '[workload]' 'name = bank' '[system]' 'terminals = 1' \
        '[postgres]' 'detect = after(80ms)' '[cost]' 'cpu_access = 0' 'round_trip = 1us' 'wake = 0' 'log_force = 10ms' >own.ini
    run "$ccsim" explore "$file" --fix --costs own.ini
    [[ $output == *$'\n100 transactions/s. Without a cure: '*'% of the attempts'*'those of own.ini.'* ]]
    for wrong in '-a mysql --fix --costs own.ini' '--costs own.ini' '--fix --costs absent.ini'; do
        run "$ccsim" explore "$file" $wrong
        [ "$status" -eq 2 ]
    done
}

@test "each kind of cure comes first for its case" {
    for file in "$root"/tests/explore/cures/kinds/*.sql; do
        name=$(basename "$file" .sql)
        safe_cures "$file" -a "${name%_*}"
        jq -e --arg kind "${name#*_}" '.cures[0] | .safe and .kinds == [$kind]' cures.json
    done
}

@test "the cures fit other spellings, and keep the meaning" {
    only_long
    "$root/tests/explore/cures/spellings.py" "$ccsim"
}

@test "a lower level that only makes a count stale is named, but is not safe" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 5), (2, 50);' \
        T{1,2}': BEGIN; SELECT count(*) FROM t WHERE v < 10; DELETE FROM t WHERE v < 10; COMMIT;' >count.sql
    [[ $(safe_cures count.sql -a mysql --level serializable) != *REPEATABLE* ]]
    run "$ccsim" explore count.sql -a mysql --level serializable --fix
    [[ $output == *'If a stale read does no harm: run all transactions at REPEATABLE READ.'* ]]
}

@test "a file with a deadlock of metadata locks is timed too" {
    printf '%s\n' 'CREATE TABLE p (id int AUTO_INCREMENT PRIMARY KEY, n int); INSERT INTO p VALUES (1, 0);' \
        'CREATE TABLE j (p int, FOREIGN KEY (p) REFERENCES p (id));' 'T1: LOCK TABLES j WRITE; DELETE FROM j; UNLOCK TABLES;' \
        'T2: BEGIN; REPLACE INTO p (n) VALUES (1); INSERT INTO j VALUES (1); COMMIT;' >tables.sql
    safe_cures tables.sql -a mariadb
    jq -e '.speed.retry_share > 0' cures.json
}

@test "each client keeps its :client_id while the cures are timed" {
    cat >own.sql <<'END'
CREATE TABLE t (id int PRIMARY KEY, n int, who int); INSERT INTO t VALUES (1, 0, 0);
-- transaction add
BEGIN;
SELECT n FROM t WHERE id = 1 \gset
UPDATE t SET n = :n + 1, who = :client_id WHERE id = 1;
COMMIT;
END
    run "$ccsim" explore own.sql --fix
    [[ $output == *'Cure: '* && $output != *'No throughput'* && $output != *'never set'* ]]
}

@test "a cure that moves a statement names both of its places" {
    cat >crossed.sql <<'END'
CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0), (2, 0);
-- session a
BEGIN;
UPDATE t SET n = n + 1 WHERE id = 1;
UPDATE t SET n = n + 1 WHERE id = 2;
COMMIT;
-- session b
BEGIN;
UPDATE t SET n = n + 1 WHERE id = 2;
UPDATE t SET n = n + 1 WHERE id = 1;
COMMIT;
END
    run "$ccsim" explore crossed.sql --fix
    [[ $output == *$'id = 1;\n    (after line 8)'*$'id = 1;\n    (moved from line 10)'* ]]
}
