#!/usr/bin/env bats
# The verdict on SQL in which a statement waits for a row, and PostgreSQL rechecks that row.
load ../common

schema='CREATE TABLE t (id int PRIMARY KEY, u int UNIQUE, v int, w int); CREATE INDEX ON t (v);
CREATE TABLE s (k int PRIMARY KEY); INSERT INTO s VALUES (1), (2);
INSERT INTO t VALUES (1, 10, 1, 0), (2, 20, 2, 0), (3, 30, 5, 0);'

# verdicts VERDICT: each line of standard input is FIRST|SECOND. SECOND must wait for the commit of FIRST.
verdicts() {
    local first second
    while IFS='|' read -r first second; do
        echo "$first | $second"
        printf '%s\n' "$schema" "BEGIN; $first; -- T1" "$second; -- T2" 'COMMIT; -- T1' >t.sql
        "$ccsim" play t.sql -a postgres --level "${level:-read committed}" --json >out.json
        [ "$(jq -c '[.steps[-2].waited, .serializable]' out.json)" = "[true,$1]" ]
    done
}

@test "the index entries of a rechecked row form no cycle" {
    verdicts true <<'END'
UPDATE t SET v = 2 WHERE id = 1|UPDATE t SET v = 3 WHERE id = 1
UPDATE t SET v = 2 WHERE id = 1|UPDATE t SET w = 3 WHERE id = 1
UPDATE t SET u = 11 WHERE id = 1|UPDATE t SET w = 3 WHERE u = 10
UPDATE t SET u = 11 WHERE id = 1|UPDATE t SET w = 3 WHERE u IN (10, 11)
UPDATE t SET u = 11 WHERE id = 1|DELETE FROM t WHERE v = 1
UPDATE t SET v = 3 WHERE id = 1|UPDATE t SET w = w + 1 WHERE v BETWEEN 1 AND 4
UPDATE t SET v = 0 WHERE id = 2|UPDATE t SET w = w + 1 WHERE v < 4
DELETE FROM t WHERE id = 1|DELETE FROM t WHERE id = 1
UPDATE t SET v = 2 WHERE id = 1|SELECT * FROM t WHERE id IN (1, 2) ORDER BY id FOR UPDATE
UPDATE t SET v = 2 WHERE id = 1|UPDATE t SET w = 3 WHERE id IN (SELECT k FROM s LIMIT 2)
UPDATE t SET u = 11 WHERE id = 1|UPDATE t SET w = 3 FROM s WHERE id = 1 AND k = v
UPDATE t SET v = 9 WHERE id = 1|SELECT * FROM t WHERE v < 3 ORDER BY u LIMIT 1 FOR UPDATE
DELETE FROM t WHERE id = 1|SELECT * FROM t ORDER BY v LIMIT 1 FOR UPDATE
END
}

# No serial order gives the results of any of these.
@test "a recheck does not hide what the statement has missed" {
    verdicts false <<'END'
DELETE FROM t WHERE id = 1; INSERT INTO t VALUES (1, 10, 1, 0)|UPDATE t SET w = 3 WHERE id = 1
UPDATE t SET v = 3 - v WHERE id < 3|UPDATE t SET w = 3 WHERE v = 1
UPDATE t SET v = 2 WHERE id = 1|UPDATE t SET u = 11, w = (SELECT count(*) FROM t WHERE v = 2) WHERE id = 1
UPDATE t SET v = 2 WHERE id = 1|UPDATE t SET w = (SELECT count(*) FROM t WHERE v = 2) WHERE v = 1 OR v = 3 OR v = 2
UPDATE t SET v = 9 WHERE id = 1|SELECT * FROM t WHERE v > 0 ORDER BY v LIMIT 1 FOR UPDATE
UPDATE t SET v = 9 WHERE id = 1|SELECT * FROM t WHERE v > 0 ORDER BY v FOR UPDATE
UPDATE t SET v = 2 WHERE id = 1|UPDATE t SET w = 3 FROM s WHERE id = 1 AND k = v
UPDATE t SET v = 2 WHERE id = 1|UPDATE t SET w = 3 FROM (SELECT k FROM s LIMIT 2) x WHERE v = k
UPDATE t SET v = 2 WHERE id = 1|UPDATE t SET w = 3 FROM s WHERE k = v
UPDATE t SET v = 2 WHERE id = 1|DELETE FROM t WHERE EXISTS (SELECT 1 FROM s WHERE k = v)
UPDATE t SET w = 9 WHERE id = 1|SELECT * FROM t ORDER BY w, id LIMIT 1 FOR UPDATE
END
}

@test "an insert of a key that was deleted after the snapshot is serializable, unless the old row was read" {
    level='repeatable read'
    verdicts true <<<'DELETE FROM t WHERE id = 1|INSERT INTO t VALUES (1, 11, 1, 0)'
    verdicts false <<<'DELETE FROM t WHERE id = 1|INSERT INTO t SELECT 1, 11, v, w FROM t WHERE id = 1'
}

@test "under load, single statements by key have no anomalies" {
    printf '%s\n' "$schema" '-- transaction indexed' 'UPDATE t SET v = v + 1 WHERE id = 1;' \
        '-- transaction other' 'UPDATE t SET w = w + 1 WHERE u = 10;' >app.sql
    "$ccsim" run app.sql --level 'read committed' --set 'algorithm=postgres, mysql' --set system.terminals=4 \
        --set experiment.warmup=0 --set experiment.duration=200ms --set experiment.replications=1 \
        -q -j 1 --no-plot -o out
    awk -F, 'NR == 1 { for (i = 1; i <= NF; i++) at[$i] = i; next }
        { print ($at["commits"] > 100), $at["anomalies"] }' out/runs.csv | diff - <(printf '1 0\n1 0\n')
}

@test "a rival's entry in a non-unique index is a conflict, and no duplicate key" {
    printf '%s\n' "$schema" 'T1: BEGIN;' 'T1: UPDATE t SET v = 2 WHERE u = 10;' '-- pace: T2 pauses after 4 steps' \
        'T2: UPDATE t SET v = v + 1 WHERE u = 10;' 'T1: COMMIT;' '-- pace: T2 goes on' >t.sql
    "$ccsim" play t.sql -a occ --json >out.json
    [ "$(jq -c '[.steps[2].code, .serializable]' out.json)" = '["40001",true]' ]
}

@test "an UPDATE changes a row once, although a rival has moved its index entry ahead" {
    for change in 'u = u + 1|13,1' 'v = v + 1|12,2'; do
        printf '%s\n' "$schema" 'T1: BEGIN TRANSACTION;' 'T1: UPDATE t SET u = u + 1 WHERE u BETWEEN 10 AND 15;' \
            'T2: UPDATE t SET u = u + 1 WHERE u BETWEEN 10 AND 15;' "T3: UPDATE t SET ${change%|*} WHERE u BETWEEN 10 AND 15;" \
            'T1: COMMIT;' >t.sql
        "$ccsim" play t.sql -a sqlserver-ru --json >out.json
        [ "$(jq -c '.final.t[0][1:3]' out.json)" = "[${change#*|}]" ]
    done
}

@test "a time stamp beside an increment is no lost update" {
    printf '%s\n' 'CREATE TABLE hive (id int PRIMARY KEY, bees int, counted timestamp);' \
        'INSERT INTO hive VALUES (1, 10, NULL);' 'T1: BEGIN;' 'T1: SELECT bees FROM hive WHERE id = 1;' \
        {T2,T1}': UPDATE hive SET bees = bees + 1, counted = now() WHERE id = 1;' 'T1: COMMIT;' >hive.sql
    "$ccsim" play hive.sql | grep 'update after a stale read'
    sed -i 's/bees + 1/11/' hive.sql
    "$ccsim" play hive.sql | grep 'lost update'
}
