/* depletion.h - tells whether a run has used up the stock or the jobs of its tables.
 *
 * The sign is a transaction type that used to change rows, and now only rolls back or commits without a change. */
#ifndef CCSIM_CORE_EXEC_MEASURE_DEPLETION_H
#define CCSIM_CORE_EXEC_MEASURE_DEPLETION_H

#include <stdbool.h>
#include <stdint.h>

/* The commits and rollbacks of one transaction type, from the start of the run. */
struct depletion {
    uint64_t ends;
    uint64_t changes;        /* the commits that changed a row */
    uint64_t ends_at_change; /* `ends` at the last such commit */
};

static inline void depletion_count(struct depletion *depletion, bool has_changed_row) {
    depletion->ends++;
    if (has_changed_row) {
        depletion->changes++;
        depletion->ends_at_change = depletion->ends;
    }
}

static inline bool depletion_is_evident(const struct depletion *depletion) {
    const double missing_changes_min = 30;
    if (depletion->changes == 0) {
        return false;
    }
    double usual_share = (double)depletion->changes / (double)depletion->ends_at_change;
    return usual_share * (double)(depletion->ends - depletion->ends_at_change) >= missing_changes_min;
}

#endif
