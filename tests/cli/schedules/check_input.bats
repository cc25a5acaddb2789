#!/usr/bin/env bats
# Schedules and histories as people type and save them, and what `ccsim check` says about an incomplete judgement.

load ../common

# gives CODE WORDS ARGUMENT...: ccsim exits with CODE and prints WORDS, however the lines are wrapped.
gives() {
    local code=0
    "$ccsim" "${@:3}" >out 2>&1 || code=$?
    cat out
    [ "$code" -eq "$1" ]
    tr -s ' \n' ' ' <out | grep -qF -- "$2"
}

@test "textbook exercises get the textbook's answers" {
    gives 1 'conflict-serializable no, cycle T1 -> T2 -> T1' check --require ser 'w1(X) w2(X) w2(Y) w1(Y)'
    gives 0 'no, cycle T1 -> T2 -> T1' check 'r1(A) r2(A) r1(B) r2(B) r3(B) w1(A) w2(B)'
    gives 0 'warning: the predicate A matches no row' check 'q1(A) q2(A) q1(B) q2(B) q3(B) w1(A) w2(B)'
    gives 0 'cascadeless, strict' check 'r1(X); r2(Z); r1(Z); r3(X); r3(Y); w1(X); c1; w3(Y); c3; r2(Y); w2(Z); w2(Y); c2;'
}

@test "check and play read the same forms and show how" {
    printf 'T1\tT2\nR(Bal)\n\tW(Bal,5)\n\tCommit\nCommit\n' >table.txt
    for command in check play; do
        gives 0 '# rows: Bal r1(Bal) w2(Bal,5) c2 c1' $command --show-input table.txt
        diff <("$ccsim" $command table.txt) <("$ccsim" $command 'r1(Bal) w2(Bal,5) c2 c1')
        gives 2 'Put the schedule in single quotes' $command 'r1(x) w1(x,+1) c1'
        gives 0 '"warnings": ["line 1: u1(x) was read as' $command --json 'r1(x) u1(x) c1'
    done
    gives 0 'Bal=5' play table.txt
}

@test "one step on each line is one schedule" {
    printf '%s\n' 'r1(x)' 'r2(x)' 'w1(x)' 'w2(x)' c1 c2 >steps.txt
    gives 1 'lost update' check --require ser steps.txt
    printf 'r1(x) r2(x)\nw1(x) w2(x) c1 c2\n' >split.txt
    gives 0 'split.txt:2:1: warning: the lines were judged separately' check split.txt
}

@test "files give the same answer however they were saved" {
    printf 'init x=1\nr1(x) w2(x) c1 c2\n' >schedule
    printf '%s\n' 'ccsim-history 1' 'level SER' 'b 1' 's 1 1' 'r 1 1 0 7 0 0' 'c 1' >recorded
    for file in schedule recorded; do
        "$ccsim" check $file >wanted
        { printf '\xef\xbb\xbf' && cat $file; } | "$ccsim" check - | diff wanted -
        { printf '\n# %05000d\n' 0 && cat $file; } | "$ccsim" check - | diff wanted -
        sed 's/$/ \t\r/' $file | "$ccsim" check - | diff wanted -
        sed 's/$/ # remark/' $file | "$ccsim" check - | diff wanted -
        tr '\n' '\r' <$file | "$ccsim" check - | diff wanted -
        iconv -t UTF-16 $file >wide
        gives 2 'UTF-16' check wide
    done
}

@test "skipped rows are not judged, and fail a required level" {
    steps='u1(x) u2(x):skip c1 c2'
    gives 0 'conflict-serializable not judged' check "$steps"
    gives 1 'SERIALIZABLE is required, but was not judged' check --all --require ser "$steps"
    gives 0 'u2(x):skip skipped locked rows' check --require rc "$steps"
    gives 0 '"conflict_serializable": null' check --json "$steps"
    gives 1 '"levels_not_judged": ["rr", "si", "ser"], "required": "si", "satisfied": false' \
        check --json --require si "$steps"
}

@test "a yes names its assumption" {
    gives 0 'recoverable yes assuming that the commits come last' check --all --require ser 'w1(x) r2(x)'
    gives 0 'serializable yes assuming that T2 never commits' check --all 'r1(x) r2(x) w1(x) w2(x) c1'
    gives 0 'Note: T2 never ended' check 'r1(x) r2(x) c1'
    gives 0 '"caveats": [{"kind": "unfinished"' check --json 'r1(x) r2(x) c1'
}

@test "a recorded history says what was left out" {
    printf '%s\n' '[experiment]' 'algorithm = 2pl' 'replications = 1' 'warmup = 0' 'duration = 200ms' 'certify = yes' \
        '[system]' 'terminals = 8' '[workload]' 'name = job_queue' 'claim = skip_locked' >queue.ini
    "$ccsim" run queue.ini -q --no-plot --history queue.txt
    grep -q '^j ' queue.txt
    gives 0 'SER not judged' check queue.txt
    gives 1 '"holds":null' check queue.txt --json --require ser
    gives 0 'assuming that no unfinished transaction commits' check queue.txt --require rc
    printf '%s\n' 'ccsim-history 1' 'level SER' 'b 1' 's 1 1' 'p 1 1 0 7 0 0' 'q 1 1 0 0 9 v = 0 1' 'c 1' >scan.txt
    gives 0 'SER holds' check --require ser scan.txt
    grep -v '^q' scan.txt >limited.txt
    gives 1 'SER not judged' check --require ser limited.txt
}

@test "the report and its warnings fit 80 columns" {
    for steps in 'r1(x) c1' 'r1(x) r2(y) w1(y) w2(x) d3(P)' 'u1(x) u2(x):skip w3(y) a3 r4(x) c1 c2'; do
        COLUMNS=80 "$ccsim" check --all "$steps" >out 2>&1
        [ "$(wc -L <out)" -le 80 ]
    done
}

@test "values after an equals sign are written" {
    gives 0 'r1(x) w1(x,10) c1' check --show-input 'r1[x=50]w1[x=10]c1'
    gives 0 'final state: x=10' play 'r1[x=50]w1[x=10]c1'
}

@test "the JSON of play gives the same answer as the text" {
    gives 0 'serializable: no' play -a none 'w1(x) r2(x) a1 c2'
    "$ccsim" play -a none --json 'w1(x) r2(x) a1 c2' | grep -E '"serializable": ?false'
    "$ccsim" play -a none --json 'w1(x) r2(x) c1 c2' | grep -E '"serializable": ?true'
}

@test "rows can be named in any writing system" {
    for name in 座位 আসন सीट مقعد siège; do
        gives 1 "w2($name)" check --require ser "r1($name) → w2($name) → w1($name) c1 c2"
        gives 0 "$name=6" play --init "$name=5" "r1($name) w1($name,\$$name+1) c1"
    done
    gives 2 "schedule:1:" check $'r1(\xe5\xba) c1'
}
