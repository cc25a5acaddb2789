#!/usr/bin/env bats
# Each kind of mark reaches the table, the JSON, the report, the slide, --require and, where it can occur, a plan.

bats_require_minimum_version 1.5.0
load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    cat >buy.sql <<'END'
CREATE TABLE stock (id int PRIMARY KEY, n int, sold int);
INSERT INTO stock VALUES (1, 100000000, 0);
-- transaction buy
UPDATE stock SET n = n - 1 WHERE id = 1;
END
    cat buy.sql - >shop.sql <<'END'
-- transaction restock
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT n FROM stock WHERE id = 1 \gset
\sleep 20 ms
UPDATE stock SET n = :n + 1, sold = sold - 1 WHERE id = 1;
COMMIT;
END
    sed '/transaction buy/,+1d' shop.sql >safe.sql
    sed 's/ ISOLATION LEVEL REPEATABLE READ//' safe.sql >racy.sql
}

has() { tr -s '\n ' ' ' <"$1" | grep -qF -- "$2"; }

# agrees KIND FACT RESULT FLAG...: RESULT is the verdict on a limit that every committed transaction meets.
agrees() {
    local kind=$1 fact=$2 result=$3 status=0
    shift 3
    "$ccsim" run "$@" --runs 2 -j1 --slo 'p50 < 1h' --require met -o out >table || status=$?
    "$ccsim" report out --table text >text
    "$ccsim" report out --json >json
    "$ccsim" report out

    for file in table text out/summary.csv out/report.html; do
        has "$file" "$fact"
    done
    jq -e --arg kind "$kind" 'any(.notes[]; .kind == $kind and .points == [0])' json
    has out/response.gp "${fact:0:20}"

    [ "$(jq -r .verdict.result json)" = "$result" ]
    [ "$status" -eq "$([ "$result" = met ] && echo 0 || echo 1)" ]
    [ "$(jq -r .finding json)" = "p50 < 3600000 ms is $result" ]
}

# plans KIND FLAG...
plans() {
    "$ccsim" plan "${@:2}" --p99 1h --runs 1 -j1 --json -o plan >json
    jq -r --arg kind "$1" 'first(.notes[] | select(.kind == $kind)).sentence[:20]' json >start
    [ -s start ]
    jq -r .sentence json >sentence
    for file in sentence plan/plan.html plan/plan.gp; do
        has "$file" "Warning: $(cat start)"
    done
}

hot=(--workload hot_row --warmup 1)

@test "a deadlocked pool" {
    load=("${hot[@]}" -a 2pl --pool 2 --set system.connections=2 -T 5)
    agrees pool_deadlock 'the pool is deadlocked' undecided "${load[@]}" -c 8
    plans pool_deadlock "${load[@]}" --vary clients --from 8 --to 9
    run -1 "$ccsim" run "${load[@]}" -c 8 --require met --no-plot
}

@test "an overload" { agrees overload 'the system is overloaded' missed "${hot[@]}" -a 2pl --rate 200 -T 5; }

@test "no commits" {
    agrees no_commits 'nothing committed' undecided "${hot[@]}" -a 2pl -c 2 --app-time 20s -T 5
    plans no_commits "${hot[@]}" -a 2pl --app-time 20s -T 5 --vary clients --from 2 --to 3
}

@test "an unfinished burst" {
    agrees unfinished_burst 'the burst did not end' undecided --workload hot_row -a 2pl --burst yes -c 1000 -T 4
}

@test "a shortfall" {
    sed -i 's/id = 1/id = 2/' buy.sql
    agrees shortfall 'many transactions failed or changed no row' missed buy.sql -c 2 -T 0.3 --warmup 0
    run -2 "$ccsim" plan buy.sql --vary clients --from 2 --to 3 --p99 1h -j1
    [[ $output == *'changed no row, at buy.sql:4'* ]]

    sed -i 's/id = 2/id = 1 AND random() < 0.1/' buy.sql
    plans shortfall buy.sql --vary clients --from 2 --to 3
}

@test "one client" {
    agrees one_client 'one client made nearly all commits' undecided buy.sql -a sqlite -c 2 -T 2 --warmup 0.2
    plans one_client buy.sql -a sqlite -T 2 --warmup 0.2 --vary clients --from 2 --to 3
}

@test "a starved type" {
    load=(shop.sql --set clients.restock=1 -T 1 --warmup 0.2)
    agrees starved_type 'a transaction type starved' missed "${load[@]}" --set clients.buy=2
    has table "--slo 'restock.throughput >= 0'"
    "$ccsim" run "${load[@]}" --set clients.buy=2 --slo 'restock.throughput >= 0' --require met --no-plot
    plans starved_type "${load[@]}" --vary clients.buy --from 2 --to 3
    jq -e '.value == null' json
}

@test "stuck transactions" {
    agrees stuck 'transactions are stuck' undecided --workload bank -a 2pl -c 8 --rows 30 --set '2pl.detect=period(1h)' -T 20 --warmup 0
}

@test "starving clients" { agrees starvation 'some transactions starve' undecided "${hot[@]}" -a occ -c 256 -T 5; }

@test "giving up" { agrees gave_up 'many transactions gave up' missed "${hot[@]}" -a occ -c 16 --set restart.max_attempts=1 -T 5; }

@test "short runs" { agrees short_runs 'the runs are too short' undecided "${hot[@]}" -a 2pl -c 1 -T 0.1; }

@test "a broken invariant neither leads nor wins a plan" {
    sed -i '2a -- invariant total: SELECT n + sold = 100000000 FROM stock' racy.sql
    "$ccsim" run racy.sql -a postgres-rc,postgres-ser -c 4 -T 5 --warmup 1 --json -o out | jq -e '.finding | contains("breaks only under postgres-rc")'
    has out/overview.gp 'invariant breaks only under'
    plans invariant racy.sql -a postgres-rc,postgres-ser --vary clients --from 1 --to 4 --slo 'abort_rate < 10%' --slo 'gave_up < 1' -T 5
    jq -e '.best == "postgres-ser"' json
}

@test "a race withdraws the verdict at every point, and an accepted one stays in the finding" {
    compare=(run safe.sql --against racy.sql -c "1,4" -T 5 --warmup 1 --runs 2 --require 'loss < 5%' -o out)
    run -1 "$ccsim" "${compare[@]}"
    [ "$(grep -c 'If that is intended' <<<"$output")" = 1 ]
    "$ccsim" report out --json | jq -e '.verdict.work.result == "race" and (.finding | contains("not comparable at 2"))'
    "$ccsim" "${compare[@]}" --slo 'anomalies_lost_update >= 0'
    has out/overview.gp 'The new version has a race'
}

@test "other values miss only --require same, and are in the title of the points that have them" {
    sed -i 's/n - 1/n - :step/' buy.sql
    sed 's/:step/:step * :step/' buy.sql >squared.sql
    compare=(run buy.sql --against squared.sql --set 'variables.step=1, 2' -c 2 -T 0.3 --warmup 0.1 --runs 2 --require 'loss < 5%' -o out)
    run -1 "$ccsim" "${compare[@]}" --require same --no-plot
    has out/manifest.json "--require 'loss < 5%' --require same"
    "$ccsim" "${compare[@]}" --json | jq -e '.verdict | [.work.result, .differences[].work.result] == ["differs", "same", "differs"]'
    has out/overview.gp 'The work differs'
    "$ccsim" plot out --only variables.step=1
    run -1 has out/overview.gp 'The work differs'
    run -2 "$ccsim" run shop.sql --require same
}
