#!/usr/bin/env bats
# An INSERT excuses the condition of its \if only if the branch creates the missing row and fetches its id.
# shellcheck disable=SC2154
load ../common

# answer LINE...: the first line of the answer for a transaction type without BEGIN.
answer() {
    printf '%s\n' 'CREATE TABLE t (id serial PRIMARY KEY, n int UNIQUE); CREATE TABLE log (n int);' \
        'INSERT INTO t (n) VALUES (0);' '-- transaction a' "$@" >in.sql
    "$ccsim" explore in.sql -a postgres >answer.txt
    head -n 1 answer.txt
}

is_unsafe_with() {
    answer "${default:-SELECT 0 AS v \gset}" 'SELECT n FROM t WHERE id = 1 \gset' '\if :n = 0' "$@" '\endif' \
        'UPDATE t SET n = n + :v WHERE id = 1;' | grep '^Not safe'
}

@test "a row in a log does not hide the choice of a value" {
    is_unsafe_with 'INSERT INTO log VALUES (1);' 'SELECT 1 AS v \gset'
}

@test "neither does a value that comes from the log" {
    is_unsafe_with 'INSERT INTO log VALUES (1) RETURNING n AS v \gset'
}

@test "neither does a new row in the same table" {
    is_unsafe_with 'INSERT INTO t (n) VALUES (NULL) RETURNING 1 AS v \gset'
    default='\set v 0' is_unsafe_with 'INSERT INTO t (n) VALUES (NULL) RETURNING 1 AS v \gset'
}

@test "the id of a missing row may come from RETURNING or from the other branch" {
    answer 'SELECT count(*) AS found FROM t WHERE n = 1 \gset' '\if :found = 0' \
        'INSERT INTO t (n) VALUES (1) ON CONFLICT (n) DO UPDATE SET n = 1 RETURNING id \gset' '\else' \
        'SELECT id FROM t WHERE n = 1 \gset' '\endif' 'INSERT INTO log VALUES (:id);' | grep '^Safe'
}

@test "a note names the branch that counts as creating a row" {
    local steps=('SELECT n, n - n AS v FROM t WHERE id = 1 \gset' '\if :n = 5'
        'INSERT INTO t (n) VALUES (NULL) RETURNING 1 AS v \gset' '\endif' 'INSERT INTO log VALUES (:v);')
    answer "${steps[@]}"
    tr -s ' \n' ' ' <answer.txt | grep -F 'assumes that the \if in line 5 only creates a missing row'
    answer 'BEGIN;' "${steps[@]}" 'COMMIT;'
    absent assumes answer.txt
}
