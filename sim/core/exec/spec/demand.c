#include "sim/core/exec/spec/demand.h"

#include <math.h>

#include "workloads/workload.h"

static size_t type_count(const struct run_spec *spec) {
    return spec->workload->types.load != NULL ? spec->workload->types.count(spec->workload_options) : 0;
}

static struct type_load load_of(const struct run_spec *spec, size_t type) {
    return spec->workload->types.load(spec->workload_options, type);
}

struct demand demand_of(const struct run_spec *spec) {
    struct demand demand = {.clients = spec->system.terminals};
    for (size_t type = 0; type < type_count(spec); type++) {
        struct type_load load = load_of(spec, type);
        demand.clients += load.clients;
        demand.own_per_second += load.per_second;
        demand.has_own |= load.is_own;
    }

    bool has_shared_rate = spec->system.terminals == 0 && spec->system.arrival_rate.count > 0;
    demand.is_open = demand.own_per_second > 0 || demand.clients == 0 || has_shared_rate;
    return demand;
}

double demand_peak_rate(const struct run_spec *spec) {
    const struct option_profile *profile = &spec->system.arrival_rate;
    double shared = 0;
    if (spec->system.terminals == 0) {
        for (int i = 0; i < profile->count; i++) {
            shared = fmax(shared, profile->period[i].per_second);
        }
    }
    return shared + demand_of(spec).own_per_second;
}

double demand_last_rate(const struct run_spec *spec) {
    const struct option_profile *profile = &spec->system.arrival_rate;
    double shared = 0;
    if (spec->system.terminals == 0 && profile->count > 0) {
        shared = profile->period[profile->count - 1].per_second;
    }
    return shared + demand_of(spec).own_per_second;
}

double demand_share(const struct run_spec *spec, size_t type) {
    double weights = 0, own_weight = 0;
    for (size_t t = 0; t < type_count(spec); t++) {
        struct type_load load = load_of(spec, t);
        double weight = load.is_own ? 0 : load.weight;
        weights += weight;
        if (t == type) {
            own_weight = weight;
        }
    }
    return own_weight > 0 ? own_weight / weights : 0;
}

size_t demand_type_of_client(const struct run_spec *spec, int64_t terminal) {
    size_t type = 0;
    for (int64_t rest = terminal - spec->system.terminals; rest > 0; type++) {
        rest -= load_of(spec, type).clients;
    }
    return type;
}

size_t demand_type_of_arrival(const struct run_spec *spec, double position) {
    double sum = 0;
    for (size_t type = 0; type < type_count(spec); type++) {
        sum += load_of(spec, type).per_second;
        if (position < sum) {
            return type + 1;
        }
    }
    return 0;
}
