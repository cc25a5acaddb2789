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
struct site {
    const struct experiment *plan;
    size_t *positions; /* has room for one more axis */
    const struct candidate *candidate;
};

static struct site site_of(const struct experiment *experiment, size_t number) {
    struct site site = {.plan = sweep_owner(experiment, &number)};
    site.positions = mem_new(site.plan->axes.count + 1, sizeof *site.positions);
    sweep_positions(site.plan, number, site.positions);
    site.candidate = &site.plan->candidates.items[site.positions[site.plan->algorithm_axis]];
    return site;
}

bool planner_is_type_key(const char *key) {
    return strncasecmp(key, "rates.", strlen("rates.")) == 0 || strncasecmp(key, "clients.", strlen("clients.")) == 0;
}

/* --- reading values --- */

static enum planner_unit unit_of(const struct option *option) {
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
static double read_site(const struct site *site, const struct axis *key, struct distribution *shape) {
    const struct option *option = key->target.option;
    const struct axis *swept = sweep_find_axis(site->plan, key->key);
    if (swept == NULL && key->target.area != AREA_PROGRAM) {
        return read_field(option, values_of(site->candidate, key->target.area) + option->offset, shape);
    }
    const struct setting *setting = swept == NULL ? sweep_find(site->plan, key->target.section, option->name) : NULL;
    const char *text = swept != NULL     ? swept->values.items[site->positions[swept - site->plan->axes.items]]
                       : setting != NULL ? setting->value
                                         : option->fallback;
    if (swept == NULL && setting == NULL && planner_is_type_key(key->key)) {
        return 0;
    }
    SCOPED_TEXT(ignored);
    double value = read_text(option, text, shape, &ignored);
    return value;
}

/* --- the range of the search --- */

static bool resolve(const struct site *site, struct axis *key, struct text *error) {
    if (!sweep_key(site->plan, key->key, &key->target, error)) {
        return false;
    }
    if (key->target.option == NULL || unit_of(key->target.option) == UNIT_NONE) {
        text_add(error, "%s is not a number. To compare its values, list them: --set '%s=A B'", key->key, key->key);
    } else if (!target_may_differ(&key->target)) {
        text_add(error, "%s does not describe the system. Vary a key of [system], [cost] or the workload", key->key);
    } else if (!sweep_axis_holds(site->plan, key, site->candidate)) {
        text_add(error, "%s does not apply to %s. Select algorithms with --only", key->key, site->candidate->name);
    } else if (sweep_override(site->plan, site->candidate, key->key) != NULL) {
        text_add(error, "%s has a value of its own at %s: it cannot be varied there", key->key, site->candidate->name);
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

static void set_range(struct planner *planner, const struct option *option, double around, struct text *error) {
    double least = around > 0 ? statistics_round(around / SPAN, 2) : .01, most = around > 0 ? around * SPAN : 100;
    double scale = planner->unit == UNIT_MS ? 1e3 : 1; /* the bounds of durations are in seconds */
    if (planner->unit == UNIT_WHOLE) {
        least = ceil(least);
        most = fmax(most, 64);
    }
    most = option->max > 0 ? fmin(most, option->max * scale) : option->type == OPTION_SHARE ? fmin(most, 1) : most;
    double from = bound_of(option, "--from", planner->request->from_text, error);
    double to = bound_of(option, "--to", planner->request->to_text, error);
    if (planner->unit == UNIT_RATE) {
        planner_set_rates(planner, around, from, to);
        return;
    }
    planner_set_range(planner, fmax(least, option->min * scale), most, from, to);
    planner->start = planner->least;
}

bool planner_open_key(struct planner *planner, const struct experiment *experiment, struct text *set) {
    struct axis key = {.key = planner->key};
    SCOPED_TEXT(error);
    struct distribution shape;
    double highest = 0;
    sweep_fold_key(experiment, "", planner->key, "1");
    for (size_t i = 0; i < experiment->facts.points && i <= PLANNER_POINTS_MAX && error.length == 0; i++) {
        struct site site = site_of(experiment, i);
        double value = resolve(&site, &key, &error) ? read_site(&site, &key, &shape) : 0;
        planner->current = i == 0 || value == planner->current ? value : 0;
        highest = fmax(highest, value);
        mem_free(site.positions);
    }
    if (error.length == 0 && key.target.option != NULL) {
        planner->unit = unit_of(key.target.option);
        set_range(planner, key.target.option, highest, &error);
    }
    const struct axis *swept = sweep_find_axis(experiment, planner->key);
    if (planner->varies_type) {
        text_add(set, "%s=", planner->key);
        planner_add_setting(planner, 0, planner->start, set);
    } else if (swept != NULL) {
        text_add(set, "%s=%s", planner->key, swept->values.items[swept->values.count - 1]);
    }
    bool good = error.length == 0;
    if (!good) {
        fprintf(stderr, "ccsim: --vary %s: %s\n", planner->key, error.bytes);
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

void planner_add_setting(const struct planner *planner, size_t point, double value, struct text *out) {
    char number[32];
    if (planner_is_whole(planner)) {
        text_add(out, "%.0f", value);
    } else if (planner->unit != UNIT_MS) {
        text_add(out, "%s%s", text_number(number, value), planner_is_rate(planner) ? "/s" : "");
    } else {
        struct site site = site_of(planner->experiment, point);
        struct axis key = {.key = planner->key};
        struct distribution shape = {0};
        if (sweep_key(site.plan, key.key, &key.target, out)) {
            read_site(&site, &key, &shape);
        }
        add_duration(&shape, value, out);
        mem_free(site.positions);
    }
}

/* Builds the point in a copy of the plan that has `key` as an axis with one value. */
static bool point_with(const struct site *site, const struct axis *key, struct point *point, struct text *error) {
    struct experiment plan = *site->plan;
    const struct axis *swept = sweep_find_axis(&plan, key->key);
    size_t at = swept != NULL ? (size_t)(swept - plan.axes.items) : plan.axes.count++;
    plan.axes.items = mem_new(plan.axes.count, sizeof *key);
    memcpy(plan.axes.items, site->plan->axes.items, site->plan->axes.count * sizeof *key);
    plan.axes.items[at] = *key;
    site->positions[at] = 0;
    bool sound = sweep_point(&plan, site->positions, point, error) &&
                 (plan.workload->check == NULL || plan.workload->check(point->workload_options, error));
    sound = sound && sweep_sites_fit(&plan, site->positions, point);
    mem_free(plan.axes.items);
    return sound;
}

bool planner_point(const struct planner *planner, size_t number, double value, struct point *point) {
    if (planner->request->vary != PLANNER_OTHER) {
        experiment_point(planner->experiment, number, point);
        planner_put(planner->request->vary, value, &point->spec);
        return true;
    }
    SCOPED_TEXT(text);
    SCOPED_TEXT(error);
    planner_add_setting(planner, number, value, &text);
    struct site site = site_of(planner->experiment, number);
    struct axis key = {.key = planner->key, .text = text.bytes, .values = {.items = &text.bytes, .count = 1}};
    *point = (struct point){0};
    bool sound = resolve(&site, &key, &error) && sweep_value_fits(key.target.option, text.bytes, &error) &&
                 point_with(&site, &key, point, &error);
    mem_free(site.positions);
    return sound;
}

bool planner_differ_in_choice(const struct planner *planner, size_t first, size_t second,
                              struct planner_choice *choice) {
    struct site a = site_of(planner->experiment, first), b = site_of(planner->experiment, second);
    size_t differences = 0;
    bool is_choice = false;
    for (size_t i = 0; a.plan == b.plan && i < a.plan->axes.count; i++) {
        const struct axis *axis = &a.plan->axes.items[i];
        if (a.positions[i] != b.positions[i]) {
            differences++;
            is_choice = i != a.plan->algorithm_axis && unit_of(axis->target.option) == UNIT_NONE;
            *choice = (struct planner_choice){axis->key, axis->values.items[a.positions[i]],
                                              axis->values.items[b.positions[i]]};
        }
    }
    mem_free(a.positions);
    mem_free(b.positions);
    return differences == 1 && is_choice;
}
