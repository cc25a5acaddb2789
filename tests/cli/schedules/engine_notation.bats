#!/usr/bin/env bats
# The notation for real engines in check and play, and play --sql.
# shellcheck disable=SC2016

load ../common

# prints TEXT ARGUMENT...: the output contains the text, whatever its line breaks.
prints() {
    "$ccsim" "${@:2}" 2>&1 | tr -s '\n ' ' ' | tee out
    grep -qF -- "$1" out
}

refused() {
    run "$ccsim" play "$2"
    [ "$status" -eq 2 ]
    prints "$1" play "$2"
}

# serializable ANSWER SCHEDULE: check and two kinds of play agree.
serializable() {
    prints "\"conflict_serializable\": $1" check --json "$2"
    prints "\"conflict_serializable\": $1" play --json -a none "$2"
    prints "\"conflict_serializable\": $1" play --json -a mvcc-rc "$2"
}

@test "a row is a phantom only if it passes every test and is in the predicate's table" {
    local steps=$'\ninit x=10\nq1(P) i2(z,15) c2 q1(P) c1'
    serializable false "P: v>=10 & v<=15$steps"
    serializable true "P: v>=10 and v<15$steps"
    serializable false "P: id>0 & id<4 & v>=10 & v<=15$steps"
    serializable true "P: id>0 & id<3 & v>=10 & v<=15$steps"
    serializable true "table u: z$steps"
    serializable false "table u: z P$steps"
    serializable false $'table u: z\ntable u:'"$steps"
}

@test "tables have their own ids and locks" {
    local header=$'init x=1 k=2\nid k=1\ntable u: k P\n'
    prints 'final state: x=7 k=2' play "${header}w1(x,@k+5)"
    prints 'gap before the end of u: T1' play --locks "${header}q1(P)"
    prints 'table u: T1 IX' play -a mgl --locks "${header}w1(k)"
    prints '# table u: k P' check --show-input "${header}q1(P)"
    prints '[database: T1' play -a sqlite-rollback --locks 'b1:immediate c1'
}

@test "mistakes in the notation name their cause" {
    refused ':2:1: r1(x,y) names rows of different tables' $'table u: y\nr1(x,y)'
    refused 'have the same id' $'table u: x k\nid k=1\nr1(x) r1(k)'
    refused "expected the table's name" $'table u x\nr1(x)'
    refused ':16:7: at most 15 tables' "$(printf 'table t%d:\n' {1..16})"
    refused 'only the value can get an index' $'index id\nr1(x)'
    refused 'at most two tests' $'P: v>1 & v<9 & v!=3\nq1(P)'
    refused 'three tests, counting if=' $'P: v>1 & v<9\nw1(P,1,if=3)'
    refused 'expected v (the value)' $'P: v>1 &\nq1(P)'
    refused 'Use nowait, skip, nokey, range' 'u1(x):key'
    refused 'declare the table' 'l1(a,AX)'
    refused 'a lock mode: AS' $'table a:\nl1(a,Q)'
    refused 'LOCK TABLE, which 2pl does not have' $'table a:\nl1(a,AX)'
    "$ccsim" check $'table a:\nb1:snapshot l1(a,AX) s1(x):key:nowait r1(y):range c1'
}

@test "a polling call times out, or waits to the end without a timeout" {
    prints 'fails (busy)' play -a sqlite-wal --set busy_timeout=5s 'w1(x) w2(x) c2'
    prints '"outcome": "wait"' play --json -a sqlite-wal --set busy_timeout=unlimited 'w1(x) w2(x) c2'
}

@test "--sql shows the setup, the values written and the engine's error" {
    local lost=$'init x=10\nr1(x) w2(x,5) c2 w1(x,$x+1) c1'
    prints 'INSERT INTO t VALUES (1, 10)' play --sql "$lost"
    prints 'UPDATE t SET v = 11 WHERE id = 1;' play --sql "$lost"
    prints '-- SQLITE_BUSY_SNAPSHOT: database is locked' play --sql -a sqlite-wal "$lost"
    prints '"error_code": "ORA-08177"' play --sql --json -a oracle-ser "$lost"
    prints '\"order\" WHERE v % 2 = 0 AND id > 1 AND id <= 8;' play --sql --json $'table order: P x\nP: id>1 & id<9 & v%2=0\nd1(P)'
}

@test "--sql speaks each engine's dialect" {
    local steps='b1:snapshot s1(x):key:nowait u1(P):skip:range:2 p1(s) c1'
    prints 'WHERE id = 1 FOR KEY SHARE NOWAIT;' play --sql -a postgres-rr "$steps"
    prints 'ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED;' play --sql -a postgres-rr "$steps"
    prints 'REPEATABLE READ; START TRANSACTION WITH CONSISTENT SNAPSHOT;' play --sql -a innodb-rr "$steps"
    prints 'SELECT TOP (2) * FROM t WITH (UPDLOCK, HOLDLOCK, READPAST)' play --sql -a sqlserver-rc "$steps"
    prints 'SAVE TRANSACTION [s];' play --sql -a sqlserver-rc "$steps"
    prints 'LOCK TABLE "a" IN ROW SHARE MODE;' play --sql -a postgres-rc $'table a:\nl1(a,RS)'
}

@test "HOLDLOCK makes an insert wait" {
    prints 'i2(z) -> waits for T1' play -a sqlserver-rc $'init x=1\nq1(P):range i2(z) c1 c2'
}

@test "InnoDB's index tells large neighbouring values apart, and names an entry by its row" {
    local schema=$'init x=-999999999999 y=999999999997 z=999999999999\nindex v\nP: v=999999999999\n'
    prints 'i2(a,999999999998) -> waits for T1' play -a innodb-rr "${schema}u1(P) i2(a,999999999998) c1 c2"
    "$ccsim" play --json -a innodb-rr "${schema}u1(P) i2(a,999999999996) c2 c1" | jq -e '.steps[1] | .count == 1 and .waits_for == null'
    prints 'z: T1 X, T1 index-X' play --locks -a innodb-rr "${schema}u1(P) c1"
}
