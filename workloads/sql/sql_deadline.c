#include "workloads/sql/sql_deadline.h"

#include <sys/param.h>

bool sql_deadline_expire(struct sql_terminal *terminal, struct step *step) {
    const struct sql_deadline *deadline = &terminal->deadline;
    if (deadline->statement == NULL || *terminal->run->now_ns < deadline->at_ns) {
        return false;
    }

    /* A cost is paid after the next statement has started, so the client may be ahead. */
    while (terminal->position > 1 && terminal->statements->items[terminal->position - 1] != deadline->statement) {
        terminal->position--;
    }
    terminal->state = SQL_TERMINAL_RUNNING;
    terminal->charges.due.count = 0;
    terminal->charges.holds = false;
    *step = (struct step){.kind = STEP_RETRY, .operand = REASON_TIMEOUT};
    return true;
}

/* The statement for which the server spends the time of the step, or NULL. A commit has no time limit. */
static const struct sql_statement *timed_statement(const struct sql_terminal *terminal, const struct step *step) {
    const struct sql_charges *charges = &terminal->charges;
    bool ends_attempt = step->kind == STEP_COMMIT || step->kind == STEP_ROLLBACK || step->kind == STEP_RETRY;
    if (ends_attempt || terminal->position == 0) {
        return NULL;
    }

    const struct sql_statement *statement = terminal->statements->items[terminal->position - 1];
    if (charges->holds) {
        statement = charges->due.items[charges->due.count]->statement;
    }
    bool is_untimed = sql_command_is_client(statement->command) || statement->command == SQL_COMMIT ||
                      statement->command == SQL_ROLLBACK;
    return is_untimed ? NULL : statement;
}

/* Whether the step begins with the statement's way to the server, which the server does not count. */
static bool has_trip(const struct step *step) {
    if (step->kind == STEP_THINK) {
        return (step->flags & STEP_MESSAGE) != 0;
    }
    return step->kind != STEP_CPU && (step->flags & STEP_NO_TRIP) == 0;
}

static void cut_pause(struct sql_terminal *terminal, struct step *step) {
    struct runtime *run = terminal->run;
    int64_t left_ns = MAX(terminal->deadline.at_ns - *run->now_ns, 0);
    int64_t pause_ns = run->draw_time(terminal->actor, step->think);
    terminal->deadline.pause = distribution_constant(MIN(pause_ns, left_ns));
    step->think = &terminal->deadline.pause;
}

void sql_deadline_apply(struct sql_terminal *terminal, struct step *step) {
    struct sql_session *session = &terminal->session;
    struct sql_deadline *deadline = &terminal->deadline;
    const struct sql_statement *statement = timed_statement(terminal, step);
    if (statement != deadline->statement) {
        int64_t limit_ns = session->settings.statement_timeout_ns;
        deadline->statement = limit_ns > 0 ? statement : NULL;
        deadline->at_ns = deadline->statement != NULL ? *terminal->run->now_ns + limit_ns : 0;
    }

    if (deadline->statement != NULL && has_trip(step)) {
        deadline->at_ns += terminal->run->spec->cost.round_trip.mean_ns;
    } else if (deadline->statement != NULL && step->kind == STEP_THINK) {
        cut_pause(terminal, step);
    }

    /* The step points to one of these two parts. */
    session->part.deadline_ns = deadline->at_ns;
    session->machine.part.deadline_ns = deadline->at_ns;
}
