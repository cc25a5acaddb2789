/* completion.h - finds the candidates for the last word of a command line. The scripts in this folder pass them to the
 * shell. All candidates come from the tables that the commands use. sim/cli/README.md describes the output. */
#ifndef CCSIM_CLI_SHELL_COMPLETION_H
#define CCSIM_CLI_SHELL_COMPLETION_H

#include "sim/cli/cli.h"

/* `line` is the command line up to the cursor. */
void completion_print(const char *line);

/* --- shared by completion.c and completion_keys.c --- */

struct completion {
    const struct cli_command *command; /* NULL: the last word is the command's name */
    VECTOR(const char *) arguments;    /* the earlier words that are neither flags nor their values */
    const char *workload, *algorithms; /* the values of --workload and --algorithm, or NULL */
    const char *word;                  /* the last word, without its quotes */
    const char *typed;                 /* the end of `word` that a candidate must extend, such as the text after = */
    bool wants_files;
    struct text lines; /* a newline, then the candidates */
};

/* Adds the candidate if it starts with `typed` and is new. */
void completion_offer(struct completion *completion, const char *candidate, const char *summary);
/* Moves `typed` to the last item of a list. */
void completion_skip_items(struct completion *completion);

void completion_offer_algorithms(struct completion *completion);
void completion_offer_metrics(struct completion *completion);
void completion_offer_settings(struct completion *completion);
void completion_offer_workloads(struct completion *completion);
/* These two complete --KEY and its value. */
void completion_offer_key_flags(struct completion *completion);
void completion_offer_key_values(struct completion *completion, const char *key);
void completion_offer_axes(struct completion *completion);
void completion_offer_numeric_keys(struct completion *completion);

#endif
