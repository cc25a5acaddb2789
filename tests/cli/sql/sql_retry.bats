#!/usr/bin/env bats
# \retry and :ROW_COUNT in the simulator: under load, in a play and in a search.

load ../common

run_sql() {
    "$ccsim" run app.sql --set experiment.warmup=0 --set experiment.duration=1s --set experiment.replications=1 \
        --set system.terminals=4 -q --no-plot -j 1 -o out "$@"
}

cell() { awk -F, -v name="$1" 'NR == 1 { for (i = 1; i <= NF; i++) if ($i == name) at = i } NR == 2 { print $at }' out/runs.csv; }

# Writes app.sql: one counter with a version, an empty log, and the arguments as lines.
app() {
    printf '%s\n' 'CREATE TABLE c (id int PRIMARY KEY, n int, version int);' 'CREATE TABLE log (x int PRIMARY KEY);' \
        'INSERT INTO c VALUES (1, 0, 0), (2, 0, 0);' "$@" >app.sql
}

reads='SELECT n, version AS v FROM c WHERE id = 1 \gset'
writes='UPDATE c SET n = :n + 1, version = version + 1 WHERE id = 1 AND version = :v;'
checks=('\if :ROW_COUNT = 0' '\retry' '\endif')
logs='INSERT INTO log VALUES (:n);'

@test "a lost optimistic write counts as an abort and reads again, with or without a transaction" {
    for algorithm in postgres mysql; do
        for begin in '' 'BEGIN;'; do
            app '-- transaction add' "$reads" '\sleep 2 ms' "$begin" "$writes" "${checks[@]}" "$logs" "${begin:+COMMIT;}"
            rm -rf out
            run_sql --set experiment.algorithm=$algorithm
            [ "$(cell commits)" -gt 100 ]
            [ "$(cell aborts_validation)" -gt "$(cell commits)" ]
            [ "$(cell rollbacks)" -eq 0 ]
            grep -q ',failure,.*app.sql:10,\\retry,.*validation' out/waits.csv
        done
    done
}

@test "a retry rolls its transaction back, and ends after max_attempts" {
    app '-- transaction never' 'BEGIN;' 'INSERT INTO log VALUES (:client_id);' 'DELETE FROM c WHERE id = 3;' "${checks[@]}" 'COMMIT;' \
        '-- invariant empty: SELECT count(*) = 0 FROM log'
    run_sql --set restart.max_attempts=3 --set system.terminals=1
    [ "$(cell commits)" -eq 0 ]
    [ "$(cell gave_up)" -gt 10 ]
    [ $(($(cell aborts_validation) / 3)) -eq "$(cell gave_up)" ]
    [ "$(cell audit)" = ok ]
}

@test "a retry draws the same values, and keeps what the type has committed" {
    app '-- transaction twice' '\set x random(1, 1000000000)' 'INSERT INTO log VALUES (:x) ON CONFLICT DO NOTHING;' \
        '\if :ROW_COUNT = 1' '\retry' '\endif'
    run_sql --set system.terminals=1
    [ "$(cell commits)" -gt 100 ]
    [ $(($(cell aborts_validation) - $(cell commits))) -le 1 ]
}

@test "retries that take no time stop the run" {
    app '-- transaction spin' '\if true' '\retry' '\endif' 'SELECT 1;'
    run run_sql --set restart.delay=0
    [ "$status" -ne 0 ]
    [[ "$output" == *"time"* ]]
}

@test "ROW_COUNT has the rows of the latest statement that was sent" {
    app '-- session a' 'SELECT * FROM c;' '\set a :ROW_COUNT' 'UPDATE c SET n = 1 WHERE id = 1;' \
        '\if false' 'DELETE FROM c;' '\endif' '\set b :ROW_COUNT' 'INSERT INTO c VALUES (3, 0, 0), (1, 0, 0);' '\set c :ROW_COUNT' \
        'BEGIN;' 'SELECT * FROM c;' 'COMMIT;' '\set d :ROW_COUNT'
    run "$ccsim" play app.sql
    [[ "$output" == *"a = 2"*"b = 1"*"c = 0"*"d = 0"* ]]
    [[ "$output" != *"never set"* ]]
}

@test "a file keeps its own variable of that name" {
    app '-- session a' 'SELECT 7 AS row_count \gset' 'SELECT * FROM c;' '\set a :ROW_COUNT'
    run "$ccsim" play app.sql
    [[ "$output" == *"a = 7"* ]]
    app '-- transaction look' 'SELECT * FROM c;' 'SELECT 1 / (:ROW_COUNT - 2);'
    run_sql --set variables.ROW_COUNT=7
}

@test "in a play a retry rolls back and ends the session" {
    app 'a: BEGIN;' 'a: INSERT INTO log VALUES (1);' 'a: \if true' 'a: \retry' 'a: \endif' 'a: COMMIT;' \
        'a: INSERT INTO log VALUES (2);' 'b: INSERT INTO log VALUES (1);'
    run "$ccsim" play app.sql
    [[ "$output" == *'\retry '*"rolled back"*"would start again"*"COMMIT "*"skipped"*"log (x): (1)"$'\n'* ]]
    [[ "$output" != *waits* ]]
}

@test "explore finds a version column safe only with its retry" {
    local counts='-- invariant counted: SELECT n = (SELECT count(*) FROM log) FROM c WHERE id = 1'
    app '-- transaction add' 'BEGIN;' "$reads" "$writes" "${checks[@]}" "$logs" 'COMMIT;' "$counts"
    sed -i 's/x int PRIMARY KEY/x int/' app.sql
    run "$ccsim" explore app.sql
    [ "$status" -eq 0 ]
    [[ "${lines[0]}" == "Safe in all"*"must be retried"* ]]
    sed -i '/retry/d' app.sql
    run "$ccsim" explore app.sql
    [[ "${lines[0]}" != *"safe in all"* ]]
}

@test "a retry that cannot work is refused with its line" {
    app '-- transaction t' 'SELECT 1;' '\retry'
    run run_sql
    [ "$status" -eq 2 ]
    [[ "$output" == *'app.sql:6:1: \retry has no \if'* ]]
    app '-- transaction t' 'SELECT 1;' '\if true' '\retry 3' '\endif'
    run run_sql
    [[ "$output" == *'app.sql:7:1: \retry has no arguments'* ]]
    app 'a: SELECT 1;' 'a: SELECT :ROW_COUNT;'
    run "$ccsim" play app.sql --export spec
    [ "$status" -eq 2 ]
    [[ "$output" == *"app.sql:5:"*"no variables"* ]]
}

@test "run, plan and explore name the line of a retry that never ends" {
    app '-- transaction add' 'BEGIN;' "$reads" "$writes" 'COMMIT;' "${checks[@]}"
    run -0 "$ccsim" run app.sql -c 1 -T 0.2 --warmup 0 --runs 1 -j 1 --no-plot -o out
    [[ $(tr -s '\n ' ' ' <<<"$output") == *'retry for ever: each pass reaches the \retry at app.sql:10'* ]]
    [[ $output != *contention* && $output != *restart.delay* ]]

    run -2 "$ccsim" plan app.sql --slo 'p99 < 1s' --to 20 -j 1
    [[ $output == *'\retry at app.sql:10'* ]]
    run -2 "$ccsim" explore app.sql -a postgres
    [[ $output == 'app.sql:10:1: the answer is undecided'*'retry for ever'* ]]
}
