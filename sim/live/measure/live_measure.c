/* live_measure.c - one timed run on a real server.
 *
 * A client is a state machine. One poll loop runs all clients. If the driver blocks, each client gets a thread with a
 * loop of its own, and `lock` protects everything but the waiting.
 *
 * In an open system, a free client takes the oldest arrival. Its response time counts from the instant for which the
 * arrival was drawn, so a slow server cannot hide its queue. */
#include "sim/live/measure/live_measure.h"

#include <math.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <time.h>

#include "sim/exec/backoff.h"
#include "sim/live/script/live_script.h"
#include "sim/play/sql/sql_play.h"
#include "sim/play/sql_load/sql_load.h"

enum phase { FREE, RUNS, AWAITS, UNDOES };

struct client {
    struct bench *bench;
    struct live_link *link;
    struct sql_session session;
    struct text sql;
    enum phase phase;
    bool is_busy, rolled_back;
    int64_t due_ns, submitted_ns, backoff_ns;
    uint64_t terminal, number, attempts, commits;
    size_t type, position;
    enum reason reason; /* of the abort; REASON_NONE after a violated constraint */
    struct stream think, restart;
    struct {
        size_t position;
        struct stream stream;
        int64_t *variables;
        VECTOR(uint8_t) branches;
    } bookmark; /* as in sql_terminal.h */
    pthread_t thread;
};

struct bench {
    struct live_script live;
    const struct run_spec *spec;
    const struct sql_load_options *options;
    struct run_result *result;
    struct sql_statements types[SQL_SESSIONS_MAX];
    uint64_t weight_sum, arrivals, responses, timers;
    size_t client_id;
    int64_t start_ns, end_ns, arrival_ns, late_ns; /* of the measured window; of the next arrival; of all timers */
    double response_mean_ns;
    struct stream arrival_stream;
    bool has_threads;
    pthread_mutex_t lock;
};

static void open_stream(const struct bench *bench, struct stream *stream, enum stream_purpose purpose, uint64_t owner,
                        uint64_t number) {
    stream_open(stream, &(struct stream_key){bench->spec->seed, bench->spec->replication, purpose, owner, number});
}

static void draw_arrival(struct bench *bench) {
    double rate = bench->spec->system.arrival_rate.part[0].per_second;
    bench->arrival_ns += (int64_t)(stream_exponential(&bench->arrival_stream) * 1e9 / rate + 0.5);
}

/* ---- Transactions ---- */

static void set_bookmark(struct client *client) {
    const struct sql_session *session = &client->session;
    client->bookmark.position = client->position;
    client->bookmark.stream = session->stream;
    memcpy(client->bookmark.variables, session->variables, session->server->script->variables.count * sizeof(int64_t));
    client->bookmark.branches.count = 0;
    for (size_t i = 0; i < session->branches.count; i++) {
        vector_push(&client->bookmark.branches, session->branches.items[i]);
    }
}

static void return_to_bookmark(struct client *client) {
    struct sql_session *session = &client->session;
    client->position = client->bookmark.position;
    session->stream = client->bookmark.stream;
    memcpy(session->variables, client->bookmark.variables, session->server->script->variables.count * sizeof(int64_t));
    session->branches.count = 0;
    for (size_t i = 0; i < client->bookmark.branches.count; i++) {
        vector_push(&session->branches, client->bookmark.branches.items[i]);
    }
}

static void submit(struct bench *bench, struct client *client, int64_t now_ns) {
    struct sql_session *session = &client->session;
    client->submitted_ns = now_ns;
    client->number = client->terminal > 0 ? client->number + 1 : ++bench->arrivals;
    if (client->terminal == 0) {
        client->submitted_ns = client->due_ns = bench->arrival_ns;
        draw_arrival(bench);
    }
    open_stream(bench, &session->stream, STREAM_PROGRAM, client->terminal, client->number);
    int64_t rest = (int64_t)stream_below(&session->stream, bench->weight_sum);
    for (client->type = 0; rest >= bench->options->types.items[client->type].weight; client->type++) {
        rest -= bench->options->types.items[client->type].weight;
    }
    if (bench->client_id != SIZE_MAX) {
        session->variables[bench->client_id] = session->number;
    }
    client->position = session->branches.count = client->attempts = 0;
    client->rolled_back = false;
    client->phase = RUNS;
    set_bookmark(client);
}

enum end { COMMITTED, ROLLED_BACK, GAVE_UP, ABORTED };

static void count(struct bench *bench, struct client *client, enum end end, int64_t now_ns) {
    struct run_result *all = bench->result, *results[] = {all, all->types != NULL ? &all->types[client->type] : NULL};
    int64_t response_ns = now_ns - client->submitted_ns;
    if (end == COMMITTED) {
        bench->response_mean_ns += ((double)response_ns - bench->response_mean_ns) / (double)++bench->responses;
    }
    for (size_t i = 0; i < 2 && results[i] != NULL && now_ns >= bench->start_ns && now_ns < bench->end_ns; i++) {
        struct run_result *result = results[i];
        result->gave_up += end == GAVE_UP;
        result->aborts_by_reason[client->reason] += end == ABORTED;
        if (end == COMMITTED) {
            client->commits += i == 0;
            result->commits++;
            result->commits_first_half += now_ns - bench->start_ns < bench->end_ns - now_ns;
            result->response_sum_ns += (double)response_ns;
            histogram_record(&result->response, response_ns);
        } else if (end == ROLLED_BACK) {
            result->rollbacks++;
            result->rollback_response_sum_ns += (double)response_ns;
            histogram_record(&result->rollback_response, response_ns);
        }
    }
}

static void finish(struct bench *bench, struct client *client, enum end end, int64_t now_ns) {
    const struct distribution *think = &bench->spec->system.think_time;
    count(bench, client, end, now_ns);
    client->phase = FREE;
    if (client->terminal > 0 && !distribution_is_zero(think)) {
        client->due_ns = now_ns + distribution_draw(think, &client->think);
    }
}

/* A copy of restart_delay_ns in traffic.c, without climb. */
static int64_t restart_delay_ns(const struct bench *bench, struct client *client) {
    const struct option_call *delay = &bench->spec->restart.delay;
    int64_t limit_ns = backoff_limit_ns(delay, client->attempts);
    switch ((enum restart_delay)delay->choice) {
    case RESTART_CLIMB:
    case RESTART_ADAPTIVE:
        return (int64_t)(stream_exponential(&client->restart) *
                         (bench->responses > 0 ? bench->response_mean_ns : 10e6));
    case RESTART_BACKOFF: return backoff_between_ns(&client->restart, 0, limit_ns);
    case RESTART_NO_JITTER: return limit_ns;
    case RESTART_EQUAL_JITTER: return backoff_between_ns(&client->restart, limit_ns / 2, limit_ns);
    case RESTART_DECORRELATED:
        return client->backoff_ns =
                   backoff_decorrelated_ns(delay, client->attempts, client->backoff_ns, &client->restart);
    case RESTART_DISTRIBUTION: break;
    }
    return distribution_is_zero(&delay->distribution) ? 0 : distribution_draw(&delay->distribution, &client->restart);
}

static void restart(struct bench *bench, struct client *client, int64_t now_ns) {
    if (client->reason == REASON_NONE) {
        finish(bench, client, ROLLED_BACK, now_ns);
        return;
    }
    count(bench, client, ABORTED, now_ns);
    if (++client->attempts >= (uint64_t)bench->spec->restart.max_attempts) {
        finish(bench, client, GAVE_UP, now_ns);
        return;
    }
    return_to_bookmark(client);
    int64_t delay_ns = restart_delay_ns(bench, client);
    client->due_ns = delay_ns > 0 ? now_ns + delay_ns : 0;
    client->phase = RUNS;
}

/* Returns false for an error that is neither a conflict nor a violated constraint. */
static bool classify(const struct live_answer *answer, enum reason *reason) {
    static const struct {
        const char *code, *words;
        enum reason reason;
    } errors[] = {{"40P01", "", REASON_DEADLOCK},
                  {"40001", "read/write", REASON_SSI_PIVOT},
                  {"40001", "", REASON_WRITE_CONFLICT},
                  {"55P03", "timeout", REASON_TIMEOUT},
                  {"55P03", "", REASON_NOWAIT},
                  {"1213", "", REASON_DEADLOCK},
                  {"1205", "", REASON_TIMEOUT},
                  {"3572", "", REASON_NOWAIT},
                  {"1020", "", REASON_WRITE_CONFLICT},
                  {"SQLITE_BUSY", "", REASON_BUSY},
                  {"SQLITE_BUSY_SNAPSHOT", "", REASON_BUSY_SNAPSHOT},
                  {"1062", "", REASON_NONE},
                  {"1048", "", REASON_NONE},
                  {"3819", "", REASON_NONE},
                  {"1451", "", REASON_NONE},
                  {"1452", "", REASON_NONE},
                  {"SQLITE_CONSTRAINT", "", REASON_NONE}};
    for (size_t i = 0; i < sizeof errors / sizeof *errors; i++) {
        if (strcmp(answer->code, errors[i].code) == 0 && strstr(text_string(&answer->message), errors[i].words)) {
            *reason = errors[i].reason;
            return true;
        }
    }
    *reason = REASON_NONE;
    return strlen(answer->code) == 5 && strncmp(answer->code, "23", 2) == 0;
}

static void send_text(struct bench *bench, struct client *client, const char *sql, enum phase phase) {
    client->phase = phase;
    if (bench->has_threads) {
        pthread_mutex_unlock(&bench->lock);
        live_run(client->link, sql);
        pthread_mutex_lock(&bench->lock);
    } else {
        client->is_busy = !live_send(client->link, sql);
    }
}

static bool is_rollback(const char *sql) {
    return (strncasecmp(sql, "rollback", 8) == 0 && strcasestr(sql, " to ") == NULL) || strcasecmp(sql, "abort") == 0;
}

static void take_answer(struct bench *bench, struct client *client, int64_t now_ns) {
    const struct sql_statement *statement = bench->types[client->type].items[client->position - 1];
    struct live_answer *answer = &client->link->answer;
    live_client_store(&client->session, statement, answer);
    if (answer->code[0] == '\0') {
        client->phase = RUNS;
        client->rolled_back = is_rollback(statement->text);
        if (!answer->in_block) {
            set_bookmark(client);
        }
    } else if (answer->is_lost || !classify(answer, &client->reason)) {
        sql_refuse(&bench->live.mistake, statement->place, "%s: %s %s",
                   answer->is_lost ? "the connection was lost" : "this statement fails", answer->code,
                   text_string(&answer->message));
    } else if (answer->in_block) {
        send_text(bench, client, "ROLLBACK", UNDOES);
    } else {
        restart(bench, client, now_ns);
    }
}

static void run_next(struct bench *bench, struct client *client, int64_t now_ns) {
    const struct sql_statements *statements = &bench->types[client->type];
    if (client->position == statements->count) {
        if (client->link->answer.in_block) {
            sql_refuse(&bench->live.mistake, statements->items[statements->count - 1]->place,
                       "the type ends in an open transaction. Add a COMMIT");
        }
        finish(bench, client, client->rolled_back ? ROLLED_BACK : COMMITTED, now_ns);
        return;
    }
    enum live_turn turn = live_client_start(&client->session, statements->items[client->position++], &client->sql);
    if (turn == LIVE_SLEEPS) {
        client->due_ns = now_ns + client->session.sleep_ns;
    } else if (turn == LIVE_SENDS) {
        send_text(bench, client, text_string(&client->sql), AWAITS);
    }
}

/* Runs the client until it waits for the server or for its timer. */
static void advance(struct bench *bench, struct client *client) {
    for (int64_t now_ns; !client->is_busy && !bench->live.mistake.found && (now_ns = live_now_ns()) >= client->due_ns &&
                         now_ns < bench->end_ns;) {
        switch (client->phase) {
        case FREE: submit(bench, client, now_ns); break;
        case RUNS: run_next(bench, client, now_ns); break;
        case AWAITS: take_answer(bench, client, now_ns); break;
        case UNDOES: restart(bench, client, now_ns); break;
        }
    }
}

/* ---- The loop ---- */

static void loop(struct bench *bench, struct client *clients, size_t count) {
    struct pollfd *ears = mem_new(count, sizeof *ears);
    prctl(PR_SET_TIMERSLACK, 1);
    pthread_mutex_lock(&bench->lock);
    while (!bench->live.mistake.found && live_now_ns() < bench->end_ns) {
        int64_t due_ns = bench->end_ns, now_ns = live_now_ns();
        for (size_t i = 0; i < count; i++) {
            struct client *client = &clients[i];
            if (client->is_busy ? ears[i].revents != 0 : client->due_ns <= now_ns) {
                bool is_timer = !client->is_busy && client->due_ns >= bench->start_ns;
                bench->timers += is_timer;
                bench->late_ns += is_timer ? now_ns - client->due_ns : 0;
                client->is_busy = client->is_busy && !client->link->driver->resume(client->link);
                advance(bench, client);
            }
            ears[i] = (struct pollfd){client->is_busy ? client->link->descriptor : -1, client->link->events, 0};
            due_ns = !client->is_busy && client->due_ns < due_ns ? client->due_ns : due_ns;
        }
        int64_t rest_ns = due_ns - live_now_ns();
        rest_ns = rest_ns > 0 && !bench->live.mistake.found ? rest_ns : 0;
        pthread_mutex_unlock(&bench->lock);
        ppoll(ears, count, &(struct timespec){rest_ns / 1000000000, rest_ns % 1000000000}, NULL);
        pthread_mutex_lock(&bench->lock);
    }
    pthread_mutex_unlock(&bench->lock);
    mem_free(ears);
}

static void *thread_main(void *context) {
    struct client *client = context;
    loop(client->bench, client, 1);
    live_run(client->link, "ROLLBACK"); /* other threads may wait for its locks */
    return NULL;
}

static double cpu_seconds(void) {
    struct timespec used;
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used);
    return (double)used.tv_sec + (double)used.tv_nsec / 1e9;
}

static void drive(struct bench *bench, struct client *clients, size_t count) {
    double before = cpu_seconds();
    bench->arrival_ns = live_now_ns();
    bench->start_ns = bench->arrival_ns + bench->spec->warmup_ns;
    bench->end_ns = bench->start_ns + bench->spec->duration_ns;
    if (clients[0].terminal == 0) {
        open_stream(bench, &bench->arrival_stream, STREAM_ARRIVAL, 0, 0);
        draw_arrival(bench);
    }
    for (size_t i = 0; i < count && bench->has_threads; i++) {
        if (pthread_create(&clients[i].thread, NULL, thread_main, &clients[i]) != 0) {
            abort();
        }
    }
    for (size_t i = 0; i < count && bench->has_threads; i++) {
        pthread_join(clients[i].thread, NULL);
    }
    if (!bench->has_threads) {
        loop(bench, clients, count);
    }
    if (getenv("CCSIM_LIVE_REPORT") != NULL) {
        fprintf(stderr, "driver: %zu clients, %.0f commits/s, %.1f us of CPU per commit, timers late by %.0f us\n",
                count, (double)bench->result->commits * 1e9 / (double)bench->spec->duration_ns,
                (cpu_seconds() - before) * 1e6 / (double)bench->responses,
                (double)bench->late_ns / 1e3 / (double)(bench->timers + !bench->timers));
    }
}

/* ---- A run ---- */

static void blank(const struct run_spec *spec, struct run_result *result) {
    result->is_measured = true;
    result->sim_seconds = (double)spec->duration_ns / 1e9;
    result->warmup_seconds = (double)spec->warmup_ns / 1e9;
    result->wait_sum_ns = result->admission_sum_ns = result->blocked_area_ns = result->active_area_ns = (double)NAN;
    result->live_area_ns = result->versions_area_ns = result->versions_dead_area_ns = (double)NAN;
    for (int cause = 0; cause < TIME_CAUSES; cause++) {
        result->time_ns[cause] = (double)NAN;
    }
}

static void run_clients(struct bench *bench, size_t count) {
    struct run_result *result = bench->result;
    struct client *clients = mem_new(count, sizeof *clients);
    for (size_t i = 0; i < count; i++) {
        struct client *client = &clients[i];
        client->bench = bench;
        client->terminal = bench->spec->system.terminals > 0 ? i + 1 : 0;
        client->link = live_script_connect(&bench->live);
        client->bookmark.variables = mem_new(bench->live.script.variables.count + 1, sizeof(int64_t));
        sql_session_init(&client->session, &bench->live.server, (int)i);
        open_stream(bench, &client->think, STREAM_THINK, i + 1, 0);
        open_stream(bench, &client->restart, STREAM_RESTART, i + 1, 0);
    }
    if (!bench->live.mistake.found) {
        drive(bench, clients, count);
    }
    for (; clients[0].terminal == 0 && bench->arrival_ns < bench->end_ns; draw_arrival(bench)) {
        result->live_after++;
    }
    result->terminals = (uint64_t)bench->spec->system.terminals;
    for (size_t i = 0; i < count; i++) {
        result->fairness_sum += (double)clients[i].commits;
        result->fairness_sum_of_squares += (double)clients[i].commits * (double)clients[i].commits;
        live_disconnect(clients[i].link);
        sql_session_free(&clients[i].session);
        text_free(&clients[i].sql);
        mem_free(clients[i].bookmark.variables);
        vector_free(&clients[i].bookmark.branches);
    }
    mem_free(clients);
}

static void audit(struct live_script *live, struct run_result *result) {
    for (size_t i = 0; i < live->script.invariants.count && !live->mistake.found; i++) {
        if (!live_script_holds(live, &live->script.invariants.items[i])) {
            text_add(&result->audit_message, "the invariant `%s` does not hold. ",
                     live->script.invariants.items[i].name);
        }
        result->audit = result->audit_message.length > 0 ? RUN_AUDIT_BROKEN : RUN_AUDIT_OK;
    }
}

void live_measure(const struct live_target *target, const struct run_spec *spec, struct run_result *result) {
    const struct sql_load_options *options = spec->workload_options;
    const struct system_settings *system = &spec->system;
    struct bench bench = {.live.target = target, .spec = spec, .options = options, .result = result};
    struct live_script *live = &bench.live;
    pthread_mutex_init(&bench.lock, NULL);
    bench.has_threads = target->driver->resume == NULL || getenv("CCSIM_LIVE_THREADS") != NULL;
    blank(spec, result);
    result->type_count = options->types.count > 1 ? options->types.count : 0;
    result->types = result->type_count > 0 ? mem_new(result->type_count, sizeof *result->types) : NULL;
    for (size_t i = 0; i < options->types.count; i++) {
        bench.weight_sum += (uint64_t)options->types.items[i].weight;
        blank(spec, result->types != NULL ? &result->types[i] : result);
    }
    sql_bundle_read(options->bundle, sql_play_dialect(spec->algorithm, spec->algorithm_options), &options->variables,
                    &live->script, &live->mistake);
    if ((system->terminals > 0) == (system->mpl != OPTION_UNLIMITED) || system->arrival_rate.count > 1 ||
        system->burst) {
        sql_refuse(&live->mistake, (struct sql_place){0},
                   "--on needs system.terminals, or one system.arrival_rate with system.mpl connections");
    }
    if (live_script_load(live, spec->algorithm, spec->algorithm_options)) {
        if (target->driver == &live_postgres && !target->is_schema) {
            live_run(live->link, "ANALYZE");
        }
        for (size_t i = 0; i < live->script.steps.count; i++) {
            sql_push(&live->script.arena, &bench.types[live->script.steps.items[i]->session],
                     live->script.steps.items[i]);
        }
        bench.client_id = sql_bundle_variable(&live->script, "client_id");
        run_clients(&bench, (size_t)(system->terminals > 0 ? system->terminals : system->mpl));
        audit(live, result);
    }
    if (live->mistake.found) {
        result->status = RUN_NO_SUCH_LEVEL;
        sql_bundle_tell(options->bundle, &live->mistake, &result->message);
    }
    live_script_free(live);
}
