#!/usr/bin/env bats
# Collations, char(n), floats and strict mode: what the servers do, and the notes where ccsim may differ.
load ../common

# note ALGORITHM COLUMNS STATEMENTS: prints the note of a play on the table t.
note() {
    printf 'CREATE TABLE t (id int PRIMARY KEY, %s);\n%s; -- T1\n' "$2" "$3" >t.sql
    "$ccsim" play t.sql -a "$1" --json | jq -r '.note // ""'
}

@test "the measured corners of values are exact" {
    "$root/tests/sql/cases/compare.py" "$ccsim" "$root/tests/sql/cases/value_corners.jsonl.xz" --share 1 --show 1
}

@test "computing with a float gets a note, but storing one does not" {
    [[ $(note postgres 'f float8' 'UPDATE t SET f = f + 0.1') == *"floats as exact decimals"* ]]
    [[ $(note mysql 'f double' 'SELECT sum(f) FROM t') == *"floats as exact decimals"* ]]
    [[ $(note sqlite 'f decimal(9,2)' 'UPDATE t SET f = f + 0.1') == *"floats as exact decimals"* ]]
    [ -z "$(note postgres 'f float8, d numeric' 'UPDATE t SET f = 0.1, d = d + 0.1')" ]
}

@test "a comparison gets a note only if it depends on letters that are not modelled" {
    [[ $(note mysql 's text' "SELECT 'ж' = 'Ж'") == *"letters beyond ASCII"* ]]
    [[ $(note mysql 's text' "SELECT 'ж' LIKE 'Ж'") == *"letters beyond ASCII"* ]]
    [[ $(note mysql 's text' "SELECT 'ä' COLLATE utf8mb4_swedish_ci = 'a'") == *"letters beyond ASCII"* ]]
    [[ $(note postgres 's text' "SELECT lower('É')") == *"letters beyond ASCII"* ]]
    [ -z "$(note mysql 's text' "SELECT 'é' = 'E', 'aж' = 'bж'")" ]
    [ -z "$(note postgres 's text' "SELECT 'ж' = 'Ж'")" ]
}

@test "SQL Server ignores trailing blanks, and pads char(n)" {
    echo "SELECT iif('a ' = 'A', 1, 0), CAST('a' AS char(3)) + '.', len('a '); -- T1" >t.sql
    [ "$("$ccsim" play t.sql -a sqlserver --json | jq -c '.steps[0].rows')" = '[[1,"a  .",1]]' ]
}

@test "INSERT IGNORE of a value that the server would adjust in another way is refused" {
    printf 'CREATE TABLE t (v tinyint);\nINSERT IGNORE INTO t VALUES (300); -- T1\n' >t.sql
    run "$ccsim" play t.sql -a mysql
    [ "$status" -eq 2 ]
    [[ $output == *"t.sql:2:"*"INSERT IGNORE adjusts"* ]]
}

@test "a file that leaves strict mode gets a note" {
    [[ $(note mysql 'v int' "SET SQL_MODE = ''") == *"stays in strict mode"* ]]
    [ -z "$(note mysql 'v int' "SET sql_mode = 'STRICT_ALL_TABLES'")" ]
    [ -z "$(note mysql 'v int' "SET sql_mode = CONCAT(@@sql_mode, ',NO_ENGINE_SUBSTITUTION')")" ]
}
