/* sql_heap.c - the table of the ways in which the products differ, and the functions that build this executor's
 * steps.
 *
 * The other files of this folder ask for a fact, such as `locks_late`, and never for a product. */
#include "sim/sql/heap/sql_heap.h"

#include "sim/core/base/assertion.h"
#include "sim/sql/heap/sql_heap_shared.h"

const struct sql_executor sql_heap_executor = {
    .plan = sql_heap_plan,
    .read = sql_heap_read,
    .lock = sql_heap_lock,
    .change = sql_heap_change,
    .insert = sql_heap_insert,
};

const struct sql_heap_facts *sql_heap_facts_of(const struct sql_unit *unit) {
    CHECK(!sql_is_innodb(unit->dialect)); /* MySQL and MariaDB use sim/sql/clustered */
    static const struct sql_heap_facts facts[] = {
        [SQL_STANDARD] = {.checks_unique_at_end = true},
        [SQL_POSTGRES] = {.joins_subqueries = true, .locks_late = true, .scans_by_place = true, .locks_tables = true},
        [SQL_SQLITE] = {.acts_at_once = true},
        [SQL_SQLSERVER] = {.checks_unique_at_end = true},
        [SQL_ORACLE] = {.checks_unique_at_end = true},
    };
    return &facts[unit->dialect];
}

bool sql_heap_sees_own_writes(const struct sql_unit *unit) {
    return !sql_heap_facts_of(unit)->locks_late || unit->context->is_direct;
}

struct sql_access *sql_heap_access(struct sql_unit *unit, enum step_kind kind, struct sql_index *index, int cursor,
                                   int row, enum sql_purpose purpose) {
    struct sql_access *access = sql_access_new(unit, kind, index, cursor, row, purpose);
    const struct sql_heap_cause *cause = unit->own;
    if (cause != NULL) {
        access->reference = cause->reference;
        access->part.recent = cause->recent;
        if (purpose == SQL_TO_SEARCH || purpose == SQL_TO_LOCK) {
            access->purpose = cause->purpose;
        }
    }
    return access;
}

struct sql_access *sql_heap_row_access(struct sql_unit *unit, enum step_kind kind, const struct sql_relation *relation,
                                       int row, enum sql_purpose purpose) {
    return sql_heap_access(unit, kind, sql_rows_of(relation), sql_row_key(relation, row), row, purpose);
}

void sql_heap_set_strength(struct sql_access *access, enum sql_strength strength) {
    if (strength == SQL_UNLOCKED) {
        access->form.locking = LOCKING_NONE;
    } else if (sql_strength_is_exclusive(strength)) {
        access->form.locking = LOCKING_UPDATE;
    } else {
        access->form.locking = LOCKING_SHARE;
    }
    access->weak = strength == SQL_FOR_KEY_SHARE || strength == SQL_FOR_NO_KEY_UPDATE;
}

struct sql_access *sql_heap_latest_lock(struct sql_unit *unit, const struct sql_relation *relation, int row,
                                        enum sql_strength strength) {
    struct sql_access *access = sql_heap_row_access(unit, STEP_SELECT, relation, row, SQL_TO_CHANGE);
    sql_heap_set_strength(access, strength);
    access->part.latest = true;
    access->part.updates = true;
    access->answer = sql_registers(unit, 1);
    return access;
}

struct sql_expr *sql_heap_answer_has(struct sql_unit *unit, int answer, int bit) {
    return sql_expr_of(unit->arena, SQL_OVERLAPS, sql_register(unit, answer), sql_constant(unit, bit));
}
