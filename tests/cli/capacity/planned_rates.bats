#!/usr/bin/env bats
# `run --slo` agrees with the rate that `plan` advises.
load ../common

@test "run meets the objective at the planned rates of two loads" {
    python3 "$root/tests/capacity/planned_rates.py" "$ccsim" 1 2
}

@test "run misses none of 20 planned rates, and meets nearly all" {
    only_long
    python3 "$root/tests/capacity/planned_rates.py" "$ccsim" "${CCSIM_SEED:-1}" 20
}
