#include "sim/capacity/plan/server/plan_judge.h"

#include <math.h>

#include "sim/capacity/plan/answer/plan_key.h"
#include "sim/capacity/plan/answer/plan_objective.h"
#include "sim/capacity/plan/search/plan_outcome.h"
#include "sim/experiments/analysis/check.h"
#include "sim/experiments/stats/metrics.h"

#define COLD_FACTOR 10 /* a run of this many response times has room for a warm-up of one */

struct judgement {
    struct plan_reading *reading;
    struct confirm_run *run;
    size_t objective; /* the objective that is being judged */
    bool wants_throughput;
    bool lacks_throughput;
    bool is_overloaded;
};

/* Keeps the doubt that needs the longest further run. */
static void note_doubt(struct judgement *judgement, enum plan_doubt kind, double more_s) {
    if (more_s > judgement->run->more_s) {
        judgement->run->more_s = more_s;
        judgement->reading->doubt = kind;
        judgement->reading->doubted = judgement->objective;
    }
}

/* Returns the objective's metric. */
static double judge_latency(struct judgement *judgement, const struct latency_sample *sample,
                            struct latency_limit limit) {
    struct latency_estimate estimate = latency_judge(sample, limit);
    judgement->run->min_s = fmax(judgement->run->min_s, estimate.least_s);
    if (sample->overdue > judgement->reading->overdue) {
        judgement->reading->overdue = sample->overdue;
    }

    note_doubt(judgement, DOUBT_FEW, estimate.least_s - sample->seconds);
    note_doubt(judgement, DOUBT_CLOSE, estimate.needed_s - sample->seconds);
    if (judgement->run->longest_s < estimate.run_s) {
        note_doubt(judgement, DOUBT_UNFINISHED, estimate.run_s);
    }
    return estimate.value_ms;
}

static void judge_objective(struct judgement *judgement, const struct objective *objective,
                            const struct latency_sample *sample) {
    double *metric = &judgement->reading->outcome.metrics[objective->slot];
    struct latency_limit limit;
    if (objective_limits_latency(objective, &limit)) {
        *metric = judge_latency(judgement, sample, limit);
    }

    if (objective_needs_throughput(objective)) {
        judgement->wants_throughput = true;
        if (!objective_holds(objective, *metric)) {
            judgement->lacks_throughput = true;
        }
    } else if (isnan(*metric) && !objective->of.is_watch) {
        /* No transaction of a rare type has occurred, and less load would not help. */
        note_doubt(judgement, DOUBT_FEW, judgement->run->judged_s);
    } else if (!objective_holds(objective, *metric)) {
        judgement->is_overloaded = true;
    }
}

/* Whether the run had too much load or too few resources. A miss of a throughput objective calls for more load or more
 * resources. Any other miss calls for less load. */
static bool is_beyond(const struct plan *plan, const struct judgement *judgement) {
    if (!plan_wants_min(plan)) {
        return judgement->is_overloaded;
    }

    if (judgement->lacks_throughput) {
        return true;
    }
    bool seeks_fewest_clients = judgement->wants_throughput && plan->request->vary != PLANNER_MPL;
    return judgement->is_overloaded && !seeks_fewest_clients;
}

/* A short run ends before a queue of clients has its final length. But if clients queue, the throughput is at its limit,
 * and Little's law gives the most clients: throughput x (think time + response time). */
static double clients_max(const struct plan *plan, const struct plan_reading *reading, const struct confirm_run *run) {
    double max = (double)INFINITY;
    double queued = (double)reading->unfinished - (double)reading->overdue;
    double queued_by_chance = 1 + sqrt(reading->ended_per_second * run->duration_s);
    if (queued <= queued_by_chance) {
        return max;
    }

    for (size_t i = 0; i < plan->request->objective_count; i++) {
        const struct objective *objective = &plan->request->objectives[i];
        struct latency_limit limit;
        if (objective_limits_latency(objective, &limit) && objective->of.type[0] == '\0') {
            max = fmin(max, reading->ended_per_second * (reading->think_s + limit.ms / 1e3));
        }
    }
    return max;
}

static double served_share(const struct plan *plan, const struct plan_reading *reading, const struct confirm_run *run) {
    if (plan_is_rate(plan)) {
        return fmin(1, 1 - reading->outcome.metrics[metric_number("backlog_growth_tps")] / run->value);
    }
    if (plan->request->vary == PLANNER_TERMINALS && plan->goal == GOAL_MAX) {
        return fmin(1, clients_max(plan, reading, run) / run->value);
    }
    return 1;
}

static void name_rare_type(const struct plan *plan, const struct evidence *evidence, const struct confirm_run *run,
                           struct plan_reading *reading) {
    struct point point;
    plan_point(plan, 0, run->value, &point);
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        const char *name = check_rare_type(&(struct check_question){.objective = &plan->request->objectives[i],
                                                                    .evidence = &evidence[i],
                                                                    .spec = &point.spec,
                                                                    .is_measured = true});
        if (name != NULL) {
            plan_copy_truncated(reading->rare_type, sizeof reading->rare_type, name);
        }
    }
    point_free(&point);
}

void plan_judge(const struct plan *plan, const struct evidence *evidence, struct plan_reading *reading,
                struct confirm_run *run) {
    const struct probe_outcome *outcome = &reading->outcome;
    run->throughput = outcome->metrics[metric_number("throughput_tps")];
    run->response_s = outcome->metrics[metric_number("response_p50_ms")] / 1e3;

    struct judgement judgement = {.reading = reading, .run = run};
    bool ends_before_clients_settle = run->longest_s < plan->confirm.cycles_s;
    if (ends_before_clients_settle) {
        note_doubt(&judgement, DOUBT_THINK_TIME, plan->confirm.cycles_s);
    }
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        judgement.objective = i;
        judge_objective(&judgement, &plan->request->objectives[i], &evidence[i].latency);
    }
    name_rare_type(plan, evidence, run, reading);

    /* Read this before the test below sets is_overloaded for a load that was not served. */
    bool is_missed = judgement.is_overloaded || judgement.lacks_throughput;
    run->served_share = served_share(plan, reading, run);
    /* Among the whole-numbered keys, only the number of clients can have a served share below 1. */
    bool has_too_many_clients = plan_is_whole(plan) && run->served_share < 1;
    run->keeps_up = outcome->keeps_up && !has_too_many_clients;

    if (!reading->is_served || has_too_many_clients) {
        /* A run is cold if even its fastest transaction outlasted the warm-up. That can look like an overload. */
        bool gave_up = outcome->metrics[metric_number("gave_up")] > 0;
        run->is_cold = !is_missed && !gave_up && reading->fastest_s > run->warmup_s;
        judgement.is_overloaded = true;
    }
    if (run->is_cold) {
        note_doubt(&judgement, DOUBT_UNFINISHED, COLD_FACTOR * reading->fastest_s);
    }
    if (has_too_many_clients && reading->doubt == DOUBT_NONE) {
        /* The queue is still growing, so the time is better spent on fewer clients than on a longer check. */
        note_doubt(&judgement, DOUBT_THINK_TIME, (double)INFINITY);
    }
    run->is_beyond = is_beyond(plan, &judgement);

    bool is_clear_overload = !reading->is_served && !run->is_cold;
    if (is_missed || is_clear_overload) {
        run->verdict = CONFIRM_MISSED;
    } else if (reading->doubt != DOUBT_NONE) {
        run->verdict = CONFIRM_UNDECIDED;
    } else {
        run->verdict = CONFIRM_MET;
    }
}
