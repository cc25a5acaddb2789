/* sql_unit.c - allocates registers and labels, and emits the basic instructions (sql_unit.h).
 *
 * Registers are never reused, so no piece of code has to know which registers another piece still needs. Each
 * expression passes through sql_settle before it enters an instruction. That emits its subqueries first, so the
 * instruction itself never waits. */
#include "sim/sql/compile/sql_unit.h"

#include "sim/core/base/assertion.h"
#include "sim/sql/compile/sql_clause.h"
#include "sim/sql/compile/sql_select.h"

/* ---- Registers and expressions ---- */

int sql_registers(struct sql_unit *unit, int count) {
    unit->program->registers += count;
    return unit->program->registers - count;
}

static struct sql_expr *leaf(struct sql_unit *unit, enum sql_operator op, int64_t value) {
    struct sql_expr *expr = sql_expr_new(unit->arena, op, (struct sql_place){0});
    expr->value = value;
    return expr;
}

struct sql_expr *sql_register(struct sql_unit *unit, int number) { return leaf(unit, SQL_REGISTER, number); }
struct sql_expr *sql_constant(struct sql_unit *unit, int64_t value) { return leaf(unit, SQL_VALUE, value); }

struct sql_expr *sql_cast(struct sql_unit *unit, struct sql_expr *expr, struct sql_type type) {
    struct sql_expr *cast = sql_expr_of(unit->arena, SQL_CAST, expr, NULL);
    cast->type = type;
    return cast;
}

struct sql_expr *sql_not(struct sql_unit *unit, struct sql_expr *expr) {
    return sql_expr_of(unit->arena, SQL_NOT, expr, NULL);
}

struct sql_expr *sql_present(struct sql_unit *unit, struct sql_expr *expr) {
    return sql_not(unit, sql_expr_of(unit->arena, SQL_IS_NULL, expr, NULL));
}

struct sql_expr *sql_both(struct sql_unit *unit, struct sql_expr *a, struct sql_expr *b) {
    if (a == NULL) {
        return b;
    }
    if (b == NULL) {
        return a;
    }
    return sql_expr_of(unit->arena, SQL_AND, a, b);
}

struct sql_expr *sql_differ(struct sql_unit *unit, int a, int b) {
    return sql_expr_of(unit->arena, SQL_DIFFERS, sql_register(unit, a), sql_register(unit, b));
}

/* ---- Instructions ---- */

void sql_emit(struct sql_unit *unit, struct sql_op op) {
    if (op.clause == NULL) {
        op.clause = sql_clause_of(unit, op.expr);
    }
    sql_push(unit->arena, &unit->program->code, op);
}

int sql_label(struct sql_unit *unit) {
    sql_push(unit->arena, &unit->labels, -1);
    return (int)unit->labels.count;
}

int sql_place(struct sql_unit *unit, int label) {
    CHECK(label > 0 && unit->labels.items[label - 1] < 0);
    unit->labels.items[label - 1] = (int)unit->program->code.count;
    return label;
}

void sql_jump(struct sql_unit *unit, int label) {
    CHECK(label > 0 && (size_t)label <= unit->labels.count);
    sql_emit(unit, (struct sql_op){.code = SQL_OP_JUMP, .target = label});
}

static bool is_never_null(const struct sql_expr *expr) { return expr->op == SQL_IS_NULL || expr->op == SQL_DIFFERS; }

/* Emits a jump that is taken if the condition is true (`wanted`), or if it is not true (!`wanted`). A NULL pointer
 * counts as a true condition. */
static void branch(struct sql_unit *unit, struct sql_expr *condition, bool wanted, int label) {
    bool is_constant = condition != NULL && condition->op == SQL_VALUE && sql_is_integer(condition->value);
    if (condition == NULL || is_constant) {
        bool truth = condition == NULL || condition->value != 0;
        if (truth == wanted) {
            sql_jump(unit, label);
        }
    } else if (condition->op == SQL_NOT && is_never_null(condition->args.items[0])) {
        branch(unit, condition->args.items[0], !wanted, label);
    } else {
        const struct sql_expr *settled = sql_settle(unit, condition);
        const char *clause = sql_clause_of(unit, condition);
        sql_emit(unit, (struct sql_op){
                           .code = SQL_OP_BRANCH, .a = wanted, .expr = settled, .target = label, .clause = clause});
    }
}

void sql_unless(struct sql_unit *unit, struct sql_expr *condition, int label) { branch(unit, condition, false, label); }
void sql_if(struct sql_unit *unit, struct sql_expr *condition, int label) { branch(unit, condition, true, label); }

void sql_unless_all(struct sql_unit *unit, const struct sql_exprs *conditions, int label) {
    for (size_t i = 0; i < conditions->count; i++) {
        sql_unless(unit, conditions->items[i], label);
    }
}

void sql_set(struct sql_unit *unit, int number, struct sql_expr *expr) {
    const struct sql_expr *settled = sql_settle(unit, expr);
    sql_emit(unit, (struct sql_op){.code = SQL_OP_SET, .a = number, .expr = settled});
}

int sql_fresh(struct sql_unit *unit, struct sql_expr *expr) {
    int number = sql_registers(unit, 1);
    sql_set(unit, number, expr);
    return number;
}

void sql_copy(struct sql_unit *unit, int to, int from, int count) {
    sql_emit(unit, (struct sql_op){.code = SQL_OP_COPY, .a = to, .b = from, .c = count});
}

void sql_fill(struct sql_unit *unit, int first, int count, int64_t value) {
    struct sql_expr *constant = sql_constant(unit, value);
    for (int i = 0; i < count; i++) {
        sql_set(unit, first + i, constant);
    }
}

int sql_count_bit(const struct sql_unit *unit, const struct sql_query *query) {
    if (unit->top == NULL) {
        return 0;
    }
    for (size_t i = 0; i < unit->top->changes.count; i++) {
        if (unit->top->changes.items[i] == query) {
            return sql_write_bit(i);
        }
    }
    return query == unit->top ? sql_write_bit(query->changes.count) : 0;
}

void sql_count(struct sql_unit *unit, const struct sql_query *query, int amount) {
    if (query == unit->top) {
        sql_emit(unit, (struct sql_op){.code = SQL_OP_COUNT, .a = amount, .c = sql_count_bit(unit, query)});
    } else if (unit->top != NULL && unit->top->changes.count > 0) { /* a write inside WITH */
        sql_emit(unit, (struct sql_op){.code = SQL_OP_COUNT, .b = amount, .c = sql_count_bit(unit, query)});
    }
}

void sql_control(struct sql_unit *unit, enum step_kind kind, int operand, struct sql_index *index) {
    sql_emit(unit, (struct sql_op){.code = SQL_OP_CONTROL, .a = (int)kind, .b = operand, .subject = index});
}

void sql_fail(struct sql_unit *unit, struct sql_failure failure, int row) {
    if (unit->ignore != 0) {
        sql_jump(unit, unit->ignore);
        return;
    }
    void *kept = sql_arena_copy(unit->arena, &failure, sizeof failure);
    sql_emit(unit, (struct sql_op){.code = SQL_OP_FAIL, .a = failure.relation != NULL ? row : 0, .subject = kept});
}

void sql_fail_if(struct sql_unit *unit, struct sql_expr *condition, struct sql_failure failure, int row) {
    int good_label = sql_label(unit);
    sql_unless(unit, condition, good_label);
    sql_fail(unit, failure, row);
    sql_place(unit, good_label);
}
