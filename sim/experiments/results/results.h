/* results.h - writes the result files of a running experiment.
 *
 * Runs finish in any order, but rows are written in job order, so the files do not depend on the number of workers.
 * An early row waits in memory. For a written row only its offset is kept, and the summary reads it back from the
 * file. There is a slot for every possible replication; unused slots stay empty.
 *
 * All files are finished under temporary names before the first is renamed, so a full disk leaves the folder
 * unchanged. */
#ifndef CCSIM_EXPERIMENTS_RESULTS_RESULTS_H
#define CCSIM_EXPERIMENTS_RESULTS_RESULTS_H

#include <stddef.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/text/text.h"
#include "sim/experiments/csv/csv.h"
#include "sim/experiments/csv/outcome.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/sweep/experiment.h"
#include "sim/system/outfile.h"

struct results_slot;

struct results {
    const struct experiment *experiment;
    char *folder;
    bool folder_is_new;
    int folder_lock; /* locked descriptor of the folder, which keeps other processes from writing */
    int64_t only_replication;
    bool replaces_draft;   /* the folder holds the first round of the same measurement */
    const char *set_aside; /* the place in set-aside/ for the previous results, or NULL for a new one */
    size_t points, jobs, first_unwritten, finished; /* `jobs` counts all possible jobs */
    struct results_slot *slots;                     /* one slot for each job */
    struct outfile tables[OUTCOME_TABLES];          /* opened at their first row; runs.csv is opened at once */
    struct outfile summary, compare, manifest;      /* `compare` is opened only if experiment.compare is set */
    struct outfile prediction;                      /* opened only if a real server was measured */
    struct outfile recovery;                        /* opened only if the load changes */
    struct outfile table;                           /* table.csv; not opened if the user has taken that name */
    struct rows_batches *batches; /* batch statistics for each point, if `batches` is set; count 0: not known */
};
enum { RESULTS_REPORT_POINTS = 1000 };

/* Creates and locks the folder and opens the files. Returns false with a message on failure. Call results_close in
 * both cases. An `only_replication` of 0 selects all replications. */
bool results_open(struct results *results, const struct experiment *experiment, const char *folder,
                  int64_t only_replication, struct text *error);

/* Returns the largest possible number of jobs. */
size_t results_jobs(const struct experiment *experiment, int64_t only_replication);
/* The number of finished runs for each point, rounded up. */
static inline uint64_t results_rounds(const struct results *results) {
    return (results->finished + results->points - 1) / results->points;
}
uint64_t results_replication(const struct results *results, size_t job);

/* results_row stores the rows of a job, and returns false on a write error. results_missing notes that a job has no
 * rows. */
bool results_row(struct results *results, size_t job, const struct outcome *outcome, struct text *error);
void results_missing(struct results *results, size_t job);

/* The names of the CSV files that have rows for single runs. */
extern const char *const results_table_names[OUTCOME_TABLES];
static inline bool results_have(const struct results *results, enum outcome_table table) {
    return results->tables[table].path != NULL;
}

/* Reads the point's rows back into `rows`, in the order of the replications, and returns their number. The caller
 * frees each item. `table` is OUTCOME_RUNS or OUTCOME_TYPES. An item holds all rows of one run. */
size_t results_rows_of_point(struct results *results, enum outcome_table table, size_t point, char **rows);
/* Returns the same rows as a table. Free it with csv_free. */
struct csv results_read_point(struct results *results, enum outcome_table table, size_t point);

/* Returns what has been written to one of the files, which may be nothing. Free the result with csv_free. */
struct csv results_read(struct outfile *file);
/* Writes all rows that are held in memory, skipping unfinished jobs. */
void results_write_all(struct results *results);
/* Adds the header of a table that has the axes of the experiment. */
typedef void results_header(const char *const *axes, size_t axis_count, struct text *row);
extern results_header *const results_table_headers[OUTCOME_TABLES];
/* Adds the column names of this program's outcomes: one line for each table, with commas between the names. */
void results_add_columns(struct text *out);
void results_add_header(const struct experiment *experiment, results_header *writer, struct text *row);
/* Splits rows of such a table into cells, below their header. Free the result with csv_free. */
struct csv results_split(const struct experiment *experiment, results_header *writer, char *const *rows, size_t count);
/* Returns true if no file has had an error. Otherwise adds the first error to `error`. */
bool results_check_files(struct results *results, struct text *error);

/* Writes the simulated summary beside the measured one. Returns false on a file error. */
bool results_add_prediction(struct results *results, const char *summary, struct text *error);

/* Writes the rows of recovery.csv, if there are any. Returns false on a file error. */
bool results_add_recovery(struct results *results, const struct text *rows, struct text *error);

/* Writes table.csv. Returns false on a file error. */
bool results_add_table(struct results *results, const struct text *content, struct text *error);

/* Writes `manifest` to manifest.json and gives all files their final names. Outdated files are cleared away first
 * (folder.h). */
bool results_commit(struct results *results, const struct text *manifest, struct text *error);

/* For an interrupted experiment: redirects the files to the subfolder `interrupted` if the folder holds complete
 * results. */
bool results_redirect_interrupted(struct results *results, struct text *error);

/* Frees the results. Deletes uncommitted files, and the folder if it is new and empty. */
void results_close(struct results *results);

#endif
