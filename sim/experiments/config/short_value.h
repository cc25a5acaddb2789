/* short_value.h - short forms of values, in flags and in configs: `10` for 10s, `inf`, and `1-64`. */
#ifndef CCSIM_EXPERIMENTS_CONFIG_SHORT_VALUE_H
#define CCSIM_EXPERIMENTS_CONFIG_SHORT_VALUE_H

#include "sim/core/base/option/option.h"
#include "sim/core/base/text/text.h"

/* Returns a copy of the value. Bare numbers get a unit if the full key has an obvious one. Free it with mem_free. */
char *short_value_with_unit(const char *key, const char *value);
/* Returns a copy of a time, in which a bare number means seconds. Free it with mem_free. */
char *short_value_in_seconds(const char *value);

/* Returns the value in its full form. Free it with mem_free. If a range was completed, `message` says how.
 * Returns NULL if the meaning is unclear, and `message` then says what to write. `option` may be NULL. */
char *short_value_expand(const char *key, const struct option *option, const char *value, struct text *message);

#endif
