#!/usr/bin/env bats
# Queries that ccsim refuses, and plans that it doubts. tests/sql/cases/query_corners.jsonl.xz has the measured ones.
# shellcheck disable=SC2154 # common.bash sets ccsim
load ../common

# Plays one statement under an algorithm.
play() {
    printf '%s\n' "CREATE TABLE t (id int PRIMARY KEY, g int, h int, v int, ok boolean);" \
        "CREATE INDEX by_g ON t (g, h);" "$2; -- T1" >case.sql
    run timeout 20 "$ccsim" play case.sql -a "$1"
}

refuses() {
    play postgres "$1"
    [ "$status" -eq 2 ]
    [[ $output == case.sql:3:*"$2"* ]]
}

@test "PostgreSQL refuses a column that GROUP BY lacks, and MySQL does not" {
    refuses "SELECT *, count(*) FROM t" "t.id in GROUP BY"
    refuses "SELECT g FROM t GROUP BY g ORDER BY v" "t.v in GROUP BY"
    refuses "SELECT g FROM t GROUP BY g HAVING ok" "t.ok in GROUP BY"
    refuses "SELECT u.g FROM t, t u GROUP BY t.g, t.id" "u.g in GROUP BY"
    refuses "SELECT (SELECT t.id) FROM t GROUP BY g" "t.id in GROUP BY"
    play mysql "SELECT id FROM t GROUP BY g"
    [ "$status" -eq 0 ]
}

@test "PostgreSQL refuses a condition that is no boolean" {
    refuses "DELETE FROM t WHERE ok AND NOT g" "boolean in WHERE"
    refuses "SELECT 1 FROM t JOIN t u ON u.g" "boolean in ON"
    refuses "SELECT g FROM t GROUP BY g HAVING count(*)" "boolean in HAVING"
}

@test "a partial index is no arbiter without its condition" {
    for where in "" "WHERE u = 1"; do
        printf '%s\n' "CREATE TABLE t (u int, ok boolean); CREATE UNIQUE INDEX p ON t (u) WHERE ok;" \
            "INSERT INTO t VALUES (1, true) ON CONFLICT (u) $where DO NOTHING; -- T1" >case.sql
        run "$ccsim" play case.sql
        [ "$status" -eq 2 ]
        [[ $output == *"no unique index that matches ON CONFLICT"* ]]
    done
}

@test "the uses of WITH and DISTINCT ON that are not modelled are refused" {
    refuses "WITH c AS (SELECT id FROM t FOR UPDATE) SELECT 1 FROM c x, c y LIMIT 1" "move the LIMIT into WITH"
    refuses "SELECT (WITH c AS (SELECT t.g) SELECT 1 FROM c x, c y) FROM t" "a second use of c"
    refuses "SELECT DISTINCT ON (g) id FROM t ORDER BY id" "ORDER BY must begin"
    local with="WITH c0 AS (SELECT 1 AS n)"
    for i in {1..20}; do with+=", c$i AS (SELECT x.n FROM c$((i - 1)) x, c$((i - 1)) y)"; done
    refuses "$with SELECT n FROM c20" "at most 64 tables"
}

@test "a note says when the server may use an index that ccsim does not" {
    for where in "g <> 1" "g IS NOT NULL" "id NOT IN (1, 2)" "id = 1 OR g = 2" "g = 1 AND h <> 2" \
        "(g = 1 AND h > 2) OR g = 2"; do
        play mysql "DELETE FROM t WHERE $where"
        [[ $output == *"note:"*"uses no index for an OR"* ]]
    done
    for where in "v <> 1" "id = 1 AND g <> 2" "id = 1 OR v = 2" "(g, h) IN ((1, 2), (3, 4))"; do
        play mysql "DELETE FROM t WHERE $where"
        [[ $status -eq 0 && $output != *"note:"* ]]
    done
    play mysql "SELECT * FROM t WHERE g <> 1"
    [[ $status -eq 0 && $output != *"note:"* ]]
    play postgres "DELETE FROM t WHERE g <> 1"
    [[ $status -eq 0 && $output != *"note:"* ]]
}

@test "only an INSERT takes a row of VALUES without a value" {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY DEFAULT 7);' '-- T1' 'INSERT INTO t VALUES ();' >empty.sql
    "$ccsim" play -a mysql empty.sql | grep -F '(7)'
    echo 'SELECT * FROM (VALUES ()) v, t;' >>empty.sql
    run "$ccsim" play -a mysql empty.sql
    [ "$status" -eq 2 ]
    [[ "$output" == "empty.sql:4:"*"needs a value"* ]]
}
