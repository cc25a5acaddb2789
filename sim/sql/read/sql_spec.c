/* sql_spec.c - reads a spec of PostgreSQL's isolation tester (src/test/isolation/README in its sources):
 *
 *     setup { SQL } ...  teardown { SQL }
 *     session NAME  setup { SQL }  step NAME { SQL } ...  teardown { SQL }
 *     permutation STEP STEP(MARKER, ...) ...
 *
 * As in the tester, a block ends at the first closing brace, even within a string. */
#include <string.h>

#include "sim/sql/read/sql_reader.h"

/* The next token that is neither a fence of Markdown nor in a comment with #. */
static struct sql_token next(struct sql_lexer *lexer) {
    for (;;) {
        struct sql_lexer before = *lexer;
        struct sql_token token = sql_token_next(lexer);
        if (token.kind == SQL_TOKEN_COMMENT && *token.start == '`') {
            continue;
        }
        if (token.kind == SQL_TOKEN_END || *token.start != '#') {
            return token;
        }
        *lexer = before;
        sql_lexer_skip(lexer, sql_line_end(token.start, lexer->end));
    }
}

static struct sql_token peek(struct sql_lexer lexer) { return next(&lexer); }

static bool take(struct sql_lexer *lexer, const char *text) {
    struct sql_token token = peek(*lexer);
    if (!sql_token_is(&token, text)) {
        return false;
    }
    next(lexer);
    return true;
}

bool sql_spec_begins(struct sql_lexer lexer) {
    if (take(&lexer, "session")) {
        next(&lexer);
        return take(&lexer, "step") || take(&lexer, "setup");
    }
    return (take(&lexer, "setup") || take(&lexer, "teardown")) && take(&lexer, "{");
}

static const char *take_name(struct sql_reader *reader, const char *of) {
    struct sql_token token = next(&reader->lexer);
    if (token.kind == SQL_TOKEN_NAME) {
        return sql_token_text(reader->arena, &token, SQL_POSTGRES);
    }
    if (token.kind != SQL_TOKEN_WORD) {
        sql_refuse(reader->mistake, token.place, "the spec needs the name of a %s here", of);
        return "";
    }
    return sql_arena_string(reader->arena, token.start, token.length);
}

static void split_block(struct sql_reader *reader, struct sql_lexer block, int session, struct sql_statements *out) {
    struct sql_lexer start = block;
    const char *end = NULL; /* of the statement's last token so far. NULL between statements */
    while (!reader->mistake->found) {
        bool is_in_statement = end != NULL;
        struct sql_token token = sql_token_next(&block);
        if (is_in_statement) {
            sql_token_make_hash_symbol(&token, &block);
        }
        if (token.kind == SQL_TOKEN_COMMENT) {
            continue;
        }

        bool ends_statement = token.kind == SQL_TOKEN_END || sql_token_is(&token, ";");
        if (!ends_statement) {
            if (!is_in_statement) {
                sql_lexer_skip(&start, token.start);
            }
            end = block.at;
            continue;
        }

        struct sql_statement *statement = NULL;
        if (is_in_statement) {
            statement = sql_reader_parse(reader, start, end);
        }
        if (statement != NULL) {
            statement->session = session;
            sql_push(reader->arena, out, statement);
        }
        if (token.kind == SQL_TOKEN_END) {
            return;
        }
        end = NULL;
    }
}

/* Appends the statements of a block, and returns its text. */
static const char *read_block(struct sql_reader *reader, int session, struct sql_statements *out) {
    struct sql_lexer *lexer = &reader->lexer;
    struct sql_place place = peek(*lexer).place;
    const char *end = NULL;
    if (take(lexer, "{")) {
        end = strchr(lexer->at, '}');
    }
    if (end == NULL) {
        sql_refuse(reader->mistake, place, "the spec needs SQL between { and } here");
        return "";
    }

    struct sql_lexer block = *lexer;
    block.end = end;
    sql_lexer_skip(lexer, end + 1);
    split_block(reader, block, session, out);

    const char *start = sql_behind_blanks(block.at);
    while (end > start && (end[-1] == ' ' || end[-1] == '\t')) {
        end--;
    }
    return sql_arena_string(reader->arena, start, (size_t)(end - start));
}

/* The number of a step, or the count of steps. */
static size_t find_step(const struct sql_script *script, const char *name) {
    size_t i = 0;
    while (i < script->spec_steps.count && strcmp(script->spec_steps.items[i].name, name) != 0) {
        i++;
    }
    return i;
}

static void read_step(struct sql_reader *reader, int session) {
    struct sql_script *script = reader->script;
    struct sql_place place = peek(reader->lexer).place;
    struct sql_spec_step step = {.name = take_name(reader, "step"), .session = session};
    if (find_step(script, step.name) < script->spec_steps.count) {
        sql_refuse(reader->mistake, place, "two steps have the name %s", step.name);
    }

    step.text = read_block(reader, session, &step.statements);
    if (step.statements.count == 0) {
        sql_refuse(reader->mistake, place, "the step %s has no statement", step.name);
    }

    for (size_t i = 0; i < step.statements.count; i++) {
        sql_reader_add_step(reader, step.statements.items[i], session);
    }
    sql_push(reader->arena, &script->spec_steps, step);
}

static void read_session(struct sql_reader *reader) {
    struct sql_script *script = reader->script;
    struct sql_lexer *lexer = &reader->lexer;
    struct sql_place place = peek(*lexer).place;
    size_t sessions_before = script->sessions.count;
    const char *name = take_name(reader, "session");
    int number = sql_reader_session(reader, name, place);
    bool is_duplicate = script->sessions.count == sessions_before;
    if (is_duplicate) {
        sql_refuse(reader->mistake, place, "two sessions have the name %s", name);
    }

    if (take(lexer, "setup")) {
        read_block(reader, number, &script->sessions.items[number].setup);
    }

    size_t steps_before = script->spec_steps.count;
    while (!reader->mistake->found && take(lexer, "step")) {
        read_step(reader, number);
    }
    if (script->spec_steps.count == steps_before) {
        sql_refuse(reader->mistake, place, "the session %s has no step", name);
    }

    if (take(lexer, "teardown")) {
        read_block(reader, number, &script->sessions.items[number].teardown);
    }
}

static size_t take_step(struct sql_reader *reader) {
    struct sql_place place = peek(reader->lexer).place;
    const char *name = take_name(reader, "step");
    size_t step = find_step(reader->script, name);
    if (step == reader->script->spec_steps.count) {
        sql_refuse(reader->mistake, place, "the spec has no step %s", name);
    }
    return step;
}

static void read_markers(struct sql_reader *reader, struct sql_permutation *permutation) {
    struct sql_lexer *lexer = &reader->lexer;
    do {
        struct sql_marker marker = {.position = permutation->count - 1, .place = peek(*lexer).place};
        marker.is_star = take(lexer, "*");
        if (!marker.is_star) {
            marker.step = take_step(reader);
        }
        if (take(lexer, "notices")) {
            sql_refuse(reader->mistake, marker.place, "the marker `notices` is not supported: ccsim sends no notices");
        }
        sql_push(reader->arena, &permutation->markers, marker);
    } while (!reader->mistake->found && take(lexer, ","));

    if (!take(lexer, ")")) {
        sql_refuse(reader->mistake, peek(*lexer).place, "the markers of a step must end with )");
    }
}

static void read_permutation(struct sql_reader *reader) {
    struct sql_permutation permutation = {0};
    struct sql_token token;
    do {
        if (permutation.count == SQL_STEPS_MAX) {
            sql_refuse(reader->mistake, peek(reader->lexer).place, "a permutation may have at most %d steps",
                       SQL_STEPS_MAX);
        }

        size_t step = take_step(reader);
        sql_push(reader->arena, &permutation, step);
        if (take(&reader->lexer, "(")) {
            read_markers(reader, &permutation);
        }
        token = peek(reader->lexer);
    } while (!reader->mistake->found && token.kind != SQL_TOKEN_END && !sql_token_is(&token, "permutation"));
    sql_push(reader->arena, &reader->script->permutations, permutation);
}

void sql_spec_read(struct sql_reader *reader) {
    struct sql_script *script = reader->script;
    struct sql_lexer *lexer = &reader->lexer;
    while (!reader->mistake->found && take(lexer, "setup")) {
        read_block(reader, SQL_NO_SESSION, &script->setup);
    }
    if (take(lexer, "teardown")) {
        read_block(reader, SQL_NO_SESSION, &script->teardown);
    }

    while (!reader->mistake->found && take(lexer, "session")) {
        read_session(reader);
    }
    while (!reader->mistake->found && take(lexer, "permutation")) {
        read_permutation(reader);
    }

    struct sql_token token = peek(*lexer);
    if (token.kind != SQL_TOKEN_END || script->sessions.count == 0) {
        sql_refuse(reader->mistake, token.place,
                   "a spec has, in this order: setup, teardown, sessions with their steps, and permutations");
    }
}
