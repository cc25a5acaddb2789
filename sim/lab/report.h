/* report.h - the summary as a table that a person reads in a terminal: one line per point. */
#ifndef CCSIM_LAB_REPORT_H
#define CCSIM_LAB_REPORT_H

#include "sim/base/text.h"

/* The name of an optional column behind `digest`. If a row has a sentence there (starvation.h), its times are marked,
 * and the sentence is printed below the table. */
#define REPORT_STARVATION "starvation"

/* Adds the table, fitted to the width of standard output. `summary` is the content of summary.csv, header included, and
 * is taken apart in place. Columns that were added behind `digest` are shown too. */
void report_add(char *summary, struct text *out);

#endif
