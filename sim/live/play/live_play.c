/* live_play.c - plays the steps of a file on a real server, by the rules of sql_play.h.
 *
 * The next step is issued when each session has its answer, or the server says that it waits and the waits form no
 * cycle. PostgreSQL searches for a deadlock once, deadlock_timeout after a wait began. The player lets that time pass,
 * as a person at two terminals would. Otherwise the first waiter would be the victim. */
#include "sim/live/play/live_play.h"

#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/cc/cc.h"
#include "sim/lab/system/release.h"
#include "sim/live/script/live_script.h"
#include "sim/play/sql/sql_play.h"
#include "sim/play/sql_show/sql_show.h"

struct seat {
    struct live_link *link;
    struct sql_session session;
    struct text sql;
    char id[24];
    size_t step; /* the running one, or SIZE_MAX */
    uint64_t blockers;
    bool is_blocked, has_waited, has_timeout;
    int64_t blocked_ns;
};

struct player {
    struct live_script live;
    const struct sql_play *predicted; /* NULL if the model refuses the file */
    struct seat seats[SQL_SESSIONS_MAX];
    size_t count, differences;
    bool *is_issued;
    int width;
    int64_t search_ns;
};

/* ---- Results, in the same words for the server and the model ---- */

static int by_text(const void *a, const void *b) { return strcmp(*(char *const *)a, *(char *const *)b); }

static void add_rows(const struct live_answer *answer, bool sorts, struct text *out) {
    size_t count = live_rows(answer);
    char **rows = mem_new(count + 1, sizeof *rows);
    for (size_t row = 0; row < count; row++) {
        struct text words = {0};
        for (size_t i = 0; i < answer->columns; i++) {
            const char *cell = live_cell(answer, row + 1, i);
            text_add(&words, "%s%s", i > 0 ? ", " : "(", cell != NULL ? cell : "NULL");
        }
        rows[row] = words.bytes;
    }
    qsort(rows, sorts ? count : 0, sizeof *rows, by_text);
    for (size_t row = 0; row < count; row++) {
        text_add(out, "%s%s)", row > 0 ? " " : "", rows[row]);
        mem_free(rows[row]);
    }
    text_add(out, "%s", count == 0 ? "0 rows" : "");
    mem_free(rows);
}

static void add_predicted_rows(const struct sql_play *play, const struct sql_play_rows *rows, bool sorts,
                               struct text *out) {
    struct live_answer answer = {.columns = rows->columns.count};
    struct text cell = {0};
    for (size_t i = 0; i < (rows->count + 1) * answer.columns; i++) {
        int64_t value = i < answer.columns ? SQL_NULL : rows->values[i - answer.columns];
        text_clear(&cell);
        sql_value_add(&play->script->values, value, rows->columns.items[i % answer.columns].type.kind, &cell);
        live_add_cell(&answer, value == SQL_NULL ? NULL : text_string(&cell), false);
    }
    add_rows(&answer, sorts, out);
    vector_free(&answer.cells);
    text_free(&answer.bytes);
    text_free(&cell);
}

static bool begins_with(const char *sql, const char *word) { return strncasecmp(sql, word, strlen(word)) == 0; }

static bool changes_rows(const char *sql) {
    return begins_with(sql, "insert") || begins_with(sql, "update") || begins_with(sql, "delete") ||
           begins_with(sql, "replace");
}

static void add_predicted(const struct sql_play *play, const struct sql_play_statement *step, struct text *out) {
    if (step->outcome != SQL_PLAY_OK) {
        text_add(out, "%s%s", step->outcome == SQL_PLAY_FAILED ? "ERROR " : "no result",
                 step->outcome == SQL_PLAY_FAILED ? step->code : "");
    } else if (step->rows.columns.count > 0 && step->statement->command == SQL_QUERY) {
        add_predicted_rows(play, &step->rows, strcasestr(step->statement->text, "order by") == NULL, out);
    } else if (changes_rows(step->statement->text)) {
        text_add(out, "%" PRId64 " row%s", step->count, step->count == 1 ? "" : "s");
    } else {
        text_add(out, "%s", step->rolls_back ? "rolled back" : "ok");
    }
}

static void add_answer(const struct live_answer *answer, const char *sql, struct text *out) {
    if (answer->code[0] != '\0') {
        text_add(out, "ERROR %s", answer->code);
    } else if (answer->columns > 0) {
        add_rows(answer, strcasestr(sql, "order by") == NULL, out);
    } else if (changes_rows(sql)) {
        text_add(out, "%" PRId64 " row%s", answer->count, answer->count == 1 ? "" : "s");
    } else {
        bool commits = begins_with(sql, "commit") || begins_with(sql, "end");
        text_add(out, "%s", answer->rolled_back && commits ? "rolled back" : "ok");
    }
}

static void print_line(const struct player *player, size_t step, bool resumes, const char *result) {
    const struct sql_statement *statement = player->live.script.steps.items[step];
    struct text words = {0}, plain = {0};
    char number[24] = "";
    if (resumes) {
        text_add(&words, "step %zu resumes", step + 1);
    } else {
        snprintf(number, sizeof number, "%zu", step + 1);
        sql_show_add_plain(statement->text, &words);
    }
    sql_show_add_plain(result, &plain);
    printf("%4s  %s  %-*s  %s\n", number, player->live.script.sessions.items[statement->session].name, player->width,
           text_string(&words), text_string(&plain));
    text_free(&words);
    text_free(&plain);
}

static void differ(struct player *player, const char *prediction) {
    player->differences++;
    printf("   !    predicted: %s\n", prediction);
}

static void report_answer(struct player *player, struct seat *seat) {
    const struct sql_statement *statement = player->live.script.steps.items[seat->step];
    struct text real = {0}, model = {0};
    live_client_store(&seat->session, statement, &seat->link->answer);
    add_answer(&seat->link->answer, statement->text, &real);
    print_line(player, seat->step, seat->has_waited, text_string(&real));
    if (seat->link->answer.code[0] != '\0') {
        printf("        error: %s\n", text_string(&seat->link->answer.message));
    }
    if (seat->link->answer.is_lost) {
        sql_refuse(&player->live.mistake, statement->place, "the connection was lost");
    } else if (player->predicted != NULL) {
        const struct sql_play_statement *step = &player->predicted->statements.items[seat->step];
        text_add(&model, "%s", step->waited && !seat->has_waited ? "waits, and then " : "");
        add_predicted(player->predicted, step, &model);
        if (strcmp(text_string(&real), text_string(&model)) != 0) {
            differ(player, text_string(&model));
        }
    }
    seat->step = SIZE_MAX;
    seat->blockers = 0;
    text_free(&real);
    text_free(&model);
}

static void report_wait(struct player *player, struct seat *seat) {
    struct text words = {0};
    text_add(&words, "waits");
    for (size_t i = 0, named = 0; i < player->count; i++) {
        if (seat->blockers >> i & 1) {
            text_add(&words, "%s%s", named++ > 0 ? ", " : " for ", player->live.script.sessions.items[i].name);
        }
    }
    seat->has_waited = true;
    print_line(player, seat->step, false, text_string(&words));
    if (player->predicted != NULL && !player->predicted->statements.items[seat->step].waited) {
        differ(player, "no wait");
    }
    text_free(&words);
}

/* ---- Waits ---- */

static void ask_blockers(struct player *player, struct seat *seat) {
    struct live_link *link = player->live.link;
    uint64_t before = seat->blockers;
    bool was_blocked = seat->is_blocked;
    if (!live_ask(link, link->driver->blockers, seat->id)) {
        sql_refuse(&player->live.mistake, (struct sql_place){0}, "cannot see the waits: %s",
                   text_string(&link->answer.message));
    }
    seat->blockers = 0;
    seat->is_blocked = false;
    for (size_t row = 1; row <= live_rows(&link->answer); row++) {
        const char *id = live_cell(&link->answer, row, 0);
        for (size_t i = 0; i < player->count && id != NULL; i++) {
            seat->blockers |= (uint64_t)(strcmp(id, player->seats[i].id) == 0) << i;
        }
        seat->is_blocked |= seat->blockers != 0 || (id != NULL && strcmp(id, "0") == 0);
    }
    seat->blocked_ns = was_blocked && before == seat->blockers ? seat->blocked_ns : live_now_ns();
}

static bool has_cycle(const struct player *player) {
    uint64_t left = UINT64_MAX;
    for (size_t round = 0; round < player->count; round++) {
        for (size_t i = 0; i < player->count; i++) {
            left &= ~((uint64_t)((player->seats[i].blockers & left) == 0) << i);
        }
    }
    return left << (64 - player->count) != 0;
}

/* Waits until nothing moves. The result of the latest step comes first. `patient` must also have its answer. */
static void settle(struct player *player, struct seat *latest, const struct seat *patient) {
    uint64_t answered = 0;
    for (int calm = 0, still = 0; calm < 2 && !player->live.mistake.found && !live_interrupted();) {
        bool is_calm = true;
        struct pollfd ears[SQL_SESSIONS_MAX];
        size_t busy = 0;
        for (size_t i = 0; i < player->count; i++) {
            struct seat *seat = &player->seats[i];
            struct pollfd ear = {seat->link->descriptor, seat->link->events, 0};
            if (seat->step == SIZE_MAX || (answered >> i & 1)) {
                continue;
            }
            if (poll(&ear, 1, 0) > 0 && seat->link->driver->resume(seat->link)) {
                answered |= UINT64_C(1) << i;
                seat->blockers = 0;
                is_calm = false;
                continue;
            }
            ears[busy++] = ear;
            ask_blockers(player, seat);
            is_calm &= seat->is_blocked && seat != patient && live_now_ns() - seat->blocked_ns > player->search_ns;
        }
        /* MySQL can list a cycle that it does not treat as a deadlock. Such a cycle stays. */
        still = is_calm ? still + 1 : 0;
        calm = is_calm && (!has_cycle(player) || still > 100) ? calm + 1 : 0;
        poll(ears, busy, busy > 0 ? 2 : 0);
    }
    for (size_t k = 0; k < player->count && !live_interrupted(); k++) {
        size_t i = (k + (size_t)(latest - player->seats)) % player->count;
        struct seat *seat = &player->seats[i];
        if (answered >> i & 1) {
            report_answer(player, seat);
        } else if (seat->step != SIZE_MAX && !seat->has_waited) {
            report_wait(player, seat);
        }
    }
}

static void issue(struct player *player, size_t step) {
    const struct sql_statement *statement = player->live.script.steps.items[step];
    struct seat *seat = &player->seats[statement->session];
    enum live_turn turn = live_client_start(&seat->session, statement, &seat->sql);
    player->is_issued[step] = true;
    if (turn == LIVE_SENDS) {
        seat->step = step;
        seat->has_waited = seat->is_blocked = false;
        seat->has_timeout |= begins_with(statement->text, "set") && strcasestr(statement->text, "timeout") != NULL;
        if (live_send(seat->link, text_string(&seat->sql))) {
            report_answer(player, seat);
        }
    } else {
        print_line(player, step, false, turn == LIVE_SKIPPED ? "skipped" : "ok");
        poll(NULL, 0, turn == LIVE_SLEEPS ? (int)(seat->session.sleep_ns / 1000000) : 0);
    }
    settle(player, seat, NULL);
}

/* Issues the earliest step up to `last` whose session is free. Returns false if there is none. */
static bool issue_next(struct player *player, size_t last) {
    for (size_t i = 0; i <= last && !player->live.mistake.found && !live_interrupted(); i++) {
        struct seat *seat = &player->seats[player->live.script.steps.items[i]->session];
        if (!player->is_issued[i] && seat->step != SIZE_MAX && seat->has_timeout) {
            settle(player, seat, seat);
        }
        if (!player->is_issued[i] && seat->step == SIZE_MAX) {
            issue(player, i);
            return true;
        }
    }
    return false;
}

static void seat_sessions(struct player *player) {
    struct live_script *live = &player->live;
    bool is_postgres = live->target->driver == &live_postgres;
    for (size_t i = 0; i < live->script.sessions.count && !live->mistake.found; i++) {
        struct seat *seat = &player->seats[player->count++];
        sql_session_init(&seat->session, &live->server, (int)i);
        seat->step = SIZE_MAX;
        seat->link = live_script_connect(live);
        if (!live->mistake.found && live_run(seat->link, seat->link->driver->own_id)) {
            snprintf(seat->id, sizeof seat->id, "%s", live_cell(&seat->link->answer, 1, 0));
        }
        if (!live->mistake.found && is_postgres) {
            live_run(seat->link, "SET deadlock_timeout = 20"); /* it needs a superuser */
            if (live_run(seat->link, "SELECT setting FROM pg_settings WHERE name = 'deadlock_timeout'")) {
                player->search_ns = (strtol(live_cell(&seat->link->answer, 1, 0), NULL, 10) + 30) * 1000000;
            }
        }
    }
}

static void print_end(struct player *player) {
    struct live_script *live = &player->live;
    printf("\n");
    for (size_t i = 0; player->predicted != NULL && i < player->predicted->tables.count; i++) {
        const struct sql_play_table *table = &player->predicted->tables.items[i];
        struct text real = {0}, model = {0};
        live_ask(live->link, "SELECT * FROM @", table->relation->name);
        add_rows(&live->link->answer, true, &real);
        add_predicted_rows(player->predicted, &table->rows, true, &model);
        printf("final rows:    %s: %.200s\n", table->relation->name, text_string(&real));
        if (strcmp(text_string(&real), text_string(&model)) != 0) {
            differ(player, text_string(&model));
        }
        text_free(&real);
        text_free(&model);
    }
    for (size_t i = 0; i < live->script.invariants.count; i++) {
        const struct sql_invariant *invariant = &live->script.invariants.items[i];
        printf("invariant:     \"%s\" %s\n", invariant->name,
               live_script_holds(live, invariant) ? "holds" : "is broken");
    }
    if (player->predicted != NULL) {
        printf("prediction:    %zu difference%s\n", player->differences, player->differences == 1 ? "" : "s");
    }
}

static void play_steps(struct player *player) {
    struct live_script *live = &player->live;
    size_t steps = live->script.steps.count;
    player->is_issued = mem_new(steps, sizeof *player->is_issued);
    for (size_t i = 0; i < steps; i++) {
        int length = (int)strlen(live->script.steps.items[i]->text);
        player->width = length > player->width && length <= 70 ? length : player->width;
    }
    if (live->target->driver == &live_mysql) { /* the plans of subqueries depend on statistics */
        for (size_t i = 0; player->predicted != NULL && i < player->predicted->tables.count; i++) {
            live_ask(live->link, "ANALYZE TABLE @", player->predicted->tables.items[i].relation->name);
        }
    }
    seat_sessions(player);
    for (size_t last = 0; last < steps; last++) {
        while (issue_next(player, last)) {}
    }
    for (size_t i = 0; i < player->count; i++) { /* a waiter must not go on when its blocker disconnects */
        struct seat *seat = &player->seats[i];
        if (seat->step != SIZE_MAX && seat->has_timeout) {
            settle(player, seat, seat);
        }
        if (seat->step != SIZE_MAX) {
            live_ask(live->link, live->target->driver == &live_mysql ? "KILL @" : "SELECT pg_terminate_backend(@)",
                     seat->id);
        }
    }
    for (size_t i = 0; i < player->count; i++) {
        live_disconnect(player->seats[i].link);
        sql_session_free(&player->seats[i].session);
        text_free(&player->seats[i].sql);
    }
    if (!live->mistake.found && !live_interrupted()) {
        print_end(player);
    }
    mem_free(player->is_issued);
}

int live_play(const struct live_target *target, const struct cc_ops *algorithm, const void *options, const char *source,
              const struct text *input) {
    struct player player = {.live.target = target, .width = 16};
    struct live_script *live = &player.live;
    struct sql_script script;
    struct sql_play play = {0};
    struct sql_mistake refusal = {0};
    struct sql_play_request request = {.script = &script, .algorithm = algorithm, .options = options};
    enum sql_dialect dialect = sql_play_dialect(algorithm, options);
    sql_script_read_verbatim(&live->script, text_string(input), input->length, dialect, NULL, &live->mistake);
    if (live->script.steps.count == 0 || live->script.paces.count > 0 || target->driver->blockers == NULL) {
        sql_refuse(&live->mistake, (struct sql_place){1, 1}, "--on plays whole statements of sessions, on a server");
    }
    if (sql_script_read(&script, text_string(input), input->length, dialect, &refusal) && !live->mistake.found &&
        !script.is_spec && sql_play_run(&play, &request, &refusal) &&
        play.statements.count == live->script.steps.count) {
        player.predicted = &play;
    }
    if (live_script_load(live, algorithm, options)) {
        printf("measured on %s\n", text_string(&target->version));
        if (player.predicted == NULL) {
            printf("no prediction: line %" PRIu32 ": %s\n", refusal.place.line, text_string(&refusal.message));
        }
        printf("\n");
        play_steps(&player);
    }
    int end = live->mistake.found ? LAB_USAGE : player.differences > 0 ? LAB_BROKEN : LAB_DONE;
    if (live->mistake.found) {
        fprintf(stderr, "%s:%" PRIu32 ": %s\n", source, live->mistake.place.line, text_string(&live->mistake.message));
    }
    live_script_free(live);
    sql_play_free(&play);
    sql_script_free(&script);
    text_free(&refusal.message);
    return end;
}
