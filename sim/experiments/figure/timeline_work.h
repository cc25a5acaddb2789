/* timeline_work.h - joins the spans of trace.csv into bars of work, and finds the fate of each bar's attempt.
 *
 * As in the time by cause, work is aborted if its attempt aborts or its sequence starts again, and so is the undo that follows. A rollback that the
 * application asks for is useful. */
#ifndef CCSIM_EXPERIMENTS_FIGURE_TIMELINE_WORK_H
#define CCSIM_EXPERIMENTS_FIGURE_TIMELINE_WORK_H

#include "sim/core/base/text/text.h"
#include "sim/core/exec/measure/trace.h"
#include "sim/experiments/csv/cells.h"

enum { TIMELINE_LANES = 40 }; /* further lanes are not drawn */

enum timeline_fate { TIMELINE_USEFUL, TIMELINE_ABORTED, TIMELINE_UNKNOWN, TIMELINE_FATES };
extern const char *const timeline_fate_words[TIMELINE_FATES];

/* The end of an attempt. */
struct timeline_end {
    double attempt; /* from 1; 0: there is no such end */
    bool is_abort;
};

struct timeline_work {
    const char *algorithm; /* input: the cell in the column `algorithm`, or "" without that column */
    struct timeline_end later_ends[TIMELINE_LANES]; /* input: each lane's first end after the trace */
    size_t bars[TIMELINE_FATES];                    /* the number of bars of each fate */
};

bool timeline_work_includes(enum trace_what what);
/* Adds a line with the columns of `spans` for each bar. Its `what` is the word of its fate. */
void timeline_work_add(struct timeline_work *work, const struct cells *spans, struct text *out);

#endif
