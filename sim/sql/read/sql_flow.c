#include "sim/sql/read/sql_flow.h"

void sql_flow_branch(struct sql_flow *flow, enum sql_command command, struct sql_arena *arena) {
    if (command == SQL_IF) {
        sql_push(arena, &flow->branches, ((struct sql_flow_branch){.before = flow->facts}));
        return;
    }
    if (flow->branches.count == 0) {
        return;
    }

    struct sql_flow_branch *branch = &flow->branches.items[flow->branches.count - 1];
    branch->behind |= flow->facts;
    branch->has_else |= command == SQL_ELSE;
    flow->facts = branch->before;
    if (command == SQL_ENDIF) {
        flow->facts = branch->behind;
        if (!branch->has_else) {
            flow->facts |= branch->before;
        }
        flow->branches.count--;
    }
}

void sql_flow_set(struct sql_flow *flow, unsigned facts, bool holds) {
    if (holds) {
        flow->facts |= facts;
    } else {
        flow->facts &= ~facts;
    }
}
