#!/usr/bin/env bats
# `explore` gives the known answers: those of tests/explore/examples, and those of an independent model.

bats_require_minimum_version 1.5.0

load ../common
examples=$root/tests/explore/examples
cases=$root/tests/explore/cases

# holds FILE FILTER FLAG...: the JSON of the example satisfies the filter.
holds() { "$ccsim" explore "$examples/$1" --json "${@:3}" >answer && jq -e ".complete and ($2)" answer; }

@test "doctors: only SERIALIZABLE keeps a doctor on call" {
    diff - <("$ccsim" explore "$examples/doctors.sql" -a postgres -q) <<'TEXT'
READ COMMITTED    18 of 20 orders break "a doctor is on call"
REPEATABLE READ   18 of 20 orders break "a doctor is on call"
SERIALIZABLE      safe in all 20 orders; in 18 a transaction must be retried
TEXT
}

@test "last seat: sold twice at READ COMMITTED, and never at REPEATABLE READ" {
    holds last_seat.sql '.orders == 70 and .broken == 68 and (.safe | not)'
    holds last_seat.sql '.orders == 70 and .broken == 0 and .safe and .codes["40001"] > 0' --level rr
}

@test "job queue: two workers claim the same job" {
    holds job_queue.sql '.broken > 0 and .findings[0].name == "each job is claimed once" and .bounds != null'
}

@test "transfers: opposite transfers deadlock, and no money is lost" {
    holds transfers.sql '.broken == 0 and .findings[0].kind == "deadlock" and .codes["40P01"] > 0'
    run -0 "$ccsim" explore "$examples/transfers.sql" --level rc
    [[ $output == *$'\nbounds: '*payer* ]]
}

@test "two batches: only a switch inside a statement deadlocks" {
    holds two_batches.sql '.orders == 2 and .codes == {"40P01": 0} and
        (.findings[0] | .kind == "deadlock" and .orders == 0 and .needs == ["steps"])'
    run -0 "$ccsim" explore "$examples/two_batches.sql"
    [[ ${lines[0]} == 'Not safe: some orders deadlock, but only with a switch inside a statement'* ]]
    [[ $output == *'ERROR 40P01'* ]]
    run -0 "$ccsim" explore "$examples/two_batches.sql" --switch statements --require safe -q
    [ "${lines[0]}" = 'READ COMMITTED    safe in all 2 orders of whole statements' ]
}

@test "version column: the order of the file is one of the orders" {
    holds version_column.sql '.orders == 15 and .codes == {} and any(.finals[]; .product == [[1, "rice", 3, 5]])'
}

@test "a sample of the model's cases agrees in every order" {
    "$cases/compare_orders.py" "$ccsim" "$cases/explored.jsonl.xz" --every 3
}

@test "all of the model's cases agree in every order" {
    only_long
    "$cases/compare_orders.py" "$ccsim" "$cases/explored.jsonl.xz"
}

@test "the comparison notices a missing error code" {
    xzcat "$cases/explored.jsonl.xz" | jq -c '.codes["99999"] = 1' | sed -n 1p >wrong.jsonl
    run -1 "$cases/compare_orders.py" "$ccsim" wrong.jsonl
    [[ $output == missed:* ]]
}
