/* sql_heap_change.c - UPDATE and DELETE. A statement computes and validates the new row before it waits for the old
 * one, and again after each recheck.
 *
 * For each row, the order is:
 *   1. Find the row, and compute and validate its new values.
 *   2. Write it, on the condition that it is still as it was found. This step may wait.
 *   3. If another transaction has changed the row, the write *misses*. Lock the newest version, test WHERE again,
 *      compute the new values again, and return to 2.
 *   4. Remove the old index entries, add the new ones, and queue the work of the foreign keys.
 *
 * Step 3 is why SET n = n + 1 loses no update at READ COMMITTED. If a search could meet the statement's own writes,
 * all rows are found before the first is written. Otherwise a row that moves ahead in an index would be updated
 * twice. If the product tests uniqueness at the end, all old entries are removed before any new one is added, so
 * that SET id = id + 1 succeeds. */
#include "sim/core/base/assertion.h"
#include "sim/sql/heap/sql_heap_shared.h"

static bool assigns_unique(const struct sql_query *query) {
    const struct sql_relation *relation = query->target->relation;
    for (size_t i = 0; i < relation->indexes.count; i++) {
        const struct sql_index *index = relation->indexes.items[i];
        if (!index->unique) {
            continue;
        }

        for (size_t c = 0; c < index->declared; c++) {
            if (sql_query_assigns(query, index->columns.items[c])) {
                return true;
            }
        }
    }
    return false;
}

/* Locks and rechecks the newest version of a row after a write has missed. An algorithm without locks may return the
 * same old version again, so the write would miss forever. In that case the register `insists` is set: the next
 * write does not test the row's value, and is the last attempt. */
static void follow_row(struct sql_unit *unit, const struct sql_plan *plan, int insists, int skip) {
    const struct sql_source *target = plan->query->target;
    bool locks_late = sql_heap_facts_of(unit)->locks_late;
    int value = sql_row_value(target->relation, target->row);
    int missed_value = sql_fresh(unit, sql_register(unit, value));
    if (!locks_late) {
        sql_if(unit, sql_register(unit, insists), skip);
    }

    struct sql_access *lock = sql_heap_latest_lock(unit, target->relation, target->row, SQL_FOR_NO_KEY_UPDATE);
    lock->part.located = true;
    lock->part.displaces = sql_heap_displacement(unit, plan, target);
    sql_step(unit, lock, skip);

    /* Skip a row that this statement has written itself. */
    sql_if(unit, sql_heap_answer_has(unit, lock->answer, PART_IS_NEW), skip);
    sql_heap_recheck(unit, plan, skip);
    if (locks_late) {
        sql_set(unit, insists, sql_constant(unit, 1));
    } else {
        sql_set(unit, insists, sql_not(unit, sql_differ(unit, missed_value, value)));
    }
}

/* Runs the loop that goes on at `next` to its end at `ended`. Then it loops over the same rows again, each with its new
 * row in `after`. The caller has emptied the buffer before the first loop. */
static int each_again(struct sql_unit *unit, const struct sql_plan *plan, int after, int buffer, int next, int ended,
                      int done) {
    CHECK(after != 0 && ended != done); /* only an UPDATE has two passes */
    int width = sql_row_width(plan->query->target->relation);
    int total = width + sql_sources_width(plan);
    int saved = sql_registers(unit, total);

    sql_copy(unit, saved, after, width);
    sql_sources_save(unit, plan, saved + width);
    sql_append(unit, buffer, saved, total);
    sql_jump(unit, next);

    sql_place(unit, ended);
    next = sql_each(unit, buffer, saved, total, done);
    sql_copy(unit, after, saved, width);
    sql_sources_restore(unit, plan, saved + width);
    return next;
}

/* Whether a subquery in SET could see a row that the statement has changed. */
static bool computes_first(const struct sql_unit *unit, const struct sql_query *query) {
    for (size_t i = 0; i < query->assignments.count; i++) {
        if (query->assignments.items[i].expr->waits) {
            return sql_heap_sees_own_writes(unit);
        }
    }
    return false;
}

/* A join may find a row twice. So may the search of a secondary index, if a rival moves the row's entry ahead. */
static bool may_find_twice(const struct sql_plan *plan) {
    const struct sql_index *index = plan->loops.items[0]->index;
    return plan->loops.count > 1 || (index != NULL && !sql_holds_rows(index));
}

/* A loop over the rows to change. An UPDATE has each new row in write->after. */
static int each_computed(struct sql_unit *unit, struct sql_plan *plan, struct sql_heap_write *write, int done) {
    /* Unless the engine skips a row that the statement has changed, the statement remembers the keys. */
    bool remembers_keys = may_find_twice(plan) && sql_heap_sees_own_writes(unit);
    int seen_keys = 0;
    if (remembers_keys) {
        seen_keys = sql_buffer_fresh(unit);
    }

    bool has_two_passes = computes_first(unit, plan->query);
    int buffer = 0;
    int search_ended = done;
    if (has_two_passes) {
        buffer = sql_buffer_fresh(unit);
        search_ended = sql_label(unit);
    }

    int next = sql_find(unit, plan, search_ended);
    if (remembers_keys) {
        sql_remember(unit, seen_keys, sql_row_key(write->relation, write->before), /*width=*/1, next);
    }

    write->after = 0;
    if (plan->query->verb == SQL_UPDATE) {
        write->after = sql_row_assign(unit, plan->query, /*in_sequence=*/false);
    }
    if (has_two_passes) {
        return each_again(unit, plan, write->after, buffer, next, search_ended, done);
    }
    return next;
}

/* A loop over the rows whose change has begun (sql_heap_write_begin). */
static int each_begun(struct sql_unit *unit, struct sql_plan *plan, struct sql_heap_write *write, int done) {
    int next = each_computed(unit, plan, write, done);
    int insists = sql_fresh(unit, sql_constant(unit, 0)); /* a flag that follow_row sets after a miss */
    int attempt = sql_place(unit, sql_label(unit));
    int missed = sql_label(unit);
    int begun = sql_label(unit);

    if (sql_heap_has_new_row(write)) {
        sql_row_validate(unit, write->relation, write->after, /*spares_serial=*/false);
    }
    sql_heap_write_begin(unit, write, insists, missed);
    sql_jump(unit, begun);

    sql_place(unit, missed);
    follow_row(unit, plan, insists, next);
    if (sql_heap_has_new_row(write)) {
        int recomputed = sql_row_assign(unit, plan->query, /*in_sequence=*/false);
        sql_copy(unit, write->after, recomputed, sql_row_width(write->relation));
    }
    sql_jump(unit, attempt);

    sql_place(unit, begun);
    return next;
}

int sql_heap_change(struct sql_unit *unit, struct sql_query *query, int done) {
    struct sql_heap_write write = {.relation = query->target->relation, .before = query->target->row, .update = query};
    struct sql_plan *plan = sql_plan_of(unit, query);
    write.displaces = sql_heap_displacement(unit, plan, query->target);

    int next;
    if (sql_heap_facts_of(unit)->checks_unique_at_end && assigns_unique(query)) {
        /* The first pass removes all old entries, so that no new key conflicts with one of them. */
        int buffer = sql_buffer_fresh(unit);
        int ended = sql_label(unit);
        next = each_begun(unit, plan, &write, ended);
        next = each_again(unit, plan, write.after, buffer, next, ended, done);
    } else {
        next = each_begun(unit, plan, &write, done);
    }

    sql_heap_write_end(unit, &write);
    if (sql_heap_has_new_row(&write)) {
        /* RETURNING reads the new row from the target's registers. */
        sql_copy(unit, write.before, write.after, sql_row_width(write.relation));
    }
    sql_count(unit, query, /*amount=*/1);
    return next;
}
