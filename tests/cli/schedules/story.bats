#!/usr/bin/env bats
# ccsim play: events, --step, and the comments of a schedule file.

load ../common

@test "--events shows a sentence and the changed state for each event" {
    "$ccsim" play 'w1(x,+=5) r2(x) c1 c2' --events | sed -n 4,16p >out
    diff - out <<'TEXT'
   1  T1 adds 5 to x: x = 5.
        locks:    x: T1 X
        versions: x: 0, 5 (T1, uncommitted)
   2  T2 wants to read x, but must wait for T1.
        waits:    T2 for T1
        locks:    x: T1 X (queue: T2 S)
   3  T1 commits.
        waits:    none
        locks:    x: T2 S
        versions: x: 5 (T1, committed)
   2  T2 resumes. It reads x. It sees x = 5.
   4  T2 commits.
        locks:    none
TEXT
}

@test "written values, private versions, and the direction of a snapshot read's edge" {
    "$ccsim" play 'w1(x,+=5)' | grep -qF '1 row: x=5'
    "$ccsim" play 'w1(x,+=5) r2(x) c1 c2' -a si-fcw --json >out
    grep -qF '"wrote": [["x", 5]]' out
    grep -qF '{"row": "x", "value": 5, "writer": 1, "state": "private", "from": 0, "until": 2}' out
    grep -qF '"conflicts": [{"from": 2, "to": 1, "kind": "rw", "row": "x"' out
}

@test "a waiter's new blocker is named" {
    "$ccsim" play 'w1(x) w2(y) r3(x,y) c1 c2 c3' --events | grep -qF 'T1 commits. T3 now waits for T2.'
}

@test "a queue of twice the length gives less than five times the output" {
    for n in 75 150; do
        { printf 'w%d(x) ' $(seq "$n"); printf 'c%d ' $(seq "$n"); } >queue.txt
        "$ccsim" play queue.txt --json >"$n.json"
        "$ccsim" play queue.txt --events >"$n.txt"
    done
    grep -qF '"recorded": 449,' 150.json
    [ "$(wc -c <150.json)" -lt $((5 * $(wc -c <75.json))) ]
    [ "$(wc -c <150.txt)" -lt $((5 * $(wc -c <75.txt))) ]
}

@test "--step shows one event for each key, and the rest at the end of input" {
    printf '  q' | "$ccsim" play 'r1(x) r2(x) r3(x)' -a occ,si --step >out
    [ "$(tail -n 1 out)" = '   2  T2 reads x. It sees x = 0.' ]
    "$ccsim" play 'r1(x) r2(x)' --step </dev/null >out
    "$ccsim" play 'r1(x) r2(x)' --events | diff - out
    run "$ccsim" play - --step </dev/null
    [ "$status" -eq 2 ]
    [[ $output == *'reads keys from standard input'* ]]
}

@test "a lesson asks before the run and answers after it, with any line ends" {
    printf '%s\n' '# Why?' '#' '# Situation.' '# algorithms: occ' '# goal: Win.' '# reached: wait' '# predict: What?' '# choice: A' '# answer: B' \
        '# explanation: For this' '# reason.' 'r1(x) c1' '#Expect si :  T1  commits;' >lesson.txt
    "$ccsim" play lesson.txt >out
    [[ $(tr -s '\n' '|' <out) == 'Why?|Situation.|What?|  (1) A|  (2) B|occ: '*'|The answer is (2).|For this reason.|expectations:    1 of 1 hold|' ]]
    { printf '\357\273\277'; sed 's/$/\r/' lesson.txt; } | "$ccsim" play - | diff - out
    [ "$("$ccsim" play lesson.txt --json | wc -l)" -eq 1 ]
}

@test "a wrong expectation is reported, and changes the exit code only with --expect" {
    printf 'w1(x,1) c1\n# expect 2pl victim=oldest: T1 commits; final x=2\n' >wrong.txt
    "$ccsim" play wrong.txt >out 2>err
    grep -qxF "wrong.txt:2: the expectation \`final x=2' does not hold under 2pl; the result is \`final x=1'" err
    run "$ccsim" play wrong.txt --expect
    [ "$status" -eq 1 ]
    for line in 'nosuch: T1 commits' '2pl victim=nobody: T1 commits' '2pl a=b: T1 commits' 'a deadlock' '2pl:' ': x'; do
        printf 'w1(x,1) c1\n# expect %s\n' "$line" >bad.txt
        run "$ccsim" play bad.txt --expect
        [ "$status" -eq 2 ]
        [[ $output == 'bad.txt:2: the expectation was not checked: '* ]]
    done
}
