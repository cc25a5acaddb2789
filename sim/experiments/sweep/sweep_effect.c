/* sweep_effect.c - notes the options that a config sets although they have no effect in it.
 *
 * An option declares such conditions at the end of its help, so the manual and the notes always agree:
 *
 *     "... No effect with versions = undo. No effect with one site and cost.io_access = 0"
 *
 * Each sentence is one condition. Its terms are joined by `and`. A term is a phrase of `phrases`, or `KEY = VALUE`, or
 * `KEY = VALUE, VALUE or VALUE`. KEY is a full key, an option of the same section, or `algorithm`. Any other term is false.
 *
 * A setting gets a note if a condition holds at each point of the whole grid where the setting changes the default. */
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/core/cc/product.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/core/exec/spec/geography.h"
#include "sim/experiments/sweep/sweep.h"

#define CONDITION_START "No effect with "
enum { COMBINATIONS_MAX = 10000 }; /* a setting that needs more checks gets no note */

/* The point at which a condition is tested. */
struct scene {
    const struct experiment *experiment;
    const struct run_spec *spec;
    const char *varied; /* as in experiment_request */
};

/* Whether a transaction of a mix has this key, which overrides an option of another section. */
static bool program_sets(const struct experiment *experiment, const char *name) {
    for (size_t i = 0; i < experiment->settings.count; i++) {
        const struct setting *setting = &experiment->settings.items[i];
        const char *dot = strrchr(setting->key, '.');
        if ((setting->area == AREA_PROGRAM || strstr(setting->key, "transaction.") != NULL) &&
            strcmp(dot != NULL ? dot + 1 : setting->key, name) == 0) {
            return true;
        }
    }
    return false;
}

/* --- phrases --- */

static bool is_closed(const struct scene *scene) { return !demand_of(scene->spec).is_open; }
static bool is_open(const struct scene *scene) { return !is_closed(scene) && !demand_of(scene->spec).has_own; }
static bool has_one_site(const struct scene *scene) { return geography_count(scene->spec) == 1; }

static bool has_own_pool(const struct type_rules *rules) { return rules->mpl > 0 && rules->mpl != OPTION_UNLIMITED; }

static bool adds_connections(const struct type_rules *rules) { return rules->connections > 1 || rules->has_start; }

static bool has_ample_pool(const struct scene *scene) {
    const struct run_spec *spec = scene->spec;
    const struct system_settings *system = &spec->system;
    bool has_enough = is_closed(scene) && !demand_of(spec).has_own &&
                      system->mpl >= system->terminals * system->connections &&
                      !workload_has_rule(spec->workload, spec->workload_options, adds_connections);
    return (system->mpl == OPTION_UNLIMITED || has_enough) &&
           !workload_has_rule(spec->workload, spec->workload_options, has_own_pool);
}

static bool restarts_at_once(const struct scene *scene) {
    const struct run_spec *spec = scene->spec;
    bool sends_rollback = spec->cost.begin_trip || program_sets(scene->experiment, "begin");
    return option_is(&restart_options, &spec->restart, "delay", "0") && !program_sets(scene->experiment, "delay") &&
           (!sends_rollback || distribution_is_zero(&spec->cost.round_trip));
}

static bool locks_in_place(const struct scene *scene) {
    const struct cc_ops *ops = scene->spec->algorithm;
    return !ops->draft && strcmp(cc_family(ops), CC_FAMILY_LOCKING) == 0 && (ops->flags & CC_PRIVATE_WRITES) == 0;
}

static bool is_local(const struct scene *scene) { return scene->spec->algorithm->distributed == NULL; }

/* A product may keep versions for a level that only some transactions ask for. */
static bool keeps_no_versions(const struct scene *scene) {
    const struct cc_ops *ops = cc_variant(scene->spec->algorithm, scene->spec->algorithm_options);
    bool may_keep = ops->product != NULL && ops->product->keeps_versions != NULL;
    return !ops->draft && !may_keep && (ops->flags & CC_KEEPS_VERSIONS) == 0;
}

static bool knows_no_pages(const struct scene *scene) {
    const struct cc_ops *ops = scene->spec->algorithm;
    return !ops->draft && ops->granule == NULL && ops->engine == NULL;
}

static bool has_no_replica(const struct scene *scene) {
    const struct engine *engine = scene->spec->algorithm->engine;
    return engine == NULL || !engine->has_replica;
}

static const struct phrase {
    const char *words;
    bool (*holds)(const struct scene *scene);
    const char *keys; /* the keys that `holds` reads */
} phrases[] = {
    {"a closed system", is_closed, "system.terminals system.arrival_rate"},
    {"an open system", is_open, "system.terminals system.arrival_rate"},
    {"one site", has_one_site, "sites.names sites.count"},
    {"a pool (system.mpl) that never runs out", has_ample_pool,
     "system.mpl system.terminals system.arrival_rate system.connections transaction.connections transaction.mpl"},
    {"immediate restarts", restarts_at_once, "restart.delay cost.begin_trip cost.round_trip transaction.delay"},
    {"locking algorithms that write in place", locks_in_place, ""},
    {"algorithms that do not model a distributed database", is_local, ""},
    {"algorithms that keep no old versions", keeps_no_versions, ""},
    {"algorithms that ignore pages", knows_no_pages, ""},
    {"algorithms that have no synchronous replica", has_no_replica, ""},
};
enum { PHRASE_COUNT = sizeof phrases / sizeof phrases[0] };

/* --- conditions --- */

static const char *last_component(const char *key) { return strrchr(key, '.') != NULL ? strrchr(key, '.') + 1 : key; }

/* Whether the conditions in `text` may depend on the option with this name. */
static bool mentions(const char *text, const char *name) {
    bool found = strstr(text, name) != NULL;
    for (size_t i = 0; i < PHRASE_COUNT && !found; i++) {
        found = strstr(text, phrases[i].words) != NULL && strstr(phrases[i].keys, name) != NULL;
    }
    return found;
}

/* Returns *rest up to the separator, and advances *rest past it. After the last piece, *rest is NULL. */
static char *take_piece(char **rest, const char *separator) {
    char *piece = *rest, *end = strstr(piece, separator);
    *rest = end != NULL ? end + strlen(separator) : NULL;
    if (end != NULL) {
        *end = '\0';
    }
    return piece;
}

static const void *values_in(const struct scene *scene, enum area area) {
    switch (area) {
    case AREA_SYSTEM: return &scene->spec->system;
    case AREA_COST: return &scene->spec->cost;
    case AREA_RESTART: return &scene->spec->restart;
    case AREA_SITES: return &scene->spec->sites;
    case AREA_WORKLOAD: return scene->spec->workload_options;
    case AREA_ALGORITHM: return scene->spec->algorithm_options;
    default: return &scene->experiment->own;
    }
}

static const struct option_table *table_in(const struct scene *scene, enum area area) {
    return catalog_options(area, scene->spec->algorithm, scene->experiment->workload);
}

static bool key_is(const struct scene *scene, enum area area, const char *key, const char *value) {
    if (strcmp(key, "algorithm") == 0) {
        return strcmp(scene->spec->algorithm->name, value) == 0;
    }
    struct target target = {.area = area, .option = option_find(table_in(scene, area), key)};
    SCOPED_TEXT(ignored);
    bool is_known =
        target.option != NULL || (sweep_key(scene->experiment, key, &target, &ignored) && target.option != NULL);
    bool is_equal = is_known && sweep_value_fits(target.option, value, &ignored) &&
                    option_is(table_in(scene, target.area), values_in(scene, target.area), target.option->name, value);
    return is_equal && !program_sets(scene->experiment, last_component(key));
}

/* Splits `term` in place. If it holds, adds it to `reason` with only the value that applies. */
static bool term_holds(const struct scene *scene, enum area area, char *term, struct text *reason) {
    if (scene->varied != NULL && mentions(term, last_component(scene->varied))) {
        return false;
    }
    for (size_t i = 0; i < PHRASE_COUNT; i++) {
        if (strcmp(term, phrases[i].words) == 0) {
            text_add(reason, "%s", term);
            return phrases[i].holds(scene);
        }
    }
    const char *key = take_piece(&term, " = ");
    while (term != NULL) {
        const char *value = take_piece(&term, strstr(term, ", ") != NULL ? ", " : " or ");
        if (key_is(scene, area, key, value)) {
            text_add(reason, "%s = %s", key, value);
            return true;
        }
    }
    return false;
}

/* Whether one of the option's conditions holds. `reason` then has that condition. */
static bool is_without_effect(const struct scene *scene, enum area area, const struct option *option,
                              struct text *reason) {
    char *copy = mem_string(option->help), *sentences = copy;
    bool holds = false;
    take_piece(&sentences, CONDITION_START);
    while (sentences != NULL && !holds) {
        char *terms = take_piece(&sentences, ". " CONDITION_START);
        text_clear(reason);
        for (holds = true; terms != NULL && holds;) {
            text_add(reason, "%s", reason->length > 0 ? " and " : "");
            holds = term_holds(scene, area, take_piece(&terms, " and "), reason);
        }
    }
    mem_free(copy);
    return holds;
}

/* --- one setting over the grid --- */

struct finding {
    struct place place;
    const char *varied;
    bool has_effect;
    struct text reasons; /* the conditions that held, each once */
};

static bool is_same_place(struct place a, struct place b) {
    return a.source == b.source && a.line == b.line && a.column == b.column;
}

/* Whether the candidate takes the option from the setting at `place`. */
static bool takes_from(const struct experiment *experiment, const struct candidate *candidate, enum area area,
                       const struct option *option, struct place place) {
    for (size_t i = 0; i < experiment->axes.count; i++) {
        const struct axis *axis = &experiment->axes.items[i];
        if (axis->target.option == option && sweep_axis_holds(experiment, axis, candidate)) {
            return is_same_place(axis->place, place);
        }
    }
    const struct setting *setting = sweep_setting(experiment, candidate, area, option);
    return setting != NULL && is_same_place(setting->place, place);
}

static void look_at_point(const struct experiment *experiment, const size_t *positions, enum area area,
                          const struct option *option, struct finding *finding) {
    const struct candidate *candidate = &experiment->candidates.items[positions[experiment->algorithm_axis]];
    if (!takes_from(experiment, candidate, area, option, finding->place)) {
        return;
    }
    struct point point;
    SCOPED_TEXT(reason);
    struct scene scene = {experiment, &point.spec, finding->varied};
    const char *own = sweep_own_default(experiment, candidate, option);
    if (!sweep_point(experiment, positions, &point, &reason) || !is_without_effect(&scene, area, option, &reason)) {
        finding->has_effect = true;
    } else if (((option->flags & OPTION_OPTIONAL) != 0 || !option_is(table_in(&scene, area), values_in(&scene, area),
                                                                     option->name, own ? own : option->fallback)) &&
               strstr(text_string(&finding->reasons), reason.bytes) == NULL) {
        text_add(&finding->reasons, "%s%s", finding->reasons.length > 0 ? ", or with " : "", reason.bytes);
    }
    point_free(&point);
}

/* The number of values of the dimension that must be tried. --only is ignored. */
static size_t values_to_try(const struct experiment *experiment, const struct dimension *dimension,
                            const struct option *option) {
    for (size_t k = 0; k < dimension->axes.count; k++) {
        const struct axis *axis = &experiment->axes.items[dimension->axes.items[k]];
        if (dimension->axes.items[k] == experiment->algorithm_axis || axis->target.option == option ||
            mentions(strstr(option->help, CONDITION_START), last_component(axis->key))) {
            return axis->values.count;
        }
    }
    return 1;
}

static void look_at_grid(const struct experiment *experiment, enum area area, const struct option *option,
                         struct finding *finding) {
    size_t *positions = mem_new(experiment->axes.count, sizeof *positions);
    for (size_t number = 0; !finding->has_effect; number++) {
        size_t rest = number;
        for (size_t i = 0; i < experiment->dimensions.count; i++) {
            const struct dimension *dimension = &experiment->dimensions.items[i];
            size_t count = values_to_try(experiment, dimension, option);
            for (size_t k = 0; k < dimension->axes.count; k++) {
                positions[dimension->axes.items[k]] = rest % count;
            }
            rest /= count;
        }
        if (rest > 0) {
            break;
        }
        finding->has_effect = number == COMBINATIONS_MAX;
        look_at_point(experiment, positions, area, option, finding);
    }
    mem_free(positions);
}

static enum area area_of(const struct experiment *experiment, const struct setting *setting) {
    struct target target = {.area = setting->area == AREA_VARIANT ? AREA_ALGORITHM : setting->area};
    SCOPED_TEXT(ignored);
    if (setting->area == AREA_SWEEP || strchr(setting->key, '.') != NULL) {
        sweep_key(experiment, setting->key, &target, &ignored);
    }
    return target.area;
}

/* Judges the setting at finding->place in the sweep of one workload. */
static void look_at_setting(const struct experiment *experiment, struct finding *finding) {
    for (size_t i = 0; i < experiment->settings.count; i++) {
        const struct setting *setting = &experiment->settings.items[i];
        const struct option *option =
            is_same_place(setting->place, finding->place) ? sweep_option_of(experiment, setting) : NULL;
        if (option == NULL) {
            continue;
        }
        enum area area = area_of(experiment, setting);
        if (area == AREA_PROGRAM || strstr(option->help, CONDITION_START) == NULL) {
            finding->has_effect = true;
        } else {
            look_at_grid(experiment, area, option, finding);
        }
    }
}

/* Whether the setting is in the section of an algorithm that does not run. A config may keep such sections if the
 * command line chooses the algorithms. */
static bool is_for_absent_algorithm(const struct experiment *experiment, const struct setting *setting) {
    bool is_absent = setting->area == AREA_ALGORITHM &&
                     setting->place.source >= experiment->axes.items[experiment->algorithm_axis].place.source;
    for (size_t i = 0; i < experiment->candidates.count && is_absent; i++) {
        is_absent = strcmp(experiment->candidates.items[i].own_section, setting->section) != 0;
    }
    for (size_t i = 0; i < experiment->variants.count && is_absent; i++) {
        is_absent = strcmp(experiment->variants.items[i].ops->name, setting->section) != 0;
    }
    return is_absent;
}

static const struct experiment *workload_component(const struct experiment *experiment, size_t number) {
    return number == 0 ? experiment : experiment->others.items[number - 1];
}

static void note_setting(struct experiment *experiment, const struct setting *setting, const char *varied) {
    if (experiment->is_preset && setting->place.source < experiment->file_count) {
        return; /* the user did not write this setting */
    }
    struct finding finding = {.place = setting->place, .varied = varied};
    if (is_for_absent_algorithm(experiment, setting)) {
        mistakes_add(&experiment->notes, setting->place, "note: %s has no effect, because %s does not run",
                     setting->key, setting->section);
        return;
    }
    for (size_t i = 0; i <= experiment->others.count; i++) {
        look_at_setting(workload_component(experiment, i), &finding);
    }
    if (!finding.has_effect && finding.reasons.length > 0) {
        mistakes_add(&experiment->notes, setting->place, "note: %s has no effect with %s", setting->key,
                     finding.reasons.bytes);
    }
    text_free(&finding.reasons);
}

static bool has_setting_at(const struct experiment *experiment, struct place place) {
    for (size_t i = 0; i < experiment->settings.count; i++) {
        if (is_same_place(experiment->settings.items[i].place, place)) {
            return true;
        }
    }
    return false;
}

void sweep_note_effects(struct experiment *experiment, const char *varied) {
    for (size_t number = 0; number <= experiment->others.count; number++) {
        const struct experiment *component = workload_component(experiment, number);
        for (size_t i = 0; i < component->settings.count; i++) {
            bool is_new = true;
            for (size_t earlier = 0; earlier < number && is_new; earlier++) {
                is_new = !has_setting_at(workload_component(experiment, earlier), component->settings.items[i].place);
            }
            if (is_new) {
                note_setting(experiment, &component->settings.items[i], varied);
            }
        }
    }
}
