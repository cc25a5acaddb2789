#!/usr/bin/env bats
# What ccsim run --on measures on temporary servers.

load common

# holds FILE CONDITION: for every row, and there is one.
holds() { [ "$(mlr --icsv --onidx put -q "print ($2)" "out/measured/$1.csv" | sort -u)" = true ]; }

# experiment NAME PRODUCT FLAG...: its two curves, with 16 clients. On a busy machine, one attempt can outlast a usual run.
experiment() {
    "$ccsim" run "$configs/$1.ini" --on "$2" --calibrate 0 --only system.terminals=16 --set experiment.replications=1 -o out "${@:3}"
    [ -s out/measured/prediction.csv ]
    [ -s out/measured/throughput.svg ]
    holds runs '$audit == "ok" && $commits > 0'
}

experiments_run() {
    need "$1"
    experiment sql_hot_row "$1" -T 3s
    holds runs '${variables.optimistic} == 1 ? $aborts_validation + $aborts_write_conflict > 0 : $aborts == 0'
    experiment sql_bank "$1" -T 3s
    holds runs '$aborts == $aborts_deadlock && (${variables.ordered} == 0 || $aborts == 0)'
    experiment sql_job_queue "$1" -T 3s
    holds runs '${variables.skips} == 1 ? $blocked_mean < 4 : $blocked_mean > 12'
}

# Each of 6 clients holds one row for 50 ms. So 5 wait at any time, and a transaction waits for 5/6 of its response time.
waits_follow_little() {
    need "$1"
    printf '%s\n' 'CREATE TABLE c (id int PRIMARY KEY, n int); INSERT INTO c VALUES (1, 0);' '-- transaction add' 'BEGIN;' \
        'UPDATE c SET n = n + 1 WHERE id = 1;' '\sleep 50 ms' 'COMMIT;' >app.sql
    run "$ccsim" run app.sql --on "$1" --calibrate 0 --set system.terminals=6 --set experiment.replications=1 --set experiment.duration=3s -o out
    [ "$status" -eq 0 ]
    [[ "$output" == *"%  app.sql:4  UPDATE c"* ]]
    holds waits '$place == "app.sql:4" ? $share > 0.8 : $share < 0.2'
    holds runs '$blocked_mean > 4 && $blocked_mean < 5.3 && abs($wait_mean_ms / $response_mean_ms - 5 / 6) < 0.15'
}

# Two clients lock two rows in opposite orders. The victim starts again, and then commits.
deadlock_is_retried() {
    need "$1"
    printf '%s\n' 'CREATE TABLE c (id int PRIMARY KEY, n int CHECK (n < 3)); INSERT INTO c VALUES (0, 0), (1, 0);' \
        '-- transaction cross' 'BEGIN;' 'UPDATE c SET n = n + 1 WHERE id = :client_id;' '\sleep 1 s' \
        'UPDATE c SET n = n + 1 WHERE id = 1 - :client_id;' 'COMMIT;' 'UPDATE c SET n = 3;' \
        '-- invariant both commit once: SELECT min(n) = 2 AND max(n) = 2 FROM c' >app.sql
    "$ccsim" run app.sql --on "$1" --calibrate 0 --set system.terminals=2 --set experiment.replications=1 --set experiment.warmup=0 \
        --set experiment.duration=60s --set system.burst=yes --set restart.delay=500ms --skip-simulation --no-plot -o out
    holds runs '$aborts_deadlock >= 1 && $rollbacks == 2 && $commits == 0 && $audit == "ok"'
}

# Each type's name begins with its outcome.
outcomes_agree() {
    local write='BEGIN; UPDATE c SET n = n + 1 WHERE id = 1;'
    printf '%s\n' 'CREATE TABLE c (id int PRIMARY KEY, n int); INSERT INTO c VALUES (1, 0);' \
        '-- transaction rollback_then_commit' "$write ROLLBACK; COMMIT;" \
        '-- transaction rollback_then_set' "$write ROLLBACK; SET $2;" \
        '-- transaction commit_then_rollback' "$write COMMIT; ROLLBACK;" \
        '-- transaction commit_after_rollback' "$write ROLLBACK; SELECT n FROM c;" \
        '-- transaction commit_after_savepoint' 'BEGIN; SAVEPOINT s; DELETE FROM c; ROLLBACK TO SAVEPOINT s; COMMIT;' >app.sql
    "$ccsim" run app.sql --on "$1" "${briefly[@]}" --set system.terminals=40 --set system.mpl=1 --set system.burst=yes \
        --set experiment.duration=60s -o out
    for file in types ../types; do
        holds $file '$type =~ "^commit" ? $commits > 0 && $rollbacks == 0 : $commits == 0 && $rollbacks > 0'
    done
}

@test "PostgreSQL and its model count the same types as rollbacks" { outcomes_agree postgres 'lock_timeout = 0'; }
@test "MariaDB and its model count the same types as rollbacks" { outcomes_agree mariadb 'autocommit = 1'; }
# contend SETUP CLAUSE OPTION...: two clients lock one row.
contend() {
    printf '%s\n' "$1" 'CREATE TABLE c (id int PRIMARY KEY); INSERT INTO c VALUES (1);' '-- transaction hold' 'BEGIN;' \
        "SELECT id FROM c WHERE id = 1 FOR UPDATE $2;" '\sleep 1 s' 'COMMIT;' >app.sql
    "$ccsim" run app.sql "${briefly[@]}" --set system.burst=yes --set experiment.duration=60s -o out "${@:3}"
}

@test "a dump's lock_timeout does not switch off the config's" {
    contend 'SET lock_timeout = 0;' '' --on postgres --set postgres.lock_timeout=20ms
    holds runs '$aborts_timeout > 0'
    holds ../runs '$aborts_timeout > 0'
}

@test "MariaDB's NOWAIT is no timeout" {
    contend '' NOWAIT --on mariadb
    holds runs '$aborts_nowait > 0 && $aborts_timeout == 0'
}

@test "the shipped experiments run on PostgreSQL" { experiments_run postgres; }
@test "the shipped experiments run on MariaDB" { experiments_run mariadb; }
@test "the shipped experiments run on MySQL" { experiments_run mysql; }
@test "PostgreSQL's waits follow Little's law" { waits_follow_little postgres; }
@test "MariaDB's waits follow Little's law" { waits_follow_little mariadb; }
@test "MySQL's waits follow Little's law" { waits_follow_little mysql; }
@test "on PostgreSQL, a deadlock restarts and a violated constraint ends the type" { deadlock_is_retried postgres; }
@test "on MariaDB, a deadlock restarts and a violated constraint ends the type" { deadlock_is_retried mariadb; }
@test "on MySQL, a deadlock restarts and a violated constraint ends the type" { deadlock_is_retried mysql; }
