#include "sim/capacity/calibration/rate_cpus.h"

#include <gsl/gsl_statistics_double.h>
#include <inttypes.h>
#include <math.h>

#define QUEUED_SHARE 0.75 /* the CPUs are full if the speed-up is below this share of the clients */

enum {
    CLIENTS_MIN = 8,    /* with fewer clients, noise can look like a full server */
    EXACT_COUNT_MAX = 8 /* above this count, an error of a few percent is a whole CPU */
};

struct rate_cpus rate_cpus_count(const struct rate_curve *probes) {
    const struct rate_curve *curve = &probes[RATE_BURN];
    double one_client_tps = fmax(1, rate_curve_at(curve, 1));

    /* A network's round trip is no CPU time. */
    double cpu_seconds = 1 / one_client_tps;
    double ping_tps = rate_curve_at(&probes[RATE_PING], 1);
    if (ping_tps > one_client_tps) {
        cpu_seconds -= 1 / ping_tps;
    }

    /* While the throughput grows almost in proportion to the clients, CPUs are left idle, and the busy CPUs are only
     * a lower bound. Any other point is "full": all CPUs are busy, so it estimates their number. */
    double count = 1;
    VECTOR(double) estimates = {0};
    for (size_t i = 0; i < curve->points.count; i++) {
        const struct rate_point *point = &curve->points.items[i];
        bool has_few_clients = point->clients < CLIENTS_MIN;
        bool is_last = i + 1 == curve->points.count;
        if (has_few_clients && !is_last) {
            continue;
        }

        double busy = fmin(point->measured * cpu_seconds, (double)point->clients);
        bool leaves_cpus_idle = point->measured / one_client_tps >= QUEUED_SHARE * (double)point->clients;
        if (leaves_cpus_idle || has_few_clients) {
            count = fmax(count, busy);
        } else {
            vector_push(&estimates, busy);
        }
    }

    enum rate_cpus_origin origin = RATE_CPUS_AT_LEAST;
    if (estimates.count > 0) {
        count = fmax(count, gsl_stats_median(estimates.items, 1, estimates.count));
        origin = RATE_CPUS_COUNTED;
    }
    vector_free(&estimates);
    return (struct rate_cpus){.count = llround(fmin(count, RATE_CPUS_MAX)), .origin = origin};
}

void rate_cpus_describe(struct rate_cpus cpus, struct text *out) {
    if (cpus.origin == RATE_CPUS_AT_LEAST) {
        text_add(out, "at least ");
    } else if (cpus.origin == RATE_CPUS_COUNTED && cpus.count > EXACT_COUNT_MAX) {
        text_add(out, "about ");
    }

    text_add(out, "%" PRId64 " %s", cpus.count, cpus.count == 1 ? "CPU" : "CPUs");
    if (cpus.origin == RATE_CPUS_STATED) {
        text_add(out, ", as stated");
    }
}
