/* outcome.h - what came out of one run, as text: how workers answer, and what a journal keeps.
 *
 * The rows are cells from sim_seconds on: a run does not know where in which experiment it stands, so another experiment
 * with the same run can use them. */
#ifndef CCSIM_LAB_OUTCOME_H
#define CCSIM_LAB_OUTCOME_H

#include <stdbool.h>
#include <stddef.h>

#include "sim/base/text.h"

/* The result files with rows of single runs. Journals store the tables in this order: append new ones. */
enum outcome_table { OUTCOME_RUNS, OUTCOME_TYPES, OUTCOME_SERIES, OUTCOME_HISTOGRAMS, OUTCOME_BATCHES, OUTCOME_TABLES };

struct outcome_part {
    const char *bytes;
    size_t length;
};

struct outcome {
    bool refused; /* it could not go on, by its own doing, and would not if run again: no rows */
    bool broken;  /* a promise or an audit */
    struct outcome_part tables[OUTCOME_TABLES];
    struct outcome_part sentence; /* what was refused or broken */
};

void outcome_add(const struct outcome *outcome, struct text *out);

/* Parts point into the bytes. False if they are no outcome. */
bool outcome_read(const char *bytes, size_t length, struct outcome *outcome);

/* --- outcome_columns.c --- */

/* Adds the column names of this program's outcomes: one line for each table, with commas between the names. */
void outcome_columns(struct text *out);

/* Adds the outcome as outcome_add does, converted from the columns `from` to the columns `to`. An empty `from` means the
 * columns of version 0.1.0. Cells are matched by name. An abort reason that `from` lacks has the count 0. Any other column
 * that it lacks stays empty and is added to `lacking` once, after a blank.
 * False if a row does not have the columns `from`. */
bool outcome_convert(const struct outcome *outcome, const char *from, const char *to, struct text *out,
                     struct text *lacking);

#endif
