#include "sim/core/kit/version/timestamped.h"

#include "sim/core/kit/version/snapshot.h"
#include "sim/core/store/version_index.h"

enum { FEW_HOPS = 128 }; /* a bisection costs about as much as this many hops */

static uint64_t horizon(const struct cc *cc, const struct timestamped *history) {
    return cc->store->stamp - (history->commits.count - history->first);
}

/* The horizon never falls, so the list of open snapshots stays sorted. */
void timestamped_open(struct cc *cc, const struct timestamped *history, struct txn *txn) {
    if (txn->snapshot.stamp == 0) {
        snapshot_open(cc, txn);
        txn->snapshot.stamp = horizon(cc, history);
    }
}

static void raise_horizon(struct timestamped *history, int64_t floor_ts) {
    int64_t *commits = history->commits.items;
    while (history->first < history->commits.count && commits[history->first] <= floor_ts) {
        history->first++;
    }

    size_t left = history->commits.count - history->first;
    if (history->first > left) {
        for (size_t i = 0; i < left; i++) {
            commits[i] = commits[history->first + i];
        }
        history->commits.count = left;
        history->first = 0;
    }
}

void timestamped_close(struct cc *cc, struct timestamped *history, struct txn *txn, int64_t floor_ts) {
    snapshot_drop(cc, txn);
    raise_horizon(history, floor_ts);
    store_purge(cc->store, cc->snapshot_first != NULL ? cc->snapshot_first->snapshot.stamp : horizon(cc, history));
}

void timestamped_publish(struct cc *cc, struct timestamped *history, struct txn *txn, int64_t ts, bool private_writes) {
    if (txn->writes.count == 0) {
        return;
    }

    for (size_t i = 0; i < txn->writes.count; i++) {
        timestamped_set(txn->writes.items[i].version, ts);
    }
    txn_publish(txn, cc->store, private_writes);
    vector_push(&history->commits, ts);
}

void timestamped_stop(struct timestamped *history) { vector_free(&history->commits); }

/* Walks down to the version that is visible at `ts`. Stops early at the oldest version, or after `passed_max` versions
 * in all. */
ALWAYS_INLINE struct sighting descend(struct sighting at, int64_t ts, uint32_t passed_max) {
    while (at.passed < passed_max && !timestamped_is_visible(at.version, ts) && at.version->older != NULL) {
        at = (struct sighting){.version = at.version->older, .above = at.version, .passed = at.passed + 1};
    }
    return at;
}

/* Finds the version that is visible at `ts`, but goes back no further than to the stamp of the latest purge. The store
 * can search only by stamp. Stamps and timestamps have the same order along a chain, so this bisects the stamps. */
static struct sighting bisect(struct store *store, const struct row *row, struct version *newest, int64_t ts) {
    uint64_t low = store->purged;
    uint64_t high = store->stamp;
    while (low < high) {
        uint64_t middle = high - (high - low) / 2;
        struct sighting at = version_index_find(store, row->table, row->key, newest, middle);
        if (timestamped_is_visible(at.version, ts)) {
            low = middle;
        } else {
            high = middle - 1;
        }
    }
    return version_index_find(store, row->table, row->key, newest, low);
}

struct version *timestamped_search(struct cc *cc, struct txn *txn, const struct row *row, struct version *newest,
                                   int64_t ts) {
    const uint32_t no_limit = UINT32_MAX;
    const struct sighting top = {.version = newest};

    /* A store that is out of order has no index of versions. */
    struct sighting at = descend(top, ts, FEW_HOPS);
    if (at.passed == FEW_HOPS && !cc->store->is_out_of_order) {
        at = bisect(cc->store, row, newest, ts);
    }
    at = descend(at, ts, no_limit);
    CHECK_SLOW(at.passed == descend(top, ts, no_limit).passed);

    if (!timestamped_is_visible(at.version, ts)) {
        CHECK(txn->family != NULL && txn->family->coordinator == NULL);
    }
    txn->work.hops += at.passed;
    return at.version;
}
