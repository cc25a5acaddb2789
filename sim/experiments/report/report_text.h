/* report_text.h - the results as plain text, for `run` and `report --table text`. */
#ifndef CCSIM_EXPERIMENTS_REPORT_REPORT_TEXT_H
#define CCSIM_EXPERIMENTS_REPORT_REPORT_TEXT_H

#include "sim/experiments/report/report_folder.h"

/* Adds the premises, the tables, the bottlenecks, the waits and the conclusion. `remedy` follows the footnotes. */
void report_text_add(const struct report_folder *folder, const char *remedy, struct text *out);

/* The brief form on a terminal shares these two. `gap` stands before each part that is not empty. */
void report_text_add_bottlenecks(const struct bottlenecks *bottlenecks, const char *gap, struct text *out);
/* Adds the finding, and the whole verdict, whose lines are wrapped at `verdict_width`. */
void report_text_add_conclusion(const struct analysis *analysis, const char *gap, size_t verdict_width,
                                struct text *out);

/* Adds the warnings that stand above the table. */
void report_text_add_caveats(const struct analysis *analysis, size_t indent, struct text *out);

#endif
