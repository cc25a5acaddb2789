/* report_export.h - --table and --json: prints the table of a results folder for a document or a program. */
#ifndef CCSIM_EXPERIMENTS_REPORT_REPORT_EXPORT_H
#define CCSIM_EXPERIMENTS_REPORT_REPORT_EXPORT_H

#include <stddef.h>

#include "sim/system/release.h"

struct analysis;
struct text;

enum export_format { EXPORT_NONE, EXPORT_MARKDOWN, EXPORT_LATEX, EXPORT_CSV, EXPORT_TEXT, EXPORT_JSON };
enum { EXPORT_METRICS_MAX = 16 };

struct export_request {
    enum export_format format;
    const char *metrics[EXPORT_METRICS_MAX];
    size_t metric_count; /* 0: as many of the figures' metrics as fit a column of a paper */
    bool warns;          /* repeats the warnings of the run on stderr */
};

/* Prints the table on stdout. Returns the exit code, after a message on stderr. */
enum exit_code report_export(const char *path, const struct export_request *request);

/* Whether the output is the usual text, which ends with the verdict and the doubts about a queue. */
bool export_has_conclusion(const struct export_request *request);

/* Adds what --table csv prints without --metrics. */
void report_export_add_csv(const struct analysis *analysis, struct text *out);

#endif
