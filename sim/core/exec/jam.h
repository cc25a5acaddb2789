/* jam.h - whether one rare deadlock can jam a load.
 *
 * New transactions pile up behind a deadlock until a timer ends it, and can form further deadlocks. Such a *jam* may never
 * end, so it matters however rare it is. A run's waits raise the suspicion (measure/wait_order.h). A run of automatic length
 * then goes on. If the run ends without a deadlock, a rush of transactions tests the suspicion. */
#ifndef CCSIM_CORE_EXEC_JAM_H
#define CCSIM_CORE_EXEC_JAM_H

#include "sim/core/exec/run.h"

struct world;

/* Whether the run looks for a jam. A sized run does not, because a plan tests its answer with a stall. */
bool jam_is_watched(const struct run_spec *spec);
/* The mean time between two deadlocks, or 0 if the waits show no risk of a jam. */
double jam_gap_ns(const struct world *world);
/* Whether arrivals pile up after a deadlock. */
bool jam_has_begun(const struct world *world);
/* Call at the end of the run. */
struct run_jam_suspicion jam_suspect(const struct world *world);
/* Whether the run may have missed a jam. It may call `simulate` for a rush. */
bool jam_may_be_missed(const struct run_spec *spec, struct run_jam_suspicion suspicion,
                       void (*simulate)(const struct run_spec *spec, struct run_result *result));

#endif
