#include "sim/capacity/plan/answer/plan_objective.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/experiments/stats/metrics.h"

bool objective_needs_throughput(const struct objective *objective) {
    bool counts_work = objective_is_on(objective, "throughput_tps") || objective_is_on(objective, "commits") ||
                       objective_is_on(objective, "jobs_tps");
    return counts_work && !objective->below;
}

bool plan_objectives_are_defined(const struct plan *plan, const struct probe_outcome *outcome, const char *where) {
    size_t columns;
    metrics_all(&columns);
    bool has_commits = outcome->end == PROBE_OK && outcome->metrics[metric_number("commits")] > 0;

    for (size_t i = 0; i < plan->request->objective_count; i++) {
        const struct objective *objective = &plan->request->objectives[i];
        if (objective_is_on_jobs(objective)) {
            continue; /* a short run may have no job. The set-up of the plan has checked the SQL */
        }
        if (has_commits && objective->of.is_watch && plan->request->server == NULL &&
            isnan(outcome->metrics[objective->slot])) {
            fprintf(stderr, "ccsim: `%s': the watch has no value. " METRIC_NAME_WATCH_ON_SERVER "\n", objective->text);
            return false;
        }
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
    if (!keeps_up(outcome)) {
        return false;
    }

    for (size_t i = 0; i < plan->request->objective_count; i++) {
        const struct objective *objective = &plan->request->objectives[i];
        if (!objective_holds(objective, outcome->metrics[objective->slot])) {
            return false;
        }
    }
    return true;
}

double plan_margin(const struct plan *plan, const struct probe_outcome *outcome) {
    double min = keeps_up(outcome) ? (double)INFINITY : -(double)INFINITY;
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        const struct objective *objective = &plan->request->objectives[i];
        min = fmin(min, objective_margin(objective, outcome->metrics[objective->slot]));
    }
    return min;
}

bool plan_has_lower_limit(const struct plan *plan) {
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        if (!plan->request->objectives[i].below) {
            return true;
        }
    }
    return false;
}

bool plan_allows_giving_up(const struct plan *plan) {
    return objectives_allow_giving_up(plan->request->objectives, plan->request->objective_count);
}

bool plan_repeats_metric(const struct plan *plan, size_t objective) {
    const struct objective *all = plan->request->objectives;
    for (size_t i = 0; i < objective; i++) {
        if (strcmp(all[i].name, all[objective].name) == 0) {
            return true;
        }
    }
    return false;
}

void plan_add_slo_flags(const struct plan *plan, struct text *out) {
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        text_add(out, " --slo ");
        text_add_shell_word(out, plan->request->objectives[i].text);
    }
}

bool plan_has_met(const struct plan *plan, size_t number) {
    const struct confirm_run *run = &plan->confirm.runs.items[number];
    if (run->is_check || run->verdict != CONFIRM_UNDECIDED) {
        return run->verdict == CONFIRM_MET;
    }
    return !run->is_beyond && plan_meets(plan, &plan->readings.items[number].outcome);
}
