/* planner_key.c - the varied key: its unit, its default range, and a point with the key set to a value.
 *
 * The search sees every value as a positive number. A duration counts in ms. A distribution is varied by its mean and
 * keeps its shape. */
#include <math.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/core/base/memory.h"
#include "sim/experiments/stats/statistics.h"
#include "sim/experiments/sweep/sweep.h"

enum { SPAN = 16 }; /* the default range reaches from 1 / SPAN to SPAN times the config's value */

/* A point's position in the grid of its workload. Free `positions`. */
struct grid_position {
    const struct experiment *sweep;
    size_t *indexes; /* has room for one more axis */
    const struct candidate *candidate;
};

static struct grid_position position_of(const struct experiment *experiment, size_t number) {
    struct grid_position position = {.sweep = sweep_owner(experiment, &number)};
    position.indexes = mem_new(position.sweep->axes.count + 1, sizeof *position.indexes);
    sweep_positions(position.sweep, number, position.indexes);
    position.candidate = &position.sweep->candidates.items[position.indexes[position.sweep->algorithm_axis]];
    return position;
}

bool plan_is_type_key(const char *key) {
    return strncasecmp(key, "rates.", strlen("rates.")) == 0 || strncasecmp(key, "clients.", strlen("clients.")) == 0;
}

/* --- reading values --- */

static enum plan_unit unit_of(const struct option *option) {
    switch (option->type) {
    case OPTION_COUNT:
    case OPTION_SIZE: return UNIT_WHOLE;
    case OPTION_NUMBER:
    case OPTION_SHARE: return UNIT_NUMBER;
    case OPTION_PROFILE: return UNIT_RATE;
    case OPTION_DURATION:
    case OPTION_DISTRIBUTION: return UNIT_MS;
    case OPTION_CALL: return strcmp(option->choices[0], "distribution") == 0 ? UNIT_MS : UNIT_NONE;
    default: return UNIT_NONE;
    }
}

/* Returns the value in an option's field, or 0 if it is unlimited. Sets *shape if the value is a distribution. */
static double read_field(const struct option *option, const void *field, struct distribution *shape) {
    if (option->type == OPTION_DISTRIBUTION || option->type == OPTION_CALL) {
        *shape = option->type == OPTION_CALL ? ((const struct option_call *)field)->distribution
                                             : *(const struct distribution *)field;
        return (double)shape->mean_ns / 1e6;
    }
    if (unit_of(option) == UNIT_RATE) {
        return ((const struct option_profile *)field)->period[0].per_second;
    }
    if (unit_of(option) == UNIT_NUMBER) {
        return *(const double *)field;
    }
    int64_t value = *(const int64_t *)field;
    return value == OPTION_UNLIMITED || value < 0 ? 0 : (double)value / (unit_of(option) == UNIT_MS ? 1e6 : 1);
}

/* Like read_field for a typed value. Returns 0 with a message if it is invalid. */
static double read_text(const struct option *option, const char *text, struct distribution *shape, struct text *error) {
    struct option alone = *option;
    union option_any *any = mem_new(1, sizeof *any);
    alone.offset = 0;
    double value = option_parse(&alone, text, any, error) ? read_field(option, any, shape) : 0;
    mem_free(any);
    return value;
}

static const char *values_of(const struct candidate *candidate, enum area area) {
    switch (area) {
    case AREA_SYSTEM: return (const char *)&candidate->spec.system;
    case AREA_COST: return (const char *)&candidate->spec.cost;
    case AREA_RESTART: return (const char *)&candidate->spec.restart;
    case AREA_SITES: return (const char *)&candidate->spec.sites;
    case AREA_WORKLOAD: return candidate->workload_options;
    default: return candidate->algorithm_options;
    }
}

/* Reads the config's value of the key at a point to which the key applies. */
static double read_at(const struct grid_position *position, const struct axis *key, struct distribution *shape) {
    const struct option *option = key->target.option;
    const struct axis *swept = sweep_find_axis(position->sweep, key->key);
    if (swept == NULL && key->target.area != AREA_PROGRAM) {
        return read_field(option, values_of(position->candidate, key->target.area) + option->offset, shape);
    }
    const struct setting *setting =
        swept == NULL ? sweep_find(position->sweep, key->target.section, option->name) : NULL;
    const char *text = swept != NULL     ? swept->values.items[position->indexes[swept - position->sweep->axes.items]]
                       : setting != NULL ? setting->value
                                         : option->fallback;
    if (swept == NULL && setting == NULL && plan_is_type_key(key->key)) {
        return 0;
    }
    SCOPED_TEXT(ignored);
    double value = read_text(option, text, shape, &ignored);
    return value;
}

/* --- the range of the search --- */

static bool resolve(const struct grid_position *position, struct axis *key, struct text *error) {
    if (!sweep_key(position->sweep, key->key, &key->target, error)) {
        return false;
    }
    if (key->target.option == NULL || unit_of(key->target.option) == UNIT_NONE) {
        text_add(error, "%s is not a number. To compare its values, list them: --set '%s=A B'", key->key, key->key);
    } else if (!target_may_differ(&key->target)) {
        text_add(error, "%s does not describe the system. Vary a key of [system], [cost] or the workload", key->key);
    } else if (!sweep_axis_holds(position->sweep, key, position->candidate)) {
        text_add(error, "%s does not apply to %s. Select algorithms with --only", key->key, position->candidate->name);
    } else if (sweep_override(position->sweep, position->candidate, key->key) != NULL) {
        text_add(error, "%s has a value of its own at %s: it cannot be varied there", key->key,
                 position->candidate->name);
    }
    return error->length == 0;
}

/* Parses --from or --to. Returns 0 if the flag was not given. */
static double bound_of(const struct option *option, const char *flag, const char *text, struct text *error) {
    struct distribution shape;
    SCOPED_TEXT(reason);
    SCOPED_TEXT(typed);
    double number;
    const char *unit = unit_of(option) == UNIT_MS ? "s" : unit_of(option) == UNIT_RATE ? "/s" : "";
    bool is_bare = text != NULL && text_parse_number(text, &number);
    text_add(&typed, "%s%s", text != NULL ? text : "", is_bare ? unit : "");
    double value = text != NULL ? read_text(option, text_string(&typed), &shape, &reason) : 0;
    if (text != NULL && value <= 0 && error->length == 0) {
        text_add(error, "%s: %s", flag, reason.length > 0 ? reason.bytes : "the search needs a number above 0");
    }
    return value;
}

static void set_range(struct plan *plan, const struct option *option, double around, struct text *error) {
    double min = around > 0 ? statistics_round(around / SPAN, 2) : .01, max = around > 0 ? around * SPAN : 100;
    double scale = plan->unit == UNIT_MS ? 1e3 : 1; /* the bounds of durations are in seconds */
    if (plan->unit == UNIT_WHOLE) {
        min = ceil(min);
        max = fmax(max, 64);
    }
    max = option->max > 0 ? fmin(max, option->max * scale) : option->type == OPTION_SHARE ? fmin(max, 1) : max;
    double from = bound_of(option, "--from", plan->request->from_text, error);
    double to = bound_of(option, "--to", plan->request->to_text, error);
    if (plan->unit == UNIT_RATE) {
        plan_set_rates(plan, around, from, to);
        return;
    }
    plan_set_range(plan, fmax(min, option->min * scale), max, from, to);
    plan->start = plan->min;
}

bool plan_open_key(struct plan *plan, const struct experiment *experiment, struct text *set) {
    struct axis key = {.key = plan->key};
    SCOPED_TEXT(error);
    struct distribution shape;
    double highest = 0;
    sweep_fold_key(experiment, "", plan->key, "1");
    for (size_t i = 0; i < experiment->facts.points && i <= PLAN_POINTS_MAX && error.length == 0; i++) {
        struct grid_position position = position_of(experiment, i);
        double value = resolve(&position, &key, &error) ? read_at(&position, &key, &shape) : 0;
        plan->current = i == 0 || value == plan->current ? value : 0;
        highest = fmax(highest, value);
        mem_free(position.indexes);
    }
    if (error.length == 0 && key.target.option != NULL) {
        plan->unit = unit_of(key.target.option);
        set_range(plan, key.target.option, highest, &error);
    }
    const struct axis *swept = sweep_find_axis(experiment, plan->key);
    if (plan->varies_type) {
        text_add(set, "%s=", plan->key);
        plan_add_setting(plan, 0, plan->start, set);
    } else if (swept != NULL) {
        text_add(set, "%s=%s", plan->key, swept->values.items[swept->values.count - 1]);
    }
    bool good = error.length == 0;
    if (!good) {
        fprintf(stderr, "ccsim: --vary %s: %s\n", plan->key, error.bytes);
    }
    return good;
}

/* --- a point at a value --- */

static void add_duration(const struct distribution *shape, double ms, struct text *out) {
    double ns = round(ms * 1e6), factor = ns / fmax((double)shape->mean_ns, 1);
    switch (shape->mean_ns > 0 ? shape->kind : DISTRIBUTION_CONSTANT) {
    case DISTRIBUTION_EXPONENTIAL: text_add(out, "exp(%.0fns)", ns); break;
    case DISTRIBUTION_ERLANG: text_add(out, "erlang(%d, %.0fns)", shape->stages, ns); break;
    case DISTRIBUTION_LOGNORMAL: text_add(out, "lognormal(%.0fns, %.6f)", ns, sqrt(distribution_cv2(shape))); break;
    case DISTRIBUTION_UNIFORM:
        text_add(out, "uniform(%.0fns, %.0fns)", factor * (double)shape->low_ns, factor * (double)shape->high_ns);
        break;
    default: text_add(out, "%.0fns", ns); break;
    }
}

void plan_add_setting(const struct plan *plan, size_t point, double value, struct text *out) {
    char number[32];
    if (plan_is_whole(plan)) {
        text_add(out, "%.0f", value);
    } else if (plan->unit != UNIT_MS) {
        text_add(out, "%s%s", text_number(number, value), plan_is_rate(plan) ? "/s" : "");
    } else {
        struct grid_position position = position_of(plan->experiment, point);
        struct axis key = {.key = plan->key};
        struct distribution shape = {0};
        if (sweep_key(position.sweep, key.key, &key.target, out)) {
            read_at(&position, &key, &shape);
        }
        add_duration(&shape, value, out);
        mem_free(position.indexes);
    }
}

/* Builds the point in a copy of the plan that has `key` as an axis with one value. */
static bool point_with(const struct grid_position *position, const struct axis *key, struct point *point,
                       struct text *error) {
    struct experiment sweep = *position->sweep;
    const struct axis *swept = sweep_find_axis(&sweep, key->key);
    size_t at = swept != NULL ? (size_t)(swept - sweep.axes.items) : sweep.axes.count++;
    sweep.axes.items = mem_new(sweep.axes.count, sizeof *key);
    memcpy(sweep.axes.items, position->sweep->axes.items, position->sweep->axes.count * sizeof *key);
    sweep.axes.items[at] = *key;
    position->indexes[at] = 0;
    bool sound = sweep_point(&sweep, position->indexes, point, error) &&
                 (sweep.workload->check == NULL || sweep.workload->check(point->workload_options, error));
    sound = sound && sweep_sites_fit(&sweep, position->indexes, point);
    mem_free(sweep.axes.items);
    return sound;
}

bool plan_point(const struct plan *plan, size_t number, double value, struct point *point) {
    if (plan->request->vary != PLANNER_OTHER) {
        experiment_point(plan->experiment, number, point);
        plan_put(plan->request->vary, value, &point->spec);
        return true;
    }
    SCOPED_TEXT(text);
    SCOPED_TEXT(error);
    plan_add_setting(plan, number, value, &text);
    struct grid_position position = position_of(plan->experiment, number);
    struct axis key = {.key = plan->key, .text = text.bytes, .values = {.items = &text.bytes, .count = 1}};
    *point = (struct point){0};
    bool sound = resolve(&position, &key, &error) && sweep_value_fits(key.target.option, text.bytes, &error) &&
                 point_with(&position, &key, point, &error);
    mem_free(position.indexes);
    return sound;
}

bool plan_differ_in_choice(const struct plan *plan, size_t first, size_t second, struct plan_choice *choice) {
    struct grid_position a = position_of(plan->experiment, first), b = position_of(plan->experiment, second);
    size_t differences = 0;
    bool is_choice = false;
    for (size_t i = 0; a.sweep == b.sweep && i < a.sweep->axes.count; i++) {
        const struct axis *axis = &a.sweep->axes.items[i];
        if (a.indexes[i] != b.indexes[i]) {
            differences++;
            is_choice = i != a.sweep->algorithm_axis && unit_of(axis->target.option) == UNIT_NONE;
            *choice =
                (struct plan_choice){axis->key, axis->values.items[a.indexes[i]], axis->values.items[b.indexes[i]]};
        }
    }
    mem_free(a.indexes);
    mem_free(b.indexes);
    return differences == 1 && is_choice;
}
