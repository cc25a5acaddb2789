/* text.h - strings: a growing buffer, formatting and parsing of numbers with units, and suggestions for misspelt
 * names. */
#ifndef CCSIM_CORE_BASE_TEXT_TEXT_H
#define CCSIM_CORE_BASE_TEXT_TEXT_H

#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

/* A growing string; {0} is the empty one. `bytes` is always terminated once something was added. */
struct text {
    char *bytes;
    size_t length, capacity;
};

void text_add(struct text *text, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Returns a new string, as vasprintf does. Free it with mem_free. */
char *text_format_new(const char *format, va_list arguments);
void text_add_bytes(struct text *text, const char *bytes, size_t count);
/* Adds one word of a shell command, in single quotes if necessary. */
void text_add_shell_word(struct text *text, const char *word);
/* Like text_add_shell_word, for a path that must not be read as a flag. */
void text_add_shell_path(struct text *text, const char *path);
void text_clear(struct text *text);
void text_free(struct text *text);
const char *text_string(const struct text *text); /* "" if nothing was added */

/* Declares an empty local text. It is freed at the end of its block, so its bytes must not outlive the block. */
#define SCOPED_TEXT(name) __attribute__((cleanup(text_free))) struct text name = {0}

/* Formats `value` into `buffer` (at least 32 bytes) and returns the buffer. Uses at most 9 significant digits and a
 * decimal point in every locale. Values between 1e-5 and 1e9 have no exponent. Infinity becomes "inf", and NaN
 * becomes "". */
char *text_number(char *buffer, double value);

/* These functions parse all of `text`, ignoring blanks around it. They return false if it is invalid or out of
 * range. Numbers are decimal, with an optional exponent. Durations other than 0 need a unit (ns, us, ms, s, min, h).
 * Shares are `35%` or 0.35. Sizes may have B, KiB, MiB or GiB. Rates need /s, /ms, /min or /h. */
bool text_parse_integer(const char *text, int64_t *value);
bool text_parse_number(const char *text, double *value);
bool text_parse_duration(const char *text, int64_t *value_ns);
bool text_parse_share(const char *text, double *value);
bool text_parse_size(const char *text, int64_t *bytes);
bool text_parse_rate(const char *text, double *per_second);

/* Adds the string and an end marker to `digest` (digest.h), and returns the result. */
uint64_t text_digest(uint64_t digest, const char *text);

/* Splits `name(a, b)` in place into a name and arguments, and trims their blanks. Returns the number of arguments,
 * which is 0 for a plain `name`. Returns -1 for unbalanced brackets, an empty argument or more than `room`
 * arguments. */
int text_split_call(char *text, char **name, char **arguments, int room);

/* Returns what stands before item `index` in a list of `count` items: "", ", ", or `last` (such as " and "). */
const char *text_separator(size_t index, size_t count, const char *last);

/* Returns the ending of a noun that follows the number `count`. */
static inline const char *text_plural(uint64_t count) { return count == 1 ? "" : "s"; }

/* Trims blanks at both ends in place and returns the first non-blank. */
char *text_trim(char *text);

/* Returns the first candidate with the smallest edit distance to `word`, ignoring case. Returns NULL if more than a
 * third of the letters differ in every candidate. */
const char *text_nearest(const char *word, const char *const *candidates, size_t count);

/* Writes "; did you mean NAME?" or "" to `buffer` and returns it. Messages about an unknown name end with this text. */
const char *text_suggestion(char *buffer, size_t size, const char *word, const char *const *candidates, size_t count);

#endif
