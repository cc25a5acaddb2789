#!/usr/bin/env bats
# A known difference from the true answer gets a note, but only if the input meets it.

load ../common

# says WORDS COMMAND...: the output has the words, however its lines are wrapped.
says() {
    "${@:2}" >said.txt 2>&1
    tr -s ' \n' ' ' <said.txt | grep -F -- "$1" || { cat said.txt && false; }
}

omits() {
    "${@:2}" >said.txt 2>&1
    ! tr -s ' \n' ' ' <said.txt | grep -F -- "$1"
}

simulate() {
    "$ccsim" run "$@" --set system.terminals=4 --set experiment.duration=1s --set experiment.warmup=0s \
        --set experiment.replications=1 --no-plot --fresh -o out
}

# mix ALGORITHM ROWS STEPS LINE...
mix() {
    printf '%s\n' '[experiment]' "algorithm = $1" '[workload]' 'name = mix' '[table t]' "rows = $2" 'value = 0' \
        '[transaction a]' 'let k = uniform(t)' "steps = $3" "${@:4}" >in.ini
}

@test "Oracle's insert after an uncommitted delete has a note, in JSON too" {
    says 'uncommitted DELETE' "$ccsim" play -a oracle 'd1(x) i2(x,2) c1 c2'
    says 'uncommitted DELETE' "$ccsim" play -a oracle 'd1(x) i2(x,2) c1 c2' --json
}

@test "a source at another site counts as a read only if the write uses it" {
    for algorithm in lock-rc cockroachdb-rc; do
        for step in 'w1(x,@y,if=7)' 'i1(x,@y)'; do
            printf '%s\n' 'site B: y' "$step w2(y,1) c2 r1(y) c1" >in.txt
            says 'serializable: yes' "$ccsim" play -a "$algorithm" in.txt
        done
        printf '%s\n' 'site B: y' 'w1(x,@y,if=0) w2(y,1) c2 r1(y) c1' >in.txt
        says 'serializable: no' "$ccsim" play -a "$algorithm" in.txt
    done
}

@test "an unused source at another site is no anomaly under load, nor in the history" {
    mix lock-rc 2 'w(t 1, @b, if=7) think(1ms) r(t b)' 'let b = 2' '[transaction b]' 'steps = w(t 2, +=1)' '[sites]' 'count = 2'
    simulate in.ini --history history.txt
    grep -q '^withdrawn' history.txt
    "$ccsim" check history.txt --require ser
}

@test "SQLite: busy_snapshot after a write of the same value" {
    says 'same value' "$ccsim" play -a sqlite-wal 'r1(x) w2(x,0) c2 w1(y,1) c1'
    omits 'same value' "$ccsim" play -a sqlite-wal 'r1(x) w2(x,0) c2 w3(x,1) c3 w1(y,1) c1'
    mix sqlite-wal 2 'r(t k) think(exp(5ms)) w(t k, 0)'
    says 'same value' simulate in.ini
}

@test "SQLite: a locking read in a schedule" {
    for step in 'u2(y)' 's2(y)' 'u2(y):skip' 'u2(y):nowait'; do
        says 'no locking clauses' "$ccsim" play -a sqlite "r1(x) $step c1 c2"
    done
    says 'no locking clauses' "$ccsim" play -a sqlite-wal 'u1(x) u2(y) c1 c2' --json
    omits 'no locking clauses' "$ccsim" play -a sqlite 'r1(x) w2(y) c1 c2'
    omits 'no locking clauses' "$ccsim" play -a postgres 'u1(x) u2(y) c1 c2'
}

@test "InnoDB: uncertain victims" {
    says 'another victim' "$ccsim" play -a mariadb 'r1(x) w2(y) w1(P,@x) w2(x) c1 c2'
    omits 'another victim' "$ccsim" play -a mariadb 'r1(x) w2(y) w1(P,5) w2(x) c1 c2'

    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY);' "INSERT INTO t VALUES ($(seq -s '),(' 2000));" \
        'T1: BEGIN;' 'T2: BEGIN;' 'T1: DELETE FROM t WHERE id IN (1, 300);' 'T2: DELETE FROM t WHERE id IN (2, 3);' \
        'T1: DELETE FROM t WHERE id = 2;' 'T2: DELETE FROM t WHERE id = 1;' >in.sql
    says 'other pages' "$ccsim" play -a mysql in.sql
}

@test "InnoDB: very large values in an index" {
    mix mysql 2 'w(t k, +=900000000)'
    sed -i 's/^value = 0/index = v/' in.ini
    says 'inexactly' simulate in.ini
    sed -i 's/900000000/9/' in.ini
    omits 'inexactly' simulate in.ini
}

@test "PostgreSQL: pages and memory of SIREAD locks" {
    mix postgres-ser 400 'r(t 1) r(t 2) r(t 3) w(t k, +=1)'
    says 'fixed pages' simulate in.ini
    mix postgres-ser 100 'r(t 1) r(t 2) r(t 3) w(t k, +=1)'
    omits SIREAD simulate in.ini
    mix postgres-ser 100 'w(t k, +=1)' '[transaction b]' 'at = 1ms' 'steps = r(t 1) think(2s) w(t 1, +=1)'
    says 'out of memory' simulate in.ini
}

@test "PostgreSQL: two rows with one key under load" {
    mix postgres-rr 2 'r(t 1) think(exp(5ms)) i(t 1, 5)' '[transaction b]' 'steps = d(t 1)'
    says 'both rows' simulate in.ini
}

@test "PostgreSQL: two rows with one key in a schedule" {
    after_reinsert() {
        "$ccsim" play -a postgres-rr --init x=9,y=0 --pred 'P: v>=5' "r1(y) d2(x) c2 i1(x,1) $1 c1"
    }
    says 'both rows' after_reinsert 'q1(P):1'
    says 'both rows' after_reinsert 'w1(y,@x+1)'
    omits 'both rows' after_reinsert 'q1(P)'
    says 'd1(P) -> ABORTED' after_reinsert 'd1(P)' # as on the server
}

@test "a row changes after its index entry was read" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, k int, v int); CREATE INDEX ON t (k);' \
        'INSERT INTO t VALUES (1, 1, 0), (2, 2, 0);' 'T1: BEGIN;' 'T1: UPDATE t SET v = 1 WHERE id = 1;' \
        'T2: SELECT * FROM t WHERE k = 1;' 'T1: UPDATE t SET k = 5 WHERE id = 1;' 'T1: COMMIT;' >in.sql
    says 'false anomaly' "$ccsim" play -a sqlserver in.sql
    omits 'false anomaly' "$ccsim" play -a postgres in.sql
}

@test "lost updates of columns that are 32 places apart" {
    printf '%s\n' "CREATE TABLE t (id int PRIMARY KEY$(printf ', c%s int DEFAULT 0' {1..33}));" \
        'INSERT INTO t (id) VALUES (1);' '-- transaction a' 'BEGIN;' 'SELECT c1 FROM t WHERE id = 1;' \
        'UPDATE t SET c1 = 1 WHERE id = 1;' 'COMMIT;' '-- transaction b' 'UPDATE t SET c33 = c33 + 1 WHERE id = 1;' >in.sql
    says '32 places' simulate in.sql -a postgres
    sed -i 's/c33 = c33/c32 = c32/' in.sql
    omits '32 places' simulate in.sql -a postgres
}

@test "explore, plan and trace have the notes too" {
    says 'uncommitted DELETE' "$ccsim" explore -a oracle 'd1(x) c1 r2(x) c2'
    says 'same value' "$ccsim" explore -a sqlite-wal 'r1(x) w1(y,1) c1 w2(x,0) c2'
    omits 'same value' "$ccsim" explore -a sqlite-wal 'r1(x) w1(y,1) c1 w2(x,1) c2'

    mix sqlite-wal 2 'r(t k) think(exp(5ms)) w(t k, 0)' '[system]' 'terminals = 4'
    says 'same value' "$ccsim" trace in.ini --for 500ms -o out
    says 'same value' "$ccsim" plan in.ini --p99 1s --set experiment.duration=2s -o planned
}

@test "retries shorten a random pause in the user's own transaction" {
    mix occ 1 'r(t 1) think(exp(5ms)) w(t 1, +=1)'
    says 'retries draw new times' simulate in.ini
    mix occ 1 'r(t 1) think(5ms) w(t 1, +=1)'
    omits 'retries draw new times' simulate in.ini

    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, v int);' 'INSERT INTO t VALUES (1, 0);' '-- transaction a' \
        'UPDATE t SET v = v + 1 WHERE id = 1; -- cost: exp(10ms)' >in.sql
    says 'retries draw new times' simulate in.sql -a occ
}

@test "MariaDB: a queue with SKIP LOCKED" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY);' 'INSERT INTO t VALUES (1), (2);' '-- transaction a' 'BEGIN;' \
        'SELECT id FROM t ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED;' 'COMMIT;' >in.sql
    says 'more slowly. Prefer READ COMMITTED' simulate in.sql -a mariadb
    omits 'more slowly' simulate in.sql -a mysql
}

@test "waits for very many rows" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, v int);' 'INSERT INTO t SELECT i, 0 FROM generate_series(1, 2000) i;' \
        '-- transaction a' '\set k random(1, 2000)' 'BEGIN;' 'UPDATE t SET v = v + 1 WHERE id = :k;' '\sleep 50 ms' 'COMMIT;' >in.sql
    omits 'lower bounds' "$ccsim" run in.sql -c 1000 --duration 1s --replications 1 --no-plot -o many
    "$ccsim" report many
    grep 'other rows.*lower bounds' many/report.html
}

@test "PostgreSQL does not isolate an insert that a savepoint undoes" {
    says 'duplicate key is not isolated' "$ccsim" play -a postgres-ser 'p1(s) i1(x,1) f1(s) r2(y) d2(x) c2 w1(y,1) c1'
    "$ccsim" storm --seed 67003 --world 558 --algorithm postgres-ser

    local try='T1: INSERT INTO t VALUES (1); ROLLBACK TO a;'
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY);' 'INSERT INTO t VALUES (1);' 'T1: BEGIN; SAVEPOINT a;' "$try" \
        'T2: DELETE FROM t WHERE id = 1;' "$try" 'T1: COMMIT;' >in.sql
    says 'may miss an anomaly' "$ccsim" play -a postgres-ser in.sql
}

@test "the rows that a claim rejects make no anomaly under load" {
    printf '%s\n' 'CREATE TABLE job (id int PRIMARY KEY, state int, kind int, n int);' 'CREATE INDEX ON job (state);' \
        'INSERT INTO job SELECT g, 0, g % 4, g FROM generate_series(1, 40) g;' '-- transaction work' 'BEGIN;' \
        'SELECT id FROM job WHERE state = 0 AND kind = :client_id ORDER BY n LIMIT 1 FOR UPDATE SKIP LOCKED \gset' \
        '\set us random(1, 3000)' '\sleep :us us' 'UPDATE job SET n = n + 40 WHERE id = :id;' 'COMMIT;' >in.sql
    simulate in.sql -a postgres --set cost.cpu_scan=50us
    [ "$(mlr --icsv --onidx cut -f anomalies out/summary.csv)" = 0 ]
}

@test "a history names a lost update whose value came from an index alone" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, n int);' 'CREATE INDEX i ON t (n);' 'INSERT INTO t VALUES (1, 1);' \
        '-- transaction add' 'BEGIN;' 'SELECT n FROM t WHERE n > 0 \gset' 'UPDATE t SET n = :n + 1 WHERE id = 1;' 'COMMIT;' >in.sql
    simulate in.sql -a mysql --history history.txt
    says 'lost update' "$ccsim" check history.txt
}
