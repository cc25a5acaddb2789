/* sql_advisory.c - PostgreSQL's functions for advisory locks. The algorithm queues the requests. Tickets (sql_metadata.h)
 * record them, because a session may hold a lock while it has no transaction.
 *
 * The ticket is added before the step is sent, so that the host can name the lock while the session waits. A session
 * makes one request at a time, so its newest ticket is always the one that the engine has answered. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/sql/session/sql_stage.h"

static struct sql_metadata *metadata_of(const struct sql_session *session) { return &session->server->metadata; }
static bool function_name_has(const struct sql_session *session, const char *word) {
    return strstr(session->machine.question->name, word) != NULL;
}

static enum sql_yield answer_void(struct sql_session *session) {
    return sql_answer(session, sql_text(sql_values_of(session), "", 0));
}

static enum sql_yield send(struct sql_session *session, struct sql_ticket ticket, enum part_advisory action,
                           sql_stage *then) {
    struct step step = {.kind = STEP_LOCK_TABLE,
                        .table = session->server->blank,
                        .operand = ticket.mode == SQL_METADATA_READ ? TABLE_S : TABLE_X};
    struct part part = {.impatient = function_name_has(session, "try"),
                        .advisory = action,
                        .name = ticket.name,
                        .session = session->number};
    return sql_send_part(session, step, part, then);
}

static enum sql_yield after_lock(struct sql_session *session) {
    struct sql_ticket *ticket = sql_metadata_newest(metadata_of(session), session);
    CHECK(ticket != NULL && ticket->is_advisory && ticket->name == session->part.name);
    ticket->state = SQL_TICKET_GRANTED;
    ticket->lasts = session->part.advisory == PART_LOCKS_FOR_SESSION;
    if (session->part.answer == 0) {
        sql_metadata_release(metadata_of(session), session, ticket->serial, ticket->serial, /*all=*/true);
    }
    if (function_name_has(session, "try")) {
        return sql_answer(session, session->part.answer);
    }
    return answer_void(session);
}

static enum sql_yield after_unlock(struct sql_session *session) { return sql_answer(session, 1); }

/* Releases one lock that the session keeps beyond its transaction. The lock has the name and the mode of `like`. If
 * `like` is NULL, any such lock is released. */
static enum sql_yield unlock(struct sql_session *session, const struct sql_ticket *like, sql_stage *then) {
    for (size_t i = metadata_of(session)->tickets.count; i-- > 0;) {
        struct sql_ticket own = metadata_of(session)->tickets.items[i];
        if (own.session != session || !own.lasts) {
            continue;
        }

        bool matches = like == NULL || (own.name == like->name && own.mode == like->mode);
        if (matches) {
            sql_metadata_release(metadata_of(session), session, /*first=*/own.serial, /*last=*/own.serial,
                                 /*all=*/true);
            return send(session, own, PART_UNLOCKS, then);
        }
    }

    /* No lock matches. pg_advisory_unlock_all is then complete, and pg_advisory_unlock returns false. */
    if (like == NULL) {
        return answer_void(session);
    }
    session->result.warning = like->mode == SQL_METADATA_READ ? "you don't own a lock of type ShareLock"
                                                              : "you don't own a lock of type ExclusiveLock";
    return sql_answer(session, 0);
}

static enum sql_yield unlock_all(struct sql_session *session) { return unlock(session, NULL, unlock_all); }

/* Takes or releases the lock that the function's arguments name. A pair of keys is stored as a text, so that it
 * never equals a single key. */
static enum sql_yield lock_or_unlock(struct sql_session *session) {
    struct sql_values *values = sql_values_of(session);
    size_t key_count = session->machine.question->args.count;
    int64_t keys[2] = {0};
    for (size_t i = 0; i < key_count; i++) {
        keys[i] = sql_convert(values, session->machine.arguments[i], (struct sql_type){.kind = SQL_INTEGER});
    }

    /* A failed conversion gives NULL too, and leaves its failure in `values`. */
    struct sql_failure failure = values->failure;
    values->failure = (struct sql_failure){0};
    if (keys[0] == SQL_NULL || keys[1] == SQL_NULL) {
        if (failure.kind != SQL_NO_FAILURE) {
            return sql_raise_with(session, failure);
        }
        return sql_answer(session, SQL_NULL);
    }

    char pair[48];
    int length = snprintf(pair, sizeof pair, "%" PRId64 ", %" PRId64, keys[0], keys[1]);
    int64_t name = keys[0];
    if (key_count != 1) { /* two keys; pg_advisory_unlock_all has none, and ignores the name */
        name = sql_text(values, pair, (size_t)length);
    }
    struct sql_ticket request = {.session = session,
                                 .statement = session->statement,
                                 .name = name,
                                 .mode =
                                     function_name_has(session, "shared") ? SQL_METADATA_READ : SQL_METADATA_EXCLUSIVE,
                                 .is_advisory = true,
                                 .serial = ++metadata_of(session)->serial};

    if (function_name_has(session, "unlock")) {
        if (key_count == 0) {
            return unlock_all(session);
        }
        return unlock(session, &request, after_unlock);
    }

    vector_push(&metadata_of(session)->tickets, request);
    return send(session, request, function_name_has(session, "xact") ? PART_LOCKS : PART_LOCKS_FOR_SESSION, after_lock);
}

static enum sql_yield finish_queue(struct sql_session *session) {
    sql_metadata_newest(metadata_of(session), session)->state = SQL_TICKET_GRANTED;
    return sql_send(session, (struct step){.kind = STEP_FINISH}, session->after_deferred);
}

/* The server locks an object of its own, which has a queue like that of an advisory lock. */
enum sql_yield sql_advisory_lock_queue(struct sql_session *session, sql_stage *then) {
    struct sql_ticket request = {.session = session,
                                 .statement = session->statement,
                                 .name = sql_text(sql_values_of(session), "NOTIFY", strlen("NOTIFY")),
                                 .mode = SQL_METADATA_EXCLUSIVE,
                                 .is_advisory = true,
                                 .serial = ++metadata_of(session)->serial};
    vector_push(&metadata_of(session)->tickets, request);

    session->after_deferred = then;
    struct step step = {.kind = STEP_LOCK_TABLE, .table = session->server->blank, .operand = TABLE_X};
    struct part part = {.advisory = PART_LOCKS, .name = request.name, .session = session->number};
    return sql_send_part(session, step, part, finish_queue);
}

static const struct {
    const char *name;
    size_t arguments_min, arguments_max;
    enum sql_kind kind;
} functions[] = {{"pg_advisory_lock", 1, 2, SQL_TEXT},
                 {"pg_advisory_lock_shared", 1, 2, SQL_TEXT},
                 {"pg_advisory_xact_lock", 1, 2, SQL_TEXT},
                 {"pg_advisory_xact_lock_shared", 1, 2, SQL_TEXT},
                 {"pg_try_advisory_lock", 1, 2, SQL_BOOLEAN},
                 {"pg_try_advisory_lock_shared", 1, 2, SQL_BOOLEAN},
                 {"pg_try_advisory_xact_lock", 1, 2, SQL_BOOLEAN},
                 {"pg_try_advisory_xact_lock_shared", 1, 2, SQL_BOOLEAN},
                 {"pg_advisory_unlock", 1, 2, SQL_BOOLEAN},
                 {"pg_advisory_unlock_shared", 1, 2, SQL_BOOLEAN},
                 {"pg_advisory_unlock_all", 0, 0, SQL_TEXT}};

void sql_advisory_add_names(struct text *out) {
    for (size_t i = 0; i < sizeof functions / sizeof functions[0]; i++) {
        text_add(out, "%s ", functions[i].name);
    }
}

bool sql_advisory_have(const char *name, size_t count, struct sql_type *type) {
    for (size_t i = 0; i < sizeof functions / sizeof functions[0]; i++) {
        if (strcmp(functions[i].name, name) == 0 && functions[i].arguments_min <= count &&
            count <= functions[i].arguments_max) {
            *type = (struct sql_type){.kind = functions[i].kind};
            return true;
        }
    }
    return false;
}

enum sql_yield sql_advisory_call(struct sql_session *session) {
    const struct sql_expr *call = session->machine.question;
    if (sql_dialect_of(session) != SQL_POSTGRES || !sql_has_host(session) || session->statement->command != SQL_QUERY) {
        sql_refuse_unmodelled(session->server->mistake, call->place,
                              "ccsim models %s() only in the queries of PostgreSQL's sessions", call->name);
        return sql_done(session);
    }
    /* The statement takes its snapshot before it waits. */
    return sql_send_part(session, (struct step){.kind = STEP_SELECT, .table = session->server->blank}, (struct part){0},
                         lock_or_unlock);
}
