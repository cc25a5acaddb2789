#!/usr/bin/env bats
# The figures of SQL without a [figure] section.

bats_require_minimum_version 1.5.0

load common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    cat >app.sql <<'SQL'
CREATE TABLE t (id int PRIMARY KEY, n int);
INSERT INTO t VALUES (1, 0);
-- transaction add
\set step 1
UPDATE t SET n = n + :step WHERE id = 1;
SQL
    short=(app.sql --quiet -o out --set experiment.warmup=0 --set experiment.duration=20ms)
}

# x_of ARGUMENT...: runs the file, and prints the x axis of its figures.
x_of() {
    "$ccsim" run "${short[@]}" "$@" &&
        jq -r '.figures | map(.x + (if .log_x then " log" else "" end)) | unique[]' out/manifest.json
}

@test "a file of SQL gets four figures, which plot draws again" {
    [ "$(x_of)" = 'system.terminals log' ]
    grep -q '>64<' out/throughput.svg
    run -0 "$ccsim" plot out
    [ "$output" = "$(printf 'out/%s.svg\n' throughput abort_rate response wait)" ]
}

@test "the x axis is the load if it varies, else another axis, else the algorithm" {
    [ "$(x_of --set variables.step=1,2 --set system.terminals=2,4)" = system.terminals ]
    [ "$(x_of --set variables.step=1,2 --set system.terminals=2)" = variables.step ]
    [ "$(x_of --set variables.step=1,2 --only system.terminals=2)" = variables.step ]
    [ "$(x_of --set system.arrival_rate=10/s,500/s)" = 'system.arrival_rate log' ]
    [ "$(x_of --set system.arrival_rate=500/s)" = algorithm ]
    [ "$(x_of --set system.terminals=2 --set algorithm=postgres,innodb-rr)" = algorithm ]
}

@test "--set changes a default figure, and a section replaces them all" {
    [ "$(x_of --set figure.wait.log=none)" = $'system.terminals\nsystem.terminals log' ]
    printf '[experiment]\nalgorithm = postgres\n[system]\nterminals = 2\n[cost]\nlog_force = 1ms\n' >costs.ini
    [ "$(x_of costs.ini)" = algorithm ]
    printf '[figure mine]\nx = algorithm\ny = commits\n' >>costs.ini
    "$ccsim" run "${short[@]}" costs.ini
    [ "$(echo out/*.svg)" = out/mine.svg ]
}

@test "a run that asks for no figure succeeds without gnuplot" {
    run -0 env PATH=/nonexistent "$ccsim" run "${short[@]}"
    [[ "$output" == *'gnuplot is not installed'* ]]
    run -3 env PATH=/nonexistent "$ccsim" run "${short[@]}" --format png
}

@test "plot says why a folder has no figures" {
    "$ccsim" run "$configs/mix/seats.ini" --quiet -o out --set experiment.warmup=0 --set experiment.duration=100ms
    run -0 "$ccsim" plot out
    [[ "$output" == *'out has no figures. Add a section [figure NAME]'* ]]
}
