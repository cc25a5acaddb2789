#!/usr/bin/env bats
# The algorithms that are named after a product, and --level.

load ../common

# exits CODE TEXT ARGUMENT...: the output contains the text, whatever its line breaks.
exits() {
    run "$ccsim" "${@:3}"
    echo "$output"
    [ "$status" -eq "$1" ]
    tr -s '\n ' ' ' <<<"$output" | grep -qF -- "$2"
}

# config ALGORITHMS LINE...
config() {
    printf '%s\n' 'defaults = none' '[experiment]' "algorithm = $1" 'duration = 1s' 'warmup = 0' 'replications = 1' \
        '[system]' 'terminals = 4' '[workload]' 'name = hot_row' "${@:2}" >c.ini
}

@test "--level takes the usual spellings" {
    for level in 'repeatable read' REPEATABLE_READ Repeatable-Read RepeatableRead RR; do
        exits 0 'postgres: PostgreSQL at REPEATABLE READ' play 'r1(x) c1' -a postgres --level "$level"
    done
    exits 0 '"product": "Oracle", "level": "SERIALIZABLE"' play 'r1(x) c1' -a oracle --level ser --json
    exits 0 '"product": "SQLite"' play 'r1(x) c1' -a sqlite-wal --json
}

@test "a level that the product lacks is refused with the product's levels" {
    local refusal='Oracle has no level REPEATABLE READ. Its levels are: READ COMMITTED, SERIALIZABLE'
    config oracle
    exits 2 "$refusal" play 'r1(x) c1' -a oracle --level rr
    exits 2 "$refusal" run c.ini --level rr
    exits 2 'SNAPSHOT, which postgres cannot run; it can run READ UNCOMMITTED' play 'b1:si c1' -a postgres
    exits 2 'the level of postgres-rc cannot be set' play 'r1(x) c1' -a postgres-rc --level rr
}

@test "a config sets and sweeps the level, and the heading names the product" {
    config 'postgres mine' '[algorithm mine]' 'type = sqlserver' 'level = Snapshot'
    exits 0 'postgres: PostgreSQL at READ COMMITTED; mine: SQL Server at SNAPSHOT' run c.ini -o a
    exits 0 'postgres: PostgreSQL at SERIALIZABLE; mine: SQL Server at SERIALIZABLE' run c.ini -o b --level serializable
    config 'postgres oracle-rc' '[sweep]' 'postgres.level = read committed, repeatable read'
    exits 0 'PostgreSQL at REPEATABLE READ' run c.ini -o c
    exits 0 'oracle-rc: Oracle' run c.ini -o c
}

@test "another name of a product leads to its algorithm" {
    exits 2 'did you mean sqlserver?' play 'r1(x) c1' -a mssql
    config PostgreSQL
    exits 0 'postgres: PostgreSQL at READ COMMITTED' run c.ini
    exits 0 'The algorithm postgres' help postgresql
    exits 0 'postgres, an algorithm' help postgres
}
