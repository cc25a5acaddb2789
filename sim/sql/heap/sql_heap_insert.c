/* sql_heap_insert.c - INSERT, ON CONFLICT and REPLACE.
 *
 * An upsert first searches its arbiters, the unique indexes that it watches. Without a conflict it inserts the row
 * speculatively. It starts again if an arbiter has gained a rival meanwhile, or if the conflicting version is replaced
 * before it is locked.
 *
 * The search alone is not enough, because it takes no lock: two sessions can both find the key free. The speculative
 * insert does not wait for such a *rival*. It withdraws its row first, and waits in the next search. So two upserts
 * do not deadlock over their half-inserted rows. */
#include "sim/core/base/assertion.h"
#include "sim/sql/heap/sql_heap_shared.h"

/* An algorithm with a snapshot may refuse a key that no search of the transaction finds. After this many attempts, an
 * upsert therefore fails as a duplicate. PostgreSQL's search finds every key, so it has no such limit. */
enum { ATTEMPTS_MAX = 8 };

struct upsert {
    struct sql_unit *unit;
    struct sql_query *query;
    struct sql_relation *relation;
    int proposed, existing;  /* rows */
    int again, skip, update; /* labels */
};

/* The strength depends on the columns that SET names, not on their new values. */
static enum sql_strength strength_of(const struct sql_query *query) {
    for (size_t i = 0; i < query->assignments.count; i++) {
        if (sql_heap_is_key(query->target->relation, query->assignments.items[i].column)) {
            return SQL_FOR_UPDATE;
        }
    }
    return query->conflict == SQL_CONFLICT_REPLACES ? SQL_FOR_UPDATE : SQL_FOR_NO_KEY_UPDATE;
}

/* DO NOTHING locks nothing. But a transaction that keeps its snapshot fails if it does not see the row. */
static void ignore_existing(const struct upsert *upsert) {
    struct sql_unit *unit = upsert->unit;
    if (sql_heap_facts_of(unit)->locks_late) {
        struct sql_access *access =
            sql_heap_row_access(unit, STEP_SELECT, upsert->relation, upsert->existing, SQL_TO_CHECK_UNIQUE);
        access->part.latest = true;
        access->part.arbitrates = true;
        access->part.probes = true;
        sql_step(unit, access, upsert->again);
    }
    sql_jump(unit, upsert->skip);
}

/* Locks the row that has the key in the register `key`. */
static void lock_existing(const struct upsert *upsert, struct sql_index *index, int key) {
    struct sql_unit *unit = upsert->unit;
    struct sql_access *lock =
        sql_heap_latest_lock(unit, upsert->relation, upsert->existing, strength_of(upsert->query));
    lock->part.arbitrates = true;
    sql_step(unit, lock, upsert->again);

    sql_unless(unit, sql_row_is_in(unit, index, upsert->existing), upsert->again);
    sql_if(unit, sql_differ(unit, key, sql_row_key_in(unit, index, upsert->existing)), upsert->again);
    sql_fail_if(unit, sql_heap_answer_has(unit, lock->answer, PART_IS_NEW),
                (struct sql_failure){.kind = SQL_FAILS_ROW_TWICE, .relation = upsert->relation, .index = index},
                upsert->proposed);
}

/* Updates the locked row, or deletes it if `after` is 0. */
static void replace_existing(const struct upsert *upsert, int after) {
    struct sql_heap_write write = {.relation = upsert->relation, .before = upsert->existing, .after = after};
    if (after != 0) {
        write.update = upsert->query;
    }
    sql_heap_write_begin(upsert->unit, &write, /*insist_register=*/0, upsert->again);
    sql_heap_write_end(upsert->unit, &write);
}

/* Falls through if no row has the proposed key in the index. */
static void search_arbiter(const struct upsert *upsert, struct sql_index *index) {
    struct sql_unit *unit = upsert->unit;
    int vacant_label = sql_label(unit);
    /* A key with NULL cannot conflict, nor can a row that a partial index leaves out. */
    sql_unless(unit, sql_row_has_all(unit, index->columns.items, index->declared, upsert->proposed), vacant_label);
    sql_unless(unit, sql_row_is_in(unit, index, upsert->proposed), vacant_label);

    int key = sql_row_key_in(unit, index, upsert->proposed);
    struct sql_access *probe = sql_heap_access(unit, STEP_SELECT, index, key, upsert->existing, SQL_TO_CHECK_UNIQUE);
    probe->part.probes = true;
    probe->part.latest = true;
    probe->part.located = true; /* an earlier attempt may have found no row */
    sql_step(unit, probe, vacant_label);

    if (upsert->query->conflict == SQL_CONFLICT_IGNORES) {
        ignore_existing(upsert);
    } else if (upsert->query->conflict == SQL_CONFLICT_UPDATES) {
        lock_existing(upsert, index, key);
        sql_jump(unit, upsert->update);
    } else {
        lock_existing(upsert, index, key);
        replace_existing(upsert, /*after=*/0); /* REPLACE deletes the conflicting row */
    }
    sql_place(unit, vacant_label);
}

/* Places the label `again`. */
static void begin_attempt(const struct upsert *upsert, const struct sql_index *arbiter) {
    struct sql_unit *unit = upsert->unit;
    if (sql_heap_facts_of(unit)->locks_late) {
        sql_place(unit, upsert->again);
        return;
    }

    int attempts = sql_fresh(unit, sql_constant(unit, 0));
    sql_place(unit, upsert->again);
    sql_fail_if(unit, sql_expr_of(unit->arena, SQL_EQ, sql_register(unit, attempts), sql_constant(unit, ATTEMPTS_MAX)),
                (struct sql_failure){.kind = SQL_FAILS_DUPLICATE, .relation = upsert->relation, .index = arbiter},
                upsert->proposed);
    sql_set(unit, attempts, sql_expr_of(unit->arena, SQL_ADD, sql_register(unit, attempts), sql_constant(unit, 1)));
}

static void search_arbiters(const struct upsert *upsert) {
    bool has_begun = false;
    for (size_t i = 0; i < upsert->relation->indexes.count; i++) {
        struct sql_index *index = upsert->relation->indexes.items[i];
        if (!sql_is_arbiter(upsert->query, index)) {
            continue;
        }

        if (!has_begun) {
            begin_attempt(upsert, index);
            has_begun = true;
        }
        search_arbiter(upsert, index);
    }

    if (!has_begun) {
        sql_place(upsert->unit, upsert->again);
    }
}

/* Emits DO UPDATE. The row stays locked even if the WHERE of DO UPDATE does not hold. */
static void update_existing(const struct upsert *upsert) {
    struct sql_unit *unit = upsert->unit;
    sql_place(unit, upsert->update);
    sql_unless(unit, upsert->query->where, upsert->skip);
    int after = sql_row_assign(unit, upsert->query, /*in_sequence=*/false);
    sql_row_validate(unit, upsert->relation, after, upsert->query, /*spares_serial=*/false);
    replace_existing(upsert, after);
    sql_copy(unit, upsert->existing, after, sql_row_width(upsert->relation));
}

int sql_heap_insert(struct sql_unit *unit, struct sql_query *query, int done_label) {
    struct sql_relation *relation = query->target->relation;
    bool updates = query->conflict == SQL_CONFLICT_UPDATES;
    CHECK(query->sources.count == (updates ? 2 : 1)); /* the second source is `excluded`, the proposed row */
    struct upsert upsert = {.unit = unit, .query = query, .relation = relation, .existing = query->target->row};
    if (updates) {
        upsert.proposed = query->sources.items[1]->row;
    } else {
        upsert.proposed = sql_row_new(unit, relation);
    }
    upsert.again = sql_label(unit);
    upsert.update = sql_label(unit);

    upsert.skip = sql_each_proposal(unit, query, upsert.proposed, /*draws=*/true,
                                    /*buffers=*/sql_heap_sees_own_writes(unit), done_label);
    sql_row_validate(unit, relation, upsert.proposed, /*update=*/NULL, /*spares_serial=*/false);
    if (query->conflict != SQL_CONFLICT_FAILS) {
        search_arbiters(&upsert);
    }

    /* In PostgreSQL, the other inserter of the key may still roll back, so DO NOTHING must search again. Other
     * algorithms have already waited for that transaction, or will never show its row. */
    bool skips_after_rival = query->conflict == SQL_CONFLICT_IGNORES && !sql_heap_facts_of(unit)->locks_late;
    sql_heap_write_new(unit, query, upsert.proposed, skips_after_rival ? upsert.skip : upsert.again);
    /* RETURNING reads the new row from the target's registers. */
    sql_copy(unit, upsert.existing, upsert.proposed, sql_row_width(relation));

    if (updates) {
        int written_label = sql_label(unit);
        /* An inserted row jumps over the code of DO UPDATE, which only a conflict enters. */
        sql_jump(unit, written_label);
        update_existing(&upsert);
        sql_place(unit, written_label);
    }
    sql_count(unit, query, /*amount=*/1);
    return upsert.skip;
}
