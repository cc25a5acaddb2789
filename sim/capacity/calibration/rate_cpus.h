/* rate_cpus.h - counts a server's CPUs with the probe that only computes.
 *
 * By the utilization law, the number of busy CPUs is the throughput times the CPU time of one statement. Each point is
 * the median of at least RATE_CPUS_ROUNDS rounds, so one disturbed round does not change the count. */
#ifndef CCSIM_CAPACITY_CALIBRATION_RATE_CPUS_H
#define CCSIM_CAPACITY_CALIBRATION_RATE_CPUS_H

#include "sim/capacity/calibration/rate_curve.h"

enum { RATE_CPUS_ROUNDS = 3, RATE_CPUS_MAX = 4096 };

enum rate_cpus_origin {
    RATE_CPUS_STATED,
    RATE_CPUS_COUNTED,
    RATE_CPUS_AT_LEAST /* the probe's clients were too few to keep all CPUs busy */
};

struct rate_cpus {
    int64_t count;
    enum rate_cpus_origin origin;
};

struct rate_cpus rate_cpus_count(const struct rate_curve *probes);
/* Adds such words as `at least 30 CPUs`. */
void rate_cpus_describe(struct rate_cpus cpus, struct text *out);

#endif
