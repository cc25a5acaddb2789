/* sql_export.c - writes a play as a spec for PostgreSQL's isolation tester (sql_show.h).
 *
 * The tester sends no step to a waiting session, so the permutation has the steps in the order in which they began. */
#include <inttypes.h>
#include <string.h>
#include <strings.h>

#include "sim/core/store/level.h"
#include "sim/sql/show/sql_words.h"

/* On its small tables, the server would otherwise choose other plans than ccsim. */
static const char plan_settings[] =
    "SET enable_seqscan = off; SET enable_bitmapscan = off; SET enable_hashjoin = off; SET enable_mergejoin = off;";

struct export {
    const struct sql_play *play;
    struct text *out;
    struct sql_mistake *mistake;
};

static void add_sql(const struct export *export, const struct sql_statement *statement) {
    bool reads_row_count = export->play->script->row_count != SIZE_MAX && statement->contains.row_count;
    if (strchr(statement->text, '}') != NULL) {
        sql_refuse(export->mistake, statement->place,
                   "a spec cannot contain the character }. Write another value, such as NULL");
    } else if (sql_command_is_client(statement->command) || statement->stores.count > 0 || reads_row_count) {
        sql_refuse(export->mistake, statement->place,
                   "a spec has no variables, and no commands such as \\if or \\gset");
    } else if (statement->is_copy) {
        sql_refuse(export->mistake, statement->place, "a spec cannot contain COPY. Use INSERT");
    }
    text_add(export->out, "%s;", statement->text);
}

/* Adds a name in double quotes, with the number of a step unless it is 0. */
static void add_name(const char *name, uint32_t step, struct text *out) {
    text_add(out, "\"");
    for (const char *at = name; *at != '\0'; at++) {
        if (*at == '"') { /* a quote inside the name is doubled */
            text_add(out, "\"");
        }
        text_add(out, "%c", *at);
    }
    if (step > 0) {
        text_add(out, "_%" PRIu32, step);
    }
    text_add(out, "\"");
}

static void add_session_name(const struct export *export, int session, uint32_t step) {
    SCOPED_TEXT(plain);
    encoding_add_plain(sql_words_session(export->play, session), &plain);
    add_name(text_string(&plain), step, export->out);
}

static void add_step_name(const struct export *export, uint32_t number) {
    add_session_name(export, sql_words_statement(export->play, number)->statement->session, number + 1);
}

/* The schema keeps no quotes, so the text of the statements shows whether the name needs them. */
static void add_table_name(const struct export *export, const char *name) {
    SCOPED_TEXT(quoted);
    add_name(name, 0, &quoted);
    bool needs_quotes = strstr(text_string(export->out), text_string(&quoted)) != NULL;
    for (size_t i = 0; i < export->play->script->steps.count; i++) {
        const struct sql_statement *step = export->play->script->steps.items[i];
        needs_quotes |= step->command == SQL_DEFINE && strstr(step->text, text_string(&quoted)) != NULL;
    }
    text_add(export->out, "%s", needs_quotes ? text_string(&quoted) : name);
}

static void add_setup(const struct export *export) {
    const struct sql_play *play = export->play;
    text_add(export->out, "setup\n{\n");
    for (size_t i = 0; i < play->script->setup.count; i++) {
        const struct sql_statement *statement = play->script->setup.items[i];
        if (statement->command != SQL_NOTHING || strncasecmp(statement->text, "CREATE", strlen("CREATE")) == 0) {
            text_add(export->out, "  ");
            add_sql(export, statement);
            text_add(export->out, "\n");
        }
    }
    text_add(export->out, "}\n");
}

static void add_teardown(const struct export *export) {
    const struct sql_play *play = export->play;
    size_t count = play->schema->relations.count;
    if (count == 0) {
        return;
    }

    text_add(export->out, "\nteardown { DROP TABLE IF EXISTS ");
    for (size_t i = 0; i < count; i++) {
        const struct sql_relation *relation = play->schema->relations.items[i];
        text_add(export->out, "%s", text_separator(i, count, ", "));
        if (relation->schema != NULL) {
            add_table_name(export, relation->schema);
            text_add(export->out, ".");
        }
        add_table_name(export, relation->name);
    }
    text_add(export->out, " CASCADE; }\n");
}

static void add_session(const struct export *export, int session, bool has_deadlock) {
    const struct sql_play *play = export->play;
    struct text *out = export->out;
    text_add(out, "\nsession ");
    /* The step 0 gives the name of the session itself. */
    add_session_name(export, session, /*step=*/0);
    text_add(out, "\nsetup\n{\n  SET default_transaction_isolation = '%s';", level_sql_names[play->level]);
    if (has_deadlock) {
        text_add(out, " SET deadlock_timeout = '1ms';");
    }
    text_add(out, "\n  %s\n}\n", plan_settings);

    for (uint32_t i = 0; i < play->statements.count; i++) {
        const struct sql_play_statement *statement = sql_words_statement(play, i);
        if (statement->statement->session != session) {
            continue;
        }
        if (statement->outcome == SQL_PLAY_HANGS) {
            sql_refuse(export->mistake, statement->statement->place,
                       "this statement still waits at the end, so the tester would hang. End the transaction that "
                       "blocks it");
        }

        text_add(out, "step ");
        add_step_name(export, i);
        text_add(out, " { ");
        add_sql(export, statement->statement);
        text_add(out, " }\n");
    }
    if (play->is_open[session]) {
        text_add(out, "teardown { ROLLBACK; }\n");
    }
}

bool sql_show_export(const struct sql_play *play, struct text *out, struct sql_mistake *mistake) {
    const struct export export = {play, out, mistake};
    bool has_deadlock = false;
    if (play->script->paces.count > 0) {
        sql_refuse(mistake, play->script->paces.items[0].place,
                   "a spec cannot follow `-- pace:`, because the tester sends whole statements");
    }

    for (size_t i = 0; i < play->events.count; i++) {
        has_deadlock |= play->events.items[i].kind == SQL_PLAY_DEADLOCK;
    }
    text_add(out, "# Run it on a scratch database: isolationtester 'dbname=scratch' < FILE\n");
    if (has_deadlock) {
        text_add(out,
                 "# Only a superuser may set deadlock_timeout. It makes the session that closes a cycle the victim.\n");
    }
    text_add(out, "\n");

    add_setup(&export);
    add_teardown(&export);
    for (size_t i = 0; i < play->script->sessions.count; i++) {
        add_session(&export, (int)i, has_deadlock);
    }

    /* List the statements in the order in which they began. A statement that waits twice has two such events. */
    bool *has_begun = mem_new(play->statements.count + 1, sizeof *has_begun);
    text_add(out, "\npermutation");
    for (size_t i = 0; i < play->events.count; i++) {
        const struct sql_play_event *event = &play->events.items[i];
        bool runs = event->kind == SQL_PLAY_DONE || event->kind == SQL_PLAY_WAITS;
        if (runs && !has_begun[event->statement]) {
            has_begun[event->statement] = true;
            text_add(out, " ");
            add_step_name(&export, event->statement);
        }
    }
    text_add(out, "\n");
    mem_free(has_begun);
    return !mistake->found;
}
