/* sql_token.h - the tokens of SQL in all dialects. A token is a range of the file; the lexer allocates nothing.
 *
 * The dialect matters in few places. MySQL has backslash escapes in strings, and its comments do not nest. A # begins
 * a comment in MySQL, and in other dialects between statements if a space follows. Curly quotes count as straight ones, and no-break spaces
 * as spaces, because web pages print SQL with them. */
#ifndef CCSIM_SQL_READ_SQL_TOKEN_H
#define CCSIM_SQL_READ_SQL_TOKEN_H

#include <stddef.h>

#include "sim/sql/data/sql_arena.h"
#include "sim/sql/data/sql_dialect.h"
#include "sim/sql/data/sql_failure.h"

enum sql_token_kind {
    SQL_TOKEN_END,
    SQL_TOKEN_WORD,   /* a keyword, or a name without quotes */
    SQL_TOKEN_NAME,   /* "a", `a` or [a]. In MySQL, the parser takes "a" for a string where a value may stand */
    SQL_TOKEN_STRING, /* 'a', E'a', N'a', X'61', _utf8'a' or $tag$a$tag$ */
    SQL_TOKEN_NUMBER,
    SQL_TOKEN_SYMBOL,      /* punctuation or an operator. A colon right behind a word, as in T1:, is a symbol */
    SQL_TOKEN_VARIABLE,    /* :a, :'a', @a or @@a */
    SQL_TOKEN_PLACEHOLDER, /* $1, ?, :1, %s or %(a)s */
    SQL_TOKEN_COMMENT,     /* with its opening characters and without the line's end; also a fence of Markdown */
    SQL_TOKEN_COMMAND,     /* a backslash and the letters behind it, such as \gset; its arguments are further tokens */
    SQL_TOKEN_UNCLOSED     /* a quote or a comment without an end. It reaches to the end of the range */
};

/* In the text of E'..', this byte stands for an escape that is no whole character. UTF-8 lacks it. */
enum { SQL_TOKEN_BAD_ESCAPE = 0xff };

struct sql_token {
    enum sql_token_kind kind;
    const char *start;
    size_t length;
    struct sql_place place;
};

/* A range of a file. A copy is a bookmark, and a copy with another `end` is a part of the range. */
struct sql_lexer {
    const char *at, *end;
    struct sql_place place;   /* of `at` */
    enum sql_dialect dialect; /* the text's own dialect */
    bool has_advanced;        /* the lexer has passed a byte, so it may read the byte before `at` */
};

/* Skips spaces and returns the next token. It accepts any bytes, and advances unless it returns SQL_TOKEN_END. */
struct sql_token sql_token_next(struct sql_lexer *lexer);
/* The same for loops: stores the token, and returns false if it is SQL_TOKEN_END. */
static inline bool sql_token_read(struct sql_lexer *lexer, struct sql_token *token) {
    *token = sql_token_next(lexer);
    return token->kind != SQL_TOKEN_END;
}
/* For the latest token of `lexer` inside a statement: outside MySQL, turns a comment that begins with # into a symbol. */
void sql_token_make_hash_symbol(struct sql_token *token, struct sql_lexer *lexer);
/* Moves forward to `to`, and keeps `place` right. */
void sql_lexer_skip(struct sql_lexer *lexer, const char *to);
/* Whether the token is this word, symbol or command. `text` is in lower case; the token may be in any case. */
bool sql_token_is(const struct sql_token *token, const char *text);
bool sql_token_spells(const struct sql_token *token, const char *text, size_t length); /* `text` is not terminated */
/* The straight form of the curly quote at `at`, which has three bytes; or 0. */
char sql_token_curly(const char *at, const char *end);
/* The word inside the straight quotes of an SQL_TOKEN_NAME. */
struct sql_token sql_token_unquoted(const struct sql_token *name);
/* A terminated copy of the token. Names, strings and variables lose their quotes, escapes and prefixes. */
char *sql_token_text(struct sql_arena *arena, const struct sql_token *token, enum sql_dialect dialect);

#endif
