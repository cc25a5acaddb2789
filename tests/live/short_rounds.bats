#!/usr/bin/env bats
# The experiments with a fit_cost: short rounds on a confined temporary server, and one fitted cost.

load common

# A line of the manifest's object `measured`.
fact() { jq -r ".measured.$1" out/measured/manifest.json; }

# Starts ccsim in the background, and sets $process. A shell would make it ignore SIGINT.
start() {
    env --default-signal=INT "$ccsim" run "$@" --on postgres -o out >said 2>&1 3>&- &
    process=$!
}

# Prints how many CPUs the server of $process may use.
server_cpus() {
    local server
    server=$(pgrep -P "$process" -x postgres)
    python3 -c 'import os, sys; print(len(os.sched_getaffinity(int(sys.argv[1]))))' "$server"
}

is_measuring() { [ -s out/measured/.runs.part ]; }

# The journal has two lines for each run, and a few more.
has_second_round() { (($(wc -l <out/measured/.runs.part) > 20)); }

@test "a cost is fitted to the runs, and the slide says how they were measured" {
    mkdir -p out/calibration
    echo '; an earlier calibration' >out/calibration/costs.ini
    run -0 "$ccsim" run sql_job_queue --on postgres -c 1,4 -o out
    [[ $output != *'Set a '* && $output != *'Set --'* && $output != *calibrating* ]]
    [ "$(fact settings.fsync)" = off ]
    [ "$(wc -l <out/measured/runs.csv)" -eq 13 ]
    [ ! -e out/measured/set-aside ]
    grep -q 'earlier calibration' out/calibration/set-aside/1/costs.ini
    grep -q 'did not wait for the disk' out/measured/manifest.json # the warnings of a noisy run can fill the slide
    figure_says out/measured/overview.gp 'round trip was fitted'

    # The simulated response time of one client is the measured one, unless the server needs no round trip at all.
    measured=$(mlr --icsv --onidx filter '${system.terminals} == 1' then stats1 -a p50 -f response_mean_ms out/measured/runs.csv)
    simulated=$(mlr --icsv --onidx filter '${system.terminals} == 1' then stats1 -a mean -f response_mean_ms out/measured/prediction.csv)
    mlr -n put "end { print abs($simulated / $measured - 1) < 0.1 }" | grep -qx true

    "$ccsim" run sql_job_queue out/calibration/costs.ini -c 1,4 --replications 6 -q --no-plot -o again
    cmp again/summary.csv out/measured/prediction.csv
    run -0 "$ccsim" plan sql_job_queue out/calibration/costs.ini --only skips=1 --vary clients --to 4 --slo 'throughput > 30'
    [[ $output == *'Assumed: CPU times'* && $output != *Calibrated* ]]
}

@test "a figure exists after the first round, and Ctrl-C draws the finished runs" {
    start sql_bank -c 1,2 --replications 100
    eventually grep -q 'results of the first round' said
    grep -q simulated out/measured/overview.svg
    eventually has_second_round
    kill -INT "$process"
    status=0
    wait "$process" || status=$?

    [ "$status" -eq 130 ]
    [ "$(wc -l <out/measured/runs.csv)" -gt 5 ]
    [ ! -e out/measured/set-aside ]
    figure_says out/measured/overview.gp 'round trip was fitted'
    grep -q simulated out/measured/overview.svg
}

@test "the server of an included experiment is confined to --cpus, and that of other SQL is not" {
    (($(nproc) > 1)) || skip "the machine has one CPU"
    start sql_hot_row --cpus 1 -c 16 --replications 2
    eventually is_measuring
    [ "$(server_cpus)" -eq 1 ]
    wait "$process"
    grep -qF 'confined to 1 CPU.' out/measured/manifest.json
    run ! grep -q 'changes only the simulation' said

    rm -r out
    sed 's/n = :n + 1,/n = 1 + :n,/' "$configs/sql_hot_row.ini" >mine.ini
    start mine.ini --cpus 1 -c 16 --replications 2 --skip-simulation
    eventually is_measuring
    [ "$(server_cpus)" -gt 1 ]
    wait "$process"
    [ "$(fact settings.fsync) $(fact confined)" = 'on false' ]
}

@test "more CPUs than the machine has leave the server alone, and a note says so" {
    run -0 "$ccsim" run sql_job_queue --on postgres -c 1 --cpus 4096 --replications 1 --no-plot -o out
    [[ $output == *'system.cpus changes only the simulation'* ]]
    [ "$(fact confined)" = false ]
}

@test "a curve with aborts alone is predicted with assumed costs" {
    run -0 "$ccsim" run sql_hot_row --on postgres -c 16 --only optimistic=1 --replications 1 --no-plot -o out
    [[ $(fact fit) == *'costs are assumed'* ]]
    [ -s out/measured/prediction.csv ]
    [ ! -e out/calibration ]
}

@test "a fit that cannot reach the measurement says so" {
    "$ccsim" run sql_bank --on postgres -c 1 --replications 1 --set cost.statement=20ms --no-plot -o out
    [[ $(fact fit) == *'The fit failed'* ]]
}

@test "the fit also holds where the clients hardly queue for the row" {
    "$ccsim" run sql_hot_row --on postgres -c 16 --only optimistic=0 --think-time 'uniform(100ms,200ms)' --replications 3 --no-plot -o out
    [[ $(fact fit) == *'was fitted'* ]]
    measured=$(mlr --icsv --onidx stats1 -a p50 -f response_mean_ms out/measured/runs.csv)
    simulated=$(mlr --icsv --onidx stats1 -a mean -f response_mean_ms out/measured/prediction.csv)
    mlr -n put "end { print abs($simulated / $measured - 1) < 0.15 }" | grep -qx true
}
