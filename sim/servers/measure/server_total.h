/* server_total.h - adds up the drivers' reports to the result of a run, with its series and its batches.
 *
 * An interval ends wherever the series or the batches need a sample, and at the end of the run. The result has only
 * what a client can count. All else is not-a-number, or has no samples, so its cell stays empty. */
#ifndef CCSIM_SERVERS_MEASURE_SERVER_TOTAL_H
#define CCSIM_SERVERS_MEASURE_SERVER_TOTAL_H

#include "sim/core/exec/arrivals.h"
#include "sim/servers/measure/server_drivers.h"

/* A driver sees an arrival only when a connection is free. So the backlog comes from a copy of the drivers' stream of
 * arrivals. Its area up to the time T is the sum of T - t over the arrivals, minus that sum over the departures. */
struct server_backlog {
    struct arrivals arrivals;
    int64_t next_ns;
    uint64_t measured_arrivals;
    double count, time_sum_ns; /* of the arrivals, minus those of the departures */
};

struct server_total {
    const struct run_spec *spec;
    struct run_result *result;
    struct histogram recent; /* the response times since the last sample of the series */
    struct server_backlog backlog;
    double late_ns;
    double driver_cpu_share; /* of the busiest driver */
};

/* Returns the end of the interval that begins at `start_ns`. Both times count from the end of the warm-up. */
int64_t server_total_interval_end_ns(const struct run_spec *spec, int64_t start_ns);

void server_total_add(struct server_total *total, const struct server_report *report);
/* Call it when all drivers have reported an interval, with the first driver's head. The result is then valid up to the
 * end of that interval. Returns whether the series has a new sample. */
bool server_total_close_interval(struct server_total *total, const struct server_report_head *head);
/* Adds a line for each reason to doubt the finished run. */
void server_total_add_warnings(const struct server_total *total, struct text *warnings);
void server_total_free(struct server_total *total);

#endif
