/* postgres_advisory.c - advisory locks. Each name has a queue like that of a table, so they share its deadlock search.
 *
 * A lock that outlives its transaction is *kept*: it is in the list postgres.kept, and not among the requests of a
 * transaction. Its owner is the running transaction of its session, or NULL. */
#include "sim/core/cc/postgres/postgres_private.h"
#include "sim/core/store/part.h"

/* The search frees the empty queues that it passes, so the list does not grow with the names that were ever used. */
static struct postgres_queue *queue_of(struct postgres *state, int64_t name) {
    struct postgres_queue **link = &state->names;
    while (*link != NULL) {
        struct postgres_queue *queue = *link;

        /* An advisory queue keeps its name in `stamp`. */
        if (queue->stamp == (uint64_t)name) {
            return queue;
        }
        if (queue->granted.first == NULL && queue->waiting.first == NULL) {
            *link = queue->next;
            pool_put(&state->queues, queue);
        } else {
            link = &queue->next;
        }
    }

    struct postgres_queue *added = pool_get(&state->queues);
    *added = (struct postgres_queue){.is_advisory = true, .stamp = (uint64_t)name, .next = state->names};
    state->names = added;
    return added;
}

static void unlock(struct cc *cc, const struct txn *txn, struct postgres_queue *queue, enum table_mode mode) {
    struct postgres_request **link = &postgres_of(cc)->kept;
    while ((*link)->owner != txn || (*link)->queue != queue || (*link)->mode != mode) {
        link = &(*link)->next_of_owner;
    }
    postgres_queue_drop(cc, link);
}

static bool has_request(const struct txn *txn, const struct postgres_queue *queue, enum table_mode mode) {
    for (const struct postgres_request *at = postgres_txn_of(txn)->requests; at != NULL; at = at->next_of_owner) {
        if (at->queue == queue && at->mode == mode) {
            return true;
        }
    }
    return false;
}

enum cc_status postgres_advisory_run(struct cc *cc, struct txn *txn, enum table_mode mode) {
    struct part *part = txn->current.part;
    struct postgres *state = postgres_of(cc);
    struct postgres_txn *own = postgres_txn_of(txn);
    struct postgres_queue *queue = queue_of(state, part->name);
    if (part->advisory == PART_UNLOCKS) {
        unlock(cc, txn, queue, mode);
        return CC_OK;
    }

    enum cc_status status = postgres_queue_acquire(cc, txn, queue, mode, part->impatient ? SKIP_LOCKED : BLOCK);
    if (status == CC_SKIP) {
        return CC_OK; /* a failed try is no error */
    }
    if (status != CC_OK) {
        return status;
    }

    part->answer = 1; /* the lock is granted */
    if (part->advisory == PART_LOCKS_FOR_SESSION) {
        struct postgres_request *kept = postgres_queue_add_granted(cc, txn, queue, mode, &state->kept);
        kept->session = part->session;

        /* The kept lock replaces the request that this statement has made for the transaction. */
        const struct postgres_request *newest = own->requests;
        if (newest != NULL && newest->queue == queue && newest->statement == txn->statement) {
            postgres_queue_release(cc, txn); /* releases `newest` */
        }
    } else if (!has_request(txn, queue, mode)) {
        /* Only the session holds this mode. The transaction needs its own lock, because the session may unlock. */
        postgres_queue_add_granted(cc, txn, queue, mode, &own->requests);
    }
    return CC_OK;
}

void postgres_advisory_adopt(struct cc *cc, struct txn *txn, int session, size_t max_count) {
    size_t count = 0;
    for (struct postgres_request *request = postgres_of(cc)->kept; request != NULL; request = request->next_of_owner) {
        if (request->session == session) {
            request->owner = txn;
            count++;
        }
    }

    /* The list begins with the newest locks, so the oldest ones remain. */
    struct postgres_request **link = &postgres_of(cc)->kept;
    for (; count > max_count; count--) {
        while ((*link)->session != session) {
            link = &(*link)->next_of_owner;
        }
        postgres_queue_drop(cc, link);
    }
}

void postgres_advisory_leave(struct cc *cc, const struct txn *txn) {
    for (struct postgres_request *request = postgres_of(cc)->kept; request != NULL; request = request->next_of_owner) {
        if (request->owner == txn) {
            request->owner = NULL;
        }
    }
}
