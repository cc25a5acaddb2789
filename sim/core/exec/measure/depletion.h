/* depletion.h - tells whether a run has used up the stock or the jobs of its tables.
 *
 * The sign is a transaction type that used to change rows, and now only rolls back or commits without a change. */
#ifndef CCSIM_CORE_EXEC_MEASURE_DEPLETION_H
#define CCSIM_CORE_EXEC_MEASURE_DEPLETION_H

#include <stdint.h>

#include "workloads/runtime.h"

/* The commits and rollbacks of one transaction type, from the start of the run. */
struct depletion {
    uint64_t ends;
    uint64_t changes;        /* the commits that changed a row */
    uint64_t ends_at_change; /* `ends` at the last such commit */
    uint64_t misses;         /* the ends since then that found no work. A chosen rollback or an idle poll is no miss */
};

static inline void depletion_count(struct depletion *depletion, bool has_changed_row, enum txn_effect effect) {
    depletion->ends++;
    if (has_changed_row) {
        depletion->changes++;
        depletion->ends_at_change = depletion->ends;
        depletion->misses = 0;
    } else if (effect == EFFECT_SKIPPED || effect == EFFECT_EMPTY || effect == EFFECT_ERROR) {
        depletion->misses++;
    }
}

/* Adds the counts of other clients in the same run. */
static inline void depletion_add(struct depletion *sum, const struct depletion *part) {
    sum->ends += part->ends;
    sum->changes += part->changes;
    sum->ends_at_change += part->ends_at_change;
    sum->misses += part->misses;
}

/* Whether so many ends without a change cannot be chance. */
static inline bool depletion_is_long_gap(const struct depletion *depletion, uint64_t ends) {
    const double missing_changes_min = 30;
    if (depletion->changes == 0) {
        return false;
    }
    double usual_share = (double)depletion->changes / (double)depletion->ends_at_change;
    return usual_share * (double)ends >= missing_changes_min;
}

static inline bool depletion_is_evident(const struct depletion *depletion) {
    return depletion_is_long_gap(depletion, depletion->ends - depletion->ends_at_change);
}

static inline bool depletion_is_unintended(const struct depletion *depletion) {
    return depletion_is_long_gap(depletion, depletion->misses);
}

#endif
