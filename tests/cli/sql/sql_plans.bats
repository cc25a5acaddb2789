#!/usr/bin/env bats
# The rules of the plan, and the notes on the choices that a server has.
# shellcheck disable=SC2154 # common.bash sets ccsim
load ../common
load sql_plans

@test "a list of unique keys wins over an equality" {
    locks mysql "UPDATE t SET v = 1 WHERE g = 1 AND id IN (1, 2)" "1 2"
    locks mysql "UPDATE t SET v = 1 WHERE g = 1 AND sku IN ('fig', 'pear')" "1 3"
}

@test "MySQL reads NOT of an integer as an equality with 0" {
    locks mysql "UPDATE t SET v = 1 WHERE NOT done" "1 2"
    locks mariadb "UPDATE t SET v = 1 WHERE NOT done" "1 2"
}

@test "the constant parts of an OR do not count" {
    locks mysql "UPDATE t SET v = 1 WHERE (NULL IS NULL OR g = NULL) AND (2 IS NULL OR id = 2)" "2"
    locks mysql "UPDATE t SET v = 1 WHERE (1 = 0 AND v = 0) OR (id = 2 AND v = 0)" "2"
    locks postgres "UPDATE t SET v = 1 WHERE 1 = 1 OR id = 2" "1 2 3 4 5"
    locks postgres "UPDATE t SET v = 1 WHERE 1 = 0 OR NULL = 1" ""
}

@test "an index of InnoDB ends with the primary key" {
    locks mysql "SELECT * FROM t FORCE INDEX (by_done) WHERE done = 1 AND id > 3 ORDER BY id LIMIT 1 FOR UPDATE" "4"
}

@test "a locking SELECT of InnoDB tests an entry before it locks the row, but an UPDATE does not" {
    locks mysql "SELECT * FROM t WHERE g = 1 AND k = 1 FOR UPDATE" "1 3"
    locks mysql "SELECT * FROM t WHERE g = 1 AND k + v = 1 FOR UPDATE" "1 2 3"
    locks mysql "UPDATE t SET v = 1 WHERE g = 1 AND k = 1" "1 2 3"
}

@test "MySQL releases the rows that OFFSET skips, at READ COMMITTED and without a sort" {
    locks mysql "SELECT * FROM t ORDER BY id LIMIT 1 OFFSET 2 FOR UPDATE" "3" --level rc
    locks mysql "SELECT * FROM t ORDER BY id LIMIT 1 OFFSET 2 FOR UPDATE" "1 2 3"
    locks mysql "SELECT * FROM t ORDER BY v LIMIT 1 OFFSET 2 FOR UPDATE" "1 2 3 4 5" --level rc
}

@test "a condition moves into a query in FROM, unless that has a LIMIT" {
    for algorithm in mysql mariadb postgres; do
        locks $algorithm "SELECT * FROM (SELECT v, id AS n FROM t FOR UPDATE) p WHERE p.n = 2" "2"
        locks $algorithm "SELECT * FROM (SELECT id FROM t ORDER BY id LIMIT 3 FOR UPDATE) p WHERE p.id + 0 = 2" "1 2 3"
    done
}

@test "MySQL scans the outer table of an IN subquery with aggregates" {
    locks mysql "UPDATE t SET v = 1 WHERE id IN (SELECT t_id FROM u GROUP BY t_id HAVING sum(cart) = 7)" "1 2 3 4 5"
    locks mariadb "UPDATE t SET v = 1 WHERE id IN (SELECT max(t_id) FROM u)" "1 2 3 4 5"
}

@test "PostgreSQL uses a partial index whose condition follows from the query" {
    local index="CREATE INDEX part ON t (v) WHERE k IN (1, 2) AND h IS NOT NULL"
    plan "$index" "SELECT * FROM t WHERE v = 0 AND h > 1 AND (k = 1 OR (k = 2 AND g > 1))"
    [[ $output == *"index part"* ]]
    plan "$index" "SELECT * FROM t WHERE v = 0 AND h > 1 AND (k = 1 OR k = 3)"
    [[ $output != *"index part"* ]]
    plan "$index" "SELECT * FROM t WHERE v = 0 AND k = 1"
    [[ $output != *"index part"* ]]
}

@test "a volatile function bounds no index" {
    local table="CREATE TABLE w (id int PRIMARY KEY, due timestamp); CREATE INDEX by_due ON w (due)"
    plan "$table" "SELECT id FROM w WHERE due <= clock_timestamp() ORDER BY id LIMIT 1"
    [[ $output == *"primary key"* ]]
    plan "$table" "SELECT id FROM w WHERE due <= now() ORDER BY id LIMIT 1"
    [[ $output == *by_due* ]]
}

@test "a note names the other index and its hint, which ends the note" {
    notes mysql "UPDATE t SET v = 2 WHERE g = 1 AND done = 0"
    [[ $output == *"in step 3, ccsim uses the index by_g"*"FORCE INDEX (by_done)"* ]]
    notes mysql "UPDATE t FORCE INDEX (by_done) SET v = 2 WHERE g = 1 AND done = 0"
    [[ $output == *"uses the index by_done"* && $output != *note:* ]]
    notes mysql "UPDATE t SET v = 2 WHERE done = 0 AND id <= 3"
    [[ $output == *"FORCE INDEX (PRIMARY)"* ]]
    notes mysql "SELECT * FROM t WHERE g = 1 ORDER BY id LIMIT 1 FOR UPDATE"
    [[ $output == *"FORCE INDEX (PRIMARY)"* ]]
    notes mysql "UPDATE t SET v = 2 WHERE g < 3"
    [[ $output == *"scans the whole table"*"USE INDEX ()"* ]]
    notes mysql "UPDATE t USE INDEX () SET v = 2 WHERE g < 3"
    [[ $output == *"locks every row"* && $output != *note:* ]]
}

@test "a note names another order of the tables or of the rows" {
    notes mysql "UPDATE t SET v = 2 WHERE EXISTS (SELECT 1 FROM u WHERE u.t_id = t.id AND cart = 7)"
    [[ $output == *"in step 3"*"a join that begins with u"* ]]
    notes mysql "UPDATE t JOIN u ON u.t_id = t.id SET v = 2 WHERE g = 1 AND cart = 7"
    [[ $output == *"in step 3"*"it begins with t"* ]]
    notes postgres "UPDATE t SET v = 2 WHERE sku IN ('apple', 'pear')"
    [[ $output == *"in step 3"*"stored order"*"/*+ SeqScan(t) */"* ]]
}

@test "explore shows the note with its line, even if the written order has no wait" {
    notes postgres "UPDATE t SET v = 2 WHERE sku IN ('fig', 'pear')"
    [[ $output == *"final rows"* && $output != *note:* ]]
    notes postgres "UPDATE t SET v = 2 WHERE sku IN ('fig', 'pear')" explore
    [[ $output == *"in line 8"*"SeqScan(t)"* ]]
}

@test "a plan without a choice has no note" {
    for where in "id = 2 AND g = 1" "done = false" "g = 1 AND h = 2 AND k = 2" "g = 1 AND id IN (1, 2)" "id > 1"; do
        for algorithm in mysql postgres; do
            notes $algorithm "UPDATE t SET v = 2 WHERE $where"
            [[ $output == *"final rows"* && $output != *note:* ]]
        done
    done
}

@test "a search for a text that is longer than the prefix of its index has a note" {
    for text in ab abcd; do
        printf '%s\n' 'CREATE TABLE f (id int PRIMARY KEY, path varchar(9), KEY by_path (path(3)));' \
            "T1: DELETE FROM f WHERE path = '$text';" >prefix.sql
        "$ccsim" play prefix.sql -a mysql >"$text"
    done
    grep -q 'by_path has only a prefix' <(tr -s '\n ' ' ' <abcd)
    [ "$(grep -c note: ab)" -eq 0 ]
}

@test "safe updates depend on the plan, so the setting is refused unless it is off" {
    for value in 0 1; do
        { schema && echo "T1: SET sql_safe_updates = $value;"; } >safe.sql
        run "$ccsim" play safe.sql -a mysql
        [ "$status" -eq $((2 * value)) ]
    done
    [[ $output == *sql_safe_updates* ]]
}
