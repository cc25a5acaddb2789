#!/usr/bin/env bats
# The conditions of a measurement: the state of the tables, the keys, hidden waits, a full disk and a restart.
# The file's name selects the product.

load common

product=$(basename "$BATS_TEST_FILENAME" .bats)
product=${product#conditions_}

setup_file() {
    has_product "$product" || return 0
    start_server "$product"
    echo "$server_process" >"$BATS_FILE_TMPDIR/process"
}

setup() {
    need "$product"
    cd "$BATS_TEST_TMPDIR"
    export HOME=$PWD
}

teardown_file() {
    has_product "$product" || return 0
    server_process=$(<"$BATS_FILE_TMPDIR/process")
    stop_server
}

long() { [ -n "${CCSIM_LONG-}" ] || skip "set CCSIM_LONG=1"; }

# holds CONDITION: for every run, and there is one.
holds() { [ "$(mlr --icsv --onidx put -q "print ($1)" r/measured/runs.csv | sort -u)" = true ]; }
runs() { mlr --icsv --onidx count r/measured/runs.csv; }

# Each client runs one transaction, however slow the machine is.
once=("${briefly[@]}" --skip-simulation -o r --set system.burst=yes --set experiment.duration=60s)

has_stopped() { [ ! -e "$server_folder/pid" ] && [ ! -e "$server_folder/data/postmaster.pid" ]; }

shut_down() {
    local signal=TERM
    [ "$product" != postgres ] || signal=INT
    kill "-$signal" "$(<"$BATS_FILE_TMPDIR/process")"
    eventually has_stopped
}

# start_again SERVER_OPTION...
start_again() {
    source "$BATS_FILE_TMPDIR/serve"
    (cd "$server_folder" && become_plain_user "${serve[@]}" "$@") &>>"$BATS_FILE_TMPDIR/log" 3>&- &
    echo $! >"$BATS_FILE_TMPDIR/process"
    eventually sql 'SELECT 1' &>/dev/null
}

# ---- Tables ----

@test "tables with rows are vacuumed and analyzed, and empty ones are left alone" {
    only postgres
    cat >app.sql <<'END'
SET synchronous_commit = off;
CREATE TABLE empty_new (id int PRIMARY KEY);
CREATE TABLE empty_again AS SELECT 1 AS id;
DELETE FROM empty_again;
CREATE MATERIALIZED VIEW empty_view AS SELECT 1 WITH NO DATA;
CREATE TABLE mixed (id int) PARTITION BY LIST (id);
CREATE TABLE full_part PARTITION OF mixed FOR VALUES IN (1);
CREATE TABLE empty_part PARTITION OF mixed DEFAULT;
CREATE TABLE parent (id int) PARTITION BY LIST (id);
CREATE TABLE full_only_part PARTITION OF parent DEFAULT;
CREATE TABLE "full @ base" AS SELECT 1 AS id;
CREATE TABLE empty_heir () INHERITS ("full @ base");
CREATE MATERIALIZED VIEW full_view AS SELECT 1;
INSERT INTO mixed VALUES (1);
INSERT INTO parent VALUES (1);
-- transaction look
SELECT 1;
-- invariant untouched: SELECT count(*) = 5 FROM pg_class WHERE relname ~ '^empty' AND relkind <> 'i' AND reltuples < 0
-- invariant vacuumed: SELECT count(*) = 4 FROM pg_class WHERE relname ~ '^full' AND relallvisible = 1
-- invariant analyzed: SELECT count(DISTINCT tablename) = 5 FROM pg_stats WHERE tablename ~ '^(full|parent)'
END
    "$ccsim" run app.sql --on "$url" "${once[@]}"
    holds '$audit == "ok"'
}

@test "runs on existing tables draw other keys, and the manifest's seed repeats them" {
    only postgres mariadb
    sql 'CREATE TABLE event (id bigint PRIMARY KEY, batch bigint)'
    printf '%s\n' '\set batch random(1, 1000000000000)' '-- transaction add' '\set id random(1, 1000000000000)' \
        'INSERT INTO event VALUES (:id, :batch);' >app.sql
    insert() {
        "$ccsim" run app.sql --on "$url" --in-place shop "${once[@]}" --set 'system.terminals=1 2' \
            --set experiment.replications=2 "$@"
    }

    insert
    insert
    [ "$(sql 'SELECT count(*) FROM event; SELECT count(DISTINCT batch) FROM event' | xargs)" = '12 8' ]

    seed=$(jq -r .seed r/measured/manifest.json)
    insert --seed "$seed"
    holds '$commits == 0 && $rollbacks > 0'
    insert --set "experiment.seed=$seed" --only system.terminals=2
    holds '$commits == 0 && $rollbacks > 0'
}

@test "the runs of a plan on existing tables draw other keys" {
    only postgres
    sql 'CREATE TABLE visit (id bigint)'
    printf '%s\n' '-- transaction add' '\set id random(1, 1000000000000000)' 'INSERT INTO visit VALUES (:id);' '\sleep 1 ms' >app.sql
    for _ in 1 2; do
        "$ccsim" plan app.sql --on "$url" --in-place shop --skip-simulation --vary clients --to 2 --p99 1s \
            --search-time 1s --json | jq -e '.sentence | test("with seed [0-9]+")'
    done
    [ "$(sql 'SELECT count(*) > 0 AND count(*) = count(DISTINCT id) FROM visit')" = t ]
}

# ---- Hidden waits ----

# queue URL [SETUP]: four clients queue for one row.
queue() {
    printf '%s\n' "${2-}" 'CREATE TABLE t (n int);' 'INSERT INTO t VALUES (0);' '-- transaction add' 'BEGIN;' \
        'UPDATE t SET n = n + 1;' '\sleep 150 ms' 'COMMIT;' >app.sql
    "$ccsim" run app.sql --on "$1" --yes "${once[@]}" --set system.terminals=4
}

@test "a role does not hide the waits" {
    only postgres
    sql 'CREATE ROLE keeper CREATEDB; CREATE USER ann IN ROLE keeper; ALTER ROLE ann SET role = keeper;
         ALTER ROLE ann SET track_activities = off'
    queue "${url/postgres@/ann@}"
    holds 'is_not_empty($blocked_mean) && $blocked_mean > 0.2'
    queue "${url/postgres@/ann@}" 'SET ROLE keeper;'
    holds 'is_not_empty($blocked_mean) && $blocked_mean > 0.2'
}

@test "pg_locks replaces a revoked function, and without both the cells are empty" {
    only postgres
    sql 'CREATE DATABASE blind; CREATE USER bob; GRANT CREATE ON DATABASE blind TO bob'
    sql 'REVOKE EXECUTE ON FUNCTION pg_stat_get_activity FROM PUBLIC' blind
    queue "${url/postgres@\/shop/bob@/blind}"
    holds 'is_not_empty($blocked_mean) && $blocked_mean > 0.2'

    sql 'REVOKE SELECT ON pg_locks FROM PUBLIC' blind
    run -0 queue "${url/postgres@\/shop/bob@/blind}"
    [[ $output == *"the wait time was not measured"* ]]
    holds 'is_empty($blocked_mean) && is_empty($wait_mean_ms) && is_empty($wait_per_commit_ms)'
}

@test "a monitor that keeps innodb_trx stale does not make the waits zero" {
    only mariadb
    long # a busy machine can delay the monitor
    in_background sql $'DELIMITER //\nLOOP DO (SELECT count(*) FROM information_schema.innodb_trx), sleep(0.01); END LOOP//'
    monitor() { sql "SELECT id FROM information_schema.processlist WHERE state = 'User sleep'" | grep .; }
    id=$(eventually monitor)
    echo 'T1: SELECT 1;' >one.sql
    run -3 "$ccsim" play one.sql --on "$url"
    [[ $output == *"never refreshes"* ]]
    queue "$url"
    holds 'is_empty($blocked_mean)'
    sql "KILL $id"
}

@test "play sees a wait without performance_schema, or names what it needs" {
    only mysql
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0);' 'T1: BEGIN;' \
        'T1: UPDATE t SET n = 1 WHERE id = 1;' 'T2: UPDATE t SET n = 2 WHERE id = 1;' 'T1: COMMIT;' >wait.sql
    sql 'CREATE USER ann, bob; GRANT ALL ON `ccsim\_scratch\_%`.* TO ann, bob; GRANT SELECT ON shop.* TO ann, bob;
         GRANT PROCESS ON *.* TO ann; GRANT SELECT ON performance_schema.* TO bob'
    run -0 "$ccsim" play wait.sql --on "${url/root@/ann@}"
    [[ $output == *"without their blockers"*waits*"0 differences"* ]]

    shut_down
    start_again --performance-schema=OFF
    run -0 "$ccsim" play wait.sql --on "$url"
    [[ $output == *"without their blockers"*waits*"0 differences"* ]]
    run -3 "$ccsim" play wait.sql --on "${url/root@/bob@}"
    [[ $output == *"performance_schema = ON"* ]]
}

# ---- A full disk ----

# is_an_error TARGET SETUP STATEMENT CODE
is_an_error() {
    printf '%s\n' "$2" '-- transaction fill' "$3" >app.sql
    printf '%s\n' "$2" "T1: $3" 'T2: SELECT 1;' >steps.sql
    run -3 "$ccsim" run app.sql --on "$1" "${once[@]}"
    [[ $output == *app.sql:3:*"$4"* && $output != *connection* ]]
    run -3 "$ccsim" plan app.sql --on "$1" --skip-simulation --vary clients --to 2 --p99 1s
    [[ $output == *app.sql:3:*"$4"* && $output != *repeated* ]]
    for command in play explore; do
        run -3 "$ccsim" $command steps.sql --on "$1"
        [[ $output == *steps.sql:2:*"$4"* ]]
    done
}

@test "a full disk is an error" {
    only postgres
    is_an_error "$url" "CREATE FUNCTION fill() RETURNS void LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';" \
        'SELECT fill();' 53100
    is_an_error sqlite 'CREATE TABLE t (b blob); PRAGMA max_page_count = 10;' \
        'INSERT INTO t VALUES (zeroblob(100000));' SQLITE_FULL
}

@test "a full table is an error" {
    only mariadb mysql
    is_an_error "$url" 'SET max_heap_table_size = 16384; CREATE TABLE t (c char(255)) ENGINE = MEMORY;' \
        'INSERT INTO t SELECT collation_name FROM information_schema.collations;' 1114
}

# ---- A restart ----

is_napping() {
    local query="SELECT id FROM information_schema.processlist WHERE state = 'User sleep'"
    [ "$product" != postgres ] || query="SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
    [ -n "$(sql "$query")" ]
}

has_scratch() {
    local query='SHOW DATABASES'
    [ "$product" != postgres ] || query='SELECT datname FROM pg_database'
    [[ $(sql "$query") == *ccsim_scratch* ]]
}

# Starts four runs, and stops the server during the second one.
lose_second_run() {
    local nap='SELECT sleep(50);'
    [ "$product" != postgres ] || nap='SELECT pg_sleep(50);'
    counter app.sql "$(printf '%s\n' '\if :point = 2' "$nap" '\sleep 50 s' '\endif')"
    printf '%s\n' '[variables]' 'point = 1' '[sweep]' 'variables.point = 1, 2, 3, 4' >sweep.ini
    in_background "$ccsim" run app.sql sweep.ini --on "$url" --set "algorithm=$product" "${once[@]}"
    eventually is_napping
    shut_down
}

@test "a restart loses one run, and the scratch is dropped" {
    only postgres mariadb
    lose_second_run
    start_again
    ends_with 3
    [ "$(runs)" = 3 ]
    run ! has_scratch
}

@test "plan repeats the run that a restart has lost" {
    only postgres
    # The set-up sleeps only before the restart.
    started=$(sql 'SELECT pg_postmaster_start_time()')
    printf '%s\n' "SELECT pg_sleep(50) WHERE pg_postmaster_start_time() = '$started';" '-- transaction look' 'SELECT 1;' \
        '\sleep 1 ms' >app.sql
    in_background "$ccsim" plan app.sql --on "$url" --skip-simulation --vary clients --to 2 --p99 1s --search-time 2s
    eventually is_napping
    shut_down
    start_again
    ends_with 0
    grep 'a run was lost, and is repeated' out
    run ! has_scratch
}

@test "a server that stays away ends the command, and the finished runs are kept" {
    only postgres
    long
    lose_second_run
    ends_with 3
    start_again
    [ "$(grep -c 'did not come back' out)" = 1 ]
    [ "$(runs)" = 1 ]
}
