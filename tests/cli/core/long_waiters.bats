#!/usr/bin/env bats
# MySQL's order of grants favours a waiter after many later waits. MySQL 8.4 gives the same values.
# shellcheck disable=SC2154
bats_require_minimum_version 1.5.0
load ../common

add='UPDATE t SET v = v + 1 WHERE id ='
append() { echo "T$1: UPDATE t SET v = 10 * v + $1 WHERE id = 1"; }

# writers ALGORITHM COUNT EARLY LATE: prints the order in which the sessions write row 1, which T1 holds at first.
# COUNT unrelated waits lie between the statements EARLY and LATE.
writers() {
    {
        echo 'CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0), (2, 0), (3, 0), (4, 0);'
        printf '%s;\n' 'T1: BEGIN' "$(append 1)" "$3"
        for ((i = 0; i < $2; i++)); do
            printf '%s;\n' 'T8: BEGIN' T{8,9}": $add 4" 'T8: COMMIT'
        done
        printf '%s;\n' "$4" T{1,2,3}': COMMIT' "T1: SELECT concat('writers ', v) FROM t WHERE id = 1"
    } | sed 's/; T/;\nT/g' >t.sql
    "$ccsim" play t.sql -a "$1" | grep -oE 'writers [0-9]+' | head -1
}

@test "a long waiter precedes a waiter that blocks another transaction" {
    heavy="T3: BEGIN; T3: $add 2; T4: $add 2; $(append 3)"
    [ "$(writers mysql 3 "$(append 2)" "$heavy")" = 'writers 132' ]
    [ "$(writers mysql 4 "$(append 2)" "$heavy")" = 'writers 123' ]
    [ "$(writers mariadb 0 "$(append 2)" "$heavy")" = 'writers 123' ]
}

@test "a long waiter helps the transaction that it waits for" {
    early="T3: BEGIN; T3: $add 2; T4: $add 2"
    late="T2: BEGIN; T2: $add 3; T5: $add 3; $(append 2); $(append 3)"
    [ "$(writers mysql 4 "$early" "$late")" = 'writers 123' ]
    [ "$(writers mysql 5 "$early" "$late")" = 'writers 132' ]
    [ "$(writers mariadb 5 "$early" "$late")" = 'writers 123' ]
}

@test "in a schedule, a long waiter goes first" {
    waits=$(for t in 5 6 7 8; do printf 'w%s(z) w1%s(z) c%s c1%s ' $t $t $t $t; done)
    run -0 "$ccsim" play -a mysql "w1(x) w2(x) $waits w3(y) w4(y) w3(x) c1 c2 c3 c4"
    [[ $output == *'final state:'*' x=302 '* ]]
    run -0 "$ccsim" play -a mysql 'w1(x) w2(x) w3(y) w4(y) w3(x) c1 c2 c3 c4'
    [[ $output == *'final state:'*' x=201 '* ]]
}
