/* wound-wait - rigorous two-phase locking in which only younger transactions wait for older ones.
 *
 * A transaction that requests a conflicting lock aborts ("wounds") all its younger blockers: holders of conflicting
 * locks and waiters ahead of it. It waits for the older ones. An upgrade that would overtake an older waiter aborts
 * its own transaction. A sealed transaction is never wounded, but it will not wait again. So no deadlock can form.
 *
 * With queue = age, a request for a row passes the younger waiters instead of wounding them. It does not pass a waiting
 * upgrade, whose owner is a holder too. Requests for predicate locks always queue in order of arrival.
 *
 * Invariant: a waiting transaction is younger than each of its blockers, except wounded and sealed ones.
 * Paper: Rosenkrantz, Stearns, Lewis, "System level concurrency control for distributed database systems" (1978).
 * Differs from the paper: a transaction also waits for the waiters ahead; U and next-key locks. */
#include "sim/core/cc/cc.h"
#include "sim/core/kit/locking/age_rule.h"
#include "sim/core/kit/locking/locking.h"

enum queue_order { QUEUE_FIFO, QUEUE_AGE };
static const char *const queue_choices[] = {OPTION_LABEL("fifo", "a FIFO lock queue"),
                                            OPTION_LABEL("age", "a lock queue by age"), NULL};

struct wound_wait_options {
    int phantoms;
    int queue; /* enum queue_order */
};

static const struct option options[] = {
    LOCKING_OPTION_PHANTOMS(struct wound_wait_options, phantoms),
    {.name = "queue",
     .type = OPTION_CHOICE,
     .offset = offsetof(struct wound_wait_options, queue),
     .fallback = "fifo",
     .choices = queue_choices,
     .flags = OPTION_ADDED | OPTION_HAS_LABELS,
     .help = "the order of the transactions that wait for a row. fifo: in order of arrival, so a transaction aborts "
             "the younger waiters ahead of it. age: the oldest first, so a transaction aborts only lock holders"},
};
static const struct option_table table = OPTION_TABLE(options, struct wound_wait_options);

static enum cc_status queue_by_age(struct cc *cc, struct txn *txn) {
    if (txn->locks.queued != NULL && lock_pass_younger(cc, txn->locks.queued)) {
        return CC_OK;
    }
    return age_rule_wound_wait(cc, txn);
}

static void start(struct cc *cc) {
    const struct wound_wait_options *chosen = cc->options;
    locking_start(cc, (struct locking){.phantoms = chosen->phantoms,
                                       .waits = true,
                                       .conflict = chosen->queue == QUEUE_AGE ? queue_by_age : age_rule_wound_wait,
                                       .gap = age_rule_wound_wait_gap});
}

const struct cc_ops cc_wound_wait = {
    .name = "wound-wait",
    .family = CC_FAMILY_LOCKING,
    .summary = "rigorous two-phase locking: a transaction waits for older transactions and aborts younger "
               "transactions that block it",
    .paper = "Rosenkrantz, Stearns, Lewis 1978",
    .levels = LOCKING_LEVELS,
    .level = LEVEL_SER,
    .mixed = LEVEL_SER,
    .flags = CC_SITES | CC_LOCK_STEPS,
    .options = &table,
    .display = &(const struct display){.timestamp = DISPLAY_AGE},
    .state_size = sizeof(struct locking),
    .start = start,
    .ignores_versions = true,
    LOCKING_OPS,
};
