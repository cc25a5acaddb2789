#!/usr/bin/env bats
# A slide takes the user's own labels, and hides neither a zero nor a missing point.

bats_require_minimum_version 1.5.0
load ../common

simulate() { "$ccsim" run -o r --no-plot --replications 2 "$@"; }
write_skew() { simulate --workload doctors -a postgres-rr,postgres-ser -c 16 --shifts 2,3 --warmup 0 -T 500ms; }

@test "a key without a figure's name changes the figure that is drawn" {
    write_skew
    "$ccsim" plot r --y anomalies --set 'y_label=wrong rotas' --set 'names=postgres-rr: Snapshots' --title 'A “c” ; b' -o s.svg
    grep -q '>wrong rotas<' s.svg
    grep -q '>A “c” ; b<' s.svg
    grep -q 'invariant broke under Snapshots' s.svg

    run -0 "$ccsim" plot r --y anomalies --set figure.overview.y_label=unseen
    [[ $output == *'is for another figure'* ]]
    run -2 "$ccsim" plot r --y write_skew
    [[ $output == *'did you mean anomalies_write_skew'* ]]
}

@test "the table spells out each level, and a bar of zero shows its number" {
    run -0 write_skew
    [[ $output == *'postgres-rr: PostgreSQL at REPEATABLE READ'* ]]
    "$ccsim" plot r --y anomalies --kind bars
    [ "$(grep -c "^set label '0'" r/anomalies.gp)" -eq 2 ]
}

@test "a slide says why a point is missing" {
    simulate --workload hot_row -a silo,mvto --rate 20,90,200 --warmup 5s -T 5s
    "$ccsim" plot r --y p99 --size slide -o s.svg
    grep -q 'overloaded, a point has no response time' s.svg
}

@test "plot says where to start it if an older folder has no copy of the SQL file" {
    mkdir project
    printf '%s\n' '-- transaction one' 'SELECT 1;' >project/one.sql
    env -C project "$ccsim" run one.sql -c 1,2 -T 100ms --no-plot -o out
    jq 'del(.sql_files)' project/out/manifest.json >older.json
    mv older.json project/out/manifest.json
    run "$ccsim" plot project/out --y abort_rate
    [[ $status -eq 2 && $output == *'cannot read one.sql'*'Start it where you started the run' ]]
    env -C project "$ccsim" plot out --y abort_rate
}

write_collapse() { simulate --workload hot_row -a occ -c "$1" --warmup 0 -T 1s; }
x_tics() { grep '^set xtics' "$1" | tail -n 1 | grep -oE "'[0-9]+'" | tr -d "'" | xargs; }

@test "a slide keeps its whole caption beside a warning" {
    write_collapse 1,64
    long=$(printf 'This sentence only fills the line. %.0s' 1 2 3 4 5)
    "$ccsim" plot r --y p99 --set "caption=${long}Finally" --size slide -o s.svg
    grep -q 'Finally<' s.svg
    grep -q 'Crossed-out points' s.svg
}

@test "the x axis names the values of the sweep, and at least the last one" {
    write_collapse 3,10,20,40
    "$ccsim" plot r --y throughput --log x --size slide
    [ "$(x_tics r/throughput.gp)" = '3 10 20 40' ]
    write_collapse 3,6,12,25,50,100,200,400
    "$ccsim" plot r --log x --no-caption # keeps all four graphs, so the last one is narrow
    [ "$(x_tics r/overview.gp)" = '6 25 100 400' ]
}

@test "the graphs of a stall stand side by side on a slide, below the name of the stall" {
    simulate --workload hot_row -a occ --rate 60 --stall 2s --pool unlimited,4
    "$ccsim" plot r --size slide
    top=$(sed -n 's/^set tmargin at screen //p' r/over_time.gp | sort -u)
    bottom=$(sed -n 's/^set bmargin at screen //p' r/over_time.gp | sort -u)
    name=$(sed -n "s/^set label 'stall' at screen [0-9.]*, \([0-9.]*\).*/\1/p" r/over_time.gp | sort -u)
    awk "BEGIN { exit !($top - $bottom > 0.3 && $name > $top) }"
    grep -q '>no pool \*<' r/over_time.svg
    grep -q 'Curves with \* mislead' r/over_time.svg
}
