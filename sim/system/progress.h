/* progress.h - shows the progress of the runs and the remaining time in one line on stderr, if stderr is a terminal. */
#ifndef CCSIM_SYSTEM_PROGRESS_H
#define CCSIM_SYSTEM_PROGRESS_H

#include <stdbool.h>
#include <stddef.h>
#include <time.h>

struct progress {
    bool on, shown; /* on: progress is enabled. shown: a progress line is on the screen */
    size_t total;
    const char *verb;   /* may be set to say what happens to the runs */
    double run_seconds; /* may be set if runs have a known length, and run one at a time */
    size_t settled;
    double settled_seconds; /* when `settled` was first shown */
    struct timespec began, last;
};

void progress_start(struct progress *progress, size_t total, bool quiet);
void progress_show(struct progress *progress, size_t settled); /* redraws at most five times a second */
void progress_clear(struct progress *progress);                /* call it before printing anything else */
/* For a line with other words: returns true if it is time to redraw. The caller then prints the line on stderr. */
bool progress_begin_line(struct progress *progress);

/* Returns the seconds since `began` on the monotonic clock. */
double progress_seconds_since(const struct timespec *began);

#endif
