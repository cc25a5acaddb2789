#!/usr/bin/env bats
# A migration under load: the stall on a server is the simulated one.

load common

# app LINES...: the lines are the script of the migration, which meets a report that lasts 2 s longer.
app() {
    printf '%s\n' 'CREATE TABLE item (id int PRIMARY KEY, sold int);' 'INSERT INTO item VALUES (1, 0), (2, 0);' \
        '-- transaction buy' 'UPDATE item SET sold = sold + 1 WHERE id = 1;' '\sleep 5 ms' \
        '-- transaction report, at 500ms' 'BEGIN; SELECT sum(sold) FROM item;' '\sleep 2500 ms' 'COMMIT;' \
        '-- transaction migrate, at 1s' "$@" >app.sql
}

# stalls PRODUCT MILLISECONDS FLAGS...: both runs must stall for that long, so the second must get the old table.
stalls() {
    run -0 "$ccsim" run app.sql --on "$1" -T 4s --runs 2 --calibrate 0 --no-plot -o out "${@:3}"
    echo "$output"
    for folder in out out/measured; do
        near="\$kind == \"stall\" && abs(\$wait_ms / $2 - 1) < 0.2 && \$statement =~ \"^ALTER\""
        [ "$(mlr --icsv --onidx filter "$near" 'then' count "$folder/waits.csv")" = 2 ]
    done
}

alter='ALTER TABLE item ADD COLUMN note text;'

@test "PostgreSQL's traffic stalls behind ALTER TABLE, although it fills the pool" {
    app "$alter"
    stalls postgres 2000 --rate 100 --pool 2 --require met
}

@test "a migration gives up after PostgreSQL's lock_timeout" {
    app "SET lock_timeout = '1s';" "$alter"
    stalls postgres 1000 -c 4 --drivers 2
    [[ $output == *"migrate gave up, at app.sql:12 (timeout)"* ]]
}

@test "MariaDB's traffic stalls behind a metadata lock" {
    app "$alter"
    stalls mariadb 2000 -c 4 --require met
}

@test "a migration gives up after MySQL's lock_wait_timeout" {
    need mysql
    app 'SET lock_wait_timeout = 1;' "$alter"
    stalls mysql 1000 --rate 100
    [[ $output == *"migrate gave up, at app.sql:12 (timeout)"* ]]
}
