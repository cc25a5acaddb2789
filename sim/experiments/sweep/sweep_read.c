/* sweep_read.c - reads the files into a sweep's settings, and resolves keys. A later file replaces what an earlier one set. */
#include <stdio.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/experiments/config/ini.h"
#include "sim/experiments/sweep/sweep.h"
#include "sim/experiments/sweep/sweep_sql.h"

enum { SUGGESTION_BYTES = 160, KEY_BYTES = 200 };

struct place sweep_whole(void) {
    return (struct place){.source = 0, .line = 0};
}

struct setting *sweep_find(const struct experiment *sweep, const char *section, const char *key) {
    for (size_t i = 0; i < sweep->settings.count; i++) {
        struct setting *setting = &sweep->settings.items[i];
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

struct setting *sweep_put(struct experiment *sweep, const char *section, const char *key, const char *value,
                          struct place place) {
    struct setting *setting = sweep_find(sweep, section, key);
    if (setting != NULL) {
        replace(&setting->value, value);
        setting->place = place;
        setting->pieces.count = 0;
        return setting;
    }
    const char *name;
    struct setting added = {.area = catalog_area(section, &name),
                            .section = mem_string(section),
                            .key = mem_string(key),
                            .value = mem_string(value),
                            .place = place};
    vector_push(&sweep->settings, added);
    return &sweep->settings.items[sweep->settings.count - 1];
}

void sweep_drop(struct experiment *sweep, struct setting *setting) {
    size_t index = (size_t)(setting - sweep->settings.items);
    mem_free(setting->section);
    mem_free(setting->key);
    mem_free(setting->value);
    vector_free(&setting->pieces);
    memmove(setting, setting + 1, (sweep->settings.count - index - 1) * sizeof *setting);
    sweep->settings.count--;
}

/* --- files --- */

static void add_section(struct experiment *sweep, const char *header, struct place place) {
    for (size_t i = 0; i < sweep->sections.count; i++) {
        if (strcmp(sweep->sections.items[i].header, header) == 0) {
            return;
        }
    }
    const char *name;
    vector_push(
        &sweep->sections,
        ((struct sweep_section){.area = catalog_area(header, &name), .header = mem_string(header), .place = place}));
}

/* In [sweep], `experiment.algorithm` is an alias of `algorithm`. */
static const char *canonical_key(const char *section, const char *key) {
    bool is_long = strcmp(section, "sweep") == 0 && strcmp(key, "experiment.algorithm") == 0;
    return is_long ? "algorithm" : key;
}

static void take_entry(struct experiment *sweep, const struct ini *ini, const struct ini_entry *entry, size_t source) {
    const char *section = ini->sections.items[entry->section].name;
    sweep_fold_key(sweep, section, entry->key, entry->value);
    const char *key = canonical_key(section, entry->key);
    struct place place = {.source = source, .line = entry->line};
    const struct setting *old = sweep_find(sweep, section, key);
    if (old != NULL && old->place.source == source) { /* two spellings of one key; ini.c reports exact duplicates */
        mistakes_add(&sweep->mistakes, place, "`%s` is %s already, since line %zu", entry->key,
                     old->area == AREA_SWEEP ? "an axis" : "set", old->place.line);
        return;
    }
    struct setting *setting = sweep_put(sweep, section, key, entry->value, place);
    for (size_t i = 0; i < entry->pieces.count; i++) {
        vector_push(&setting->pieces, entry->pieces.items[i]);
    }
    sweep_spell_names(sweep, setting);
}

/* Reads a file and adds its sections. */
static struct ini read_file(struct experiment *sweep, const struct experiment_request *request, size_t source) {
    struct ini ini = {0};
    size_t before = sweep->mistakes.count;
    if (request->text == NULL && sweep_sql_is_file(request->files[source])) {
        SCOPED_TEXT(config);
        sweep_sql_config(request, source, &config);
        ini_read_text(&ini, text_string(&config), source, &sweep->mistakes);
        for (size_t i = 0; i < ini.entries.count; i++) {
            ini.entries.items[i].line = 0; /* these are no lines of the file */
        }
    } else if (request->text == NULL) {
        ini_read(&ini, request->files[source], source, &sweep->mistakes);
    } else {
        ini_read_text(&ini, request->text, source, &sweep->mistakes);
    }
    sweep->malformed = sweep->malformed || sweep->mistakes.count > before;
    for (size_t i = 0; i < ini.sections.count; i++) {
        const struct ini_section *section = &ini.sections.items[i];
        if (section->name[0] != '\0') {
            sweep_fold_header(section->name);
            add_section(sweep, section->name, (struct place){.source = source, .line = section->line});
        }
    }
    return ini;
}

/* Reads the sections of all files before any keys, because a key may name a variant that a later file defines. */
static void read_files(struct experiment *sweep, const struct experiment_request *request) {
    struct ini *files = mem_new(request->file_count, sizeof *files);
    for (size_t source = 0; source < request->file_count; source++) {
        files[source] = read_file(sweep, request, source);
    }
    sweep->description =
        mem_string(request->description != NULL ? request->description : text_string(&files[0].description));
    for (size_t source = 0; source < request->file_count; source++) {
        struct ini *ini = &files[source];
        for (size_t i = 0; i < ini->entries.count; i++) {
            if (ini->sections.items[ini->entries.items[i].section].name[0] != '\0') {
                take_entry(sweep, ini, &ini->entries.items[i], source);
            }
        }
        if (ini->sql_line > 0) {
            sweep_sql_embed(sweep, sweep->sources.items[source], ini);
        }
        ini_free(ini);
    }
    mem_free(files);
}

/* --- keys --- */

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
static void add_all_keys(const struct experiment *sweep, struct catalog_names *names) {
    vector_push(names, "algorithm");
    for (size_t i = 0; i < catalog_section_count; i++) {
        catalog_add_keys(names, catalog_sections[i].name, catalog_sections[i].options);
    }
    if (sweep->workload != NULL) {
        catalog_add_keys(names, "workload", sweep->workload->options);
    }
    for (size_t i = 0; i < sweep->sections.count; i++) {
        const struct workload_section *kind;
        const char *header = sweep->sections.items[i].header;
        if (catalog_program(header, &kind) == sweep->workload && kind != NULL) {
            SCOPED_TEXT(name);
            text_add(&name, "%s%s%s", kind->name, kind->named ? "." : "",
                     kind->named ? header + strlen(kind->name) + strspn(header + strlen(kind->name), " ") : "");
            catalog_add_keys(names, text_string(&name), kind->options);
        }
    }
    for (size_t i = 0; i < cc_registry_count; i++) {
        catalog_add_keys(names, cc_registry[i]->name, cc_registry[i]->options);
    }
}

/* Returns true if the key has no section or a known one. The message can then name the section to which the key
 * belongs. */
static bool names_section(const struct experiment *sweep, const char *key) {
    const char *ignored, *dot = strchr(key, '.');
    char section[KEY_BYTES + 1];
    if (dot == NULL || dot - key > KEY_BYTES) {
        return dot == NULL;
    }
    snprintf(section, sizeof section, "%.*s", (int)(dot - key), key);
    return catalog_area(section, &ignored) != AREA_UNKNOWN || sweep_variant(sweep, section) != NULL;
}

static bool unknown_key(const struct experiment *sweep, const char *key, struct text *error) {
    struct catalog_names names = {0};
    SCOPED_TEXT(owner);
    char suggestion[SUGGESTION_BYTES];
    const char *dot = strrchr(key, '.');
    if (names_section(sweep, key)) {
        catalog_owner(dot != NULL ? dot + 1 : key, &owner);
    }
    add_all_keys(sweep, &names);
    text_suggestion(suggestion, sizeof suggestion, key, names.items, names.count);
    text_add(error, "unknown key `%s`%s%s", key, owner.length > 0 ? text_string(&owner) : suggestion,
             dot == NULL ? " (a key is written section.key)" : "");
    catalog_names_free(&names);
    return false;
}

/* Resolves a key of [workload]. If the workload is unknown, every key is accepted. */
static bool workload_key(const struct experiment *sweep, const char *key, struct target *target) {
    const struct option_table *options = catalog_options(AREA_WORKLOAD, NULL, sweep->workload);
    target->option = option_find(&workload_head_options, key);
    if (target->option == NULL && options != NULL) {
        target->option = option_find(options, key);
    }
    return target->option != NULL || sweep->workload == NULL;
}

bool sweep_algorithm_key(const struct experiment *sweep, const char *scope, const struct cc_ops *ops, const char *key,
                         struct target *target, struct text *error) {
    *target = (struct target){.area = AREA_ALGORITHM, .scope = scope};
    if (strchr(key, '.') == NULL) {
        target->option = ops != NULL && ops->options != NULL ? option_find(ops->options, key) : NULL;
        if (target->option != NULL || ops == NULL) {
            return true;
        }
        SCOPED_TEXT(full);
        text_add(&full, "%s.%s", ops->name, key);
        unknown_key(sweep, text_string(&full), error);
        return false;
    }
    if (!sweep_key(sweep, key, target, error)) {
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
static bool fixed_key(const struct experiment *sweep, enum area area, const char *rest, struct target *target) {
    *target = (struct target){.area = area};
    if (area == AREA_WORKLOAD) {
        return workload_key(sweep, rest, target);
    }
    bool is_fixed = area == AREA_EXPERIMENT || area == AREA_SYSTEM || area == AREA_COST || area == AREA_RESTART ||
                    area == AREA_SITES;
    target->option = is_fixed ? option_find(catalog_options(area, NULL, NULL), rest) : NULL;
    return target->option != NULL;
}

/* Resolves a key in one of the workload's own sections, such as `transaction.transfer.weight`. Returns false if
 * there is no such key. */
static bool program_key(const struct experiment *sweep, const char *key, struct target *target) {
    const char *dot = strrchr(key, '.');
    char section[KEY_BYTES + 1], word[KEY_BYTES + 1];
    if (!sweep_has_program(sweep) || dot == NULL || dot - key > KEY_BYTES) {
        return false;
    }
    snprintf(section, sizeof section, "%.*s", (int)(dot - key), key);
    snprintf(word, sizeof word, "%.*s", (int)strcspn(section, "."), section);
    const char *header = sweep_program_section(sweep, section);
    const struct option *option = header != NULL ? sweep->workload->config.section_option(word, dot + 1) : NULL;
    *target = (struct target){.area = AREA_PROGRAM, .option = option, .section = header};
    return option != NULL;
}

/* A variant may have the name of a fixed section, such as `restart`. The section's keys then take precedence. */
bool sweep_key(const struct experiment *sweep, const char *key, struct target *target, struct text *error) {
    if (program_key(sweep, key, target)) {
        return true;
    }
    *target = (struct target){.area = AREA_UNKNOWN};
    if (strcmp(key, "algorithm") == 0) {
        key = "experiment.algorithm";
    }
    const char *name, *dot = strchr(key, '.');
    char section[KEY_BYTES + 1];
    if (dot == NULL || dot - key > KEY_BYTES) {
        return unknown_key(sweep, key, error);
    }
    snprintf(section, sizeof section, "%.*s", (int)(dot - key), key);
    const struct variant *variant = sweep_variant(sweep, section);
    const struct cc_ops *ops = cc_find(section);
    if (fixed_key(sweep, catalog_area(section, &name), dot + 1, target)) {
        return true;
    }
    if (variant != NULL) {
        return sweep_algorithm_key(sweep, variant->section, variant->ops, dot + 1, target, error);
    }
    return ops != NULL ? sweep_algorithm_key(sweep, ops->name, ops, dot + 1, target, error)
                       : unknown_key(sweep, key, error);
}

/* --- reading a request --- */

static void add_source(struct experiment *sweep, const char *prefix, const char *name) {
    struct text source = {0};
    text_add(&source, "%s%s", prefix, name);
    vector_push(&sweep->sources, source.bytes);
}

static void add_argument(struct experiment *sweep, const struct experiment_request *request, const char *prefix,
                         const char *setting) {
    const struct experiment_flag *flag = experiment_flag_of(request, setting);
    if (flag != NULL) {
        add_source(sweep, "", flag->typed);
    } else {
        add_source(sweep, prefix, setting);
    }
}

static void name_sources(struct experiment *sweep, const struct experiment_request *request) {
    for (size_t i = 0; i < request->file_count; i++) {
        bool is_stdin = strcmp(request->files[i], "-") == 0;
        add_source(sweep, "", is_stdin ? "standard input" : request->files[i]);
    }
    sweep->file_count = request->file_count;
    for (size_t i = 0; i < request->set_count; i++) {
        add_argument(sweep, request, "--set ", request->sets[i]);
    }
    for (size_t i = 0; i < request->only_count; i++) {
        add_argument(sweep, request, "--only ", request->onlys[i]);
    }
    add_source(sweep, "--seed", "");
}

static void find_variants(struct experiment *sweep) {
    for (size_t i = 0; i < sweep->sections.count; i++) {
        const struct sweep_section *section = &sweep->sections.items[i];
        const char *name;
        if (catalog_area(section->header, &name) == AREA_VARIANT) {
            const struct setting *type = sweep_find(sweep, section->header, "type");
            vector_push(&sweep->variants, ((struct variant){.name = name,
                                                            .section = section->header,
                                                            .ops = type != NULL ? cc_find(type->value) : NULL}));
        }
    }
}

/* A section is part of the key of a run, so it is added only if one of its keys is set or swept. */
static void add_section_if_used(struct experiment *sweep, const struct experiment_request *request, const char *name) {
    char prefix[KEY_BYTES];
    snprintf(prefix, sizeof prefix, "%s.", name);
    bool is_used = request->varied != NULL && strcasestr(request->varied, prefix) != NULL;
    for (size_t i = 0; i < request->set_count; i++) {
        const char *found = strcasestr(request->sets[i], prefix);
        is_used |= found != NULL && found < request->sets[i] + strcspn(request->sets[i], "=");
    }
    for (size_t i = 0; i < sweep->settings.count; i++) {
        is_used |= strstr(sweep->settings.items[i].key, prefix) != NULL;
    }
    if (is_used && sweep_variant(sweep, name) == NULL) {
        add_section(sweep, name, sweep_whole());
    }
}

void sweep_read(struct experiment *sweep, const struct experiment_request *request, const char *workload) {
    CHECK(request->file_count > 0);
    sweep->explain_algorithm = request->explain_algorithm;
    name_sources(sweep, request);
    read_files(sweep, request);
    sweep_keep_old_calibration(sweep);
    find_variants(sweep);
    sweep_take_sets(sweep, request, PASS_WORKLOAD);
    sweep_choose_workload(sweep, workload);
    if (sweep_sql_is_used(sweep)) { /* a key of these sections can be set or swept without their header */
        add_section(sweep, "variables", sweep_whole());
        add_section(sweep, "weights", sweep_whole());
        add_section_if_used(sweep, request, "clients");
        add_section_if_used(sweep, request, "rates");
    }
    sweep_add_standard_figures(sweep);
    sweep_take_sets(sweep, request, PASS_SQL_AND_ALGORITHMS);
    sweep_sql_read(sweep, request);
    sweep_take_sets(sweep, request, PASS_OTHERS);
    sweep_sql_read_variants(sweep, request);
    sweep_take_against(sweep, &request->against);
    sweep_take_sets(sweep, request, PASS_LEVEL);
    sweep_take_seed(sweep, request);
    sweep_spell_values(sweep);
    sweep_divide_load(sweep);
    for (size_t i = 0; i < request->flag_count; i++) {
        sweep_note_hidden_key(sweep, &request->flags[i]);
    }
}
