/* fuzz_sql.c - libFuzzer: a text is refused with a message, or it plays to the end as an SQL file. A play loses no
 * wake-up, its indexes agree with their tables, and it can be shown in every form. The reader for a real server
 * refuses the text too, or finds variables only inside its statements. The fence reads these statements, and no value of
 * a variable becomes SQL. */
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/cc/cc.h"
#include "sim/servers/guard/server_doubt.h"
#include "sim/servers/guard/server_dump.h"
#include "sim/servers/guard/server_fence.h"
#include "sim/servers/script/server_client.h"
#include "sim/sql/read/sql_token.h"
#include "sim/sql/show/sql_show.h"

enum { SCREEN_WIDTH = 100 };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void show(const struct sql_play *play) {
    struct sql_show_view view = {.play = play, .as_story = play->events.count % 2 == 0, .width = SCREEN_WIDTH};
    struct sql_mistake mistake = {0};
    struct text out = {0};
    sql_show_start(&view, &out);
    for (size_t i = 0; i < play->events.count; i++) {
        sql_show_event(&view, i, &out);
    }
    sql_show_end(&view, &out);
    sql_show_dot(play, &out);
    json_decref(sql_show_json(play));
    CHECK(play->script->is_spec || sql_show_export(play, &out, &mistake) != mistake.found);
    text_free(&mistake.message);
    text_free(&out);
}

static void play_under(const char *bytes, size_t size, const struct cc_ops *algorithm) {
    struct sql_script script;
    struct sql_mistake mistake = {0};
    bool is_good = sql_script_read(&script, bytes, size, product_dialect(algorithm, NULL), &mistake);
    if (is_good && script.steps.count > 0) {
        struct sql_play play;
        struct sql_play_request request = {.script = &script, .algorithm = algorithm, .records_locks = true};
        is_good = sql_play_run(&play, &request, &mistake);
        if (is_good) {
            CHECK(play.audit.length == 0 && play.lost_wake.length == 0);
            show(&play);
        }
        sql_play_free(&play);
    }
    CHECK(is_good != mistake.found);
    CHECK(is_good || (mistake.message.length > 0 && mistake.place.line <= size + 1));
    sql_script_free(&script);
    text_free(&mistake.message);
}

static bool has_line(const struct sql_pgbench *pgbench, uint32_t line) {
    (void)pgbench;
    return line > 10;
}

static bool defines(const struct sql_pgbench *pgbench, const char *name) {
    (void)pgbench;
    return strcmp(name, "scale") == 0;
}

/* Counts the tokens that a server gets if each variable has this text. */
static size_t tokens_with(struct sql_script *script, const struct sql_statement *statement, const char *value) {
    struct sql_mistake mistake = {0};
    struct sql_schema schema = {.values = &script->values};
    struct sql_server server = {.script = script, .schema = &schema, .mistake = &mistake};
    struct sql_session session = {.server = &server, .variables = mem_new(script->variables.count, sizeof(int64_t))};
    for (size_t i = 0; i < script->variables.count; i++) {
        session.variables[i] = sql_text(&script->values, value, strlen(value));
    }
    const struct server_driver driver = {0};
    struct text sql = {0};
    size_t count = 0;
    if (server_client_start(&session, statement, &(struct server_link){.driver = &driver}, &sql) == SERVER_SENDS) {
        struct sql_lexer lexer = {
            .at = sql.bytes, .end = sql.bytes + sql.length, .place = {0}, .dialect = script->values.dialect};
        while (sql_token_next(&lexer).kind != SQL_TOKEN_END) {
            count++;
        }
    }
    text_free(&sql);
    text_free(&mistake.message);
    mem_free(session.variables);
    return count;
}

static void check_splices(struct sql_script *script, const struct sql_statements *statements) {
    for (size_t i = 0; i < statements->count; i++) {
        const struct sql_statement *statement = statements->items[i];
        size_t done = 0;
        for (size_t k = 0; k < statement->splices.count; k++) {
            const struct sql_splice *splice = &statement->splices.items[k];
            CHECK(splice->at >= done && splice->variable < script->variables.count);
            done = splice->at + splice->length;
            CHECK(done <= strlen(statement->text) && strchr(":@", statement->text[splice->at]) != NULL);
        }
        /* The plain lexer differs from a server in PostgreSQL's # and [, in MySQL's executable comments, and in E'..'
         * on SQLite. */
        bool differs = strpbrk(statement->text, "#[!") != NULL ||
                       (script->values.dialect == SQL_SQLITE && strcasestr(statement->text, "e'") != NULL);
        CHECK(done == 0 || differs ||
              tokens_with(script, statement, "a\\b") ==
                  tokens_with(script, statement, "' a \\' b \" c ` d $$ e */ f\n\\"));
    }
}

static void guard(const struct server_target *target, struct sql_script *script, struct sql_mistake *mistake) {
    server_dump_adapt(target, script, mistake);
    server_fence_check(target, script, mistake);

    struct server_catalog catalog = {.has_neighbours = target->is_schema};
    struct sql_statements sent = server_fence_sent(target, script);
    for (size_t i = 0; i < sent.count; i++) {
        const struct sql_statement *statement = sent.items[i];
        struct server_words words =
            server_words_split(&script->arena, statement->text, statement->place, script->values.dialect);
        server_doubt_find(target, &catalog, &words);
    }
    server_catalog_free(&catalog);
}

static void read_verbatim(const char *bytes, size_t size, const struct server_driver *driver) {
    const struct sql_pgbench pgbench = {.has_line = has_line, .defines = defines};
    struct sql_script script;
    struct sql_mistake mistake = {0};
    if (sql_script_read_verbatim(&script, bytes, size, driver->dialect, size % 2 == 0 ? &pgbench : NULL, &mistake)) {
        check_splices(&script, &script.setup);
        check_splices(&script, &script.steps);
        struct server_target target = {.driver = driver, .is_schema = size % 3 == 0};
        char other[] = "public";
        vector_push(&target.others, other);
        guard(&target, &script, &mistake);
        vector_free(&target.others);
    }
    CHECK(!mistake.found || (mistake.message.length > 0 && mistake.place.line <= size + 1));
    sql_script_free(&script);
    text_free(&mistake.message);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    const char *bytes = (const char *)data;
    sql_script_is_sql("fuzz", bytes, size);
    play_under(bytes, size, cc_find(sql_is_innodb(sql_script_dialect(bytes, size)) ? "mysql" : "postgres"));
    play_under(bytes, size, cc_registry[size % cc_registry_count]);
    read_verbatim(bytes, size, &server_postgres);
    read_verbatim(bytes, size, &server_mysql);
    read_verbatim(bytes, size, &server_sqlite);
    return 0;
}
