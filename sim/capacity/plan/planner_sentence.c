/* planner_sentence.c - ranks the answers and sums them up in three lines. */
#include <ctype.h>
#include <math.h>
#include <string.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/core/store/difference.h"
#include "sim/experiments/results/advice.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/stats/statistics.h"
#include "sim/experiments/stats/symptom.h"
#include "sim/experiments/sweep/sweep_sql.h"

/* --- words --- */

void plan_add_value(const struct plan *plan, double value, struct text *out) {
    static const char *const nouns[PLANNER_OTHER] = {"transactions a second", "clients", "connections", "CPUs"};
    static const char *const one[PLANNER_OTHER] = {"transaction a second", "client", "connection", "CPU"};
    if (plan_is_whole(plan)) {
        text_add(out, "%.0f", value);
    } else {
        plan_add_number(value, out);
    }
    if (plan->varies_type) {
        text_add(out, plan_is_rate(plan) ? " transaction%s a second of type %s" : " client%s of type %s",
                 value == 1 ? "" : "s", strchr(plan->key, '.') + 1);
    } else if (plan->request->vary == PLANNER_OTHER) {
        text_add(out, "%s for %s", plan->unit == UNIT_MS ? " ms" : "", plan->key);
    } else {
        text_add(out, " %s", (value == 1 ? one : nouns)[plan->request->vary]);
    }
}

void plan_add_objectives(const struct plan *plan, struct text *out) {
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        text_add(out, "%s", i > 0 ? " and " : "");
        objective_add(&plan->request->objectives[i], out);
    }
}

/* Returns true if an earlier objective has the same metric, as with a lower and an upper limit. */
bool plan_repeats_metric(const struct plan *plan, size_t objective) {
    const struct objective *all = plan->request->objectives;
    size_t first = 0;
    while (strcmp(all[first].name, all[objective].name) != 0) {
        first++;
    }
    return first < objective;
}

/* --- the summary sentence --- */

/* Ranks two answers at their recommended values. An answer without starvation wins. Then the goal decides, and then
 * the throughput. */
static bool is_better(const struct plan *plan, const struct answer *first, const struct answer *second) {
    if (answer_starves(first) != answer_starves(second)) {
        return answer_starves(second);
    }
    double a = first->value, b = second->value;
    if (a != b && plan->goal != GOAL_BEST) {
        return plan->goal == GOAL_MAX ? a > b : a < b;
    }
    return answer_metric(first, "throughput_tps") > answer_metric(second, "throughput_tps");
}

/* Returns the best answer other than `except`, leaving out all points of `algorithm`. Both may be NULL. */
static const struct answer *best_but(const struct plan *plan, const struct answer *except, const char *algorithm) {
    const struct answer *best = NULL;
    for (size_t i = 0; i < plan->answers.count; i++) {
        const struct answer *answer = &plan->answers.items[i];
        bool competes = answer != except && (algorithm == NULL || strcmp(algorithm, answer->algorithm) != 0);
        if (competes && answer->found && (best == NULL || is_better(plan, answer, best))) {
            best = answer;
        }
    }
    return best;
}

bool plan_is_complete(const struct plan *plan) { return !plan->lost && !plan->refused; }

const struct answer *plan_best(const struct plan *plan) {
    return plan_is_complete(plan) ? best_but(plan, NULL, NULL) : NULL;
}

double plan_result(const struct plan *plan) {
    const struct answer *best = plan_best(plan);
    return plan->request->server != NULL ? plan->confirm.value : best != NULL ? best->value : 0;
}

/* Returns the spare capacity of the configured system as a share. It is negative if the config has too much load or
 * too few CPUs. */
double plan_headroom(const struct plan *plan, const struct answer *answer) {
    if (!answer->found || answer->current <= 0) {
        return (double)NAN;
    }
    bool needed = plan->goal != GOAL_MAX;
    return (needed ? answer->current / answer->value : answer->value / answer->current) - 1;
}

static void add_open_end(const struct plan *plan, const struct answer *answer, struct text *out) {
    bool peaks_inside = plan->goal == GOAL_BEST && answer->value <= .98 * plan->max;
    if (answer->open_end && !peaks_inside) {
        text_add(out, " (the search ended there: extend it with %s)", plan_wants_min(plan) ? "--from" : "--to");
    }
}

/* Adds a phrase such as "carries 98.2 transactions a second". If the objectives fail on both sides, it gives the
 * range: "meets the objective with 60.1 to 98.2 transactions a second". */
static void add_highest(const struct plan *plan, const struct answer *answer, struct text *out) {
    enum planner_variable vary = plan->request->vary;
    struct plan_rounded shown = plan_round(plan, answer);
    double other = shown.other_end > 0 ? shown.other_end : shown.value;
    if (answer->other_end > 0) {
        text_add(out, "meets the objective with ");
    } else if (vary == PLANNER_OTHER && !plan->varies_type) {
        text_add(out, "allows %s ", answer->open_end ? "at least" : "up to");
    } else {
        text_add(out, "%s %s", vary == PLANNER_TERMINALS ? "serves" : "carries", answer->open_end ? "at least " : "");
    }
    if (other != shown.value) {
        plan_add_number(fmin(other, shown.value), out);
        text_add(out, " to ");
    }
    plan_add_value(plan, fmax(other, shown.value), out);
}

static void add_lowest(const struct plan *plan, const struct answer *answer, struct text *out) {
    text_add(out, "needs %s",
             answer->open_end                     ? "no more than "
             : plan->request->vary == PLANNER_MPL ? "at least "
                                                  : "");
    struct plan_rounded shown = plan_round(plan, answer);
    plan_add_value(plan, shown.value, out);
    if (answer->other_end > 0) {
        text_add(out, " and allows at most %.9g", shown.other_end);
    }
}

static void add_best_pool(const struct plan *plan, const struct answer *answer, struct text *out) {
    text_add(out, "does %s with ", answer->flat_to > 0 ? "well" : "best");
    plan_add_value(plan, answer->value, out);
    text_add(out, " (");
    plan_add_number(answer_metric(answer, "throughput_tps"), out);
    text_add(out, " commits a second");
    if (answer->flat_to > 0) {
        text_add(out, "; %g to %g connections give the same throughput", fmin(answer->flat_from, answer->value),
                 answer->flat_to);
    }
    text_add(out, ")");
}

static void add_carries(const struct plan *plan, const struct answer *answer, struct text *out) {
    text_add(out, "%s ", text_string(&answer->label));
    switch (plan->goal) {
    case GOAL_MAX: add_highest(plan, answer, out); break;
    case GOAL_MIN: add_lowest(plan, answer, out); break;
    case GOAL_BEST: add_best_pool(plan, answer, out); break;
    }
}

void plan_add_finding(const struct plan *plan, struct text *out) {
    if (!plan_is_complete(plan)) {
        text_add(out, "No recommendation, because runs failed");
        return;
    }

    const struct answer *best = plan_best(plan);
    if (best != NULL) {
        add_carries(plan, best, out);
        text_add(out, " with ");
    } else {
        text_add(out, "Nothing that was tried meets ");
    }
    plan_add_objectives(plan, out);
}

static void add_choice(const char *key, const char *value, struct text *out) {
    static const char *const sql[][2] = {
        {"skip_locked", "SKIP LOCKED"}, {"for_update", "FOR UPDATE"}, {"nowait", "NOWAIT"}};
    for (size_t i = 0; i < sizeof sql / sizeof sql[0]; i++) {
        if (strcmp(value, sql[i][0]) == 0) {
            text_add(out, "%s", sql[i][1]);
            return;
        }
    }
    text_add(out, "%s=%s", key, value);
}

/* Returns the throughput by which choices are compared, or 0 if it is unknown. A search for the fewest resources
 * ends at about the same throughput for every choice, so it uses the peak throughput instead. */
static double carried(const struct plan *plan, const struct answer *answer) {
    if (plan_wants_min(plan)) {
        return answer->sweep[answer->peak].throughput;
    }
    return answer->found ? answer_metric(answer, "throughput_tps") : 0;
}

/* Compares the best point with each point that differs from it in one choice: "SKIP LOCKED carries 12 times as much
 * as FOR UPDATE; ". A search that ended at its bound gives no figure to divide by. */
static void add_comparisons(const struct plan *plan, const struct answer *best, struct text *out) {
    enum planner_variable vary = plan->request->vary;
    if (vary == PLANNER_OTHER || (vary != PLANNER_ARRIVAL_RATE && vary != PLANNER_TERMINALS && !plan->is_closed)) {
        return; /* the search does not measure how much the system can carry */
    }
    bool max = plan->goal == GOAL_MAX;
    for (size_t i = 0; i < plan->answers.count; i++) {
        const struct answer *other = &plan->answers.items[i];
        struct plan_choice choice;
        if (!(carried(plan, other) > 0) || (vary == PLANNER_ARRIVAL_RATE && other->open_end) ||
            !plan_differ_in_choice(plan, best->point, other->point, &choice)) {
            continue;
        }
        double ratio = statistics_round(carried(plan, best) / carried(plan, other), 2);
        add_choice(choice.key, choice.first, out);
        text_add(out, " carries %s", max && best->open_end && !other->open_end ? "at least " : "");
        if (ratio != 1) {
            text_add(out, "%g times ", ratio);
        }
        text_add(out, "as much as ");
        add_choice(choice.key, choice.second, out);
        if (plan_wants_min(plan) || (max && other->open_end)) {
            text_add(out, " with up to ");
            plan_add_value(plan, plan->max, out);
        }
        text_add(out, "; ");
    }
}

void plan_add_metrics(const struct plan *plan, const double *metrics, struct text *out) {
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        if (!plan_repeats_metric(plan, i)) {
            const struct objective *objective = &plan->request->objectives[i];
            text_add(out, "%s%s = ", i > 0 ? ", " : " (", objective->label);
            objective_add_amount(objective->of.metric, metrics[objective->slot], out);
        }
    }
    double gave_up = metrics[metric_number("gave_up")];
    double share = gave_up / (gave_up + metrics[metric_number("commits")] + metrics[metric_number("rollbacks")]);
    if (share > OBJECTIVE_GIVE_UP_MAX) {
        text_add(out, ", and %.1f%% of the transactions give up; the default limit is %g%%", 100 * share,
                 100 * OBJECTIVE_GIVE_UP_MAX);
    }
    text_add(out, ")");
}

/* Adds the value that came closest: "2pl with 111 transactions a second (throughput = 110.9/s)". */
static void add_closest(const struct plan *plan, const struct answer *answer, struct text *out) {
    text_add(out, "%s with ", text_string(&answer->label));
    plan_add_value(plan, answer->value, out);
    if (isnan(answer->metrics[plan->request->objectives[answer->binding].slot])) {
        text_add(out, " (which it cannot keep up with)");
    } else {
        plan_add_metrics(plan, answer->metrics, out);
    }
}

static void add_nothing_found(const struct plan *plan, struct text *out) {
    bool found_once = false;
    for (size_t i = 0; i < plan->answers.count; i++) {
        found_once = found_once || plan->answers.items[i].found_once;
    }
    plan_add_finding(plan, out);
    text_add(out, "%s", found_once ? " in every replication" : "");
    for (size_t i = 0; i < plan->answers.count; i++) {
        text_add(out, "%s", i > 0 ? ", " : "; closest: ");
        add_closest(plan, &plan->answers.items[i], out);
    }
    text_add(out, "; the search covered %g to ", plan->min);
    plan_add_value(plan, plan->max, out);
    text_add(out, " (--from, --to).%s", found_once ? " The metrics are means of the replications." : "");
    if (plan_is_rate(plan) && !plan_asks_for_more(plan) && plan->request->from == 0) {
        text_add(
            out,
            " A longer --duration lets the search start at a lower rate. That helps only if transactions queue or wait.");
    }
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

static void add_starvation(const struct plan *plan, struct text *out) {
    bool unfair = false;
    for (size_t i = 0; i < plan->answers.count; i++) {
        const struct answer *answer = &plan->answers.items[i];
        if (answer_starves(answer)) {
            text_add(out, " Warning: under %s with ", text_string(&answer->label));
            plan_add_value(plan, plan_round(plan, answer).value, out);
            text_add(out, ", ");
            starvation_add_sentence(&answer->starvation, out);
            text_add(out, ".");
            unfair = unfair || (answer->found && answer->starvation.kind == STARVATION_ONE_TERMINAL);
        }
    }
    if (unfair) {
        text_add(out, " Response times cover only the commits. To exclude such points, add --slo 'fairness_jain>0.9'.");
    }
}

void plan_add_slow_type(const struct plan *plan, const struct slow_type *slow, struct text *out) {
    if (slow->name[0] != '\0') {
        text_add(out, " Warning: the objective covers all types together; for %s alone, %s reaches ", slow->name,
                 plan->request->objectives[slow->objective].label);
        objective_add_amount(plan->request->objectives[slow->objective].of.metric, slow->value, out);
        text_add(out, ".");
    }
}

/* Warns of many rollbacks, as when the stock of the set-up is sold out. They inflate the capacity, because a
 * rollback is often much cheaper than a commit. */
void plan_add_rollbacks(const struct probe_outcome *outcome, struct text *out) {
    if (outcome->rollback_share > .1) {
        text_add(out, " Warning: this load includes rollbacks, at least %.0f%% of one transaction type.",
                 floor(100 * outcome->rollback_share));
    }
}

void plan_add_broken_invariant(const struct plan *plan, struct text *out) {
    double value = plan_broken_at(plan);
    if (value > 0) {
        text_add(out, " Warning: a run with ");
        plan_add_value(plan, value, out);
        text_add(out, " broke an invariant, so these transactions can leave wrong data.");
    }
}

static void add_hidden_delays(const struct plan *plan, const struct answer *best, struct text *out) {
    plan_add_slow_type(plan, &best->slow_type, out);
    plan_add_rollbacks(&plan_find(plan, best->point, 1, best->value)->outcome, out);
    if (best->piles_up) {
        text_add(out, " Warning: the backlog grows by ");
        plan_add_number(statistics_round(answer_metric(best, "backlog_growth_tps"), 2), out);
        text_add(out, " a second there, so this load may not be sustainable. Add an objective on response_max_ms.");
    }
}

static void add_near_overload(const struct plan *plan, struct text *out) {
    SCOPED_TEXT(points);
    for (size_t i = 0; i < plan->answers.count; i++) {
        const struct answer *answer = &plan->answers.items[i];
        if (answer->found && answer->is_near_overload) {
            text_add(&points, "%s%s", points.length > 0 ? ", " : "", text_string(&answer->label));
        }
    }

    if (points.length > 0) {
        text_add(out,
                 " Warning: under %s, a slightly higher rate caused an overload, so a longer run may collapse at the "
                 "planned rate too. Plan again with a small --pool or a longer -T.",
                 points.bytes);
    }
}

static void add_collapses(const struct plan *plan, struct text *out) {
    for (size_t i = 0; i < plan->answers.count; i++) {
        const struct answer *answer = &plan->answers.items[i];
        if (answer->collapsed_at > 0) {
            text_add(out, " Under %s, the rate %g collapsed in a run that was %d times as long.",
                     text_string(&answer->label), answer->collapsed_at, PLAN_LONG_FACTOR);
        }
    }
}

static void add_unmeasured(const struct plan *plan, struct text *out) {
    size_t count = 0;
    for (size_t i = 0; i < plan->answers.count; i++) {
        if (plan_is_unmeasured(plan, &plan->answers.items[i])) {
            text_add(out, "%s%s", count++ == 0 ? " Warning: the answer is untested for " : ", ",
                     text_string(&plan->answers.items[i].label));
        }
    }
    if (count > 0) {
        text_add(out, ", because the costs were measured only with ");
        symptom_add_range(plan->facts->measured_clients, plan->facts->measured_cpus, out);
        text_add(out, ".");
    }
}

static void add_differences(const struct plan *plan, struct text *out) {
    unsigned differences = 0;
    for (size_t i = 0; i < plan->probes.count; i++) {
        differences |= plan->probes.items[i].outcome.differences & DIFFERENCES_OF_SERVERS;
    }

    if (differences != 0) {
        text_add(out, " Note: ");
        differences_describe(differences, out);
        text_add(out, ".");
    }
}

void plan_add_limit(const struct answer *answer, struct text *out) {
    if (answer_ends_in_deadlocks(answer)) {
        text_add(out, "the limit is an overload with deadlocks, at a slightly higher rate");
    } else if (answer->limits.count == 0) {
        text_add(out, "nothing queues or waits there");
    } else if (answer_limit(answer) == NULL) {
        text_add(out, "no single queue or wait takes much of the response time there");
    } else {
        text_add(out, "the limit is the %s, ", answer->limits.items[0].name);
        plan_add_number(answer->limits.items[0].ms, out);
        text_add(out, " ms per commit");
    }
}

/* The user did not state this objective, but it may be the one that sets the answer. */
static void add_give_up_limit(const struct plan *plan, const struct answer *answer, struct text *out) {
    if (answer->metrics[metric_number("gave_up")] > 0 && !plan_allows_giving_up(plan)) {
        text_add(out, " Some transactions give up, and more than %g%% of them would count as an overload.",
                 100 * OBJECTIVE_GIVE_UP_MAX);
    }
}

void plan_add_mix(const struct plan *plan, struct text *out) {
    const struct answer *best = plan_best(plan);
    if (best == NULL || plan->request->vary != PLANNER_ARRIVAL_RATE) {
        return;
    }

    const char *mix = plan_find(plan, best->point, 1, best->value)->outcome.mix;
    if (mix[0] != '\0') {
        text_add(out, " The commits are a mix: %s.", mix);
    }
}

static void word_recommendation(const struct plan *plan, const struct answer *best, struct plan_words *words) {
    struct text *out = &words->number;
    add_comparisons(plan, best, out);
    plan_add_finding(plan, out);
    add_open_end(plan, best, out);
    if (best->current > 0 && plan->goal == GOAL_MAX) {
        text_add(out, "; that is %.2f times the given %g%s", best->value / best->current, best->current,
                 plan->unit == UNIT_MS ? " ms" : "");
    }
    text_add(out, ".");
    plan_add_limit(best, &words->limit);
    text_add(&words->limit, ".");
    words->limit.bytes[0] = (char)toupper(words->limit.bytes[0]);
    const struct answer *next = best_but(plan, best, best->algorithm);
    next = next != NULL ? next : best_but(plan, best, NULL);
    if (next != NULL) {
        text_add(&words->notes, " Next, ");
        add_carries(plan, next, &words->notes);
        add_open_end(plan, next, &words->notes);
        text_add(&words->notes, ".");
    } else if (plan->answers.count > 1) {
        text_add(&words->notes, " No other point meets the objective.");
    }
}

static void add_certainty(const struct plan *plan, struct text *out) {
    const struct experiment_facts *facts = plan->facts;
    bool is_calibrated = (facts->measured_clients > 0 || facts->measured_cpus > 0) && !facts->has_unfitted_sql;
    text_add(out, "Simulated with %s costs, and not confirmed on a server%s.", is_calibrated ? "calibrated" : "assumed",
             sweep_sql_is_used(plan->experiment) ? " (add --on)" : "");
    if (plan->request->vary == PLANNER_MPL && !is_calibrated && plan_best(plan) != NULL) {
        text_add(out, " Without measurements, the pool size is a guess.");
    }
    if (facts->price_error > 0) {
        text_add(out, " As a safety margin, the answer assumes %g%% less capacity (price_error).",
                 100 * facts->price_error);
    }
    if (facts->price_error >= .5) {
        text_add(out, " Warning: the calibration failed its test, so the costs are too uncertain for planning.");
    }
    if (facts->has_unfitted_sql) {
        text_add(out, " Warning: " ADVICE_UNFITTED_SQL_TEXT);
    }
    if (facts->has_remote_clients) {
        text_add(out, " Note: " ADVICE_REMOTE_CLIENTS_TEXT);
    }
}

struct plan_words plan_words_new(const struct plan *plan) {
    struct plan_words words = {0};
    const struct answer *best = plan_best(plan);
    if (plan->request->server != NULL) {
        plan_word_verdict(plan, &words);
        return words;
    }
    add_certainty(plan, &words.certainty);
    if (best != NULL) {
        word_recommendation(plan, best, &words);
        plan_add_broken_invariant(plan, &words.certainty);
        add_hidden_delays(plan, best, &words.certainty);
        if (plan_has_busy_innodb_locks(plan, best)) {
            text_add(&words.certainty, " The answer is uncertain: " ADVICE_INNODB_LOCKS_TEXT);
        }
        add_give_up_limit(plan, best, &words.notes);
        add_near_overload(plan, best->is_near_overload ? &words.certainty : &words.notes);
    } else {
        if (plan_is_complete(plan)) {
            add_nothing_found(plan, &words.number);
        } else {
            add_failures(plan, &words.number);
        }
        text_add(&words.limit, "No limit can be named without a value that meets the objective.");
    }
    add_unmeasured(plan, &words.certainty);
    add_collapses(plan, &words.notes);
    plan_add_mix(plan, &words.notes);
    add_starvation(plan, &words.notes);
    add_differences(plan, &words.notes);
    return words;
}

void plan_words_free(struct plan_words *words) {
    text_free(&words->number);
    text_free(&words->limit);
    text_free(&words->certainty);
    text_free(&words->notes);
}
