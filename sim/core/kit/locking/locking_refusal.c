#include "sim/core/kit/locking/locking_refusal.h"

#include "sim/core/kit/lock/lock_private.h"
#include "sim/core/kit/locking/age_rule.h"
#include "sim/core/kit/locking/locking.h"

static bool conflicts(const struct lock_head *head, enum lock_mode mode) {
    if (lock_is_thin(head)) {
        return lock_conflict(mode, lock_thin_mode(head));
    }
    const struct lock *first = lock_granted(head);
    return first != NULL && lock_conflict(mode, (enum lock_mode)first->mode);
}

static bool is_first_holder_older(const struct cc *cc, const struct lock_head *head, const struct txn *txn) {
    const struct txn *holder =
        lock_is_thin(head) ? lock_thin_owner(cc, lock_thin_owners(head)) : lock_granted(head)->owner;
    return holder->age < txn->age;
}

static bool is_last_waiter_older(const struct lock_head *head, const struct txn *txn) {
    const struct lock_queue *queue = lock_more(head);
    if (queue == NULL || queue->last == NULL) {
        return false;
    }

    const struct txn *waiter = queue->last->owner;
    return !waiter->doomed && waiter->age < txn->age;
}

enum reason locking_refusal(const struct cc *cc, const struct txn *txn, struct record *record, enum intent intent) {
    const struct locking *how = cc->state;
    const struct lock_head *head = lock_head_of(record);
    if (!conflicts(head, locking_mode_to_see[intent]) || !txn->locks.on_every_read) {
        return REASON_NONE;
    }

    if (!how->waits) {
        return how->reason;
    }
    if (how->conflict != age_rule_wait_die) {
        return REASON_NONE;
    }

    bool dies = is_first_holder_older(cc, head, txn) || is_last_waiter_older(head, txn);
    return dies ? REASON_WAIT_DIE : REASON_NONE;
}
