/* timestamped.h - versions with timestamps, and reads as of a timestamp.
 *
 * A timestamp is a signed number of nanoseconds. It is negative if a clock is behind at the start of a run. The tail of
 * each version begins with its timestamp. The store's stamps remain the order of installing, which may differ.
 *
 * The store purges by stamps. The algorithm therefore names a floor: no snapshot that is opened from then on reads as of
 * a timestamp below it. The horizon is the last stamp up to which every commit has a timestamp at or below a floor. An
 * open snapshot keeps the versions from the horizon at its opening on.
 *
 * Invariant: along a chain, newer committed versions have larger timestamps. The algorithm ensures this. */
#ifndef CCSIM_CORE_KIT_VERSION_TIMESTAMPED_H
#define CCSIM_CORE_KIT_VERSION_TIMESTAMPED_H

#include "sim/core/base/assertion.h"
#include "sim/core/kit/txn/family.h"

#define TIMESTAMPED_INITIAL INT64_MIN /* the timestamp of initial data, and of a new version */

enum { TIMESTAMPED_VERSION_SIZE = sizeof(uint64_t) }; /* the least cc_ops.version_size */

/* Part of cc->state. It starts zeroed. */
struct timestamped {
    VECTOR(int64_t) commits; /* from `first` on: the timestamp of each commit after the horizon, in order of stamps */
    size_t first;
};

/* The sign bit is stored inverted, so that a zeroed tail means TIMESTAMPED_INITIAL. */
static inline int64_t timestamped_of(const struct version *version) {
    return *(const int64_t *)(const void *)(version + 1) ^ INT64_MIN;
}
static inline void timestamped_set(struct version *version, int64_t ts) {
    *(int64_t *)version_tail(version) = ts ^ INT64_MIN;
}

/* Opens a snapshot, unless the transaction has one. It covers all timestamps from the highest floor so far on. The
 * snapshot of a coordinator also covers its branches. */
void timestamped_open(struct cc *cc, const struct timestamped *history, struct txn *txn);

/* Closes the transaction's snapshot, if it has one, and purges. Call it at every commit and abort. */
void timestamped_close(struct cc *cc, struct timestamped *history, struct txn *txn, int64_t floor_ts);

/* Like txn_publish, and gives the versions the timestamp `ts`. The algorithm must publish all writes this way. */
void timestamped_publish(struct cc *cc, struct timestamped *history, struct txn *txn, int64_t ts, bool private_writes);

void timestamped_stop(struct timestamped *history);

static inline bool timestamped_is_visible(const struct version *version, int64_t ts) {
    return version->stamp != 0 && timestamped_of(version) <= ts;
}

/* timestamped_version for a row whose newest version is not visible. */
struct version *timestamped_search(struct cc *cc, struct txn *txn, const struct row *row, struct version *newest,
                                   int64_t ts);

/* Returns the transaction's own version, or else the newest committed version at or below `ts`. Counts the skipped
 * versions as work. A branch of an aborted attempt may have lost its snapshot, and then gets the oldest version. */
static inline struct version *timestamped_version(struct cc *cc, struct txn *txn, const struct row *row, int64_t ts) {
    if (row->own != NULL) {
        return row->own;
    }

    struct version *version = store_newest(cc->store, row->table, row->key, row->record);
    if (timestamped_is_visible(version, ts)) {
        return version;
    }
    return timestamped_search(cc, txn, row, version, ts);
}

#endif
