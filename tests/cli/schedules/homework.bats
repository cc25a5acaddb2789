#!/usr/bin/env bats
# What homework asks for: lock steps, serial orders and --brief in `check`; timestamps and validation in `play`.

load ../common

setup() { cd "$BATS_TEST_TMPDIR" || return 1; }

# has TEXT: whether `out` contains the text, with any blanks and line breaks between its words.
has() { tr -s ' \n' ' ' <out | grep -qF -- "$1" || { cat out && false; }; }

refused() {
    local wanted=$1 code=0
    shift
    "$ccsim" "$@" >out 2>&1 || code=$?
    [ "$code" -eq 2 ]
    has "$wanted"
}

@test "lock steps: the offending step is named, and all steps are counted" {
    schedule='sl1(A) r1(A) u1(A) xl2(A) w2(A) xl2(B) w2(B) c2 sl1(B) r1(B) c1'
    "$ccsim" check --all "$schedule" >out
    has "$schedule"
    has 'legal yes'
    has 'two-phase no T1 locks B (sl1(B), step 9) after it has released a lock (u1(A), step 3)'
    has 'T2 wrote it (w2(A), step 5)'
    "$ccsim" check --json "$schedule" >out
    [ "$(jq -c '.locking | [.legal.holds, .two_phase.step, .not_two_phase]' out)" = '[true,9,[1]]' ]
    "$ccsim" check 'T1: lock-X(A) T2: lock-S(A) read(A)' >out
    has 'T2 locks A (lock-S2(A), step 2) while T1 holds an exclusive lock on it (lock-X1(A), step 1)'
}

@test "u1(x) unlocks only beside lock steps, and explore refuses them" {
    "$ccsim" check --json 'u1(x) w2(x) c2 w1(x) c1' >out
    [ "$(jq -c '[.locking, .conflict_serializable]' out)" = '[null,false]' ]
    "$ccsim" check --show-input 'l1(x) w1(x) u1(x)' >out
    has '# u1(x) unlocks'
    refused 'xl1(x) is a lock step' play 'xl1(x) w1(x) c1' -a si
    refused 'neither lock steps' explore 'xl1(x) w1(x) c1'
    refused 'lock steps lock only rows' check 'xl1(x) q1(P)'
    refused 'For LOCK TABLE, declare the table' check 'l1(a,X)'
}

@test "without reads and writes, the locks give the conflicts" {
    "$ccsim" check --brief 'l1(A) u1(A) l2(A) l2(B) u2(A) u2(B) l1(B) u1(B)' >out 2>err
    has 'no, cycle T1 -> T2 -> T1'
    grep -q 'no reads or writes' err
}

@test "--brief has three lines" {
    "$ccsim" check --brief 'sl1(x) r1(x) xl1(y) u1(x) w1(y) c1 sl2(y) r2(y) c2' >out
    diff - out <<'END'
conflict-serializable: yes, as T1 T2
rollbacks:             recoverable, cascadeless, strict, rigorous
locking:               legal, two-phase, strict 2PL, not rigorous 2PL (u1(x), step 4)
END
    "$ccsim" check --brief 'r1(x) r2(x) w1(x) w2(x) c1 c2' >out
    diff - out <<'END'
conflict-serializable: no, cycle T1 -> T2 -> T1
rollbacks:             recoverable, cascadeless, not strict
anomalies:             lost update (P4, G-single)
END
    refused 'use --brief without --json' check --brief --json c1
}

@test "all serial orders, up to 24" {
    "$ccsim" check --all 'w1(x) r2(y) r3(x)' >out
    has 'serial orders: 3 T1 T2 T3 T1 T3 T2 T2 T1 T3'
    "$ccsim" check --json 'r1(x) r2(x) r3(x) r4(x) r5(x)' >out
    [ "$(jq -c '[(.equivalent_orders | length), .more_orders]' out)" = '[24,true]' ]
}

@test "timestamp ordering with Thomas's rule" {
    "$ccsim" play 'ts T1=420 T2=400 T3=410; r1(B) r2(A) r3(C) w1(B) w1(A) w2(C) w3(A)' -a to-thomas >out
    has 'The write comes too late: TS(T2)=400 < R-TS(C)=410.'
    has 'T2 is older than T3'
    has "Thomas's write rule skips the write of A, because TS(T3)=410 < W-TS(A)=420."
    has 'A B C step R-TS W-TS R-TS W-TS R-TS W-TS 1 r1(B) 0 0 420 0 0 0'
    has '7 w3(A) 400 420 420 420 410 0'
}

@test "multiversion timestamp ordering, and a restart" {
    printf '%s\r\n' 'TS(T1) = 10, TS(T2) = 30' 'TS(T3) = 20' 'w1(A) c1 r2(A) w2(A) r3(A) w3(A) b3 c2 c3' >in.txt
    "$ccsim" play in.txt -a mvto --json >out
    [ "$(jq -r '.events[5].remarks[]' out)" = 'The write comes too late: TS(T3)=20 < R-TS(A@10)=30.' ]
    jq -r '.events[6].state[]' out >state
    grep -Fx 'TS(T1)=10, TS(T3)=20, TS(T2)=30, TS(T3)=31 (restart)' state
    grep -Fx 'A@30: R-TS=30, W-TS=30' state
}

@test "timestamps follow the first steps unless they are given" {
    "$ccsim" play 'r2(A) w1(A) c1 c2' -a to >out
    has 'TS(T2)=1, TS(T1)=2. T2 is older than T1, because it begins first.'
    "$ccsim" play 'ts T1=1 T2=2 r2(A) w1(A) c1 c2' -a to --events >out
    has 'TS(T1)=1 < R-TS(A)=2'
    "$ccsim" play 'ts T1=9 T2=5 w1(x) w2(x) c1 c2' -a wait-die >out
    has 'waits for T1'
    "$ccsim" play 'ts T1=9 T2=5 w1(x) w2(x) c1 c2' -a wound-wait >out
    has 'T1 abort, T2 commit'
    "$ccsim" play 'ts T1=9 r1(x)' -a si >out
    has 'si ignores the given timestamps'
}

@test "a wait for an added commit comes with the way to the textbook's answer" {
    steps='ts T1=150 T2=200 T3=175 r1(A) w1(A) r2(A) w2(A) r3(A)'
    "$ccsim" play "$steps" -a to >out
    has 'r2(A) waits for a commit, which textbooks often omit. To avoid the wait, add --set strict=no'
    "$ccsim" play "$steps" -a to --set strict=no >out
    has 'TS(T3)=175 < W-TS(A)=200'
    [[ $(<out) != *omit* ]]
    for algorithm in mvto to-thomas; do
        "$ccsim" play "$steps" -a $algorithm >out
        has 'write the commit before it'
    done
}

@test "mistakes in timestamps" {
    refused 'T2 has no timestamp' play 'ts T1=1 r1(x) r2(x)'
    refused '1:12: T1 has this timestamp already' play 'ts T1=1 T2=1 r1(x) r2(x)'
    refused 'T1 has a timestamp already' play 'ts T1=1 T1=2 r1(x)'
    refused 'a whole number from 1' play 'ts T1=1.5 r1(x)'
    refused 'expected timestamps such as' play 'ts 1 2'
    refused '2:1: no schedule follows' play $'r1(x)\nts T1=1'
    refused "Remove the \`ts' line" explore 'ts T1=1 r1(x)'
}

@test "the sets of a validation" {
    "$ccsim" play 'w4(x) c4 r1(x) r2(x,y) w1(x) w3(z) c3 w2(y) c1 c2' -a occ >out
    has 'T2 is validated with RS(T2)={x, y} and WS(T2)={y}. T3 committed meanwhile: WS(T3)={z} and RS(T2) are disjoint.'
    has 'T1 committed meanwhile: WS(T1)={x} and RS(T2) share {x}.'
    [ "$(grep -c 'T4 committed meanwhile' out)" -eq 0 ]
    "$ccsim" play 'r2(x,y) w1(x) c1 c2' -a occ-forward >out
    has 'T2 is running: RS(T2)={x, y} and WS(T1) share {x}.'
}
