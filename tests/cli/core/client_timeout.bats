#!/usr/bin/env bats
# --client-timeout on the command line. tests/exec/test_client_timeout.c checks the model.
load ../common

write_sql() {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, n int);' 'INSERT INTO t VALUES (1, 0);' \
        '-- transaction add' 'UPDATE t SET n = n + 1 WHERE id = 1;' '\sleep 10 ms' >app.sql
}

@test "late commits of SQL are not served" {
    write_sql
    run "$ccsim" run app.sql -a postgres --rate 100 --client-timeout 5ms -T 5 -j1 --no-plot -o out
    [[ "$output" == *"gave up"* ]]
    [ "$(mlr --icsv --onidx put -q 'print $commits . " " . roundm($late_commits / $gave_up, 0.5)' out/summary.csv)" = "0 2" ]
}

@test "a client keeps its variables when it sends again" {
    # Only the third request is slow. A client that gives it up stays before it.
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY);' 'INSERT INTO t VALUES (1);' '\set i 0' \
        '-- transaction count' '\set i :i + 1' 'BEGIN;' \
        'SELECT id FROM t WHERE id = 1;' '\if :i = 3' '\sleep 1 s' '\endif' 'COMMIT;' >app.sql
    "$ccsim" run app.sql -a postgres -c 4 --client-timeout 100ms --warmup 0s -T 5 -j1 --no-plot -o out
    [ "$(mlr --icsv --onidx cut -f commits out/summary.csv)" = 8 ]
}

@test "clients that need their answers and real servers are refused by name" {
    write_sql
    run "$ccsim" run --workload job_queue -a 2pl -c 4 --client-timeout 0s,1s
    [ "$status" -eq 2 ]
    [[ "$output" == *"system.client_timeout needs --rate with the workload job_queue"* ]]
    run "$ccsim" plan app.sql --p99 1s --client-timeout 1s --on sqlite
    [ "$status" -eq 2 ]
    [[ "$output" == *"does not measure system.client_timeout"* ]]
}
