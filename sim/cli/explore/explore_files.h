/* explore_files.h - joins the arguments of `ccsim explore`, such as a schema and its sessions, into one input. */
#ifndef CCSIM_CLI_EXPLORE_EXPLORE_FILES_H
#define CCSIM_CLI_EXPLORE_EXPLORE_FILES_H

#include "sim/cli/play/play_request.h"
#include "sim/servers/guard/server_consent.h"

struct explore_files {
    struct server_file *items;
    size_t count, capacity;
    struct text arguments; /* all arguments, for a command in a message */
};

/* Reads all arguments, and leaves the last one as the current one. Returns whether the input is SQL. */
bool explore_files_read(struct explore_files *files, struct play_request *request, struct text *input);
/* Turns a line of the input into a line of its file, and returns the name of that file. */
const char *explore_files_locate(const struct explore_files *files, uint32_t *line);
/* With several files, adds a sentence that says where each begins in the input. */
void explore_files_add_starts(const struct explore_files *files, struct text *out);
void explore_files_free(struct explore_files *files);

#endif
