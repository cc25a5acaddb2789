/* lock_insert.c - finds the gap locks that cover the key of an insert.
 *
 * A gap lock stays on its record when the row is deleted. Later scans pass over that record and lock the gap before the
 * next row. So the locks on one gap can lie on several records, and an insert checks them all (lock.h, invariant 5). */
#include "sim/core/kit/lock/lock.h"

/* The transaction's entry for the first record above `key` that has a row or a gap lock. */
static struct row *next_bound(struct cc *cc, struct txn *txn, struct table *table, int64_t key) {
    int64_t found = INT64_MAX;
    if (key < INT64_MAX) {
        txn_next_record(txn, cc->store, table, key + 1, lock_bounds_gap, &found);
    }
    if (found == INT64_MAX) {
        return txn_row_of_end(txn, table);
    }
    return txn_row(txn, cc->store, table, found);
}

/* The gap lock that an earlier statement took, or `a` in a tie. Either may be NULL. */
static const struct lock *earlier_gap_lock(const struct lock *a, const struct lock *b) {
    if (a == NULL) {
        return b;
    }
    if (b != NULL && b->since[MODE_S] < a->since[MODE_S]) {
        return b;
    }
    return a;
}

struct lock_insert lock_insert_check(struct cc *cc, struct txn *txn, struct table *table, int64_t key) {
    struct lock_insert insert = {0};
    for (;;) {
        struct row *bound = next_bound(cc, txn, table, key);
        if (!lock_gap_is_free(txn, bound)) {
            return (struct lock_insert){.blocked_at = bound};
        }

        insert.own = earlier_gap_lock(insert.own, bound->gap);

        key = bound->key;
        if (key == INT64_MAX || store_bounds_gap(table, key, bound->record, cc->store->bounds_gap)) {
            return insert;
        }
    }
}

void lock_insert_split(struct cc *cc, struct txn *txn, struct row *row, struct lock_insert insert) {
    if (insert.own == NULL) {
        return;
    }

    /* Both halves date from the same statement, so a rollback keeps both or releases both. */
    lock_gap(cc, txn, row);
    if (insert.own->since[MODE_S] < row->gap->since[MODE_S]) {
        row->gap->since[MODE_S] = insert.own->since[MODE_S];
    }
}
