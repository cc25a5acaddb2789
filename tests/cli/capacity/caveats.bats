#!/usr/bin/env bats
# What run and report say about calibrated costs, and about SQL that has changed.

load ../common

simulate() {
    printf '%s\n' 'CREATE TABLE sale (v int); INSERT INTO sale VALUES (0);' '-- transaction sell' 'INSERT INTO sale VALUES (1);' '\sleep 7 ms' >app.sql
    "$ccsim" run app.sql --no-plot -j1 -o out --set 'system.terminals=2 4' --set system.cpus=unlimited \
        --set experiment.duration=1s "${@/#/--set=}" >table
}

@test "no simulated point is called measured, and report repeats the range" {
    simulate experiment.measured_clients=2
    "$ccsim" report out --table text >again
    for file in table again; do
        [ "$(grep -oE 'calibrated|untested|measured|failed' $file | xargs)" = 'calibrated untested' ]
        grep 'More clients' $file
    done
    simulate experiment.measured_clients=4 system.cpus=2
    grep untested table
    absent calibrated table
}

@test "report prints the table of run with all extra columns, also if a point is missing" {
    export COLUMNS=200
    "$ccsim" run "$root/tests/configs/six_on_hot_row.ini" --no-plot -j1 -o out --set 'experiment.algorithm=2pl si' --set system.cpus=1 \
        --set 'system.terminals=1 2 16' --set=experiment.{compare=2pl,measured_clients=2,duration=1s,replications=2} >table
    "$ccsim" report out --table text >again
    for word in range calibrated untested against 'nearly all commits'; do grep "$word" again; done
    [[ $(grep -v '^For \*: ' table) == *"$(<again)"* ]] # only a run gives advice
    sed -i 2d out/summary.csv
    "$ccsim" report out --table text >again
    diff <(grep -oE 'calibrated|untested' table | tail -n +2) <(grep -oE 'calibrated|untested' again)
}

@test "a failed test of the calibration stands above every table" {
    simulate experiment.measured_clients=4 experiment.price_error=50%
    sed '/^algorithm/q' table | grep 'failed its test'
    absent -E 'measured|calibrated|More clients' table
    for format in --table={text,md,latex,csv} --json; do
        "$ccsim" report out "$format" 2>&1 | grep 'failed its test'
    done
    "$ccsim" report out
    grep -A1 '<h2>Table' out/report.html | grep 'failed its test'
    jq -e '.notes[0].kind == "calibration"' out/manifest.json
}

@test "report warns if the SQL has changed since the run" {
    simulate
    "$ccsim" report out --table text | absent changed
    sed -i 's/7 ms/70 ms/' app.sql
    "$ccsim" report out --table text | grep 'SQL files have changed'
}
