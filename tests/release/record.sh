#!/bin/bash
# Records what a release promises, in the folder VERSION beside this script: the facts that it adds to the interface,
# and results that later versions must open. Some are measured on a temporary PostgreSQL, so run nothing else meanwhile.
#   record.sh PROGRAM
set -euo pipefail
export LC_ALL=C
ccsim=$(realpath -e "$1")
version=$("$ccsim" --version | cut -d' ' -f2)
cd "$(dirname "$0")"
if [ -e "$version" ]; then
    echo "record.sh: $version is recorded already. Raise release_version in sim/system/release.c." >&2
    exit 2
fi
facts=$(./interface.sh "$ccsim" | comm -23 - <(sort ./*/interface.txt))
mkdir "$version" "$version/interrupted"
cp inputs/{stored.ini,types.sql,measured.ini,counter.sql,watched.sql} "$version"
cd "$version"
printf '%s\n' "$facts" >interface.txt

# The stored commands name the program without its path.
PATH=${ccsim%/*}:$PATH
run() { ccsim run stored.ini --quiet -j1 "$@"; }
run -o ./done
run -o shard --shard 1/3
run -o history --no-plot --history stored.history --only algorithm=2pl --only system.terminals=8 \
    --set experiment.replications=1 --set experiment.duration=100ms
rm -r history
ccsim run measured.ini --on postgres --quiet -o server
# An interruption leaves the first part of the journal, and may tear its last line.
head -c $(($(wc -c <done/.runs.part) / 2)) done/.runs.part >interrupted/.runs.part

ccsim calibrate counter.sql --on postgres --seconds 30 -o calibrated.ini
ccsim run calibrated.ini -c 1,8 --quiet --no-plot -o predicted

# A killed measurement leaves a journal, but no results.
# The journal names the working folder, so that must be a temporary one.
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cp watched.sql "$scratch"
env -C "$scratch" ccsim run watched.sql --on postgres --skip-simulation -c 2 -T 10min --series 1s -o killed &>"$scratch/log" &
measurement=$!
until grep -q ' 4 s ' "$scratch/log"; do
    kill -0 "$measurement"
    sleep 0.1
done
kill -KILL "$measurement"
wait "$measurement" || true
cp -r "$scratch/killed" killed
