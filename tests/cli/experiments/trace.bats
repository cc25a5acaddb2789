#!/usr/bin/env bats
# ccsim trace: the timeline of a short run.

load ../common

trace() { "$ccsim" trace "$root/configs/trace/timeline.ini" "$@"; }

refused() {
    local words=$1
    shift
    run trace "$@"
    [ "$status" -eq 2 ]
    [[ "$output" == *"$words"* ]]
    [ ! -e results ]
}

@test "markup in a title stays text in the wait-for graph" {
    "$ccsim" trace timeline -o out -f svg --set 'experiment.title=<i> &lt; \G'
    grep -F '&lt;i&gt; &amp;lt; \G' out/waits.svg
}

@test "timeline and graph, each as svg and png, the same every time" {
    trace -o one >list
    trace -o two --no-plot >/dev/null
    for file in trace.csv trace.json timeline.gp waits.dot; do
        cmp "one/$file" "two/$file"
    done
    for picture in timeline waits; do
        grep -q '</svg>' "one/$picture.svg"
        [ "$(head -c 4 "one/$picture.png" | tail -c 3)" = PNG ]
        grep -qx "one/$picture.svg" list
    done
    [ "$(ls two | wc -l)" -eq 4 ]
}

@test "the deadlock that the config promises is on the graph" {
    trace -o out --no-plot >/dev/null
    [ "$(grep -c 'penwidth=4]' out/waits.dot)" -ge 2 ]
    [ "$(grep -c deadlocked out/timeline.gp)" -eq "$(grep -c 'penwidth=4]' out/waits.dot)" ]
    grep -q ',abort,.*deadlock$' out/trace.csv
}

@test "--from, --for and --at" {
    trace -o out --no-plot --from 10ms --for 5ms --at 12ms >/dev/null
    grep -q 'at 12 ms' out/waits.dot
    awk -F, 'NR > 1 && ($5 < 10 || $6 > 15) { exit 1 }' out/trace.csv
    grep -q 'xrange \[10.000000:15.000000\]' out/timeline.gp
}

@test "what makes no sense is refused" {
    refused 'the config has 2 points, but a trace shows one run. Pick one, for example --only' --set algorithm='2pl occ'
    refused '--at is not between' --at 1ms
    refused '--for: the length is 0' --for 0
    refused 'soon' --from soon
    run "$ccsim" trace
    [ "$status" -eq 2 ]
}

@test "an open system, with a place for each that is under way" {
    trace -o out -f svg --set system.arrival_rate=200/s --from 0 --for 50ms >/dev/null
    grep -q 'set label .place.' out/timeline.gp
    grep -q ',T3,1,commit' out/trace.csv
}

@test "no gnuplot: the numbers are there, and the command that finishes" {
    run env PATH=/nowhere "$ccsim" trace "$root/configs/trace/timeline.ini" -o out
    [ "$status" -eq 3 ]
    [[ "$output" == *"gnuplot is not installed"*"then: ccsim trace"* ]]
    [[ "$output" == *"dot is not installed"* ]]
    [ -s out/trace.csv ]
}
