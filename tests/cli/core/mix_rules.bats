#!/usr/bin/env bats
# shellcheck disable=SC2016  # mixes and Miller use $
# Settings of one transaction type: start time, lock timeout, pool and further connections, against closed forms.

load ../common

# write_mix LINE...: the lines follow a table `t` of one row.
write_mix() {
    printf '%s\n' '[experiment]' 'algorithm = postgres-rc' 'replications = 1' 'warmup = 0' 'duration = 10s' '[system]' \
        'terminals = 1' '[cost]' 'cpu_access = 0' '[workload]' 'name = mix' '[table t]' 'rows = 1' "$@" >mix.ini
}

simulate() { "$ccsim" run mix.ini -q -j1 --no-plot --fresh -o out "$@"; }

# holds FILE CONDITION: the condition holds for every row, and there is a row.
holds() {
    [ "$(mlr --icsv --onidx put -q "@ok[NR] = $2; end { print joinv(@ok, \"\n\") }" "out/$1.csv" | sort -u)" = true ] ||
        { cut -d, -f1-24 "out/$1.csv" && false; }
}

of_type() { holds types "\$type != \"$1\" || ($2)" && grep -q ",$1," out/types.csv; }

write_holder_and_waiters() {
    write_mix '[transaction idle]' 'steps = think(1s)' '[transaction holder]' 'at = 1s' 'steps = w(t 1, +=1) think(5s)' \
        '[transaction patient]' 'at = 2s' 'steps = w(t 1, +=1)' \
        '[transaction hasty]' 'at = 3s' 'max_attempts = 1' 'lock_timeout = 2s' 'steps = w(t 1, +=1)'
}

@test "a type with a start time runs once, at that time, in closed and open systems" {
    write_holder_and_waiters
    for load in system.terminals=3 system.arrival_rate=5/s; do
        simulate --set $load
        of_type holder '$commits == 1 && $response_mean_ms == 5000'
        of_type patient '$commits == 1 && $response_mean_ms == 4000'
    done
    "$ccsim" trace mix.ini -f svg -o timeline
}

@test "a start time at or after the end of the run gets a note" {
    write_mix '[transaction idle]' 'steps = think(1s)' '[transaction late]' 'at = 11s' 'steps = r(t 1)'
    "$ccsim" run mix.ini --no-plot -o out --set experiment.warmup=1s --set 'transaction.late.at=10500ms 11s 1min' 2>&1 |
        tr -s ' \n' ' ' | grep 'note: a transaction type starts too late at 2 of 3 points.* is 60 s, but the run ends at 11 s'
}

@test "a type's lock timeout applies to that type alone, in every algorithm that has a timeout" {
    write_holder_and_waiters
    printf '%s\n' '[2pl-timeout]' 'lock_timeout = 1min' '[sqlite-wal]' 'busy_timeout = 1min' >>mix.ini
    all='algorithm=postgres-rc innodb-rr sqlserver-rc sqlite-wal 2pl-timeout tidb-pessimistic'
    simulate --set "$all"
    of_type hasty '$commits == 0 && $gave_up == 1'
    of_type patient '$commits == 1 && $aborts == 0'
    simulate --set "$all" --set transaction.hasty.lock_timeout=3500ms
    of_type hasty '$commits == 1'
    simulate --set algorithm=tidb-pessimistic --set sites.count=3
    of_type hasty '$gave_up == 1'
}

@test "an algorithm without a timeout refuses a type's lock timeout" {
    write_holder_and_waiters
    run simulate --set 'algorithm=postgres-rc occ'
    [ "$status" -eq 2 ]
    [[ $output == *'mix.ini:'*'[transaction hasty] sets lock_timeout, but occ has no lock timeout'* ]]
}

@test "types with a start time need another type beside them" {
    write_mix '[transaction once]' 'at = 1s' 'steps = r(t 1)'
    run simulate
    [ "$status" -eq 2 ]
    [[ $output == *'the weight 0 or a start time'* ]]
}

@test "a type's own pool limits that type alone, and leaves the shared pool free" {
    write_mix '[transaction read]' 'steps = think(1ms)' '[transaction write]' 'mpl = 2' 'steps = think(100ms)'
    simulate --set system.terminals=10 --set system.mpl=10
    of_type write '$commits >= 198 && $commits <= 200'
    of_type read '$response_mean_ms == 1'
}

@test "a transaction asks for its second connection after its first step, or at connect" {
    write_mix '[transaction x]' 'connections = 2' 'steps = think(1s) think(3s)'
    simulate --set system.terminals=5 --set system.mpl=5
    holds runs '$commits == 0'
    # One spare connection serves the transactions in turn. The two connections of the first then serve both others.
    simulate --set system.terminals=3 --set system.mpl=4 --think-time 1h --client-start together
    holds runs '$commits == 3 && $response_max_ms == 7000'
    simulate --set system.terminals=3 --set system.mpl=4 --think-time 1h --client-start together \
        --set 'transaction.x.steps=think(1s) think(2s) connect think(1s)'
    holds runs '$commits == 3 && $response_max_ms == 5000'
}

@test "a transaction that times out in the queue for its second connection undoes its work and gives up" {
    write_mix '[invariant]' 'counted = sum(t) - commits(x) = 0' '[transaction x]' 'steps = w(t 1, +=1) think(1s) connect'
    simulate --set system.mpl=1 --set system.connection_timeout=2s
    holds runs '$commits == 0 && $gave_up == 3 && $aborts_timeout == 3 && $audit == "ok"'
}

@test "every algorithm can abort a transaction that queues for its second connection" {
    write_mix '[table u]' 'rows = 6' '[invariant]' 'counted = sum(u) - commits(x) - commits(x) = 0' '[transaction x]' \
        'let a = uniform(u)' 'let b = uniform(u) not a' 'steps = w(u a, +=1) connect think(exp(1ms)) w(u b, +=1)'
    busy=(--set system.terminals=8 --set system.mpl=5 --set system.connection_timeout=5ms --set 'cost.cpu_access=exp(1ms)'
        --set 'system.think_time=exp(10ms)' --set experiment.duration=500ms)
    simulate "${busy[@]}" --set "algorithm=$("$ccsim" list algorithms | awk '$1 != "none" { print $1 }' | xargs)"
    holds runs '$audit == "ok"'
    simulate "${busy[@]}" --set system.connection_timeout=0 --set system.mpl=2 \
        --set "algorithm=$("$ccsim" list algorithms | awk '$1 != "none" { print $1 }' | xargs)"
    holds runs '$audit == "ok" && $commits < 50' # the pool deadlocks, with locks held
    simulate "${busy[@]}" --set 'algorithm=wound-wait 2pl spanner cockroachdb' --set sites.count=3 --set restart.keeps_slot=no
    holds runs '$audit == "ok" && $commits > 0'
}

@test "ALTER TABLE stops the reads until the query ends, or for its timeout" {
    "$ccsim" run "$configs/alter_table.ini" -q --no-plot -o out --set experiment.replications=1
    of_type alter '$commits == 1'
    longest=$(mlr --icsv --onidx filter '$type == "read"' 'then' put -q 'print round($response_max_ms / 1000)' out/types.csv | xargs)
    [ "$longest" = '50 5 1' ]
}

@test "a terminal forgets the settings of its previous transaction" {
    write_mix '[transaction holder]' 'at = 0' 'steps = w(t 1, +=1) think(5s)' '[transaction patient]' \
        'steps = think(1ms) w(t 1, +=1) think(1s)' '[transaction hasty]' 'weight = 9' 'lock_timeout = 1ms' 'steps = think(1ms)'
    simulate --set system.terminals=3
    of_type patient '$commits > 0 && $aborts == 0'
    # A type without the key takes system.connections, which is more than the pool has.
    write_mix '[transaction one]' 'weight = 99' 'connections = 1' 'steps = think(1ms)' '[transaction two]' 'steps = think(1ms)'
    simulate --set system.connections=2 --set system.mpl=1 --set system.connection_timeout=1ms
    of_type one '$commits > 0 && $gave_up == 0'
    of_type two '$commits == 0 && $gave_up > 0'
}

@test "SQLite's writers queue for their own connection, and its readers do not wait" {
    write_mix '[sqlite-wal]' 'busy_timeout = 5s' '[transaction read]' 'steps = r(t 1)' \
        '[transaction write]' 'begin = immediate' 'mpl = 1' 'steps = w(t 1, +=1)'
    simulate --set algorithm=sqlite-wal --set system.terminals=10 --set cost.cpu_access=100us --set cost.log_force=2ms
    of_type read '$response_max_ms == 0.1'
    of_type write '$response_max_ms == 21 && $waits == 0'
}

# Each transaction pauses for 1 ms before each of its two attempts, and both are refused.
write_refused_twice() {
    write_mix '[transaction holder]' 'at = 0' 'steps = w(t 1, +=1) think(1h)' \
        '[transaction x]' 'max_attempts = 2' 'steps = think(1ms) w(t 1, +=1)'
}

@test "each kind of backoff starts again with every transaction, and has its mean" {
    write_refused_twice
    for case in 'no_jitter(4ms,2,1s) 4' 'equal_jitter(4ms,2,1s) 3' 'backoff(4ms,2,1s) 2' 'decorrelated(1ms,1s) 2' \
        'decorrelated(1ms,2ms) 1.75'; do
        simulate --set algorithm=no-wait --set "restart.delay=${case% *}"
        of_type x "abs(10000 / \$gave_up - 2 - ${case#* }) < 0.06"
    done
}

@test "the ROLLBACK before a restart is a message" {
    write_refused_twice
    simulate --set algorithm=no-wait --set restart.delay=0 --set cost.begin_trip=yes --set cost.cpu_message=1ms
    of_type x 'abs(10000 / $gave_up - 7) < 0.01' # two pauses, two BEGINs, two statements and the ROLLBACK
}

@test "the certifier ignores the row that gave a failed insert its value" {
    write_mix '[table u]' 'rows = 2' '[transaction copy]' 'steps = i(u 1, @2) else (think(2ms) r(u 2))' \
        '[transaction change]' 'steps = w(u 2, +=1) think(1ms)'
    simulate --set algorithm=2pl --set system.terminals=4
    [ "$(mlr --icsv --onidx cut -f anomalies out/runs.csv | sort -u)" = 0 ]
}
