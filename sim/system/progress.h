/* progress.h - shows the progress of the runs and the remaining time in one line on stderr, if stderr is a terminal. */
#ifndef CCSIM_SYSTEM_PROGRESS_H
#define CCSIM_SYSTEM_PROGRESS_H

#include <stddef.h>
#include <time.h>

#include "sim/core/base/run_progress.h"
#include "sim/core/base/text/text.h"

struct progress {
    bool on, shown; /* on: progress is enabled. shown: a progress line is on the screen */
    size_t total, settled;
    bool may_grow;             /* `total` is only a lower bound */
    size_t points;             /* the runs take turns among this many points, whose costs may differ widely */
    const char *stage;         /* may be set for work without a total */
    const char *verb;          /* may be set to say what happens to the runs */
    double run_seconds;        /* may be set if runs have a known length, and run one at a time */
    struct run_progress *runs; /* may be set to the reports of the current round */
    size_t run_count;
    double lost_runs;       /* the parts of the settled runs that dead workers left undone */
    double idle_seconds;    /* before the first run advanced, such as for filling its tables */
    double settled_seconds; /* when `settled` was first shown */
    struct timespec began, last;
};

void progress_start(struct progress *progress, size_t total, bool quiet);
void progress_show(struct progress *progress, size_t settled); /* redraws at most five times a second */
void progress_clear(struct progress *progress);                /* call it before printing anything else */
/* Writes the line for this elapsed time. It omits the last parts if they do not fit into `width` columns. */
void progress_describe(struct progress *progress, double seconds, size_t width, struct text *out);
/* For a line with other words: returns true if it is time to redraw. The caller then prints the line on stderr. */
bool progress_begin_line(struct progress *progress);

/* Returns the seconds since `began` on the monotonic clock. */
double progress_seconds_since(const struct timespec *began);

#endif
