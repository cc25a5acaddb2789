#!/bin/bash
# check_postgres.sh BUILD [SCRIPT...]: calibrates on a real PostgreSQL server, and compares the predictions for 2 to 16
# clients with new measurements. The server is temporary and listens only on a socket in its own folder.
# Without a SCRIPT, it then calibrates tpcb-like at scale 10 with --cpus, and predicts scale 1 for 1 to 64 clients.
# The server's own repeats vary widely there. So a prediction fails if it lies over 35% outside their range.
# POSTGRES_SECONDS is the length of a measurement, and POSTGRES_REPEATS the number of repeats at scale 1.
# POSTGRES_CPUS (the server's) or POSTGRES_FLUSH_US (a delay in each log force) runs only that second part, in this variant.
# CCSIM_POSTGRES_PREFIX names another installation. Other load on the machine can make the check fail.
set -euo pipefail

ccsim=$(realpath "${1:?usage: scripts/check_postgres.sh BUILD [SCRIPT...]}")/ccsim
shift
given=$#
[ -n "$*${POSTGRES_CPUS-}${POSTGRES_FLUSH_US-}" ] || set -- "$(dirname "$0")"/../tests/cli/capacity/pgbench/{hot,warm,pause}.sql
seconds=${POSTGRES_SECONDS:-4}
repeats=${POSTGRES_REPEATS:-5}
export LC_ALL=C
spinners=()
# shellcheck source=scripts/postgres.sh
source "$(dirname "$0")/postgres.sh"

stop() {
    [ ${#spinners[@]} -eq 0 ] || kill "${spinners[@]}"
    postgres_remove
}
trap stop EXIT
trap 'exit 130' INT TERM

postgres_create
postgres_start
"${pgbench[@]}" --initialize --quiet postgres
"${psql[@]}" -c "CREATE TABLE jobs (id int PRIMARY KEY, status text);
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
[ $# -eq 0 ] || echo "$misses of $((4 * $#)) predictions are off by more than 10%."
[ "$given" -eq 0 ] || exit $((misses > 0))

# ---- CPUs as the limit ----

count=${POSTGRES_CPUS:-1}
mapfile -t cpus < <(taskset -pc $$ | sed 's/.*: //' | tr , '\n' | while IFS=- read -r low high; do seq "$low" "${high:-$low}"; done)
[ ${#cpus[@]} -ge $((count > 2 ? count : 2)) ] || { echo "The check of --cpus needs more CPUs." >&2 && exit 3; }
server_cpus=$(tr ' ' , <<<"${cpus[*]:0:count}")
client_cpu=${cpus[count]:-$server_cpus}
[ "$client_cpu" != "$server_cpus" ] || echo "No CPU is left for pgbench, so it takes CPU time from the server."
server pg_ctl stop -m fast
pin=(taskset -c "$server_cpus")
# commit_delay needs fsync. Set TMPDIR=/dev/shm, so that the disk adds no time of its own.
log=(-c fsync=off)
[ -z "${POSTGRES_FLUSH_US-}" ] || log=(-c commit_delay="$POSTGRES_FLUSH_US" -c commit_siblings=0)
# No background work disturbs a run.
postgres_start "${log[@]}" -c full_page_writes=off -c autovacuum=off -c jit=off -c shared_buffers=256MB -c max_wal_size=4GB
# An idle CPU wakes slowly. A spinner of the lowest priority keeps it awake. Linux may share a CPU equally among
# sessions, so the spinner gets a session of its own with the lowest share. It ends with this script.
spin="echo 19 2>/dev/null >/proc/self/autogroup; while kill -0 $$; do for ((i = 0; i < 100000; i++)); do :; done; done"
for cpu in "${cpus[@]:0:count+1}"; do
    setsid taskset -c "$cpu" chrt --idle 0 bash -c "$spin" &
    spinners+=($!)
done
fill() { "${pgbench[@]}" --initialize --scale="$1" --quiet postgres 2>/dev/null; }

fill 10
taskset -c "$client_cpu" "$ccsim" calibrate tpcb-like --cpus "$count" -o "$folder/tpcb.ini" --seconds $((2 * seconds)) -- "${pgbench[@]}" -j 1 -d postgres
counts=(1 2 4 8 16 32 64)
for ((repeat = 0; repeat < repeats; repeat++)); do
    for clients in $(shuf -e "${counts[@]}"); do
        fill 1
        taskset -c "$client_cpu" "${pgbench[@]}" -n -M prepared -b tpcb-like -c "$clients" -T $(((seconds + 1) / 2)) postgres |
            awk -v clients="$clients" '/^tps = / { print "clients=" clients ",tps=" $3 }'
    done
done >"$folder/measured"
kill "${spinners[@]}"
spinners=()
"$ccsim" run "$folder/tpcb.ini" -o "$folder/tpcb" --quiet --no-plot --set variables.scale=1 \
    --set "system.terminals=${counts[*]}" --set experiment.replications=3

echo "tpcb-like at scale 1, calibrated at scale 10. Measured: the median of $repeats repeats, and their range."
mlr --onidx stats1 -a p50,min,max -f tps -g clients 'then' sort -n clients "$folder/measured" |
    paste -d ' ' - <(mlr --icsv --onidx stats1 -a mean -f throughput_tps -g system.terminals "$folder/tpcb/runs.csv") |
    awk '{
        error = 100 * ($6 / $2 - 1)
        printf "%2d clients: predicted %6.0f, measured %6.0f (%+.0f%% to %+.0f%%), error %+5.1f%%\n", $1, $6, $2, 100 * ($3 / $2 - 1), 100 * ($4 / $2 - 1), error
        if ($6 > 1.35 * $4 || $6 < 0.65 * $3) misses++
    }
    END {
        printf "%d of %d predictions lie over 35%% outside the measured range.\n", misses, NR
        exit misses > 0
    }'
[ "$misses" -eq 0 ]
