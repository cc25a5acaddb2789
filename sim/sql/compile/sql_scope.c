/* sql_scope.c - binds an expression: turns its columns and variables into registers, and finds its type
 * (sql_scope.h).
 *
 * A column is searched from the innermost query outwards. If an outer query has it, each query in between is marked
 * as correlated, so that it runs again for each outer row.
 *
 * An operator binds its arguments first, then converts them, and computes its own type last. A conversion needs the
 * types of all arguments: in created < '2020-01-01', the text becomes a date only because of the column. */
#include "sim/sql/compile/sql_scope.h"

#include "sim/core/base/assertion.h"
#include "sim/sql/compile/sql_select.h"
#include "sim/sql/compile/sql_typing.h"
#include "sim/sql/data/sql_evaluate.h"
#include "sim/sql/data/sql_function.h"

/* ---- Columns ---- */

static const char *name_of_column(const struct sql_source *source, int column) {
    if (source->relation != NULL) {
        return source->relation->columns.items[column].name;
    }
    return (size_t)column < source->columns.count ? source->columns.items[column]
                                                  : source->query->items.items[column].name;
}

/* SQLite: the column that `rowid` names, or -1. */
static int row_id_column(const struct sql_relation *relation, const char *name) {
    int key = relation->indexes.items[0]->columns.items[0];
    bool is_named = sql_same_name(name, "rowid") || sql_same_name(name, "_rowid_") || sql_same_name(name, "oid");
    return is_named && relation->has_named_row_id ? key : -1;
}

int sql_scope_column(const struct sql_source *source, const char *name) {
    if (source->relation != NULL) {
        int column = sql_column_find(source->relation, name);
        return column >= 0 ? column : row_id_column(source->relation, name);
    }
    for (int i = 0; i < source->width; i++) {
        if (sql_same_name(name_of_column(source, i), name)) {
            return i;
        }
    }
    return -1;
}

struct sql_expr *sql_column_of(struct sql_unit *unit, struct sql_source *source, int column) {
    CHECK(column >= 0 && column < source->width);
    struct sql_expr *expr = sql_register(unit, source->row + column);
    expr->source = source;
    expr->column = column;
    expr->uses = source->bit;
    expr->table = source->alias;
    expr->name = name_of_column(source, column);
    expr->type = source->relation != NULL ? source->relation->columns.items[column].type
                                          : source->query->items.items[column].expr->type;
    source->is_read[column] = true;
    return expr;
}

struct sql_expr *sql_scope_item(const struct sql_query *query, const char *name) {
    for (size_t i = 0; i < query->items.count; i++) {
        if (sql_same_name(query->items.items[i].name, name)) {
            return query->items.items[i].expr;
        }
    }
    return NULL;
}

/* The source that has the column, or NULL. Outer scopes are not searched. An upsert's row `excluded` counts only if
 * the column is written as excluded.name. */
static struct sql_source *owner_of(const struct sql_scope *scope, const struct sql_expr *expr) {
    struct sql_source *found = NULL;
    for (size_t i = 0; i < scope->sources.count; i++) {
        struct sql_source *source = scope->sources.items[i];
        bool is_hidden = sql_names_have(&source->shared, expr->name) ||
                         (i > 0 && scope->query != NULL && scope->query->verb == SQL_INSERT);
        if ((expr->table != NULL ? !sql_same_name(expr->table, source->alias) : is_hidden) ||
            sql_scope_column(source, expr->name) < 0) {
            continue;
        }
        if (found != NULL) {
            sql_refuse(scope->unit->mistake, expr->place, "both %s and %s have a column %s", found->alias,
                       source->alias, expr->name);
        }
        found = source;
    }

    bool sees_excluded = scope->query != NULL && scope->query->verb == SQL_INSERT && scope->sources.count > 1;
    if (found != NULL && expr->table == NULL && sees_excluded && scope->unit->dialect == SQL_POSTGRES) {
        sql_values_note(
            scope->unit->values,
            "in DO UPDATE, PostgreSQL rejects a column without its table (error 42702). Write SET n = table.n + 1");
    }
    return found;
}

static void refuse_column(const struct sql_scope *scope, const struct sql_expr *expr) {
    static const char *const hidden[] = {"ctid", "xmin", "xmax"};
    for (size_t i = 0; i < sizeof hidden / sizeof *hidden; i++) {
        if (scope->unit->dialect == SQL_POSTGRES && sql_same_name(expr->name, hidden[i])) {
            sql_refuse_unmodelled(scope->unit->mistake, expr->place, "ccsim does not model the system column %s",
                                  hidden[i]);
        }
    }
    for (const struct sql_scope *outer = scope; outer != NULL; outer = outer->outer) {
        if (outer->is_of_in) {
            sql_refuse_unmodelled(
                scope->unit->mistake, expr->place,
                "the subquery has no column %s. ccsim does not model a row IN a subquery that uses the outer query; write EXISTS",
                expr->name);
        }
    }
    struct sql_names names = {0};
    for (size_t i = 0; i < scope->sources.count; i++) {
        const struct sql_relation *relation = scope->sources.items[i]->relation;
        for (size_t k = 0; relation != NULL && k < relation->shown.count; k++) {
            sql_push(scope->unit->arena, &names, relation->columns.items[relation->shown.items[k]].name);
        }
    }
    char hint[160];
    sql_refuse(scope->unit->mistake, expr->place, "there is no column %s%s%s%s", expr->table != NULL ? expr->table : "",
               expr->table != NULL ? "." : "", expr->name,
               expr->table != NULL ? "" : text_suggestion(hint, sizeof hint, expr->name, names.items, names.count));
}

static bool is_grouped(const struct sql_query *query, const struct sql_expr *column) {
    for (size_t i = 0; i < query->group.count; i++) {
        if (sql_expr_equal(query->group.items[i], column)) {
            return true;
        }
    }
    return false;
}

static struct sql_expr *bind_column(const struct sql_scope *scope, const struct sql_expr *expr) {
    if (scope->prefers_aliases && scope->has_aggregates && expr->table == NULL && !is_grouped(scope->query, expr) &&
        sql_scope_item(scope->query, expr->name) != NULL) {
        return sql_scope_item(scope->query, expr->name);
    }
    for (const struct sql_scope *at = scope; at != NULL; at = at->outer) {
        struct sql_source *source = owner_of(at, expr);
        if (source != NULL) {
            for (const struct sql_scope *inner = scope; inner != at; inner = inner->outer) {
                if (inner->query != NULL && inner->query != at->query) {
                    inner->query->outer |= source->bit;
                }
            }
            struct sql_expr *column = sql_column_of(scope->unit, source, sql_scope_column(source, expr->name));
            column->place = expr->place;
            return column;
        }
        struct sql_expr *item = at == scope && at->has_aliases ? sql_scope_item(at->query, expr->name) : NULL;
        if (item != NULL && expr->table == NULL) {
            if (scope->unit->dialect == SQL_POSTGRES && !scope->is_bare_key) {
                sql_values_note(scope->unit->values,
                                "PostgreSQL rejects a column's alias in HAVING or inside an expression (error 42703)");
            }
            return item;
        }
    }
    refuse_column(scope, expr);
    return sql_constant(scope->unit, SQL_NULL);
}

/* ---- Operators ---- */

/* Refuses a column that is compared with a number, if the product rejects that or ccsim does not model it. */
static void refuse_number(struct sql_unit *unit, const struct sql_expr *column, const struct sql_expr *number) {
    enum sql_kind kind = column->type.kind;
    if (column->source == NULL || column->source->relation == NULL || number->op != SQL_VALUE ||
        (number->type.kind != SQL_INTEGER && number->type.kind != SQL_DECIMAL)) {
        return;
    }
    bool is_moment = sql_kind_is_moment(kind);
    if (unit->dialect == SQL_POSTGRES && (is_moment || kind == SQL_TEXT || kind == SQL_BOOLEAN)) {
        sql_refuse(unit->mistake, number->place, "PostgreSQL cannot compare %s with a number", column->name);
    } else if (sql_is_innodb(unit->dialect) && is_moment) {
        sql_refuse_unmodelled(unit->mistake, number->place,
                              "ccsim does not model a number as a date; write the date in quotes");
    }
}

static bool is_outer_aggregate(const struct sql_scope *scope, const struct sql_expr *call) {
    uint64_t own = 0;
    for (size_t i = 0; i < scope->sources.count; i++) {
        own |= scope->sources.items[i]->bit;
    }
    return call->uses != 0 && (call->uses & own) == 0;
}

#define INSTEAD "write the result as a value, or remove the part of the file that needs it"

static struct sql_expr *bind_function(const struct sql_scope *scope, struct sql_expr *call) {
    struct sql_unit *unit = scope->unit;
    if (sql_group_knows(unit->dialect, call)) {
        if (!scope->has_aggregates) {
            sql_refuse(unit->mistake, call->place, "the aggregate %s cannot stand here", call->name);
            return sql_constant(unit, SQL_NULL);
        }
        if (is_outer_aggregate(scope, call)) {
            sql_refuse_unmodelled(unit->mistake, call->place,
                                  "ccsim does not model an aggregate over the rows of an outer query");
        }
        call->column = sql_registers(unit, 1);
        sql_push(unit->arena, &scope->query->aggregates, call);
        struct sql_expr *result = sql_register(unit, call->column);
        result->type = call->type;
        return result;
    }
    call->value = sql_function_find(call->name, call->args.count);
    if (call->value >= 0) {
        call->type = sql_result_type(unit->dialect, call);
    } else if (unit->context->answers(call)) {
        call->op = SQL_ASK;
        call->waits = true;
    } else if (strspn(call->name, "&<>-#@~!*^|") > 0 || (*call->name >= 'A' && *call->name <= 'Z')) {
        sql_refuse_unmodelled(unit->mistake, call->place, "the operator %s is not modelled; " INSTEAD, call->name);
        return sql_constant(unit, SQL_NULL);
    } else {
        sql_refuse_unmodelled(unit->mistake, call->place,
                              "the function %s with %zu argument%s is not modelled; " INSTEAD
                              ". docs/reference/functions.md lists the known functions",
                              call->name, call->args.count, call->args.count == 1 ? "" : "s");
        return sql_constant(unit, SQL_NULL);
    }
    return call;
}

static void bind_subquery(const struct sql_scope *scope, struct sql_expr *expr) {
    expr->query = sql_bind_within(scope, expr->query);
    expr->uses |= expr->query->outer;
    expr->waits = true;
    expr->type = (struct sql_type){.kind = SQL_BOOLEAN};
    if (expr->op != SQL_EXISTS && expr->query->items.count != 1) {
        sql_refuse(scope->unit->mistake, expr->place, "this subquery must return one column");
    } else if (expr->op == SQL_IN_QUERY && expr->query->limit != NULL && sql_is_innodb(scope->unit->dialect)) {
        sql_refuse(scope->unit->mistake, expr->place,
                   "MySQL and MariaDB allow no LIMIT in a subquery of IN (error 1235)");
    } else if (expr->op == SQL_IN_QUERY) {
        sql_typing_match(scope->unit, expr->args.items[0], &expr->query->items.items[0]);
    } else if (expr->op == SQL_SCALAR) {
        expr->type = expr->query->items.items[0].expr->type;
    }
}

/* In MySQL and SQL Server, 0x1f is a number only in a computation, or beside a number. So is a SET. */
static void adapt_to_numbers(struct sql_unit *unit, struct sql_expr *expr) {
    bool wants_numbers =
        sql_operator_is_arithmetic(expr->op) || (expr->op == SQL_FUNCTION && sql_function_takes_numbers(expr));
    for (size_t i = 0; (sql_operator_compares(expr->op) || expr->op == SQL_IN) && i < expr->args.count; i++) {
        wants_numbers |= sql_kind_is_number(expr->args.items[i]->type.kind);
    }
    for (size_t i = 0; wants_numbers && i < expr->args.count; i++) {
        sql_hex_to_number(unit->values, expr->args.items[i], unit->mistake);
        if (expr->args.items[i]->type.members != 0) {
            sql_refuse_unmodelled(unit->mistake, expr->place, "ccsim does not model a SET as a number");
        }
    }
}

/* In SQLite, a computed text follows every computed number, even if it spells a number. Only a column or a cast
 * converts the other side. A letter at the end keeps sql_compare from converting the text. */
static void keep_text(struct sql_unit *unit, struct sql_expr **text, const struct sql_expr *number) {
    bool is_literal = (*text)->op == SQL_VALUE && sql_kind_of(unit->values, (*text)->value) == SQL_TEXT;
    bool is_text =
        is_literal || (*text)->op == SQL_CONCAT || ((*text)->op == SQL_FUNCTION && (*text)->type.kind == SQL_TEXT);
    if (is_text && sql_kind_is_number(number->type.kind) && number->source == NULL && number->op != SQL_CAST &&
        number->op != SQL_SCALAR) {
        *text = sql_expr_of(unit->arena, SQL_CONCAT, *text, sql_constant(unit, sql_text(unit->values, "x", 1)));
        (*text)->type.kind = SQL_TEXT;
    }
}

static struct sql_expr *bind_operation(const struct sql_scope *scope, const struct sql_expr *written) {
    static const char *const signs[SQL_OPERATORS] = {[SQL_ADD] = "+",    [SQL_SUBTRACT] = "-",  [SQL_MULTIPLY] = "*",
                                                     [SQL_DIVIDE] = "/", [SQL_REMAINDER] = "%", [SQL_CONCAT] = "||"};
    struct sql_unit *unit = scope->unit;
    struct sql_expr *expr = sql_arena_copy(unit->arena, written, sizeof *written);
    struct sql_scope inner = *scope;
    struct sql_expr probe = *written;
    inner.has_aggregates &= written->op != SQL_FUNCTION || !sql_group_knows(unit->dialect, &probe);
    if (written->op == SQL_FUNCTION && strcmp(written->name, "abs") != 0) {
        inner.is_lock_key = strstr(written->name, "_advisory_") != NULL;
    } else if (written->op != SQL_FUNCTION && written->op != SQL_CAST) {
        inner.is_lock_key = false;
    }
    expr->args = (struct sql_exprs){0};
    for (size_t i = 0; i < written->args.count; i++) {
        sql_expr_add(unit->arena, expr, sql_scope_bind(&inner, written->args.items[i]));
        if (expr->args.items[i]->type.is_float && expr->op != SQL_IS_NULL) {
            sql_values_guess(unit->values, SQL_GUESSES_FLOATS);
        }
    }
    adapt_to_numbers(unit, expr);
    sql_typing_check_operands(unit, expr);
    sql_inexact_check_expr(scope, expr);
    sql_typing_convert(unit, scope->query, expr);
    if (expr->op == SQL_FUNCTION) {
        return bind_function(scope, expr);
    }
    for (size_t i = 0; signs[expr->op] != NULL && unit->dialect == SQL_POSTGRES && i < expr->args.count; i++) {
        if (expr->args.items[i]->type.kind == SQL_OPAQUE) {
            sql_refuse_unmodelled(unit->mistake, expr->place,
                                  "the operator %s is not modelled for JSON, arrays and similar types; " INSTEAD,
                                  signs[expr->op]);
        }
    }
    for (size_t i = 0; unit->dialect == SQL_SQLITE && sql_operator_compares(expr->op) && i < 2; i++) {
        keep_text(unit, &expr->args.items[i], expr->args.items[1 - i]);
    }
    if (sql_operator_compares(expr->op) || expr->op == SQL_IN) {
        for (size_t i = 1; i < expr->args.count; i++) {
            struct sql_type type = expr->args.items[0]->type;
            if (expr->args.count > 2 && unit->dialect == SQL_POSTGRES && type.form != SQL_FORM_BIT) {
                type.bits = 0; /* the common type of a list may be wider */
            }

            refuse_number(unit, expr->args.items[0], expr->args.items[i]);
            refuse_number(unit, expr->args.items[i], expr->args.items[0]);
            sql_typing_adapt(unit, expr->args.items[i], type);
            sql_typing_adapt(unit, expr->args.items[0], expr->args.items[i]->type);
        }
    }
    if (expr->query != NULL) {
        bind_subquery(scope, expr);
    } else if (!sql_operator_is_leaf(expr->op) && expr->op != SQL_CAST) {
        expr->type = sql_result_type(unit->dialect, expr);
    }
    return expr;
}

struct sql_expr *sql_scope_bind(const struct sql_scope *scope, const struct sql_expr *expr) {
    struct sql_unit *unit = scope->unit;
    if (expr == NULL) {
        return NULL;
    }
    if (expr->op == SQL_STAR || expr->op == SQL_DEFAULT) {
        sql_refuse(unit->mistake, expr->place, "%s cannot stand here", expr->op == SQL_STAR ? "*" : "DEFAULT");
    }
    if (unit->mistake->found) {
        return sql_constant(unit, SQL_NULL);
    }
    if (expr->op == SQL_VARIABLE) {
        struct sql_input input = {.variable = (size_t)expr->value, .into = sql_registers(unit, 1)};
        sql_push(unit->arena, &unit->program->inputs, input);
        return sql_register(unit, input.into);
    }
    return expr->op == SQL_COLUMN ? bind_column(scope, expr) : bind_operation(scope, expr);
}

struct sql_expr *sql_bind_to_row(struct sql_unit *unit, const struct sql_expr *expr, struct sql_relation *relation,
                                 int row) {
    struct sql_source *source = sql_arena_new(unit->arena, 1, sizeof *source);
    *source = (struct sql_source){.alias = relation->name,
                                  .relation = relation,
                                  .row = row,
                                  .width = sql_row_width(relation),
                                  .is_read = sql_arena_new(unit->arena, relation->columns.count, sizeof(bool))};
    return sql_scope_bind(&(struct sql_scope){.unit = unit, .sources = {&source, 1, 1}}, expr);
}
