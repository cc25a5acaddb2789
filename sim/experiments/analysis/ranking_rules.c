#include "sim/experiments/analysis/ranking_rules.h"

#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/core/exec/spec/spec.h"
#include "sim/experiments/sweep/sweep.h"

#define FLUSHES_MIN 0.1 /* flushes that fill less of the time hardly limit a hot row */
#define ABORTS_MIN  0.1 /* fewer retries hardly change a ranking */
#define COST_MIN    0.1 /* of a row's CPU time. A smaller cost hardly changes a ranking */

static const struct {
    const char *key, *work;
} costs[RANKING_COSTS] = {{"cpu_lock", "locks"}, {"cpu_validate", "validation"}};

static const struct {
    int choice;
    const char *words;
} delays[RANKING_DELAYS] = {
    {RESTART_ADAPTIVE, "with backoff"}, {RESTART_BRIEF, "after a brief pause"}, {RESTART_DISTRIBUTION, "at once"}};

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

/* Whether an axis or a variant sets the option. The algorithm's name then does not tell its value. */
static bool is_varied(const struct experiment *experiment, const struct point *point, enum area area,
                      const struct option *option) {
    const struct variant *variant = sweep_variant(experiment, point->algorithm);
    struct candidate candidate = {.ops = point->spec.algorithm,
                                  .own_section = point->spec.algorithm->name,
                                  .variant_section = variant != NULL ? variant->section : NULL};
    const struct setting *setting = sweep_setting(experiment, &candidate, area, option);
    bool is_of_variant = variant != NULL && setting != NULL && strcmp(setting->section, variant->section) == 0;
    return is_of_variant || sweep_varies(experiment, &candidate, option);
}

static void see_release(struct ranking_rules *rules, const struct experiment *experiment, const struct point *point,
                        metric_reader *read, const void *means) {
    const struct run_spec *spec = &point->spec;
    if (spec->system.lock_release != LOCK_RELEASE_AUTO &&
        is_varied(experiment, point, AREA_SYSTEM, option_find(&system_options, "lock_release"))) {
        return;
    }
    if (spec_publishes_early(spec) || spec_releases_before_flush(spec)) {
        join(&rules->early, spec->algorithm->name);
    } else if (conflicts_wait_for_flush(read, means)) {
        join(&rules->late, spec->algorithm->name);
    }
}

/* A stored config spells out the defaults, so the value decides, and not where it came from. */
static void see_delay(struct ranking_rules *rules, const struct experiment *experiment, const struct point *point) {
    const struct run_spec *spec = &point->spec;
    const struct option_call *delay = spec_restart_delay(spec);
    const struct option_call *usual =
        spec_default_delay(spec->algorithm, !distribution_is_zero(&spec->cost.round_trip));
    if (!distribution_is_zero(&delay->distribution)) {
        return;
    }
    if (delay->choice != usual->choice &&
        is_varied(experiment, point, AREA_RESTART, option_find(&restart_options, "delay"))) {
        return;
    }

    for (size_t i = 0; i < RANKING_DELAYS; i++) {
        if (delays[i].choice == delay->choice) {
            join(&rules->delayed[i], spec->algorithm->name);
        }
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
    see_release(rules, experiment, &point, read, means);
    see_delay(rules, experiment, &point);
    see_costs(rules, experiment, &point.spec);
    bool has_many_retries = read(means, "abort_rate") >= ABORTS_MIN && point.spec.restart.max_attempts != 1;
    point_free(&point);

    rules->has_many_retries |= has_many_retries;
    bool retries_pause = has_many_retries && read(means, "time_restart_ms") > 0;
    rules->retries_fill_pool |= retries_pause && read(means, "time_admission_ms") > 0;
}

/* Adds "calvin releases", or "calvin and others release". */
static void add_subject(struct ranking_group group, const char *singular, const char *plural, struct text *out) {
    if (group.has_more) {
        text_add(out, "%s and others %s", group.first, plural);
    } else {
        text_add(out, "%s %s", group.first, singular);
    }
}

/* With one name on both sides, a setting such as binary_log differs, and the legend shows it. */
static bool are_rivals(struct ranking_group one, struct ranking_group other) {
    return one.first != NULL && other.first != NULL && strcmp(one.first, other.first) != 0;
}

void ranking_rules_add_release(const struct ranking_rules *rules, struct text *out) {
    if (are_rivals(rules->early, rules->late)) {
        add_subject(rules->early, "releases", "release", out);
        text_add(out, " rows before the log flush, and %s after it", rules->late.first);
    }
}

void ranking_rules_add_delays(const struct ranking_rules *rules, struct text *out) {
    if (!rules->has_many_retries) {
        return;
    }
    for (size_t longer = 0; longer < RANKING_DELAYS; longer++) {
        for (size_t shorter = longer + 1; shorter < RANKING_DELAYS; shorter++) {
            if (are_rivals(rules->delayed[longer], rules->delayed[shorter])) {
                add_subject(rules->delayed[longer], "retries", "retry", out);
                text_add(out, " %s, and %s %s", delays[longer].words, rules->delayed[shorter].first,
                         delays[shorter].words);
                return;
            }
        }
    }
}

void ranking_rules_add_costs(const struct ranking_rules *rules, struct text *out) {
    for (size_t i = 0; i < RANKING_COSTS; i++) {
        if (rules->exempt[i].first != NULL && rules->paying[i].first != NULL) {
            text_add(out, "%s", out->length > 0 ? "; " : "");
            add_subject(rules->exempt[i], "pays", "pay", out);
            text_add(out, " no CPU time for %s", costs[i].work);
        }
    }
}
