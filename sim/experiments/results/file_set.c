#include "sim/experiments/results/file_set.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <string.h>

#include "sim/experiments/results/manifest.h"
#include "sim/experiments/results/outdated.h"
#include "sim/system/jsonout.h"
#include "sim/system/origin.h"
#include "sim/system/outfile.h"
#include "sim/system/picture/picture.h"
#include "sim/system/seal.h"

#define MANIFEST_OF_SET ".%s.ccsim.json"

/* The files that a folder has before the new set is written. */
struct previous {
    const struct file_set_layout *layout;
    const char *folder;
    bool exists;
    json_t *manifest; /* jansson's getters accept NULL */
    struct text path; /* the result of path_of */
};

static const char *path_of(struct previous *previous, const char *file) {
    text_clear(&previous->path);
    text_add(&previous->path, "%s/%s", previous->folder, file);
    return previous->path.bytes;
}

static const char *string_at(const json_t *object, const char *key) {
    const char *string = json_string_value(json_object_get(object, key));
    return string != NULL ? string : "";
}

/* ---- The previous set ---- */

static bool has_own_file(struct previous *previous) {
    for (size_t i = 0; i < FILE_SET_TABLES; i++) {
        const struct file_set_table *table = &previous->layout->tables[i];
        if (table->name != NULL && ownership_holds(path_of(previous, table->name), table->kind)) {
            return true;
        }
    }
    for (size_t i = 0; i < FILE_SET_FIGURES; i++) {
        const char *script = previous->layout->figures[i].script;
        if (script != NULL && ownership_holds(path_of(previous, script), OWNERSHIP_SCRIPT)) {
            return true;
        }
    }
    return false;
}

/* `rm *` leaves the hidden manifest behind, so it counts only beside another file of its set. */
static struct previous previous_open(const struct file_set_layout *layout, const char *folder) {
    struct previous previous = {.layout = layout, .folder = folder};
    previous.exists = has_own_file(&previous);
    if (previous.exists) {
        SCOPED_TEXT(name);
        text_add(&name, MANIFEST_OF_SET, layout->name);
        previous.manifest = json_load_file(path_of(&previous, name.bytes), 0, NULL);
    }
    return previous;
}

static void previous_close(struct previous *previous) {
    json_decref(previous->manifest);
    text_free(&previous->path);
}

/* A spreadsheet can change a CSV file beyond recognition, so the manifest also counts for it. */
static bool is_listed_csv(const struct previous *previous, const char *file) {
    return strcmp(strrchr(file, '.'), ".csv") == 0 && manifest_lists(previous->manifest, file);
}

bool file_set_may_write(const struct file_set_layout *layout, const char *folder, size_t table) {
    const struct file_set_table *wanted = &layout->tables[table];
    struct previous previous = previous_open(layout, folder);
    bool may_write = is_listed_csv(&previous, wanted->name) || ownership_check(folder, wanted->name, wanted->kind);
    previous_close(&previous);
    return may_write;
}

/* ---- The new manifest ---- */

static void list_pictures(const struct file_set *set, const struct previous *previous, const char *figure,
                          json_t *files) {
    for (unsigned i = 0; i < PICTURE_FORMATS; i++) {
        SCOPED_TEXT(file);
        SCOPED_TEXT(ignored);
        text_add(&file, "%s.%s", figure, picture_formats[i]);
        bool is_wanted = (set->formats & (1U << i)) != 0;
        bool is_free =
            manifest_lists(previous->manifest, file.bytes) || picture_allows(set->folder, file.bytes, &ignored);
        if (is_wanted && is_free) {
            json_array_append_new(files, json_string(file.bytes));
        }
    }
}

static json_t *new_manifest(const struct file_set *set, const struct previous *previous) {
    json_t *files = json_array();
    json_t *digests = json_object();
    for (size_t i = 0; i < FILE_SET_TABLES; i++) {
        const struct text *content = set->contents[i];
        if (content != NULL) {
            const char *name = set->layout->tables[i].name;
            uint64_t digest = outfile_digest_bytes(0, content->bytes, content->length);
            json_array_append_new(files, json_string(name));
            json_object_set_new(digests, name, json_sprintf("%016" PRIx64, digest));
        }
    }
    for (size_t i = 0; i < FILE_SET_FIGURES && set->layout->figures[i].name != NULL; i++) {
        list_pictures(set, previous, set->layout->figures[i].name, files);
    }

    json_t *config = jsonout_string(set->config);
    return json_pack("{ss ss so sb so so}", "version", release_version, "source", origin_of_program.sha256, "config",
                     config, "measured", set->is_measured, "files", files, "digests", digests);
}

/* ---- Outdated files ---- */

static void clear_figure(struct previous *previous, const struct file_set_figure *figure, const json_t *next,
                         struct outdated *outdated) {
    for (unsigned i = 0; i < PICTURE_FORMATS; i++) {
        SCOPED_TEXT(file);
        text_add(&file, "%s.%s", figure->name, picture_formats[i]);
        const char *path = path_of(previous, file.bytes);
        if (seal_is_intact(path)) {
            outdated_clear_picture(outdated, file.bytes, manifest_lists(next, file.bytes));
        } else if (manifest_lists(previous->manifest, file.bytes) || ownership_holds(path, OWNERSHIP_PICTURE)) {
            outdated_clear_picture(outdated, file.bytes, /* is_replaced */ false);
        }
    }

    /* These scripts contain the answer itself, so an edited one stays only if the answer is the same. */
    const char *script = path_of(previous, figure->script);
    if (ownership_holds(script, OWNERSHIP_SCRIPT)) {
        bool is_edited = picture_is_edited(script);
        if (outdated->facts->has_same_config) {
            outdated_clear_script(outdated, figure->script, is_edited);
        } else {
            outdated_clear_picture(outdated, figure->script, /* is_replaced */ !is_edited);
        }
    }

    SCOPED_TEXT(data);
    text_add(&data, PICTURE_DATA_NAME, figure->name);
    outdated_clear_script(outdated, data.bytes, /* is_edited */ false);
}

static void clear_tables(struct previous *previous, const json_t *next, struct outdated *outdated) {
    for (size_t i = 0; i < FILE_SET_TABLES && previous->layout->tables[i].name != NULL; i++) {
        const struct file_set_table *table = &previous->layout->tables[i];
        const char *path = path_of(previous, table->name);
        if (is_listed_csv(previous, table->name) || ownership_holds(path, table->kind)) {
            bool is_edited = outdated_is_edited(previous->folder, previous->manifest, table->name);
            outdated_clear_table(outdated, table->name, is_edited, manifest_lists(next, table->name));
        }
    }
}

/* `ccsim plot` may have drawn the figures from such a table. */
static bool has_edited_table(const struct file_set *set, const struct previous *previous) {
    for (size_t i = 0; i < FILE_SET_TABLES; i++) {
        if (set->contents[i] != NULL &&
            outdated_is_edited(set->folder, previous->manifest, set->layout->tables[i].name)) {
            return true;
        }
    }
    return false;
}

static bool clear_previous(const struct file_set *set, struct previous *previous, const json_t *next) {
    const json_t *old = previous->manifest;
    SCOPED_TEXT(noun);
    text_add(&noun, "%s files", set->layout->name);
    bool is_same = json_equal(json_object_get(old, "digests"), json_object_get(next, "digests"));
    bool is_own_source = strcmp(string_at(old, "source"), origin_of_program.sha256) == 0;
    struct outdated_facts facts = {.noun = noun.bytes,
                                   .previous_config = string_at(old, "config"),
                                   .next_config = string_at(next, "config"),
                                   .other_version = is_own_source ? NULL : string_at(old, "version"),
                                   .is_measured = json_is_true(json_object_get(old, "measured")),
                                   /* A measurement is no substitute for the tables of a simulation. */
                                   .must_be_kept = old == NULL || set->is_measured || set->is_partial,
                                   .has_same_config = is_same,
                                   .has_same_numbers = is_same && !has_edited_table(set, previous),
                                   .can_be_plotted = set->layout->can_be_plotted};

    SCOPED_TEXT(error);
    struct outdated outdated = outdated_open(set->folder, &facts, /* place */ NULL, &error);
    for (size_t i = 0; i < FILE_SET_FIGURES && set->layout->figures[i].name != NULL; i++) {
        clear_figure(previous, &set->layout->figures[i], next, &outdated);
    }
    clear_tables(previous, next, &outdated);

    /* The manifest moves last, so that the next command treats the remaining files alike after a failure. */
    SCOPED_TEXT(manifest);
    text_add(&manifest, MANIFEST_OF_SET, set->layout->name);
    outdated_clear_table(&outdated, manifest.bytes, /* is_edited */ false, /* is_written */ true);

    bool is_cleared = outdated_close(&outdated);
    if (!is_cleared) {
        fprintf(stderr, "ccsim: %s\n", text_string(&error));
    }
    return is_cleared;
}

/* ---- Writing ---- */

static bool report_failure(const struct outfile *file) {
    fprintf(stderr, "ccsim: cannot write %s: %s\n", file->path, strerror(file->error));
    return false;
}

static bool write_temporary(struct outfile *file, const char *folder, const char *name, const struct text *content) {
    bool is_written = outfile_open(file, folder, name) && outfile_write(file, content->bytes, content->length) &&
                      outfile_finish(file);
    return is_written || report_failure(file);
}

bool file_set_write(const struct file_set *set) {
    struct previous previous = previous_open(set->layout, set->folder);
    json_t *next = new_manifest(set, &previous);
    SCOPED_TEXT(manifest_name);
    SCOPED_TEXT(manifest);
    text_add(&manifest_name, MANIFEST_OF_SET, set->layout->name);
    jsonout_add(next, JSON_INDENT(2), &manifest);
    text_add(&manifest, "\n");

    /* Finish all temporary files first, so that a write error leaves the previous set intact. */
    struct outfile files[FILE_SET_TABLES + 1];
    size_t count = 0;
    bool good = true;
    for (size_t i = 0; good && i < FILE_SET_TABLES; i++) {
        if (set->contents[i] != NULL) {
            good = write_temporary(&files[count++], set->folder, set->layout->tables[i].name, set->contents[i]);
        }
    }
    if (good) {
        good = write_temporary(&files[count++], set->folder, manifest_name.bytes, &manifest);
    }

    if (good && previous.exists) {
        good = clear_previous(set, &previous, next);
    }
    for (size_t i = 0; i < count; i++) {
        if (good && !outfile_commit(&files[i])) {
            good = report_failure(&files[i]);
        }
        outfile_close(&files[i]);
    }

    json_decref(next);
    previous_close(&previous);
    return good;
}
