#include "sim/core/kit/validate/committers.h"

#include "sim/core/kit/validate/overlap.h"

static struct roster *list_of(const struct cc *cc) { return cc->state; }
static struct committers_txn *tail_of(const struct txn *txn) { return txn->tail; }
static struct committers_head *head_of(struct record *record) { return record_tail(record); }

/* ---- Before the validation ---- */

struct committers_conflict committers_find_conflict(const struct cc *cc, struct txn *txn) {
    if (list_of(cc)->first == NULL) {
        return (struct committers_conflict){0};
    }

    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        bool was_read = row->read_statement != 0;
        bool depends_on_presence = row->note != 0;
        bool is_accessed = was_read || depends_on_presence || row->own != NULL;
        if (is_accessed && head_of(row->record)->writer != NULL) {
            return (struct committers_conflict){head_of(row->record)->writer, row, SCOPE_ROW};
        }
    }

    for (size_t i = 0; i < txn->scans.count; i++) {
        const struct scan *scan = &txn->scans.items[i];
        for (struct txn *other = list_of(cc)->first; other != NULL; other = roster_next(other)) {
            txn->work.validated++;
            const struct row *written = overlap_write(other, scan->table, scan->first, scan->last);
            if (written != NULL) {
                return (struct committers_conflict){other, written, SCOPE_RANGE};
            }
        }
    }
    return (struct committers_conflict){0};
}

enum cc_status committers_await_writers(struct cc *cc, struct txn *txn) {
    struct committers_conflict conflict = committers_find_conflict(cc, txn);
    tail_of(txn)->awaited = conflict.writer;
    if (conflict.writer == NULL) {
        return CC_OK;
    }
    tail_of(conflict.writer)->is_awaited = true;
    txn_name_wait(txn, AWAITS_COMMIT, conflict.row);
    return CC_WAIT;
}

static void enlist(struct cc *cc, struct txn *txn) {
    if (!tail_of(txn)->is_listed) {
        tail_of(txn)->is_listed = true;
        roster_join(list_of(cc), txn);
    }
}

enum cc_status committers_await_turn(struct cc *cc, struct txn *txn) {
    enlist(cc, txn);
    if (list_of(cc)->first == txn) {
        return CC_OK;
    }
    txn_name_wait(txn, AWAITS_TURN, /* row */ NULL);
    return CC_WAIT;
}

void committers_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count) {
    if (tail_of(waiting)->awaited != NULL && max_count > 0) {
        vector_push(out, tail_of(waiting)->awaited);
    }
    if (tail_of(waiting)->is_listed) {
        struct txn *ahead = list_of(cc)->first;
        for (size_t count = 0; ahead != waiting && count < max_count; count++) {
            vector_push(out, ahead);
            ahead = roster_next(ahead);
        }
    }
}

/* ---- After the validation ---- */

static void set_writer(const struct txn *txn, struct txn *writer) {
    for (size_t i = 0; i < txn->writes.count; i++) {
        head_of(txn_written_row(txn, i)->record)->writer = writer;
    }
}

void committers_join(struct cc *cc, struct txn *txn) {
    enlist(cc, txn);
    set_writer(txn, txn);
}

/* Gives the turn to the next transaction of the queue, if there is one. */
static void leave(struct cc *cc, const struct txn *txn) {
    struct roster *list = list_of(cc);
    bool had_turn = list->first == txn;
    roster_leave(list, txn);
    if (had_turn && list->first != NULL && list->first->state == TXN_WAITING) {
        txn_wake(cc, list->first);
    }
}

static void wake_waiters(struct cc *cc, const struct txn *writer) {
    for (struct txn *waiter = cc->waiting_first; waiter != NULL; waiter = waiter->wait_next) {
        if (tail_of(waiter)->awaited == writer) {
            tail_of(waiter)->awaited = NULL;
            txn_wake(cc, waiter);
        }
    }
}

void committers_commit(struct cc *cc, struct txn *txn) {
    set_writer(txn, NULL);
    txn_publish(txn, cc->store, /* private_writes */ true);
    leave(cc, txn);
    if (tail_of(txn)->is_awaited) {
        wake_waiters(cc, txn);
    }
}

void committers_abort(struct cc *cc, struct txn *txn) {
    if (tail_of(txn)->is_listed) {
        leave(cc, txn);
    }
}
