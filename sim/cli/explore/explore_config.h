/* explore_config.h - the costs with which `--fix` times its cures: those of `--costs`, or the defaults of `run` for SQL. */
#ifndef CCSIM_CLI_EXPLORE_EXPLORE_CONFIG_H
#define CCSIM_CLI_EXPLORE_EXPLORE_CONFIG_H

#include "sim/cli/explore/explore_arguments.h"
#include "sim/explore/cure/explore_speed.h"

struct explore_config {
    struct explore_costs costs;
    void *options;        /* of the algorithm, with the config's deadlock timeout unless --set has changed it */
    struct text sentence; /* says where the costs come from */
};

/* Returns false after it has reported a mistake. Free `config` in either case. */
bool explore_config_load(struct explore_config *config, const struct explore_arguments *arguments,
                         const struct cc_ops *algorithm);
void explore_config_free(struct explore_config *config);

#endif
