#!/usr/bin/env bats
# Laws that hold between all features, at random points far from the examples. CCSIM_SEED chooses other points.

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    state=$((${CCSIM_SEED:-1} * 100 + BATS_TEST_NUMBER))
    echo "seed ${CCSIM_SEED:-1}"
    cases=3
    [[ -z ${CCSIM_LONG:-} ]] || cases=12
}

# pick NAME WORD...: sets the variable NAME to one of the words. $RANDOM would differ between versions of bash.
pick() {
    state=$(((state * 1103515245 + 12345) % 2147483648))
    printf -v "$1" %s "${@:2+state/65536%($#-1):1}"
}

# Draws a point of a closed system. Its times are in microseconds.
draw_point() {
    pick workload hot_row bank job_queue ycsb app.sql
    pick algorithm 2pl occ ssi si wound-wait mvto
    [[ $workload != app.sql ]] || pick algorithm postgres mysql
    pick clients 1 3 12 40 300
    pick think 2000 30000 1000000 20000000
    pick shape '%s' 'exp(%s)' 'erlang(3,%s)'
    pick pause 100 5000 700000
    pick seed {1..999}
}

# simulate FOLDER UNIT FLAG...: runs the point, with UNIT in place of the microseconds of all its times.
simulate() {
    local unit=$2 flags=(--workload "$workload")
    case $workload in
    hot_row | bank) flags+=(--app-time "$pause$unit") ;;
    job_queue) flags+=(--work-time "$pause$unit") ;;
    app.sql)
        printf '%s\n' 'CREATE TABLE t (id int PRIMARY KEY, n int);' 'INSERT INTO t SELECT g, 0 FROM generate_series(1, 50) AS g;' \
            '-- transaction add' '\set id random(1, 50)' 'BEGIN;' 'UPDATE t SET n = n + 1 WHERE id = :id;' 'COMMIT;' >app.sql
        flags=(app.sql --cpu-statement "exp(30$unit)" --cpu-message 0 --cpu-scan 0 --cpu-write 0 --cpu-waiter 0 --cpu-resume 0 --wake 0)
        ;;
    esac
    flags+=(-a "$algorithm" -c "$clients" --think-time "${shape/\%s/$think$unit}" --cpu-access "uniform(500$unit,1500$unit)"
        --cpu-abort "20$unit" --round-trip "exp(200$unit)" --log-force "100$unit" --delay "exp(30000$unit)" --seed "$seed")

    echo "ccsim run ${flags[*]@Q} ${*:3}"
    rm -rf "$1"
    "$ccsim" run "${flags[@]}" --runs 3 --certify no -j1 --no-plot -o "$1" "${@:3}" >said 2>&1
    "$ccsim" report "$1" --json | jq '.points[0] + {is_settled: (.warnings | any(contains("p99")) | not)}' >"$1.json"
}

is_marked() { jq -es 'any(.starvation != null)' "${@/%/.json}" >/dev/null; }

# check CONDITION FOLDER...: the condition gets the points as an array.
# agree(METRIC; FACTOR; SHARE): the second point has FACTOR times the first one's value, within SHARE and both intervals.
check() {
    local folders=("${@:2}")
    jq -c '{sim_seconds, commits, throughput_tps, throughput_tps_ci95, abort_rate, response_mean_ms, response_p99_ms}' "${folders[@]/%/.json}"
    jq -es 'def agree($metric; $factor; $share):
            (.[0][$metric] * $factor - .[1][$metric] | fabs) <=
                $share * .[1][$metric] + .[0][$metric + "_ci95"] * $factor + .[1][$metric + "_ci95"];
        def same_aborts: (.[0].abort_rate - .[1].abort_rate | fabs) <= 0.01 + .[0].abort_rate_ci95 + .[1].abort_rate_ci95;
        def work: (.commits + .aborts) * (1 + .warmup_s / .sim_seconds);
        '"$1" "${folders[@]/%/.json}"
    checked=$((checked + 1))
}

# each_point FUNCTION: a law must be checked at most of the points, so marks cannot hide its failure.
each_point() {
    local i checked=0
    for ((i = 0; i < cases; i++)); do
        draw_point
        "$1"
    done
    ((2 * checked > cases))
}

# A run may keep its usual length, with anything from 400 transactions to the limit on work. A fixed length would change
# the work a millionfold.
scaling() {
    simulate fast ns
    simulate usual us
    simulate slow ms
    if ! is_marked fast usual slow; then
        check '(.[0:2] | agree("throughput_tps"; 0.001; 0.03) and same_aborts) and
            (.[1:3] | agree("throughput_tps"; 0.001; 0.03) and same_aborts) and
            (map(work) | min >= 400 and max <= 600000 and .[0] / .[2] < 40 and .[2] / .[0] < 40)' fast usual slow
    fi
}

@test "with all times multiplied by 1,000 or by 0.001, the throughput scales, and the aborts and the work stay" {
    each_point scaling
}

response_time_law() {
    pick length auto auto auto 2 30
    simulate out us -T "$length"
    if ! is_marked out; then
        check ".[0] | (.response_mean_ms / 1e3 + $think / 1e6) as \$cycle | (.throughput_tps + .rollbacks / .sim_seconds) as \$rate |
            (\$rate * \$cycle / $clients - 1 | fabs) <= (if .is_settled then 0.03 else 0.1 end) + 2 / (.commits | sqrt)" out
    fi
}

@test "clients = throughput x (response time + think time), at every unmarked point" {
    cases=$((3 * cases))
    each_point response_time_law
}

twenty_times() {
    simulate short us
    if ! is_marked short; then
        read -r warmup duration < <(jq -r '"\(20 * .warmup_s | ceil) \(20 * .sim_seconds | ceil)"' short.json)
        simulate long us --warmup "$warmup" -T "$duration" --runs 1 --seed $((seed + 1000))
        check 'agree("throughput_tps"; 1; 0.03) and same_aborts and agree("response_mean_ms"; 1; 0.05) and
            (agree("response_p99_ms"; 1; 0.15) or (.[0].is_settled | not))' short long
    fi
}

@test "a run agrees with one that is twenty times as long" {
    each_point twenty_times
}

output_flags() {
    pick flag --quiet --json '--table latex' '--table md --metrics commits' '--histograms yes' '--csv out.csv' '--size paper' '--slo p99<1s'
    read -ra words <<<"$flag"
    simulate plain us --runs 1
    simulate styled us --runs 1 --title 'A & B' "${words[@]}"
    check '.[0] == .[1]' plain styled
}

@test "a title or an output flag changes no number" {
    each_point output_flags
}
