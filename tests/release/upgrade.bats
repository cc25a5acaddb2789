#!/usr/bin/env bats
# A user can keep the numbers of an old config or experiment. Each input is written for 1.4.0, which gave the recorded
# digits without the added settings.

setup() {
    ccsim=$(realpath "${CCSIM_BUILD_DIR:-$BATS_TEST_DIRNAME/../../build}/ccsim")
    cd "$BATS_TEST_TMPDIR" || return 1
    cat >shop.sql <<'SQL'
CREATE TABLE stock (id int PRIMARY KEY, quantity int);
INSERT INTO stock SELECT g, 1000000 FROM generate_series(1, 20) g;
-- transaction order
\set id random(1, 10)
BEGIN;
SELECT sum(quantity) FROM stock;
UPDATE stock SET quantity = quantity - 1 WHERE id = :id;
\sleep 20 ms
COMMIT;
SQL
    printf '%s\n' '[experiment]' 'algorithm = postgres' '[system]' 'terminals = 2' >load.ini
    printf '%s\n' '[experiment]' 'warmup = 1s' 'duration = 2s' 'replications = 1' '[system]' 'terminals = 8' >short.ini
}

add_first() {
    local file=$1
    shift
    { printf '%s\n' "$@" && cat "$file"; } >edited
    mv edited "$file"
}

# gives 'THROUGHPUT P99' ARGUMENT... compares the sums of these two metrics over all points.
gives() {
    local digits
    "$ccsim" run "${@:2}" -q --no-plot --fresh -o results </dev/null
    digits=$(mlr --icsv --onidx --ofmt %.4f stats1 -a sum -f throughput_tps,response_p99_ms results/summary.csv)
    [ "$digits" = "$1" ] || { echo "run ${*:2}: $digits, and not $1" && false; }
}

write_fair_steps() {
    local name
    printf '%s\n' '[restart]' 'delay = 0' '[occ]' 'validation = serial' >steps.ini
    for name in cicada hekaton hstore maat mocc plor polaris silo no-wait wait-die wait-depth occ-parallel occ-forward; do
        echo "[$name]"
        [[ $name == *wait* || $name == occ-* ]] || echo 'system.lock_release = before_flush'
        [[ $name != @(*wait*|occ-*|maat|hekaton) ]] || echo 'restart.delay = adaptive'
    done >>steps.ini
}

@test "the fair defaults" {
    printf '%s\n' '[workload]' 'name = bank' 'rows = 50' '[cost]' 'log_force = 1ms' >model.ini
    write_fair_steps
    gives '27508.5000 282.2308' short.ini model.ini steps.ini \
        -a 2pl,occ,cicada,hekaton,hstore,maat,mocc,plor,polaris,silo,no-wait,wait-die,wait-depth,occ-parallel,occ-forward
}

@test "a config that compares algorithms without CPUs and costs" {
    printf '%s\n' '[workload]' 'name = hot_row' >>short.ini
    add_first short.ini 'defaults = none'
    gives '284.0000 411.7299' short.ini -a 2pl,occ --delay 0 --validation serial
}

@test "--workload beside a config that names no workload" {
    add_first short.ini 'defaults = none'
    gives '3962.5000 6.4492' short.ini --workload bank -a 2pl
}

@test "SQL with a config that sets a cost" {
    printf '%s\n' '[cost]' 'log_force = 2ms' >>short.ini
    add_first short.ini 'defaults = none'
    gives '165.5000 89.2273' shop.sql short.ini -a postgres
}

@test "SQL with a config that sets no cost" {
    add_first load.ini 'replications = 5' 'calibrate = no'
    gives '19.8387 58.2844' shop.sql load.ini --round-trip 0.2ms --rate 20 --stall 1s
    gives '23.2867 40.1244' shop.sql load.ini --round-trip 0.2ms --rate '10/s 10s, 30/s'
    gives '201.8441 101.3751' shop.sql load.ini --round-trip 0.2ms -c 20 --burst
    add_first load.ini 'warmup = 20s' 'duration = 100s'
    gives '86.1120 42.6803' shop.sql load.ini --round-trip 0.2ms
}

@test "SQL with one of the four settings that changed another" {
    sql=(shop.sql --round-trip 0.2ms -c 8 -T 2 --runs 1 --cpus 1)
    gives '231.5000 103.7107' "${sql[@]}" --cpu-statement 1ms --cpu-message 0
    gives '233 80.4454' "${sql[@]}" --cpu-access 50us --cpu-scan 0
    gives '112 134.9386' "${sql[@]}" --keeps-cpu yes --cpu-scan 200us --shares-cpu-after 0
    gives '100 180.0274' "${sql[@]}" --log-devices 1 --log-force 10ms --log-group no
}

@test "escrow and version-column without a chosen access" {
    printf '%s\n' '[workload]' 'name = hot_row' '[system]' 'cpus = 4' >model.ini
    add_first model.ini 'hot_access = for_update'
    gives '249.0000 161.5462' short.ini model.ini -a escrow,version-column
}

@test "a single value after its axis" {
    printf '%s\n' '[workload]' 'name = hot_row' '[sweep]' 'system.cpus = 1 2' >axis.ini
    printf '%s\n' '[system]' 'cpus = 8' >later.ini
    sed -i '/^cpus/d' later.ini
    gives '249.0000 161.5462' short.ini axis.ini later.ini -a 2pl
}

@test "lock_timeout at its default" {
    sed -i "2a SET lock_timeout = '5ms';" shop.sql
    printf '%s\n' '[postgres]' 'lock_timeout = 0' >>short.ini
    sed -i '/^lock_timeout/d' short.ini
    gives '253.5000 95.5843' shop.sql short.ini --round-trip 0.2ms -a postgres
}

@test "the new names of experiments" {
    short=(-c 8 -T 0.2 --warmup 0 --runs 1)
    gives '13.1000 56629.5819' acl87_mix -T 20 --warmup 0 --runs 1
    gives '20365 31.5535' seats_mix "${short[@]}" --delay 0
    gives '2880 125.5752' write_skew "${short[@]}"
    gives '18.5000 14927.7900' lost_edits -T 2 --warmup 0 --runs 1
    gives '515 561.5691' claim_methods "${short[@]}"
    gives '5355 160.2437' smallbank_isolation "${short[@]}"
    gives '6945 141.6397' tpcc_warehouse "${short[@]}" --validation serial
    write_fair_steps
    gives '7275 1051.3247' ycsb_skew steps.ini "${short[@]}"
}
