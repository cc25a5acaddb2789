#include "sim/sql/compile/sql_assigned.h"

#include "sim/sql/compile/sql_plan.h"
#include "sim/sql/compile/sql_row.h"

static uint32_t bit_of(int column) { return UINT32_C(1) << column % 32; }

void sql_assigned_describe(const struct sql_query *update, struct part *part) {
    for (size_t i = 0; update != NULL && i < update->assignments.count; i++) {
        const struct sql_assignment *assignment = &update->assignments.items[i];
        uint32_t bit = bit_of(assignment->column);
        part->changed |= bit;
        if (!sql_expr_uses_column(assignment->expr, update->target, assignment->column)) {
            part->replaced |= bit;
        }
    }
}

bool sql_assigned_is_separate(const struct sql_program *program, const struct sql_query *update) {
    bool uses_table = false;
    for (size_t i = 0; i < program->loops.count && update->assignments.count > 0; i++) {
        const struct sql_source *source = program->loops.items[i]->source;
        if (source->relation != update->target->relation) {
            continue;
        }
        uses_table = true;
        bool is_target = source == program->query->target;
        for (size_t k = 0; k < update->assignments.count; k++) {
            int column = update->assignments.items[k].column;
            bool is_written =
                is_target && (program->query->verb == SQL_DELETE || sql_query_assigns(program->query, column));
            if (source->is_read[column] || is_written) {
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
