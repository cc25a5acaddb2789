#include "workloads/sql/sql_branches.h"

#include <string.h>

#include "sim/core/store/level.h"
#include "sim/sql/read/sql_mention.h"
#include "sim/sql/session/sql_session.h"
#include "sim/sql/session/sql_stage.h"

/* Whether the statement's result depends on the SQL that has run before it. */
static bool depends_on_sql(const struct sql_statement *statement) {
    if (!sql_command_is_client(statement->command)) {
        return statement->stores.count > 0 || statement->gset != NULL;
    }

    return statement->contains.row_count || sql_mentions(statement->text, SQL_STANDARD, "select|row_count (") ||
           sql_mentions_random(statement->text);
}

static void run_command(struct sql_session *session, const struct sql_statement *statement) {
    struct step unused;
    sql_session_start(session, statement, /* has_sequel */ false);
    if (sql_session_next(session, NULL, &unused) != SQL_YIELD_DONE || session->result.code != NULL) {
        sql_refuse(session->server->mistake, statement->place, "this statement fails: %s",
                   text_string(&session->result.message));
    }
}

static void disable(struct sql_script *script, struct sql_statement *statement, struct sql_statements *disabled) {
    if (disabled != NULL) {
        sql_push(&script->arena, disabled, statement);
    }
    *statement = (struct sql_statement){.command = SQL_NOTHING,
                                        .text = statement->text,
                                        .place = statement->place,
                                        .session = statement->session,
                                        .traits.level = LEVEL_OWN};
}

/* Runs the \set and \if commands among the first `count` statements of the set-up. Disables the branch commands, and
 * the statements that they skip. */
static void decide_branches(struct sql_session *session, size_t count, struct sql_statements *disabled) {
    struct sql_script *script = session->server->script;
    struct sql_mistake *mistake = session->server->mistake;
    bool knows_variables = true;

    for (size_t i = 0; i < count && !mistake->found; i++) {
        struct sql_statement *statement = script->setup.items[i];
        bool is_branch_command = sql_command_branches(statement->command);
        if (!is_branch_command && sql_session_skips(session)) {
            disable(script, statement, disabled);
            continue;
        }

        /* No SQL runs here, because the tables do not exist yet. So a variable that SQL sets is unknown. */
        if (depends_on_sql(statement)) {
            knows_variables = false;
        }
        bool has_condition = is_branch_command && statement->query != NULL;
        if (has_condition && !knows_variables) {
            sql_refuse_unmodelled(
                mistake, statement->place,
                "ccsim does not model an \\if in the set-up after a query or a random number has set a variable");
        } else if (is_branch_command) {
            run_command(session, statement);
            disable(script, statement, disabled);
        } else if (statement->command == SQL_ASSIGN && knows_variables) {
            run_command(session, statement);
        }
    }
}

void sql_branches_decide(struct sql_script *script, struct sql_statements *disabled, struct sql_mistake *mistake) {
    /* Only the statements up to the last branch command matter. */
    size_t count = script->setup.count;
    while (count > 0 && !sql_command_branches(script->setup.items[count - 1]->command)) {
        count--;
    }

    if (count == 0) {
        return;
    }

    struct sql_schema schema = {.values = &script->values};
    struct sql_server server = sql_server_without_tables(script, &schema, mistake);
    struct sql_session session;
    sql_session_init(&session, &server, /* number */ 0);
    decide_branches(&session, count, disabled);
    script->setup_branches = true;

    sql_session_free(&session);
    sql_server_free(&server);
    sql_arena_free(&schema.arena);
}
