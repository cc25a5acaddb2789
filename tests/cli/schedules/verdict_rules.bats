#!/usr/bin/env bats
# Which reads count in a verdict, which anomalies the real databases share, and what the metrics call a lost update.

load ../common

# sessions LINE...: two open transactions on a table with a secondary unique key.
sessions() {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, seat int UNIQUE, a int, b int);' \
        'INSERT INTO t VALUES (5, 6, 0, 0), (9, 9, 0, 0);' 'T1: BEGIN;' 'T2: BEGIN;' "$@" >in.sql
}

# plays TEST FLAG...: the test of jq holds for the play of in.sql.
plays() {
    "$ccsim" play in.sql --json "${@:2}" >out.json
    jq -c '[.serializable, .anomalies, .note]' out.json
    jq -e "$1" out.json
}

# simulate FILE FLAG...: one short run.
simulate() {
    "$ccsim" run "$@" --set system.terminals=4 --set experiment.duration=0.2s --set experiment.warmup=0s \
        --set experiment.replications=1 --no-plot --fresh -o out >table.txt
}

metric() { python3 -c 'import csv, sys; print(next(csv.DictReader(open("out/runs.csv")))[sys.argv[1]])' "$1"; }

# mix ALGORITHM STEPS STEPS: a config with two types.
mix() {
    printf '%s\n' '[experiment]' "algorithm = $1" '[workload]' 'name = mix' '[table t]' 'rows = 2' 'value = 0' \
        '[transaction a]' 'let b = 2' "steps = $2" '[transaction b]' "steps = $3" >in.ini
}

@test "MySQL's search of a unique value misses a row that moves while it waits" {
    sessions 'T1: SELECT id FROM t WHERE seat = 6 FOR UPDATE;' 'T2: UPDATE t SET a = 1 WHERE seat = 6;' \
        'T1: UPDATE t SET id = 1 WHERE id = 5;' 'T1: COMMIT;' 'T2: SELECT id FROM t WHERE seat = 6;' 'T2: COMMIT;'
    plays '.serializable == false and (.note | test("lower primary key"))' -a mysql --level serializable
    "$ccsim" storm --seed 458737 --world 1116 --algorithm innodb-ser
}

@test "MariaDB's upsert leaves its new key unlocked, which is no phantom for INSERT IGNORE" {
    local rest=('T2: INSERT INTO t VALUES (1, 20, 0, 0);' 'T2: COMMIT;' 'T1: SELECT * FROM t WHERE id = 1;' 'T1: COMMIT;')
    sessions 'T1: INSERT INTO t VALUES (1, 6, 0, 0) ON DUPLICATE KEY UPDATE a = 1;' "${rest[@]}"
    plays '.serializable == false and (.note | test("an upsert"))' -a mariadb --level serializable
    plays '.serializable == false' -a mariadb
    sessions 'T1: INSERT IGNORE INTO t VALUES (1, 6, 0, 0);' "${rest[@]}"
    plays '.serializable' -a mariadb --level serializable
    "$ccsim" storm --seed 435782 --world 1606 --algorithm innodb-rr
}

@test "a duplicate key counts as a read" {
    sessions 'T1: SELECT * FROM t;' 'T2: INSERT INTO t VALUES (1, 1, 0, 0);' 'T2: COMMIT;' 'T1: SAVEPOINT s;' \
        'T1: INSERT INTO t VALUES (2, 1, 0, 0);' 'T1: ROLLBACK TO s;' 'T1: COMMIT;'
    plays '.serializable == false and (.note | test("duplicate key"))' -a postgres-rr
    plays '.note | test("leaves out the reads")' -a postgres-rc
    sed -i '/ s;/d' in.sql
    plays '.serializable == false' -a mysql
    plays '.serializable == false' -a sqlserver-snapshot
}

@test "an early savepoint of InnoDB is named, and is no bug for explore" {
    local schedule='p1(s) r1(x) f1(s) w2(x,1) c2 r1(x) c1'
    "$ccsim" play "$schedule" -a innodb-ser | grep 'note: .*does not hold here'
    run "$ccsim" explore "$schedule" -a innodb-ser
    [[ $output != *"that it promises"* ]]
}

@test "check excuses the anomalies that run excuses" {
    mix innodb-ser 'p(s) r(t 1) f(s) think(2ms) r(t b) r(t 1)' 'w(t 1, +=1)'
    simulate in.ini --history run.history 2>notes.txt
    grep 'ROLLBACK TO' notes.txt
    "$ccsim" check run.history
    run "$ccsim" check run.history --require SER
    [ "$status" -eq 1 ]
}

@test "PostgreSQL's insert of a key that was deleted after the snapshot is no anomaly by itself" {
    mix postgres-rr 'r(t b) think(2ms) i(t 1, 0)' 'd(t 1) think(1ms)'
    simulate in.ini
    [ "$(metric anomalies)" -eq 0 ]
}

@test "the source of a write that finds no row is no read" {
    mix postgres-ser 'w(t 1, @b, if=-1) think(2ms) w(t 1, +=1)' 'r(t 1) think(2ms) w(t 2, +=1)'
    simulate in.ini --history run.history
    "$ccsim" check run.history
}

@test "an increment after a stale read loses no update" {
    mix mvcc-rc 'r(t b) think(1ms) w(t b, @b+1)' 'r(t 1) think(1ms) w(t 1, +=1)'
    simulate in.ini --history run.history
    [ "$("$ccsim" check run.history --json | jq .names.lost_update)" -eq "$(metric anomalies_lost_update)" ]

    for algorithm in postgres mysql; do
        printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, a int); INSERT INTO t VALUES (1, 1);' '-- transaction add' \
            'BEGIN;' 'SELECT a AS old FROM t WHERE id = 1 \gset' 'UPDATE t SET a = a + 1 WHERE id = 1;' 'COMMIT;' >in.sql
        simulate in.sql --set experiment.algorithm=$algorithm
        [ "$(metric anomalies)" -gt 0 ]
        [ "$(metric anomalies_lost_update)" -eq 0 ]
        sed -i 's/= a + 1/= :old + 1/' in.sql
        simulate in.sql --set experiment.algorithm=$algorithm
        [ "$(metric anomalies_lost_update)" -gt 0 ]
    done
}

@test "a cycle through different columns gets a note" {
    sessions 'T1: SELECT a FROM t WHERE id = 5;' 'T2: UPDATE t SET b = 1 WHERE id = 5;' 'T2: COMMIT;' \
        'T1: UPDATE t SET a = 1 WHERE id = 5;' 'T1: COMMIT;'
    plays '.anomalies == ["g_single"] and (.note | test("different columns"))'
    sed -i 's/SET b/SET a/' in.sql
    plays '.anomalies == ["g_single", "lost_update"] and .note == null'

    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, a int, b int); INSERT INTO t VALUES (1, 1, 1);' \
        '-- transaction add' 'BEGIN;' 'SELECT b FROM t;' 'UPDATE t SET a = a + 1;' 'COMMIT;' >in.sql
    simulate in.sql 2>&1 | grep 'covers whole rows'
}

@test "a scan that skips locked rows up to the end of its table can have a phantom" {
    cat >in.sql <<'END'
CREATE TABLE job (id serial PRIMARY KEY, n int); INSERT INTO job (n) VALUES (0);
CREATE TABLE total (id int PRIMARY KEY, n int); INSERT INTO total VALUES (1, 0);
-- transaction hold
BEGIN;
SELECT n FROM job WHERE id = 1 FOR UPDATE;
\sleep 1 s
COMMIT;
-- transaction poll
\sleep 10 ms
BEGIN;
SELECT id FROM job LIMIT 1 FOR UPDATE SKIP LOCKED;
\sleep 120 ms
SELECT n FROM total WHERE id = 1;
COMMIT;
-- transaction add
\sleep 100 ms
BEGIN;
INSERT INTO job (n) VALUES (0);
UPDATE total SET n = n + 1 WHERE id = 1;
COMMIT;
END
    simulate in.sql --set clients.hold=1 --set clients.poll=1
    [ "$(metric anomalies_phantom)" -eq 1 ]
}

@test "Oracle's check of a foreign key conflicts only with a change of the parent's key" {
    family() {
        printf '%s\n' 'CREATE TABLE p (id int PRIMARY KEY, n int); INSERT INTO p VALUES (1, 0);' \
            'CREATE TABLE c (id int PRIMARY KEY, p int REFERENCES p (id));' 'T1: BEGIN;' 'T2: BEGIN;' \
            "T1: $1;" "T2: $2;" 'T1: COMMIT;' 'T2: COMMIT;' >in.sql
        "$ccsim" play in.sql -a oracle "${@:3}" | tee out.txt
    }
    local child='INSERT INTO c VALUES (1, 1)'
    for other in 'INSERT INTO c VALUES (2, 1)' 'UPDATE p SET n = 1' 'SELECT n FROM p FOR UPDATE'; do
        family "$child" "$other"
        absent 'waits for' out.txt
        family "$other" "$child"
        absent 'waits for' out.txt
    done
    for other in 'DELETE FROM p' 'UPDATE p SET id = 2'; do
        family "$child" "$other"
        grep 'resumes.*ORA-02292' out.txt
        family "$other" "$child"
        grep 'resumes.*ORA-02291' out.txt
    done
    family "$child" 'INSERT INTO c VALUES (2, 1)' --level serializable
    grep ORA-08177 out.txt
}
