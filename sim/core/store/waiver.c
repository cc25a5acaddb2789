#include "sim/core/store/waiver.h"

static const struct {
    enum waiver waiver;
    const char *words;
} rules[] = {
    {WAIVER_ROLLBACK_TO, "ROLLBACK TO releases locks if it undoes an insert or the transaction's first statement"},
    {WAIVER_UPSERT, "an upsert that finds a duplicate in a secondary index keeps no lock on its new key"},
    {WAIVER_SKIPPED_GAP, "SKIP LOCKED leaves the gap before a skipped row unlocked"},
    {WAIVER_INDEX_ENTRY, "a search that locks only an index entry does not compare it with the snapshot"},
    {WAIVER_REINSERT, "a transaction can insert a key that was deleted after its snapshot"},
    {WAIVER_DUPLICATE, "the test for a duplicate key is not isolated like a query"},
    {WAIVER_MOVED_ENTRY,
     "a search of a unique index misses a row that gets a lower primary key while the search waits"},
};

void waivers_describe(unsigned waivers, struct text *out) {
    const char *separator = "the isolation level does not hold here, as in the real database: ";
    for (size_t i = 0; i < sizeof rules / sizeof rules[0]; i++) {
        if ((waivers & rules[i].waiver) != 0) {
            text_add(out, "%s%s", separator, rules[i].words);
            separator = ", and ";
        }
    }
}
