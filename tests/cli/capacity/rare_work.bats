#!/usr/bin/env bats
# Plans and checks for spikes, and for rare or slow transactions. An independent simulator of queues gave the true answers
# in queues/cases.jsonl.

bats_require_minimum_version 1.5.0
load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    echo "CCSIM_SEED=${CCSIM_SEED:=1}"
    RANDOM=$CCSIM_SEED
}

# write_shop WEIGHT_OF_PAGES TIME_OF_A_REPORT
write_shop() {
    cat >shop.sql <<END
CREATE TABLE item (id int PRIMARY KEY, n int);
INSERT INTO item VALUES (1, 0);
-- transaction page, weight $1
SELECT n FROM item WHERE id = 1; -- cost: 20ms
-- transaction report, weight 1
SELECT n FROM item WHERE id = 1; -- cost: $2
END
}

simulate() { "$ccsim" run shop.sql -j1 --no-plot --json -o out "$@" >run.json; }
verdict_is() { jq -e --arg result "$1" --arg words "${2:-}" '.verdict | debug | .result == $result and (.text | contains($words))' run.json; }

spike=(--rate '20/s 10s, 60/s 5s, 20/s' -T 30)

@test "a spike meets a full system, at the time that was given" {
    write_shop 19 60s
    simulate "${spike[@]}" --series 5s --runs 5
    # By Little's law, one report a second keeps 60 connections busy.
    mlr --icsv --ojson stats1 -a mean -f backlog_mean,arrivals_tps -g time_s out/series.csv |
        jq -e 'debug | (.[0].backlog_mean_mean - 60 | fabs) < 10 and (max_by(.arrivals_tps_mean).time_s == 15) and length == 6'
    jq -e '.points[0].warmup_s == 0' run.json

    simulate "${spike[@]}" --warmup 0 --slo 'page.p99 < 1s'
    verdict_is undecided 'Set --lead-in 240s'
}

@test "a check sees twenty spikes, also with a precision or a second version" {
    write_shop 19 20ms
    sed 's/cost: 20ms/cost: 10ms/' shop.sql >fast.sql
    for flags in '--precision 50%' '--against fast.sql'; do
        read -ra words <<<"$flags"
        simulate "${spike[@]}" --slo 'p99 < 1s' "${words[@]}"
        jq -e 'debug | all(.points[]; .replications >= 20)' run.json
    done
}

@test "only the points that start cold are undecided" {
    write_shop 19 20s
    for sweep in '--lead-in 0s,200s --stall-at 5s' '--warmup 0 --stall-at 5s,200s'; do
        read -ra flags <<<"$sweep"
        simulate --rate 20 --stall 1s -T 300 --runs 3 --slo 'page.p99 < 2s' "${flags[@]}"
        [ "$(jq -r .verdict.text run.json | grep -c 'Set --lead-in')" -eq 1 ]
    done
}

@test "short transactions get no lead-in, and a stall's verdict says what it omits" {
    write_shop 19 200ms
    simulate --rate 100 --stall 1s -T 30 --runs 3 --lead-in 0
    mv out/runs.csv without.csv
    simulate --rate 100 --stall 1s -T 30 --runs 3 --slo 'p99 < 1s'
    cmp without.csv out/runs.csv
    verdict_is met 'omit the stall itself'
}

@test "a type that hardly ran is named, with a length that decides" {
    write_shop 2000 2s
    simulate --rate 50 -T 20 --runs 3 --slo 'page.p99 < 1s'
    verdict_is undecided 'but report '
    read -ra flags < <(jq -r .verdict.text run.json | grep -o -- '--duration [0-9]*s --replications [0-9]*')
    simulate --rate 50 --slo 'page.p99 < 1s' "${flags[@]}"
    verdict_is met
}

@test "a run names a type that it did not see, and the advised worst case takes one more connection" {
    write_shop 1 2s
    simulate --rate 20 --rates.report 0.01/h -T 20
    grep -q 'no complete report.*--clients.report 1' run.json
    simulate --rate 20 --weights.report 0 -T 20
    absent rare_type <run.json

    # The pages keep 0.4 connections busy.
    run -0 "$ccsim" plan shop.sql --rate 20 --clients.report 1 --vary pool --slo 'page.p99 < 500ms'
    [[ $output == *'Plan for 2 connections'* ]]
}

@test "a plan is not shown to hold beside a type that hardly ran" {
    write_shop 100000000 2s
    run -1 "$ccsim" plan shop.sql --rate 20 --vary pool --from 4 --to 4 --slo 'page.p99 < 500ms' -T 20 --require met
    [[ $output == *'report hardly ran'* ]]
}

@test "thousands of transactions at once do not hide a full row" {
    only_long
    # The row serves 3.32 reports a second, which makes 1,660 transactions.
    write_shop 499 300ms
    sed -i -e '$s/SELECT n FROM item/UPDATE item SET n = n + 1/' -e 's/ -- cost: 20ms/\n\\sleep 1 s/' shop.sql
    "$ccsim" plan shop.sql --p99 2s --stall 0 --runs 1 --json >plan.json
    jq -e '(.value | debug | . > 830 and . < 1660) and (.sentence | contains("report queues"))' plan.json
}

@test "a rough plan names a type that never ran, and no frequent one" {
    only_long
    cat >shop.sql <<'END'
CREATE TABLE item (id int PRIMARY KEY, n int);
INSERT INTO item SELECT g, 0 FROM generate_series(1, 3000) g;
-- transaction page, weight 100000000
SELECT sum(n) FROM item;
-- transaction report, weight 1
SELECT n FROM item WHERE id = 1;
END
    run -1 "$ccsim" plan shop.sql --slo 'p99 < 50ms' --require met
    [[ $output == *'The plan is rough'*'report hardly ran'*'Add --full-plan'* ]]
    run -0 "$ccsim" plan shop.sql --slo 'p99 < 50ms' --require met --weights.page 20
    [[ $output == *'The plan is rough'* && $output != *'hardly ran'* ]]
}

@test "a server confirms a plan without a warning only if each type ran" {
    flags=(--on sqlite --rate 200 --vary pool --from 4 --to 4 --slo 'page.p50 < 500ms' --search-time 5s --require met)
    write_shop 100000000 20ms
    sed -i 's/-- cost.*//' shop.sql
    run -1 "$ccsim" plan shop.sql "${flags[@]}"
    [[ $output == *'no complete report'*'--clients.report 1'* ]]
    run -0 "$ccsim" plan shop.sql "${flags[@]}" --weights.page 3
    [[ $output != *'no complete'* ]]
}

@test "a backlog that grew before the spike is no level to recover to" {
    # The report blocks the pages until 40 s. Then 4 connections serve 200 pages a second, and need 12 s for the backlog.
    cat >shop.sql <<'END'
CREATE TABLE item (id int PRIMARY KEY, n int);
INSERT INTO item VALUES (1, 0);
-- transaction page
SELECT n FROM item WHERE id = 1 FOR SHARE;
\sleep 20 ms
-- transaction report
BEGIN;
UPDATE item SET n = 1 WHERE id = 1;
\sleep 40 s
COMMIT;
\sleep 1000 s
END
    simulate --rate '40/s 30s, 100/s 5s, 40/s' --clients.report 1 --pool 5 -T 70 --lead-in 0 --series 1s
    jq -e '.recovery[0].recovery_s | debug | . > 15 and . < 19' run.json
}

@test "a fast type beside a blocked slow one does not hide a recovery" {
    # The report blocks the exports from 25 s to 35 s, and then they all run at once.
    cat >shop.sql <<'END'
CREATE TABLE item (id int PRIMARY KEY, n int);
INSERT INTO item VALUES (1, 0);
-- transaction page
SELECT n FROM item WHERE id = 1;
-- transaction export
SELECT n FROM item WHERE id = 1 FOR SHARE;
\sleep 500 ms
-- transaction report
\sleep 25 s
BEGIN;
UPDATE item SET n = 1 WHERE id = 1;
\sleep 10 s
COMMIT;
\sleep 1000 s
END
    simulate --rate '100/s 30s, 200/s 5s, 100/s' --clients.report 1 -T 70 --warmup 0 --series 1s --runs 1
    jq -e '.recovery[0].recovery_s | debug | . > 0 and . < 3' run.json
}

@test "busy clients and rollbacks do not hide a backlog" {
    cat >shop.sql <<'END'
CREATE TABLE item (id int PRIMARY KEY, n int);
INSERT INTO item VALUES (1, 0);
-- transaction buy
UPDATE item SET n = n + 1 WHERE id = 1; -- cost: 20ms
-- transaction sold_out
BEGIN;
SELECT n FROM item WHERE id = 1 FOR UPDATE; -- cost: 21ms
ROLLBACK;
-- transaction poll
SELECT 1;
\sleep 100 s
END
    # recovery RATE CONDITION
    recovery() {
        simulate "${load[@]}" --rate "20/s 20s, $1" -T 80 --warmup 0 --series 1s --runs 2
        jq -e ".recovery[0] | debug | $2" run.json
    }

    # The row serves 46 a second. So the spike leaves 170 transactions, which drain at 26 or 16 a second.
    for flags in '--weights.sold_out 0 --clients.poll 1000' '--weights.sold_out 100 --weights.poll 0'; do
        read -ra load <<<"$flags"
        recovery 52/s '.recovers == "no"'
        recovery '80/s 5s, 20/s' '.recovery_s > 5 and .recovery_s < 9'
        recovery '80/s 5s, 30/s' '.recovery_s > 8 and .recovery_s < 15'
    done
}

@test "a rate in the mark of a type is refused" {
    write_shop '1, rate 1/h' 2s
    run -2 simulate
    [[ $output == *'shop.sql:3'*'the only setting'* ]]
}

@test "a spike that leaves no backlog needs no time to recover" {
    write_shop 1 20ms
    simulate "${spike[@]}" --series 5s
    jq -e '.recovery[0].recovery_s == 0' run.json
}

@test "an undecided check gets stored runs, unless their number is given" {
    # No report waits, and exp(-5.2) = 0.55% of them take over 52 s.
    write_shop 0 'exp(10s)'
    check=(--rate 1 --warmup 100 -T 300 --slo 'p99 < 52s')
    simulate "${check[@]}" --runs 3
    verdict_is undecided
    jq -e '.runs == 3' run.json

    simulate "${check[@]}"
    verdict_is met
    [ "$(jq .runs run.json)" -eq "$(($(wc -l <out/runs.csv) - 1))" ]
    mv out/runs.csv one.csv
    stored=$(jq -r .command out/manifest.json)
    eval "\"\$ccsim\" ${stored#ccsim } -j3 --no-plot"
    cmp one.csv out/runs.csv
    run -0 "$ccsim" merge out -o merged --no-plot
    [[ $output == *'the merge omits stored runs'* ]]
}

@test "no answer of a sample is unsafe" {
    while read -r case; do
        [[ -n ${CCSIM_LONG:-} || $case == *peak*-missed* ]] || ((RANDOM % 6 == 0)) || continue
        jq -r '.files["load.sql"] // ""' <<<"$case" >load.sql
        mapfile -t command < <(jq -r '.command[]' <<<"$case")
        echo "ccsim ${command[*]}"
        "$ccsim" "${command[@]}" -j1 --json >answer.json || [ $? -eq 1 ]
        # In stall-1.2-missed, this seed's p99 is 919 ms, and the limit is 920 ms. So it may stay undecided too.
        jq -e --argjson case "$case" '
            if $case.edge then (.answers[0].value - $case.unsafe_beyond) * ($case.timid_beyond - $case.edge) >= 0
            else .verdict.result | . == $case.truth or
                (. == "undecided" and ($case.truth == "met" or $case.name == "stall-1.2-missed")) end' answer.json
    done <"$BATS_TEST_DIRNAME/queues/cases.jsonl"
}

# pool RATE LIMIT
pool() { "$ccsim" plan shop.sql --vary pool --rate "$1" --slo "page.p95 < $2" --runs 1 -j1 --json | jq -e .value; }

@test "more load, a spike or a stricter objective never needs clearly fewer connections" {
    only_long
    write_shop $((10 + RANDOM % 20)) $((40 + RANDOM % 40))s
    rate=$((5 + RANDOM % 5))
    calm=$(pool "$rate" 2s)
    for harder in "$(pool $((rate * 5 / 4)) 2s)" "$(pool "$rate/s 10s, $((2 * rate))/s 5s, $rate/s" 2s)" "$(pool "$rate" 100ms)"; do
        echo "$harder against $calm"
        ((100 * harder >= 93 * calm))
    done
}
