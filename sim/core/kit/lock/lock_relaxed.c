/* lock_relaxed.c - relaxed FIFO queues (lock.h): a request overtakes the waiters with which it does not conflict.
 *
 * Among new requests, only S and IS can overtake. Any other mode that is compatible with a blocked request covers that
 * request's mode, so it is blocked too.
 *
 * A queue counts its requests by mode and lists its upgrades for writing. So a long queue of U requests is not walked. */
#include "sim/core/base/assertion.h"
#include "sim/core/kit/lock/lock_private.h"

static bool conflicts(const struct lock *lock, enum lock_mode mode) {
    return lock_conflict(mode, (enum lock_mode)lock->mode);
}

static bool is_for_writing(int mode) { return !lock_only_reads(mode) && mode != MODE_U; }

static inline unsigned mode_bit(int mode) { return 1u << mode; }

/* The modes with a count above 0, as a bit set like lock_conflicts. */
static unsigned modes_of(const uint32_t counts[MODE_COUNT]) {
    unsigned modes = 0;
    for (int mode = MODE_NONE + 1; mode < MODE_COUNT; mode++) {
        if (counts[mode] > 0) {
            modes |= mode_bit(mode);
        }
    }
    return modes;
}

/* The modes that conflict with at least one of `modes`. */
static unsigned conflicts_of(unsigned modes) {
    unsigned barred = 0;
    while (modes != 0) {
        int lowest_mode = __builtin_ctz(modes);
        barred |= lock_conflicts[lowest_mode];
        modes &= ~mode_bit(lowest_mode);
    }
    return barred;
}

static bool may_overtake(const struct lock_queue *queue, enum lock_mode mode) {
    if (!lock_only_reads((int)mode)) {
        return false;
    }
    if (queue->granted != NULL && conflicts(queue->granted, mode)) {
        return false;
    }

    unsigned waiting_modes = modes_of(queue->new_by_mode) | modes_of(queue->upgrades_by_mode);
    return (waiting_modes & lock_conflicts[mode]) == 0;
}

bool lock_acquire_relaxed(struct cc *cc, struct txn *txn, struct row *row, enum lock_mode mode) {
    if (lock_acquire(cc, txn, row, mode)) {
        return true;
    }

    const struct lock_queue *queue = lock_more(lock_head_of(row->record));
    if (queue == NULL) {
        return false;
    }

    bool is_upgrade = row->lock != NULL;
    if (!is_upgrade && !may_overtake(queue, mode)) {
        return false;
    }
    return lock_overtake(cc, txn, row, mode);
}

/* Queues a request in a relaxed queue, where readers may overtake requests with which they do not conflict. A "new"
 * request is one that is no upgrade. */
void lock_enqueue_relaxed(struct cc *cc, struct txn *txn, struct row *row, enum lock_mode mode) {
    lock_enqueue(cc, txn, row, mode);
    struct lock *request = txn->locks.queued;
    request->relaxed = true;
    request->follows_writer = false;

    const struct lock *ahead = request->previous;
    bool follows_new_request = ahead != NULL && ahead->upgrades == NULL;
    if (follows_new_request) {
        request->follows_writer = ahead->follows_writer || is_for_writing(ahead->mode);
    }

    struct lock_queue *queue = lock_more(request->head);
    CHECK(queue != NULL);
    if (request->upgrades == NULL) {
        queue->new_by_mode[request->mode]++;
        return;
    }

    queue->upgrades_by_mode[request->mode]++;
    if (is_for_writing(request->mode)) {
        /* Appends it to the upgrades for writing. That list reuses the links of the list of sleepers. */
        lock_link_sleeper(&queue->writers_first, &queue->writers_last, NULL, request);
    }
}

void lock_forget_relaxed(struct lock_queue *queue, struct lock *request) {
    if (request->upgrades == NULL) {
        queue->new_by_mode[request->mode]--;
        return;
    }

    queue->upgrades_by_mode[request->mode]--;
    if (is_for_writing(request->mode)) {
        lock_unlink_sleeper(&queue->writers_first, &queue->writers_last, request);
    }
}

/* Grants the waiting upgrades that no longer conflict. Once the strongest granted lock conflicts with all of them,
 * only its own holder's upgrade can still be granted. */
static void grant_upgrades(struct cc *cc, struct lock_queue *queue) {
    for (struct lock *next, *request = queue->first; request != NULL && request->upgrades != NULL; request = next) {
        unsigned barred = lock_conflicts[queue->granted->mode];
        unsigned grantable = modes_of(queue->upgrades_by_mode) & ~barred;
        if (grantable == 0) {
            break;
        }
        next = request->next;
        lock_grant_early(cc, request);
    }

    struct lock *own = queue->granted->owner->locks.queued;
    if (own != NULL && own->upgrades == queue->granted) {
        lock_grant_early(cc, own);
    }
}

/* The first new request for S or IS. The search starts at the end, because readers do not wait long. */
static struct lock *first_reader(const struct lock_queue *queue) {
    uint32_t readers_left = queue->new_by_mode[MODE_S] + queue->new_by_mode[MODE_IS];
    for (struct lock *request = queue->last;; request = request->previous) {
        if (lock_only_reads(request->mode)) {
            readers_left--;
        }
        if (readers_left == 0) {
            return request;
        }
    }
}

void lock_grant_relaxed(struct cc *cc, struct lock_queue *queue) {
    if (queue->upgrades_last != NULL) {
        grant_upgrades(cc, queue);
    }

    /* These are bit sets of modes. A new request (no upgrade) may overtake if it only reads, and conflicts neither
     * with the strongest granted lock nor with a waiting upgrade. */
    unsigned waiting = modes_of(queue->new_by_mode);
    unsigned readers = waiting & (mode_bit(MODE_S) | mode_bit(MODE_IS));
    unsigned barred = lock_conflicts[queue->granted->mode] | conflicts_of(modes_of(queue->upgrades_by_mode));
    unsigned grantable = readers & ~barred;
    if (grantable == 0) {
        return;
    }

    /* The requests ahead of the first reader matter only if one of them can block a reader. */
    bool may_block_readers = (conflicts_of(readers) & waiting) != 0;
    struct lock *request = may_block_readers ? lock_first_new_request(queue) : first_reader(queue);

    for (struct lock *next; request != NULL && grantable != 0; request = next) {
        next = request->next;
        bool may_be_granted = (grantable & mode_bit(request->mode)) != 0;
        if (may_be_granted && lock_grant_early(cc, request)) {
            continue;
        }

        /* The request keeps waiting, so no conflicting request may overtake it. */
        grantable &= ~(unsigned)lock_conflicts[request->mode];
    }
}

/* ---- Blockers: each of these functions adds to `out` until it has `limit` items ---- */

static void add_holders(const struct lock *request, struct txn_list *out, size_t limit) {
    for (const struct lock *lock = lock_granted(request->head); lock != NULL && out->count < limit; lock = lock->next) {
        if (!lock_modes_conflict(request, lock)) {
            return;
        }
        if (lock->owner != request->owner) {
            txn_list_add(out, lock->owner);
        }
    }
}

static void add_upgraders(const struct lock *request, struct txn_list *out, size_t limit) {
    const struct lock_queue *queue = lock_more(request->head);
    bool only_writers = lock_only_reads(request->mode);

    const struct lock *upgrade = only_writers ? queue->writers_first : queue->first;
    while (upgrade != NULL && upgrade->upgrades != NULL && out->count < limit) {
        bool is_listed_as_holder = lock_modes_conflict(request, upgrade->upgrades);
        if (lock_modes_conflict(request, upgrade) && !is_listed_as_holder) {
            txn_list_add(out, upgrade->owner);
        }
        upgrade = only_writers ? upgrade->sleeper_next : upgrade->next;
    }
}

/* Whether a deadlock search can omit all new requests ahead of this one. */
static bool search_omits_new_requests(const struct lock *request) {
    /* X conflicts with all their blockers too. */
    if (request->mode == MODE_X) {
        return true;
    }

    /* Among requests for IS, S or U, only two U conflict. */
    return !is_for_writing(request->mode) && !request->follows_writer;
}

static void add_new_requests_ahead(const struct lock *request, struct txn_list *out, size_t limit, bool for_search) {
    if (for_search && search_omits_new_requests(request)) {
        return;
    }

    const struct lock *ahead = lock_first_new_request(lock_more(request->head));
    for (; ahead != NULL && ahead != request && out->count < limit; ahead = ahead->next) {
        bool is_omitted = for_search && lock_covers((enum lock_mode)request->mode, (enum lock_mode)ahead->mode);
        if (lock_modes_conflict(request, ahead) && !is_omitted) {
            txn_list_add(out, ahead->owner);
        }
    }
}

void lock_relaxed_blockers(const struct txn *waiting, struct txn_list *out, size_t max_count, bool for_search) {
    const struct lock *request = waiting->locks.queued;
    if (request == NULL || request->gap) {
        lock_blockers(waiting, out, max_count, /* line_only */ false);
        return;
    }

    size_t limit = lock_list_limit(out, max_count);
    add_holders(request, out, limit);

    /* An upgrade waits only for granted locks. */
    if (request->upgrades == NULL) {
        add_upgraders(request, out, limit);
        add_new_requests_ahead(request, out, limit, for_search);
    }
}
