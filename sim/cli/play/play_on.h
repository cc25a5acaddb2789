/* play_on.h - `ccsim play --on`: plays files of SQL on a real server, and compares each with the prediction. */
#ifndef CCSIM_CLI_PLAY_PLAY_ON_H
#define CCSIM_CLI_PLAY_PLAY_ON_H

#include "sim/cli/play/play_request.h"

/* Plays all arguments on one target. Returns the exit code. */
int play_on(struct play_request *request);
/* Reads a `struct text` for a server, as in `struct on_offer`. */
void play_on_read(const void *text, enum sql_dialect dialect, struct sql_script *script, struct sql_mistake *mistake);
/* Sets the request's algorithm to the user's choice, or else to the model of the server's product. Choosing the
 * model of another product is a usage error. */
void play_on_check_algorithm(struct play_request *request, enum sql_dialect served);
/* Returns the algorithm to use if no flag chooses one. The file may name an algorithm that models the server's
 * product. */
const struct cc_ops *play_on_default_algorithm(const struct play_request *request, const struct text *input,
                                               enum sql_dialect served);
/* Makes the settings of the server the defaults of its model. */
void play_on_follow_server(struct play_request *request, const struct server_target *target);

#endif
