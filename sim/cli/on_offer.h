/* on_offer.h - offers a real server for SQL that the model refuses, if --on can run that SQL. */
#ifndef CCSIM_CLI_ON_OFFER_H
#define CCSIM_CLI_ON_OFFER_H

#include "sim/sql/read/sql_script.h"

struct on_offer {
    const char *command, *files;
    /* Reads `input` as the command does with --on. The script is freed in either case. */
    void (*read)(const void *input, enum sql_dialect dialect, struct sql_script *script, struct sql_mistake *mistake);
    const void *input;
};

/* Adds a sentence with the command to the message about the model's refusal, or adds nothing. */
void on_offer_add(const struct on_offer *offer, const struct sql_mistake *refusal, struct text *out);
/* The same for a timed run. `options` are those of the workload sql. */
void on_offer_add_for_load(const void *options, const struct sql_mistake *refusal, struct text *out);

#endif
