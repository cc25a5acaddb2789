/* sql_refusals.h - lists all statements of a file that the model refuses, so that a user need not meet them one by one.
 *
 * A run stops at its first mistake. Only then does this search start. It reads the file again, drops each refused
 * statement, and goes on behind it. So a file without mistakes pays nothing, and never runs with a statement missing. */
#ifndef CCSIM_SQL_HOST_SQL_REFUSALS_H
#define CCSIM_SQL_HOST_SQL_REFUSALS_H

#include "sim/sql/host/sql_host.h"

constexpr size_t SQL_REFUSALS_SHOWN = 10;

/* A file that has been refused. */
struct sql_refused_file {
    const void *input;
    /* Reads the input as the run has done. */
    void (*read)(const void *input, enum sql_dialect dialect, struct sql_script *script, struct sql_mistake *mistake);
    /* Adds the place and the message of a mistake. */
    void (*add)(const void *input, const struct sql_mistake *mistake, struct text *out);
    const struct cc_ops *algorithm;
    const void *options; /* of the algorithm. NULL: its defaults */
};

/* If `first` is the file's only mistake, adds it to `last` and nothing to `lines`. Otherwise it adds a line for each
 * mistake to `lines`, and their count to `last`. The caller may continue `last`, which has no full stop. `lines` and
 * `last` may be the same text. */
void sql_refusals_add(const struct sql_refused_file *file, const struct sql_mistake *first, struct text *lines,
                      struct text *last);

#endif
