#include "sim/servers/script/live_script.h"

#include <stdio.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/cc/cc.h"
#include "sim/core/store/key_order.h"
#include "sim/servers/guard/live_dump.h"
#include "sim/servers/guard/live_fence.h"
#include "sim/servers/script/live_options.h"
#include "sim/servers/target/live_scratch.h"
#include "sim/servers/target/live_statistics.h"
#include "sim/sql/read/sql_token.h"
#include "sim/sql/session/sql_stage.h"

void live_script_take_error(struct live_script *live, const struct live_link *link, struct sql_place place) {
    const char *code = link->answer.code;
    if (code[0] != '\0' && !live->mistake.found) {
        live->is_lost = live_link_blames_system(link);
        sql_refuse(&live->mistake, place, "%s: %s %s",
                   link->answer.is_lost ? "the connection is lost" : "the server says", code,
                   text_string(&link->answer.message));

        bool misses_type_or_function = strcmp(code, "42704") == 0 || strcmp(code, "42883") == 0;
        if (misses_type_or_function && live->target->is_schema) {
            text_add(&live->mistake.message, ". A scratch schema does not see the extensions of its database. To use "
                                             "one of them, get the right CREATEDB");
        }
    }
}

static void run_own(struct live_script *live, struct live_link *link, const char *sql) {
    if (!live->mistake.found && !live_run(link, sql)) {
        live_script_take_error(live, link, (struct sql_place){0});
    }
}

static struct live_link *connect_bare(struct live_script *live) {
    struct live_link *link = live->mistake.found ? NULL : live_connect(live->target, true, &live->mistake.message);
    live->is_lost |= link == NULL && !live->mistake.found;
    live->mistake.found |= link == NULL;
    return link;
}

static void greet(struct live_script *live, struct live_link *link) {
    for (size_t i = 0; i < live->greeting.count; i++) {
        run_own(live, link, live->greeting.items[i]);
    }
}

/* ---- The set-up ---- */

static void send_alone(struct live_script *live, struct sql_session *session, const struct sql_statement *statement,
                       const char *sql) {
    live->link->copy_data = statement->setting;
    live_run(live->link, sql);
    live->link->copy_data = NULL;
    live_client_store(session, statement, &live->link->answer);
    live_script_take_error(live, live->link, statement->place);
}

/* With existing tables, only the settings run, and the queries that set variables. */
static void set_up(struct live_script *live, struct sql_session *session, const struct sql_statement *statement) {
    struct text sql = {0};
    enum live_kind kind = live_fence_kind(statement, live->script.values.dialect);
    if ((kind == LIVE_BLANK && !sql_command_is_client(statement->command)) ||
        live_client_start(session, statement, live->link, &sql) != LIVE_SENDS) {
        text_free(&sql);
        return;
    }
    if (kind == LIVE_SETTING || !live->target->order.existing_tables) {
        send_alone(live, session, statement, text_string(&sql));
    } else if (statement->gset != NULL) {
        run_own(live, live->link, "START TRANSACTION READ ONLY");
        if (!live->mistake.found) {
            send_alone(live, session, statement, text_string(&sql));
        }
        run_own(live, live->link, "ROLLBACK");
    }
    if (kind == LIVE_SETTING) {
        vector_push(&live->greeting, mem_string(text_string(&sql)));
    }
    text_free(&sql);
}

/* The name of a MySQL variable may consist of several tokens, as in @`a b` and @a.b. */
static size_t variable_length(const struct sql_token *first, struct sql_lexer behind) {
    const char *end = first->start + first->length;
    for (struct sql_token next; (next = sql_token_next(&behind)).start == end; end += next.length) {
        if (end == first->start + 1 && (next.kind == SQL_TOKEN_NAME || next.kind == SQL_TOKEN_STRING)) {
            return 1 + next.length;
        }
        if (next.kind != SQL_TOKEN_WORD && next.kind != SQL_TOKEN_NUMBER && !sql_token_is(&next, ".")) {
            break;
        }
    }
    return (size_t)(end - first->start);
}

/* Lets the clients inherit the values of MySQL's variables in this statement. Repeating the set-up's SET would not
 * do: it may call LAST_INSERT_ID, and SELECT INTO sets variables too. */
static void inherit_variables(struct live_script *live, const struct sql_statement *statement) {
    struct sql_lexer lexer = {statement->text, strchr(statement->text, '\0'), statement->place, SQL_MYSQL};
    const struct live_answer *answer = &live->link->answer;
    for (struct sql_token token; (token = sql_token_next(&lexer)).kind != SQL_TOKEN_END;) {
        if (token.start[0] != '@' || token.start[1] == '@') {
            continue;
        }
        const char *name = sql_arena_string(&live->script.arena, token.start, variable_length(&token, lexer));
        if (live_ask(live->link, "SELECT @, hex(@), charset(@)", name) && live_cell(answer, 1, 0) != NULL) {
            struct text sql = {0};
            if (answer->cells.items[answer->columns].is_number) {
                text_add(&sql, "SET %s = %s", name, live_cell(answer, 1, 0));
            } else {
                text_add(&sql, "SET %s = _%s X'%s'", name, live_cell(answer, 1, 2), live_cell(answer, 1, 1));
            }
            vector_push(&live->greeting, sql.bytes);
        }
    }
}

static void run_setup(struct live_script *live) {
    struct sql_script *script = &live->script;
    struct sql_session session;
    sql_session_init(&session, &live->server, 0);
    for (size_t i = 0; i < script->setup.count && !live->mistake.found; i++) {
        set_up(live, &session, script->setup.items[i]);
    }
    memcpy(live->server.variables, session.variables, script->variables.count * sizeof(int64_t));
    sql_session_free(&session);
    if (live->link->answer.in_block) {
        run_own(live, live->link, "COMMIT");
    }
    if (sql_is_innodb(script->values.dialect) && !live->mistake.found) {
        for (size_t i = 0; i < script->steps.count; i++) {
            inherit_variables(live, script->steps.items[i]);
        }
        for (size_t i = 0; i < script->invariants.count; i++) {
            inherit_variables(live, script->invariants.items[i].statement);
        }
        vector_push(&live->greeting, mem_string("SET autocommit = 1, foreign_key_checks = 1"));
    }
}

/* The set-up may leave locks and settings in its connection, so the audit gets a new one. */
static void prepare_audit(struct live_script *live) {
    live_disconnect(live->link);
    if ((live->link = connect_bare(live)) == NULL) {
        return;
    }
    if (!live->skips_statistics && !live->target->order.existing_tables &&
        !live_statistics_update(live->target, live->link)) {
        live_script_take_error(live, live->link, (struct sql_place){0});
    }
    greet(live, live->link);
    if (live->target->driver == &live_postgres) {
        run_own(live, live->link, "SET statement_timeout = 0; SET lock_timeout = 0");
    }
}

bool live_script_admit(struct live_script *live, struct live_target *target, const struct live_file *files,
                       size_t file_count) {
    struct live_consent consent = {target, &live->script, files, file_count, &live->mistake, false};
    bool is_admitted = !live->mistake.found && live_consent_obtain(&consent);
    live->is_lost = consent.is_lost;
    return is_admitted;
}

static bool passes_fence(struct live_script *live) {
    CHECK(live->target->is_admitted);
    live_dump_adapt(live->target, &live->script, &live->mistake);
    live_fence_check(live->target, &live->script, &live->mistake);
    return !live->mistake.found;
}

static void create_model(struct live_script *live) {
    struct sql_script *script = &live->script;
    live->schema = (struct sql_schema){.values = &script->values};
    live->server = (struct sql_server){.script = script,
                                       .schema = &live->schema,
                                       .mistake = &live->mistake,
                                       .settings = sql_settings_default(script->values.dialect),
                                       .programs = key_order_new(sizeof(void *)),
                                       .variables = mem_new(script->variables.count + 1, sizeof(int64_t))};
    for (size_t i = 0; i < script->variables.count; i++) {
        live->server.variables[i] = SQL_UNSET;
    }
}

static void unload(struct live_script *live) {
    for (size_t i = 0; i < live->greeting.count; i++) {
        mem_free(live->greeting.items[i]);
    }
    vector_free(&live->greeting);
    live_disconnect(live->link);
    if (live->server.script != NULL) {
        sql_server_free(&live->server);
    }
    sql_arena_free(&live->schema.arena);
}

bool live_script_load(struct live_script *live, const struct cc_ops *algorithm, const void *options) {
    enum sql_dialect written = live->script.values.dialect, served = live->target->driver->dialect;
    unload(live);
    create_model(live);
    if (live->script.is_spec) {
        sql_refuse(&live->mistake, (struct sql_place){0}, "--on does not take a spec of the isolation tester");
    }
    if (written != served && !(sql_is_innodb(written) && sql_is_innodb(served))) {
        sql_refuse(&live->mistake, (struct sql_place){0}, "%s is no model of %s. Choose the algorithm %s",
                   algorithm->name, text_string(&live->target->version), live_algorithm(live->target));
    }
    if (passes_fence(live) && !live_scratch_reset(live->target, &live->mistake.message)) {
        live->mistake.found = live->is_lost = true;
    }
    if ((live->link = connect_bare(live)) == NULL) {
        return false;
    }
    live_options_apply(live, algorithm, options);
    live->is_lost = live->link->answer.is_lost;
    run_setup(live);
    prepare_audit(live);
    return !live->mistake.found;
}

/* ---- After the set-up ---- */

bool live_script_goes_on(const struct live_script *live) {
    return !live->mistake.found && !live_interrupted() && (live->until_ns == 0 || live_now_ns() < live->until_ns);
}

struct live_link *live_script_connect(struct live_script *live) {
    struct live_link *link = connect_bare(live);
    if (link != NULL) {
        link->begins_immediate = live->begins_immediate;
        greet(live, link);
    }
    if (live->mistake.found) {
        live_disconnect(link);
        return NULL;
    }
    return link;
}

bool live_script_holds(struct live_script *live, const struct sql_invariant *invariant) {
    struct sql_session session;
    struct text sql = {0};
    sql_session_init(&session, &live->server, 0);
    bool holds = live_client_start(&session, invariant->statement, live->link, &sql) == LIVE_SENDS;
    if (holds) {
        send_alone(live, &session, invariant->statement, text_string(&sql));
    }
    sql_session_free(&session);
    text_free(&sql);
    const struct live_answer *answer = &live->link->answer;
    holds &= answer->code[0] == '\0' && live_rows(answer) > 0;
    for (size_t i = answer->columns; i < answer->cells.count; i++) {
        const char *cell = live_cell(answer, 0, i);
        holds &= cell != NULL && strcmp(cell, "f") != 0 && cell[strspn(cell, "-0.")] != '\0';
    }
    return holds;
}

void live_script_free(struct live_script *live) {
    unload(live);
    sql_script_free(&live->script);
    text_free(&live->mistake.message);
}
