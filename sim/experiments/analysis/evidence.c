#include "sim/experiments/analysis/evidence.h"

#include <math.h>
#include <string.h>

#include "sim/core/exec/length.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/experiments/stats/load_change.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/stats/statistics.h"
#include "workloads/workload.h"

/* What one run shows about one objective. A latency_sample follows it in a worker's answer. */
struct evidence_reading {
    double value;
    bool is_overloaded, keeps_growing, fluctuates, is_outlasted;
};

/* ---- One run ---- */

static double ended_of(const struct run_result *result) {
    return (double)(result->commits + result->rollbacks + result->gave_up);
}

/* The totals can look good while a rare type falls behind. Only the expected number of its arrivals is known, so its
 * backlog gets a wide allowance: 1%, four standard deviations and ten transactions. */
static bool types_keep_up(const struct run_spec *spec, const struct run_result *result) {
    const struct workload_types *types = &spec->workload->types;
    for (size_t t = 0; types->load != NULL && t < result->type_count; t++) {
        double per_second = types->load(spec->workload_options, t).per_second;
        double arrivals = per_second * result->sim_seconds;
        double in_progress = load_change_in_progress(spec, per_second, metric_of_result, &result->types[t]);
        if (ended_of(&result->types[t]) + in_progress < .99 * arrivals - 4 * sqrt(arrivals) - 10) {
            return false;
        }
    }
    return true;
}

double evidence_backlog_growth(const struct run_spec *spec, const struct run_result *result) {
    return (double)result->live_change -
           load_change_in_progress(spec, demand_last_rate(spec), metric_of_result, result);
}

bool evidence_keeps_up(const struct run_spec *spec, const struct run_result *result) {
    /* Each arrival has either ended or raised the number of transactions in the system. */
    double arrivals = ended_of(result) + (double)result->live_change;
    double tolerated_growth = .01 * arrivals + 2 * sqrt(arrivals) + 10;
    bool backlog_grows = demand_of(spec).is_open && evidence_backlog_growth(spec, result) > tolerated_growth;
    return !backlog_grows && types_keep_up(spec, result) &&
           !load_change_exceeds_capacity(spec, metric_of_result, result);
}

/* Arrivals of a rare, slow type can pile up behind a row until they fill the pool, long after the run has ended. */
static bool is_outlasted(const struct run_spec *spec, const struct run_result *result) {
    double oldest_s = (double)result->unfinished.max_ns / 1e9;
    return demand_of(spec).is_open && length_has_constant_load(spec) &&
           LATENCY_RUN_FACTOR * oldest_s > result->sim_seconds;
}

void evidence_pack(const struct objective *objectives, size_t count, const struct run_spec *spec,
                   const struct run_result *result, struct text *out) {
    for (size_t i = 0; i < count; i++) {
        const struct objective *objective = &objectives[i];
        struct evidence_reading reading = {.value = (double)NAN};
        struct latency_sample sample = {0};
        struct latency_limit limit;

        if (result->status == RUN_OK) {
            reading.value = metric_name_value(&objective->of, spec, result);
            reading.is_overloaded = !evidence_keeps_up(spec, result);
            reading.fluctuates = result->has_fluctuation && result->fluctuation > LENGTH_MARKED_FLUCTUATION;
            reading.is_outlasted = is_outlasted(spec, result);
            reading.keeps_growing = objective_watch_grows(objective, result);

            /* This is the whole result if the objective names no type, and NULL if the type is unknown. */
            const struct run_result *of_type = metric_name_result(&objective->of, spec, result);
            if (of_type != NULL && objective_limits_latency(objective, &limit)) {
                latency_add_run(&sample, limit, of_type);
            }
        }

        text_add_bytes(out, (const char *)&reading, sizeof reading);
        latency_pack(&sample, out);
        latency_free(&sample);
    }
}

static void add_reading(struct evidence *evidence, const struct evidence_reading *reading) {
    evidence->is_overloaded |= reading->is_overloaded;
    evidence->is_outlasted |= reading->is_outlasted;
    evidence->keeps_growing |= reading->keeps_growing;
    if (reading->fluctuates) {
        evidence->fluctuating_runs++;
    }
    if (isnan(reading->value)) {
        evidence->lacks_value = true;
        return;
    }

    vector_push(&evidence->values, reading->value);
    double *values = evidence->values.items;
    for (size_t i = evidence->values.count - 1; i > 0 && values[i - 1] > reading->value; i--) {
        values[i] = values[i - 1];
        values[i - 1] = reading->value;
    }
}

size_t evidence_take(struct evidence *all, size_t count, const char *bytes) {
    const char *rest = bytes;
    for (size_t i = 0; i < count; i++) {
        struct evidence *evidence = &all[i];
        struct evidence_reading reading;
        memcpy(&reading, rest, sizeof reading);
        add_reading(evidence, &reading);

        struct latency_sample sample;
        rest = latency_unpack(rest + sizeof reading, &sample);
        latency_merge(&evidence->latency, &sample);
        latency_free(&sample);
    }
    return (size_t)(rest - bytes);
}

void evidence_free(struct evidence *all, size_t count) {
    for (size_t i = 0; all != NULL && i < count; i++) {
        vector_free(&all[i].values);
        latency_free(&all[i].latency);
    }
    mem_free(all);
}

/* ---- The judgement ---- */

static double worst_value(const struct objective *objective, const struct evidence *evidence) {
    if (evidence->values.count == 0) {
        return (double)NAN;
    }
    double lowest = evidence->values.items[0];
    double highest = evidence->values.items[evidence->values.count - 1];
    return objective->below ? highest : lowest;
}

static void add_value(const struct objective *objective, double value, struct text *reason) {
    text_add(reason, "it is ");
    objective_add_amount(objective->of.metric, value, reason);
}

static enum verdict_result judge_latency(const struct objective *objective, struct latency_limit limit,
                                         const struct evidence *evidence, struct text *reason) {
    const struct latency_sample *sample = &evidence->latency;
    struct latency_estimate estimate = latency_judge(sample, limit);
    add_value(objective, estimate.value_ms, reason);

    /* The tables show the mean of the runs' percentiles. */
    double mean_ms = statistics_mean(evidence->values.items, evidence->values.count);
    if (evidence->values.count > 1 && sample->overdue == 0 && fabs(estimate.value_ms - mean_ms) > mean_ms / 10) {
        text_add(reason, " over all runs together (the mean of the runs is ");
        objective_add_amount(objective->of.metric, mean_ms, reason);
        text_add(reason, ")");
    }

    if (!objective_holds(objective, estimate.value_ms)) {
        if (sample->overdue > 0) {
            text_add(reason, ", with the ages of unfinished transactions");
        }
        return VERDICT_MISSED;
    }

    if (sample->seconds < estimate.needed_s) {
        text_add(reason, ", but the runs have too few transactions to show that. Set a longer --duration");
        return VERDICT_UNDECIDED;
    }
    double mean_run_s = sample->seconds / (double)evidence->values.count;
    double needed_run_s = estimate.run_s;
    if (mean_run_s < needed_run_s) {
        text_add(reason, ", but the runs are too short for their slowest transactions. Set a longer --duration");
        return VERDICT_UNDECIDED;
    }

    /* Near saturation, long queues are rare. The runs then differ widely, and even their merged tail is too short. */
    if (!objective_holds(objective, worst_value(objective, evidence))) {
        text_add(reason, ", but one run had ");
        objective_add_amount(objective->of.metric, worst_value(objective, evidence), reason);
        text_add(reason, ". The load may be near saturation, so set a longer --duration");
        return VERDICT_UNDECIDED;
    }

    /* Runs that have seen few long queues can show half of the true value. */
    bool is_unsettled = 2 * evidence->fluctuating_runs >= evidence->values.count;
    if (is_unsettled && !objective_holds(objective, 2 * estimate.value_ms)) {
        text_add(reason, ", but it has not settled. The load may be near saturation, so set a longer --duration");
        return VERDICT_UNDECIDED;
    }
    return VERDICT_MET;
}

static enum verdict_result judge_watch(const struct objective *objective, const struct evidence *evidence,
                                       struct text *reason) {
    double worst = worst_value(objective, evidence);
    add_value(objective, worst, reason);
    if (evidence->keeps_growing) {
        text_add(reason, ", and keeps growing");
        return VERDICT_MISSED;
    }
    return objective_holds(objective, worst) ? VERDICT_MET : VERDICT_MISSED;
}

/* A single run has no interval, so its value decides. */
static enum verdict_result judge_mean(const struct objective *objective, const struct evidence *evidence,
                                      struct text *reason) {
    double mean = statistics_mean(evidence->values.items, evidence->values.count);
    double half_width = 0;
    add_value(objective, mean, reason);
    if (evidence->values.count > 1) {
        half_width = statistics_half_width95(evidence->values.items, evidence->values.count);
        text_add(reason, " +-");
        objective_add_amount(objective->of.metric, statistics_round(half_width, 2), reason);
    }

    /* The interval ends at 0 unless a run had a negative value, and that of a share also at 1. */
    double low = mean - half_width;
    double high = mean + half_width;
    const struct metric *metric = metric_at(objective->of.metric);
    if (evidence->values.items[0] >= 0) {
        low = fmax(low, 0);
    }
    if (strcmp(metric->unit, "share") == 0 && mean <= 1) {
        high = fmin(high, 1);
    }

    bool holds_at_low_end = objective_holds(objective, low);
    bool holds_at_high_end = objective_holds(objective, high);
    if (holds_at_low_end != holds_at_high_end) {
        text_add(reason, ". Use more --replications");
        return VERDICT_UNDECIDED;
    }
    return objective_holds(objective, mean) ? VERDICT_MET : VERDICT_MISSED;
}

enum verdict_result evidence_judge(const struct objective *objective, const struct evidence *evidence,
                                   const char *shortfall, struct text *reason) {
    struct latency_limit limit;
    if (evidence->is_overloaded) {
        text_add(reason, "the system does not keep up with its arrivals");
        return VERDICT_MISSED;
    }
    if (shortfall != NULL) {
        text_add(reason, "%s", shortfall);
        return VERDICT_MISSED;
    }

    if (objective_limits_latency(objective, &limit) && evidence->latency.times.count > 0) {
        return judge_latency(objective, limit, evidence, reason);
    }
    if (evidence->lacks_value || evidence->values.count == 0) {
        text_add(reason, "a run has no value for it");
        return VERDICT_UNDECIDED;
    }
    if (objective->of.is_watch) {
        return judge_watch(objective, evidence, reason);
    }
    return judge_mean(objective, evidence, reason);
}
