#include "sim/core/kit/version/snapshot.h"

#include "sim/core/kit/version/versions.h"
#include "sim/core/store/version_index.h"

void snapshot_open(struct cc *cc, struct txn *txn) {
    if (txn->snapshot.stamp != 0) {
        return;
    }

    txn->snapshot.stamp = cc->store->stamp;
    txn->snapshot.next = NULL;
    txn->snapshot.previous = cc->snapshot_last;
    if (cc->snapshot_last != NULL) {
        cc->snapshot_last->snapshot.next = txn;
    } else {
        cc->snapshot_first = txn;
    }
    cc->snapshot_last = txn;
}

void snapshot_drop(struct cc *cc, struct txn *txn) {
    if (txn->snapshot.stamp == 0) {
        return;
    }

    if (txn->snapshot.previous != NULL) {
        txn->snapshot.previous->snapshot.next = txn->snapshot.next;
    } else {
        cc->snapshot_first = txn->snapshot.next;
    }
    if (txn->snapshot.next != NULL) {
        txn->snapshot.next->snapshot.previous = txn->snapshot.previous;
    } else {
        cc->snapshot_last = txn->snapshot.previous;
    }
    txn->snapshot.stamp = 0;
}

void snapshot_close(struct cc *cc, struct txn *txn) {
    snapshot_drop(cc, txn);
    versions_settle(cc);
}

struct version *snapshot_version(struct cc *cc, struct txn *txn, struct row *row) {
    if (row->own != NULL) {
        return row->own;
    }
    struct version *newest = store_newest(cc->store, row->table, row->key, row->record);
    struct sighting seen = version_index_find(cc->store, row->table, row->key, newest, txn->snapshot.stamp);
    versions_walked(cc, txn, seen.passed);
    return seen.version;
}

enum cc_status snapshot_open_once(struct cc *cc, struct txn *txn, enum intent intent) {
    (void)intent;
    snapshot_open(cc, txn);
    return CC_OK;
}
