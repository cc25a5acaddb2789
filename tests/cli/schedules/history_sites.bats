#!/usr/bin/env bats
# History files of runs with several sites: `ccsim check` judges real time as the run did.

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    cat >h.ini <<'END'
[experiment]
algorithm = spanner
replications = 1
warmup = 0
duration = 3s
[spanner]
uncertainty = 1ms
[system]
terminals = 4
think_time = 20ms
[sites]
names = us eu
round_trip = 10ms
clock_offset = eu -80ms
[workload]
name = mix
[table item]
rows = 4
[transaction look]
declares = read_only
let k = uniform(item)
steps = r(item k)
[transaction add]
let k = uniform(item)
steps = w(item k, +=1)
END
    "$ccsim" run h.ini --history h.txt -o out --quiet
    stale=$(awk -F, 'NR == 1 { for (i = 1; i <= NF; i++) if ($i == "stale_reads") at = i } NR == 2 { print $at }' out/runs.csv)
}

@test "a wrong clock causes stale reads, which break no promise" {
    [ "$stale" -gt 0 ]
    [ "$(head -1 h.txt)" = "ccsim-history 2" ]
    "$ccsim" check h.txt >out.txt
    grep -qE "^$stale commits? with stale reads" out.txt
    grep -Eq 'T[0-9]+ was answered at .* ms, and then T[0-9]+ began at' out.txt
}

@test "stale reads break the promise of fresh reads, but not the level" {
    sed 's/^real-time none/real-time fresh/; s/$/\r/' h.txt >fresh.txt
    run "$ccsim" check fresh.txt
    [ "$status" -eq 1 ]
    [[ "$output" == *"SER holds"*"freshness of reads does not hold: $stale commit"*" broke it"* ]]
    run "$ccsim" check fresh.txt --json
    [[ "$output" == *'"holds":true'*'"real_time":{"promise":"fresh","holds":false,"broken":'"$stale,"* ]]
    "$ccsim" check fresh.txt --require ser
}
