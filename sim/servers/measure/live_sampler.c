/* live_sampler.c - measures the wait time. One more connection asks the server which connections wait for a lock.
 *
 * Each waiter is charged the time since the previous answer. The sum estimates the total wait, but says nothing about
 * single waits, so their number and their quantiles stay unknown. The pauses are random, because a fixed pause could
 * fall into step with the transactions. */
#include <string.h>

#include "sim/servers/measure/live_bench.h"

void live_sampler_open(struct live_bench *bench) {
    struct live_sampler *sampler = &bench->sampler;
    *sampler = (struct live_sampler){.works = true};
    stream_open(&sampler->stream, &(struct stream_key){.seed = bench->spec->seed, .purpose = STREAM_SERVICE});
    if (bench->live.target->driver->is_waiting == NULL) {
        sampler->link = live_script_connect_own(&bench->live);
    }
}

/* The server looked at some instant between the question and the answer. If the connection has run several statements
 * in that time, the longest one most likely waited. */
static void charge(struct live_bench *bench, const struct live_connection *connection, int64_t now_ns) {
    bool is_latest = connection->is_busy && now_ns - connection->latest.sent_ns >= connection->longest.length_ns;
    const struct live_execution *waiter = is_latest ? &connection->latest : &connection->longest;
    if (waiter->statement != NULL) {
        live_tally_wait(bench, waiter, bench->sampler.previous_ns, now_ns);
    }
}

static bool is_listed(const struct live_answer *answer, const char *id) {
    for (size_t row = live_rows(answer); row > 0; row--) {
        const char *cell = live_cell(answer, row, 0);
        if (cell != NULL && strcmp(cell, id) == 0) {
            return true;
        }
    }
    return false;
}

static void give_up(struct live_bench *bench) {
    const struct live_answer *answer = &bench->sampler.link->answer;
    bench->sampler.works = false;
    if (answer->is_lost) {
        live_script_take_error(&bench->live, bench->sampler.link, (struct sql_place){0});
    } else {
        text_add(
            &bench->remarks->warnings,
            "the wait time was not measured, because the server does not show its lock waits to this user (%s %s).\n",
            answer->code, text_string(&answer->message));
    }
}

void live_sampler_advance(struct live_bench *bench) {
    struct live_sampler *sampler = &bench->sampler;
    const struct live_driver *driver = bench->live.target->driver;
    struct live_link *link = sampler->link;
    for (size_t i = 0; !sampler->is_busy && i < bench->connection_count; i++) {
        bench->connections[i].longest = (struct live_execution){0};
    }
    sampler->due_ns = LIVE_NEVER;
    sampler->is_busy = link != NULL && !(sampler->is_busy ? driver->resume(link) : live_send(link, driver->waiters));
    if (sampler->is_busy) {
        return;
    }
    if (link != NULL && link->answer.code[0] != '\0') {
        give_up(bench);
        return;
    }
    int64_t now_ns = live_bench_now_ns(bench);
    for (size_t i = 0; i < bench->connection_count; i++) {
        const struct live_connection *connection = &bench->connections[i];
        if (link != NULL ? is_listed(&link->answer, connection->link->id) : driver->is_waiting(connection->link)) {
            charge(bench, connection, now_ns);
        }
    }
    sampler->previous_ns = now_ns;
    sampler->due_ns =
        now_ns + driver->sample_ns + (int64_t)stream_below(&sampler->stream, (uint64_t)driver->sample_ns / 2 + 1);
}
