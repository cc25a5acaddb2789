#!/usr/bin/env bats
# The experiments with hstore give the order of the algorithms that their configs state.

load ../common

# simulate CONFIG KEY VALUES DURATION: rates.json gets the throughput of all algorithms, one object for each value.
simulate() {
    "$ccsim" run "$configs/$1.ini" -q --no-plot -o out --only "$2=$3" --set experiment.replications=1 \
        --set experiment.warmup=1ms --set "experiment.duration=$4" --set experiment.certify=no
    mlr --icsv --ojson cut -f "algorithm,$2,throughput_tps" "then" reshape -s algorithm,throughput_tps \
        "then" cut -x -f "$2" out/runs.csv | tee rates.json
}

holds() { jq -e "def order: to_entries | sort_by(-.value) | map(.key); $1" rates.json; }

@test "hstore leads only while few transactions cross partitions" {
    simulate partitions workload.remote_payments '0% 100%' 1ms
    holds '(.[0].hstore / (16 / 4.3e-6) - 1 | fabs) < 0.03'
    holds '(.[0] | order | first) == "hstore" and (.[1] | order | last) == "hstore"'
    holds '.[1].hstore < 0.3 * .[0].hstore and .[1].vll > 0.95 * .[0].vll and .[1]."2pl" > 0.95 * .[0]."2pl"'
}

@test "TPC-C on four warehouses: hstore leads on one core, and mvto on many" {
    simulate tpcc_cores system.terminals '1 16 56' 6ms
    holds 'map(order | first) == ["hstore", "mvto", "mvto"]'
    holds '.[2] | order | .[1:3] == ["wait-die", "no-wait"] and last == "2pl"'
    holds '.[2].occ < 1.25 * .[1].occ and .[2]."2pl" < 0.6 * .[1]."2pl"'
}
