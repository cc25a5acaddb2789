#include "sim/core/kit/version/timestamped.h"

#include "sim/core/kit/version/snapshot.h"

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
