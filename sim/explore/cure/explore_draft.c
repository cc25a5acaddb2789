#include "sim/explore/cure/explore_draft.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "sim/sql/read/sql_grammar.h"
#include "sim/sql/read/sql_plain.h"
#include "sim/sql/session/sql_stage.h"

/* ---- Statements ---- */

static bool is_before(struct sql_place a, struct sql_place b) {
    return a.line < b.line || (a.line == b.line && a.column < b.column);
}

/* `file` moves forward to the statement. */
static void add_part(struct explore_draft *draft, struct sql_lexer *file, const struct sql_statement *statement) {
    while (file->at < file->end && (is_before(file->place, statement->place) || (*file->at & 0xC0) == 0x80)) {
        sql_lexer_skip(file, file->at + 1);
    }
    size_t length = strlen(statement->text);
    struct sql_lexer lexer = {statement->text, statement->text + length, statement->place, file->dialect};
    struct {
        SQL_LIST(struct sql_token);
    } tokens = {0};
    for (struct sql_token token = {.kind = SQL_TOKEN_COMMENT}; token.kind != SQL_TOKEN_END;) {
        struct sql_lexer ahead = lexer;
        if (tokens.count == 0) { /* a hint may precede the statement's place */
            lexer.at = sql_token_next(&ahead).start;
            lexer.place = statement->place;
        }
        token = sql_token_next(&lexer);
        if (token.kind != SQL_TOKEN_COMMENT) {
            sql_push(&draft->arena, &tokens, token);
        }
    }
    size_t start = (size_t)(file->at - draft->bytes.bytes) - (size_t)(tokens.items[0].start - statement->text);
    struct explore_part part = {statement, start, start + length, tokens.items, &tokens.items[tokens.count - 1],
                                {0},       NULL};
    if (statement->query != NULL) {
        sql_uses_list(statement->query, &part.uses);
    }
    sql_push(&draft->arena, &draft->parts, part);
}

static void add_parts(struct explore_draft *draft, struct sql_lexer *file, const struct sql_statements *statements,
                      int session) {
    for (size_t i = 0; i < statements->count; i++) {
        const struct sql_statement *statement = statements->items[i];
        if (statement->session == session && (session >= 0 || statement->command == SQL_DEFINE)) {
            add_part(draft, file, statement);
        }
    }
}

/* A play of the session alone shows the plans of its statements. */
static bool play_alone(struct explore_draft *draft, int session, struct sql_mistake *mistake) {
    struct {
        SQL_LIST(struct sql_play_step);
    } steps = {0};
    for (size_t i = 0; i < draft->script.steps.count; i++) {
        if (draft->script.steps.items[i]->session == session) {
            sql_push(&draft->arena, &steps, ((struct sql_play_step){&draft->script.steps.items[i], 1}));
        }
    }
    struct sql_play *play = &draft->plays[session];
    struct sql_play_request request = {.script = &draft->script,
                                       .algorithm = draft->input->algorithm,
                                       .options = draft->input->options,
                                       .steps = steps.items,
                                       .step_count = steps.count};
    if (!sql_play_run(play, &request, mistake)) {
        return false;
    }
    size_t next = 0;
    for (size_t i = 0; i < draft->parts.count && next < play->statements.count; i++) {
        if (draft->parts.items[i].statement == play->statements.items[next].statement) {
            draft->parts.items[i].program = play->statements.items[next++].program;
        }
    }
    draft->schema = play->schema;
    return true;
}

/* ---- Transactions ---- */

static bool is_work(const struct explore_part *part) {
    enum sql_command command = part->statement->command;
    return part->uses.count > 0 || command == SQL_DEFINE || command == SQL_TRUNCATE;
}

static int depth_change(enum sql_command command) { return (command == SQL_IF) - (command == SQL_ENDIF); }

/* Reads the block that begins at `from`, and returns the part behind it. `end` ends the session. */
static const struct explore_part *read_block(struct explore_block *block, const struct explore_part *from,
                                             const struct explore_part *end) {
    const struct explore_part *outer = from, *part = from;
    bool has_ended = false;
    for (int depth = 0; part < end && !(has_ended && depth == 0); part++) {
        enum sql_command command = part->statement->command;
        bool ends = command == SQL_COMMIT || command == SQL_ROLLBACK;
        bool interrupts = ends || command == SQL_SETTING || command == SQL_SET_SESSION ||
                          command == SQL_SET_TRANSACTION || command == SQL_LOCK_TABLES || command == SQL_UNLOCK_TABLES;
        if (command == SQL_BEGIN || (block->is_loose && interrupts) || (depth == 0 && command > SQL_IF)) {
            break;
        }
        outer = depth == 0 ? part : outer;
        depth += depth_change(command);
        has_ended |= ends;
        if (block->first == NULL && (is_work(part) || command == SQL_SAVEPOINT)) {
            block->first = outer;
        }
        /* A COMMIT before a use of ROW_COUNT would reset it. */
        bool belongs = is_work(part) || command == SQL_ENDIF || strstr(part->statement->text, ":ROW_COUNT") != NULL;
        if (block->first != NULL && depth == 0 && (!block->is_loose || belongs)) {
            block->last = part;
        }
    }
    block->is_open = !block->is_loose && !has_ended && part == end;
    return block->is_loose && block->last != NULL ? block->last + 1 : part;
}

static void add_block(struct explore_draft *draft, struct explore_block block) {
    for (const struct explore_part *part = block.first; part <= block.last; part++) {
        block.queries += is_work(part);
        block.writes |= is_work(part) && part->uses.count == 0;
        for (size_t i = 0; i < part->uses.count; i++) {
            block.writes |= part->uses.items[i].mode == TABLE_RX || part->uses.items[i].strength == SQL_FOR_UPDATE;
        }
    }
    sql_push(&draft->arena, &draft->blocks, block);
}

static void find_blocks(struct explore_draft *draft, const struct explore_part *part, const struct explore_part *end) {
    bool autocommits = true;
    while (part < end) {
        const struct sql_statement *statement = part->statement;
        if (statement->command == SQL_SETTING && sql_same_name(statement->name, "autocommit")) {
            autocommits = sql_phrase_at(part->stop - 1, "0|off|false") == 0;
        }
        bool begins = statement->command == SQL_BEGIN;
        struct explore_block block = {
            .session = statement->session, .begin = begins ? part : NULL, .is_loose = !begins && autocommits};
        const struct explore_part *next =
            begins || is_work(part) || statement->command == SQL_IF ? read_block(&block, part + begins, end) : NULL;
        if (block.last != NULL) {
            add_block(draft, block);
        }
        part = block.last != NULL ? next : part + 1;
    }
}

bool explore_draft_open(struct explore_draft *draft, const struct explore_input *input) {
    *draft = (struct explore_draft){.input = input, .dialect = sql_play_dialect(input->algorithm, input->options)};
    struct sql_script *script = &draft->script;
    struct sql_mistake mistake = {0};
    bool is_good = sql_script_read(script, input->bytes, input->length, draft->dialect, &mistake);
    sql_plain_add(input->bytes, input->length, &draft->bytes); /* as the reader does, so that the places agree */
    const struct sql_lexer start = {draft->bytes.bytes,
                                    draft->bytes.bytes + draft->bytes.length,
                                    {1, 1},
                                    script->shown != SQL_STANDARD ? script->shown : draft->dialect};
    draft->plays = sql_arena_new(&draft->arena, script->sessions.count + 1, sizeof *draft->plays);
    size_t firsts[SQL_SESSIONS_MAX + 1] = {0};
    struct sql_lexer file = start;
    if (is_good) {
        add_parts(draft, &file, &script->setup, -1);
        firsts[0] = draft->parts.count;
    }
    for (int i = 0; is_good && i < (int)script->sessions.count; i++) {
        file = start;
        add_parts(draft, &file, &script->sessions.items[i].setup, i);
        add_parts(draft, &file, &script->steps, i);
        add_parts(draft, &file, &script->sessions.items[i].teardown, i);
        firsts[i + 1] = draft->parts.count;
        is_good = firsts[i + 1] == firsts[i] || play_alone(draft, i, &mistake);
    }
    for (size_t i = 0; is_good && i < script->sessions.count; i++) {
        find_blocks(draft, draft->parts.items + firsts[i], draft->parts.items + firsts[i + 1]);
    }
    text_free(&mistake.message);
    return is_good && draft->schema != NULL;
}

void explore_draft_close(struct explore_draft *draft) {
    for (size_t i = 0; i < draft->script.sessions.count; i++) {
        sql_play_free(&draft->plays[i]);
    }
    for (size_t i = 0; i < draft->parts.count; i++) {
        vector_free(&draft->parts.items[i].uses);
    }
    sql_script_free(&draft->script);
    text_free(&draft->bytes);
    sql_arena_free(&draft->arena);
}

/* ---- Words ---- */

const char *explore_draft_format(struct explore_draft *draft, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    size_t size = (size_t)vsnprintf(NULL, 0, format, arguments) + 1;
    va_end(arguments);
    char *made = sql_arena_new(&draft->arena, size, 1);
    va_start(arguments, format);
    vsnprintf(made, size, format, arguments);
    va_end(arguments);
    return made;
}

const char *explore_draft_join(struct explore_draft *draft, const char *list, const char *separator, const char *item) {
    return list == NULL ? item : explore_draft_format(draft, "%s%s%s", list, separator, item);
}

const char *explore_draft_words(struct explore_draft *draft, const struct sql_token *from, const struct sql_token *to) {
    struct text words = {0};
    for (const struct sql_token *token = from; token < to; token++) {
        bool is_apart = token > from && token[-1].start + token[-1].length < token->start;
        text_add(&words, "%s%.*s", is_apart ? " " : "", (int)token->length, token->start);
    }
    const char *made = sql_arena_string(&draft->arena, text_string(&words), words.length);
    text_free(&words);
    return made;
}

const char *explore_draft_name(struct explore_draft *draft, const char *name) {
    for (size_t i = 0; i < draft->parts.count; i++) {
        for (const struct sql_token *token = draft->parts.items[i].tokens; token->kind != SQL_TOKEN_END; token++) {
            if (token->kind == SQL_TOKEN_NAME &&
                strcmp(sql_token_text(&draft->arena, token, SQL_POSTGRES), name) == 0) {
                return explore_draft_words(draft, token, token + 1);
            }
        }
    }
    return name;
}

const char *explore_draft_table(struct explore_draft *draft, const struct sql_relation *relation) {
    const char *schema = relation->schema != NULL ? explore_draft_name(draft, relation->schema) : NULL;
    return explore_draft_join(draft, schema, ".", explore_draft_name(draft, relation->name));
}

/* Whether the index is unique, and only has columns that a statement can name. */
static bool is_usable_key(const struct sql_index *index) {
    bool is_key = index->unique && !index->is_internal && index->where == NULL;
    for (size_t i = 0; is_key && i < index->declared; i++) {
        is_key = !index->relation->columns.items[index->columns.items[i]].is_internal;
    }
    return is_key;
}

const char *explore_draft_key(struct explore_draft *draft, const struct sql_relation *relation) {
    const struct sql_index *key = NULL;
    for (size_t i = 0; i < relation->indexes.count; i++) {
        const struct sql_index *index = relation->indexes.items[i];
        key = is_usable_key(index) && (key == NULL || index->primary) ? index : key;
    }
    const char *names = NULL;
    for (size_t i = 0; key != NULL && i < key->declared; i++) {
        const char *name = relation->columns.items[key->columns.items[i]].name;
        names = explore_draft_join(draft, names, ", ", explore_draft_name(draft, name));
    }
    return names;
}

const struct sql_relation *explore_draft_relation(const struct explore_draft *draft, const struct sql_source *source) {
    return source->query == NULL ? sql_relation_find(draft->schema, source->schema, source->name) : NULL;
}

/* ---- Tokens ---- */

const struct sql_token *explore_part_token(const struct explore_part *part, struct sql_place place) {
    const struct sql_token *token = part->tokens;
    while (token < part->stop && is_before(token->place, place)) {
        token++;
    }
    return token;
}

const struct sql_token *explore_token_find(const struct sql_token *from, const char *phrase) {
    while (from->kind != SQL_TOKEN_END && !sql_token_is(from, ")") && sql_phrase_at(from, phrase) == 0) {
        from = sql_token_is(from, "(") ? sql_behind_brackets(from) : from + 1;
    }
    return from;
}

const struct sql_token *explore_clause_end(const struct sql_token *from) {
    return explore_token_find(from, "group by|having|order by|limit|offset|fetch|for|lock in|into|union|returning|"
                                    "on conflict|on duplicate key");
}

static bool is_value(const struct sql_token *token) {
    return token->kind == SQL_TOKEN_STRING || token->kind == SQL_TOKEN_NUMBER || token->kind == SQL_TOKEN_VARIABLE;
}

bool explore_tokens_are_alike(const struct sql_token *a, const struct sql_token *b) {
    return (is_value(a) && is_value(b)) || (a->length == b->length && strncasecmp(a->start, b->start, a->length) == 0);
}
