#!/usr/bin/env bats
# The model computes a random operand as often as each product does.

load common

# X draws 0 or 1. The numbers are the percentages of the rows that match in PostgreSQL, MariaDB and SQLite.
cases='100 100 100 CASE X WHEN 0 THEN 1 WHEN 1 THEN 1 END = 1
100 100 100 CASE X WHEN 0 THEN CASE X WHEN 0 THEN 1 WHEN 1 THEN 1 END WHEN 1 THEN 1 END = 1
25 0 0 X BETWEEN 1 AND 0
100 100 100 X IN (0, 1)
75 100 100 X IN (n - n, n - n + 1)
75 100 100 (X, 1) IN ((0, 1), (1, 1))
0 25 0 NULLIF(X, 0) = 0
50 50 50 (2 * X, 1) < (1, 0)
0 - - X > ALL (ARRAY[0, 1])
50 - - X >= ALL (ARRAY[1, 1])
100 - - (ARRAY[7, 7])[X + 1] = 7
- 50 - (SELECT X) = 1
- 100 - ELT(X + 1, 7, 7) = 7'

# agrees PRODUCT COLUMN DRAW
agrees() {
    cd "$BATS_TEST_TMPDIR" || return 1
    echo "CREATE TABLE t (n int); INSERT INTO t VALUES $(seq -s, -f '(%g)' 2000);" >app.sql
    local shares=() test
    while read -r 'shares[0]' 'shares[1]' 'shares[2]' test; do
        [ "${shares[$2]}" != - ] || continue
        echo "T1: SELECT 25 * floor((sum(CASE WHEN ${test//X/$3} THEN 1 ELSE 0 END) + 250) / 500) - ${shares[$2]} AS miss FROM t;"
    done <<<"$cases" >>app.sql
    echo "T1: SELECT max(r) AS miss FROM (SELECT $3 AS r FROM t ORDER BY r LIMIT 50) s;" >>app.sql
    # SQLite draws once for each row of the outer table, so it leaves out some of these rows.
    local pairs="FROM t a JOIN t b ON b.n <= 50 WHERE a.n <= 50 AND $3 = 1" expected='= 50'
    [ "$1" != sqlite ] || expected='< 50'
    echo "T1: SELECT CASE WHEN count(DISTINCT a.n) $expected THEN 0 ELSE 1 END AS miss $pairs;" >>app.sql
    [ "$1" != postgres ] ||
        echo 'T1: SELECT count(DISTINCT r) - 20 AS miss FROM (SELECT floor(20 * random()) AS r FROM t GROUP BY 1 ORDER BY 1) s;' >>app.sql

    for place in "-a$1" "--on=$1"; do
        COLUMNS=400 "$ccsim" play app.sql "$place" | tee played
        [ "$(grep -c 'miss = 0\b' played)" = "$(grep -c T1: app.sql)" ]
    done
}

@test "PostgreSQL" { agrees postgres 0 'floor(2 * random())'; }
@test "MariaDB" { agrees mariadb 1 'floor(2 * rand())'; }
@test "SQLite" { agrees sqlite 2 'abs(random() % 2)'; }
