/* option_value.h - parsers for single values as a user types them. Blanks around a value are ignored. For an invalid
 * value, each parser returns false and adds to `error` one sentence, without a full stop, that quotes the value. */
#ifndef CCSIM_CORE_BASE_OPTION_OPTION_VALUE_H
#define CCSIM_CORE_BASE_OPTION_OPTION_VALUE_H

#include <stdint.h>

#include "sim/core/base/option/option.h"
#include "sim/core/base/random/distribution.h"
#include "sim/core/base/text/text.h"

/* The longest duration, about 31 years. The sum of several still fits into 64 bits of nanoseconds. */
#define OPTION_DURATION_MAX_NS INT64_C(1000000000000000000)

bool option_value_count(const char *text, int64_t *value, struct text *error); /* 0 .. OPTION_UNLIMITED - 1 */
bool option_value_number(const char *text, double *value, struct text *error);
bool option_value_share(const char *text, double *value, struct text *error);
bool option_value_size(const char *text, int64_t *bytes, struct text *error);
bool option_value_duration(const char *text, int64_t *value_ns, struct text *error); /* 0 .. OPTION_DURATION_MAX_NS */
bool option_value_rate(const char *text, double *per_second, struct text *error);    /* 0 .. 10^9 */
bool option_value_distribution(const char *text, struct distribution *value, struct text *error);

/* Checks that the first `length` bytes are a valid OPTION_NAME. */
bool option_value_name(const char *text, size_t length, struct text *error);

/* The forms of a distribution, as choices with arguments. NULL-terminated. */
extern const char *const option_distribution_forms[];

/* Sets *value to the index of `text` in `choices`. */
bool option_value_choice(const char *text, const char *const *choices, int *value, struct text *error);

/* Parses one of `choices` with its arguments (see struct option_call). The choices `distribution` and `duration`
 * accept any value of that type. Such a duration is stored in integer[0]. */
bool option_value_call(const char *text, const char *const *choices, struct option_call *value, struct text *error);

/* Adds the choices to `out`, joined by `separator`. Example: "wait, period(duration)". */
void option_value_choices(const char *const *choices, const char *separator, struct text *out);

/* Adds a duration in the largest unit that gives a whole number, or in seconds if no unit does. */
void option_value_duration_text(double seconds, struct text *out);

/* The word that the option accepts in place of a number: "unlimited", "never" or "auto". NULL if it has none. */
const char *option_special_word(const struct option *option);

#endif
