#!/usr/bin/env bats
# Job queues under the algorithms that lock gaps: deleted jobs neither starve a worker nor slow the queue down.

load ../common

# 2pl-conservative is missing, because a queue cannot declare its rows in advance.
at_sites='2pl 2pl-timeout wait-die wound-wait wait-depth no-wait mgl lock-rc lock-rr spanner'
all="$at_sites 2pl-strict 2pl-basic lock-ru version-column bamboo sqlserver-ser"

# simulate ALGORITHMS: runs 8 workers, certified. The input is the rest of the config.
simulate() {
    {
        printf '%s\n' 'defaults = none' '[experiment]' 'certify = yes' 'replications = 1' 'warmup = 1s' 'duration = 2s' \
            '[system]' 'terminals = 8' 'cpus = 2' 'think_time = exp(2ms)' \
            '[cost]' 'cpu_access = exp(20us)' 'round_trip = exp(100us)' 'log_force = 1ms' \
            '[restart]' 'delay = exp(10ms)' '[sweep]' "algorithm = $1"
        cat
    } >queue.ini
    "$ccsim" run queue.ini -q --no-plot --fresh -j 1 -o out
    [ "$(mlr --icsv --onidx count out/runs.csv)" -eq "$(wc -w <<<"$1")" ]
}

# all_take_turns RATE: in every run, the workers commit about equally often, and together reach this rate.
all_take_turns() {
    mlr --icsv --opprint filter "\$fairness_jain < 0.7 || \$throughput_tps < $1" \
        'then' cut -f algorithm,fairness_jain,throughput_tps out/runs.csv >failures
    absent . failures
}

# built_in_queue CLAIM
built_in_queue() { printf '%s\n' '[workload]' 'name = job_queue' 'jobs = 50' 'work_time = 10ms' "claim = $1"; }

# sql_queue DIRECTION SIGN [SKIP LOCKED]: each worker replaces the first of 20 jobs by a new last one.
sql_queue() {
    cat <<END
[workload]
name = sql
[sql]
CREATE TABLE job (id int PRIMARY KEY);
INSERT INTO job VALUES $(seq 20 | sed 's/.*/(&)/' | paste -sd,);
-- transaction work
BEGIN;
SELECT id FROM job ORDER BY id $1 LIMIT 1 FOR UPDATE ${*:3} \\gset
\\sleep 10 ms
DELETE FROM job WHERE id = :id;
INSERT INTO job VALUES (:id $2 20);
COMMIT;
END
}

@test "workers that wait for the first job take turns" {
    for claim in for_update update_returning; do
        built_in_queue $claim | simulate "$all"
        all_take_turns 50
    done
}

@test "workers that lock pages take turns" {
    pages=$'[mgl]\ngranularity = page\n[system]\nrows_per_page = 2'
    { echo "$pages" && built_in_queue for_update; } | simulate mgl
    all_take_turns 50
    { echo "$pages" && sql_queue DESC -; } | simulate mgl
    all_take_turns 50
}

@test "workers take turns at several sites" {
    { built_in_queue for_update && printf '%s\n' '[sites]' 'count = 3' 'round_trip = 1ms'; } | simulate "$at_sites"
    all_take_turns 40
}

@test "workers of an SQL queue take turns, in both directions of the scan" {
    sql_queue ASC + | simulate "$all"
    all_take_turns 50
    sql_queue DESC - | simulate "$all"
    all_take_turns 50
}

@test "an SQL queue with SKIP LOCKED keeps its rate, in both directions of the scan" {
    sql_queue ASC + SKIP LOCKED | simulate "$all"
    all_take_turns 450
    sql_queue DESC - SKIP LOCKED | simulate "$all"
    all_take_turns 450
}
