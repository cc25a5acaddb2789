/* server_stall.c - finds the statements of the traffic that wait behind a one-off, for sql_stall.h.
 *
 * The sampler's question tells which connection waits for which. The stall is timed by the clients, from the sending of
 * such a statement to its answer. So its length is exact, but a stall between two samples is missed.
 *
 * A server names the blocking connection, but not the statement that took the lock. Of the one-off's open transaction, the
 * latest DDL counts, or else the latest write, or else the latest statement. The first driver runs the one-offs, and its
 * clients stand for all. */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "sim/servers/measure/server_bench.h"
#include "sim/sql/read/sql_mention.h"

enum lock_rank { RANK_OTHER, RANK_WRITE, RANK_DDL };

static struct server_connection *first_one_off(const struct server_bench *bench) {
    return bench->connections + bench->connection_count - bench->one_off_count;
}

static struct server_connection *end_of_connections(const struct server_bench *bench) {
    return bench->connections + bench->connection_count;
}

static void add_query(const struct server_bench *bench, const char *pattern, struct text *out) {
    const char *mark = strchr(pattern, '@');
    text_add(out, "%.*s", (int)(mark - pattern), pattern);
    for (const struct server_connection *own = first_one_off(bench); own < end_of_connections(bench); own++) {
        text_add(out, "%s%s", own > first_one_off(bench) ? ", " : "", own->link->id);
    }
    text_add(out, "%s", mark + 1);
}

void server_stall_open(struct server_bench *bench) {
    struct server_link *link = bench->sampler.link;
    bench->stall = (struct sql_stall){.bundle = bench->options->bundle, .blames = &bench->tally.report.counts.blames};
    if (bench->one_off_count == 0 || link == NULL || bench->instance.mistake.found) {
        return;
    }

    /* Try the query once, because the user may lack the right to run it. */
    add_query(bench, link->driver->stalled, &bench->stall_query);
    if (!server_run(link, bench->stall_query.bytes)) {
        text_clear(&bench->stall_query);
        text_add(&bench->tally.report.counts.message,
                 "the stall was not measured, because the server does not show its lock waits to this user (%s %s).\n",
                 link->answer.code, text_string(&link->answer.message));
    }
}

bool server_stall_is_possible(const struct server_bench *bench) {
    for (const struct server_connection *own = first_one_off(bench); own < end_of_connections(bench); own++) {
        if (own->locker.statement != NULL) {
            return bench->stall_query.length > 0;
        }
    }
    return false;
}

/* ---- The one-offs ---- */

static enum lock_rank rank_of(const struct server_bench *bench, const struct sql_statement *statement) {
    enum sql_dialect dialect = bench->instance.script.values.dialect;
    if (statement == NULL) {
        return RANK_OTHER;
    }
    if (sql_mentions_first(statement->text, dialect,
                           "alter|create|drop|lock|truncate|rename|reindex|cluster|vacuum|refresh|optimize")) {
        return RANK_DDL;
    }
    bool writes = sql_mentions(statement->text, dialect, "insert|update|delete|replace|merge|for share");
    return writes ? RANK_WRITE : RANK_OTHER;
}

void server_stall_note_start(const struct server_bench *bench, struct server_connection *connection) {
    bool is_one_off = connection >= first_one_off(bench);
    if (is_one_off && rank_of(bench, connection->latest.statement) >= rank_of(bench, connection->locker.statement)) {
        connection->locker = connection->latest;
    }
}

void server_stall_note_answer(struct server_bench *bench, struct server_connection *connection, int64_t now_ns) {
    const struct server_answer *answer = &connection->link->answer;
    sql_stall_leave(&bench->stall, connection->stall, now_ns);
    connection->stall = 0;
    if (connection->locker.statement == NULL) {
        return;
    }

    /* MySQL's LOCK TABLES outlasts its statement without a transaction. */
    enum sql_dialect dialect = bench->instance.script.values.dialect;
    bool keeps_tables = sql_is_innodb(dialect) &&
                        sql_mentions_first(connection->locker.statement->text, dialect, "lock") &&
                        !sql_mentions_first(connection->latest.statement->text, dialect, "unlock");
    if (server_answer_is_error(answer) || (!answer->in_block && !keeps_tables)) {
        sql_stall_release(&bench->stall, connection->locker.statement->session, now_ns);
        connection->locker.statement = NULL;
    }
}

/* ---- Samples ---- */

/* The one-off with this id, if it is in a transaction. The id 0 asks for one that runs DDL. */
static const struct server_execution *find_locker(const struct server_bench *bench, int64_t id) {
    for (const struct server_connection *own = first_one_off(bench); own < end_of_connections(bench); own++) {
        bool fits = id == 0 ? rank_of(bench, own->locker.statement) == RANK_DDL : own->shared->id == id;
        if (fits && own->locker.statement != NULL) {
            return &own->locker;
        }
    }
    return NULL;
}

/* The connection of the traffic with this id, if it still runs the statement that the sample saw, and has not joined. */
static struct server_connection *find_waiter(const struct server_bench *bench, int64_t id) {
    for (struct server_connection *connection = bench->connections; connection < first_one_off(bench); connection++) {
        if (connection->shared->id == id) {
            bool is_same_statement =
                connection->is_busy && connection->latest.sent_ns <= bench->drivers.shared->asked_ns;
            bool has_joined = bench->stall.waiters > 0 && connection->stall == bench->stall.number;
            return is_same_statement && !has_joined ? connection : NULL;
        }
    }
    return NULL;
}

void server_stall_take_sample(struct server_bench *bench, const struct server_answer *answer) {
    for (size_t row = 1; row <= server_rows(answer); row++) {
        const char *pair = server_cell(answer, row, 0);
        const char *blank = pair != NULL ? strchr(pair, ' ') : NULL;
        if (blank == NULL) {
            continue;
        }

        struct server_connection *waiter = find_waiter(bench, strtoll(pair, NULL, 10));
        const struct server_execution *locker = waiter != NULL ? find_locker(bench, strtoll(blank, NULL, 10)) : NULL;
        if (locker != NULL) {
            waiter->stall =
                sql_stall_join(&bench->stall, locker->statement, MAX(waiter->latest.sent_ns, locker->sent_ns));
        }
    }
}

void server_stall_finish(struct server_bench *bench) {
    sql_stall_end(&bench->stall, bench->end_ns);
    if (bench->stall_query.length > 0 && bench->sampler.works) {
        sql_stall_note_search(&bench->stall);
    }
}
