#include "sim/capacity/plan/search/plan_operating_level.h"

#include <math.h>

#include "sim/capacity/plan/answer/plan_key.h"
#include "sim/capacity/plan/answer/plan_objective.h"
#include "sim/capacity/plan/answer/plan_result.h"
#include "sim/capacity/plan/search/plan_check.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/experiments/stats/statistics.h"

enum { DIGITS = 2 };

#define FIRST_STEP    1.1
#define WIDTH         1.15 /* the bisection ends at this ratio */
#define LOWEST_SHARE  0.01 /* of the first rate */
#define SHORT_RESERVE 0.04 /* near full load, short runs often see no long queue. So they get this much more load */

/* ---- The rates to test ---- */

/* A lower rate changes a throughput or a count. And an objective on the CPUs is the user's own margin. */
static bool forbids_level(const struct objective *objective) {
    struct latency_limit limit;
    bool limits_aborts = objective->below && objective->of.metric == metric_number("abort_rate");
    return !objective_limits_latency(objective, &limit) && !limits_aborts;
}

static bool has_level(const struct plan *plan, const struct answer *answer) {
    const struct planner_request *request = plan->request;
    if (request->vary != PLANNER_ARRIVAL_RATE || plan->facts->price_error > 0 || plan_is_rough(plan)) {
        return false;
    }
    if (objectives_have(request->objectives, request->objective_count, forbids_level)) {
        return false;
    }

    bool always_jams = answer->stall.fails_at > 0 && !answer_has_lower_rate(answer) && !answer_needs_pool(answer);
    if (answer->stopped_at_bound || answer->other_end > 0 || always_jams) {
        return false;
    }

    /* A type's own load would not grow with the rest. */
    struct point point;
    experiment_point(plan->experiment, answer->point, &point);
    bool has_own_load = demand_of(&point.spec).has_own;
    point_free(&point);
    return !has_own_load;
}

/* The search tests only rounded rates, so the sentence names a rate that has really run. */
static double round_down(double rate) {
    double nearest = statistics_round(rate, DIGITS);
    if (nearest <= rate) {
        return nearest;
    }
    double last_digit = pow(10, floor(log10(rate)) + 1 - (double)DIGITS);
    return statistics_round(nearest - last_digit, DIGITS);
}

double plan_operating_level_first_rate(const struct plan *plan, const struct answer *answer) {
    if (!has_level(plan, answer)) {
        return 0;
    }
    double planned = answer_has_lower_rate(answer) ? answer->stall.recovers_up_to : answer->value;
    return round_down(planned / PLAN_OPERATING_FACTOR);
}

double plan_operating_level_next_rate(double first, double passed, double failed) {
    if (passed > 0) {
        double middle = statistics_round(sqrt(passed * failed), DIGITS);
        bool is_between = middle > passed && middle < failed;
        return is_between && failed > WIDTH * passed ? middle : 0;
    }

    /* Most levels are close to the first rate, so the steps begin small. Each is as long as all steps before it. */
    double lowest = statistics_round(fmax(LOWEST_SHARE * first, PLAN_RATE_MIN), DIGITS);
    double step = fmax(first / failed, FIRST_STEP);
    return failed > lowest ? fmax(round_down(failed / step), lowest) : 0;
}

/* ---- One rate ---- */

enum operating_finding plan_operating_level_judge(const struct plan *plan, const struct answer *answer,
                                                  const struct probe *runs, const struct check_answer *checks) {
    size_t met = 0, behind = 0;
    for (size_t i = 0; i < OPERATING_SHORT_RUNS; i++) {
        const struct probe_outcome *outcome = &runs[i].outcome;
        if (plan_meets(plan, outcome)) {
            met++;
        }
        if (outcome->end == PROBE_OK && !outcome->keeps_up) {
            behind++;
        }
    }

    bool is_surely_met = met == OPERATING_SHORT_RUNS;
    bool is_surely_missed = behind == OPERATING_SHORT_RUNS;
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        is_surely_met &= checks[i].result == VERDICT_MET;
        if (evidence_is_pooled(&plan->request->objectives[i])) {
            is_surely_missed |= checks[i].strain.low > 1;
        } else {
            is_surely_missed |= checks[i].result == VERDICT_MISSED;
        }
    }

    if (met == 0) {
        return is_surely_missed ? OPERATING_MISSED : OPERATING_UNLIKELY;
    }

    /* Only the check imitates the deadlocks that are too rare for its runs. */
    return is_surely_met && !answer_ends_in_deadlocks(answer) ? OPERATING_MET : OPERATING_OPEN;
}

static bool has_ended(const struct plan *plan, const struct probe_outcome *outcome) {
    (void)plan;
    return outcome->end == PROBE_OK;
}

static enum operating_finding judge_last_runs(const struct probe_runner *runner, const struct answer *answer) {
    const struct plan *plan = runner->plan;
    const struct probe *runs = &plan->variants.items[plan->variants.count - OPERATING_SHORT_RUNS];
    struct point point;
    plan_point(plan, answer->point, runs->value, &point);

    struct check_answer *checks = mem_new(plan->request->objective_count, sizeof *checks);
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        SCOPED_TEXT(reason);
        struct check_question question = {
            .objective = &plan->request->objectives[i], .evidence = &runner->evidence[i], .spec = &point.spec};
        if (question.evidence->runs.count == OPERATING_SHORT_RUNS) {
            checks[i] = check_judge(&question, &reason);
        }
    }

    enum operating_finding finding = plan_operating_level_judge(plan, answer, runs, checks);
    mem_free(checks);
    point_free(&point);
    return finding;
}

static enum exit_code run_short(struct probe_runner *runner, const struct answer *answer, struct probe probe,
                                enum operating_finding *finding) {
    struct plan *plan = runner->plan;
    probe.is_check = probe.is_short = true;
    probe.usual_backlog = plan_check_usual_backlog(answer);
    for (probe.replication = 1; probe.replication <= OPERATING_SHORT_RUNS; probe.replication++) {
        vector_push(&plan->variants, probe);
    }

    runner->evidence = mem_new(plan->request->objective_count, sizeof *runner->evidence);
    runner->check_test = has_ended;
    enum exit_code end = plan_compute(runner);
    if (end == EXIT_CODE_DONE) {
        *finding = judge_last_runs(runner, answer);
    }
    evidence_free(runner->evidence, plan->request->objective_count);
    runner->evidence = NULL;
    return end;
}

static struct probe variant_at(const struct answer *answer, double rate) {
    int64_t pool = answer_needs_pool(answer) ? answer->stall.pool : 0;
    return (struct probe){.point = answer->point, .value = rate, .raised = PLAN_ALL_RAISED, .pool = pool};
}

static enum exit_code test_rate(struct probe_runner *runner, const struct answer *answer, double rate, bool *passes) {
    struct probe with_reserve = variant_at(answer, rate);
    with_reserve.reserve = SHORT_RESERVE;
    enum operating_finding finding = OPERATING_OPEN;
    enum exit_code end = run_short(runner, answer, with_reserve, &finding);
    if (end == EXIT_CODE_DONE && finding == OPERATING_OPEN) {
        return plan_check_variant(runner, answer, variant_at(answer, rate), passes);
    }
    *passes = finding == OPERATING_MET;
    return end;
}

/* ---- The search ---- */

enum exit_code plan_operating_level_search(struct probe_runner *runner, struct answer *answer) {
    double first = plan_operating_level_first_rate(runner->plan, answer);
    if (first == 0) {
        return EXIT_CODE_DONE;
    }

    double passed = 0, failed = first;
    double rate = first;
    while (rate > 0) {
        bool passes = false;
        enum exit_code end = test_rate(runner, answer, rate, &passes);
        if (end != EXIT_CODE_DONE) {
            return end;
        }
        if (passes) {
            passed = rate;
        } else {
            failed = rate;
        }
        rate = plan_operating_level_next_rate(first, passed, failed);
    }
    if (passed > 0) {
        answer->operating_level = (struct operating_level){.rate = passed, .is_met = true};
        return EXIT_CODE_DONE;
    }

    /* A rate can fail for its reserve, or because its runs decide nothing. So a miss needs a proof of its own. */
    enum operating_finding finding = OPERATING_OPEN;
    enum exit_code end = run_short(runner, answer, variant_at(answer, failed), &finding);
    if (end == EXIT_CODE_DONE) {
        answer->operating_level = (struct operating_level){.rate = failed, .is_missed = finding == OPERATING_MISSED};
    }
    return end;
}
