#!/usr/bin/env bats
# Calibrated costs with other CPUs, other SQL and MySQL, and runs that grow with their clients.

bats_require_minimum_version 1.5.0
load ../common

# The driver can send 1,000 messages a second. Each CPU of the server can answer 500.
calibrated() {
    printf '%s\n' 'CREATE TABLE lamp (id int PRIMARY KEY, n int);' 'INSERT INTO lamp VALUES (1, 0);' \
        '-- transaction t' "${1:-SELECT 1;}" >app.sql
    printf '%s\n' '[experiment]' 'algorithm = postgres' 'replications = 2' 'warmup = 1s' 'duration = 4s' \
        'measured_cpus = 2' 'measured_clients = 128' '[system]' 'terminals = 64' 'cpus = 2' 'tick = 4ms' '[cost]' \
        'cpu_access = 0' 'wake = 0' 'cpu_client = 1ms' 'cpu_message = 2ms' '[workload]' 'name = sql' 'file = app.sql' >app.ini
}

# The throughputs, rounded to 250 a second.
rates() { mlr --icsv --onidx put -q 'print int(roundm($throughput_tps, 250))' out/summary.csv | xargs; }

@test "other CPUs get remote clients at all points, and are named as untested" {
    calibrated
    run -0 "$ccsim" run app.ini --cpus 2,4,8 --no-plot -o out
    [[ $output == *'on 2 CPUs, and not on 4 or 8 CPUs'*'other machines'* ]]
    [ "$(rates)" = '1000 2000 4000' ]
    "$ccsim" run app.ini --cpus 2,4,8 --only cpus=2 --no-plot -o out
    [ "$(rates)" = 1000 ]
}

@test "the driver stays on the measured CPUs, and on request" {
    calibrated
    run -0 "$ccsim" run app.ini --no-plot -o out
    [[ $output != *'other machines'* ]]
    [ "$(rates)" -le 750 ]
    "$ccsim" run app.ini --cpus 8 --remote-clients no --no-plot -o out
    [ "$(rates)" = 1000 ]
    run -0 "$ccsim" run app.ini --cpu-client 0 --no-plot -o out
    [[ $output == *'are both 0'* ]]
}

@test "a plan finds the CPUs for more load than one driver can send" {
    calibrated
    run -0 "$ccsim" plan app.ini --vary cpus --to 16 --rate 2200 --slo 'p99 < 200ms'
    [[ $output == *'5 CPUs'*untested*'other'*'machines'* ]]
}

@test "SQL with another digest does not count as calibrated" {
    calibrated
    run -0 "$ccsim" run app.ini -c 2,4 --fitted-sql 0123456789abcdef --no-plot -o out
    [[ $output == *'the SQL has changed since the calibration'* ]]
    grep 'untested$' <<<"$output"
}

@test "many lock waits are called uncertain only on InnoDB" {
    calibrated 'BEGIN; UPDATE lamp SET n = n + 1; COMMIT;'
    run -0 "$ccsim" run app.ini -a postgres,mysql -c 1,16 --no-plot -o out
    [[ $output == *'uncertain at 1 of 4 points (algorithm=mysql clients=16)'* ]]
}

@test "the depth of a calibrated collapse is called uncertain" {
    run -0 "$ccsim" run sql_hot_row --measured-cpus 2 -c 1,64 --replications 3 --precision 0 --no-plot -o out
    [[ $output == *'collapse is uncertain at 1 of 4 points ('*'optimistic=1 clients=64)'* ]]
}

@test "a calibration of 0.4.0 inherits no time slices from the experiment" {
    printf '%s\n' '[experiment]' 'fitted_to = probes' '[system]' 'cpus = 1' 'keeps_cpu = yes' >old.ini
    "$ccsim" run sql_hot_row old.ini -c 4 --no-plot -o out
    "$ccsim" run sql_hot_row old.ini -c 4 --tick 0 --cpu-client 0 --cpu-move 0 --no-plot -o plain
    cmp out/runs.csv plain/runs.csv
}

@test "any number of replications works with an experiment that has a precision" {
    printf '%s\n' '[experiment]' 'algorithm = 2pl' 'duration = 20s' 'precision = 20%' 'replications_max = 15' \
        '[workload]' 'name = bank' >precise.ini
    for runs in 1 16; do
        "$ccsim" run precise.ini -c 1 --replications $runs --no-plot -o out
        [ "$(wc -l <out/runs.csv)" -eq $((runs + 1)) ]
    done
}

@test "longer_above lengthens the runs with more clients" {
    calibrated
    run -0 "$ccsim" run app.ini -c 2,8,24 --longer-above 8 --no-plot -o out
    [ "$(mlr --icsv --onidx cut -o -f warmup_s,sim_seconds out/summary.csv | xargs)" = '1 4 1 4 3 12' ]
}
