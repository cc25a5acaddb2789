/* table_flags.h - the flags --table, --metrics and --json, which run, merge and report share. */
#ifndef CCSIM_CLI_TABLE_FLAGS_H
#define CCSIM_CLI_TABLE_FLAGS_H

#include "sim/cli/cli.h"
#include "sim/experiments/report/report_export.h"

enum { TABLE_KEY_FORMAT = 3072, TABLE_KEY_METRICS, TABLE_KEY_JSON };

/* clang-format off */
#define TABLE_FLAGS \
    {"table", TABLE_KEY_FORMAT, "md|latex|csv|text", 0, \
     "print only the table: md, latex or csv for a paper, or text for the terminal", 0}, \
    {"metrics", TABLE_KEY_METRICS, "NAME,...", 0, \
     "print a table of these metrics (default: those of the figures, as many as fit)", 0}, \
    {"json", TABLE_KEY_JSON, NULL, 0, "print only the results, with all metrics, as one JSON object", 0}
/* clang-format on */

/* Handles one of the three keys. An invalid value is a usage error. */
void table_flags_take(const char *command, int key, char *text, struct export_request *request);
/* Call after parsing. --metrics alone chooses Markdown. With text or JSON, it is a usage error. */
void table_flags_check(const char *command, struct export_request *request);

#endif
