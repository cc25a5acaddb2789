#!/usr/bin/env bats
# Verdicts that a lecturer can hand out, and outcomes that depend on what a schedule does not fix.
# shellcheck disable=SC2016,SC2154 # $x is the notation of schedules, and common.bash sets ccsim

load ../common

setup() {
    unset COLUMNS
    cd "$BATS_TEST_TMPDIR" || return 1
}

# says COMMAND...: the output of ccsim on one line.
says() { "$ccsim" "$@" | tr -s ' \n' ' '; }

# chances ARGUMENT...: the kinds in `depends_on`.
chances() { "$ccsim" play "$@" --json | jq -r '[.depends_on[].kind] | join(" ")'; }

@test "the levels have one answer by locks and one by outcome" {
    says check --all 'w1(A) r2(A) w2(A) c1 c2' --require ser >out
    grep -F 'by locks (Berenson et al.): none. The locks of every level prevent the dirty write (P0).' out
    grep -F 'by outcome (Adya): READ UNCOMMITTED, READ COMMITTED, REPEATABLE READ, SERIALIZABLE.' out
    printf '%s\n' 'w1(x) r2(x) c1 c2' 'r1(x) w2(x) c1 c2' 'q1(P) i2(z) c1 c2' 'w1(x) c1 w2(x) c2' >all.txt
    [ "$("$ccsim" check all.txt --init x=1 --json | jq -c '.levels_by_locks | length' | xargs)" = '1 2 3 4' ]
}

@test "a write that builds on the previous value loses no update" {
    for write in 'w2(x,-=1)' 'w2(x,@x-1)' 'r2(x) w2(x,$x-1)' 'p2(s) w2(x,5) f2(s) w2(x,-=1)' 'w2(x,-=1) w2(x,-=1)'; do
        schedule="r1(x) r2(x) w1(x,-=1) c1 $write c2"
        says check --all "$schedule" >out
        grep -F 'both updates count, but T2 acted on a stale read' out
        [ "$(grep -c 'lost update' out)" -eq 0 ]
        says play "$schedule" -a postgres-rc | grep -F 'update after a stale read (G-single)'
        "$ccsim" play "$schedule" -a all --json >out
        [ "$(jq 'select(.final.x < -1) | .verdict.phenomena | index("P4")' out | sort -u)" = null ]
    done
}

@test "a write that replaces the value still loses an update" {
    for write in 'w2(x,$x-1)' 'w2(x,5) w2(x,-=1)' 'w2(x,-=1) w2(x,$x)' 'w2(x,@y)'; do
        schedule="r1(x) r2(x) w1(x,-=1) c1 $write c2"
        says check --all "$schedule" | grep -F 'lost update (P4, G-single): T2 read x'
        says play "$schedule" -a postgres-rc | grep -F 'lost update (P4, G-single): T2 read x'
    done
    says play 'r2(x) w1(x,5) c1 r2(x) w2(x,$x+1) c2' -a innodb-rr | grep -F 'lost update (P4'
}

@test "each cycle is stated once, under its most specific name" {
    while IFS='|' read -r schedule name; do
        "$ccsim" play "$schedule" -a none --init x=0,y=0 >out
        [ "$(grep -c '[( ]G[-012][a-z-]*)' out)" -eq 1 ]
        grep -F "found:           $name: " out
    done <<'END'
r1(x) r2(x) w1(x) w2(x) c1 c2|lost update (P4, G-single)
r1(x) r2(y) w1(y) w2(x) c1 c2|write skew (A5B, G2-item)
r1(x) w2(x) w2(y) c2 r1(y) c1|read skew (A5A, G-single)
w1(x) w2(x) w2(y) c2 w1(y) c1|write cycle (G0)
q1(P) q2(P) i1(a,1) i2(b,1) c1 c2|phantom (G2)
END
}

@test "an expectation may name any equivalent order and any start of a cycle" {
    while IFS='|' read -r wanted schedule fact; do
        printf '%s\n# expect %s\n' "$schedule" "$fact" >one.txt
        run "$ccsim" play one.txt --expect
        [ "$status" -eq "$wanted" ]
    done <<'END'
0|w1(A) r2(A) r3(A) w2(B) w3(C) r4(B) r4(C) c1 c2 c3 c4|none: serial order T1 T3 T2 T4
0|w1(A) c1 r2(A) r3(A) c2 c3|si: serial order T1 T3 T2
1|w1(A) c1 r2(A) r3(A) c2 c3|si: serial order T3 T1 T2
1|w1(A) c1 r2(A) r3(A) c2 c3|none: serial order T1 T3
1|w1(A) c1 r2(A) r3(A) c2 c3|none: serial order T1 T3 T3
1|w1(A) c1 r2(A) r3(A) c2 c3|none: serial order T1 T3 T9
0|r1(x) r2(y) r3(z) w2(x) w3(y) w1(z)|none: not serializable: T2 T3 T1
1|r1(x) r2(y) r3(z) w2(x) w3(y) w1(z)|none: not serializable: T3 T2 T1
1|r1(x) r2(y) r3(z) w2(x) w3(y) w1(z)|none: serial order T1 T2 T3
0|w1(x) w2(x) w3(x) w3(y) r1(y)|none: not serializable: T3 T1
0|w1(x) w2(y) w1(y) w2(x)|2pl: deadlock T1 T2; deadlock T2 T1
END
}

@test "an answer that depends on added commits says when it would change" {
    says check --all 'w1(x) r2(x) r1(y)' >out
    grep 'recoverable no assuming that the commits come last: [^;]*; yes if T1 commits before T2' out
    grep -F 'no other placing of the commits makes it cascadeless' out
    says check --all 'w1(x) r2(x)' >out
    grep -F 'no if T2 commits before T1' out
    grep 'cascadeless no assuming [^;]*; yes if each transaction commits right after its last step' out
    says check --all 'w1(x) w2(y) r1(y) r2(x)' | grep -F 'no other placing of the commits makes it recoverable'
    says play 'w1(x) r2(x) w3(y) r1(y)' -a none | grep -F 'recoverable: yes if the commits come in the order T3 T1 T2'
    [ "$(says check --all 'w1(x) r2(x) c2 c1' | grep -c 'assuming\|yes if')" -eq 0 ]
}

@test "a play says both outcomes if the pace decides" {
    "$ccsim" play 'u1(x) u2(y) u1(y) u2(x) c1 c2' -a postgres-rc >out
    grep '^depends on: *the pace .* T1 is aborted (deadlock) and T2 commits. If .*detect=wait), T1 commits and T2 is aborted' out
    [ "$(chances 'u1(x) u2(y) u1(y) u2(x) c1 c2' -a postgres-rc --set detect=wait)" = '' ]
    [ "$(chances 'w1(x) w2(x) c1 c2' -a innodb-rr --set lock_timeout=10s)" = pace ]
    [ "$(chances 'w1(x) w2(x) c1 c2' -a innodb-rr)" = '' ]
}

@test "a comparison names the algorithms whose outcome the pace decides" {
    "$ccsim" play 'u1(x) u2(y) u1(y) u2(x) c1 c2' -a postgres-rc,2pl,postgres-rr | tail -n 1 >out
    grep '^depends on: *the pace of the steps, under postgres-rc, postgres-rr ' out
    [ "$("$ccsim" play 'w1(x) w2(x) c1 c2' -a postgres-rc,2pl | grep -c 'depends on')" -eq 0 ]
}

@test "a required level names the anomaly by its most specific name" {
    for level in rr si ser; do
        says check --all 'r1(x) r2(x) w1(x) c1 w2(x) c2' --require "$level" | grep 'does not allow it: lost update (P4, G-single): '
    done
    says check --all 'r1(x) r2(y) w1(y) w2(x) c1 c2' --require ser | grep 'does not allow it: write skew (A5B, G2-item): '
    says check --all 'r1(x) w2(x) w2(y) c2 r1(y) c1' --require ser | grep 'does not allow it: read skew (A5A, G-single): '
}

@test "a play says if the order of wakes or purge decides" {
    [ "$(chances 'i1(a,1) i2(a,2) i3(a,3) a1 c2 c3' --init b=1 -a innodb-rr)" = wake_order ]
    [ "$(chances 'i1(a,1) i2(a,2) i3(a,3) a1 c2 c3' --init b=1 -a 2pl)" = '' ]
    [ "$(chances 'w1(x) s2(x) s3(x) c1 c2 c3' -a innodb-rr)" = '' ]
    [ "$(chances 'd1(b) c1 u2(b) u3(b):nowait c2 c3' --init a=1,b=2,c=3 -a innodb-rr)" = purge ]
    [ "$(chances 'd1(b) c1 r2(b) c2' --init a=1,b=2,c=3 -a innodb-rr)" = '' ]
}
