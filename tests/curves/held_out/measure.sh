#!/bin/bash
# measure.sh NEW_FOLDER: measures the probes of a calibration and the variants of shop.sql on temporary servers. It writes
# the subfolders memory and disk, whose log is in /dev/shm and in /var/tmp. $CCSIM names the program.
#
# A machine's speed drifts. So each of three rounds runs the probes and the variants in a new random order.
set -euo pipefail
here=$(realpath "$(dirname "$0")")
ccsim=$(realpath "${CCSIM:-build/ccsim}")
mkdir "$1"
cd "$1"

# measure_turn SERVER LOG VARIANT VARIABLES
measure_turn() {
    local variables
    read -ra variables <<<"$4"
    rm -rf results
    if [ "$3" = shop.base ]; then
        "$ccsim" calibrate "$here/shop.sql" --on "$1" --seconds 30 "${variables[@]/#/-D}" >/dev/null
        tail -n +2 results/shop/calibration/probes.csv | cut -d, -f1-5 >>"$2/probes.csv"
        tail -n +2 results/shop/calibration/curves.csv | cut -d, -f1-5 | sed "s/,own,/,$3,/" >>"$2/curves.csv"
    else
        "$ccsim" run "$here/shop.sql" --on "$1" --skip-simulation -o results -q --no-plot -c 2,8,32,96 --runs 1 \
            --warmup 500ms -T 1 "${variables[@]/#/--set=variables.}"
        mlr --icsv --ocsv --headerless-csv-output cut -o -f system.terminals,throughput_tps results/measured/runs.csv |
            sed "s/.*/$1,$3,&,0/" >>"$2/curves.csv"
    fi
}

declare -A place=([memory]=/dev/shm [disk]=/var/tmp)
for log in memory disk; do
    mkdir $log
    cp "$here/$log/variants.csv" $log
    echo server,variant,clients,commits_s,rollbacks_s | tee $log/probes.csv >$log/curves.csv
    for server in postgres postgres postgres mysql mysql mysql; do
        tail -n +2 $log/variants.csv | shuf | while IFS=, read -r variant _ variables _; do
            TMPDIR=${place[$log]} measure_turn $server $log "$variant" "$variables" </dev/null
        done
    done
done
