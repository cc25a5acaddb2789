# ccsim plan --on. The objectives hold or fail at any speed. tests/capacity/test_confirm.c tests the search itself.

load common

setup_file() { start_server postgres; }

plan() { "$ccsim" plan "$@" --on "$url" -q --vary system.terminals --to 1 --search-time 20s; }

@test "the server confirms a simulated answer, and the report draws its runs" {
    counter app.sql
    printf '[experiment]\nalgorithm = postgres\nwarmup = 0\nduration = 1s\ncalibrate = no\n' >costs.ini
    plan costs.ini app.sql --slo 'add.commits >= 0' --require met --json -o out >answer
    jq -e '.confirmed and .value == 1 and .server.predicted == 1 and (.server.runs[-1] | .check and .met)' answer
    jq .server answer | jq -nr --arg heading 'plan: server' --rawfile page "$root/docs/lookup/json.md" -f "$root/tests/cli/json_shape.jq" |
        diff /dev/null -
    [ "$(grep -c '<circle' out/plan.html)" = "$(jq '.server.runs | length' answer)" ]
    run -1 grep -F "$server_folder" answer out/plan.html
}

@test "SQL that the model refuses is searched on the server, which may confirm nothing" {
    counter app.sql "SELECT '{\"a\": 1}'::jsonb -> 'a' FROM pg_sleep(0.002), pg_database;"
    COLUMNS=1000 run -1 plan app.sql --slo 'p99 < 1ms' --require met
    [[ $output == *"Not confirmed"*"The whole search ran on the server, because the model refuses the SQL (app.sql:5"* ]]
}

@test "a statement that fails on the server ends the plan with its line" {
    counter app.sql 'SELECT * FROM missing;'
    run -2 plan app.sql --slo 'p99 < 1s' --skip-simulation
    [[ $output == app.sql:5:* ]]
}

@test "the smallest pool that passes is said to lack a reserve, and the page has the load" {
    printf '%s\n' '-- transaction nap' 'SELECT pg_sleep(0.1);' >app.sql
    COLUMNS=1000 run -0 "$ccsim" plan app.sql --on "$url" --skip-simulation --search-time 15s -o out \
        --vary system.mpl --to 2 --set system.terminals=2 --slo 'throughput_tps > 13'
    [[ $output == *"Plan for 2 connections"*"The limit is the pool"*"as a reserve"* ]]
    grep -F 'app.sql --set system.terminals=2' out/plan.html
}

@test "--stall tests the confirmed rate on the server" {
    printf '%s\n' '-- transaction ask' 'SELECT 1;' >app.sql
    "$ccsim" plan app.sql --on "$url" --skip-simulation --search-time 10s --to 100 --pool 2 --p50 1s --stall 300ms --json >answer
    jq -e '.server.recovers_up_to == .value and (.sentence | contains("stall of 0.3 s. The plan assumes a pool of 2."))' answer
}
