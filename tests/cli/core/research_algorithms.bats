#!/usr/bin/env bats
# The algorithms of the research testbeds, used from the command line with their defaults.

load ../common

@test "scans and inserts need no restart delay in the config" {
    for workload in phantom wild; do
        printf '%s\n' '[experiment]' 'replications = 1' 'warmup = 0' 'duration = 1s' '[system]' 'terminals = 16' \
            '[workload]' "name = $workload" '[sweep]' \
            'algorithm = bamboo hekaton hstore vll mocc plor calvin aria cicada maat polaris' >c.ini
        "$ccsim" run c.ini -q --no-plot -o "$workload"
        mlr --icsv --ojson cat "$workload/runs.csv" | jq -e 'map(select(.throughput_tps > 0)) | length == 11'
    done
}

@test "a read below an uncommitted write of bamboo is not a dirty read" {
    for schedule in 'b1 w2(x,2) r1(x) c1 c2' 'w1(x,1) w2(x,2) r1(x) c1 c2' 'b1 w2(x,2) w3(x,3) a3 r1(x) c1 c2'; do
        run "$ccsim" play -a bamboo "$schedule"
        [[ $output == *' recoverable, cascadeless'* && $output != *'dirty read'* ]]
    done
    "$ccsim" play -a bamboo 'w1(x,1) r2(x) c1 c2' | grep -F 'dirty read (P1)'
    "$ccsim" play -a bamboo 'p1(s) w1(x,1) f1(s) r2(x) c1 c2' | grep -F 'cascadeless, strict'
}

@test "mocc.cooling = off gives the same results as 0" {
    for word in 0 off OFF; do
        printf '%s\n' '[experiment]' 'algorithm = mocc' 'replications = 1' 'warmup = 0' 'duration = 1s' '[system]' \
            'terminals = 8' '[workload]' 'name = hot_row' '[mocc]' 'threshold = 2' '[sweep]' \
            "mocc.cooling = $word 20ms" >cooling.ini
        "$ccsim" run cooling.ini -q -o "$word"
        cmp 0/runs.csv "$word/runs.csv"
    done
    run "$ccsim" run cooling.ini --set mocc.cooling=on
    [ "$status" -eq 2 ]
}
