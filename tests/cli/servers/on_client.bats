#!/usr/bin/env bats
# The client's side of a script on a real SQLite: variables, \retry and :ROW_COUNT.

load ../common

measure() {
    "$ccsim" run app.sql --on sqlite --set experiment.warmup=0 --set experiment.duration=0.3s --set experiment.replications=1 \
        --set system.terminals=1 -q --no-plot -o out "$@"
}

cell() {
    awk -F, -v name="$1" 'NR == 1 { for (i = 1; i <= NF; i++) if ($i == name) at = i } NR == 2 { print $at }' \
        "$(find out -path '*measured*' -name runs.csv)"
}

app() { printf '%s\n' 'CREATE TABLE log (x PRIMARY KEY);' "$@" >app.sql; }

@test "a retry rolls back, counts as an abort, and starts the type again with the same values" {
    app 'CREATE TABLE undone (x);' '-- transaction twice' '\set x random(1, 1000000000000)' 'INSERT OR IGNORE INTO log VALUES (:x);' \
        '\if :ROW_COUNT = 1' 'BEGIN;' 'INSERT INTO undone VALUES (1);' '\retry' '\endif' \
        '-- invariant undone: SELECT count(*) = 0 FROM undone'
    measure --set restart.delay=0
    [ "$(cell commits)" -gt 0 ]
    [[ $(($(cell aborts_validation) - $(cell commits))) == [01] ]]
    [ "$(cell audit)" = ok ]
}

@test "a client that has given up starts its next transaction" {
    app '-- transaction never' 'SELECT 1;' '\if :ROW_COUNT = 1' '\retry' '\endif'
    measure --set restart.delay=0 --set restart.max_attempts=2
    [ "$(cell commits)" -eq 0 ]
    [ "$(cell gave_up)" -gt 1 ]
}

@test "values return to the server as they came, also inside quotes" {
    app '-- transaction echo' "SELECT 'a''); DROP TABLE log; -- \\' AS t, NULL AS z, -5 AS m, 1e300 AS big \\gset v_" \
        "SELECT 1 AS v_t WHERE false \\aset" \
        "INSERT OR IGNORE INTO log VALUES (:v_t), ('<:v_t>'), (coalesce(:v_z, 'null')), (1-:v_m), (:'v_m'), (:v_big > 0);" \
        "-- invariant same: SELECT count(*) = 6 FROM log WHERE x IN ('a''); DROP TABLE log; -- \\', '<a''); DROP TABLE log; -- \\>', 'null', 6, '-5', 1)"
    measure
    [ "$(cell audit)" = ok ]
}

@test "the texts of earlier answers are freed, and those of variables stay" {
    app "SELECT 'first' AS first \\gset" '-- transaction big' 'SELECT hex(randomblob(500000)) AS t \gset' \
        "INSERT OR IGNORE INTO log VALUES (:first || length(:t));" "-- invariant kept: SELECT x = 'first1000000' FROM log"
    [[ "$(cat "$build/flags")" == *sanitize* ]] || ulimit -d 150000
    measure --set experiment.duration=2s
    [ "$(cell audit)" = ok ]
}

@test "a variable that cannot be sent stops the run with its line" {
    stops() {
        app '-- transaction t' "SELECT 'a' AS t, NULL AS z \\gset" "$1"
        run measure
        [ "$status" -ne 0 ]
        [[ "$output" == *"app.sql:4:1: "*"$2"* ]]
    }
    stops 'SELECT :typo;' 'the variable typo has no value'
    stops '\set a :typo + 1' 'a variable has no value: typo'
    stops 'SELECT * FROM log:t;' 'the variable t is no number'
    stops "SELECT 'a:z';" 'the variable z is NULL'
    stops 'SELECT 1 FROM log \gset' 'no rows returned for \gset'
}
