/* exercise_plain.h - reduces a file of answers to the student's own words. Each line keeps its number. */
#ifndef CCSIM_SCHEDULES_HOMEWORK_EXERCISE_PLAIN_H
#define CCSIM_SCHEDULES_HOMEWORK_EXERCISE_PLAIN_H

#include "sim/schedules/homework/exercise.h"

/* Returns the text in lower case, without markup and without the passages that were copied from the sheet. Each row of
 * a table begins with the number of its exercise. Free the result with mem_free. */
char *exercise_plain(const struct exercise_sheet *sheet, const char *text);

/* Whether the first `length` bytes of `word` are one of the `words`, a list that ends with NULL. */
bool exercise_is_among(const char *word, size_t length, const char *const *words);
#define WORDS(...) ((const char *const[]){__VA_ARGS__, NULL})

/* Whether the plain text begins like t1. */
static inline bool exercise_begins_with_txn(const char *at) { return at[0] == 't' && at[1] >= '0' && at[1] <= '9'; }

/* Reads a whole number of at most six digits, also as programs write it in lower case: 3.0 or 1.2e+01. Returns its
 * length. Returns 0 and leaves `number` unchanged if the text begins with no such number. */
size_t exercise_read_number(const char *text, long *number);

#endif
