#!/usr/bin/env bats
# Findings, notes, captions, colours and the selection of curves. The tests replace summary.csv by round numbers.
# shellcheck disable=SC2016

bats_require_minimum_version 1.5.0

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    cat >c.ini <<'INI'
defaults = none
[experiment]
title    = Plain
warmup   = 0
duration = 50ms
[workload]
name = hot_row
rows = 100
[algorithm mine]
type = 2pl
[sweep]
algorithm        = mine 2pl occ
system.terminals = 1 2
[figure f]
x       = system.terminals
y       = throughput_tps
finding = Locking is {throughput_tps(2pl, 2) / throughput_tps(occ, 2)} times as fast
    {if throughput_tps(2pl, 2) > 2 * throughput_tps(occ, 2)}
note    = {100 * (1 - abort_rate(occ, terminals=2)) - 5}% commit {if abort_rate(occ, 2) <= 0.5}
note_at = occ, 2
caption = {workload.rows} rows. Mine reaches {throughput_tps(mine, 2)}.
INI
    "$ccsim" run c.ini -o out --quiet --no-plot
    rm out/runs.csv
    cat >out/summary.csv <<'CSV'
algorithm,workload,system.terminals,replications,throughput_tps,abort_rate
mine,hot_row,1,2,1000000,0
mine,hot_row,2,2,12340,0
2pl,hot_row,1,2,10000000,0
2pl,hot_row,2,2,20000000,0
occ,hot_row,1,2,5000000,0
occ,hot_row,2,2,6000000,0.25
CSV
}

shows() { grep -qF ">$1<" out/f.svg; }
colour() { sed -n "s/.*linecolor rgb '\([^']*\)'.* title '$1'.*/\1/p" out/f.gp; }

@test "a figure states its finding, note and caption with numbers from the results" {
    run -0 --separate-stderr "$ccsim" plot out
    [ -z "$stderr" ]
    shows 'Locking is 3.3 times as fast'
    shows '100 rows. Mine reaches 12,000.'
    shows '20 million'
    grep -q '>70%' out/f.svg
    run ! shows Plain
    run -0 "$ccsim" plot out --set 'figure.f.note_at=occ, 3'
    [[ "$output" == *'note_at: no point has `3`. The figure is drawn without it'* ]]
}

@test "a share below 100% is not rounded up to it, and a formula takes percentages and blanks" {
    "$ccsim" plot out --set 'figure.f.finding={99.97}% abort {if abort_rate(occ, terminals = 2) = 25%}'
    shows '99.9% abort'
}

@test "a difference within the noise is no finding" {
    claim='figure.f.finding=Two are best {if throughput_tps(occ, 2) > throughput_tps(occ, 1)}'
    sed -i '1s/$/,throughput_tps_ci95/; 2,$s/$/,700000/' out/summary.csv
    "$ccsim" plot out --set "$claim"
    shows 'Two are best'
    sed -i 's/,700000$/,710000/' out/summary.csv
    run -0 "$ccsim" plot out --set "$claim"
    [[ "$output" == *'within the noise'* ]]
    shows Plain
}

@test "an untrue finding gives way to the title, and an untrue note disappears" {
    sed -i 's/6000000,0.25/16000000,0.75/' out/summary.csv
    run -0 "$ccsim" plot out
    [[ "$output" == *'[figure f] finding: the results do not meet `{if throughput_tps(2pl, 2) > 2 *'* ]]
    shows Plain
    run ! grep 'as fast\|commit<\|set object circle' out/f.svg out/f.gp
}

@test "a finding is left out if --set or --only removes what it speaks of" {
    for change in --only=2pl,mine --only=terminals=1 --set=figure.f.y=abort_rate; do
        run -0 --separate-stderr "$ccsim" plot out "$change"
        [ -z "$stderr" ]
        shows Plain
    done
    for change in --set=system.terminals=3 --set='system.cpus=4 8' --only=algorithm=occ; do
        run -0 --separate-stderr "$ccsim" run c.ini -o out --quiet --fresh "$change"
        [[ "$stderr" != *figure\ f* ]]
        shows Plain
    done
}

@test "an algorithm keeps its colour, and its variant gets another" {
    "$ccsim" plot out
    [ "$(colour 'Locking (2pl)') $(colour 'Optimistic (occ)') $(colour mine)" = '#0072b2 #ee9a00 #1b1f27' ]
    "$ccsim" plot out --only algorithm=occ
    [ "$(colour 'Optimistic (occ)')" = '#ee9a00' ]
}

@test "only selects curves, plot --only overrides it, and the caption sees all results" {
    "$ccsim" plot out --set 'figure.f.only=2pl occ'
    [ "$(grep -c 'with lines' out/f.gp)" -eq 2 ]
    shows '100 rows. Mine reaches 12,000.'
    "$ccsim" plot out --set 'figure.f.only=2pl occ' --only mine
    [ "$(grep -c 'with lines' out/f.gp)" -eq 1 ]
    shows mine
    run -2 "$ccsim" plot out --only 2pl,silo
    [[ "$output" == *'no point has `silo`'* ]]
}

@test "only does not hide an algorithm that --set names" {
    echo 'only = 2pl occ' >>c.ini
    "$ccsim" run c.ini -o out --quiet --fresh --set 'algorithm=2pl silo'
    grep -q "title '.*Silo" out/f.gp
}

@test "a slide wraps a long caption, and --no-caption removes it" {
    "$ccsim" plot out --size slide --set "figure.f.caption=First. $(printf 'word %.0s' {1..60})end."
    [ "$(grep -o word out/f.svg | wc -l)" -eq 60 ]
    [ "$(grep -c word out/f.svg)" -gt 1 ]
    "$ccsim" plot out --no-caption
    run ! grep reaches out/f.svg
}

@test "names, findings, notes and captions stay text" {
    text='`a`@b'"'"'%s'
    "$ccsim" plot out --set "figure.f.names=mine: 1$text" --set "figure.f.finding=2$text {if 1 > 0}" \
        --set "figure.f.note=3$text {if 1 > 0}" --set "figure.f.caption=4$text"
    for number in 1 2 3 4; do
        shows "$number$text"
    done
}

@test "mistakes in a sentence are reported with the line" {
    while IFS='|' read -r line message; do
        { head -15 c.ini && echo "$line"; } >bad.ini
        run -2 "$ccsim" run bad.ini -o bad
        [[ "$output" == *bad.ini:1[47]:*"$message"* ]]
    done <<'CASES'
finding = Locking wins|needs a condition
finding = {if speed(occ) > 1}|no metric `speed`
finding = {if commits > 1}|must follow `commits`
finding = {if commits(occ)}|expected <, > or =
finding = {if commits(occ > 1}|expected )
caption = {1 +}|expected a number or a metric
caption = {1|expected }
note = A {if 1 > 0}|needs `note_at`
names = mine|needs a colon
names = mine:|and a name
names = mien: Mine|`mien` is neither a value of an axis nor a metric
CASES
}

@test "a config with its own sweep gets no warning about the sentences of the teaching defaults" {
    printf '%s\n' 'defaults = teaching' '[experiment]' 'duration = 1s' 'replications = 1' '[workload]' 'name = bank' \
        '[sweep]' 'algorithm = 2pl occ' 'clients = 1 4' >own.ini
    run -0 "$ccsim" run own.ini -o out
    [[ "$output" != *'drawn without it'* ]]
    run -0 "$ccsim" plot out --set 'caption={throughput_tps(2pl, clients=9)} a second'
    [[ "$output" == *'drawn without it'* ]]
}
