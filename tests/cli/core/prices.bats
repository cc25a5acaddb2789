#!/usr/bin/env bats
# The price of deadlock detection and of empty polls, and the conflicts of sequential scans. The inputs are in prices/.
# shellcheck disable=SC2016  # $name is a column of Miller

load ../common

setup() {
    inputs=$BATS_TEST_DIRNAME/prices
    cd "$BATS_TEST_TMPDIR" || return 1
}

simulate() { "$ccsim" run "$inputs/$1" --quiet --no-plot --fresh -o out --set experiment.replications=1 "${@:2}"; }

# expect_runs COUNT CONDITION: exactly COUNT runs meet the condition.
expect_runs() { [ "$(mlr --icsv --onidx filter "$2" then count out/runs.csv)" = "$1" ]; }

@test "on one row each commit pays for a search through the whole queue" {
    simulate detection_on_one_row.ini --set 'cost.cpu_detect=1us'
    expect_runs 6 'abs($throughput_tps * (51 + ${system.terminals} - 1) / 1e6 - 1) < 0.001'
}

@test "admission control helps a hot row only if deadlocks are searched for" {
    simulate detection_512_threads.ini
    expect_runs 5 '$algorithm == "no_detect" && abs($throughput_tps - 1e6 / 60) < 2'
    expect_runs 5 'n = is_int(${system.mpl}) ? ${system.mpl} : 512;
        $algorithm == "detect" && abs($throughput_tps * (60 + n - 1) / 1e6 - 1) < 0.01'
}

@test "polls of a queue that has run dry fill the CPUs" {
    simulate queue_runs_dry.ini --set system.terminals=12 --set table.job.rows=20 \
        --set experiment.warmup=40ms --set experiment.duration=10ms
    expect_runs 2 '$commits == 0 && $rollbacks == 8 * 10000 && $cpu_utilization == 1'
}

@test "a sequential scan conflicts with earlier and with later writes" {
    run "$ccsim" play "$inputs/ssi_sequential_scan.txt" --algorithm ssi --set scan_marks=table
    [ "$(grep -c 'c2 .*ssi_pivot' <<<"$output")" = 2 ]
    run "$ccsim" play "$inputs/ssi_sequential_scan.txt" --algorithm ssi --set scan_marks=range
    [ "$status" = 0 ]
    [[ $output != *ssi_pivot* ]]
}

@test "sequential scans abort about as many transactions whichever statement comes first" {
    simulate ssi_update_then_sum.ini
    update_first=$(mlr --icsv --onidx cut -f abort_rate out/runs.csv)
    simulate ssi_update_then_sum.ini --set transaction.update_first.weight=0 --set transaction.sum_first.weight=1
    expect_runs 1 "\$abort_rate > 0.5 && abs(\$abort_rate - $update_first) < 0.03"
}
