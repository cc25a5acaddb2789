#!/usr/bin/env bats
# The standard figures that follow from what a run records.

bats_require_minimum_version 1.5.0
load ../common

simulate() { "$ccsim" run --warmup 0 -T 1 --runs 2 -q -o out "$@"; }

@test "a series and histograms are drawn, and many points give way to the highest load" {
    simulate --workload hot_row -a 2pl,occ -c 1,2,3,4,5,6 --series 250ms --histograms
    grep -q '99th' out/over_time.svg
    grep -q 'over time, .*6' out/over_time.svg
    grep -q 'distribution of the response times' out/distribution.svg
    "$ccsim" plot out --only clients=2
    grep -q 'over time<' out/over_time.svg
}

@test "a series without p99 still shows the throughput, and a missing table stops nothing" {
    simulate --workload hot_row -a 2pl -c 4 --series 250ms --histograms --no-plot
    mlr -I --csv put '$response_p99_ms = ""' out/series.csv
    rm out/histograms.csv
    "$ccsim" plot out
    grep -q 'Not measured: response_p99_ms' out/over_time.svg
    absent 'no values' out/*.svg
}

@test "the types and the time by cause are drawn, and do not widen the table" {
    simulate --workload smallbank -a 2pl,occ -c 4
    grep -q 'each transaction type' out/types.svg
    grep -q 'useful work' out/time_by_cause.svg
    "$ccsim" report out --table csv | absent time_useful
}

@test "two settings give the winner's map, whose ties are grey" {
    simulate --workload hot_row -a 2pl,occ -c 1,32 --cpus 1,4
    grep -q '^1,1,0,.*"= ' out/winner.gp
    grep -q '^2,2,1,"Locking' out/winner.gp
    "$ccsim" report out
    grep -q 'the highest throughput' out/report.html
}

@test "the ratio has the numbers of compare.csv, and the baseline at 1" {
    simulate --workload hot_row -a 2pl,occ -c 2,16 --compare 2pl
    ratios() { mlr --icsv --onidx cut -f throughput_tps_ratio "$1"; }
    grep -q 'divided by that of 2pl' out/ratio.svg
    [ "$(ratios out/.ratio.ccsim.csv)" = "$(printf '1\n1\n' && ratios out/compare.csv)" ]
}

@test "a type that is switched off is left out, and a starved type causes no warning of gnuplot" {
    simulate --workload job_queue -a 2pl -c 2,4
    absent post out/types.svg
    run -0 simulate --workload report -a 2pl,occ -c 32,64
    [[ $output != *'.gp" line'* ]]
    grep -q 'type report' out/types.svg
}

@test "--set changes the look of these figures, and the results keep the change" {
    simulate --workload hot_row -a 2pl -c 4 --series 250ms --set figure.over_time.title=Spike
    grep -q Spike out/over_time.svg
    "$ccsim" plot out --set figure.over_time.x_label=Seconds --set figure.winner.title=None 2>messages
    grep -q Spike out/over_time.svg
    grep -q Seconds out/over_time.svg
    grep 'has no figure .winner' messages
    run -2 "$ccsim" plot out --set figure.over_time.y=p99
    [[ $output == *"takes only title"* ]]
    run -2 "$ccsim" plot out --kind shares --logy
    [[ $output == *"--logy: stacked bars need a linear y axis" ]]
}

@test "the time by cause is drawn for a simulation, and refused for its measurement" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY);' 'INSERT INTO t VALUES (1);' '-- transaction a' 'SELECT id FROM t;' >t.sql
    "$ccsim" run t.sql --on sqlite -c 1,2 --warmup 0 -T 100ms --runs 1 --no-plot -q -o out
    cd out
    run -2 "$ccsim" plot measured --kind shares
    [[ $output == *"only a simulation has the time by cause"* ]]
    run -0 "$ccsim" plot . --kind shares
    [[ $output == *"A server does not report it"* ]]
}
