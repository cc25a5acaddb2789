#include "sim/experiments/analysis/verdict_types.h"

#include <math.h>
#include <strings.h>

#include "sim/experiments/analysis/verdict_difference.h"
#include "sim/system/jsonout.h"
#include "workloads/workload.h"

#define SLOWER_FACTOR 1.5 /* convention */

struct type_comparison {
    struct verdict_state *verdict;
    const struct point *point;
    size_t base;
    double gain; /* the largest change in the throughput of a type, or 0 */
    bool has_quicker_type;
};

static const char *name_of(const struct point *point, size_t type) {
    return point->spec.workload->types.name(point->workload_options, type);
}

static struct verdict_difference difference_of(const struct type_comparison *comparison, size_t type,
                                               const char *metric, const char *label) {
    const struct point *point = comparison->point;
    struct verdict_difference difference =
        verdict_difference_of_type(comparison->verdict, point->number, comparison->base, name_of(point, type), metric);
    difference.label = label;
    return difference;
}

/* Sets `time` to the metric that shows it. */
static bool is_slower(const struct type_comparison *comparison, size_t type, struct verdict_difference *time) {
    double allowed = SLOWER_FACTOR * (1 + comparison->gain) - 1;
    *time = difference_of(comparison, type, "response_mean_ms", "mean");
    if (comparison->has_quicker_type) {
        double wait_ms = difference_of(comparison, type, METRIC_WAIT_PER_COMMIT, "wait").mean;
        return time->low > allowed + fmax(0, wait_ms) / time->base_mean;
    }
    if (time->low > allowed) {
        return true;
    }
    *time = difference_of(comparison, type, "response_p99_ms", "p99");
    return time->low > allowed;
}

static bool has_limit(const struct verdict_request *request, const char *type) {
    for (size_t i = 0; i < request->limit_count; i++) {
        if (strcasecmp(request->limits[i].of.type, type) == 0) {
            return true;
        }
    }
    return false;
}

static void report(struct verdict_state *verdict, const char *type, const struct verdict_difference *time,
                   json_t *json) {
    text_add(&verdict->lines, "The type %s is slower (", type);
    verdict_add_means(time, &verdict->lines);
    text_add(&verdict->lines, ").");
    if (!has_limit(verdict->request, type)) {
        SCOPED_TEXT(limit);
        text_add(&limit, "%s.%s loss < 50%%", type, time->label);
        text_add(&verdict->lines, " To limit that, add --require ");
        text_add_shell_word(&verdict->lines, limit.bytes);
        text_add(&verdict->lines, ".");
    }
    text_add(&verdict->lines, "\n");

    json_t *object = json_pack("{so ss}", "type", jsonout_string(type), "metric", time->metric);
    verdict_set_change(time, object);
    json_array_append_new(json, object);
}

void verdict_name_slower_types(struct verdict_state *verdict, const struct point *point, size_t base, json_t *json) {
    const struct workload_ops *workload = point->spec.workload;
    size_t count = workload->types.count != NULL ? workload->types.count(point->workload_options) : 0;
    if (count < 2) {
        return;
    }

    struct type_comparison comparison = {.verdict = verdict, .point = point, .base = base};
    for (size_t i = 0; i < count; i++) {
        comparison.gain = fmax(comparison.gain, difference_of(&comparison, i, "throughput_tps", "").change);
        comparison.has_quicker_type |= difference_of(&comparison, i, "response_mean_ms", "").high < -VERDICT_NEGLIGIBLE;
    }

    for (size_t i = 0; i < count; i++) {
        /* A worker's transaction grows with its batch and its pause, so its jobs are compared instead. */
        bool has_clients = workload->types.load != NULL && workload->types.load(point->workload_options, i).clients > 0;
        bool is_worker = has_clients && jobs_worker(&point->spec, i).queues != 0;
        struct verdict_difference time;
        if (!is_worker && is_slower(&comparison, i, &time)) {
            report(verdict, name_of(point, i), &time, json);
        }
    }
}
