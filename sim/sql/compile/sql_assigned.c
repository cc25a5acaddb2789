#include "sim/sql/compile/sql_assigned.h"

#include "sim/sql/compile/sql_plan.h"
#include "sim/sql/compile/sql_row.h"

static uint32_t bit_of(int column) { return UINT32_C(1) << column % 32; }

void sql_assigned_describe(const struct sql_query *update, struct part *part) {
    if (update == NULL) {
        return;
    }

    for (size_t i = 0; i < update->assignments.count; i++) {
        const struct sql_assignment *assignment = &update->assignments.items[i];
        uint32_t bit = bit_of(assignment->column);
        part->changed |= bit;
        if (!sql_expr_uses_column(assignment->expr, update->target, assignment->column)) {
            part->replaced |= bit;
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
