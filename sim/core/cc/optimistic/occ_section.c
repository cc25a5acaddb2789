#include "sim/core/cc/optimistic/occ_section.h"

static struct occ_waiter *tail_of(const struct txn *txn) { return txn->tail; }

bool occ_section_enter(struct cc *cc, struct txn *txn) {
    struct occ_section *state = cc->state;
    struct occ_waiter *tail = tail_of(txn);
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

static void leave_queue(struct occ_section *state, struct txn *txn) {
    struct occ_waiter *tail = tail_of(txn);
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
    *tail = (struct occ_waiter){0};
}

void occ_section_leave(struct cc *cc, struct txn *txn) {
    struct occ_section *state = cc->state;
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

void occ_section_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count) {
    const struct occ_section *state = cc->state;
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
