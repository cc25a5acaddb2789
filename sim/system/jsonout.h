/* jsonout.h - helpers for the output of --json (docs/lookup/json.md). */
#ifndef CCSIM_SYSTEM_JSONOUT_H
#define CCSIM_SYSTEM_JSONOUT_H

#include <jansson.h>
#include <stdio.h>

#include "sim/core/base/text/text.h"

/* Numbers get as many digits as in the CSV files. */
#define JSONOUT_FLAGS JSON_REAL_PRECISION(9)

/* Returns a JSON string. If `words` is not valid UTF-8, its non-ASCII bytes become question marks. */
json_t *jsonout_string(const char *words);
/* Returns an array with a string for each line that is not empty. */
json_t *jsonout_lines(const char *lines);
/* Adds the value as text, formatted by Jansson's `flags`. Returns false if Jansson cannot encode it. */
bool jsonout_add(const json_t *value, size_t flags, struct text *out);
/* Prints the value as one line on stdout, and frees it. */
void jsonout_print(json_t *value);

/* The paths of the files that a command writes. The command prints them on `stream`, one on each line. */
struct jsonout_files {
    FILE *stream;
    char *bytes;
    size_t length;
};
/* Without `as_json`, the stream is stdout. Otherwise jsonout_files_close prints {"files": [...]}. */
void jsonout_files_open(struct jsonout_files *files, bool as_json);
void jsonout_files_close(struct jsonout_files *files);

#endif
