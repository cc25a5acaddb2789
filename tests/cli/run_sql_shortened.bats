#!/usr/bin/env bats
# Without a config, `run` shortens the runs of SQL that takes long to simulate.

load common

# scans ROWS [LINE...]: writes app.sql, whose transaction reads all rows.
scans() {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, n int NOT NULL);' \
        "INSERT INTO t SELECT g, 0 FROM generate_series(1, $1) AS g;" '-- transaction total' 'SELECT sum(n) FROM t;' "${@:2}" >app.sql
}

# times_of ARGUMENT...: the warm-up and the duration that `run` would use.
times_of() { "$ccsim" run "$@" --dry-run 2>notes | awk '$1 == "warmup" || $1 == "duration" { printf "%s ", $3 }'; }

@test "a small file keeps its duration" {
    scans 10 '\sleep 1 ms'
    [ "$(times_of app.sql)" = '1s 5s ' ]
    absent shortened notes
}

@test "long runs are shortened, and a note names the way back" {
    scans 1000
    read -r warmup duration <<<"$(times_of app.sql)"
    [ "${duration%ms}" -le 1000 ]
    [ $((${warmup%ms} * 5)) -eq "${duration%ms}" ]
    grep -q 'app.sql: note: each run is shortened from 5 s to .*--set experiment.duration=5s' notes
}

@test "a time from --set or from a config is never shortened" {
    scans 1000
    [ "$(times_of app.sql --set experiment.duration=5s)" = '1s 5s ' ]
    absent shortened notes
    read -r _ duration <<<"$(times_of app.sql)"
    [ "$(times_of app.sql --set experiment.warmup=2s)" = "2s $duration " ]
    "$ccsim" run app.sql --set experiment.duration=5s --dry-run >app.ini
    [ "$(times_of app.ini)" = '1s 5s ' ]
}

@test "a run stays ten response times long" {
    scans 13000
    [ "$(times_of app.sql --set system.terminals=64 --set experiment.replications=21)" = '400ms 2000ms ' ]
}

@test "a rare slow type, a slow branch and a slow start keep the full duration" {
    scans 1000 '-- transaction nap' '\sleep 2 s'
    [ "$(times_of app.sql --set weights.total=1000000)" = '1s 5s ' ]
    scans 1000 '\if random(1, 50) = 1' '\sleep 2 s' '\endif'
    [ "$(times_of app.sql)" = '1s 5s ' ]
    scans 1000
    [ "$(times_of app.sql --set system.start_within=1ms)" = '1s 5s ' ]
}

@test "a single run of a shortened experiment has its duration and its result" {
    scans 1000
    one=(--only system.terminals=1 --only replication=1 -q --no-plot)
    read -r warmup duration <<<"$(times_of app.sql)"
    "$ccsim" run app.sql "${one[@]}" -o short
    "$ccsim" run app.sql "${one[@]}" -o set --set experiment.warmup="$warmup" --set experiment.duration="$duration"
    cmp short/runs.csv set/runs.csv
}
