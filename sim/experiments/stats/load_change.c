#include "sim/experiments/stats/load_change.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/exec/length.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/experiments/stats/statistics.h"
#include "workloads/workload.h"

static struct load_change change_of_steps(const struct option_profile *rate) {
    struct load_change change = {.kind = LOAD_STEPS, .noun = "change of load", .start_ns = rate->period[0].duration_ns};
    double first = rate->period[0].per_second;
    change.has_new_rate = rate->period[rate->count - 1].per_second != first;
    for (int i = 0; i + 1 < rate->count; i++) {
        change.end_ns += rate->period[i].duration_ns;
        if (rate->period[i].per_second > first && !change.has_new_rate) {
            change.kind = LOAD_SPIKE;
            change.noun = "spike";
        }
    }
    return change;
}

struct load_change load_change_of(const struct system_settings *system) {
    if (system_is_burst(system)) {
        return (struct load_change){.kind = LOAD_BURST, .noun = "burst"};
    }

    int64_t stall_end_ns = system->stall_at_ns + system->stall_ns;
    if (system->terminals == 0 && system->arrival_rate.count > 1) {
        struct load_change change = change_of_steps(&system->arrival_rate);
        if (system->stall_ns > 0) {
            change.kind = LOAD_STEPS;
            change.noun = "change of load";
            change.start_ns = MIN(change.start_ns, system->stall_at_ns);
            change.end_ns = MAX(change.end_ns, stall_end_ns);
        }
        return change;
    }

    if (system->stall_ns > 0) {
        return (struct load_change){
            .kind = LOAD_STALL, .noun = "stall", .start_ns = system->stall_at_ns, .end_ns = stall_end_ns};
    }
    return (struct load_change){.kind = LOAD_CONSTANT};
}

static size_t count_ruled_types(const struct run_spec *spec) {
    const struct workload_types *types = &spec->workload->types;
    return types->rules != NULL ? types->count(spec->workload_options) : 0;
}

const char *load_change_last_one_off(const struct run_spec *spec, int64_t *start_ns) {
    const struct workload_types *types = &spec->workload->types;
    const char *name = NULL;
    *start_ns = 0;
    for (size_t type = 0; type < count_ruled_types(spec); type++) {
        const struct type_rules *rules = types->rules(spec->workload_options, type);
        if (rules->is_one_off && rules->start_ns >= *start_ns) {
            name = types->name(spec->workload_options, type);
            *start_ns = rules->start_ns;
        }
    }
    return name;
}

bool load_change_is_one_off(const struct run_spec *spec, const char *type) {
    for (size_t i = 0; spec != NULL && i < count_ruled_types(spec); i++) {
        const struct workload_types *types = &spec->workload->types;
        if (strcmp(types->name(spec->workload_options, i), type) == 0) {
            return types->rules(spec->workload_options, i)->is_one_off;
        }
    }
    return false;
}

double load_change_in_progress(const struct run_spec *spec, double per_second, metric_reader *read, const void *row) {
    if (spec->warmup_ns != 0 || spec->system.lead_in_ns > 0 || load_change_of(&spec->system).kind == LOAD_CONSTANT) {
        return 0;
    }

    /* fmax turns an empty cell into 0. */
    double queued_ms = fmax(read(row, "admission_mean_ms"), 0) + fmax(read(row, "wait_mean_ms"), 0);
    return per_second * fmax(read(row, "response_mean_ms") - queued_ms, 0) / 1e3;
}

bool load_change_exceeds_capacity(const struct run_spec *spec, metric_reader *read, const void *row) {
    if (load_change_of(&spec->system).kind == LOAD_CONSTANT || demand_of(spec).clients > 0) {
        return false;
    }

    /* fmax ignores an empty cell, as that of unlimited CPUs. */
    double pool_utilization = read(row, "active_mean") / (double)spec->system.mpl;
    double utilization = fmax(pool_utilization, read(row, "cpu_utilization"));
    double ended = read(row, "commits") + fmax(read(row, "rollbacks"), 0) + fmax(read(row, "gave_up"), 0);
    double arrivals = (1 + spec->extra_rate) * demand_last_rate(spec) * read(row, "sim_seconds");
    return ended > 0 && utilization * arrivals >= ended;
}

/* A rate that only rises may do so in the warm-up, because the run then measures the hardest part. */
static bool is_ramp(const struct system_settings *system) {
    const struct option_profile *rate = &system->arrival_rate;
    for (int i = 1; i < rate->count; i++) {
        if (rate->period[i].per_second < rate->period[i - 1].per_second) {
            return false;
        }
    }
    return system->stall_ns == 0;
}

bool load_change_is_covered(const struct run_spec *spec, struct text *reason) {
    struct load_change change = load_change_of(&spec->system);
    if (change.kind == LOAD_CONSTANT || change.kind == LOAD_BURST) {
        return true;
    }

    bool is_automatic = spec->warmup_ns == OPTION_AUTO;
    if ((is_automatic || spec->warmup_ns > change.start_ns) && !is_ramp(&spec->system)) {
        text_add(reason, "the warm-up hides the %s at %g s. Write --warmup 0", change.noun,
                 (double)change.start_ns / 1e9);
        return false;
    }

    /* The work of a stall arrives only at its end. */
    int64_t needed_ns = change.end_ns + spec->system.stall_ns;
    int64_t end_ns = spec->duration_ns + (is_automatic ? 0 : spec->warmup_ns);
    if (end_ns <= needed_ns) {
        text_add(reason, "the run ends at %g s, but the %s needs more than %g s. Set a longer --duration",
                 (double)end_ns / 1e9, change.noun, (double)needed_ns / 1e9);
        return false;
    }
    return true;
}

double load_change_needed_lead_in(const struct run_spec *spec, double fill_s) {
    struct load_change change = load_change_of(&spec->system);
    if (change.kind == LOAD_CONSTANT || !length_allows_lead_in(spec) || demand_last_rate(spec) <= 0) {
        return 0;
    }

    double needed_s = fill_s - (double)change.start_ns / 1e9;
    const double margin = 1.05; /* so that it never rounds down */
    return needed_s > (double)spec->system.lead_in_ns / 1e9 ? statistics_round(margin * needed_s, 2) : 0;
}
