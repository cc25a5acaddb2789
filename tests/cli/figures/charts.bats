#!/usr/bin/env bats
# Names, error bars, bars and stacks. The tests replace summary.csv by round numbers and read what gnuplot draws.

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    printf '%s\n' 'defaults = none' '[experiment]' 'warmup = 0' 'duration = 50ms' '[workload]' 'name = hot_row' 'rows = 100' \
        '[sweep]' 'algorithm = 2pl occ si' 'system.terminals = 1 2' '[figure f]' 'x = system.terminals' 'y = throughput_tps' >c.ini
    cat >summary.csv <<'CSV'
algorithm,workload,system.terminals,replications,throughput_tps,throughput_tps_ci95,abort_rate,aborts_deadlock,aborts_timeout,aborts_validation
2pl,hot_row,1,2,100,1,0,1,0,3
2pl,hot_row,2,2,200,1,0,2,0,2
occ,hot_row,1,2,10,30,0.5,0,0,0
occ,hot_row,2,2,20,5,1,,0,5
si,hot_row,1,2,100,1,0.001,4,0,0
si,hot_row,2,2,201,1,0.001,6,0,2
CSV
}

draw() { # KEY=VALUE...
    "$ccsim" run c.ini -o out --quiet --no-plot "${@/#/--set=figure.f.}" || return
    cp summary.csv out
    rm out/runs.csv
    "$ccsim" plot out
}

points() { (cd out && gnuplot -d -e "picture = 'unused.svg'; set table 'points'" f.gp && cat points) | awk '$NF == "i" { NF--; print }'; }
heights() { points | cut -d ' ' -f 2 | xargs; }
label() { sed -n "s/^set label '$1' at screen \([0-9.]*\), \([0-9.]*\).*/\\$2/p" out/f.gp; } # TEXT 1|2
margin() { sed -n "s/^set $1margin at screen //p" out/f.gp | tail -1; }
holds() { awk "BEGIN { exit !($1) }"; }

@test "curves that coincide share a name at their end" {
    draw
    holds "$(label 'Locking (2pl),' 1) > $(margin r) && $(label 'Snapshot isolation (si)' 2) > $(label 'Optimistic (occ)' 2)"
    grep -q '95% confidence intervals.*named together' out/f.svg
}

@test "a small share is not merged with 0, and their names do not overlap" {
    draw y=abort_rate
    holds "$(label 'Snapshot isolation (si)' 2) - $(label 'Locking (2pl)' 2) > 0.025"
    grep -q '>100%<' out/f.svg
}

@test "long names get a legend, and the graph keeps its width" {
    sed -i 's/^occ/optimistic-with-a-name-that-fits-in-no-margin/' summary.csv
    draw
    holds "$(margin r) > 0.95 && $(label 'optimistic[a-z-]*' 1) < 0.7"
}

@test "an error bar does not reach the floor of a logarithmic axis" {
    draw log=y
    points | grep -x '1 10 10 40'
    points | grep -x '2 20 15 25'
    grep -q 'no lower half' out/f.svg
}

@test "words on the x axis give bars" {
    draw x=algorithm y=abort_rate
    [ "$(grep -c 'with boxes' out/f.gp)" -eq 2 ]
    [ "$(heights)" = '0 0.5 0.001 0 1 0.001' ]
}

@test "stacks add up their metrics and omit empty ones" {
    draw kind=stacked 'y=aborts_dead*, aborts_timeout aborts_validation aborts_deadlock'
    [ "$(heights)" = '4 8 4 6 0 5 0 0 4 4 1 2' ]
    draw kind=shares 'y=aborts_deadlock aborts_validation'
    [ "$(heights)" = '1 1 1 0.75 0 1 0 0 1 1 0.25 0.5' ]
}

@test "each unit gets its own graph" {
    draw 'y=aborts_deadlock throughput_tps aborts_validation'
    [ "$(grep -c '^plot ' out/f.gp)" -eq 2 ]
    holds "$(label 'aborted attempts' 2) > $(label 'throughput (commits.s)' 2)"
}

@test "impossible figures are refused before the run" {
    while IFS='|' read -r kind setting message; do
        run draw "kind=$kind" "$setting"
        [ "$status" -eq 2 ]
        [[ "$output" == *"$message"* ]]
        [ ! -e out ]
    done <<'CASES'
stacked|y=throughput_tps abort_rate|different units
stacked|log=y|linear y axis
curves|y=*|at most 3
curves|y=commits abort_rat|did you mean abort_rate
curves|y=,|not a metric
bars|x=abort_rate|not an axis
CASES
}
