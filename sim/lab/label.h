/* label.h - display names of result columns. `response_p99_ms` becomes "response p99 (ms)", and `system.think_time`
 * becomes "think time (ms)". Units come from the tables of metrics and options. */
#ifndef CCSIM_LAB_LABEL_H
#define CCSIM_LAB_LABEL_H

#include "sim/base/text.h"

/* Returns the unit of an axis (`section.key`) or a metric, or "". `workload` is needed to look up keys of
 * [workload]. */
const char *label_unit(const char *column, const char *workload);

void label_add(const char *column, const char *workload, struct text *out);

/* Returns the key without its section: `system.cpus` becomes `cpus`. */
const char *label_short(const char *column);
/* The short name, or the whole name if another key in the header has the same short name. */
const char *label_distinct(const char *column, char *const *header, size_t count);

#endif
