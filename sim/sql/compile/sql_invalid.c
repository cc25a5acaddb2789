/* sql_invalid.c - the notes on queries that ccsim runs, but that a server rejects (sql_invalid.h).
 *
 * ccsim reads the forms of all products, and converts values freely. It infers types only roughly, so these tests give
 * a note and no error. They cover the common mistakes, not all that a server checks. */
#include "sim/sql/compile/sql_invalid.h"

#include <string.h>

#include "sim/sql/compile/sql_scope.h"
#include "sim/sql/data/sql_function.h"

struct sql_review {
    const struct sql_values *values;
    const char *fault; /* what the server rejects, or NULL */
};

/* ---- PostgreSQL's types ---- */

/* PostgreSQL converts a value by itself only within its family. */
enum family { FAMILY_UNKNOWN, FAMILY_NUMBER, FAMILY_BOOLEAN, FAMILY_TEXT, FAMILY_MOMENT, FAMILY_INTERVAL, FAMILY_UUID };

static enum family family_of_type(struct sql_type type) {
    switch (type.kind) {
    case SQL_INTEGER:
    case SQL_DECIMAL: return type.form == SQL_FORM_BIT ? FAMILY_UNKNOWN : FAMILY_NUMBER;
    case SQL_BOOLEAN: return FAMILY_BOOLEAN;
    case SQL_TEXT: return FAMILY_TEXT;
    case SQL_DATE:
    case SQL_TIMESTAMP: return FAMILY_MOMENT;
    case SQL_INTERVAL: return FAMILY_INTERVAL;
    case SQL_UUID: return FAMILY_UUID;
    default: return FAMILY_UNKNOWN;
    }
}

static enum family family_of(const struct sql_expr *expr) { return family_of_type(expr->type); }

static bool clash(enum family a, enum family b) { return a != b && a != FAMILY_UNKNOWN && b != FAMILY_UNKNOWN; }

static bool has_argument(const struct sql_expr *expr, enum family family) {
    for (size_t i = 0; i < expr->args.count; i++) {
        if (family_of(expr->args.items[i]) == family) {
            return true;
        }
    }
    return false;
}

static bool needs_cast_to(const struct sql_expr *expr, enum family wanted) {
    for (size_t i = 0; i < expr->args.count; i++) {
        if (clash(family_of(expr->args.items[i]), wanted)) {
            return true;
        }
    }
    return false;
}

/* Whether the expression is a quoted text without a digit. */
static bool is_word(const struct sql_values *values, const struct sql_expr *expr) {
    bool is_quoted = expr->op == SQL_VALUE && sql_kind_of(values, expr->value) == SQL_TEXT;
    return is_quoted && strpbrk(sql_text_of(values, expr->value), "0123456789") == NULL;
}

/* For CASE, coalesce() and the like. */
static bool is_mistyped_choice(const struct sql_values *values, const struct sql_expr *choice) {
    for (size_t i = 0; i < choice->args.count; i++) {
        const struct sql_expr *argument = choice->args.items[i];
        bool is_last = i + 1 == choice->args.count;
        bool is_test = choice->op == SQL_CASE && i % 2 == 0 && !is_last; /* WHEN, THEN, .., ELSE */
        enum family wanted = is_test ? FAMILY_BOOLEAN : family_of(choice);
        bool is_word_for_number = wanted == FAMILY_NUMBER && is_word(values, argument);
        if (is_word_for_number || clash(family_of(argument), wanted)) {
            return true;
        }
    }
    return false;
}

static bool is_mistyped_call(const struct sql_values *values, const struct sql_expr *call) {
    enum family first = family_of(call->args.items[0]);
    if (sql_same_name(call->name, "sum") || sql_same_name(call->name, "avg")) {
        return clash(first, FAMILY_NUMBER) && first != FAMILY_INTERVAL;
    }
    if (sql_same_name(call->name, "min") || sql_same_name(call->name, "max")) {
        return first == FAMILY_BOOLEAN || first == FAMILY_UUID;
    }
    if (sql_same_name(call->name, "bool_and") || sql_same_name(call->name, "bool_or") ||
        sql_same_name(call->name, "every")) {
        return clash(first, FAMILY_BOOLEAN);
    }

    if (sql_same_name(call->name, "least") || sql_same_name(call->name, "greatest") ||
        sql_same_name(call->name, "nullif")) {
        return is_mistyped_choice(values, call);
    }

    if (sql_function_takes_numbers(call)) {
        bool rounds_float =
            sql_same_name(call->name, "round") && call->args.count == 2 && call->args.items[0]->type.is_float;
        return rounds_float || needs_cast_to(call, FAMILY_NUMBER);
    }
    bool is_regex_operator = *call->name == '~';
    bool takes_text = sql_function_takes_text(call) || is_regex_operator;
    return takes_text && clash(first, FAMILY_TEXT);
}

static bool is_mistyped(const struct sql_values *values, const struct sql_expr *expr) {
    if (expr->args.count == 0) {
        return false;
    }

    enum family first = family_of(expr->args.items[0]);
    if (sql_operator_compares(expr->op) || expr->op == SQL_IN) {
        return needs_cast_to(expr, first);
    }
    if (sql_operator_is_logical(expr->op)) {
        return needs_cast_to(expr, FAMILY_BOOLEAN);
    }
    if (sql_operator_is_arithmetic(expr->op)) {
        return has_argument(expr, FAMILY_TEXT) || has_argument(expr, FAMILY_BOOLEAN);
    }

    switch (expr->op) {
    case SQL_LIKE:
    case SQL_ILIKE: {
        bool is_enum = expr->args.items[0]->type.labels != 0;
        return needs_cast_to(expr, FAMILY_TEXT) || is_enum;
    }
    case SQL_CONCAT: return !has_argument(expr, FAMILY_TEXT) && !has_argument(expr, FAMILY_UNKNOWN);
    case SQL_CASE:
    case SQL_COALESCE: return is_mistyped_choice(values, expr);
    case SQL_IN_QUERY: return clash(first, family_of(expr->query->items.items[0].expr));
    case SQL_FUNCTION: return is_mistyped_call(values, expr);
    /* A function that the session answers, such as pg_advisory_lock. */
    case SQL_ASK: return strstr(expr->name, "_advisory_") != NULL && needs_cast_to(expr, FAMILY_NUMBER);
    default: return false;
    }
}

/* A column of texts takes any value. */
static bool misfits(const struct sql_expr *value, const struct sql_column *column) {
    bool is_time_of_day = column->type.form == SQL_FORM_TIME && family_of(value) == FAMILY_MOMENT;
    return column->type.kind != SQL_TEXT && !is_time_of_day && clash(family_of(value), family_of_type(column->type));
}

static bool stores_mistyped(const struct sql_query *change) {
    const struct sql_relation *relation = change->target->relation;
    for (size_t i = 0; i < change->assignments.count; i++) {
        const struct sql_assignment *assignment = &change->assignments.items[i];
        if (misfits(assignment->expr, &relation->columns.items[assignment->column])) {
            return true;
        }
    }
    if (change->verb != SQL_INSERT) {
        return false;
    }

    for (size_t i = 0; i < relation->columns.count; i++) {
        int input_column = change->inserted[i];
        bool is_in_input = input_column >= 0;
        if (is_in_input && misfits(change->input->items.items[input_column].expr, &relation->columns.items[i])) {
            return true;
        }
    }
    return false;
}

static bool unites_mistyped(const struct sql_query *query) {
    for (size_t i = 0; i < query->arms.count; i++) {
        for (size_t k = 0; k < query->items.count; k++) {
            if (clash(family_of(query->items.items[k].expr), family_of(query->arms.items[i]->items.items[k].expr))) {
                return true;
            }
        }
    }
    return false;
}

/* ---- Names and groups ---- */

static bool repeats_table(const struct sql_query *query) {
    for (size_t i = 0; i < query->sources.count; i++) {
        const struct sql_source *source = query->sources.items[i];
        if (source->relation == NULL || source->schema != NULL) {
            continue;
        }
        for (size_t k = 0; k < i; k++) {
            if (sql_same_name(source->alias, query->sources.items[k]->alias)) {
                return true;
            }
        }
    }
    return false;
}

static bool has_wrong_schema(const struct sql_source *source) {
    return source != NULL && source->relation != NULL && sql_relation_is_elsewhere(source->relation, source->schema);
}

static bool names_wrong_schema(const struct sql_query *query) {
    for (size_t i = 0; i < query->sources.count; i++) {
        if (has_wrong_schema(query->sources.items[i])) {
            return true;
        }
    }
    return has_wrong_schema(query->target);
}

static bool repeats_column(const struct sql_query *query) {
    for (size_t i = 0; i < query->items.count; i++) {
        const struct sql_item *item = &query->items.items[i];
        if (item->expr->source != NULL && sql_scope_item(query, item->name) != item->expr) {
            return true;
        }
    }
    return false;
}

/* Whether the expression has a column that the query neither returns nor groups by. */
static bool has_hidden_column(const struct sql_query *query, const struct sql_expr *expr) {
    for (size_t i = 0; i < query->items.count; i++) {
        if (sql_strict_alike(query->items.items[i].expr, expr)) {
            return false;
        }
    }
    for (size_t i = 0; i < query->group.count; i++) {
        if (sql_strict_alike(query->group.items[i], expr)) {
            return false;
        }
    }

    for (size_t i = 0; i < expr->args.count; i++) {
        if (has_hidden_column(query, expr->args.items[i])) {
            return true;
        }
    }
    return expr->source != NULL && expr->source->home == query;
}

static bool groups_by_aggregate(const struct sql_query *query) {
    for (size_t i = 0; i < query->group.count; i++) {
        const struct sql_expr *key = query->group.items[i];
        for (size_t k = 0; k < query->aggregates.count; k++) {
            if (key->op == SQL_REGISTER && key->value == query->aggregates.items[k]->column) {
                return true;
            }
        }
    }
    return false;
}

/* ---- The walk ---- */

static const char mistyped[] = "these types without a cast";

static void review_query(struct sql_review *review, const struct sql_query *query);

static void review_expr(void *context, struct sql_expr *expr) {
    struct sql_review *review = context;
    if (review->values->dialect == SQL_POSTGRES && is_mistyped(review->values, expr)) {
        review->fault = mistyped;
    }
    for (size_t i = 0; i < expr->args.count; i++) {
        review_expr(review, expr->args.items[i]);
    }
    review_query(review, expr->query);
}

static const char *fault_of_clauses(const struct sql_query *query, enum sql_dialect dialect) {
    if (dialect == SQL_POSTGRES) {
        bool is_mistyped_change = sql_query_changes(query) && stores_mistyped(query);
        if (is_mistyped_change || unites_mistyped(query)) {
            return mistyped;
        }
        if (query->conflict == SQL_CONFLICT_UPDATES && query->arbiter.count == 0 && query->arbiter_constraint == NULL) {
            return "DO UPDATE without the columns of the conflict";
        }
    }

    if (names_wrong_schema(query)) {
        return "a table that the file creates only in another schema";
    }
    if (dialect != SQL_SQLITE && repeats_table(query)) {
        return "two tables with the same alias";
    }
    if (groups_by_aggregate(query)) {
        return "an aggregate in GROUP BY";
    }
    if (query->having != NULL && sql_is_innodb(dialect) && has_hidden_column(query, query->having)) {
        return "a column in HAVING that the query does not return";
    }
    bool has_no_groups = query->group.count + query->aggregates.count == 0;
    if (query->having != NULL && dialect == SQL_SQLITE && has_no_groups) {
        return "HAVING without GROUP BY";
    }
    return NULL;
}

static void review_query(struct sql_review *review, const struct sql_query *query) {
    if (query == NULL || review->fault != NULL) {
        return;
    }
    review->fault = fault_of_clauses(query, review->values->dialect);
    sql_query_visit(query, review_expr, review);

    for (size_t i = 0; i < query->sources.count; i++) {
        const struct sql_source *source = query->sources.items[i];
        bool inherits_names = source->query != NULL && source->columns.count == 0;
        if (inherits_names && sql_is_innodb(review->values->dialect) && repeats_column(source->query)) {
            review->fault = "a subquery with two columns of the same name";
        }
        review_query(review, source->query);
    }
    for (size_t i = 0; i < query->arms.count; i++) {
        review_query(review, query->arms.items[i]);
    }
    for (size_t i = 0; i < query->changes.count; i++) {
        review_query(review, query->changes.items[i]);
    }
    review_query(review, query->input);
}

bool sql_invalid_applies(enum sql_dialect shown, enum sql_dialect running) {
    bool both_are_innodb = sql_is_innodb(shown) && sql_is_innodb(running);
    return shown == SQL_STANDARD || shown == running || both_are_innodb;
}

void sql_invalid_add(const struct sql_values *values, enum sql_dialect shown, const struct sql_statement *statement,
                     const struct sql_program *program, struct text *out) {
    bool is_accepted_query = program != NULL && !statement->is_meta && statement->rejected == NULL;
    if (!sql_invalid_applies(shown, values->dialect) || !is_accepted_query) {
        return;
    }

    struct sql_review review = {.values = values, .fault = statement->foreign_form};
    review_query(&review, program->query);
    if (review.fault != NULL) {
        text_add(out, "the server may reject %s. Only --on checks SQL in full", review.fault);
    }
}
