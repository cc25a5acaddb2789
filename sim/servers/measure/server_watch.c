#include "sim/servers/measure/server_watch.h"

#include <math.h>
#include <poll.h>
#include <stdio.h>
#include <sys/param.h>

#define VALUES_MIN     20
#define PERIOD_MIN_NS  50000000
#define MILLISECOND_NS 1000000

enum { SLOW_DIVISOR = 10 }; /* a query that takes a tenth of the run can hide a trend */

/* A value is read once a second. A short run reads it more often, so that a trend can show. */
static int64_t period_ns(const struct run_spec *spec) {
    int64_t short_ns = spec->duration_ns / VALUES_MIN;
    if (short_ns < PERIOD_MIN_NS) {
        return PERIOD_MIN_NS;
    }
    return MIN(short_ns, SERVER_SECOND_NS);
}

static const char *make_query(struct server_watch *watch, const struct sql_invariant *mark) {
    struct sql_session session;
    sql_session_init(&session, &watch->instance->server, 0);
    server_client_start(&session, mark->statement, watch->link, &watch->sql);
    sql_session_free(&session);
    return text_string(&watch->sql);
}

/* Returns why the answer has no value, or NULL. NULL in SQL and a missing row give not-a-number. */
static const char *read_value(const struct server_answer *answer, double *value) {
    *value = (double)NAN;
    if (server_answer_is_error(answer)) {
        return text_string(&answer->message);
    }
    if (answer->columns > 1 || server_rows(answer) > 1) {
        return "its query must return one row with one column";
    }

    const char *cell = server_rows(answer) == 1 ? server_first_value(answer) : NULL;
    if (cell != NULL && !text_parse_number(cell, value)) {
        return "its value is no number";
    }
    return NULL;
}

void server_watch_open(struct server_watch *watch) {
    struct server_script *instance = watch->instance;
    if (instance->script.watches.count == 0 || instance->target->order.skips_watches) {
        return;
    }

    watch->link = server_script_connect_own(instance);
    if (watch->link != NULL && watch->link->driver == &server_sqlite) {
        server_run(watch->link, "PRAGMA busy_timeout = 5000"); /* a commit locks out readers */
    }

    /* Try each query once, so that a mistake shows before the run. */
    for (size_t i = 0; i < instance->script.watches.count && !instance->mistake.found; i++) {
        const struct sql_invariant *watched = &instance->script.watches.items[i];
        const char *query = make_query(watch, watched);
        if (instance->mistake.found) {
            return;
        }

        double value;
        /* read_value also reports an error of the query. */
        server_run(watch->link, query);
        const char *fault = read_value(&watch->link->answer, &value);
        if (fault != NULL) {
            instance->is_lost = server_link_blames_system(watch->link);
            sql_refuse(&instance->mistake, watched->statement->place, "the watch `%s` fails: %s", watched->name, fault);
        }
    }
}

static void note_gap(struct server_watch *watch, const char *reason) {
    watch->result->lacks_watched_values = true;
    if (!watch->has_warned) {
        text_add(watch->warnings, "the watch `%s` lacks values: %s.\n",
                 watch->instance->script.watches.items[watch->next].name, reason);
        watch->has_warned = true;
    }
}

static void take_answer(struct server_watch *watch, int64_t now_ns) {
    const struct sql_script *script = &watch->instance->script;
    struct run_watched watched = {.time_ns = watch->due_ns};
    snprintf(watched.name, sizeof watched.name, "%s", script->watches.items[watch->next].name);

    const char *fault = read_value(&watch->link->answer, &watched.value);
    if (fault != NULL) {
        note_gap(watch, fault);
    } else if (isfinite(watched.value)) {
        vector_push(&watch->result->watched, watched);
    }

    int64_t taken_ns = now_ns - watch->due_ns;
    bool misses_periods = taken_ns > 2 * period_ns(watch->spec);
    bool may_hide_trend = taken_ns > watch->spec->duration_ns / SLOW_DIVISOR;
    if (misses_periods && may_hide_trend) {
        note_gap(watch, "the queries are too slow for so short a run");
    }

    /* The times are multiples of the period, so that a figure can average the replications. */
    watch->next++;
    if (watch->next == script->watches.count) {
        watch->next = 0;
        watch->due_ns = (now_ns / period_ns(watch->spec) + 1) * period_ns(watch->spec);
    }
}

/* Sends the next query, or reads more of its answer. */
static void advance(struct server_watch *watch, int64_t start_ns) {
    bool is_answered;
    if (watch->is_busy) {
        is_answered = watch->link->driver->resume(watch->link);
    } else {
        const char *query = make_query(watch, &watch->instance->script.watches.items[watch->next]);
        is_answered = server_send(watch->link, query);
    }

    watch->is_busy = !is_answered;
    if (is_answered) {
        take_answer(watch, server_now_ns() - start_ns);
    }
}

/* Records the watched values until the caller's descriptor is readable. `start_ns` is the end of the warm-up. */
void server_watch_until_readable(struct server_watch *watch, int descriptor, int64_t start_ns) {
    enum { CALLER, LINK };
    enum { NO_TIMEOUT = -1, TIMEOUT_MAX_MS = 1000 };
    const struct server_link *link = watch->link;
    if (link == NULL) {
        return;
    }

    while (watch->due_ns < watch->spec->duration_ns) {
        struct pollfd awaited[] = {
            [CALLER] = {.fd = descriptor, .events = POLLIN}, [LINK] = {.fd = link->descriptor, .events = link->events}};
        int64_t pause_ns = start_ns + watch->due_ns - server_now_ns();
        if (watch->is_busy) {
            poll(awaited, 2, NO_TIMEOUT);
        } else if (pause_ns > 0) {
            double pause_ms = ceil((double)pause_ns / MILLISECOND_NS);
            poll(&awaited[CALLER], 1, (int)fmin(TIMEOUT_MAX_MS, pause_ms));
        }
        if (awaited[CALLER].revents != 0) {
            return;
        }

        bool is_query_due = !watch->is_busy && pause_ns <= 0;
        if (is_query_due || awaited[LINK].revents != 0) {
            advance(watch, start_ns);
        }
    }
}

void server_watch_close(struct server_watch *watch) {
    if (watch->is_busy) {
        bool misses_last_quarter = watch->due_ns < watch->spec->duration_ns / 4 * 3;
        if (misses_last_quarter) {
            note_gap(watch, "its query did not finish");
        }
        server_end(watch->instance->target, &watch->link, 1);
    }
    server_disconnect(watch->link);
    text_free(&watch->sql);
}
