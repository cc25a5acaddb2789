/* summary_table.h - turns the summary into a table with one line per point, for the terminal or for a document. */
#ifndef CCSIM_EXPERIMENTS_TABLE_SUMMARY_TABLE_H
#define CCSIM_EXPERIMENTS_TABLE_SUMMARY_TABLE_H

#include "sim/core/base/text/text.h"
#include "sim/experiments/analysis/analysis.h"
#include "sim/experiments/csv/cells.h"
#include "sim/experiments/table/grid.h"

/* A measured summary may have columns after `digest` with this prefix and a metric's name. They hold the prediction, and
 * follow the metric's half-width in a table. */
#define SUMMARY_SIMULATED "simulated_"

/* Adds the table, fitted to the width of standard output. `summary` holds the cells of summary.csv.
 * Extra columns after `digest` are shown too. It leaves out the footnotes that `out` has already. */
void summary_table_add(const struct analysis *analysis, const struct cells *summary, bool is_measured,
                       struct text *out);

/* Whether a table of these rows shows this metric of a queue in SQL. The list of the metrics ends with NULL. */
bool summary_table_shows_job_metric(const struct analysis *analysis, const struct cells *summary, const char *metric);
extern const char *const summary_table_job_metrics[];

/* The form for a terminal. */
struct summary_brief {
    const struct figure *legend; /* as in legend.h */
    unsigned premises;           /* the result of premises_add for the line above the table */
    bool omits_doubtful;         /* leave out a column of percentiles if most of its cells would be marked */
    bool is_short_on_purpose;    /* unfinished transactions then need no footnote, unless their times are shown */

    /* Gets the axes that have one value, as in ", theta 0.9", unless the premises state them. It also gets an audit that
     * passed everywhere. */
    struct text *constants;
};

/* Like summary_table_add, without the fairness and the constant columns. Returns whether it ends with a footnote. */
bool summary_table_add_brief(const struct analysis *analysis, const struct cells *summary, struct summary_brief brief,
                             struct text *out);
/* The width of the summary: that of the terminal or COLUMNS, and otherwise 80. */
size_t summary_width(void);

struct summary_columns {
    const char **items; /* names of columns of summary.csv */
    size_t count, capacity;
    bool with_extras;          /* also show the extra columns after `digest` */
    bool csv_has_main_metrics; /* in the CSV, six fixed metrics stand between the keys and the other columns */
};

/* Why a table has marked percentiles (percentile.h). */
struct summary_doubts {
    bool lacks_samples, is_unsettled;
    const char *subject; /* what their samples are, such as "transactions" */
};

struct summary_table {
    struct grid grid;
    struct text notes; /* one footnote on each line */
    struct text csv;   /* the same columns, with the names and the unrounded values of summary.csv */
    bool has_spread;   /* a column shows half-widths */
    struct summary_doubts doubts;
};

/* Makes a table whose headings are words. It shows the axes, `columns`, and any anomalies or broken audits. */
struct summary_table summary_table_new(const struct analysis *analysis, const struct cells *summary,
                                       const struct summary_columns *columns);
void summary_table_free(struct summary_table *table);

#endif
