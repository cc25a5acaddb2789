/* rows.h - formats and parses the rows of the CSV files (RFC 4180). A row ends with '\n'. The columns are:
 *
 * - runs.csv: algorithm, workload, the other axes, replication, seed, sim_seconds, the metrics, audit, digest.
 * - types.csv: like runs.csv up to sim_seconds, then type and the metrics by type. A run has one row for each
 *   transaction type, if its workload has several.
 * - series.csv and histograms.csv: like runs.csv up to seed, then the columns of rows_series.c.
 * - waits.csv: like runs.csv up to seed, then the columns of rows_waits.c.
 * - summary.csv: like runs.csv, with `replications` instead of `replication` and a _ci95 column after each metric.
 *   Its last column is `starvation`.
 *
 * A summary row is computed from the text of the runs' rows, so stored runs and new runs give identical summaries. */
#ifndef CCSIM_EXPERIMENTS_CSV_ROWS_H
#define CCSIM_EXPERIMENTS_CSV_ROWS_H

#include <stddef.h>
#include <stdint.h>

#include "sim/core/base/text/text.h"
#include "sim/core/exec/run.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/stats/statistics.h"

/* The last column of summary.csv has the words of the point's mark. */
#define SUMMARY_STARVATION "starvation"

/* In summary.csv, a metric's name with this ending names the half-width of its confidence interval. */
#define SUMMARY_SPREAD "_ci95"
/* Adds `cell`, quoted if it needs it. */
void rows_quoted(struct text *row, const char *cell);
/* Like rows_quoted, with a comma first unless the row is empty. */
void rows_cell(struct text *row, const char *cell);
void rows_cell_number(struct text *row, double value); /* as text_number; not-a-number gives an empty cell */

/* The values that identify a run in a CSV file. */
struct rows_place {
    const char *algorithm, *workload;
    const char *columns; /* cells of the axes, quoted and comma-separated; "" if there are none */
    uint64_t replication, seed;
};
/* Adds the names of the columns that identify a point: the algorithm, the workload and the other axes. */
void rows_point_header(const char *const *axes, size_t axis_count, struct text *row);
/* Add the header and the cells of the columns before sim_seconds. */
void rows_place_header(const char *const *axes, size_t axis_count, struct text *row);
void rows_place_cells(const struct rows_place *place, struct text *row);
/* Adds each line of `lines` with `place` in front. */
void rows_add_lines(const struct text *place, const char *lines, size_t length, struct text *out);

/* rows_runs_header adds all column names of runs.csv. rows_runs_cells adds only the cells from sim_seconds on. */
void rows_runs_header(const char *const *axes, size_t axis_count, struct text *row);
void rows_runs_cells(const struct run_result *result, struct text *row);

void rows_types_header(const char *const *axes, size_t axis_count, struct text *row);
/* Adds a line for each transaction type, or nothing if there is only one type. `options` are the workload's options. */
void rows_types_cells(const struct workload_ops *workload, const void *options, const struct run_result *result,
                      struct text *lines);

/* A series has one line for each sampled interval, labelled with its end time. The histograms of response and wait
 * have one line for each non-empty bucket. */
void rows_series_header(const char *const *axes, size_t axis_count, struct text *row);
void rows_series_cells(const struct run_samples *samples, struct text *lines);
void rows_histograms_header(const char *const *axes, size_t axis_count, struct text *row);
void rows_histograms_cells(const struct run_result *result, struct text *lines);

/* waits.csv has one line for each entry of `blames`. */
void rows_waits_header(const char *const *axes, size_t axis_count, struct text *row);
void rows_waits_cells(const struct blames *blames, struct text *lines);
struct cells;
/* Adds up the waits of SQL at one row of the summary. Free the result with blames_free. */
struct blames rows_waits_blames(const struct cells *summary, size_t point, const struct cells *waits);

const char *rows_series_column(size_t number); /* column 0 is time_s; NULL after the last */

/* The batch means of one run (Law and Kelton). The 95% half-widths assume independent batches. `lag1` checks that
 * assumption: it is the correlation between neighbouring batches, of the throughput or the response time, whichever
 * is larger. */
enum { ROWS_BATCH_COLUMNS = 20 };
struct rows_batches {
    size_t count;
    double half_widths[ROWS_BATCH_COLUMNS], lag1;
};
void rows_batches_read(const char *lines, size_t length, struct rows_batches *out); /* the caller zeroes `out` */
/* Returns the half-width of the metric's confidence interval, or NaN if batches do not record the metric. */
double rows_batches_half_width(const struct rows_batches *batches, const char *metric);

/* A row of runs.csv, split into cells from the column `replication` on. */
struct rows_run {
    char *bytes;  /* a copy of the row; as a string, it ends before `replication` */
    char **cells; /* replication, seed, sim_seconds, the metrics, audit, digest */
};
enum { ROWS_RUN_REPLICATION, ROWS_RUN_SEED, ROWS_RUN_SIM_SECONDS, ROWS_RUN_METRICS };
struct rows_run rows_run_read(const char *text);
void rows_run_free(struct rows_run *run);
/* Returns metric number `metric` from the text of rows_runs_cells. */
double rows_runs_metric(const char *cells, size_t length, size_t metric);

/* rows_summary_row summarises the rows of one point. `runs` must hold at least one row and be sorted by
 * replication. Each metric is averaged over the rows in which it is defined. With a single row, the half-width comes
 * from `batches`, which may be NULL. */
void rows_summary_header(const char *const *axes, size_t axis_count, struct text *row);
void rows_summary_row(const char *const *runs, size_t count, const struct rows_batches *batches, struct text *row);
/* Fills the last cell of a summary row, which rows_summary_row leaves empty. */
void rows_summary_mark(const char *words, struct text *row);

void rows_recovery_header(const char *const *axes, size_t axis_count, struct text *row);

/* rows_compare_row pairs a point's runs by replication with those of the baseline algorithm `base`. Unpaired runs
 * are ignored. Returns false and adds nothing if there is no pair. */
void rows_compare_header(const char *const *axes, size_t axis_count, struct text *row);
bool rows_compare_row(const char *const *runs, size_t count, const char *base, const char *const *base_runs,
                      size_t base_count, struct text *row);

/* Splits a CSV record into unquoted cells, in place. Stores at most `room` cells and sets `*count` to the number
 * found. Returns the start of the next record, or NULL after the last. */
char *rows_split(char *record, char **cells, size_t room, size_t *count);

/* Parses a cell as a number. Returns NaN if it is empty or not numeric, and infinity for `inf`. */
double rows_value(const char *cell);

/* ---- Only for measurements ---- */

#define ROWS_SERIES_ARRIVALS "arrivals_tps"
#define ROWS_SERIES_BACKLOG  "backlog_mean"
#define ROWS_SERIES_P99      "response_p99_ms" /* this column is empty for batches */
/* Like rows_series_cells, without the intervals before number `first`. */
void rows_series_cells_from(const struct run_samples *samples, size_t first, struct text *lines);
void rows_watches_header(const char *const *axes, size_t axis_count, struct text *row);
void rows_watches_cells(const struct run_watches *watched, struct text *lines);

#endif
