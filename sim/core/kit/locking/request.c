#include "sim/core/kit/locking/request.h"

#include "sim/core/base/assertion.h"

struct request {
    struct request *sibling; /* the owner's next request; the first field, for pool_put_chain */
    struct requester *owner;
    struct request_queue *queue; /* NULL for a range */
    struct request *ahead, *behind;
    int64_t first, last; /* the keys that the request covers */
    int table;
    bool exclusive, granted;
    bool is_for_row; /* `table` and `first` name one row */
    bool is_for_partition;
    bool pins; /* the request has pinned the record of a sparse key */
};

static struct request_table *table_of(const struct cc *cc) { return cc->state; }

void request_start(struct cc *cc) { pool_init(&table_of(cc)->requests, sizeof(struct request)); }
void request_stop(struct cc *cc) { pool_free(&table_of(cc)->requests); }

/* ---- Lists of transactions ---- */

static void list_append(struct requester_list *list, enum request_link link, struct requester *member) {
    member->earlier[link] = list->last;
    member->later[link] = NULL;
    if (list->last != NULL) {
        list->last->later[link] = member;
    } else {
        list->first = member;
    }
    list->last = member;
}

static void list_remove(struct requester_list *list, enum request_link link, const struct requester *member) {
    struct requester *earlier = member->earlier[link];
    struct requester *later = member->later[link];

    if (earlier != NULL) {
        earlier->later[link] = later;
    } else {
        list->first = later;
    }
    if (later != NULL) {
        later->earlier[link] = earlier;
    } else {
        list->last = earlier;
    }
}

/* ---- Conflicts with ranges ---- */

static bool lies_below(const struct request *a, const struct request *b) {
    if (a->table != b->table) {
        return a->table < b->table;
    }
    return a->last < b->first;
}

/* Whether two transactions have conflicting requests. Both lists are sorted, so they are walked side by side. */
static bool conflict(const struct requester *one, const struct requester *other) {
    const struct request *from = other->first;
    for (const struct request *a = one->first; a != NULL; a = a->sibling) {
        while (from != NULL && lies_below(from, a)) {
            from = from->sibling;
        }
        for (const struct request *b = from; b != NULL && !lies_below(a, b); b = b->sibling) {
            bool one_is_exclusive = a->exclusive || b->exclusive;
            if (one_is_exclusive && !lies_below(b, a)) {
                return true;
            }
        }
    }
    return false;
}

/* Returns the next earlier transaction to test for a conflict with `member`. If `member` has no ranges, only
 * transactions with ranges are tested, because the queues of the rows find all other conflicts. */
static struct requester *next_rival(const struct requester *member, const struct requester *rival) {
    return rival->earlier[member->has_ranges ? REQUEST_ALL : REQUEST_RANGED];
}

static struct requester *find_conflict(const struct requester *member, struct requester *rival) {
    while (rival != NULL && !conflict(member, rival)) {
        rival = next_rival(member, rival);
    }
    return rival;
}

static void watch(struct requester *member, struct requester *from) {
    member->watched = find_conflict(member, from);
    if (member->watched != NULL) {
        list_append(&member->watched->watchers, REQUEST_WATCHERS, member);
    }
}

/* ---- Requesting ---- */

bool request_join(struct cc *cc, struct txn *txn) {
    struct request_table *table = table_of(cc);
    struct requester *member = requester_of(txn);
    if (member->stage != REQUEST_NEW) {
        return false;
    }

    member->txn = txn;
    member->stage = REQUEST_JOINED;
    list_append(&table->all, REQUEST_ALL, member);
    if (table->joined == NULL) {
        table->joined = member;
    }
    return true;
}

static bool can_grant(const struct request *request) {
    const struct request *ahead = request->ahead;
    if (ahead == NULL) {
        return true;
    }
    return !request->exclusive && !ahead->exclusive && ahead->granted;
}

/* Appends a new request to the member's list, and to `queue` unless that is NULL. The request is granted unless one
 * ahead of it blocks it. member->missing counts the blocked requests. */
ALWAYS_INLINE struct request *add_request(struct cc *cc, struct requester *member, struct request_queue *queue,
                                          bool exclusive) {
    struct request *request = pool_get(&table_of(cc)->requests);
    *request = (struct request){.owner = member, .queue = queue, .exclusive = exclusive, .granted = true};

    if (member->last != NULL) {
        member->last->sibling = request;
    } else {
        member->first = request;
    }
    member->last = request;
    member->txn->work.locks++;
    if (queue == NULL) {
        return request;
    }

    if (queue->last != NULL) {
        request->ahead = queue->last;
        request->ahead->behind = request;
        request->granted = can_grant(request);
        if (!request->granted) {
            member->missing++;
        }
    }
    queue->last = request;
    return request;
}

ALWAYS_INLINE void add_item(struct cc *cc, struct requester *member, const struct footprint_item *item) {
    struct request_queue *queue = NULL;
    if (item->scan) {
        member->has_ranges = true;
    } else {
        queue = record_tail(store_record(cc->store, item->table, item->key));
    }

    struct request *request = add_request(cc, member, queue, item->use != FOOTPRINT_READ);
    request->table = item->table->index;
    request->first = item->key;
    request->last = item->scan ? item->last : item->key;
    request->is_for_row = !item->scan;
    request->pins = !item->scan && !table_is_dense(item->table, item->key);
}

static void add_all_tables(struct cc *cc, struct requester *member) {
    for (int i = 0; i < cc->store->table_count; i++) {
        struct footprint_item all = {
            .table = &cc->store->tables[i], .use = FOOTPRINT_INSERT, .scan = true, .key = INT64_MIN, .last = INT64_MAX};
        add_item(cc, member, &all);
    }
}

void request_footprint(struct cc *cc, struct txn *txn) {
    const struct footprint *footprint = txn_footprint(cc, txn);
    if (footprint == NULL) {
        add_all_tables(cc, requester_of(txn));
    } else {
        for (size_t i = 0; i < footprint->count; i++) {
            const struct footprint_item *item = &footprint->items[i];
            bool is_empty_range = item->scan && item->key > item->last;
            if (!is_empty_range) {
                add_item(cc, requester_of(txn), item);
            }
        }
    }

    request_finish(cc, txn);
}

void request_exclusive(struct cc *cc, struct txn *txn, struct request_queue *queue) {
    if (queue->last == NULL || queue->last->owner != requester_of(txn)) {
        add_request(cc, requester_of(txn), queue, /* exclusive */ true)->is_for_partition = true;
    }
}

static bool is_free(const struct requester *member) { return member->missing == 0 && member->watched == NULL; }

/* Names the wait of a blocked transaction after its first request that is not granted. */
static void name_wait(struct cc *cc, const struct requester *member) {
    const struct request *request = member->first;
    while (request != NULL && request->granted) {
        request = request->sibling;
    }

    /* Without such a request, it waits for a range, or for its place in the sequence. */
    struct awaited awaited = {.kind = member->watched != NULL ? AWAITS_TABLE : AWAITS_UNNAMED};
    if (request != NULL) {
        awaited.kind = request->is_for_partition ? AWAITS_PARTITION : AWAITS_ROW;
    }
    if (request != NULL && request->is_for_row) {
        awaited.table = &cc->store->tables[request->table];
        awaited.key = request->first;
    }
    txn_rename_wait(cc, member->txn, awaited);
}

void request_run(struct cc *cc, struct txn *txn) {
    struct requester *member = requester_of(txn);
    CHECK(member->stage == REQUEST_BLOCKED && is_free(member));
    member->stage = REQUEST_STARTED;
    table_of(cc)->blocked--;
    table_of(cc)->started++;
    if (txn->state == TXN_WAITING) {
        txn_wake(cc, txn);
    }
}

void request_finish(struct cc *cc, struct txn *txn) {
    struct request_table *table = table_of(cc);
    struct requester *member = requester_of(txn);
    CHECK(member == table->joined); /* transactions make their requests in order of arrival (invariant 1) */
    table->joined = member->later[REQUEST_ALL];

    struct requester *first_rival = member->has_ranges ? member->earlier[REQUEST_ALL] : table->ranged.last;
    watch(member, first_rival);
    if (member->has_ranges) {
        list_append(&table->ranged, REQUEST_RANGED, member);
    }

    member->stage = REQUEST_BLOCKED;
    table->blocked++;
    if (is_free(member)) {
        request_run(cc, txn);
    } else {
        name_wait(cc, member);
    }
}

/* ---- Leaving ---- */

static void run_if_free(struct cc *cc, const struct requester *member) {
    if (is_free(member) && !table_of(cc)->stays_blocked) {
        request_run(cc, member->txn);
    } else if (cc->harness->rename_wait != NULL) {
        name_wait(cc, member);
    }
}

static void dequeue(struct cc *cc, const struct request *request) {
    struct request *behind = request->behind;
    if (behind != NULL) {
        behind->ahead = request->ahead;
    } else {
        request->queue->last = request->ahead;
    }
    if (request->ahead != NULL) {
        request->ahead->behind = behind;
    }

    /* Grants the requests that this one has held up. */
    for (; behind != NULL && !behind->granted && can_grant(behind); behind = behind->behind) {
        behind->granted = true;
        behind->owner->missing--;
        run_if_free(cc, behind->owner);
    }

    if (request->pins) { /* the request has kept the record of a sparse key alive */
        /* The queue is the record's tail, so the record lies directly before it. */
        struct record *record = (struct record *)(void *)request->queue - 1;
        store_release(cc->store, &cc->store->tables[request->table], request->first, record);
    }
}

static void hand_on_watchers(struct cc *cc, struct requester *member) {
    while (member->watchers.first != NULL) {
        struct requester *watcher = member->watchers.first;
        list_remove(&member->watchers, REQUEST_WATCHERS, watcher);
        watch(watcher, next_rival(watcher, member));
        run_if_free(cc, watcher);
    }
}

void request_leave(struct cc *cc, struct txn *txn) {
    struct request_table *table = table_of(cc);
    struct requester *member = requester_of(txn);
    if (member->stage == REQUEST_NEW) {
        return;
    }

    for (const struct request *request = member->first; request != NULL; request = request->sibling) {
        if (request->queue != NULL) {
            dequeue(cc, request);
        }
    }
    if (member->first != NULL) {
        pool_put_chain(&table->requests, member->first, member->last);
    }

    /* A transaction with conflicts over ranges waits for ("watches") only the latest earlier rival. So the watchers
     * of the leaving transaction need their next rival. */
    hand_on_watchers(cc, member);
    if (member->watched != NULL) {
        list_remove(&member->watched->watchers, REQUEST_WATCHERS, member);
    }

    if (member->has_ranges) {
        list_remove(&table->ranged, REQUEST_RANGED, member);
    }
    list_remove(&table->all, REQUEST_ALL, member);
    if (table->joined == member) { /* it was the next to make its requests */
        table->joined = member->later[REQUEST_ALL];
    }

    if (member->stage == REQUEST_BLOCKED) {
        table->blocked--;
    } else if (member->stage == REQUEST_STARTED) {
        table->started--;
    }
}

void request_commit(struct cc *cc, struct txn *txn) {
    txn_publish(txn, cc->store, /* private_writes */ false);
    request_leave(cc, txn);
}

/* Adds the blocker to `out` and counts `room` down, unless the blocker is listed already. */
static void list_blocker(const struct cc *cc, struct requester *blocker, struct txn_list *out, size_t *room) {
    if (blocker->listing != table_of(cc)->listings) {
        blocker->listing = table_of(cc)->listings;
        vector_push(out, blocker->txn);
        *room -= 1;
    }
}

void request_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count) {
    table_of(cc)->listings++; /* a new mark, by which list_blocker recognizes duplicates */
    const struct requester *member = requester_of(waiting);
    size_t room = max_count;

    /* Conflicts in the queues of single rows. */
    for (const struct request *request = member->first; request != NULL && room > 0; request = request->sibling) {
        if (request->granted) {
            continue;
        }
        for (const struct request *ahead = request->ahead; ahead != NULL && room > 0; ahead = ahead->ahead) {
            if (request->exclusive || ahead->exclusive) {
                list_blocker(cc, ahead->owner, out, &room);
            }
        }
    }

    /* Conflicts with ranges. */
    struct requester *rival = member->watched;
    while (rival != NULL && room > 0) {
        list_blocker(cc, rival, out, &room);
        if (room > 0) {
            rival = find_conflict(member, next_rival(member, rival));
        }
    }
}

/* ---- Accesses: a started transaction holds all its locks ---- */

enum cc_status request_read(struct cc *cc, struct txn *txn, struct row *row, enum intent intent, enum patience patience,
                            struct version **seen) {
    (void)txn;
    (void)patience;
    row->claimed = txn_claimed_by_lock(intent);
    if (cc->store->settles) {
        *seen = store_see(cc->store, row->table, row->key, row->record);
    } else {
        *seen = store_newest(cc->store, row->table, row->key, row->record);
    }
    return CC_OK;
}

enum cc_status request_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                             enum patience patience, struct version **base) {
    (void)txn;
    (void)change;
    (void)patience;
    *base = store_newest(cc->store, row->table, row->key, row->record);
    return CC_OK;
}
