#!/usr/bin/env bats
# InnoDB's descending indexes.
# shellcheck disable=SC2154 # common.bash sets ccsim
load ../common

# waits STATEMENT ROWS GAPS: after the statement, these rows are locked, and inserts of these values of b wait.
waits() {
    {
        echo "CREATE TABLE t (id int PRIMARY KEY, a int NOT NULL, b ${type:-int}, n int, KEY k (a, b DESC));
            INSERT INTO t VALUES (1, 1, 10, 0), (2, 1, 20, 0), (3, 1, 30, 0), (4, 1, 40, 0), (5, 1, NULL, 0), (6, 2, 10, 0);
            BEGIN; $1; -- T0"
        for id in 1 2 3 4 5; do echo "UPDATE t SET n = 9 WHERE id = $id; -- T$id"; done
        for b in 15 25 35 45; do echo "INSERT INTO t VALUES ($b, 1, $b, 0); -- T$b"; done
        echo "ROLLBACK; -- T0"
    } >case.sql
    "$ccsim" play case.sql -a mysql --json >case.json
    run jq -r '[.steps[] | select(.resumed_after) | .session[1:]] | join(" ")' case.json
    [ "$output" = "$2 $3" ]
}

@test "a range locks the gaps in the order of the index" {
    waits "SELECT * FROM t FORCE INDEX (k) WHERE a = 1 AND b >= 30 FOR UPDATE" "3 4" "25 35 45"
    waits "UPDATE t FORCE INDEX (k) SET n = 1 WHERE a = 1 AND b BETWEEN 25 AND 35" "2 3" "25 35"
    waits "SELECT * FROM t FORCE INDEX (k) WHERE a = 1 AND b < 20 FOR UPDATE" "1" "15"
    type='varchar(9)' waits "SELECT * FROM t FORCE INDEX (k) WHERE a = 1 AND b LIKE '3%' FOR UPDATE" "3" "25 35"
}

@test "the index gives a mixed order, and a list follows the index" {
    waits "SELECT * FROM t FORCE INDEX (k) WHERE a = 1 ORDER BY b DESC, id LIMIT 1 FOR UPDATE" "4" "45"
    waits "SELECT * FROM t FORCE INDEX (k) WHERE a = 1 AND b IN (20, 30) ORDER BY b DESC LIMIT 1 FOR UPDATE" "3" "35"
}

@test "MySQL reads no range of a descending column backwards, and takes no shortcut to max" {
    waits "SELECT * FROM t FORCE INDEX (k) WHERE a = 1 AND b > 20 ORDER BY b LIMIT 1 FOR UPDATE" "3 4" "25 35 45"
    waits "SELECT max(b) FROM t WHERE a = 1 FOR UPDATE" "1 2 3 4 5" "15 25 35 45"
}

@test "a timed run keeps a descending index consistent" {
    printf '%s\n' 'CREATE TABLE m (id int AUTO_INCREMENT PRIMARY KEY, room int, n int, KEY (room, id DESC), KEY (n DESC));' \
        'INSERT INTO m (room, n) VALUES (1, 1);' '-- transaction post' '\set r random(1, 5)' '\set n random(1, 100000)' \
        'INSERT INTO m (room, n) VALUES (:r, :n);' 'SELECT n FROM m WHERE room = :r ORDER BY id DESC LIMIT 1;' \
        '-- invariant range: SELECT count(*) = (SELECT sum(n < 50000) FROM m USE INDEX ()) FROM m WHERE n < 50000' >app.sql
    "$ccsim" run app.sql --set algorithm=mysql --set system.terminals=4 --set experiment.warmup=0 \
        --set experiment.duration=1s --set experiment.replications=1 -q --no-plot -j 1 -o out
    grep -qw ok out/runs.csv
}
