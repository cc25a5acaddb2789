/* hot_row_curve.c - the smallest program on the core: optimistic control on a hot row, with 1 to 128 clients.
 * `make example` builds and runs it. The headers of sim/core/exec are internal, and may change. */
#include <stdio.h>

#include "sim/core/base/assertion.h"
#include "sim/core/exec/run.h"
#include "sim/core/exec/spec/spec.h"

extern const struct cc_ops cc_occ;
extern const struct workload_ops workload_hot_row;

int main(void) {
    struct spec spec;
    struct text error = {0};
    spec_init(&spec, &cc_occ, &workload_hot_row);
    const char *settings = "system.cpus=8 cost.cpu_access=exp(1ms) cost.log_force=1ms warmup=20s duration=30s";
    bool is_valid = spec_set(&spec, settings, &error);
    CHECK_MSG(is_valid, "%s", text_string(&error));

    printf("clients  commits/s\n");
    for (int clients = 1; clients <= 128; clients *= 2) {
        struct run_result result;
        spec.run.system.terminals = clients;
        run_simulate(&spec.run, &result);
        printf("%7d  %9.2f\n", clients, (double)result.commits / result.sim_seconds);
        run_result_free(&result);
    }
    spec_close(&spec);
    return 0;
}
