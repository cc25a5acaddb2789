/* sql_queue_mark.c - reads the marks `-- queue TABLE: CONDITION` and `-- idle TYPE` (workloads/sql/sql_queue.h). */
#include <string.h>
#include <strings.h>

#include "sim/sql/read/sql_reader.h"
#include "sim/sql/read/sql_tokens.h"

static const char *text_of(struct sql_reader *reader, const struct sql_token *from, const struct sql_token *to) {
    size_t length = to > from ? (size_t)(to[-1].start + to[-1].length - from->start) : 0;
    return sql_arena_string(reader->arena, length > 0 ? from->start : "", length);
}

/* Returns the token behind a name such as shop.job. */
static const struct sql_token *skip_name(const struct sql_token *token) {
    token = sql_tokens_skip_qualifiers(token);
    return token->kind == SQL_TOKEN_END ? token : token + 1;
}

static struct sql_tokens tokens_of(struct sql_reader *reader, const char *from, const char *to) {
    const char *text = sql_arena_string(reader->arena, from, (size_t)(to - from));
    return sql_tokens_read(reader->arena, text, reader->lexer.place, reader->lexer.dialect);
}

/* Reads `WORD NAME` if it stands at *token. Returns the name, or NULL. */
static const char *read_option(struct sql_reader *reader, const struct sql_token **token, const char *word) {
    if (!sql_token_is(*token, word) || (*token)[1].kind == SQL_TOKEN_END) {
        return NULL;
    }
    *token = skip_name(*token + 1);
    return sql_token_text(reader->arena, *token - 1, reader->lexer.dialect);
}

/* Returns NULL for `none`. */
static const char *read_condition(struct sql_reader *reader, struct sql_tokens tokens) {
    const struct sql_token *end = tokens.items + tokens.count;
    if (tokens.count > 0 && sql_token_is(end - 1, ";")) {
        end--;
    }
    const char *condition = text_of(reader, tokens.items, end);
    return strcasecmp(condition, "none") == 0 ? NULL : condition;
}

bool sql_queue_mark_read(struct sql_reader *reader, const struct sql_token *comment, const char *text) {
    const char *end = comment->start + comment->length;
    const char *colon = memchr(text, ':', (size_t)(end - text));
    if (!sql_begins_with(text, "queue ") && !sql_begins_with(text, "idle ")) {
        return false;
    }

    struct sql_tokens head = tokens_of(reader, text, colon != NULL ? colon : end);
    const struct sql_token *name = head.items + 1, *behind = skip_name(name);
    if (sql_token_is(head.items, "idle")) {
        bool is_mark = head.count == 2 && colon == NULL;
        if (is_mark) {
            sql_push(reader->arena, &reader->script->idle_types, text_of(reader, name, behind));
        }
        return is_mark;
    }

    const struct sql_token *rest = behind;
    const char *worker = read_option(reader, &rest, "for");
    const char *source = read_option(reader, &rest, "after");
    if (colon == NULL || head.count < 2 || rest->kind != SQL_TOKEN_END) {
        return false;
    }

    struct sql_queue queue = {.table = sql_token_text(reader->arena, behind - 1, reader->lexer.dialect),
                              .written = text_of(reader, name, behind),
                              .source = source,
                              .worker = worker,
                              .condition = read_condition(reader, tokens_of(reader, colon + 1, end)),
                              .place = comment->place};
    sql_push(reader->arena, &reader->script->queues, queue);
    return true;
}
