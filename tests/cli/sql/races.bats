#!/usr/bin/env bats
# `run` names a race of the SQL, and otherwise never says that the SQL is right.

load ../common

# shop ROWS WRITE: a transaction that reads a row, and then writes it.
shop() {
    cat >'my shop.sql' <<SQL
CREATE TABLE item (id int PRIMARY KEY, price int, sold int);
INSERT INTO item SELECT i, 5, 0 FROM generate_series(1, $1) i;
-- transaction buy
BEGIN;
SELECT price, sold FROM item WHERE id < 2 \gset
UPDATE item SET sold = $2 WHERE id = 1;
COMMIT;
SQL
}

simulate() { "$ccsim" run 'my shop.sql' -c 4 -T 0.1 --warmup 0 --runs 1 --no-plot -o out "$@"; }

@test "a race gets five lines at most, a command that cures it, and its statements in the report" {
    shop 1 ':sold + 1'
    printf '[system]\ncpus = 2\n' >machine.ini
    COLUMNS=80 simulate machine.ini -a postgres -q 2>said
    sed -n '/has a race/,/For a cure/p' said >warning
    [ "$(wc -l <warning)" -le 5 ]
    tr -s ' \n' ' ' <warning | grep -F 'item.sold in the row (id = 1) is 2 if they run in turn, but 1 if they overlap'
    [ "$(grep -c 'count of anomalies' said)" = 0 ]

    eval "'$ccsim' $(sed -n 's/.*For a cure: ccsim//p' warning) --json" | jq -e 'any(.cures[]; .safe)'
    "$ccsim" report out
    grep -F 'A, my shop.sql:5: SELECT price, sold FROM item WHERE id &lt; 2' out/report.html
}

@test "a race names the points that have it, whatever the number of workers" {
    shop 1 ':sold + 1'
    simulate -a postgres,mysql --level 'repeatable read' --json -j1 | jq -c '.notes[] | select(.kind == "race")' >one
    simulate -a postgres,mysql --level 'repeatable read' --json -j3 | jq -c '.notes[] | select(.kind == "race")' | cmp - one
    jq -e '.points == [1] and (.sentence | contains("algorithm=mysql"))' one
    simulate -a mysql --level 'read committed' 2>&1 | grep -F -- "-a mysql --level 'READ COMMITTED'"
    [ "$(simulate --certify no 2>&1 | grep -c race)" = 0 ]
}

@test "harmless anomalies get one note, also in the history" {
    shop 1 'sold + :price'
    simulate --history history 2>said
    [ "$(grep -c -e anomal -e race said)" = 1 ]
    grep -F 'does not show whether the SQL is right' said
    grep '^# note: .*does not show whether the SQL is right' history
}

@test "a set-up that is too large for the test says so" {
    shop 250000 ':sold + 1'
    simulate 2>&1 | grep 'has not tested the SQL for races, .* over 300000 rows'
}
