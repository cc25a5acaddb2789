/* sql_inexact.c - adds a note for each expression or query whose result may differ on the server (sql_scope.h).
 *
 * These forms give the right result for most values, so they are not refused. */
#include <string.h>

#include "sim/sql/compile/sql_scope.h"

static bool calls(const struct sql_expr *expr, const char *name) {
    return expr->op == SQL_FUNCTION && strcmp(expr->name, name) == 0;
}

/* The text of a quoted literal, or NULL. */
static const char *quoted_text(const struct sql_unit *unit, const struct sql_expr *expr) {
    if (expr->op != SQL_VALUE || sql_kind_of(unit->values, expr->value) != SQL_TEXT) {
        return NULL;
    }
    return sql_text_of(unit->values, expr->value);
}

static bool is_short_year(const struct sql_unit *unit, const struct sql_expr *expr) {
    const char *text = quoted_text(unit, expr);
    if (text != NULL) {
        return strlen(text) <= 2;
    }
    return expr->op == SQL_VALUE && expr->value > 0 && expr->value < 100;
}

static void check_mysql(const struct sql_unit *unit, const struct sql_expr *expr) {
    enum { DOUBLE_MANTISSA_BITS = 53 };
    bool has_number = false;
    bool has_text = false;
    bool may_round_as_float = false;
    bool has_year = false;
    bool has_short_year = false;
    for (size_t i = 0; i < expr->args.count; i++) {
        const struct sql_expr *operand = expr->args.items[i];
        const char *text = quoted_text(unit, operand);
        has_number |= sql_kind_is_number(operand->type.kind);
        has_text |= text != NULL || operand->type.kind == SQL_TEXT;
        may_round_as_float |= text != NULL && strchr(text, '.') != NULL;
        may_round_as_float |= operand->op == SQL_VALUE && operand->value > INT64_C(1) << DOUBLE_MANTISSA_BITS;
        has_year |= operand->type.storage == SQL_STORES_YEAR;
        has_short_year |= is_short_year(unit, operand);
    }

    if (has_year && has_short_year && sql_operator_is_predicate(expr->op)) {
        sql_values_note(unit->values,
                        "the server adds a century to two digits that it compares with a YEAR. Write all four");
    }

    bool mixes_kinds = has_number && has_text;
    if (mixes_kinds && may_round_as_float && sql_operator_is_arithmetic(expr->op)) {
        sql_values_guess(unit->values, SQL_GUESSES_FLOATS); /* a text counts as a float */
    }
    bool is_extreme = calls(expr, "least") || calls(expr, "greatest");
    if (mixes_kinds && is_extreme && unit->dialect == SQL_MYSQL) {
        sql_values_note(unit->values,
                        "MySQL's least() and greatest() compare a number with a text as texts, and ccsim as numbers");
    }
}

static void check_postgres(const struct sql_unit *unit, const struct sql_expr *expr) {
    bool casts_to_text = expr->op == SQL_CAST && expr->type.kind == SQL_TEXT;
    bool spells = expr->op == SQL_CONCAT || calls(expr, "concat") || casts_to_text;
    bool compares = sql_operator_compares(expr->op) || expr->op == SQL_IN;

    for (size_t i = 0; i < expr->args.count; i++) {
        struct sql_type type = expr->args.items[i]->type;
        if (spells && type.kind == SQL_TIMESTAMP && type.form != SQL_FORM_ZONELESS) {
            sql_values_note(unit->values, "ccsim turns a timestamptz into a text without its offset");
        }
        if (compares && type.kind == SQL_OPAQUE && type.form == SQL_FORM_PLAIN) {
            sql_values_note(unit->values, "ccsim compares arrays, inet and similar types by their spelling");
        }
    }
}

static void check_json(const struct sql_unit *unit, const struct sql_expr *call) {
    for (size_t i = 0; i < call->args.count; i++) {
        struct sql_type type = call->args.items[i]->type;
        if (type.is_float && (unit->dialect == SQL_MYSQL || unit->dialect == SQL_SQLITE)) {
            sql_values_note(unit->values, "in JSON, the server writes a whole float as 3.0, and ccsim as 3");
        }
        bool may_be_binary = type.kind == SQL_TEXT && type.keeps_case;
        if (may_be_binary && unit->dialect == SQL_MYSQL) {
            sql_values_note(unit->values, "in JSON, MySQL writes a binary string in base64, and ccsim as a text");
        }
    }
}

void sql_inexact_check_pair(const struct sql_unit *unit, struct sql_type a, struct sql_type b) {
    bool has_text = a.kind == SQL_TEXT || b.kind == SQL_TEXT;
    bool has_number = sql_kind_is_number(a.kind) || sql_kind_is_number(b.kind);
    if (has_text && has_number && unit->dialect == SQL_SQLITE) {
        sql_values_note(unit->values, "in UNION and nullif(), SQLite tells '1' from 1, and ccsim does not");
    }
}

void sql_inexact_check_expr(const struct sql_scope *scope, const struct sql_expr *expr) {
    const struct sql_unit *unit = scope->unit;
    if (calls(expr, "permute")) {
        sql_values_note(unit->values, "permute() gives other numbers than in pgbench");
    }
    if (calls(expr, "hashtext") && !scope->is_lock_key) {
        sql_values_note(unit->values, "hashtext() gives other numbers than on the server");
    }

    if (calls(expr, "json_array") || calls(expr, "json_object")) {
        check_json(unit, expr);
    }

    bool computes = calls(expr, "sum") || calls(expr, "avg") || calls(expr, "abs");
    bool takes_one_text = expr->args.count == 1 && expr->args.items[0]->type.kind == SQL_TEXT;
    if (computes && takes_one_text && unit->dialect != SQL_POSTGRES) {
        sql_values_guess(unit->values, SQL_GUESSES_FLOATS); /* a text counts as a float */
    }
    if (calls(expr, "nullif") && expr->args.count == 2) {
        sql_inexact_check_pair(unit, expr->args.items[0]->type, expr->args.items[1]->type);
    }

    if (sql_is_innodb(unit->dialect)) {
        check_mysql(unit, expr);
    } else if (unit->dialect == SQL_POSTGRES) {
        check_postgres(unit, expr);
    }
}

static bool is_returned(const struct sql_query *query, const struct sql_expr *expr) {
    for (size_t i = 0; i < query->items.count; i++) {
        if (sql_strict_alike(expr, query->items.items[i].expr)) {
            return true;
        }
    }
    return false;
}

static bool sorts_by_hidden_column(const struct sql_query *query) {
    for (size_t i = 0; i < query->order.count; i++) {
        const struct sql_expr *key = query->order.items[i].expr;
        if (sql_expr_needs_row(key) && !is_returned(query, key)) {
            return true;
        }
    }
    return false;
}

void sql_inexact_check_query(const struct sql_unit *unit, const struct sql_query *query) {
    bool checks_order = unit->dialect == SQL_POSTGRES || unit->dialect == SQL_MYSQL;
    bool merges_whole_rows = query->distinct && query->distinct_on.count == 0;
    if (checks_order && merges_whole_rows && sorts_by_hidden_column(query)) {
        sql_values_note(unit->values,
                        "the server may reject a SELECT DISTINCT that sorts by a value which it does not return");
    }
    if (query->changes.count > 0 && unit->dialect != SQL_POSTGRES) {
        sql_values_note(unit->values,
                        "only PostgreSQL allows a change in WITH, and hides it from the rest of the statement");
    }
}
