/* spelling.h - converts values as people type them (`250 µs`, `10k`, `"12.5 %"`) to one standard spelling.
 *
 * The parsers of text.h are strict, because they also read result files. Users' input passes through this module first.
 * Text in the standard spelling stays unchanged, and so does text that is not recognised.
 * Every returned string is new; free it with mem_free. */
#ifndef CCSIM_CORE_BASE_TEXT_SPELLING_H
#define CCSIM_CORE_BASE_TEXT_SPELLING_H

#include <stddef.h>

#include "sim/core/base/text/text.h"

/* Length of the quoted text at the start of `text`, with both quotes, or 0. Typographic quotes count too. */
size_t spelling_quoted_length(const char *text);

/* For free text: removes the blanks and one pair of quotes around the whole text. */
char *spelling_unquoted(const char *text);

/* For pasted text: replaces Unicode blanks and signs by ASCII, and removes invisible characters. */
char *spelling_ascii(const char *text);

/* For names and lists of names: removes all pairs of quotes and replaces Unicode blanks and signs by ASCII. */
char *spelling_plain(const char *text);

/* Like spelling_plain, and also rewrites every number with its unit. Words keep their case. */
char *spelling_standard(const char *text);

/* Converts the ASCII letters among the first `length` bytes to lower case, in place. */
void spelling_lower(char *text, size_t length);

/* Returns `text` with a point for each comma that could be a decimal comma, or NULL if there is no such comma. */
char *spelling_with_points(const char *text);

/* Adds the message that refuses the decimal comma in `text`. */
void spelling_refuse_comma(const char *text, struct text *error);

/* Returns true and adds a message if a number has a thousands separator, as in `10,000` or `10 000`. Only a group that
 * begins with 0 counts, because `10,100` is a list. */
bool spelling_has_digit_groups(const char *text, struct text *error);

/* Whether two names are equal apart from letter case, blanks, hyphens and underscores. */
bool spelling_same_name(const char *word, const char *name);

#endif
