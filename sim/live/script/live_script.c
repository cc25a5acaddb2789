#include "sim/live/script/live_script.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>

#include "sim/cc/cc.h"
#include "sim/play/sql/sql_level.h"
#include "sim/play/sql_load/sql_bundle.h"
#include "sim/sql/read/sql_token.h"
#include "sim/sql/session/sql_stage.h"
#include "sim/store/key_order.h"

static struct sql_lexer lexer_of(const struct sql_script *script, const struct sql_statement *statement) {
    const char *text = statement->text;
    return (struct sql_lexer){text, text + strlen(text), statement->place, script->values.dialect};
}

static bool is_any(const struct sql_token *token, const char *const *words) {
    while (*words != NULL && !sql_token_is(token, *words)) {
        words++;
    }
    return *words != NULL;
}

/* ---- The fence. It catches accidents, such as the head of a dump. Only the user's rights stop dynamic SQL. ---- */

static void fence(struct live_script *live, const struct sql_statement *statement) {
    static const char *const verbs[] = {"use", "attach", "grant", "revoke", "reassign", "shutdown", "kill", NULL};
    static const char *const changes[] = {"create", "alter", "drop", "set", NULL};
    static const char *const shared[] = {"database", "system", "role",    "user", "tablespace",
                                         "global",   "owned",  "persist", NULL};
    const struct live_target *target = live->target;
    struct sql_lexer lexer = lexer_of(&live->script, statement), ahead = lexer;
    struct sql_token first = sql_token_next(&ahead), second = sql_token_next(&ahead);
    bool has_schemas = target->driver == &live_postgres && !target->is_schema;
    if (strncmp(first.start, "/*!", 3) == 0 ? strcasestr(first.start, " database ") != NULL
        : is_any(&first, changes) ? is_any(&second, shared) || (!has_schemas && sql_token_is(&second, "schema"))
                                  : is_any(&first, verbs)) {
        sql_refuse(&live->mistake, statement->place, "this statement reaches beyond the scratch database. Remove it");
    }
    if (target->is_schema && strcasestr(statement->text, "search_path") != NULL) {
        sql_refuse(&live->mistake, statement->place,
                   "without the right CREATEDB, ccsim works in a scratch schema. "
                   "A change of search_path would leave it");
    }
    for (struct sql_token token, before = {0}; (token = sql_token_next(&lexer)).kind != SQL_TOKEN_END; before = token) {
        bool qualifies = sql_token_is(&token, ".") && (before.kind == SQL_TOKEN_WORD || before.kind == SQL_TOKEN_NAME);
        const char *name = qualifies ? sql_token_text(&live->script.arena, &before, lexer.dialect) : "";
        for (size_t i = 0; qualifies && i < target->others.count; i++) {
            if (strcasecmp(name, target->others.items[i]) == 0) {
                sql_refuse(&live->mistake, before.place, "`%s.' leads out of the scratch. Remove it", name);
            }
        }
    }
}

/* ---- Statements ---- */

static void run_alone(struct live_script *live, struct sql_session *session, const struct sql_statement *statement) {
    struct text sql = {0};
    if (live_client_start(session, statement, &sql) == LIVE_SENDS) {
        live->link->copy_data = statement->setting;
        live_run(live->link, text_string(&sql));
        live_client_store(session, statement, &live->link->answer);
        if (live->link->answer.code[0] != '\0') {
            sql_refuse(&live->mistake, statement->place, "the server says: %s %s", live->link->answer.code,
                       text_string(&live->link->answer.message));
        }
        if (strncasecmp(statement->text, "set ", 4) == 0 || strncasecmp(statement->text, "pragma ", 7) == 0) {
            vector_push(&live->greeting, mem_string(text_string(&sql))); /* as in the model, sessions inherit it */
        }
    }
    text_free(&sql);
}

/* The algorithm's level and its delay before a search for deadlocks become settings of the connections. */
static void greet(struct live_script *live, const struct cc_ops *algorithm, const void *options) {
    struct text sql = {0};
    sql_level_offer(cc_variant(algorithm, options), options, &live->server);
    enum level level = live->server.level;
    if (live->target->driver != &live_sqlite) {
        text_add(&sql, "SET SESSION %sTRANSACTION ISOLATION LEVEL %s",
                 live->target->driver == &live_postgres ? "CHARACTERISTICS AS " : "",
                 level == LEVEL_RU    ? "READ UNCOMMITTED"
                 : level == LEVEL_RC  ? "READ COMMITTED"
                 : level == LEVEL_SER ? "SERIALIZABLE"
                                      : "REPEATABLE READ");
        vector_push(&live->greeting, mem_string(text_string(&sql)));
    }
    const struct option *detect =
        live->target->driver == &live_postgres ? option_find(algorithm->options, "detect") : NULL;
    const struct option_call *call = detect != NULL ? (const void *)((const char *)options + detect->offset) : NULL;
    if (call != NULL && call->integer[0] != 1000000000) {
        text_clear(&sql);
        text_add(&sql, "SET deadlock_timeout = %" PRId64, call->integer[0] > 1000000 ? call->integer[0] / 1000000 : 1);
        vector_push(&live->greeting, mem_string(text_string(&sql)));
    }
    text_free(&sql);
}

bool live_script_load(struct live_script *live, const struct cc_ops *algorithm, const void *options) {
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
    if (script->values.dialect != live->target->driver->dialect || script->is_spec) {
        sql_refuse(&live->mistake, (struct sql_place){0}, "%s is no model of %s, or the file is a spec",
                   algorithm->name, text_string(&live->target->version));
    }
    for (size_t i = 0; i < script->setup.count + script->steps.count; i++) {
        fence(live, i < script->setup.count ? script->setup.items[i] : script->steps.items[i - script->setup.count]);
    }
    for (size_t i = 0; i < script->invariants.count; i++) {
        fence(live, script->invariants.items[i].statement);
    }
    if (live->mistake.found || (live->link = live_reset(live->target, &live->mistake.message)) == NULL) {
        return !(live->mistake.found = true);
    }
    greet(live, algorithm, options);
    struct sql_session session;
    sql_session_init(&session, &live->server, 0);
    for (size_t i = 0; i < script->setup.count && !live->mistake.found; i++) {
        run_alone(live, &session, script->setup.items[i]);
    }
    memcpy(live->server.variables, session.variables, script->variables.count * sizeof(int64_t));
    sql_session_free(&session);
    if (live->target->driver == &live_postgres && !live->target->is_schema) {
        live_run(live->link, "RESET search_path"); /* pg_dump empties it */
    }
    return !live->mistake.found;
}

struct live_link *live_script_connect(struct live_script *live) {
    struct live_link *link = live->mistake.found ? NULL : live_connect(live->target, true, &live->mistake.message);
    live->mistake.found |= link == NULL;
    for (size_t i = 0; i < live->greeting.count && !live->mistake.found; i++) {
        if (!live_run(link, live->greeting.items[i])) {
            sql_refuse(&live->mistake, (struct sql_place){0}, "%s: %s", live->greeting.items[i],
                       text_string(&link->answer.message));
        }
    }
    return link;
}

bool live_script_holds(struct live_script *live, const struct sql_invariant *invariant) {
    struct sql_session session;
    sql_session_init(&session, &live->server, 0);
    run_alone(live, &session, invariant->statement);
    sql_session_free(&session);
    const struct live_answer *answer = &live->link->answer;
    bool holds = live_rows(answer) > 0;
    for (size_t i = answer->columns; i < answer->cells.count; i++) {
        const char *cell = live_cell(answer, 0, i);
        holds &= cell != NULL && strcmp(cell, "f") != 0 && strcmp(cell, "0") != 0;
    }
    return holds;
}

void live_script_free(struct live_script *live) {
    for (size_t i = 0; i < live->greeting.count; i++) {
        mem_free(live->greeting.items[i]);
    }
    vector_free(&live->greeting);
    live_disconnect(live->link);
    sql_server_free(&live->server);
    sql_arena_free(&live->schema.arena);
    sql_script_free(&live->script);
    text_free(&live->mistake.message);
}
