#!/usr/bin/env bats
# Plans of joins and of tied indexes, and the notes on them.
# shellcheck disable=SC2154 # common.bash sets ccsim
load ../common
load sql_plans

@test "InnoDB begins a join with the table whose unique key is constant" {
    for algorithm in mysql mariadb; do
        locks $algorithm "UPDATE t JOIN u ON u.t_id = t.id SET v = 1 WHERE u.id = 2" "3"
        locks $algorithm "SELECT v FROM t JOIN u ON u.cart = t.g + 5 AND u.t_id = t.id AND u.id = 1 FOR UPDATE" "2"
    done
    notes mysql "UPDATE t JOIN u ON u.t_id = t.g SET v = 2 WHERE u.id = 1"
    [[ $output == *"final rows"* && $output != *note:* ]]
}

@test "InnoDB does not bound a search with a comparison of rows" {
    locks mysql "SELECT * FROM t FORCE INDEX (by_g) WHERE (g, h) > (2, 0) ORDER BY g, h LIMIT 1 FOR UPDATE" "1 2 3 4"
    locks postgres "SELECT * FROM t WHERE (g, h) > (2, 0) ORDER BY g, h LIMIT 1 FOR UPDATE" "4"
}

@test "a note names MySQL's other order of a join or a subquery" {
    notes mysql "SELECT * FROM t JOIN u ON u.cart = t.id FOR UPDATE"
    [[ $output == *"in step 3"*"write that table first"* ]]
    notes mysql "SELECT * FROM t LEFT JOIN u ON u.cart = t.id WHERE u.id = 1 FOR UPDATE"
    [[ $output == *"in step 3"*"write that table first"* ]]
    notes mysql "UPDATE t SET v = 2 WHERE EXISTS (SELECT 1 FROM u WHERE u.cart = t.id)"
    [[ $output == *"in step 3"*"a join that begins with u"* ]]
    notes mysql "UPDATE t SET v = 2 WHERE id IN (SELECT t_id FROM u)"
    [[ $output == *"in step 3"*"may scan all of t"* ]]
    notes mysql "UPDATE t SET v = 2 WHERE id IN (SELECT t_id FROM u WHERE cart = 7)"
    [[ $output == *"final rows"* && $output != *note:* ]]
}

@test "a note names MySQL's scans of a small table" {
    notes mysql "SELECT id FROM t WHERE id IN (1, 2, 3) FOR UPDATE"
    [[ $output == *"in step 3"*"may scan the index"* ]]
    notes mysql "SELECT v FROM t WHERE id IN (1, 2, 3) FOR UPDATE"
    [[ $output == *"final rows"* && $output != *note:* ]]
    notes mysql "SELECT * FROM t ORDER BY g LIMIT 3 FOR UPDATE"
    [[ $output == *"in step 3"*"USE INDEX ()"* ]]
}

@test "a note names PostgreSQL's stored order in a join, and under a LIMIT" {
    notes postgres "UPDATE t SET v = 2 FROM (VALUES (2), (1)) x (id) WHERE t.id = x.id"
    [[ $output == *"in step 3"*"in which the join finds them"* ]]
    notes postgres "SELECT id FROM t WHERE done = false LIMIT 1 FOR UPDATE SKIP LOCKED"
    [[ $output == *"in step 3"*"stored order"* ]]
}

@test "a prefix in LIKE raises no doubt about letters" {
    notes mysql "UPDATE t SET v = 2 WHERE sku LIKE 'apple%'"
    [[ $output == *"final rows"* && $output != *note:* ]]
}

@test "a refusal names a correlated row IN, and a system column" {
    notes postgres "SELECT 1 FROM t WHERE (g, h) IN (SELECT cart, id FROM u WHERE t_id = t.id)"
    [[ $output == *"a row IN a subquery that uses the outer query"* ]]
    notes postgres "SELECT xmax FROM t"
    [[ $output == *"does not model the system column xmax"* ]]
}

@test "a note names ANALYZE in a session" {
    notes mysql "ANALYZE TABLE t"
    [[ $output == *"in step 3, ccsim ignores ANALYZE"* ]]
}

@test "of two indexes with the same equalities, the one that gives the order wins" {
    plan "CREATE INDEX by_v ON t (g, v)" "SELECT * FROM t WHERE g = 1 ORDER BY v LIMIT 1 FOR UPDATE"
    [[ $output == *by_v* ]]
    notes mysql "CREATE INDEX by_v ON t (g, v); SELECT * FROM t WHERE g = 1 ORDER BY v LIMIT 1 FOR UPDATE"
    [[ $output == *"uses the index by_v"*"FORCE INDEX (by_g)"* ]]
    { schema && echo "CREATE INDEX by_v ON t (g, v); SELECT v FROM t WHERE g = 1 FOR SHARE; -- T1"; } | sed 's/; SELECT/;\nSELECT/' >case.sql
    [[ $("$ccsim" play case.sql -a mysql --json | jq -r .note) == *"FORCE INDEX (by_v)"* ]]
}

@test "PostgreSQL reads a descending index in its own order" {
    { schema && printf '%s\n' "CREATE INDEX next ON t (v DESC, id);" "SELECT id FROM t ORDER BY v DESC LIMIT 1; -- T1"; } >case.sql
    [[ $("$ccsim" play case.sql) == *"id = 1"* ]]
}

@test "a migration with IF NOT EXISTS takes effect when it is repeated after a timeout" {
    local alter="ALTER TABLE u ADD COLUMN IF NOT EXISTS n int DEFAULT 77; -- T2"
    { schema && printf '%s\n' "BEGIN; SELECT 1 FROM u; -- T1" "SET lock_timeout = 100; $alter" "SELECT 1; -- T2" \
        "COMMIT; -- T1" "$alter" "SELECT n FROM u WHERE id = 1; -- T1"; } >case.sql
    [[ $("$ccsim" play case.sql) == *55P03*"n = 77"* ]]
}
