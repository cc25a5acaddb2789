/* page_sql.c - plays the SQL sessions of a file in the order of a student's clicks.
 *
 * A click sends one turn, as in a search (explore_participants.h). The statements run as in `ccsim play`: after an
 * error, a session sends its further statements. A play depends only on the order of the clicks, and a click never
 * changes what earlier clicks have caused. */
#include <string.h>

#include "page/wasm/page.h"
#include "page/wasm/page_ledger.h"
#include "page/wasm/page_locks.h"
#include "sim/core/certifier/flaw.h"
#include "sim/explore/sql/explore_participants.h"
#include "sim/sql/host/sql_host.h"
#include "sim/sql/host/sql_refusals.h"
#include "sim/sql/show/sql_words.h"

enum { STATEMENTS_MAX = 500 };

struct page_game {
    struct sql_script script;
    struct sql_mistake mistake;
    struct explore_participants participants;
    struct sql_player player;
    struct sql_play play;
    struct page_ledger ledger;
    size_t sent[SQL_SESSIONS_MAX]; /* the number of lines that each session has sent */
    bool follows_file;             /* all clicks so far are in the order of the file */
    size_t position;               /* the number of the file's lines that these clicks have sent */
};

char *page_sql_algorithm(const char *text) {
    bool is_sql = sql_script_is_sql("editor", text, strlen(text));
    return page_answer(is_sql ? json_string(sql_host_algorithm(sql_script_dialect(text, strlen(text)))) : json_null());
}

/* ---- Playing ---- */

static bool has_lines(const struct page_game *game, size_t session) {
    return game->sent[session] < game->participants.roles[session].lines.count;
}

/* Returns whether the line ends a turn. */
static bool send_line(struct page_game *game, size_t session) {
    const struct explore_line *line = &game->participants.roles[session].lines.items[game->sent[session]];
    game->sent[session]++;
    sql_player_send(&game->player, line->step);
    return line->ends_turn;
}

static bool has_any_lines(const struct page_game *game) {
    for (size_t i = 0; i < game->player.client_count; i++) {
        if (has_lines(game, i)) {
            return true;
        }
    }
    return false;
}

static bool can_run(const struct page_game *game) {
    bool obeys_paces = game->player.prescribed_paces.count > 0;
    for (size_t i = 0; i < game->player.client_count; i++) {
        bool accepts_line = obeys_paces || game->player.clients[i].current == SQL_PLAY_NONE;
        if (has_lines(game, i) && accepts_line) {
            return true;
        }
    }
    return false;
}

/* Whether the next turn that ends in the file belongs to this session. */
static bool is_next_in_file(const struct page_game *game, size_t session) {
    size_t sent[SQL_SESSIONS_MAX];
    memcpy(sent, game->sent, sizeof sent);
    for (size_t i = game->position; i < game->script.steps.count; i++) {
        size_t owner = (size_t)game->script.steps.items[i]->session;
        if (game->participants.roles[owner].lines.items[sent[owner]].ends_turn) {
            return owner == session;
        }
        sent[owner]++;
    }
    return false;
}

/* Sends the file's lines up to the end of the next turn. Another session's BEGIN stays at its place, and the file's
 * pauses inside statements apply. */
static void send_written_turn(struct page_game *game) {
    const struct sql_script *script = &game->script;
    if (game->position == 0 && script->paces.count > 0) {
        sql_player_become_paced(&game->player);
        game->player.prescribed_paces = script->paces;
    }

    bool ends_turn = false;
    while (!ends_turn && !game->mistake.found) {
        ends_turn = send_line(game, (size_t)script->steps.items[game->position]->session);
        game->position++;
        sql_player_obey_paces(&game->player, game->position);
    }
}

/* The file's pauses apply only to the file's own order. */
static void end_pauses(struct page_game *game) {
    game->player.prescribed_paces = (struct sql_paces){0};
    while (!game->mistake.found && sql_player_movable(&game->player) != 0) {
        sql_player_move(&game->player, __builtin_ctzll(sql_player_movable(&game->player)), /*steps=*/0);
    }
}

static void send_own_turn(struct page_game *game, size_t session) {
    end_pauses(game);
    bool ends_turn = false;
    while (!ends_turn && !game->mistake.found && has_lines(game, session)) {
        ends_turn = send_line(game, session);
        end_pauses(game);
    }
}

/* If every session with further lines waits, time passes until one of them can run. */
static void await_runnable(struct page_game *game) {
    while (has_any_lines(game) && !can_run(game) && sql_player_await_timer(&game->player)) {
        end_pauses(game);
    }
}

static void send_clicks(struct page_game *game, const char *order) {
    game->follows_file = !game->script.is_spec && game->participants.types.count == 0;
    size_t session;
    while (!game->mistake.found && page_next_number(&order, &session) && session < game->script.sessions.count) {
        game->follows_file = game->follows_file && is_next_in_file(game, session);
        if (game->follows_file) {
            send_written_turn(game);
        } else {
            send_own_turn(game, session);
        }
        await_runnable(game);
    }
}

/* ---- The answer ---- */

static const char *verb_of(const struct sql_statement *statement) {
    static const char *const verbs[] = {[SQL_UPDATE] = "update", [SQL_DELETE] = "delete", [SQL_INSERT] = "insert"};
    switch (statement->command) {
    case SQL_QUERY: return sql_query_changes(statement->query) ? verbs[statement->query->verb] : "select";
    case SQL_COMMIT: return "commit";
    case SQL_ROLLBACK: return "rollback";
    default: return sql_command_is_client(statement->command) ? "client" : "other";
    }
}

static void add_statements(const struct explore_line *line, json_t *list) {
    for (size_t i = 0; i < line->step.count; i++) {
        const struct sql_statement *statement = line->step.statements[i];
        bool ends_turn = line->ends_turn && i + 1 == line->step.count;
        json_t *object =
            json_pack("{so ss si si sb}", "text", sql_show_string(statement->text), "verb", verb_of(statement), "line",
                      (int)statement->place.line, "column", (int)statement->place.column, "last", ends_turn);
        json_array_append_new(list, object);
    }
}

static json_t *sessions_json(const struct page_game *game) {
    json_t *sessions = json_array();
    for (size_t i = 0; i < game->script.sessions.count; i++) {
        const struct explore_role *role = &game->participants.roles[i];
        json_t *statements = json_array();
        for (size_t k = 0; k < role->lines.count; k++) {
            add_statements(&role->lines.items[k], statements);
        }
        json_array_append_new(sessions,
                              json_pack("{so so}", "name", sql_show_string(game->script.sessions.items[i].name),
                                        "statements", statements));
    }
    return sessions;
}

static json_t *first_row_json(const struct sql_play *play, const struct sql_play_rows *rows) {
    json_t *cells = json_array();
    if (rows->count == 0) {
        return cells;
    }
    for (size_t i = 0; i < rows->columns.count; i++) {
        enum sql_kind kind = rows->columns.items[i].type.kind;
        json_array_append_new(cells, page_ledger_value(&play->script->values, rows->values[i], kind));
    }
    return cells;
}

/* What `ccsim play --json` does not say about each statement. */
static json_t *details_json(const struct sql_play *play) {
    json_t *list = json_array();
    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_play_statement *record = &play->statements.items[i];
        json_t *first = first_row_json(play, &record->rows);
        bool is_ignored = record->outcome == SQL_PLAY_FAILED && record->failure.reason == REASON_EARLIER_ERROR;
        json_array_append_new(list, json_pack("{so sb sb sb ss}", "first", first, "ignored", is_ignored, "rollsBack",
                                              record->rolls_back, "staysOpen", record->stays_open, "verb",
                                              verb_of(record->statement)));
    }
    return list;
}

static void add_state(struct page_game *game, json_t *answer) {
    json_t *locks = json_array();
    json_t *rules = json_array();
    for (size_t i = 0; i < game->script.invariants.count; i++) {
        const struct sql_invariant *rule = &game->script.invariants.items[i];
        json_array_append_new(rules, json_pack("{so so si}", "name", sql_show_string(rule->name), "query",
                                               sql_show_string(rule->statement->text), "line",
                                               (int)rule->statement->place.line));
    }

    /* Noting a moment fills play->locks, which the pictures need. The moment itself is not kept. */
    struct sql_play *play = &game->play;
    play->moments = sql_arena_new(&play->arena, play->step_count + 1, sizeof *play->moments);
    sql_player_note_moment(&game->player);
    play->moments = NULL;

    json_object_set_new(answer, "index", page_locks_index(&game->player));
    json_object_set_new(answer, "waits", page_locks_waits(&game->player));
    json_object_set_new(answer, "invariants", rules);
    json_object_set_new(answer, "sessions", sessions_json(game));
    json_object_set_new(answer, "tables", page_ledger_tables(&game->ledger, locks));
    json_object_set_new(answer, "locks", locks);
    json_object_set_new(answer, "conflicts", page_ledger_conflicts(&game->ledger));
}

static json_t *levels_json(const struct sql_play *play) {
    json_t *list = json_array();
    for (int level = 0; level < LEVEL_COUNT; level++) {
        if ((play->used_levels & 1u << level) != 0) {
            json_array_append_new(list, json_string(level_sql_names[level]));
        }
    }
    return list;
}

static void add_record(const struct sql_play *play, json_t *answer) {
    struct text verdict = {0};
    json_t *cycle = json_array();
    bool read_uncommitted_value = (play->flaws & (1u << FLAW_G1A | 1u << FLAW_G1B)) != 0;
    if (!read_uncommitted_value) {
        for (size_t i = 0; i < play->cycle.count; i++) {
            json_array_append_new(cycle, json_integer(play->cycle.items[i]));
        }
    }
    json_object_set_new(answer, "cycle", cycle);

    sql_words_add_verdict(play, &verdict);
    json_object_set_new(answer, "play", sql_show_json(play));
    json_object_set_new(answer, "details", details_json(play));
    json_object_set_new(answer, "levels", levels_json(play));
    json_object_set_new(answer, "verdict", page_string(&verdict));
}

static void on_deadlock(void *context, const struct sql_play_event *event) {
    struct page_ledger *ledger = context;
    json_array_append_new(ledger->deadlocks, page_locks_deadlock(ledger->player, event));
}

static void play_game(struct page_game *game, const struct page_choice *choice, const char *order, json_t *answer) {
    struct sql_watcher watcher = page_ledger_watcher(&game->ledger);
    watcher.deadlocks = on_deadlock;
    struct sql_play_request request = {.script = &game->script,
                                       .algorithm = choice->algorithm,
                                       .options = choice->options,
                                       .watcher = &watcher,
                                       .purges = game->script.purges};

    game->ledger.player = &game->player;
    game->ledger.undone = json_array();
    game->ledger.deadlocks = json_array();
    json_object_set_new(answer, "deadlocks", game->ledger.deadlocks);
    json_object_set_new(answer, "victimRule", page_victim_rule(choice));
    json_object_set_new(answer, "undone", game->ledger.undone);

    if (sql_player_begin(&game->player, &game->play, &request, &game->mistake)) {
        send_clicks(game, order);
    }
    if (!game->mistake.found && !can_run(game)) {
        driver_check_wakes(&game->player.driver, /*is_last=*/true);
        sql_player_finish_paces(&game->player);
    }

    if (!game->mistake.found) {
        add_state(game, answer);
    }
    page_ledger_free(&game->ledger);
    sql_player_end(&game->player, false);
    if (!game->mistake.found) {
        add_record(&game->play, answer);
    }
    sql_play_free(&game->play);
}

static void read_game(struct page_game *game, const struct page_choice *choice, const char *text) {
    enum sql_dialect dialect = product_dialect(choice->algorithm, choice->options);
    if (!sql_script_read(&game->script, text, strlen(text), dialect, &game->mistake)) {
        return;
    }
    if (game->script.steps.count == 0) {
        /* No statement is wrong, so the mistake has no place to underline. */
        sql_refuse(&game->mistake, (struct sql_place){0}, SQL_NO_STEPS);
    } else if (game->script.steps.count > STATEMENTS_MAX) {
        sql_refuse(&game->mistake, game->script.steps.items[STATEMENTS_MAX]->place,
                   "the page plays at most %d statements. Shorten the sessions, or use `ccsim play`", STATEMENTS_MAX);
    } else {
        explore_participants_init(&game->participants, &game->script, &game->mistake);
    }
}

struct page_refusals {
    const char *text;
    struct sql_place *first, *latest; /* of the mistakes that are listed so far. Line 0: there is none */
};

static void read_refused(const void *input, enum sql_dialect dialect, struct sql_script *script,
                         struct sql_mistake *mistake) {
    const struct page_refusals *refused = input;
    (void)sql_script_read(script, refused->text, strlen(refused->text), dialect, mistake);
}

/* The page itself writes the number of the first line. */
static void add_refused(const void *input, const struct sql_mistake *mistake, struct text *out) {
    const struct page_refusals *refused = input;
    if (refused->first->line == 0) {
        *refused->first = mistake->place;
    } else if (mistake->place.line != refused->latest->line) {
        text_add(out, "Line %u: ", (unsigned)mistake->place.line);
    }
    *refused->latest = mistake->place;

    text_add(out, "%s", text_string(&mistake->message));
    if (out->length > 0 && strchr(".?", out->bytes[out->length - 1]) == NULL) {
        text_add(out, ".");
    }
}

/* If the model refuses several statements, the message lists them all, and the page underlines the first. */
static void list_refusals(struct sql_mistake *mistake, const struct page_choice *choice, const char *text) {
    struct sql_place first = {0}, latest = {0};
    struct page_refusals refused = {text, &first, &latest};
    struct sql_refused_file file = {.input = &refused,
                                    .read = read_refused,
                                    .add = add_refused,
                                    .algorithm = choice->algorithm,
                                    .options = choice->options};
    SCOPED_TEXT(lines);
    SCOPED_TEXT(last);
    sql_refusals_add(&file, mistake, &lines, &last);
    if (lines.length > 0) {
        mistake->place = first;
        text_clear(&mistake->message);
        text_add(&mistake->message, "%s%s", lines.bytes, last.bytes);
    }
}

char *page_sql(const char *text, char *algorithm, char *options, const char *order) {
    struct page_game state = {0};
    struct page_game *game = &state;
    struct page_request request = {0};
    json_t *answer = json_object();
    page_request_read(&request, algorithm, options);
    if (request.error.length > 0 || request.choices.count == 0) {
        sql_refuse(&game->mistake, (struct sql_place){0}, "%s", text_string(&request.error));
    } else {
        read_game(game, request.choices.items, text);
    }

    if (!game->mistake.found) {
        play_game(game, request.choices.items, order, answer);
    }
    if (game->mistake.found && game->mistake.place.line > 0) {
        list_refusals(&game->mistake, request.choices.items, text);
    }
    if (game->mistake.found) {
        json_object_set_new(answer, "mistake",
                            page_mistake(game->mistake.place.line, game->mistake.place.column,
                                         sql_show_string(text_string(&game->mistake.message))));
    }

    explore_participants_free(&game->participants);
    sql_script_free(&game->script);
    text_free(&game->mistake.message);
    page_request_free(&request);
    return page_answer(answer);
}
