/* length.h - the automatic length of a run (run_spec.finds_length).
 *
 * The run measures one window after another. If a window is too short, it becomes part of the warm-up, and the next
 * window is three times as long as that warm-up. So the result is that of a fixed run with the last warm-up and window.
 *
 * One of the windows is the *usual* one, with the spec's warm-up and duration. A run ends before the usual window only
 * if it is overloaded, or if that window would exceed the limit on *work*. Work counts the events and the steps of SQL.
 * No clock is read, so every machine decides alike. README.md in this folder lists the rules.
 *
 * A search needs many rough runs and a few very precise ones. Such a *sized* run (run_spec.size) has no usual window.
 * Its warm-up shows how long the wanted window must be. */
#ifndef CCSIM_CORE_EXEC_LENGTH_H
#define CCSIM_CORE_EXEC_LENGTH_H

#include "sim/core/exec/run.h"

/* Whether the load is the same at all times: it has no burst, no stall, no steps of the rate, and no type with a start time. */
bool length_has_constant_load(const struct run_spec *spec);
/* Whether length_simulate applies system.lead_in. All times of the settings and the results count from its end. */
bool length_allows_lead_in(const struct run_spec *spec);

/* Whether the run finds its length. It does not if a setting refers to given instants, as a series does. */
bool length_is_automatic(const struct run_spec *spec);
static inline bool length_is_sized(const struct run_spec *spec) {
    return spec->finds_length && spec->size.transactions > 0;
}

/* Runs `spec` with `simulate`, such as run_simulate. A longer window can use up the stock or the jobs of the tables, and
 * would then measure empty work. Such a run is repeated with the last window that had enough. */
void length_simulate(const struct run_spec *spec, struct run_result *result,
                     void (*simulate)(const struct run_spec *spec, struct run_result *result));

/* ---- Tests that also mark the results of a fixed length. The times may have any one unit. ---- */

/* Whether a run can show a percentile of this size. No transaction is older than the run, so slow ones are missing at
 * the start of the window unless the warm-up is about as long as they are. */
bool length_shows_percentile(double percentile, double warmup, double window);

/* The times of a window's transactions. */
struct length_times {
    double window;
    double in_system; /* the time that all transactions spent in the system during the window */
    double responses; /* the sum of the response times of the transactions that ended in the window */
    double longest;   /* the longest of these response times */
    double spread;    /* the p99 of the response times minus their mean */
};
/* By Little's law, both sums are equal in a long window. In a short one, the transactions at its edges make them differ.
 * Returns the difference that chance does not explain, as a share. `times` has the means of this many runs. */
double length_edge_error(struct length_times times, double runs);
#define LENGTH_MARKED_EDGE_ERROR  0.03
#define LENGTH_MARKED_FLUCTUATION 0.08 /* the p99 of a queue is then about 3% too low */

/* ---- For run.c ---- */

struct world;

int64_t length_first_window_ns(const struct run_spec *spec);
/* Judges the window that has just ended. Returns the length of the next window, or 0 if the run ends. */
int64_t length_next_window_ns(struct world *world, const struct run_samples *slices);
/* Whether the window must end at once, because it takes far more work than expected. */
bool length_is_overdue(const struct world *world);

#endif
