/* schedule_input.h - how `check` and `play` read their input, and what they print about it:
 * mistakes, warnings and --show-input. */
#ifndef CCSIM_CLI_SCHEDULE_INPUT_H
#define CCSIM_CLI_SCHEDULE_INPUT_H

#include <jansson.h>
#include <stdio.h>

#include "sim/core/base/text/text.h"
#include "sim/schedules/notation/schedule.h"

#define SCHEDULE_INPUT_HELP "only print how the input was read: the steps, the rows and the predicates"

/* Whether the argument is itself a schedule. An existing file of that name takes precedence. */
bool schedule_input_is_written(const char *argument);

/* Adds the rest of the stream. Returns false after an error, and leaves its cause in errno. */
bool schedule_input_read(FILE *stream, struct text *out);

/* Prints the input's mistakes on stderr, or its warnings if it has no mistakes. Call it last, so that other output
 * does not scroll them away. */
void schedule_input_report(const struct schedule_book *book);

/* Returns the warnings about the input as a list of strings. */
json_t *schedule_input_warnings(const struct schedule_book *book);

/* Prints every schedule in the standard notation, with its rows and predicates as comments. */
void schedule_input_show(const struct schedule_book *book);

/* Adds the first `count_max` steps, separated by blanks. */
void schedule_input_add_steps(const struct schedule *schedule, size_t count_max, struct text *out);

#endif
