/* 2pl-timeout - rigorous two-phase locking in which a transaction aborts after waiting for lock_timeout.
 *
 * There is no deadlock search. A deadlock lasts until the first timeout, and long waits without a deadlock abort
 * too.
 *
 * Invariant: no wait lasts longer than lock_timeout.
 * Paper: none. Many products work this way; see Gray and Reuter (1993), chapter 7.
 * Differs from the paper: nothing. */
#include "sim/core/cc/cc.h"
#include "sim/core/kit/locking/locking.h"

struct timeout_options {
    int64_t lock_timeout_ns;
    int phantoms;
};

static const struct option options[] = {
    {.name = "lock_timeout",
     .type = OPTION_DURATION,
     .offset = offsetof(struct timeout_options, lock_timeout_ns),
     .fallback = "50ms",
     .help = "a transaction aborts when it has waited this long for a lock"},
    LOCKING_OPTION_PHANTOMS(struct timeout_options, phantoms),
};
static const struct option_table table = OPTION_TABLE(options, struct timeout_options);

/* Sets the timer when the wait begins. A wakeup without a grant does not restart it. */
static enum cc_status conflict(struct cc *cc, struct txn *txn) {
    const struct timeout_options *chosen = cc->options;
    if (txn->state != TXN_WAITING) {
        cc->deadlock_delay_ns = txn_lock_timeout_ns(txn, chosen->lock_timeout_ns);
        txn_timer(cc, txn, cc->deadlock_delay_ns, /* tag */ 0);
    }
    return CC_WAIT;
}

static void timer(struct cc *cc, struct txn *txn, int tag) {
    (void)tag;
    txn_doom(cc, txn, REASON_TIMEOUT);
}

static void start(struct cc *cc) {
    const struct timeout_options *chosen = cc->options;
    locking_start(cc, (struct locking){.phantoms = chosen->phantoms, .waits = true, .conflict = conflict});
}

const struct cc_ops cc_2pl_timeout = {
    .name = "2pl-timeout",
    .family = CC_FAMILY_LOCKING,
    .summary = "rigorous two-phase locking: a transaction aborts if it waits too long",
    .paper = "none",
    .levels = LOCKING_LEVELS,
    .level = LEVEL_SER,
    .mixed = LEVEL_SER,
    .timer = timer,
    .flags = CC_SITES,
    .options = &table,
    .state_size = sizeof(struct locking),
    .start = start,
    .ignores_versions = true,
    LOCKING_OPS,
};
