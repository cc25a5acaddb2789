#!/usr/bin/env bats
# Work that the compiler or the session leaves out. Each test compares a play with one in which that work is done.
# shellcheck disable=SC2154 # common.bash sets ccsim

load ../common

# outcome ALGORITHM: plays the standard input, and prints what happened to the steps of T1 and T2, and the final rows.
outcome() {
    cat >case.sql
    "$ccsim" play case.sql -a "$1" --json --locks |
        jq -ce '[[.steps[] | select(.session != "T3") | del(.sql, .line)], .final]'
}

@test "an UPDATE does not depend on whether it assigns its unchanged columns" {
    updates() {
        cat <<END
CREATE TABLE p (id int PRIMARY KEY, a int, b int, c int, twice int GENERATED ALWAYS AS (2 * b) STORED UNIQUE);
CREATE INDEX ON p (a);
CREATE UNIQUE INDEX ON p ((c + 1));
CREATE TABLE k (id int PRIMARY KEY, p int REFERENCES p (twice) ON UPDATE CASCADE);
INSERT INTO p (id, a, b, c) VALUES (1, 0, 1, 1), (2, 0, 2, 2);
INSERT INTO k VALUES (1, 2);
UPDATE p SET b = 3$1, c = 1 WHERE id = 1; -- T1
SELECT id FROM p WHERE a = 0; -- T1
SELECT id FROM p WHERE twice = 6; -- T1
UPDATE p SET c = 2$1 WHERE id = 1; -- T1
UPDATE p SET b = 2$1 WHERE id = 1; -- T1
END
    }
    for algorithm in postgres 2pl; do
        short=$(updates '' | outcome "$algorithm")
        [ "$(jq -c '[.[0][].code, .[1].k]' <<<"$short")" = '[null,null,null,"23505","23505",[[1,6]]]' ]
        [ "$short" = "$(updates ', id = id, a = a' | outcome "$algorithm")" ]
    done
}

@test "an integer finds the same keys as the equal decimal" {
    searches() {
        echo 'CREATE TABLE t (id bigint PRIMARY KEY); INSERT INTO t VALUES (-1), (5), (9223372036854775806);'
        echo 'BEGIN; -- T1'
        for key in -1 0 5 9223372036854775806 9223372036854775807; do
            echo "SELECT id FROM t WHERE id = $key$1 FOR UPDATE; -- T1"
        done
    }
    for algorithm in postgres mysql 2pl; do
        short=$(searches '' | outcome "$algorithm")
        [ "$(jq -c '[.[0][1:][].rows | length]' <<<"$short")" = '[1,0,1,1,0]' ]
        [ "$short" = "$(searches .0 | outcome "$algorithm")" ]
    done
}

@test "queries behave the same with and without their metadata locks" {
    deadlock() {
        cat <<END
CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0), (2, 0);
$1; -- T3
BEGIN; UPDATE t SET v = 1 WHERE id = 1; SELECT GET_LOCK('n', 0); -- T1
BEGIN; SAVEPOINT s; UPDATE t SET v = 2 WHERE id = 2; SELECT GET_LOCK('n', 0); -- T2
UPDATE t SET v = 1 WHERE id = 2; -- T1
UPDATE t SET v = 2 WHERE id = 1; -- T2
COMMIT; -- T1
END
    }
    for algorithm in mysql mariadb; do
        short=$(deadlock 'SELECT 1' | outcome "$algorithm")
        [[ $short == *'"1213"'* ]]
        [ "$short" = "$(deadlock 'UNLOCK TABLES' | outcome "$algorithm")" ]
    done
}
