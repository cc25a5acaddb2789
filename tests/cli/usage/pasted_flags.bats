#!/usr/bin/env bats
# Flags, names of files and watches as people paste them give the clean result, or a message with the cause.
# shellcheck disable=SC2016,SC1111,SC1112

bats_require_minimum_version 1.5.0
load ../common

blank=$'\xc2\xa0'

counter() {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, n int);' 'INSERT INTO t VALUES (1, 0);' '-- transaction add' \
        'UPDATE t SET n = n + 1;' "${2-}" >"$1"
}

@test "curly quotes, no-break spaces, en dashes and a carriage return change nothing" {
    "$ccsim" run --workload bank -c 1-4 --cpus inf --dry-run >clean
    "$ccsim" run --workload '“bank”' -c '1–4' --cpus "inf$blank" $'--dry-run\r' | diff clean -
    "$ccsim" run --workload "bank$blank" -c '“1-4”' --cpus '“inf”' --dry-run | diff clean -
}

@test "a typographic dash and a value with blanks are named" {
    run -2 "$ccsim" run --workload bank '–c' 8
    [[ $output == *'typographic dash'* ]]
    run -2 "$ccsim" run --workload bank -c 1, 8, 64
    [[ $output == *'without blanks'* ]]
}

@test "a comma that may separate thousands is not passed over" {
    run -0 "$ccsim" run --workload bank -R 1,500 --dry-run
    [[ $output == *'For one number, write 1500'* ]]
    run -2 "$ccsim" run --workload bank -R 1,500/s --dry-run
    [[ $output == *'separates thousands'* ]]
}

@test "a quoted text is one value" {
    counter app.sql "SELECT :'firm';"
    for firm in 'Acme(UK), Ltd' 'Écluse Nord' '12 Main St'; do
        run -0 "$ccsim" run app.sql -c 1 --firm "'$firm'" --dry-run
        [[ $output == *'; 1 point'*"= $firm"* && $output != *'is read as'* ]]
    done
    run -0 "$ccsim" run app.sql -c 1 --firm "'12 min walk'" --dry-run
    [[ $output == *'is read as `12min walk`'* ]]
}

@test "compared files keep their names, which stay text" {
    counter new.sql
    counter 'old <b> `id` (1).sql' '\sleep 5 ms'
    run -1 "$ccsim" run new.sql --against old*.sql -c 1 --warmup 0 -T 100ms -o r --require "loss < 5$blank%"
    [[ $output == *'file1 is new.sql, and file2 is old <b> `id` (1).sql'*'file2 against file1'*slower* ]]
    grep -q 'file2 is old &lt;b.* `id` (1).sql' r/overview.svg
}

@test "a comment that nearly is a watch is refused with its line" {
    for comment in 'size: `SELECT count(*) FROM t`' $'size:\n-- SELECT count(*) FROM t' 'size SELECT count(*) FROM t'; do
        counter app.sql "-- watch $comment"
        run -2 "$ccsim" run app.sql --on sqlite -c 1 -T 100ms
        [[ $output == *app.sql:5:*'-- watch NAME'* ]]
    done
    counter app.sql '-- Watch long SELECT statements'
    "$ccsim" run app.sql --on sqlite --dry-run
    "$ccsim" run app.sql --on postgres --dry-run | grep '^calibrate *= yes'
}
