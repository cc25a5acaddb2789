/* sql_flow.h - follows what may be true of a session through its \if branches.
 *
 * A fact is a bit that the caller defines. Each branch starts with the facts before its \if. Behind \endif, a fact holds
 * if it holds at the end of any branch. */
#ifndef CCSIM_SQL_READ_SQL_FLOW_H
#define CCSIM_SQL_READ_SQL_FLOW_H

#include "sim/sql/data/sql_statement.h"

/* An \if that has not ended yet. */
struct sql_flow_branch {
    unsigned before, behind;
    bool has_else;
};

struct sql_flow {
    unsigned facts;
    struct {
        SQL_LIST(struct sql_flow_branch);
    } branches;
};

/* `command` is \if, \elif, \else or \endif. */
void sql_flow_branch(struct sql_flow *flow, enum sql_command command, struct sql_arena *arena);

static inline bool sql_flow_has(const struct sql_flow *flow, unsigned facts) { return (flow->facts & facts) != 0; }
void sql_flow_set(struct sql_flow *flow, unsigned facts, bool holds);

#endif
