#include "sim/explore/cure/explore_speed.h"

#include <string.h>

#include "sim/core/exec/actor.h"
#include "sim/core/exec/run.h"
#include "sim/explore/cure/explore_statement_costs.h"
#include "sim/sql/play/sql_fixture.h"
#include "sim/sql/play/sql_play.h"
#include "workloads/sql/sql_load.h"

/* A file with long scans gets fewer rounds: no round starts after EVENTS_MAX events. */
enum { CLIENTS = 8, ROUNDS_MAX = 200, EVENTS_MAX = 200000, ATTEMPTS_MAX = 1000 };
#define ROUND_MAX_NS INT64_C(3600000000000)

struct explore_client {
    struct sql_terminal terminal;
    size_t only_session; /* 1 + the session that the client runs; 0: it draws a type */
};

struct explore_rounds {
    struct sql_script script;
    struct sql_mistake mistake;
    struct sql_fixture *fixture;
    struct sql_statements statements[SQL_SESSIONS_MAX];
    const struct sql_cost *costs;
    struct source_types types; /* one for each session. A session that is no type has the weight 0 */
    VECTOR(struct explore_client) clients;
    uint64_t failures; /* clients of all rounds that failed or gave up; ended() counts them */
    /* The next two fields belong to the current round. */
    struct runtime *run;
    struct sql_server server;
};

/* ---- The workload of a round ---- */

static struct explore_rounds *rounds_of(const void *state) { return *(struct explore_rounds *const *)state; }

static void join(void *state, struct runtime *run) {
    *(struct explore_rounds **)state = rounds_of(run->spec->workload_options);
    rounds_of(state)->run = run;
}

static void load(void *state, const void *options, struct store *store, struct stream *stream) {
    (void)options, (void)stream;
    struct explore_rounds *rounds = rounds_of(state);
    rounds->server = sql_host_server(&rounds->script, &rounds->fixture->schema, &rounds->mistake,
                                     rounds->run->spec->algorithm, rounds->run->spec->algorithm_options);
    sql_fixture_load(rounds->fixture, &rounds->server, store);
    for (size_t i = 0; i < rounds->clients.count; i++) {
        struct sql_terminal *terminal = &rounds->clients.items[i].terminal;
        sql_terminal_init(terminal, &rounds->server, (int)i, rounds->run);
        terminal->holds_waits = true;
        terminal->charges.costs = rounds->costs;
    }
}

static void unload(void *state) {
    struct explore_rounds *rounds = rounds_of(state);
    for (size_t i = 0; i < rounds->clients.count; i++) {
        sql_terminal_free(&rounds->clients.items[i].terminal);
    }
    sql_metadata_free(&rounds->server.metadata);
}

static void draw(void *state, const struct draw *draw, void *arguments) {
    struct explore_rounds *rounds = rounds_of(state);
    struct explore_client *client = &rounds->clients.items[draw->terminal - 1];
    size_t session = sql_load_draw_type(&rounds->types, client->only_session, draw->stream);
    *(struct sql_terminal **)arguments = &client->terminal;
    sql_terminal_start(&client->terminal, &rounds->statements[session], draw, false);
}

/* Wakes the clients that have got a metadata lock. Call it after a session has run. */
static void wake_ready(struct explore_rounds *rounds) {
    struct sql_metadata *metadata = &rounds->server.metadata;
    size_t kept = 0;
    for (size_t i = 0; i < metadata->ready.count; i++) {
        struct explore_client *ready = &rounds->clients.items[metadata->ready.items[i]->number];
        if (ready->terminal.is_held && !ready->terminal.charges.holds) {
            rounds->run->resume(rounds->run, ready->terminal.actor, 0);
        } else { /* the client is still busy with a cost, so a later call wakes it */
            metadata->ready.items[kept++] = metadata->ready.items[i];
        }
    }
    metadata->ready.count = kept;
}

static enum declaration declares(const void *state, const void *arguments) {
    sql_terminal_begin(sql_terminal_of(arguments));
    wake_ready(rounds_of(state));
    return sql_terminal_of(arguments)->declares;
}

static void next(void *state, const void *arguments, void *registers, const struct reply *reply, struct step *step) {
    (void)registers;
    struct explore_rounds *rounds = rounds_of(state);
    if (!rounds->mistake.found) {
        sql_terminal_next(sql_terminal_of(arguments), reply, step);
        const struct actor *actor = sql_terminal_of(arguments)->actor;
        if (step->kind == STEP_RETRY && actor->reply.status != REPLY_ERROR && actor->parts.failure == REASON_NONE) {
            step->flags |= STEP_FROM_START; /* the engine does not see a deadlock of metadata locks */
        }
        wake_ready(rounds);
    }
    if (rounds->mistake.found) {
        rounds->run->stop(rounds->run, "");
        *step = (struct step){.kind = STEP_HOLD};
    }
}

/* The client disconnects, which releases its metadata locks. */
static const struct distribution *ended(void *state, const void *arguments, const void *registers, bool has_committed) {
    (void)registers;
    struct explore_rounds *rounds = rounds_of(state);
    struct sql_session *session = &sql_terminal_of(arguments)->session;
    bool has_given_up = sql_terminal_of(arguments)->actor->gave_up;
    if (!has_committed && (session->result.code != NULL || has_given_up)) {
        rounds->failures++;
    }
    sql_metadata_release(&rounds->server.metadata, session, 0, SIZE_MAX, true);
    wake_ready(rounds);
    return NULL;
}

/* There is nothing to audit, because the search has already tested the invariants. */
static void audit(const void *state, const struct store *store, struct workload_audit *result) {
    (void)state, (void)store;
    result->verdict = AUDIT_NONE;
}

static const struct workload_ops workload = {
    .name = "sql",
    .summary = "one round of the sessions of an SQL file",
    .state_size = sizeof(struct explore_rounds *),
    .arguments_size = sizeof(struct sql_terminal *),
    .registers_size = 1,
    .load = load,
    .draw = draw,
    .next = next,
    .audit = audit,
    .unload = unload,
    .join = join,
    .events = {.committed = sql_terminal_committed, .ended = ended},
    .requests = {.handles_errors = true,
                 .declares = declares,
                 .isolation = sql_terminal_isolation,
                 .commit_wait = sql_terminal_commit_wait,
                 .lock_timeout = sql_terminal_lock_timeout},
};

/* ---- The file ---- */

static void add_statements(struct explore_rounds *rounds, const struct sql_statements *statements) {
    const struct sql_statement *locker = sql_bundle_session_lock(statements);
    if (locker != NULL) {
        sql_refuse(&rounds->mistake, locker->place, "the timing of cures does not model session-level locks");
    }
    for (size_t i = 0; i < statements->count; i++) {
        struct sql_statement *statement = statements->items[i];
        const char *unmodelled = sql_bundle_unmodelled(&rounds->script, statement);
        if (unmodelled != NULL && statement->command != SQL_LOCK_TABLES && statement->command != SQL_UNLOCK_TABLES) {
            sql_refuse(&rounds->mistake, statement->place, "a timed run does not model %s", unmodelled);
        }
        sql_bundle_check_setting(&rounds->script, statement, &rounds->mistake);
        sql_push(&rounds->script.arena, &rounds->statements[statement->session], statement);
    }
}

/* Adds a client for each named session, and CLIENTS clients that draw among the types. */
static void add_clients(struct explore_rounds *rounds) {
    bool has_weights = false;
    for (size_t i = 0; i < rounds->script.sessions.count; i++) {
        const struct sql_script_session *session = &rounds->script.sessions.items[i];
        struct source_type type = {.weight = session->is_type ? session->weight : 0};
        vector_push(&rounds->types, type);
        has_weights |= type.weight > 0;
        if (!session->is_type) {
            vector_push(&rounds->clients, ((struct explore_client){.only_session = i + 1}));
        }
    }

    if (has_weights) {
        for (int i = 0; i < CLIENTS; i++) {
            vector_push(&rounds->clients, ((struct explore_client){.only_session = 0}));
        }
    }
}

/* Copies all clients equally often, until there are at least CLIENTS. */
static void copy_clients(struct explore_rounds *rounds) {
    size_t originals = rounds->clients.count;
    while (rounds->clients.count < CLIENTS) {
        for (size_t i = 0; i < originals; i++) {
            struct explore_client copy = rounds->clients.items[i];
            vector_push(&rounds->clients, copy);
        }
    }
}

/* Takes the statements and the clients from the script, and refuses what a timed run does not model. */
static void take_script(struct explore_rounds *rounds, bool copies_clients) {
    const struct sql_script *script = &rounds->script;
    /* The last waiter of a round would sleep on while the database is free. Under a steady load, others use that time. */
    if (script->values.dialect == SQL_SQLITE) {
        sql_refuse(&rounds->mistake, (struct sql_place){0},
                   "SQLite's waiters sleep, so only a steady load can time them. Use `ccsim run'");
    }

    for (size_t i = 0; i < script->sessions.count; i++) {
        add_statements(rounds, &script->sessions.items[i].setup);
    }
    add_statements(rounds, &script->steps);
    for (size_t i = 0; i < script->setup.count; i++) {
        sql_bundle_check_setting(script, script->setup.items[i], &rounds->mistake);
    }

    add_clients(rounds);
    if (rounds->clients.count == 0) {
        sql_refuse(&rounds->mistake, (struct sql_place){0}, "all weights are 0");
    } else if (copies_clients) {
        copy_clients(rounds);
    }

    for (size_t i = 0; i < script->spec_steps.count; i++) {
        const struct sql_statements *statements = &script->spec_steps.items[i].statements;
        if (statements->count > 1) {
            sql_refuse(&rounds->mistake, statements->items[1]->place,
                       "a timed run does not model several statements in one step");
        }
    }
}

/* ---- The rounds ---- */

/* Simulates rounds in which each client runs once, and fills `speed`. sql_refuse notes a failure in rounds->mistake,
 * here without a line. */
static void run_rounds(struct explore_rounds *rounds, struct run_spec *spec, struct explore_speed *speed) {
    uint64_t events = 0, retries = 0, ended_clients = 0;
    double seconds = 0;
    int round_count = 0;
    while (round_count < ROUNDS_MAX && events < EVENTS_MAX) {
        if (!sql_fixture_enter(rounds->fixture, &rounds->script, &rounds->mistake)) {
            return; /* the set-up has failed, and rounds->mistake says why */
        }
        round_count++;
        spec->replication = (uint64_t)round_count;
        struct run_result result;
        run_simulate(spec, &result); /* calls ended(), which adds to rounds->failures */
        if (result.status != RUN_OK || !result.burst_ended) {
            sql_refuse(&rounds->mistake, (struct sql_place){0}, "a session waits or retries without end");
        }

        for (int reason = 0; reason < REASON_COUNT; reason++) {
            retries += result.aborts_by_reason[reason];
        }
        ended_clients += rounds->clients.count;
        events += result.events;
        seconds += result.sim_seconds;
        run_result_free(&result);
        if (rounds->mistake.found) {
            return; /* the totals include a failed round, so they give no speed */
        }
    }

    if (seconds <= 0 || ended_clients == rounds->failures) {
        sql_refuse(&rounds->mistake, (struct sql_place){0}, "%s",
                   ended_clients == rounds->failures ? "every session fails" : "the statements cost no time");
        return;
    }
    *speed = (struct explore_speed){.rounds = round_count,
                                    .clients = (int)rounds->clients.count,
                                    .per_second = (double)(ended_clients - rounds->failures) / seconds,
                                    .retry_share = (double)retries / (double)(retries + ended_clients),
                                    .failure_share = (double)rounds->failures / (double)ended_clients};
}

static void measure(struct explore_rounds *rounds, const struct explore_input *input, const struct explore_costs *costs,
                    struct explore_speed *speed) {
    void *options = options_new(input->algorithm->options, input->options);
    sql_host_take_modes(input->algorithm, options, &rounds->script, &rounds->mistake);
    struct run_spec spec = {.algorithm = input->algorithm,
                            .algorithm_options = options,
                            .workload = &workload,
                            .workload_options = &rounds,
                            .system = costs->spec.system,
                            .cost = costs->spec.cost,
                            .restart = costs->spec.restart,
                            .sites = costs->spec.sites,
                            .seed = 1,
                            .duration_ns = ROUND_MAX_NS};

    /* A round is a burst: all clients start within one round trip, and each runs once. */
    spec.system.terminals = (int64_t)rounds->clients.count;
    spec.system.arrival_rate.count = 0;
    spec.system.burst = true;
    spec.system.start_within_ns = costs->spec.cost.round_trip.mean_ns;
    spec.system.mpl = OPTION_UNLIMITED;
    spec.restart.max_attempts = ATTEMPTS_MAX;

    run_rounds(rounds, &spec, speed);
    mem_free(options);
}

void explore_speed_measure(const struct explore_input *input, const struct explore_costs *costs, bool copies,
                           struct explore_speed *speed) {
    struct explore_rounds *rounds = mem_new(1, sizeof *rounds);
    struct sql_mistake *mistake = &rounds->mistake;
    *speed = (struct explore_speed){0};
    rounds->fixture = sql_fixture_new();

    if (sql_script_read(&rounds->script, input->bytes, input->length, product_dialect(input->algorithm, input->options),
                        mistake)) {
        take_script(rounds, copies);
        rounds->costs = explore_statement_costs_read(&rounds->script, input, &costs->sql, mistake);
    }
    if (!mistake->found) {
        measure(rounds, input, costs, speed);
    }

    /* Leave out the message's advice, which applies only to `ccsim run`. */
    text_add_bytes(&speed->missing, text_string(&mistake->message), mistake->message.length - mistake->advice_length);

    sql_fixture_free(rounds->fixture);
    sql_script_free(&rounds->script);
    text_free(&mistake->message);
    vector_free(&rounds->clients);
    vector_free(&rounds->types);
    mem_free(rounds);
}
