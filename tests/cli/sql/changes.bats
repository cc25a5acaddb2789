#!/usr/bin/env bats
# The simulated gains of changes to SQL, against those that were measured on servers (tests/curves/changes).

bats_require_minimum_version 1.5.0
load ../common

# score FOLDER [PATTERN]: sets $signs, $near and $within_2 to the counts of right answers.
score() {
    "$root/tests/curves/changes/changes.py" score "$ccsim" "$root/tests/curves/changes/$1" "${@:2}" | tee scores
    read -r signs near within_2 < <(tail -n 3 scores | cut -d ' ' -f 1 | xargs)
}

@test "changes of indexes, queries and locking gain about as much as on PostgreSQL and MySQL" {
    only_long
    score fitted
    ((signs >= 37 && near >= 35 && within_2 >= 41))
}

@test "BEGIN and COMMIT cost CPU time" {
    score further needless_begin
    ((signs == 2 && near == 2))
}

# lookup ROWS: each transaction scans the table. With the assumed costs, that takes 101 us and 70 ns for each row.
lookup() {
    printf '%s\n' 'CREATE TABLE note (id int PRIMARY KEY, owner int);' "INSERT INTO note SELECT g, g FROM generate_series(1, $1) g;" \
        '-- transaction look' 'SELECT id FROM note WHERE owner = 7;' >look.sql
}

@test "an automatic run of long scans finds the capacity of the CPUs" {
    lookup 40000
    run -0 "$ccsim" run look.sql -c 24,64 --runs 1 --certify no --no-plot -o r
    [[ $output != *'wasted work'* ]]
    mlr --icsv --ojson cat r/runs.csv | jq -e 'all(.throughput_tps * 2901e-6 / 8 | . > 0.93 and . < 1.07)'
}

@test "a plan for long scans says that it is rough, and stays below the capacity of the CPUs" {
    lookup 3000
    "$ccsim" plan look.sql --cpus 2 --p99 5s --stall 0 --json >plan.json
    jq -e '.answers[0].value * 311e-6 / 2 | . > 0.65 and . < 1' plan.json
    grep 'The plan is rough.*--full-plan' plan.json
}

@test "a rough plan has one replication, unless a flag or a line sets more" {
    lookup 3000
    runs() { "$ccsim" plan "$@" --dry-run | sed -n 's/^replications *= //p'; }
    echo 'runs = 4' >runs.ini
    [ "$(runs look.sql)" = 1 ]
    [ "$(runs look.sql --runs 4)" = 4 ]
    [ "$(runs look.sql runs.ini)" = 4 ]
}

@test "a calibration leaves the pairs of a comparison to a line, as to a flag" {
    lookup 10
    pairs() { "$ccsim" run look.sql fitted.ini "$@" --against look.sql --dry-run | sed -n 's/^replications *= //p'; }
    printf 'fitted_to = probes\nreplications = 3\n' >fitted.ini
    echo 'runs = 3' >runs.ini
    [ "$(pairs)" = 5 ]
    [ "$(pairs --runs 3)" = 3 ]
    [ "$(pairs runs.ini)" = 3 ]
}

@test "a rough plan for thousands of clients says why it stops" {
    lookup 2000
    run -3 "$ccsim" plan look.sql --vary clients --think-time 'exp(1s)' --p99 1s
    [[ $output == *'stopped at its limit on work'*'--full-plan'* ]]
}
