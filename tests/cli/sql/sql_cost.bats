#!/usr/bin/env bats
# The section [sql] of a config, and the costs of single statements.

load ../common

setup() { cd "$BATS_TEST_TMPDIR" || return 1; }

# config STATEMENT...: the first statement is in line 15.
config() {
    printf '%s\n' 'defaults = none' '[experiment]' 'algorithm = postgres-rc' 'replications = 1' 'warmup = 1s' 'duration = 1s' \
        '[cost]' 'cpu_access = 0' '[workload]' 'name = sql' '[sql]' 'CREATE TABLE t (id int PRIMARY KEY, n int) ;' \
        'INSERT INTO t VALUES (1, 0);' '-- transaction a' "$@" '[sweep]' 'system.terminals = 1 4' >a.ini
}

# gives TPS_OF_1_AND_4_CLIENTS STATEMENT...
gives() {
    config "${@:2}"
    "$ccsim" run a.ini -q --no-plot --fresh -o out
    run mlr --icsv --onidx cut -f throughput_tps out/runs.csv
    echo "$output"
    [ "${lines[*]}" = "$1" ]
}

@test "a statement pays its cost while it holds its locks" {
    update='UPDATE t SET n = n + 1 WHERE id = 1;'
    gives '100 100' "$update -- cost: 10ms"
    gives '50 100' 'BEGIN; -- cost: 10ms' "$update -- cost: 5ms" 'END; -- cost: 5ms'
    gives '25 100' "$update -- cost: 10ms" '\sleep 10 ms -- cost: 10ms' 'SELECT 1' '; -- cost: 10ms'
    gives '100 400' '\if false' "$update -- cost: 1s" '\endif' "SELECT '-- cost: 1s' FROM t; -- cost: 10ms" '-- cost: prose'
}

@test "a mistake in the section names the config's line" {
    for statement in 'SELECT absent FROM t;' 'SELECT n FROM t; -- cost: high'; do
        config "$statement"
        run "$ccsim" run a.ini -o out
        [ "$status" -eq 2 ]
        [[ $output == a.ini:15:* ]]
    done
}

@test "results hold their SQL, and a file replaces the section" {
    gives '100 400' 'SELECT n FROM t; -- cost: 10ms'
    sed -n '/^CREATE/,/cost:/p' a.ini | sed s/10ms/20ms/ >b.sql
    "$ccsim" run a.ini b.sql -q --no-plot -o other
    [ "$(mlr --icsv --onidx cut -f throughput_tps other/runs.csv | xargs)" = '50 200' ]
    "$ccsim" run a.ini -q --no-plot -o part --shard 1/1
    rm a.ini
    "$ccsim" merge part -o merged --no-plot
    cmp <(mlr --csv cut -f digest out/runs.csv) <(mlr --csv cut -f digest merged/runs.csv)
}
