/* mix_steps.c - compiles `steps = ...` into instructions.
 *
 *   steps      step step ...
 *   step       statement [as NAME] [else action]   if(tests) action [else action]   each NAME action
 *              think(TIME)   p(NAME)   f(NAME)   expect(tests)   rollback   commit
 *   statement  r(T rows)  u s d: rows or predicate  q(T predicate)  w(T row|predicate, value[, if>=n])  i(T row, value)
 *              with :nowait, :skip, :1
 *   action     (steps)   rollback   commit
 *
 * After an error, parsing resumes at the next top-level step, so that all errors are reported. */
#include "workloads/mix/mix.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "sim/core/base/table_mode.h"

enum { NO_SLOT = -1, DEPTH_MAX = 16, SUGGESTION_BYTES = 160 };

/* Flags for the arguments and modifiers that a statement accepts. */
enum { ROW = 1, ROWS = 2, PREDICATE = 4, VALUE = 8, CHANGE = 16, PATIENCE = 32, LIMIT = 64 };

static const struct {
    char letter;
    enum step_kind kind;
    enum step_locking locking;
    unsigned takes;
} statements[] = {
    {'r', STEP_SELECT, LOCKING_NONE, ROWS},
    {'q', STEP_SELECT, LOCKING_NONE, PREDICATE | LIMIT},
    {'u', STEP_SELECT, LOCKING_UPDATE, ROWS | PREDICATE | PATIENCE | LIMIT},
    {'s', STEP_SELECT, LOCKING_SHARE, ROWS | PREDICATE | PATIENCE | LIMIT},
    {'w', STEP_UPDATE, LOCKING_NONE, ROW | PREDICATE | VALUE | CHANGE},
    {'d', STEP_DELETE, LOCKING_NONE, ROW | PREDICATE},
    {'i', STEP_INSERT, LOCKING_NONE, ROW | VALUE},
};
enum { STATEMENTS = sizeof statements / sizeof statements[0] };

static bool read_steps(struct mix_scope *scope, int depth);

static size_t emit(struct mix_scope *scope, const struct mix_instruction *instruction) {
    vector_push(&scope->type->program, *instruction);
    struct mix_instruction *added = &scope->type->program.items[scope->type->program.count - 1];
    added->loop_count = (uint32_t)scope->loop_count;
    return scope->type->program.count - 1;
}

static size_t emit_code(struct mix_scope *scope, enum mix_code code) {
    return emit(scope, &(struct mix_instruction){.code = code, .found = NO_SLOT});
}

/* Points the jump at index `from` to the next instruction that will be emitted. */
static void patch_jump(struct mix_scope *scope, size_t from) {
    scope->type->program.items[from].target = (uint32_t)scope->type->program.count;
}

/* ---- Statements ---- */

static bool read_rows(struct mix_scope *scope, struct mix_instruction *statement, bool several) {
    struct mix_reader *reader = scope->reader;
    do {
        if (statement->row_count == MIX_KEYS_MAX) {
            return mix_fail(reader, reader->at, "a statement has at most %d rows", MIX_KEYS_MAX);
        }
        if (!mix_read_sum(scope, &statement->rows[statement->row_count++])) {
            return false;
        }
    } while (several && mix_take(reader, ","));
    return true;
}

/* Adds a term to the type, and returns the sum that has only this term. */
static struct mix_sum add_single_term(struct mix_type *type, struct mix_term term) {
    struct mix_sum sum = {.first = (uint32_t)type->terms.count, .count = 1};
    vector_push(&type->terms, term);
    return sum;
}

static void negate_sum(struct mix_type *type, struct mix_sum sum) {
    for (uint32_t i = 0; i < sum.count; i++) {
        struct mix_term *term = &type->terms.items[sum.first + i];
        term->sign = -term->sign;
    }
}

/* Parses the value to write: `5`, `+=n`, `-=n`, `$b+1` or `@b+1`. The default is the transaction's number. `takes`
 * has a bit for each piece of syntax that this kind of statement allows. */
static bool read_value(struct mix_scope *scope, struct mix_instruction *statement, unsigned takes) {
    struct mix_reader *reader = scope->reader;
    if (!mix_take(reader, ",")) {
        struct mix_term number = {.kind = MIX_TERM_NUMBER, .sign = 1};
        statement->operand = add_single_term(scope->type, number);
        return true;
    }

    mix_skip_blanks(reader);
    const char *at = reader->at;
    bool subtracts = mix_take(reader, "-=");
    if (!subtracts && !mix_take(reader, "+=")) {
        return mix_read_value(scope, &statement->operand, &statement->source);
    }
    bool has_old_value = (takes & CHANGE) != 0;
    if (!has_old_value) {
        return mix_fail(reader, at, "a row that is inserted has no value to add to");
    }

    statement->form.value = VALUE_ADD;
    if (!mix_read_sum(scope, &statement->operand)) {
        return false;
    }
    if (subtracts) {
        negate_sum(scope->type, statement->operand);
    }
    return true;
}

/* Parses an optional condition such as `, if>=3`. */
static bool read_condition(struct mix_scope *scope, struct mix_instruction *statement) {
    struct mix_reader *reader = scope->reader;
    if (!mix_take(reader, ",")) {
        return true;
    }

    struct mix_test test = {0};
    const char *at = reader->at;
    if (!mix_take_word(reader, "if")) {
        return mix_fail(reader, at, "expected a condition, such as if=3");
    }
    if (!mix_read_operator(reader, &test.operator) || !mix_read_sum(scope, &test.right)) {
        return false;
    }

    if (statement->tests.count == MIX_ROW_TESTS_MAX) {
        return mix_fail(reader, at, "a statement has at most two tests besides bounds of the id");
    }
    statement->tests.items[statement->tests.count++] = test;
    return true;
}

static bool read_target(struct mix_scope *scope, struct mix_instruction *statement, unsigned takes) {
    struct mix_reader *reader = scope->reader;
    bool scans = mix_sees_predicate(reader);
    const char *at = reader->at;
    if (scans && (takes & PREDICATE) == 0) {
        return mix_fail(reader, at, "expected a row, not a predicate");
    }
    if (!scans && (takes & (ROW | ROWS)) == 0) {
        return mix_fail(reader, at, "expected a predicate, such as *, v=0 or id<=2");
    }

    statement->form.scan = scans;
    if (scans) {
        return mix_read_predicate(scope, statement);
    }
    return read_rows(scope, statement, /* several */ (takes & ROWS) != 0);
}

/* Parses a distribution of times in brackets. */
static bool read_duration(struct mix_reader *reader, struct distribution *duration) {
    char buffer[128];
    if (!mix_expect(reader, "(")) {
        return false;
    }

    mix_skip_blanks(reader);
    const char *at = reader->at;
    if (!mix_read_until_bracket(reader, buffer, sizeof buffer) || !mix_expect(reader, ")")) {
        return false;
    }
    return mix_parse_option(reader, at, &(struct option){.type = OPTION_DISTRIBUTION}, buffer, duration);
}

/* Parses a lock hint: `key` for an s step, `nokey` for a u step, or `range` for any read. */
static bool take_lock_hint(struct mix_reader *reader, struct mix_instruction *statement) {
    enum step_locking locking = statement->form.locking;
    const char *weak_hint = locking == LOCKING_SHARE ? "key" : "nokey";
    if (locking != LOCKING_NONE && mix_take_word(reader, weak_hint)) {
        statement->weak_lock = true;
        return true;
    }
    if (statement->form.kind == STEP_SELECT && mix_take_word(reader, "range")) {
        statement->holds_range = true;
        return true;
    }
    return false;
}

static bool take_patience(struct mix_reader *reader, struct step *form) {
    if (mix_take_word(reader, "nowait")) {
        form->patience = PATIENCE_NOWAIT;
        return true;
    }
    if (mix_take_word(reader, "skip")) {
        form->patience = PATIENCE_SKIP_LOCKED;
        return true;
    }
    return false;
}

static bool read_limit(struct mix_reader *reader, struct step *form, unsigned takes) {
    const char *at = reader->at;
    int64_t limit;
    if (!mix_read_integer(reader, "a limit of rows", &limit)) {
        return false;
    }

    bool is_allowed = (takes & LIMIT) != 0 && form->scan;
    if (!is_allowed || limit < 1 || limit > INT32_MAX) {
        return mix_fail(reader, at, "a limit must be 1 or more, and needs q, u or s with a predicate");
    }
    form->limit = (int32_t)limit;
    return true;
}

static bool ends_with_statement(const struct mix_type *type) {
    size_t count = type->program.count;
    return count > 0 && type->program.items[count - 1].code == MIX_STATEMENT;
}

/* Parses one modifier behind its colon, such as `nowait` or the row limit `1`. */
static bool read_modifier(struct mix_scope *scope, struct mix_instruction *statement, unsigned takes) {
    struct mix_reader *reader = scope->reader;
    const char *at = reader->at;
    if (isdigit((unsigned char)*at)) {
        return read_limit(reader, &statement->form, takes);
    }
    if (take_lock_hint(reader, statement)) {
        return true;
    }

    if (mix_take_word(reader, "joined")) {
        if (!ends_with_statement(scope->type)) {
            return mix_fail(reader, at, "a step with `:joined` must directly follow a statement");
        }
        statement->form.flags |= STEP_NO_TRIP; /* it shares the previous statement's round trip */
        return true;
    }

    if (mix_take_word(reader, "cost")) {
        statement->form.flags |= STEP_NO_COST; /* the given time replaces cost.statement */
        return read_duration(reader, &statement->think);
    }

    if (take_patience(reader, &statement->form)) {
        bool allows_nowait_or_skip = (takes & PATIENCE) != 0;
        if (!allows_nowait_or_skip) {
            return mix_fail(reader, at, ":nowait and :skip are allowed only after u and s");
        }
        return true;
    }

    return mix_fail(
        reader, at,
        "expected nowait, skip, cost(..), joined, range, key (after s), nokey (after u), or a limit of rows");
}

static void remember_rows(struct mix_scope *scope, struct mix_instruction *statement) {
    for (size_t i = 0; i < statement->row_count; i++) {
        statement->seen[i] = NO_SLOT;
        if (statement->form.kind == STEP_SELECT) {
            mix_remember(scope, statement->table, &statement->rows[i], &statement->seen[i], &statement->seen_of_set[i]);
        }
    }
}

/* Parses an optional `as NAME`. NAME becomes the id of the first row found, and $NAME its value. */
static bool read_binding(struct mix_scope *scope, struct mix_instruction *statement) {
    struct mix_reader *reader = scope->reader;
    char name[MIX_NAME_MAX + 1];
    if (!mix_take_word(reader, "as")) {
        return true;
    }

    mix_skip_blanks(reader);
    const char *at = reader->at;
    if (!mix_read_name(reader, "a name for the row", name)) {
        return false;
    }
    if (statement->form.kind != STEP_SELECT || !statement->form.scan) {
        return mix_fail(reader, at, "`as` is allowed only after q, u or s with a predicate");
    }

    struct mix_variable *variable = mix_add_variable(reader, scope->type, at, name);
    if (variable == NULL) {
        return false;
    }
    variable->source = MIX_FOUND;
    variable->table = statement->table;
    /* The id is known only at run time, so it gets one of the `held` slots, as the value of a sequence does. */
    variable->slot = (uint16_t)scope->type->held_count++;
    if (scope->type->held_count > MIX_HELD_MAX) {
        return mix_fail(reader, at, "a transaction has at most %d sequences and found rows", MIX_HELD_MAX);
    }

    statement->found = variable->slot;
    /* Reserve the slot for the row's value, so that later steps can use $NAME. */
    struct mix_term id = {.kind = MIX_TERM_HELD, .slot = variable->slot, .sign = 1};
    struct mix_sum row = add_single_term(scope->type, id);
    mix_remember(scope, statement->table, &row, &statement->seen[0], &statement->seen_of_set[0]);
    return true;
}

/* Parses the brackets of a statement, such as `(account a, -=n, if>=n)`. */
static bool read_arguments(struct mix_scope *scope, struct mix_instruction *statement, unsigned takes) {
    struct mix_reader *reader = scope->reader;
    if (!mix_expect(reader, "(") || !mix_read_table_name(reader, &statement->table)) {
        return false;
    }
    if (!read_target(scope, statement, takes)) {
        return false;
    }

    if ((takes & VALUE) != 0 && !read_value(scope, statement, takes)) {
        return false;
    }
    if ((takes & CHANGE) != 0 && !read_condition(scope, statement)) {
        return false;
    }
    return mix_expect(reader, ")");
}

/* Parses a statement behind its letter. `kind` is the letter's index in `statements`. */
static bool read_statement(struct mix_scope *scope, size_t kind) {
    struct mix_reader *reader = scope->reader;
    unsigned takes = statements[kind].takes; /* a bit for each piece of syntax that it allows */
    struct mix_instruction statement = {.code = MIX_STATEMENT,
                                        .found = NO_SLOT,
                                        .seen = {NO_SLOT},
                                        .form = {.kind = statements[kind].kind, .locking = statements[kind].locking}};
    if (!read_arguments(scope, &statement, takes)) {
        return false;
    }

    while (*reader->at == ':') {
        reader->at++;
        if (!read_modifier(scope, &statement, takes)) {
            return false;
        }
    }

    remember_rows(scope, &statement);
    if (!read_binding(scope, &statement)) {
        return false;
    }

    if (statement.form.kind == STEP_INSERT) {
        reader->mix->tables.items[statement.table].grows = true;
    }
    if (statement.form.kind != STEP_SELECT || statement.form.locking != LOCKING_NONE) {
        scope->type->writes = true;
    }
    emit(scope, &statement);
    return true;
}

/* ---- The other steps ---- */

/* Parses the rest of `l(account, AX)`. */
static bool read_lock_table(struct mix_scope *scope) {
    struct mix_reader *reader = scope->reader;
    struct mix_instruction lock = {.code = MIX_LOCK_TABLE, .found = NO_SLOT, .form = {.kind = STEP_LOCK_TABLE}};
    if (!mix_expect(reader, "(") || !mix_read_table_name(reader, &lock.table) || !mix_expect(reader, ",")) {
        return false;
    }

    for (int mode = 0; mode < TABLE_MODES; mode++) {
        if (mix_take_word(reader, table_mode_names[mode])) {
            lock.form.operand = mode;
            emit(scope, &lock);
            return mix_expect(reader, ")");
        }
    }
    return mix_fail(reader, reader->at, "expected a mode of LOCK TABLE: AS, RS, RX, SUX, S, SRX, X or AX");
}

static bool read_think(struct mix_scope *scope) {
    struct mix_instruction think = {.code = MIX_THINK, .found = NO_SLOT};
    if (!read_duration(scope->reader, &think.think)) {
        return false;
    }
    emit(scope, &think);
    return true;
}

static bool read_then(struct mix_scope *scope, const char *at, int depth) {
    if (depth > 0 || scope->type->program.count == 0 || mix_is_at_end(scope->reader)) {
        return mix_fail(scope->reader, at, "`then` must stand between two steps, outside of brackets");
    }
    scope->savepoint_count = 0;
    emit_code(scope, MIX_THEN);
    return true;
}

/* Parses the rest of `p(NAME)`, which sets a savepoint, or of `f(NAME)`, which rolls back to it. */
static bool read_savepoint(struct mix_scope *scope, enum mix_code code) {
    struct mix_reader *reader = scope->reader;
    char name[MIX_NAME_MAX + 1];
    if (!mix_expect(reader, "(")) {
        return false;
    }
    mix_skip_blanks(reader);
    const char *at = reader->at;
    if (!mix_read_name(reader, "the name of a savepoint", name) || !mix_expect(reader, ")")) {
        return false;
    }

    size_t number = 0;
    while (number < scope->savepoint_count && strcmp(scope->savepoints[number].name, name) != 0) {
        number++;
    }
    bool is_new = number == scope->savepoint_count;
    if (code == MIX_ROLLBACK_TO && is_new) {
        return mix_fail(reader, at, "no savepoint `%s` is set on every path to this step", name);
    }
    if (number == STEP_SAVEPOINTS_MAX) {
        return mix_fail(reader, at, "a transaction has at most %d savepoints", STEP_SAVEPOINTS_MAX);
    }

    if (is_new) {
        snprintf(scope->savepoints[number].name, MIX_NAME_MAX + 1, "%s", name);
        scope->savepoint_count++;
    }
    emit(scope, &(struct mix_instruction){.code = code, .found = NO_SLOT, .savepoint = (int)number});
    return true;
}

static bool read_tests_of(struct mix_scope *scope, enum mix_code code) {
    struct mix_instruction test = {.code = code, .found = NO_SLOT};
    if (!mix_expect(scope->reader, "(") || !mix_read_tests(scope, &test.tests) || !mix_expect(scope->reader, ")")) {
        return false;
    }
    emit(scope, &test);
    return true;
}

/* The steps that end a transaction. */
static const struct {
    const char *word;
    enum mix_code code;
} endings[] = {{"rollback", MIX_ROLLBACK}, {"retry", MIX_RETRY}, {"commit", MIX_COMMIT}};
enum { ENDINGS = sizeof endings / sizeof endings[0] };

/* Parses `rollback`, `commit` or steps in brackets. A savepoint set inside the brackets is not visible outside. */
static bool read_action(struct mix_scope *scope, int depth) {
    struct mix_reader *reader = scope->reader;
    for (size_t i = 0; i < ENDINGS; i++) {
        if (mix_take_word(reader, endings[i].word)) {
            emit_code(scope, endings[i].code);
            return true;
        }
    }

    if (!mix_sees(reader, "(")) {
        return mix_fail(reader, reader->at, "expected `rollback`, `commit`, `retry`, or steps in brackets");
    }
    if (depth == DEPTH_MAX) {
        return mix_fail(reader, reader->at, "brackets are nested at most %d deep", DEPTH_MAX);
    }

    size_t savepoints = scope->savepoint_count;
    bool good = mix_expect(reader, "(") && read_steps(scope, depth + 1) && mix_expect(reader, ")");
    scope->savepoint_count = savepoints;
    return good;
}

/* Parses the optional `else` branch, which runs if the statement fails or finds no row. */
static bool read_else(struct mix_scope *scope, int depth) {
    if (!mix_take_word(scope->reader, "else")) {
        return true;
    }
    size_t branch = emit_code(scope, MIX_ELSE);
    bool good = read_action(scope, depth);
    patch_jump(scope, branch);
    return good;
}

static bool read_if(struct mix_scope *scope, int depth) {
    if (!read_tests_of(scope, MIX_IF)) {
        return false;
    }

    size_t branch = scope->type->program.count - 1;
    bool good = read_action(scope, depth);
    if (!good || !mix_take_word(scope->reader, "else")) {
        patch_jump(scope, branch);
        return good;
    }

    /* The first branch ends with a jump past the second. */
    size_t past = emit_code(scope, MIX_JUMP);
    patch_jump(scope, branch);
    good = read_action(scope, depth);
    patch_jump(scope, past);
    return good;
}

/* Parses the rest of `each SET (STEPS)`. Emits MIX_EACH, the body, and a MIX_AGAIN that jumps back. */
static bool read_each(struct mix_scope *scope, int depth) {
    struct mix_reader *reader = scope->reader;
    char name[MIX_NAME_MAX + 1];
    mix_skip_blanks(reader);
    const char *at = reader->at;
    if (!mix_read_name(reader, "a set", name)) {
        return false;
    }

    int variable = mix_find_variable(scope->type, name);
    size_t count = variable >= 0 ? scope->type->variables.items[variable].count : 0;
    if (count == 0) {
        return mix_fail(reader, at, "`%s` is not a set: `let %s[3] = ..` would make it one", name, name);
    }
    bool is_in_loop = scope->loop_count > 0;
    if (is_in_loop) {
        return mix_fail(reader, at, "`each` loops cannot be nested");
    }

    scope->loop_count = count;
    size_t loop = emit_code(scope, MIX_EACH);
    bool good = read_action(scope, depth);
    size_t again = emit_code(scope, MIX_AGAIN);
    scope->type->program.items[again].target = (uint32_t)loop + 1; /* the first instruction of the body */
    scope->loop_count = 0;
    patch_jump(scope, loop); /* the target of MIX_EACH is the instruction behind the loop */
    return good;
}

/* ---- Lists of steps ---- */

static const char *const step_words[] = {"rollback", "commit", "think", "if",     "each",
                                         "expect",   "then",   "retry", "connect"};
enum { STEP_WORDS = sizeof step_words / sizeof step_words[0] };

static bool unknown_step(struct mix_scope *scope, const char *at, const char *word) {
    char suggestion[SUGGESTION_BYTES];
    const char *hint = text_suggestion(suggestion, sizeof suggestion, word, step_words, STEP_WORDS);
    if (hint[0] == '\0') {
        hint = "; steps are r w u s q i d l p f think if each expect then retry connect rollback commit";
    }
    return mix_fail(scope->reader, at, "unknown step `%s`%s", word, hint);
}

/* Parses the rest of a step that does not end the transaction. Its first word stands at `at`. */
static bool read_step_after_word(struct mix_scope *scope, const char *word, const char *at, int depth) {
    for (size_t i = 0; i < STATEMENTS; i++) {
        if (word[0] == statements[i].letter && word[1] == '\0') {
            return read_statement(scope, i) && read_else(scope, depth);
        }
    }

    if (strcmp(word, "then") == 0) {
        return read_then(scope, at, depth);
    }
    if (strcmp(word, "l") == 0) {
        return read_lock_table(scope);
    }
    if (strcmp(word, "if") == 0) {
        return read_if(scope, depth);
    }
    if (strcmp(word, "each") == 0) {
        return read_each(scope, depth);
    }
    if (strcmp(word, "think") == 0) {
        return read_think(scope);
    }
    if (strcmp(word, "connect") == 0) {
        scope->type->connects = true;
        emit_code(scope, MIX_CONNECT);
        return true;
    }
    if (strcmp(word, "expect") == 0) {
        return read_tests_of(scope, MIX_EXPECT);
    }
    if (strcmp(word, "p") == 0) {
        return read_savepoint(scope, MIX_SAVEPOINT);
    }
    if (strcmp(word, "f") == 0) {
        return read_savepoint(scope, MIX_ROLLBACK_TO);
    }
    return unknown_step(scope, at, word);
}

/* Parses one step. Sets *ends if the step ends the transaction. */
static bool read_step(struct mix_scope *scope, int depth, bool *ends) {
    struct mix_reader *reader = scope->reader;
    char word[MIX_NAME_MAX + 1];
    mix_skip_blanks(reader);
    const char *at = reader->at;
    if (!mix_read_name(reader, "a step", word)) {
        return false;
    }
    for (char *letter = word; *letter != '\0'; letter++) {
        *letter = (char)tolower((unsigned char)*letter);
    }

    for (size_t i = 0; i < ENDINGS; i++) {
        if (strcmp(word, endings[i].word) == 0) {
            emit_code(scope, endings[i].code);
            *ends = true;
            return true;
        }
    }

    if (scope->type->program.count >= MIX_STEPS_MAX) {
        return mix_fail(reader, at, "a transaction has at most %d steps", MIX_STEPS_MAX);
    }
    return read_step_after_word(scope, word, at, depth);
}

/* Guesses whether a step starts at `at`. Used to recover from an error. */
static bool looks_like_step(const char *at) {
    size_t length = mix_name_length(at);
    if (length == 1) {
        return strchr("rwusqidlpf", *at) != NULL && at[1] == '(';
    }

    for (size_t i = 0; i < STEP_WORDS; i++) {
        if (length == strlen(step_words[i]) && strncmp(at, step_words[i], length) == 0) {
            return true;
        }
    }
    return false;
}

/* Recovers from an error by skipping to the next top-level step. */
static void skip_step(struct mix_reader *reader, const char *from) {
    int depth = 0;
    const char *previous_word = from;
    reader->failed = false; /* the next error is reported again */

    for (reader->at = from + 1; *reader->at != '\0'; reader->at++) {
        bool starts_word = reader->at[-1] == ' ' && *reader->at != ' ';
        if (depth == 0 && starts_word) {
            /* The action behind an `else` or an `if` is still a part of the faulty step. */
            bool is_action = strncmp(previous_word, "else ", strlen("else ")) == 0 ||
                             strncmp(previous_word, "if(", strlen("if(")) == 0;
            if (!is_action && looks_like_step(reader->at)) {
                return;
            }
            previous_word = reader->at;
        }

        if (*reader->at == '(') {
            depth++;
        } else if (*reader->at == ')') {
            depth--;
        }
    }
}

/* A type with several connections takes the further ones after its first step. */
static void imply_connect(struct mix_scope *scope) {
    if (scope->type->rules.connections > 1 && scope->implied_connect == 0) {
        scope->implied_connect = 1 + emit_code(scope, MIX_CONNECT);
    }
}

/* Parses steps up to the closing bracket or the end. At the top level, a faulty step is reported and skipped, so the
 * result can be true after an error. */
static bool read_steps(struct mix_scope *scope, int depth) {
    struct mix_reader *reader = scope->reader;
    bool is_in_brackets = depth > 0;
    if (is_in_brackets && mix_sees(reader, ")")) {
        return mix_fail(reader, reader->at, "there is no step in the brackets");
    }

    bool has_ended = false;
    while (!mix_is_at_end(reader)) {
        if (is_in_brackets && mix_sees(reader, ")")) {
            break;
        }

        const char *from = reader->at;
        if (has_ended) {
            return mix_fail(reader, from, "this step is never reached: the transaction has ended before it");
        }
        if (!read_step(scope, depth, &has_ended)) {
            if (is_in_brackets) {
                return false;
            }
            skip_step(reader, from);
            scope->has_skipped_step = true;
        }

        /* A type with several connections takes the further ones after its first step. Later calls do nothing. */
        if (!is_in_brackets && !has_ended) {
            imply_connect(scope);
        }
    }
    return true;
}

void mix_read_steps(struct mix_reader *reader, struct mix_type *type) {
    struct mix_scope scope = {.reader = reader, .type = type};
    if (mix_is_at_end(reader)) {
        mix_fail(reader, reader->at, "there is no step");
        return;
    }

    read_steps(&scope, 0);
    if (type->connects && scope.implied_connect > 0) { /* an explicit `connect` replaces the implied one */
        struct mix_instruction *implied = &type->program.items[scope.implied_connect - 1];
        implied->code = MIX_JUMP;
        implied->target = (uint32_t)scope.implied_connect; /* the next instruction, so the jump does nothing */
    } else if (type->connects && type->rules.connections == 0) {
        type->rules.connections = 2;
    }
    emit_code(&scope, MIX_COMMIT);
}
