/* manual.h - the reference manual, made from the tables that the program itself runs on, so that it cannot be stale:
 * entries for `ccsim help`, and the pages options.md, metrics.md and functions.md of docs/lookup. */
#ifndef CCSIM_CLI_MANUAL_MANUAL_H
#define CCSIM_CLI_MANUAL_MANUAL_H

#include <stddef.h>

#include "sim/core/base/option/option.h"
#include "sim/core/base/text/text.h"
#include "sim/experiments/config/catalog.h"

/* What the certifier finds in a history, under the names of the columns anomalies_<name>, and the phenomena of written
 * schedules. */
struct anomaly {
    const char *name, *sentence;
};
extern const struct anomaly manual_anomalies[];
extern const size_t manual_anomaly_count;
/* The text columns that follow the metrics in runs.csv. */
extern const struct anomaly manual_columns[];
extern const size_t manual_column_count;

/* An option with its section. */
struct manual_option {
    const char *section; /* "system", "2pl"; of variants and figures "algorithm NAME", "figure NAME" */
    const char *owner;   /* the workload whose option it is, or NULL */
    const struct option *option;
};
/* Calls `visit` for every option there is, in the order of the manual. */
void manual_each_option(void (*visit)(const struct manual_option *option, void *user), void *user);

/* Returns a title such as "transaction NAME". It is valid until the next call. */
const char *manual_section_title(const struct workload_section *section);

/* Adds the full key, `section.key`. */
void manual_key(const struct manual_option *option, struct text *out);
/* Adds the option's default: "exp(1ms)", "none, for example 16" or "required, for example 2pl". */
void manual_default(const struct option *option, struct text *out);

/* Adds an indented paragraph that fits the terminal. */
void manual_add_paragraph(const char *words, struct text *out);

/* Adds all entries of that name: options (with or without their section), sections, algorithms, workloads, metrics,
 * reasons, anomalies and terms of the glossary. Also accepts a plural, and a metric with an ending such as _ci95.
 * Returns false if there is no entry. */
bool manual_entry(const char *word, struct text *out);
/* Adds a paragraph that names the entries which mention `word`. Returns false if there are none. */
bool manual_search(const char *word, struct text *out);
/* Adds all terms of the glossary. */
void manual_glossary(struct text *out);
/* Adds the main name of each entry. */
void manual_titles(struct catalog_names *names);
/* Adds the main names, the short keys and the synonyms. */
void manual_names(struct catalog_names *names);

void manual_options_markdown(struct text *out);
void manual_metrics_markdown(struct text *out);
void manual_functions_markdown(struct text *out);

#endif
