#!/usr/bin/env bats
# SQL cases that were measured on real servers (tests/sql/cases/README.md).
load ../common
cases=$root/tests/sql/cases

@test "a sample of each category is played as the servers ran it" {
    "$cases/compare.py" "$ccsim" "$cases"/*.xz --sample 40 --least "$cases/sample.txt"
}

@test "all measured cases are played as the servers ran them" {
    only_long
    "$cases/compare.py" "$ccsim" "$cases"/*.xz --least "$cases/all.txt"
}

@test "the comparison notices a wrong outcome" {
    echo '{"name":"x","engine":"postgres","category":"rows","setup":["CREATE TABLE t (id int PRIMARY KEY)"],
        "steps":[{"session":"T1","sql":"INSERT INTO t VALUES (1)","code":null,"count":2}],"final":{"t":[[1]]}}' |
        jq -c . >wrong.jsonl
    echo 'postgres rows 1 of 1' >least.txt
    run "$cases/compare.py" "$ccsim" wrong.jsonl --show 1 --least least.txt
    [ "$status" -eq 1 ]
    [[ $output == *"count: want 2, got 1"*"postgres rows has fallen below 1"* ]]
}
