#include "sim/core/kit/version/timestamp.h"

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/kit/version/snapshot.h"

static struct timestamp_txn *tail_of(const struct txn *txn) { return txn->tail; }

enum cc_status timestamp_begin(struct cc *cc, struct txn *txn) {
    snapshot_open(cc, txn); /* the list of snapshots serves as the list of live transactions, oldest first */
    return CC_OK;
}

void timestamp_rollback(struct cc *cc, struct txn *txn, uint32_t mark) {
    (void)mark;
    timestamp_wake(cc, txn);
}

void timestamp_stop(struct cc *cc) {
    struct timestamp_state *state = cc->state;
    vector_free(&state->stale);
}

/* ---- Waiting ---- */

void timestamp_stop_waiting(struct txn *txn) {
    struct timestamp_txn *tail = tail_of(txn);
    if (tail->waits_for == NULL) {
        return;
    }

    if (tail->previous != NULL) {
        tail_of(tail->previous)->next = tail->next;
    } else {
        tail_of(tail->waits_for)->first_waiter = tail->next;
    }
    if (tail->next != NULL) {
        tail_of(tail->next)->previous = tail->previous;
    }

    tail->waits_for = NULL;
    tail->next = tail->previous = NULL;
}

enum cc_status timestamp_wait(struct cc *cc, struct txn *txn, const struct version *version, enum patience patience) {
    if (patience == NOWAIT) {
        txn_explain(cc, txn, version->writer, CAUSE_WROTE, NULL);
        return txn_fail(txn, REASON_NOWAIT);
    }
    if (patience == SKIP_LOCKED) {
        return CC_SKIP;
    }

    struct txn *writer = txn_find(cc, version->writer);
    CHECK(writer != NULL && writer->id < txn->id); /* a transaction waits only for an older one (invariant 1) */
    return timestamp_wait_for(txn, writer);
}

enum cc_status timestamp_wait_for(struct txn *txn, struct txn *writer) {
    struct timestamp_txn *tail = tail_of(txn);
    if (tail->waits_for == writer) {
        return CC_WAIT;
    }

    timestamp_stop_waiting(txn);
    tail->waits_for = writer;
    tail->next = tail_of(writer)->first_waiter;
    if (tail->next != NULL) {
        tail_of(tail->next)->previous = txn;
    }
    tail_of(writer)->first_waiter = txn;
    return CC_WAIT;
}

void timestamp_wake(struct cc *cc, struct txn *txn) {
    struct txn *last = tail_of(txn)->first_waiter;
    while (last != NULL && tail_of(last)->next != NULL) {
        last = tail_of(last)->next;
    }

    /* Waiters join at the front of the list, so this wakes the earliest one first. */
    struct txn *waiter = last;
    while (waiter != NULL) {
        struct txn *next = tail_of(waiter)->previous;
        timestamp_stop_waiting(waiter);
        txn_wake(cc, waiter);
        waiter = next;
    }
}

void timestamp_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count) {
    (void)cc;
    if (tail_of(waiting)->waits_for != NULL && max_count > 0) {
        vector_push(out, tail_of(waiting)->waits_for);
    }
}

/* ---- Clearing obsolete stamps ---- */

static bool is_absent(const struct row *row) {
    for (const struct version *version = row->record->newest; version != NULL; version = version->older) {
        if (version->stamp != 0) {
            return version->absent;
        }
    }
    return row->table->initially_absent || !table_is_dense(row->table, row->key);
}

static bool has_stamps(struct record *record) {
    const struct timestamp_mark *mark = timestamp_mark_of(record);
    return (mark->read | mark->gap | mark->erased) != 0;
}

/* Queues the transaction's absent rows, so that their stamps are cleared later. An existing row is queued by the
 * transaction that deletes it. */
static void note_stale(struct timestamp_state *state, const struct txn *txn) {
    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        if (row->record != row->table->end && is_absent(row) && has_stamps(row->record)) {
            struct timestamp_stale stale = {.table = row->table, .key = row->key, .id = txn->id};
            vector_push(&state->stale, stale);
        }
    }
}

static void clear_if_obsolete(uint64_t *stamp, uint64_t oldest) {
    if (*stamp < oldest) {
        *stamp = 0;
    }
}

static void wipe(struct cc *cc, const struct timestamp_stale *stale, uint64_t oldest) {
    struct record *record = store_record(cc->store, stale->table, stale->key);
    struct timestamp_mark *mark = timestamp_mark_of(record);
    clear_if_obsolete(&mark->read, oldest);
    clear_if_obsolete(&mark->gap, oldest);
    clear_if_obsolete(&mark->erased, oldest);
    store_release(cc->store, stale->table, stale->key, record);
}

static void wipe_stale(struct cc *cc, struct timestamp_state *state) {
    uint64_t oldest = cc->snapshot_first != NULL ? cc->snapshot_first->id : UINT64_MAX;
    while (state->first < state->stale.count && state->stale.items[state->first].id < oldest) {
        wipe(cc, &state->stale.items[state->first], oldest);
        state->first++;
    }

    /* Compacting the queue only when half of it is done takes amortised constant time. */
    if (state->first * 2 >= state->stale.count) {
        state->stale.count -= state->first;
        if (state->stale.count > 0) {
            memmove(state->stale.items, state->stale.items + state->first,
                    state->stale.count * sizeof *state->stale.items);
        }
        state->first = 0;
    }
}

void timestamp_end(struct cc *cc, struct txn *txn) {
    struct timestamp_state *state = cc->state;
    timestamp_stop_waiting(txn);
    timestamp_wake(cc, txn);
    note_stale(state, txn);
    snapshot_close(cc, txn);
    wipe_stale(cc, state);
}

/* ---- Gaps ---- */

enum cc_status timestamp_range(struct cc *cc, struct txn *txn, const struct range *range, enum intent intent,
                               enum patience patience) {
    (void)cc;
    (void)intent;
    (void)patience;
    struct timestamp_mark *mark = timestamp_mark_of(range->row->record);
    mark->gap = timestamp_max(mark->gap, txn->id);
    return CC_OK;
}

enum cc_status timestamp_enter_gap(struct cc *cc, struct txn *txn, struct row *row,
                                   bool (*bounds_gap)(const struct record *)) {
    int64_t bound_key;
    struct record *bound = store_next(cc->store, row->table, row->key, bounds_gap, &bound_key);
    if (bound == row->record) {
        return CC_OK; /* the key already bounds a gap, so scans stamp its record */
    }

    uint64_t scanned = timestamp_mark_of(bound)->gap;
    if (scanned > txn->id) {
        return timestamp_refuse(cc, txn, scanned, CAUSE_SCANNED, row);
    }

    struct timestamp_mark *mark = timestamp_mark_of(row->record);
    mark->gap = timestamp_max(mark->gap, scanned);
    return CC_OK;
}
