/* sql_plain.c - cleans SQL that was saved on Windows, or pasted from a web page or from Markdown (sql_plain.h).
 *
 * The encoding and the line ends come first, because the other steps need UTF-8 lines. Markdown's prose becomes
 * comments next, so that an apostrophe in it opens no string. Quotes and blanks come last. That step needs the
 * lexer, because the contents of strings must not change. */
#include "sim/sql/read/sql_plain.h"

#include <string.h>
#include <strings.h>

#include "sim/core/base/text/encoding.h"
#include "sim/sql/read/sql_reader.h"

static void add_lines(const char *at, const char *end, struct text *out) {
    for (const char *stop; (stop = memchr(at, '\r', (size_t)(end - at))) != NULL;) {
        text_add_bytes(out, at, (size_t)(stop - at));
        text_add_bytes(out, "\n", 1);
        at = stop + 1 + (stop + 1 < end && stop[1] == '\n');
    }
    text_add_bytes(out, at, (size_t)(end - at));
}

static void add_unquoted(const char *at, const char *end, struct text *out) {
    while (at < end) {
        size_t blank = encoding_blank_length(at, (size_t)(end - at));
        size_t invisible = encoding_invisible_length(at, (size_t)(end - at));
        text_add_bytes(out, blank > 0 ? " " : at, invisible == 0);
        at += blank + invisible > 0 ? blank + invisible : 1;
    }
}

static void add_quoted(const struct sql_token *token, struct text *out) {
    const char *at = token->start, *end = at + token->length, *opener = at;
    while (*opener == '_' || (*opener >= '0' && *opener <= '9') ||
           ((*opener | 0x20) >= 'a' && (*opener | 0x20) <= 'z')) {
        opener++; /* a prefix such as E */
    }
    char straight = sql_token_curly(opener, end);
    if (straight != '\0') {
        text_add(out, "%.*s%c", (int)(opener - at), at, straight);
        at = opener + strlen("“");
    }
    size_t closer = straight != '\0' && end[-1] != straight ? strlen("”") : 0;
    text_add_bytes(out, at, (size_t)(end - at) - closer);
    text_add_bytes(out, &straight, closer > 0);
}

/* The output of a client may have an apostrophe, as in `| it's |`. It opens no string. */
static bool is_apostrophe(const struct sql_token *before, const struct sql_token *token) {
    return before->kind == SQL_TOKEN_WORD && before->start + before->length == token->start &&
           memchr(token->start, '\n', token->length) != NULL;
}

/* The dollar quotes after AS or DO hold code, which is cleaned like the rest of the file. */
static void add_tokens(struct sql_lexer lexer, bool is_body, struct text *out) {
    const char *done = lexer.at;
    struct sql_token before = {0};
    bool has_data = false;
    for (struct sql_token token; (token = sql_token_next(&lexer)).kind != SQL_TOKEN_END; before = token) {
        bool is_quoted = token.kind == SQL_TOKEN_STRING || token.kind == SQL_TOKEN_NAME;
        has_data |= !is_body && sql_token_is(&before, "from") && sql_token_is(&token, "stdin");
        if (is_quoted && is_apostrophe(&before, &token)) {
            lexer.at = token.start + 1;
        } else if (is_quoted && !is_body && *token.start == '$' &&
                   (sql_token_is(&before, "as") || sql_token_is(&before, "do"))) {
            const char *body = strchr(token.start + 1, '$') + 1;
            add_unquoted(done, body, out);
            done = lexer.at - (body - token.start);
            add_tokens((struct sql_lexer){body, done, {1, 1}, lexer.dialect}, true, out);
        } else if (is_quoted) {
            add_unquoted(done, token.start, out);
            add_quoted(&token, out);
            done = lexer.at;
        } else if (token.kind == SQL_TOKEN_COMMENT &&
                   (strncmp(token.start, "/*!", 3) == 0 || strncmp(token.start, "/*M!", 4) == 0)) {
            add_unquoted(done, token.start, out); /* MySQL executes the comment, and it may have strings */
            text_add_bytes(out, token.start, token.length);
            done = lexer.at;
        } else if (has_data && sql_token_is(&token, ";")) {
            has_data = false;
            const char *data = strchr(lexer.at, '\n'), *stop = data != NULL ? strstr(data, "\n\\.") : NULL;
            if (stop != NULL) {
                add_unquoted(done, data, out);
                text_add_bytes(out, data, (size_t)(stop - data));
                done = lexer.at = stop;
            }
        }
    }
    add_unquoted(done, lexer.end, out);
}

/* ---- Markdown ---- */

/* Whether a line has a command, ends a statement, or begins one in capitals or behind a mark. */
static bool has_sql(const char *at, const char *end) {
    struct sql_lexer lexer = {.at = at, .end = end};
    struct sql_token first = sql_token_next(&lexer), last = first;
    bool found = first.kind == SQL_TOKEN_COMMAND || (sql_parse_begins(&first) && first.start[1] < 'a');
    for (struct sql_token token; (token = sql_token_next(&lexer)).kind != SQL_TOKEN_END;) {
        found |=
            last.start == first.start + first.length && strchr(":>", *last.start) != NULL && sql_parse_begins(&token);
        last = token.kind == SQL_TOKEN_COMMENT ? last : token;
    }
    return found || sql_token_is(&last, ";");
}

/* Makes comments of the lines outside the fences. A text that has SQL there is no Markdown, and stays as it is. */
static void comment_prose(struct text *text) {
    const char *at = text_string(text), *end = at + text->length;
    SCOPED_TEXT(out);
    bool is_markdown = strstr(at, "```") != NULL, is_inside = false, has_fence = false;
    for (const char *stop; is_markdown && at < end; at = stop + (stop < end)) {
        stop = sql_line_end(at, end);
        const char *word = at + strspn(at, " \t");
        bool is_fence = strncmp(word, "```", 3) == 0;
        bool is_prose = !is_fence && !is_inside && word < stop && strncmp(word, "--", 2) != 0;
        is_markdown = !is_prose || !has_sql(word, stop);
        is_inside ^= is_fence;
        has_fence |= is_fence;
        text_add(&out, "%s", is_prose ? "-- " : "");
        text_add_bytes(&out, at, (size_t)(stop - at) + (stop < end));
    }
    if (is_markdown && has_fence && !is_inside) {
        text_clear(text);
        text_add_bytes(text, out.bytes, out.length);
    }
}

/* ---- The whole text ---- */

void sql_plain_add(const char *bytes, size_t length, struct text *out) {
    SCOPED_TEXT(narrow);
    SCOPED_TEXT(lines);
    if (encoding_add_utf16(bytes, length, &narrow)) {
        bytes = text_string(&narrow);
        length = narrow.length;
    }
    add_lines(bytes + encoding_mark_length(bytes, length), bytes + length, &lines);
    comment_prose(&lines);
    size_t ascii = 0;
    while (ascii < lines.length && (unsigned char)lines.bytes[ascii] < 0x80) {
        ascii++;
    }
    if (ascii == lines.length) {
        text_add_bytes(out, text_string(&lines), lines.length);
    } else {
        enum sql_dialect dialect = sql_script_dialect(lines.bytes, lines.length);
        add_tokens((struct sql_lexer){lines.bytes, lines.bytes + lines.length, {1, 1}, dialect}, false, out);
    }
}

const char *sql_plain_problem(const struct sql_token *token) {
    static const char *const kinds[][2] = {
        {"‐‑‒–—―−", "this is a typographic dash; write - for a minus, and -- before a comment"},
        {"´‚„«»′″", "this is a typographic quote; write ' around a text, and \" around a name"},
        {"；，（）＝：", "this is a full-width sign; write its ASCII form"},
        {"\u2028\u2029", "this is a word processor's line separator; write a plain line break"}};
    for (size_t i = 0; token->kind == SQL_TOKEN_WORD && i < token->length; i++) {
        unsigned char lead = (unsigned char)token->start[i];
        size_t size = lead < 0xE0 ? 2 : 3;
        for (size_t k = 0; lead >= 0xC2 && i + size <= token->length && k < sizeof kinds / sizeof *kinds; k++) {
            if (memmem(kinds[k][0], strlen(kinds[k][0]), token->start + i, size) != NULL) {
                return kinds[k][1];
            }
        }
    }
    return NULL;
}

const char *sql_plain_after_key(const char *text, const char *key) {
    size_t length = strlen(key) - 1;
    const char *word = text + strspn(text, " \t");
    if (strncmp(word, "--", 2) != 0 && *word != '#') {
        return NULL;
    }
    word += strspn(word, "-# \t");
    if (strncasecmp(word, key, length) != 0) {
        return NULL;
    }
    const char *rest = word + length + strspn(word + length, " \t");
    if (key[length] == ':') {
        return *rest == ':' ? rest + 1 + strspn(rest + 1, " \t") : NULL;
    }
    return rest > word + length ? rest : NULL;
}
