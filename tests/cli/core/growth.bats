#!/usr/bin/env bats
# Work and memory grow no faster than the model (tests/growth/growth.c).

load ../common

@test "the instructions for each step stay flat in random worlds" {
    worlds=4
    [ -z "${CCSIM_LONG:-}" ] || worlds=30
    "$build/growth" work $((1 + ${CCSIM_SEED:-1})) 6 $((5 + worlds))
}

@test "the memory stays flat in random worlds" {
    worlds=8
    [ -z "${CCSIM_LONG:-}" ] || worlds=80
    "$build/growth" memory $((1 + ${CCSIM_SEED:-1})) 6 $((5 + worlds))
}

@test "a linear search is caught and named, with a command that repeats it" {
    run "$build/growth" work 2 8 8 canary
    [ "$status" -eq 1 ]
    [[ $output == "work grows in world 8 of seed 2:"*"canary_search"*"growth work 2 8 8 canary"* ]]
}

@test "a leak is caught" {
    run "$build/growth" memory 2 8 8 canary
    [ "$status" -eq 1 ]
    [[ $output == "memory grows in world 8 of seed 2:"*"growth memory 2 8 8 canary"* ]]
}

@test "the inserts of ssn stay cheap beside an open reader" {
    "$build/growth" work 2 354 354 ssn
}

@test "scans skip the sparse tombstones that an open reader keeps" {
    # A validation must look at each of these tombstones, so other work can grow in this world.
    run "$build/growth" work 2 87 87 occ-parallel
    [[ $output == *"0 ended early, 0 are left out" && $output != *"_sparse"* ]]
}

@test "the certifier's sweeps stay cheap beside an open reader" {
    "$build/growth" work 2 201 201 none
}

@test "the certifier walks no old versions for a condition outside the row's values" {
    "$build/growth" work 2 99 99 ssn
}

@test "certifying range reads in SQL is linear, also beside an open reader" {
    "$build/growth" sql 2 2 2 mysql
    [ -n "${CCSIM_LONG:-}" ] || return 0
    "$build/growth" sql 2 3 3 postgres
    "$build/growth" sql 2 1 1 postgres-ser
    "$build/growth" sql 2 2 2 innodb-ser
    for algorithm in mysql postgres postgres-ser innodb-ser; do
        "$build/growth" sql 2 4 9 "$algorithm"
    done
}

@test "a writer that starves at its begin keeps no commits in the certifier" {
    "$build/growth" memory 2 317 317 sqlite
}

@test "a world that hangs fails, with a command that repeats it" {
    for kind in work ${CCSIM_LONG:+memory}; do
        CCSIM_GROWTH_SECONDS=1 run "$build/growth" "$kind" 2 8 9 stall
        [ "$status" -eq 1 ]
        [[ $output == "world 8 of seed 2 exceeds 1 s"*"growth $kind 2 8 8 stall" ]]
    done
}
