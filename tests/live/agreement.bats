#!/usr/bin/env bats
# Files on which `play --on` must agree with the model, and its notes on what it cannot show.

load common

setup_file() { start_server "$(has_product mysql && echo mysql || echo mariadb)"; }

agrees() {
    cat >app.sql
    run "$ccsim" play app.sql --on "$1"
    echo "$output"
    [[ $status == 0 && $output == *' 0 differences'* ]]
}

@test "PostgreSQL: each spelling of bytea, a cast of a negative variable, and the file's own database" {
    agrees postgres <<'SQL'
CREATE DATABASE scans;
\c scans
CREATE TABLE t (id int PRIMARY KEY, b bytea);
T1: INSERT INTO t VALUES (1, 'ok'), (2, '\xDEAD'), (3, ''), (4, NULL), (5, 'é');
T1: \set n -5
T1: SELECT :n::text, :n ::int + 1;
SQL
}

@test "SQLite: a blob in a condition, a variable without a value, and a zero byte" {
    agrees sqlite <<'SQL'
CREATE TABLE t (id int PRIMARY KEY, b blob); INSERT INTO t VALUES (1, x'00ff');
T1: SELECT b FROM t \gset
T1: \if :b = x'00ff' AND x'00fe' <> :b AND :b IN (x'00FF', x'01')
T1: DELETE FROM t;
T1: \endif
T1: SELECT id FROM t \gset
T1: SELECT :id;
SQL
    "$ccsim" play job_queue.sql --on sqlite
    echo "T1: SELECT 'a' || char(0) || 'b';" >app.sql
    run "$ccsim" play app.sql --on sqlite
    [[ $output == *'zero byte'* ]]
}

@test "expressions of BIT columns keep their values" {
    agrees "$url" <<'SQL'
CREATE TABLE t (id int PRIMARY KEY, a bit(8), b bit(8), c bit(1)); INSERT INTO t VALUES (1, NULL, 49, 1), (2, 1, 7, 0);
T1: SELECT b, coalesce(a, b), ifnull(a, b), coalesce(c, c), CASE WHEN id = 1 THEN b ELSE a END FROM t;
T1: SELECT max(b), min(a) FROM t;
T1: SELECT (SELECT b FROM t WHERE id = 1), (SELECT a FROM t WHERE id = 2);
T1: SELECT a FROM t UNION SELECT b FROM t;
T1: SELECT c, max(b) FROM t GROUP BY c;
SQL

    # With DISTINCT, MariaDB's byte 49 cannot be told from the digit 1. MySQL's answer is clear.
    sed -i '2,$d' app.sql
    echo 'T1: SELECT DISTINCT coalesce(a, b) FROM t;' >>app.sql
    run "$ccsim" play app.sql --on "$url"
    [[ $output == *'may misread an expression of the type BIT'* || $output == *MySQL*' 0 differences'* ]]
}

@test "the scratch replaces the file's own database, but never a database of the user" {
    agrees "$url" <<'SQL'
DROP DATABASE IF EXISTS bakery; CREATE DATABASE IF NOT EXISTS `bakery`; USE bakery;
CREATE TABLE loaf (id int PRIMARY KEY);
T1: DELETE FROM bakery.loaf;
SQL
    [[ $output == *skipped* && -z $(sql "SHOW DATABASES LIKE 'bakery'") ]]

    sql 'CREATE TABLE loaf (id int); INSERT INTO loaf VALUES (1)'
    run "$ccsim" play app.sql --on "$url" --existing-tables --yes
    for edit in s/bakery/shop/g 's/USE bakery/USE shop/' 's/EXISTS bakery/EXISTS shop/' s/bakery.loaf/shop.loaf/ \
        s/bakery.loaf/bakery.shop.loaf/ 's/USE/CREATE DATABASE b; USE/'; do
        sed "$edit" app.sql >other.sql
        run -2 "$ccsim" play other.sql --on "$url" --yes
    done
    [ "$(sql 'SELECT count(*) FROM loaf')" = 1 ]
}

@test "a wait inside a procedure names its table, and lost results and another collation get a note" {
    sql 'CREATE DATABASE exact COLLATE utf8mb4_bin'
    cat >app.sql <<'SQL'
CREATE TABLE stock (id int PRIMARY KEY, n int); INSERT INTO stock VALUES (1, 0);
CREATE PROCEDURE take() BEGIN UPDATE stock SET n = n - 1; SELECT 1; SELECT 2; END;
T1: BEGIN; CALL take();
T2: CALL take();
T1: COMMIT;
SQL
    run -0 "$ccsim" play app.sql --on "${url/shop/exact}"
    [[ $output == *'several results'*utf8mb4_bin*'a lock in the table stock'* ]]
}
