# A load that changes: the times of its runs, its recovery, and its slide.
# shellcheck disable=SC2016,SC2154 # the expressions are Miller's, and common.bash sets $ccsim

bats_require_minimum_version 1.5.0
load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    printf '%s\n' 'CREATE TABLE item (id int PRIMARY KEY, n int);' 'INSERT INTO item VALUES (1, 0);' \
        '-- transaction request' 'SELECT n FROM item WHERE id = 1; -- cost: 10ms' >load.sql
}

simulate() { "$ccsim" run "$@" -j1 --runs 2 --no-plot -o out; }
values() { mlr --icsv --onidx put -q "print $2" "out/$1.csv" | xargs; }

@test "a pool saves occ after a stall, as the table, the JSON and the slide say" {
    "$ccsim" run --workload hot_row -a occ --rate 50 --stall 1s --pool unlimited,8 --runs 2 -j1 -o out >said 2>warned
    [ "$(values recovery '$recovers')" = "no yes" ]
    grep 'unlimited .* no: the backlog grows by' said
    [ ! -s warned ]
    grep 'After a stall of 1 s, occ without a pool does not recover' out/overview.svg
    grep 'costs are not fitted' out/overview.svg
    grep '>stall<' out/overview.svg
    "$ccsim" report out --json | jq -e '.recovery[0].end_tps < 5 and .recovery[1].end_tps > 40'
}

@test "the backlog drains at the spare capacity" {
    # The capacity is 293 a second, so draining takes 10 s * rate / (293 - rate).
    simulate load.sql --pool 3 --rate 130,250,320 --stall 10s -T 50s
    [ "$(values recovery '$recovers')" = "yes draining no" ]
    [ "$(values recovery '$recovers == "no" || abs($recovery_s * (293 / ${system.arrival_rate} - 1) - 10) < 3')" = "true true true" ]
}

@test "slow transactions get time to settle before the stall" {
    sed -i s/10ms/30s/ load.sql
    simulate load.sql --rate 10 --stall 60s
    [ "$(values recovery '$recovers == "yes" && abs($before_tps - 10) < 1')" = true ]
}

@test "a spike is covered, and given times that miss it meet no objective" {
    spike=(load.sql --pool 2 --rate '100/s 10s, 400/s 2s, 100/s' --slo 'p99 < 200ms')
    simulate "${spike[@]}" | grep 'is missed'
    simulate "${spike[@]}" -T 8 | grep 'is undecided: the run ends at 8 s'
    simulate "${spike[@]}" --warmup 30 | grep 'is undecided: the warm-up hides the spike'
    run "$ccsim" plan "${spike[@]}" --vary pool -T 8
    [ "$status" -eq 2 ]
    "$ccsim" plan "${spike[@]}" --vary pool -j1 | grep 'Plan for [45] connections'
}

@test "a burst needs no times, and a plan finds its smallest pool" {
    simulate load.sql -c 1000 --pool 1 --burst
    [ "$(values recovery 'round($recovery_s)')" = 10 ]
    simulate load.sql -c 1000 --pool 1 --burst -T 9 --require met | grep 'undecided: the burst did not end'
    "$ccsim" plan load.sql -c 100 --burst --vary pool --p99 210ms -j1 | grep 'Plan for 5 connections'
}

@test "a stall needs arrivals" {
    run simulate load.sql -c 4 --stall 1s
    [ "$status" -eq 2 ]
    [[ $output == *'system.stall holds arrivals back'* ]]
}

@test "a server's backlog includes the arrivals that no driver has taken" {
    printf '%s\n' '\sleep 50ms' >>load.sql
    "$ccsim" run load.sql --on sqlite --rate 200 --pool 2 --drivers 2 --stall 200ms --stall-at 200ms -T 1 --runs 1 --no-plot -o out
    [ "$(values measured/recovery '$source . ":" . $recovers')" = "measured:no simulated:no" ]
    [ "$(values measured/series '$arrivals_tps')" = "$(values series '$arrivals_tps')" ]
    [[ $(values measured/series '$backlog_mean > 100') == *true ]]
}

@test "the slide of a stall begins with the verdict, and the report has the recovery table" {
    "$ccsim" run load.sql --rate 70 --pool 1 --stall 1s --slo 'p99 < 100ms' --runs 2 -j1 -o out
    grep 'p99 &lt; 100 ms is missed' out/overview.svg
    "$ccsim" report out -o report.html
    grep '<td.*>after [0-9.]* s' report.html
}

@test "a plan does not say that a draining backlog grows" {
    sed -i s/10ms/50ms/ load.sql
    "$ccsim" plan load.sql --rate 70 --stall 3s -T 33s --vary pool --p99 4s -j1 --json | jq -e '.sentence | test("a backlog remains")'
}

@test "a plan for a rate says why it ignores the start of the stall" {
    run "$ccsim" plan load.sql --pool 1 --p99 1s --from 500 --stall 2s --stall-at 3s -j1
    [[ $output == *'stall_at has no effect with a plan for the highest rate'* && $output != *'nothing queues'* ]]
}

@test "a backlog that drains slowly is never called a failure" {
    # The capacity is 97.7 a second.
    "$ccsim" run load.sql --pool 1 --rate 86,93,96 --stall 6s --runs 10 -j1 --no-plot -o out >said
    [[ "$(values recovery '$recovers')" =~ ^(yes|draining)\ (draining|unknown)\ unknown$ ]]
    grep 'unknown: set a longer --duration' said
    absent 'not .*recover' said
}

@test "the stall is not blamed for an earlier overload" {
    simulate load.sql --pool 1 --rate 50,150 --stall 1s >said
    [ "$(values recovery '$overloaded_runs')" = "0 2" ]
    grep 'no: overloaded before the stall' said
    grep 'with 150 arrivals per second is overloaded even before the stall' said
}

@test "a change of load with too many arrivals is refused before the runs" {
    run simulate load.sql --rate 50 --stall 24h
    [ "$status" -eq 2 ]
    [[ $output == *'the stall holds back 4320000 arrivals'* ]]
    run simulate load.sql --rate 50 --stall 1s --lead-in 8760h --dry-run
    [ "$status" -eq 2 ]
    run simulate load.sql --rate '50/s 8760h, 100/s 5s, 50/s'
    [ "$status" -eq 2 ]
    [[ $output == *'or set --duration to run it anyway'* ]]
    [ ! -e out ]
    simulate load.sql --rate '50/s 8760h, 100/s 5s, 50/s' --duration 20000h --dry-run
}

@test "edited results give no false recovery, and no escape codes" {
    "$ccsim" run load.sql --rate 20 --stall 1s -j1 --runs 2 -o out
    sed -i.old 's/,yes,/,No,/' out/recovery.csv
    "$ccsim" report out --table text | absent 'recovers in'

    mv out/recovery.csv.old out/recovery.csv
    sed -i.old $'2s/^/\e[32m/' out/recovery.csv
    sed -i.old 's/"sentence": "/&\\u001b[32m/' out/manifest.json
    { "$ccsim" plot out && "$ccsim" report out && "$ccsim" report out --table text; } >said 2>&1
    grep -F '\x1B[32m' said
    absent $'\e' said out/*.gp out/report.html
}

@test "an overload of fixed clients is blamed on their timeout" {
    simulate load.sql -c 16 --pool 1 --client-timeout 20ms -T 5 2>&1 | tr -s '\n ' ' ' >said
    grep 'the system is overloaded.*Set a longer --client-timeout' said
}

@test "a burst of refused SQL blames only the SQL" {
    printf '%s\n' 'CREATE TABLE gate (id int PRIMARY KEY); INSERT INTO gate VALUES (1);' '-- transaction enter' \
        'SELECT no_such_function(id) FROM gate;' >gate.sql
    run -2 "$ccsim" run gate.sql -c 30 --burst
    [[ $output == *no_such_function* && $output != *warmup* ]]
}
