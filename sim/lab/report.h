/* report.h - formats the summary as a table for the terminal, with one line per point. */
#ifndef CCSIM_LAB_REPORT_H
#define CCSIM_LAB_REPORT_H

#include "sim/base/text.h"

/* The name of an optional column after `digest`. If a row has a starvation message there (starvation.h), the row's
 * times are marked and the message is printed below the table. */
#define REPORT_STARVATION "starvation"

/* Adds the table, fitted to the width of standard output. `summary` is the content of summary.csv with its header,
 * and is modified. Extra columns after `digest` are shown too. */
void report_add(char *summary, struct text *out);

#endif
