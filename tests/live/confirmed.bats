# What `plan --on` must not confirm. tests/capacity/test_confirmed.c has the statistics.

load common

setup_file() { start_server postgres; }

plan() { COLUMNS=1000 "$ccsim" plan app.sql --on "$url" -q --skip-simulation --require met "$@"; }

@test "a hung transaction misses the limit, and so do the arrivals that queue behind it" {
    printf '%s\n' '-- transaction hang' 'SELECT pg_sleep(60);' '-- transaction look' 'SELECT 1;' >app.sql
    run -1 plan --vary rates.look --from 100/s --to 100/s --set clients.hang=1 --pool 1 --search-time 20s --json \
        --slo 'look.p50 < 100ms' --slo 'hang.response_mean < 100ms'
    jq -e '.server.runs[0] | .overdue > 50 and .metrics["look.response_p50_ms"] > 100 and
        .metrics["hang.response_mean_ms"] > 100' <<<"$output"
}

@test "a transaction that gives up after the limit has missed it" {
    printf '%s\n' '-- transaction try' '\sleep 20 ms' "DO 'BEGIN RAISE serialization_failure; END';" >app.sql
    run -1 plan --vary clients --to 1 --max-attempts 1 --search-time 20s --p50 10ms --slo 'gave_up >= 0' --json
    jq -e '.server.runs[0] | .verdict == "missed" and .overdue >= .metrics.gave_up' <<<"$output"
}

@test "a rate that the server does not serve is not confirmed, however distant the limit" {
    printf '%s\n' '-- transaction nap' 'SELECT pg_sleep(0.02);' >app.sql
    run -1 plan --from 52/s --to 52/s --pool 1 --p50 1min --search-time 8s
    [[ $output == *"Not confirmed"* ]]
}

@test "the text, the JSON, the page and the CSV file name the time that a long think time needs" {
    counter app.sql
    run -1 plan --vary clients --to 1 --set system.think_time=20s --p50 1min --search-time 2s --json -o out
    needed=$(jq -e .server.search_time_needed_s <<<"$output")
    ((needed > 60))
    [[ $output == *"Not confirmed"*"--search-time ${needed}s"*"think time"* ]]
    grep -F -e "--search-time ${needed}s" out/plan.html
    grep -F ",no,too short,yes,no,$needed," out/plan_server.csv
}

@test "a broken invariant fails --require met" {
    counter app.sql '-- invariant untouched: SELECT n = 0 FROM counter'
    run -1 plan --vary clients --to 1 --slo 'commits >= 0' --search-time 5s --json
    jq -e '.value == 1 and .invariant_broken and (.sentence | contains("broke an invariant"))' <<<"$output"
}

@test "clients that think start at their steady rate" {
    printf '%s\n' '-- transaction look' 'SELECT 1;' >app.sql
    for think in 20s 'exp(20s)'; do
        "$ccsim" run app.sql --on "$url" --skip-simulation --no-plot -o out -c 1000 --pool 2 --replications 1 \
            --set "system.think_time=$think" --set experiment.warmup=0 --set experiment.duration=1s
        python3 -c 'import csv; assert 10 < int(next(csv.DictReader(open("out/measured/runs.csv")))["commits"]) < 80'
        rm -r out
    done
}
