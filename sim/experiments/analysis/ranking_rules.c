#include "sim/experiments/analysis/ranking_rules.h"

#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/core/exec/spec/spec.h"
#include "sim/experiments/sweep/sweep.h"

#define FLUSHES_MIN 0.1 /* flushes that fill less of the time hardly limit a hot row */
#define ABORTS_MIN  0.1 /* fewer retries hold hardly any connections */
#define COST_MIN    0.1 /* of a row's CPU time. A smaller cost hardly changes a ranking */

static const struct {
    const char *key, *work;
} costs[RANKING_COSTS] = {{"cpu_lock", "locks"}, {"cpu_validate", "validation"}};

static void join(struct ranking_group *group, const char *algorithm) {
    if (group->first == NULL) {
        group->first = algorithm;
    } else if (strcmp(group->first, algorithm) != 0) {
        group->has_more = true;
    }
}

/* Whether flushes fill a noticeable share of the time, and conflicts cost a commit more time than its own flush. */
static bool conflicts_wait_for_flush(metric_reader *read, const void *means) {
    double lost_ms = read(means, "time_lock_wait_ms") + read(means, "time_validation_ms") +
                     read(means, "time_aborted_ms") + read(means, "time_restart_ms");
    double flush_ms = read(means, "time_log_ms");
    double flush_share = read(means, "throughput_tps") * flush_ms / 1000;
    return flush_share >= FLUSHES_MIN && lost_ms > flush_ms;
}

static void see_release(struct ranking_rules *rules, const struct run_spec *spec, metric_reader *read,
                        const void *means) {
    if (spec->system.lock_release != LOCK_RELEASE_AUTO) {
        return;
    }
    if (spec_publishes_early(spec) || spec_releases_before_flush(spec)) {
        join(&rules->early, spec->algorithm->name);
    } else if (conflicts_wait_for_flush(read, means)) {
        join(&rules->late, spec->algorithm->name);
    }
}

static void see_costs(struct ranking_rules *rules, const struct experiment *experiment, const struct run_spec *spec) {
    for (size_t i = 0; i < RANKING_COSTS; i++) {
        const struct option *option = option_find(&cost_options, costs[i].key);
        const struct distribution *cost = (const void *)((const char *)&spec->cost + option->offset);
        if (cost->mean_ns > 0 && (double)cost->mean_ns >= COST_MIN * (double)spec->cost.cpu_access.mean_ns) {
            bool is_exempt = sweep_ignores_cost(experiment, spec, option);
            join(is_exempt ? &rules->exempt[i] : &rules->paying[i], spec->algorithm->name);
        }
    }
}

void ranking_rules_see(struct ranking_rules *rules, const struct experiment *experiment, size_t number,
                       metric_reader *read, const void *means) {
    struct point point;
    experiment_point(experiment, number, &point);
    see_release(rules, &point.spec, read, means);
    see_costs(rules, experiment, &point.spec);
    point_free(&point);

    bool retries_pause = read(means, "abort_rate") >= ABORTS_MIN && read(means, "time_restart_ms") > 0;
    rules->retries_fill_pool |= retries_pause && read(means, "time_admission_ms") > 0;
}

/* Adds "silo releases", or "silo and others release". */
static void add_subject(struct ranking_group group, const char *verb, struct text *out) {
    if (group.has_more) {
        text_add(out, "%s and others %s", group.first, verb);
    } else {
        text_add(out, "%s %ss", group.first, verb);
    }
}

void ranking_rules_add_release(const struct ranking_rules *rules, struct text *out) {
    /* With one name on both sides, an option such as binary_log differs, and the legend shows it. */
    if (rules->early.first != NULL && rules->late.first != NULL && strcmp(rules->early.first, rules->late.first) != 0) {
        add_subject(rules->early, "release", out);
        text_add(out, " rows before the log flush, and %s after it", rules->late.first);
    }
}

void ranking_rules_add_costs(const struct ranking_rules *rules, struct text *out) {
    for (size_t i = 0; i < RANKING_COSTS; i++) {
        if (rules->exempt[i].first != NULL && rules->paying[i].first != NULL) {
            text_add(out, "%s", out->length > 0 ? "; " : "");
            add_subject(rules->exempt[i], "pay", out);
            text_add(out, " no CPU time for %s", costs[i].work);
        }
    }
}
