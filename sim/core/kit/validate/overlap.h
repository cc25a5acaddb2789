/* overlap.h - compares the writes of one transaction with the scans of another. A scan covers every key of its range,
 * whatever its condition or limit. */
#ifndef CCSIM_CORE_KIT_VALIDATE_OVERLAP_H
#define CCSIM_CORE_KIT_VALIDATE_OVERLAP_H

#include "sim/core/kit/txn/txn.h"

/* The first row with a key in first .. last that the transaction has written, or NULL. */
static inline const struct row *overlap_write(const struct txn *txn, const struct table *table, int64_t first,
                                              int64_t last) {
    for (size_t i = 0; i < txn->writes.count; i++) {
        const struct row *row = txn_written_row(txn, i);
        if (row->table == table && row->key >= first && row->key <= last) {
            return row;
        }
    }
    return NULL;
}

/* Whether a scan of the transaction covers the row. */
static inline bool overlap_scanned(const struct txn *txn, const struct row *row) {
    for (size_t i = 0; i < txn->scans.count; i++) {
        const struct scan *scan = &txn->scans.items[i];
        if (scan->table == row->table && row->key >= scan->first && row->key <= scan->last) {
            return true;
        }
    }
    return false;
}

#endif
