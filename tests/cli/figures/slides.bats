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

@test "the longest time per commit does not depend on the scale" {
    simulate --workload hot_row -a no-wait,wait-die -c 2,32 --delay 'exp(50ms)' --warmup 1s -T 2s
    "$ccsim" plot r -o linear.svg
    "$ccsim" plot r --logy -o log.svg
    sentence=$(grep -o 'The whole time per commit[^<]*no-wait' linear.svg)
    grep -qF "$sentence" log.svg
}

@test "a slide says why a point is missing" {
    simulate --workload hot_row -a silo,mvto --rate 20,90,200 --warmup 5s -T 5s
    "$ccsim" plot r --y p99 --size slide -o s.svg
    grep -q 'Where a time is missing, nothing committed. Crossed-out' s.svg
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
