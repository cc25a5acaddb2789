/* arrivals.h - the arrival times of an open system: Poisson, at the rate of the profile's current part.
 *
 * The types' own rates add to that rate. Each arrival then draws its source in proportion to the rates, which is the
 * same as an independent Poisson process for each source. */
#ifndef CCSIM_CORE_EXEC_ARRIVALS_H
#define CCSIM_CORE_EXEC_ARRIVALS_H

#include "sim/core/exec/spec/run_spec.h"

struct arrivals {
    const struct run_spec *spec;
    double own_per_second; /* the sum of the rates of the types that have their own rate (demand.h) */
    size_t only_type;      /* draw.only_type of the arrival that was drawn last */
    struct stream stream;
    uint64_t number; /* the caller counts the arrivals here */
    int period;
    int64_t period_end_ns;
    int64_t held_ns; /* the time by which system.stall delays the arrival that was drawn last */
};

void arrivals_open(struct arrivals *arrivals, const struct run_spec *spec);
/* Draws the time of the arrival that follows the one at `from_ns`. Returns INT64_MAX if there is none. */
int64_t arrivals_next_ns(struct arrivals *arrivals, int64_t from_ns);

#endif
