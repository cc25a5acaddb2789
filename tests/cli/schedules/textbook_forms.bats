#!/usr/bin/env bats
# Variables outside of tables, short spellings, and the answers that exams ask for.
load ../common

final() { "$ccsim" play - -a none --init K=10 --json | jq -c .final; }

@test "a list computes like a table" {
    printf '%s\n' 'T1: read K' 'T2: read K' 'T1: K := K+5' 'T1: write K' 'T2: K = K*2' 'T2: write K' >list
    [ "$(final <list)" = '{"K":20}' ]
    [ "$(nl -s '. ' list | final)" = '{"K":20}' ]
}

@test "READ(K,t) and WRITE(K,t) use the variable t" {
    printf '%s\n' 'T1 | T2' 'READ(K,t) |' 't := t+100 |' 'WRITE(K,t) |' '| READ(K, s)' '| s := s*2' '| WRITE(K, s)' >table
    [ "$(final <table)" = '{"K":220}' ]
    [ "$(printf '%s\n' 'T1: READ(K,t)' 'T1: WRITE(K,t)' | final)" = '{"K":10}' ]
}

@test "short spellings mean the same as the standard ones" {
    "$ccsim" check 'r1(K) w2(K) w1(K) c1 a2' --brief >expected
    "$ccsim" check 'r1(K); w2(K); w1(K); co1; ab2' --brief | diff - expected
    printf '%s\n' 'T1 | RK | | WK | Commit |' 'T2 | | WK | | | Abort' | "$ccsim" check - --brief | diff - expected
    printf '%s\n' 'T1 | T2' 'RK |' '| WK' 'WK |' 'Commit |' '| Abort' | "$ccsim" check - --brief | diff - expected
}

@test "check names the order of a schedule that is only view-serializable" {
    "$ccsim" check 'r3(k) w1(k) w3(k) w2(k) c1 c2 c3' | grep '^view-serializable.* yes, as T3 T1 T2'
}

@test "written lock steps are not called rigorous" {
    "$ccsim" play 'xl1(k) w1(k) u1(k) xl1(m) w1(m) c1' -a 2pl >out
    grep -q 'locks as written' out
    absent 'rigorous two-phase' out
}

@test "an answer in another script is unclear, and not missing" {
    "$ccsim" exercises --count 3 --seed 1
    printf '%s\n' '1. да' '2. yes' '3. ✓' >answers.txt
    "$ccsim" exercises --mark exercises.html answers.txt | grep '2 unclear'
}
