#!/usr/bin/env bats
# `run --slo` agrees with the rate that `plan` advises.
load ../common

@test "the planned rates of two large loads recover, and hold in a long run" {
    python3 "$root/tests/capacity/planned_rates.py" "$ccsim" 1 2 large
}

@test "run misses none of ten planned rates, and meets nearly all" {
    only_long
    python3 "$root/tests/capacity/planned_rates.py" "$ccsim" "${CCSIM_SEED:-1}" 5
    python3 "$root/tests/capacity/planned_rates.py" "$ccsim" "${CCSIM_SEED:-1}" 5 large
}

# Only one transaction can hold the row, so further connections cannot shorten a response.
@test "one unlucky replication does not make a planned pool the largest" {
    load=(--workload hot_row -a 2pl --rate 100 --slo 'p99 < 300ms')
    pool=$("$ccsim" plan "${load[@]}" --vary pool --json | jq '.answers[0].value')
    [ "$pool" -le 8 ]
    "$ccsim" run "${load[@]}" --pool "$pool" -T 1000 --require met --no-plot -q
}

@test "the answers to related questions fit together" {
    only_long
    python3 "$root/tests/capacity/plan_properties.py" "$ccsim" "${CCSIM_SEED:-1}" 3 | tee checks
    tail -n 1 checks | grep '^violations=0 '
}
