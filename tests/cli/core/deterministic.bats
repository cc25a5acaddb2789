#!/usr/bin/env bats
# The order of calvin and aria in configs/deterministic.ini.

load ../common

@test "aria leads without skew, calvin leads with skew and never aborts" {
    "$ccsim" run "$configs/deterministic.ini" -q --no-plot \
        -o "$BATS_TEST_TMPDIR/out" --set experiment.replications=1 --set experiment.duration=10ms \
        --set experiment.warmup=10ms --only 'workload.theta=0 1' --only 'algorithm=calvin aria'
    mlr --icsv --ojson --no-auto-unflatten cat "$BATS_TEST_TMPDIR/out/runs.csv" | jq -e '
        INDEX("\(.algorithm)\(."workload.theta")")
        | .aria0.throughput_tps > 1.5 * .calvin0.throughput_tps
            and .calvin1.throughput_tps > 1.5 * .aria1.throughput_tps
            and .calvin0.abort_rate == 0 and .calvin1.abort_rate == 0 and .aria1.abort_rate > 0.5'
}
