/* load_change.h - when and how the load of a run changes: by a stall, by steps of the rate, or as a burst. */
#ifndef CCSIM_EXPERIMENTS_STATS_LOAD_CHANGE_H
#define CCSIM_EXPERIMENTS_STATS_LOAD_CHANGE_H

#include "sim/core/base/text/text.h"
#include "sim/core/exec/spec/run_spec.h"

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

/* Whether the measured time includes the whole change. If not, adds the reason and the remedy, without a full stop. */
bool load_change_is_covered(const struct run_spec *spec, struct text *reason);

#endif
