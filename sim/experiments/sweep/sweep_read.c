/* sweep_read.c - reads the files into a sweep's settings, and resolves keys. A later file replaces what an earlier one set. */
#include <stdio.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/experiments/config/ini.h"
#include "sim/experiments/sweep/sweep.h"
#include "sim/experiments/sweep/sweep_cost.h"
#include "sim/experiments/sweep/sweep_sql.h"

enum { SUGGESTION_BYTES = 160, KEY_BYTES = 200 };

struct place sweep_default_place(void) {
    return (struct place){.source = 0, .line = 0};
}

struct setting *sweep_find(const struct experiment *experiment, const char *section, const char *key) {
    for (size_t i = 0; i < experiment->settings.count; i++) {
        struct setting *setting = &experiment->settings.items[i];
        if (strcmp(setting->key, key) == 0 && strcmp(setting->section, section) == 0) {
            return setting;
        }
    }
    return NULL;
}

static void replace(char **old, const char *text) {
    mem_free(*old);
    *old = mem_string(text);
}

struct setting *sweep_put(struct experiment *experiment, const char *section, const char *key, const char *value,
                          struct place place) {
    bool is_automatic_duration =
        strcmp(section, "experiment") == 0 && strcmp(key, "duration") == 0 && strcasecmp(value, "auto") == 0;
    if (is_automatic_duration) {
        key = "run_length"; /* the duration keeps its value, as the usual length */
    }

    struct setting *setting = sweep_find(experiment, section, key);
    if (setting != NULL) {
        replace(&setting->value, value);
        setting->place = place;
        setting->pieces.count = 0;
        setting->is_assumed = false;
        return setting;
    }

    const char *name;
    struct setting added = {.area = catalog_area(section, &name),
                            .section = mem_string(section),
                            .key = mem_string(key),
                            .value = mem_string(value),
                            .place = place};
    vector_push(&experiment->settings, added);
    return &experiment->settings.items[experiment->settings.count - 1];
}

void sweep_drop(struct experiment *experiment, struct setting *setting) {
    size_t index = (size_t)(setting - experiment->settings.items);
    mem_free(setting->section);
    mem_free(setting->key);
    mem_free(setting->value);
    vector_free(&setting->pieces);
    memmove(setting, setting + 1, (experiment->settings.count - index - 1) * sizeof *setting);
    experiment->settings.count--;
}

/* --- files --- */

static void add_section(struct experiment *experiment, const char *header, struct place place) {
    for (size_t i = 0; i < experiment->sections.count; i++) {
        if (strcmp(experiment->sections.items[i].header, header) == 0) {
            return;
        }
    }

    const char *name;
    struct sweep_section section = {.area = catalog_area(header, &name), .header = mem_string(header), .place = place};
    vector_push(&experiment->sections, section);
}

/* In [sweep], `experiment.algorithm` is an alias of `algorithm`. */
static const char *canonical_key(const char *section, const char *key) {
    bool is_long = strcmp(section, "sweep") == 0 && strcmp(key, "experiment.algorithm") == 0;
    return is_long ? "algorithm" : key;
}

static void take_entry(struct experiment *experiment, const struct ini *ini, const struct ini_entry *entry,
                       size_t source) {
    const char *section = ini->sections.items[entry->section].name;
    sweep_fold_key(experiment, section, entry->key, entry->value);
    const char *key = canonical_key(section, entry->key);
    struct place place = {.source = source, .line = entry->line};

    const struct setting *old = sweep_find(experiment, section, key);
    if (old != NULL && old->place.source == source) { /* two spellings of one key; ini.c reports exact duplicates */
        mistakes_add(&experiment->mistakes, place, "`%s` is %s already, since line %zu", entry->key,
                     old->area == AREA_SWEEP ? "an axis" : "set", old->place.line);
        return;
    }

    struct setting *setting = sweep_put(experiment, section, key, entry->value, place);
    /* The pieces say where the value is in its file, for messages. */
    for (size_t i = 0; i < entry->pieces.count; i++) {
        vector_push(&setting->pieces, entry->pieces.items[i]);
    }
    sweep_spell_names(experiment, setting);
}

/* Reads a file and adds its sections. */
static struct ini read_file(struct experiment *experiment, const struct experiment_request *request, size_t source) {
    struct ini ini = {0};
    size_t earlier_mistakes = experiment->mistakes.count;
    if (request->text != NULL) {
        ini_read_text(&ini, request->text, source, &experiment->mistakes);
    } else if (sweep_sql_is_file(request->files[source])) {
        SCOPED_TEXT(config);
        sweep_sql_config(request, source, &config);
        ini_read_text(&ini, text_string(&config), source, &experiment->mistakes);
        for (size_t i = 0; i < ini.entries.count; i++) {
            ini.entries.items[i].line = 0; /* the config is generated, so its lines are not in the file */
        }
    } else {
        ini_read(&ini, request->files[source], source, &experiment->mistakes);
    }
    if (experiment->mistakes.count > earlier_mistakes) {
        experiment->malformed = true;
    }

    for (size_t i = 0; i < ini.sections.count; i++) {
        const struct ini_section *section = &ini.sections.items[i];
        bool has_valid_header = section->name[0] != '\0';
        if (has_valid_header) {
            sweep_fold_header(section->name);
            add_section(experiment, section->name, (struct place){.source = source, .line = section->line});
        }
    }
    return ini;
}

/* Reads the sections of all files before any keys, because a key may name a variant that a later file defines. */
static void read_files(struct experiment *experiment, const struct experiment_request *request) {
    struct ini *files = mem_new(request->file_count, sizeof *files);
    for (size_t source = 0; source < request->file_count; source++) {
        files[source] = read_file(experiment, request, source);
    }

    experiment->description =
        mem_string(request->description != NULL ? request->description : text_string(&files[0].description));

    for (size_t source = 0; source < request->file_count; source++) {
        struct ini *ini = &files[source];
        for (size_t i = 0; i < ini->entries.count; i++) {
            const struct ini_entry *entry = &ini->entries.items[i];
            bool has_valid_header = ini->sections.items[entry->section].name[0] != '\0';
            if (has_valid_header) {
                take_entry(experiment, ini, entry, source);
            }
        }
        bool has_sql_section = ini->sql_line > 0;
        if (has_sql_section) {
            sweep_sql_embed(experiment, experiment->sources.items[source], ini);
        }
        ini_free(ini);
    }
    mem_free(files);
}

/* --- keys --- */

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
    if (dot - key > KEY_BYTES) {
        return false;
    }

    const char *ignored;
    char section[KEY_BYTES + 1];
    snprintf(section, sizeof section, "%.*s", (int)(dot - key), key);
    return catalog_area(section, &ignored) != AREA_UNKNOWN || sweep_variant(experiment, section) != NULL;
}

/* Adds the message, with the key's true section or a similar key as a hint. Always returns false. */
static bool refuse_unknown_key(const struct experiment *experiment, const char *key, struct text *error) {
    SCOPED_TEXT(hint);
    const char *dot = strrchr(key, '.');
    if (names_section(experiment, key)) {
        catalog_owner(dot != NULL ? dot + 1 : key, &hint);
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
        text_add(error, "`%s` cannot differ between algorithms", key);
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
    if (!sweep_has_program(experiment) || dot == NULL || dot - key > KEY_BYTES) {
        return false;
    }

    char section[KEY_BYTES + 1]; /* `transaction.transfer` */
    snprintf(section, sizeof section, "%.*s", (int)(dot - key), key);
    const char *header = sweep_program_section(experiment, section);
    if (header == NULL) {
        return false;
    }

    char kind[KEY_BYTES + 1]; /* `transaction` */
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
    if (dot == NULL || dot - key > KEY_BYTES) {
        return refuse_unknown_key(experiment, key, error);
    }
    char section[KEY_BYTES + 1];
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

/* --- reading a request --- */

static void add_source(struct experiment *experiment, const char *prefix, const char *name) {
    struct text source = {0};
    text_add(&source, "%s%s", prefix, name);
    vector_push(&experiment->sources, source.bytes);
}

static void add_argument(struct experiment *experiment, const struct experiment_request *request, const char *prefix,
                         const char *setting) {
    const struct experiment_flag *flag = experiment_flag_of(request, setting);
    if (flag != NULL) {
        add_source(experiment, "", flag->typed);
    } else {
        add_source(experiment, prefix, setting);
    }
}

static void name_sources(struct experiment *experiment, const struct experiment_request *request) {
    for (size_t i = 0; i < request->file_count; i++) {
        bool is_stdin = strcmp(request->files[i], "-") == 0;
        add_source(experiment, "", is_stdin ? "standard input" : request->files[i]);
    }
    experiment->file_count = request->file_count;

    for (size_t i = 0; i < request->set_count; i++) {
        add_argument(experiment, request, "--set ", request->sets[i]);
    }
    for (size_t i = 0; i < request->only_count; i++) {
        add_argument(experiment, request, "--only ", request->onlys[i]);
    }
    add_source(experiment, "--seed", "");
}

static void find_variants(struct experiment *experiment) {
    for (size_t i = 0; i < experiment->sections.count; i++) {
        const struct sweep_section *section = &experiment->sections.items[i];
        const char *name;
        if (catalog_area(section->header, &name) == AREA_VARIANT) {
            const struct setting *type = sweep_find(experiment, section->header, "type");
            struct variant variant = {.name = name, .section = section->header};
            if (type != NULL) {
                variant.ops = cc_find(type->value);
            }
            vector_push(&experiment->variants, variant);
        }
    }
}

/* Whether a full key of the section, such as `clients.transfer`, occurs in the request or in a config. */
static bool is_section_used(const struct experiment *experiment, const struct experiment_request *request,
                            const char *name) {
    char prefix[KEY_BYTES];
    snprintf(prefix, sizeof prefix, "%s.", name);
    if (request->varied != NULL && strcasestr(request->varied, prefix) != NULL) {
        return true;
    }

    for (size_t i = 0; i < request->set_count; i++) {
        const char *key_end = request->sets[i] + strcspn(request->sets[i], "=");
        const char *found = strcasestr(request->sets[i], prefix);
        if (found != NULL && found < key_end) {
            return true;
        }
    }

    for (size_t i = 0; i < experiment->settings.count; i++) {
        if (strstr(experiment->settings.items[i].key, prefix) != NULL) {
            return true;
        }
    }
    return false;
}

/* A section is part of the key of a run, so it is added only if one of its keys is set or swept. */
static void add_section_if_used(struct experiment *experiment, const struct experiment_request *request,
                                const char *name) {
    if (is_section_used(experiment, request, name) && sweep_variant(experiment, name) == NULL) {
        add_section(experiment, name, sweep_default_place());
    }
}

void sweep_read(struct experiment *experiment, const struct experiment_request *request, const char *workload) {
    CHECK(request->file_count > 0);
    experiment->explain_algorithm = request->explain_algorithm;
    experiment->is_preset = request->preset != NULL;
    name_sources(experiment, request);
    read_files(experiment, request);
    sweep_keep_old_calibration(experiment);
    find_variants(experiment);

    /* --set is applied in passes, because the workload, its SQL and the algorithms decide which other keys exist. */
    sweep_take_sets(experiment, request, PASS_WORKLOAD);
    sweep_choose_workload(experiment, workload);
    sweep_cost_assume(experiment, request);
    if (sweep_sql_is_used(experiment)) { /* a key of these sections can be set or swept without their header */
        add_section(experiment, "variables", sweep_default_place());
        add_section(experiment, "weights", sweep_default_place());
        add_section_if_used(experiment, request, "clients");
        add_section_if_used(experiment, request, "rates");
    }

    sweep_add_standard_figures(experiment); /* before the --set arguments that change them */
    sweep_take_sets(experiment, request, PASS_SQL_AND_ALGORITHMS);
    sweep_sql_read(experiment, request);
    sweep_take_sets(experiment, request, PASS_OTHERS);
    sweep_sql_read_variants(experiment, request);
    sweep_take_against(experiment, &request->against);
    sweep_sql_take_modes(experiment);
    sweep_take_sets(experiment, request, PASS_LEVEL); /* last: --level overrides the level of each algorithm */

    sweep_take_seed(experiment, request);
    sweep_spell_values(experiment);
    sweep_divide_load(experiment);

    for (size_t i = 0; i < request->flag_count; i++) {
        sweep_note_hidden_key(experiment, &request->flags[i]);
    }
}
