#!/usr/bin/env bats
# The plan of the README under each database model.

load ../common

setup() {
    cd "$BATS_TEST_TMPDIR" || return 1
    sed -n '/^CREATE TABLE stock/,/^COMMIT;/p' "$root/README.md" >shop.sql
}

@test "the README's plan answers under other database models" {
    local models shorter=(-T 2s --runs 1)
    [ -z "${CCSIM_LONG:-}" ] || shorter=()
    models=$("$ccsim" list algorithms --json | jq -r '.[] | select(.family | test("SQL|InnoDB|Oracle|Distributed")) | .name')
    [ -n "${CCSIM_LONG:-}" ] || models=$(grep -Ex 'mysql|sqlite' <<<"$models")
    grep -x mysql <<<"$models"

    for model in $models; do
        echo "$model"
        "$ccsim" plan shop.sql -a "$model" --p99 100ms "${shorter[@]}" -j1 >answer
        grep -E "^Plan for (at least )?[0-9.]+ transactions a second \($model, " answer
    done
}

@test "a plan counts InnoDB's lock waits per second of its runs" {
    "$ccsim" plan shop.sql -a mysql --vary clients --to 8 --p99 1s -T 2s --runs 1 -j1 >busy
    grep -i 'lock waits' busy

    # This run has more waits, but fewer in each second.
    sed -i 's/sleep 3 ms/sleep 30 ms/' shop.sql
    "$ccsim" plan shop.sql -a mysql --vary clients --to 8 --p99 1s -T 30s --runs 1 -j1 >calm
    absent -i 'lock waits' calm
}
