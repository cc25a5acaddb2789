/* sweep_program.c - compiles a workload that is written in the config. It passes the entries of the sections to the
 * workload as text, and maps the workload's errors back to lines of the config.
 *
 * An entry takes its value from the first of these: an axis, the variant's section, the algorithm's section, its own
 * section. A key need not appear in its own section. */
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/core/exec/spec/geography.h"
#include "sim/experiments/sweep/sweep.h"

/* The source of an entry, for error messages: a section header, a setting or an axis. */
struct sweep_origin {
    const struct sweep_section *section;
    const struct setting *setting;
    const struct axis *axis;
};

struct sweep_script {
    struct {
        struct workload_entry *items;
        size_t count, capacity;
    } entries;
    struct {
        struct sweep_origin *items;
        size_t count, capacity;
    } origins;
};

static void script_free(struct sweep_script *script) {
    vector_free(&script->entries);
    vector_free(&script->origins);
}

/* ---- The entries at a point ---- */

static const struct setting *find_override(const struct experiment *experiment, const struct candidate *candidate,
                                           const char *header, const char *key) {
    if (candidate == NULL) {
        return NULL;
    }
    SCOPED_TEXT(full);
    sweep_add_dotted(header, &full);
    text_add(&full, ".%s", key);
    return sweep_override(experiment, candidate, text_string(&full));
}

/* Returns the key that the axis sweeps in this section, or NULL if the axis belongs to another section. */
static const char *key_swept_in(const struct axis *axis, const char *header) {
    if (axis->target.area != AREA_PROGRAM || strcmp(axis->target.section, header) != 0) {
        return NULL;
    }
    return strrchr(axis->key, '.') + 1;
}

/* Returns the axis that sweeps this key for the candidate, or NULL. A NULL candidate matches any axis of the key. */
static const struct axis *find_axis(const struct experiment *experiment, const struct candidate *candidate,
                                    const char *header, const char *key) {
    for (size_t i = 0; i < experiment->axes.count; i++) {
        const struct axis *axis = &experiment->axes.items[i];
        const char *swept = key_swept_in(axis, header);
        if (swept == NULL || strcmp(swept, key) != 0 || axis->values.count == 0) {
            continue;
        }
        if (candidate == NULL || sweep_axis_holds(experiment, axis, candidate)) {
            return axis;
        }
    }
    return NULL;
}

static void add_entry(struct sweep_script *script, const struct workload_entry *entry,
                      const struct sweep_origin *origin) {
    vector_push(&script->entries, *entry);
    vector_push(&script->origins, *origin);
}

/* `setting` is the key's setting in its own section, or NULL if it has none there. */
static void add_key(const struct experiment *experiment, const struct candidate *candidate, const size_t *positions,
                    const char *header, const char *key, const struct setting *setting, struct sweep_script *script) {
    const struct setting *override = find_override(experiment, candidate, header, key);
    const struct axis *axis = find_axis(experiment, candidate, header, key);
    struct sweep_origin origin = {.setting = override != NULL ? override : setting, .axis = axis};

    struct workload_entry entry = {.section = header, .key = key};
    if (axis != NULL) {
        size_t index = (size_t)(axis - experiment->axes.items);
        entry.value = axis->values.items[positions[index]];
    } else {
        CHECK(origin.setting != NULL);
        entry.value = origin.setting->value;
    }
    add_entry(script, &entry, &origin);
}

static bool has_key(const struct sweep_script *script, const char *header, const char *key) {
    for (size_t i = 0; i < script->entries.count; i++) {
        const struct workload_entry *entry = &script->entries.items[i];
        if (entry->key != NULL && strcmp(entry->key, key) == 0 && strcmp(entry->section, header) == 0) {
            return true;
        }
    }
    return false;
}

/* Adds the section's keys that are set only by an axis or in an algorithm's section. */
static void add_keys_set_elsewhere(const struct experiment *experiment, const struct candidate *candidate,
                                   const size_t *positions, const char *header, struct sweep_script *script) {
    for (size_t i = 0; i < experiment->axes.count; i++) {
        const char *key = key_swept_in(&experiment->axes.items[i], header);
        if (key != NULL && !has_key(script, header, key) && find_axis(experiment, candidate, header, key) != NULL) {
            add_key(experiment, candidate, positions, header, key, /* setting */ NULL, script);
        }
    }

    /* An algorithm's section has full keys, such as `transaction.transfer.weight`. */
    SCOPED_TEXT(dotted);
    sweep_add_dotted(header, &dotted);
    text_add(&dotted, ".");
    for (size_t i = 0; i < experiment->settings.count; i++) {
        const char *key = experiment->settings.items[i].key;
        if (strncmp(key, text_string(&dotted), dotted.length) == 0) {
            key += dotted.length;
            if (!has_key(script, header, key) && find_override(experiment, candidate, header, key) != NULL) {
                add_key(experiment, candidate, positions, header, key, /* setting */ NULL, script);
            }
        }
    }
}

/* Lists the input of the workload's compiler: for each section, an entry for its header and one for each key. */
static void write_script(const struct experiment *experiment, const struct candidate *candidate,
                         const size_t *positions, struct sweep_script *script) {
    for (size_t i = 0; i < experiment->sections.count; i++) {
        const struct sweep_section *section = &experiment->sections.items[i];
        const struct workload_section *kind;
        /* Take only the sections that define this workload, such as [transaction NAME]. */
        if (section->area != AREA_PROGRAM || catalog_program(section->header, &kind) != experiment->workload) {
            continue;
        }

        add_entry(script, &(struct workload_entry){.section = section->header},
                  &(struct sweep_origin){.section = section});
        for (size_t k = 0; k < experiment->settings.count; k++) {
            const struct setting *setting = &experiment->settings.items[k];
            if (strcmp(setting->section, section->header) == 0) {
                add_key(experiment, candidate, positions, section->header, setting->key, setting, script);
            }
        }
        add_keys_set_elsewhere(experiment, candidate, positions, section->header, script);
    }
}

/* ---- Mistakes ---- */

struct fault_context {
    struct experiment *experiment;
    const struct sweep_script *script;
};

/* Returns the line and column of byte `at` of the setting's value. */
static struct place place_of(const struct setting *setting, size_t at) {
    struct place place = setting->place;
    if (at == WORKLOAD_WHOLE) {
        return place;
    }
    place.column = at + 1;
    for (size_t i = 0; i < setting->pieces.count && setting->pieces.items[i].offset <= at; i++) {
        const struct ini_piece *piece = &setting->pieces.items[i];
        place.line = piece->line;
        place.column = piece->column + at - piece->offset;
    }
    return place;
}

static void report_fault(void *context, size_t entry, size_t at, const char *sentence) {
    const struct fault_context *fault_context = context;
    struct experiment *experiment = fault_context->experiment;
    if (entry == WORKLOAD_NO_ENTRY) {
        mistakes_add(&experiment->mistakes, sweep_find(experiment, "workload", "name")->place, "%s", sentence);
        return;
    }

    const struct sweep_origin *origin = &fault_context->script->origins.items[entry];
    if (origin->axis != NULL) {
        mistakes_add(&experiment->mistakes, origin->axis->place, "%s: %s", origin->axis->key, sentence);
    } else if (origin->section != NULL) {
        mistakes_add(&experiment->mistakes, origin->section->place, "%s", sentence);
    } else {
        mistakes_add(&experiment->mistakes, place_of(origin->setting, at), "%s", sentence);
    }
}

void sweep_check_program(struct experiment *experiment) {
    if (!sweep_has_program(experiment)) {
        return;
    }

    struct sweep_script script = {0};
    /* All positions are 0, so this checks the first point of the grid. */
    size_t *positions = mem_new(experiment->axes.count + 1, sizeof *positions);
    void *options = mem_new(1, experiment->workload->options->size);
    write_script(experiment, /* candidate */ NULL, positions, &script);

    struct fault_context fault_context = {experiment, &script};
    struct workload_faults faults = {&fault_context, report_fault};
    if (experiment->workload->config.compile(options, script.entries.items, script.entries.count, &faults)) {
        experiment->workload->config.discard(options); /* only the mistakes were wanted */
    }

    mem_free(options);
    mem_free(positions);
    script_free(&script);
}

bool sweep_check_program_sites(struct experiment *experiment, const size_t *positions, const struct run_spec *spec) {
    struct sweep_script script = {0};
    const struct candidate *candidate = &experiment->candidates.items[positions[experiment->algorithm_axis]];
    write_script(experiment, candidate, positions, &script);

    struct fault_context fault_context = {.experiment = experiment, .script = &script};
    bool good = true;
    for (size_t i = 0; i < script.entries.count; i++) {
        const struct workload_entry *entry = &script.entries.items[i];
        if (entry->key == NULL) {
            continue; /* a header */
        }

        const struct workload_section *kind;
        catalog_program(entry->section, &kind); /* only `kind` is needed */
        const struct option *option = option_find(kind->options, entry->key);
        bool may_name_site = option != NULL && option->type == OPTION_NAME;
        SCOPED_TEXT(error);
        if (may_name_site && !geography_accepts(spec, option, entry->value, &error)) {
            report_fault(&fault_context, i, WORKLOAD_WHOLE, text_string(&error));
            good = false;
        }
    }

    script_free(&script);
    return good;
}

struct first_fault {
    const struct sweep_script *script;
    struct text *error;
};

static void keep_first(void *context, size_t entry, size_t at, const char *sentence) {
    const struct first_fault *first = context;
    (void)at;
    if (first->error->length > 0) {
        return;
    }

    if (entry != WORKLOAD_NO_ENTRY) {
        const struct workload_entry *about = &first->script->entries.items[entry];
        text_add(first->error, "[%s] ", about->section);
        if (about->key != NULL) {
            text_add(first->error, "%s: ", about->key);
        }
    }
    text_add(first->error, "%s", sentence);
}

bool sweep_program(const struct experiment *experiment, const struct candidate *candidate, const size_t *positions,
                   void *options, struct text *error) {
    struct sweep_script script = {0};
    write_script(experiment, candidate, positions, &script);
    struct first_fault first = {&script, error};
    struct workload_faults faults = {&first, keep_first};
    bool good = experiment->workload->config.compile(options, script.entries.items, script.entries.count, &faults);
    script_free(&script);
    return good;
}

uint64_t sweep_program_digest(const struct experiment *experiment, const struct candidate *candidate,
                              const size_t *positions, uint64_t digest) {
    struct sweep_script script = {0};
    write_script(experiment, candidate, positions, &script);
    for (size_t i = 0; i < script.entries.count; i++) {
        const struct workload_entry *entry = &script.entries.items[i];
        digest = text_digest(digest, entry->section);
        digest = text_digest(digest, entry->key != NULL ? entry->key : "");
        digest = text_digest(digest, entry->value != NULL ? entry->value : "");
    }
    script_free(&script);
    return digest;
}
