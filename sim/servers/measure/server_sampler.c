/* server_sampler.c - measures the wait time. One more connection asks the server which connections wait for a lock.
 *
 * Each waiter is charged the time since the previous answer. The sum estimates the total wait, but says nothing about
 * single waits, so their number and their quantiles stay unknown. The pauses are random, because a fixed pause could
 * fall into step with the transactions.
 *
 * Only the first driver asks, because InnoDB does not refresh a list that is read too often. It marks the waiters of
 * all drivers in shared memory. */
#include "sim/servers/measure/server_bench.h"

#include <stdlib.h>

#include "sim/core/base/sort.h"
#include "sim/servers/driver/server_innodb.h"

void server_sampler_open(struct server_bench *bench) {
    struct server_sampler *sampler = &bench->sampler;
    const struct server_driver *sql_driver = bench->instance.target->driver;
    *sampler = (struct server_sampler){.works = true, .query = sql_driver->waiters};
    stream_open(&sampler->stream, &(struct stream_key){.seed = bench->spec->seed, .purpose = STREAM_SERVICE});
    bool needs_query = sql_driver->is_waiting == NULL; /* SQLite's links know themselves whether they wait */
    if (!needs_query) {
        return;
    }

    /* bench->driver numbers the processes that drive the load. Only the first asks the server, and shares the
     * answer. */
    bool is_first_process = bench->driver == 0;
    if (!is_first_process) {
        sampler->due_ns = SERVER_NEVER;
        return;
    }

    sampler->link = server_script_connect_own(&bench->instance);
    if (sampler->link == NULL) {
        return;
    }

    /* The set-up or the user's defaults may have chosen a role that cannot see the clients, or a limit on rows. */
    const char *settings = "SET sql_select_limit = 1000000";
    if (sql_driver == &server_postgres) {
        settings = "RESET SESSION AUTHORIZATION; SET ROLE NONE";
    }
    if (!server_run(sampler->link, settings)) {
        server_script_take_error(&bench->instance, sampler->link, (struct sql_place){0});
    }

    /* Try the usual query once, because the user may lack the right to run it. */
    if (sql_driver->fallback_waiters != NULL && !server_run(sampler->link, sql_driver->waiters)) {
        sampler->query = sql_driver->fallback_waiters;
    }
    if (sql_is_innodb(sql_driver->dialect)) {
        sampler->probes = server_innodb_begin(sampler->link);
    }
}

static bool has_ended_since_question(const struct server_bench *bench, const struct server_execution *execution) {
    return execution->statement != NULL && execution->sent_ns + execution->length_ns >= bench->drivers.shared->asked_ns;
}

void server_sampler_note_answer(const struct server_bench *bench, struct server_connection *connection,
                                int64_t now_ns) {
    connection->latest.length_ns = now_ns - connection->latest.sent_ns;
    if (!has_ended_since_question(bench, &connection->longest) ||
        connection->latest.length_ns > connection->longest.length_ns) {
        connection->longest = connection->latest;
    }
}

/* The server looked at some instant between the question and the answer. If the connection has run several statements
 * in that time, the longest one most likely waited. Returns NULL if it has run none. */
static const struct server_execution *find_waiter(const struct server_bench *bench,
                                                  const struct server_connection *connection, int64_t now_ns) {
    if (!has_ended_since_question(bench, &connection->longest)) {
        return connection->is_busy ? &connection->latest : NULL;
    }
    bool is_latest_longer = connection->is_busy && now_ns - connection->latest.sent_ns >= connection->longest.length_ns;
    return is_latest_longer ? &connection->latest : &connection->longest;
}

static bool is_waiting(const struct server_connection *connection) {
    const struct server_driver *driver = connection->link->driver;
    if (driver->is_waiting != NULL) {
        return driver->is_waiting(connection->link);
    }
    return connection->shared->is_waiting;
}

void server_sampler_charge(struct server_bench *bench) {
    int64_t now_ns = server_bench_now_ns(bench);
    for (size_t i = 0; i < bench->connection_count; i++) {
        const struct server_connection *connection = &bench->connections[i];
        if (!is_waiting(connection)) {
            continue;
        }

        const struct server_execution *waiter = find_waiter(bench, connection, now_ns);
        if (waiter != NULL) {
            server_tally_wait(bench, waiter, bench->sampler.previous_ns, now_ns);
        }
    }
    bench->sampler.previous_ns = now_ns;
}

static void give_up(struct server_bench *bench) {
    const struct server_answer *answer = &bench->sampler.link->answer;
    bench->sampler.works = false;
    if (server_link_blames_system(bench->sampler.link)) { /* on a full disk, the clients of MariaDB only stall */
        server_script_take_error(&bench->instance, bench->sampler.link, (struct sql_place){0});
    } else {
        text_add(
            &bench->tally.report.counts.message,
            "the wait time was not measured, because the server does not show its lock waits to this user (%s %s).\n",
            answer->code, text_string(&answer->message));
    }
}

static void give_up_on_stale_list(struct server_bench *bench) {
    bench->sampler.works = false;
    text_add(&bench->tally.report.counts.message, "the wait time was not measured, because " SERVER_STALE_WAITS ".\n");
}

/* Sends the query, or reads more of its answer. Returns whether the answer is complete. */
static bool ask(struct server_bench *bench) {
    struct server_sampler *sampler = &bench->sampler;
    if (sampler->is_busy) {
        return sampler->link->driver->resume(sampler->link);
    }

    bench->drivers.shared->asked_ns = server_bench_now_ns(bench);
    if (sampler->link == NULL) { /* SQLite needs no query */
        return true;
    }

    struct text *question = &sampler->question;
    text_clear(question);
    if (sampler->probes) {
        server_innodb_add_probe(question);
        text_add(question, " UNION ");
    }
    if (!server_stall_is_possible(bench)) {
        text_add(question, "%s", sampler->query);
    } else if (sampler->link->driver == &server_postgres) { /* its UNION does not turn numbers into texts */
        text_add(question, "SELECT pid::text FROM (%s) AS waiter UNION %s", sampler->query, bench->stall_query.bytes);
    } else {
        text_add(question, "%s UNION %s", sampler->query, bench->stall_query.bytes);
    }
    return server_send(sampler->link, question->bytes);
}

static void publish_waiters(const struct server_bench *bench) {
    const struct server_answer *answer = &bench->sampler.link->answer;
    size_t count = server_rows(answer);
    int64_t *ids = mem_new(count + 1, sizeof *ids);
    for (size_t i = 0; i < count; i++) {
        const char *cell = server_cell(answer, i + 1, 0);
        ids[i] = cell != NULL ? strtoll(cell, NULL, 10) : -1;
    }
    qsort(ids, count, sizeof *ids, sort_by_int64);

    for (size_t i = 0; i < bench->drivers.connection_count; i++) {
        struct server_shared_connection *connection = &bench->drivers.shared->connections[i];
        bool is_listed = bsearch(&connection->id, ids, count, sizeof *ids, sort_by_int64) != NULL;
        atomic_store_explicit(&connection->is_waiting, is_listed, memory_order_release);
    }
    mem_free(ids);
    server_drivers_wake(&bench->drivers, /* first */ 1);
}

void server_sampler_advance(struct server_bench *bench) {
    struct server_sampler *sampler = &bench->sampler;
    sampler->due_ns = SERVER_NEVER;
    bool is_answered = ask(bench);
    sampler->is_busy = !is_answered;
    if (sampler->is_busy) {
        server_loop_await(bench, &sampler->source, sampler->link);
        return;
    }
    bool asks_server = sampler->link != NULL;
    if (asks_server && server_answer_is_error(&sampler->link->answer)) {
        give_up(bench);
        return;
    }

    sampler->samples++;
    /* With `probes`, the query also tests whether the list of waiters is fresh, and then returns this mark. */
    bool is_list_stale = sampler->probes && !server_answer_lists(&sampler->link->answer, SERVER_FRESH_MARK);
    if (is_list_stale) {
        sampler->stale_samples++;
        sampler->all_stale_samples++;
    } else {
        sampler->stale_samples = 0;
    }
    if (sampler->stale_samples == SERVER_STALE_PROBES) {
        give_up_on_stale_list(bench);
        return;
    }

    if (asks_server) {
        publish_waiters(bench);
        server_stall_take_sample(bench, &sampler->link->answer);
    }
    server_sampler_charge(bench); /* it also sets previous_ns to the present */

    int64_t pause_ns = bench->instance.target->driver->sample_ns;
    int64_t jitter_ns = (int64_t)stream_below(&sampler->stream, (uint64_t)pause_ns / 2 + 1);
    sampler->due_ns = sampler->previous_ns + pause_ns + jitter_ns;
}

static void report_stale_samples(struct server_bench *bench) {
    bool is_mostly_stale = 2 * bench->sampler.all_stale_samples >= bench->sampler.samples;
    if (is_mostly_stale) {
        give_up_on_stale_list(bench);
        return;
    }
    text_add(&bench->tally.report.counts.message,
             "the wait time is inexact, because another program read innodb_trx and delayed its refresh.\n");
}

void server_sampler_finish(struct server_bench *bench) {
    struct server_sampler *sampler = &bench->sampler;

    /* One stale sample proves nothing, because the previous run may just have read the list. */
    if (sampler->works && sampler->all_stale_samples > 1) {
        report_stale_samples(bench);
    }
    if (bench->driver == 0 && sampler->works && sampler->previous_ns <= bench->start_ns) {
        sampler->works = false;
        text_add(&bench->tally.report.counts.message,
                 "the wait time was not measured, because the run ended before the first sample of the lock waits.\n");
    }
}
