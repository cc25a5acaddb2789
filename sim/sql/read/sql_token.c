/* sql_token.c - the lexer (sql_token.h).
 *
 * It never fails, because it also runs over prose and over the output of clients. An unknown character becomes a
 * symbol, and a quote without an end becomes SQL_TOKEN_UNCLOSED. In `scan`, strings are tried before words, because
 * a prefix such as the E of E'a' would otherwise be a word. */
#include "sim/sql/read/sql_token.h"

#include <string.h>

#include "sim/core/base/text/encoding.h"

/* ---- Characters ---- */

enum { CURLY_QUOTE_BYTES = 3 };

static bool is_digit(char c) { return c >= '0' && c <= '9'; }
static char lower(char c) { return (char)(c >= 'A' && c <= 'Z' ? c + 'a' - 'A' : c); }
static bool is_letter(char c) { return (lower(c) >= 'a' && lower(c) <= 'z') || c == '_'; }

/* The length of `text` if the range begins with it, otherwise 0. */
static size_t prefix(const char *at, const char *end, const char *text) {
    size_t length = 0;
    for (; text[length] != '\0'; length++) {
        if (at + length >= end || lower(at[length]) != text[length]) {
            return 0;
        }
    }
    return length;
}

static size_t space_length(const char *at, const char *end) {
    if (at >= end) {
        return 0;
    }
    if ((unsigned char)*at < 0x80) {
        bool is_space = *at == ' ' || (*at >= '\t' && *at <= '\r');
        return is_space ? 1 : 0;
    }
    return encoding_blank_length(at, (size_t)(end - at)) + encoding_invisible_length(at, (size_t)(end - at));
}

char sql_token_curly(const char *at, const char *end) {
    if (prefix(at, end, "‘") || prefix(at, end, "’")) {
        return '\'';
    }
    if (prefix(at, end, "“") || prefix(at, end, "”")) {
        return '"';
    }
    return '\0';
}

static bool begins_word(const char *at, const char *end) {
    if (at >= end) {
        return false;
    }
    if ((unsigned char)*at < 0x80) {
        return is_letter(*at);
    }
    return space_length(at, end) == 0 && sql_token_curly(at, end) == '\0';
}

static inline bool has_digit(const char *at, const char *end) { return at < end && is_digit(*at); }

static const char *word_end(const char *at, const char *end) {
    while (at < end && (begins_word(at, end) || is_digit(*at) || *at == '$')) {
        at++;
    }
    return at;
}

static const char *digits_end(const char *at, const char *end) {
    while (has_digit(at, end)) {
        at++;
    }
    return at;
}

/* ---- Quotes ---- */

struct quote {
    const char *body;
    char closer;
    bool is_curly, escapes, has_codes; /* E'..' has the codes of characters, such as \x1b */
};

/* Reads the opening quote, with a prefix such as E or _utf8. `body` is NULL if there is none. */
static inline struct quote quote_open(const char *at, const char *end, enum sql_dialect dialect) {
    struct quote quote = {0};
    const char *behind_prefix = at;
    if (*at == '_') {
        behind_prefix = word_end(at, end);
    } else if (lower(*at) == 'e' || lower(*at) == 'n' || lower(*at) == 'x' || lower(*at) == 'b') {
        behind_prefix = at + 1;
    }
    if (behind_prefix == end) {
        return quote;
    }

    char straight = sql_token_curly(behind_prefix, end);
    quote.is_curly = straight != '\0';
    char opener = (char)(quote.is_curly ? straight : *behind_prefix);
    bool is_only_for_names = opener == '`' || opener == '[';
    bool has_prefix = behind_prefix != at;
    bool opens_name = !has_prefix && (opener == '"' || is_only_for_names);
    if (opener != '\'' && !opens_name) {
        return quote;
    }

    quote.closer = (char)(opener == '[' ? ']' : opener);
    quote.body = quote.is_curly ? behind_prefix + CURLY_QUOTE_BYTES : behind_prefix + 1;
    quote.has_codes = lower(*at) == 'e';
    bool has_mysql_escapes = sql_is_innodb(dialect) && !is_only_for_names;
    quote.escapes = quote.has_codes || has_mysql_escapes;
    return quote;
}

/* The meaning at the position of `c` among the letters, or else `c` itself. */
static char translate(char c, const char *letters, const char *meanings) {
    for (size_t i = 0; letters[i] != '\0'; i++) {
        if (letters[i] == c) {
            return meanings[i];
        }
    }
    return c;
}

/* Writes what `c` means behind a backslash in MySQL, and returns the end of the output. */
static char *unescape(char c, char *out) {
    /* \% and \_ keep their backslash, because LIKE needs it. So does \0, because a text cannot hold a zero byte. */
    if (c == '%' || c == '_' || c == '0') {
        *out++ = '\\';
    }
    *out++ = translate(c, "ntrbZ", "\n\t\r\b\x1a");
    return out;
}

/* How E'..' spells the code of a character: \101, \x41, or Unicode with 4 or 8 digits. */
struct code_form {
    uint32_t base;
    size_t digits_max;
    bool has_letter, is_unicode;
};

static struct code_form code_form_of(char first) {
    switch (first) {
    case 'x': return (struct code_form){.base = 16, .digits_max = 2, .has_letter = true};
    case 'u': return (struct code_form){.base = 16, .digits_max = 4, .has_letter = true, .is_unicode = true};
    case 'U': return (struct code_form){.base = 16, .digits_max = 8, .has_letter = true, .is_unicode = true};
    default: return (struct code_form){.base = 8, .digits_max = 3};
    }
}

static bool is_whole_character(struct code_form form, uint32_t code, size_t digits) {
    enum { ASCII_MAX = 0x7f, SURROGATE_MIN = 0xd800, SURROGATE_MAX = 0xdfff, UNICODE_MAX = 0x10ffff };
    if (code == 0) {
        return false;
    }
    if (!form.is_unicode) {
        return code <= ASCII_MAX;
    }
    bool is_surrogate = code >= SURROGATE_MIN && code <= SURROGATE_MAX;
    return digits == form.digits_max && code <= UNICODE_MAX && !is_surrogate;
}

/* Decodes what follows a backslash in E'..', and moves *at to its last character. Returns the end of the output. */
static char *decode_escape(const char **at, const char *end, char *out) {
    static const char digits[] = "0123456789abcdef";
    struct code_form form = code_form_of(**at);
    const char *number = form.has_letter ? *at + 1 : *at;

    uint32_t code = 0;
    size_t count = 0;
    for (; count < form.digits_max && number + count < end; count++) {
        const char *digit = memchr(digits, lower(number[count]), form.base);
        if (digit == NULL) {
            break;
        }
        code = code * form.base + (uint32_t)(digit - digits);
    }

    if (count == 0 && !form.is_unicode) { /* no code, but a letter such as \n */
        *out = translate(**at, "ntrbfv", "\n\t\r\b\f\v");
        return out + 1;
    }

    *at = number + count - 1;
    if (!is_whole_character(form, code, count)) {
        *out = (char)SQL_TOKEN_BAD_ESCAPE;
        return out + 1;
    }
    return out + encoding_write_character(code, out);
}

/* Returns the end of the closing quote, or NULL. Writes the content to `out` unless that is NULL. */
static const char *quote_close(const struct quote *quote, const char *end, char *out) {
    for (const char *at = quote->body; at < end; at++) {
        if (quote->is_curly && sql_token_curly(at, end) == quote->closer) {
            return at + CURLY_QUOTE_BYTES;
        }

        if (*at == '\\' && quote->escapes && at + 1 < end) {
            at++;
            if (out != NULL && quote->has_codes) {
                out = decode_escape(&at, end, out);
            } else if (out != NULL) {
                out = unescape(*at, out);
            }
            continue;
        }

        if (*at == quote->closer) {
            at++;
            bool is_doubled = at < end && *at == quote->closer;
            if (!is_doubled) {
                return at;
            }
        }
        if (out != NULL) {
            *out++ = *at;
        }
    }
    return NULL;
}

/* The length of $tag$, or 0. */
static size_t dollar_length(const char *at, const char *end) {
    if (*at != '$' || has_digit(at + 1, end)) {
        return 0;
    }

    const char *last = at + 1;
    while (begins_word(last, end) || has_digit(last, end)) {
        last++;
    }
    return prefix(last, end, "$") ? (size_t)(last + 1 - at) : 0;
}

static const char *dollar_close(const char *at, const char *end) {
    size_t length = dollar_length(at, end);
    for (const char *close = at + length; close < end; close++) {
        if (*close == '$' && dollar_length(close, end) == length && memcmp(close, at, length) == 0) {
            return close + length;
        }
    }
    return NULL;
}

/* ---- Tokens ---- */

static const char *comment_close(const char *at, const char *end, bool nests) {
    size_t depth = 1;
    for (at += 2; at < end; at++) {
        if (prefix(at, end, "*/")) {
            depth--;
            if (depth == 0) {
                return at + 2;
            }
            at++;
        } else if (nests && prefix(at, end, "/*")) {
            depth++;
            at++;
        }
    }
    return NULL;
}

/* A word processor's line separator ends the line too, so that a comment hides no statement. */
static const char *line_end(const char *at, const char *end) {
    while (at < end && *at != '\n' && *at != '\r' && encoding_break_length(at, (size_t)(end - at)) == 0) {
        at++;
    }
    return at;
}

/* Whether the rest of the line is a fence of Markdown, such as ```sql. */
static bool is_fence(const char *at, const char *end) {
    if (!prefix(at, end, "```")) {
        return false;
    }
    const char *rest = word_end(at + strlen("```"), end);
    return rest == end || space_length(rest, end) > 0;
}

static const char *number_end(const char *at, const char *end) {
    if (prefix(at, end, "0x")) {
        return word_end(at, end);
    }
    at = digits_end(at, end);
    if (prefix(at, end, ".")) {
        at = digits_end(at + 1, end);
    }
    if (!prefix(at, end, "e")) {
        return at;
    }

    const char *exponent = at + 1;
    if (prefix(exponent, end, "-") || prefix(exponent, end, "+")) {
        exponent++;
    }
    return has_digit(exponent, end) ? digits_end(exponent, end) : at;
}

/* The end of a variable, or NULL. */
static const char *variable_end(const char *at, const char *end) {
    if (*at != ':' && *at != '@') {
        return NULL;
    }
    bool is_quoted = prefix(at, end, ":'") > 0;
    bool has_two_signs = is_quoted || prefix(at, end, "@@");
    const char *name = has_two_signs ? at + 2 : at + 1;
    if (!begins_word(name, end)) {
        return NULL;
    }

    const char *last = word_end(name, end);
    if (is_quoted) {
        return prefix(last, end, "'") ? last + 1 : NULL;
    }
    return last;
}

/* The end of a placeholder, or NULL. */
static const char *placeholder_end(const char *at, const char *end) {
    bool is_numbered = (*at == '$' || *at == ':') && has_digit(at + 1, end);
    if (*at == '?' || is_numbered) {
        return digits_end(at + 1, end);
    }
    if (prefix(at, end, "%(")) {
        const char *last = word_end(at + 2, end);
        return prefix(last, end, ")s") ? last + 2 : NULL;
    }
    bool is_percent_s = prefix(at, end, "%s") && word_end(at + 1, end) == at + 2;
    return is_percent_s ? at + 2 : NULL;
}

static const char *symbol_end(const char *at, const char *end) {
    static const char *const symbols[] = {"<=>", "->>", "#>>", "!~~*", "!~~", "~~*", "!~*", "<=", ">=", "<>",
                                          "!=",  "==",  "::",  ":=",   "||",  "&&",  "->",  "#>", "#-", "@>",
                                          "<@",  "<<",  ">>",  "~~",   "~*",  "!~",  "+=",  "-="};
    for (size_t i = 0; i < sizeof symbols / sizeof *symbols; i++) {
        if (*at == symbols[i][0] && prefix(at, end, symbols[i])) {
            return at + strlen(symbols[i]);
        }
    }
    return at + 1;
}

/* Whether the character at `last` is part of a word or a number, or closes a bracket. */
static inline bool ends_operand(const char *last, const char *end) {
    return word_end(last, end) != last || *last == ')' || *last == ']';
}

static inline bool begins_line_comment(const char *at, const char *end, bool is_mysql, bool follows_operand) {
    if (prefix(at, end, "--")) {
        bool subtracts = is_mysql && follows_operand && has_digit(at + 2, end); /* a--1 */
        return !subtracts;
    }
    if (*at == '#') {
        bool stands_alone = at + 1 == end || at[1] == '#' || space_length(at + 1, end) > 0;
        return is_mysql || stands_alone;
    }
    return is_fence(at, end);
}

/* Like `scan`, for a variable, a placeholder or a symbol. */
static inline const char *scan_sign(const char *at, const char *end, enum sql_token_kind *kind) {
    const char *variable = variable_end(at, end);
    if (variable != NULL) {
        *kind = SQL_TOKEN_VARIABLE;
        return variable;
    }

    const char *placeholder = placeholder_end(at, end);
    if (placeholder != NULL) {
        *kind = SQL_TOKEN_PLACEHOLDER;
        return placeholder;
    }

    *kind = SQL_TOKEN_SYMBOL;
    return symbol_end(at, end);
}

/* Sets the kind, and returns the end of the token, or NULL for an unclosed quote or comment. `joined` says that no
 * space precedes the token. */
static const char *scan(const struct sql_lexer *lexer, bool joined, enum sql_token_kind *kind) {
    const char *at = lexer->at;
    const char *end = lexer->end;
    if (*at == ',' || *at == '(' || *at == ')' || *at == ';') { /* first, because they are so frequent */
        *kind = SQL_TOKEN_SYMBOL;
        return at + 1;
    }

    bool is_mysql = sql_is_innodb(lexer->dialect);
    bool follows_operand = joined && ends_operand(at - 1, end);
    if (begins_line_comment(at, end, is_mysql, follows_operand)) {
        *kind = SQL_TOKEN_COMMENT;
        return line_end(at, end);
    }
    if (prefix(at, end, "/*")) {
        *kind = SQL_TOKEN_COMMENT;
        return comment_close(at, end, /*nests=*/!is_mysql);
    }

    struct quote quote = quote_open(at, end, lexer->dialect);
    /* SQL Server quotes a name as [a]. In a[i] and [1, 2], the bracket is a symbol. */
    bool is_array_bracket = *at == '[' && (follows_operand || !begins_word(at + 1, end));
    if (quote.body != NULL && !is_array_bracket) {
        *kind = quote.closer == '\'' ? SQL_TOKEN_STRING : SQL_TOKEN_NAME;
        return quote_close(&quote, end, /*out=*/NULL);
    }
    if (!is_mysql && dollar_length(at, end) > 0) {
        *kind = SQL_TOKEN_STRING;
        return dollar_close(at, end);
    }

    if (begins_word(at, end) || *at == '\\') {
        *kind = *at == '\\' ? SQL_TOKEN_COMMAND : SQL_TOKEN_WORD;
        return word_end(at + 1, end);
    }
    bool begins_fraction = *at == '.' && !follows_operand && has_digit(at + 1, end);
    if (is_digit(*at) || begins_fraction) {
        *kind = SQL_TOKEN_NUMBER;
        return number_end(at, end);
    }

    if (*at == ':' && follows_operand) { /* T1:begin has no variable */
        *kind = SQL_TOKEN_SYMBOL;
        return symbol_end(at, end);
    }
    return scan_sign(at, end, kind);
}

void sql_lexer_skip(struct sql_lexer *lexer, const char *to) {
    struct sql_place place = lexer->place;
    const char *at = lexer->at;
    for (; at < to; at++) {
        if (*at == '\n') {
            place.line++;
            place.column = 1;
        } else if (!encoding_is_continuation(*at)) {
            place.column++;
        }
    }
    lexer->has_advanced |= at > lexer->at;
    lexer->at = at;
    lexer->place = place;
}

struct sql_token sql_token_next(struct sql_lexer *lexer) {
    const char *before = lexer->at;
    for (;;) {
        size_t length = space_length(lexer->at, lexer->end);
        if (length == 0) {
            break;
        }
        sql_lexer_skip(lexer, lexer->at + length);
    }

    struct sql_token token = {.kind = SQL_TOKEN_END, .start = lexer->at, .place = lexer->place};
    if (lexer->at >= lexer->end) {
        return token;
    }

    bool joined = lexer->at == before && lexer->has_advanced;
    const char *end = scan(lexer, joined, &token.kind);
    if (end == NULL) {
        token.kind = SQL_TOKEN_UNCLOSED;
        end = lexer->end;
    }
    token.length = (size_t)(end - token.start);
    sql_lexer_skip(lexer, end);
    return token;
}

void sql_token_make_hash_symbol(struct sql_token *token, struct sql_lexer *lexer) {
    if (token->kind == SQL_TOKEN_COMMENT && *token->start == '#' && !sql_is_innodb(lexer->dialect)) {
        token->kind = SQL_TOKEN_SYMBOL;
        token->length = 1;
        lexer->at = token->start;
        lexer->place = token->place;
        sql_lexer_skip(lexer, token->start + 1);
    }
}

bool sql_token_spells(const struct sql_token *token, const char *text, size_t length) {
    if (token->length != length) {
        return false;
    }
    if (token->kind != SQL_TOKEN_WORD && token->kind != SQL_TOKEN_SYMBOL && token->kind != SQL_TOKEN_COMMAND) {
        return false;
    }

    for (size_t i = 0; i < length; i++) {
        if (lower(token->start[i]) != lower(text[i])) {
            return false;
        }
    }
    return true;
}

bool sql_token_is(const struct sql_token *token, const char *text) {
    return token->length > 0 && lower(*token->start) == lower(*text) && sql_token_spells(token, text, strlen(text));
}

struct sql_token sql_token_unquoted(const struct sql_token *name) {
    return (struct sql_token){
        .kind = SQL_TOKEN_WORD, .start = name->start + 1, .length = name->length - 2, .place = name->place};
}

char *sql_token_text(struct sql_arena *arena, const struct sql_token *token, enum sql_dialect dialect) {
    const char *at = token->start;
    const char *end = at + token->length;

    if (token->kind == SQL_TOKEN_VARIABLE) {
        bool has_two_signs = at[1] == '@' || at[1] == '\''; /* @@a or :'a' */
        at += has_two_signs ? 2 : 1;
        if (end[-1] == '\'') {
            end--;
        }
    } else if (token->kind == SQL_TOKEN_STRING && *at == '$') {
        size_t tag = dollar_length(at, end);
        at += tag;
        end -= tag;
    } else if (token->kind == SQL_TOKEN_STRING || token->kind == SQL_TOKEN_NAME) {
        char *text = sql_arena_new(arena, 1, token->length); /* the dropped quotes leave room for the terminator */
        struct quote quote = quote_open(at, end, dialect);
        if (quote.body != NULL) {
            quote_close(&quote, end, text);
        }
        return text;
    }
    return sql_arena_string(arena, at, (size_t)(end - at));
}
