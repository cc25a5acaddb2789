# ccsim plan: failed runs, starving terminals and narrow terminals.

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    cat >hot.ini <<'INI'
[experiment]
replications = 2
warmup       = 100ms
duration     = 1s
[system]
terminals    = 8
cpus         = unlimited
[cost]
log_force    = 1ms
[workload]
name         = hot_row
[sweep]
algorithm    = 2pl si
INI
    plan() { "$ccsim" plan hot.ini --quiet --vary system.terminals "$@"; }
}

@test "a run that exhausts the memory is not a missed objective" {
    (ulimit -v 100000 && "$ccsim" --version) || skip "this build needs more address space"
    status=0
    (ulimit -c 0 -v 100000 && plan --json --only algorithm=2pl --from 4000 --to 100000 --slo 'response_p99_ms < 500' \
        --set workload.hot_rows=0 --set 'system.think_time=exp(1000s)' --set experiment.replications=1) >out || status=$?
    [ "$status" -eq 3 ]
    jq -e '.complete == false and .best == null and (.sentence | test("^No recommendation.* 2pl has no answer: a run crashed"))' out
    jq -e '.answers[0] | .found == false and .value == null and .failed_runs > 0 and .failed_at > 4000' out
    jq -e '.answers[0] | .sweep[0].met and .sweep[-1].failed and .scalability_law == null and .peak == null' out
}

@test "the failure of one algorithm does not make another one the best" {
    stopped=(--to 4 --slo 'response_p95_ms < 100' --set si.cost.cpu_access=0 --set si.cost.log_force=0)
    plan "${stopped[@]}" --json | jq -e '.best == null and [.answers[].found] == [true, false]'
    plan "${stopped[@]}" >out || [ $? -eq 2 ]
    grep '^No recommendation.* si has no answer: a run was stopped at clients=1 ' out
    grep '^si .* unknown: runs failed$' out
}

@test "a point where one client makes all commits has a warning and ranks last" {
    only_long
    plan --json --to 32 --slo 'response_p50_ms < 100' >out
    jq -e '.complete and .best == "2pl" and .answers[1].value > .answers[0].value' out
    jq -e '.answers[0].starvation == null and (.answers[1].starvation | test("write_conflict"))' out
    plan --to 32 --slo 'response_p50_ms < 100' --only algorithm=si >out
    head -5 out | grep "Warning: under si with 32 clients, one client made nearly all commits.*'fairness_jain>0.9'"
    plan --json --to 32 --slo 'response_p50_ms < 100' --slo 'fairness_jain>0.9' | jq -e 'all(.answers[]; .found and .starvation == null)'
}

@test "the report fits the terminal and loses no number" {
    only_long
    numbers() { grep -oE '[0-9][0-9.]*' "$1" | sort -u; }
    for axis in 'algorithm=2pl si occ' 'workload.hot_rows=1 2 4'; do
        wide=(--to 8 --slo 'response_p95_ms < 100' --slo 'wait_p95_ms < 90' --set "$axis")
        COLUMNS=1000 plan "${wide[@]}" >whole
        [ "$(wc -L <whole)" -gt 120 ]
        for width in 40 80 120; do
            COLUMNS=$width plan "${wide[@]}" >narrow
            [ "$(wc -L <narrow)" -le "$width" ]
            diff <(numbers whole) <(numbers narrow)
        done
    done
}

# shop LINE...: writes shop.ini, in which only the SQL takes time.
shop() {
    printf '%s\n' 'defaults = none' '[experiment]' 'algorithm = postgres' 'replications = 2' 'warmup = 100ms' 'duration = 2s' \
        '[system]' 'terminals = 1' 'cpus = unlimited' '[cost]' 'cpu_access = 0' 'wake = 0' '[workload]' 'name = sql' '[sql]' \
        'CREATE TABLE t (id int PRIMARY KEY, n int);' 'INSERT INTO t VALUES (1, 0);' "$@" >shop.ini
}

@test "price_error and the sensitivity cover the costs of SQL and its sleeps inside a transaction" {
    shop '-- transaction buy' '\sleep 7 ms' 'BEGIN;' 'UPDATE t SET n = n + 1 WHERE id = 1; -- cost: 2ms' '\sleep 10 ms' 'COMMIT;'
    "$ccsim" plan shop.ini -q --json --vary system.terminals --to 1 --slo 'response_mean_ms < 99' --set experiment.price_error=20% >out
    jq -e '.answers[0].metrics.response_mean_ms == 7 + 12 / 0.8' out
    jq -e '[.sensitivity[] | [.price, .value]] == [["the sleeps inside transactions", 23.25], ["the `-- cost:` comments", 22.25]]' out
    jq -e '.assumed | test("raised by 25%")' out
}

@test "a percentile of all transactions does not hide a slow type or its backlog" {
    only_long
    shop '-- transaction buy, weight 1' 'UPDATE t SET n = n + 1 WHERE id = 1; -- cost: 100ms' \
        '-- transaction look, weight 49' 'SELECT n FROM t WHERE id = 1; -- cost: 1ms'
    sentence() { "$ccsim" plan shop.ini -q --json --from "$1" --to "$1" --slo "$2" | jq -r .sentence; }
    sentence 1500 'response_p95_ms < 50' | grep '^Nothing that was tried .* buy queues for a lock'
    sentence 200 'response_p95_ms < 50' | grep 'for buy alone' | grep -v backlog
    sentence 200 'response_p95_ms < 900' | grep 'Plan for' | grep -v Warning

    # These purchases wait for nothing, but they outlast the runs.
    sed -i 's/^UPDATE.*/SELECT 1; -- cost: 3s/' shop.ini
    sentence 1500 'response_p95_ms < 50' | grep 'Plan for .* the backlog grows by .* long .ccsim run'
}

@test "an overloaded type limits the rate, although it is a small part of the load" {
    # The row serves 10 purchases a second, so the limit is 500 transactions.
    shop '-- transaction buy, weight 1' 'UPDATE t SET n = n + 1 WHERE id = 1; -- cost: 100ms' \
        '-- transaction look, weight 49' 'SELECT n FROM t WHERE id = 1; -- cost: 1ms'
    verdict() { "$ccsim" run shop.ini -q --json --no-plot -T 60 --rate "$1" --slo 'p95 < 500ms' | jq -r .verdict.text; }
    verdict 750 | grep 'does not keep up'
    verdict 250 | grep 'is met'
}

@test "a plan without a limit on response times warns of a slight overload" {
    only_long
    shop '-- transaction buy, weight 1' 'UPDATE t SET n = n + 1 WHERE id = 1; -- cost: 100ms' \
        '-- transaction look, weight 49' 'SELECT n FROM t WHERE id = 1; -- cost: 1ms'
    "$ccsim" plan shop.ini -q --json --max-abort-rate 10% --stall 0 >out
    jq -e '.answers[0].value | debug | . > 400 and . < 600' out
    grep 'slight overload' out
    "$ccsim" plan shop.ini -q --json --slo 'buy.p95 < 1s' --stall 0 >out
    absent 'slight overload' out
}

@test "a wrong name of the clients or of a metric leads to the right one" {
    "$ccsim" plan hot.ini --vary system.clients --slo 'commits > 1' 2>&1 | grep 'did you mean system.terminals'
    plan --slo 'slowness < 50ms' 2>&1 | grep 'such as response_p95_ms'
}

# slow_sql TIME: writes slow.sql, whose type `slow` takes that time.
slow_sql() {
    printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, n int);' 'INSERT INTO t VALUES (1, 0);' '-- transaction slow' \
        "SELECT n FROM t; -- cost: $1" >slow.sql
}

@test "a limit on the maximum that exceeds the usual length of a run can fail" {
    # 10 connections serve 200 a second, so about 2,000 clients wait for 10 s.
    slow_sql 50ms
    "$ccsim" plan slow.sql --vary clients --pool 10 --slo 'response_max < 10s' --json |
        jq -e '.value > 1900 and .value < 2000 and (.sentence | contains("higher maximum"))'
}

@test "a plan warns of rare transactions that are too slow for its runs" {
    only_long
    for time in 20s 20ms; do
        slow_sql $time
        printf '%s\n' '-- transaction fast weight 999' 'SELECT n FROM t; -- cost: 2ms' >>slow.sql
        "$ccsim" plan slow.sql --vary pool --rate 500 --p99 50ms --json | jq -r .sentence >$time
    done
    grep 'can miss their queues' 20s
    absent 'can miss their queues' 20ms
}
