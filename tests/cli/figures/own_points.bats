#!/usr/bin/env bats
# --overlay with run, plot and merge. tests/experiments/test_own_points.c has the rules for the file.

bats_require_minimum_version 1.5.0
load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    printf '%s\n' curve,algorithm,clients,tps,aborted Mine,2pl,8,100,0 Mine,occ,8,71.5,0.12 Mine,occ,5,60,0.1 >mine.csv
}

simulate() { "$ccsim" run --workload hot_row -a 2pl,occ -c 2,8 -T 3s --warmup 1s --runs 2 "$@"; }

@test "the points are drawn, compared, and kept for a later plot" {
    run -0 simulate --overlay mine.csv -o r
    grep -E 'Mine: 2pl with 8 clients +commits/s +100/s +11[01][.0-9]*/s +-(9|10)\.[0-9]%' <<<"$output"
    [[ $output == *'For 1 of your 3 points, no run has the same settings, such as clients = 5.'* ]]

    cp r/overview.svg first.svg
    rm mine.csv r/*.svg
    "$ccsim" plot r
    cmp first.svg r/overview.svg
    grep -q Mine r/throughput.svg
    absent Mine r/response.svg

    printf '%s\r\n' 'My runs' 'Curve;Algorithm;Clients;TPS;Aborted' ';;;;' 'Mine;2PL;8;100;0%' 'mine;OCC;8;71,5;12%' 'Mine;occ;5;60;10%' >saved.csv
    "$ccsim" plot r --overlay saved.csv
    cmp first.svg r/overview.svg
}

@test "a later run sets the only copy aside" {
    simulate -q -o r
    "$ccsim" plot r --overlay mine.csv
    run -0 simulate -q -o r
    [[ $output == *'moved to r/set-aside/'* ]]
    absent Mine r/overview.svg
    "$ccsim" plot r --overlay r/set-aside/*/overlay.ccsim.csv
    grep -q Mine r/overview.svg
    "$ccsim" plot r --overlay none
    absent Mine r/overview.svg
}

@test "a merge needs only the folders of the shards" {
    simulate --overlay mine.csv -q -o whole
    simulate --overlay mine.csv --shard 1/2 -o one
    simulate --overlay mine.csv --shard 2/2 -o two
    rm mine.csv
    "$ccsim" merge one two -o both
    cmp whole/overview.svg both/overview.svg
}

@test "a config's path starts at its folder" {
    mkdir talk
    mv mine.csv talk
    printf '%s\n' '[experiment]' 'algorithm = 2pl' 'duration = 1s' 'overlay = mine.csv' '[sweep]' 'system.terminals = 2, 8' \
        '[workload]' 'name = hot_row' '[cost]' 'cpu_access = 1ms' >talk/row.ini
    "$ccsim" run talk/row.ini -q -o r
    grep -q Mine r/throughput.svg
}

@test "a bad file stops the run before it begins, and changes no folder" {
    printf '%s\n' clients,tps 2,fast >bad.csv
    run -2 simulate --overlay bad.csv -o r
    [[ $output == *'bad.csv:2: '* ]]
    [ ! -e r ]
    run -2 simulate --overlay missing.csv -o r

    simulate --overlay mine.csv -q -o r
    run -2 "$ccsim" plot r --overlay bad.csv
    grep -q Mine r/overlay.ccsim.csv
}
