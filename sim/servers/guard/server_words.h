/* server_words.h - the tokens of a statement that goes to a server, and phrases to compare them with.
 *
 * The guard reads SQL that ccsim's parser may not know, so it works on tokens. A position outside the words matches
 * nothing. So a caller may look at `at - 1` or `at + 2` without a check. */
#ifndef CCSIM_SERVERS_GUARD_SERVER_WORDS_H
#define CCSIM_SERVERS_GUARD_SERVER_WORDS_H

#include "sim/sql/data/sql_statement.h"
#include "sim/sql/read/sql_token.h"

struct server_words {
    struct sql_token *items;
    size_t count, capacity;
    enum sql_dialect dialect;
    struct sql_arena *arena; /* holds the tokens, and all texts that the functions below return */
};

/* Leaves out the comments, except those whose text MySQL executes. */
struct server_words server_words_split(struct sql_arena *arena, const char *text, struct sql_place place,
                                       enum sql_dialect dialect);
/* Splits the content of the string at this position. */
struct server_words server_words_in_string(const struct server_words *words, size_t at);
struct server_words server_words_slice(const struct server_words *words, size_t start, size_t end);

/* Returns the number of words in the first phrase that begins at this position, or 0. A phrase is in lower case, with
 * a blank between two tokens. The list ends with NULL. */
size_t server_words_match(const struct server_words *words, size_t at, const char *const *phrases);
/* Returns the position behind all consecutive phrases of the list. */
size_t server_words_skip(const struct server_words *words, size_t at, const char *const *phrases);
/* Returns the position of the first phrase outside brackets and CASE expressions, or the number of words. */
size_t server_words_find(const struct server_words *words, size_t at, const char *const *phrases);

#define SERVER_PHRASES(...)         ((const char *const[]){__VA_ARGS__, NULL})
#define SERVER_HAS(words, at, ...)  (server_words_match(words, at, SERVER_PHRASES(__VA_ARGS__)) > 0)
#define SERVER_SKIP(words, at, ...) server_words_skip(words, at, SERVER_PHRASES(__VA_ARGS__))
#define SERVER_FIND(words, at, ...) server_words_find(words, at, SERVER_PHRASES(__VA_ARGS__))

bool server_words_is_name(const struct server_words *words, size_t at); /* with or without quotes */
bool server_words_is_string(const struct server_words *words, size_t at);
bool server_words_is_call(const struct server_words *words, size_t at); /* a name before an opening bracket */
/* The token without its quotes, or "" outside the words. */
const char *server_words_text(const struct server_words *words, size_t at);
/* Whether the token without its quotes is in the list, in any letter case. */
bool server_words_is_among(const struct server_words *words, size_t at, const char *const *names);
/* The first words of the command at this position, for a message. */
const char *server_words_opening(const struct server_words *words, size_t at);

/* Returns the position of the last word of a name such as public.item. */
size_t server_words_skip_qualifiers(const struct server_words *words, size_t at);
/* In CREATE, ALTER or DROP, returns the position of the kind of object, such as TABLE. */
size_t server_words_object_kind(const struct server_words *words);
/* Returns the position behind MySQL's `DEFINER = user@host`, which begins at this position. */
size_t server_words_skip_definer(const struct server_words *words, size_t at);
/* Whether an assignment to a variable of the whole server begins at this position of MySQL's SET. */
bool server_words_sets_global(const struct server_words *words, size_t at);
/* Whether this is a statement of PostgreSQL about rights that only the current database stores. */
bool server_words_is_local_right(const struct server_words *words);

#endif
