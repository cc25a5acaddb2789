#include "sim/capacity/plan/answer/plan_types.h"

#include <math.h>
#include <string.h>

#include "sim/capacity/plan/answer/plan_lookup.h"
#include "sim/core/base/text/encoding.h"
#include "sim/experiments/stats/metrics.h"
#include "workloads/workload.h"

bool plan_types_share(const struct objective *objective) {
    const struct metric *metric = metric_at(objective->of.metric);
    bool covers_all_types = objective->of.type[0] == '\0';
    return covers_all_types && objective->below && metric->by_type;
}

static void fill_metrics(const struct plan *plan, const struct run_result *result, struct type_outcome *type) {
    for (size_t slot = 0; slot < PLAN_METRICS_MAX; slot++) {
        type->metrics[slot] = (double)NAN;
    }

    size_t count;
    const struct metric *metrics = metrics_all(&count);
    for (size_t slot = 0; slot < count; slot++) {
        if (metrics[slot].by_type) {
            type->metrics[slot] = metrics[slot].get(result, metrics[slot].argument);
        }
    }

    /* An objective such as gave_up < 1% has a slot of its own. */
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        const struct objective *objective = &plan->request->objectives[i];
        const struct metric *metric = metric_at(objective->of.metric);
        if (plan_types_share(objective)) {
            type->metrics[objective->slot] = metric->get(result, metric->argument);
        }
    }
}

void plan_types_pack(const struct plan *plan, const struct run_spec *spec, const struct run_result *result,
                     struct text *out) {
    size_t count = result->type_count > 1 ? result->type_count : 0;
    text_add_bytes(out, (const char *)&count, sizeof count);
    for (size_t t = 0; t < count; t++) {
        struct type_outcome type = {0};
        const char *name = spec->workload->types.name(spec->workload_options, t);
        memcpy(type.name, name, encoding_prefix_length(name, strlen(name), sizeof type.name - 1));
        fill_metrics(plan, &result->types[t], &type);
        text_add_bytes(out, (const char *)&type, sizeof type);
    }
}

size_t plan_types_take(struct plan *plan, const char *bytes, struct type_range *range) {
    range->first = plan->types.count;
    memcpy(&range->count, bytes, sizeof range->count);
    size_t used = sizeof range->count;
    for (size_t t = 0; t < range->count; t++) {
        struct type_outcome type;
        memcpy(&type, bytes + used, sizeof type);
        used += sizeof type;
        vector_push(&plan->types, type);
    }
    return used;
}

static double mean_of(const struct plan *plan, const struct type_range *runs, size_t count, size_t type, size_t slot) {
    double sum = 0;
    size_t defined = 0;
    for (size_t i = 0; i < count; i++) {
        double value = plan->types.items[runs[i].first + type].metrics[slot];
        if (!isnan(value)) {
            sum += value;
            defined++;
        }
    }
    return defined > 0 ? sum / (double)defined : (double)NAN;
}

static struct type_outcomes means_of(const struct plan *plan, const struct type_range *runs, size_t count) {
    struct type_outcomes types = {0};
    for (size_t t = 0; count > 0 && t < runs[0].count; t++) {
        struct type_outcome type = plan->types.items[runs[0].first + t];
        for (size_t slot = 0; slot < PLAN_METRICS_MAX; slot++) {
            type.metrics[slot] = mean_of(plan, runs, count, t, slot);
        }
        vector_push(&types, type);
    }
    return types;
}

struct type_outcomes plan_types_at(const struct plan *plan, size_t point, double value) {
    VECTOR(struct type_range) runs = {0};
    for (uint64_t r = 1; r <= (uint64_t)plan->facts->replications; r++) {
        const struct probe *probe = plan_find(plan, point, r, value);
        if (probe->types.count > 0) {
            vector_push(&runs, probe->types);
        }
    }

    struct type_outcomes types = means_of(plan, runs.items, runs.count);
    vector_free(&runs);
    return types;
}

struct type_outcomes plan_types_confirmed(const struct plan *plan) {
    return means_of(plan, &plan->readings.items[plan->confirm.check].types, 1);
}

const struct objective *plan_types_missed(const struct plan *plan, const struct type_outcome *type) {
    const struct objective *worst = NULL;
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        const struct objective *objective = &plan->request->objectives[i];
        double value = type->metrics[objective->slot];
        if (!plan_types_share(objective) || isnan(value) || objective_holds(objective, value)) {
            continue;
        }
        if (worst == NULL || objective_margin(objective, value) < objective_margin(worst, type->metrics[worst->slot])) {
            worst = objective;
        }
    }
    return worst;
}
