#!/usr/bin/env bats
# A new plan or trace sets old files aside as a run does. All three can share a folder.
bats_require_minimum_version 1.5.0
load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, n int);' 'INSERT INTO t VALUES (1, 0);' \
        '-- transaction order' 'UPDATE t SET n = n + 1 WHERE id = 1;' >shop.sql
}

plan() { "$ccsim" plan shop.sql -q -T 2 --warmup 0 --runs 2 --p99 1s -o out --to "$@"; }
measure() { "$ccsim" plan shop.sql -q --p99 1s --to 200 --on sqlite --skip-simulation --search-time 1 -o out; }
trace() { "$ccsim" trace shop.sql --for 10ms -f svg -o out -c "$@"; }

@test "a measured plan is set aside whole, and the folder has the files of only one plan" {
    plan 30 -f svg,pdf
    cp -r out simulated
    measure
    diff -r simulated out/set-aside/1
    [ "$(echo out/plan*)" = 'out/plan.html out/plan_server.csv' ]

    mkdir measured && cp out/plan* out/.plan* measured
    run -0 measure
    [[ $output == *'the previous measurement was moved to out/set-aside/2'* ]]
    diff -r measured out/set-aside/2

    plan 30
    [ -e out/set-aside/3/plan_server.csv ]
    [ ! -e out/plan_server.csv ]
}

@test "a simulated plan replaces another, but keeps the user's edits" {
    plan 30 && plan 30 -j1 -f png && plan 20
    [ ! -e out/set-aside ]

    sed -i '1s/$/,remark/' out/plan.csv
    sed -i 's/<h1>/&remark /' out/plan.html
    sed -i '1a # remark' out/plan.gp
    sed -i 's/Helvetica/remark/' out/plan.svg
    plan 25
    for file in plan.{csv,html,gp,svg}; do
        grep -q remark "out/set-aside/1/$file"
        absent remark "out/$file"
    done
    grep 'Plan for 25 ' out/plan.svg
}

@test "a plan that fails or is interrupted leaves the previous one" {
    measure
    cp -r out before
    run -2 plan 30 --slo 'nonsense < 1'
    run -130 timeout --preserve-status -s INT 0.5 "$ccsim" plan shop.sql -q -T 10000 --p99 1s -o out
    limited() { trap '' XFSZ && ulimit -f 2 && plan 30; }
    run -3 limited
    diff -r before out
}

@test "a trace leaves no picture of another trace, and keeps the user's edits" {
    trace 2 -f svg,pdf && trace 2
    [ ! -e out/set-aside ]
    trace 3
    [ "$(ls out/set-aside/1)" = $'timeline.pdf\nwaits.pdf' ]

    sed -i '1s/$/,remark/' out/trace.csv
    sed -i 's/"title": "/&remark/' out/trace.json
    sed -i '1a # remark' out/timeline.gp out/waits.dot
    trace 4
    for file in trace.{csv,json} timeline.gp waits.dot; do
        grep -q remark "out/set-aside/2/$file"
        absent remark "out/$file"
    done
}

@test "a run, a plan and a trace touch neither each other's files nor the user's" {
    "$ccsim" run shop.sql -c 1,2 -T 1 --runs 1 -q -o out
    mkdir out/calibration
    echo mine | tee out/{notes.txt,plan.pdf,timeline.pdf,calibration/costs.ini}
    find out -type f -exec sha256sum {} + >others
    plan 30 && trace 2
    sha256sum out/{trace,timeline}.* >>others
    measure && plan 20
    sha256sum --check others

    sha256sum out/plan* >others
    trace 3
    sha256sum out/{trace,timeline}.* out/waits.{dot,svg} >>others
    "$ccsim" run shop.sql -c 1,3 -T 1 --runs 1 -q -o out
    sha256sum --check others
}
