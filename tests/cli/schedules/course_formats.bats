#!/usr/bin/env bats
# Schedules from courses: tables, LaTeX and the scripts of projects, with the projects' locking rules.

bats_require_minimum_version 1.5.0
load ../common

corpus=$BATS_TEST_DIRNAME/../../fuzz/corpus

@test "a lost update in a table whose time runs across is not serializable" {
    run -1 "$ccsim" check "$corpus/table_time_across.txt" --require ser
    [[ "$output" == *'r1(A) r2(A) w1(A) w2(A)'* ]]
}

@test "LaTeX's aligned holds two schedules" {
    run -0 "$ccsim" check "$corpus/latex_aligned.txt"
    [[ "$(tr -s ' \n' ' ' <<<"$output")" == *'conflict-serializable no'*'conflict-serializable yes'* ]]
}

# holds FILE SUBJECT FACTS: the schedule in FILE gives the facts.
holds() {
    printf '%s\n# expect %s: %s\n' "$(cat "$1")" "$2" "$3" >expect.txt
    "$ccsim" play expect.txt --expect
}

@test "e1 and end(T1) commit, and beginRO begins a reader" {
    holds "$corpus/end_as_e.txt" wait-die 'T2 is aborted; T1 commits'
    holds "$corpus/end_and_beginro.txt" si '4 reads x7=0; T1 commits; T2 commits'
    run -0 "$ccsim" check "$corpus/end_and_beginro.txt" --show-input
    [[ "$output" == *'b1 b2:ro w1(x7,5) r2(x7) c1 c2'* ]]
}

@test "2pl lets a read-only transaction read the snapshot of its begin" {
    echo 'b1 b2:ro w1(m,1) r2(n) w1(n,2) r2(m) c1 c2' >reader.txt
    holds reader.txt 2pl 'T2 is aborted'
    holds reader.txt '2pl read_only=snapshot' '6 reads m=0; T1 commits; T2 commits; serial order T2 T1'
    echo 'b2:ro w1(x,1) c1 r2(x) b3:ro r3(x) c2 c3' >late.txt
    holds late.txt '2pl read_only=snapshot' '4 reads x=0; 6 reads x=1'
    run -2 "$ccsim" play $'site B: x\nr1(x) c1' -a 2pl --set read_only=snapshot
    [[ "$output" == *'several sites'* ]]
}

@test "2pl lets an upgrade queue behind a waiter" {
    echo 'b1 b2 r2(k) w1(k,1) w2(k,2) c2 c1' >upgrade.txt
    holds upgrade.txt 2pl 'T1 commits; T2 commits'
    holds upgrade.txt '2pl upgrade=fifo' '5 is aborted: deadlock; T1 commits'
}

@test "a foreign history gets one line that names its format" {
    for command in check play; do
        run -2 "$ccsim" "$command" - <"$corpus/elle_history.edn"
        [[ "${#lines[@]}" -eq 1 && "$output" == *Elle* ]]
        run -2 "$ccsim" "$command" - <"$corpus/dbcop_history.txt"
        [[ "${#lines[@]}" -eq 1 && "$output" == *dbcop* ]]
    done
}

@test "a table across without titles gets no verdict, and continued lists still do" {
    for gap in $'\t' , ';' '|' '&'; do
        printf 'r1(A)--w1(A)-\n-r2(A)--w2(A)\n' | tr - "$gap" >"$BATS_TEST_TMPDIR/table.txt"
        run "$ccsim" check "$BATS_TEST_TMPDIR/table.txt"
        [ "$status" -eq 2 ]
        [[ $output == *'table.txt:1:1: these lines look like a table without titles'* ]]
    done
    printf 'r1(x)      w1(x)\n  c1\n' | "$ccsim" check --show-input - | grep -Fx 'r1(x) w1(x) c1'
    printf 'r1(x)\t\tw1(x)\n\t\t\tc1\n' | "$ccsim" check --show-input - | grep -Fx 'r1(x) w1(x) c1'
}
