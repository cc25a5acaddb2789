#include "sim/sql/compile/sql_assigned.h"

#include "sim/sql/compile/sql_plan.h"
#include "sim/sql/compile/sql_row.h"

static uint32_t bit_of(int column) { return UINT32_C(1) << column % 32; }

static bool is_constant(const struct sql_expr *expr) {
    for (size_t i = 0; i < expr->args.count; i++) {
        if (!is_constant(expr->args.items[i])) {
            return false;
        }
    }
    return expr->op == SQL_VALUE || (expr->args.count > 0 && !expr->waits);
}

/* Whether the value is computed from the clock, and otherwise only from constants. */
static bool is_stamp(const struct sql_values *values, const struct sql_expr *expr) {
    bool has_clock = sql_expr_is_clock(values, expr);
    for (size_t i = 0; i < expr->args.count; i++) {
        if (is_stamp(values, expr->args.items[i])) {
            has_clock = true;
        } else if (!is_constant(expr->args.items[i])) {
            return false;
        }
    }
    return has_clock;
}

/* Returns the number of the script's variable that the expression consists of, or SIZE_MAX. */
static size_t variable_of(const struct sql_program *program, const struct sql_expr *expr) {
    for (size_t i = 0; i < program->inputs.count && expr->op == SQL_REGISTER; i++) {
        if (program->inputs.items[i].into == expr->value) {
            return program->inputs.items[i].variable;
        }
    }
    return SIZE_MAX;
}

/* Like sql_expr_equal, but two uses of one variable are equal, although each has its own register. */
static bool is_same_value(const struct sql_program *program, const struct sql_expr *a, const struct sql_expr *b) {
    if (a->op == SQL_CAST) {
        return is_same_value(program, a->args.items[0], b);
    }
    if (b->op == SQL_CAST) {
        return is_same_value(program, a, b->args.items[0]);
    }
    if (sql_operator_is_arithmetic(a->op) && a->op == b->op) {
        return is_same_value(program, a->args.items[0], b->args.items[0]) &&
               is_same_value(program, a->args.items[1], b->args.items[1]);
    }

    size_t variable = variable_of(program, a);
    if (variable != SIZE_MAX) {
        return variable == variable_of(program, b);
    }
    return is_constant(a) && sql_expr_equal(a, b);
}

/* Whether the expression is the column itself, perhaps with a default for NULL. */
static bool is_old_value(const struct sql_expr *expr, const struct sql_source *target, int column) {
    while (expr->op == SQL_CAST || expr->op == SQL_COALESCE) {
        expr = expr->args.items[0];
    }
    return expr->op == SQL_REGISTER && sql_expr_uses_column(expr, target, column);
}

/* Returns the condition without a branch `column IS NULL OR`. */
static const struct sql_expr *without_null_test(const struct sql_expr *condition, const struct sql_source *target,
                                                int column) {
    if (condition->op != SQL_OR || condition->args.count != 2) {
        return condition;
    }
    for (size_t side = 0; side < 2; side++) {
        const struct sql_expr *branch = condition->args.items[side];
        if (branch->op == SQL_IS_NULL && is_old_value(branch->args.items[0], target, column)) {
            return condition->args.items[1 - side];
        }
    }
    return condition;
}

static bool is_positive_number(struct sql_values *values, const struct sql_expr *expr) {
    if (expr->op != SQL_VALUE) {
        return false;
    }
    enum sql_kind kind = sql_kind_of(values, expr->value);
    return (kind == SQL_INTEGER || kind == SQL_DECIMAL) && sql_compare(values, expr->value, 0) > 0;
}

/* Returns one side of a comparison without a margin that makes it stricter, as in price + 5 <= :bid. */
static const struct sql_expr *without_margin(struct sql_values *values, const struct sql_expr *test, size_t side) {
    const struct sql_expr *operand = test->args.items[side];
    bool is_lower_side = (test->op == SQL_LT || test->op == SQL_LE) == (side == 0);
    bool narrows = operand->op == (is_lower_side ? SQL_ADD : SQL_SUBTRACT);
    if (narrows && is_positive_number(values, operand->args.items[1])) {
        return operand->args.items[0];
    }
    return operand;
}

/* SET best = :score WHERE best < :score keeps the greater value, as GREATEST(best, :score) does. */
static bool keeps_extreme(const struct sql_unit *unit, const struct sql_query *update,
                          const struct sql_assignment *assignment) {
    if (is_constant(assignment->expr)) {
        return false; /* SET due = 0 WHERE due > 0 wipes out what others have added */
    }
    for (size_t i = 0; i < update->conditions.count; i++) {
        const struct sql_expr *test =
            without_null_test(update->conditions.items[i], update->target, assignment->column);
        for (size_t side = 0; side < 2 && sql_operator_is_range(test->op); side++) {
            bool tests_new_value =
                is_same_value(unit->program, assignment->expr, test->args.items[1 - side]) ||
                is_same_value(unit->program, assignment->expr, without_margin(unit->values, test, 1 - side));
            if (tests_new_value &&
                is_old_value(without_margin(unit->values, test, side), update->target, assignment->column)) {
                return true;
            }
        }
    }
    return false;
}

void sql_assigned_describe(const struct sql_unit *unit, const struct sql_query *update, struct sql_access *access) {
    if (update == NULL) {
        return;
    }

    for (size_t i = 0; i < update->assignments.count; i++) {
        const struct sql_assignment *assignment = &update->assignments.items[i];
        uint32_t bit = bit_of(assignment->column);
        access->part.changed |= bit;
        bool uses_old_value = sql_expr_uses_column(assignment->expr, update->target, assignment->column);
        if (!uses_old_value && !keeps_extreme(unit, update, assignment)) {
            access->part.replaced |= bit;
        }
        if (is_stamp(unit->values, assignment->expr)) {
            access->stamped |= bit;
        }
    }
}

static struct sql_column_reads reads_of(const struct sql_loop *loop) {
    const struct sql_source *source = loop->source;
    struct sql_column_reads reads = {.relation = source->relation};
    for (int column = 0; column < (int)source->relation->columns.count; column++) {
        if (source->is_read[column]) {
            reads.used |= bit_of(column);
        }
        for (size_t i = 0; i < loop->conditions.count; i++) {
            if (sql_expr_uses_column(loop->conditions.items[i], source, column)) {
                reads.tested |= bit_of(column);
            }
        }
    }
    return reads;
}

void sql_assigned_list_reads(struct sql_unit *unit) {
    struct sql_program *program = unit->program;
    for (size_t i = 0; i < program->loops.count; i++) {
        const struct sql_loop *loop = program->loops.items[i];
        /* A change reads the same version of its target that it replaces, so that read is never stale. */
        if (loop->source->relation != NULL && loop->source != program->query->target) {
            sql_push(unit->arena, &program->reads, reads_of(loop));
        }
    }
}

static bool writes_column(const struct sql_query *query, const struct sql_source *source, int column) {
    if (source != query->target) {
        return false;
    }
    return query->verb == SQL_DELETE || sql_query_assigns(query, column);
}

/* Whether the program searches the table of `update`, but neither reads nor writes a column that `update` assigns. */
bool sql_assigned_is_separate(const struct sql_program *program, const struct sql_query *update) {
    if (update->assignments.count == 0) {
        return false;
    }

    bool uses_table = false;
    for (size_t i = 0; i < program->loops.count; i++) {
        const struct sql_source *source = program->loops.items[i]->source;
        if (source->relation != update->target->relation) {
            continue;
        }
        uses_table = true;

        for (size_t k = 0; k < update->assignments.count; k++) {
            int column = update->assignments.items[k].column;
            if (source->is_read[column] || writes_column(program->query, source, column)) {
                return false;
            }
        }
    }
    return uses_table;
}

bool sql_assigned_shares_bit(const struct sql_program *program, const struct sql_query *update) {
    const struct sql_query *other = program->query;
    if (other->target == NULL || other->target->relation != update->target->relation) {
        return false;
    }

    for (size_t i = 0; i < update->assignments.count; i++) {
        int column = update->assignments.items[i].column;
        for (size_t k = 0; k < other->assignments.count; k++) {
            int other_column = other->assignments.items[k].column;
            if (column != other_column && bit_of(column) == bit_of(other_column)) {
                return true;
            }
        }
    }
    return false;
}
