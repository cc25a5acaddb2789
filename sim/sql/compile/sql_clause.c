#include "sim/sql/compile/sql_clause.h"

#include <stdio.h>
#include <string.h>

struct sql_expr *sql_clause_name(const struct sql_unit *unit, struct sql_expr *expr, const char *clause) {
    if (!unit->values->may_be_uncomputed || expr == NULL || expr->clause != NULL) {
        return expr;
    }

    expr->clause = clause;
    for (size_t i = 0; i < expr->args.count; i++) {
        sql_clause_name(unit, expr->args.items[i], clause);
    }
    return expr;
}

void sql_clause_name_code(struct sql_unit *unit, size_t first, const char *clause) {
    for (size_t i = first; i < unit->program->code.count && unit->values->may_be_uncomputed; i++) {
        struct sql_op *op = &unit->program->code.items[i];
        if (op->clause == NULL) {
            op->clause = clause;
        }
    }
}

static const char *find_name(const struct sql_expr *expr, int depth) {
    constexpr int WRAPPERS_MAX = 4;
    const char *clause = expr->clause;
    for (size_t i = 0; i < expr->args.count && clause == NULL && depth < WRAPPERS_MAX; i++) {
        clause = find_name(expr->args.items[i], depth + 1);
    }
    return clause;
}

const char *sql_clause_of(const struct sql_unit *unit, const struct sql_expr *expr) {
    return unit->values->may_be_uncomputed && expr != NULL ? find_name(expr, /*depth=*/0) : NULL;
}

const char *sql_clause_format(const struct sql_unit *unit, const char *format, ...) {
    if (!unit->values->may_be_uncomputed) {
        return NULL;
    }

    char name[256];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(name, sizeof name, format, arguments);
    va_end(arguments);
    return sql_arena_string(unit->arena, name, strlen(name));
}

const char *sql_clause_of_index(const struct sql_unit *unit, const char *part, const struct sql_index *index) {
    return sql_clause_format(unit, "the %s of the index %s", part, index->name);
}
