/* live_total.h - adds up the drivers' reports to the result of a run, with its series and its batches.
 *
 * An interval ends wherever the series or the batches need a sample, and at the end of the run. The result has only
 * what a client can count. All else is not-a-number, or has no samples, so its cell stays empty. */
#ifndef CCSIM_SERVERS_MEASURE_LIVE_TOTAL_H
#define CCSIM_SERVERS_MEASURE_LIVE_TOTAL_H

#include "sim/servers/measure/live_drivers.h"

struct live_total {
    const struct run_spec *spec;
    struct run_result *result;
    struct histogram recent; /* the response times since the last sample of the series */
    double late_ns;
    double driver_cpu_share; /* of the busiest driver */
};

/* Returns the end of the interval that begins at `start_ns`. Both times count from the end of the warm-up. */
int64_t live_total_interval_end_ns(const struct run_spec *spec, int64_t start_ns);

void live_total_add(struct live_total *total, const struct live_report *report);
/* Call it when all drivers have reported an interval, with the first driver's head. The result is then valid up to the
 * end of that interval. Returns whether the series has a new sample. */
bool live_total_close_interval(struct live_total *total, const struct live_report_head *head);
/* Adds a line for each reason to doubt the finished run. */
void live_total_add_warnings(const struct live_total *total, struct text *warnings);
void live_total_free(struct live_total *total);

#endif
