#!/usr/bin/env bats
# shellcheck disable=SC2016  # Miller's fields start with $
# The experiments with several sites agree with their closed forms. Times are in ms.

load ../common

simulate() { "$ccsim" run "$configs/$1.ini" -q --no-plot -o out --set experiment.replications=1 "${@:2}"; }

# agrees ALGORITHMS METRIC FORMULA [TOLERANCE]: some runs match the pattern ALGORITHMS, and in each of them the metric
# is within the relative tolerance of the formula. R stands for the round trip.
agrees() {
    mlr --icsv --ojson filter "\$algorithm =~ \"^($1)\$\"" "then" \
        put "R = \${sites.round_trip}; \$* = {\"found\": \$$2, \"expected\": $3}" out/runs.csv >pairs.json
    jq -e "length > 0 and all((.found - .expected | fabs) <= ${4:-0.001} * .expected)" pairs.json ||
        { jq -c . pairs.json && false; }
}

@test "a commit takes one, one and a half, or two round trips" {
    simulate commit_distance --only 'sites.round_trip=25ms 200ms'
    agrees 2pl commit_mean_ms 'R + 2 * 3'
    agrees spanner commit_mean_ms '1.5 * R + 2 * 3'
    agrees 'cockroachdb|cockroachdb-rc' commit_mean_ms 'R + 3'
    agrees 'tidb-.*istic' commit_mean_ms '1 + R + 3'
    agrees cockroachdb-2pc commit_mean_ms '2 * (R + 3)'
    agrees tidb-2pc commit_mean_ms '1 + 2 * (R + 3)'
}

@test "a hot row commits once per holding time, for any number of clients" {
    simulate hot_row_regions --only 'sites.clients=us eu' --only sites.round_trip=60ms --set 'system.terminals=6 24'
    agrees spanner throughput_tps '1000 / (${sites.clients} == "us" ? 8 : R + 8)' 0.01
    agrees cockroachdb throughput_tps '1000 / (${sites.clients} == "us" ? 2 : R + 2)' 0.01
    agrees tidb-pessimistic throughput_tps '1000 / (${sites.clients} == "us" ? 1 + 2 : 2 * R + 2)' 0.01
}

@test "Spanner's reads become stale when the offset exceeds the uncertainty" {
    simulate clock_lie --only 'spanner.uncertainty=4ms 8ms' --set experiment.duration=60s
    # Half of the commits are readers. Each row is written 0.005 times per ms.
    agrees spanner stale_reads \
        '$commits / 2 * (1 - exp(-0.005 * 2 * max(0, ${sites.clock_offset} - ${spanner.uncertainty})))' 0.2
    agrees spanner commit_wait_mean_ms '${spanner.uncertainty}' 0.03
    agrees spanner anomalies 0
}

@test "uncertainty restarts grow with max_offset, up to the time of the first visit" {
    simulate uncertainty --only system.arrival_rate=100/s --only 'cockroachdb.max_offset=50ms 200ms 500ms' \
        --set experiment.duration=400s
    agrees cockroachdb abort_rate '0.95 * (1 - exp(-0.005 * min(${cockroachdb.max_offset}, 300)))' 0.06
}

@test "CockroachDB restarts serializable transactions that write after more than 3 s" {
    simulate long_transactions --only system.arrival_rate=20/s
    agrees cockroachdb abort_rate '0.95 * (1 - exp(-max(0, ${transaction.order.let seconds} - 3)))' 0.08
    agrees cockroachdb-rc aborts 0
}

@test "a follower read saves all round trips" {
    simulate follower_reads --set experiment.duration=500s
    agrees 'spanner|cockroachdb' response_mean_ms '0.5 + (R - 0.5) * ${transaction.current.weight} / 100' 0.08
    agrees tidb-pessimistic response_mean_ms '0.5 + (2 * R - 0.5) * ${transaction.current.weight} / 100' 0.08
}

@test "an axis that is zipped with x adds no curves" {
    simulate follower_reads
    "$ccsim" plot out
    # Each curve has one selector, even if it shares its line with an equal curve.
    [ "$(grep -cE '^x_[0-9]+\(' out/response.gp)" -eq 6 ]
}

@test "the farthest pair of a client and a row sets the 99th percentile" {
    simulate placement
    agrees cockroachdb response_p99_ms '4 + 2 * {
        "east": {"east": 0, "central": 20, "west": 60, "hash": 60},
        "everywhere": {"east": 60, "central": 40, "west": 60, "hash": 60}}[${sites.clients}][${sites.place}]' 0.01
}

@test "each of TiDB's timestamps costs a round trip to the oracle" {
    simulate oracle_distance
    agrees tidb-read-only response_mean_ms R
    agrees tidb-optimistic response_mean_ms '2 * R + 2'
    agrees tidb-pessimistic response_mean_ms '3 * R + 2'
    agrees cockroachdb response_mean_ms 2
}

@test "optimistic TiDB saves a round trip if conflicts are rare" {
    simulate optimistic_regions --only table.stock.rows=1000
    agrees tidb-optimistic response_mean_ms '2 * R + 4' 0.02
    agrees tidb-pessimistic response_mean_ms '3 * R + 5' 0.02
}

@test "optimistic TiDB has N - 1 aborts per commit on a hot row" {
    simulate optimistic_regions --only table.stock.rows=1
    agrees tidb-optimistic restarts_per_commit 7 0.08
    agrees tidb-optimistic throughput_tps '1000 / (2 * R + 4)' 0.08
    agrees tidb-pessimistic throughput_tps '1000 / (R + 3)' 0.01
}

@test "--only takes a list of clock offsets" {
    "$ccsim" run "$configs/clock_lie.ini" --only 'sites.clock_offset=4ms 8ms' --dry-run | grep -qx 'sites.clock_offset = 4ms 8ms'
}

@test "plan names the saturated CPUs as the limit, although the messages take longer" {
    "$ccsim" plan "$configs/placement.ini" -q --only sites.clients=everywhere --only sites.place=central \
        --set experiment.replications=2 --set experiment.duration=5s --slo 'response_p99_ms < 100' >answer
    grep -q 'messages between sites' answer
    [ "$(tr -s ' \n' ' ' <answer | grep -Eo 'messages between sites|the CPUs' | head -n 1)" = 'the CPUs' ]
}
