#!/usr/bin/env bats
# --format, --size and --no-title, and `ccsim plot` on the folder of a trace.

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    printf '%s\n' '[experiment]' 'title = A "hot" Heading' 'algorithm = 2pl' 'warmup = 0' 'duration = 200ms' \
        '[workload]' 'name = hot_row' 'rows = 100' '[sweep]' 'system.terminals = 1 2' 'system.cpus = 1 2' \
        '[figure f]' 'x = system.terminals' 'y = throughput_tps' >small.ini
}

small() { "$ccsim" run small.ini -o out --quiet "$@"; }
trace() { "$ccsim" trace small.ini --only system.terminals=2 --only system.cpus=1 "$@"; }
png_size() { od -An -j16 -N8 -tu4 --endian=big "$1" | xargs; }

@test "run draws each format at the given size, and the manifest lists the files" {
    small --format 'SVG, png,pdf' --size 700X500
    [ "$(png_size out/f.png)" = '700 500' ]
    grep -q 'width="700" height="500"' out/f.svg
    [ "$(grep -cE '"f\.(svg|png|pdf)"' out/manifest.json)" -eq 3 ]
    grep -qF -- '--format svg,png,pdf --size 700x500' out/manifest.json
}

@test "a paper's figure is as wide as a column" {
    command -v pdfinfo || skip 'needs pdfinfo'
    small --format pdf --size paper
    pdfinfo out/f.pdf | grep '240 x 192 pts'
}

@test "wrong sizes and formats are refused before anything runs" {
    for flag in --size={papr,,800,800x,12x8,-800x600,9999x600,nanxnan,8x6ft,8p×x} --format={svg\,gif,\,}; do
        run small "$flag"
        [ "$status" -eq 2 ]
        [[ "$output" == *"${flag%%=*}: "* ]]
        [ ! -e out ]
    done
}

@test "a figure without a title still says what was run" {
    small --no-title --set workload.rows=50 --seed 7 --only system.cpus=2
    absent Heading out/f.svg
    grep -q '>Changed: rows=50; seed=7. Only: CPUs=2<' out/f.svg
    "$ccsim" plot out
    grep -q Heading out/f.svg
}

@test "plot draws what trace draws, also beside an experiment" {
    trace -o expected --format svg --size paper --no-title
    small --no-plot
    trace -o out --no-plot
    grep -qF 'A &#34;hot&#34; Heading' out/waits.dot
    "$ccsim" plot out --format svg --size paper --no-title
    cmp expected/timeline.svg out/timeline.svg
    cmp expected/waits.svg out/waits.svg
    [ -s out/f.svg ]
    absent Heading out/*.svg
}

@test "a damaged trace.json is reported, and without it plot runs the stored scripts" {
    trace -o out --no-plot
    echo '{}' >out/trace.json
    run "$ccsim" plot out
    [ "$status" -eq 3 ]
    [[ "$output" == *"out/trace.json: "* ]]
    rm out/trace.json
    run "$ccsim" plot out --size slide
    [ "$status" -eq 3 ]
    "$ccsim" plot out --format svg
    grep -q Heading out/timeline.svg
}

@test "the winners of a map differ in colour, also with more groups than colours" {
    printf '%s\n' '[experiment]' 'warmup = 0' 'duration = 1s' '[system]' 'cpus = 8' '[workload]' 'name = ycsb' '[sweep]' \
        'algorithm = 2pl 2pl-strict mgl wait-die wound-wait no-wait occ mvcc-rc' 'system.terminals = 1 8' \
        'workload.rows = 50 100' 'workload.read_fraction = 90%' \
        '[figure f]' 'kind = map' 'x = system.terminals' 'y = workload.rows' 'group = algorithm' >small.ini
    small
    grep -q ',1,"Locking (2pl)"' out/f.gp
    grep -q ',8,"Read committed (mvcc-rc)"' out/f.gp
    [ "$(grep -o "fillcolor rgb '[^']*'" out/f.gp | sort -u | wc -l)" -eq 2 ]
}

@test "a map shows shares as percentages" {
    printf '%s\n' '[experiment]' 'warmup = 0' 'duration = 200ms' '[workload]' 'name = ycsb' 'rows = 100' '[sweep]' \
        'algorithm = 2pl occ' 'system.terminals = 1 2' 'workload.read_fraction = 25% 50%' \
        '[figure f]' 'kind = map' 'x = system.terminals' 'y = workload.read_fraction' 'group = algorithm' >small.ini
    small --size paper
    grep -q '>25%<' out/f.svg
}
