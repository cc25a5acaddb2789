#!/usr/bin/env bats
# Figures, tables and reports of measurements. The set-up writes a measured folder with round numbers.
# shellcheck disable=SC2016

bats_require_minimum_version 1.5.0

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    cat >c.ini <<'INI'
; A question.
[experiment]
title     = Plain
algorithm = sqlite
warmup    = 0
duration  = 50ms
[workload]
name = sql
[sweep]
variables.step   = 1 2
system.terminals = 1 2
[figure f]
x       = system.terminals
y       = throughput_tps
names   = step=1: Small | variables.step = 2: Large
finding = Large is {throughput_tps(step=2, terminals=2) / throughput_tps(step=1, terminals=2)} times as fast
    {if throughput_tps(step=2, terminals=2) > throughput_tps(step=1, terminals=2)}
[sql]
CREATE TABLE t (id int PRIMARY KEY, n int);
INSERT INTO t VALUES (1, 0);
-- transaction add
UPDATE t SET n = n + :step WHERE id = 1;
INI
    "$ccsim" run c.ini -o out --quiet --no-plot
    m=out/measured
    mkdir $m
    jq '.measured = {server: "Server 1.2", temporary: true, settings: {fsync: "on"}, no_prediction: null, notes: ["A note."]}
        | .host.processors = 6 | .command = "ccsim run c.ini --on sqlite"' out/manifest.json >$m/manifest.json
    keys=algorithm,workload,variables.step,system.terminals
    rows $m/summary.csv "$keys,replications,throughput_tps,throughput_tps_ci95,commits,aborts,abort_rate,wait_mean_ms,blocked_mean,fairness_jain,cpu_utilization" \
        1,1,2,100,50,100,0,0,0,0,1, 1,2,2,200,50,200,0,0,1,0.2,1, 2,1,2,300,50,300,0,0,0,0,1, 2,2,2,600,900,600,1200,0.667,9,7.2,1,
    rows $m/prediction.csv "$keys,replications,throughput_tps,abort_rate,cpu_utilization" 1,1,2,110,0,1 1,2,2,990,0,1 2,2,2,440,0.5,1
    rows $m/runs.csv "$keys,replication,throughput_tps" 1,1,1,90 1,2,1,180 2,1,1,270 2,2,1,500 1,1,2,110 1,2,2,220 2,1,2,330 2,2,2,700
    rows $m/waits.csv "$keys,replication,seed,kind,place,statement,count,wait_ms" '2,2,1,1,statement,c.ini:23,UPDATE t,,7200'
}

# rows FILE HEADER ROW...
rows() { { echo "$2" && printf 'sqlite,sql,%s\n' "${@:3}"; } >"$1"; }

# manifest FILTER
manifest() { jq "$@" $m/manifest.json >changed && mv changed $m/manifest.json; }

# drawn N: the values that the script f.gp gives gnuplot for element N of its plot, from 0.
drawn() {
    (cd $m && gnuplot -d -e "picture = 'unused.svg'; set table 'drawn'" f.gp)
    awk -v n="$1" '/^# Curve [0-9]+ of/ { here = $3 == n } here && $NF == "i" { $NF = ""; sub(/ $/, ""); printf "%s;", $0 }' $m/drawn
}

@test "lines are the prediction, points are the means, and bars span the runs" {
    "$ccsim" plot $m
    [ "$(drawn 0)" = '1 110;2 990;' ]
    [ "$(drawn 1)" = '2 440;' ]
    [[ "$(drawn 2)" =~ ^0\.9[0-9]*' 100 90 110;'1\.9[0-9]*' 200 180 220;'$ ]]
    [[ "$(drawn 4)" =~ ^1\.0[0-9]*' 300 270 330;'2\.0[0-9]*' 600 500 700;'$ ]]
    [[ "$(drawn 5)" =~ ^1\.0[0-9]*' 300;'2\.0[0-9]*' 600;'$ ]]
    for words in '>measured on Server 1.2<' '>simulated<' '>Small<' '>Large<' \
        'Measured on Server 1.2 with 6 CPUs. Bars: lowest to highest of 2 runs.'; do grep -qF "$words" $m/f.svg; done
    "$ccsim" plot $m --only step=2
    [ "$(drawn 0)" = '2 440;' ]
    [ "$(drawn 1)" = '1 300 270 330;2 600 500 700;' ]
}

@test "the finding comes from the measured values, and a false or noisy one is left out silently" {
    "$ccsim" plot $m
    grep -q '>Plain<' $m/f.svg
    sed -i 's/,600,900,/,600,90,/' $m/summary.csv
    "$ccsim" plot $m
    grep -q 'Large is 3 times as fast' $m/f.svg
    sed -i 's/,2,2,2,600,/,2,2,2,150,/' $m/summary.csv
    sed -i 's/,990,/,99,/' $m/prediction.csv
    run -0 --separate-stderr "$ccsim" plot $m
    [ -z "$stderr" ]
    grep -q '>Plain<' $m/f.svg
}

@test "each size names the server and the marks, and only a temporary server has known CPUs" {
    for size in slide paper 300x300; do
        "$ccsim" plot $m --size $size --format svg,png,pdf
        grep -q 'Server 1.2 with 6 CPUs' $m/f.svg
        grep -q '>simulated<' $m/f.svg
    done
    manifest '.measured.temporary = false'
    "$ccsim" plot $m
    grep -q 'Measured on Server 1.2\. ' $m/f.svg
}

@test "every kind of figure is drawn, also for a metric that was not measured" {
    for sets in kind=bars 'kind=bars log=y' log=xy x=abort_rate kind=stacked y=abort_rate,cpu_utilization,wait_mean_ms \
        'kind=map y=system.terminals x=variables.step group=algorithm' 'kind=shares y=cpu_utilization' limits=yes y=cpu_utilization; do
        read -ra words <<<"$sets"
        run -0 --separate-stderr "$ccsim" plot $m "${words[@]/#/--set=figure.f.}"
        [ -z "$stderr" ]
        grep -q 'Measured on Server' $m/f.svg
    done
    grep -q 'Not measured: cpu_utilization' $m/f.svg
    run ! grep -q '>simulated<' $m/f.svg
}

@test "a name with an axis does not rename the same value of another axis" {
    "$ccsim" plot $m --set figure.f.kind=bars
    [ "$(grep -c '>Small<' $m/f.svg)" = 1 ]
    run -2 "$ccsim" plot $m --set 'figure.f.names=stop=1: Small'
}

@test "without a prediction one line says why, and a server's text stays text" {
    rm $m/prediction.csv
    manifest --arg text $'<b>\'`touch ran`\e[1m\nprint "@x' \
        '.measured |= (.server = $text | .no_prediction = "no functions " + $text | .notes = [$text] | .settings = {($text): $text})'
    "$ccsim" report $m
    grep -qF 'No prediction: no functions &lt;b' $m/f.svg
    run ! grep -q '>simulated<' $m/f.svg
    [ "$(drawn 0)" != '' ]
    [ ! -e $m/ran ]
    grep -q '<p class="warning">No prediction: no functions &lt;b&gt;' $m/report.html
    run ! grep -q $'<b>[\'&]\\|\e' $m/report.html
    run -0 "$ccsim" report $m --table md
    [[ "$output" == *'No prediction: no functions \<b\>'* && "$output" != *simulated* ]]
}

@test "tables have the simulated value beside the measured one, and no empty column" {
    "$ccsim" report $m --table text >whole
    head -n 1 whole | grep -i 'retries with backoff'
    tail -n +3 whole >table
    diff - table <<'TEXT'
step  clients  commits/s     +-  simulated  aborted  wait ms
   1        1      100.0   50.0      110.0     0.0%     0.00
   1        2      200.0   50.0      990.0     0.0%     1.00

   2        1      300.0   50.0          -     0.0%     0.00
   2        2      600.0  900.0      440.0    66.7%    12.00

sqlite loses the most time to contention at variables.step=2 clients=2: for each
commit, 12 ms in waits and 2 aborts.
Statements that wait, by share of all waiting:
  100%  c.ini:23  UPDATE t
TEXT
    run -0 --separate-stderr "$ccsim" report $m --table csv --metrics throughput_tps,cpu_utilization
    [ "${lines[0]}" = "${keys/workload,/},throughput_tps,throughput_tps_ci95,simulated_throughput_tps" ]
    [ "${lines[4]}" = sqlite,2,2,600,900,440 ]
    [[ "$stderr" == *'omits cpu_utilization, which was not measured'* ]]
    "$ccsim" report $m --table latex | grep -q 'Measured on Server 1.2'
    "$ccsim" report $m --json | jq -e '.measured.server == "Server 1.2" and .limits == []
        and (.points | map(.throughput_tps)) == [100, 200, 300, 600] and (.simulated_points | map(.throughput_tps)) == [110, 990, 440]
        and (.points[0] | keys | any(startswith("simulated")) | not)'
}

@test "the report starts with the server, and promises no equal runs" {
    "$ccsim" report $m
    sed '/<h2>/,$d' $m/report.html >start
    for words in 'Measured on Server 1.2 with 6 CPUs' 'A note.' 'fsync = on'; do grep -q "$words" start; done
    grep -q 'ccsim run repeated.ini --on sqlite' $m/report.html
    run ! grep -q 'same runs\|of the simulation\|0 times\|<h2>Limits' $m/report.html
}

@test "plot and report also reach the measured folder inside the named one" {
    run -0 --separate-stderr "$ccsim" plot out
    [ "$output" = "$(printf '%s\n' out/{,measured/}{f,overview}.svg)" ]
    run -0 --separate-stderr "$ccsim" report out
    [ "$output" = $'out/report.html\nout/measured/report.html' ]
    run -0 --separate-stderr "$ccsim" report out --table md
    [[ "$output" != *Measured* && "$stderr" == *'The measured results are in out/measured'* ]]
    rm out/manifest.json
    run -0 "$ccsim" plot out/
    [ "${lines[0]}" = out/measured/f.svg ]
    "$ccsim" report out --table md | grep -q Measured
}

@test "no message offers to compute a measurement again" {
    manifest '.runs_finished = 1'
    run -3 "$ccsim" plot $m
    [[ "$output" == *'the measurement was not completed'* && "$output" != *'ccsim run'* ]]
    echo broken >>$m/prediction.csv
    run -2 "$ccsim" report $m
    [[ "$output" == *'prediction.csv:5:'*'from a backup'* && "$output" != *'ccsim run'* ]]
}

@test "run --on prints the table of report, and a measurement that was set aside still opens" {
    rm -r out
    "$ccsim" run c.ini --on sqlite -o out >printed
    grep -q ' +- *simulated ' printed
    [ "$(awk '/^out/ { exit } length > 80' printed)" = '' ]
    "$ccsim" report $m --table text >table
    # Only a run gives advice, which ends the footnotes.
    [[ "$(awk '/^For /, /^$/ { if (NF) next } 1' printed)" == *"$(cat table)"* ]]
    "$ccsim" run c.ini --on sqlite -o out --json >answer
    jq -nr --arg heading 'run, merge, report' --rawfile page "$root/docs/lookup/json.md" \
        -f "$BATS_TEST_DIRNAME/../json_shape.jq" answer | diff - <(printf '%s: no object\n' comparisons limits verdict)
    m=out/measured/set-aside/1
    [ "$(drawn 0)" = "$(awk -F, '$3 == 1 { printf "%s %g;", $4, $8 }' out/summary.csv)" ]
    "$ccsim" plot $m
    "$ccsim" report $m
    grep -q 'Measured on SQLite' $m/f.svg $m/report.html
}

@test "a table repeats the warnings, and plot can leave the prediction out" {
    run --separate-stderr -0 "$ccsim" report $m --table latex
    # shellcheck disable=SC2154
    [[ $stderr == *'warning: A note.'* ]]

    "$ccsim" plot $m
    grep -q '^prediction' $m/f.gp
    "$ccsim" plot $m --no-prediction --title 'On {system.cpus} CPUs'
    absent '^prediction' $m/f.gp
    grep -q '(simulated) CPUs' $m/f.svg
}
