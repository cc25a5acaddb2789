/* postgres_queue.c - the queues of PostgreSQL's lock manager. Each table has one, and so has each version with waiters.
 *
 * A request waits for conflicting holders and for earlier conflicting requests. If its transaction already holds
 * another mode, the request is queued before the first waiter that this mode blocks. */
#include "sim/core/cc/postgres/postgres_private.h"
#include "sim/core/kit/txn/cause.h"

#define BIT(mode) (1u << TABLE_##mode)

const uint8_t postgres_conflicts[TABLE_MODES] = {
    [TABLE_AS] = BIT(AX),
    [TABLE_RS] = BIT(X) | BIT(AX),
    [TABLE_RX] = BIT(S) | BIT(SRX) | BIT(X) | BIT(AX),
    [TABLE_SUX] = BIT(SUX) | BIT(S) | BIT(SRX) | BIT(X) | BIT(AX),
    [TABLE_S] = BIT(RX) | BIT(SUX) | BIT(SRX) | BIT(X) | BIT(AX),
    [TABLE_SRX] = BIT(RX) | BIT(SUX) | BIT(S) | BIT(SRX) | BIT(X) | BIT(AX),
    [TABLE_X] = UINT8_MAX & ~BIT(AS),
    [TABLE_AX] = UINT8_MAX,
};

static void link_before(struct postgres_requests *list, struct postgres_request *request,
                        struct postgres_request *before) {
    request->next = before;
    request->previous = before != NULL ? before->previous : list->last;
    if (request->previous != NULL) {
        request->previous->next = request;
    } else {
        list->first = request;
    }
    if (before != NULL) {
        before->previous = request;
    } else {
        list->last = request;
    }

    list->count[request->mode]++;
    list->modes |= 1u << request->mode;
}

static void unlink_request(struct postgres_requests *list, const struct postgres_request *request) {
    if (request->previous != NULL) {
        request->previous->next = request->next;
    } else {
        list->first = request->next;
    }
    if (request->next != NULL) {
        request->next->previous = request->previous;
    } else {
        list->last = request->previous;
    }

    list->count[request->mode]--;
    if (list->count[request->mode] == 0) {
        list->modes &= ~(1u << request->mode);
    }
}

void postgres_queue_move(struct postgres_request *request, struct postgres_request *before) {
    unlink_request(&request->queue->waiting, request);
    link_before(&request->queue->waiting, request, before);
}

unsigned postgres_queue_held(const struct postgres_queue *queue, const struct txn *txn) {
    const struct postgres_txn *own = postgres_txn_of(txn);
    unsigned held = 0;

    /* The advisory locks of a session are not among its transaction's requests. */
    if (queue->is_advisory) {
        for (const struct postgres_request *at = queue->granted.first; at != NULL; at = at->next) {
            if (at->owner == txn) {
                held |= 1u << at->mode;
            }
        }
    }

    for (const struct postgres_request *request = own->requests; request != NULL; request = request->next_of_owner) {
        if (request->queue == queue && request != own->queued) {
            held |= 1u << request->mode;
        }
    }
    return held;
}

static inline const struct postgres_request *first_conflicting_holder(const struct postgres_queue *queue,
                                                                      const struct txn *txn, enum table_mode mode) {
    for (const struct postgres_request *at = queue->granted.first; at != NULL; at = at->next) {
        if (at->owner != txn && postgres_conflict(mode, at->mode)) {
            return at;
        }
    }
    return NULL;
}

/* Whether another transaction holds a mode that conflicts with `mode`. `held` are the requester's own modes. */
static inline bool has_conflicting_holder(const struct postgres_queue *queue, const struct txn *txn,
                                          enum table_mode mode, unsigned held) {
    if (queue->is_advisory) { /* a transaction may hold a mode several times */
        return first_conflicting_holder(queue, txn, mode) != NULL;
    }

    for (unsigned rest = queue->granted.modes & postgres_conflicts[mode]; rest != 0; rest &= rest - 1) {
        enum table_mode conflicting = (enum table_mode)__builtin_ctz(rest);
        uint32_t own_count = postgres_has_mode(held, conflicting) ? 1 : 0;
        if (queue->granted.count[conflicting] > own_count) {
            return true;
        }
    }
    return false;
}

/* Returns the first waiter that the modes `held` block, or NULL. Sets *ahead to the modes that wait before it. */
static struct postgres_request *first_blocked(const struct postgres_queue *queue, unsigned held, unsigned *ahead) {
    *ahead = 0;
    for (struct postgres_request *waiter = queue->waiting.first; waiter != NULL; waiter = waiter->next) {
        if ((postgres_conflicts[waiter->mode] & held) != 0) {
            return waiter;
        }
        *ahead |= 1u << waiter->mode;
    }
    return NULL;
}

/* Reports the first holder or waiter that blocks a request. */
static void explain(struct cc *cc, struct txn *txn, const struct postgres_queue *queue, enum table_mode mode) {
    const struct postgres_request *other = first_conflicting_holder(queue, txn, mode);
    if (other == NULL) {
        unsigned ahead;
        other = first_blocked(queue, 1u << mode, &ahead);
    }

    if (queue->record != NULL) {
        txn_explain(cc, txn, other->owner->id, CAUSE_LOCKED, &txn->rows.items[postgres_txn_of(txn)->claim.row]);
    } else {
        CAUSE_REPORT(cc, .kind = CAUSE_LOCKED, .txn = txn->id, .other = other->owner->id, .table = queue->table,
                     .scope = SCOPE_TABLE);
    }
}

static enum cc_status refuse_deadlock(struct cc *cc, struct txn *txn, struct txn *other) {
    if (cc->harness->deadlock != NULL) {
        struct txn *cycle[] = {other, txn};
        cc->harness->deadlock(cc->harness->world, cycle, 2);
    }
    return txn_refuse(txn, REASON_DEADLOCK);
}

enum cc_status postgres_queue_acquire(struct cc *cc, struct txn *txn, struct postgres_queue *queue,
                                      enum table_mode mode, enum patience patience) {
    struct postgres_txn *own = postgres_txn_of(txn);
    unsigned held = postgres_queue_held(queue, txn);
    if (postgres_has_mode(held, mode)) {
        return CC_OK;
    }
    bool still_waits = own->queued != NULL;
    if (still_waits) {
        return CC_WAIT;
    }

    /* The request is queued before the first waiter that the transaction blocks already. */
    unsigned modes_ahead = queue->waiting.modes;
    struct postgres_request *blocked_waiter = NULL;
    if (held != 0) {
        blocked_waiter = first_blocked(queue, held, &modes_ahead);
    }

    /* If that waiter holds a conflicting mode, the two would wait for each other. */
    bool is_row_queue = queue->record != NULL;
    bool tests_deadlock = patience == BLOCK || is_row_queue;
    if (tests_deadlock && blocked_waiter != NULL &&
        (postgres_queue_held(queue, blocked_waiter->owner) & postgres_conflicts[mode]) != 0) {
        return refuse_deadlock(cc, txn, blocked_waiter->owner);
    }

    bool waits = (modes_ahead & postgres_conflicts[mode]) != 0 || has_conflicting_holder(queue, txn, mode, held);
    if (waits && patience != BLOCK) {
        if (patience == NOWAIT && cause_is_wanted(cc)) {
            explain(cc, txn, queue, mode);
        }
        return postgres_wait_decline(txn, patience);
    }

    struct postgres_request *request = pool_get(&postgres_of(cc)->requests);
    *request = (struct postgres_request){
        .next_of_owner = own->requests, .queue = queue, .owner = txn, .mode = mode, .statement = txn->statement};
    own->requests = request;

    if (!waits) {
        link_before(&queue->granted, request, NULL);
        return CC_OK;
    }
    link_before(&queue->waiting, request, blocked_waiter);
    own->queued = request;
    return postgres_wait_begin(cc, txn);
}

struct postgres_request *postgres_queue_add_granted(struct cc *cc, struct txn *txn, struct postgres_queue *queue,
                                                    enum table_mode mode, struct postgres_request **list) {
    struct postgres_request *request = pool_get(&postgres_of(cc)->requests);
    *request = (struct postgres_request){
        .next_of_owner = *list, .queue = queue, .owner = txn, .mode = mode, .statement = txn->statement};
    *list = request;
    link_before(&queue->granted, request, NULL);
    return request;
}

void postgres_queue_drop(struct cc *cc, struct postgres_request **link) {
    struct postgres_request *request = *link;
    *link = request->next_of_owner;
    unlink_request(&request->queue->granted, request);
    postgres_queue_grant(cc, request->queue);
    pool_put(&postgres_of(cc)->requests, request);
}

void postgres_queue_grant(struct cc *cc, struct postgres_queue *queue) {
    unsigned blocked = 0; /* modes that conflict with a request that keeps waiting */
    struct postgres_request *next = queue->waiting.first;
    while (next != NULL && (queue->waiting.modes & ~blocked) != 0) {
        struct postgres_request *request = next;
        next = request->next;
        if (postgres_has_mode(blocked, request->mode) ||
            has_conflicting_holder(queue, request->owner, request->mode, postgres_queue_held(queue, request->owner))) {
            blocked |= postgres_conflicts[request->mode];
            continue;
        }

        unlink_request(&queue->waiting, request);
        link_before(&queue->granted, request, NULL);
        postgres_txn_of(request->owner)->queued = NULL;
        txn_wake(cc, request->owner);
    }
}

static struct postgres_queue **find_queue(struct postgres_queue **link, const struct record *record, uint64_t stamp) {
    while (*link != NULL && ((*link)->record != record || (*link)->stamp != stamp)) {
        link = &(*link)->next;
    }
    return link;
}

struct postgres_queue *postgres_queue_of(struct cc *cc, const struct row *row, uint64_t stamp) {
    struct postgres_queue **bucket = &postgres_of(cc)->buckets[((uint64_t)row->key + stamp) % POSTGRES_BUCKETS];
    struct postgres_queue **link = find_queue(bucket, row->record, stamp);
    if (*link == NULL) {
        *link = pool_get(&postgres_of(cc)->queues);
        **link = (struct postgres_queue){.table = row->table, .record = row->record, .bucket = bucket, .stamp = stamp};
    }
    return *link;
}

void postgres_queue_release(struct cc *cc, struct txn *txn) {
    struct postgres_txn *own = postgres_txn_of(txn);
    struct postgres_request *request = own->requests;
    struct postgres_queue *queue = request->queue;
    unlink_request(request == own->queued ? &queue->waiting : &queue->granted, request);
    own->requests = request->next_of_owner;
    own->queued = NULL;
    pool_put(&postgres_of(cc)->requests, request);

    if (queue->waiting.first != NULL) {
        postgres_queue_grant(cc, queue);
    } else if (queue->record != NULL && queue->granted.first == NULL) {
        *find_queue(queue->bucket, queue->record, queue->stamp) = queue->next;
        pool_put(&postgres_of(cc)->queues, queue);
    }
}
