#!/usr/bin/env bats
# run --against, --slo and --require in the simulator, and the figures of a report on SQL.

bats_require_minimum_version 1.5.0
load ../common

# hold FILE MILLISECONDS [LINE]
hold() {
    printf '%s\n' 'CREATE TABLE lamp (id int PRIMARY KEY, n int);' 'INSERT INTO lamp VALUES (1, 0);' '-- transaction flip' \
        'BEGIN; UPDATE lamp SET n = n + 1;' "\\sleep $2 ms" 'COMMIT;' "${3-}" >"$1"
}

simulate() { "$ccsim" run -o r --no-plot -T 20s "$@"; }

@test "a version is slower, faster or the same" {
    hold old.sql 100
    hold new.sql 125
    simulate old.sql --against new.sql -c 4 --json >json
    jq -e '.verdict.differences[0] | .verdict == "slower" and .pairs == 5 and .change > -0.21 and .change < -0.19' json
    run -0 simulate new.sql --against old.sql -c 4
    [[ $output == *'old against new with 4 clients: faster'* ]]
    run -0 simulate old.sql --against old.sql -c 4
    [[ $output == *'no difference shown'* ]]

    run -0 simulate old.sql --against new.sql --rate 3
    [[ $output == *'slower (mean response'* ]]
}

@test "a limit on the loss is met, missed or undecided" {
    hold old.sql 100
    hold new.sql 125
    run -0 simulate old.sql --against new.sql -c 4 --require 'loss < 25%'
    run -1 simulate old.sql --against new.sql -c 4 --require 'loss < 15%'
    run -1 simulate old.sql --against new.sql -c 4 --require 'loss < 25%' --replications 1
    [[ $output == *undecided* ]]
    run -2 simulate old.sql --require 'loss < 25%'
}

@test "an edit of the second file is simulated again" {
    hold old.sql 100
    for case in 125:slower 50:faster; do
        hold new.sql "${case%:*}"
        run -0 simulate old.sql --against new.sql -c 4
        [[ $output == *"new against old with 4 clients: ${case#*:}"* ]]
    done
}

@test "objectives decide the exit code only with --require, also for stored runs" {
    hold app.sql 2
    run -0 simulate app.sql -c 1 --runs 3 --slo 'p99.9 < 1s' --require met
    run -1 simulate app.sql -c 1 --slo 'p99.9 < 1ms' --require met
    run -0 simulate app.sql -c 1 --slo 'throughput > 9000'
    [[ $output == *' is missed'* ]]

    hold app.sql 500
    run -1 simulate app.sql -c 1 --runs 3 --slo 'p99.9 < 1s' --require met
    [[ $output == *undecided* ]]
}

@test "a broken invariant fails --require" {
    hold app.sql 100 '-- invariant dark: SELECT n = 0 FROM lamp'
    run -0 simulate app.sql -c 1
    run -1 simulate app.sql -c 1 --require met
    run -1 "$ccsim" plan app.sql --p99 10s --from 1/s --to 1/s --require met
}

@test "the model skips a watch that only a server can run, and follows the branches of the set-up" {
    hold app.sql 100 $'-- watch dead: SELECT sum(n_dead_tup) FROM pg_stat_user_tables\n-- invariant rows: SELECT count(*) = 1 + :more FROM lamp'
    sed -i '2a \\\if :more\nINSERT INTO lamp VALUES (2, 0);\n\\endif' app.sql
    run -0 simulate app.sql -c 1 --set variables.more=0,1 --require met
    run -1 simulate app.sql -c 1 --set variables.more=0 --slo 'dead.max < 5' --require met
    [[ $output == *'add --on'* ]]
}

@test "a report draws the types, gives each figure its own title, and omits zeros" {
    hold app.sql 100 $'-- transaction look\nSELECT n FROM lamp;'
    simulate app.sql -c 1,4
    "$ccsim" report r
    grep -q look r/types.svg
    jq -e '[.figures[].title] | length == (unique | length)' r/manifest.json
    [ "$(grep -c 'is left out' r/report.html)" -eq 1 ]
}

@test "an objective on a type that never runs is refused" {
    hold app.sql 100
    printf '%s\n' '-- transaction browse' 'SELECT 1;' >>app.sql
    for setting in clients.browse=0 weights.browse=0; do
        for command in run plan; do
            run -2 "$ccsim" $command app.sql --set $setting --slo 'browse.p99 < 50ms'
            [[ $output == *"browse' never runs"* ]]
        done
    done
}

@test "the report and the slide begin with the stored verdict" {
    hold old.sql 100
    hold new.sql 125
    simulate old.sql --against new.sql -c 4 --slo 'p50 < 1ms'
    "$ccsim" plot r
    grep 'p50 < 1 ms is missed.*new against old with 4 clients: slower (throughput -[0-9.]*%)' r/overview.gp
    "$ccsim" report r -o report.html
    [ "$(grep -A 1 '<h1' report.html | tail -n 1)" = '<h2>Verdict</h2>' ]

    simulate old.sql --against new.sql -c 2,4
    "$ccsim" plot r
    grep 'slower at 2 of 2 points' r/overview.gp
}

@test "a decided verdict asks for no more precision" {
    hold app.sql 1 $'\\set nap random(1, 4000)\n\\sleep :nap ms'
    run -0 simulate app.sql -c 2 --table csv
    [[ $output == *'not precise enough'* ]]
    run -0 simulate app.sql -c 2 --slo 'throughput_tps > 1000' --table csv
    [[ $output == *'is missed'* && $output != *'not precise enough'* ]]
}

# noisy FILE LINES: the transactions sleep for a random time. LINES change their random numbers.
noisy() { printf '%s\n' 'CREATE TABLE lamp (id int PRIMARY KEY);' '-- transaction look' "${@:2}" '\set pause random(1, 200)' 'SELECT 1;' '\sleep :pause ms' >"$1"; }

@test "pairs are added until the loss is decided, unless their number is given" {
    noisy old.sql
    noisy new.sql '\set unused random(1, 9)'
    simulate old.sql --against new.sql -c 1,32 --require 'loss < 5%' --json -j1 >one
    jq -e '.verdict.differences | .[0].pairs > 5 and .[1].pairs == 5' one
    simulate old.sql --against new.sql -c 1,32 --require 'loss < 5%' --json -j3 --fresh >three
    [ "$(jq .verdict one)" = "$(jq .verdict three)" ]

    run -1 simulate old.sql --against new.sql -c 1 --require 'loss < 1%' --runs 4
    [ "$(wc -l <r/runs.csv)" -eq 9 ]
}

@test "a wide interval includes no negative throughput" {
    noisy old.sql
    noisy new.sql '\set unused random(1, 9)'
    simulate old.sql --against new.sql -c 1 -T 500ms --runs 2 --json | jq -e '.verdict.differences[0] | .low > -1 and .high > 1 and
        ((1 + .low) * (1 + .high) / pow(1 + .change; 2) - 1 | fabs) < 0.01'
}

@test "a shared rate beside a type's own client is judged by the response time" {
    printf '%s\n' 'CREATE TABLE account (id int PRIMARY KEY, cents int);' 'INSERT INTO account VALUES (1, 0);' \
        '-- transaction deposit' 'UPDATE account SET cents = cents + 1 WHERE id = 1;' '-- transaction report' \
        'BEGIN;' 'SELECT cents FROM account FOR SHARE;' '\sleep 50 ms' 'COMMIT;' '\sleep 50 ms' >locks.sql
    sed 's/ FOR SHARE//' locks.sql >reads.sql
    "$ccsim" run locks.sql --against reads.sql --rate 100 --clients.report 1 -T 3 -j1 --no-plot | grep 'faster (mean response'
}

@test "several versions are compared with the first, and the slide ranks them" {
    hold old.sql 100
    hold long.sql 200
    hold short.sql 50
    mkdir other
    hold other/short.sql 80
    "$ccsim" run old.sql --against long.sql --against short.sql --against other/short.sql -c 2 -T 20s -o r --json >json
    jq -e '.verdict.differences | map([.version, .verdict]) == [["long", "slower"], ["short", "faster"], ["file4", "faster"]]' json
    grep -E 'Faster than old: short by 9[0-9]%, file4 by 2[0-9]%' r/overview.svg
    run -1 simulate old.sql --against short.sql --against long.sql -c 2 --require 'loss < 5%'
    run -2 simulate old.sql --against short.sql --against postgres
}

@test "a slower type is in the JSON, and only its own limit fails the check" {
    hold old.sql 100 $'-- transaction look\nSELECT n FROM lamp;'
    hold new.sql 100 $'-- transaction look\nSELECT n FROM lamp; -- cost: 2ms'
    simulate old.sql --against new.sql -c 2 --require 'loss < 5%' --json >json
    jq -e '.verdict.differences[0].slower_types | length == 1 and .[0].type == "look" and .[0].low > 3' json
    run -1 simulate old.sql --against new.sql --rate 8 --require 'look.mean loss < 200%'
    run -0 simulate old.sql --against new.sql --rate 8 --require 'Flip.p50 LOSS <= 50%'
    run -2 simulate old.sql --against new.sql --require 'look.aborts loss < 50%'
    run -2 simulate old.sql --require 'look.p99 loss < 50%'
}
