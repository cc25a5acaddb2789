#!/usr/bin/env bats
# ccsim play: verdicts follow the versions that were read, caveats are printed, and tables fit the terminal.

load ../common

setup() {
    unset COLUMNS
    cd "$BATS_TEST_TMPDIR" || return 1
}

@test "a subquery that read an old version loses an update" {
    "$ccsim" play 'w1(x,@x+1) w2(x,@x+1) c1 c2' --init x=0 -a mvcc-rc >out
    grep -qx 'final state:     x=1' out
    grep -qx 'serializable:    no: T1 -> T2 -> T1' out
    grep -q 'lost update (P4, G-single)' out
    "$ccsim" play 'w1(x,+=1) w2(x,+=1) c1 c2' -a mvcc-rc | grep -qx 'serializable:    yes, as T1 T2'
}

@test "counting with SKIP LOCKED oversells and is not called serializable" {
    printf '%s\n' 'init a=0 b=0' 'pred S: v=1' 'u1(a) u2(b) u1(S):skip u2(S):skip w1(a,1) w2(b,1) c1 c2' \
        'u1(a) u2(b) q1(S) q2(S) w1(a,1) w2(b,1) c1 c2' >sale.txt
    "$ccsim" play sale.txt -a mvcc-rc >out
    [ "$(grep -cx 'final state:     a=1 b=1' out)" -eq 2 ]
    [ "$(grep -cx 'serializable:    no: T1 -> T2 -> T1' out)" -eq 2 ]
    [ "$("$ccsim" check sale.txt --json | grep -c '"conflict_serializable": *false')" -eq 2 ]
    "$ccsim" play sale.txt -a 2pl >out
    grep -qx 'serializable:    not judged' out
    grep -q '^note: *u1(S):skip skipped locked rows' out
}

@test "rows that were left out make the verdict null in JSON" {
    "$ccsim" play 'u1(x) u2(x):skip c1 c2' --json | grep -q '"conflict_serializable": null.*"skipped_rows", "transaction": 2'
    "$ccsim" play 'q1(P):1 c1' -i x=0,y=1 -p 'P: v=1' --json | grep -q '"conflict_serializable": null.*"limited_scan"'
    "$ccsim" play 'p1(s) r1(x) f1(s) c1' -a mvcc-rc --json | grep -q '"conflict_serializable": null.*"undone_reads"'
    "$ccsim" play 'u1(x) u2(x):skip c1 a2' --json | grep -q '"conflict_serializable": true.*"caveats": \[\]'
}

@test "assumed commits and unfinished transactions are named" {
    "$ccsim" play 'r1(x) w2(x)' | grep -qx 'serializable:    assuming that the commits come last: yes, as T1 T2'
    "$ccsim" play 'w1(x) w2(x) w3(x) c1 c3' >out
    grep -q '^serializable:    assuming that the 2 unfinished transactions never commit' out
    grep -q 'T2 never ended: add c2 or a2' out
    grep -q 'T3 never ended: it waits for T2$' out
}

@test "a committed read of a value that was rolled back is not called serializable" {
    "$ccsim" play 'w1(x) r2(x) a1 c2' -a none | grep -q '^serializable:    no: .*(G1a)'
}

@test "the table grows in proportion to the number of transactions" {
    for count in 150 300; do
        seq -s ' ' -f 'w%g(x)' "$count" | "$ccsim" play - >out
        [ "$(wc -c <out)" -lt $((count * 250)) ]
    done
    grep -q '^ 150  T150  w150(x) -> waits for T1, .* T8 and 141 more$' out
}

# A narrow terminal splits the table of R-TS and W-TS, and each part repeats the steps.
steps_in() { sed '/^step  *R-TS/,/^$/d' "$1" | grep -o '[^ ]*([^ ]*)' | sort; }

@test "tables fit the terminal and lose no outcome" {
    for schedule in 'r1(x) r2(y) r3(z) w1(y) w2(z) w3(x)' "$(seq -s ' ' -f 'w%g(x)' 9)"; do
        "$ccsim" play "$schedule" -a all --locks >wide
        for width in 40 80; do
            COLUMNS=$width "$ccsim" play "$schedule" -a all --locks >out
            [ "$(wc -L <out)" -le "$width" ]
            diff <(steps_in wide) <(steps_in out)
        done
    done
}
