#!/usr/bin/env bats
# A write can depend on a read through an \if that ends before the write.
load ../common

# answer LINE...: the first line of the answer for a transaction type without BEGIN.
answer() {
    printf '%s\n' 'CREATE TABLE t (id serial PRIMARY KEY, n int UNIQUE); CREATE TABLE u (t int);' \
        'INSERT INTO t (n) VALUES (0);' '-- transaction a' "$@" >in.sql
    "$ccsim" explore in.sql -a postgres >answer.txt
    head -n 1 answer.txt
}

@test "a branch that chooses a value joins its condition to the write" {
    for choice in '\set v 1' 'SELECT 1 AS v \gset'; do
        answer '\set v 0' 'SELECT n FROM t WHERE id = 1 \gset' '\if :n = 0' "$choice" '\endif' \
            'UPDATE t SET n = n + :v WHERE id = 1;' | grep '^Not safe'
    done
}

@test "a branch that creates a missing row and fetches its id does not" {
    answer 'SELECT count(*) AS found, max(id) AS id FROM t WHERE n = 1 \gset' '\if :found = 0' \
        'INSERT INTO t (n) VALUES (1) ON CONFLICT DO NOTHING;' 'SELECT id FROM t WHERE n = 1 \gset' '\endif' \
        'INSERT INTO u VALUES (:id);' | grep '^Safe'
}
