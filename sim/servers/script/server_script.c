#include "sim/servers/script/server_script.h"

#include <stdio.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/cc/cc.h"
#include "sim/servers/guard/server_dump.h"
#include "sim/servers/guard/server_fence.h"
#include "sim/servers/script/server_inherit.h"
#include "sim/servers/script/server_memo.h"
#include "sim/servers/script/server_options.h"
#include "sim/servers/target/server_scratch.h"
#include "sim/servers/target/server_settings.h"
#include "sim/servers/target/server_statistics.h"
#include "sim/servers/target/server_template.h"
#include "sim/sql/session/sql_stage.h"

void server_script_take_error(struct server_script *live, const struct server_link *link, struct sql_place place) {
    const char *code = link->answer.code;
    if (code[0] == '\0' || live->mistake.found) {
        return;
    }

    live->is_lost = server_link_blames_system(link);
    live->has_shortage = server_link_has_shortage(link);
    sql_refuse(&live->mistake, place, "%s: %s %s", link->answer.is_lost ? "the connection is lost" : "the server says",
               code, text_string(&link->answer.message));

    bool misses_type_or_function = strcmp(code, "42704") == 0 || strcmp(code, "42883") == 0;
    if (misses_type_or_function && live->target->is_schema) {
        text_add(&live->mistake.message,
                 ". A scratch schema does not see the extensions and functions of its database. To use "
                 "one of them, get the right CREATEDB");
    }
}

static void run_own(struct server_script *live, struct server_link *link, const char *sql) {
    if (!live->mistake.found && !server_run(link, sql)) {
        server_script_take_error(live, link, (struct sql_place){0});
    }
}

/* A client may think or rest in the pool for longer than the server's idle timeout, and ccsim does not reconnect. */
static struct server_link *connect_bare(struct server_script *live) {
    if (live->mistake.found) {
        return NULL;
    }

    struct server_link *link = server_connect(live->target, /* in_scratch */ true, &live->mistake.message);
    if (link == NULL) {
        live->mistake.found = true;
        live->is_lost = true;
        return NULL;
    }
    server_settings_allow_idling(link);
    return link;
}

/* The set-up's settings override the options, as in the model. */
static void make_client(struct server_script *live, struct server_link *link) {
    link->begins_immediate = live->server.begins_immediate;
    for (size_t i = 0; i < live->options.count; i++) {
        run_own(live, link, live->options.items[i]);
    }
    for (size_t i = 0; i < live->inherited.count; i++) {
        run_own(live, link, live->inherited.items[i].sql);
    }
}

/* ---- The set-up ---- */

static void send_alone(struct server_script *live, struct sql_session *session, const struct sql_statement *statement,
                       const char *sql) {
    live->link->copy_data = statement->setting;
    server_run(live->link, sql);
    live->link->copy_data = NULL;
    server_client_store(session, statement, &live->link->answer);
    server_script_take_error(live, live->link, statement->place);
}

/* With existing tables, only the settings run, and the queries that set variables. */
static void set_up(struct server_script *live, struct sql_session *session, const struct sql_statement *statement,
                   struct server_memo *memo) {
    enum server_kind kind = server_fence_kind(statement, live->script.values.dialect);
    bool is_blank = kind == SERVER_BLANK && !sql_command_is_client(statement->command);
    if (is_blank || server_fence_skips(live->target, statement)) {
        return;
    }

    SCOPED_TEXT(sql);
    if (server_client_start(session, statement, live->link, &sql) != SERVER_SENDS) {
        return;
    }

    if (memo->replays) {
        server_memo_read_answer(memo, &live->link->answer);
        server_client_store(session, statement, &live->link->answer);
    } else if (kind == SERVER_SETTING || !live->target->order.existing_tables) {
        send_alone(live, session, statement, text_string(&sql));
        server_memo_write_answer(memo, &live->link->answer);
    } else {
        run_own(live, live->link, "START TRANSACTION READ ONLY");
        if (!live->mistake.found) {
            send_alone(live, session, statement, text_string(&sql));
        }
        run_own(live, live->link, "ROLLBACK");
    }
}

static void run_setup(struct server_script *live, struct server_memo *memo) {
    struct sql_script *script = &live->script;
    struct sql_session session;
    sql_session_init(&session, &live->server, 0);
    if (live->setup_seed != 0) {
        stream_open(&session.stream, &(struct stream_key){.seed = live->setup_seed, .purpose = STREAM_PROGRAM});
    }

    for (size_t i = 0; i < script->setup.count && !live->mistake.found; i++) {
        set_up(live, &session, script->setup.items[i], memo);
    }
    memcpy(live->server.variables, session.variables, script->variables.count * sizeof(int64_t));
    sql_session_free(&session);

    if (live->link->answer.in_block) {
        run_own(live, live->link, "COMMIT");
    }
}

static void run_setup_and_inherit(struct server_script *live, struct server_memo *memo) {
    const struct server_state_reader *reader = server_state_reader_of(live->link);
    struct server_state start = {0};
    struct server_state changes = {0};
    if (!reader->read_start(live->link, &start)) {
        server_script_take_error(live, live->link, (struct sql_place){0});
    }

    run_setup(live, memo);
    if (live->mistake.found) {
        server_state_free(&start);
        return;
    }

    if (memo->replays) {
        server_memo_read_settings(memo, &changes);
    } else if (reader->read_changes(live->link, &live->script, &start, &changes)) {
        server_memo_write_settings(memo, &changes);
    } else {
        server_script_take_error(live, live->link, (struct sql_place){0});
    }
    server_inherit_choose(live, &changes);
    server_state_free(&start);
    server_state_free(&changes);
}

static void update_statistics(struct server_script *live) {
    if (live->skips_statistics || live->target->order.existing_tables) {
        return;
    }

    struct server_link *link = connect_bare(live);
    if (link == NULL) {
        return;
    }
    server_settings_lift_timeouts(link);
    if (!server_statistics_update(live->target, link)) {
        server_script_take_error(live, link, (struct sql_place){0});
    }
    server_disconnect(link);
}

/* Fills the scratch, and learns the variables and settings of the set-up. It leaves no connection open. */
static void fill_scratch(struct server_script *live, const struct cc_ops *algorithm, const void *options) {
    struct server_memo memo = {0};
    if (live->template_key != 0) {
        memo.replays = server_template_restore(live->target, live->template_key, &memo.bytes);
    }
    if (!memo.replays && !server_scratch_reset(live->target, &live->mistake.message)) {
        live->mistake.found = true;
        live->is_lost = true;
    }

    int64_t start_ns = server_now_ns();
    live->link = connect_bare(live);
    if (live->link != NULL) {
        server_options_apply(live, algorithm, options);
        live->is_lost = live->link->answer.is_lost;
        run_setup_and_inherit(live, &memo);
        server_script_disconnect(live);
    }

    if (!memo.replays) {
        update_statistics(live);
        if (live->template_key != 0 && !live->mistake.found) {
            server_template_offer(live->target, live->template_key, &memo.bytes, server_now_ns() - start_ns);
        }
    }
    text_free(&memo.bytes);
}

/* The set-up may leave locks and settings in its connection, so the invariants get a new one. It is a client's
 * connection without the timeouts. */
static void prepare_audit(struct server_script *live) {
    live->link = connect_bare(live);
    if (live->link == NULL) {
        return;
    }

    SCOPED_TEXT(defaults);
    server_settings_lift_timeouts(live->link);
    if (!server_settings_read(live->link, &defaults)) {
        server_script_take_error(live, live->link, (struct sql_place){0});
    }

    make_client(live, live->link);
    server_settings_lift_timeouts(live->link);
    server_inherit_read_back(live, live->link, &defaults);
}

bool server_script_admit(struct server_script *live, struct server_target *target, const struct server_file *files,
                         size_t file_count) {
    struct server_consent consent = {
        .target = target, .script = &live->script, .files = files, .file_count = file_count, .mistake = &live->mistake};
    bool is_admitted = !live->mistake.found && server_consent_obtain(&consent);
    live->is_lost = consent.is_lost;
    return is_admitted;
}

static bool passes_fence(struct server_script *live) {
    CHECK(live->target->is_admitted);
    server_dump_skip_database(live->target, &live->script);
    server_dump_adapt(live->target, &live->script, &live->mistake);
    server_fence_check(live->target, &live->script, &live->mistake);
    return !live->mistake.found;
}

/* A query that fails is no mistake yet, because it may need a table or a row that a session creates. */
static void find_false_invariants(struct server_script *live) {
    struct sql_script *script = &live->script;
    live->starts_false = sql_arena_new(&script->arena, script->invariants.count + 1, sizeof *live->starts_false);
    for (size_t i = 0; i < script->invariants.count && !live->mistake.found; i++) {
        bool holds = server_script_holds(live, &script->invariants.items[i]);
        if (!live->mistake.found) {
            live->starts_false[i] = !holds;
        } else if (!live->is_lost) {
            live->mistake.found = false;
            text_clear(&live->mistake.message);
        }
    }
}

static void create_model(struct server_script *live) {
    struct sql_script *script = &live->script;
    live->schema = (struct sql_schema){.values = &script->values};
    live->server = sql_server_without_tables(script, &live->schema, &live->mistake);
}

static void unload(struct server_script *live) {
    for (size_t i = 0; i < live->options.count; i++) {
        mem_free(live->options.items[i]);
    }
    vector_free(&live->options);
    server_state_free(&live->inherited);
    text_free(&live->settings);
    text_free(&live->notes);
    server_script_disconnect(live);
    if (live->server.script != NULL) {
        sql_server_free(&live->server);
    }
    sql_arena_free(&live->schema.arena);
}

bool server_script_load(struct server_script *live, const struct cc_ops *algorithm, const void *options) {
    unload(live);
    create_model(live);
    if (live->script.is_spec) {
        sql_refuse(&live->mistake, (struct sql_place){0}, "--on does not take a spec of the isolation tester");
    }

    enum sql_dialect written = live->script.values.dialect;
    enum sql_dialect served = live->target->driver->dialect;
    bool are_both_innodb = sql_is_innodb(written) && sql_is_innodb(served);
    if (written != served && !are_both_innodb) {
        sql_refuse(&live->mistake, (struct sql_place){0}, "%s is no model of %s. Choose the algorithm %s",
                   algorithm->name, text_string(&live->target->version), server_algorithm(live->target));
    }
    if (!passes_fence(live)) {
        return false;
    }

    fill_scratch(live, algorithm, options);
    prepare_audit(live);
    find_false_invariants(live);
    return !live->mistake.found;
}

/* ---- After the set-up ---- */

bool server_script_goes_on(const struct server_script *live) {
    if (live->mistake.found || server_interrupted()) {
        return false;
    }
    return live->until_ns == 0 || server_now_ns() < live->until_ns;
}

struct server_link *server_script_connect(struct server_script *live) {
    struct server_link *link = connect_bare(live);
    if (link != NULL) {
        make_client(live, link);
    }
    if (live->mistake.found) {
        server_disconnect(link);
        return NULL;
    }
    return link;
}

struct server_link *server_script_connect_own(struct server_script *live) {
    struct server_link *link = server_script_connect(live);
    if (link != NULL) {
        server_settings_lift_timeouts(link);
    }
    return link;
}

void server_script_disconnect(struct server_script *live) {
    server_disconnect(live->link);
    live->link = NULL;
}

void server_script_print_notes(const struct server_script *live) {
    for (const char *line = text_string(&live->notes); *line != '\0'; line = strchr(line, '\n') + 1) {
        fprintf(stderr, "ccsim: note: %.*s\n", (int)strcspn(line, "\n"), line);
    }
}

static bool is_true(const char *cell) {
    if (cell == NULL) {
        return false;
    }
    bool is_zero = strspn(cell, "-0.") == strlen(cell);
    return !is_zero && strcmp(cell, "f") != 0;
}

/* An error and an answer without rows count as false. */
static bool is_all_true(const struct server_answer *answer) {
    if (answer->code[0] != '\0' || server_rows(answer) == 0) {
        return false;
    }

    for (size_t row = 1; row <= server_rows(answer); row++) {
        for (size_t column = 0; column < answer->columns; column++) {
            if (!is_true(server_cell(answer, row, column))) {
                return false;
            }
        }
    }
    return true;
}

bool server_script_holds(struct server_script *live, const struct sql_invariant *invariant) {
    struct sql_session session;
    SCOPED_TEXT(sql);
    sql_session_init(&session, &live->server, 0);
    bool is_sent = server_client_start(&session, invariant->statement, live->link, &sql) == SERVER_SENDS;
    if (is_sent) {
        send_alone(live, &session, invariant->statement, text_string(&sql));
    }
    sql_session_free(&session);
    return is_sent && is_all_true(&live->link->answer);
}

void server_script_free(struct server_script *live) {
    unload(live);
    sql_script_free(&live->script);
    text_free(&live->mistake.message);
}
