#!/usr/bin/env bats
# ccsim run --on, with real SQLite. A test asserts counts or lower bounds of times, so a slow machine cannot fail it.

load ../common

short=(--set experiment.warmup=0 --set experiment.duration=400ms --set experiment.replications=1)
burst=(--set system.burst=yes --set experiment.duration=60s)
measure() { "$ccsim" run app.sql --on sqlite "${short[@]}" --no-plot -o out "$@"; }

# cells FILE COLUMN: all rows, on one line.
cells() { mlr --icsv --onidx cut -f "$2" "out/$1.csv" | paste -sd ' '; }
# holds FILE CONDITION: for every row, and there is one.
holds() { [ "$(mlr --icsv --onidx put -q "print ($2)" "out/$1.csv" | sort -u)" = true ]; }

# Writes app.sql: one counter, then the arguments as lines.
app() {
    printf '%s\n' 'PRAGMA journal_mode = DELETE; CREATE TABLE c (id int PRIMARY KEY, n int NOT NULL CHECK (n >= 0), version int);' \
        'INSERT INTO c VALUES (1, 0, 0);' "$@" >app.sql
}
add=('-- transaction add' 'UPDATE c SET n = n + 1, version = version + 1 WHERE id = 1;')

@test "measurements have their own folder, the usual columns, and the prediction beside them" {
    app "${add[@]}" '-- invariant counted: SELECT n = version FROM c'
    run measure --set system.terminals=1,2 "${burst[@]}"
    [ "$status" -eq 0 ]
    [[ "$output" == *"measured on SQLite 3."* && "$output" == *simulated* ]]
    [ "$(head -n 1 out/runs.csv)" = "$(head -n 1 out/measured/runs.csv)" ]
    cmp out/summary.csv out/measured/prediction.csv
    [ "$(cells measured/runs commits)" = '1 2' ]
    [ "$(cells measured/runs audit)" = 'ok ok' ]
    for column in digest wait_p99_ms waits cpu_utilization anomalies versions_mean time_log_ms lock_upgrades; do
        holds measured/runs "is_empty(\$$column)"
        holds measured/summary "is_empty(\$$column)"
    done
    jq -e '.certified == false and .measured.temporary and .measured.no_prediction == null' out/measured/manifest.json
    jq -e 'has("measured") | not' out/manifest.json
}

@test "the server gets the transactions that the simulator draws" {
    app '-- transaction look, weight 3' 'SELECT n FROM c;' '-- transaction dice' '\set x random(1, 3)' 'BEGIN;' \
        'SELECT n FROM c;' '\if :x = 1' 'ROLLBACK;' '\else' 'COMMIT;' '\endif'
    measure --set system.terminals=60 --set system.mpl=5 "${burst[@]}"
    [ "$(cells measured/types commits)" = "$(cells types commits)" ]
    [ "$(cells measured/types rollbacks)" = "$(cells types rollbacks)" ]
    holds measured/runs '$commits + $rollbacks == 60 && $rollbacks > 0 && $burst_s > 0'
}

@test "an arrival's response time includes its queue, and the arrivals are the simulator's" {
    app '-- transaction slow' 'SELECT n FROM c;' '\sleep 100 ms'
    printf '%s\n' '[system]' 'arrival_rate = 200/s' 'mpl = 1' '[experiment]' 'algorithm = sqlite' >open.ini
    run measure open.ini --set experiment.duration=2s
    [[ "$output" == *overloaded* ]]
    holds measured/runs '$commits >= 2 && $commits <= 20 && $response_max_ms > 80 * $commits && $admission_mean_ms > 0'
    arrivals() { mlr --icsv --onidx put -q 'print round($commits + 2 * $backlog_growth_tps)' "$1"; }
    [ "$(arrivals out/measured/runs.csv)" = "$(arrivals out/runs.csv)" ]
}

@test "terminals share a pool, and think between their transactions" {
    app '-- transaction slow' 'SELECT n FROM c;' '\sleep 50 ms'
    measure --set system.terminals=6 --set system.mpl=2 "${burst[@]}"
    holds measured/runs '$commits == 6 && $burst_s >= 0.15 && $active_mean <= 2 && $admission_mean_ms >= 45'
    measure --set system.terminals=2 --set system.think_time=10s --set system.start_within=1ms --set experiment.duration=2s
    holds measured/runs '$commits == 2'
}

@test "a retry is an abort, waits for the restart delay, and gives up at the limit" {
    app '-- transaction never' 'BEGIN;' 'UPDATE c SET n = 1 WHERE version = 7;' '\if :ROW_COUNT = 0' '\retry' '\endif' 'COMMIT;'
    measure --set system.terminals=1 --set restart.max_attempts=3 --set 'restart.delay=no_jitter(50ms, 2, 1s)' "${burst[@]}"
    holds measured/runs '$aborts == 3 && $aborts_validation == 3 && $gave_up == 1 && $commits == 0 && $burst_s >= 0.15'
    [ "$(cells measured/waits place)" = app.sql:7 ]
}

@test "a version column loses no update, and a blind write does" {
    reads=('-- transaction add' 'SELECT n, version FROM c \gset' '\sleep 300 ms')
    app "${reads[@]}" 'UPDATE c SET n = :n + 1, version = version + 1 WHERE version = :version;' \
        '\if :ROW_COUNT = 0' '\retry' '\endif' '-- invariant counted: SELECT n = 3 FROM c'
    measure --set system.terminals=3 "${burst[@]}"
    holds measured/runs '$commits == 3 && $aborts_validation >= 1 && $audit == "ok"'
    app "${reads[@]}" 'UPDATE c SET n = :n + 1;' '-- invariant counted: SELECT n = 3 FROM c'
    run measure --set system.terminals=3 "${burst[@]}"
    [[ "$output" == *'the invariant `counted` does not hold'* ]]
    holds measured/runs '$audit == "broken"'
}

@test "an invariant that gives a decimal zero is broken" {
    app "${add[@]}" '-- invariant some: SELECT avg(n - version) FROM c'
    measure --set system.terminals=1 "${burst[@]}"
    holds measured/runs '$audit == "broken"'
}

@test "waits are charged to the statement and the type that wait" {
    app 'PRAGMA busy_timeout = 60000;' '-- transaction hold' 'BEGIN IMMEDIATE;' '\sleep 300 ms' 'COMMIT;' '-- transaction idle' '\sleep 1 ms'
    run measure --set system.terminals=8 "${burst[@]}"
    [[ "$output" == *"100%  app.sql:5  BEGIN IMMEDIATE"* ]]
    holds measured/types '$type == "hold" ? $commits >= 2 && $wait_mean_ms > 50 && $wait_mean_ms < $response_mean_ms : $wait_mean_ms == 0'
    holds measured/types '$type == "hold" ? $wait_per_commit_ms > 50 : $wait_per_commit_ms == 0'
    holds measured/runs '$blocked_mean > 0 && $blocked_mean < $active_mean'
}

@test "a run that ends before its transactions do says that its times are too low" {
    app '-- transaction nap' 'SELECT n FROM c;' '\sleep :client_id s'
    run measure --set system.terminals=1 --skip-simulation
    [[ "$output" != *"The marked times omit"* ]]
    run measure --set system.terminals=3 --skip-simulation
    [[ "$output" == *"The marked times omit"* ]]
    run measure --set system.terminals=3 --skip-simulation -q
    [[ "$output" == *"ccsim: warning: "*" at 1 of 1 point"* ]]
}

@test "the series and the batches add up to the run" {
    app "${add[@]}"
    measure --set system.terminals=1 --set experiment.duration=1s --set experiment.series=300ms --set experiment.batches=10 --skip-simulation
    [ "$(cells measured/series time_s)" = '0.3 0.6 0.9 1' ]
    [ "$(cells measured/batches time_s)" = '0.1 0.2 0.3 0.4 0.5 0.6 0.7 0.8 0.9 1' ]
    for file in series batches; do
        [ "$(mlr --icsv --onidx stats1 -a sum -f commits "out/measured/$file.csv")" = "$(cells measured/runs commits)" ]
        holds "measured/$file" 'is_empty($waits)'
    done
    [ ! -e out/summary.csv ]
}

@test "SQL that the model refuses is measured alone, and a trigger's refusal is a rollback" {
    app "CREATE TRIGGER full BEFORE UPDATE ON c WHEN NEW.n > 2 BEGIN SELECT RAISE(ABORT, 'sold out'); END;" "${add[@]}"
    run measure --set system.terminals=5 "${burst[@]}"
    [ "$status" -eq 0 ]
    [[ "$output" == *"no prediction: app.sql:5:"* ]]
    [ ! -e out/measured/prediction.csv ]
    holds measured/runs '$commits == 2 && $rollbacks == 3'
    grep -q 'rollback,app.sql:5,.*sold out,3,' out/measured/waits.csv
}

@test "any other error names its line once, and nothing is measured" {
    app '-- transaction wrong' 'SELECT missing FROM c;'
    run measure --set experiment.duration=60s
    [ "$status" -eq 2 ]
    [ "$(grep -c 'app.sql:4:1: this statement fails: .*no such column: missing' <<<"$output")" -eq 1 ]
    [ ! -e out/measured ]
    app '-- transaction open' 'BEGIN;'
    run measure --set experiment.duration=60s
    [ "$status" -eq 2 ]
    [[ "$output" == *"app.sql:4:1: the type ends in an open transaction"* ]]
}

@test "a new measurement sets the old one aside, and no simulation replaces it" {
    app "${add[@]}"
    measure --set system.terminals=1 "${burst[@]}"
    cp -r out/measured first
    run measure --set system.terminals=1 "${burst[@]}"
    [[ "$output" == *"the previous measurement was moved to out/measured/set-aside/1"* ]]
    diff -r first out/measured/set-aside/1
    cp -r out/measured second
    run "$ccsim" run app.sql "${short[@]}" -o out/measured
    [ "$status" -eq 2 ]
    [[ "$output" == *"holds measured results"* ]]
    run "$ccsim" run app.sql --on sqlite "${short[@]}" -o out/measured
    [ "$status" -eq 2 ]
    run "$ccsim" merge out/measured
    [ "$status" -eq 2 ]
    [[ "$output" == *"cannot be merged"* ]]
    "$ccsim" run app.sql "${short[@]}" --set system.terminals=3 -q --no-plot -o out
    diff -r second out/measured
}

@test "an interrupted measurement keeps its finished runs, and the one before it" {
    app '-- transaction nap' 'SELECT n FROM c;' '\sleep :nap s'
    measure --set system.terminals=1 --set variables.nap=0 "${burst[@]}"
    mkdir tmp
    has_stored_run() { grep -sq ' run [0-9a-f]* ok' out/measured/.runs.part; }
    TMPDIR=$PWD/tmp run interrupt_when has_stored_run "$ccsim" run app.sql --on sqlite "${short[@]}" "${burst[@]}" \
        --set system.terminals=1 --set variables.nap=0,50 --skip-simulation -o out
    [ "$status" -eq 130 ]
    [[ "$output" == *"1 of 2 runs that had finished are in out/measured. To measure all again"* ]]
    jq -e '.complete == false' out/measured/manifest.json
    jq -e '.complete' out/measured/set-aside/1/manifest.json
    [ -z "$(ls -A tmp)" ]
}

@test "the config's algorithms are replaced by the server's, but an explicit one is refused" {
    app "${add[@]}"
    printf '%s\n' '[sweep]' 'algorithm = 2pl sqlite-wal' '[system]' 'terminals = 1' >two.ini
    sed -i 's/PRAGMA[^;]*;//' app.sql
    run measure two.ini "${burst[@]}"
    [[ "$output" == *"algorithm=sqlite-wal, and leaves out 2pl"* ]]
    [ "$(cells measured/runs algorithm) $(cells runs algorithm)" = 'sqlite-wal sqlite-wal' ]
    run measure --set algorithm=postgres
    [ "$status" -eq 2 ]
    [[ "$output" == *"has no algorithm postgres"* ]]
}

@test "what a server cannot measure is refused by name" {
    app "${add[@]}"
    for case in '-j 2|-j' '--shard 1/2|--shard' '--history h|--history' '--html p.html|--html' \
        '--set experiment.warmup=auto|fixed warm-up' '--set system.terminals=10001|10,000 clients' \
        '--set system.connection_timeout=1s|connection_timeout' '--rate 10 --client-timeout 1s|does not measure system.client_timeout'; do
        read -ra flags <<<"${case%|*}"
        run "$ccsim" run app.sql --on sqlite "${flags[@]}"
        [ "$status" -eq 2 ]
        [[ "$output" == *"${case#*|}"* ]]
    done
    run "$ccsim" run lecture_hot_row --on sqlite
    [ "$status" -eq 2 ]
    [[ "$output" == *"--on needs SQL"* ]]
    [ ! -e results ]
}

# On a busy machine, the driver does not get a whole CPU.
@test "a driver that fills a CPU says that it was the limit" {
    app '-- transaction spin' '\set x random(1, 10)'
    run measure --set system.terminals=1 --skip-simulation
    jq -e '.measured | .driver_cpu_share > 0.05 and (.notes | any(contains("driver was the limit"))) == (.driver_cpu_share >= 0.85)' \
        out/measured/manifest.json
    app '-- transaction nap' '\sleep 100 ms'
    run measure --set system.terminals=1 --skip-simulation
    [[ "$output" != *"driver was the limit"* ]]
}

@test "--cpus is said to leave the server alone, also in the figure" {
    app "${add[@]}"
    run measure -c 1 --cpus 1
    [[ $output == *'changes only the simulation'*taskset*'not fitted to this server'* ]]
    measure -c 1 --cpus 1,2
    "$ccsim" plot out/measured
    grep -q 'system.cpus changes only the simulation' out/measured/overview.svg
}

@test "a line with a cost is said to leave the server alone" {
    app "${add[@]}"
    echo 'log_force = 2ms' >disk.ini
    run measure -c 1 disk.ini
    [[ $output == *'cost.log_force changes only the simulation'* ]]
}

@test "a comment with a cost is said to leave the server alone" {
    app '-- transaction add' 'UPDATE c SET n = n + 1 WHERE id = 1; -- cost: 5ms'
    run measure -c 1
    [[ $output == *'cost:` change only the simulation'* ]]
    app "${add[@]}"
    run measure -c 1 --fresh
    [ "$status" -eq 0 ]
    [[ $output != *'only the simulation'* ]]
}

@test "a backoff that has no time to grow gets a warning" {
    app '-- transaction lose' 'BEGIN; SELECT n FROM c;' '\if :ROW_COUNT = 1' '\retry' '\endif' 'COMMIT;'
    run measure -c 1 --skip-simulation --delay 'backoff(1ms,2,1s)'
    [[ $output == *'Add --warmup 5s'* ]]
    run measure -c 1 --skip-simulation --delay 10ms
    [[ $output != *--warmup* ]]
}

@test "a measured comparison mentions neither a prediction nor assumed costs" {
    app "${add[@]}"
    measure -c 1 --against app.sql >said
    "$ccsim" report out/measured -o report.html
    run grep -il 'no prediction\|costs are assumed' said report.html out/measured/overview.gp
    [ "$status" -eq 1 ]

    echo 'clients = 1' >one.ini
    measure one.ini --against app.sql --fresh
    [ "$(jq -r .measured.no_prediction out/measured/manifest.json)" = 'a comparison needs none' ]
}
