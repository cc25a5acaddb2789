#include "workloads/sql/sql_guard.h"

#include <ctype.h>
#include <string.h>

#include "sim/core/base/text/text.h"

static bool is_same(const char *text, const char *other) { return strcmp(text, other) == 0; }

static bool is_among(const char *text, const char *const *choices) {
    for (; *choices != NULL; choices++) {
        if (is_same(text, *choices)) {
            return true;
        }
    }
    return false;
}
#define IS(text, ...) is_among(text, (const char *const[]){__VA_ARGS__, NULL})

/* ---- Phrases ---- */

/* Returns the next token that is no comment and no table name, or NULL. Names are in lower case and without quotes. */
static const char *take_word(struct sql_arena *arena, struct sql_lexer *lexer) {
    struct sql_token token;
    while (sql_token_read(lexer, &token)) {
        struct sql_lexer rest = *lexer;
        struct sql_token next = sql_token_next(&rest);
        if (token.kind == SQL_TOKEN_COMMENT || sql_token_is(&token, ".") || sql_token_is(&next, ".")) {
            continue;
        }
        if (token.kind != SQL_TOKEN_WORD && token.kind != SQL_TOKEN_NAME) {
            return sql_arena_string(arena, token.start, token.length);
        }

        char *name = sql_token_text(arena, &token, lexer->dialect);
        for (char *at = name; *at != '\0'; at++) {
            *at = (char)tolower((unsigned char)*at);
        }
        return name;
    }
    return NULL;
}

/* Moves the words into the list, as one phrase. */
static void end_phrase(struct sql_arena *arena, struct text *words, struct sql_phrases *list) {
    if (list == NULL || words->length == 0) {
        return;
    }

    const char *text = sql_arena_string(arena, words->bytes, words->length);
    struct sql_phrase phrase = {.text = text, .column = "", .value = ""};
    size_t first_length = strcspn(text, " ");
    if (strncmp(text + first_length, " = ", strlen(" = ")) == 0) {
        phrase.column = sql_arena_string(arena, text, first_length);
        phrase.value = text + first_length + strlen(" = ");
    }
    sql_push(arena, list, phrase);
    text_clear(words);
}

struct sql_guard sql_guard_read(struct sql_arena *arena, struct sql_lexer lexer) {
    struct sql_guard guard = {0};
    struct sql_phrases *list = NULL; /* NULL outside SET and WHERE */
    SCOPED_TEXT(words);
    int depth = 0;
    for (const char *word = take_word(arena, &lexer); word != NULL; word = take_word(arena, &lexer)) {
        bool is_in_set = list == &guard.assignments && depth == 0;
        bool is_separator = (is_in_set && IS(word, ",")) || (list == &guard.tests && IS(word, "and", "or"));
        bool ends_clause = (is_in_set && IS(word, "from")) || (depth == 0 && IS(word, "returning", "order", "limit"));

        if (IS(word, "(")) {
            depth++;
        } else if (IS(word, ")")) {
            depth--;
        } else if (depth == 0 && IS(word, "set")) {
            list = &guard.assignments;
        } else if (depth == 0 && IS(word, "where")) {
            end_phrase(arena, &words, list);
            list = guard.assignments.count > 0 ? &guard.tests : NULL;
        } else if (ends_clause) {
            end_phrase(arena, &words, list);
            list = NULL;
        } else if (is_separator) {
            end_phrase(arena, &words, list);
        } else if (list != NULL) {
            text_add(&words, "%s%s", words.length > 0 ? " " : "", word);
        }
    }
    end_phrase(arena, &words, list);
    return guard;
}

/* ---- A skipped rewrite ---- */

/* Whether the text consists of these parts, with one space between them. */
static bool spells(const char *text, const char *const *parts) {
    SCOPED_TEXT(joined);
    for (; *parts != NULL; parts++) {
        text_add(&joined, "%s%s", joined.length > 0 ? " " : "", *parts);
    }
    return is_same(text, text_string(&joined));
}
#define SPELLS(text, ...) spells(text, (const char *const[]){__VA_ARGS__, NULL})

static bool is_stamp(const char *value) {
    return IS(value, "now", "now 3", "now 6", "current_timestamp", "localtimestamp", "clock_timestamp",
              "statement_timestamp", "current_date", "unix_timestamp", "unixepoch", "datetime 'now'");
}

/* Whether the test rejects a row because its column has this value already. */
static bool excludes(const char *test, const char *column, const char *value) {
    static const char *const operators[] = {"<>", "!=", "<", ">", "is distinct from", "is not"};
    for (size_t i = 0; i < sizeof operators / sizeof *operators; i++) {
        if (SPELLS(test, column, operators[i], value) || SPELLS(test, value, operators[i], column)) {
            return true;
        }
    }
    if (SPELLS(test, "not", column, "=", value) || SPELLS(test, "not", column, "<=>", value)) {
        return true;
    }

    if (IS(value, "true", "1")) {
        return SPELLS(test, "not", column) || SPELLS(test, column, "= false") || SPELLS(test, "false =", column) ||
               SPELLS(test, column, "is false") || SPELLS(test, column, "= 0");
    }
    if (IS(value, "false", "0")) {
        return SPELLS(test, column) || SPELLS(test, column, "= true") || SPELLS(test, "true =", column) ||
               SPELLS(test, column, "is true") || SPELLS(test, column, "= 1");
    }

    /* A stamp is renewed only if it is old, as in seen < now() - interval '1 minute'. */
    SCOPED_TEXT(is_old);
    text_add(&is_old, "%s < %s - ", column, value);
    return is_stamp(value) && strncmp(test, is_old.bytes, is_old.length) == 0;
}

static bool is_excluded(const struct sql_guard *guard, const struct sql_phrase *assignment) {
    for (size_t i = 0; i < guard->tests.count; i++) {
        if (excludes(guard->tests.items[i].text, assignment->column, assignment->value)) {
            return true;
        }
    }
    return false;
}

bool sql_guard_skips_rewrite(const struct sql_guard *guard) {
    bool skips = false;
    for (size_t i = 0; i < guard->assignments.count; i++) {
        const struct sql_phrase *assignment = &guard->assignments.items[i];
        if (is_excluded(guard, assignment)) {
            skips = true;
        } else if (!is_stamp(assignment->value)) {
            return false; /* the WHERE also skips real work */
        }
    }
    return skips;
}

/* ---- The row ---- */

static bool names_row(const struct sql_guard *guard, const struct sql_phrase *test) {
    for (size_t i = 0; i < guard->assignments.count; i++) {
        if (is_same(guard->assignments.items[i].column, test->column)) {
            return false;
        }
    }
    return test->column[0] != '\0';
}

bool sql_guard_names_row(const struct sql_guard *guard) {
    for (size_t i = 0; i < guard->tests.count; i++) {
        if (names_row(guard, &guard->tests.items[i])) {
            return true;
        }
    }
    return false;
}

bool sql_guard_names_other_row(const struct sql_guard *guard, const struct sql_guard *other) {
    for (size_t i = 0; i < guard->tests.count; i++) {
        const struct sql_phrase *test = &guard->tests.items[i];
        for (size_t k = 0; k < other->tests.count; k++) {
            const struct sql_phrase *other_test = &other->tests.items[k];
            bool differs = is_same(test->column, other_test->column) && !is_same(test->value, other_test->value);
            if (differs && names_row(guard, test) && names_row(other, other_test)) {
                return true;
            }
        }
    }
    return false;
}
