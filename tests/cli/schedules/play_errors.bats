#!/usr/bin/env bats
# Errors in played schedules, and the SQL that real servers need. tests/servers replays such schedules on the servers.

load ../common

# gives EXPECTED SCHEDULE FLAG...: each step's error code or else its outcome, and then the final state.
gives() {
    local got
    got=$("$ccsim" play "$2" --sql --json "${@:3}" |
        jq -r '[(.steps[] | .error_code // .outcome), (.final | to_entries | sort_by(.key)[] | "\(.key)=\(.value)")] | join(" ")')
    [ "$got" = "$1" ] || { echo "expected: $1" && echo "got:      $got" && false; }
}

# sends EXPECTED STEP SCHEDULE FLAG...: the SQL of the step, which counts from 0.
sends() {
    local got
    got=$("$ccsim" play "$3" --sql --json "${@:4}" | jq -r ".steps[$2] | .sql + (.sql_after // \"\")")
    [[ $got == *"$1" ]] || { echo "expected: $1" && echo "got:      $got" && false; }
}

@test "PostgreSQL continues after ROLLBACK TO, whatever the error was" {
    gives 'ok ok ok ok 23505 ok ok ok ok ok ok x=10' \
        $'init\nu1(x) i2(x,10) c2 p1(s) i1(x,1) f1(s) r1(x) w3(x,+=5) c3 w1(x,$x) c1' -a postgres-rc
    gives 'ok ok ok ok 40001 ok ok x=2 y=5' 'w1(y,5) w2(x,2) c2 p1(s) w1(x,3) f1(s) c1' -a postgres-rr
    gives 'ok ok ok 55P03 ok ok ok x=2 y=5' 'w1(y,5) w2(x,2) p1(s) u1(x):nowait f1(s) c1 c2' -a postgres-rc
    gives 'ok ok 25006 ok ok ok x=0' 'b1:ro p1(s) w1(x,1) f1(s) r1(x) c1' -a postgres-ser
    gives 'ok ok ok ok 40P01 ok ok ok x=1 y=3' 'w1(x,1) w2(y,2) p2(s) w1(y,3) w2(x,4) f2(s) c2 c1' -a postgres-rc --set detect=wait
}

@test "a transaction that SSI has doomed stays doomed after ROLLBACK TO" {
    gives 'ok ok ok ok ok ok 40001 ok 40001 x=0 y=1' 'r1(x) r2(y) w1(y,1) w2(x,2) c1 p2(s) r2(x) f2(s) c2' -a postgres-ser
}

@test "PostgreSQL refuses the steps before ROLLBACK TO, and sets no savepoint among them" {
    gives 'ok ok 23505 25P02 25P02 ok ok x=0 y=0' $'init x=0 y=0\np1(s) w1(y,1) i1(x,1) w1(y,2) p1(s) f1(s) c1' -a postgres-rc
}

@test "an error frees only the locks since the latest savepoint" {
    gives 'ok ok ok ok 23505 ok 55P03 ok ok skip x=0 y=0 z=0' \
        $'init x=0 y=0 z=0\np1(a) u1(x) p1(b) u1(y) i1(z,1) u2(y):nowait u2(x):nowait f1(a) c1 c2' -a postgres-rc
}

@test "without a later ROLLBACK TO, the client rolls back at once" {
    gives 'ok ok 23505 skip x=0' $'init x=0\nw1(x,1) p1(s) i1(x,1) c1' -a postgres-rc
    sends 'VALUES (1, 1);ROLLBACK;' 2 $'init x=0\nw1(x,1) p1(s) i1(x,1) c1' -a postgres-rc
    "$ccsim" play $'init x=0\ni1(x,1) c1' -a postgres-rc --sql | grep -F -- '-- not sent: COMMIT;'
}

@test "a READ ONLY transaction cannot write, and locks only what its engine allows" {
    local steps=$'init x=0\nb1:ro s1(x) u1(x) w1(x,1) d1(x) i1(y,1) r1(x) c1'
    gives 'ok 25006 skip skip skip skip skip skip x=0' "$steps" -a postgres-rc
    gives 'ok ok 1792 1792 1792 1792 ok ok x=0' "$steps" -a innodb-rr
    gives 'ok ORA-01456 ORA-01456 ORA-01456 ORA-01456 ORA-01456 ok ok x=0' "$steps" -a oracle-rc
    gives 'ok ok SQLITE_READONLY SQLITE_READONLY SQLITE_READONLY SQLITE_READONLY ok ok x=0' "$steps" -a sqlite-wal
    gives 'ok ok ok error error error ok ok x=0' "$steps" -a sqlserver-rc
    gives 'ok ok ok error error error ok ok x=0' "$steps" -a ssi
    sends 'PRAGMA query_only = ON; BEGIN;' 0 "$steps" -a sqlite-wal
    sends 'SET TRANSACTION READ ONLY;' 0 "$steps" -a oracle-rc
    sends 'SET v = 101 WHERE id = 1;' 1 'b1:ro w1(x) c1' -a innodb-rr
}

@test "Oracle's READ ONLY transaction keeps its snapshot" {
    "$ccsim" play $'b1:ro r1(x) w2(x,1) c2 r1(x) c1\n# expect oracle-rc: 5 reads x=0' --expect
}

@test "ORA-08177 fails the statement, and a committed FOR UPDATE counts as a change" {
    gives 'ok ok ok ORA-08177 ok x=2 y=5' 'w1(y,5) w2(x,2) c2 w1(x,3) c1' -a oracle-ser
    gives 'ok ok ok ok ORA-00060 ORA-08177 ok ok x=0 y=0' 'b1 b2 u1(x) u2(y) u1(y) u2(x) c1 c2' -a oracle-ser
    gives 'ok ok ok ORA-08177 ok x=0 y=0' 'r2(y) u1(x) c1 w2(x,+=1) c2' -a oracle-ser
    gives 'ok ok ok ok ok x=1 y=0' 'r2(y) u1(x) a1 w2(x,+=1) c2' -a oracle-ser
    gives 'ok ok ok ok x=1' 'u1(x) c1 w2(x,+=1) c2' -a oracle-ser
}

@test "MySQL and MariaDB get their own SQL and error codes" {
    local steps='w1(x,1) s2(x):nowait u3(x):nowait c1 c2 c3'
    gives 'ok 3572 3572 ok ok ok x=1' "$steps" -a innodb-rr --set flavour=mysql
    gives 'ok 1205 1205 ok ok ok x=1' "$steps" -a innodb-rr
    sends 'FOR SHARE NOWAIT;' 1 "$steps" -a innodb-rr --set flavour=mysql
    sends 'LOCK IN SHARE MODE NOWAIT;' 1 "$steps" -a innodb-rr
}

@test "InnoDB's SQL names the index that the model searches" {
    local header=$'init x=30 y=20\nindex v\npred P: v>=10\npred E: v%2=0\n'
    sends 'FROM t FORCE INDEX (by_value_1) WHERE v >= 10 ORDER BY v, id LIMIT 1 FOR UPDATE;' 0 "${header}u1(P):1 c1" -a innodb-rr
    sends 'FROM t FORCE INDEX (PRIMARY) WHERE v % 2 = 0 ORDER BY id LIMIT 1 FOR UPDATE;' 0 "${header}u1(E):1 c1" -a innodb-rr
    sends 'DELETE /*+ INDEX(t by_value_1) */ FROM t WHERE v >= 10;' 0 "${header}d1(P) c1" -a innodb-rr --set flavour=mysql
}

@test "names that differ in case stay different" {
    sends 'SAVEPOINT "S";' 1 'p1(s) p1(S) f1(s) c1' -a postgres-rc
    sends 'SAVEPOINT "S 2";' 1 'p1(s) p1(S) f1(s) c1' -a sqlite-wal
}

@test "a restart rolls back first, and a second BEGIN commits nothing" {
    sends 'ROLLBACK; BEGIN ISOLATION LEVEL REPEATABLE READ;' 4 'r2(x) w1(x,1) c1 w2(x,2) b2 r2(x) c2' -a postgres-rr
    sends '/* the transaction is running already */;' 1 'w1(x,1) b1 a1' -a innodb-rr
}

@test "the SQL keeps the order of the rows, the sign of a remainder, and the options" {
    "$ccsim" play 'r1(y) r1(x) c1' -a postgres-rc --sql | grep -m1 INSERT | grep -F '/* x */'
    sends 'WHERE (v % 3 + 3) % 3 = 1;' 0 $'init x=-5\npred P: v%3=1\nq1(P) c1' -a postgres-rc
    sends 'PRAGMA busy_timeout = 2000; BEGIN IMMEDIATE;' 0 'b1 r1(x) c1' -a sqlite-wal --set begin=immediate --set busy_timeout=2s
}

@test "the SQL of a product has each transaction's level" {
    sends 'BEGIN ISOLATION LEVEL REPEATABLE READ;' 0 'b1:rr r2(x) c1 c2' -a postgres
    sends 'BEGIN ISOLATION LEVEL READ COMMITTED; SELECT * FROM t WHERE id = 1;' 1 'b1:rr r2(x) c1 c2' -a postgres
    sends 'BEGIN ISOLATION LEVEL SERIALIZABLE;' 0 'b1 r1(x) c1' -a postgres --set level=serializable
}

@test "at READ COMMITTED, InnoDB keeps the row of an UPDATE that fails its condition only after a wait" {
    for product in mysql mariadb; do
        gives 'ok ok ok ok ok x=0' 'b1:rc w1(x,21,if=20) u2(x):nowait c1 c2' -a "$product"
    done
    gives 'ok ok 3572 ok ok x=0' 'b1:rr w1(x,21,if=20) u2(x):nowait c1 c2' -a mysql
    gives 'ok ok ok ok 3572 ok ok x=0' 'b2:rc u1(x) w2(x,21,if=20) c1 u3(x):nowait c2 c3' -a mysql
}

@test "InnoDB's SKIP LOCKED by key locks the gap after the row that it skips" {
    "$ccsim" play $'init x=0\nu1(x) s2(x):skip i3(y,1) c2 c1 c3\n# expect mysql: 3 waits for T2\n# expect mariadb: 3 waits for T2' --expect
}

@test "the setup has the settings that a product's options and levels need" {
    "$ccsim" play 'r1(x) c1' -a sqlite --set journal_mode=wal --sql | grep -F 'PRAGMA journal_mode = WAL;'
    "$ccsim" play 'b1:si r1(x) c1' -a sqlserver --sql | grep -F 'ALLOW_SNAPSHOT_ISOLATION ON;'
    "$ccsim" play 'r1(x) c1' -a sqlserver --set read_committed_snapshot=yes --sql | grep -F 'READ_COMMITTED_SNAPSHOT ON;'
    sends 'SET TRANSACTION ISOLATION LEVEL SERIALIZABLE;' 0 'b1:ser r1(x) c1' -a oracle
    sends 'ON; SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; START TRANSACTION;' 0 'b1:ser r1(x) c1' -a mariadb --set snapshot_isolation=yes
}

@test "with detect = wait, a waiter searches before a postponed step closes the cycle" {
    gives 'ok ok ok 40P01 ok ok skip ok x=3 y=3' 'w3(y,3) w1(x,1) w2(x,2) w2(y,2) w3(x,3) a1 c2 c3' -a postgres-rc --set detect=wait
}

@test "after ROLLBACK TO has released all of InnoDB's locks, a new intention lock adds to the weight" {
    for product in mysql mariadb; do
        gives 'ok ok ok ok ok ok 1213 ok ok x=1 y=0' 'p1(s) u1(x) f1(s) u1(x) w1(x,1) u2(y) u2(x) u1(y) c1' -a $product
    done
}

@test "a write that READ ONLY forbids takes no lock, so a later read of its row delays the lock point" {
    for algorithm in 2pl-basic 2pl-strict; do
        "$ccsim" play 'b1:ro w1(x) r1(y) w2(y) r1(x) c2 c1' -a $algorithm >out
        grep -A 1 'r1(x) -> ' out | grep -F 'w2(y) resumes'
    done
}

@test "if an insert fails, its read of the duplicate counts, and its read of the value's row does not" {
    "$ccsim" play 'i1(z,@x) w2(x,5) c2 r1(x) c1' -a 2pl >out
    grep -q '^serializable:    yes, as T2 T1$' out
    "$ccsim" play 'i1(z,@x) w2(z,5) c2 r1(z) c1' -a lock-rc >out
    grep -q '^serializable:    no' out
}
