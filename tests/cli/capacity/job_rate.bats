#!/usr/bin/env bats
# --job-rate: each arrival is one job, which waits for a worker. tests/capacity/test_erlang.c checks the planned numbers.

load ../common

queue=(--workload job_queue --runs 1 -j 1 -q)

simulate() {
    "$ccsim" run "${queue[@]}" --no-plot --fresh -o out "$@"
}

# all_points CONDITION: the condition holds in each row of the summary.
all_points() {
    [ "$(mlr --icsv --onidx put -q "print $1" out/summary.csv | sort -u)" = true ]
}

refuses() {
    run "$ccsim" "${@:2}"
    [ "$status" -eq 2 ]
    [[ $output == *"$1"* ]]
}

@test "400 jobs a second of 21 ms need 9 workers" {
    run "$ccsim" plan "${queue[@]}" -a skip-locked --job-rate 400 --vary workers --p99 1s
    [[ $output == *'Plan for 9 workers'*'queue for a worker'* ]]
    run "$ccsim" plan "${queue[@]}" -a mysql --job-rate 400 --p99 1s
    [[ $output == *'--claim skip_locked'* ]]
}

@test "plan finds the job rate that two workers carry" {
    run "$ccsim" plan "${queue[@]}" -a skip-locked --workers 2 --vary job-rate --from 3600/h --p99 1s
    [[ $output =~ Plan\ for\ (8[5-9]|9[0-6])[.0-9]*\ jobs\ a\ second ]]
}

@test "a job's time includes its wait for a worker" {
    # M/D/1 at half its capacity: the mean wait is half of the work.
    simulate -a skip-locked --workers 1,2 --only workers=1 --job-rate 30/h --work-time 60s -T 500h
    all_points "abs(\$response_mean_ms - 90000) < 3000"
}

@test "a failed claim loses no job" {
    simulate -a 2pl,postgres,mysql --claim nowait,optimistic --job-rate 20 --workers 4 -T 100
    all_points "\$rollbacks == 0 && abs(\$throughput_tps - 20) < 1.5"
}

@test "500 busy workers all get a job, and pay 20 us for each job that they skip" {
    simulate -a 2pl,mysql --claim skip_locked --job-rate 100 --workers 600,unlimited --work-time 5s --warmup 10 -T 40
    all_points "\$abort_rate == 0 && abs(\$response_mean_ms - 5010.6) < 1 && abs(16 * \$cpu_utilization - 1) < 0.1"
}

@test "a job rate costs as much as the same number of busy clients, also with snapshots" {
    jobs=(-a '2pl,postgres,si' --claim skip_locked --workers 40 --work-time 'exp(40ms)' --warmup 1 -T 3)
    simulate "${jobs[@]}" --think-time 0
    mlr --csv cut -f algorithm,cpu_utilization 'then' rename cpu_utilization,closed_cpu out/summary.csv >closed.csv
    simulate "${jobs[@]}" --job-rate 1200
    mlr -I --csv join -j algorithm -f closed.csv out/summary.csv
    all_points "abs(\$cpu_utilization / \$closed_cpu - 1) < 0.25 && (\$algorithm != \"si\" || \$abort_rate > 0.3)"
}

@test "settings that contradict a job rate are refused by name" {
    refuses 'work = outside' run "${queue[@]}" --job-rate 5 --work outside
    refuses 'support crash' run "${queue[@]}" --job-rate 5 --crash 1%
    refuses 'Remove --on' run "${queue[@]}" --job-rate 5 --on sqlite
    refuses 'Write --workers 8' run "${queue[@]}" --job-rate 5 -c 8
    refuses 'either transactions or jobs' run "${queue[@]}" --job-rate 5 --rate 5
    refuses 'needs the workload job_queue' run --workload bank --job-rate 5
    refuses 'needs the workload job_queue' plan sql_job_queue --vary job-rate --p99 1s
}

@test "--rate leads to --job-rate, and notes that it ignores work = outside" {
    refuses 'use --job-rate' plan "${queue[@]}" --rate 400 --vary workers --p99 1s
    refuses 'use --job-rate' run "${queue[@]}" --rate 400 --workers 8
    run simulate -a 2pl --rate 5 --work outside -T 1
    [[ $output == *'no effect with an open system'* ]]
}

@test "the advice for an overload names the flag that sets the rate" {
    run "$ccsim" run --workload job_queue -a skip-locked --job-rate 2000 --workers 1 -T 2 --runs 1 --no-plot
    [[ $(tr -s '\n ' ' ' <<<"$output") == *'Lower --job-rate'* ]]
}
