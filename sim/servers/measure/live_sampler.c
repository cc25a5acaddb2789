/* live_sampler.c - measures the wait time. One more connection asks the server which connections wait for a lock.
 *
 * Each waiter is charged the time since the previous answer. The sum estimates the total wait, but says nothing about
 * single waits, so their number and their quantiles stay unknown. The pauses are random, because a fixed pause could
 * fall into step with the transactions. */
#include "sim/servers/measure/live_bench.h"

void live_sampler_open(struct live_bench *bench) {
    struct live_sampler *sampler = &bench->sampler;
    const struct live_driver *driver = bench->live.target->driver;
    *sampler = (struct live_sampler){.works = true, .query = driver->waiters};
    stream_open(&sampler->stream, &(struct stream_key){.seed = bench->spec->seed, .purpose = STREAM_SERVICE});
    if (driver->is_waiting != NULL) {
        return;
    }

    if (bench->live.target->has_stale_waits) {
        text_add(&bench->remarks->warnings, "the wait time was not measured, because " LIVE_STALE_WAITS ".\n");
        sampler->works = false;
        sampler->due_ns = LIVE_NEVER;
        return;
    }

    sampler->link = live_script_connect_own(&bench->live);
    if (sampler->link == NULL) {
        return;
    }

    /* The set-up or the user's defaults may have chosen a role that cannot see the clients, or a limit on rows. */
    const char *settings = "SET sql_select_limit = 1000000";
    if (driver == &live_postgres) {
        settings = "RESET SESSION AUTHORIZATION; SET ROLE NONE";
    }
    if (!live_run(sampler->link, settings)) {
        live_script_take_error(&bench->live, sampler->link, (struct sql_place){0});
    }

    if (driver->fallback_waiters != NULL && !live_run(sampler->link, driver->waiters)) {
        sampler->query = driver->fallback_waiters;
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

/* Sends the query, or reads more of its answer. Returns whether the answer is complete. */
static bool ask(struct live_bench *bench) {
    struct live_sampler *sampler = &bench->sampler;
    if (sampler->is_busy) {
        return sampler->link->driver->resume(sampler->link);
    }

    for (size_t i = 0; i < bench->connection_count; i++) {
        bench->connections[i].longest = (struct live_execution){0};
    }
    return sampler->link == NULL || live_send(sampler->link, sampler->query);
}

static bool is_waiting(const struct live_sampler *sampler, const struct live_link *client) {
    if (sampler->link == NULL) {
        return client->driver->is_waiting(client);
    }
    return live_answer_lists(&sampler->link->answer, client->id);
}

void live_sampler_advance(struct live_bench *bench) {
    struct live_sampler *sampler = &bench->sampler;
    sampler->due_ns = LIVE_NEVER;
    sampler->is_busy = !ask(bench);
    if (sampler->is_busy) {
        live_loop_await(bench, &sampler->source, sampler->link);
        return;
    }
    if (sampler->link != NULL && sampler->link->answer.code[0] != '\0') {
        give_up(bench);
        return;
    }

    int64_t now_ns = live_bench_now_ns(bench);
    for (size_t i = 0; i < bench->connection_count; i++) {
        if (is_waiting(sampler, bench->connections[i].link)) {
            charge(bench, &bench->connections[i], now_ns);
        }
    }

    int64_t pause_ns = bench->live.target->driver->sample_ns;
    sampler->previous_ns = now_ns;
    sampler->due_ns = now_ns + pause_ns + (int64_t)stream_below(&sampler->stream, (uint64_t)pause_ns / 2 + 1);
}

void live_sampler_close(struct live_bench *bench) {
    const struct live_sampler *sampler = &bench->sampler;
    bool lacks_samples = sampler->works && sampler->previous_ns <= bench->start_ns;
    if (lacks_samples && !bench->live.mistake.found) {
        text_add(&bench->remarks->warnings,
                 "the wait time was not measured, because the run ended before the first sample of the lock waits.\n");
    }
    live_disconnect(sampler->link);
}
