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

/* After a write has missed its row, locks and rechecks the newest version, and sets `insist_register` for the next
 * write. PostgreSQL (`locks_late`) always sets it. Other algorithms set it only if they return the same version
 * again, which would make the write miss forever. Their next write then does not test the row's value, and is the
 * last attempt. */
static void follow_row(struct sql_unit *unit, const struct sql_plan *plan, int insist_register, int skip_label) {
    const struct sql_source *target = plan->query->target;
    bool locks_late = sql_heap_facts_of(unit)->locks_late;
    int value_register = sql_row_value(target->relation, target->row);
    int missed_value_register = sql_fresh(unit, sql_register(unit, value_register));
    if (!locks_late) {
        sql_if(unit, sql_register(unit, insist_register), skip_label);
    }

    struct sql_access *lock = sql_heap_latest_lock(unit, target->relation, target->row, SQL_FOR_NO_KEY_UPDATE);
    lock->part.located = true;
    lock->part.displaces = sql_heap_displacement(unit, plan, target);
    sql_step(unit, lock, skip_label);

    /* Skip a row that this statement has written itself. */
    sql_if(unit, sql_heap_answer_has(unit, lock->answer, PART_IS_NEW), skip_label);
    sql_heap_recheck(unit, plan, skip_label);
    if (locks_late) {
        sql_set(unit, insist_register, sql_constant(unit, 1));
    } else {
        sql_set(unit, insist_register, sql_not(unit, sql_differ(unit, missed_value_register, value_register)));
    }
}

/* Runs the loop that goes on at `next_label` to its end at `ended_label`. Then it loops over the same rows again,
 * each with its new row in `after`. The caller has emptied the buffer before the first loop. */
static int each_again(struct sql_unit *unit, const struct sql_plan *plan, int after, int buffer, int next_label,
                      int ended_label, int done_label) {
    CHECK(after != 0 && ended_label != done_label); /* only an UPDATE has two passes */
    int width = sql_row_width(plan->query->target->relation);
    int total = width + sql_sources_width(plan);
    int saved = sql_registers(unit, total);

    sql_copy(unit, saved, after, width);
    sql_sources_save(unit, plan, saved + width);
    sql_append(unit, buffer, saved, total);
    sql_jump(unit, next_label);

    sql_place(unit, ended_label);
    next_label = sql_each(unit, buffer, saved, total, done_label);
    sql_copy(unit, after, saved, width);
    sql_sources_restore(unit, plan, saved + width);
    return next_label;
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
static int each_computed(struct sql_unit *unit, struct sql_plan *plan, struct sql_heap_write *write, int done_label) {
    /* Unless the engine skips a row that the statement has changed, the statement remembers the keys. */
    bool remembers_keys = may_find_twice(plan) && sql_heap_sees_own_writes(unit);
    int seen_keys = 0;
    if (remembers_keys) {
        seen_keys = sql_buffer_fresh(unit);
    }

    bool has_two_passes = computes_first(unit, plan->query);
    int buffer = 0;
    int search_ended_label = done_label;
    if (has_two_passes) {
        buffer = sql_buffer_fresh(unit);
        search_ended_label = sql_label(unit);
    }

    int next_label = sql_find(unit, plan, search_ended_label);
    if (remembers_keys) {
        sql_remember(unit, seen_keys, sql_row_key(write->relation, write->before), /*width=*/1, next_label);
    }

    write->after = 0; /* a DELETE has no new row */
    if (plan->query->verb == SQL_UPDATE) {
        write->after = sql_row_assign(unit, plan->query, /*in_sequence=*/false);
    }
    if (has_two_passes) {
        return each_again(unit, plan, write->after, buffer, next_label, search_ended_label, done_label);
    }
    return next_label;
}

/* A loop over the rows whose change has begun (sql_heap_write_begin). */
static int each_begun(struct sql_unit *unit, struct sql_plan *plan, struct sql_heap_write *write, int done_label) {
    int next_label = each_computed(unit, plan, write, done_label);
    int insist_register = sql_fresh(unit, sql_constant(unit, 0)); /* a flag that follow_row sets after a miss */
    int attempt_label = sql_place(unit, sql_label(unit));
    int missed_label = sql_label(unit);
    int begun_label = sql_label(unit);

    if (sql_heap_has_new_row(write)) {
        sql_row_validate(unit, write->relation, write->after, write->update, /*spares_serial=*/false);
    }
    sql_heap_write_begin(unit, write, insist_register, missed_label);
    sql_jump(unit, begun_label);

    sql_place(unit, missed_label);
    follow_row(unit, plan, insist_register, next_label);
    if (sql_heap_has_new_row(write)) {
        int recomputed = sql_row_assign(unit, plan->query, /*in_sequence=*/false);
        sql_copy(unit, write->after, recomputed, sql_row_width(write->relation));
    }
    sql_jump(unit, attempt_label);

    sql_place(unit, begun_label);
    return next_label;
}

int sql_heap_change(struct sql_unit *unit, struct sql_query *query, int done_label) {
    struct sql_heap_write write = {.relation = query->target->relation, .before = query->target->row, .update = query};
    struct sql_plan *plan = sql_plan_of(unit, query);
    write.displaces = sql_heap_displacement(unit, plan, query->target);

    int next_label;
    if (sql_heap_facts_of(unit)->checks_unique_at_end && assigns_unique(query)) {
        /* The first pass removes all old entries, so that no new key conflicts with one of them. */
        int buffer = sql_buffer_fresh(unit);
        int ended_label = sql_label(unit);
        next_label = each_begun(unit, plan, &write, ended_label);
        next_label = each_again(unit, plan, write.after, buffer, next_label, ended_label, done_label);
    } else {
        next_label = each_begun(unit, plan, &write, done_label);
    }

    sql_heap_write_end(unit, &write);
    if (sql_heap_has_new_row(&write)) {
        /* RETURNING reads the new row from the target's registers. */
        sql_copy(unit, write.before, write.after, sql_row_width(write.relation));
    }
    sql_count(unit, query, /*amount=*/1);
    return next_label;
}
