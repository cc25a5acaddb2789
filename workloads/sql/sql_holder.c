#include "workloads/sql/sql_holder.h"

static const struct sql_statement *statement_of_step(const struct sql_terminal *terminal, uint32_t step) {
    size_t at = terminal->spans.count - 1;
    while (at > 0 && terminal->spans.items[at].after >= step) {
        at--;
    }
    return terminal->spans.items[at].statement;
}

const struct sql_statement *sql_holder_statement(const struct sql_terminal *terminal, struct step_range steps) {
    if (!steps.is_known || terminal->spans.count == 0) {
        return NULL;
    }
    const struct sql_statement *first = statement_of_step(terminal, steps.first);
    return first == statement_of_step(terminal, steps.last) ? first : NULL;
}

/* The ticket that blocks the client's request for the metadata lock of a table, or NULL. */
static const struct sql_ticket *blocking_table_ticket(const struct sql_terminal *waiter) {
    const struct sql_metadata *metadata = &waiter->session.server->metadata;
    const struct sql_ticket *own = sql_metadata_newest(metadata, &waiter->session);
    if (own == NULL || own->state != SQL_TICKET_WAITS || own->relation == NULL) {
        return NULL;
    }

    for (size_t i = 0; i < metadata->tickets.count; i++) {
        if (sql_metadata_blocks(&metadata->tickets.items[i], own)) {
            return &metadata->tickets.items[i];
        }
    }
    return NULL;
}

/* The ticket of the session-level lock for which the client waits, or NULL. Such a lock outlives the spans of its attempt.
 * The ticket of a transaction's lock proves nothing, because it may remain after the commit. */
static const struct sql_ticket *blocking_ticket(const struct sql_terminal *waiter) {
    if (!waiter->waiter.is_advisory) {
        return waiter->is_blocked ? blocking_table_ticket(waiter) : NULL;
    }
    const struct sql_metadata *metadata = &waiter->session.server->metadata;
    const struct sql_ticket *own = sql_metadata_newest(metadata, &waiter->session);
    if (own == NULL || own->state != SQL_TICKET_WAITS) {
        return NULL;
    }

    for (size_t i = 0; i < metadata->tickets.count; i++) {
        const struct sql_ticket *other = &metadata->tickets.items[i];
        bool is_same_lock = other->lasts && other->relation == NULL && other->name == own->name;
        if (is_same_lock && other->state == SQL_TICKET_GRANTED && other->session != own->session) {
            return other;
        }
    }
    return NULL;
}

static struct sql_holder blocker_of(const struct sql_terminal *waiter) {
    const struct sql_ticket *ticket = blocking_ticket(waiter);
    if (ticket != NULL) {
        return (struct sql_holder){.terminal = (const struct sql_terminal *)ticket->session,
                                   .statement = ticket->statement};
    }

    struct blocker blocker = waiter->run->find_blocker(waiter->run, waiter->actor);
    if (blocker.arguments == NULL) {
        return (struct sql_holder){.has_released = blocker.has_released};
    }
    const struct sql_terminal *terminal = sql_terminal_of(blocker.arguments);
    return (struct sql_holder){.terminal = terminal, .statement = sql_holder_statement(terminal, blocker.steps)};
}

/* A chain that ends in a deadlock has no head, so a member of the cycle counts as the holder. Brent's method finds the
 * cycle: the chain returns to a marked client, and the mark moves on after 1, 2, 4, ... hops. */
struct sql_holder sql_holder_find(const struct sql_terminal *waiter) {
    struct sql_holder head = blocker_of(waiter);
    if (head.terminal == NULL) {
        return head;
    }

    const struct sql_terminal *marked = waiter;
    size_t next_mark = 1;
    for (size_t hops = 1; head.terminal != marked; hops++) {
        struct sql_holder next = blocker_of(head.terminal);
        if (next.terminal == NULL) {
            head.activity = waiter->run->activity(head.terminal->actor);
            return head;
        }
        if (hops == next_mark) {
            marked = head.terminal;
            next_mark *= 2;
        }
        head = next;
    }
    head.activity = ACTIVITY_DEADLOCK;
    return head;
}

const struct sql_statement *sql_holder_find_one_off(const struct sql_terminal *waiter) {
    constexpr int HOPS_MAX = 8; /* a deadlock has no head. A longer chain has a waiter that is nearer to the one-off */
    for (int hops = 0; hops < HOPS_MAX && waiter != NULL; hops++) {
        struct sql_holder next = blocker_of(waiter);
        if (next.terminal != NULL && next.terminal->is_one_off) {
            /* A request that still waits belongs to the running statement. */
            const struct sql_terminal *one_off = next.terminal;
            return next.statement != NULL ? next.statement : one_off->statements->items[one_off->position - 1];
        }
        waiter = next.terminal;
    }
    return NULL;
}
