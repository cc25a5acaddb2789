#!/usr/bin/env bats
# `plan` and `run` report the same time by cause.

load ../common

@test "the limits of plan equal the metrics of run, which add up" {
    cat >row.ini <<'INI'
[experiment]
algorithm    = wound-wait
replications = 2
warmup       = 1s
duration     = 5s
[system]
terminals    = 8
mpl          = 4
[restart]
delay        = 1ms
[workload]
name         = bank
rows         = 4
INI
    "$ccsim" plan row.ini -q --json --vary system.terminals --to 8 --slo 'response_mean_ms < 1000' >plan.json
    terminals=$(jq '.answers[0].measured_at' plan.json)
    "$ccsim" run row.ini -q -o out --set "system.terminals=$terminals"
    mlr --icsv --ojsonl cat out/summary.csv >run.json
    jq -en 'input as $run | input | .answers[0].limits | map({(.kind): .ms_per_commit}) | add
        | [.rows / $run.time_lock_wait_ms, .admission / $run.time_admission_ms,
           .aborts / ($run.time_aborted_ms + $run.time_restart_ms),
           ([$run | to_entries[] | select(.key | test("^time_.*_ms$")).value] | add) / $run.in_system_ms]
        | debug | all(. - 1 | fabs < 1e-5)' run.json plan.json
}
