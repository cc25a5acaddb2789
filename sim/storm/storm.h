/* storm.h - random testing: runs each algorithm in small random worlds (storm_world.h) until the time is up.
 *
 * Each run is certified and audited, and must finish cleanly. Some runs are repeated without the certifier and must
 * give the same result. A crash or a hang affects only its own run. Each violation is reported with a replay
 * command. An algorithm that promises nothing (the canary) must be caught at least once, which shows that the checks
 * work. */
#ifndef CCSIM_STORM_STORM_H
#define CCSIM_STORM_STORM_H

#include <stddef.h>
#include <stdint.h>

#include "sim/core/cc/cc.h"
#include "sim/experiments/run/runner.h"
#include "sim/storm/storm_workload.h"

struct storm_request {
    const char *program;                    /* the first word of a replay command */
    const struct cc_ops *const *algorithms; /* at least one */
    size_t algorithm_count;
    const char *settings; /* options of the algorithms, "name=value name=value", the others are random; may be NULL */
    struct storm_workload workload;
    uint64_t seed;
    uint64_t world;      /* run only this world; 0: all, from the first */
    uint64_t worlds_max; /* the most worlds to run; 0: no limit */
    double seconds;      /* the limit of wall-clock time; infinite: no limit */
    int workers;         /* 0: one per processor */
    enum storm_sites sites;
    bool sql; /* run only SQL worlds (storm_sql.h) */
    bool json;
};

/* Violations go to stderr as they are found, the summary to stdout. */
enum exit_code storm_run(const struct storm_request *request);

#endif
