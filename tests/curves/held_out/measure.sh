#!/bin/bash
# measure.sh NEW_FOLDER: calibrates temporary servers on shop.sql without contention, and then predicts and measures
# each variant. It writes NEW_FOLDER/points.csv. The log is in /dev/shm or in /var/tmp. $CCSIM names the program.
set -euo pipefail
here=$(realpath "$(dirname "$0")")
ccsim=$(realpath "${CCSIM:-build/ccsim}")
mkdir "$1"
cd "$1"

# measure_variants SERVER LOG
measure_variants() {
    "$ccsim" calibrate "$here/shop.sql" --on "$1" -o "$1_$2.ini" -D items=1000 -D optimistic=0 -D pause_us=0 -D reviews=50

    grep ",$2," "$here/variants.csv" | while IFS=, read -r variant _ items optimistic pause_us reviews; do
        "$ccsim" run "$1_$2.ini" --on "$1" -o "$1_$variant" -q --no-plot -c 2,8,32,96 \
            --replications 3 --warmup 500ms -T 1 --set "variables.items=$items" --set "variables.reviews=$reviews" \
            --set "variables.optimistic=$optimistic" --set "variables.pause_us=$pause_us" </dev/null

        mlr --icsv --ocsv --headerless-csv-output join -j system.terminals --lp measured_ --rp simulated_ \
            -f "$1_$variant/measured/summary.csv" "then" cut -o -f "system.terminals,$columns" "$1_$variant/summary.csv" |
            sed "s/^/$1,$2,$variant,/" >>points.csv
    done
}

columns=$(echo {measured,simulated}_{throughput_tps,abort_rate,blocked_mean} | tr ' ' ,)
echo "server,log,variant,clients,$columns" >points.csv
for server in postgres mysql; do
    TMPDIR=/dev/shm measure_variants $server memory
    TMPDIR=/var/tmp measure_variants $server disk
done
