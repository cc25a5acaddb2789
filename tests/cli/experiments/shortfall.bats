#!/usr/bin/env bats
# A verdict counts only work that was done. SHORTFALL_SEED chooses the shapes of the files.

bats_require_minimum_version 1.5.0
load ../common

short=(-c 4 -T 300ms --warmup 50ms --runs 2 -j1 --no-plot -o out)
check() { "$ccsim" run "${short[@]}" --slo 'p50 < 10s' --require met "$@"; }
compare() { "$ccsim" run "${short[@]}" --require 'loss < 5%' "$1" --against "${@:2}"; }

# app FILE LINE...
app() {
    printf '%s\n' 'CREATE TABLE item (id int PRIMARY KEY, stock int CHECK (stock >= 0), version int);' \
        'CREATE TABLE sale (id bigint PRIMARY KEY, item int);' 'CREATE TABLE job (id bigint PRIMARY KEY, state int);' \
        'INSERT INTO item VALUES (1, 900000, 0), (2, 900000, 0), (3, 900000, 0);' "${@:2}" >"$1"
}
# On a busy disk, one flush of SQLite can outlast a short run.
skip_flushes() { sed -i '1s/^/PRAGMA synchronous = OFF; /' "$1"; }
key='\set key random(1, 1000000000000)'
sell='UPDATE item SET stock = stock - 1 WHERE id = :id;'
take='DELETE FROM job WHERE id = (SELECT id FROM job WHERE state = 0 ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED);'
jobs='INSERT INTO job SELECT i, 0 FROM generate_series(1, 3000) i;'

# Writes good.sql, with a random pause and a random share of readers.
draw() {
    local pause="\\sleep $((500 + RANDOM % 1000)) us"
    case $1 in
    shop) app good.sql '-- transaction work' '\set id random(1, 3)' "$key" 'BEGIN;' "$sell" \
        'INSERT INTO sale (id, item) VALUES (:key, :id);' "$pause" 'COMMIT;' ;;
    guarded) app good.sql '-- transaction work' '\set id random(1, 3)' "${sell%;} AND stock > 0;" "$pause" ;;
    queue) app good.sql "$jobs" '-- transaction work' "$take" "$pause" ;;
    claim) app good.sql "$jobs" '-- transaction work' 'BEGIN;' \
        'SELECT coalesce((SELECT id FROM job ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED), 0) AS id \gset' \
        '\if :id > 0' 'DELETE FROM job WHERE id = :id;' '\endif' "$pause" 'COMMIT;' ;;
    optimistic) app good.sql '-- transaction work' 'SELECT version FROM item WHERE id = 1 \gset' "$pause" \
        'UPDATE item SET version = version + 1 WHERE id = 1 AND version = :version;' '\if :ROW_COUNT = 0' '\retry' '\endif' ;;
    esac
    if ((RANDOM % 3 > 0)); then
        printf '%s\n' "-- transaction browse, weight $((1 + RANDOM % 3))" 'SELECT stock FROM item WHERE id = 1;' >>good.sql
    fi
}

# breaks SHAPE EDIT
breaks() {
    echo "$*"
    draw "$1"
    run -0 compare good.sql good.sql --slo 'commits < 1000000'
    [[ $output != *'no row'* && $output != *'never f'* ]]
    sed "$2" good.sql >bad.sql
    run -1 compare good.sql bad.sql --slo 'commits < 1000000' --json
    grep -v '^ccsim:' <<<"$output" | jq -e '.verdict | .differences[0].verdict != "faster" and (.text | test("at bad.sql:[0-9]"))
        and all(.requirements[] | select(.counts); .result != "met")'
}

@test "no broken version is faster or meets an objective, and no working one gets an alarm" {
    for seed in ${SHORTFALL_SEED:-1}; do
        echo "SHORTFALL_SEED=$seed"
        RANDOM=$seed
        breaks shop "s/random(1, 3)/random(4, $((5 + RANDOM)))/"
        breaks guarded "s/random(1, 3)/random(1, $((10 + RANDOM % 100)))/"
        breaks shop 's/item int/&, channel text NOT NULL/'
        breaks shop "s/item int/& CHECK (item <> $((1 + RANDOM % 3)))/"
        breaks shop "s/900000/$((RANDOM % 60))/g"
        breaks guarded "s/900000/$((RANDOM % 60))/g"
        breaks queue "s/3000/$((RANDOM % 300))/"
        breaks claim "s/3000/$((RANDOM % 300))/"
        breaks claim 's/3000/0/'
        breaks optimistic '/retry/d'
    done
}

@test "written rollbacks, skipped duplicates, readers and a rush for few seats are intended" {
    app app.sql '-- transaction preview' '\set id 1' 'BEGIN;' "$sell" 'ROLLBACK;' \
        '-- transaction once' '\set id random(1, 50)' 'INSERT INTO sale VALUES (:id, 1) ON CONFLICT DO NOTHING;' \
        '-- transaction read' 'SELECT stock FROM item WHERE id = 7 FOR UPDATE;'
    run -0 compare app.sql app.sql --slo 'p50 < 10s'
    [[ $output == *' empty '* && $output != *'no row'* ]]
    app rush.sql '-- transaction rush' 'UPDATE item SET version = 1 WHERE id = 1 AND version = 0;'
    "$ccsim" run rush.sql --set system.burst=yes --warmup 0 -c 100 -j1 --no-plot -o rush --slo 'commits > 0' --require met
}

@test "workers may idle beside a producer, but must find its jobs" {
    app app.sql "${jobs/3000/200}" '-- transaction work, weight 30' "$take" '-- transaction send' "$key" 'INSERT INTO job VALUES (:key, 0);'
    run -0 check app.sql
    sed -i 's/state = 0/state = 1/' app.sql
    run -1 check app.sql
    [[ $output == *'of work never found a row, at app.sql:7'* ]]
}

@test "an objective on a count or on its share replaces the rule for its type" {
    app app.sql '-- transaction buy' '\set id random(1, 12)' "$sell" '-- transaction fail' '\set n random(-1, 2)' 'UPDATE item SET stock = 1000 * :n + 500 WHERE id = 1;'
    run -1 check app.sql --slo 'empty_commits < 90%'
    run -1 check app.sql --slo 'empty_commits < 90%' --slo 'buy.errors < 90%'
    run -0 check app.sql --slo 'empty_commits < 90%' --slo 'fail.errors < 90%' --slo 'gave_up < 5%'
    run -0 check app.sql --slo 'empty_commits < 100000' --slo 'errors < 100000'
    run -1 check app.sql --slo 'buy.empty_commits < 30%' --slo 'errors < 90%'
}

@test "a point that changes nothing is marked, and does not lead the finding" {
    app app.sql '-- transaction buy' "$sell"
    run -0 "$ccsim" run app.sql "${short[@]}" --set variables.id=1,9
    [[ $output == *'failed or changed no row'* && $output != *reaches* && $output != *'times as much'* ]]
}

@test "a plan does not count the polls of a drained queue" {
    app app.sql "${jobs/3000/200}" '-- transaction work' "$take"
    run -1 "$ccsim" plan app.sql --p99 1s --from 500 --to 500 -T 2s -j1 --require met
    [[ ${output//$'\n'/ } == *'ran out of rows to change, at app.sql:7'* ]]
}

@test "a real server shows errors, missing keys and stock that runs out" {
    app good.sql '-- transaction buy' '\set id random(1, 3)' "$sell"
    skip_flushes good.sql
    measure() { "$ccsim" run "$1" --on sqlite --skip-simulation -c 1 -T 500ms --warmup 0 --runs 1 --no-plot -o out --slo 'commits >= 0' --require met; }
    run -0 measure good.sql
    for edit in 's/900000/0/g;# ended in an error' 's/(1, 3)/(4, 9)/;# never found a row' 's/900000/1/g;# ran out of rows to change'; do
        sed "$edit" good.sql >bad.sql
        run -1 measure bad.sql
        [[ $output == *"${edit#*#}, at bad.sql:7"* ]]
    done
}

@test "no shipped example gets an alarm" {
    for config in "$BATS_TEST_DIRNAME"/../../../configs/sql_*.ini; do
        run -0 "$ccsim" run "$config" -c 16 -T 1s --runs 1 -j1 --no-plot -o out --slo 'commits > 0'
        [[ $output == *'> 0 is met'* && $output != *'> 0 is missed'* && $output != *'no row'* && $output != *'never f'* ]]
    done
}

@test "keys that miss most or all rows count, although an INSERT works" {
    draw shop
    for range in '1, 60' '4, 9'; do
        sed "s/(1, 3)/($range)/" good.sql >bad.sql
        run -1 compare good.sql bad.sql
        [[ $output == *'not comparable'*bad.sql:9* ]]
        run -1 check bad.sql
        grep 'changed no row' out/summary.csv
    done
}

@test "an UPDATE that leaves its values equal has done its work under MySQL too" {
    printf '%s\n' 'CREATE TABLE item (id int PRIMARY KEY, n int);' 'INSERT INTO item VALUES (1, 0), (2, 0);' '-- transaction mark' \
        '\set i random(1, 2)' 'UPDATE item SET n = 5 WHERE id = :i;' >equal.sql
    "$ccsim" run equal.sql -a mysql -c 2 -T 200ms --warmup 50ms --no-plot -q --slo 'p99 < 1s' --require met
}

@test "an UPDATE that never matches fails on a server, although a trigger leaves the work unchecked" {
    app good.sql 'CREATE TRIGGER tidy AFTER INSERT ON sale BEGIN DELETE FROM job; END;' '-- transaction work' \
        '\set id random(1, 3)' "$key" 'BEGIN;' "$sell" 'INSERT INTO sale VALUES (:key, :id);' 'COMMIT;'
    skip_flushes good.sql
    sed 's/id = :id/& AND stock < 0/' good.sql >bad.sql

    # A busy machine can stall for a whole short run, and a handful of transactions shows no shortfall.
    for duration in 300ms 3s 30s; do
        run -1 compare good.sql bad.sql --on sqlite -c 1 -T "$duration" --fresh --require same
        [ "$(mlr --icsv --onidx stats1 -a min -f commits out/measured/runs.csv)" -lt 20 ] || break
    done

    # The version can also be measured as slower, which a shortfall does not overrule.
    [[ $output =~ 'client: '(not comparable|slower) ]]
    [[ $output == *'found no row to update'*'loss < 5% is missed'*'same work is undecided'* ]]
}
