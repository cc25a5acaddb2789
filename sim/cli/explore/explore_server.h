/* explore_server.h - `explore --on`: lets a real server test the model's answer, or give the answer itself.
 *
 * The server overrules the model. If it shows a fault in a file or a cure in which the model finds none, its answer
 * replaces the model's. So nothing calls that file or cure safe. */
#ifndef CCSIM_CLI_EXPLORE_EXPLORE_SERVER_H
#define CCSIM_CLI_EXPLORE_EXPLORE_SERVER_H

#include "sim/cli/explore/explore_arguments.h"
#include "sim/explore/cure/explore_cure.h"
#include "sim/explore/show/explore_show.h"
#include "sim/servers/explore/server_explore.h"

struct explore_replay {
    const struct explore_finding *finding;
    bool is_warning;
    struct server_replay played;
};

/* What the server found in the orders of the file or of a cure. */
struct explore_server_sample {
    struct text cure; /* the title of the cure; empty for the original file */
    struct text sentence, bounds;
    uint64_t orders, rounds, differences;
    bool has_all_orders, is_unsafe;
};

struct explore_server {
    struct text version;   /* empty: no server was used */
    struct text refusal;   /* why the model refuses the file, or empty */
    const char *level;     /* the level of the server's clients, or NULL if none has connected */
    bool gives_answer;     /* the server's answer has replaced the model's. It is also the first sample */
    uint64_t round_factor; /* multiplies the usual numbers of rounds; 0: there are no rounds */
    VECTOR(struct explore_replay) replays; /* in the order of explore_show_at */
    VECTOR(struct explore_server_sample) samples;
};

/* Reads a `struct text` for a server, as in `struct on_offer`. */
void explore_server_read(const void *text, enum sql_dialect dialect, struct sql_script *script,
                         struct sql_mistake *mistake);

/* Both return an exit code. Unless it is EXIT_CODE_DONE or EXIT_CODE_INTERRUPTED, they have reported an error. */

/* Checks the input, and chooses the algorithm. */
int explore_server_prepare(struct explore_arguments *arguments, const struct text *input);
/* Call it after the model's searches. It opens and closes the target. */
int explore_server_run(struct explore_server *server, const struct explore_arguments *arguments,
                       struct explore_result *result, struct explore_cures *cures);
void explore_server_free(struct explore_server *server);

/* ---- explore_server_show.c ---- */

struct explore_server_sample explore_server_describe(const struct server_survey *survey, const char *cure);
/* Prints the whole answer, if the server gives it. Returns an exit code. */
int explore_server_print_answer(const struct explore_server *server, const struct explore_arguments *arguments,
                                const struct explore_result *result);
/* Prints what the server says about the model's answer. */
void explore_server_print_tests(const struct explore_server *server, bool quiet);
/* Completes the object of explore_show_json. */
void explore_server_add_json(const struct explore_server *server, json_t *object);

#endif
