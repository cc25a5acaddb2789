/* watching.h - decides when a run reads the watches of its workload (runtime.readings), and records their values.
 *
 * A reading is no event, so it changes no other result. Each slice of the window (slices.h) gets one value. A backlog
 * is read up to 32 times in a slice, because Little's law may need its exact mean.
 *
 * A reading can scan a large table. So the watches may take only a quarter as much work as the run itself, and are read less
 * often if they would take more, unless run_spec.needs_watches is set. */
#ifndef CCSIM_CORE_EXEC_MEASURE_WATCHING_H
#define CCSIM_CORE_EXEC_MEASURE_WATCHING_H

#include <stdint.h>

struct world;
struct watching;

/* Returns NULL if the workload has no watch. The other functions need a result that is not NULL. */
struct watching *watching_new(struct world *world);
/* Begins a window, after tally_start. */
void watching_start(struct watching *watching, int64_t length_ns);
/* The time of the next call of watching_read, or INT64_MAX. */
int64_t watching_due_ns(const struct watching *watching);
void watching_read(struct watching *watching);
/* Completes the values of the last window, and frees the struct. */
void watching_finish(struct watching *watching);

#endif
