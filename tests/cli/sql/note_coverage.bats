#!/usr/bin/env bats
# Notes also cover the final rows, the set-up, further tables, history files and plays on a server.
# shellcheck disable=SC2154
load ../common

table='CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1), (2, 2)'

# play ALGORITHM STATEMENT...
play() {
    printf '%s;\n' "$table" "${@:2}" >t.sql
    "$ccsim" play t.sql -a "$1" --json >play.json && jq -r .note play.json | tee note
}
notes() { play "${@:2}" && grep -qF "$1" note; }
lacks() { play "${@:2}" && absent -F "$1" note; }

@test "the spelling of the final rows" {
    notes +00 postgres 'CREATE TABLE u (a timestamptz)' "T1: INSERT INTO u VALUES ('2020-01-01')"
    lacks +00 postgres 'CREATE TABLE u (a timestamptz, b timestamp)' "T1: INSERT INTO u VALUES (NULL, '2020-01-01')"
    notes 3.0 sqlite 'CREATE TABLE u (a real)' 'T1: INSERT INTO u VALUES (3)'
    lacks 3.0 sqlite 'CREATE TABLE u (a real)' 'T1: INSERT INTO u VALUES (3.5)'
}

@test "floats and binary strings inside JSON" {
    local u="CREATE TABLE u (f double, b blob, s text); INSERT INTO u VALUES (3, 'a', 'a')"
    notes 'whole float' mysql "$u" 'T1: SELECT json_array(f) FROM u'
    notes base64 mysql "$u" "T1: SELECT json_object('b', b) FROM u"
    lacks JSON mysql "$u" 'T1: SELECT json_array(s, 1.5) FROM u'
    lacks JSON mariadb "$u" 'T1: SELECT json_array(f, b) FROM u'
}

@test "invalid SQL in the set-up and in an invariant" {
    notes 'may reject these types' postgres "UPDATE t SET v = lower('1')" 'T1: SELECT 1'
    notes 'may reject these types' postgres '-- invariant some: SELECT sum(v > 1) > 0 FROM t' 'T1: SELECT 1'
    notes 'without an alias' mysql 'INSERT INTO t SELECT * FROM (SELECT 3, 4)' 'T1: SELECT 1'
    lacks reject postgres "INSERT INTO t VALUES ('3', NULL), (4, '4')" 'T1: SELECT 1'
}

@test "a table of another schema" {
    local query shop='CREATE SCHEMA shop; CREATE TABLE shop.u (a int)'
    for query in 'SELECT * FROM t, @' 'INSERT INTO @ VALUES (1)' 'UPDATE @ SET a = 1' 'SELECT (SELECT a FROM @)'; do
        notes 'only in another schema' postgres "$shop" "T1: ${query/@/archive.u}"
        lacks reject postgres "$shop" "T1: ${query/@/shop.u}"
    done
    lacks reject postgres "$shop" 'CREATE SCHEMA archive; CREATE TABLE archive.u (a int)' 'T1: SELECT * FROM archive.u'
    lacks reject postgres 'T1: SELECT * FROM public.t'
}

@test "a table that the server rejects" {
    local product bad good
    while IFS='|' read -r product bad good; do
        notes 'may reject the table' "$product" "CREATE TABLE u $bad" 'T1: SELECT * FROM u'
        lacks reject "$product" "CREATE TABLE u $good" 'T1: SELECT * FROM u'
    done <<'END'
mysql|(a int AUTO_INCREMENT)|(a int AUTO_INCREMENT, KEY (a))
mariadb|(a int, b int AUTO_INCREMENT, PRIMARY KEY (a, b))|(a int, b int AUTO_INCREMENT, PRIMARY KEY (b, a))
mysql|(a int AUTO_INCREMENT UNIQUE, b int AUTO_INCREMENT UNIQUE)|(a int AUTO_INCREMENT UNIQUE, b int UNIQUE)
mysql|(a text, KEY (a))|(a text, KEY (a(10)))
mysql|(a blob PRIMARY KEY)|(a binary(16) PRIMARY KEY, b varchar(9) UNIQUE)
mariadb|(a text PRIMARY KEY)|(a text UNIQUE)
mysql|(a bigint, FOREIGN KEY (a) REFERENCES t (id))|(a int, FOREIGN KEY (a) REFERENCES t (id))
mariadb|(a int unsigned REFERENCES t (id))|(a int REFERENCES t (id))
mariadb|(a int NOT NULL REFERENCES t (id) ON DELETE SET NULL)|(a int REFERENCES t (id) ON DELETE SET NULL)
postgres|(a uuid REFERENCES t)|(a bigint REFERENCES t)
postgres|(a numeric REFERENCES t)|(a numeric PRIMARY KEY, b int REFERENCES u)
postgres|(a int); CREATE INDEX i ON t (v); CREATE INDEX i ON u (a)|(a int); CREATE INDEX i ON t (v); CREATE INDEX k ON u (a)
END
}

@test "woken statements race in another table" {
    local start=('CREATE TABLE u (id int PRIMARY KEY, v int); INSERT INTO u VALUES (1, 0)' 'T1: BEGIN' 'T1: UPDATE t SET v = v + 1')
    notes race postgres "${start[@]}" 'T2: UPDATE u SET v = (SELECT v FROM t WHERE id = 1 FOR SHARE)' \
        'T3: UPDATE u SET v = (SELECT v FROM t WHERE id = 2 FOR SHARE)' 'T1: COMMIT'
    notes race mysql "${start[@]}" 'T2: INSERT INTO u SELECT 5, v FROM t WHERE id = 1' \
        'T3: INSERT INTO u SELECT 5, v FROM t WHERE id = 2' 'T1: COMMIT'
    lacks race mysql "${start[@]}" 'T2: INSERT INTO u SELECT 5, v FROM t WHERE id = 1' \
        'T3: INSERT INTO u SELECT 6, v FROM t WHERE id = 2' 'T1: COMMIT'
}

@test "an abort after an index scan that visits a whole small table" {
    local header=('init a=1 b=2 x=3 y=4' 'index v' 'pred P: v=1' 'pred Q: v=2')
    printf '%s\n' "${header[@]}" 'q1(P) q2(Q) d1(x) d2(y) c1 c2' | "$ccsim" play - -a postgres-ser | grep 'plans may differ'
    printf '%s\n' "${header[@]}" 'q1(P) q2(Q) d1(x) c1 c2' | "$ccsim" play - -a postgres-ser | absent 'plans may differ'
}

@test "woken statements race through a cascade" {
    local steps=('INSERT INTO u VALUES (1, 1, 0)' 'T1: BEGIN' 'T1: UPDATE t SET v = v + 1' 'T2: DELETE FROM t WHERE id = 1'
        'T3: UPDATE u SET v = (SELECT v FROM t WHERE id = 2 FOR SHARE)' 'T1: COMMIT')
    notes race postgres 'CREATE TABLE u (id int PRIMARY KEY, a int REFERENCES t ON DELETE CASCADE, v int)' "${steps[@]}"
    lacks race postgres 'CREATE TABLE u (id int PRIMARY KEY, a int, v int)' "${steps[@]}"
}

@test "woken statements race through a long cascade with a cycle" {
    local tables=() parent=t child
    for child in a b c d e; do
        tables+=("CREATE TABLE $child (id int PRIMARY KEY REFERENCES $parent ON DELETE CASCADE,
            up int REFERENCES $child ON DELETE CASCADE); INSERT INTO $child VALUES (1, NULL)")
        parent=$child
    done
    notes race postgres "${tables[@]}" 'CREATE TABLE f (k int UNIQUE REFERENCES e ON DELETE SET NULL); INSERT INTO f VALUES (1)' \
        'CREATE TABLE u (k int REFERENCES f (k) ON UPDATE CASCADE, v int); INSERT INTO u VALUES (1, 0)' \
        'T1: BEGIN' 'T1: UPDATE t SET v = v + 1' 'T2: DELETE FROM t WHERE id = 1' \
        'T3: UPDATE u SET v = (SELECT v FROM t WHERE id = 2 FOR SHARE)' 'T1: COMMIT'
}

@test "check repeats the note of the run that wrote the history" {
    for column in c1 c33; do
        printf '%s\n' "CREATE TABLE t (id int PRIMARY KEY$(printf ', c%s int DEFAULT 0' {1..33}));" \
            'INSERT INTO t (id) VALUES (1);' '-- transaction a' 'BEGIN;' 'SELECT c1 FROM t WHERE id = 1;' \
            'UPDATE t SET c1 = 1 WHERE id = 1;' 'COMMIT;' '-- transaction b' "UPDATE t SET $column = 1 WHERE id = 1;" >in.sql
        "$ccsim" run in.sql -a postgres -c 4 -T 200ms --warmup 0 --replications 1 --no-plot -o $column --history run.history
        "$ccsim" check run.history >$column.txt
    done
    absent 'places apart' c1.txt
    grep '^note: .*whole rows.*32 places' c33.txt
    "$ccsim" check run.history --json | jq -e '.note | contains("32 places")'

    # This run measures too briefly to see an anomaly, but its history includes the warm-up.
    "$ccsim" run in.sql -a postgres -c 4 -T 1us --warmup 200ms --replications 1 --no-plot -o early --history run.history 2>err
    absent 'whole rows' err
    "$ccsim" check run.history | grep '^note: .*whole rows.*32 places'
}

@test "MySQL without a binary log writes an unchanged row" {
    [ -n "${CCSIM_LONG:-}" ] && [ -n "${CCSIM_MYSQL_PREFIX:-}" ] || skip 'needs CCSIM_LONG and MySQL'
    printf '%s;\n' "$table" 'T1: BEGIN' 'T1: SELECT * FROM t' 'T2: UPDATE t SET v = 5 WHERE id = 1' \
        'T1: UPDATE t SET v = 5 WHERE id = 1' 'T1: SELECT * FROM t' 'T1: COMMIT' >t.sql

    # The server may run as another user, who cannot enter the test's folder.
    prefix=$(mktemp -d)
    mkdir "$prefix/bin"
    ln -s "$CCSIM_MYSQL_PREFIX/lib" "$prefix/lib"
    printf '#!/bin/sh\nexec "%s/bin/mysqld" "$@" --skip-log-bin\n' "$CCSIM_MYSQL_PREFIX" >"$prefix/bin/mysqld"
    chmod 755 "$prefix" "$prefix/bin" "$prefix/bin/mysqld"
    run env CCSIM_MYSQL_PREFIX="$prefix" "$ccsim" play t.sql --on mysql
    rm -r "$prefix"
    [[ $output == *'assumes a binary log'* ]]
}
