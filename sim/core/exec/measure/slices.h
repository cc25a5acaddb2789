/* slices.h - estimates the random error of one run from equal slices of its measured window (batch means).
 *
 * Each error is a standard error, as a share of the mean. */
#ifndef CCSIM_CORE_EXEC_MEASURE_SLICES_H
#define CCSIM_CORE_EXEC_MEASURE_SLICES_H

#include "sim/core/exec/run.h"

enum { SLICES_PER_WINDOW = 32 };

/* The error of the number of transactions that committed or rolled back. `slices` has a sample for the end of each slice. */
double slices_throughput_error(const struct run_samples *slices);

/* The error of the mean number of transactions in the system, or of the blocked ones, without the part that independent
 * transactions would have too. It is large if the window has seen only a few long queues or stalls. */
double slices_fluctuation(const struct run_samples *slices);

#endif
