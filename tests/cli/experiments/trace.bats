#!/usr/bin/env bats
# ccsim trace: the timeline of a short run.

bats_require_minimum_version 1.5.0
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
    # The red arrows form a cycle: each lane that one of them leaves is reached by another.
    sed -n 's/^set arrow from [^ ]* \([0-9]*\) to [^ ]* \([0-9]*\) .*B00020.*/\1 \2/p' out/timeline.gp >arrows
    [ "$(wc -l <arrows)" -ge 2 ]
    diff <(cut -d' ' -f1 arrows | sort) <(cut -d' ' -f2 arrows | sort)
    grep -q ',abort,.*deadlock$' out/trace.csv
}

@test "--from, --for and --at" {
    trace -o out --no-plot --from 10ms --for 5ms --at 12ms >/dev/null
    grep -q 'at 12 ms' out/waits.dot
    awk -F, 'NR > 1 && ($5 < 10 || $6 > 15) { exit 1 }' out/trace.csv
    grep -q 'xrange \[10.000000:15.000000\]' out/timeline.gp
}

@test "what makes no sense is refused" {
    refused 'the config has 2 points, but a trace shows one run for each' -c 2,3
    refused 'up to 6 algorithms. Pick one, for example --only' -a 2pl,occ,to,si,ssi,mvto,silo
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

# Prints the lane, the fate and the start of each bar of work that starts before $2 ms.
bars() { awk -F, -v end="$2" '$4 ~ /^(useful|aborted|unknown)$/ && $5 < end { print $1, $4, $5 }' "$1/.timeline.ccsim.csv"; }

@test "each main workload shows its wasted work in a panel for each algorithm" {
    for workload in hot_row bank job_queue; do
        "$ccsim" trace --workload "$workload" -a 2pl,occ -o out -f svg 2>said
        [ ! -s said ]
        grep -qE '>Locking \(2pl\): [0-9]+ commits, [0-9] abort' out/timeline.svg
        grep -qE '>Optimistic \(occ\): [0-9]+ commits, [0-9]{2} aborts' out/timeline.svg
        for words in 'useful work' 'aborted work' 'lock wait' 'retry delay'; do
            grep -q ">$words<" out/timeline.svg
        done
        absent unknown out/timeline.svg
    done
    mv out/timeline.svg expected
    "$ccsim" plot out -f svg
    cmp expected out/timeline.svg
}

@test "lines choose and override the scene as flags do" {
    printf 'workload = hot_row\nalgorithm = 2pl occ\n' >lines.ini
    for cpus in '' 2; do
        [ -z "$cpus" ] || echo "cpus = $cpus" >>lines.ini
        "$ccsim" trace --workload hot_row -a 2pl,occ ${cpus:+--cpus $cpus} --no-plot -o "flags$cpus"
        "$ccsim" trace lines.ini --no-plot -o "lines$cpus"
        cmp "flags$cpus/trace.csv" "lines$cpus/trace.csv"
    done
    run ! cmp -s lines/trace.csv lines2/trace.csv
}

@test "a panel has the spans of its algorithm's own trace, and a flag overrides the scene" {
    "$ccsim" trace --workload hot_row -a 2pl,occ --cpus 2 -o both --no-plot
    "$ccsim" trace --workload hot_row -a occ --cpus 2 --for 200ms -o one --no-plot
    sed -nE 's/,(algorithm|occ)$//p' both/trace.csv | cmp - one/trace.csv
    absent 'wait-for graph' one/timeline.gp
}

@test "work has the fate that a longer trace shows" {
    for algorithm in 2pl occ wound-wait; do
        for length in 30ms 2s; do
            "$ccsim" trace --workload bank --rows 4 --cpus 1 -a "$algorithm" --from 0 --for "$length" -o "$length" --no-plot
        done
        diff <(bars 30ms 30) <(bars 2s 30)
        awk -F, '$4 == "abort" { lost[$2, $3] } $4 == "useful" && ($2, $3) in lost { exit 1 }
            $4 == "aborted" && $5 < 1000 && !(($2, $3) in lost) { exit 1 }' 2s/.timeline.ccsim.csv
    done
}

@test "plot draws a trace that has no fates stored" {
    "$ccsim" trace --workload hot_row -a occ -o new --no-plot
    mkdir old
    cp new/trace.csv old
    jq 'del(.later_ends, .deadlocked, .further_panels)' new/trace.json >old/trace.json
    "$ccsim" plot old -f svg
    grep -q '>aborted work<' old/timeline.svg
    grep -q '>work of unknown fate<' old/timeline.svg
}

@test "the graph shows a deadlock that ends at once, or that is not found yet" {
    for algorithms in 2pl si mysql mariadb postgres oracle sqlserver occ,2pl; do
        "$ccsim" trace --workload bank -a "$algorithms" -c 4 --rows 3 --from 0 --for 900ms --no-plot -o out
        grep -q 'The thick arrows are a deadlock' out/waits.dot
        absent 'label="waits for"' out/waits.dot
    done
}

@test "a cause has one colour in the timeline, in any stack and on the page" {
    "$ccsim" trace --workload hot_row -a 2pl,occ -o out --no-plot
    "$ccsim" run "$root/tests/configs/six_on_hot_row.ini" -a 2pl,occ -c 8 -T 1 --set restart.delay=5ms -o out -q \
        --set 'figure.time.y=time_lock_wait_ms time_restart_ms time_aborted_ms' --set 'figure.time.names=2pl: Locks'
    colour() { sed -n "s/.*rgb '\(#[0-9a-f]*\)' title '$1'.*/\1/p" out/timeline.gp; }
    for cause in 'lock wait' 'retry delay' 'aborted work'; do
        grep -q "fillcolor rgb '$(colour "$cause")'.* title '$cause'" out/time.gp
    done
    grep -qF -- "--aborted: $(colour 'aborted work');" "$root/page/page.css"
    grep -qF -- "--delay: $(colour 'retry delay');" "$root/page/page.css"
}

@test "a schedule is sent to play" {
    for command in timeline trace; do
        run -2 "$ccsim" "$command" 'r1(x) w2(x)'
        [[ "$output" == *"ccsim play 'r1(x) w2(x)'"* ]]
    done
}
