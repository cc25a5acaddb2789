#!/usr/bin/env bats
# No command replaces a file that ccsim did not write. A history is complete or absent.
# shellcheck disable=SC2016,SC2154,SC2030,SC2031
bats_require_minimum_version 1.5.0
load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    printf '%s\n' '; A question?' '[experiment]' 'algorithm = 2pl' 'replications = 1' 'warmup = 0' 'duration = 100ms' \
        '[system]' 'terminals = 2' '[workload]' 'name = hot_row' '[figure f]' 'x = algorithm' 'y = throughput_tps' >one.ini
}

one() { "$ccsim" run one.ini -j1 -q -o out "$@"; }

keeps() { # FILE COMMAND...
    echo mine >"$1"
    run -2 "${@:2}"
    [[ "$output" == *"$1 exists and is not an earlier output"* ]]
    [ "$(cat "$1")" = mine ]
    rm "$1"
}

@test "a foreign file stops the command" {
    mkdir out
    "$ccsim" run one.ini -q --shard 1/1 -o part
    for file in manifest.json summary.csv runs.csv f.svg; do
        keeps out/$file one
        keeps out/$file "$ccsim" merge part -o out
    done
    for file in trace.csv trace.json timeline.svg waits.png; do keeps out/$file "$ccsim" trace one.ini -o out; done
    keeps h.txt one --history h.txt
    [ -z "$(ls -A out)" ]
    one
    keeps out/f.png "$ccsim" plot out -f png
    keeps out/report.html "$ccsim" report out
    echo '<!doctype html><script type="application/json" id="content">null</script>' >empty.html
    export CCSIM_PAGE=empty.html
    keeps p.html "$ccsim" run one.ini --html p.html
    keeps p.html "$ccsim" play 'r1(x) c1' --html p.html
}

@test "a command replaces its own output, and no file with a similar name" {
    mkdir out
    for file in summary.csv f.svg f.gp report.html; do echo mine >out/$file.tmp; done
    echo '<!doctype html><script type="application/json" id="content">null</script>' >empty.html
    for _ in 1 2; do
        one -f svg,png,pdf --history h.txt
        "$ccsim" report out
        "$ccsim" trace one.ini -o out -f svg,png,pdf
        CCSIM_PAGE=empty.html "$ccsim" run one.ini --html p.html
    done
    [ ! -e out/set-aside ]
    [ "$(cat out/*.tmp | grep -c mine)" -eq 4 ]
}

@test "the tables of series, types and waits are checked before the run" {
    mkdir out
    keeps out/series.csv one --set experiment.series=10ms
    sed 's/hot_row/smallbank/' one.ini >types.ini
    keeps out/types.csv "$ccsim" run types.ini -q -o out
    printf '%s\n' 'CREATE TABLE t (id int);' '-- transaction a' 'SELECT 1;' '-- transaction b' 'SELECT 2;' >app.sql
    keeps out/waits.csv "$ccsim" run app.sql -q -o out
    [ -z "$(ls -A out)" ]
    echo mine | tee out/series.csv >out/types.csv
    one
    [ "$(cat out/series.csv out/types.csv)" = $'mine\nmine' ]
}

@test "a history cannot take a name that the results need" {
    ln -s . here
    for name in out out/summary.csv ./out//runs.csv here/out/f.svg out/../out/f.gp "$PWD/out/manifest.json" out/.runs.part; do
        run -2 one --history "$name"
        [[ "$output" == *"need the name $name"* ]]
        [ ! -e out ]
    done
    one --history out/history.csv
    "$ccsim" check out/history.csv
}

@test "a handwritten history is kept" {
    printf '%s\n' 'ccsim-history 1' 'level SER' 'b 1' 'c 1' | tee before >h.txt
    run -2 one --history h.txt
    cmp before h.txt
}

own_picture() { gnuplot -d -e "set terminal $1; set output '$2'; plot x"; }

@test "the user's own gnuplot picture stops the command, or is set aside among results" {
    mkdir out
    own_picture svg mine.svg && own_picture pngcairo mine.png && own_picture pdfcairo mine.pdf
    for format in svg png pdf; do
        cp mine.$format out/f.$format && cp mine.$format out/timeline.$format
        run -2 one -f $format
        run -2 "$ccsim" trace one.ini -o out -f $format
        cmp mine.$format out/f.$format
        cmp mine.$format out/timeline.$format
        rm out/*
    done
    one
    place=0
    for format in svg png pdf; do
        cp mine.$format out/f.$format
        run -0 "$ccsim" plot out -f $format
        place=$((place + 1))
        [[ "$output" == *"moved to out/set-aside/$place"* ]]
        cmp mine.$format out/set-aside/$place/f.$format
    done
}

@test "an edited picture is set aside when the results change" {
    one
    sed -i 's/Helvetica/Arial/' out/f.svg
    cp out/f.svg before
    one --set system.terminals=3
    cmp before out/set-aside/1/f.svg
}

@test "no command writes through a link to a foreign file" {
    echo mine >mine
    echo '<!doctype html><script type="application/json" id="content">null</script>' >empty.html
    export CCSIM_PAGE=empty.html
    "$ccsim" run one.ini -q --shard 1/1 -o part
    linked() { # NAME COMMAND...
        ln -sf "$PWD/mine" "$1"
        run "${@:2}"
        [[ $status == [02] ]]
        [ "$(cat mine)" = mine ]
        rm -f "$1"
    }
    mkdir out
    for file in manifest.json summary.csv runs.csv f.svg .f.ccsim.csv .runs.part; do
        linked out/$file one
        linked out/$file "$ccsim" merge part -o out
    done
    linked out/f.gp one --no-plot
    linked out/runs-1-of-1.part one --shard 1/1
    for file in trace.csv trace.json waits.svg; do linked out/$file "$ccsim" trace one.ini -o out -f svg; done
    one
    linked out/f.svg "$ccsim" plot out
    linked out/report.html "$ccsim" report out
    linked h.txt one --history h.txt
    linked p.html "$ccsim" run one.ini --html p.html
    linked p.html "$ccsim" play 'r1(x) c1' --html p.html
    linked zipf.ini "$ccsim" copy zipf
}

@test "an edited table is set aside" {
    one
    sed -i '1s/$/,note/; 2s/$/,mine/' out/summary.csv
    run -0 one
    [[ "$output" == *"edited were moved to out/set-aside/1: summary.csv"* ]]
    grep -q mine out/set-aside/1/summary.csv
}

@test "an input is kept under each of its names" {
    cp one.ini before
    ln -s one.ini soft
    ln one.ini hard
    for name in one.ini ./one.ini soft hard; do run -2 one --history $name; done
    cmp before one.ini
    [ -L soft ]
}

@test "an input in the place of an output is kept" {
    echo '<!doctype html><script type="application/json" id="content">null</script>' >empty.html
    mkdir out
    reads() { # CONTENT NAME COMMAND...
        cp "$1" "$2"
        CCSIM_PAGE=empty.html run -2 "$ccsim" "${@:3}"
        [[ "$output" == *"$2 exists"* ]]
        cmp "$1" "$2"
        rm "$2"
    }
    for file in out/summary.csv out/manifest.json out/f.svg; do reads one.ini $file run $file -q -o out; done
    for file in out/trace.csv out/trace.json out/waits.svg; do reads one.ini $file trace $file -o out; done
    reads one.ini p.html run p.html --html p.html
    echo 'r1(x) c1' >schedule
    reads schedule p.html play p.html --html p.html
    one
    run -2 "$ccsim" report out -o out/summary.csv
    ln -s out/summary.csv p.html
    run -2 "$ccsim" report out -o p.html
    "$ccsim" plot out
}

@test "a full disk leaves the previous history" {
    one --no-plot --history h.txt
    cp h.txt before
    limited() { ulimit -f 32 && one --no-plot --history h.txt --set experiment.duration=5s; }
    run -3 limited
    cmp before h.txt
    [ -z "$(find . -name '*.tmp')" ]
}

@test "a history that is cut at any byte is refused" {
    one --no-plot --history h.txt --set experiment.duration=1ms
    "$ccsim" check h.txt
    # The loop has its own shell, because bats traces every command.
    LC_ALL=C bash -c 'IFS= read -rd "" history <h.txt
        for ((bytes = 0; bytes < ${#history}; bytes++)); do
            printf %s "${history:0:bytes}" >cut.txt
            "$0" check - <cut.txt >/dev/null 2>said
            [ $? -eq 2 ] || { echo "$bytes bytes are not refused" && exit 1; }
        done' "$ccsim"
    grep -q 'the history is cut off' said
    grep -vx 'sealed\|eof' h.txt | "$ccsim" check -
}

@test "commands that draw can share a folder" {
    one
    "$ccsim" plot out --size paper
    cp out/f.svg expected
    for _ in 1 2 3; do
        rm out/f.svg
        "$ccsim" plot out -f pdf &
        other=$!
        "$ccsim" plot out --size paper
        wait $other
        cmp expected out/f.svg
        "$ccsim" report out &
        other=$!
        "$ccsim" report out
        wait $other
    done
}

@test "the stored command does not read a config as flags" {
    cp one.ini ./-a.ini
    "$ccsim" run -q --no-plot -o out -- -a.ini
    [ "$(jq -r .command out/manifest.json)" = "ccsim run ./-a.ini -o out" ]
}

@test "table.csv is what --table csv prints, also after a merge" {
    one -a 2pl,occ -c 1,64 --cpus 1,2 --no-plot --table csv >printed
    cmp printed out/table.csv
    grep -q wait_per_commit_ms out/table.csv
    rm -r out
    for shard in 1/2 2/2; do one -a 2pl,occ -c 1,64 --cpus 1,2 --shard $shard; done
    "$ccsim" merge out
    cmp printed out/table.csv
}

@test "--csv takes the name table.csv from the results, and later runs keep that file" {
    one --no-plot
    one --no-plot --csv ./out/table.csv
    cmp out/summary.csv out/table.csv
    cp out/table.csv before
    for seed in 2 3; do one --no-plot --seed $seed; done
    cmp before out/table.csv
    [ ! -e out/set-aside ]

    rm out/table.csv
    one --no-plot
    echo mine >>out/table.csv
    one --no-plot --csv out/table.csv
    grep -q mine out/set-aside/1/table.csv
}
