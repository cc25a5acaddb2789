#!/usr/bin/env bats
# The three sql_* experiments without a server, and the slides of their stored measurements.

bats_require_minimum_version 1.5.0
load ../common

copy_reference() { cp -r "$root/results/reference/sql_hot_row/measured" .; }

# cell FILE CLIENTS COLUMN: of the version column.
cell() { mlr --icsv --onidx filter "\${variables.optimistic} == 1 && \${system.terminals} == $2" then cut -f "$3" "$1"; }

@test "a slide of short rounds shows the median of the runs, and the summary keeps their mean" {
    copy_reference
    mlr -I --csv put 'if (${system.terminals} == 8) { $throughput_tps = $replication == 1 ? 0 : 100 + $replication }' measured/runs.csv
    cp measured/summary.csv before.csv
    "$ccsim" plot measured
    [ "$(cell measured/.overview.ccsim.csv 8 throughput_tps)" = 103 ]
    grep -q 'Points: medians' measured/throughput.svg
    [ "$(grep -ci '<text>.*measured' measured/overview.svg)" = 1 ]
    cmp before.csv measured/summary.csv
}

@test "the experiments give no advice on their own short runs, but on those of a flag" {
    for name in sql_hot_row sql_bank sql_job_queue; do
        run -0 --separate-stderr "$ccsim" run $name -c 1,64 --no-plot
        [[ $output != *'For +-'* ]]
        [ -z "$stderr" ] # otherwise, fit_sql may no longer be the digest of the SQL
    done
    run -0 "$ccsim" run sql_bank -c 1,64 --replications 2 --no-plot
    [[ $output == *'For +- below 10%'* ]]
}

@test "longer_until ends the growth of the runs" {
    "$ccsim" run sql_bank -c 16,32,64,128 --only ordered=1 --replications 1 -q --no-plot -o out
    [ "$(mlr --icsv --onidx cut -f sim_seconds out/summary.csv | xargs)" = '0.35 0.7 1.4 1.4' ]
}

@test "fit_cost accepts only the costs that can be fitted" {
    run -2 "$ccsim" run sql_bank --set experiment.fit_cost=log_force --dry-run
    [[ $output == *round_trip*cpu_access* ]]
}

@test "a calibration of 0.5.0 is marked as untested for today's SQL" {
    costs=$root/tests/cli/stored/bank_costs_0.5.0.ini
    run -0 "$ccsim" run sql_bank "$costs" -c 1 --no-plot
    [[ $output == *'SQL has changed'* ]]
}

@test "a slide without the prediction says nothing about its fit" {
    copy_reference
    "$ccsim" plot measured --size slide -o both.svg
    grep -q fitted both.svg
    "$ccsim" plot measured --no-prediction --title Mine --size slide -o alone.svg
    absent -iE 'fitted|simulat' alone.svg
    sed -n 's/.*<text>\(.*\)<.text>/\1/p' alone.svg | tr '\n' ' ' | grep -q 'Commits did not wait for the disk'
    grep -q '>Measured: pauses of 20 ms, retries after 30 ms<' alone.svg
}

@test "a computed title has the names of the legend, and the medians that are drawn" {
    copy_reference
    mlr -I --csv put 'if (${variables.optimistic} == 0 && ${system.terminals} == 64) { $throughput_tps = $replication == 1 ? 0 : 777 }' measured/runs.csv
    "$ccsim" plot measured --only clients=1,8,64
    title=$(grep -m1 '^set label' measured/overview.gp | sed 's/. \. "\\n" \. ./ /g')
    [[ $title == *'FOR UPDATE holds up; Version column (optimistic) collapses'* ]]
    "$ccsim" plot measured --only clients=1,64 --only optimistic=0
    grep -m1 '^set label' measured/overview.gp | grep ' to 777'
}
