#!/usr/bin/env bats
# ccsim run with the files of a project: which are set-up, what --against compares, and includes.
# shellcheck disable=SC2016  # the messages quote words by backticks

load ../common

project() {
    echo 'CREATE TABLE item (id int PRIMARY KEY, code int, stock int)' >schema.sql
    echo 'INSERT INTO item SELECT i, i, 0 FROM generate_series(1, 200) i' >seed.sql
    echo 'CREATE INDEX ON item (code);' >index.sql
    printf '%s\n' '\set c random(1, 200)' 'SELECT stock FROM item WHERE code = :c;' >find.sql
}

bench() { "$ccsim" run -c 2 -T 50ms --warmup 0 --runs 2 -j 1 --no-plot -o out "$@"; }

# The first argument is the exit code, and the second a part of the output.
says() {
    run bench "${@:3}"
    echo "$output"
    [ "$status" -eq "$1" ]
    [[ $(tr -s '\n ' ' ' <<<"$output") == *"$2"* ]]
}

@test "the set-up runs once and before the load, and the results keep the decision" {
    project
    printf '%s\n' '-- Transaction data' 'INSERT INTO item VALUES (0, 0, 0);' >more.sql
    says 0 'set-up: schema.sql, seed.sql, more.sql, index.sql; load: find.sql' schema.sql seed.sql more.sql find.sql index.sql
    grep -F 'load: find.sql' out/manifest.json
    says 2 'index.sql looks like set-up, so no file is load' schema.sql seed.sql index.sql
    says 2 'a simulation needs the tables' find.sql@1
}

@test "the statements of a file decide its role, unless it has a weight" {
    project
    echo '; CREATE TABLE log (n int UNIQUE, v text);' >>schema.sql
    while IFS='|' read -r role sql; do
        echo "$sql" >x.sql
        says 0 "$role" schema.sql seed.sql x.sql find.sql --dry-run
    done <<'CASES'
load: x.sql|INSERT INTO log (v) VALUES (random()::text);
load: x.sql|INSERT INTO log VALUES (:client_id, 'a');
load: x.sql|INSERT INTO log VALUES (1, 'a') ON CONFLICT (n) DO UPDATE SET n = log.n + 1;
load: x.sql|SELECT 'create table t' /* insert into generate_series( */;
load: x.sql|UPDATE item SET stock = 1 WHERE id = 1; INSERT INTO log (v) VALUES ('a');
x.sql; load|BEGIN; DELETE FROM log; INSERT INTO log VALUES (1, 'random() :x'); COMMIT; SELECT count(*) FROM log;
x.sql; load|DELETE FROM log WHERE n < 9; INSERT INTO log VALUES (1, 'a'), (2, 'b'); UPDATE log SET v = 'c' WHERE n = 1;
load: x.sql|INSERT INTO log (v) VALUES ('a'), ('b'); UPDATE item SET stock = 1 WHERE id = 1;
load: x.sql|INSERT INTO log (v) VALUES ('a'), ('b'); DELETE FROM log WHERE v = 'a';
load: x.sql|DELETE FROM log WHERE n = 1; INSERT INTO log VALUES (1, 'a');
x.sql; load|ALTER TABLE item ADD price int; UPDATE item SET price = 1;
x.sql; load|INSERT INTO log (v) VALUES ('a');
CASES
    says 0 'load: x.sql' schema.sql seed.sql x.sql@1 find.sql --dry-run
    says 0 'load: x.sql' schema.sql seed.sql x.sql find.sql --set weights.x=2 --dry-run
    says 0 'load: x.sql' schema.sql seed.sql x.sql --dry-run
}

@test "a type ends with its file" {
    project
    printf '%s\n' '\i schema.sql' '\i seed.sql' '-- transaction find' '\i find.sql' >a.sql
    printf '%s\n' 'UPDATE item SET stock = stock + 1;' '-- invariant once: SELECT max(stock) = 1 FROM item' \
        '-- transaction peek' 'SELECT 1;' >b.sql
    says 0 'set-up: the top of a.sql, the top of b.sql; load: a.sql, b.sql' a.sql b.sql
    [[ $output != *'does not hold'* ]]
    echo 'SELECT nothing FROM item;' >>b.sql
    says 2 'b.sql:5:8' a.sql b.sql
}

@test "--against replaces the counterpart of its file, or adds to the set-up" {
    project
    says 0 'adds index.sql to the set-up' schema.sql seed.sql find.sql --against index.sql --runs 5
    [[ $output == *'after against before'*faster* ]]
    for file in schema seed index find; do
        cp $file.sql new.sql
        says 0 "new.sql in place of $file.sql" schema.sql seed.sql find.sql index.sql --against new.sql --dry-run
    done
}

@test "included files are stored, count in the digest, and have their own lines" {
    project
    mkdir db
    mv seed.sql 'db/my seed.sql'
    printf '%s\n' '/*' '\i absent.sql' '*/' '\include schema.sql' "\\ir 'my seed.sql'" >db/all.sql
    bench db/all.sql find.sql
    grep -F generate_series out/manifest.json
    cp out/runs.csv first.csv
    echo '; CREATE INDEX ON item (code);' >>'db/my seed.sql'
    bench db/all.sql find.sql
    [ "$(cat first.csv)" != "$(cat out/runs.csv)" ]

    echo 'SELECT nothing FROM item;' >>'db/my seed.sql'
    says 2 'db/my seed.sql:3:8' db/all.sql find.sql
    printf '%s\n' '\ir all.sql' >db/all.sql
    says 2 'db/all.sql:1:1: includes may be nested at most 16 deep' db/all.sql find.sql
    head -c 17000000 /dev/zero >big.sql
    says 2 '--existing-tables' big.sql find.sql
}

@test "a column with the name of an empty table does not fill it" {
    project
    echo 'CREATE TABLE sale (item_id int); INSERT INTO sale (item_id) VALUES (1);' >sales.sql
    echo 'UPDATE item SET stock = 1 WHERE id = 1;' >buy.sql
    says 2 'item never has a row' schema.sql sales.sql buy.sql
}

@test "the journal pragma sets the option, and must not contradict a flag" {
    project
    echo 'PRAGMA journal_mode = WAL;' >wal.sql
    bench schema.sql wal.sql seed.sql find.sql -a sqlite
    grep 'journal_mode *= wal' out/manifest.json
    says 2 'the SQL sets journal_mode to wal' schema.sql wal.sql seed.sql find.sql -a sqlite --set sqlite.journal_mode=delete
}

@test "a seed may give a variable a default as in psql" {
    project
    printf '%s\n' '\if :{?last}' '\else' '\set last 0' '\endif' 'INSERT INTO item SELECT i, i, 1 / :last FROM generate_series(1, 9) i;' >seed.sql
    says 2 'division by zero' schema.sql seed.sql find.sql
    says 0 'seed.sql; load' schema.sql seed.sql find.sql --set variables.last=5
}

@test "an object that the model lacks is named with its own file" {
    project
    echo 'CREATE VIEW shelf AS SELECT * FROM item;' >view.sql
    echo 'SELECT * FROM shelf;' >find.sql
    says 2 'the view shelf (view.sql:1:' schema.sql seed.sql view.sql find.sql
}

@test "the stored config keeps the names of the files, also if they look like values" {
    project
    for name in 20240101_1200_init 'a "b" c' 'a ;b' 10µs; do
        cp schema.sql "$name.sql"
        bench "$name.sql" seed.sql find.sql --fresh
        "$ccsim" plot out -y p50
    done
}

@test "an offered command has each file as one word" {
    project
    name='a $(b).sql'
    echo 'SELECT rank() OVER (ORDER BY stock) FROM item; -- T1' >"$name"
    says 2 "ccsim run schema.sql '$name' --on" schema.sql "$name"
    says 2 "'$name' --on" schema.sql seed.sql find.sql --against "$name"

    { cat schema.sql && echo ';' && cat "$name"; } >sessions
    mv sessions "$name"
    "$ccsim" play "$name" 2>&1 | grep -F "ccsim play '$name' --on"
    "$ccsim" explore "$name" 2>&1 | grep -F "ccsim explore '$name' --on"
}

@test "too many files are refused with a way out" {
    project
    for i in {1..200}; do
        echo 'ANALYZE;' >"a_migration_with_a_long_name_$i.sql"
    done
    says 2 'with a line `\ir FILE` for each' schema.sql a_migration*.sql find.sql
}

@test "an escape code in the name of a file reaches neither the terminal nor a figure" {
    project
    name=$'a\e[31m.sql'
    mv schema.sql "$name"
    "$ccsim" run "$name" seed.sql find.sql -c 1,2 -T 50ms --runs 2 -j 1 -o out >said 2>&1
    "$ccsim" report out >>said 2>&1
    grep -F 'a\x1B[31m' said
    absent $'\e' said out/*.gp out/report.html
}
