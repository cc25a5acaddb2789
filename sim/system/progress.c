/* progress.c - the progress line on stderr. */
#include "sim/system/progress.h"

#include <stdio.h>
#include <unistd.h>

#define SHOW_EVERY_SECONDS 0.2

double progress_seconds_since(const struct timespec *began) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)(now.tv_sec - began->tv_sec) + (double)(now.tv_nsec - began->tv_nsec) / 1e9;
}

void progress_start(struct progress *progress, size_t total, bool quiet) {
    *progress = (struct progress){.on = !quiet && isatty(STDERR_FILENO), .total = total};
    clock_gettime(CLOCK_MONOTONIC, &progress->began);
}

static void print_duration(double seconds) {
    if (seconds < 60) {
        fprintf(stderr, "%.0f s", seconds);
    } else if (seconds < 3600) {
        fprintf(stderr, "%d min %02d s", (int)seconds / 60, (int)seconds % 60);
    } else {
        fprintf(stderr, "%d h %02d min", (int)(seconds / 3600), (int)(seconds / 60) % 60);
    }
}

bool progress_begin_line(struct progress *progress) {
    bool is_recent = progress->shown && progress_seconds_since(&progress->last) < SHOW_EVERY_SECONDS;
    if (!progress->on || is_recent) {
        return false;
    }
    fprintf(stderr, "\r\033[K");
    clock_gettime(CLOCK_MONOTONIC, &progress->last);
    progress->shown = true;
    return true;
}

static double estimate_rest_seconds(const struct progress *progress, double elapsed_seconds) {
    if (progress->run_seconds > 0) { /* the time counts down also during a run */
        double run_seconds = progress->run_seconds;
        if (progress->settled > 0) {
            run_seconds = progress->settled_seconds / (double)progress->settled;
        }
        return run_seconds * (double)progress->total - elapsed_seconds;
    }
    if (progress->settled == 0) {
        return 0;
    }

    double done_share = (double)progress->settled / (double)progress->total;
    return elapsed_seconds / done_share - elapsed_seconds;
}

void progress_show(struct progress *progress, size_t settled) {
    /* No line begins if progress is switched off, or if the last line is still recent. */
    if (!progress_begin_line(progress)) {
        return;
    }

    double seconds = progress_seconds_since(&progress->began);
    if (settled != progress->settled) {
        progress->settled = settled;
        progress->settled_seconds = seconds;
    }

    fprintf(stderr, "%zu of %zu runs", settled, progress->total);
    if (progress->verb != NULL) {
        fprintf(stderr, " %s", progress->verb);
    }
    fprintf(stderr, " (%zu%%)", 100 * settled / progress->total);

    double rest = estimate_rest_seconds(progress, seconds);
    bool has_estimate = settled > 0 || rest > 0;
    if (has_estimate) {
        fprintf(stderr, ", about ");
        print_duration(rest > 0 ? rest : 0);
        fprintf(stderr, " to go");
    }
    fflush(stderr);
}

void progress_clear(struct progress *progress) {
    if (progress->shown) {
        fprintf(stderr, "\r\033[K");
        fflush(stderr);
        progress->shown = false;
    }
}
