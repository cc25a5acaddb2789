/* sql_holder.h - finds the statement whose lock keeps a client waiting, and what the lock's holder is doing.
 *
 * A blocker that waits itself only passes the delay on. So the holder is the client at the head of the chain of waits.
 * Locks know the number of the step that took them. Each client keeps the spans of steps that its statements have sent. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_HOLDER_H
#define CCSIM_WORKLOADS_SQL_SQL_HOLDER_H

#include "workloads/sql/sql_terminal.h"

struct sql_holder {
    const struct sql_terminal *terminal;   /* NULL: no holder is known */
    const struct sql_statement *statement; /* the statement that took the lock; NULL: it is not certain */
    enum activity activity;
    bool has_released; /* see struct blocker */
};

/* Call at the start of each attempt. */
static inline void sql_holder_begin(struct sql_terminal *terminal) {
    struct sql_statement_span span = {.statement = terminal->session.statement};
    terminal->spans.count = 0;
    vector_push(&terminal->spans, span);
    terminal->waiter.conflict = NULL;
}

/* Notes that the next step belongs to the running statement. */
static inline void sql_holder_note_step(struct sql_terminal *terminal) {
    const struct sql_statement *running = terminal->session.statement;
    if (terminal->spans.count == 0 || terminal->spans.items[terminal->spans.count - 1].statement != running) {
        struct sql_statement_span span = {.statement = running, .after = terminal->run->latest_step(terminal->actor)};
        vector_push(&terminal->spans, span);
    }
}

/* The statement that has sent all of these steps, or NULL. */
const struct sql_statement *sql_holder_statement(const struct sql_terminal *terminal, struct step_range steps);
struct sql_holder sql_holder_find(const struct sql_terminal *waiter);
/* The statement of the first one-off in the chain of the waiter's blockers, or NULL. */
const struct sql_statement *sql_holder_find_one_off(const struct sql_terminal *waiter);

#endif
