/* verdict_compare.c - says at each point whether a version is faster or slower than its baseline.
 *
 * With several points, some 95% interval would often miss by chance. So each is widened until all hold together with
 * 95% confidence (Bonferroni's correction). */
#include <math.h>
#include <string.h>

#include "sim/core/exec/spec/demand.h"
#include "sim/experiments/run/verdict_work.h"
#include "sim/experiments/stats/statistics.h"
#include "sim/system/jsonout.h"

struct verdict_difference {
    const char *metric, *label;
    bool is_of_response; /* otherwise it is a difference in throughput */
    size_t pairs;
    double mean, base_mean;
    double change, half_width; /* shares of the baseline's mean */
};

/* Arrivals and thinking clients set the throughput themselves. A slower version then shows in the response time. */
static bool has_given_throughput(const struct run_spec *spec) {
    return demand_of(spec).clients == 0 || spec->system.think_time.takes_time;
}

enum compared_metric { COMPARE_THROUGHPUT, COMPARE_RESPONSE, COMPARE_CHANGES };
static const char *const compared_names[] = {"throughput_tps", "response_mean_ms", "changing_tps"};
static const char *const compared_labels[] = {"throughput", "mean response", "commits that changed a row"};

/* Pairs the runs by replication. `comparisons` is the number of intervals that must hold together. */
static struct verdict_difference compare_runs(const struct cells *runs, const struct cells *base_runs,
                                              enum compared_metric compared, size_t comparisons) {
    bool is_of_response = compared == COMPARE_RESPONSE;
    const char *metric = compared_names[compared];
    VECTOR(double) values = {0}, base_values = {0};
    for (size_t row = 1; row < runs->rows; row++) {
        for (size_t base_row = 1; base_row < base_runs->rows; base_row++) {
            if (strcmp(cells_named(runs, row, "replication"), cells_named(base_runs, base_row, "replication")) == 0) {
                vector_push(&values, cells_number(runs, row, cells_column(runs, metric)));
                vector_push(&base_values, cells_number(base_runs, base_row, cells_column(base_runs, metric)));
            }
        }
    }

    struct statistics_pair pair = statistics_compare(values.items, base_values.items, values.count);
    struct verdict_difference difference = {.is_of_response = is_of_response,
                                            .metric = metric,
                                            .label = compared_labels[compared],
                                            .pairs = values.count,
                                            .mean = statistics_mean(values.items, values.count),
                                            .base_mean = statistics_mean(base_values.items, values.count),
                                            .change = pair.ratio - 1,
                                            .half_width = pair.ratio_ci95};
    if (values.count > 1) {
        /* Widen the interval, so that all comparisons together have a confidence of 95%, not only each one alone. */
        size_t degrees_of_freedom = values.count - 1;
        double widening = statistics_t95_of_all(degrees_of_freedom, comparisons) / statistics_t95(degrees_of_freedom);
        difference.half_width *= widening;
    }

    bool loses_all_commits = !is_of_response && difference.mean == 0 && difference.base_mean > 0;
    if (loses_all_commits) {
        difference.change = -1; /* -100% */
        difference.half_width = 0;
    }

    vector_free(&values);
    vector_free(&base_values);
    return difference;
}

static double loss_of(const struct verdict_difference *difference) {
    return difference->is_of_response ? difference->change : -difference->change;
}

/* A version that fails or stalls can have short response times, so a clear loss of throughput counts under any load. */
static struct verdict_difference choose_difference(const struct run_spec *spec, const struct cells *runs,
                                                   const struct cells *base_runs, size_t comparisons) {
    struct verdict_difference throughput = compare_runs(runs, base_runs, COMPARE_THROUGHPUT, comparisons);
    if (!has_given_throughput(spec)) {
        return throughput;
    }

    struct verdict_difference response = compare_runs(runs, base_runs, COMPARE_RESPONSE, comparisons);
    bool loses_commits = loss_of(&throughput) > fmax(throughput.half_width, OBJECTIVE_GIVE_UP_MAX);
    bool response_shows_more = loss_of(&response) - response.half_width > loss_of(&throughput);
    return loses_commits && !response_shows_more ? throughput : response;
}

static const char *word_of(const struct verdict_difference *difference) {
    if (loss_of(difference) > difference->half_width) {
        return "slower";
    }
    if (-loss_of(difference) > difference->half_width) {
        return "faster";
    }
    return "no difference shown";
}

static void add_change(const struct verdict_difference *difference, struct text *out) {
    if (isnan(difference->change)) {
        text_add(out, "a version had runs without commits");
    } else if (isnan(difference->half_width)) {
        text_add(out, "%+.1f%%, but one pair of runs gives no interval", 100 * difference->change);
    } else {
        text_add(out, "%+.1f%% +-%.1f%%", 100 * difference->change, 100 * difference->half_width);
    }
}

static json_t *json_of(double value) { return isfinite(value) ? json_real(statistics_round(value, 6)) : json_null(); }

static void report_difference(struct runner_verdict *verdict, const struct point *point,
                              const struct verdict_difference *difference, const char *word) {
    const struct experiment *experiment = verdict->results->experiment;
    SCOPED_TEXT(place);
    experiment_tell_settings(experiment, point->number, &place);

    struct text *out = &verdict->lines;
    size_t metric = metric_number(difference->metric);
    text_add(out, "%s against %s", point->algorithm, experiment_facts(experiment)->compare);
    if (place.length > 0) {
        text_add(out, " at%s", text_string(&place));
    }
    text_add(out, ": %s (%s ", word, difference->label);
    objective_add_amount(metric, difference->mean, out);
    text_add(out, " against ");
    objective_add_amount(metric, difference->base_mean, out);
    text_add(out, ", ");
    add_change(difference, out);
    text_add(out, ")\n");

    SCOPED_TEXT(point_name);
    experiment_tell(experiment, point->number, &point_name);
    json_t *object = json_object();
    json_object_set_new(object, "point", jsonout_string(text_trim(point_name.bytes)));
    json_object_set_new(object, "metric", json_string(metric_at(metric)->name));
    json_object_set_new(object, "verdict", json_string(word));
    json_object_set_new(object, "pairs", json_integer((json_int_t)difference->pairs));
    json_object_set_new(object, "change", json_of(difference->change));
    json_object_set_new(object, "half_width", json_of(difference->half_width));
    json_array_append_new(json_object_get(verdict->json, "differences"), object);
}

static void judge_loss(struct runner_verdict *verdict, size_t point, const struct verdict_difference *difference,
                       const struct verdict_work *work) {
    double limit = verdict->request->loss_max;
    enum verdict_result result = VERDICT_UNDECIDED;
    if (loss_of(difference) + difference->half_width <= limit) {
        result = VERDICT_MET;
    } else if (loss_of(difference) - difference->half_width > limit) {
        result = VERDICT_MISSED;
    }

    SCOPED_TEXT(requirement);
    SCOPED_TEXT(reason);
    text_add(&requirement, "loss < %g%%", 100 * limit);
    add_change(difference, &reason);
    if (result == VERDICT_UNDECIDED) {
        text_add(&reason, ". Use more --replications, or a longer --duration");
    }
    verdict_work_overrule(work, &result, &reason);
    verdict_note(verdict, point, requirement.bytes, result, reason.bytes);
}

static void compare_point(struct runner_verdict *verdict, size_t number, size_t base, size_t comparisons) {
    struct point point;
    experiment_point(verdict->results->experiment, number, &point);
    struct csv runs = verdict_runs_of(verdict, number);
    struct csv base_runs = verdict_runs_of(verdict, base);

    struct verdict_difference difference = choose_difference(&point.spec, &runs.cells, &base_runs.cells, comparisons);
    struct verdict_work work = verdict_work_compare(verdict, number, base);
    if (work.compares_changes) {
        difference = compare_runs(&runs.cells, &base_runs.cells, COMPARE_CHANGES, comparisons);
    }
    report_difference(verdict, &point, &difference, verdict_work_word(&work, word_of(&difference)));
    text_add(&verdict->lines, "%s", text_string(&work.lines));
    bool has_type_with_own_load = demand_of(&point.spec).has_own;
    if (has_type_with_own_load) {
        text_add(&verdict->lines, "This total mixes types with their own loads. Judge each type with --slo.\n");
    }
    if (verdict->request->limits_loss) {
        judge_loss(verdict, number, &difference, &work);
    }

    text_free(&work.lines);
    csv_free(&runs);
    csv_free(&base_runs);
    point_free(&point);
}

void verdict_compare(struct runner_verdict *verdict) {
    const struct experiment *experiment = verdict->results->experiment;
    size_t comparisons = 0;
    size_t base;
    for (size_t i = 0; i < verdict->results->points; i++) {
        if (experiment_compared_to(experiment, i, &base)) {
            comparisons++;
        }
    }

    for (size_t i = 0; i < verdict->results->points; i++) {
        if (experiment_compared_to(experiment, i, &base)) {
            compare_point(verdict, i, base, comparisons);
        }
    }
    if (comparisons > 1) {
        text_add(&verdict->lines, "These %zu intervals hold together with 95%% confidence.\n", comparisons);
    }
}
