/* sweep_demand.c - fits [clients] and [rates] to the other settings, before these become axes.
 *
 * If every type of the SQL has its own load, the load of [system] is not needed. An axis of it, such as the default one,
 * would only repeat each point, so it is dropped. */
#include <string.h>

#include "sim/experiments/sweep/sweep.h"
#include "sim/experiments/sweep/sweep_sql.h"
#include "sim/sql/data/sql_syntax.h"

/* Returns NAME if the setting gives or sweeps SECTION.NAME, or else NULL. */
static char *name_in(const struct setting *setting, const char *section) {
    size_t length = strlen(section);
    if (setting->area == AREA_SWEEP && strncmp(setting->key, section, length) == 0 && setting->key[length] == '.') {
        return setting->key + length + 1;
    }
    return strcmp(setting->section, section) == 0 ? setting->key : NULL;
}

static const char *loaded_type(const struct setting *setting) {
    return name_in(setting, "clients") != NULL ? name_in(setting, "clients") : name_in(setting, "rates");
}

static struct setting *find(const struct experiment *experiment, const char *section, const char *type) {
    for (size_t i = experiment->settings.count; i-- > 0;) {
        const char *name = name_in(&experiment->settings.items[i], section);
        if (name != NULL && sql_same_name(name, type)) {
            return &experiment->settings.items[i];
        }
    }
    return NULL;
}

/* Returns NULL if no type has its own load, or if the SQL has a mistake. The points report that mistake. */
static const struct source_types *types_of(const struct experiment *experiment) {
    VECTOR(char *) variables = {0};
    bool has_own = false;
    for (size_t i = 0; i < experiment->settings.count; i++) {
        char *name = name_in(&experiment->settings.items[i], "variables");
        has_own |= loaded_type(&experiment->settings.items[i]) != NULL;
        if (name != NULL) {
            vector_push(&variables, name);
        }
    }
    const struct source_types *types =
        has_own ? experiment->workload->files.types(experiment->sql, variables.items, variables.count) : NULL;
    vector_free(&variables);
    return types;
}

static void check_name(struct experiment *experiment, const struct source_types *types, const struct setting *setting) {
    const char *name = loaded_type(setting);
    SCOPED_TEXT(names);
    for (size_t i = 0; name != NULL && i < types->count; i++) {
        text_add(&names, "%s%s", i > 0 ? ", " : "", types->items[i].name);
        name = sql_same_name(types->items[i].name, name) ? NULL : name;
    }
    if (name != NULL) {
        mistakes_add(&experiment->mistakes, setting->place, "the SQL has no type `%s`. Its types are %s", name,
                     text_string(&names));
    }
}

static bool is_in_file(const struct experiment *experiment, const struct setting *setting) {
    return setting->place.source < experiment->file_count;
}

/* A type's clients and rate exclude each other, so a --set of one removes the other. Returns whether it has one. */
static bool choose_own_load(struct experiment *experiment, const char *type) {
    struct setting *clients = find(experiment, "clients", type), *rate = find(experiment, "rates", type);
    if (clients == NULL || rate == NULL) {
        return clients != rate;
    }
    if (is_in_file(experiment, clients) != is_in_file(experiment, rate)) {
        sweep_drop(experiment, is_in_file(experiment, clients) ? clients : rate);
    } else {
        mistakes_add(&experiment->mistakes, rate->place, "`%s` has both clients and a rate; remove one of them", type);
    }
    return true;
}

static void drop_shared_load(struct experiment *experiment, const char *key) {
    for (struct setting *setting; (setting = find(experiment, "system", strchr(key, '.') + 1)) != NULL;) {
        if (!is_in_file(experiment, setting)) {
            mistakes_add(&experiment->mistakes, setting->place,
                         "every type has its own load, so %s has no effect. Use clients.TYPE or rates.TYPE", key);
        }
        experiment->alternative = setting->area == AREA_SWEEP ? key : experiment->alternative;
        sweep_drop(experiment, setting);
    }
}

void sweep_divide_load(struct experiment *experiment) {
    const struct source_types *types =
        sweep_sql_is_used(experiment) && experiment->mistakes.count == 0 ? types_of(experiment) : NULL;
    if (types == NULL) {
        return;
    }
    for (size_t i = 0; i < experiment->settings.count; i++) {
        check_name(experiment, types, &experiment->settings.items[i]);
    }
    experiment->has_only_own_load = true;
    for (size_t i = 0; i < types->count; i++) {
        const struct source_type *type = &types->items[i];
        const struct setting *weight = find(experiment, "weights", type->name);
        bool is_off = weight != NULL ? strcmp(weight->value, "0") == 0 : type->weight == 0;
        experiment->has_only_own_load &= choose_own_load(experiment, type->name) || is_off;
    }
    if (experiment->has_only_own_load) {
        drop_shared_load(experiment, "system.terminals");
        drop_shared_load(experiment, "system.arrival_rate");
    }
}
