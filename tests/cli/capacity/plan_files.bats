#!/usr/bin/env bats
# ccsim plan --workload: the rounded answer, the CSV files and the slide.

load ../common

plan() { "$ccsim" plan -q -T 5 --warmup 1 --runs 2 "$@"; }

# holds FILE CONDITION: jq's condition on the array of rows
holds() { mlr --icsv --ojson --no-auto-unflatten cat "$1" | jq -e "$2"; }

@test "the first line, the CSV files and the slide give one answer, and a run confirms it" {
    "$ccsim" plan --workload hot_row -a 2pl --p99 100ms >text
    [ "$(head -n 1 text)" = 'Plan for 86.2 transactions a second (2pl, p99 < 100 ms).' ]
    grep -E '^2pl +86.2 +[0-9.]+ +[0-9.]+ \.\. [0-9.]+ ' text
    absent -E 'arrival_rate|terminals|Warning' text

    cd results/workload_hot_row
    grep -F 'Plan for 86.2 transactions' plan.svg
    grep -F 'higher costs' plan.svg
    grep -F '<p>To allow for 50% more load' plan.html
    grep -F 'graph 0, first 100 ' plan.gp
    holds plan_curve.csv 'length > 5 and all((.met == "yes") == (.["system.arrival_rate"] < 87))'
    "$ccsim" run --workload hot_row -a 2pl --rate 86.2 -T 1000s --seed 9 --slo 'p99 < 100ms' --require met -q --no-plot -o run
}

@test "the answer is rounded towards the values that meet the objective" {
    plan --workload hot_row -a 2pl --p99 1s --to 49.99 | grep '^Plan for 49.9 transactions'
    plan --workload hot_row -a 2pl --p99 1s --to 9.999 | grep '^Plan for 9.99 transactions'
}

@test "each point has a row and a curve, and only the text has the short keys" {
    plan --workload hot_row -a 2pl --pool 1,8 --p99 100ms -o out --json >answer
    jq -e '.answers[0].place == "2pl system.mpl=1" and (.sentence | contains("2pl with 1 connection, "))' answer
    holds out/plan.csv 'map(.["system.mpl"]) == [1, 8]'
    [ "$(grep -c 'with lines' out/plan.gp)" -eq 2 ]
}

@test "an objective that is never met is no answer in the files" {
    plan --workload hot_row -a 2pl --p99 1ms -o out
    holds out/plan.csv '.[0] | .met == "no" and .edge == ""'
    grep 'Nothing that was tried meets' out/plan.svg
}

@test "a rate next to a collapse keeps the reserve, and overloaded runs have no metrics" {
    plan --workload bank -a 2pl --rows 20 --p99 200ms -T 20 -o out
    holds out/plan.csv '.[0] | .["system.arrival_rate"] < .edge / 1.02'
    holds out/plan.csv '.[0].near_overload == "yes"'
    holds out/plan_curve.csv 'last | .met == "no" and .response_p99_ms == ""'
}

@test "a config can bound the rate, and the answer names the types that the rate includes" {
    plan --workload job_queue -a skip-locked --plan-rate-max 1000 --slo 'work.p99 < 100ms' -o out >text
    grep 'Plan for 1000 transactions a second (skip-locked, work.p99 < 100 ms). The search ended' text
    grep -E 'a mix: work [45][0-9]%, post [45][0-9]%' text
    holds out/plan.csv '.[0] | .search_ended == "yes" and .["work.response_p99_ms"] > 20'
}

@test "the user's files stay, and the plan still succeeds" {
    mkdir out
    echo algorithm,workload,mine | tee out/plan.csv out/plan.svg >mine
    plan --workload hot_row -a 2pl --p99 100ms -o out 2>messages
    for name in plan.csv plan.svg; do
        cmp mine out/$name
        grep -F $name messages
    done
}

@test "a plan fails if a user's file takes the place of the slide that --format asks for" {
    mkdir out
    echo mine | tee out/plan.png >mine
    run -3 plan --workload hot_row -a 2pl --p99 100ms --to 30 -f png -o out
    cmp mine out/plan.png

    mkdir other
    cp mine other/plan_curve.csv
    run -3 plan --workload hot_row -a 2pl --p99 100ms --to 30 -f png -o other
    cmp mine other/plan_curve.csv
}

@test "--format json points to the plan's own numbers" {
    run -2 plan --workload hot_row -a 2pl --p99 100ms --format json
    [[ $output == *'give --json, or -o DIR for plan.csv'* ]]
}

@test "--format draws the slide in run's folder, and a new plan redraws the other formats" {
    printf 'CREATE TABLE t (id int PRIMARY KEY, n int);\nINSERT INTO t VALUES (1, 0);\n' >shop.sql
    printf -- '-- transaction order\nUPDATE t SET n = n + 1 WHERE id = 1;\n' >>shop.sql
    plan shop.sql --p99 1s --to 30 -f svg,pdf
    cd results/shop
    head -c 4 plan.pdf | grep -a PDF
    grep 'Plan for 30 ' plan.svg

    plan ../../shop.sql --p99 1s --to 20 -f png -o .
    head -c 4 plan.png | grep -a PNG
    grep 'Plan for 20 ' plan.svg
}

@test "a missing gnuplot fails a plan only with --format" {
    PATH=/nonexistent plan --workload hot_row -a 2pl --p99 1s --to 20
    status=0
    PATH=/nonexistent plan --workload hot_row -a 2pl --p99 1s --to 20 -f svg 2>messages || status=$?
    [ "$status" -eq 3 ]
    grep 'gnuplot is not installed' messages
}
