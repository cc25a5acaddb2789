#include "sim/capacity/plan/search/plan_idle.h"

#include <math.h>
#include <stdio.h>

#include "sim/experiments/analysis/jobs.h"

#define SHORT_RUN_S 60 /* convention: a write that waits this long for the clock belongs to the load */

struct outcomes {
    const struct probe_outcome **items;
    size_t count, capacity;
};

static double length_s(const struct probe_outcome *outcome) {
    return outcome->warmup_s + outcome->metrics[PLAN_SECONDS_SLOT];
}

/* A stock that only a high load uses up gives work to another run. But a run at a very low rate lasts for weeks, and
 * shows nothing if its clock reaches the date that a write tests. */
static bool works_elsewhere(const struct outcomes *runs, const struct probe_outcome *idle) {
    for (size_t i = 0; i < runs->count; i++) {
        bool is_short = length_s(runs->items[i]) <= fmax(length_s(idle), SHORT_RUN_S);
        if (is_short && (runs->items[i]->working_types & idle->idle_types) != 0) {
            return true;
        }
    }
    return false;
}

/* A run far above the capacity can reach its limit on work before the workers poll. */
static bool counts_jobs_elsewhere(const struct outcomes *runs) {
    for (size_t i = 0; i < runs->count; i++) {
        if (runs->items[i]->has_figures_of_jobs) {
            return true;
        }
    }
    return false;
}

/* Returns the reason for a refusal, or NULL. */
static const char *find_reason(const struct outcomes *runs) {
    for (size_t i = 0; i < runs->count; i++) {
        const struct probe_outcome *run = runs->items[i];
        if (run->idle_types != 0 && !works_elsewhere(runs, run)) {
            return run->shortfall;
        }
        if (run->has_unsure_jobs && !counts_jobs_elsewhere(runs)) {
            return "the runs lack a figure of the jobs that an objective needs. `ccsim run` with that objective says why";
        }
    }
    return NULL;
}

static enum exit_code refuse(const char *reason) {
    fprintf(stderr, "ccsim: the plan has no answer, because %s\n", reason);
    return EXIT_CODE_USAGE;
}

enum exit_code plan_idle_check_probes(struct plan *plan) {
    struct outcomes runs = {0};
    for (size_t i = 0; i < plan->probes.count; i++) {
        vector_push(&runs, &plan->probes.items[i].outcome);
    }
    const char *reason = find_reason(&runs);
    vector_free(&runs);

    if (reason == NULL) {
        return EXIT_CODE_DONE;
    }
    if (plan->request->server != NULL) {
        text_add(&plan->no_prediction, "the simulation shows no work of a transaction type");
        return EXIT_CODE_INCOMPLETE;
    }
    return refuse(reason);
}

enum exit_code plan_idle_check_readings(const struct plan *plan) {
    struct outcomes runs = {0};
    for (size_t i = 0; i < plan->readings.count; i++) {
        vector_push(&runs, &plan->readings.items[i].outcome);
    }
    const char *reason = find_reason(&runs);
    vector_free(&runs);
    return reason != NULL ? refuse(reason) : EXIT_CODE_DONE;
}
