/* granule.h - locks on granules: pages, tables and the database.
 *
 * A granule is a record in a private table. It uses the ordinary lock table and has an entry in txn->rows. Before a
 * transaction locks a row or a granule, it takes intention locks on all enclosing granules, from the database down:
 * IS for S, and IX for U and X. A coarse lock therefore conflicts with the intentions of the finer locks, and
 * protects everything inside its granule.
 *
 * A page is a range of rows_per_page keys, whether these rows exist or not. So a page lock also prevents inserts
 * into that range.
 *
 * Invariants
 *  1. The holder of a row or page lock holds at least the matching intention on all enclosing granules. The holder
 *     of a gap lock holds at least IS on the table.
 *  2. A transaction's lock on a granule is older than its locks inside the granule. Releasing the newest lock first
 *     therefore works bottom-up.
 *
 * row->mark is 1 + the index of the enclosing granule in txn->rows, or 0 if it is not known yet. row->note holds the
 * enum granule and temporary flags.
 * Gray, Lorie, Putzolu, Traiger, "Granularity of locks and degrees of consistency in a shared data base" (1976). */
#ifndef CCSIM_CORE_KIT_LOCKING_GRANULE_H
#define CCSIM_CORE_KIT_LOCKING_GRANULE_H

#include "sim/core/kit/locking/locking.h"

enum granule { GRANULE_ROW, GRANULE_PAGE, GRANULE_TABLE, GRANULE_DATABASE, GRANULE_COUNT };

struct granules {
    struct table database, tables;
    /* For each table: the private table of its pages, or NULL until the first use. */
    struct table *pages[STORE_TABLES_MAX];
};

void granules_start(struct cc *cc, struct granules *granules);
void granules_stop(const struct cc *cc, struct granules *granules);

/* These functions return an index in txn->rows: that of the table's granule, or that of the granule directly above
 * entry `number`. */
uint32_t granule_of_table(struct cc *cc, struct granules *granules, struct txn *txn, const struct table *table);
uint32_t granule_meet_above(struct cc *cc, struct granules *granules, struct txn *txn, uint32_t number);
static inline uint32_t granule_above(struct cc *cc, struct granules *granules, struct txn *txn, uint32_t number) {
    uint64_t known = txn->rows.items[number].mark;
    if (known != 0) {
        return (uint32_t)known - 1;
    }
    return granule_meet_above(cc, granules, txn, number);
}
int64_t granule_page(const struct cc *cc, int64_t key);

/* For display: the record of the granule at `level` that contains the key. May be NULL if the granule is not in use. */
const struct record *granule_record(struct cc *cc, struct granules *granules, const struct table *table, int64_t key,
                                    enum granule level, int64_t *page);

enum { GRANULE_LEVEL_MASK = 3 }; /* the bits of row->note that hold the enum granule */
static inline enum granule granule_level(const struct row *row) {
    return (enum granule)(row->note & GRANULE_LEVEL_MASK);
}

/* Whether the transaction's lock on this row or granule covers `mode`. */
static inline bool granule_grants(const struct row *row, enum lock_mode mode) {
    return row->lock != NULL && lock_covers((enum lock_mode)row->lock->mode, mode);
}

/* Locks the granule at level `goal` that contains entry `number` of txn->rows, with intention locks above it. Stops
 * early if a coarser lock already covers `mode`. An entry that is coarser than `goal` gets only an intention lock.
 * May return CC_WAIT at any level: repeat the call after the wake-up. */
enum cc_status granule_lock(struct cc *cc, struct granules *granules, struct txn *txn, uint32_t number,
                            enum granule goal, enum lock_mode mode, enum patience patience);

/* Replaces all locks of `txn` in a table by one lock on the table's granule `number`. False: this lock cannot be
 * granted at once. */
bool granule_escalate(struct cc *cc, struct txn *txn, uint32_t number);

/* Releases what the statements from `mark` on have locked, except the locks that protect their reads (cc.h, law 7). */
void granules_rollback(struct cc *cc, struct granules *granules, struct txn *txn, uint32_t mark);
/* After granules_rollback for a failed statement: releases the locks that only this statement needed. */
void granules_forget(struct cc *cc, struct granules *granules, struct txn *txn, uint32_t statement);

#endif
