/* sql_refusals.c - searches for the further mistakes of a refused file (sql_refusals.h).
 *
 * The parser and sql_server_check judge each statement by itself, so they set a mistake aside and go on. Any other
 * mistake may leave the schema or the rows half changed. It therefore ends a *round*, and the next round starts afresh
 * without its statement.
 *
 * Only a running statement shows whether it needs an uncomputed value. So a round ends with a *rehearsal*, which runs
 * the statements in the order of the file, without locks. */
#include "sim/sql/host/sql_refusals.h"

#include "sim/core/base/sort.h"
#include "sim/core/base/text/encoding.h"
#include "sim/core/store/store.h"
#include "sim/sql/define/sql_define.h"
#include "sim/sql/read/sql_mention.h"

/* These limits keep the user from waiting for an error message. */
constexpr int ROUNDS_MAX = 50;
constexpr int64_t ROWS_MAX = 100000;

struct refusal_search {
    const struct cc_ops *algorithm;
    void *options;
    struct sql_script script;
    struct sql_mistake mistake;
    struct sql_mistakes found;
    bool has_lost_schema; /* some DDL is dropped, so a name may be unknown although the file is right */
};

/* ---- The list ---- */

/* Removes the mistakes from `first` on that may only follow from a dropped statement. */
static void keep_unmodelled(struct sql_mistakes *found, size_t first) {
    size_t kept = first;
    for (size_t i = first; i < found->count; i++) {
        if (found->items[i].kind == SQL_MISTAKE_UNMODELLED) {
            found->items[kept++] = found->items[i];
        } else {
            text_free(&found->items[i].message);
        }
    }
    found->count = kept;
}

/* Lists the current mistake if the model is its cause, and clears it in any case. */
static void take_mistake(struct refusal_search *search) {
    size_t first = search->found.count;
    sql_mistake_set_aside(&search->mistake);
    keep_unmodelled(&search->found, first);
}

static int by_place(const void *left, const void *right) {
    struct sql_place a = ((const struct sql_mistake *)left)->place, b = ((const struct sql_mistake *)right)->place;
    if (a.line != b.line) {
        return a.line < b.line ? -1 : 1;
    }
    return (a.column > b.column) - (a.column < b.column);
}

/* Sorts the list, and makes sure that it has the run's own mistake. Several statements can share a mistake, such as
 * an unknown function in a default. */
static void finish_list(struct sql_mistakes *found, const struct sql_mistake *first) {
    bool has_first = false;
    for (size_t i = 0; i < found->count; i++) {
        has_first |= found->items[i].place.line == first->place.line;
    }
    if (!has_first) {
        struct sql_mistake copy = {.found = true, .kind = first->kind, .place = first->place};
        text_add(&copy.message, "%s", text_string(&first->message));
        vector_push(found, copy);
    }

    sort_stable(found->items, found->count, sizeof *found->items, by_place);
    size_t kept = 1;
    for (size_t i = 1; i < found->count; i++) {
        if (by_place(&found->items[i], &found->items[kept - 1]) != 0) {
            found->items[kept++] = found->items[i];
        } else {
            text_free(&found->items[i].message);
        }
    }
    found->count = kept;
}

/* ---- Dropping statements ---- */

/* Returns false if the search cannot go on: without its \if, the rest of a branch would be wrong. */
static bool drop(struct refusal_search *search, struct sql_statement *statement) {
    if (statement == NULL || statement->is_dropped || sql_command_branches(statement->command)) {
        return false;
    }
    search->has_lost_schema |= statement->command == SQL_DEFINE || statement->skips.count > 0;
    sql_statement_drop(statement);
    return true;
}

static struct sql_statement *last_up_to(const struct sql_statements *statements, struct sql_place place) {
    struct sql_statement *last = NULL;
    for (size_t i = 0; i < statements->count; i++) {
        struct sql_place start = statements->items[i]->place;
        if (start.line < place.line || (start.line == place.line && start.column <= place.column)) {
            last = statements->items[i];
        }
    }
    return last;
}

static struct sql_statement *statement_at(const struct sql_script *script, struct sql_place place) {
    for (size_t i = 0; i < script->invariants.count; i++) {
        if (script->invariants.items[i].statement->place.line == place.line) {
            return script->invariants.items[i].statement;
        }
    }
    struct sql_statement *step = last_up_to(&script->steps, place);
    return step != NULL ? step : last_up_to(&script->setup, place);
}

static bool has_dropped_ddl(const struct sql_statements *statements, enum sql_dialect dialect) {
    for (size_t i = 0; i < statements->count; i++) {
        const struct sql_statement *statement = statements->items[i];
        if (statement->is_dropped &&
            !sql_mentions_first(statement->text, dialect, "select|insert|update|delete|with")) {
            return true;
        }
    }
    return false;
}

/* The rows of a large set-up would take too long. Its remaining queries are left out. */
static void drop_rows_from(struct sql_statements *setup, const struct sql_statement *first) {
    bool has_reached_first = false;
    for (size_t i = 0; i < setup->count; i++) {
        has_reached_first |= setup->items[i] == first;
        if (has_reached_first && setup->items[i]->command == SQL_QUERY) {
            sql_statement_drop(setup->items[i]);
        }
    }
}

/* ---- A round ---- */

/* Runs one statement. Returns false if it has failed or was refused. */
static bool rehearse_statement(struct sql_session *session, const struct sql_statement *statement) {
    if (statement->command == SQL_DEFINE && !sql_session_skips(session)) {
        sql_define_reveal(session->server->schema, statement, /*stamp=*/0);
    }
    if (statement->query == NULL && !sql_command_branches(statement->command)) {
        return true;
    }

    struct step step;
    sql_session_start(session, statement, /*has_sequel=*/false);
    sql_session_next(session, NULL, &step);
    return session->result.code == NULL && !session->server->mistake->found;
}

/* Returns the first statement that fails or is refused, or NULL. A rehearsal cannot undo changes, so it ends where the
 * file does that. */
static struct sql_statement *rehearse(struct sql_server *server) {
    const struct sql_script *script = server->script;
    struct sql_session *sessions = mem_new(script->sessions.count, sizeof *sessions);
    for (size_t i = 0; i < script->sessions.count; i++) {
        sql_session_init(&sessions[i], server, SQL_NO_SESSION);
        sessions[i].is_rehearsing = true;
        sessions[i].machine.work_max = 10 * ROWS_MAX;
    }

    struct sql_statement *culprit = NULL;
    for (size_t i = 0; i < script->steps.count && culprit == NULL; i++) {
        struct sql_statement *statement = script->steps.items[i];
        struct sql_session *session = &sessions[statement->session];
        enum sql_command command = statement->command;
        bool undoes = command == SQL_ROLLBACK || command == SQL_ROLLBACK_TO || command == SQL_TRUNCATE;
        if (undoes && !sql_session_skips(session)) {
            break;
        }
        if (!rehearse_statement(session, statement)) {
            culprit = statement;
        }
        if (sql_machine_is_cut_off(&session->machine)) {
            sql_mistake_clear(server->mistake);
        }
    }

    for (size_t i = 0; i < script->sessions.count; i++) {
        sql_session_free(&sessions[i]);
    }
    mem_free(sessions);
    return culprit;
}

/* Runs the set-up, compiles the steps and rehearses them. Returns whether another round may find more. */
static bool run_round(struct refusal_search *search, struct sql_server *server, struct store *store) {
    sql_server_load(server, store);
    if (search->mistake.found) {
        if (search->mistake.kind == SQL_MISTAKE_UNMODELLED || server->latest == NULL || server->latest->query == NULL) {
            return drop(search, server->latest);
        }
        drop_rows_from(&search->script.setup, server->latest);
        return server->latest->is_dropped || drop(search, server->latest);
    }

    size_t first = search->found.count;
    sql_server_check(server);
    if (search->has_lost_schema) {
        keep_unmodelled(&search->found, first);
    }
    if (search->mistake.found || !search->script.values.may_be_uncomputed) {
        return false;
    }
    return drop(search, rehearse(server));
}

static bool try_round(struct refusal_search *search) {
    struct sql_schema schema;
    bool goes_on;
    if (sql_define(&schema, &search->script, &search->mistake)) {
        struct store store;
        store_init(&store, /*record_tail=*/0, /*harness=*/NULL);
        struct sql_server server =
            sql_host_server(&search->script, &schema, &search->mistake, search->algorithm, search->options);
        server.rows_max = ROWS_MAX;
        goes_on = run_round(search, &server, &store);
        sql_server_free(&server);
        store_free(&store);
    } else {
        goes_on = drop(search, statement_at(&search->script, search->mistake.place));
    }

    take_mistake(search);
    sql_define_free(&schema);
    return goes_on;
}

static struct sql_mistakes find_mistakes(const struct sql_refused_file *file) {
    struct refusal_search search = {.algorithm = file->algorithm,
                                    .options = options_new(file->algorithm->options, file->options)};
    search.mistake.aside = &search.found;
    enum sql_dialect dialect = product_dialect(file->algorithm, file->options);
    file->read(file->input, dialect, &search.script, &search.mistake);
    take_mistake(&search);

    const struct sql_script *script = &search.script;
    search.has_lost_schema = has_dropped_ddl(&script->setup, dialect) || has_dropped_ddl(&script->steps, dialect);
    bool goes_on = script->steps.count > 0 && !script->is_spec;
    for (int round = 0; round < ROUNDS_MAX && goes_on; round++) {
        goes_on = try_round(&search);
    }
    sql_script_free(&search.script);
    mem_free(search.options);
    return search.found;
}

void sql_refusals_add(const struct sql_refused_file *file, const struct sql_mistake *first, struct text *lines,
                      struct text *last) {
    struct sql_mistakes found = {0};
    if (first->place.line > 0 && first->kind != SQL_MISTAKE_FAILED) {
        found = find_mistakes(file);
    }
    finish_list(&found, first);

    for (size_t i = 0; found.count > 1 && i < found.count && i < SQL_REFUSALS_SHOWN; i++) {
        SCOPED_TEXT(line);
        file->add(file->input, &found.items[i], &line);
        encoding_add_plain(text_string(&line), lines);
        text_add(lines, "\n");
    }
    if (found.count == 1) {
        file->add(file->input, first, last);
    } else if (found.count <= SQL_REFUSALS_SHOWN) {
        text_add(last, "ccsim refuses these %zu statements", found.count);
    } else {
        text_add(last, "ccsim refuses these %zu statements, and at least %zu more", SQL_REFUSALS_SHOWN,
                 found.count - SQL_REFUSALS_SHOWN);
    }

    for (size_t i = 0; i < found.count; i++) {
        text_free(&found.items[i].message);
    }
    vector_free(&found);
}
