/* planner_json.c - prints the planner's answer as one JSON object, with the summary sentence, the request and the
 * result for each point. */
#include <jansson.h>
#include <math.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/core/base/assertion.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/stats/statistics.h"
#include "sim/system/jsonout.h"

enum { JSON_DIGITS = 9 };

static json_t *number(double value) {
    return isfinite(value) ? json_real(statistics_round(value, JSON_DIGITS)) : json_null();
}

static json_t *string(const struct text *text) { return jsonout_string(text_string(text)); }

static json_t *metrics_of(const struct plan *plan, const double *values) {
    size_t count;
    const struct metric *metrics = metrics_all(&count);
    json_t *object = json_object();
    for (size_t i = 0; i < count; i++) {
        json_object_set_new(object, metrics[i].name, number(values[i]));
    }
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        const struct objective *objective = &plan->request->objectives[i];
        json_object_set_new(object, objective->name, number(values[objective->slot]));
    }
    return object;
}

static json_t *limits_of(const struct answer *answer) {
    static const char *const kinds[] = {
        [LIMIT_ROWS] = "rows",           [LIMIT_ELSEWHERE] = "waits", [LIMIT_STATION] = "station",
        [LIMIT_ADMISSION] = "admission", [LIMIT_ABORTS] = "aborts",   [LIMIT_NETWORK] = "network",
        [LIMIT_CLOCK] = "clock",         [LIMIT_VALIDATION] = "waits"};
    json_t *list = json_array();
    for (size_t i = 0; i < answer->limits.count; i++) {
        const struct limit *limit = &answer->limits.items[i];
        json_t *object = json_object();
        json_object_set_new(object, "kind", json_string(kinds[limit->kind]));
        json_object_set_new(object, "name", json_string(limit->name));
        json_object_set_new(object, "ms_per_commit", number(limit->ms));
        json_object_set_new(object, "utilization", number(limit->utilization));
        json_array_append_new(list, object);
    }
    return list;
}

static json_t *sweep_of(const struct answer *answer) {
    json_t *list = json_array();
    for (size_t i = 0; i < answer->sweep_count; i++) {
        const struct value_summary *summary = &answer->sweep[i];
        json_t *object = json_object();
        json_object_set_new(object, "value", number(summary->value));
        json_object_set_new(object, "met", json_boolean(summary->met));
        json_object_set_new(object, "failed", json_boolean(summary->failed));
        json_object_set_new(object, "throughput_tps", number(summary->throughput));
        json_object_set_new(object, "response_mean_ms", number(summary->response_ms));
        json_array_append_new(list, object);
    }
    return list;
}

static json_t *law_of(const struct answer *answer) {
    if (!answer->fitted) {
        return json_null();
    }
    const struct usl *usl = &answer->usl;
    json_t *object = json_object(), *missed = json_array();
    for (size_t i = 0; i < answer->sweep_count; i++) {
        if (usl_misses(usl, &answer->usl_points[i])) {
            json_array_append_new(missed, number(answer->usl_points[i].n));
        }
    }
    const double values[] = {usl->a, usl->b, usl->c, usl->a_error, usl->b_error, usl->c_error, usl->miss_max};
    static const char *const names[] = {"a", "b", "c", "a_error", "b_error", "c_error", "miss_most"};
    for (size_t i = 0; i < sizeof values / sizeof values[0]; i++) {
        json_object_set_new(object, names[i], number(values[i]));
    }
    double peak;
    bool has_peak = answer->flat_to == 0 && usl_peak(usl, answer->usl_points, answer->sweep_count, &peak);
    json_object_set_new(object, "peak", has_peak ? number(peak) : json_null());
    json_object_set_new(object, "peak_throughput_tps", has_peak ? number(usl_at(usl, peak)) : json_null());
    json_object_set_new(object, "does_not_hold_at", missed);
    return object;
}

static json_t *starvation_of(const struct answer *answer) {
    if (answer->starvation.kind == STARVATION_NONE) {
        return json_null();
    }
    SCOPED_TEXT(sentence);
    starvation_add_sentence(&answer->starvation, &sentence);
    json_t *value = string(&sentence);
    return value;
}

static json_t *answer_of(const struct plan *plan, const struct answer *answer) {
    json_t *object = json_object();
    json_object_set_new(object, "place", string(&answer->place));
    json_object_set_new(object, "algorithm", json_string(answer->algorithm));
    json_object_set_new(object, "found", json_boolean(answer->found));
    json_object_set_new(object, "search_ended", json_boolean(answer->open_end));
    json_object_set_new(object, "failed_runs", json_integer((json_int_t)answer->failed_runs));
    json_object_set_new(object, "failed_at", answer->failed != NULL ? number(answer->failed->value) : json_null());
    json_object_set_new(object, "starvation", starvation_of(answer));
    json_object_set_new(object, "untested", json_boolean(plan_is_unmeasured(plan, answer)));
    json_object_set_new(object, "value", answer->found ? number(answer->value) : json_null());
    json_object_set_new(object, "edge", answer->found ? number(answer->estimate) : json_null());
    json_object_set_new(object, "low", answer->found ? number(answer->low) : json_null());
    json_object_set_new(object, "high", answer->found ? number(answer->high) : json_null());
    if (answer->other_end > 0) {
        json_object_set_new(object, plan_wants_min(plan) ? "met_up_to" : "met_from", number(answer->other_end));
    }
    if (answer->found && plan_wants_min(plan) && answer->value > plan->min) {
        json_object_set_new(object, "met_from", number(answer->value));
    }
    json_object_set_new(object, "measured_at", number(answer->value));
    json_object_set_new(object, "headroom", number(plan_headroom(plan, answer)));
    json_object_set_new(object, "binding", json_string(plan->request->objectives[answer->binding].text));
    json_object_set_new(object, "metrics", metrics_of(plan, answer->metrics));
    json_object_set_new(object, "limits", limits_of(answer));
    json_object_set_new(object, "sweep", sweep_of(answer));
    if (answer->failed == NULL && answer->flat_to > 0) {
        json_object_set_new(object, "flat_from", number(answer->flat_from));
        json_object_set_new(object, "flat_to", number(answer->flat_to));
    } else if (answer->failed == NULL && answer->sweep_count > 0 && !isnan(answer->sweep[answer->peak].throughput)) {
        json_object_set_new(object, "peak", number(answer->sweep[answer->peak].value));
        json_object_set_new(object, "knee", number(answer->sweep[answer->knee].value));
    }
    json_object_set_new(object, "scalability_law", law_of(answer));
    return object;
}

static void add_basis(const struct plan *plan, const struct answer *best, json_t *object) {
    SCOPED_TEXT(assumed);
    json_t *list = json_array();
    for (size_t i = 0; best != NULL && i < plan->effects.count; i++) {
        const struct effect *effect = &plan->effects.items[i];
        json_array_append_new(list, json_pack("{ss so ss so sb sb}", "price", effect->name, "price_ms",
                                              number(effect->cost_ms), "metric", plan->effect_name, "value",
                                              effect->is_noise ? json_null() : number(effect->value), "met",
                                              effect->met, "within_noise", effect->is_noise));
    }
    if (best != NULL) {
        plan_add_assumptions(plan, best, &assumed);
    }
    json_object_set_new(object, "price_error", number(plan->facts->price_error));
    json_object_set_new(object, "assumed", best != NULL ? string(&assumed) : json_null());
    json_object_set_new(object, "sensitivity", list);
}

static json_t *positive(double value) { return value > 0 ? number(value) : json_null(); }

static json_t *run_of(const struct plan *plan, size_t index) {
    const struct confirm_run *run = &plan->confirm.runs.items[index];
    const struct plan_reading *reading = &plan->readings.items[index];
    json_t *object = json_object();
    json_object_set_new(object, "value", number(run->value));
    json_object_set_new(object, "seconds", number(run->duration_s));
    json_object_set_new(object, "check", json_boolean(run->is_check));
    json_object_set_new(object, "met", json_boolean(plan_has_met(plan, index)));
    json_object_set_new(object, "verdict", json_string(plan_verdict_of(plan, index)));
    json_object_set_new(object, "overdue", json_integer((json_int_t)reading->overdue));
    json_object_set_new(object, "metrics", metrics_of(plan, reading->outcome.metrics));
    return object;
}

static json_t *server_of(const struct plan *plan) {
    const struct confirmation *search = &plan->confirm;
    json_t *runs = json_array();
    for (size_t i = 0; i < search->runs.count; i++) {
        json_array_append_new(runs, run_of(plan, i));
    }

    json_t *object = json_object();
    json_object_set_new(object, "name", jsonout_string(plan->request->server->facts.server));
    json_object_set_new(object, "predicted", positive(search->predicted));
    json_object_set_new(object, "missed_at", positive(search->missed));
    json_object_set_new(object, "seconds", number(plan->took_s));
    json_object_set_new(object, "cut_short", json_boolean(search->is_late));
    json_object_set_new(object, "search_time_needed_s", positive(search->needed_s));
    json_object_set_new(object, "runs", runs);
    return object;
}

void plan_add_json(const struct plan *plan, struct text *out) {
    SCOPED_TEXT(sentence);
    struct plan_words words = plan_words_new(plan);
    text_add(&sentence, "%s %s %s%s", words.number.bytes, words.limit.bytes, words.certainty.bytes,
             text_string(&words.notes));
    plan_words_free(&words);
    json_t *object = json_object(), *objectives = json_array(), *answers = json_array();
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        json_array_append_new(objectives, json_string(plan->request->objectives[i].text));
    }
    for (size_t i = 0; i < plan->answers.count; i++) {
        json_array_append_new(answers, answer_of(plan, &plan->answers.items[i]));
    }
    const struct answer *best = plan_best(plan);
    json_object_set_new(object, "sentence", string(&sentence));
    json_object_set_new(object, "complete", json_boolean(plan_is_complete(plan)));
    json_object_set_new(object, "varied", json_string(plan->key));
    json_object_set_new(object, "from", number(plan->min));
    json_object_set_new(object, "to", number(plan->max));
    json_object_set_new(object, "objectives", objectives);
    json_object_set_new(object, "best", best != NULL ? string(&best->place) : json_null());
    json_object_set_new(object, "answers", answers);
    static const char *const goals[] = {[GOAL_MAX] = "highest", [GOAL_MIN] = "lowest", [GOAL_BEST] = "best_throughput"};
    json_object_set_new(object, "goal", json_string(goals[plan->goal]));
    json_object_set_new(object, "runs", json_integer((json_int_t)plan->probes.count));
    add_basis(plan, plan->request->server == NULL ? best : NULL, object);
    json_object_set_new(object, "value", positive(plan_result(plan)));
    json_object_set_new(object, "confirmed", json_boolean(plan->confirm.value > 0));
    json_object_set_new(object, "invariant_broken", json_boolean(plan_broken_at(plan) > 0));
    if (plan->request->server != NULL) {
        json_object_set_new(object, "server", server_of(plan));
    }
    CHECK(jsonout_add(object, JSON_REAL_PRECISION(JSON_DIGITS), out));
    text_add(out, "\n");
    json_decref(object);
}
