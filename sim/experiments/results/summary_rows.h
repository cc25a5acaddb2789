/* summary_rows.h - builds the cells of the summary table and collects its warnings, one point at a time.
 *
 * The table has the columns of summary.csv, followed by the extra columns of summary_table.h. `run` adds each point
 * while it writes the result files. `report` adds the points from the stored files. Both pass the rounded numbers of
 * the files, so both show the same table. */
#ifndef CCSIM_EXPERIMENTS_RESULTS_SUMMARY_ROWS_H
#define CCSIM_EXPERIMENTS_RESULTS_SUMMARY_ROWS_H

#include "sim/experiments/analysis/warning.h"

struct summary_rows {
    const struct experiment *experiment; /* NULL if the config is unknown; there are then no warnings */
    struct advice *advice;               /* receives the warnings */
    const char *baseline;                /* the algorithm that the others are compared to, or NULL */
    const struct cells *prediction;      /* the simulated summary beside a measured summary, or NULL */
    struct text content;                 /* the cells so far, for csv_take */
    size_t count;                        /* the number of rows in `content`, with the header */
};

/* Adds the row of a point and notes its warnings. Row 0 of summary.csv adds the header. `comparison` is the point's row
 * of compare.csv, or NULL. */
void summary_rows_add(struct summary_rows *rows, const struct advice_point *point, const struct cells_row *comparison);

#endif
