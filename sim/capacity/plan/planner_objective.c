/* planner_objective.c - checks the planner's runs against the objectives. */
#include <math.h>
#include <stdio.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/experiments/stats/metrics.h"

bool planner_objective_parse(const char *words, size_t position, struct objective *objective, struct text *error) {
    if (!objective_parse(words, objective, error)) {
        return false;
    }

    size_t columns;
    metrics_all(&columns);
    bool is_column = objective->of.type[0] == '\0' && objective->of.metric < columns;
    objective->slot = is_column ? objective->of.metric : columns + position;
    if (objective->slot >= PLAN_METRICS_MAX) {
        text_add(error, "`%s': there are too many objectives", words);
        objective_free(objective);
        return false;
    }
    return true;
}

bool planner_watches(const struct planner_request *request) {
    for (size_t i = 0; i < request->objective_count; i++) {
        if (request->objectives[i].of.is_watch) {
            return true;
        }
    }
    return false;
}

bool objective_needs_throughput(const struct objective *objective) {
    return !objective->below && (objective->of.metric == metric_number("throughput_tps") ||
                                 objective->of.metric == metric_number("commits"));
}

bool plan_objectives_are_defined(const struct plan *plan, const struct probe_outcome *outcome, const char *where) {
    size_t columns;
    metrics_all(&columns);
    bool has_commits = outcome->end == PROBE_OK && outcome->metrics[metric_number("commits")] > 0;

    for (size_t i = 0; i < plan->request->objective_count; i++) {
        const struct objective *objective = &plan->request->objectives[i];
        if (has_commits && objective->of.metric < columns && isnan(outcome->metrics[objective->of.metric])) {
            const struct metric *metric = metric_at(objective->of.metric);
            fprintf(stderr, "ccsim: `%s': %s is not defined %s: %s\n", objective->text, metric->name, where,
                    metric->help);
            return false;
        }
    }
    return true;
}

static bool keeps_up(const struct probe_outcome *outcome) { return outcome->end == PROBE_OK && outcome->keeps_up; }

bool plan_meets(const struct plan *plan, const struct probe_outcome *outcome) {
    bool good = keeps_up(outcome);
    for (size_t i = 0; i < plan->request->objective_count && good; i++) {
        const struct objective *objective = &plan->request->objectives[i];
        good = objective_holds(objective, outcome->metrics[objective->slot]);
    }
    return good;
}

double plan_margin(const struct plan *plan, const struct probe_outcome *outcome) {
    double min = keeps_up(outcome) ? (double)INFINITY : -(double)INFINITY;
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        const struct objective *objective = &plan->request->objectives[i];
        min = fmin(min, objective_margin(objective, outcome->metrics[objective->slot]));
    }
    return min;
}

bool plan_asks_for_more(const struct plan *plan) {
    bool any = false;
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        any = any || !plan->request->objectives[i].below;
    }
    return any;
}
