/* sql_typing.c - adapts literals and enums to the types that they meet, and finds values of the wrong type
 * (sql_typing.h).
 *
 * The time of an error matters. PostgreSQL rejects a bad date before the statement reads or locks a row, even if no
 * row matches. So such an error is emitted as an instruction at the start of the program. */
#include "sim/sql/compile/sql_typing.h"

#include <string.h>

#include "sim/sql/data/sql_decimal.h"
#include "sim/sql/data/sql_time.h"

static bool is_quoted(const struct sql_unit *unit, const struct sql_expr *expr) {
    return expr->op == SQL_VALUE && expr->type.kind == SQL_UNKNOWN &&
           sql_kind_of(unit->values, expr->value) == SQL_TEXT;
}

/* Returns SQL_NULL if the conversion fails. Outside PostgreSQL, it then fails again when the statement runs. */
static int64_t convert_early(struct sql_unit *unit, int64_t text, struct sql_type type) {
    int64_t converted = sql_convert(unit->values, text, type);
    struct sql_failure failure = unit->values->failure;
    unit->values->failure = (struct sql_failure){0};

    bool is_bad_time = failure.kind == SQL_FAILS_BAD_TIME || failure.kind == SQL_FAILS_TIME_FIELD;
    bool is_bad_literal = is_bad_time || failure.kind == SQL_FAILS_BAD_LABEL || failure.kind == SQL_FAILS_BAD_JSON;
    if (unit->dialect == SQL_POSTGRES && is_bad_literal) {
        sql_fail(unit, failure, /*row=*/0);
    }
    return converted;
}

/* PostgreSQL reads a literal as the exact type that it meets, so '1.5' cannot be compared with an integer column. */
static void check_number(struct sql_unit *unit, int64_t text, struct sql_type type) {
    bool is_sized_integer = type.bits != 0 && type.form != SQL_FORM_BIT;
    bool is_exact = type.kind == SQL_BOOLEAN || type.storage == SQL_STORES_MONEY || is_sized_integer;
    if (unit->dialect != SQL_POSTGRES || !is_exact) {
        return;
    }

    sql_convert(unit->values, text, type);
    struct sql_failure failure = unit->values->failure;
    unit->values->failure = (struct sql_failure){0};
    if (failure.kind != SQL_NO_FAILURE) {
        sql_fail(unit, failure, /*row=*/0);
    }
}

/* Converts a quoted literal to the type that it is compared with, as in created < '2020-01-01'. */
void sql_typing_adapt(struct sql_unit *unit, struct sql_expr *literal, struct sql_type other) {
    if (!is_quoted(unit, literal) || other.kind == SQL_UNKNOWN) {
        return;
    }
    if (sql_kind_is_moment(other.kind) && sql_time_is_named(sql_text_of(unit->values, literal->value))) {
        return; /* it depends on the clock */
    }
    check_number(unit, literal->value, other);

    bool is_mysql = sql_is_innodb(unit->dialect);
    struct sql_type type = {.kind = other.kind, .keeps_case = other.keeps_case, .collation = other.collation};
    type.form = other.form != SQL_FORM_BIT ? other.form : SQL_FORM_PLAIN;
    type.labels = other.labels;
    if (type.kind == SQL_DATE && unit->dialect != SQL_POSTGRES) {
        type.kind = SQL_TIMESTAMP; /* the time of day counts */
    } else if (is_mysql && type.form == SQL_FORM_JSON) {
        return; /* the text stands for a JSON string */
    }

    int64_t converted;
    bool is_enum = type.labels != 0;
    if (is_mysql && is_enum) {
        converted = sql_enum_find(unit->values, literal->value, type);
    } else {
        converted = convert_early(unit, literal->value, type);
    }
    /* A failed conversion gives NULL, and leaves the literal alone. Only Oracle's empty text really is NULL. */
    bool means_null = unit->dialect == SQL_ORACLE && *sql_text_of(unit->values, literal->value) == '\0';
    if (converted != SQL_NULL || means_null) {
        literal->value = converted;
        literal->type = type;
    }
}

/* In SQLite and MariaDB, JSON is a text. */
static void check_compared(struct sql_unit *unit, struct sql_type type, bool sorts, struct sql_place place) {
    if (type.form == SQL_FORM_JSON_TEXT && unit->dialect == SQL_POSTGRES) {
        sql_refuse(unit->mistake, place, "PostgreSQL cannot compare values of the type json (error 42883); use jsonb");
        return;
    }

    bool is_opaque = type.kind == SQL_OPAQUE && unit->dialect != SQL_SQLITE && unit->dialect != SQL_MARIADB;
    bool has_unknown_order = is_opaque || type.members != 0;
    if (sorts && has_unknown_order) {
        sql_refuse_unmodelled(unit->mistake, place,
                              "ccsim does not model the order of JSON, SET, timetz, arrays and similar types");
    }
}

static bool calls(const struct sql_expr *expr, const char *name) {
    return expr->op == SQL_FUNCTION && sql_same_name(expr->name, name);
}

static bool is_min_or_max(const struct sql_expr *expr) { return calls(expr, "min") || calls(expr, "max"); }

static bool is_least_or_greatest(const struct sql_expr *expr) {
    return calls(expr, "least") || calls(expr, "greatest");
}

void sql_typing_check_operands(struct sql_unit *unit, const struct sql_expr *expr) {
    bool sorts = sql_operator_is_range(expr->op) || is_min_or_max(expr) || is_least_or_greatest(expr);
    bool compares = sql_operator_compares(expr->op) || expr->op == SQL_IN || expr->op == SQL_IN_QUERY || expr->distinct;
    if (!sorts && !compares) {
        return;
    }

    for (size_t i = 0; i < expr->args.count; i++) {
        check_compared(unit, expr->args.items[i]->type, sorts, expr->place);
    }
}

void sql_typing_check_keys(struct sql_unit *unit, const struct sql_query *query) {
    for (size_t i = 0; i < query->order.count; i++) {
        const bool sorts = true;
        check_compared(unit, query->order.items[i].expr->type, sorts, query->place);
    }

    if (query->distinct) {
        const bool sorts = false;
        for (size_t i = 0; i < query->items.count; i++) {
            check_compared(unit, query->items.items[i].expr->type, sorts, query->place);
        }
    }
}

/* ---- MySQL ---- */

/* Whether min() or max() of the whole table takes the column from an end of an index. */
static bool reads_index_end(const struct sql_query *query, const struct sql_expr *column) {
    const struct sql_relation *relation = column->source != NULL ? column->source->relation : NULL;
    bool reads_whole_table = query != NULL && query->where == NULL && query->group.count == 0;
    if (relation == NULL || !reads_whole_table) {
        return false;
    }

    for (size_t i = 0; i < relation->indexes.count; i++) {
        if (relation->indexes.items[i]->columns.items[0] == column->column) {
            return true;
        }
    }
    return false;
}

/* An enum counts as its label in ranges and choices, unless it is compared with a number. */
static bool needs_label(const struct sql_query *query, const struct sql_expr *expr, size_t i) {
    if (is_min_or_max(expr)) {
        return !reads_index_end(query, expr->args.items[i]);
    }
    if (sql_operator_is_range(expr->op)) {
        const struct sql_expr *other_side = expr->args.items[1 - i];
        return !sql_kind_is_number(other_side->type.kind);
    }
    return is_least_or_greatest(expr) || expr->op == SQL_CASE || expr->op == SQL_COALESCE;
}

static bool is_choice(const struct sql_expr *expr) { return is_least_or_greatest(expr) || expr->op == SQL_COALESCE; }

/* The digits behind the point in the type of an expression, or 0 if they are not known. */
static int scale_of(const struct sql_unit *unit, const struct sql_expr *expr) {
    enum { QUOTIENT_DIGITS = 4 };
    if (expr->type.kind != SQL_DECIMAL) {
        return 0;
    }
    if (expr->op == SQL_VALUE && sql_kind_of(unit->values, expr->value) == SQL_DECIMAL) {
        return sql_decimal_scale(unit->values, expr->value);
    }
    if (expr->op == SQL_DIVIDE) {
        return scale_of(unit, expr->args.items[0]) + QUOTIENT_DIGITS;
    }
    if (expr->op == SQL_MULTIPLY) {
        return scale_of(unit, expr->args.items[0]) + scale_of(unit, expr->args.items[1]);
    }

    int widest = expr->type.scale;
    bool inherits = sql_operator_is_arithmetic(expr->op) || is_choice(expr) || expr->op == SQL_CASE;
    if (!inherits) {
        return widest;
    }
    for (size_t i = 0; i < expr->args.count; i++) {
        int scale = scale_of(unit, expr->args.items[i]);
        if (scale > widest) {
            widest = scale;
        }
    }
    return widest;
}

/* Gives all numbers in a call such as coalesce(1, 2.50) the same scale. It adds a zero such as 0.00 to them, because
 * a cast could drop digits. */
static void align_scales(struct sql_unit *unit, struct sql_expr *choice) {
    enum { SCALE_MAX = 30 };
    int widest = 0;
    for (size_t i = 0; i < choice->args.count; i++) {
        const struct sql_expr *argument = choice->args.items[i];
        if (argument->type.is_float || argument->type.kind == SQL_TEXT || is_quoted(unit, argument)) {
            return;
        }
        int scale = scale_of(unit, argument);
        if (scale > widest) {
            widest = scale;
        }
    }

    if (widest > SCALE_MAX) {
        return;
    }
    for (size_t i = 0; i < choice->args.count; i++) {
        struct sql_expr *number = choice->args.items[i];
        bool is_number = number->type.kind == SQL_INTEGER || number->type.kind == SQL_DECIMAL;
        if (is_number && scale_of(unit, number) < widest) {
            /* Rounding 0 to `widest` digits gives a zero such as 0.00. */
            struct sql_expr *zero = sql_constant(unit, sql_decimal_round(unit->values, 0, widest, SQL_HALF_AWAY));
            choice->args.items[i] = sql_expr_of(unit->arena, SQL_ADD, number, zero);
            choice->args.items[i]->type = (struct sql_type){.kind = SQL_DECIMAL};
        }
    }
}

void sql_typing_convert(struct sql_unit *unit, const struct sql_query *query, struct sql_expr *expr) {
    if (!sql_is_innodb(unit->dialect)) {
        return;
    }

    for (size_t i = 0; i < expr->args.count; i++) {
        struct sql_type type = expr->args.items[i]->type;
        if (type.labels != 0 && needs_label(query, expr, i)) {
            type.labels = 0;
            expr->args.items[i] = sql_cast(unit, expr->args.items[i], type);
        }
    }

    bool is_mariadb_case = expr->op == SQL_CASE && unit->dialect == SQL_MARIADB;
    if (is_choice(expr) || is_mariadb_case) {
        align_scales(unit, expr);
    }
}

void sql_typing_match(struct sql_unit *unit, const struct sql_expr *value, struct sql_item *choice) {
    struct sql_type type = choice->expr->type;
    bool is_other_enum = type.labels != 0 && type.labels != value->type.labels;
    if (sql_is_innodb(unit->dialect) && is_other_enum && !sql_kind_is_number(value->type.kind)) {
        type.labels = 0;
        choice->expr = sql_cast(unit, choice->expr, type);
    }
}

/* ---- PostgreSQL ---- */

/* Whether PostgreSQL surely rejects the value for a column of the type `to`. ccsim knows the server's type only for
 * a column, a constant or a cast. A type has `labels` only if it is an enum. */
static bool is_mismatch(const struct sql_expr *value, struct sql_type to) {
    struct sql_type from = value->type;
    bool is_column = value->source != NULL && value->source->relation != NULL;
    if (!is_column && value->op != SQL_VALUE && value->op != SQL_CAST) {
        return false;
    }

    bool is_plain_text = to.kind == SQL_TEXT && to.labels == 0;
    if (to.kind == SQL_UNKNOWN || is_plain_text) { /* such a column takes any value */
        return false;
    }

    switch (from.kind) {
    case SQL_TEXT: return to.labels == 0 || from.labels != to.labels; /* only the same enum fits */
    case SQL_BOOLEAN: return to.kind != SQL_BOOLEAN;
    case SQL_INTEGER:
    case SQL_DECIMAL: return to.kind != SQL_INTEGER && to.kind != SQL_DECIMAL;
    default: return false;
    }
}

static void check_value(struct sql_unit *unit, const struct sql_expr *value, const struct sql_column *column) {
    bool is_plain_text = column->type.kind == SQL_TEXT && column->type.labels == 0;
    if (is_quoted(unit, value) && !is_plain_text) {
        convert_early(unit, value->value, column->type);
    } else if (is_mismatch(value, column->type)) {
        sql_fail(unit, (struct sql_failure){.kind = SQL_FAILS_WRONG_TYPE, .name = column->name}, /*row=*/0);
    }
}

/* Checks the values at one place of an INSERT's input. */
static void check_input(struct sql_unit *unit, const struct sql_query *input, int place,
                        const struct sql_column *column) {
    if (input->verb == SQL_SELECT) {
        check_value(unit, input->items.items[place].expr, column);
    } else if (input->verb == SQL_ROWS) {
        for (size_t i = 0; i < input->rows.count; i++) {
            check_value(unit, input->rows.items[i].items[place], column);
        }
    }
}

/* Checks the types of the values that a change stores. The set-up (`is_direct`) is not checked, so that one file can
 * serve several products. */
void sql_typing_check(struct sql_unit *unit, const struct sql_query *query) {
    if (unit->dialect != SQL_POSTGRES || unit->context->is_direct || !sql_query_changes(query)) {
        return;
    }

    const struct sql_relation *relation = query->target->relation;
    for (size_t i = 0; i < query->assignments.count; i++) {
        const struct sql_assignment *assignment = &query->assignments.items[i];
        check_value(unit, assignment->expr, &relation->columns.items[assignment->column]);
    }

    if (query->verb != SQL_INSERT) {
        return;
    }
    for (size_t i = 0; i < relation->columns.count; i++) {
        int input_position = query->inserted[i];
        bool is_in_input = input_position >= 0;
        if (is_in_input) {
            check_input(unit, query->input, input_position, &relation->columns.items[i]);
        }
    }
}
