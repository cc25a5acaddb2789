#include "sim/capacity/plan/search/plan_check.h"

#include <math.h>

#include "sim/capacity/plan/answer/plan_key.h"
#include "sim/capacity/plan/answer/plan_lookup.h"
#include "sim/capacity/plan/answer/plan_objective.h"
#include "sim/capacity/plan/answer/plan_result.h"
#include "sim/capacity/plan/search/plan_estimate.h"
#include "sim/capacity/plan/search/plan_pool.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/experiments/stats/statistics.h"

#define SLOW_FACTOR 100
#define STEP_MAX    .6
#define WHOLE_WIDTH .015 /* the bisection of a whole number is exact up to about 130 */

/* How carefully the check proceeds. All are shares of the load. */
struct plan_caution {
    double reserve;
    double step;  /* the first step back */
    double width; /* at which the bisection ends */
};

/* A collapse is a matter of chance, so small steps would only find a lucky value. */
static struct plan_caution caution_of(const struct plan *plan, const struct answer *answer) {
    if (answer->stalls_itself) {
        return (struct plan_caution){.reserve = .4, .step = .4, .width = .3};
    }
    if (plan_is_rough(plan)) {
        /* With n arrivals, evidence_keeps_up overlooks an overload of about 3 / sqrt(n). */
        double reserve = fmax(.1, statistics_round(4 / sqrt(plan->rough.attempts), 2));
        return (struct plan_caution){.reserve = reserve, .step = .15, .width = .4};
    }
    if (answer->can_collapse) {
        return (struct plan_caution){.reserve = .1, .step = .15, .width = .3};
    }
    return (struct plan_caution){.reserve = .02, .step = .03, .width = .07};
}

/* The reserve speeds up arrivals and shortens think times. It changes nothing for other clients. */
static bool has_load_to_raise(const struct plan *plan, const struct answer *answer) {
    struct point point;
    bool has_load = false;
    if (plan_point(plan, answer->point, answer->value, &point)) {
        const struct system_settings *system = &point.spec.system;
        has_load = demand_of(&point.spec).is_open || (system->think_time.mean_ns > 0 && !system_is_burst(system));
    }
    point_free(&point);
    return has_load;
}

/* ---- One value ---- */

/* The answer reports the means of the short probes. They have no reserve, which could help to reach a throughput. */
static bool means_hold(const struct plan *plan, const struct answer *answer) {
    for (uint64_t r = 1; r <= (uint64_t)plan->facts->replications; r++) {
        if (plan_find(plan, answer->point, r, answer->value)->outcome.end != PROBE_OK) {
            return false;
        }
    }
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        const struct objective *objective = &plan->request->objectives[i];
        if (!objective_holds(objective, plan_mean(plan, answer->point, answer->value, objective->slot))) {
            return false;
        }
    }
    return true;
}

/* For a system that stalls itself, a blind run proves nothing. At a lower rate, the same work gives a longer run. */
static bool meets_with_deadlocks(const struct plan *plan, const struct probe_outcome *outcome) {
    return plan_meets(plan, outcome) && !outcome->is_blind;
}

static probe_test *test_of(const struct plan *plan, const struct answer *answer) {
    return answer->stalls_itself && plan_is_rate(plan) ? meets_with_deadlocks : plan_meets;
}

/* Slow transactions that happen to come together fill the pool. A run that has seen few of them misses that queue. */
static bool may_miss_queues(const struct probe_outcome *outcome) {
    double longest_ms = plan_read_metric(outcome->metrics, "response_max_ms");
    bool is_outlier = longest_ms > SLOW_FACTOR * plan_read_metric(outcome->metrics, "response_p50_ms");
    return outcome->is_long && is_outlier && SLOW_FACTOR * longest_ms > 1e3 * outcome->metrics[PLAN_SECONDS_SLOT];
}

/* Judges the runs from the probe `first` on. Only runs that could not be long may stay undecided. */
static enum verdict_result judge_runs(const struct plan *plan, size_t first, const struct evidence *evidence,
                                      struct answer *answer) {
    bool is_long = true;
    for (size_t i = first; i < plan->probes.count; i++) {
        const struct probe_outcome *outcome = &plan->probes.items[i].outcome;
        if (!test_of(plan, answer)(plan, outcome)) {
            plan_note_overload(outcome, answer);
            return VERDICT_MISSED;
        }
        is_long &= outcome->is_long;
        answer->may_miss_queues |= may_miss_queues(outcome);
        answer->uses_up_tables |= outcome->uses_up_tables;
    }
    if (!is_long) {
        return VERDICT_UNDECIDED;
    }

    for (size_t i = 0; i < plan->request->objective_count; i++) {
        SCOPED_TEXT(reason);
        if (evidence_judge(&plan->request->objectives[i], &evidence[i], /*shortfall=*/NULL, &reason) != VERDICT_MET) {
            return VERDICT_MISSED;
        }
    }
    return VERDICT_MET;
}

static enum exit_code run_check(struct probe_runner *runner, struct answer *answer, int64_t pool, double usual_backlog,
                                enum verdict_result *result) {
    struct plan *plan = runner->plan;
    struct probe probe = {.point = answer->point,
                          .value = answer->value,
                          .pool = pool,
                          .is_check = true,
                          .reserve = caution_of(plan, answer).reserve,
                          .usual_backlog = usual_backlog};
    size_t first = plan->probes.count;
    for (uint64_t r = 1; r <= PLAN_CHECK_RUNS; r++) {
        probe.replication = (uint64_t)plan->facts->replications + r;
        vector_push(&plan->probes, probe);
    }

    runner->evidence = mem_new(plan->request->objective_count, sizeof *runner->evidence);
    enum exit_code end = plan_compute_while(runner, test_of(plan, answer));
    *result = end == EXIT_CODE_DONE ? judge_runs(plan, first, runner->evidence, answer) : VERDICT_MISSED;
    evidence_free(runner->evidence, plan->request->objective_count);
    runner->evidence = NULL;
    return end;
}

enum exit_code plan_check_pool(struct probe_runner *runner, const struct answer *answer, int64_t pool, bool *passes) {
    struct answer copy = *answer; /* an overload with this pool says nothing about the answer */
    double usual_backlog = answer_metric(answer, "throughput_tps") * answer_metric(answer, "in_system_ms") / 1e3;
    enum verdict_result result;
    enum exit_code end = run_check(runner, &copy, pool, usual_backlog, &result);
    *passes = result != VERDICT_MISSED;
    return end;
}

/* Sets answer->passed_check if the answer's value passes. */
static enum exit_code check_value(struct probe_runner *runner, struct answer *answer, double usual_backlog) {
    struct plan *plan = runner->plan;
    enum verdict_result result;
    enum exit_code end = run_check(runner, answer, /*pool=*/0, usual_backlog, &result);
    if (result == VERDICT_MISSED) {
        return end;
    }

    /* After short runs, the value must also hold in every replication of the search. */
    plan_request_replications(plan, answer->point, answer->value);
    end = plan_compute(runner);
    bool is_shown = result == VERDICT_MET || plan_summary_at(plan, answer->point, answer->value).met;
    if (is_shown && means_hold(plan, answer)) {
        answer->passed_check = answer->value;
    }
    return end;
}

/* ---- The next value ---- */

static double last_failed(const struct answer *answer) {
    return answer->failed_checks.items[answer->failed_checks.count - 1];
}

/* Returns a value between the best one that has passed and the safest one that has failed, or 0. */
static double middle_of(const struct plan *plan, const struct answer *answer) {
    if (answer->failed_checks.count == 0 || plan->goal == GOAL_BEST) {
        return 0;
    }

    double low = fmin(answer->passed_check, last_failed(answer));
    double high = fmax(answer->passed_check, last_failed(answer));
    double middle = plan_is_whole(plan) ? round(sqrt(low * high)) : statistics_round(sqrt(low * high), 3);
    bool may_collapse = answer->stalls_itself || answer->can_collapse;
    bool is_exact = plan_is_whole(plan) && !may_collapse && !plan_is_rough(plan);
    double width = is_exact ? WHOLE_WIDTH : caution_of(plan, answer).width;
    bool is_wide = high > (1 + width) * low;
    return is_wide && middle > low && middle < high ? middle : 0;
}

/* Returns 0 if no value is left to check. */
static double next_value(const struct plan *plan, const struct answer *answer) {
    if (answer->passed_check > 0) {
        return middle_of(plan, answer);
    }

    double step = fmin(ldexp(caution_of(plan, answer).step, (int)answer->failed_checks.count - 1), STEP_MAX);
    double next = plan->goal == GOAL_BEST ? plan_best_pool(plan, answer)
                                          : plan_safer_value(plan, answer, answer->value, 1 + step);
    return next != answer->value ? next : 0;
}

/* The check starts at the estimated edge. A rate first makes room for the reserve, and for half a step. So do clients
 * that can collapse. */
static double first_value(const struct plan *plan, const struct answer *answer) {
    if (plan->goal == GOAL_BEST || answer->stopped_at_bound) {
        return answer->value;
    }
    struct plan_caution caution = caution_of(plan, answer);
    bool makes_room = plan_is_rate(plan) || (plan->request->vary == PLANNER_TERMINALS && answer->can_collapse);
    return plan_safer_value(plan, answer, answer->estimate, makes_room ? 1 + caution.reserve + caution.step / 2 : 1);
}

/* Whether the short probes were wrong about the edge. A whole number may fail several checks for the reserve alone. */
static bool is_edge_wrong(const struct plan *plan, const struct answer *answer) {
    size_t failures_min = plan_is_rough(plan) ? 1 : 2;
    if (answer->failed_checks.count < failures_min || plan->goal == GOAL_BEST) {
        return false;
    }
    if (!plan_is_whole(plan)) {
        return true;
    }
    if (plan_load_change(plan, answer->point).kind != LOAD_CONSTANT) {
        return false; /* the probes were as long as the checks */
    }

    double factor = 1 + answer->reserve;
    if (plan_wants_min(plan)) {
        return last_failed(answer) > factor * answer->high;
    }
    return factor * last_failed(answer) < answer->low;
}

/* The edge then lies between the checked values. These had the reserve, which the edge does not include. */
static void correct_edge(const struct plan *plan, struct answer *answer) {
    double failed = last_failed(answer);
    double factor = 1 + answer->reserve;
    if (!plan_is_whole(plan)) {
        failed *= plan_is_rate(plan) ? factor : 1;
        answer->low = fmin(answer->value, failed);
        answer->high = fmax(answer->value, failed);
        answer->estimate = sqrt(answer->low * answer->high);
        return;
    }

    double scale = plan_wants_min(plan) ? 1 / factor : factor;
    answer->low = fmin(answer->value, round(scale * failed));
    answer->high = fmax(answer->value, round(scale * failed));
    answer->estimate = round(scale * answer->value);
}

enum exit_code plan_check_answer(struct probe_runner *runner, struct answer *answer) {
    struct plan *plan = runner->plan;
    if (!answer->found || answer->is_unlimited) {
        return EXIT_CODE_DONE;
    }

    const struct probe *usual = plan_find(plan, answer->point, /*replication=*/1, answer->value);
    double usual_backlog = plan_read_metric(usual->outcome.metrics, "throughput_tps") *
                           plan_read_metric(usual->outcome.metrics, "in_system_ms") / 1e3;
    double value = first_value(plan, answer);
    while (value > 0) {
        answer->value = value;
        enum exit_code end = check_value(runner, answer, usual_backlog);
        if (end != EXIT_CODE_DONE) {
            return end;
        }
        if (answer->passed_check != value) {
            vector_push(&answer->failed_checks, value);
            answer->stopped_at_bound = false;
        }
        value = next_value(plan, answer);
    }

    answer->found = answer->passed_check > 0;
    if (answer->found) {
        answer->value = answer->passed_check;
        answer->reserve = has_load_to_raise(plan, answer) ? caution_of(plan, answer).reserve : 0;
        if (is_edge_wrong(plan, answer)) {
            correct_edge(plan, answer);
        }
    }
    plan_request_replications(plan, answer->point, answer->value);
    return plan_compute(runner);
}
