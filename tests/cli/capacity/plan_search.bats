# ccsim plan: the first replication guides the search of the others.

load ../common

plan() {
    "$ccsim" plan "$configs/plan/counter.ini" --quiet --json \
        --only algorithm=2pl --set experiment.certify=no --set experiment.warmup=2s --set experiment.duration=20s \
        --slo 'response_mean_ms < 50' "$@"
}

@test "a further replication needs less than 60% of the first one's runs" {
    one=$(plan --set experiment.replications=1 | jq .runs)
    five=$(plan --set experiment.replications=5 | jq .runs)
    ((five > one && (five - one) * 100 < 4 * one * 60))
}

@test "a guided search for both ends of a range does not depend on the number of workers" {
    one=$(plan --slo 'throughput_tps > 70' -j1)
    jq -e '.answers[0].found' <<<"$one"
    [ "$one" = "$(plan --slo 'throughput_tps > 70' -j3)" ]
}

@test "a replication that misses badly at the first one's edge does not jump over its own range" {
    cat >"$BATS_TEST_TMPDIR/range.ini" <<INI
[experiment]
algorithm=2pl
replications=4
warmup=2s
duration=20s
certify=no
[system]
cpus=2
arrival_rate=50/s
[workload]
name=hot_row
rows=1000
accesses=4
INI
    "$ccsim" plan "$BATS_TEST_TMPDIR/range.ini" --quiet --json --seed 104 \
        --set experiment.duration=5s --slo 'throughput_tps > 170' --slo 'response_mean_ms < 15' |
        jq -e '.answers[0] | .found and .value > 190 and .value < 200'
}

# request COST: the only transaction takes this long, and conflicts with nothing.
request() {
    cd "$BATS_TEST_TMPDIR" || return 1
    printf '%s\n' 'CREATE TABLE item (id int PRIMARY KEY);' 'INSERT INTO item VALUES (1);' '-- transaction look' \
        "SELECT id FROM item; -- cost: $1" >load.sql
}

@test "the long check corrects a given length that is too short for Little's law" {
    request 1s
    "$ccsim" plan load.sql --rate 278 --vary pool --p99 5s -T 5s --json | jq -e '.value > 278 and .value < 306'
}

@test "run --slo accepts a plan's rate, and refuses twice as much" {
    request 20s
    rate=$("$ccsim" plan load.sql --pool 10 --p99 60s --json | jq .value)
    judged() { "$ccsim" run load.sql --pool 10 --rate "$1" --slo 'p99 < 60s' --no-plot --json | jq -r .verdict.result; }
    [ "$(judged "$rate")" = met ]
    [ "$(judged "$(jq -n "2 * $rate")")" = missed ]
}

@test "a load without a limit says so, unless the user has set a bound" {
    request 1s
    "$ccsim" plan load.sql --p99 5s --json | jq -e '.answers[0].search_ended and .runs < 20 and (.sentence | test("Nothing limits"))'
    "$ccsim" plan load.sql --p99 5s --to 50 --json | jq -e '.value == 50 and (.sentence | test("extend it with --to"))'
}

@test "the range of a cost grows until it contains the answer" {
    request 1ms
    "$ccsim" plan load.sql -c 1 --round-trip 1ms --vary round_trip --p99 101ms --json | jq -e '.value > 95 and .value < 100'
}

@test "stock that a long run would use up shortens the check" {
    cd "$BATS_TEST_TMPDIR"
    printf '%s\n' 'CREATE TABLE item (id int PRIMARY KEY, n int);' 'INSERT INTO item VALUES (1, 3000);' '-- transaction buy' \
        'UPDATE item SET n = n - 1 WHERE id = 1 AND n > 0; -- cost: 20ms' >load.sql
    "$ccsim" plan load.sql --pool 1 --p99 200ms -j1 --json | jq -e '.value > 25 and .value < 39 and (.sentence | test("uses up the stock"))'
}

@test "a probe that misses a rare type runs longer" {
    request 1ms
    sed -i 's/transaction look/&, weight 20000/' load.sql
    printf '%s\n' '-- transaction rare, weight 1' 'SELECT id FROM item;' >>load.sql
    "$ccsim" plan load.sql --slo 'rare.p99 < 1s' --from 50 --to 50 -j1 --json | jq -e '.value == 50'
}

@test "thinking clients keep a reserve against a collapse" {
    only_long
    # 6,150 clients pass runs of a minute, but collapse within ten.
    cd "$BATS_TEST_TMPDIR"
    "$ccsim" plan --workload bank -a 2pl --think-time 'exp(5s)' --vary clients --from 4096 --to 8192 --p99 400ms -j1 --json |
        jq -e '.value > 4500 and .value < 5700'
}
