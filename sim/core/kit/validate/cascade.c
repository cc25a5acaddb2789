#include "sim/core/kit/validate/cascade.h"

#include "sim/core/base/assertion.h"
#include "sim/core/kit/txn/cause.h"

struct cascade_link {
    struct txn *dependent, *writer;
    struct cascade_link *next_writer, *previous_writer;       /* in the dependent's list of writers */
    struct cascade_link *next_dependent, *previous_dependent; /* in the writer's list of dependents */
    uint32_t row;                                             /* index in dependent->rows */
    uint32_t since;            /* the dependent's first statement that used the version */
    uint32_t writer_statement; /* the writer's statement that made the version */
    bool read;                 /* false: the version was only overwritten */
};

enum { STATEMENT_MASK = 0x7fffff }; /* a version stores only these bits of its statement's number */

static struct cascade_txn *tail_of(const struct cascade *cascade, const struct txn *txn) {
    return (struct cascade_txn *)(void *)((char *)txn->tail + cascade->tail_offset);
}

void cascade_start(struct cascade *cascade, bool recoverable, size_t tail_offset) {
    *cascade = (struct cascade){.recoverable = recoverable, .tail_offset = tail_offset};
    pool_init(&cascade->links, sizeof(struct cascade_link));
}

void cascade_stop(struct cascade *cascade) { pool_free(&cascade->links); }

/* ---- Links ---- */

static struct cascade_link *link_pair(struct cascade *cascade, struct txn *dependent, struct txn *writer) {
    struct cascade_link *link = pool_get(&cascade->links);
    struct cascade_list *writers = &tail_of(cascade, dependent)->writers;
    struct cascade_list *dependents = &tail_of(cascade, writer)->dependents;
    *link = (struct cascade_link){.dependent = dependent,
                                  .writer = writer,
                                  .previous_writer = writers->last,
                                  .previous_dependent = dependents->last};

    if (writers->last != NULL) {
        writers->last->next_writer = link;
    } else {
        writers->first = link;
    }
    writers->last = link;

    if (dependents->last != NULL) {
        dependents->last->next_dependent = link;
    } else {
        dependents->first = link;
    }
    dependents->last = link;
    return link;
}

static void unlink_pair(struct cascade *cascade, struct cascade_link *link) {
    struct cascade_txn *tail = tail_of(cascade, link->dependent);
    struct cascade_list *writers = &tail->writers;
    struct cascade_list *dependents = &tail_of(cascade, link->writer)->dependents;

    if (link->previous_writer != NULL) {
        link->previous_writer->next_writer = link->next_writer;
    } else {
        writers->first = link->next_writer;
    }
    if (link->next_writer != NULL) {
        link->next_writer->previous_writer = link->previous_writer;
    } else {
        writers->last = link->previous_writer;
    }

    if (link->previous_dependent != NULL) {
        link->previous_dependent->next_dependent = link->next_dependent;
    } else {
        dependents->first = link->next_dependent;
    }
    if (link->next_dependent != NULL) {
        link->next_dependent->previous_dependent = link->previous_dependent;
    } else {
        dependents->last = link->previous_dependent;
    }

    if (tail->awaited == link) {
        tail->awaited = NULL;
    }
    pool_put(&cascade->links, link);
}

static struct cascade_link *find_link(const struct cascade_txn *tail, uint32_t row, const struct txn *writer,
                                      uint32_t writer_statement) {
    /* Recent links are the most likely to match. */
    for (struct cascade_link *link = tail->writers.last; link != NULL; link = link->previous_writer) {
        if (link->row == row && link->writer == writer && link->writer_statement == writer_statement) {
            return link;
        }
    }
    return NULL;
}

/* ---- Access to uncommitted versions ---- */

static enum cc_status await_end(struct cascade *cascade, struct txn *txn, struct txn *writer, enum patience patience) {
    struct cascade_txn *tail = tail_of(cascade, txn);
    if (patience == NOWAIT) {
        return txn_fail(txn, REASON_NOWAIT);
    }
    if (patience == SKIP_LOCKED) {
        return CC_SKIP;
    }

    if (tail->awaited == NULL) {
        tail->awaited = link_pair(cascade, txn, writer);
    }
    CHECK(tail->awaited->writer == writer);
    return CC_WAIT;
}

/* Makes `txn` depend on the writer of an uncommitted version that it reads or overwrites. */
enum cc_status cascade_meet(struct cc *cc, struct cascade *cascade, struct txn *txn, const struct row *row,
                            const struct version *version, enum cascade_how how, enum patience patience) {
    bool is_committed = version->stamp != 0;
    if (is_committed || version->writer == txn->id) {
        return CC_OK;
    }

    struct txn *writer = txn_find(cc, version->writer);
    CHECK(writer != NULL);
    /* A doomed writer will abort, and its dependents with it. */
    if (writer->doomed) {
        return await_end(cascade, txn, writer, patience);
    }

    uint32_t row_number = txn_row_number(txn, row);
    struct cascade_link *link = find_link(tail_of(cascade, txn), row_number, writer, (uint32_t)version->statement);
    if (link == NULL) {
        link = link_pair(cascade, txn, writer);
        link->row = row_number;
        link->since = txn->statement;
        link->writer_statement = (uint32_t)version->statement;
    }
    if (how == CASCADE_READ) {
        link->read = true;
    }
    return CC_OK;
}

/* ---- Rollback ---- */

static void doom_dependent(struct cc *cc, const struct cascade_link *link) {
    txn_explain(cc, link->dependent, link->writer->id, link->read ? CAUSE_DIRTY_READ : CAUSE_DIRTY_WRITE,
                &link->dependent->rows.items[link->row]);
    txn_doom(cc, link->dependent, REASON_CASCADE);
}

void cascade_forget_statement(struct cascade *cascade, struct txn *txn) {
    struct cascade_link *link = tail_of(cascade, txn)->writers.last;
    for (struct cascade_link *previous; link != NULL && link->since == txn->statement; link = previous) {
        previous = link->previous_writer;
        if (!txn->rows.items[link->row].kept) {
            unlink_pair(cascade, link);
        }
    }
}

/* Removes the links of undone overwrites. Links of reads stay, because an undone read still counts. */
static void forget_overwritten(struct cascade *cascade, struct txn *txn, uint32_t mark) {
    struct cascade_link *link = tail_of(cascade, txn)->writers.last;
    for (struct cascade_link *previous; link != NULL && link->since >= mark; link = previous) {
        previous = link->previous_writer;
        if (!link->read) {
            unlink_pair(cascade, link);
        }
    }
}

void cascade_rollback(struct cc *cc, struct cascade *cascade, struct txn *txn, uint32_t mark) {
    forget_overwritten(cascade, txn, mark);
    for (struct cascade_link *link = tail_of(cascade, txn)->dependents.first; link != NULL;
         link = link->next_dependent) {
        if (link->writer_statement >= (mark & STATEMENT_MASK)) {
            doom_dependent(cc, link);
        }
    }
}

/* ---- Commit and abort ---- */

enum cc_status cascade_prepare(const struct cascade *cascade, struct txn *txn) {
    const struct cascade_link *link = tail_of(cascade, txn)->writers.first;
    if (!cascade->recoverable || link == NULL) {
        return CC_OK;
    }
    txn_name_wait(txn, AWAITS_COMMIT, &txn->rows.items[link->row]);
    return CC_WAIT;
}

static void drop_writers(struct cascade *cascade, struct txn *txn) {
    struct cascade_txn *tail = tail_of(cascade, txn);
    while (tail->writers.first != NULL) {
        unlink_pair(cascade, tail->writers.first);
    }
}

/* Removes all dependencies on `txn`, and wakes the dependents that may be able to continue. A needless wake-up is
 * harmless. */
static void drop_dependents(struct cc *cc, struct cascade *cascade, struct txn *txn) {
    struct cascade_txn *tail = tail_of(cascade, txn);
    while (tail->dependents.first != NULL) {
        struct txn *dependent = tail->dependents.first->dependent;
        bool awaited = tail_of(cascade, dependent)->awaited == tail->dependents.first;
        unlink_pair(cascade, tail->dependents.first);

        bool is_unblocked = dependent->locks.queued == NULL && tail_of(cascade, dependent)->writers.first == NULL;
        if (awaited || is_unblocked) {
            txn_wake(cc, dependent);
        }
    }
}

void cascade_commit(struct cc *cc, struct cascade *cascade, struct txn *txn) {
    CHECK(!cascade->recoverable || tail_of(cascade, txn)->writers.first == NULL);
    drop_writers(cascade, txn);
    drop_dependents(cc, cascade, txn);
}

void cascade_abort(struct cc *cc, struct cascade *cascade, struct txn *txn) {
    drop_writers(cascade, txn);
    for (struct cascade_link *link = tail_of(cascade, txn)->dependents.first; link != NULL;
         link = link->next_dependent) {
        if (tail_of(cascade, link->dependent)->awaited != link) {
            doom_dependent(cc, link); /* no effect on a dependent that has passed prepare */
        }
    }
    drop_dependents(cc, cascade, txn);
}

static bool is_listed(const struct txn_list *list, size_t begin, const struct txn *txn) {
    for (size_t i = begin; i < list->count; i++) {
        if (list->items[i] == txn) {
            return true;
        }
    }
    return false;
}

void cascade_blockers(const struct cascade *cascade, const struct txn *waiting, struct txn_list *out,
                      size_t max_count) {
    const struct cascade_txn *tail = tail_of(cascade, waiting);
    /* A transaction waits either for one doomed writer to end, or at prepare for all its writers. */
    if (tail->awaited != NULL) {
        if (max_count > 0) {
            vector_push(out, tail->awaited->writer);
        }
        return;
    }

    size_t begin = out->count;
    for (const struct cascade_link *link = tail->writers.first; link != NULL; link = link->next_writer) {
        if (out->count - begin >= max_count) {
            return;
        }
        if (!is_listed(out, begin, link->writer)) {
            vector_push(out, link->writer);
        }
    }
}
