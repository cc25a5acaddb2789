#!/bin/bash
# Runs the demo's workloads, and compares their summaries with results/reference. Run it in the top folder.
#   demo.sh BUILD 'WORKLOAD [FLAG...]'...
set -eu
build=$1
shift

status=0
for run in "$@"; do
    read -ra words <<<"$run"
    name=${words[0]}
    folder=$build/demo/workload_$name
    "$build/ccsim" run --workload "${words[@]}" -o "$folder" --fresh --no-plot --quiet >/dev/null
    if cmp -s "$folder/summary.csv" "results/reference/workload_$name/summary.csv"; then
        echo "$name: equals the reference"
    else
        echo "$name: $folder/summary.csv differs from results/reference/workload_$name/summary.csv"
        status=1
    fi
done
echo "$("$build/ccsim" --version) on $(uname -srm)"
exit "$status"
