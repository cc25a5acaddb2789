#include "sim/core/kit/version/safe_time.h"

static struct safe_time_txn *tail_of(const struct txn *txn) { return txn->tail; }

static void append(struct safe_time_list *list, struct txn *txn) {
    struct safe_time_txn *tail = tail_of(txn);
    tail->list = list;
    tail->previous = list->last;
    tail->next = NULL;

    if (list->last != NULL) {
        tail_of(list->last)->next = txn;
    } else {
        list->first = txn;
    }
    list->last = txn;
}

/* Removes the transaction from the list in which it waits, if any. */
static void leave(struct txn *txn) {
    struct safe_time_txn *waiter = tail_of(txn);
    if (waiter->list == NULL) {
        return;
    }

    if (waiter->previous != NULL) {
        tail_of(waiter->previous)->next = waiter->next;
    } else {
        waiter->list->first = waiter->next;
    }
    if (waiter->next != NULL) {
        tail_of(waiter->next)->previous = waiter->previous;
    } else {
        waiter->list->last = waiter->previous;
    }

    waiter->list = NULL;
    waiter->awaited = NULL;
}

void safe_time_prepare(struct safe_time_list *prepared, struct txn *writer, int64_t ts) {
    tail_of(writer)->prepare_ts = ts;
    append(prepared, writer);
}

enum cc_status safe_time_await(const struct safe_time_list *prepared, struct txn *reader, int64_t ts) {
    leave(reader);
    if (prepared->first == NULL || tail_of(prepared->first)->prepare_ts > ts) {
        return CC_OK;
    }

    struct txn *writer = prepared->last;
    while (tail_of(writer)->prepare_ts > ts) {
        writer = tail_of(writer)->previous;
    }

    tail_of(reader)->awaited = writer;
    append(&tail_of(writer)->readers, reader);
    txn_name_wait(reader, AWAITS_SNAPSHOT, /* row */ NULL);
    return CC_WAIT;
}

void safe_time_end(struct cc *cc, struct txn *txn) {
    leave(txn);
    while (tail_of(txn)->readers.first != NULL) {
        struct txn *reader = tail_of(txn)->readers.first;
        leave(reader);
        txn_wake(cc, reader);
    }
}

void safe_time_blockers(const struct txn *reader, struct txn_list *out, size_t max_count) {
    struct txn *writer = tail_of(reader)->awaited;
    for (size_t count = 0; writer != NULL && count < max_count; count++) {
        vector_push(out, writer);
        writer = tail_of(writer)->previous;
    }
}
