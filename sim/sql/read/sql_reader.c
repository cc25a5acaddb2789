/* sql_reader.c - adds statements and sessions to the script, for the readers of SQL files and of specs. */
#include "sim/sql/read/sql_reader.h"

#include <string.h>

#include "sim/core/base/assertion.h"

void sql_reader_blank(struct sql_reader *reader, const char *start, size_t length) {
    memset(reader->bytes + (start - reader->bytes), ' ', length);
}

/* While all refusals are being listed, a statement with a mistake stays in the script, but does nothing. */
static struct sql_statement *parse_or_drop(struct sql_reader *reader, struct sql_lexer range) {
    bool had_mistake = reader->mistake->found;
    struct sql_statement *statement = sql_parse_statement(&reader->parse, range);
    if (had_mistake || !sql_mistake_set_aside(reader->mistake)) {
        return statement;
    }

    statement = sql_arena_new(reader->arena, 1, sizeof *statement);
    statement->place = sql_token_next(&range).place;
    sql_statement_drop(statement);
    return statement;
}

struct sql_statement *sql_reader_parse(struct sql_reader *reader, struct sql_lexer start, const char *end) {
    start.end = end;
    struct sql_statement *statement;
    if (reader->is_verbatim) {
        statement = sql_verbatim_statement(reader, start);
    } else {
        statement = parse_or_drop(reader, start);
    }

    if (statement != NULL) {
        statement->text = sql_arena_string(reader->arena, start.at, (size_t)(end - start.at));
        statement->session = SQL_NO_SESSION;
    }
    return statement;
}

int sql_reader_session(struct sql_reader *reader, const char *name, struct sql_place place) {
    struct sql_script *script = reader->script;
    for (size_t i = 0; i < script->sessions.count; i++) {
        const char *known = script->sessions.items[i].name;
        bool is_same = script->is_spec ? strcmp(known, name) == 0 : sql_same_name(known, name);
        if (is_same) {
            return (int)i;
        }
    }

    if (script->sessions.count == SQL_SESSIONS_MAX) {
        sql_refuse(reader->mistake, place, "a file may have at most %d sessions or transaction types",
                   SQL_SESSIONS_MAX);
        return 0;
    }
    sql_push(reader->arena, &script->sessions, ((struct sql_script_session){.name = name, .weight = 1}));
    return (int)script->sessions.count - 1;
}

void sql_reader_add_step(struct sql_reader *reader, struct sql_statement *statement, int session) {
    CHECK(session >= 0 && (size_t)session < reader->script->sessions.count);
    if (reader->script->steps.count == SQL_STEPS_MAX) {
        sql_refuse(reader->mistake, statement->place, "the sessions of a file may have at most %d statements",
                   SQL_STEPS_MAX);
    }
    if (statement->fuller != NULL) {
        sql_statement_fill_in(statement);
    }
    if (statement->skips.count > 0 && !reader->mistake->found) { /* only the set-up may skip */
        const struct sql_skipped *first = &statement->skips.items[0];
        sql_refuse_as(reader->mistake, first->mistake_kind, first->place, "%s", first->reason);
        if (sql_mistake_set_aside(reader->mistake)) {
            sql_statement_drop(statement);
        }
    }

    statement->session = session;
    if (statement->unused_index != NULL) {
        statement->command = SQL_DEFINE;
        statement->definition = statement->unused_index;
    }
    sql_push(reader->arena, &reader->script->steps, statement);
}

struct sql_lexer sql_reader_take_copy_data(struct sql_reader *reader, struct sql_statement *copy) {
    struct sql_lexer data = reader->lexer;
    data.end = sql_line_behind_copy(data.at, data.end);
    if (data.end == NULL) {
        sql_refuse(reader->mistake, copy->place, "the data of COPY must end with a line that holds only \\.");
        return (struct sql_lexer){0};
    }

    sql_lexer_skip(&data, sql_next_line(data.at, data.end));
    sql_lexer_skip(&reader->lexer, sql_line_end(data.end, reader->lexer.end));
    copy->setting = sql_arena_string(reader->arena, data.at, (size_t)(data.end - data.at));
    copy->is_copy = true;
    return data;
}
