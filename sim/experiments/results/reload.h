/* reload.h - reads a table of a results folder back, with the columns, cells and order of rows that ccsim wrote.
 *
 * Columns are found by name (csv.h), and rows by their point in the stored config. A table may lack rows and metrics. */
#ifndef CCSIM_EXPERIMENTS_RESULTS_RELOAD_H
#define CCSIM_EXPERIMENTS_RESULTS_RELOAD_H

#include "sim/experiments/csv/csv.h"
#include "sim/experiments/results/manifest.h"

struct reload_source {
    const char *folder;
    const struct stored_manifest *manifest;
    const struct experiment *experiment; /* NULL if this build cannot load the config: the rows then keep their order */
    size_t points_max;                   /* reads only the first rows of a table that has one for each point; 0: all */
};

/* Reads FOLDER/NAME.csv, unless `csv` is loaded already. NAME is summary, runs, types, compare, series, histograms, waits,
 * watches or prediction. Returns the result of csv_read. */
enum exit_code reload_table(struct csv *csv, const struct reload_source *source, const char *name);
/* Like reload_table, but a missing file gives 0 rows. */
enum exit_code reload_optional(struct csv *csv, const struct reload_source *source, const char *name);

/* Returns a summary with a row for each point, but without metrics. */
struct csv reload_empty_summary(const struct experiment *experiment);

/* Finds the point of a row of summary.csv. The rows have the order of the points, but some points may be missing. So the
 * search starts at point number `*next`, and leaves `*next` just after the point that it finds. Returns false if there
 * is no such point or no experiment. Otherwise the caller frees `point`. */
bool reload_find_point(const struct cells *summary, size_t row, const struct experiment *experiment, size_t *next,
                       struct point *point);

#endif
