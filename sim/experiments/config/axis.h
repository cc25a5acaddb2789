/* axis.h - parses the values of a sweep: `2pl occ si`, `1..128 *2`, `0..1 +0.1`, `10ms..50ms +10ms`, or a mixture.
 *
 * Values are separated by blanks or commas outside brackets. A range is `FROM..TO +STEP` or `FROM..TO *FACTOR`. It
 * ends at the last value that is not above TO. Ranges use decimal arithmetic, so the fourth value of `0..1 +0.1` is
 * exactly 0.3. If a range mixes units (`500us..2ms +500us`), its values get the smallest unit. */
#ifndef CCSIM_EXPERIMENTS_CONFIG_AXIS_H
#define CCSIM_EXPERIMENTS_CONFIG_AXIS_H

#include <stddef.h>
#include <stdint.h>

#include "sim/core/base/text/text.h"

enum { AXIS_VALUES_MAX = 1000000 }; /* more values are counted, but not kept */

struct axis_values {
    char **items;
    size_t count, capacity; /* `count` includes only the stored values */
    uint64_t total;         /* number of values, including those beyond AXIS_VALUES_MAX */
};

/* Fills the zeroed `values`. Returns false with a message if `text` is not a list of values. */
bool axis_parse(const char *text, struct axis_values *values, struct text *error);
void axis_free(struct axis_values *values);

#endif
