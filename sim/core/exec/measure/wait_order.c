#include "sim/core/exec/measure/wait_order.h"

#include <sys/param.h>

#include "sim/core/exec/actor.h"

static void extend_span(struct wait_order_span *span, const struct txn *txn) {
    if (span->attempt != txn->id || span->seen > txn->rows.count) {
        *span = (struct wait_order_span){.attempt = txn->id};
    }

    const struct row *rows = txn->rows.items;
    for (; span->seen < txn->rows.count; span->seen++) {
        const struct row *row = &rows[span->seen];
        bool is_index_entry = row->table->owner != NULL; /* it has only led to a row */
        if (is_index_entry) {
            continue;
        }

        if (!span->has_rows || row_comes_before(row, &rows[span->lowest])) {
            span->lowest = span->seen;
        }
        if (!span->has_rows || row_comes_before(&rows[span->highest], row)) {
            span->highest = span->seen;
        }
        span->has_rows = true;
    }
}

#define RECENT_MAX 16u /* rows or writes that a wait examines. A scan may have thousands */

static uint64_t bit_of(uint32_t statement) { return statement < 64 ? UINT64_C(1) << statement : 0; }

/* Each algorithm stores its locks differently. So a read counts as a lock if its statement has ever waited. */
static bool is_locked(const struct txn *txn, size_t row, uint64_t waiting_statements) {
    for (size_t i = txn->writes.count - MIN(txn->writes.count, RECENT_MAX); i < txn->writes.count; i++) {
        if (txn->writes.items[i].row == row) {
            return true;
        }
    }
    return (waiting_statements & bit_of(txn->rows.items[row].read_statement)) != 0;
}

static size_t position_of(struct wait_order *order, const struct table *table) {
    for (size_t i = 0; i < order->table_count; i++) {
        if (order->table_indexes[i] == table->index) {
            return i;
        }
    }

    if (order->table_count < WAIT_ORDER_TABLES) {
        order->table_indexes[order->table_count++] = table->index;
    }
    return order->table_count - 1;
}

static void note_pairs(struct wait_order *order, const struct txn *txn, size_t type, const struct row *awaited) {
    /* SQL may find its rows in one step, and lock them in the next. Rows found since the awaited row may still be free. */
    bool was_just_found = txn->current.continues && awaited->read_statement + 1 == txn->statement;
    uint32_t found_at = awaited->read_statement != 0 ? awaited->read_statement : txn->statement;
    uint64_t *waiting_statements = &order->waiting_statements[type % WAIT_ORDER_TYPES];
    *waiting_statements |= bit_of(was_just_found ? found_at : txn->statement);

    for (size_t i = txn->rows.count - MIN(txn->rows.count, RECENT_MAX); i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        uint64_t locking = row->read_statement < found_at ? *waiting_statements : 0;
        if (row == awaited || row->table->owner != NULL || !is_locked(txn, i, locking)) {
            continue;
        }

        size_t held = position_of(order, row->table);
        size_t wanted = position_of(order, awaited->table);
        if (held == wanted && row_comes_before(awaited, row)) {
            order->falling_within[held]++;
        } else {
            order->pairs[held][wanted]++;
        }
        order->second_waits++;
        order->has_second_wait[type % WAIT_ORDER_TYPES] = true;
    }
}

/* Advisory locks and the index entries of upserts have no known order. So each wait for a second such lock counts. */
static void note_unordered(struct wait_order *order, const struct txn *txn, size_t type) {
    uint32_t *first = &order->first_unordered[type % WAIT_ORDER_TYPES];
    if (*first == 0 || txn->statement < *first) {
        *first = txn->statement;
    }
    if (txn->statement > *first) {
        order->unordered++;
        order->has_second_wait[type % WAIT_ORDER_TYPES] = true;
    }
}

/* Adds the bit of each table to which a chain of waits leads from `table`. */
static void add_reached(const struct wait_order *order, size_t table, uint32_t *reached) {
    *reached |= 1U << table;
    for (size_t next = 0; next < order->table_count; next++) {
        if (order->pairs[table][next] > 0 && (*reached & (1U << next)) == 0) {
            add_reached(order, next, reached);
        }
    }
}

double wait_order_crossings(const struct wait_order *order) {
    double crossings = (double)order->unordered;
    for (size_t wanted = 0; wanted < order->table_count; wanted++) {
        if (order->pairs[wanted][wanted] > 0 && order->falling_within[wanted] > 0) {
            crossings += (double)order->pairs[wanted][wanted] + (double)order->falling_within[wanted];
        }

        uint32_t reached = 0;
        add_reached(order, wanted, &reached);
        for (size_t held = 0; held < order->table_count; held++) {
            if (held != wanted && (reached & (1U << held)) != 0) {
                crossings += (double)order->pairs[held][wanted];
            }
        }
    }
    return crossings;
}

void wait_order_note(struct wait_order *order, struct actor *actor, size_t type) {
    const struct row *awaited = actor_awaited_row(actor);
    bool is_at_entry = awaited != NULL && awaited->table->owner != NULL;
    bool has_no_order = actor->phase == PHASE_LOCK_TABLE || is_at_entry;
    if (has_no_order && !actor->txn.current.continues) {
        note_unordered(order, &actor->txn, type);
    }
    if (awaited == NULL) {
        return;
    }

    note_pairs(order, &actor->txn, type, awaited);
    struct wait_order_span *span = &actor->row_span;
    extend_span(span, &actor->txn);
    if (!span->has_rows) {
        return;
    }

    const struct row *rows = actor->txn.rows.items;
    if (row_comes_before(&rows[span->lowest], awaited)) {
        order->rising++;
    }
    if (row_comes_before(awaited, &rows[span->highest])) {
        order->falling++;
    }
}

double wait_order_deadlocks(const struct wait_order *order, uint64_t attempts) {
    if (attempts == 0) {
        return 0;
    }
    return (double)order->deadlocks + (double)order->rising * (double)order->falling / (double)attempts;
}
