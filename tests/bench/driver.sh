# shellcheck shell=bash disable=SC2154
# The part `driver` of bench.sh: compares `ccsim run --on` with pgbench and sysbench.

driver_files=tests/bench/driver
driver_seconds=${POSTGRES_SECONDS:-5}

# Each of the next three functions takes SCRIPT CLIENTS FLAG..., and prints the number of commits.

drive_ccsim() {
    rm -rf "$scratch/driven"
    "$build/ccsim" run "$driver_files/tables.sql" "$driver_files/$1.sql" -o "$scratch/driven" --no-plot \
        --on "postgresql://ccsim@/postgres?host=$folder" --existing-tables --yes --skip-simulation \
        -c "$2" -T "$driver_seconds" --warmup 0 --replications 1 "${@:3}" &>"$scratch/log" || { cat "$scratch/log" >&2 && return 1; }
    commits "$scratch/driven/measured"
}

drive_pgbench() {
    "${pgbench[@]}" -n -f "$driver_files/$1.sql" -c "$2" -T "$driver_seconds" "${@:3}" postgres |
        awk '/^number of transactions actually processed/ { print $NF }'
}

drive_sysbench() {
    sysbench "$driver_files/$1.lua" --db-driver=pgsql --pgsql-host="$folder" --pgsql-user=ccsim --pgsql-db=postgres \
        --threads="$2" --time="$driver_seconds" run | awk '/total number of events/ { print $NF }'
}

count_commits() { "$@" >"$scratch/commits"; }

# driver_cost COMMAND...: its CPU time for each commit, in microseconds.
driver_cost() {
    local taken
    taken=$(seconds count_commits "$@")
    awk -v taken="$taken" '{ print taken * 1e6 / $1 }' "$scratch/commits"
}

part_driver() {
    local count other
    need_server
    "${psql[@]}" -v ON_ERROR_STOP=1 -c 'SET client_min_messages = warning; DROP SCHEMA public CASCADE; CREATE SCHEMA public' \
        -f "$driver_files/tables.sql" -c 'VACUUM ANALYZE'

    compare 'a prepared join, against pgbench' commits '>= 0.9' \
        drive_ccsim join 16 --prepared -- drive_pgbench join 16 -M prepared

    for other in pgbench sysbench; do
        for count in 16 500; do
            compare "the driver's CPU time with $count clients, against $other" us/transaction '<= 1' \
                driver_cost drive_ccsim deposit $count -- driver_cost drive_$other deposit $count
        done
    done
}
