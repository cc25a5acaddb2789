/* point_rows.h - the rows of one point in the result files, as evidence for its mark and its verdict. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_POINT_ROWS_H
#define CCSIM_EXPERIMENTS_ANALYSIS_POINT_ROWS_H

#include "sim/experiments/analysis/mark.h"
#include "sim/experiments/csv/point_index.h"
#include "sim/experiments/results/results.h"

struct point_rows {
    struct csv runs, types; /* each may have 0 rows */
    struct blames blames;
};

/* Reads the rows of an experiment that is running. */
struct point_rows point_rows_read(struct results *results, size_t point);
/* Fills `blames` from waits.csv. `point` is a row of any result file. */
void point_rows_add_waits(struct point_rows *rows, const struct point_index *waits, struct cells_row point);
void point_rows_free(struct point_rows *rows);

/* Adds up the rows for shortfall_judge. The result points into them. `spec` may be NULL. */
struct shortfall_evidence point_rows_work(const struct point_rows *rows, const struct run_spec *spec);
/* Returns the mean wait of all jobs in one row of `runs`, or NaN if that run does not show it. */
double point_rows_job_wait_ms(const struct point_rows *rows, size_t run, const struct run_spec *spec);

/* `means` is the point's row of summary.csv. If `number` is SIZE_MAX, the point is unknown, and `experiment` may be NULL. */
struct mark point_rows_mark(const struct point_rows *rows, struct cells_row means, const struct experiment *experiment,
                            size_t number);

#endif
