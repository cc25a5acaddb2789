#!/usr/bin/env bats
# Bursts, the kinds of backoff, and synchronous replicas.
load ../common

# One row, which a transaction locks for 1 ms. The arguments are further lines.
hot_row() {
    printf '%s\n' '[experiment]' 'algorithm = innodb-rr' 'replications = 1' 'warmup = 0' 'duration = 1s' \
        '[system]' 'terminals = 10' '[cost]' 'cpu_access = 1ms' 'wake = 0' '[workload]' 'name = mix' '[table t]' 'rows = 1' \
        '[transaction bump]' 'steps = w(t 1, +=1)' "$@" >row.ini
}

simulate() {
    local sets=() assignment
    for assignment in "$@"; do sets+=(--set "$assignment"); done
    "$ccsim" run row.ini -j1 --no-plot --fresh -o out "${sets[@]}" >said 2>&1
}

columns() { mlr --icsv --onidx cut -o -f "$1" "out/${2:-summary}.csv" | paste -sd' '; }

@test "a burst ends with its last transaction" {
    hot_row
    simulate system.burst=yes system.cpus=1 experiment.series=4ms experiment.duration=18ms
    [ "$(columns burst_s,commits,throughput_tps,cpu_utilization)" = "0.01 10 1000 1" ]
    [ "$(columns time_s,commits series)" = "0.004 4 0.008 4 0.012 2 0.016 0 0.018 0" ]
    grep succeeded said
    [ "$(grep -c warning said)" -eq 0 ]
}

@test "a burst counts the transactions that give up in its first instant" {
    hot_row
    simulate system.burst=yes algorithm=no-wait restart.max_attempts=1
    [ "$(columns burst_s,commits,gave_up)" = "0.001 1 9" ]
}

@test "a burst that outlasts the duration has a warning and no time" {
    hot_row
    simulate system.burst=yes experiment.duration=4500us
    [ "$(mlr --icsv --onidx put -q 'print $commits . "/" . $burst_s' out/summary.csv)" = 4/ ]
    grep 'the burst did not end' said
    grep 'the burst did not end.* only 4 transactions' out/manifest.json
}

@test "a burst waits for a type with a start time" {
    hot_row '[transaction late]' 'at = 500ms' 'steps = r(t 1)'
    simulate system.burst=yes
    [ "$(columns burst_s,commits)" = "0.501 11" ]
}

@test "a burst has no think time" {
    hot_row
    simulate system.burst=yes system.think_time=1h
    [ "$(columns burst_s)" = 0.01 ]
    grep 'think_time has no effect with burst = yes' said
}

@test "a burst refuses a warm-up and batches" {
    hot_row
    for wrong in experiment.warmup=1s experiment.warmup=auto experiment.batches=20; do
        run simulate system.burst=yes "$wrong"
        [ "$status" -eq 2 ]
        grep 'system.burst' said
    done
    simulate system.burst=yes experiment.warmup=1s system.arrival_rate=10/s # an open system has no burst
}

@test "plain backoff waits exactly its limits, also as the delay of one type" {
    # One transaction wins each round. The last waits 2 + 4 + 5 ms, and works for 1 ms.
    hot_row
    simulate system.burst=yes system.terminals=4 algorithm=no-wait 'restart.delay=no_jitter(2ms,2,5ms)'
    [ "$(columns burst_s,aborts)" = "0.012 6" ]
    for delay in 'no_jitter(2ms,2,5ms)' 'equal_jitter(2ms,2,5ms)' 'decorrelated(2ms,9ms)'; do
        hot_row
        simulate system.burst=yes algorithm=no-wait "restart.delay=$delay"
        general=$(columns digest)
        hot_row "delay = $delay"
        simulate system.burst=yes algorithm=no-wait
        [ "$(columns digest)" = "$general" ]
    done
}

@test "the backoffs agree within 10% with the model of Brooker's article" {
    # Writes and seconds for 100 clients, from an independent rebuild of that model.
    "$ccsim" run retry_storm -j1 --no-plot -o out --only system.terminals=100 >/dev/null 2>&1
    mlr --icsv --onidx put -q '
        begin { @right = {"no_jitter": [1853, 63], "equal_jitter": [810, 6.5], "decorrelated": [1000, 4.5]} }
        right = @right[sub(string($*["restart.delay"]), "[(].*", "")];
        if (is_present(right)) {
            print abs(($commits + $aborts) / right[1] - 1) < 0.1 && abs($burst_s / right[2] - 1) < 0.1
        }' out/summary.csv >verdicts
    [ "$(paste -sd' ' verdicts)" = "true true true" ]
}

@test "a synchronous replica delays every waiter, or only the client" {
    hot_row '[sites]' 'replicas = 2' 'inside = 2ms'
    for algorithm in innodb-rr postgres-rc mysql; do
        simulate system.burst=yes cost.log_force=1ms "algorithm=$algorithm" 'sites.release=after_replica before_replica'
        [ "$(columns burst_s,commits,time_replicas_ms,time_log_ms)" = "0.06 10 4 1 0.024 10 4 1" ]
        [ "$(grep -c 'no effect' said)" -eq 0 ]
    done
}

@test "a reader does not wait for the replica, and other algorithms get a note" {
    hot_row '[sites]' 'replicas = 2' 'inside = 2ms'
    sed -i 's/^steps.*/steps = r(t 1)/' row.ini
    simulate system.burst=yes 'sites.release=after_replica before_replica'
    [ "$(columns burst_s)" = "0.001 0.001" ]
    simulate algorithm=2pl
    grep 'replicas has no effect' said
}

@test "runs with a replica keep their promises under random work" {
    printf '%s\n' '[experiment]' 'replications = 1' 'warmup = 100ms' 'duration = 2s' '[system]' 'terminals = 8' \
        '[workload]' 'name = wild' '[sites]' 'replicas = 3' 'inside = exp(2ms)' '[sweep]' \
        'algorithm = postgres-rc postgres-ser innodb-rr innodb-ser' 'sites.release = after_replica before_replica' >row.ini
    simulate
    [ "$(columns levels_broken)" = "0 0 0 0 0 0 0 0" ]
}

@test "a commit without a log force waits for the faster of two replicas" {
    hot_row '[sites]' 'inside = exp(1ms)'
    simulate 'sites.replicas=2 3' system.terminals=1 experiment.duration=20s
    # A round trip is the sum of two exponential times. The mean of the shorter of two such sums is 1.25 ms.
    read -r one two <<<"$(columns time_replicas_ms)"
    [ "$(mlr -n put "end { print abs($one - 2) < 0.05 && abs($two - 1.25) < 0.05 }")" = true ]
}
