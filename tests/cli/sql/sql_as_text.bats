#!/usr/bin/env bats
# Comments, names and texts that resemble other SQL.

bats_require_minimum_version 1.5.0
load ../common

# Writes app.sql: a table, then the arguments as lines.
app() {
    printf '%s\n' 'CREATE TABLE job (id int PRIMARY KEY, done boolean, tag text);' \
        "INSERT INTO job VALUES (1, true, ''), (2, false, '');" "$@" >app.sql
}
look=('-- transaction look' 'SELECT id FROM job WHERE id = 1;')
brief() { "$ccsim" run app.sql -c 1 -T 100ms --warmup 0 --runs 1 --no-plot -o out "$@"; }

@test "a clause in lower case continues a query, and a sentence does not" {
    for prose in '-- and the rest is prose' '-- or else workers run twice' $'\n-- select jobs'; do
        app '-- invariant one: select count(*) = 1 from job j' '-- where id > 0' '-- and not done' "$prose" "${look[@]}"
        brief --require met
    done
}

@test "a note names a clause that is taken for prose" {
    app '-- invariant some: select count(*) > 0 from job' "-- where tag similar to 'a%'" "${look[@]}"
    run -0 brief
    [[ $output == *'similar to'*prose* ]]
}

@test "a watch is recorded or refused, unless it is prose" {
    for mark in 'watch:' 'watch out of stock:' 'watch size =' $'watch size:\n--'; do
        app "-- $mark select count(*) from job" "${look[@]}"
        run -2 brief --on sqlite
        [[ $output == *'app.sql:3'*'write a watch as'* ]]
    done
    app '-- watch out: SELECT * FROM job reads all rows' \
        "-- watch size: select count(*) from job where tag <> 'mail from the shop...'" "${look[@]}"
    brief --on sqlite --skip-simulation
    grep size out/measured/watches.csv
}

@test "a variable with blanks is one text, unless it is a list of numbers" {
    for text in '5 days' '2026-03-04 10:11:12'; do
        app "-- invariant same: SELECT min(tag) IN ('', '$text') FROM job" '-- transaction tag' "UPDATE job SET tag = :'t';"
        brief --set "variables.t=$text" --require met
        [ "$(wc -l <out/summary.csv)" = 2 ]
    done
    app '-- transaction tag' "UPDATE job SET tag = :'t';"
    brief --set 'variables.t=5 6'
    [ "$(wc -l <out/summary.csv)" = 3 ]
    run -0 brief --set 'variables.t=5 days, 2 weeks'
    [[ $output == *'a blank separates values'* ]]
}

@test "play and explore replace a variable inside quotes, as run does" {
    app '-- transaction wait' '\set n random(1, 2)' "SELECT now() + interval ':n seconds' FROM job;" \
        'SELECT tag FROM job WHERE id = 1 \gset' "UPDATE job SET tag = :'tag' || 'x' WHERE id = 1;"
    for command in play explore; do
        run -0 "$ccsim" "$command" app.sql
        [[ $output != *22007* ]]
    done
}

@test "a variable's name is no query and no random number" {
    app '\set selected_randomly 1' '\if :selected_randomly' 'DELETE FROM job WHERE id = 2;' '\endif' "${look[@]}"
    brief
}

@test "a column named sql_mode sets no mode" {
    app 'CREATE TABLE saved (sql_mode int);' "${look[@]}"
    run -0 brief -a mysql
    [[ $output != *sql_mode* ]]
}

@test "a DO block may test for a name that is part of another word" {
    app "DO \$\$ BEGIN IF NOT EXISTS (SELECT 1 FROM pg_type WHERE typname = 'typ') THEN" \
        "CREATE TYPE typ AS ENUM ('a'); END IF; END \$\$;" 'CREATE TABLE t (a typ);' '-- T1' "INSERT INTO t VALUES ('a');"
    "$ccsim" play app.sql
}
