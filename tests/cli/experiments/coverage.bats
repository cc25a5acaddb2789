#!/usr/bin/env bats
# How often the 95% interval of five runs of automatic length contains the value of very long runs.
# docs/reference/accuracy.md cites this test. CCSIM_SEED chooses other seeds.

load ../common

# point FLAG...: prints the results of the only point, and says whether its p99 is marked.
point() {
    rm -rf out
    "$ccsim" run "$@" --certify no --no-plot --json -o out 2>/dev/null |
        jq -c '.points[0] + {is_settled: (.warnings | any(contains("p99")) | not)}'
}

# intervals NAME COUNT SECONDS FLAG...: adds COUNT intervals to the file `intervals`. Ten runs of SECONDS give the true values.
# A marked value is null.
intervals() {
    local first=$((${CCSIM_SEED:-1} * 1000)) seed truth
    truth=$(point "${@:4}" --seed $first --runs 10 --warmup 300 -T "$3")
    for ((seed = first + 1; seed <= first + $2; seed++)); do
        point "${@:4}" --seed $seed | jq -c --arg name "$1" --argjson truth "$truth" '
            def covers($metric): if (.[$metric] - $truth[$metric] | fabs) <= .[$metric + "_ci95"] then 100 else 0 end;
            def means: {throughput: covers("throughput_tps"), wait: covers("wait_per_commit_ms")};
            def tail: {p99: covers("response_p99_ms"), bias: (100 * (.response_p99_ms / $truth.response_p99_ms - 1))};
            {name: $name} + if .starvation != null then {} elif .is_settled then means + tail else means end'
    done >>intervals
}

@test "the intervals of unmarked values cover the true values, and p99 has no bias" {
    only_long
    intervals '1 hot row, 4 clients' 80 4000 --workload hot_row -a 2pl -c 4
    intervals '2 thrashing bank' 30 2000 --workload bank -a 2pl -c 96
    intervals '3 90% load' 80 20000 --workload hot_row -a 2pl --rate 100
    intervals '4 97% load' 60 40000 --workload hot_row -a 2pl --rate 108
    intervals '5 collapsed occ' 20 2000 --workload hot_row -a occ -c 64

    jq -sc 'def mean(f): map(f | numbers) | if length > 0 then add / length else null end;
        (group_by(.name)[], map(.name = "all")) |
        {name: .[0].name, count: length, marked: (map(select(.p99 == null)) | length), throughput: mean(.throughput),
         wait: mean(.wait), p99: mean(.p99), bias: mean(.bias)}' intervals >table
    sed 's/^/# /' table >&3
    jq -es '(.[0:3] | all(.marked == 0)) and (last | ([.throughput, .wait, .p99] | min) >= 88 and (.bias | fabs) < 5)' table
}
