/* sql_own_change.c - finds a change that only one version makes to a column or a table that both have.
 *
 * The work may have moved, so such a change does not show that a version is wrong. But nothing shows that the work is the
 * same either. Two kinds of columns only keep the books, and are exempt: a version column, and a column that gets the
 * clock. */
#include "sim/sql/data/sql_time.h"
#include "sim/sql/define/sql_draft.h"
#include "workloads/sql/likeness/sql_edition.h"

/* ---- Columns that keep the books ---- */

struct column_uses {
    const struct sql_edition *version;
    const struct sql_measure *measure;
    bool is_assigned, is_tested;
    bool has_other_than_count, has_other_than_clock; /* among its assignments */
};

static bool is_column(const struct sql_expr *expr, const char *name) {
    return expr->op == SQL_COLUMN && sql_same_name(expr->name, name);
}

static bool is_one(const struct sql_expr *expr) {
    expr = sql_expr_without_cast(expr);
    return expr->op == SQL_VALUE && expr->value == 1;
}

/* Returns the expression with which a step sets the variable, or else `expr` itself. */
static const struct sql_expr *resolved(const struct sql_script *script, const struct sql_expr *expr) {
    expr = sql_expr_without_cast(expr);
    for (size_t i = 0; i < script->steps.count && expr->op == SQL_VARIABLE; i++) {
        const struct sql_statement *step = script->steps.items[i];
        for (size_t k = 0; step->query != NULL && k < step->stores.count && k < step->query->items.count; k++) {
            if (step->stores.items[k] == (size_t)expr->value) {
                return sql_expr_without_cast(step->query->items.items[k].expr);
            }
        }
    }
    return expr;
}

static bool counts_up(const struct sql_script *script, const struct sql_expr *expr, const char *column) {
    expr = resolved(script, expr);
    if (expr->op != SQL_ADD) {
        return false;
    }
    const struct sql_expr *left = resolved(script, expr->args.items[0]);
    const struct sql_expr *right = resolved(script, expr->args.items[1]);
    return (is_column(left, column) && is_one(right)) || (is_one(left) && is_column(right, column));
}

/* A conversion such as datetime('now') counts, but a later time such as now() + interval '1 day' does not. */
static bool is_clock(const struct sql_script *script, const struct sql_expr *expr) {
    expr = resolved(script, expr);
    SCOPED_TEXT(words);
    if (expr->op == SQL_FUNCTION) {
        text_add(&words, "%s()", expr->name);
    } else if (expr->op == SQL_VALUE && expr->value != SQL_NULL &&
               sql_kind_of(&script->values, expr->value) == SQL_TEXT) {
        text_add(&words, "'%s'", sql_text_of(&script->values, expr->value));
    }
    if (sql_time_is_read(text_string(&words))) {
        return true;
    }
    return expr->op == SQL_FUNCTION && expr->args.count > 0 && is_clock(script, expr->args.items[expr->args.count - 1]);
}

static void note_test(void *context, const struct sql_expr *expr) {
    struct column_uses *uses = context;
    if (expr->op != SQL_EQ) {
        return;
    }
    const struct sql_expr *left = expr->args.items[0], *right = expr->args.items[1];
    const char *column = uses->measure->column;
    uses->is_tested |=
        (is_column(left, column) && right->op != SQL_VALUE) || (is_column(right, column) && left->op != SQL_VALUE);
}

static void note_uses(void *context, const struct sql_query *query) {
    struct column_uses *uses = context;
    const struct sql_script *script = &uses->version->script;
    const struct sql_measure *measure = uses->measure;
    if (!sql_query_changes(query) || !sql_same_name(sql_edition_target(query), measure->relation->name)) {
        return;
    }

    sql_reach_exprs(NULL, query->where, note_test, uses);
    for (size_t i = 0; i < query->assignments.count; i++) {
        const struct sql_assignment *assignment = &query->assignments.items[i];
        if (!sql_same_name(assignment->name, measure->column)) {
            continue;
        }

        /* An upsert may pass the clock on, as in `at = excluded.at`. Only the clock makes such a time unsteady. */
        bool is_time = sql_kind_is_moment(measure->relation->columns.items[measure->cell].type.kind);
        bool passes_clock = is_time && !measure->is_steady && is_column(assignment->expr, measure->column);
        uses->is_assigned = true;
        uses->has_other_than_count |= !counts_up(script, assignment->expr, measure->column);
        uses->has_other_than_clock |= !passes_clock && !is_clock(script, assignment->expr);
    }
}

static bool is_running_query(const struct sql_edition *version, const struct sql_statement *step) {
    return step->command == SQL_QUERY && (version->running_types >> step->session & 1) != 0;
}

bool sql_own_change_is_exempt(const struct sql_edition *version, const struct sql_measure *measure) {
    struct column_uses uses = {.version = version, .measure = measure};
    for (size_t i = 0; i < version->script.steps.count; i++) {
        if (is_running_query(version, version->script.steps.items[i])) {
            sql_reach_queries(version->script.steps.items[i]->query, note_uses, &uses);
        }
    }
    bool is_version_column = uses.is_tested && !uses.has_other_than_count;
    return uses.is_assigned && (is_version_column || !uses.has_other_than_clock);
}

/* ---- The changes ---- */

/* One version, with its writes in the form of sql_edition.writes. */
struct writer {
    struct sql_edition *version;
    struct sql_names written; /* by the text of any running type */
    struct sql_names sent;    /* by the calls of the experiment */
};

static struct writer writer_of(struct sql_edition *version) {
    struct writer writer = {.version = version};
    for (size_t i = 0; i < version->script.steps.count; i++) {
        if (is_running_query(version, version->script.steps.items[i])) {
            sql_edition_list_writes(version, version->script.steps.items[i]->query, &writer.written);
        }
    }
    for (size_t i = 0; i < version->play.statements.count; i++) {
        const struct sql_play_statement *record = &version->play.statements.items[i];
        if (record->outcome == SQL_PLAY_OK && record->statement->command == SQL_QUERY) {
            sql_edition_list_writes(version, record->statement->query, &writer.sent);
        }
    }
    return writer;
}

/* `total` is a MEASURE_TOTAL. Generated keys make the cells unsteady, and then only the total can be compared. */
static bool column_agrees(const struct sql_edition *version, const struct sql_edition *other,
                          const struct sql_measure *total) {
    const struct sql_measure *cells = total - 1;
    bool compares_cells = cells->is_steady && sql_measure_find(other, cells)->is_steady;
    return sql_measure_agrees(version, other, compares_cells ? cells : total);
}

/* `rows` is a MEASURE_ROWS. A DELETE and an INSERT can keep the number of rows, so the steady columns count too. */
static bool table_agrees(const struct sql_edition *version, const struct sql_edition *other,
                         const struct sql_measure *rows) {
    for (size_t i = 0; i < version->measures.count; i++) {
        const struct sql_measure *total = &version->measures.items[i];
        if (total->relation != rows->relation || total->kind != MEASURE_TOTAL || !total->is_steady) {
            continue;
        }

        const struct sql_measure *others = sql_measure_find(other, total);
        if (others != NULL && others->is_steady && !column_agrees(version, other, total) &&
            !sql_own_change_is_exempt(version, total) && !sql_own_change_is_exempt(other, others)) {
            return false;
        }
    }
    return sql_measure_agrees(version, other, rows);
}

static struct unseen find_change(const struct writer *own, const struct writer *other, const char *name) {
    static const struct {
        const char *verb;
        enum sql_measure_kind kind;
        bool (*agrees)(const struct sql_edition *, const struct sql_edition *, const struct sql_measure *);
    } verbs[] = {{"inserts into", MEASURE_ROWS, table_agrees},
                 {"deletes from", MEASURE_ROWS, table_agrees},
                 {"updates", MEASURE_TOTAL, column_agrees}};

    for (size_t i = 0; i < own->version->measures.count; i++) {
        const struct sql_measure *measure = &own->version->measures.items[i];
        for (size_t k = 0; k < sizeof verbs / sizeof *verbs; k++) {
            SCOPED_TEXT(write);
            sql_edition_add_write(verbs[k].verb, measure->relation->name, measure->column, &write);
            bool is_own = measure->kind == verbs[k].kind && sql_names_have(&own->written, write.bytes) &&
                          !sql_names_have(&other->written, write.bytes);
            if (!is_own || sql_measure_find(other->version, measure) == NULL ||
                sql_own_change_is_exempt(own->version, measure)) {
                continue;
            }

            if (!sql_names_have(&own->sent, write.bytes) || !verbs[k].agrees(own->version, other->version, measure)) {
                return unseen_of(UNSEEN_CHANGE, "only the %s version %s", name, write.bytes);
            }
        }
    }
    return (struct unseen){0};
}

struct unseen sql_own_change_find(struct sql_edition *old, struct sql_edition *new) {
    struct writer of_old = writer_of(old), of_new = writer_of(new);
    struct unseen added = find_change(&of_new, &of_old, "new");
    return added.kind != UNSEEN_NOTHING ? added : find_change(&of_old, &of_new, "old");
}
