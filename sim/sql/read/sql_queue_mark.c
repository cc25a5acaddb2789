/* sql_queue_mark.c - reads the marks `-- queue TABLE: CONDITION` and `-- idle TYPE` (workloads/sql/sql_queue.h).
 *
 * Prose begins with these words too. Only the whole load tells it from a mark, so this file keeps each candidate. */
#include <string.h>
#include <strings.h>

#include "sim/sql/read/sql_mention.h"
#include "sim/sql/read/sql_prose.h"
#include "sim/sql/read/sql_reader.h"
#include "sim/sql/read/sql_tokens.h"

static const char *text_of(struct sql_reader *reader, const struct sql_token *from, const struct sql_token *to) {
    size_t length = to > from ? (size_t)(to[-1].start + to[-1].length - from->start) : 0;
    return sql_arena_string(reader->arena, length > 0 ? from->start : "", length);
}

static struct sql_tokens tokens_of(struct sql_reader *reader, const char *from, const char *to) {
    const char *text = sql_arena_string(reader->arena, from, (size_t)(to - from));
    return sql_tokens_read(reader->arena, text, reader->lexer.place, reader->lexer.dialect);
}

/* Reads a name such as shop."Job" or send-mail, and returns its last part. Returns NULL at the end of the tokens. */
static const char *read_name(struct sql_reader *reader, const struct sql_token **token) {
    const struct sql_token *first = sql_tokens_skip_qualifiers(*token);
    if (first->kind == SQL_TOKEN_END) {
        return NULL;
    }

    const struct sql_token *last = first;
    while (last[1].kind != SQL_TOKEN_END && last[1].start == last->start + last->length &&
           !sql_tokens_begin(last + 1, ",|;|=")) {
        last++;
    }
    *token = last + 1;
    return last == first ? sql_token_text(reader->arena, first, reader->lexer.dialect) : text_of(reader, first, *token);
}

/* Reads one type, or several with commas. Any further word makes the line prose. */
static void read_idle(struct sql_reader *reader, const struct sql_token *token, struct sql_idle_mark mark) {
    size_t earlier = reader->script->idle_marks.count;
    while (token->kind != SQL_TOKEN_END) {
        mark.type = read_name(reader, &token);
        sql_push(reader->arena, &reader->script->idle_marks, mark);
        if (token->kind != SQL_TOKEN_END && !sql_tokens_begin(token, ",|;|and")) {
            reader->script->idle_marks.count = earlier;
            return;
        }
        token += sql_phrase_at(token, ",|;|and");
    }
}

/* Adds the comments that continue the line, as those below a watch do. One with the line's own indent needs AND or OR. */
static void add_lines_below(const struct sql_reader *reader, const struct sql_token *comment, struct text *out) {
    size_t indent = strspn(comment->start, "- \t");
    for (const char *end = comment->start + comment->length;;) {
        const char *next = end + strspn(end, " \t\n");
        if (!sql_begins_with(next, "--") || !sql_prose_continues_query(end, next)) {
            return;
        }

        end = sql_line_end(next, reader->lexer.end);
        const char *words = next + strspn(next, "- \t");
        SCOPED_TEXT(line);
        text_add(&line, "%.*s", (int)(end - words), words);
        if ((size_t)(words - next) <= indent && !sql_mentions_first(text_string(&line), SQL_STANDARD, "and|or")) {
            return;
        }
        text_add(out, "\n%s", text_string(&line));
    }
}

/* Returns NULL for `none`. */
static const char *read_condition(struct sql_reader *reader, const struct sql_token *comment, const char *from,
                                  const char *to) {
    SCOPED_TEXT(lines);
    text_add(&lines, " %.*s", (int)(to - from), from);
    add_lines_below(reader, comment, &lines);

    struct sql_tokens tokens = tokens_of(reader, lines.bytes, lines.bytes + lines.length);
    const struct sql_token *first = tokens.items + sql_phrase_at(tokens.items, "where");
    const struct sql_token *end = tokens.items + tokens.count;
    if (end > first && sql_token_is(end - 1, ";")) {
        end--;
    }
    const char *condition = text_of(reader, first, end);
    return strcasecmp(condition, "none") == 0 ? NULL : condition;
}

/* Reads `TABLE [for TYPE] [after TABLE]`, and returns whether nothing else follows. */
static bool read_head(struct sql_reader *reader, const struct sql_token *token, struct sql_queue *queue) {
    const struct sql_token *name = token;
    queue->table = read_name(reader, &token);
    queue->written = text_of(reader, name, token);
    while (sql_tokens_begin(token, "for|after") && token[1].kind != SQL_TOKEN_END) {
        const char **option = sql_token_is(token, "for") ? &queue->worker : &queue->source;
        if (*option != NULL) {
            return false;
        }
        token++;
        *option = read_name(reader, &token);
    }
    return token->kind == SQL_TOKEN_END;
}

void sql_queue_mark_read(struct sql_reader *reader, const struct sql_token *comment, bool begins_line) {
    bool is_block = sql_begins_with(comment->start, "/*");
    const char *word = comment->start + strspn(comment->start, "-#/* \t");
    const char *end = comment->start + comment->length - (is_block ? strlen("*/") : 0);
    size_t length = strcspn(word, ": \t\n");
    const char *rest = word + length + strspn(word + length, ": \t");
    if (!sql_mark_is_among(word, length, SQL_WORDS("queue", "idle")) || rest >= end) {
        return;
    }

    bool begins_sentence = sql_begins_with(word, "Queue") || sql_begins_with(word, "Idle");
    bool is_usual = begins_line && !is_block && !begins_sentence && *sql_behind_blanks(word + length) != ':';
    if (sql_mark_is_among(word, length, SQL_WORDS("idle"))) {
        struct sql_idle_mark mark = {.place = comment->place, .is_usual = is_usual};
        read_idle(reader, tokens_of(reader, rest, end).items, mark);
        return;
    }

    const char *colon = memchr(rest, ':', (size_t)(end - rest));
    struct sql_queue queue = {.place = comment->place, .is_usual = is_usual};
    bool has_head = read_head(reader, tokens_of(reader, rest, colon != NULL ? colon : end).items, &queue);
    queue.is_malformed = !has_head || colon == NULL;
    queue.condition = read_condition(reader, comment, queue.is_malformed ? rest : colon + 1, end);
    if (queue.table != NULL) {
        sql_push(reader->arena, &reader->script->queues, queue);
    }
}
