/* wait-depth - rigorous two-phase locking in which no transaction waits for a lock holder that waits itself.
 *
 * The length of a transaction is its number of locks, a measure of the work that an abort would waste. A sealed
 * transaction counts as longest and is never aborted. A request can create a chain of two waits in two ways:
 *  - Other transactions wait for the requester. The requester aborts, unless it is at least as long as all its
 *    waiters and blockers, including the requests ahead of it. In that case its blockers abort.
 *  - A holder of the requested lock waits. The holder aborts, unless it is at least as long as the requester and all
 *    holders that it waits for. In that case the requester aborts.
 * With priority = running, lengths are ignored, and the transaction in the middle of the chain always aborts.
 *
 * Invariant: no transaction waits for a holder that waits and is not doomed, so there is no deadlock. A transaction
 * without waiters may queue behind other requests, because these wait for running holders.
 * Paper: Franaszek, Robinson, Thomasian, "Concurrency control for high contention environments" (1992), WDL(1).
 * Differs from the paper: length is counted in locks. An insert waits for the holders of its gap. With several
 * sites, a transaction aborts if it would wait at two sites at once, because one grant would then break the invariant. */
#include "sim/core/cc/cc.h"
#include "sim/core/kit/locking/locking.h"
#include "sim/core/kit/txn/cause.h"

enum priority { PRIORITY_LENGTH, PRIORITY_RUNNING };
struct depth_options {
    int priority;
    int phantoms;
};

static const char *const priority_choices[] = {OPTION_LABEL("length", "priority by locks held"),
                                               OPTION_LABEL("running", "priority for running transactions"), NULL};
static const struct option options[] = {
    {.name = "priority",
     .type = OPTION_CHOICE,
     .offset = offsetof(struct depth_options, priority),
     .fallback = "length",
     .choices = priority_choices,
     .flags = OPTION_HAS_LABELS,
     .help = "which transaction aborts if T1 would wait for T2 while T2 waits for T3. length: T2, unless it holds "
             "the most locks. running: always T2"},
    LOCKING_OPTION_PHANTOMS(struct depth_options, phantoms),
};
static const struct option_table table = OPTION_TABLE(options, struct depth_options);

static uint32_t length_of(const struct txn *txn) {
    return txn->state == TXN_SEALED ? UINT32_MAX : family_sum(txn, txn_lock_count);
}

static bool is_live(struct cc *cc, const struct txn *txn, struct txn *other) {
    (void)cc;
    (void)txn;
    return !family_is_doomed(other);
}

/* Whether `other` is not doomed and has a greater length (number of locks) than `txn`. */
static bool is_longer(struct cc *cc, const struct txn *txn, struct txn *other) {
    (void)cc;
    return !family_is_doomed(other) && length_of(other) > length_of(txn);
}

static bool doom_live(struct cc *cc, const struct txn *txn, struct txn *other) {
    if (!other->doomed) {
        txn_doom_for(cc, other, txn, REASON_DEPTH);
    }
    return false;
}

static bool ignores_length(const struct cc *cc) {
    return ((const struct depth_options *)cc->options)->priority == PRIORITY_RUNNING;
}

/* Whether `waiter`, which is in a queue of predicate locks, waits for a lock that `txn` holds. */
static bool waits_for_predicate_of(struct cc *cc, const struct txn *waiter, const struct txn *txn) {
    struct txn_list *list = &cc->search;
    size_t begin = list->count;
    locking_holders(waiter, list);

    bool waits = false;
    for (size_t i = begin; i < list->count; i++) {
        if (list->items[i] == txn) {
            waits = true;
        }
    }

    list->count = begin;
    return waits;
}

/* Whether `matches` is true for any transaction that waits for a lock of `txn`. */
static bool any_waiter_here(struct cc *cc, const struct txn *txn, lock_visit *matches) {
    if (lock_visit_waiters(cc, txn, matches)) {
        return true;
    }
    if (!predicate_lock_may_block(txn)) {
        return false;
    }

    for (struct txn *waiter = cc->waiting_first; waiter != NULL; waiter = waiter->wait_next) {
        if (waiter->predicates.queued == NULL || waiter == txn) {
            continue;
        }
        if (matches(cc, txn, waiter) && waits_for_predicate_of(cc, waiter, txn)) {
            return true;
        }
    }
    return false;
}

static bool any_waiter(struct cc *cc, const struct txn *txn, lock_visit *matches) {
    for (const struct txn *branch = family_first(txn); branch != NULL; branch = branch->sibling) {
        if (any_waiter_here(cc, branch, matches)) {
            return true;
        }
    }
    return false;
}

/* Cuts the chain when other transactions wait for the requester: aborts the requester or all its blockers. The
 * search ends at the first longer transaction, so it is cheap even with long queues. */
static enum cc_status decide_between_waiters_and_blockers(struct cc *cc, struct txn *txn) {
    if (ignores_length(cc) || any_waiter(cc, txn, is_longer) ||
        locking_visit(cc, txn, is_longer, /* holders_only */ false)) {
        return txn_refuse(txn, REASON_DEPTH);
    }
    locking_visit(cc, txn, doom_live, /* holders_only */ false);
    return CC_WAIT;
}

/* Cuts the chain when `holder` waits itself: aborts the holder or the requester. */
static enum cc_status decide_about_holder(struct cc *cc, struct txn *txn, struct txn *holder) {
    bool holder_aborts = ignores_length(cc) || is_longer(cc, holder, txn) ||
                         locking_visit(cc, holder, is_longer, /* holders_only */ true);
    if (!holder_aborts) {
        return txn_refuse(txn, REASON_DEPTH);
    }
    txn_doom_for(cc, holder, txn, REASON_DEPTH);
    return CC_WAIT;
}

/* Fills cc->search with the holders that block `txn`. For row locks it lists only holders that wait, which are few
 * even if many readers share the row. */
static void find_waiting_holders(struct cc *cc, const struct txn *txn) {
    struct txn_list *list = &cc->search;
    list->count = 0;
    if (txn->family != NULL) {
        locking_holders(txn, list);
        family_add_waiting(list, 0);
    } else if (txn->predicates.queued != NULL) {
        locking_holders(txn, list);
    } else {
        lock_sleeping_holders(txn, list);
    }
}

static uint32_t count_requests(const struct txn *txn) { return locking_is_queued(txn) ? 1 : 0; }

/* Decides about a blocked request: cuts each chain of two waits that it would create. */
static enum cc_status conflict(struct cc *cc, struct txn *txn) {
    if (txn->family != NULL) {
        bool waits_at_two_sites = family_sum(txn, count_requests) > 1;
        if (txn->family->doomed || waits_at_two_sites) {
            return txn_refuse(txn, REASON_DEPTH);
        }
    }

    /* Record a new wait, so that lock_sleeping_holders finds this transaction. */
    if (txn->state != TXN_WAITING) {
        lock_sleep(cc, txn);
    }
    if (any_waiter(cc, txn, is_live)) {
        return decide_between_waiters_and_blockers(cc, txn);
    }

    find_waiting_holders(cc, txn); /* fills cc->search */
    struct txn_list *list = &cc->search;
    size_t holders = list->count;
    for (size_t i = 0; i < holders; i++) {
        struct txn *holder = list->items[i];
        if (!locking_is_queued(holder) || family_is_doomed(holder)) {
            continue;
        }
        if (decide_about_holder(cc, txn, holder) == CC_ABORT) {
            return CC_ABORT;
        }
    }
    return CC_WAIT;
}

static void start(struct cc *cc) {
    const struct depth_options *chosen = cc->options;
    locking_start(cc, (struct locking){.phantoms = chosen->phantoms, .waits = true, .conflict = conflict});
}

const struct cc_ops cc_wait_depth = {
    .name = "wait-depth",
    .family = CC_FAMILY_LOCKING,
    .summary = "rigorous two-phase locking: no transaction waits for a transaction that waits itself",
    .paper = "Franaszek, Robinson, Thomasian 1992",
    .levels = LOCKING_LEVELS,
    .level = LEVEL_SER,
    .mixed = LEVEL_SER,
    .flags = CC_SITES,
    .options = &table,
    .state_size = sizeof(struct locking),
    .start = start,
    .ignores_versions = true,
    LOCKING_OPS,
};
