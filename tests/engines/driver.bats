#!/usr/bin/env bats
# The driver runs on each engine, and checks its data. No test judges a speed.
bats_require_minimum_version 1.5.0

driver=${CCSIM_BUILD_DIR:-build}/engine_driver

commits() {
    run -0 "$driver" --clients 8 --duration 1 "$@"
    awk -F, '{ exit !($1 > 0) }' <<<"${lines[1]}"
}

@test "each engine commits on the hot row, and loses no update" {
    for engine in rocksdb-occ rocksdb-version rocksdb-2pl rocksdb-si berkeley-2pl; do
        commits --engine $engine --workload hot_row --scale 0.1
    done
}

@test "the bank and the queue keep their data with sleeping work" {
    commits --engine rocksdb-2pl --workload bank --work sleep --cpus 2 --delay backoff
    commits --engine rocksdb-occ --workload job_queue --work sleep
    commits --engine berkeley-2pl --workload skip_locked --work sleep
}

# On a busy machine, the clients often post their jobs out of order.
@test "the queue of Berkeley DB loses no job on a busy machine" {
    seq 120 | xargs -P 12 -I {} "$driver" --engine berkeley-2pl --workload skip_locked --clients 64 --work sleep \
        --cpus 0 --delay 30 --warmup 0 --duration 0.5
}

@test "a point that the driver cannot run is refused" {
    run -2 "$driver" --engine rocksdb-occ --workload skip_locked
    run -2 "$driver" --engine rocksdb-occ --workload bank --clients many
    run -2 "$driver" --engine other --workload bank
}
