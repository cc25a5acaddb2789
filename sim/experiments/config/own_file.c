#include "sim/experiments/config/own_file.h"

#include <stdlib.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/system/jsonout.h"
#include "sim/system/origin.h"
#include "sim/system/sha256.h"

enum { REVISION_DIGITS = 16 };

/* Returns "" if the field is missing. */
static const char *field_text(const json_t *object, const char *key) {
    const char *text = json_string_value(json_object_get(object, key));
    return text != NULL ? text : "";
}

static unsigned field_number(const json_t *object, const char *key) {
    return (unsigned)json_integer_value(json_object_get(object, key));
}

static const struct cc_ops *register_copy(const struct cc_ops *ops, struct own_file facts) {
    struct own_file *file = mem_new(1, sizeof *file);
    *file = facts;
    struct cc_ops *copy = mem_new(1, sizeof *copy);
    *copy = *ops;
    copy->file = file;
    copy->draft = true; /* ccsim assumes nothing about which settings affect a draft */
    cc_register(copy);
    return copy;
}

const struct cc_ops *own_file_register(const struct cc_ops *ops, const char *path, json_t *hashes) {
    /* The revision includes ccsim's source, because a changed building block can change the file's results. */
    SCOPED_TEXT(sources);
    const char *compiler = getenv("CC"); /* its flags may define macros */
    text_add(&sources, "%s%s", origin_of_program.sha256, compiler != NULL ? compiler : "");
    for (size_t i = 0; i < json_array_size(hashes); i++) {
        text_add(&sources, "%s", field_text(json_array_get(hashes, i), "sha256"));
    }
    SCOPED_TEXT(revision);
    sha256_add(&sources, &revision);
    revision.bytes[REVISION_DIGITS] = '\0';

    return register_copy(ops, (struct own_file){.path = mem_string(path),
                                                .revision = mem_string(revision.bytes),
                                                .hashes = hashes,
                                                .limits = json_object()});
}

const struct cc_ops *own_file_first(void) {
    for (size_t i = 0; i < cc_registry_count; i++) {
        if (cc_registry[i]->file != NULL) {
            return cc_registry[i];
        }
    }
    return NULL;
}

bool own_file_check_options(const struct option_table *table, struct text *error) {
    for (size_t i = 0; table != NULL && i < table->count; i++) {
        const struct option *option = &table->options[i];
        if (option->name == NULL || option->name[0] == '\0' || option->type > OPTION_WORDS) {
            text_add(error, "option %zu needs a .name and a .type", i + 1);
            return false;
        }
        bool needs_choices =
            option->type == OPTION_CHOICE || option->type == OPTION_CALL || option->type == OPTION_NAME;
        if (needs_choices && option->choices == NULL) {
            text_add(error, "the option %s needs .choices", option->name);
            return false;
        }
        if ((option->flags & (OPTION_REQUIRED | OPTION_OPTIONAL)) != 0) {
            continue;
        }

        SCOPED_TEXT(cause);
        void *values = mem_new(1, table->size);
        bool is_valid = option->fallback != NULL && option_parse(option, option->fallback, values, &cause);
        mem_free(values);
        if (!is_valid) {
            text_add(error, "the option %s needs a valid default in .fallback%s%s", option->name,
                     cause.length > 0 ? ": " : "", text_string(&cause));
            return false;
        }
    }
    return true;
}

/* ---- Writing a description ---- */

/* Bounds are texts, because a manifest rounds its numbers and JSON has no infinity. */
static json_t *describe_option(const struct option *option) {
    json_t *choices = json_array();
    for (size_t i = 0; option->choices != NULL && option->choices[i] != NULL; i++) {
        json_array_append_new(choices, jsonout_string(option->choices[i]));
    }
    unsigned flags = option->flags & ~(unsigned)OPTION_HAS_LABELS; /* the copied choices have none */
    return json_pack("{so si si so so so so}", "name", jsonout_string(option->name), "type", (int)option->type, "flags",
                     (int)flags, "default", jsonout_string(option->fallback != NULL ? option->fallback : ""), "min",
                     json_sprintf("%.17g", option->min), "max", json_sprintf("%.17g", option->max), "choices", choices);
}

static json_t *describe_traits(const struct cc_ops *ops) {
    json_t *options = json_array();
    for (size_t i = 0; ops->options != NULL && i < ops->options->count; i++) {
        json_array_append_new(options, describe_option(&ops->options->options[i]));
    }
    return json_pack("{so si si si si sb so sO}", "family", jsonout_string(cc_family(ops)), "level", (int)ops->level,
                     "levels", (int)ops->levels, "mixed", (int)ops->mixed, "flags", (int)ops->flags, "timer",
                     ops->timer != NULL, "options", options, "limits", ops->file->limits);
}

json_t *own_file_describe_all(void) {
    json_t *descriptions = json_array();
    for (size_t i = 0; i < cc_registry_count; i++) {
        const struct cc_ops *ops = cc_registry[i];
        if (ops->file != NULL) {
            json_array_append_new(descriptions,
                                  json_pack("{ss sO ss so}", "name", ops->name, "files", ops->file->hashes, "revision",
                                            ops->file->revision, "traits", describe_traits(ops)));
        }
    }
    return descriptions;
}

/* ---- Reading a description ---- */

/* Verdicts ask whether an algorithm has this function. */
static void absent_timer(struct cc *cc, struct txn *txn, int tag) {
    (void)cc, (void)txn, (void)tag;
    CHECK(false);
}

static struct option read_option(const json_t *object) {
    const json_t *listed = json_object_get(object, "choices");
    const char **choices = NULL;
    if (json_array_size(listed) > 0) {
        choices = mem_new(json_array_size(listed) + 1, sizeof *choices);
        for (size_t i = 0; i < json_array_size(listed); i++) {
            choices[i] = json_string_value(json_array_get(listed, i));
        }
    }

    struct option option = {.name = field_text(object, "name"),
                            .type = (enum option_type)field_number(object, "type"),
                            .flags = field_number(object, "flags"),
                            .fallback = field_text(object, "default"),
                            .choices = choices,
                            .help = ""};
    option.min = strtod(field_text(object, "min"), NULL);
    option.max = strtod(field_text(object, "max"), NULL);
    return option;
}

/* Each value gets room for any type, so a damaged description cannot place it outside of the struct. */
static const struct option_table *read_options(const json_t *listed) {
    size_t count = json_array_size(listed);
    if (count == 0) {
        return NULL;
    }

    struct option *options = mem_new(count, sizeof *options);
    for (size_t i = 0; i < count; i++) {
        options[i] = read_option(json_array_get(listed, i));
        options[i].offset = i * sizeof(union option_any);
    }
    struct option_table *table = mem_new(1, sizeof *table);
    *table = (struct option_table){.options = options, .count = count, .size = count * sizeof(union option_any)};
    return table;
}

static const char *described_path(const json_t *description) {
    return field_text(json_array_get(json_object_get(description, "files"), 0), "name");
}

/* The stand-in keeps pointers into `description`. */
static void register_stand_in(const json_t *description) {
    const json_t *traits = json_object_get(description, "traits");
    struct cc_ops ops = {.name = field_text(description, "name"),
                         .summary = "",
                         .paper = "",
                         .family = field_text(traits, "family"),
                         .level = (enum level)field_number(traits, "level"),
                         .levels = field_number(traits, "levels"),
                         .mixed = (enum level)field_number(traits, "mixed"),
                         .flags = field_number(traits, "flags"),
                         .options = read_options(json_object_get(traits, "options"))};
    if (json_is_true(json_object_get(traits, "timer"))) {
        ops.timer = absent_timer;
    }

    struct own_file file = {.path = described_path(description),
                            .revision = field_text(description, "revision"),
                            .hashes = json_object_get(description, "files"),
                            .limits = json_object_get(traits, "limits")};

    SCOPED_TEXT(ignored);
    bool has_levels = ops.level < LEVEL_COUNT && ops.mixed < LEVEL_COUNT;
    if (has_levels && file.hashes != NULL && file.limits != NULL && own_file_check_options(ops.options, &ignored)) {
        register_copy(&ops, file);
    }
}

void own_file_register_stand_ins(const json_t *descriptions) {
    static VECTOR(json_t *) kept;
    for (size_t i = 0; i < json_array_size(descriptions); i++) {
        json_t *description = json_array_get(descriptions, i);
        const char *name = field_text(description, "name");
        if (name[0] != '\0' && cc_find(name) == NULL) {
            vector_push(&kept, json_incref(description));
            register_stand_in(description);
        }
    }
}

const char *own_file_find_changed(const json_t *descriptions) {
    for (size_t i = 0; i < json_array_size(descriptions); i++) {
        const json_t *description = json_array_get(descriptions, i);
        const struct cc_ops *ops = cc_find(field_text(description, "name"));
        if (ops == NULL || ops->file == NULL || strcmp(ops->file->revision, field_text(description, "revision")) != 0) {
            return described_path(description);
        }
    }
    return NULL;
}
