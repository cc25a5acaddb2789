#include "sim/live/script/live_client.h"

#include <string.h>
#include <strings.h>

#include "sim/play/sql_load/sql_bundle.h"
#include "sim/sql/read/sql_token.h"
#include "sim/sql/session/sql_stage.h"

static struct sql_lexer lexer_of(const struct sql_script *script, const struct sql_statement *statement) {
    const char *text = statement->text;
    return (struct sql_lexer){text, text + strlen(text), statement->place, script->values.dialect};
}

static void substitute(const struct sql_session *session, const struct sql_statement *statement, struct text *sql) {
    const struct sql_script *script = session->server->script;
    const char *done = statement->text;
    struct sql_lexer lexer = lexer_of(script, statement);
    text_clear(sql);
    for (struct sql_token token;
         strchr(lexer.at, ':') != NULL && (token = sql_token_next(&lexer)).kind != SQL_TOKEN_END;) {
        if (token.kind != SQL_TOKEN_VARIABLE || *token.start != ':') {
            continue;
        }
        size_t quoted = token.start[1] == '\'', length = token.length - 1 - 2 * quoted;
        for (size_t i = 0; i < script->variables.count; i++) {
            const char *name = script->variables.items[i];
            int64_t value = session->variables[i];
            if (value != SQL_UNSET && strncasecmp(name, token.start + 1 + quoted, length) == 0 &&
                name[length] == '\0') {
                text_add_bytes(sql, done, (size_t)(token.start - done));
                text_add_bytes(sql, " ", token.start > done && token.start[-1] == '-'); /* 1--2 is a comment */
                sql_literal_add(&script->values, value, SQL_UNKNOWN, sql);
                done = token.start + token.length;
                break;
            }
        }
    }
    text_add_bytes(sql, done, strlen(done));
}

enum live_turn live_client_start(struct sql_session *session, const struct sql_statement *statement, struct text *sql) {
    if (statement->command < SQL_ASSIGN) {
        if (sql_session_skips(session)) {
            return LIVE_SKIPPED;
        }
        substitute(session, statement, sql);
        return LIVE_SENDS;
    }
    struct step unused;
    enum live_turn turn = statement->command == SQL_RETRY ? LIVE_RETRIES : LIVE_DONE;
    sql_session_start(session, statement, false);
    while (sql_session_next(session, NULL, &unused) == SQL_TURN_SLEEP) {
        turn = LIVE_SLEEPS;
    }
    if (session->result.code != NULL) {
        sql_refuse(session->server->mistake, statement->place, "%s", text_string(&session->result.message));
    }
    return session->result.skipped ? LIVE_SKIPPED : turn;
}

void live_client_store(struct sql_session *session, const struct sql_statement *statement, struct live_answer *answer) {
    struct sql_script *script = session->server->script;
    size_t rows = live_rows(answer);
    if (script->row_count != SIZE_MAX) {
        int64_t count = answer->columns > 0 ? (int64_t)rows : answer->count;
        session->variables[script->row_count] = answer->code[0] == '\0' ? count : 0;
    }
    if (statement->gset == NULL || answer->code[0] != '\0') {
        return;
    }
    if (rows != 1 && statement->gset[1] == 'g') {
        live_fail(answer, "psql", rows == 0 ? "no rows returned for \\gset" : "more than one row returned for \\gset");
        return;
    }
    struct text name = {0};
    for (size_t i = 0; rows > 0 && i < answer->columns; i++) {
        text_clear(&name);
        text_add(&name, "%s%s", statement->name, live_cell(answer, 0, i));
        size_t variable = sql_bundle_variable(script, text_string(&name));
        const char *cell = live_cell(answer, rows, i);
        bool is_number = answer->cells.items[rows * answer->columns + i].is_number;
        if (variable != SIZE_MAX) {
            session->variables[variable] =
                cell == NULL ? SQL_NULL : (is_number ? sql_number : sql_text)(&script->values, cell, strlen(cell));
        }
    }
    text_free(&name);
}
