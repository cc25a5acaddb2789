# ccsim plan: single types, claims within the noise, the report and --require.

bats_require_minimum_version 1.5.0

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    cp "$BATS_TEST_DIRNAME/orders.sql" shop.sql
}

plan() { "$ccsim" plan shop.sql -q --set experiment.duration=2s --set experiment.warmup=200ms "$@"; }
orders() { plan --vary rates.order --set clients.report=4 "$@"; }

@test "an objective and the varied load belong to one type" {
    only_long
    # Two rows are held for at least 4 ms each. A report takes 10 ms, which the objective must not see.
    orders --slo 'order.p50 < 8ms' --json >out
    jq -e '(.answers | length) == 1 and .value > 100 and .value < 500 and .confirmed == false' out
    jq -e '.answers[0].metrics | .["order.response_p50_ms"] < 8 and .response_p50_ms > 10' out
    plan --vary clients.report --to 8 --set rates.order=100/s --slo 'report.throughput > 300' | grep 'at least 4 clients of type report'
    run -2 orders --slo 'ordre.p99 < 1s'
    [[ $output == *"The types are order, report"* ]]
}

@test "--dry-run shows the same config for a line and a flag, and writes nothing" {
    echo 'log_force = 2ms' >disk.ini
    "$ccsim" plan shop.sql --log-force 2ms --p99 1s --dry-run -o out >flag
    "$ccsim" plan shop.sql disk.ini --dry-run | diff flag -
    grep -x 'log_force *= 2ms' flag
    "$ccsim" plan shop.sql --p99 1s --on postgres --dry-run -o out | grep -x 'calibrate *= yes'
    [ ! -e out ]
    run -2 "$ccsim" plan shop.sql --vary nothing --dry-run
}

@test "run takes the objectives of plan" {
    check() { "$ccsim" run shop.sql --rate 20 -T 2 --runs 2 --no-plot --json "$@" | jq -c .verdict; }
    check --p50 900 --p95 1s --p99 2s --max-abort-rate 50% >short
    check --slo 'p50 < 900ms' --slo 'p95 < 1s' --slo 'p99 < 2s' --slo 'abort_rate <= 50%' | diff short -
    grep 'p50 < 900 ms' short
    run -2 "$ccsim" run shop.sql --p99 soon
    [[ $output == *'--p99: '* ]]
}

# rare STATEMENT: an order holds one row for 100 ms, beside frequent reports.
rare() {
    printf '%s\n' 'CREATE TABLE stock (id int PRIMARY KEY, n int CHECK (n >= 0)); INSERT INTO stock VALUES (1, 1);' \
        '-- transaction order' "BEGIN; $1;" '\sleep 100 ms' 'COMMIT;' '-- transaction report' 'SELECT n FROM stock;' >shop.sql
}
at() { plan --vary rates.order --from "$1" --to "$1" --set rates.report=5000/s --slo 'report.p99 < 1s' --require met "${@:2}"; }

@test "a frequent type hides neither the backlog, nor the failures, nor the rollbacks of a rare type" {
    rare 'UPDATE stock SET n = n + 1'
    run -0 at 5
    [[ $output != *'includes rollbacks'* ]]
    run -1 at 60
    rare 'SELECT n FROM stock FOR UPDATE NOWAIT'
    run -1 at 10 --set restart.max_attempts=1
    rare 'UPDATE stock SET n = n - 1'
    run -1 at 10
    [[ $output == *shop.sql:* ]]
    at 10 --slo 'errors <= 100%' | grep 'includes rollbacks'
}

@test "a pool for arrivals and clients does not starve the clients" {
    plan --vary system.mpl --to 32 --set clients.report=16 --set rates.order=5/s --slo 'order.p99 < 1s' --json |
        jq -e '.goal == "best_throughput" and .value >= 16'
}

@test "the value to plan with also passes as the only value" {
    only_long
    for seed in 6 7; do
        rate=$(orders --slo 'p99 < 25ms' --seed "$seed" --json | jq .value)
        orders --slo 'p99 < 25ms' --seed "$seed" --from "$rate" --to "$rate" --require met
    done
}

@test "a flat curve has no best pool, and a pool without measurements is a guess" {
    plan --vary system.mpl --set system.arrival_rate=200/s --to 32 --slo 'p99 < 200ms' >out
    grep 'Plan for 2 ' out
    grep 'the pool size is a guess' out
    grep '^response_p99_ms over pool' out
    absent -E 'same throughput|knee' out # the arrivals set the throughput
    plan --vary system.mpl --set system.terminals=16 --set weights.report=0 --set system.think_time=200ms --slo 'p99 < 1s' --json |
        jq -e '(.sentence | test("as do .* to 16 connections")) and (.answers[0] | .flat_to == 16 and .peak == null and .knee == null)'
}

@test "the sensitivity leaves out a change within the noise" {
    only_long
    orders --slo 'order.response_mean < 30ms' --json >out
    jq -e '.sensitivity | (first | .price == "the sleeps inside transactions" and .within_noise == false) and
        (last | .within_noise and .value == null)' out
}

@test "the report keeps text as text, and replaces only itself" {
    orders --slo 'order.p99 < 50ms' -o out --set 'experiment.title=<script>'
    grep 'objective: order.p99 &lt; 50 ms' out/plan.html
    grep 'class="curve" d="M.*L' out/plan.html
    run -1 grep -E '<script|<circle|nan' out/plan.html
    run -0 orders --slo 'p99 < 1ms' -o out
    run -1 orders --slo 'p99 < 1ms' -o out --require met
    echo mine >out/plan.html
    run -2 orders --slo 'p99 < 1ms' -o out
    [ "$(cat out/plan.html)" = mine ]
}

@test "a missing config is the only mistake that is reported" {
    run -2 plan --slo 'p99 < 1s' missing.ini
    [[ $output == 'missing.ini: cannot be opened'* && ${#lines[@]} -eq 1 ]]
}

@test "questions that a server cannot answer are refused before it starts" {
    while IFS='|' read -r arguments message; do
        read -ra words <<<"$arguments"
        run -2 plan --slo 'p99 < 1s' "${words[@]}"
        [[ $output == *"$message"* ]] || { echo "$output" && false; }
    done <<'CASES'
--on postgres --vary cost.log_force|cannot vary cost.log_force
--on postgres --vary system.mpl|Add --set clients=VALUE
--on postgres --search-time 0|at least 1s
--search-time 9s|need --on
--search-time 9|need --on
--require safe|the only choice
CASES
}

@test "plan says why it searches several times, and names the key of the pool" {
    only_long
    run -0 plan --vary rates.order --from 50/s --to 50/s --slo 'order.p99 < 1s'
    [[ $output == *"no load of their own"* ]]
    run -0 orders --from 50/s --to 50/s --slo 'order.p99 < 1s'
    [[ $output != *"no load of their own"* ]]
    run -2 plan --vary system.pool --slo 'p99 < 1s'
    [[ $output == *system.mpl* ]]
}

@test "a transaction that outlasts the run has missed the limit" {
    printf '%s\n' 'CREATE TABLE item (id int PRIMARY KEY);' 'INSERT INTO item VALUES (1);' \
        '-- transaction look, weight 96' 'SELECT id FROM item;' \
        '-- transaction hang, weight 4' 'SELECT id FROM item;' '\sleep 10 s' >app.sql
    run -1 "$ccsim" plan app.sql --p99 500ms -T 5s --from 50/s --to 50/s --require met
    run -0 "$ccsim" plan app.sql --p50 500ms -T 5s --from 50/s --to 50/s --require met
}

@test "a broken invariant gets a warning, and fails --require met" {
    printf '%s\n' 'CREATE TABLE item (id int PRIMARY KEY, n int);' 'INSERT INTO item VALUES (1, 9);' \
        '-- invariant in stock: SELECT n >= 0 FROM item' '-- transaction buy' 'UPDATE item SET n = n - 1;' >app.sql
    "$ccsim" plan app.sql --p99 1s --to 20/s --json | jq -e '.value == 20 and .invariant_broken'
    COLUMNS=1000 run -1 "$ccsim" plan app.sql --p99 1s --to 20/s --require met
    [[ $output == *'broke an invariant'* ]]
}
