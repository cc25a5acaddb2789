#!/usr/bin/env bats
# What `run` says about a migration under load.

bats_require_minimum_version 1.5.0
load ../common

# app FILE LINES...: the lines are the script of the migration, which meets a report that lasts 2 s longer.
app() {
    printf '%s\n' 'CREATE TABLE item (id int PRIMARY KEY, sold int);' 'INSERT INTO item VALUES (1, 0), (2, 0);' \
        '-- transaction buy' 'UPDATE item SET sold = sold + 1 WHERE id = 1;' '\sleep 5 ms' \
        '-- transaction report, at 1s' 'BEGIN; SELECT sum(sold) FROM item;' '\sleep 3 s' 'COMMIT;' \
        '-- transaction migrate, at 2s' "${@:2}" >"$1"
}

alter='ALTER TABLE item ADD COLUMN note text'

@test "the answer and the slide name the stall and its statement, with clients and with a rate" {
    app app.sql "$alter;"
    for load in --clients=4 --rate=200; do
        run -0 "$ccsim" run app.sql -a postgres "$load" -o out --require met
        [[ $output == *"The traffic stalled for 2.0 s behind app.sql:11: \`$alter'."* && $output != *"hot row"* ]]
    done

    "$ccsim" run app.sql -a postgres -c 4 -o out
    grep -q 'The traffic stalled for 2.0 s behind' out/overview.svg
    grep -q 'migrate starts' out/overview.svg
    run -0 "$ccsim" report out --table text
    [[ $output == *"The traffic stalled for 2.0 s behind app.sql:11"* ]]
}

@test "a migration that gives up fails --require met, unless an objective allows that" {
    app app.sql "SET lock_timeout = '500ms';" "$alter;"
    run -1 "$ccsim" run app.sql -c 4 --no-plot --require met
    [[ $output == *"migrate gave up, at app.sql:12 (timeout)"* ]]
    "$ccsim" run app.sql -c 4 --no-plot --require met --slo 'migrate.gave_up <= 100%' --slo 'buy.p99 < 1s'
}

@test "a run that ends during the stall says so" {
    app app.sql "$alter;"
    run -1 "$ccsim" run app.sql -a postgres -c 4 -T 3500ms --no-plot --require met
    [[ $output == *"stalled for at least 1.5 s"*"did not end. Set a longer --duration"* ]]
}

@test "a migration makes no percentile doubtful, and its backlog is no overload" {
    app app.sql "$alter;"
    run -0 "$ccsim" run app.sql -a postgres --rate 200 --no-plot
    [[ $output != *"~"* ]]
    run -0 "$ccsim" run app.sql -a postgres --rate 200 -T 3500ms --no-plot
    [[ $output == *"Set a longer --duration"* && $output != *overloaded* && $output != *"Lower --rate"* ]]
}

@test "a table lock stalls the whole traffic, also of clients that pause" {
    printf '%s\n' 'CREATE TABLE item (id int PRIMARY KEY);' 'INSERT INTO item VALUES (1);' \
        '-- transaction look' 'SELECT count(*) FROM item;' \
        '-- transaction migrate, at 3s' 'BEGIN; ALTER TABLE item ADD note text;' '\sleep 2 s' 'COMMIT;' >app.sql
    run -0 "$ccsim" run app.sql -a postgres -c 200 --think-time 'exp(1s)' --no-plot
    [[ $output == *"The traffic stalled for 2.0 s"* ]]
}

@test "a migration does not show the recovery of an earlier run in its folder" {
    app app.sql "$alter;"
    "$ccsim" run --workload hot_row -a 2pl --rate 20 --stall 1s --no-plot -o out
    run -0 "$ccsim" run app.sql -a postgres --rate 200 --no-plot -o out
    [[ $output != *recover* ]]
    [ ! -e out/recovery.csv ]
}

@test "a run that ends before the migration says nothing about a stall" {
    app app.sql "$alter;"
    run -0 "$ccsim" run app.sql -a postgres -c 4 -T 1500ms --no-plot
    [[ $output == *"starts too late"* && $output != *stall* ]]
}

@test "a backfill of a few rows stalls only part of the traffic" {
    printf '%s\n' 'CREATE TABLE item (id int PRIMARY KEY, sold int);' \
        'INSERT INTO item SELECT i, 0 FROM generate_series(1, 100) i;' \
        '-- transaction buy' '\set id random(1, 100)' 'UPDATE item SET sold = sold + 1 WHERE id = :id;' \
        '-- transaction backfill, at 1s' 'BEGIN; UPDATE item SET sold = 0 WHERE id <= 5;' '\sleep 3 s' 'COMMIT;' >app.sql
    run -0 "$ccsim" run app.sql -a postgres --rate 200 -o out
    [[ $output == *"Part of the traffic stalled for "* ]]
    grep -q 'Part of the traffic stalled for' out/overview.svg

    sed 's/id <= 5/id <= 50/' app.sql >half.sql
    run -0 "$ccsim" run half.sql -a postgres --rate 200 --no-plot
    [[ $output == *"Part of the traffic stalled for "* ]]

    # The waiters soon hold all connections.
    run -0 "$ccsim" run app.sql -a postgres --rate 200 --pool 2 --no-plot
    [[ $output == *"The traffic stalled for "* ]]
}

@test "two versions each get their stall" {
    app plain.sql "$alter;" "UPDATE item SET note = 'x';"
    app brief.sql "SET lock_timeout = '500ms';" "$alter;" "UPDATE item SET note = 'x';" '\retry'
    run -0 "$ccsim" run plain.sql --against brief.sql -a postgres -c 4 --restart.delay 2s --no-plot
    [[ $output == *"With plain, the traffic stalled for 2.0 s"*"With brief, the traffic stalled for "[45]??" ms"* ]]
}

@test "an index without a cost is refused, with the offer of a server" {
    app app.sql 'CREATE INDEX by_sold ON item (sold);'
    run -2 "$ccsim" run app.sql -a postgres -c 4
    [[ $output == *"app.sql:11:1: "*"-- cost: 2s"*"--on postgres"* ]]

    app app.sql 'CREATE INDEX CONCURRENTLY by_sold ON item (sold);'
    run -2 "$ccsim" run app.sql -a postgres -c 4
    [[ $output == *"CONCURRENTLY"*"--on postgres"* ]]
}

@test "plan refuses a type that runs once, until it is switched off" {
    app app.sql "$alter;"
    run -2 "$ccsim" plan app.sql -a postgres --slo 'p99 < 50ms'
    [[ $output == *"--weights.migrate 0"* ]]
    run -0 "$ccsim" run app.sql -a postgres -c 4 -T 1s --no-plot --weights.migrate 0 --weights.report 0
    [[ $output != *stall* ]]
}
