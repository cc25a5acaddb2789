/* pilot.h - finds the warm-up of a point for `warmup = auto`.
 *
 * A pilot is PILOT_RUNS runs without a warm-up, with replication numbers that no experiment uses. Each run is
 * sampled in PILOT_INTERVALS intervals, and the runs are averaged to reduce noise (Welch's method). MSER-5
 * (statistics.h) finds when the throughput and the number of transactions in the system become steady. The later
 * time is the warm-up of all replications.
 *
 * The first pilot lasts as long as the measurement, because a shorter one might see only the initial rise. If the
 * warm-up ends in its second half, the length is doubled. After PILOT_LENGTHS tries, half of the last length is used
 * and a warning is printed. This happens in overloaded systems.
 *
 * Limit: MSER only makes the bias small compared with the noise of one pilot. In a system that fluctuates slowly,
 * such as a queue at 90% load, the mean of many short runs can still be biased. Only a longer duration helps. */
#ifndef CCSIM_EXPERIMENTS_STATS_PILOT_H
#define CCSIM_EXPERIMENTS_STATS_PILOT_H

#include <stddef.h>
#include <stdint.h>

#include "sim/core/base/text/text.h"
#include "sim/core/exec/run.h"

enum { PILOT_INTERVALS = 1000, PILOT_BATCH = 5, PILOT_RUNS = 3, PILOT_LENGTHS = 3 };

struct pilot {
    int64_t warmup_ns, length_ns; /* length_ns is the duration of the longest pilot that ran */
    bool settled;
};

/* Runs the pilot of a point. The replication and the warm-up of `spec` are ignored. */
void pilot_run(const struct run_spec *spec, struct pilot *pilot);

/* Returns the warm-up of `spec`. Runs a pilot if it is OPTION_AUTO. */
int64_t pilot_warmup_ns(const struct run_spec *spec);

/* Convert a pilot to and from its text in a journal. pilot_read returns false for invalid text. */
void pilot_add(const struct pilot *pilot, struct text *out);
bool pilot_read(const char *bytes, size_t length, struct pilot *pilot);

#endif
