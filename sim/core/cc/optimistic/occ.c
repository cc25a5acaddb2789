/* occ - optimistic concurrency control with serial validation.
 *
 * Transactions read the newest committed versions without locks and write privately. At its end, a transaction
 * enters a critical section in FIFO order and is validated (sim/core/kit/validate/validation.h). It aborts if a row that it read was
 * overwritten since its start (check = start, the paper's rule) or since the read (check = version). The critical
 * section covers the validation, the log flush and the installation of the writes.
 *
 * Invariants: at most one transaction is between validation and commit. Commit stamps are in validation order.
 * Paper: Kung, Robinson, "On optimistic methods for concurrency control" (1981), serial validation.
 * Differs from the paper: a transaction starts with its first statement. Locking reads are plain reads. */
#include "sim/core/cc/cc.h"
#include "sim/core/kit/validate/validation.h"
#include "sim/core/kit/version/snapshot.h"

enum check { CHECK_START, CHECK_VERSION };
struct occ_options {
    int check;
};

static const char *const check_choices[] = {"start", "version", NULL};
static const struct option options[] = {
    {.name = "check",
     .type = OPTION_CHOICE,
     .offset = offsetof(struct occ_options, check),
     .fallback = "start",
     .choices = check_choices,
     .help = "what makes a validation fail. start: a row that the transaction read was overwritten since the "
             "transaction's start. version: the row was overwritten since it was read"},
};
static const struct option_table table = OPTION_TABLE(options, struct occ_options);

/* The transaction inside the critical section, and the queue for it. */
struct occ_state {
    struct txn *inside;
    struct txn *first, *last;
};
struct occ_txn {
    struct txn *next, *previous;
    bool queued;
};

static struct occ_txn *tail_of(const struct txn *txn) { return txn->tail; }

/* ---- The critical section ---- */

/* Returns true if the transaction is inside the critical section. Otherwise it is in the queue. */
static bool enter(struct occ_state *state, struct txn *txn) {
    struct occ_txn *tail = tail_of(txn);
    if (state->inside == NULL || state->inside == txn) {
        state->inside = txn;
        return true;
    }

    if (!tail->queued) {
        tail->queued = true;
        tail->previous = state->last;
        if (state->last != NULL) {
            tail_of(state->last)->next = txn;
        } else {
            state->first = txn;
        }
        state->last = txn;
    }
    return false;
}

static void leave_queue(struct occ_state *state, struct txn *txn) {
    struct occ_txn *tail = tail_of(txn);
    if (!tail->queued) {
        return;
    }

    if (tail->previous != NULL) {
        tail_of(tail->previous)->next = tail->next;
    } else {
        state->first = tail->next;
    }
    if (tail->next != NULL) {
        tail_of(tail->next)->previous = tail->previous;
    } else {
        state->last = tail->previous;
    }
    *tail = (struct occ_txn){0};
}

/* Hands the critical section to the first in the queue, if `txn` was inside. */
static void leave(struct cc *cc, struct txn *txn) {
    struct occ_state *state = cc->state;
    leave_queue(state, txn);
    if (state->inside != txn) {
        return;
    }

    struct txn *next = state->first;
    state->inside = next;
    if (next != NULL) {
        leave_queue(state, next);
        txn_wake(cc, next);
    }
}

/* ---- Validation ---- */

static enum cc_status occ_prepare(struct cc *cc, struct txn *txn) {
    if (!enter(cc->state, txn)) {
        return CC_WAIT;
    }

    const struct occ_options *chosen = cc->options;
    bool by_version = chosen->check == CHECK_VERSION;
    if (!validation_passes(cc, txn, by_version, /* is_others */ NULL)) {
        return txn_refuse(txn, REASON_VALIDATION);
    }
    return CC_OK;
}

static void occ_commit(struct cc *cc, struct txn *txn) {
    txn_publish(txn, cc->store, /* private_writes */ true);
    leave(cc, txn);
    snapshot_close(cc, txn);
}

static void occ_abort(struct cc *cc, struct txn *txn) {
    leave(cc, txn);
    snapshot_close(cc, txn);
}

static void occ_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count) {
    const struct occ_state *state = cc->state;
    if (!tail_of(waiting)->queued || max_count == 0) {
        return;
    }

    vector_push(out, state->inside);
    struct txn *ahead = state->first;
    for (size_t count = 1; ahead != waiting && count < max_count; count++) {
        vector_push(out, ahead);
        ahead = tail_of(ahead)->next;
    }
}

static enum display_validation validation(const void *chosen) {
    return ((const struct occ_options *)chosen)->check == CHECK_START ? DISPLAY_BACKWARD : DISPLAY_OWN_SETS;
}

const struct cc_ops cc_occ = {
    .name = "occ",
    .family = CC_FAMILY_OPTIMISTIC,
    .summary = "optimistic: validates one transaction at a time against the commits since its start",
    .paper = "Kung, Robinson 1981",
    .levels = 1u << LEVEL_SER,
    .level = LEVEL_SER,
    .flags = CC_PRIVATE_WRITES | CC_VALIDATION_STEPS | CC_KEEPS_TOMBSTONES,
    .options = &table,
    .display = &(const struct display){.validation = validation},
    .state_size = sizeof(struct occ_state),
    .txn_size = sizeof(struct occ_txn),
    .statement = snapshot_open_once,
    .read = validation_read_and_claim,
    .claim = validation_claim,
    .prepare = occ_prepare,
    .commit = occ_commit,
    .abort = occ_abort,
    .blockers = occ_blockers,
};
