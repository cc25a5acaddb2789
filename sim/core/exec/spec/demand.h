/* demand.h - the whole load of a run: that of [system], and that of the types with their own clients or rate.
 *
 * The keys are `clients.TYPE = 4` and `rates.TYPE = 1000/s`. The other types share system.terminals or
 * system.arrival_rate. If there is no other type, both of these are unset. So a run can have clients and arrivals at
 * once, and system.terminals alone does not tell whether it is open. */
#ifndef CCSIM_CORE_EXEC_SPEC_DEMAND_H
#define CCSIM_CORE_EXEC_SPEC_DEMAND_H

#include "sim/core/exec/spec/run_spec.h"

struct demand {
    int64_t clients;       /* system.terminals and the types' own clients */
    double own_per_second; /* the types' own rates, without system.arrival_rate */
    bool is_open;          /* some transactions arrive at a rate, so a backlog can grow */
    bool has_own;          /* some type has its own load */
};

struct demand demand_of(const struct run_spec *spec);
/* The arrivals per second of all types together, at the highest step of the rate. */
double demand_peak_rate(const struct run_spec *spec);
/* The arrivals per second of all types together, at the last step of the rate. */
double demand_last_rate(const struct run_spec *spec);
/* The part of the shared load that a type gets by its weight. It is 0 for a type with its own load. */
double demand_share(const struct run_spec *spec, size_t type);
/* These two return draw.only_type. The types' own clients are numbered after system.terminals. `position` is uniform
 * from 0 to the whole arrival rate. */
size_t demand_type_of_client(const struct run_spec *spec, int64_t terminal);
size_t demand_type_of_arrival(const struct run_spec *spec, double position);

#endif
