/* sweep_size.c - refuses a changing load that has too many arrivals, before a run takes gigabytes or hours. */
#include <math.h>

#include "sim/core/exec/spec/demand.h"
#include "sim/experiments/stats/load_change.h"
#include "sim/experiments/sweep/sweep.h"

#define ARRIVALS_MAX 1e8

/* The expected number of arrivals between two times. The last step of the rate never ends. */
static double arrivals_between(const struct run_spec *spec, double from_ns, double to_ns) {
    const struct option_profile *profile = &spec->system.arrival_rate;
    double arrivals = demand_of(spec).own_per_second * fmax(0, to_ns - from_ns) / 1e9;
    double start_ns = 0;
    for (int i = 0; i < profile->count; i++) {
        double end_ns = (double)INFINITY;
        if (i + 1 < profile->count) {
            end_ns = start_ns + (double)profile->period[i].duration_ns;
        }
        double overlap_ns = fmin(end_ns, to_ns) - fmax(start_ns, from_ns);
        arrivals += profile->period[i].per_second * fmax(0, overlap_ns) / 1e9;
        start_ns = end_ns;
    }
    return arrivals;
}

static void check_point(struct experiment *experiment, const struct run_spec *spec, bool has_chosen_length) {
    const struct system_settings *system = &spec->system;
    double held = arrivals_between(spec, (double)system->stall_at_ns, (double)(system->stall_at_ns + system->stall_ns));
    bool ends_in_run = system->stall_at_ns + system->stall_ns <= spec->duration_ns;
    if (held > (double)SYSTEM_TERMINALS_MAX && ends_in_run && !experiment->is_on_server) {
        mistakes_add(&experiment->mistakes, sweep_default_place(),
                     "the stall holds back %.0f arrivals, but a simulation has room for %d. "
                     "Set a shorter --stall or a lower rate",
                     held, SYSTEM_TERMINALS_MAX);
        return;
    }

    /* The lead-in runs at the initial rate, which is the number of arrivals in the first nanosecond. */
    double lead_in_ns = (double)system->lead_in_ns;
    double arrivals = lead_in_ns * arrivals_between(spec, 0, 1) + arrivals_between(spec, 0, (double)spec->duration_ns);
    if (has_chosen_length && arrivals > ARRIVALS_MAX) {
        mistakes_add(&experiment->mistakes, sweep_default_place(),
                     "a run needs %.0f s to show the %s, and so has %.0f arrivals. "
                     "Use shorter times or lower rates, or set --duration to run it anyway",
                     (lead_in_ns + (double)spec->duration_ns) / 1e9, load_change_of(system).noun, arrivals);
    }
}

void sweep_check_size(struct experiment *experiment, const struct experiment_request *request, bool has_chosen_length) {
    if (!experiment->is_over_time || sweep_seeks_steady_rate(experiment, request->varied)) {
        return;
    }

    for (size_t i = 0; i < experiment->points && experiment->mistakes.count == 0; i++) {
        struct point point;
        experiment_point(experiment, i, &point);
        enum load_change_kind kind = load_change_of(&point.spec.system).kind;
        if (kind != LOAD_CONSTANT && kind != LOAD_BURST) {
            check_point(experiment, &point.spec, has_chosen_length);
        }
        point_free(&point);
    }
}
