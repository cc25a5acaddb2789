#!/usr/bin/env bats
# Prices of one client predict the curves of real servers: docs/reference/accuracy.md.

load ../common

predict() { "$BATS_TEST_DIRNAME/../../curves/predict.sh" "$BATS_TEST_TMPDIR/out" "$1" >"$BATS_TEST_TMPDIR/points.csv"; }

# fits METRIC PERCENT: at least this share of the 113 points fits.
fits() {
    mlr --c2p filter "\$$1_fits == 0" "$BATS_TEST_TMPDIR/points.csv"
    read -r fitting points < <(mlr --icsv --onidx stats1 -a sum,count -f "$1_fits" "$BATS_TEST_TMPDIR/points.csv")
    [ "$points" -eq 113 ] && [ $((100 * fitting)) -ge $(($2 * points)) ]
}

@test "throughput is within 10% at 95% of the measured points" {
    predict 2
    fits tps 95
}

@test "the range of 20 runs contains a measured p95 and fairness at 80% of the points" {
    [ -n "${CCSIM_LONG:-}" ] || skip "make check-long"
    predict 20
    fits tps 95
    fits p95 80
    fits jain 80
}

@test "with a slow log, 130 of 138 points of common patterns are within 25%" {
    patterns=$root/tests/curves/patterns
    "$patterns/score.py" "$ccsim" "$patterns" | tee score
    read -r near _ points _ _ _ far _ < <(tail -n 1 score)
    ((points == 138 && near >= 130 && far <= 1))
}

# right FOLDER PATTERN: prints the number of points of applications without a miss.
right() {
    "$root/tests/curves/applications/score.py" "$ccsim" "$root/tests/curves/$1" "$2" >score
    cat score >&2
    awk '/points right/ { sum += $3 } END { print sum }' score
}

@test "at PostgreSQL's SERIALIZABLE, 14 of 19 applications are right, and 5 of 6 held-out ones" {
    [ "$(right applications 'postgres ser')" -ge 14 ]
    [ "$(right applications/held_out 'postgres ser')" -ge 5 ]
}

@test "all 17 applications are right at PostgreSQL's lower levels, and 31 of 34 on MySQL" {
    [ "$(right applications 'postgres r[cr]')" -eq 17 ]
    [ "$(right applications mysql)" -ge 31 ]
}

@test "the aborts of nine growing indexes are within 5 points" {
    "$root/tests/curves/pages/score.sh" "$ccsim" "$root/tests/curves/pages/loads" | tee score
    grep -q '^9 of 9 ' score
}

@test "58 of 60 queries of ORMs read at most ten times the server's rows, and the others have a note" {
    "$root/tests/curves/queries/score.py" "$ccsim" | tee score
    read -r right _ all _ silent _ _ _ _ needless _ < <(tail -n 1 score)
    ((all == 60 && right >= 58 && silent == 0 && needless <= 4))
}

@test "ccsim gives all 46 right answers about measured queues" {
    queues=$root/tests/curves/queues
    "$queues/score.py" "$ccsim" "$queues" | tee score
    grep -x '46 of 46 right' score
}

@test "ccsim gives all 42 right answers about held-out queues" {
    only_long
    queues=$root/tests/curves/queues
    "$queues/score.py" "$ccsim" "$queues/held_out" | tee score
    grep -x '42 of 42 right' score
}
