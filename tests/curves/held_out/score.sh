#!/bin/bash
# score.sh [FOLDER]: calibrates from the measurements of measure.sh, and counts the predictions that are near a variant's
# median. The default is the folder of this script. It needs `make programs`. $CCSIM_BUILD_DIR names another build.
#
# The spread of a point is its highest measured throughput, divided by its lowest.
# shellcheck disable=SC2016 # Miller's fields begin with a dollar sign
set -euo pipefail
here=$(dirname "$0")
for log in memory disk; do
    folder=${1:-$here}/$log
    echo "log in $log"
    "${CCSIM_BUILD_DIR:-build}/score_fit" "$folder" "$here" | mlr --icsv --opprint --ofmt %.2lf \
        filter '$variant != "shop.base"' \
        "then" put '$ratio = $fitted / $measured; $within_20 = abs($ratio - 1) <= 0.2 ? 1 : 0; $within_30 = abs($ratio - 1) <= 0.3 ? 1 : 0' \
        "then" stats1 -a count,sum,min,max -f within_20,within_30,ratio -g server \
        "then" cut -o -f server,ratio_count,within_20_sum,within_30_sum,ratio_min,ratio_max
    mlr --icsv --opprint --ofmt %.2lf filter '$variant != "shop.base"' \
        "then" stats1 -a min,max -f commits_s -g server,variant,clients \
        "then" put '$spread = $commits_s_max / $commits_s_min' \
        "then" stats1 -i -a median,max -f spread -g server "$folder/curves.csv"
done
