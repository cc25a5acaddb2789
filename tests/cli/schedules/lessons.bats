#!/usr/bin/env bats
# The lessons of the web page: the choice that each lesson marks as its answer is what the simulator gives.
# page/tests/lesson.test.ts reaches the goals.

load ../common

setup() {
    lessons=$root/configs/lessons
    export COLUMNS=200
    cd "$BATS_TEST_TMPDIR" || return 1
}

# field KEY FILE
field() { sed -nE "s/^(--|;) $1: //p" "$lessons/$2"; }

# plays FILE ANSWER PATTERN... In the written order, the output contains each pattern.
plays() {
    [[ "$(field answer "$1")" == "$2"* ]]
    algorithms=$(field algorithms "$1")
    "$ccsim" play "$lessons/$1" -a "${algorithms// /}" | tr -s ' ' >all
    "$ccsim" play "$lessons/$1" | tr -s ' ' >out
    [[ "$(head -n 1 out)" == "${algorithms%%,*}"[:\ ]* ]]
    shift 2
    for pattern; do grep -E "$pattern" out; done
}

# also ALGORITHM PATTERN. The algorithm's waits, errors and invariants in the last lesson.
also() { grep -E "^$1 $2" all; }

# is_safe FILE SED. After the change, no order breaks an invariant, deadlocks or needs a retry.
is_safe() { sed "$2" "$lessons/$1" | "$ccsim" explore - -q | grep -E 'safe in all [0-9]+ orders$'; }

# runs FILE ANSWER CONDITION [FLAG...]. In the awk CONDITION, t[ALGORITHM, X] is a throughput and `best` is the highest one.
runs() {
    [[ "$(field answer "$1")" == "$2"* ]]
    "$ccsim" run "$lessons/$1" -q --no-plot -o "results$#" "${@:4}"
    awk -F, 'NR == 1 { while ($++column != "throughput_tps"); next }
        { t[$1, $3] = $column; if ($column > best) best = $column }
        END { exit !('"$3"') }' "results$#/summary.csv"
}

@test "each lesson has a question, a prediction, one answer, an explanation and a test" {
    for file in "$lessons"/*; do
        name=${file##*/}
        head -n 1 "$file" | grep '?$'
        for key in predict answer goal reached explanation; do [ "$(field "$key" "$name" | wc -l)" -eq 1 ]; done
        [ "$(field choice "$name" | wc -l)" -ge 2 ]
        grep -qE "(plays|runs) $name " "$BATS_TEST_FILENAME"
    done
}

@test "the answers and explanations of the anomalies" {
    plays 01_last_seat.sql 'Two.' "ticket .*'Alice'.*'Bob'"
    also postgres-rr '. Bob 40001 .* hold'
    also innodb-rr '. none broken'
    plays 02_lost_update.sql '120.' 'account .*\(1, 120\)'
    also postgres-rr '. Bob 40001 .* hold'
    plays 03_dirty_read.sql '99,' "'lamp', 10" 'bill .*\(1, 99\)'
    also innodb-rc '0 none hold'
    also postgres-rc '0 none hold'
    also 2pl '1 none hold'
    plays 06_write_skew.sql 'None.' "'Alice', f.*'Bob', f" 'no: write skew'
    plays 07_ssi.sql 'It lets both update, and refuses' 'Bob UPDATE .* 1 row' 'Bob COMMIT .*40001'
    also postgres-ser '0 '
    also innodb-ser '1 Bob 1213'
    plays 08_phantom.sql '3.' 'report .*\(1, 2, 3\)'
    also 2pl '1 none hold'
    also postgres-rr '0 none hold'
}

@test "the answers and explanations of the waits" {
    plays 04_deadlock.sql 'One is aborted' '40P01' "'Alice', 90.*'Bob', 110"
    also wait-die '. Bob 40001'
    plays 05_lock_order.sql 'One waits' 'waits for Alice' "'Alice', 110.*'Bob', 90"
    also wait-die '0 Bob 40001'
    plays 10_skip_locked.sql 'Only Alice' 'Alice SELECT .* waits for Bob' "'print bill', 'Alice'"
    # A wait of Bob would end in an error.
    is_safe 10_skip_locked.sql "/^Bob: *BEGIN/a Bob: SET lock_timeout = '1ms';"
}

@test "what the explanations claim for all orders" {
    is_safe 01_last_seat.sql 's/7 \\gset/7 FOR UPDATE \\gset/'
    is_safe 02_lost_update.sql '/gset/d; s/:balance/balance/'
    is_safe 05_lock_order.sql ''
    "$ccsim" explore "$lessons/07_ssi.sql" --require safe
}

@test "the hot row" {
    runs 09_hot_row.ini 'It rises at first, then falls' 't["occ", 8] > 1.2 * t["occ", 1] &&
        t["occ", 128] < t["2pl", 128] / 5 && t["2pl", 128] > 0.95 * t["2pl", 1]'
}

@test "the connection pool" {
    runs 11_connection_pool.ini '32 ' 't["2pl", 32] == best && t["2pl", 256] < best / 3'
    runs 11_connection_pool.ini '32 ' 't["2pl", 256] < 200' --set system.cpus=256 --only system.mpl=256
}

@test "the forgotten transaction" {
    runs 12_forgotten_transaction.ini 'They slow down in PostgreSQL, but not' \
        't["postgres-rr", 4000] < t["postgres-rr", 100] / 2 && t["innodb-rr", 4000] > 0.95 * t["innodb-rr", 100]'
}

@test "a lesson is listed and found by its name" {
    [ "$("$ccsim" list lessons | grep -c '?$')" -eq "$(find "$lessons" -type f | wc -l)" ]
    "$ccsim" play 04_deadlock.sql | grep -i deadlock
    "$ccsim" run 09_hot_row --dry-run
    "$ccsim" play 04_deadlock 2>&1 | grep -F 'Use: ccsim play 04_deadlock.sql'
}
