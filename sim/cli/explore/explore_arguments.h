/* explore_arguments.h - the flags of `ccsim explore`. */
#ifndef CCSIM_CLI_EXPLORE_EXPLORE_ARGUMENTS_H
#define CCSIM_CLI_EXPLORE_EXPLORE_ARGUMENTS_H

#include "sim/cli/explore/explore_files.h"
#include "sim/cli/play/play_request.h"

#define EXPLORE_ALL_EXAMPLES SIZE_MAX

struct explore_arguments {
    struct play_request play; /* the source, the algorithms and their settings */
    bool is_sql;              /* known once the source is read */
    const char *folder;       /* of --save, or NULL */
    const char *costs;        /* the config of --costs, or NULL */
    size_t example;           /* the number of a finding, or EXPLORE_ALL_EXAMPLES. 0: not given */
    double limit_seconds;
    bool needs_proof;    /* the user has asked for "safe", or for more time than the default */
    int workers, values; /* 0: the default */
    bool keeps_statements, requires_safe, fixes, json, quiet;
};

/* Exits with 2 on a usage error. Free arguments->play afterwards. */
void explore_arguments_parse(struct explore_arguments *arguments, int argc, char **argv);

#endif
