#!/usr/bin/env bats
# --existing-tables with a file of SQLite. tests/live/copy_postgres.bats has the servers.

bats_require_minimum_version 1.5.0
load ../common

sql() { python3 -c 'import sqlite3, sys; sqlite3.connect(sys.argv[1]).executescript(sys.argv[2])' "my 'shop'.db" "$1"; }

setup() {
    cd "$BATS_TEST_TMPDIR"
    export TMPDIR="$PWD/my 'tmp'"
    mkdir "$TMPDIR"
    sql 'CREATE TABLE item (id integer PRIMARY KEY, n int); INSERT INTO item VALUES (1, 1), (2, 2);
        CREATE TABLE log (n int); CREATE TRIGGER noted AFTER UPDATE ON item BEGIN INSERT INTO log VALUES (NEW.n); END'
    copy=(--on "sqlite:my 'shop'.db" --existing-tables)
    echo 'T1: SELECT sum(n) AS total FROM item;' >sum.sql
}

teardown() { [ -z "$(ls "$TMPDIR")" ]; }

@test "no destructive load changes the file, and each run starts from its rows" {
    sha256sum ./*.db >digest
    for load in 'UPDATE item SET n = n + :total;' 'DELETE FROM item;' 'DROP TABLE IF EXISTS log;'; do
        printf '%s\n' 'SELECT sum(n) AS total FROM item \gset' '-- transaction work' "$load" \
            '-- watch n: SELECT :total' >app.sql
        "$ccsim" run app.sql "${copy[@]}" --skip-simulation --no-plot -c 1 --warmup 0 -T 100ms --runs 2 --precision 0 -o r
        [ "$(mlr --icsv --onidx cut -f value r/measured/watches.csv | sort -u)" = 3 ]
    done
    sha256sum --check digest
}

@test "the copy has the rows of a write-ahead log" {
    python3 -c 'import os, sqlite3, sys
kept_open = sqlite3.connect(sys.argv[1])
kept_open.executescript("PRAGMA journal_mode = wal; INSERT INTO item VALUES (3, 4)")
os._exit(0)' "my 'shop'.db"
    sha256sum ./*.db ./*.db-wal >digest
    DB="sqlite:my 'shop'.db" run -0 "$ccsim" play sum.sql --on env:DB --existing-tables
    [[ $output == *'total = 7'* ]]
    sha256sum --check digest
}

@test "the file's journal mode is the default, and no file is left beside it" {
    sql 'PRAGMA journal_mode = wal'
    sha256sum ./*.db >digest
    echo 'T1: PRAGMA journal_mode;' >mode.sql
    run -0 "$ccsim" play mode.sql "${copy[@]}"
    [[ $output == *"journal_mode = 'wal'"* ]]
    run -0 "$ccsim" play mode.sql "${copy[@]}" --set journal_mode=delete
    [[ $output == *"journal_mode = 'delete'"* ]]

    printf '%s\n' '-- transaction look' 'SELECT n FROM item WHERE id = 1;' \
        "-- invariant wal: SELECT journal_mode = 'wal' FROM pragma_journal_mode" >app.sql
    "$ccsim" run app.sql "${copy[@]}" --skip-simulation --no-plot -c 1 --warmup 0 -T 100ms --runs 2 --precision 0 -o r
    [ "$(mlr --icsv --onidx cut -f audit r/measured/runs.csv | xargs)" = 'ok ok' ]
    run -0 "$ccsim" explore app.sql "${copy[@]}"
    [[ $output == *'no fault'* ]]
    [ -z "$(find . -name '*.db-*')" ]
    sha256sum --check digest
}

@test "the copy of a file that short connections keep changing has whole transactions" {
    sql 'PRAGMA journal_mode = wal; ALTER TABLE item ADD filler;
        INSERT INTO item WITH RECURSIVE g (i) AS (SELECT 3 UNION ALL SELECT i + 1 FROM g LIMIT 50000)
        SELECT i, 0, zeroblob(200) FROM g'
    python3 -c 'import os, sqlite3, sys, time
while not os.path.exists("stop"):
    writer = sqlite3.connect(sys.argv[1], timeout=60)
    writer.executescript("UPDATE item SET n = n + iif(id = 1, 1, -1) WHERE id IN (1, 50002)")
    writer.close()
    time.sleep(0.02)' "my 'shop'.db" 3>&- &
    for _ in 1 2 3 4; do
        "$ccsim" play sum.sql "${copy[@]}" || true
    done >said
    touch stop
    wait $!
    [ "$(grep -cw 'total = 3' said)" = 4 ]
}

@test "a missing file, another kind of file, a large file and --in-place are refused" {
    run -2 "$ccsim" play sum.sql --on sqlite:none.db --existing-tables
    [[ $output == *'none.db: No such file'* && ! -e none.db ]]
    run -3 "$ccsim" play sum.sql --on sqlite:sum.sql --existing-tables
    [[ $output == *'not a database'* ]]

    truncate -s 1001MB large.db
    run -2 "$ccsim" play sum.sql --on sqlite:large.db --existing-tables
    [[ $output == *--keep-copy* ]]
    run -2 "$ccsim" run sum.sql --on sqlite:large.db --in-place large.db
    [[ $output == *'works on a copy'* ]]
}

@test "explore ignores the set-up, and searches the copy" {
    printf '%s\n' 'CREATE TABLE item (id int PRIMARY KEY, n int);' '-- transaction add' \
        'SELECT n FROM item WHERE id = 1 \gset' 'UPDATE item SET n = :n + 1 WHERE id = 1;' \
        '-- invariant counted: SELECT n - 1 = (SELECT count(*) FROM log) FROM item WHERE id = 1' >app.sql
    run -1 "$ccsim" explore app.sql "${copy[@]}" --require safe
    [[ $output == *'Not safe on SQLite'*counted* ]]
}

@test "a copy that is killed leaves the file whole, and the next command removes it" {
    sql 'CREATE TABLE wide AS WITH RECURSIVE g (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM g LIMIT 200000)
        SELECT zeroblob(500) FROM g'
    sha256sum ./*.db >digest
    "$ccsim" play sum.sql "${copy[@]}" 3>&- &
    is_copying() { [ -n "$(find "$TMPDIR" -name scratch.db -size +1M)" ]; }
    eventually is_copying
    kill -KILL $!
    wait $! || true

    run -0 "$ccsim" play sum.sql "${copy[@]}"
    [[ $output == *'which a killed ccsim left behind'*'total = 3'* ]]
    sha256sum --check digest
}
