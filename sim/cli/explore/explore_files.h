/* explore_files.h - joins the arguments of `ccsim explore`, such as a schema and its sessions, into one input. */
#ifndef CCSIM_CLI_EXPLORE_EXPLORE_FILES_H
#define CCSIM_CLI_EXPLORE_EXPLORE_FILES_H

#include "sim/cli/play/play_request.h"

/* Reads all arguments, sets request->files, and leaves the last argument as the current one. Returns whether the input
 * is SQL. */
bool explore_files_read(struct play_request *request, struct text *input);
/* Adds all arguments, for a command in a message. */
void explore_files_add_arguments(const struct play_request *request, struct text *out);
/* With several files, adds a sentence that says where their transactions are in the input. */
void explore_files_add_starts(const struct sql_pieces *files, struct text *out);

#endif
