/* report_folder.h - what tables and reports need from a results folder. */
#ifndef CCSIM_EXPERIMENTS_REPORT_REPORT_FOLDER_H
#define CCSIM_EXPERIMENTS_REPORT_REPORT_FOLDER_H

#include "sim/experiments/analysis/bottleneck_curve.h"
#include "sim/experiments/csv/csv.h"
#include "sim/experiments/results/manifest.h"
#include "sim/experiments/table/summary_table.h"

struct report_folder {
    const char *path;
    struct stored_manifest manifest;
    struct experiment *experiment;                         /* NULL if this build cannot load the stored config */
    struct text config_error;                              /* why `experiment` is NULL */
    struct csv summary, compare, waits, types, prediction; /* the last four may have 0 rows */
    struct csv watches;                                    /* 0 rows without watches */
    struct csv recovery;                                   /* 0 rows unless the load changes */
    VECTOR(char *) command;                                /* the words of the stored command */
    struct csv table;                                      /* summary.csv with the extra columns of summary_table.h */
    struct text method;  /* a sentence about replications, times and seed, and one about missing runs */
    struct text caveats; /* the lines that stand above every table */
    struct notes notes;
    bool has_other_sql;  /* `experiment` has SQL that has changed since the run */
    struct text changes; /* the run's --set arguments */
};

/* Returns the exit code, after a message on stderr. Close the folder in all cases. */
enum exit_code report_folder_open(struct report_folder *folder, const char *path);
void report_folder_close(struct report_folder *folder);

/* Appends the metric or half-width, unless `columns` has it already. Returns false if summary.csv lacks it. A
 * metric that was not measured is left out. */
bool report_folder_choose(const struct report_folder *folder, const char *name, struct summary_columns *columns);
/* Appends the metric of each figure that shows a single metric. */
void report_folder_choose_plotted(const struct report_folder *folder, struct summary_columns *columns);

static inline struct bottleneck_source report_folder_source(const struct report_folder *folder) {
    return (struct bottleneck_source){folder->has_other_sql ? NULL : folder->experiment, &folder->summary.cells,
                                      &folder->waits.cells};
}

/* Adds the one finding of the results, if there is one. */
void report_folder_add_finding(const struct report_folder *folder, struct text *out);

/* The lines that answer --against, --slo and --require, or "". */
const char *report_folder_verdict(const struct report_folder *folder);

/* Whether the metric is 0 or empty at all points, also in the prediction. */
bool report_folder_has_only_zeros(const struct report_folder *folder, const char *metric);

#endif
