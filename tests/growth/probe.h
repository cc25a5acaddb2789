/* probe.h - runs a world, certified, until the model has taken a given number of steps, and measures the run.
 *
 * A step is an event, a new transaction, a visited or validated row, or a skipped version whose cost is drawn at random.
 * The steps stand for the simulated time, so slow and fast worlds take equally long to test. The measurement starts at
 * the first transaction, so it leaves out the loading of the tables. */
#ifndef CCSIM_TESTS_GROWTH_PROBE_H
#define CCSIM_TESTS_GROWTH_PROBE_H

#include "sim/core/exec/spec/run_spec.h"

struct probe {
    bool complete; /* false: the run ended before it had taken the steps */
    uint64_t steps;
    uint64_t scanned, validated, hops; /* the steps that are rows of scans, validated rows, and skipped versions */
    double seconds;                    /* simulated */
    double active_mean;                /* admitted transactions */
    uint64_t rows_max;                 /* rows that exist or were visited, and their kept versions */
    uint64_t live_max;                 /* transactions in the system */
    uint64_t bytes; /* allocated at the end. Pools and vectors never shrink, so this is close to the peak */
};

/* If `forgets` is set, one reading transaction stays open, so that old versions and their bookkeeping pile up.
 * Under callgrind, each call also dumps the instructions of the run. */
struct probe probe_run(const struct run_spec *spec, uint64_t steps, bool forgets);

#endif
