#!/bin/bash
# check_postgres.sh BUILD [SCRIPT...]: calibrates on a real PostgreSQL server, and compares the predictions for 2 to 16
# clients with new measurements. The server is temporary and listens only on a socket in its own folder.
# POSTGRES_SECONDS is the length of a measurement. Other load on the machine can make the check fail.
set -euo pipefail

ccsim=$(realpath "${1:?usage: scripts/check_postgres.sh BUILD [SCRIPT...]}")/ccsim
shift
[ $# -gt 0 ] || set -- "$(dirname "$0")"/../tests/cli/pgbench/{hot,warm,pause}.sql
seconds=${POSTGRES_SECONDS:-8}
initdb=$(compgen -G '/usr/lib/postgresql/*/bin/initdb' | sort -V | tail -n 1 || command -v initdb) ||
    { echo "PostgreSQL is not installed; run scripts/setup.sh postgres" >&2 && exit 3; }
bin=$(dirname "$initdb")
# The user's environment must not lead to another server.
unset "${!PG@}"
export LC_ALL=C
folder=$(mktemp -d /tmp/ccsim-postgres-XXXXXX)
pgbench=("$bin/pgbench" -h "$folder" -U ccsim)

# PostgreSQL refuses to run as root.
owner=()
[ "$(id -u)" -ne 0 ] || owner=(runuser -u postgres --)
server() { (cd "$folder" && "${owner[@]}" "$bin/$1" -D "$folder/data" "${@:2}" >/dev/null); }

stop() {
    [ ! -e "$folder/data/postmaster.pid" ] || server pg_ctl stop -m immediate
    rm -rf "$folder"
}
trap stop EXIT
trap 'exit 130' INT TERM

[ ${#owner[@]} -eq 0 ] || chown postgres "$folder"
server initdb --no-sync --auth=trust --username=ccsim
server pg_ctl start -l "$folder/log" -o "-c listen_addresses='' -k $folder" || { cat "$folder/log" >&2 && exit 3; }
"${pgbench[@]}" --initialize --quiet postgres
"$bin/psql" -qX -h "$folder" -U ccsim postgres -c "CREATE TABLE jobs (id int PRIMARY KEY, status text);
    INSERT INTO jobs SELECT generate_series(1, 30000), 'queued';
    CREATE INDEX ON jobs (id) WHERE status = 'queued'; ANALYZE jobs; CHECKPOINT"

# compare SCRIPT CLIENTS PREDICTED
compare() {
    local source=--file
    [ -e "$1" ] || source=--builtin
    "${pgbench[@]}" -n -M prepared "$source=$1" -c "$2" -T "$seconds" postgres |
        awk -v name="${1##*/}" -v clients="$2" -v predicted="$3" '/^tps = / { measured = $3 }
            END {
                error = 100 * (predicted / measured - 1)
                printf "%-12s %2d clients: predicted %7.1f, measured %7.1f, %+5.1f%%\n", name, clients, predicted, measured, error
                exit error > 10 || error < -10
            }'
}

misses=0
for script in "$@"; do
    "$ccsim" calibrate "$script" -o "$folder/config.ini" --seconds "$seconds" -- "${pgbench[@]}" -d postgres
    "$ccsim" run "$folder/config.ini" -o "$folder/results" --fresh --quiet --no-plot
    for clients in 2 4 8 16; do
        predicted=$(mlr --icsv --onidx filter "\${system.terminals} == $clients" 'then' stats1 -a mean -f throughput_tps \
            "$folder/results/runs.csv")
        compare "$script" "$clients" "$predicted" || misses=$((misses + 1))
    done
done
echo "$misses of $((4 * $#)) predictions are off by more than 10%."
[ "$misses" -eq 0 ]
