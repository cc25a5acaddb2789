/* sweep_target.c - resolves a full key such as `system.cpus` to its target: the option, and the section that sets it. */
#include <stdio.h>
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/experiments/config/short_key.h"
#include "sim/experiments/sweep/sweep.h"

enum { SUGGESTION_BYTES = 160 };

const char *target_section(const struct target *target) {
    if (target->scope != NULL) {
        return target->scope;
    }
    if (target->section != NULL) {
        return target->section;
    }
    return catalog_section_of(target->area)->name;
}

bool target_may_differ(const struct target *target) {
    switch (target->area) {
    case AREA_SYSTEM:
    case AREA_COST:
    case AREA_RESTART:
    case AREA_SITES:
    case AREA_ALGORITHM: return true;
    case AREA_PROGRAM: return target->option == NULL || strcmp(target->option->name, "steps") != 0;
    case AREA_WORKLOAD:
        return target->option == NULL || option_find(&workload_head_options, target->option->name) == NULL;
    default: return false;
    }
}

/* Adds all valid full keys as candidates for "did you mean". */
static void add_all_keys(const struct experiment *experiment, struct catalog_names *names) {
    vector_push(names, "algorithm");
    for (size_t i = 0; i < catalog_section_count; i++) {
        catalog_add_keys(names, catalog_sections[i].name, catalog_sections[i].options);
    }
    if (experiment->workload != NULL) {
        catalog_add_keys(names, "workload", experiment->workload->options);
    }

    for (size_t i = 0; i < experiment->sections.count; i++) {
        const struct workload_section *kind;
        const char *header = experiment->sections.items[i].header;
        bool is_section_of_workload = catalog_program(header, &kind) == experiment->workload && kind != NULL;
        if (is_section_of_workload) {
            SCOPED_TEXT(name);
            sweep_add_dotted(header, &name);
            catalog_add_keys(names, text_string(&name), kind->options);
        }
    }

    for (size_t i = 0; i < cc_registry_count; i++) {
        catalog_add_keys(names, cc_registry[i]->name, cc_registry[i]->options);
    }
}

/* Returns true if the key has no section or a known one. The message can then name the section to which the key
 * belongs. */
static bool names_section(const struct experiment *experiment, const char *key) {
    const char *dot = strchr(key, '.');
    if (dot == NULL) {
        return true;
    }
    if (dot - key > SWEEP_KEY_BYTES) {
        return false;
    }

    const char *ignored;
    char section[SWEEP_KEY_BYTES + 1];
    snprintf(section, sizeof section, "%.*s", (int)(dot - key), key);
    return catalog_area(section, &ignored) != AREA_UNKNOWN || sweep_variant(experiment, section) != NULL;
}

/* Adds the message, with the key's true section or a similar key as a hint. Always returns false. */
static bool refuse_unknown_key(const struct experiment *experiment, const char *key, struct text *error) {
    if (error == NULL) {
        return false; /* the search for a similar key is slow */
    }

    SCOPED_TEXT(hint);
    const char *dot = strrchr(key, '.');
    if (names_section(experiment, key)) {
        catalog_owner(dot != NULL ? dot + 1 : key, &hint);
    }

    const char *synonym = dot != NULL ? short_key_synonym(dot + 1) : NULL;
    SCOPED_TEXT(meant);
    if (hint.length == 0 && synonym != NULL && short_key_fixed(synonym, &meant)) {
        text_add(&hint, "; did you mean %s?", meant.bytes);
    }

    if (hint.length == 0) {
        struct catalog_names names = {0};
        char suggestion[SUGGESTION_BYTES];
        add_all_keys(experiment, &names);
        text_add(&hint, "%s", text_suggestion(suggestion, sizeof suggestion, key, names.items, names.count));
        catalog_names_free(&names);
    }

    text_add(error, "unknown key `%s`%s", key, text_string(&hint));
    if (dot == NULL) {
        text_add(error, " (a key is written section.key)");
    }
    return false;
}

/* Resolves a key of [workload]. If the workload is unknown, every key is accepted. */
static bool workload_key(const struct experiment *experiment, const char *key, struct target *target) {
    const struct option_table *options = catalog_options(AREA_WORKLOAD, NULL, experiment->workload);
    target->option = option_find(&workload_head_options, key);
    if (target->option == NULL && options != NULL) {
        target->option = option_find(options, key);
    }
    return target->option != NULL || experiment->workload == NULL;
}

/* Resolves one of the algorithm's own options. If the algorithm is unknown, every key is accepted. */
static bool own_option_key(const struct experiment *experiment, const struct cc_ops *ops, const char *key,
                           struct target *target, struct text *error) {
    if (ops == NULL) {
        return true;
    }
    if (ops->options != NULL) {
        target->option = option_find(ops->options, key);
    }
    if (target->option != NULL) {
        return true;
    }

    SCOPED_TEXT(full);
    text_add(&full, "%s.%s", ops->name, key);
    return refuse_unknown_key(experiment, text_string(&full), error);
}

bool sweep_algorithm_key(const struct experiment *experiment, const char *scope, const struct cc_ops *ops,
                         const char *key, struct target *target, struct text *error) {
    *target = (struct target){.area = AREA_ALGORITHM, .scope = scope};
    if (strchr(key, '.') == NULL) {
        return own_option_key(experiment, ops, key, target, error);
    }

    if (!sweep_key(experiment, key, target, error)) {
        return false;
    }
    if (target->scope != NULL || !target_may_differ(target)) {
        if (error != NULL) {
            text_add(error, "`%s` cannot differ between algorithms", key);
        }
        return false;
    }
    target->scope = scope;
    return true;
}

/* Resolves a key of a section with a fixed name. Returns false if there is no such key. */
static bool resolve_fixed_key(const struct experiment *experiment, enum area area, const char *rest,
                              struct target *target) {
    *target = (struct target){.area = area};
    if (area == AREA_WORKLOAD) {
        return workload_key(experiment, rest, target);
    }

    const struct catalog_section *section = catalog_section_of(area);
    if (section == NULL || section->options == NULL) {
        return false;
    }
    target->option = option_find(section->options, rest);
    return target->option != NULL;
}

/* Resolves a key in one of the workload's own sections, such as `transaction.transfer.weight`. Returns false if
 * there is no such key. */
static bool resolve_program_key(const struct experiment *experiment, const char *key, struct target *target) {
    const char *dot = strrchr(key, '.');
    if (!sweep_has_program(experiment) || dot == NULL || dot - key > SWEEP_KEY_BYTES) {
        return false;
    }

    char section[SWEEP_KEY_BYTES + 1]; /* `transaction.transfer` */
    snprintf(section, sizeof section, "%.*s", (int)(dot - key), key);
    const char *header = sweep_program_section(experiment, section);
    if (header == NULL) {
        return false;
    }

    char kind[SWEEP_KEY_BYTES + 1]; /* `transaction` */
    snprintf(kind, sizeof kind, "%.*s", (int)strcspn(section, "."), section);
    const struct option *option = experiment->workload->config.section_option(kind, dot + 1);
    *target = (struct target){.area = AREA_PROGRAM, .option = option, .section = header};
    return option != NULL;
}

/* Finds the option that a full key such as `system.cpus` names. Returns false with a message if there is none. */
bool sweep_key(const struct experiment *experiment, const char *key, struct target *target, struct text *error) {
    if (resolve_program_key(experiment, key, target)) {
        return true;
    }

    *target = (struct target){.area = AREA_UNKNOWN};
    if (strcmp(key, "algorithm") == 0) {
        key = "experiment.algorithm";
    }
    const char *dot = strchr(key, '.');
    if (dot == NULL || dot - key > SWEEP_KEY_BYTES) {
        return refuse_unknown_key(experiment, key, error);
    }
    char section[SWEEP_KEY_BYTES + 1];
    snprintf(section, sizeof section, "%.*s", (int)(dot - key), key);
    const char *rest = dot + 1;

    /* Try the fixed sections first. They take precedence over a variant of the same name, such as `restart`. */
    const char *unused;
    if (resolve_fixed_key(experiment, catalog_area(section, &unused), rest, target)) {
        return true;
    }
    const struct variant *variant = sweep_variant(experiment, section);
    if (variant != NULL) {
        return sweep_algorithm_key(experiment, variant->section, variant->ops, rest, target, error);
    }
    const struct cc_ops *ops = cc_find(section);
    if (ops != NULL) {
        return sweep_algorithm_key(experiment, ops->name, ops, rest, target, error);
    }
    return refuse_unknown_key(experiment, key, error);
}
