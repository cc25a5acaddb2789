/* plain.h - the plain access, of which most simulations consist almost entirely, in one straight line: a read without lock, or
 * an increment in one statement, of a row that the transaction meets for the first time, in a plain world (world.h). From the
 * end of one such access to the price of the next.
 *
 * It does what the phases of statement.c would do, and nothing else: whatever turns out to be unusual - there is no room
 * for another row, the algorithm does not grant the row at once, it is not there - is handed over to them where it stands. Where
 * a workload's accesses are on a list (struct plain_list), its program is not even asked between them.
 * All this is compiled twice: for silent worlds (world.h), into the main loop, and for the others. */
#ifndef CCSIM_EXEC_PLAIN_H
#define CCSIM_EXEC_PLAIN_H

#include "sim/base/wrap.h"
#include "sim/exec/access.h"

#ifdef CCSIM_NO_PLAIN
#define PLAIN_IS_BUILT false
#else
#define PLAIN_IS_BUILT true
#endif

/* ---- Phase functions (walker.c) ---- */

/* Repeats the read after a wait, in a silent world. */
bool plain_read_again(struct world *world, struct actor *actor);
/* End the statement and start the next step: plain_done in a silent world, plain_end in any other. */
bool plain_done(struct world *world, struct actor *actor);
bool plain_end(struct world *world, struct actor *actor);

/* ---- What is rarer: plain.c ---- */

/* From its begin the statement goes the usual way. */
bool plain_begin_slowly(struct world *world, struct actor *actor, struct table *table, int64_t key,
                        struct plain_change change);
/* The same from where the algorithm has answered: to the begin of the statement; to the read of the row with this number, or to
 * the claim of it once it was read. It had passed `hops` versions before. */
bool plain_leave_at_begin(struct world *world, struct actor *actor, struct table *table, int64_t key,
                          struct plain_change change, enum cc_status status);
bool plain_leave_at_read(struct world *world, struct actor *actor, uint32_t row, struct plain_change change,
                         enum cc_status status, struct version *seen, uint32_t hops);
bool plain_leave_at_claim(struct world *world, struct actor *actor, uint32_t row, struct plain_change change,
                          enum cc_status status, struct version *base, uint32_t hops);
/* In a silent world the row with this number has to be waited for. */
bool plain_wait(struct world *world, struct actor *actor, uint32_t row, struct plain_change change);
/* The program is asked for its next step. */
bool plain_ask(struct world *world, struct actor *actor);

/* ---- One row ---- */

ALWAYS_INLINE enum intent plain_intent(struct plain_change change) { return change.writes ? SEE_WRITE : SEE; }

/* What an algorithm may ask of the statement at hand. */
ALWAYS_INLINE void plain_open_statement(struct txn *txn, struct plain_change change) {
    txn->intent = (uint8_t)plain_intent(change);
    txn->in_statement = true;
}

/* The row qualifies, and is granted. `answers`: its program will look at the reply. */
ALWAYS_INLINE bool plain_use_row(struct world *world, struct actor *actor, uint32_t number, struct version *seen,
                                 struct plain_change change, bool answers, bool silent) {
    struct txn *txn = &actor->txn;
    struct row *row = &txn->rows.items[number];
    row->visited = true;
    row->read_statement = txn->statement; /* what it saw is another's: the row is new */
    int64_t value = seen->value, after = wrap_add(value, change.adds);
    actor->fold = fold_row(actor->fold, row->key, value, after);
    if (silent && row->claimed == CLAIMED_ALONE) {
        txn_note_write(txn, number, after);
    } else if (change.writes) {
        bool is_private = !silent && world_is_private(world);
        txn_write(txn, &world->store, row, is_private ? NULL : seen, after, false);
    }
    if (answers) {
        actor->only_row = (struct reply_row){.key = row->key, .value = value};
        actor->reply = (struct reply){.count = 1, .rows = &actor->only_row};
    }
    actor->phase = silent ? PHASE_PLAIN_DONE : PHASE_PLAIN_END;
    return price_cpu(world, actor, price_draw(actor, &world->spec->cost.cpu_access));
}

/* Algorithms that do not grant a change with the read are asked for it. */
ALWAYS_INLINE bool plain_claim(struct world *world, struct actor *actor, uint32_t number, const struct version *seen,
                               struct plain_change change, bool answers) {
    struct txn *txn = &actor->txn;
    struct version *base = NULL;
    uint32_t hops = txn->work.hops;
    actor->seen_writer = seen->writer;
    enum cc_status status = world->ops->claim(&world->cc, txn, &txn->rows.items[number], PUT_UPDATE, BLOCK, &base);
    if (status != CC_OK || base->writer != actor->seen_writer) {
        return plain_leave_at_claim(world, actor, number, change, status, base, hops);
    }
    durable_read(world, actor, base);
    return plain_use_row(world, actor, number, base, change, answers, false);
}

ALWAYS_INLINE bool plain_read(struct world *world, struct actor *actor, struct row *row, struct plain_change change,
                              bool answers, bool silent) {
    struct txn *txn = &actor->txn;
    struct version *seen = NULL;
    uint32_t number = txn_row_number(txn, row), hops = silent ? 0 : txn->work.hops;
    enum cc_status status = world->ops->read(&world->cc, txn, row, plain_intent(change), BLOCK, &seen);
    row = &txn->rows.items[number]; /* they may have moved */
    bool is_granted = !change.writes || row->claimed;
    if (silent && status == CC_WAIT) {
        return plain_wait(world, actor, number, change);
    }
    if (status != CC_OK || seen->absent || (silent && !is_granted)) {
        return plain_leave_at_read(world, actor, number, change, status, seen, hops);
    }
    if (!silent) {
        actor->row = number;
        durable_read(world, actor, seen);
        note_walk(world, actor, hops, seen);
    }
    report_read(world, actor, row, seen, true, true);
    return silent || is_granted ? plain_use_row(world, actor, number, seen, change, answers, silent)
                                : plain_claim(world, actor, number, seen, change, answers);
}

/* ---- The statement ---- */

/* Of a row with a dense key that the transaction has not met. */
ALWAYS_INLINE bool plain_make(struct world *world, struct actor *actor, struct table *table, int64_t key,
                              struct plain_change change, bool answers, bool silent) {
    const struct cc_ops *ops = world->ops;
    struct txn *txn = &actor->txn;
    if (!txn_has_room(txn)) {
        return plain_begin_slowly(world, actor, table, key, change);
    }
    if (!silent) {
        plain_open_statement(txn, change);
    }
    if (!silent && ops->statement != NULL) {
        enum cc_status status = ops->statement(&world->cc, txn, plain_intent(change));
        if (status != CC_OK) {
            return plain_leave_at_begin(world, actor, table, key, change, status);
        }
    }
    report_statement(world, actor, true);
    return plain_read(world, actor, txn_add_new(txn, table, key), change, answers, silent);
}

/* A plain access is paid for; or, where there is a list, an attempt begins or goes on. */
ALWAYS_INLINE bool plain_next(struct world *world, struct actor *actor, bool silent) {
    const struct plain_list *list = &world->list;
    if (list->table == NULL) {
        return plain_ask(world, actor);
    }
    uint32_t *position = (uint32_t *)(void *)((char *)actor->registers + list->position_at), made = *position;
    const uint32_t *next = (const uint32_t *)(const void *)((const char *)actor->arguments + list->accesses_at) + made;
    uint32_t access = next[0];
    if (access <= list->asked) {
        return plain_ask(world, actor);
    }
    int64_t key = access >> list->key_shift, adds = access & 1;
    struct plain_change change = {.adds = adds, .writes = adds != 0};
    *position = made + 1;
    count_statement(world, actor, next[1] == 0);
    /* Each access was to a row of its own: if there are no more rows, this one is new. Algorithms may have met others. */
    if (actor->txn.rows.count != made && txn_find_row(&actor->txn, list->table, key) != NULL) {
        return plain_begin_slowly(world, actor, list->table, key, change);
    }
    return plain_make(world, actor, list->table, key, change, false, silent);
}

#endif
