#!/usr/bin/env bats
# `ccsim report` and --table.

bats_require_minimum_version 1.5.0

load ../common

setup() {
    PATH=$build:$PATH
    cd "$BATS_TEST_TMPDIR" || return 1
    # shellcheck disable=SC2016
    title='<b>a</b> & "q" it'\''s 5% #1 $(b) `c` \input{x} a_b|c *d* [e](f) ~^ -- END'
    cat >'my lab.ini' <<'END'
; Is <i>locking</i> faster?
;
; Expected:
; * yes
[experiment]
title = Small
replications = 2
warmup = 0
duration = 1s
compare = 2pl
[cost]
cpu_access = exp(1ms)
[workload]
name = hot_row
[sweep]
algorithm = 2pl occ si
system.terminals = 2 16
[figure speed]
x = system.terminals
y = throughput_tps
group = algorithm
END
}

small() { ccsim run 'my lab.ini' --no-plot -o out "$@"; }
unescape() { sed 's/<[^>]*>//g; s/&lt;/</g; s/&gt;/>/g; s/&quot;/"/g; s/&amp;/\&/g'; }
block() { awk "/<pre id=\"$1\"/,/<\/pre>/" out/report.html | unescape; }

@test "both commands of the report compute the same runs again" {
    for only in system.terminals=16 algorithm=occ replication=2; do
        small -q --set "experiment.title=$title" --set 'system.cpus=2 4' --seed 7 --only $only
        ccsim report out
        for id in command config; do
            rm -rf repeated
            block $id | sh
            cmp out/runs.csv repeated/runs.csv
            diff <(grep -m1 '"title"' out/manifest.json) <(grep -m1 '"title"' repeated/manifest.json)
        done
    done
}

@test "a config from a pipe is repeated by the script alone" {
    ccsim run - -q -o out <'my lab.ini'
    ccsim report out
    [ -z "$(block command)" ]
    block config | sh
    cmp out/runs.csv repeated/runs.csv
}

@test "the report keeps the question through shards, and text stays text" {
    sed -i 's/$/\r/; 1s/^/\xef\xbb\xbf/' 'my lab.ini'
    small --set "experiment.title=$title" --shard 1/1
    rm 'my lab.ini'
    ccsim merge -q --no-plot out
    ccsim report out
    grep -F '>Is &lt;i&gt;locking&lt;/i&gt; faster?' out/report.html
    grep -A2 '<h2>Expected' out/report.html | grep '<li>yes$'
    [ "$(grep '<h1' out/report.html | unescape)" = "$title" ]
    [ "$(grep -c 'src="data:image/svg+xml,' out/report.html)" -eq 3 ]
    run ! grep -E '<(script|b|i)\b' out/report.html
}

@test "a manifest needs no description, and new results set the report aside" {
    small -q
    sed -i '/"description"/d' out/manifest.json
    ccsim report out 2>&1 | grep 'the report has no question'
    small -q --seed 2
    [ ! -e out/report.html ]
    [ -e out/set-aside/1/report.html ]
}

@test "the tables of a folder have the numbers of the run" {
    COLUMNS=80 small >ran
    COLUMNS=80 ccsim report out --table text >stored
    grep against stored
    # Only a run gives advice, which ends the footnotes.
    [[ $(awk '/^For /, /^$/ { if (NF) next } 1' ran) == *"$(<stored)"* ]]
    small --table csv --metrics abort_rate >table.csv
    columns=algorithm,system.terminals,abort_rate,abort_rate_ci95
    diff <(cut -d, -f1-4 table.csv) <(mlr --csv cut -o -f $columns out/summary.csv)
    ccsim merge out --table md --metrics abort_rate >table.md
    diff <(grep '^|' table.md | tail -n +3 | cut -d'|' -f4,5) \
        <(awk -F, 'NR > 1 { printf " %.1f%% | %.1f%% \n", 100 * $3, 100 * $4 }' table.csv)
    run ! grep speed.svg table.md
}

@test "a Markdown table escapes the title and shows wrong data" {
    small --table md --set 'experiment.title=<b>*a*|[b]' --set 'algorithm=2pl mvcc-rc' --set workload.hot_access=read_write >table.md
    grep -F 'Table: \<b\>\*a\*\|\[b\].' table.md
    grep '^| mvcc-rc .* broken |' table.md
}

@test "a long and wide LaTeX table fits the columns of a paper" {
    { kpsewhich booktabs.sty && command -v pdflatex && command -v pdftotext; } || skip "needs pdflatex and pdftotext"
    small --table latex --set "experiment.title=$title" --set 'system.terminals=1..20 +1' --set experiment.duration=100ms \
        --metrics throughput_tps,abort_rate,wait_mean_ms,response_p99_ms >table.tex
    pdflatex -halt-on-error -jobname paper \
        '\documentclass[twocolumn]{article}\usepackage{booktabs,graphicx}\begin{document}\raggedright x\input{table}\end{document}'
    run ! grep -E 'Overfull|too large' paper.log
    pdftotext paper.pdf
    grep -F '<b>a</b> & "q"' paper.txt
    grep -F 'input{x}' paper.txt
    [ "$(grep -c '^occ' paper.txt)" -eq 20 ]
}

@test "wrong flags and damaged folders are refused" {
    small -q
    run -2 ccsim report out --table word
    run -2 ccsim report out --table md --metrics abort_rat
    [[ $output == *'did you mean abort_rate'* ]]
    run -2 ccsim report out --table text --metrics abort_rat
    run -2 ccsim report out -o 'my lab.ini'
    run -2 small --table md --shard 1/2
    run -3 ccsim report missing
    for content in '' 'a,b\n1\n' 'a,b\n1,2\n'; do
        printf '%b' "$content" >out/summary.csv
        run -2 ccsim report out
        [[ $output == *out/summary.csv* ]]
    done
    [ ! -e out/report.html ]
}

@test "the CSV table has its marks after the main metrics" {
    "$ccsim" run --workload hot_row -a 2pl,occ --rate 20,400 -T 2 --warmup 0 --runs 2 --no-plot --table csv >table.csv
    grep -q ',wait_per_commit_ms,response_p50_ms,response_p99_ms,starvation$' table.csv
}
