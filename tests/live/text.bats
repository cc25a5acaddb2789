#!/usr/bin/env bats
# Awkward but legal names and values keep their meaning on a server.

load common

setup_file() { start_server mariadb; }

@test "a minus sign joins no operator, and a dollar quote may have any letter" {
    cat >app.sql <<'SQL'
CREATE FUNCTION one() RETURNS int AS $é$ SELECT 1; $é$ LANGUAGE sql;
-- transaction subtract
\set n -2
SELECT 5%:n, one()!=:n;
DO $$ BEGIN ASSERT 1-:n = 3; END $$;
SQL
    "$ccsim" run app.sql --on postgres "${briefly[@]}"
}

@test "sessions inherit binary values, and variables with quoted or dotted names" {
    cat >app.sql <<'SQL'
SELECT x'4100ff', 'é''', 6 INTO @bytes, @`a; b`, @a.b;
SELECT concat(hex(@bytes), hex(@`a; b`), @a.b) AS seen; -- T1
SQL
    run -0 "$ccsim" play app.sql --on "$url"
    [[ $output == *4100FFC3A9276* ]]
}

@test "explore restores a table whose names have backticks, without repeating the set-up" {
    cat >app.sql <<'SQL'
CREATE TABLE `t``;'\` (`n``;` int);
INSERT INTO `t``;'\` VALUES (0);
CREATE TRIGGER `g``;` BEFORE UPDATE ON `t``;'\` FOR EACH ROW SET NEW.`n``;` = OLD.`n``;` + 1;
SHOW PRIVILEGES;
SQL
    printf 'SELECT %d;\n' {1..20} >>app.sql
    cat >>app.sql <<'SQL'
UPDATE `t``;'\` SET `n``;` = 9; SELECT 1; -- T1
UPDATE `t``;'\` SET `n``;` = 9; SELECT 2; -- T2
-- invariant restored: SELECT `n``;` <= 2 FROM `t``;'\`
SQL
    sql "SET GLOBAL log_output = 'TABLE', GLOBAL general_log = 1"
    "$ccsim" explore app.sql --on "$url" --json | jq -e '.findings == []'
    sql 'SET GLOBAL general_log = 0'
    [ "$(sql "SHOW GLOBAL STATUS LIKE 'Com_show_privileges'" | cut -f 2)" -le 2 ]

    # MySQL 9.6 lacks md5 by default.
    [ "$(sql "SELECT sum(argument LIKE '%md5(%'), max(argument LIKE '%sha2(%') FROM mysql.general_log")" = $'0\t1' ]
}

@test "a pasted function loses its no-break spaces and curly quotes, except in its texts" {
    sed 's/~/\xc2\xa0/g' >app.sql <<'SQL'
CREATE FUNCTION f() RETURNS text AS $body$ BEGIN
~~RETURN ascii(‘~’) || '/' || ascii($$~$$);
END $body$ LANGUAGE plpgsql;
SELECT f(); -- T1
SQL
    run -0 "$ccsim" play app.sql --on postgres
    [[ $output == *160/160* ]]
}

# refuses_backslash TARGET SETTING BACKSLASH WORDS
refuses_backslash() {
    cat >app.sql <<SQL
$2;
-- transaction look
SELECT 'it''s' AS plain, concat($3, ''', 1 -- ') AS x \\gset
SELECT 'key :plain';
SELECT 'key :x';
SQL
    run -2 "$ccsim" run app.sql --on "$1" "${briefly[@]}" --skip-simulation
    echo "$output"
    [[ $output == *"app.sql:5:"*"cannot quote the variable x"*"$4"* ]]
}

@test "a text with a backslash is refused where a setting changes the meaning of backslashes" {
    refuses_backslash postgres 'SET standard_conforming_strings = off' 'chr(92)' standard_conforming_strings
    refuses_backslash postgres "SET NAMES 'GBK'" 'chr(92)' UTF-8
    refuses_backslash "$url" "SET sql_mode = 'NO_BACKSLASH_ESCAPES'" 'char(92 USING utf8mb4)' NO_BACKSLASH_ESCAPES
    refuses_backslash "$url" 'SET NAMES gbk' 'char(92 USING utf8mb4)' UTF-8
}

@test "a backslash and a quote stay text in each form of a string" {
    cat >app.sql <<'SQL'
-- transaction look
SELECT chr(92) || '''' AS x \gset
SELECT 1 / (:x || ':x' || E':x'
    ':x' = repeat(chr(92) || '''', 4))::int;
SQL
    "$ccsim" run app.sql --on postgres "${briefly[@]}" --skip-simulation
}
