#!/usr/bin/env bats
# A counter that an upsert spreads over slots. In MySQL, the undone row of a duplicate locks the end of the table.
# shellcheck disable=SC2154
bats_require_minimum_version 1.5.0
load ../common

numbered='id int AUTO_INCREMENT PRIMARY KEY, UNIQUE KEY (site, page, slot)'
upsert() { echo "INSERT INTO hit (site, page, slot, n) VALUES (40, 700, $1, 1) ON DUPLICATE KEY UPDATE n = n + 1;"; }

# counter KEYS: writes the schema, a script for a single row, and a script for 100 slots.
counter() {
    printf '%s\n' "CREATE TABLE hit (site int NOT NULL, page int NOT NULL, slot int NOT NULL, n int, $1);" \
        'INSERT INTO hit (site, page, slot, n) VALUES (40, 700, 0, 0), (40, 700, 1, 0), (40, 700, 2, 0);' >schema.sql
    echo 'UPDATE hit SET n = n + 1 WHERE site = 40 AND page = 700 AND slot = 0;' >one.sql
    printf '%s\n' '\set slot random(0, 99)' "$(upsert :slot)" >slots.sql
}

# gain FLAGS: prints the throughput of the slots, in percent of that of the single row.
gain() {
    rm -rf out
    "$ccsim" run schema.sql one.sql --against slots.sql -c 16 -T 300ms --warmup 300ms --runs 2 -j1 --no-plot -q -o out \
        "$@" >/dev/null
    awk -F, 'NR == 1 { for (i = 1; i <= NF; i++) if ($i == "throughput_tps") column = i }
             NR > 1 { tps[NR] = $column } END { print int(100 * tps[3] / tps[2]) }' out/summary.csv
}

# MySQL 8.4 takes the same steps.
@test "an upsert of another slot waits for the end of the table, and then locks it" {
    counter "$numbered"
    printf '%s\n' 'T1: BEGIN;' "T1: $(upsert 0)" 'T2: BEGIN;' "T2: $(upsert 1)" 'T1: COMMIT;' "T3: $(upsert 2)" \
        'T2: COMMIT;' | cat schema.sql - >play.sql
    run -0 "$ccsim" play play.sql -a mysql
    [[ $output == *'waits for T1'*'waits for T2'* ]]
    run -0 "$ccsim" play play.sql -a mariadb
    [[ $output != *'waits for'* ]]
}

@test "a play notes that two woken upserts race" {
    counter "$numbered"
    printf '%s\n' 'T1: BEGIN;' "T1: $(upsert 0)" 'T2: BEGIN;' "T2: $(upsert 1)" | cat schema.sql - >start.sql
    printf '%s\n' 'T1: COMMIT;' 'T2: COMMIT;' | cat start.sql - >one.sql
    printf '%s\n' "T3: $(upsert 2)" 'T1: COMMIT;' 'T2: COMMIT;' | cat start.sql - >two.sql
    "$ccsim" play two.sql -a mysql 2>&1 | grep 'woken insert'
    "$ccsim" play one.sql -a mysql 2>&1 | absent 'woken insert'
}

# MySQL 8.4 on two CPUs gave 88% with an AUTO_INCREMENT key, and 416% at READ COMMITTED.
@test "slots gain nothing in MySQL if the table has an AUTO_INCREMENT key" {
    counter "$numbered"
    percent=$(gain -a mysql --cpus 2)
    ((percent > 50 && percent < 130))
    (($(gain -a mysql) < 250))
}

# With a pause of 20 ms, MariaDB 10.11 gave 1,435%. Without it, the gain depends on the binary log: see the next test.
@test "slots with a pause gain as much as on MariaDB" {
    counter "$numbered"
    sed -i 's/^\(UPDATE\|INSERT\).*/BEGIN;\n&\n\\sleep 20 ms\nCOMMIT;/' one.sql slots.sql
    percent=$(gain -a mariadb --cpus 2 -T 5s)
    ((percent > 1300 && percent < 1550))
}

@test "slots gain little in MariaDB without a binary log, and a plan names that assumption" {
    counter "$numbered"
    (($(gain -a mariadb --cpus 2) < 200))
    "$ccsim" plan schema.sql one.sql -a mariadb --vary clients --to 8 --slo 'p99 < 50ms' | grep 'no binary log'
}

@test "slots gain at READ COMMITTED, in MariaDB, and if they are the primary key" {
    counter "$numbered"
    (($(gain -a mysql --cpus 2 --set mysql.level=read_committed) > 300))
    (($(gain -a mariadb --binary-log yes --cpus 2) > 300))
    counter 'PRIMARY KEY (site, page, slot)'
    (($(gain -a mysql --cpus 2) > 300))
}

@test "the entries of duplicates and of REPLACE do not use up the labels of the index" {
    counter "$numbered"
    "$ccsim" run schema.sql slots.sql -a mysql -c 128 -T 10s --runs 2 -j1 --no-plot -q -o upsert
    sed -i 's/^INSERT/REPLACE/; s/ ON DUPLICATE.*/;/' slots.sql
    "$ccsim" run schema.sql slots.sql -a mariadb -c 128 -T 3s --runs 1 -j1 --no-plot -q -o replace
}
