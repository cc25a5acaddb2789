#include "sim/capacity/plan/show/plan_refusal.h"

#include <math.h>
#include <string.h>

#include "sim/capacity/plan/answer/plan_jobs.h"
#include "sim/capacity/plan/answer/plan_result.h"
#include "sim/capacity/plan/show/plan_cure.h"
#include "sim/capacity/plan/show/plan_number.h"
#include "sim/experiments/config/short_key.h"
#include "sim/experiments/stats/statistics.h"
#include "workloads/workload.h"

double plan_refusal_commits(const struct answer *answer) {
    double commits = answer_metric(answer, "throughput_tps");
    double rounded = statistics_round(commits, 2);
    return rounded < answer->unmet_rate ? rounded : statistics_round(commits, 3);
}

static bool falls_behind(const struct plan *plan, const struct answer *answer) {
    for (size_t i = 0; i < plan->probes.count; i++) {
        const struct probe *probe = &plan->probes.items[i];
        bool is_at_answer = probe->point == answer->point && probe->value == answer->value;
        if (is_at_answer && !probe->outcome.keeps_up && probe->outcome.piles_up) {
            return true;
        }
    }
    return false;
}

/* Adds the value that came closest: "2pl with 111 transactions a second (throughput = 110.9/s)". */
static void add_closest(const struct plan *plan, const struct answer *answer, struct text *out) {
    const char *label = text_string(&answer->label);
    text_add(out, "%s %s ", label, strstr(label, " with ") != NULL ? "and" : "with");
    if (plan_sank_to_no_load(plan, answer)) {
        text_add(out, "hardly any load");
        return;
    }
    plan_add_value(plan, answer->value, out);
    if (answer->unmet_rate > 0 && !isnan(plan_refusal_commits(answer))) {
        text_add(out, " (it commits about %.9g of %.9g a second)", plan_refusal_commits(answer), answer->unmet_rate);
        return;
    }
    if (plan_jobs_pile_up(plan, answer)) {
        text_add(out, " (the workers fall behind)");
        return;
    }
    const struct objective *objective = &plan->request->objectives[answer->binding];
    if (isnan(answer->metrics[objective->slot])) {
        text_add(out, " (which it cannot keep up with)");
        return;
    }

    /* Only a value that seems to meet the objectives needs a reason. */
    plan_add_metrics(plan, answer->metrics, out);
    if (!objective_holds(objective, answer->metrics[objective->slot])) {
        return;
    }
    if (answer->saturation == SATURATION_LOCK) {
        text_add(out, ", where %s queues for a lock and may not keep up", answer->queued_type);
    } else if (answer->saturation == SATURATION_CPUS) {
        text_add(out, ", where the CPUs may not keep up");
    } else if (falls_behind(plan, answer)) {
        text_add(out, " and a growing backlog");
    } else if (answer->failed_checks.count > 0) {
        text_add(out, ", which failed its check in longer runs");
        if (answer->reserve > 0) {
            text_add(out, " with up to %g%% more load", 100 * answer->reserve);
        }
    }
}

static bool is_met_in_some_replication(const struct plan *plan) {
    for (size_t i = 0; i < plan->answers.count; i++) {
        if (plan->answers.items[i].found_once) {
            return true;
        }
    }
    return false;
}

static void add_nothing_found(const struct plan *plan, struct text *out) {
    plan_add_finding(plan, out);

    /* Without a recommendation, a found answer is that of the better plan for a small table. */
    SCOPED_TEXT(closest);
    bool has_better_plan = false;
    for (size_t i = 0; i < plan->answers.count; i++) {
        if (plan->answers.items[i].found) {
            has_better_plan = true;
            continue;
        }
        text_add(&closest, "%s", closest.length > 0 ? ", " : "");
        add_closest(plan, &plan->answers.items[i], &closest);
    }

    if (has_better_plan) {
        text_add(out, " with both plans for a small table");
    } else if (is_met_in_some_replication(plan)) {
        text_add(out, " in all runs");
    }
    text_add(out, "; closest: %s", text_string(&closest));

    text_add(out, "; the search covered ");
    plan_add_quantity(plan, plan->min, out);
    text_add(out, " to ");
    plan_add_value(plan, plan->max, out);
    text_add(out, " (--from, --to).");
}

static void add_failures(const struct plan *plan, struct text *out) {
    plan_add_finding(plan, out);
    text_add(out, ".");
    for (size_t i = 0; i < plan->answers.count; i++) {
        const struct answer *answer = &plan->answers.items[i];
        if (answer->failed != NULL) {
            text_add(out, " %s has no answer: a run %s at %s=%.9g (%zu failed in all).", text_string(&answer->label),
                     answer->failed->outcome.end == PROBE_LOST ? "crashed" : "was stopped", short_key_shown(plan->key),
                     answer->failed->value, answer->failed_runs);
        }
    }
    text_add(out, " Remove the cause that the error messages give, or avoid these runs with --from, --to or --only.");
}

/* Whether the runs at the closest value show why it fails. Those of a burst may have been stopped, for example. */
static bool shows_cause(const struct plan *plan, const struct answer *closest) {
    const struct objective *objective = &plan->request->objectives[closest->binding];
    double measured = closest->metrics[objective->slot];
    bool shows_miss = closest->unmet_rate > 0 || (!isnan(measured) && !objective_holds(objective, measured));
    bool has_limit = answer_limit(closest) != NULL || answer_ends_in_deadlocks(closest);
    bool has_seemed_to_meet = closest->found_once || closest->failed_checks.count > 0;
    return plan_is_complete(plan) &&
           (shows_miss || plan_jobs_are_limit(plan, closest) || (has_seemed_to_meet && has_limit));
}

void plan_refusal_add_cause(const struct plan *plan, struct text *out) {
    const struct answer *closest = plan_best_or_closest(plan);
    if (closest->lone_miss.value > 0) {
        const struct objective *objective = &plan->request->objectives[closest->lone_miss.objective];
        text_add(out, "Even alone, a transaction takes too long (%s = ", objective->label);
        plan_add_amount(objective->of.metric, statistics_round(closest->lone_miss.value, 2), out);
        text_add(out, "). Shorten it, or relax the objective.");
        if (closest->unmet_rate == 0) {
            return;
        }
        text_add(out, " ");
    }

    if (shows_cause(plan, closest)) {
        plan_add_cause(plan, closest, out);
    } else {
        text_add(out, "No limit can be named without a value that meets the objective.");
        plan_cure_add_claim(plan, out);
    }
}

static bool needs_higher_bound(const struct plan *plan, const struct answer *closest) {
    const struct loss *limit = answer_limit(closest);
    if (closest->value < plan->max || !shows_cause(plan, closest)) {
        return false;
    }
    if (plan->request->varies_workers) {
        return plan_jobs_pile_up(plan, closest);
    }
    switch (plan->request->vary) {
    case PLANNER_MPL: return plan_fills_pool(plan, closest);
    case PLANNER_CPUS: return limit != NULL && limit->kind == LOSS_STATION && strstr(limit->name, "CPUs") != NULL;
    default: return plan->min < plan->max && plan->request->to_text != NULL;
    }
}

/* No number of the varied workers helps another lane. Returns false if the varied workers are those that fall behind. */
static bool add_other_lane(const struct plan *plan, const struct answer *closest, struct text *out) {
    struct point point;
    experiment_point(plan->experiment, closest->point, &point);
    struct jobs_finding finding = plan_jobs_finding(plan, closest);
    const char *dot = plan->request->key != NULL ? strchr(plan->request->key, '.') : NULL; /* as in clients.mail */
    unsigned varied = dot != NULL ? jobs_worker_named(&point.spec, dot + 1).queues : 0;
    bool is_other = varied != 0 && (jobs_worker(&point.spec, finding.type).queues & varied) == 0;
    if (is_other) {
        text_add(out, " There, ");
        jobs_describe(&finding, &point.spec, out);
        text_add(out, ". Give them more clients.");
    }
    point_free(&point);
    return is_other;
}

static void add_next_plan(const struct plan *plan, const struct answer *closest, struct text *out) {
    if (plan->request->varies_workers && plan_jobs_pile_up(plan, closest) && add_other_lane(plan, closest, out)) {
        return;
    }
    if (needs_higher_bound(plan, closest)) {
        text_add(out, " The search ended at ");
        plan_add_quantity(plan, plan->max, out);
        text_add(out, ": extend it with --to.");
    } else if (plan->request->varies_workers && plan_jobs_pile_up(plan, closest)) {
        text_add(out, " More workers take no more jobs. If they all want the first job, claim it with SKIP LOCKED.");
    } else if (closest->unmet_rate > 0 && plan_is_rate(plan)) {
        text_add(out, " To find a rate that meets the objective, lower --from.");
    } else if (closest->unmet_rate > 0) {
        /* The commits of an overloaded system are no rate to plan for. */
        text_add(out, " To find a rate that meets the objective, use --vary %s.",
                 plan->request->counts_jobs ? "job-rate" : "rate");
    }
}

void plan_refusal_word(const struct plan *plan, struct plan_words *words) {
    plan_refusal_add_cause(plan, &words->limit);
    if (!plan_is_complete(plan)) {
        add_failures(plan, &words->number);
        return;
    }

    add_nothing_found(plan, &words->number);
    if (plan_best_or_closest(plan)->lone_miss.value == 0) {
        add_next_plan(plan, plan_best_or_closest(plan), &words->limit);
    }
}
