/* load_change.h - when and how the load of a run changes: by a stall, by steps of the rate, or as a burst. */
#ifndef CCSIM_EXPERIMENTS_STATS_LOAD_CHANGE_H
#define CCSIM_EXPERIMENTS_STATS_LOAD_CHANGE_H

#include "sim/core/base/text/text.h"
#include "sim/core/exec/spec/run_spec.h"
#include "sim/experiments/stats/metrics.h"

enum load_change_kind {
    LOAD_CONSTANT,
    LOAD_STALL,
    LOAD_SPIKE, /* the rate rises, and returns to its first value */
    LOAD_STEPS, /* any other steps, or steps with a stall */
    LOAD_BURST
};

struct load_change {
    enum load_change_kind kind;
    const char *noun;         /* such as "stall" */
    int64_t start_ns, end_ns; /* the first and the last change, from the start of the warm-up */
    bool has_new_rate;        /* the last rate differs from the first */
};

struct load_change load_change_of(const struct system_settings *system);

/* Returns the name of the one-off (workloads/optional.h) that starts last, and sets its start. NULL: there is none. */
const char *load_change_last_one_off(const struct run_spec *spec, int64_t *start_ns);
/* Whether the type with this name is a one-off. `spec` may be NULL. */
bool load_change_is_one_off(const struct run_spec *spec, const char *type);

/* A run that shows a change starts empty, unless it has a lead-in. Returns the number of transactions that then enter the
 * system without queueing for a connection or a lock (Little's law). They are no backlog. Returns 0 for other runs. */
double load_change_in_progress(const struct run_spec *spec, double per_second, metric_reader *read, const void *row);

/* The last rate of a change lasts for ever, but the run may end before a small excess shows in the backlog. Returns true
 * if that rate needs more connections or CPUs than there are, by Little's law. */
bool load_change_exceeds_capacity(const struct run_spec *spec, metric_reader *read, const void *row);

/* Returns the lead-in in seconds that gives the system `fill_s` before its load changes, or 0 if it has that time already. */
double load_change_needed_lead_in(const struct run_spec *spec, double fill_s);

/* Whether the measured time includes the whole change. If not, adds the reason and the remedy, without a full stop. */
bool load_change_is_covered(const struct run_spec *spec, struct text *reason);

#endif
