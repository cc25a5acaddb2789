#include "sim/explore/sql/explore_sample.h"

#include <sys/param.h>

#include "sim/core/base/digest.h"
#include "sim/explore/sql/explore_plan.h"
#include "sim/sql/play/sql_fixture.h"

enum { SAMPLE_WORK = 20000 }; /* work is counted in steps */
enum { ROUND_TICKS = 1024 };  /* the calls of a round start within this time */
enum { DELAYS = 6 };          /* a line takes a half, a quarter, ... of that time */

/* A sample draws from this many values at one end of each range. So calls meet in a large table, and stock runs out. */
static const uint64_t widths[] = {2, 4, 16, 1, 64, UINT64_MAX};
enum { WIDTHS = sizeof widths / sizeof *widths };
enum { LOW_ENDS, HIGH_ENDS }; /* in the later samples, the ends alternate from variable to variable */

struct sample_call {
    enum explore_pace pace;
    const struct explore_line *first, *line, *end;
    uint64_t values, timing; /* two streams of random numbers */
    uint64_t clock;          /* the call with the lowest clock moves next */
    uint64_t due;            /* the time of its next line */
    bool has_failed;
};

/* One play of a sample. */
struct sample_run {
    struct explore_sample *sample;
    struct sql_player player;
    struct sample_call calls[EXPLORE_CLIENTS];
    struct explore_numbers numbers;
    struct sql_buffer counters; /* the next number of each sequence */
    uint64_t now;
    size_t seen; /* the number of events that were searched for failures */
    bool has_deadlock;
    bool is_stuck; /* a call has not ended, or has kept a lock */
};

static uint64_t next_random(uint64_t *state) {
    *state = digest_add(digest_add(*state, 0), 0);
    return *state;
}

/* ---- The watcher ---- */

static int64_t draw(void *context, struct sql_client *client, int64_t low, int64_t high) {
    struct sample_run *run = context;
    const struct explore_sample *sample = run->sample;
    const struct explore_ranges *ranges = &sample->scenario.participants->ranges;
    const struct explore_range *range = explore_ranges_find(ranges, client->session.statement, low, high);
    bool needs_row = range != NULL && range->fails_if_absent && range->keys.count > 0;
    uint64_t last = needs_row ? range->keys.count - 1 : (uint64_t)high - (uint64_t)low;
    uint64_t width = MIN(last, widths[sample->number % WIDTHS] - 1) + 1;
    uint64_t index = next_random(&run->calls[client->session.number].values) % width;

    uint64_t end = sample->number / WIDTHS;
    if (end > HIGH_ENDS && range != NULL) {
        end += (uint64_t)(range - ranges->items);
    }
    if (end % 2 == HIGH_ENDS) {
        index = last - index;
    }

    int64_t value = needs_row ? range->keys.items[index] : (int64_t)((uint64_t)low + index);
    explore_serial_note_draw(sample->serial, client->latest, value);
    return value;
}

static void note_numbers(void *context, struct sql_client *client) {
    struct sample_run *run = context;
    const struct sql_schema *schema = run->sample->play.schema;
    for (size_t i = 0; i < schema->sequences.count; i++) {
        struct sql_sequence *sequence = schema->sequences.items[i];
        if (i == run->counters.count) {
            vector_push(&run->counters, sequence->next);
        } else if (run->counters.items[i] != sequence->next) {
            vector_push(&run->numbers, ((struct explore_number){client->latest, sequence, run->counters.items[i]}));
            run->counters.items[i] = sequence->next;
        }
    }
}

static void count_step(void *context, struct sql_client *client, const struct reply *reply) {
    struct sample_run *run = context;
    run->sample->work += 1 + explore_plan_row_work(&client->session.step, reply);
}

static bool pauses(void *context, struct sql_client *client) {
    const struct sample_run *run = context;
    const struct sample_call *call = &run->calls[client->session.number];
    return call->pace == EXPLORE_IN_STEPS && digest_add(call->timing, call->clock + client->steps) % 2 == 0;
}

/* ---- A call ---- */

int explore_sample_type(const struct explore_sample *sample, int client) {
    const struct explore_participants *participants = sample->scenario.participants;
    uint64_t state = ~(uint64_t)(sample->number * EXPLORE_CLIENTS + (size_t)client);
    return participants->types.items[next_random(&state) % participants->types.count];
}

static struct sample_call new_call(const struct explore_sample *sample, int client) {
    size_t number = sample->reached + (size_t)client;
    struct sample_call call = {.pace = sample->paces[number], .values = sample->number * EXPLORE_CALLS + number};
    call.timing = ~next_random(&call.values);
    call.clock = next_random(&call.timing) % ROUND_TICKS;

    const struct explore_role *role = &sample->scenario.participants->roles[explore_sample_type(sample, client)];
    bool is_migration = role->twin < 0;
    if (call.pace != EXPLORE_LEFT_OUT && !is_migration && role->lines.count > 0) {
        call.first = call.line = role->lines.items;
        call.end = call.line + role->lines.count;
    }
    return call;
}

static void send_copy(struct sample_run *run, int session, const struct sql_statement *original) {
    struct sql_statement *statement = sql_arena_copy(&run->sample->play.arena, original, sizeof *statement);
    statement->session = session;
    sql_player_send(&run->player, (struct sql_play_step){&statement, 1});
}

/* Ends the call with ordinary statements, so that `play` can repeat the session's later calls. */
static void abandon_call(struct sample_run *run, int session) {
    static const struct sql_statement rollback = {.command = SQL_ROLLBACK, .text = "ROLLBACK"};
    static const struct sql_statement end_if = {.command = SQL_ENDIF, .text = "\\endif", .is_meta = true};
    const struct sql_session *own = &run->player.clients[session].session;
    for (size_t open = own->branches.count; open > 0; open--) {
        send_copy(run, session, &end_if);
    }
    if (own->transaction.in_block) {
        send_copy(run, session, &rollback);
    }
    run->calls[session].line = run->calls[session].end;
}

static void send_line(struct sample_run *run, int session) {
    struct sample_call *call = &run->calls[session];
    const struct sql_statement *statement = explore_scenario_step(&run->sample->scenario, call->line).statements[0];
    if (statement->command == SQL_RETRY && !sql_session_skips(&run->player.clients[session].session)) {
        call->has_failed = true;
    }
    if (call->has_failed) {
        abandon_call(run, session);
        return;
    }

    struct sql_play *play = &run->sample->play;
    send_copy(run, session, statement);
    play->statements.items[play->statements.count - 1].begins_call = call->line == call->first;
    call->line++;
}

/* ---- A round ---- */

/* Returns the session that moves next, or -1. */
static int next_session(const struct sample_run *run) {
    uint64_t movable = sql_player_movable(&run->player);
    int next = -1;
    for (int i = 0; i < EXPLORE_CLIENTS; i++) {
        const struct sample_call *call = &run->calls[i];
        bool can_send = run->player.clients[i].current == SQL_PLAY_NONE && call->line != call->end;
        bool can_move = can_send || (movable >> i & 1) != 0;
        if (can_move && (next < 0 || call->clock < run->calls[next].clock)) {
            next = i;
        }
    }
    return next;
}

/* A pause does not delay the call's next line, so an example can drop its pauses and keep its order. */
static void move(struct sample_run *run, int session) {
    struct sample_call *call = &run->calls[session];
    const struct sql_client *client = &run->player.clients[session];
    run->sample->work++;
    run->now = MAX(run->now, call->clock);
    if (call->pace != EXPLORE_AT_ONCE && call->due <= run->now) {
        call->due = run->now + (ROUND_TICKS >> (1 + next_random(&call->timing) % DELAYS));
    }

    if ((sql_player_movable(&run->player) >> session & 1) != 0) {
        sql_player_move(&run->player, session, 0);
    } else {
        send_line(run, session);
    }
    /* Otherwise the other calls would run during the sleep. */
    if (call->pace == EXPLORE_AT_ONCE && client->sleeps) {
        (void)sql_player_let_time_pass(&run->player, client);
    }
    call->clock = client->holds_step ? (run->now + call->due) / 2 : call->due;
}

/* Whether the call's next lines test the error, and can return to a savepoint. */
static bool may_handle_error(const struct sample_run *run, int session) {
    const struct sample_call *call = &run->calls[session];
    return run->player.clients[session].session.savepoints.count > 0 && call->line != call->end &&
           call->line->step.statements[0]->command == SQL_IF;
}

static void note_failures(struct sample_run *run) {
    const struct sql_play *play = &run->sample->play;
    for (; run->seen < play->events.count; run->seen++) {
        uint32_t statement = play->events.items[run->seen].statement;
        if (statement == SQL_PLAY_NONE || play->statements.items[statement].outcome != SQL_PLAY_FAILED) {
            continue;
        }

        const struct sql_play_statement *record = &play->statements.items[statement];
        int session = record->statement->session;
        run->has_deadlock |= record->failure.kind == SQL_FAILS_IN_ENGINE && record->failure.reason == REASON_DEADLOCK;
        run->calls[session].has_failed |= !may_handle_error(run, session);
    }
}

static bool can_go_on(const struct sample_run *run) {
    return !run->has_deadlock && !run->is_stuck && !run->player.mistake->found;
}

static void play_round(struct sample_run *run) {
    run->now = 0;
    for (int i = 0; i < EXPLORE_CLIENTS; i++) {
        run->calls[i] = new_call(run->sample, i);
    }
    run->sample->reached += EXPLORE_CLIENTS;

    while (can_go_on(run)) {
        int session = next_session(run);
        if (session >= 0) {
            move(run, session);
        } else if (!sql_player_let_time_pass(&run->player, NULL)) {
            break;
        }
        note_failures(run);
    }

    for (int i = 0; i < EXPLORE_CLIENTS; i++) {
        const struct sql_client *client = &run->player.clients[i];
        const struct sample_call *call = &run->calls[i];
        bool is_open =
            client->current != SQL_PLAY_NONE || call->line != call->end || client->session.transaction.in_block;
        if (is_open || sql_metadata_count_lasting(&run->player.server.metadata, &client->session) > 0) {
            run->is_stuck = true;
        } else if (call->first != NULL && !call->has_failed) {
            run->sample->completed++;
        }
    }
}

/* ---- All rounds ---- */

static int find_broken_invariant(struct sample_run *run) {
    const struct sql_play *play = &run->sample->play;
    for (size_t i = 0; i < play->script->invariants.count; i++) {
        bool counts = (run->sample->ignored & explore_sample_bit(i)) == 0 && !play->fixture->starts_false[i];
        if (counts && !sql_server_holds(&run->player.server, &play->script->invariants.items[i])) {
            return run->player.mistake->found ? EXPLORE_FAULT_NONE : (int)i;
        }
    }
    return EXPLORE_FAULT_NONE;
}

/* An invariant may read large tables. So the next test waits until the calls have done as much work as the last test. */
static int play_rounds(struct sample_run *run, size_t count) {
    struct explore_sample *sample = run->sample;
    uint64_t work_max = sample->work + SAMPLE_WORK;
    uint64_t next_test = sample->work + sample->play.fixture->loaded.invariant_work / EXPLORE_ROWS_PER_STEP;
    for (;;) {
        play_round(run);
        if (!can_go_on(run)) {
            return run->has_deadlock ? EXPLORE_FAULT_DEADLOCK : EXPLORE_FAULT_NONE;
        }

        bool fills_file = sample->play.statements.count > SQL_STEPS_MAX / 2;
        bool is_last = sample->reached >= count || sample->work >= work_max || fills_file;
        if (!is_last && sample->work <= next_test) {
            continue;
        }

        run->player.server.invariant_work = 0;
        int fault = find_broken_invariant(run);
        uint64_t test_work = run->player.server.invariant_work / EXPLORE_ROWS_PER_STEP;
        sample->work += test_work;
        next_test = sample->work + test_work;
        if (is_last || fault != EXPLORE_FAULT_NONE) {
            return fault;
        }
    }
}

/* Serial plays do not count their steps. So their work is estimated from `play_work`, which the sample's play took. */
static bool has_damage(struct sample_run *run, const struct sql_play_request *request, uint64_t play_work) {
    struct explore_sample *sample = run->sample;
    sample->serial->numbers = &run->numbers;
    sample->serial->statements = 0;
    bool differs = explore_serial_has_damage(sample->serial, &sample->play, request, sample->orders);
    sample->serial->numbers = NULL;
    sample->work += sample->serial->statements * play_work / MAX(sample->play.statements.count, 1);
    return differs;
}

int explore_sample_play(struct explore_sample *sample, size_t count) {
    static const char *const names[EXPLORE_CLIENTS] = {"T1", "T2", "T3", "T4", "T5", "T6", "T7", "T8"};
    struct sample_run run = {.sample = sample};
    struct sql_watcher watcher = {.context = &run,
                                  .runs = note_numbers,
                                  .stops = note_numbers,
                                  .pauses = pauses,
                                  .replies = count_step,
                                  .draws = draw};
    struct sql_play_request request = *sample->request;
    request.watcher = &watcher;
    request.sessions = (struct sql_play_sessions){names, EXPLORE_CLIENTS};
    request.skips_invariants = true;
    request.gives_up = false; /* abandon_call does that */

    sample->reached = 0;
    sample->completed = 0;
    sample->serial->draws.count = 0;
    sql_play_free(&sample->play);

    struct sql_mistake mistake = {0}; /* ends only this play */
    uint64_t earlier_work = sample->work;
    int fault = EXPLORE_FAULT_NONE;
    if (sql_player_begin(&run.player, &sample->play, &request, &mistake)) {
        sql_player_become_paced(&run.player);
        fault = play_rounds(&run, count);
    }
    sql_player_end(&run.player, /*concludes=*/false);

    bool compares = fault == EXPLORE_FAULT_NONE && sample->orders > 0 && can_go_on(&run);
    if (compares && has_damage(&run, &request, sample->work - earlier_work)) {
        fault = EXPLORE_FAULT_UNSERIAL;
    }

    text_free(&mistake.message);
    vector_free(&run.numbers);
    vector_free(&run.counters);
    return fault;
}
