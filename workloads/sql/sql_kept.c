#include "workloads/sql/sql_kept.h"

#include "sim/core/base/assertion.h"
#include "sim/sql/session/sql_stage.h"

void sql_kept_check_deadlock(const struct sql_session *session, int64_t name) {
    const struct sql_metadata *metadata = &session->server->metadata;
    for (size_t i = 0; i < metadata->tickets.count; i++) {
        if (metadata->tickets.items[i].lasts && metadata->tickets.items[i].name == name) {
            sql_refuse(session->server->mistake, session->statement->place,
                       "a timed run does not model a deadlock on a session-level lock, because a rollback does not "
                       "release it. Take the locks in one order");
        }
    }
}

static void on_deadlock(void *host, const struct sql_ticket *const *cycle, size_t count) {
    (void)host;
    for (size_t i = 0; i < count; i++) {
        struct sql_terminal *member = (struct sql_terminal *)cycle[i]->session;
        member->waiter.partner = cycle[(i + 1) % count]->statement;
        if (cycle[i]->relation == NULL) {
            sql_kept_check_deadlock(cycle[0]->session, cycle[i]->name);
        }
    }
}

void sql_kept_open(struct sql_terminal *terminal) {
    terminal->keeps_locks = true;
    terminal->holds_waits = true;
    terminal->session.server->metadata.on_deadlock = on_deadlock;
}

/* ---- Waits for metadata locks ---- */

static bool is_waiting(const struct sql_session *session) {
    return sql_metadata_newest(&session->server->metadata, session)->state == SQL_TICKET_WAITS;
}

static void begin_wait(struct sql_terminal *terminal) {
    int64_t timeout_ns = is_waiting(&terminal->session) ? terminal->session.mysql_locks.timeout_ns : 0;
    CHECK(terminal->keeps_locks && !terminal->is_blocked);
    terminal->is_blocked = true;
    terminal->run->set_blocked(terminal->run, terminal->actor, true);

    bool can_time_out = timeout_ns < INT64_MAX / 2;
    if (can_time_out) {
        terminal->run->resume(terminal->run, terminal->actor, timeout_ns);
    }
}

static void end_wait(struct sql_terminal *terminal) {
    terminal->is_blocked = false;
    terminal->run->set_blocked(terminal->run, terminal->actor, false);
    if (is_waiting(&terminal->session)) {
        sql_metadata_expire(&terminal->session.server->metadata, &terminal->session);
    }
}

static void wake_ready(struct sql_metadata *metadata) {
    for (size_t i = 0; i < metadata->ready.count; i++) {
        const struct sql_terminal *terminal = (const struct sql_terminal *)metadata->ready.items[i];
        if (terminal->is_blocked) {
            terminal->run->resume(terminal->run, terminal->actor, 0);
        }
    }
    metadata->ready.count = 0;
}

/* ---- Attempts and steps ---- */

void sql_kept_begin(struct sql_terminal *terminal) {
    const struct sql_session *session = &terminal->session;
    size_t count = sql_metadata_count_lasting(&session->server->metadata, session);
    terminal->run->join_session(terminal->run, terminal->actor, session->number, count);
    wake_ready(&session->server->metadata);
}

void sql_kept_end(struct sql_terminal *terminal, bool has_committed) {
    struct sql_session *session = &terminal->session;
    bool has_transaction = !terminal->is_idle || !has_committed;
    if (session->server->has_table_commands && has_transaction) {
        sql_tables_end(session, has_committed);
        wake_ready(&session->server->metadata);
    }
}

static void refuse_kept_lock(const struct sql_terminal *terminal) {
    const struct sql_server *server = terminal->session.server;
    const struct sql_statement *last = terminal->statements->items[terminal->position - 1];
    const char *unlock = sql_is_innodb(server->script->values.dialect) ? "RELEASE_LOCK" : "pg_advisory_unlock";
    sql_refuse_unmodelled(server->mistake, last->place,
                          "a timed run does not model a type that ends while it holds a session-level lock. Add %s",
                          unlock);
}

/* Wraps sql_terminal_next for a client that may hold session-level locks. */
void sql_kept_next(struct sql_terminal *terminal, const struct reply *reply, struct step *step) {
    const struct sql_session *session = &terminal->session;
    struct sql_metadata *metadata = &session->server->metadata;
    if (terminal->is_blocked) {
        end_wait(terminal);
    }
    sql_terminal_next(terminal, reply, step);

    bool ends_transaction = step->kind == STEP_COMMIT || step->kind == STEP_ROLLBACK;
    /* A type is a script that may have several transactions. All but the last end with STEP_CONTINUES. */
    bool ends_type = ends_transaction && (step->flags & STEP_CONTINUES) == 0;
    bool has_failed = session->result.code != NULL;
    if (step->kind == STEP_ROLLBACK && !terminal->continues_block) {
        sql_kept_end(terminal, /*has_committed=*/false);
    }
    if (step->kind == STEP_HOLD) {
        begin_wait(terminal);
    } else if (ends_type && has_failed) {
        /* Release all locks, as an application's error handler does. */
        sql_metadata_release(metadata, session, /* first */ 0, /* last */ SIZE_MAX, /* all */ true);
        sql_kept_begin(terminal); /* tells the engine that the session holds no lock now */
    } else if (ends_type && sql_metadata_count_lasting(metadata, session) > 0) {
        refuse_kept_lock(terminal);
    }
    wake_ready(metadata);
}
