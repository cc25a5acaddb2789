#!/usr/bin/env bats
# A slide with the user's own words, hidden curves and a fixed range.

bats_require_minimum_version 1.5.0
load ../common

simulate() { "$ccsim" run --workload hot_row -a 2pl,occ -c 1,4 --runs 2 -T 2 -q --no-plot -o out; }

@test "a measured slide keeps no English word" {
    cp -r "$root/results/reference/sql_bank/measured" .
    "$ccsim" plot measured --no-caption --title T --set x_label=N --y 'throughput abort_rate' -o own.svg \
        --set 'names=ordered=0: A | ordered=1: B | throughput_tps: D | abort_rate: F | measured: M | simulated: S'
    grep -q '<text>M<' own.svg
    run -1 grep -E '<text>[^<]*[a-z]' own.svg
}

@test "a misspelt curve and an impossible range are refused" {
    simulate
    run -2 "$ccsim" plot out --set hide=oc
    [[ $output == *'no point has `oc`'* ]]
    run -2 "$ccsim" plot out --set y_range=9,1
    run -2 "$ccsim" plot out --set y_range=0,9 --log y
}

@test "an edited script does not replace the figure of another metric" {
    simulate
    "$ccsim" plot out --y throughput
    sed -i "s/^plot /set label 'my bound' at graph 0.5, 0.5\\nplot /" out/throughput.gp
    "$ccsim" plot out --y p99 -o p99.svg
    run -1 grep 'my bound' p99.svg
}

@test "the user's small print replaces ccsim's, and a heading keeps its unit apart" {
    simulate
    "$ccsim" plot out --no-caption --set caption=Simuliert --set 'names=wait_per_commit_ms: Warten (ms)' -o own.svg
    grep -q '>Simuliert<' own.svg
    grep -q '>Warten<' own.svg
    grep -q '>ms<' own.svg
    run -1 grep Simulated own.svg
    "$ccsim" plot out --no-caption -o bare.svg
    run -1 grep -e Simul -e 'Position of' bare.svg
}

@test "a prepared slide counts its marked points, and the usual size names them" {
    "$ccsim" run lecture_hot_row -a occ -c 1,128 --runs 2 -q -o out
    grep -q 'occ at clients = 128: some transactions starve' out/throughput.svg
    "$ccsim" plot out --size slide
    grep -q ' = [0-9]*: some transactions starve' out/throughput.svg
}

@test "a figure is drawn although GNUTERM names a missing terminal" {
    simulate
    GNUTERM=missing "$ccsim" plot out -o own.svg
    grep -q '</svg>' own.svg
}

@test "a title that looks like a character reference gives a valid SVG file" {
    simulate
    "$ccsim" plot out --title 'Row &#x41' -o own.svg
    grep -q 'Row &amp;.*#x41' own.svg
}
