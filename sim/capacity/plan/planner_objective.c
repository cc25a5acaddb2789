/* planner_objective.c - parses objectives and checks results against them. */
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/core/base/memory.h"
#include "sim/experiments/stats/metrics.h"

/* Parses a limit with or without the metric's unit: 50 or 50ms, 0.05 or 5%, 100 or 100/s. */
static bool parse_limit(const char *words, const char *unit, double *limit) {
    int64_t duration_ns;
    if (text_parse_number(words, limit)) {
        return isfinite(*limit);
    }
    if (strcmp(unit, "ms") == 0 && text_parse_duration(words, &duration_ns)) {
        *limit = (double)duration_ns / 1e6;
        return true;
    }
    return (strcmp(unit, "share") == 0 && text_parse_share(words, limit)) ||
           (strcmp(unit, "commits/s") == 0 && text_parse_rate(words, limit));
}

/* The label omits the unit, which stands behind the value. --slo accepts each label. */
static char *label_of(const struct metric_name *name) {
    static const char *const labels[][2] = {{"response_p50_ms", "p50"},
                                            {"response_p95_ms", "p95"},
                                            {"response_p99_ms", "p99"},
                                            {"throughput_tps", "throughput"}};
    const char *word = metric_at(name->metric)->name;
    for (size_t i = 0; i < sizeof labels / sizeof labels[0]; i++) {
        if (strcmp(word, labels[i][0]) == 0) {
            word = labels[i][1];
        }
    }

    const char *ending = strrchr(word, '_');
    size_t length = strlen(word);
    if (ending != NULL && strcmp(ending, "_ms") == 0) {
        length -= strlen(ending);
    }

    struct text label = {0};
    text_add(&label, "%s%s%.*s", name->type, name->type[0] != '\0' ? "." : "", (int)length, word);
    return label.bytes;
}

static bool parse_terms(char *words, size_t position, struct planner_objective *objective, struct text *error) {
    char *sign = strpbrk(words, "<>");
    if (sign == NULL) {
        text_add(error, "there is no < or > in it; an objective is like `response_p99_ms < 50'");
        return false;
    }
    objective->below = *sign == '<';
    objective->strict = sign[1] != '=';
    char *limit = text_trim(sign + (objective->strict ? 1 : 2));
    *sign = '\0';
    const char *name = text_trim(words);
    size_t count;
    const struct metric *metrics = metrics_all(&count);
    if (!metric_name_parse(name, &objective->of, error)) {
        return false;
    }
    const char *unit = metrics[objective->of.metric].unit;
    if (!parse_limit(limit, unit, &objective->limit)) {
        bool known = strcmp(unit, "ms") == 0 || strcmp(unit, "share") == 0 || strcmp(unit, "commits/s") == 0;
        text_add(error, "`%s' is not a value of %s%s%s%s", limit, name, known ? " (" : "", known ? unit : "",
                 known ? ")" : "");
        return false;
    }
    if (strcmp(unit, "share") == 0 && objective->limit > 1) {
        text_add(error, "`%s' is more than 100%%; a share is written 5%% or 0.05", limit);
        return false;
    }
    objective->slot = objective->of.type[0] != '\0' ? count + position : objective->of.metric;
    if (objective->slot >= PLANNER_METRICS_MAX) {
        text_add(error, "there are too many objectives");
        return false;
    }
    char number[32];
    struct text shown = {0}, full = {0};
    metric_name_add(&objective->of, &full);
    text_add(&shown, "%s %c%s %s", full.bytes, objective->below ? '<' : '>', objective->strict ? "" : "=",
             text_number(number, objective->limit));
    objective->text = shown.bytes;
    objective->name = full.bytes;
    objective->label = label_of(&objective->of);
    return true;
}

bool planner_objective_parse(const char *words, size_t position, struct planner_objective *objective,
                             struct text *error) {
    *objective = (struct planner_objective){0};
    char *copy = mem_string(words);
    struct text reason = {0};
    bool good = parse_terms(copy, position, objective, &reason);
    if (!good) {
        text_add(error, "`%s': %s", words, text_string(&reason));
    }
    text_free(&reason);
    mem_free(copy);
    return good;
}

void planner_objective_free(struct planner_objective *objective) {
    mem_free(objective->text);
    mem_free(objective->name);
    mem_free(objective->label);
}

bool objective_needs_throughput(const struct planner_objective *objective) {
    return !objective->below && (objective->of.metric == metric_number("throughput_tps") ||
                                 objective->of.metric == metric_number("commits"));
}

bool planner_objectives_are_defined(const struct planner *planner, const struct probe_outcome *outcome,
                                    const char *where) {
    for (size_t i = 0; i < planner->request->objective_count; i++) {
        const struct planner_objective *objective = &planner->request->objectives[i];
        if (outcome->end == PROBE_OK && outcome->metrics[metric_number("commits")] > 0 &&
            isnan(outcome->metrics[objective->of.metric])) {
            const struct metric *metric = metric_at(objective->of.metric);
            fprintf(stderr, "ccsim: `%s': %s is not defined %s: %s\n", objective->text, metric->name, where,
                    metric->help);
            return false;
        }
    }
    return true;
}

/* An undefined value (NaN), such as a percentile without commits, meets no objective. */
bool objective_holds(const struct planner_objective *objective, double value) {
    if (objective->below) {
        return objective->strict ? value < objective->limit : value <= objective->limit;
    }
    return objective->strict ? value > objective->limit : value >= objective->limit;
}

double objective_margin(const struct planner_objective *objective, double value) {
    double scale = fabs(objective->limit) > 0 ? fabs(objective->limit) : 1;
    double margin = (objective->below ? objective->limit - value : value - objective->limit) / scale;
    return isnan(value) ? -(double)INFINITY : margin;
}

static bool keeps_up(const struct probe_outcome *outcome) { return outcome->end == PROBE_OK && outcome->keeps_up; }

bool planner_meets(const struct planner *planner, const struct probe_outcome *outcome) {
    bool good = keeps_up(outcome);
    for (size_t i = 0; i < planner->request->objective_count && good; i++) {
        const struct planner_objective *objective = &planner->request->objectives[i];
        good = objective_holds(objective, outcome->metrics[objective->slot]);
    }
    return good;
}

double planner_margin(const struct planner *planner, const struct probe_outcome *outcome) {
    double least = keeps_up(outcome) ? (double)INFINITY : -(double)INFINITY;
    for (size_t i = 0; i < planner->request->objective_count; i++) {
        const struct planner_objective *objective = &planner->request->objectives[i];
        least = fmin(least, objective_margin(objective, outcome->metrics[objective->slot]));
    }
    return least;
}

bool planner_asks_for_more(const struct planner *planner) {
    bool any = false;
    for (size_t i = 0; i < planner->request->objective_count; i++) {
        any = any || !planner->request->objectives[i].below;
    }
    return any;
}
