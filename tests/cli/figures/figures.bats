#!/usr/bin/env bats
# Titles, captions, fonts and the environment of gnuplot.

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    cat >hot.ini <<'INI'
[experiment]
algorithm    = 2pl si
replications = 2
warmup       = 200ms
duration     = 1s
[system]
terminals    = 4
cpus         = 8
[workload]
name         = hot_row
rows         = 10000
hot_position = first
hot_access   = for_update
[figure response]
title = On {system.cpus} CPUs, seed {experiment.seed} {no.key}
x     = algorithm
y     = response_p95_ms
[figure throughput]
x     = algorithm
y     = throughput_tps
INI
    sed 's/^x .*/x = system.terminals/' hot.ini >swept.ini
    printf '[sweep]\nsystem.terminals = 1 2 4\n' >>swept.ini
}

hot() { "$ccsim" run hot.ini -o out --quiet "$@"; }
trace() { "$ccsim" trace hot.ini --only algorithm=2pl -o traced "$@"; }

# The text of an SVG file on one line.
words() { sed -n '/<text/s/<[^>]*>//gp' "$1" | tr -s '\t\n' ' '; }

# x and y of the points in the last element of a figure's plot command.
last_points() {
    (cd out && gnuplot -d -e "picture = 'unused.svg'; set table 'points'" "$1.gp")
    awk '/^# Curve [0-9]/ { all = "" } $NF == "i" { all = all sprintf("%s %.1f\n", $1, $2) } END { printf "%s", all }' out/points
}

only_fonts() { # FILE...
    mkdir fonts
    [ $# -eq 0 ] || cp "$@" fonts
    echo "<fontconfig><dir>$PWD/fonts</dir><cachedir>$PWD/cache</cachedir></fontconfig>" >fonts.conf
    export FONTCONFIG_FILE=$PWD/fonts.conf
}

@test "the user's .gnuplot has no effect on run, plot or trace" {
    echo 'set label 9 "mine" at screen 0.5, 0.5' >.gnuplot
    HOME=$PWD hot
    absent mine out/response.svg
    HOME=$PWD "$ccsim" plot out
    HOME=$PWD trace
    absent mine out/response.svg traced/timeline.svg
}

@test "a figure's name may start with a dash" {
    sed -i 's/figure response/figure -e/' hot.ini
    hot
    grep -q '</svg>' out/-e.svg
}

@test "without fonts there is no PNG or PDF, and the advised command works once there are fonts" {
    only_fonts
    hot
    mv out "it's a folder"
    run trace
    [ "$status" -eq 3 ]
    [ ! -e traced/timeline.png ]
    [ ! -e traced/waits.png ]
    for format in png pdf; do
        run "$ccsim" plot "it's a folder" --format $format
        [ "$status" -eq 3 ]
        [[ "$output" == *"no font is installed"*fonts-dejavu-core* ]]
        [ ! -e "it's a folder/response.$format" ]
    done
    unset FONTCONFIG_FILE
    eval "\"\$ccsim\" ${output##*then: ccsim}"
    [ -s "it's a folder/response.pdf" ]
}

@test "a character without a font is named with its package" {
    only_fonts "$(fc-match --format '%{file}' 'DejaVu Sans')"
    hot
    for example in 'ক 0995 core' 'ह 0939 core' '锁 9501 cjk' '🚀 1F680 color-emoji'; do
        read -r character code package <<<"$example"
        run "$ccsim" plot out --format png --set "figure.response.title=#1 $character$character"
        [ "$status" -eq 3 ]
        [[ "$output" == *"covers $character (U+$code). "*"install fonts-noto-$package)"* ]]
        [ ! -e out/response.png ]
    done
    "$ccsim" plot out --set figure.response.title=锁
    grep -q 锁 out/response.svg
    "$ccsim" plot out --format png --set 'figure.response.title=Größe θ Ж'
}

@test "titles follow --set in run, plot and trace" {
    hot
    [[ "$(words out/response.svg)" == *"On 8 CPUs, seed 1 {no.key}"* ]]
    absent Changed out/response.svg
    hot --no-plot --set system.cpus=3 --set system.cpus=2 --set 'cost.cpu_access=uniform(1ms, 2ms)' --set algorithm=2pl
    "$ccsim" plot out
    grep -q '>On 2 CPUs' out/response.svg
    [[ "$(words out/response.svg)" == *', 2 CPUs, '*'. Changed: cpu access=uniform(1ms, 2ms)'* ]]
    trace --set system.cpus=2
    grep -q 'Simulated: .*2 CPUs' traced/timeline.svg
    grep -q 'Simulated: .*2 CPUs' traced/waits.svg
}

@test "merged shards give the same figure as one run" {
    hot --set system.cpus=2
    for shard in 1/2 2/2; do
        "$ccsim" run hot.ini -o parts --set system.cpus=2 --shard $shard
    done
    "$ccsim" merge parts
    cmp out/response.svg parts/response.svg
}

@test "plot --set draws what run --set draws" {
    sets=(--set figure.response.y=abort_rate --set 'figure.response.title=Aborts')
    hot "${sets[@]}"
    mv out expected
    hot
    "$ccsim" plot out "${sets[@]}"
    cmp expected/response.svg out/response.svg
    cmp expected/throughput.svg out/throughput.svg
    grep -q '>abort rate' out/response.svg
}

@test "plot --set refuses wrong keys and values before it draws" {
    hot --no-plot
    for set in system.cpus=2 figure.respons.log=y figure.response.titel=a figure.response.y=abort figure.response.log; do
        run "$ccsim" plot out --set $set
        [ "$status" -eq 2 ]
        [[ "$output" == *"--set $set"* ]]
        [ ! -e out/response.gp ]
    done
}

@test "a title stays text" {
    # shellcheck disable=SC2016
    for title in '`echo a` @b $c 5% x_1 \n #2' "'a' and 'b' \`echo c\`"; do
        hot --set "experiment.title=$title"
        grep -qF ">$title<" out/throughput.svg
    done
}

@test "response times are crossed out where fairness is 1/N" {
    "$ccsim" run swept.ini -o out --quiet
    mlr --icsv --onidx filter '${system.terminals} > 1 && $fairness_jain * ${system.terminals} < 1.1' \
        then cut -o -f system.terminals,response_p95_ms out/summary.csv | awk '{ printf "%s %.1f\n", $1, $2 }' >expected
    [ "$(wc -l <expected)" -eq 2 ]
    last_points response | diff expected -
    [[ "$(words out/response.svg)" == *"Crossed-out points mislead: one client made nearly all commits"* ]]
    [[ "$(words out/throughput.svg)" == *"si at clients = 2, 4: one client made nearly all commits"* ]]
    absent 'pointtype 2 \|Crossed' out/throughput.gp
}

@test "plot finds the starved points when the terminals are not a column" {
    printf '[figure shares]\nsource = histograms\n' >>hot.ini
    hot --no-plot --set experiment.histograms=yes
    rm hot.ini
    "$ccsim" plot out
    grep -q '>Snapshot isolation (si) \*<' out/shares.svg
    [[ "$(words out/response.svg)" == *"Crossed-out"*": one client made nearly all commits"* ]]
    grep -q '>Locking (2pl)<' out/shares.svg
}

@test "a starved point cannot win a map of response times" {
    printf '%s\n' 'workload.rows = 1000 2000' '[figure best]' 'kind = map' 'x = system.terminals' 'y = workload.rows' \
        'group = algorithm' 'value = response_p95_ms' 'lowest = yes' >>swept.ini
    "$ccsim" run swept.ini -o out --quiet
    [ "$(grep -c '^[23],[12],1,"Locking (2pl)"' out/best.gp)" -eq 4 ]
    grep -q 'are left out' out/best.svg
}

@test "a figure without any commit is drawn and gives the reason" {
    printf '%s\n' '[figure shares]' 'source = histograms' '[figure trade]' 'x = response_p95_ms' 'y = throughput_tps' \
        '[figure best]' 'kind = map' 'x = system.terminals' 'y = workload.rows' 'group = algorithm' \
        'value = response_p95_ms' >>swept.ini
    "$ccsim" run swept.ini -o out --quiet --set cost.cpu_access=10s --set experiment.histograms=yes \
        --set 'workload.rows=100 200'
    for figure in response throughput shares trade best; do
        [[ "$(words out/$figure.svg)" == *"nothing committed."* ]]
    done
}

@test "plot prints no warning in an ASCII locale" {
    "$ccsim" run hot.ini -o out --quiet --no-plot
    LC_ALL=C "$ccsim" plot out 2>warnings
    [ ! -s warnings ]
}

@test "axes with the same short name get their whole names in the table and the legend" {
    printf '%s\n' '[experiment]' 'algorithm = 2pl' 'warmup = 0' 'duration = 100ms' '[workload]' 'name = mix' \
        '[table a]' 'rows = 5' '[table b]' 'rows = 5' '[transaction t]' 'let k = 1' 'steps = r(a k) r(b k)' \
        '[sweep]' 'table.a.rows = 5 6' 'table.b.rows = 7 8' 'system.terminals = 1 2' \
        '[figure f]' 'x = system.terminals' 'y = throughput_tps' >two.ini
    "$ccsim" run two.ini -o out | grep 'table.a.rows  *table.b.rows  *clients'
    grep -q 'table.a.rows 5, table.b.rows 7' out/f.gp
}

@test "a share keeps its name in the table, and a heading of the table leads to its metric" {
    printf '%s\n' '[experiment]' 'algorithm = 2pl' 'warmup = 0' 'duration = 100ms' '[system]' 'terminals = 2' \
        '[workload]' 'name = hot_row' 'hot_rows = 0' '[sweep]' 'workload.write_fraction = 0 1' \
        '[figure f]' 'x = workload.write_fraction' 'y = abort_rate' >share.ini
    COLUMNS=200 "$ccsim" run share.ini -o out | grep 'write_fraction  *commits/s'
    grep -q 'share of ordinary rows written' out/f.gp
    "$ccsim" run share.ini --set figure.f.y=aborted -q -o short
    grep -qF "number('abort_rate')" short/f.gp
}
