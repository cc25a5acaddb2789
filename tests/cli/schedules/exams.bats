#!/usr/bin/env bats
# Exam questions as they are printed: lock requests, validations and computed values in `play`.

load ../common

# answers FILTER WANTED ARGUMENT...: whether the filter of jq gives that text for the play.
answers() { diff <(echo "$2") <("$ccsim" play --json "${@:3}" | jq -c "$1"); }

refused() {
    run "$ccsim" play "${@:2}"
    [ "$status" -eq 2 ]
    [[ $output == *"$1"* ]]
}

table() { printf '%s\n' 'T1 | T2' "$@" >table.txt; }

@test "each course question gets the answer that its file states" {
    python3 "$root/tests/schedules/exams/check.py" "$ccsim" "$root"/tests/schedules/exams/*.txt
}

@test "a schedule of lock steps ends with its waits and locks" {
    "$ccsim" play 'X2(A) X1(B) S2(B) S1(A) S1(C)' >out
    grep -q '^step  T1  *T2$' out
    grep -qF "add --set 'detect=after(1s)'" out
    "$ccsim" play 'X2(A) X1(B) S2(B) S1(A) S1(C)' --set 'detect=after(1s)' >out
    grep -qF 'S1(C) -> put off' out
    grep -q '^waits: *T2 for T1$' out
    grep -q '^locks: *A: T2 X (queue: T1 S)$' out
    absent 'detect=\|serializable' out
    "$ccsim" play 'X2(A) X1(A)' -a wait-die | grep -qF 'ts T1=1 T2=2'
}

@test "upgrades join modes, and each unlock releases what it names" {
    modes='[.steps[].locks | map(.mode) | add]'
    answers "$modes" '["S","SIX","X","S",null]' --locks 'S1(A) IX1(A) X1(A) downgrade1(A) U1(A)'
    answers "$modes" '["S","X","S",null]' --locks 'rl1(A) wl1(A) wu1(A) ru1(A)'
    answers "$modes" '["S","X","X",null]' --locks 'rl1(A) wl1(A) ru1(A) wu1(A)'
    answers '[.events[].result]' '["no effect","granted","committed","skipped"]' 'u1(A) xl1(A) c1 u1(A)'
}

@test "an upgrade that blocks a waiter obeys the rule of ages" {
    requests='IX1(A) IS3(A) S2(A) IX3(A)'
    answers .ends '[[3,"abort"]]' "ts T1=1 T2=2 T3=3 $requests" -a wound-wait
    answers .ends '[[2,"abort"]]' "ts T1=3 T2=2 T3=1 $requests" -a wait-die
}

@test "a request names the transactions that it wounds" {
    "$ccsim" play 'ts T1=1 T2=2 T3=3 S1(A) S3(A) X2(A)' -a wound-wait | grep -qF 'X2(A) -> wounds T3, and waits for T1'
    answers '.events[2].sentence' '"T1 wants to write x. It wounds T2."' 'b1 r2(x) w1(x)' -a wound-wait
}

@test "beside lock steps, reads take no locks, and the verdict counts all steps" {
    "$ccsim" play 'X1(Row 1) w1(Row 1) r2(Row 1) c2 a1' >out
    grep -qF 'T2 read Row 1 (r2(Row 1), step 3)' out
}

@test "without control, a read sees the write that has replaced its own" {
    answers '.steps[4].rows' '[["A",2]]' 'X1(A) w1(A,1) U1(A) w2(A,2) r1(A)'
    table 'A := 1; W(A) |' '| A := 2; W(A); commit' 'R(A); print(A) |'
    answers .printed '[[1,2]]' table.txt -a none
}

@test "an algorithm refuses the steps that it does not take" {
    refused 'Choose one of 2pl, no-wait, wait-die, wound-wait' 'X1(A)' -a postgres
    refused 'v1 is a validation step' 'r1(x) v1'
    refused 'only at one site' $'site B: A\nX1(A) c1'
    refused 'b1:rc has a flag' 'b1:rc X1(A)'
    "$ccsim" check --json 'r1(x) v1 w2(x) r1(x)' | jq -e '.conflict_serializable == false'
}

@test "the last write after a validation commits, unless a commit follows" {
    answers '[.events[].ends]' '[null,null,null,"commit"]' 'R1(A) V1 W1(A) W1(B)' -a occ
    answers '[.steps[3].rows, .final]' '[[["A",0]],{"A":101,"B":101}]' 'R1(A) V1 W1(A,B) R2(A) C1' -a occ
    "$ccsim" play 'R1(A) R2(B) V1 V2 W1(B) W2(C)' -a occ-parallel | grep -qF 'why: T2 read B, which T1 writes'
}

@test "formulas are exact, and each transaction has its own variables" {
    table 'R(A) |' 't := A / 3 |' '| R(A)' '| t := -(A - 2 - 1) * 0.1' '| print(t / 2)' 'A := 1 + t × 6 |' 'W(A) |' 'print(A) |'
    answers '[.final.A, .printed]' '[17,[[2,-0.25],[1,17]]]' table.txt -a none --init A=8
    "$ccsim" play table.txt -a none --init A=8 | grep -qF 'In T2, print(t / 2) shows -0.25.'
    table 'R(A) |' 'W(A) |' '| R(A)'
    answers .final.A 101 table.txt
}

@test "a print waits for its read, and an aborted transaction prints nothing" {
    table 'A := 5 |' 'W(A) |' '| R(A)' '| print(A + 1)' 'print(A) |' 'commit |' '| commit'
    answers .printed '[[1,5],[2,6]]' table.txt
    answers .printed '[[1,5]]' table.txt -a no-wait
    table 'R(B) |' '| R(A)' 'W(A) |' '| print(A)'
    answers .printed '[]' table.txt -a wound-wait
}

noted() { "$ccsim" play --json "${@:2}" | jq -r '.caveats[] | select(.kind == "unspecified_value").message' | grep -F "$1"; }

@test "a value that no row can hold gets a note" {
    table 'R(A) |' 'A := 10 / A |' 'W(A) |' '| R(B)'
    noted 'the value of w1(A) is 10/3' table.txt --init A=3
    noted 'divides by zero' table.txt
    answers .verdict.serializable true table.txt
    table 'R(A) |' 'A := A * A |' 'W(A) |' '| R(B)'
    noted 'at most 10^12' table.txt --init A=10000000
    noted 'has too many digits' table.txt --init A=100000000000
    table 'R(A) |' 'print(1 / A) |' '| R(B)'
    noted 'prints nothing' table.txt
}

@test "explore computes the values of each order" {
    table 'R(A) |' 'A := A + 1 |' 'W(A) |' '| R(A)' '| A := A + 20' '| W(A)'
    run "$ccsim" explore table.txt -a none --json
    [[ $output == *'w2(A,20)'* && $output == *'21'* ]]
}

@test "timestamps are read as a question states them, and other text gets advice" {
    for line in 'Timestamps: T1=15, T2=5' 'TS(T1)=15 and TS(T2)=5.' 'Timestamps: TS(T1) = 15, and TS(T2) = 5'; do
        printf '%s\n' "$line" 'X1(A) X2(A)' >question.txt
        answers .ends '[[1,"abort"]]' question.txt -a wound-wait
    done
    printf '%s\n' 'Time | T1 (TS=15) | T2 (TS=5)' '1 | X(A) |' >question.txt
    refused 'Give timestamps their own line' question.txt
    printf '%s\n' 'X1(A) X2(A)' 'Which transactions abort?' >question.txt
    refused 'Put # before' question.txt
}

@test "a step that wounds its only blocker counts as no wait" {
    "$ccsim" play 'w1(x) w2(y) w2(x) w1(y) c1 c2' -a wound-wait,wait-die | grep -E '^wound-wait .*\(wounded\) +1 '
}
