/* experiment_input.c - the flags of a request, and the copies of the files that an experiment has read. */
#include "sim/core/base/memory.h"
#include "sim/experiments/sweep/experiment.h"

const struct experiment_flag *experiment_flag_of(const struct experiment_request *request, const char *setting) {
    for (size_t i = 0; i < request->flag_count; i++) {
        if (request->flags[i].setting == setting) {
            return &request->flags[i];
        }
    }
    return NULL;
}
