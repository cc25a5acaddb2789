/* label.h - display names of result columns. `response_mean_ms` becomes "mean response time (ms)", and `cost.cpu_access`
 * becomes "CPU time per row (ms)". Units come from the tables of metrics and options. */
#ifndef CCSIM_EXPERIMENTS_CONFIG_LABEL_H
#define CCSIM_EXPERIMENTS_CONFIG_LABEL_H

#include "sim/core/base/text/text.h"

/* Returns the unit of an axis (`section.key`) or a metric, or "". `workload` is needed to look up keys of
 * [workload]. */
const char *label_unit(const char *column, const char *workload);

/* Adds the column's words, without a unit. If label_words.c has none, adds its name with blanks for underscores. */
void label_add_words(const char *column, const char *workload, struct text *out);
/* Adds the words and the unit. A count or a share gets no unit: the percent sign belongs to the values. */
void label_add(const char *column, const char *workload, struct text *out);
/* Adds the name of a key's flag, with blanks for underscores: "pool", "work time", "CPUs". */
void label_add_name(const char *key, const char *workload, struct text *out);
/* Like label_add, but starts with `name` if the column's words lack it: "work time (time per job, ms)". */
void label_add_explained(const char *name, const char *column, const char *workload, struct text *out);
/* Whether the column holds fractions, which are shown as percentages. */
bool label_is_share(const char *column, const char *workload);
/* Adds a cell of the column with its unit: "35%", "10 ms", "unlimited". */
void label_add_value(const char *column, const char *workload, const char *cell, struct text *out);

/* Returns the words for a name, or NULL. `owner` is "metric", "value", a kind of section, or the name of a workload. */
const char *label_words(const char *owner, const char *name);
/* Returns the name of a value, such as "exponential backoff", or NULL. `key` has no section, and `value` no arguments. */
const char *label_choice(const char *key, const char *value);

/* Returns the cell of a setting as users write it: `inf` becomes `unlimited`. */
const char *label_shown(const char *cell);
/* Adds a cell beside the name of its column: "unlimited", or "before flush". A name that the user chose stays as it is. */
void label_add_cell(const char *column, const char *cell, struct text *out);

/* Returns a metric's heading in the table of a run: `abort_rate` becomes `aborted`. */
const char *label_heading(const char *column);

/* Returns the key without its section: `system.cpus` becomes `cpus`. */
const char *label_short(const char *column);
/* Returns the VALUE if `words` is AXIS=VALUE with the column's whole or short name. Otherwise returns `words`. */
const char *label_after_axis(const char *column, const char *words);
/* The short name of short_key_shown, or the whole name if another key in the header has the same short name. */
const char *label_distinct(const char *column, char *const *header, size_t count);

/* Adds a number for a reader: 0.5, 6000, 20,000 or 20 million. */
void label_add_number(double value, struct text *out);

#endif
