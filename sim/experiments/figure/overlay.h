/* overlay.h - what a figure of measurements shows besides their means: the prediction, and the range of the runs.
 *
 * Each table has the rows of the figure's data, in their order, and starts with the same key columns. So the functions
 * of a gnuplot script that select a curve's rows work on all three files. */
#ifndef CCSIM_EXPERIMENTS_FIGURE_OVERLAY_H
#define CCSIM_EXPERIMENTS_FIGURE_OVERLAY_H

#include "sim/experiments/config/figure.h"
#include "sim/experiments/csv/csv.h"
#include "sim/experiments/results/measured.h"

struct overlay_table {
    struct csv csv;   /* 0 rows: the figure does not show this table */
    struct text file; /* the file that the script reads */
};

struct overlay {
    const struct measured *measured;
    struct overlay_table prediction; /* the columns of prediction.csv */
    struct overlay_table ranges;     /* METRIC, METRIC_lowest and METRIC_highest for each metric of the figure */
    struct csv medians;              /* replaces the figure's data after short rounds; otherwise 0 rows */
    size_t runs_min, runs_max;       /* the smallest and the largest number of runs of a point */
    bool predicts_overload;          /* the prediction lacks a drawn time for that reason */
};

static inline bool overlay_has_prediction(const struct overlay *overlay) {
    return overlay->prediction.csv.cells.rows > 0;
}

/* Fills the tables and writes the files that the script needs. Only curves and bars of the summary get tables.
 * After short rounds, `data` gets the medians of the figure's metrics, because one stalled run would move their means.
 * `prediction` and `runs` may have 0 rows. Returns false after a message if a file cannot be written. */
bool overlay_make(struct overlay *overlay, const char *folder, const struct figure *figure, struct cells *data,
                  const struct cells *prediction, const struct cells *runs);
void overlay_free(struct overlay *overlay);

#endif
