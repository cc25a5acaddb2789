#!/bin/bash
# score.sh [POINTS]: counts the predictions that are near the measurement. The default is points.csv beside this script.
# Aborts count where either abort rate exceeds 1%. Waits count where either side has a twentieth of its clients waiting.
set -euo pipefail
awk -F, '
    function is_near(simulated, measured, tolerance) { return (simulated - measured) ^ 2 <= tolerance ^ 2 }
    NR > 1 {
        key = $1 ", log in " $2
        ratio = $8 / $5
        if (!points[key]++ || ratio < low[key]) low[key] = ratio
        if (ratio > high[key]) high[key] = ratio
        if (is_near(ratio, 1, 0.2)) within_20[key]++
        if (is_near(ratio, 1, 0.3)) within_30[key]++

        if ($6 > 0.01 || $9 > 0.01) {
            aborting[key]++
            if (is_near($9, $6, 0.05)) aborts[key]++
        }
        if ($7 != "" && ($7 > $4 / 20 || $10 > $4 / 20)) {
            waiting[key]++
            if (is_near($10 / $8, $7 / $5, 0.3 * $7 / $5)) waits[key]++
        }
    }
    END {
        for (key in points) {
            printf "%s: throughput %d and %d of %d within 20%% and 30%% (%.2f to %.2f times); ", key, within_20[key],
                within_30[key], points[key], low[key], high[key]
            printf "abort rate %d of %d within 5 points; wait %d of %d within 30%%\n", aborts[key], aborting[key],
                waits[key], waiting[key]
        }
    }' "${1:-$(dirname "$0")/points.csv}" | sort
