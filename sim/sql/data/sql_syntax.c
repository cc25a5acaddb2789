/* sql_syntax.c - builds, compares and splits the trees of expressions (sql_syntax.h). The parser and the compiler
 * both use these functions. Several trees may share a node, because the arena frees all nodes together. */
#include "sim/sql/data/sql_syntax.h"

#include <strings.h>

struct sql_expr *sql_expr_new(struct sql_arena *arena, enum sql_operator op, struct sql_place place) {
    return sql_arena_copy(arena, &(struct sql_expr){.op = op, .place = place}, sizeof(struct sql_expr));
}

void sql_expr_add(struct sql_arena *arena, struct sql_expr *expr, struct sql_expr *argument) {
    sql_push(arena, &expr->args, argument);
    expr->uses |= argument->uses;
    expr->waits |= argument->waits;
}

struct sql_expr *sql_expr_of(struct sql_arena *arena, enum sql_operator op, struct sql_expr *a, struct sql_expr *b) {
    struct sql_expr *expr = sql_expr_new(arena, op, a->place);
    sql_expr_add(arena, expr, a);
    if (b != NULL) {
        sql_expr_add(arena, expr, b);
    }
    return expr;
}

bool sql_same_name(const char *a, const char *b) { return a != NULL && b != NULL && strcasecmp(a, b) == 0; }

size_t sql_names_find(const struct sql_names *names, const char *name) {
    size_t at = 0;
    while (at < names->count && !sql_same_name(names->items[at], name)) {
        at++;
    }
    return at;
}

static bool is_column(const struct sql_expr *expr) {
    return expr->op == SQL_COLUMN || (expr->op == SQL_REGISTER && expr->source != NULL);
}

const struct sql_expr *sql_expr_without_cast(const struct sql_expr *expr) {
    while (expr->op == SQL_CAST) {
        expr = expr->args.items[0];
    }
    return expr;
}

bool sql_expr_names_user(const struct sql_expr *expr) {
    static const char *const names[] = {"current_user", "session_user", "system_user", "current_role", "user"};
    bool is_word = (expr->op == SQL_COLUMN || expr->op == SQL_FUNCTION) && expr->table == NULL && expr->args.count == 0;
    for (size_t i = 0; is_word && i < sizeof names / sizeof *names; i++) {
        if (sql_same_name(expr->name, names[i])) {
            return true;
        }
    }
    return false;
}

bool sql_expr_equal(const struct sql_expr *a, const struct sql_expr *b) {
    /* A dump writes casts where a statement has none, as in lower((email)::text). */
    a = sql_expr_without_cast(a);
    b = sql_expr_without_cast(b);
    if (is_column(a) && is_column(b)) {
        return sql_same_name(a->name, b->name);
    }

    if (a->op != b->op || a->args.count != b->args.count || a->query != b->query) {
        return false;
    }
    bool is_same_node = a->op == SQL_FUNCTION ? sql_same_name(a->name, b->name) : a->value == b->value;
    if (!is_same_node) {
        return false;
    }

    for (size_t i = 0; i < a->args.count; i++) {
        if (!sql_expr_equal(a->args.items[i], b->args.items[i])) {
            return false;
        }
    }
    return true;
}

bool sql_expr_uses_column(const struct sql_expr *expr, const struct sql_source *source, int column) {
    if (expr->op == SQL_REGISTER && expr->source == source && expr->column == column) {
        return true;
    }
    for (size_t i = 0; i < expr->args.count; i++) {
        if (sql_expr_uses_column(expr->args.items[i], source, column)) {
            return true;
        }
    }
    return false;
}

void sql_expr_split(struct sql_arena *arena, struct sql_expr *expr, struct sql_exprs *out) {
    if (expr != NULL && expr->op == SQL_AND) {
        for (size_t i = 0; i < expr->args.count; i++) {
            sql_expr_split(arena, expr->args.items[i], out);
        }
    } else if (expr != NULL) {
        sql_push(arena, out, expr);
    }
}
