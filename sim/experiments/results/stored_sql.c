#include "sim/experiments/results/stored_sql.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/core/base/text/encoding.h"
#include "sim/experiments/sweep/sweep.h"
#include "sim/sql/project/sql_project.h"
#include "sim/sql/read/sql_plain.h"
#include "sim/sql/read/sql_script.h"
#include "sim/system/jsonout.h"
#include "sim/system/outfile.h"
#include "sim/system/sha256.h"

/* ---- Writing ---- */

/* A JSON string cannot hold every encoding, so a file that is not Unicode is stored as an array of its bytes. */
static json_t *content_json(const struct text *content) {
    SCOPED_TEXT(from_utf16);
    if (encoding_add_utf16(text_string(content), content->length, &from_utf16)) {
        content = &from_utf16;
    }

    const char *bytes = text_string(content);
    json_t *string = strlen(bytes) == content->length ? json_string(bytes) : NULL;
    if (string != NULL) {
        return string;
    }

    json_t *array = json_array();
    for (size_t i = 0; i < content->length; i++) {
        json_array_append_new(array, json_integer((unsigned char)bytes[i]));
    }
    return array;
}

/* The digest of a dump takes long, so the copy keeps it. */
static void identify(struct sql_copy *copy) {
    if (copy->sha256[0] != '\0') {
        return;
    }
    SCOPED_TEXT(digits);
    sha256_add(&copy->content, &digits);
    snprintf(copy->sha256, sizeof copy->sha256, "%s", digits.bytes);
    copy->size = copy->content.length;
}

json_t *stored_sql_files_json(const struct experiment *experiment) {
    json_t *files = json_array();
    for (size_t i = 0; i < experiment->copies.count; i++) {
        struct sql_copy *copy = &experiment->copies.items[i];
        json_t *file = json_pack("{so}", "name", jsonout_string(copy->name));
        if (copy->is_stored) {
            json_object_set_new(file, "content", content_json(&copy->content));
        } else {
            identify(copy);
            json_object_set_new(file, "size", json_integer((json_int_t)copy->size));
            json_object_set_new(file, "sha256", json_string(copy->sha256));
        }
        json_array_append_new(files, file);
    }
    return files;
}

/* ---- Reading ---- */

static void read_content(const json_t *content, struct text *out) {
    if (json_is_string(content)) {
        text_add(out, "%s", json_string_value(content));
    }
    for (size_t i = 0; i < json_array_size(content); i++) {
        char byte = (char)json_integer_value(json_array_get(content, i));
        text_add_bytes(out, &byte, 1);
    }
}

struct stored_sql stored_sql_read(const json_t *files, json_t *stand_in) {
    struct stored_sql sql = {.stand_in = json_is_object(stand_in) ? json_incref(stand_in) : NULL};
    for (size_t i = 0; i < json_array_size(files); i++) {
        const json_t *file = json_array_get(files, i);
        const char *name = json_string_value(json_object_get(file, "name"));
        if (name == NULL) {
            continue;
        }

        const char *sha256 = json_string_value(json_object_get(file, "sha256"));
        struct sql_copy copy = {.name = mem_string(name), .is_stored = sha256 == NULL};
        if (copy.is_stored) {
            read_content(json_object_get(file, "content"), &copy.content);
        } else {
            snprintf(copy.sha256, sizeof copy.sha256, "%s", sha256);
            copy.size = (size_t)json_integer_value(json_object_get(file, "size"));
        }
        vector_push(&sql.files, copy);
    }
    return sql;
}

struct stored_sql stored_sql_parse(const char *files, const char *stand_in) {
    json_t *array = json_loads(files, /*flags=*/0, /*error=*/NULL);
    json_t *object = json_loads(stand_in, /*flags=*/0, /*error=*/NULL);
    struct stored_sql sql = stored_sql_read(array, object);
    json_decref(array);
    json_decref(object);
    return sql;
}

void stored_sql_free(struct stored_sql *sql) {
    sql_copies_free(&sql->files);
    json_decref(sql->stand_in);
    *sql = (struct stored_sql){0};
}

/* ---- Comparing ---- */

/* The run may have read a pipe, and opening that name again could block. */
static bool load_regular_file(const char *path, struct text *out) {
    struct stat status;
    bool is_regular = stat(path, &status) == 0 && S_ISREG(status.st_mode);
    return is_regular && status.st_size <= SQL_FILE_BYTES_MAX && outfile_load_bytes(path, out);
}

static bool load_setup(struct sql_copy *copy) {
    if (!load_regular_file(copy->name, &copy->content) || copy->content.length != copy->size) {
        return false;
    }
    SCOPED_TEXT(digits);
    sha256_add(&copy->content, &digits);
    return strcmp(digits.bytes, copy->sha256) == 0;
}

void stored_sql_find_setup(struct stored_sql *sql) {
    bool has_all = true;
    for (size_t i = 0; i < sql->files.count && has_all; i++) {
        has_all = sql->files.items[i].is_stored || load_setup(&sql->files.items[i]);
    }
    if (has_all) {
        json_decref(sql->stand_in);
        sql->stand_in = NULL;
    }
}

/* The stored copy of a file in UTF-16 has other bytes, so this compares the plain texts. */
static bool has_changed(const struct sql_copy *script) {
    SCOPED_TEXT(path);
    SCOPED_TEXT(content);
    text_add_bytes(&path, script->name, sql_project_path_length(script->name));
    if (!load_regular_file(text_string(&path), &content)) {
        return false;
    }

    SCOPED_TEXT(stored);
    SCOPED_TEXT(present);
    sql_plain_add(text_string(&script->content), script->content.length, &stored);
    sql_plain_add(text_string(&content), content.length, &present);
    return strcmp(text_string(&stored), text_string(&present)) != 0;
}

bool stored_sql_has_changed_script(const struct stored_sql *sql) {
    for (size_t i = 0; i < sql->files.count; i++) {
        if (sql->files.items[i].is_stored && has_changed(&sql->files.items[i])) {
            return true;
        }
    }
    return false;
}

const char *stored_sql_find_difference(const struct stored_sql *sql, const struct stored_sql *other) {
    for (size_t i = 0; i < sql->files.count && i < other->files.count; i++) {
        const struct sql_copy *a = &sql->files.items[i], *b = &other->files.items[i];
        bool is_equal =
            strcmp(a->sha256, b->sha256) == 0 && strcmp(text_string(&a->content), text_string(&b->content)) == 0;
        if (!is_equal && strcmp(a->name, b->name) == 0) {
            return a->name;
        }
    }
    return NULL;
}
