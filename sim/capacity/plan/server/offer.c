/* offer.c - a source of arrivals has the number that draw.only_type gives it: 0 for system.arrival_rate, and 1 + the
 * type for a type's own rate. */
#include "sim/capacity/plan/server/offer.h"

#include <math.h>
#include <string.h>
#include <strings.h>

#include "sim/core/exec/arrivals.h"
#include "workloads/workload.h"

/* This share of the arrivals may stay unserved too. At a high rate, a pause of some milliseconds exceeds sqrt(n). */
#define TOLERANCE .005
#define MANY      1e6 /* the chance in so many arrivals is far below the tolerance */
#define CLOSE     .3  /* how far the arrivals may exceed the wanted number, in standard deviations */

enum { TRIES_MAX = 1000 };

static double rate_of(const struct run_spec *spec, size_t source) {
    if (source > 0) {
        return spec->workload->types.load(spec->workload_options, source - 1).per_second;
    }
    if (spec->system.terminals > 0 || spec->system.arrival_rate.count != 1) {
        return 0;
    }
    return spec->system.arrival_rate.period[0].per_second;
}

static size_t main_source(const struct run_spec *spec, const char *key) {
    static const char prefix[] = "rates.";
    const struct workload_types *types = &spec->workload->types;
    if (types->load == NULL || strcmp(key, "system.arrival_rate") == 0) {
        return 0;
    }

    bool names_type = strncasecmp(key, prefix, strlen(prefix)) == 0;
    size_t highest = 0;
    for (size_t type = 0; type < types->count(spec->workload_options); type++) {
        if (names_type && strcasecmp(key + strlen(prefix), types->name(spec->workload_options, type)) == 0) {
            return type + 1;
        }
        if (rate_of(spec, type + 1) > rate_of(spec, highest)) {
            highest = type + 1;
        }
    }
    return highest;
}

static double count_arrivals(const struct run_spec *spec, size_t source) {
    struct arrivals arrivals;
    arrivals_open(&arrivals, spec);

    double count = 0;
    int64_t end_ns = spec->warmup_ns + spec->duration_ns;
    for (int64_t at_ns = arrivals_next_ns(&arrivals, 0); at_ns < end_ns; at_ns = arrivals_next_ns(&arrivals, at_ns)) {
        if (at_ns >= spec->warmup_ns && arrivals.only_type == source) {
            count++;
        }
    }
    return count;
}

void offer_choose_arrivals(struct run_spec *spec, const char *key, bool is_check) {
    size_t source = main_source(spec, key);
    double promised = rate_of(spec, source) * (double)spec->duration_ns / 1e9;
    if (promised == 0 || promised > MANY) {
        return;
    }

    for (int i = 0; i < TRIES_MAX; i++) {
        double count = count_arrivals(spec, source);
        double surplus = count - promised;
        if (is_check) {
            surplus -= sqrt(count);
        }
        if (surplus >= 0 && surplus <= 1 + CLOSE * sqrt(promised)) {
            return;
        }
        spec->replication++;
    }
}

static bool is_small(int64_t backlog, uint64_t arrivals) {
    return (double)backlog <= sqrt((double)arrivals) + TOLERANCE * (double)arrivals;
}

bool offer_is_served(const struct run_spec *spec, const struct run_result *result) {
    int64_t shared_backlog = result->live_change;
    uint64_t shared_arrivals = result->arrivals;
    for (size_t type = 0; type < result->type_count; type++) {
        const struct run_result *own = &result->types[type];
        if (rate_of(spec, type + 1) == 0) {
            continue;
        }
        if (!is_small(own->live_change, own->arrivals)) {
            return false;
        }
        shared_backlog -= own->live_change;
        shared_arrivals -= own->arrivals;
    }
    return is_small(shared_backlog, shared_arrivals);
}
