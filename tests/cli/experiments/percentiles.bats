#!/usr/bin/env bats
# Tables mark the percentiles that rest on too few commits.

load ../common

# simulate DURATION: the type `rare` commits 20 times a second, and `usual` about 200 times.
simulate() {
    cd "$BATS_TEST_TMPDIR" || return 1
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1);' \
        '-- transaction rare' '\sleep 50 ms' 'SELECT id FROM t;' \
        '-- transaction usual' '\sleep 5 ms' 'SELECT id FROM t;' >app.sql
    COLUMNS=200 "$ccsim" run app.sql -a postgres --set clients.rare=1 --set clients.usual=1 --replications 3 --warmup 0 \
        --duration "$1" --no-plot -o out >said
    cat said
}

# marks PATTERN: counts the marked numbers in the matching lines.
marks() { grep "$1" said | grep -o '~[0-9]' | wc -l; }

@test "a type's percentile is judged by its own commits in one run" {
    simulate 2s
    [ "$(marks rare)" = 1 ]
    [ "$(marks .)" = 1 ]
    grep '^~ Too few transactions' said

    "$ccsim" report out --table md --metrics p99,usual.p99,rare.p95,rare.p99 >said
    [ "$(marks .)" = 1 ]
    grep 'Too few transactions' said

    "$ccsim" report out --table csv --metrics rare.p99 >said 2>note
    [ "$(marks .)" = 0 ]
    grep 'too few transactions' note
}

@test "a very short run also has a marked median" {
    simulate 300ms
    [ "$(marks rare)" = 2 ]
    [ "$(marks usual)" = 1 ]
    [ "$(marks .)" = 4 ]
}

@test "enough commits give neither a mark nor a footnote" {
    simulate 6s
    [ "$(grep -c '~' said)" = 0 ]
}

@test "p99.9 is marked only where it is shown" {
    simulate 6s
    "$ccsim" report out --metrics p99,p99.9,usual.p99.9,rare.p99,rare.p99.9 >said
    [ "$(marks .)" = 1 ]
    grep -F 'p99.9 needs 1000 per run' said
}

@test "stored results without a metric say how to compute it" {
    cd "$BATS_TEST_TMPDIR"
    cp -r "$root/tests/release/1.4.0/done" old
    local type
    type=$(mlr --icsv --onidx head -n 1 'then' cut -f type old/types.csv)
    for request in 'report old --metrics p99.9' "report old --metrics $type.p99.9" 'plot old --y p99.9' 'plot old --x p99.9'; do
        read -ra words <<<"$request"
        run -3 "$ccsim" "${words[@]}"
        [[ "$output" == *'has no column response_p999_ms, because an older version wrote it. To compute it: ccsim run'* ]]
    done
}
