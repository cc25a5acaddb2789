/* recovery_rows.h - makes recovery.csv from the series: how each point comes out of a change of its load.
 *
 * Each run is judged alone, because a mean of collapsed and healthy runs describes neither. The worst run decides. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_RECOVERY_ROWS_H
#define CCSIM_EXPERIMENTS_ANALYSIS_RECOVERY_ROWS_H

#include <math.h>
#include <string.h>

#include "sim/experiments/csv/cells.h"
#include "sim/experiments/results/results.h"
#include "sim/experiments/stats/statistics.h"
#include "sim/experiments/sweep/experiment.h"

/* Writes recovery.csv if the load changes. Call it after the summary and the prediction. Returns false on a file error. */
bool recovery_rows_write(struct results *results, struct text *error);

/* `answer` is a value of the column `recovers`. */
static inline bool recovery_rows_say(const struct cells *rows, size_t row, const char *answer) {
    return strcmp(cells_named(rows, row, "recovers"), answer) == 0;
}

/* Rounds a time or a rate for a sentence or a table. */
static inline double recovery_rows_round(double value) {
    return fabs(value) >= 10 ? round(value) : statistics_round(value, 2);
}

#endif
