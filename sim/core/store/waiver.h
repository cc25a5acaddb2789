/* waiver.h - the rules by which a real database breaks its own isolation level.
 *
 * After a model has followed such a rule, its promise is *waived*: anomalies are still counted, but they are no error of
 * the model. The output names the rule instead. */
#ifndef CCSIM_CORE_STORE_WAIVER_H
#define CCSIM_CORE_STORE_WAIVER_H

#include "sim/core/base/text/text.h"

enum waiver {
    WAIVER_ROLLBACK_TO = 1,
    WAIVER_UPSERT = 2,
    WAIVER_SKIPPED_GAP = 4,
    WAIVER_INDEX_ENTRY = 8,
    WAIVER_REINSERT = 16,
    WAIVER_DUPLICATE = 32,
    WAIVER_MOVED_ENTRY = 64
};

/* Adds a sentence, without a full stop, that names each rule in the bit set. */
void waivers_describe(unsigned waivers, struct text *out);

#endif
