#!/usr/bin/env bats
# `explore` does not call a generated load safe if `run` shows its fault.
bats_require_minimum_version 1.5.0
load ../common

agree() { python3 -B "$root/tests/explore/agreement/agree.py" "$ccsim" --seed "${CCSIM_SEED:-1}" "$@"; }

@test "explore finds each fault in two loads of each family" {
    agree --count 18
}

@test "explore also finds those faults without the invariants" {
    agree --count 18 --bare
}

# The random load is only a sample, so it can miss a fault that needs rare values.
@test "explore misses few faults in 180 loads" {
    only_long
    agree --count 180 --misses 4
}

@test "explore misses few faults in 180 loads without invariants" {
    only_long
    agree --count 180 --bare --misses 2
}
