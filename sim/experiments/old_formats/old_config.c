#include "sim/experiments/old_formats/old_config.h"

#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/text/text.h"
#include "sim/experiments/config/ini.h"

static const char *const early_algorithms[] = {"cicada", "hekaton", "hstore",  "maat",
                                               "mocc",   "plor",    "polaris", "silo"};

/* Returns NULL if the section lacks the key. */
static const char *stored_value(const struct ini *ini, const char *section, const char *key) {
    for (size_t i = 0; i < ini->entries.count; i++) {
        const struct ini_entry *entry = &ini->entries.items[i];
        if (strcmp(entry->key, key) == 0 && strcmp(ini->sections.items[entry->section].name, section) == 0) {
            return entry->value;
        }
    }
    return NULL;
}

static bool lists(const char *names, const char *name) {
    bool is_listed = false;
    char *copy = mem_string(names);
    for (char *rest = copy; rest != NULL && !is_listed;) {
        is_listed = strcmp(strsep(&rest, " ,"), name) == 0;
    }
    mem_free(copy);
    return is_listed;
}

/* Whether the algorithm runs, or is the type of a variant. */
static bool is_used(const struct ini *ini, const char *algorithm) {
    for (size_t i = 0; i < ini->entries.count; i++) {
        const struct ini_entry *entry = &ini->entries.items[i];
        bool names_algorithms = strcmp(entry->key, "algorithm") == 0 || strcmp(entry->key, "type") == 0;
        if (names_algorithms && lists(entry->value, algorithm)) {
            return true;
        }
    }
    return false;
}

static bool has_automatic_release(const struct ini *ini, const char *algorithm) {
    SCOPED_TEXT(own_axis);
    text_add(&own_axis, "%s.system.lock_release", algorithm);
    if (stored_value(ini, algorithm, "system.lock_release") != NULL ||
        stored_value(ini, "sweep", own_axis.bytes) != NULL ||
        stored_value(ini, "sweep", "system.lock_release") != NULL) {
        return false;
    }
    const char *shared = stored_value(ini, "system", "lock_release");
    return shared == NULL || strcmp(shared, "auto") == 0;
}

/* A section may have several headers, and a variant inherits the keys of its type. */
static void add_rules(const struct ini *ini, struct text *out) {
    if (is_used(ini, "occ")) {
        text_add(out, "\n[occ]\nvalidation = serial\n");
    }
    for (size_t i = 0; i < sizeof early_algorithms / sizeof *early_algorithms; i++) {
        if (is_used(ini, early_algorithms[i]) && has_automatic_release(ini, early_algorithms[i])) {
            text_add(out, "\n[%s]\nsystem.lock_release = before_flush\n", early_algorithms[i]);
        }
    }
}

char *old_config_convert(const char *config) {
    /* A stored config begins with [experiment], a blank line and [system]. */
    const char *system = strstr(config, "\n[system]\n");
    if (system == NULL) {
        return mem_string(config);
    }

    struct ini ini = {0};
    struct mistakes ignored = {0}; /* loading the config reports them */
    ini_read_text(&ini, config, /*source=*/0, &ignored);

    struct text out = {0};
    bool is_old = stored_value(&ini, "experiment", "defaults") == NULL;
    if (is_old) {
        text_add_bytes(&out, config, (size_t)(system - config));
        text_add(&out, "defaults = none\n");
        add_rules(&ini, &out);
        text_add(&out, "%s", system);
    } else {
        text_add(&out, "%s", config);
    }

    mistakes_free(&ignored);
    ini_free(&ini);
    return out.bytes;
}
