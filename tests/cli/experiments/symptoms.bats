#!/usr/bin/env bats
# Work that is lost, stuck or free is printed.
load ../common

cases=$BATS_TEST_DIRNAME/symptoms

# Runs a case, and writes all output to `said` as one line.
tell() {
    "$ccsim" run "$cases/$1.ini" -j1 --no-plot -o out "${@:2}" 2>&1 | tr -s ' \n' ' ' >said
}

lacks() { [ "$(grep -c "$1" said)" -eq 0 ]; }

@test "the tables show the share of transactions that give up" {
    tell give_up
    share=$(mlr --icsv --onidx put -q 'print fmtnum(100 * $gave_up / ($gave_up + $commits), "%.1f")' out/summary.csv)
    grep " gave .* $share% " said
    "$ccsim" report out --table md | grep -F " $share% "
    tell give_up --set restart.max_attempts=unlimited --set system.arrival_rate=10/min
    lacks ' gave '
}

@test "a deadlocked pool gets a warning in new, stored and merged runs, and in the report" {
    tell pool
    grep 'the pool is deadlocked.*For \*: Raise --pool' said
    grep 'the pool is deadlocked .* hung for 60 s' out/manifest.json
    tell pool
    grep 'runs are known.*the pool is deadlocked' said
    "$ccsim" report out
    grep -q 'the pool is deadlocked' out/report.html
    for shard in 1 2; do "$ccsim" run "$cases/pool.ini" -q -o parts --shard $shard/2 --set experiment.replications=2; done
    "$ccsim" merge parts --no-plot 2>&1 | grep 'the pool is deadlocked'
}

@test "a pool that deadlocks late, or under arrivals, gets the warning too" {
    tell pool --set 'system.arrival_rate=5/s 50s, 9000/s 100ms, 5/s'
    grep 'the pool is deadlocked' said
    tell pool --set system.think_time='exp(200ms)' --set system.start_within=1s --set system.mpl=4
    grep 'the pool is deadlocked' said
}

@test "a pool that is busy, or has a timeout, is not called deadlocked" {
    tell pool --set transaction.signup.connections=1 --set experiment.duration=2s
    lacks 'deadlocked\|stuck'
    tell pool --set system.connection_timeout=50ms --set experiment.duration=2s
    lacks 'deadlocked\|stuck'
}

@test "a deadlock that nothing detects gets a warning" {
    printf '[experiment]\nalgorithm = 2pl\nwarmup = 0\nduration = 20s\n[system]\nterminals = 8\n[workload]\nname = bank\nrows = 30\n' >bank.ini
    "$ccsim" run bank.ini --no-plot -o out --set '2pl.detect=period(1h)' 2>&1 | grep '^\* 2pl: transactions are stuck'
}

@test "refused attempts that cost nothing get a note" {
    for cpus in 1 unlimited; do
        tell refused --set system.cpus=$cpus
        grep 'note: refused attempts cost no CPU time at 2 of 2 points.*Set cost.cpu_abort' said
    done
    tell refused --set cost.cpu_abort=500us
    lacks 'note:'
    tell refused --set experiment.algorithm=si-fcw
    lacks 'note:'
}

@test "polls that cost nothing get a note, and its remedy charges them" {
    tell polls
    grep 'note: most transactions cost no CPU time.*cost.cpu_access' said
    tell polls --set table.job.rows=1 --set table.job.value=1
    lacks 'note:'
    [ "$(mlr --icsv --onidx put -q 'print $cpu_utilization > 0.85' out/summary.csv)" = true ]
}

@test "plan accepts rates without a finite decimal form" {
    only_long
    for rate in 100/min 83/min 1000/h 0.3333333333333/s; do
        "$ccsim" plan "$cases/give_up.ini" --slo 'response_p99_ms < 20000' --set experiment.duration=5min \
            --set system.arrival_rate=$rate | grep version-column
    done
}
