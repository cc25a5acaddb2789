#!/usr/bin/env bats
# Enums, times, JSON, bits, quotients and the errors of values. PostgreSQL 18 and MySQL 8.4 gave the same answers.
load ../common

# answers ALGORITHM SET-UP STATEMENT...: prints the error code, the rows or the count of each statement, in one line.
answers() {
    local algorithm=$1
    printf '%s;\n' "$2" >t.sql
    shift 2
    printf 'T1: %s;\n' "$@" >>t.sql
    "$ccsim" play t.sql -a "$algorithm" --json |
        jq -r '[.steps[] | .code // (.rows | values | flatten | map(tostring) | join(",")) // (.count | tostring)] | join(" | ")'
}

# expect ANSWERS ALGORITHM SET-UP STATEMENT...
expect() {
    local wanted=$1
    shift
    diff <(echo "$wanted") <(answers "$@")
}

# refuses WORDS ALGORITHM COLUMN VALUE
refuses() {
    printf 'CREATE TABLE t (v %s);\nT1: INSERT INTO t VALUES (%s);\n' "$3" "$4" >t.sql
    run "$ccsim" play t.sql -a "$2"
    [ "$status" -eq 2 ] && [[ $output == *"t.sql:2:"*"$1"* ]]
}

@test "PostgreSQL's errors of values" {
    expect '22008 | 22007 | 22008 | 22P02 | 42804 | 42804 | 22003 | 22003' postgres \
        "CREATE TABLE t (id int PRIMARY KEY, d date, c time, j jsonb, s text, f boolean)" \
        "UPDATE t SET d = '2024-13-01'" "UPDATE t SET d = 'soon'" "UPDATE t SET c = '24:01'" "UPDATE t SET j = '{a}'" \
        "UPDATE t SET id = s" "UPDATE t SET f = 1" "SELECT abs(-9223372036854775807 - 1)" "SELECT abs(-2147483647 - 1)"
}

@test "MySQL's errors of values name the column" {
    expect '1690 | 1264 | 1265 | 1292 | 1292 | 1292 | 3140 | 1406 | 1406' mysql \
        "CREATE TABLE t (id int PRIMARY KEY, u int unsigned, d datetime, c time, j json, b bit(1), s varchar(3));
         INSERT INTO t (id, u) VALUES (1, 0)" \
        "UPDATE t SET u = u - 1" "UPDATE t SET u = -1" "UPDATE t SET u = '1x'" "UPDATE t SET d = '2024-02-30'" \
        "UPDATE t SET d = '2024-05-05T10:00:00Z'" "UPDATE t SET c = '9:61'" "UPDATE t SET j = '{a}'" "UPDATE t SET b = 2" \
        "INSERT INTO t (id, s) VALUES (7, 'a'), (8, 'long')"
    "$ccsim" play t.sql -a mysql | grep -F "Data too long for column 's' at row 2"
}

@test "a value that ccsim cannot compute is refused" {
    refuses infinity postgres timestamp "'infinity'"
    refuses "time zones by name" postgres timestamptz "'2024-05-05 10:00 Europe/Paris'"
    refuses spelling postgres date "'1/8/2024'"
    refuses spelling postgres interval "'P1D'"
    refuses "bit(n)" postgres "bit(3)" "B'001'"
    refuses "zero dates" mysql datetime "'0000-00-00 00:00:00'"
    refuses spelling mysql date "'24-5-5'"
}

@test "PostgreSQL orders an enum as declared" {
    expect '3,1,2 | 3 | low,high | 22P02 | 22P02 | 1,2' postgres \
        "CREATE TYPE l AS ENUM ('low', 'mid', 'high'); CREATE TABLE t (id int PRIMARY KEY, e l); CREATE INDEX ON t (e);
         INSERT INTO t VALUES (1, 'mid'), (2, 'high'), (3, 'low')" \
        "SELECT id FROM t ORDER BY e" "SELECT id FROM t WHERE e < 'mid'" "SELECT min(e), max(e) FROM t" \
        "SELECT id FROM t WHERE e = 'zz' AND id = 9" "UPDATE t SET e = 'MID'" "SELECT id FROM t WHERE e >= 'mid'"
}

@test "MySQL sorts an enum by its position, but compares its label" {
    expect '3,1,2 | 2,3 | 1,2 | low,high | 3 | 1265 | 1265 | 1 | 1 | high,high,mid' mysql \
        "CREATE TABLE t (id int PRIMARY KEY, e enum('low', 'mid', 'high'), KEY (e));
         INSERT INTO t VALUES (1, 'mid'), (2, 'high'), (3, 'low')" \
        "SELECT id FROM t ORDER BY e" "SELECT id FROM t WHERE e < 'mid' ORDER BY id" \
        "SELECT id FROM t WHERE e > 1 ORDER BY id" "SELECT min(e), max(e) FROM t" \
        "SELECT count(*) FROM (SELECT concat(e, '') AS s FROM t) q WHERE s IN (SELECT e FROM t)" "UPDATE t SET e = 'zz'" \
        "UPDATE t SET e = 0" "UPDATE t SET e = 'HIGH ' WHERE id = 1" "UPDATE t SET e = '2' WHERE id = 3" \
        "SELECT e FROM t ORDER BY id"
}

@test "times of day and offsets" {
    expect '23505 | 02:00:00,20:00:00,2024-05-05 10:00:00,1970-01-01 00:00:00' postgres \
        "CREATE TABLE t (c time UNIQUE, at timestamp); INSERT INTO t VALUES ('21:00', '2024-05-05T10:00:00+02:00')" \
        "INSERT INTO t (c) VALUES ('21:00:00')" \
        "SELECT c + interval '5 hours', c - time '01:00', at, 'epoch'::timestamp FROM t"
    expect '29:00:00,true,-01:02:03.000,2024-05-05 08:00:00' mysql \
        "CREATE TABLE t (c time, f time(3), at datetime); INSERT INTO t VALUES ('9:00', '-1:2:3', '2024-05-05T10:00:00+02:00')" \
        "SELECT c + INTERVAL 20 HOUR, c < '10:00', f, at FROM t"
}

@test "JSON documents are compared by their content" {
    local document='{"bb":1.50,"a":[1e2,"x"],"c":2,"c":null}' other='{"a": [100.0, "x"], "c": null, "bb": 1.5}'
    expect '{"a": [100, "x"], "c": null, "bb": 1.50} | 0' postgres "CREATE TABLE t (j jsonb); INSERT INTO t VALUES ('$document')" \
        "SELECT j FROM t WHERE j = '$other'" "SELECT count(*) FROM t WHERE j = '{}'"
    expect "$other | 0" mysql "CREATE TABLE t (j json); INSERT INTO t VALUES ('$document')" \
        "SELECT j FROM t WHERE j = CAST('$other' AS json)" "SELECT count(*) FROM t WHERE j = '$other'"
}

@test "MySQL's bits, quotients and punctuation" {
    expect '0,1,97,257 | 0.3333,1.0000,false,666666666000.0000 | 0.500000 | true,true,false' mysql \
        "CREATE TABLE t (b bit(9), m decimal(9, 2)); INSERT INTO t (b) VALUES (_binary '\\0'), (0x01), ('a'), (0x0101)" \
        "SELECT b + 0 FROM t" "SELECT 1/3, 1/3*3, 1/3 = 0.3333, 2/3*1000000000000" \
        "SELECT coalesce(m, 1) / 2 FROM t LIMIT 1" "SELECT 'a@' < 'a1', '_' < '-', '+' < '@'"
    expect 'a_,a-,a@,a1,ab | a_,a-,a@' mysql \
        "CREATE TABLE t (s varchar(9) PRIMARY KEY); INSERT INTO t VALUES ('a1'), ('a@'), ('ab'), ('a-'), ('a_')" \
        "SELECT s FROM t ORDER BY concat(s, '')" "SELECT s FROM t WHERE s < 'a0'"
}

@test "a sequence's CACHE and a time zone get a note" {
    printf "CREATE SEQUENCE s CACHE 20;\nT1: SET TIME ZONE 'Europe/Paris';\nT1: SELECT nextval('s');\n" >t.sql
    [[ $("$ccsim" play t.sql -a postgres --json | jq -r .note) == *"time zone"*CACHE* ]]
    printf "CREATE SEQUENCE s CACHE 1;\nT1: SET TIME ZONE 'UTC';\nT1: SELECT nextval('s');\n" >t.sql
    [ -z "$("$ccsim" play t.sql -a postgres --json | jq -r '.note // ""')" ]
}

@test "a type may be quoted, and SQLite takes any name" {
    expect 'a' postgres 'CREATE TABLE t (v "text"); INSERT INTO t VALUES ('"'a'"')' "SELECT v FROM t"
    expect '01,1' sqlite "CREATE TABLE t (a LONGVARCHAR, b UNSIGNED BIG INT NOT NULL); INSERT INTO t VALUES ('01', '01')" \
        "SELECT a, b FROM t"
}

@test "JSON constructors give the product's spelling" {
    local table="CREATE TABLE t (d decimal(9, 2), s varchar(9), at timestamp, j json);
        INSERT INTO t VALUES (12.5, 'a\"b', '2024-02-29 13:45:10', '{\"b\":1}')"
    expect '{"a": [true, null], "d": 12.50, "at": "2024-02-29T13:45:10"} | {"s" : "a\"b", "j" : {"b":1}} | [1, 2],"a\"b",null' \
        postgres "$table" "SELECT jsonb_build_object('at', at, 'd', d, 'a', jsonb_build_array(d > 1, NULL)) FROM t" \
        "SELECT json_build_object('s', s, 'j', j) FROM t" "SELECT json_array(1, NULL, 2), to_jsonb(s), to_json(NULL::int) FROM t"
    local object="SELECT json_object('j', j, 'd', d, 'a', json_array(at, NULL)) FROM t"
    expect '{"a": ["2024-02-29 13:45:10.000000", null], "d": 12.50, "j": {"b": 1}}' mysql "$table" "$object"
    expect '{"j": {"b":1}, "d": 12.50, "a": ["2024-02-29 13:45:10", null]}' mariadb "$table" "$object"
    expect '{"j":"{\"b\":1}","d":12.5,"a":["2024-02-29 13:45:10",null]}' sqlite "$table" "$object"
    refuses 'pairs of a key and a value' postgres jsonb "jsonb_build_object('a')"
    refuses 'key of a JSON object' mysql json 'json_object(NULL, 1)'
}

@test "the fields and distances of times" {
    local table="CREATE TABLE t (a timestamp(2), d date); INSERT INTO t VALUES ('2024-02-29 13:45:10.25', '2024-01-31')"
    expect '1709214310.250000,1706659200,2024,45,10.25 | 34149600.000000,50 | 2024-03-02 13:45:11.75,2023-11-14 22:13:20.5' postgres "$table" \
        "SELECT extract(epoch FROM a), extract(epoch FROM d), extract(year FROM a), extract(minute FROM a), date_part('second', a) FROM t" \
        "SELECT extract(epoch FROM interval '1 year 1 month'), extract(hour FROM interval '50 hours')" \
        "SELECT a + make_interval(days => 2, secs => 1.5), to_timestamp(1700000000.5)::timestamp FROM t"
    expect '1709214310.25,2023-11-14 22:13:20,-709,29,2,10' mysql "$table" \
        "SELECT unix_timestamp(a), from_unixtime(1700000000), timestampdiff(HOUR, a, d), datediff(a, d), month(a), second(a) FROM t"
    refuses 'unit or range of time' postgres int "extract(week FROM now())"
    refuses 'unit or range of time' mysql int "timestampdiff(MONTH, now(), now())"
    refuses 'functions.md lists' postgres text "age(now())"
}

@test "a comparison or a value that would differ from the server's is refused" {
    refuses 'order of JSON' postgres boolean "'9'::jsonb < '10'"
    refuses 'order of JSON' mysql int "(SELECT 1 FROM t ORDER BY CAST('1' AS json))"
    refuses 'error 42883' postgres boolean "'{}'::json = '{}'"
    refuses 'error 42883' postgres json '(SELECT DISTINCT v FROM t)'
    refuses 'timetz' postgres timetz "'10:00+02'"
    refuses 'NaN' postgres numeric "'NaN'"
    refuses 'substring with a pattern' postgres text "substring('abc' FROM 'b.')"
    refuses 'declared order' mysql "set('a', 'b')" "'b,a'"
    refuses 'SET as a number' mysql "set('a', 'b')" '(SELECT v & 1 FROM t)'
    refuses 'UNION of texts' mysql 'varchar(9) COLLATE utf8mb4_bin' "(SELECT v FROM t UNION SELECT lower('a'))"
    expect '1 | a,c' mysql "CREATE TABLE t (v set('a', 'b', 'c'))" "INSERT INTO t VALUES ('a,c')" 'SELECT v FROM t'
    expect '22P02 | 42804 | 42804 | t' postgres 'CREATE TABLE t (j json, n int)' "INSERT INTO t VALUES ('{bad')" \
        'UPDATE t SET j = 5' 'UPDATE t SET n = true' 'SELECT concat(true)'
}

@test "MariaDB rejects FOR SHARE and OF" {
    expect '1064 | 1064 | 1' mariadb 'CREATE TABLE t (id int); INSERT INTO t VALUES (1)' 'SELECT id FROM t FOR SHARE' \
        'SELECT id FROM t FOR UPDATE OF t' 'SELECT id FROM t LOCK IN SHARE MODE'
}
