#!/usr/bin/env bats
# shellcheck disable=SC2016  # mixes and Miller use $
# Prices of steps, messages and sequences of transactions in a mix, against closed forms.

load ../common

# simulate STEPS ARGUMENT...
simulate() {
    printf '%s\n' '[experiment]' 'algorithm = mvcc-rc' 'replications = 1' 'warmup = 1s' 'duration = 10s' '[system]' \
        'terminals = 1' '[cost]' 'cpu_access = 0' 'round_trip = 1ms' '[workload]' 'name = mix' '[table t]' 'rows = 1' \
        '[table other]' 'rows = 1' '[invariant]' 'counted = sum(t) - commits(x) = 0' '[transaction x]' 'let a = uniform(t)' \
        "steps = $1" >mix.ini
    "$ccsim" run mix.ini -q --no-plot --fresh -o out "${@:2}"
}

holds() {
    [ -n "$(mlr --icsv --onidx filter "$1" out/runs.csv)" ] || { cut -d, -f1-17 out/runs.csv && false; }
}

@test "a step's price replaces cost.statement and is paid under the lock" {
    simulate 'w(t a, +=1):cost(4ms)' --set system.terminals=4 --set cost.statement=1s
    holds '$throughput_tps == 200'
}

@test "BEGIN, COMMIT and a joined step cost the messages that they need" {
    for trips in plain:2 message:3 autocommit:1; do
        simulate 'q(t *):1 as j w(t j, +=1):joined' --set "transaction.x.begin=${trips%:*}"
        holds "\$response_mean_ms == ${trips#*:}"
    done
}

@test "then releases the locks, and a sequence counts once" {
    simulate 'w(other 1, +=1) then think(96ms) w(t a, +=1)' --set system.terminals=4
    holds '$throughput_tps == 40 && $response_mean_ms == 100 && $audit == "ok"'
}

@test "a version check across two transactions has N - 1 retries for each commit" {
    simulate 'r(t a) then think(18ms) w(t a, $a+1, if=$a) else retry' --set system.terminals=4 --set transaction.x.begin=autocommit
    holds '$throughput_tps == 50 && $aborts_validation == 3 * $commits && $audit == "ok"'
}

@test "an abort repeats only the current transaction, under every algorithm" {
    warmup=200ms
    [ -z "${CCSIM_LONG:-}" ] || warmup=1s
    simulate 'w(t a, +=1) then r(other 1) think(exp(1ms)) w(other 1, +=1)' --set system.terminals=4 --set experiment.duration=100ms \
        --set 'restart.delay=exp(5ms)' --set 'invariant.counted=sum(t) - commits(x) <= 4' --set experiment.warmup=$warmup \
        --set "algorithm=$("$ccsim" list algorithms | awk '$1 != "none" { print $1 }' | xargs)"
    holds '$algorithm == "occ" && $aborts > 0 && $audit == "ok"'
    [ "$(grep -c ',broken,' out/runs.csv)" = 0 ]
}

@test "a timeout ends the deadlock of a pool" {
    pool=(--set system.terminals=2 --set system.mpl=2 --set transaction.x.connections=2 --set 'system.think_time=exp(5ms)')
    simulate 'w(t a, +=1)' "${pool[@]}"
    holds '$commits == 0'
    simulate 'w(t a, +=1)' "${pool[@]}" --set system.connection_timeout=50ms
    holds '$commits > 0 && $gave_up > 0'
}

@test "an invariant across then is broken without blaming the algorithm" {
    simulate 'r(t a) then w(t a, $a+1)' --set system.terminals=4 --set 'invariant.counted=sum(t) - commits(x) = 0'
    holds '$audit == "broken"'
}

@test "a failed expect counts even if a later transaction of the sequence rolls back" {
    simulate 'r(t a) expect(sum=99) then r(t a) rollback'
    holds '$audit == "broken"'
}

@test "joined needs a statement before it" {
    run simulate 'r(t a) then w(t a, +=1):joined'
    [ "$status" = 2 ]
    [[ $output == *"must directly follow a statement"* ]]
}

@test "group commit without a log device gets a note" {
    run simulate 'w(t a, +=1)' --set system.log_group=yes
    [[ $output == *"log_group has no effect"* ]]
    run simulate 'w(t a, +=1)' --set system.log_group=yes --set system.log_devices=1 --set cost.log_force=1ms
    [[ $output != *log_group* ]]
}

@test "check accepts the history of a scan with a subquery" {
    seconds=1
    [ -z "${CCSIM_LONG:-}" ] || seconds=11
    simulate 'w(t v>=0, @2+1)' --set table.t.rows=4 --set system.terminals=2 --history scan.history \
        --set "experiment.duration=$seconds"s --set experiment.warmup=0
    grep -q '^scanning ' scan.history
    "$ccsim" check scan.history
}
