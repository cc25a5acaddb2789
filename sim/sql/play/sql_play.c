/* sql_play.c - the SQL player's main loop: issues each step, and runs the sessions until all are idle or wait.
 *
 * Invariant: outside sql_player_advance, a client with a current statement waits, is woken, sleeps or is paused. */
#include "sim/sql/play/sql_play.h"

#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/core/exec/walker/walker.h"
#include "sim/sql/play/sql_fixture.h"
#include "sim/sql/play/sql_player.h"
#include "sim/sql/play/sql_truth.h"

struct sql_play_event *sql_player_note(struct sql_player *player, enum sql_play_event_kind kind, int session,
                                       uint32_t statement) {
    struct sql_play *play = player->play;
    struct sql_play_event event = {.kind = kind, .during = player->now, .statement = statement, .session = session};
    if (statement != SQL_PLAY_NONE && player->clients[session].current == statement) {
        event.has_committed = player->clients[session].session.result.commits_block;
    }
    sql_push(&play->arena, &play->events, event);
    return &play->events.items[play->events.count - 1];
}

static struct sql_play_statement *record_of(const struct sql_player *player, uint32_t statement) {
    return &player->play->statements.items[statement];
}

/* ---- Running one session ---- */

static void test_invariants(struct sql_player *player, const struct sql_client *client) {
    const struct sql_script *script = player->play->script;
    if (player->request->skips_invariants || player->tested_stamp == player->driver.world.store.stamp) {
        return;
    }

    player->tested_stamp = player->driver.world.store.stamp;
    for (uint32_t i = 0; i < script->invariants.count; i++) {
        bool holds = sql_fixture_holds(player->play->fixture, &player->server, i);
        if (sql_truth_record(player->play, i, holds)) {
            struct sql_play_event *event =
                sql_player_note(player, SQL_PLAY_BROKEN, client->session.number, client->latest);
            event->first = i;
        }
    }
}

static bool step_continues_after(const struct sql_player *player, uint32_t statement) {
    return statement + 1 < player->play->statements.count &&
           record_of(player, statement + 1)->step == record_of(player, statement)->step;
}

/* Whether an application would give its transaction up after this statement, although the server lets it go on. */
static bool gives_up_after(const struct sql_client *client, const struct sql_play_statement *record) {
    const struct sql_session *session = &client->session;
    if (record->outcome != SQL_PLAY_FAILED || record->failure.kind != SQL_FAILS_IN_ENGINE) {
        return false;
    }

    int reason = record->failure.reason;
    bool is_conflict = reason != REASON_NONE && reason != REASON_DUPLICATE && reason < REASON_COUNT;
    bool could_go_on =
        client->was_in_block && !session->transaction.has_failed && record->statement->command != SQL_COMMIT;
    bool has_savepoint = !record->rolls_back && session->savepoints.count > 0;
    return is_conflict && could_go_on && !has_savepoint;
}

static void finish(struct sql_player *player, struct sql_client *client) {
    CHECK(client->current != SQL_PLAY_NONE && !client->holds_step);
    struct sql_play_statement *record = record_of(player, client->current);
    bool was_interrupted = record->waited || client->has_paused;
    sql_player_take_result(player, client);
    if (was_interrupted) {
        record->resumed_after = player->now;
    }
    sql_player_note(player, was_interrupted ? SQL_PLAY_RESUMED : SQL_PLAY_DONE, client->session.number,
                    client->current);

    client->has_given_up |= player->request->gives_up && gives_up_after(client, record);
    if (player->request->gives_up && record->statement->command == SQL_DEFINE) {
        /* A client whose DDL did not get its lock skips its further changes. */
        client->lacks_ddl |= record->failure.reason == REASON_TIMEOUT || record->failure.reason == REASON_NOWAIT;
    }

    if (player->is_paced) {
        driver_wake_pollers(&player->driver);
    }
    /* Listing many locks after each statement would take quadratic time. */
    if (client->locks.count < SQL_LISTED_LOCKS_MAX) {
        sql_player_list_locks(player, client, client->current);
    }

    /* A step may have several statements. After a failure, the rest of them is skipped. */
    client->skips_step = record->outcome == SQL_PLAY_FAILED && step_continues_after(player, client->current);
    client->current = SQL_PLAY_NONE;
    test_invariants(player, client);
}

/* Runs the client's transaction as far as it can go. Returns true if the caller must now act on client->yield.
 * Returns false if the transaction waits or pauses, or has ended while the client was idle. */
static bool walk(struct sql_player *player, struct sql_client *client) {
    struct actor *actor = client->actor;
    /* walker_run asks the session for its steps, and overwrites `yield` with each answer. */
    client->yield = SQL_YIELD_STEP;
    sql_client_use_timeout(client);
    walker_run(&player->driver.world, actor);
    if (actor->live) {
        bool is_stopped_at_step = client->yield == SQL_YIELD_STEP;
        return !is_stopped_at_step;
    }

    /* The transaction has ended. */
    client->actor = NULL;
    client->awaits_reply = false;
    client->holds_step = false;
    client->locks.count = 0;
    client->yield = SQL_YIELD_STEP;
    sql_session_ended(&client->session, actor->gave_up ? (enum reason)actor->txn.reason : REASON_NONE);
    bool is_idle = client->current == SQL_PLAY_NONE;
    if (is_idle) {
        sql_player_note(player, SQL_PLAY_KILLED, client->session.number, SQL_PLAY_NONE);
    }
    return !is_idle;
}

static void begin_transaction(struct sql_player *player, struct sql_client *client) {
    struct world *world = &player->driver.world;
    client->actor = driver_new_actor(&player->driver);
    client->cause = SQL_PLAY_NONE;
    player->beginning = client;
    if (world->engine.join_session != NULL) {
        world->engine.join_session(&world->cc, &client->actor->txn, client->session.number, SIZE_MAX);
    }
}

/* Runs the client's statement until it ends, waits, pauses or sleeps. */
static void proceed(struct sql_player *player, struct sql_client *client) {
    client->has_moved = true;
    client->moved_at = ++player->moves;
    client->sleeps = false;

    do {
        struct step unused;
        bool is_outside_transaction = client->actor == NULL;
        if (is_outside_transaction) {
            client->yield = sql_session_next(&client->session, &(struct reply){0}, &unused);
        } else if (!walk(player, client)) {
            return;
        }
        if (client->yield == SQL_YIELD_BEGIN) {
            begin_transaction(player, client);
        }
    } while (client->yield == SQL_YIELD_STEP || client->yield == SQL_YIELD_BEGIN);

    if (client->yield == SQL_YIELD_DONE) {
        finish(player, client);
        return;
    }

    /* The client sleeps, or waits for a metadata lock. */
    client->sleeps = client->yield == SQL_YIELD_SLEEP;
    int64_t duration_ns = client->sleeps ? client->session.sleep_ns : client->session.mysql_locks.timeout_ns;
    if (client->sleeps && duration_ns > DRIVER_PATIENCE_NS) {
        sql_values_note(&player->server.script->values, "ccsim shortens a sleep to one hour");
    }
    client->wakes_ns = player->driver.world.agenda.now_ns + MIN(duration_ns, DRIVER_PATIENCE_NS);
}

static void proceed_watched(struct sql_player *player, struct sql_client *client) {
    const struct sql_watcher *watcher = &player->watcher;
    if (watcher->runs != NULL) {
        watcher->runs(watcher->context, client);
    }
    proceed(player, client);
    if (watcher->stops != NULL) {
        watcher->stops(watcher->context, client);
    }
}

/* In a paced play, a client also stops before its next step if the algorithm has doomed another transaction. That
 * transaction aborts first, and then the client continues. */
void sql_player_advance(struct sql_player *player, struct sql_client *client) {
    do {
        proceed_watched(player, client);
        while (client->holds_step) {
            struct actor *doomed = driver_next_doomed(&player->driver);
            if (doomed == NULL) {
                break;
            }
            proceed_watched(player, sql_client_of(&doomed->txn));
        }
    } while (client->holds_step && player->pausing != client);

    if (player->pausing != NULL && !player->pausing->holds_step) {
        player->pausing = NULL;
    }
}

bool sql_play_drops(struct sql_play *play, struct sql_play_statement *record, bool in_block, bool *has_given_up) {
    enum sql_command command = record->statement->command;
    bool ends = command == SQL_COMMIT || command == SQL_ROLLBACK;
    if (!*has_given_up || sql_command_is_client(command)) {
        return false;
    }

    *has_given_up = !ends && command != SQL_BEGIN;
    if (ends && in_block) {
        struct sql_statement *rollback = sql_arena_copy(&play->arena, record->statement, sizeof *rollback);
        rollback->command = SQL_ROLLBACK;
        rollback->text = "ROLLBACK";
        record->statement = rollback;
        return false;
    }
    return command != SQL_BEGIN;
}

static bool changes_tables(const struct sql_statement *statement) {
    return statement->command == SQL_DEFINE || (statement->command == SQL_QUERY && sql_query_changes(statement->query));
}

enum { STATEMENT_NS = 1000000 }; /* now() advances by this with each statement. Timers ignore it */

static void start(struct sql_player *player, struct sql_client *client) {
    CHECK(client->current == SQL_PLAY_NONE && client->next != SQL_PLAY_NONE); /* one statement at a time */
    uint32_t index = client->next;
    struct sql_play_statement *record = record_of(player, index);
    client->next = player->next_in_session.items[index];

    /* A statement is left out for two reasons. skips_step: an earlier statement of the same step has failed.
     * is_dropped: the client has given up after a failure, and does not send it. */
    record->is_dropped = false;
    if (!client->skips_step) {
        record->is_dropped =
            sql_play_drops(player->play, record, client->session.transaction.in_block, &client->has_given_up);
    }
    record->is_dropped |= client->lacks_ddl && changes_tables(record->statement);

    if (client->skips_step || record->is_dropped) {
        if (!step_continues_after(player, index)) {
            client->skips_step = false;
        }
        record->outcome = SQL_PLAY_SKIPPED;
        sql_player_note(player, SQL_PLAY_DONE, client->session.number, index);
        return;
    }

    client->current = index;
    client->latest = index;
    client->wait = SQL_PLAY_NONE;
    client->was_in_block = client->session.transaction.in_block || !client->session.settings.autocommit ||
                           record->statement->command == SQL_BEGIN;
    client->has_paused = false;
    record->stream = client->session.stream;
    record->outcome = SQL_PLAY_HANGS; /* until `finish` records the result */

    sql_player_begin_move(player, client);
    player->server.added_ns += STATEMENT_NS;
    sql_session_start(&client->session, record->statement, step_continues_after(player, index));
    sql_player_note_span(player, client);
    sql_player_advance(player, client);
}

static bool resume(void *context) {
    struct sql_player *player = context;
    size_t events = player->play->events.count;
    for (;;) {
        struct actor *actor = driver_next(&player->driver);
        struct sql_client *client = NULL;
        if (actor != NULL) {
            client = sql_client_of(&actor->txn);
        } else if (!player->is_paced) {
            client = sql_player_next_ready(player);
        }

        if (client == NULL) {
            return player->play->events.count > events;
        }
        sql_player_advance(player, client);
    }
}

const struct driver_ops sql_player_driver_ops = {.resume = resume};

/* ---- Steps ---- */

/* Starts the queued statements of idle clients, the earliest first, until none can start. */
void sql_player_run_issued(struct sql_player *player) {
    while (!player->mistake->found) {
        struct sql_client *first = NULL;
        for (struct sql_client *client = player->clients; client < player->clients + player->client_count; client++) {
            bool is_ready = client->current == SQL_PLAY_NONE && client->next != SQL_PLAY_NONE;
            if (!is_ready) {
                continue;
            }
            if (first == NULL || client->next < first->next) {
                first = client;
            }
        }

        if (first == NULL) {
            return;
        }
        start(player, first);
        sql_player_settle(player);
    }
}

static void add_statement(struct sql_player *player, const struct sql_statement *statement) {
    struct sql_play *play = player->play;
    struct sql_client *client = &player->clients[statement->session];
    uint32_t index = (uint32_t)play->statements.count;
    bool is_postponed = client->current != SQL_PLAY_NONE;
    struct sql_play_statement record = {.statement = statement,
                                        .step = player->now,
                                        .resumed_after = SQL_PLAY_NONE,
                                        .level = play->level,
                                        .wait = SQL_PLAY_NONE,
                                        .cause = SQL_PLAY_NONE};
    sql_push(&play->arena, &play->statements, record);
    vector_push(&player->next_in_session, SQL_PLAY_NONE);

    /* Append the statement to the client's queue, which is linked through `next_in_session`. */
    if (client->next == SQL_PLAY_NONE) {
        client->next = index;
    } else {
        player->next_in_session.items[client->last] = index;
    }
    client->last = index;

    if (is_postponed) {
        sql_player_note(player, SQL_PLAY_POSTPONED, client->session.number, index);
    }
}

void sql_player_send(struct sql_player *player, struct sql_play_step step) {
    const struct sql_play_request *request = player->request;
    sql_player_note_pause(player);
    if (step.count > 0) {
        struct sql_client *client = &player->clients[step.statements[0]->session];
        if (request->as_tester && player->play->step_count == request->teardown) {
            sql_player_let_time_pass(player, /*client=*/NULL);
        } else if (request->as_tester || sql_player_times_out(player, client)) {
            sql_player_let_time_pass(player, client);
        }
    }

    player->now = (uint32_t)player->play->step_count++;
    for (size_t i = 0; i < step.count; i++) {
        add_statement(player, step.statements[i]);
    }
    sql_player_run_issued(player);
    driver_check_wakes(&player->driver, /*is_last=*/false);
}

/* ---- The whole play ---- */

/* Plays the set-up of each session of a spec, and removes it from the record. */
static void set_up_sessions(struct sql_player *player) {
    struct sql_play *play = player->play;
    for (size_t i = 0; i < play->script->sessions.count; i++) {
        const struct sql_statements *setup = &play->script->sessions.items[i].setup;
        sql_player_send(player, (struct sql_play_step){setup->items, setup->count});
    }
    sql_player_let_time_pass(player, /*client=*/NULL);

    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_play_statement *record = &play->statements.items[i];
        if (record->outcome == SQL_PLAY_FAILED || record->outcome == SQL_PLAY_HANGS) {
            sql_refuse(player->mistake, record->statement->place, "this statement of a session's set-up %s",
                       record->outcome == SQL_PLAY_FAILED ? "fails" : "waits");
        }
    }

    /* Transactions and locks of the set-up stay, but may no longer refer to its statements. */
    for (size_t i = 0; i < player->attempts.count; i++) {
        player->attempts.items[i].spans.count = 0;
    }
    for (struct sql_client *client = player->clients; client < player->clients + player->client_count; client++) {
        client->latest = SQL_PLAY_NONE;
        client->cause = SQL_PLAY_NONE;
        for (size_t i = 0; i < client->locks.count; i++) {
            client->locks.items[i].statement = SQL_PLAY_NONE;
        }
    }

    play->step_count = 0;
    play->statements.count = 0;
    play->events.count = 0;
    play->waits.count = 0;
    play->causes.count = 0;
    player->next_in_session.count = 0;
}

static int64_t draw_between(struct sql_session *session, int64_t low, int64_t high) {
    const struct sql_watcher *watcher = session->host;
    return watcher->draws(watcher->context, (struct sql_client *)session, low, high);
}

bool sql_player_begin(struct sql_player *player, struct sql_play *play, const struct sql_play_request *request,
                      struct sql_mistake *mistake) {
    *player = (struct sql_player){.request = request, .play = play, .mistake = mistake};
    *play =
        (struct sql_play){.script = request->script, .sessions = request->sessions, .algorithm = request->algorithm};
    play->owns_fixture = request->fixture == NULL;
    play->fixture = play->owns_fixture ? sql_fixture_new() : request->fixture;
    play->schema = &play->fixture->schema;
    if (!sql_fixture_enter(play->fixture, play->script, mistake)) {
        return false;
    }

    sql_player_open(player);
    /* With `as_tester`, the request's own steps include the set-up of the sessions. */
    if (!mistake->found && !request->as_tester && play->script->is_spec) {
        set_up_sessions(player);
    }

    /* The watcher is attached only now, so it does not see the set-up. */
    if (request->watcher != NULL) {
        player->watcher = *request->watcher;
    }
    /* The watcher may choose the sessions' random numbers. */
    if (player->watcher.draws != NULL) {
        for (size_t i = 0; i < player->client_count; i++) {
            player->clients[i].session.draws = draw_between;
            player->clients[i].session.host = &player->watcher;
        }
    }
    return !mistake->found;
}

void sql_player_end(struct sql_player *player, bool concludes) {
    bool was_never_opened = player->clients == NULL;
    if (was_never_opened) {
        return;
    }
    if (concludes && !player->mistake->found) {
        driver_check_wakes(&player->driver, /*is_last=*/true);
        sql_player_finish_paces(player);
        sql_truth_end(player->play);
    }

    sql_player_conclude(player);
    sql_player_close(player);
    vector_free(&player->next_in_session);
}

bool sql_play_run(struct sql_play *play, const struct sql_play_request *request, struct sql_mistake *mistake) {
    const struct sql_script *script = request->script;
    struct sql_play_request effective_request = *request;
    struct sql_player player;
    size_t count = request->steps != NULL ? request->step_count : script->steps.count;
    effective_request.purges |= script->purges;
    /* If this fails, it records a mistake. The loop below then sends no step. */
    bool has_begun = sql_player_begin(&player, play, &effective_request, mistake);
    if (has_begun && request->records_locks) {
        play->moments = sql_arena_new(&play->arena, count + 1, sizeof *play->moments);
    }

    /* The file's `-- pace:` lines apply only to the file's own order of steps. */
    if (request->steps == NULL && script->paces.count > 0) {
        sql_player_become_paced(&player);
        player.prescribed_paces = script->paces;
    }
    for (size_t i = 0; i < count && !mistake->found; i++) {
        if (request->steps != NULL) {
            sql_player_send(&player, request->steps[i]);
        } else {
            sql_player_send(&player, (struct sql_play_step){.statements = &script->steps.items[i], .count = 1});
        }
        sql_player_obey_paces(&player, /*position=*/i + 1);
        if (request->records_locks) {
            sql_player_note_moment(&player);
        }
    }

    sql_player_end(&player, /*concludes=*/true);
    return !mistake->found;
}

size_t sql_play_session_count(const struct sql_play *play) {
    return play->sessions.count > 0 ? play->sessions.count : play->script->sessions.count;
}

const char *sql_play_session_name(const struct sql_play *play, int session) {
    return play->sessions.count > 0 ? play->sessions.names[session] : play->script->sessions.items[session].name;
}

void sql_play_free(struct sql_play *play) {
    if (play->owns_fixture) {
        sql_fixture_free(play->fixture);
    }
    text_free(&play->heading);
    text_free(&play->audit);
    text_free(&play->lost_wake);
    text_free(&play->witness);
    sql_arena_free(&play->arena);
    *play = (struct sql_play){0};
}
