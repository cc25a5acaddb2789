/* explore_show_json.c - the answer of a search as JSON (docs/reference/json.md). */
#include "sim/core/cc/cc.h"
#include "sim/explore/show/explore_show.h"
#include "sim/sql/show/sql_show.h"

static json_t *string_or_null(const char *words) {
    return words != NULL && words[0] != '\0' ? sql_show_string(words) : json_null();
}

static json_t *finding_json(const struct explore_answer *answer, const struct explore_finding *finding) {
    json_t *needs = json_array();
    if (finding->rules.grain != EXPLORE_ORDERS) {
        json_array_append_new(needs, json_string(finding->rules.grain == EXPLORE_STEPS ? "steps" : "wakes"));
    }
    if (finding->round > 0) {
        json_array_append_new(needs, json_string("overlap"));
    }
    static const char *const variants[EXPLORE_VARIANTS] = {"purge", "purge", "plan", "three", "copy"};
    if (finding->rules.purges || finding->rules.variant != EXPLORE_AS_WRITTEN) {
        json_array_append_new(needs, json_string(variants[finding->rules.variant]));
    }
    SCOPED_TEXT(sentence);
    explore_show_finding(answer, finding, &sentence);
    json_t *object =
        json_pack("{ss so sI so so so}", "kind", explore_show_kind(finding->kind), "name",
                  string_or_null(finding->name), "orders", (json_int_t)finding->orders, "needs", needs, "sentence",
                  sql_show_string(text_string(&sentence)), "example", sql_show_string(text_string(&finding->example)));
    json_object_set_new(object, "types", string_or_null(finding->types));
    json_object_set_new(object, "hint", string_or_null(finding->hints.bytes));
    json_object_set_new(object, "serial", json_boolean(finding->is_serial));
    return object;
}

static json_t *queue_json(const struct explore_result *result, const struct explore_finding *finding) {
    json_t *object = finding_json(&result->answer, finding);
    SCOPED_TEXT(advice);
    explore_show_advice(result, &advice);
    json_object_set_new(object, "advice", string_or_null(advice.bytes));
    return object;
}

json_t *explore_show_json(const struct explore_result *result) {
    const struct explore_answer *answer = &result->answer;
    json_t *findings = json_array(), *codes = json_object(), *finals = json_array();
    json_t *warnings = json_array();
    json_t *queues = json_array();
    for (size_t i = 0; i < answer->findings.count; i++) {
        const struct explore_finding *finding = &answer->findings.items[i];
        if (finding->kind == EXPLORE_CODE) {
            json_object_set_new(codes, finding->name, json_integer((json_int_t)finding->orders));
        } else if (finding->kind == EXPLORE_FINAL) {
            json_array_append_new(finals, json_loads(finding->name, JSON_ALLOW_NUL, NULL));
        } else if (finding->kind == EXPLORE_QUEUE) {
            json_array_append_new(queues, queue_json(result, finding));
        } else if (finding->kind <= EXPLORE_RETRY) {
            json_array_append_new(findings, finding_json(answer, finding));
        }
    }
    for (size_t i = 0; i < answer->warnings.count; i++) {
        json_array_append_new(warnings, finding_json(answer, &answer->warnings.items[i]));
    }
    SCOPED_TEXT(sentence);
    SCOPED_TEXT(note);
    SCOPED_TEXT(bounds);
    explore_show_bounds(result, &bounds);
    explore_show_verdict(result, &sentence);
    explore_show_note(result, &note);
    json_t *object = json_pack(
        "{ss so ss so sb sb sb sI sI so so so so so}", "algorithm", result->input.algorithm->name, "level",
        string_or_null(explore_show_level(&result->input)), "switch",
        result->request.keeps_statements || !result->subject->has_steps ? "statements" : "steps", "sentence",
        sql_show_string(text_string(&sentence)), "safe", explore_is_safe(answer), "complete", answer->is_complete,
        "all_orders", answer->has_all_orders, "orders", (json_int_t)answer->orders, "broken",
        (json_int_t)answer->orders_with[EXPLORE_BROKEN], "codes", codes, "findings", findings, "bounds",
        string_or_null(text_string(&bounds)), "note", string_or_null(text_string(&note)), "finals", finals);
    json_object_set_new(object, "warnings", warnings);
    json_object_set_new(object, "queues", queues);
    json_object_set_new(object, "bound", answer->is_complete ? json_null() : json_integer(answer->bound));
    return object;
}
