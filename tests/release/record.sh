#!/bin/bash
# Stores files that later versions must open, in the folder VERSION beside this script. Name only the parts whose format
# this release changes. The last three parts use a temporary PostgreSQL, so run nothing else meanwhile.
#   record.sh PROGRAM PART...      PART is results, history, measurement, calibration or dump
set -euo pipefail
export LC_ALL=C

fail() {
    echo "record.sh: $*" >&2
    exit 2
}

run() { ccsim run stored.ini --defaults none --quiet -j1 "$@"; }

record_results() {
    run -o stored/done
    for shard in 1 2 3; do
        run -o stored/shard --shard $shard/3
    done

    # An interruption leaves the first part of the journal, and may tear its last line.
    mkdir stored/interrupted
    head -c $(($(wc -c <stored/done/.runs.part) / 2)) stored/done/.runs.part >stored/interrupted/.runs.part
}

record_history() {
    run -o history --no-plot --history stored/stored.history --only algorithm=2pl --only system.terminals=8 \
        --set experiment.replications=1 --set experiment.duration=100ms
}

record_measurement() {
    ccsim run measured.ini --defaults none --on postgres --quiet -o stored/server

    # A killed measurement leaves a journal, but no results.
    touch log
    ccsim run watched.sql --on postgres --skip-simulation -c 2 -T 10min --series 1s -o stored/killed &>log &
    local measurement=$!
    until grep -q ' 4 s ' log; do
        kill -0 "$measurement"
        sleep 0.1
    done
    kill -KILL "$measurement"
    wait "$measurement" || true
}

record_calibration() {
    ccsim calibrate counter.sql --on postgres --seconds 30 -o calibrated.ini
    ccsim run calibrated.ini -c 1,8 --quiet --no-plot -o stored/predicted
    mv calibrated.ini results stored
}

# The SQL is a dump and a script, without a config.
record_dump() {
    local sql=(dump.sql order.sql) short=(-c '2,8' -T 1 --runs 2 --quiet --no-plot -j1)
    ccsim run "${sql[@]}" "${short[@]}" -o stored/dump/done
    for shard in 1 2 3; do
        ccsim run "${sql[@]}" "${short[@]}" -o stored/dump/shard --shard $shard/3
    done
    ccsim trace "${sql[@]}" -c 4 --for 100ms --format svg -o stored/dump/trace
    ccsim plan "${sql[@]}" --p99 200ms --quiet -o stored/dump/plan
    ccsim plan "${sql[@]}" --p99 500ms --on postgres --skip-simulation --search-time 8 --quiet -o stored/dump/server_plan
}

[ $# -ge 2 ] || fail "give the program, and each part to record: results, history, measurement, calibration or dump"
program=$(realpath -e "$1")
shift
for part; do
    declare -F "record_$part" >/dev/null || fail "$part is no part. Write results, history, measurement, calibration or dump."
done

# The stored commands name the program without its path.
PATH=${program%/*}:$PATH
here=$(realpath "$(dirname "$0")")
version=$(ccsim --version | cut -d' ' -f2)
[ ! -e "$here/$version" ] || fail "$version is recorded already. Raise release_version in sim/system/release.c."

# A journal can name the working folder, so that must be a temporary one.
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"
cp "$here"/inputs/* .
mkdir stored
for part; do
    "record_$part"
done
cp -r stored "$here/$version"
