#!/usr/bin/env bash
# Predicts the measured curves from the prices of one client, and prints the comparison as CSV (docs/reference/accuracy.md).
# Usage: predict.sh NEW_FOLDER RUNS [OPTION OF ccsim run...]
set -euo pipefail
here=$(dirname "$0")
ccsim=${CCSIM_BUILD_DIR:-$here/../../build}/ccsim
out=${1:?name a new folder for the configs and results}
runs=${2:?give the number of runs of each point}

mkdir "$out"
mlr --csv put -f "$here/points.mlr" "$here/curves.csv" >"$out/measured.csv"
mlr --csv put -q -s out="$out" -s runs="$runs" -f "$here/configs.mlr" "$out/measured.csv"
for config in "$out"/*@*.ini; do
    "$ccsim" run "$config" -q --no-plot -o "${config%.ini}" -j1 "${@:3}" >&2
done
mlr --csv --ofmt %.4f put -q -f "$here/compare.mlr" "$out/measured.csv" "$out"/*@*/runs.csv
