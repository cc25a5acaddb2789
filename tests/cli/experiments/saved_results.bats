#!/usr/bin/env bats
# `plot` and `report` read results that were sorted, extended or saved by a spreadsheet.
# shellcheck disable=SC2016,SC2154
bats_require_minimum_version 1.5.0
load ../common

setup_file() {
    cd "$BATS_FILE_TMPDIR" || return 1
    printf '%s\n' '; A question?' 'defaults = none' '[experiment]' 'algorithm = occ 2pl' 'compare = 2pl' 'replications = 2' 'warmup = 0' \
        'duration = 200ms' 'series = 50ms' 'histograms = yes' '[restart]' 'delay = 0' '[workload]' 'name = hot_row' '[sweep]' \
        'restart.keeps_slot = yes no' 'system.terminals = 1 2 4 8' '[figure f]' 'x = system.terminals' 'y = throughput_tps' \
        '[figure m]' 'x = throughput_tps' 'y = response_mean_ms' '[figure s]' 'source = series' 'y = throughput_tps' \
        '[figure h]' 'source = histograms' 'x = response' >s.ini
    "$ccsim" run s.ini -j1 -q -o clean
}

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    cp -r "$BATS_FILE_TMPDIR"/{s.ini,clean} .
}

shown() { # FOLDER: everything that the folder shows
    "$ccsim" plot "$1" >/dev/null
    "$ccsim" report "$1" >/dev/null
    "$ccsim" report "$1" --json | jq 'del(.folder)'
    cat "$1"/*.svg "$1/report.html"
}

same_after() { # COMMAND...: a filter for each table
    rm -rf saved && cp -r clean saved
    for table in clean/*.csv; do "$@" <"$table" >"saved/${table#clean/}"; done
    shown saved >got
    cmp expected got
}

refused() { # MESSAGE FILE SED
    rm -rf saved && cp -r clean saved
    sed -i "$3" "saved/$2"
    for command in plot report; do
        run -2 "$ccsim" $command saved
        [[ "$output" == "ccsim: saved/$2:"$1 ]]
    done
}

@test "rows and columns in any order" {
    shown clean >expected
    same_after awk 'NR == 1 { print; next } { print | "sort -t, -k8" }'
    same_after awk -F, '{ printf "%s", NR == 1 ? "note" : "\"a, \"\"b\"\"\nc\""; for (i = NF; i > 0; i--) printf ",%s", $i; print "" }'
}

@test "the forms of spreadsheets" {
    shown clean >expected
    same_after sed 's/[^,]*/"&"/g; s/$/\r\n\r/; 1s/^/\xef\xbb\xbf/'
    same_after sed 's/,yes,/,TRUE,/; s/,no,/,FALSE,/; s/,/;/g; 2,$s/\./,/g; 1s/^/sep=;\n/; $s/$/\n;;;/'
    same_after awk -F, -v OFS='\t' '{ $1 = $1; for (i = 4; NR > 1 && i < NF; i++) if ($i ~ /^[0-9.]+$/) $i = sprintf("%.12E", $i) } 1'
}

@test "percentages and thousands" {
    for pair in '12.5%=0.125' '"1,234.5"=1234.5' '"1,234"=1234' '1 234.5=1234.5' 'NA=null'; do
        awk -F, -v OFS=, -v cell="${pair%=*}" 'NR == 1 { for (i = 1; i <= NF; i++) if ($i == "abort_rate") c = i } NR == 2 { $c = cell } 1' \
            clean/summary.csv >edited.csv
        rm -rf saved && cp -r clean saved && cp edited.csv saved/summary.csv
        [ "$("$ccsim" report saved --json | jq '.points[0].abort_rate')" = "${pair#*=}" ]
    done
}

@test "a sign separates thousands only if the file shows it" {
    with_cells() { # DECIMAL_MARK SECOND_ROW THIRD_ROW
        rm -rf saved && cp -r clean saved
        sed "s/,/;/g; 2,\$s/\./$1/g" clean/summary.csv |
            awk -F';' -v OFS=';' -v a="$2" -v b="$3" 'NR == 1 { for (i = 1; i <= NF; i++) if ($i == "throughput_tps") c = i }
                NR == 2 { $c = a } NR == 3 { $c = b } 1' >saved/summary.csv
    }
    for cells in '. 127,500 1.5' ', 127.500 1,5'; do
        read -ra words <<<"$cells"
        with_cells "${words[@]}"
        run -2 "$ccsim" report saved --json
        [[ "$output" == "ccsim: saved/summary.csv:2: "*"thousands separator"* ]]
    done
    for cells in '. 127,500 1,234.5 127500' ', 127.500 1.234,5 127500' ', 127,500 1,5 127.5' '. 127.500 1.5 127.5'; do
        read -ra words <<<"$cells"
        with_cells "${words[@]}"
        [ "$("$ccsim" report saved --json | jq '.points[0].throughput_tps')" = "${words[3]}" ]
    done
}

@test "a table that cannot be read is refused with its line" {
    refused '1: the header lacks the column replications*-o saved' summary.csv '1s/replications/other/'
    refused '1: two columns are named seed*' summary.csv '1s/sim_seconds/seed/'
    refused '3: the row has *' runs.csv '3s/$/,1/'
    refused '3: `#REF!* is not a number*' summary.csv '3s/,0\.2,/,#REF!,/'
    refused '3: `1,200* decimal mark or a thousands separator*' summary.csv '3s/,0\.2,/,"1,200",/; 4s/,0\.2,/,"0,2",/'
    refused '4: the row repeats the point of line 3*' summary.csv 3p
    refused '2: the experiment has no point with *terminals=3*' summary.csv '2s/yes,1,/yes,3,/'
    refused '3: a quote is not closed' summary.csv '3s/^/"/'
}

@test "a changed name of an algorithm gets a note with its line" {
    "$ccsim" plot clean 2>&1 | absent 'has no algorithm'
    sed -i '3s/^occ/OCC/' clean/summary.csv
    for command in plot report; do
        run -0 "$ccsim" $command clean
        [[ $output == *'summary.csv:3: note: the experiment has no algorithm `OCC'* ]]
    done
}

@test "the order of a sweep does not change its curves" {
    for last in 8 16; do
        "$ccsim" run s.ini -j1 -q -o sorted --set "system.terminals=1 2 4 $last"
        "$ccsim" run s.ini -j1 -q -o unsorted --set "system.terminals=2 $last 1 4"
        cmp sorted/f.svg unsorted/f.svg
        cmp <(grep "d='M.*L\|L[0-9]" sorted/m.svg) <(grep "d='M.*L\|L[0-9]" unsorted/m.svg)
    done
    (cd unsorted && gnuplot -d f.gp)
    diff -B <(grep -v 'ccsim checksum' sorted/f.svg) unsorted/f.svg
}

@test "a trace with semicolons" {
    "$ccsim" trace s.ini --only algorithm=2pl --only restart.keeps_slot=yes --only system.terminals=4 -f svg -o traced
    cp traced/timeline.svg expected
    sed -i 's/,/;/g; s/\./,/g' traced/trace.csv
    "$ccsim" plot traced -f svg
    cmp expected traced/timeline.svg
}

@test "a count in the manifest may be saved with a decimal point" {
    "$ccsim" run --workload bank -a 2pl -c 2 -T 1s --runs 4 -q --no-plot -o counted
    "$ccsim" report counted >expected.txt 2>&1
    sed -i -E 's/("runs_finished": 4)/\1.0/' counted/manifest.json
    grep '"runs_finished": 4.0' counted/manifest.json
    "$ccsim" report counted 2>&1 | diff expected.txt -
}
