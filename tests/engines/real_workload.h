/* real_workload.h - the steps and the times of `ccsim run --workload NAME`, for a real engine. */
#ifndef CCSIM_TESTS_ENGINES_REAL_WORKLOAD_H
#define CCSIM_TESTS_ENGINES_REAL_WORKLOAD_H

#include "tests/engines/real_client.h"

struct real_workload {
    const char *name;
    double round_trip_ms;
    int gain; /* what a commit adds to the sum of all rows */
    bool consumes;
    bool (*attempt)(struct real_client *client); /* returns whether it has committed */
};

/* Returns NULL for an unknown name. */
const struct real_workload *real_workload_find(const char *name);
void real_workload_fill(const struct real_point *point);
/* The thread of a struct real_client. */
void *real_workload_run(void *argument);
/* Ends the process if the number of rows or their sum is wrong. */
void real_workload_check(const struct real_point *point, long commits);

#endif
