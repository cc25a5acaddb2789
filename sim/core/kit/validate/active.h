/* active.h - the running transactions, for optimistic algorithms that validate a writer against them.
 *
 *   active_begin -> active -> active_withdraw -> active_seal -> active_commit
 * active_abort may come at any time before active_seal. A sealed transaction is the installer of the rows that it wrote.
 *
 * Each record counts the active transactions that have accessed it, and the active scanners are counted as well. If
 * these counts are zero, a validation need not visit the active transactions.
 *
 * Invariants
 *  1. A record has at most one installer.
 *  2. All waits are for sealed transactions, which never wait, so there is no deadlock. */
#ifndef CCSIM_CORE_KIT_VALIDATE_ACTIVE_H
#define CCSIM_CORE_KIT_VALIDATE_ACTIVE_H

#include "sim/core/kit/txn/instance.h"
#include "sim/core/kit/txn/roster.h"

/* A bit of row->note: the record's `dependents` includes this attempt. */
enum { ACTIVE_COUNTED = 128 };

/* The algorithm's state must begin with this struct. */
struct active_state {
    struct roster live;                /* in order of begin */
    uint32_t active, scanners, sealed; /* numbers of live transactions; `scanners` counts only active ones */
};

/* The transaction's tail must begin with this struct. */
struct active_txn {
    struct roster_link link;
    struct txn *awaited; /* the sealed transaction that this one waits for, or NULL */
    bool scans;          /* counted in active_state.scanners */
    bool withdrawn;      /* no longer counted as active */
};

/* The record's tail must begin with this struct. */
struct active_head {
    struct txn *installer;
    uint32_t dependents; /* active transactions that have accessed the record */
};

static inline struct active_txn *active_tail(const struct txn *txn) { return txn->tail; }
static inline struct active_head *active_head(struct record *record) { return record_tail(record); }

static inline void active_count_row(struct row *row) {
    if ((row->note & ACTIVE_COUNTED) == 0) {
        row->note |= ACTIVE_COUNTED;
        active_head(row->record)->dependents++;
    }
}

/* Counts the transaction as a scanner if it has begun a scan. */
static inline void active_count_scanner(struct active_state *state, struct txn *txn) {
    if (txn->scans.count > 0 && !active_tail(txn)->scans) {
        active_tail(txn)->scans = true;
        state->scanners++;
    }
}

/* Returns CC_OK if `installer` is NULL. Otherwise waits for its commit, fails or skips according to `patience`. */
static inline enum cc_status active_await(struct txn *txn, struct txn *installer, enum patience patience) {
    active_tail(txn)->awaited = NULL;
    if (installer == NULL) {
        return CC_OK;
    }
    if (patience == NOWAIT) {
        return txn_fail(txn, REASON_NOWAIT);
    }
    if (patience == SKIP_LOCKED) {
        return CC_SKIP;
    }

    active_tail(txn)->awaited = installer;
    return CC_WAIT;
}

/* Waits while a validated transaction has yet to install its write of a row that `txn` wrote too. */
enum cc_status active_await_writers(struct txn *txn);

/* Stops counting the transaction as active. A second call does nothing. */
void active_withdraw(struct active_state *state, struct txn *txn);

/* Returns a bit filter, in the format of txn->row_filter, of the rows that `txn` wrote and that an active transaction
 * has accessed. Withdraw `txn` first. */
uint64_t active_contested(const struct txn *txn);

void active_seal(struct active_state *state, struct txn *txn);

/* For cc_ops. active_commit publishes the private writes and wakes the waiters. */
enum cc_status active_begin(struct cc *cc, struct txn *txn);
void active_commit(struct cc *cc, struct txn *txn);
void active_abort(struct cc *cc, struct txn *txn);
void active_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count);

#endif
