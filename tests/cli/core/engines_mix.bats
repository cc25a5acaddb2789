#!/usr/bin/env bats
# Mixes on the real engines: their notation, their failed statements and their recorded histories.

load ../common

# mix ALGORITHM STEPS STEPS [KEY=VALUE...]: runs two transaction types on a table of four rows, and records h.txt.
mix() {
    cat >m.ini <<END
[experiment]
algorithm = $1
replications = 1
warmup = 0
duration = 300ms
[system]
terminals = 4
[workload]
name = mix
[table t]
rows = 4
[transaction first]
let a = uniform(t)
steps = $2
[transaction second]
let a = uniform(t)
steps = $3
${invariant:-}
END
    shift 3
    rm -rf out
    "$ccsim" run m.ini -o out --quiet --no-plot --history h.txt "${@/#/--set=}"
}

column() { mlr --icsv --onidx cut -o -f "$1" out/runs.csv; }
zero() { [ "$(column "$1")" = 0 ]; }
positive() { [[ "$(column "$1")" =~ ^[0.]*[1-9] ]]; }

judged_like_the_run() {
    "$ccsim" check h.txt --json >verdict.json
    [ "$(jq -r '"\(.commits) \(.anomalies) \(.names.phantom)"' verdict.json)" = "$(column commits,anomalies,anomalies_phantom)" ]
}

@test "FOR KEY SHARE does not conflict with FOR NO KEY UPDATE" {
    mix postgres-rc 's(t 1):key:nowait' 'u(t 1):nokey' restart.delay=1ms
    zero aborts_nowait
    mix postgres-rc 's(t 1):nowait' 'u(t 1):nokey' restart.delay=1ms
    positive aborts_nowait
    mix postgres-rc 's(t 1):key:nowait' 'u(t 1)' restart.delay=1ms
    positive aborts_nowait
}

@test "HOLDLOCK makes a read repeatable" {
    mix sqlserver-rc 'r(t 1) think(2ms) r(t 1)' 'w(t 1, +=1)'
    positive anomalies
    mix sqlserver-rc 'r(t 1):range think(2ms) r(t 1)' 'w(t 1, +=1)'
    zero anomalies
}

@test "LOCK TABLE excludes writers according to its mode" {
    mix postgres-rc 'l(t, RS) r(t 1) think(2ms) r(t 1)' 'w(t 1, +=1)'
    positive anomalies
    for algorithm in postgres-rc sqlserver-rcsi; do
        mix $algorithm 'l(t, S) r(t 1) think(2ms) r(t 1)' 'w(t 1, +=1)'
        zero anomalies
    done
    run mix 2pl 'l(t, S) r(t 1)' 'w(t 1, +=1)'
    [ "$status" -eq 2 ]
    [[ "$output" == *"LOCK TABLE"* ]]
}

@test "with an index, InnoDB does not lock the rows that fail a search" {
    mix innodb-rr 'u(t v=9)' 'r(t a)'
    positive wait_mean_ms
    mix innodb-rr 'u(t v=9)' 'r(t a)' table.t.index=v
    zero wait_mean_ms
}

@test "InnoDB's index keeps rows apart whose ids and values are too large for an entry" {
    local x=4294967296 y=8589934592 v=1000000000000 w=999999999999
    mix innodb-ser "i(t $x, $v) i(t $y, $v) w(t $x, $w) d(t v=$v) else rollback d(t v=$w) else rollback" "q(t v=$w)" \
        table.t.index=v
    zero rollbacks
    positive commits
    zero anomalies
    judged_like_the_run
}

@test "begin = immediate lets SQLite wait instead of failing an upgrade" {
    mix sqlite-wal 'r(t a) w(t a, +=1)' 'r(t a)' sqlite-wal.busy_timeout=5s
    positive aborts_busy_snapshot
    mix sqlite-wal 'r(t a) w(t a, +=1)' 'r(t a)' sqlite-wal.busy_timeout=5s transaction.first.begin=immediate
    zero aborts
}

@test "begin = snapshot takes InnoDB's snapshot before the first read" {
    mix innodb-rr 'think(5ms) r(t 1)' 'w(t 1, +=1)' cost.cpu_hop=1ms
    late=$(column commits)
    mix innodb-rr 'think(5ms) r(t 1)' 'w(t 1, +=1)' cost.cpu_hop=1ms transaction.first.begin=snapshot
    [ "$(column commits)" -lt "$late" ]
}

@test "a failed statement restarts its transaction, and no half of a transfer remains" {
    invariant=$'[invariant]\ntotal = sum(t) constant'
    while read -r algorithm reason option; do
        mix "$algorithm" 'w(t 1, -=1) w(t 2, +=1)' 'w(t 2, -=1) w(t 1, +=1)' "$algorithm.$option" restart.delay=5ms
        positive "aborts_$reason"
        positive commits
        zero rollbacks
        [ "$(column audit)" = ok ]
        judged_like_the_run
    done <<'END'
sqlite-rollback busy busy_timeout=0
sqlite-wal busy busy_timeout=2ms
innodb-rr timeout lock_timeout=2ms
sqlserver-rc timeout lock_timeout=2ms
postgres-rc timeout lock_timeout=2ms
oracle-rc deadlock deadlock_interval=5ms
END
}

@test "a history with a refused LOCK TABLE is judged like its run" {
    mix sqlserver-rc 'r(t a) l(t, X)' 'w(t a, +=1)' sqlserver-rc.lock_timeout=1ms
    positive aborts_timeout
    judged_like_the_run
}

@test "a history with unordered scans is judged like its run" {
    for algorithm in postgres-rc postgres-rr innodb-rc innodb-rr; do
        mix $algorithm 'q(t v>=0 & v<=2) w(t a, count)' 'q(t *) w(t a, 1)' table.t.index=v
        grep -Eq '^q .* (unordered|snapshot) ' h.txt
        positive anomalies
        judged_like_the_run
    done
}

@test "a rollback to the first savepoint gives MariaDB a new snapshot, which is no anomaly" {
    printf '%s\n' '[experiment]' 'algorithm = innodb-rr' 'replications = 1' 'warmup = 0' 'duration = 200ms' '[system]' 'terminals = 4' \
        '[innodb-rr]' 'snapshot_isolation = yes' '[workload]' 'name = mix' '[table t]' 'rows = 2' \
        '[transaction reader]' 'steps = p(s) r(t 1) think(5ms) f(s) r(t 2)' '[transaction writer]' 'steps = w(t 2, +=1)' >again.ini
    "$ccsim" run again.ini -o out --quiet --no-plot
    [ "$(mlr --icsv --onidx put -q 'print $commits > 20 && $anomalies == 0' out/runs.csv)" = true ]
}
