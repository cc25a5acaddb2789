#include "sim/explore/cure/explore_draft.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "sim/explore/cure/explore_outline.h"
#include "sim/sql/define/sql_define.h"
#include "sim/sql/play/sql_player.h"
#include "sim/sql/read/sql_grammar.h"
#include "sim/sql/read/sql_plain.h"
#include "sim/sql/session/sql_stage.h"

/* ---- Statements ---- */

static bool is_before(struct sql_place a, struct sql_place b) {
    return a.line < b.line || (a.line == b.line && a.column < b.column);
}

/* `file` moves forward to the statement. */
static void add_passage(struct explore_draft *draft, struct sql_lexer *file, const struct sql_statement *statement) {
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
    struct explore_passage passage = {.statement = statement,
                                      .start = start,
                                      .end = start + length,
                                      .tokens = tokens.items,
                                      .stop = &tokens.items[tokens.count - 1],
                                      .level = LEVEL_OWN};
    if (statement->query != NULL) {
        sql_uses_list(statement->query, &passage.uses);
    }
    sql_push(&draft->arena, &draft->passages, passage);
}

static void add_passages(struct explore_draft *draft, struct sql_lexer *file, const struct sql_statements *statements,
                         int session) {
    for (size_t i = 0; i < statements->count; i++) {
        const struct sql_statement *statement = statements->items[i];
        if (statement->session == session && (session >= 0 || statement->command == SQL_DEFINE)) {
            add_passage(draft, file, statement);
        }
    }
}

bool explore_passage_is_work(const struct explore_passage *passage) {
    enum sql_command command = passage->statement->command;
    return passage->uses.count > 0 || command == SQL_DEFINE || command == SQL_TRUNCATE;
}

bool explore_passage_locks_rows(const struct explore_passage *passage) {
    const struct sql_query *query = passage->statement->query;
    return passage->outline->relation != NULL && query->limit == NULL &&
           (query->verb == SQL_UPDATE || query->verb == SQL_DELETE ||
            (query->locking.strength != SQL_UNLOCKED && query->locking.patience == SQL_WAIT));
}

enum explore_use explore_passage_use(struct explore_draft *draft, const struct explore_passage *passage,
                                     const struct sql_relation *relation) {
    const struct sql_statement *statement = passage->statement;
    const char *name = relation->name;
    enum explore_use use = EXPLORE_USE_NONE;
    for (size_t i = 0; i < passage->uses.count; i++) {
        const struct sql_table_use *named = &passage->uses.items[i];
        if (explore_draft_relation(draft, named->source) == relation && use != EXPLORE_USE_WRITE) {
            use = named->mode == TABLE_RX || sql_strength_is_exclusive(named->strength) ? EXPLORE_USE_WRITE
                                                                                        : EXPLORE_USE_READ;
        }
    }
    for (size_t i = 0; i < statement->tables.count; i++) {
        use = sql_same_name(statement->tables.items[i].name, name) ? EXPLORE_USE_DDL : use;
    }
    for (const struct sql_token *token = passage->tokens; statement->command == SQL_DEFINE && token < passage->stop;
         token++) {
        if (sql_phrase_at(token, "references|.") > 0 &&
            sql_same_name(sql_token_text(&draft->arena, token + 1, draft->dialect), name)) {
            use = EXPLORE_USE_WRITE;
        }
    }
    bool defines = statement->command == SQL_DEFINE && sql_define_target(draft->schema, statement) == relation;
    return defines ? EXPLORE_USE_DDL : use;
}

struct explore_cascades {
    const struct sql_reference **items;
    size_t count, capacity;
};

/* Adds the foreign keys whose actions follow a change of `parent`. `update` is NULL unless that is a plain UPDATE. */
static void add_cascades(struct explore_cascades *cascades, const struct sql_relation *parent,
                         const struct explore_outline *update) {
    for (size_t i = 0; i < parent->children.count; i++) {
        const struct sql_reference *reference = parent->children.items[i];
        bool changes_key = update == NULL;
        for (size_t k = 0; !changes_key && k < reference->parent_columns.count; k++) {
            changes_key = explore_terms_find(&update->sets, reference->parent_columns.items[k]) != NULL;
        }
        bool acts = sql_action_cascades(reference->on_delete) || sql_action_cascades(reference->on_update);

        bool is_known = false;
        for (size_t k = 0; k < cascades->count; k++) {
            is_known |= cascades->items[k] == reference;
        }
        if (changes_key && acts && !is_known) {
            vector_push(cascades, reference);
            add_cascades(cascades, reference->child, NULL);
        }
    }
}

bool explore_passage_cascades(const struct explore_draft *draft, const struct explore_passage *passage,
                              const struct sql_relation *relation) {
    const struct explore_outline *outline = passage->outline;
    struct explore_cascades cascades = {0};
    for (size_t i = 0; i < passage->uses.count; i++) {
        const struct sql_table_use *use = &passage->uses.items[i];
        const struct sql_relation *changed = explore_draft_relation(draft, use->source);
        bool is_main = use->source == outline->source;
        if (changed == NULL || use->mode != TABLE_RX || (is_main && sql_token_is(passage->tokens, "insert"))) {
            continue;
        }
        bool is_update = is_main && outline->verb == SQL_UPDATE;
        add_cascades(&cascades, changed, is_update ? outline : NULL);
    }

    bool reaches = false;
    for (size_t i = 0; i < cascades.count; i++) {
        reaches |= cascades.items[i]->child == relation;
    }
    vector_free(&cascades);
    return reaches;
}

bool explore_passage_changes(const struct explore_draft *draft, const struct explore_passage *passage,
                             const struct sql_relation *relation) {
    for (size_t i = 0; i < passage->uses.count; i++) {
        const struct sql_table_use *use = &passage->uses.items[i];
        if (use->mode == TABLE_RX && explore_draft_relation(draft, use->source) == relation) {
            return true;
        }
    }
    return false;
}

const struct explore_passage *explore_passage_condition(const struct explore_passage *passage) {
    const struct explore_passage *test = passage->branch;
    test = test != NULL && test->statement->command == SQL_ELSE ? test->branch : test;
    return test != NULL && test->statement->command == SQL_IF ? test : NULL;
}

/* ---- Sessions ---- */

/* Replaces a random draw. It alternates between the two lowest values of the range, because these keys most likely
 * have rows. */
static int64_t draw_low(void *context, struct sql_client *client, int64_t low, int64_t high) {
    (void)client;
    bool *is_second = context;
    if (low == high) {
        return low;
    }
    *is_second = !*is_second;
    return low + *is_second;
}

/* Returns false after a mistake. Free the play in either case. */
static bool play_alone(struct explore_draft *draft, int session, struct sql_play *play) {
    bool is_second = true;
    const struct sql_watcher watcher = {.context = &is_second, .draws = draw_low};
    struct {
        SQL_LIST(struct sql_play_step);
    } steps = {0};
    for (size_t i = 0; i < draft->script.steps.count; i++) {
        if (draft->script.steps.items[i]->session == session) {
            sql_push(&draft->arena, &steps, ((struct sql_play_step){&draft->script.steps.items[i], 1}));
        }
    }
    struct sql_play_request request = {.script = &draft->script,
                                       .algorithm = draft->input->algorithm,
                                       .options = draft->input->options,
                                       .steps = steps.items,
                                       .step_count = steps.count,
                                       .watcher = &watcher};
    struct sql_mistake mistake = {0};
    bool is_good = steps.count == 0 || sql_play_run(play, &request, &mistake);
    text_free(&mistake.message);
    return is_good;
}

int explore_draft_find_session(const struct explore_draft *draft, const char *name) {
    int session = (int)draft->script.sessions.count - 1;
    while (session >= 0 && strcmp(draft->script.sessions.items[session].name, name) != 0) {
        session--;
    }
    return session;
}

static bool have_equal_code(const struct explore_session *a, const struct explore_session *b) {
    bool is_equal = a->end - a->first == b->end - b->first;
    for (const struct explore_passage *x = a->first, *y = b->first; is_equal && x < a->end; x++, y++) {
        is_equal = explore_tokens_end_alike(x->tokens, y->tokens);
    }
    return is_equal;
}

/* The session has the passages from `passage` to `end`. Its play shows their plans and levels. */
static bool add_session(struct explore_draft *draft, int number, struct explore_passage *passage,
                        const struct explore_passage *end) {
    struct explore_session *session = &draft->sessions[number];
    *session = (struct explore_session){.first = passage, .end = end};
    while (!have_equal_code(&draft->sessions[session->model], session)) {
        session->model++;
    }
    bool is_good = play_alone(draft, number, &session->play);
    draft->schema = session->play.schema != NULL ? session->play.schema : draft->schema;
    const struct explore_passage *branch = NULL;
    for (size_t next = 0; is_good && passage < end; passage++) {
        if (next < session->play.statements.count &&
            passage->statement == session->play.statements.items[next].statement) {
            const struct sql_play_statement *record = &session->play.statements.items[next++];
            passage->program = record->program;
            passage->level = record->program != NULL && passage->uses.count > 0 ? record->level : LEVEL_OWN;
        }
        enum sql_command command = passage->statement->command;
        session->is_migration |= command == SQL_DEFINE || command == SQL_TRUNCATE;
        passage->branch = branch;
        branch = sql_command_branches(command) ? passage : branch;
        for (bool is_inside = command == SQL_ENDIF; is_inside && branch != NULL; branch = branch->branch) {
            is_inside = branch->statement->command != SQL_IF;
        }
    }
    return is_good;
}

static void order_relations(struct explore_draft *draft) {
    size_t count = draft->schema->relations.count, done = 0;
    bool *is_done = sql_arena_new(&draft->arena, count + 1, sizeof *is_done);
    draft->relations = sql_arena_new(&draft->arena, count + 1, sizeof(struct sql_relation *));
    for (int of_migrations = 0; of_migrations < 2; of_migrations++) {
        for (const struct explore_passage *passage = draft->sessions[0].first;
             passage < draft->passages.items + draft->passages.count; passage++) {
            for (size_t i = 0; i < count && explore_session_of(draft, passage)->is_migration == of_migrations; i++) {
                if (!is_done[i] &&
                    explore_passage_use(draft, passage, draft->schema->relations.items[i]) != EXPLORE_USE_NONE) {
                    is_done[i] = true;
                    draft->relations[done++] = draft->schema->relations.items[i];
                }
            }
        }
    }
}

/* ---- Transactions ---- */

static int depth_change(enum sql_command command) { return (command == SQL_IF) - (command == SQL_ENDIF); }

/* Reads the block that begins at `from`, and returns the passage behind it. `end` ends the session. */
static const struct explore_passage *read_block(struct explore_block *block, const struct explore_passage *from,
                                                const struct explore_passage *end) {
    const struct explore_passage *outer = from, *passage = from;
    const char *savepoint = block->begin != NULL && block->begin->statement->command == SQL_SAVEPOINT
                                ? block->begin->statement->name
                                : NULL;
    bool has_ended = false;
    for (int depth = 0; passage < end && !(has_ended && depth == 0); passage++) {
        enum sql_command command = passage->statement->command;
        bool ends = command == SQL_COMMIT || command == SQL_ROLLBACK ||
                    (command == SQL_RELEASE && savepoint != NULL && sql_same_name(passage->statement->name, savepoint));
        bool interrupts = ends || command == SQL_SAVEPOINT || command == SQL_SETTING || command == SQL_SET_SESSION ||
                          command == SQL_SET_TRANSACTION || command == SQL_LOCK_TABLES || command == SQL_UNLOCK_TABLES;
        if (command == SQL_BEGIN || (block->is_loose && interrupts) ||
            (depth == 0 && sql_command_ends_branch(command))) {
            break;
        }
        outer = depth == 0 ? passage : outer;
        depth += depth_change(command);
        has_ended |= ends;
        if (block->first == NULL && (explore_passage_is_work(passage) || command == SQL_SAVEPOINT)) {
            block->first = outer;
        }
        /* A COMMIT before a use of ROW_COUNT would reset it. */
        bool belongs =
            explore_passage_is_work(passage) || command == SQL_ENDIF || passage->statement->contains.row_count;
        if (block->first != NULL && depth == 0 && (!block->is_loose || belongs)) {
            block->last = passage;
        }
    }
    block->is_open = !block->is_loose && !has_ended && passage == end;
    return block->is_loose && block->last != NULL ? block->last + 1 : passage;
}

static void add_block(struct explore_draft *draft, struct explore_block block) {
    for (const struct explore_passage *passage = block.first; passage <= block.last; passage++) {
        block.queries += explore_passage_is_work(passage);
        block.writes |= explore_passage_is_work(passage) && passage->uses.count == 0;
        for (size_t i = 0; i < passage->uses.count; i++) {
            block.writes |=
                passage->uses.items[i].mode == TABLE_RX || sql_strength_is_exclusive(passage->uses.items[i].strength);
        }
    }
    sql_push(&draft->arena, &draft->blocks, block);
    if (draft->blocks.count > 1 && block.writes) {
        struct explore_block *before = &draft->blocks.items[draft->blocks.count - 2];
        bool leads_in =
            before->session == block.session && before->is_loose && !before->writes && before->last + 1 == block.begin;
        before->late_begin = leads_in ? block.begin : NULL;
    }
}

static void find_blocks(struct explore_draft *draft, const struct explore_passage *passage,
                        const struct explore_passage *end) {
    bool autocommits = true;
    while (passage < end) {
        const struct sql_statement *statement = passage->statement;
        if (statement->command == SQL_SETTING && sql_same_name(statement->name, "autocommit")) {
            autocommits = sql_phrase_at(passage->stop - 1, "0|off|false") == 0;
        }
        bool begins =
            statement->command == SQL_BEGIN || (statement->command == SQL_SAVEPOINT && draft->dialect == SQL_SQLITE);
        struct explore_block block = {
            .session = statement->session, .begin = begins ? passage : NULL, .is_loose = !begins && autocommits};
        const struct explore_passage *next = begins || explore_passage_is_work(passage) || statement->command == SQL_IF
                                                 ? read_block(&block, passage + begins, end)
                                                 : NULL;
        if (block.last != NULL) {
            add_block(draft, block);
        }
        passage = block.last != NULL ? next : passage + 1;
    }
}

bool explore_draft_open(struct explore_draft *draft, const struct explore_input *input) {
    *draft = (struct explore_draft){.input = input, .dialect = product_dialect(input->algorithm, input->options)};
    struct sql_script *script = &draft->script;
    struct sql_mistake mistake = {0};
    bool is_good = sql_script_read(script, input->bytes, input->length, draft->dialect, &mistake);
    sql_plain_add(input->bytes, input->length, &draft->bytes); /* as the reader does, so that the places agree */
    const struct sql_lexer start = {draft->bytes.bytes,
                                    draft->bytes.bytes + draft->bytes.length,
                                    {1, 1},
                                    script->shown != SQL_STANDARD ? script->shown : draft->dialect};
    draft->sessions = sql_arena_new(&draft->arena, script->sessions.count + 1, sizeof *draft->sessions);
    size_t firsts[SQL_SESSIONS_MAX + 1] = {0};
    struct sql_lexer file = start;
    if (is_good) {
        add_passages(draft, &file, &script->setup, -1);
        firsts[0] = draft->passages.count;
    }
    for (int i = 0; is_good && i < (int)script->sessions.count; i++) {
        file = start;
        add_passages(draft, &file, &script->sessions.items[i].setup, i);
        add_passages(draft, &file, &script->steps, i);
        add_passages(draft, &file, &script->sessions.items[i].teardown, i);
        firsts[i + 1] = draft->passages.count;
    }
    for (int i = 0; is_good && i < (int)script->sessions.count; i++) {
        is_good = add_session(draft, i, draft->passages.items + firsts[i], draft->passages.items + firsts[i + 1]);
        find_blocks(draft, draft->sessions[i].first, draft->sessions[i].end);
    }
    text_free(&mistake.message);
    if (!is_good || draft->schema == NULL) {
        return false;
    }
    for (size_t i = 0; i < draft->passages.count; i++) {
        draft->passages.items[i].outline = explore_outline_of(draft, &draft->passages.items[i]);
    }
    order_relations(draft);
    return true;
}

void explore_draft_close(struct explore_draft *draft) {
    for (size_t i = 0; i < draft->script.sessions.count; i++) {
        sql_play_free(&draft->sessions[i].play);
    }
    for (size_t i = 0; i < draft->passages.count; i++) {
        vector_free(&draft->passages.items[i].uses);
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
    SCOPED_TEXT(words);
    for (const struct sql_token *token = from; token < to; token++) {
        bool is_apart = token > from && token[-1].start + token[-1].length < token->start;
        text_add(&words, "%s%.*s", is_apart ? " " : "", (int)token->length, token->start);
    }
    const char *made = sql_arena_string(&draft->arena, text_string(&words), words.length);
    return made;
}

const char *explore_draft_name(struct explore_draft *draft, const char *name) {
    for (size_t i = 0; i < draft->passages.count; i++) {
        for (const struct sql_token *token = draft->passages.items[i].tokens; token->kind != SQL_TOKEN_END; token++) {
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

const char *explore_draft_column(struct explore_draft *draft, const struct sql_relation *relation, int column) {
    return explore_draft_name(draft, relation->columns.items[column].name);
}

const char *explore_draft_columns(struct explore_draft *draft, const struct sql_index *index) {
    const char *names = NULL;
    for (size_t i = 0; i < index->declared; i++) {
        names = explore_draft_join(draft, names, ", ",
                                   explore_draft_column(draft, index->relation, index->columns.items[i]));
    }
    return names;
}

bool explore_index_is_key(const struct sql_index *index) {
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
        key = explore_index_is_key(index) && (key == NULL || index->primary) ? index : key;
    }
    return key != NULL ? explore_draft_columns(draft, key) : NULL;
}

const struct sql_relation *explore_draft_relation(const struct explore_draft *draft, const struct sql_source *source) {
    return source->query == NULL ? sql_relation_find(draft->schema, source->schema, source->name) : NULL;
}

/* ---- Tokens ---- */

const struct sql_token *explore_passage_token(const struct explore_passage *passage, struct sql_place place) {
    const struct sql_token *token = passage->tokens;
    while (token < passage->stop && is_before(token->place, place)) {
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
    return token->kind == SQL_TOKEN_STRING || token->kind == SQL_TOKEN_NUMBER || token->kind == SQL_TOKEN_VARIABLE ||
           sql_token_is(token, "true") || sql_token_is(token, "false");
}

bool explore_tokens_are_alike(const struct sql_token *a, const struct sql_token *b) {
    return (is_value(a) && is_value(b)) || (a->length == b->length && strncasecmp(a->start, b->start, a->length) == 0);
}

bool explore_tokens_end_alike(const struct sql_token *a, const struct sql_token *b) {
    for (; a->kind != SQL_TOKEN_END && explore_tokens_are_alike(a, b); a++) {
        b++;
    }
    return a->kind == SQL_TOKEN_END && b->kind == SQL_TOKEN_END;
}
