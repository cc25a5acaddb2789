#include "sim/experiments/results/measured.h"

#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/experiments/results/manifest.h"
#include "sim/system/outfile.h"

/* Limits of text lengths; the server's name and the reason must fit in a figure. */
enum { SERVER_BYTES = 60, REASON_BYTES = 240, LINE_BYTES = 2000 };

static void add_words(const json_t *value, size_t bytes_max, struct text *out) {
    encoding_add_short(json_is_string(value) ? json_string_value(value) : "", bytes_max, out);
}

void measured_read(const json_t *manifest, struct measured *measured) {
    json_t *object = json_object_get(manifest, "measured");
    if (!json_is_object(object)) {
        return;
    }
    measured->object = json_incref(object);

    measured->is_confined = json_is_true(json_object_get(object, "confined"));
    measured->has_short_rounds = json_is_true(json_object_get(object, "short_rounds"));
    add_words(json_object_get(object, "method"), REASON_BYTES, &measured->method);
    add_words(json_object_get(object, "fit"), REASON_BYTES, &measured->fit);

    add_words(json_object_get(object, "server"), SERVER_BYTES, &measured->server);
    text_add(&measured->place, "%s", text_string(&measured->server));
    /* Only a temporary server is known to have run on this host, and so to have had its CPUs. */
    json_int_t cpus = json_integer_value(json_object_get(json_object_get(manifest, "host"), "processors"));
    if (json_is_true(json_object_get(object, "temporary")) && !measured->is_confined && cpus > 0) {
        text_add(&measured->place, " with %lld CPU%s", (long long)cpus, text_plural((uint64_t)cpus));
    }

    const json_t *reason = json_object_get(object, "no_prediction");
    bool has_verdict = json_object_get(manifest, "verdict") != NULL; /* it does not depend on a prediction */
    if (json_is_string(reason) && !has_verdict) {
        text_add(&measured->no_prediction, "No prediction: ");
        add_words(reason, REASON_BYTES, &measured->no_prediction);
    }

    const char *name;
    json_t *value;
    json_object_foreach(json_object_get(object, "settings"), name, value) {
        encoding_add_plain(name, &measured->settings);
        text_add(&measured->settings, " = ");
        add_words(value, LINE_BYTES, &measured->settings);
        text_add(&measured->settings, "\n");
    }

    const json_t *notes = json_object_get(object, "notes");
    for (size_t i = 0; i < json_array_size(notes); i++) {
        add_words(json_array_get(notes, i), LINE_BYTES, &measured->notes);
        text_add(&measured->notes, "\n");
    }
}

void measured_free(struct measured *measured) {
    json_decref(measured->object);
    text_free(&measured->server);
    text_free(&measured->place);
    text_free(&measured->method);
    text_free(&measured->fit);
    text_free(&measured->no_prediction);
    text_free(&measured->settings);
    text_free(&measured->notes);
}

struct measured_folders measured_folders(const char *folder) {
    struct measured_folders folders = {0};
    bool has_inner = outfile_exists(folder, MANIFEST_MEASURED_FOLDER "/manifest.json");
    if (!has_inner || outfile_exists(folder, "manifest.json") || outfile_exists(folder, "trace.csv")) {
        folders.items[folders.count++] = folder;
    }

    if (has_inner) {
        bool ends_with_slash = folder[0] != '\0' && folder[strlen(folder) - 1] == '/';
        text_add(&folders.inner, "%s", folder);
        if (!ends_with_slash) {
            text_add(&folders.inner, "/");
        }
        text_add(&folders.inner, MANIFEST_MEASURED_FOLDER);
        folders.items[folders.count++] = folders.inner.bytes;
    }
    return folders;
}

bool measured_ignores_key(const char *key, bool is_confined) {
    if (is_confined && strncmp(key, "system.cpus", strlen("system.cpus")) == 0) {
        return false;
    }

    if (strstr(key, "binary_log") != NULL) {
        return true;
    }

    static const char *const starts[] = {"cost.", "system.cpus", "system.disk", "system.io_", "system.log_"};
    for (size_t i = 0; i < sizeof starts / sizeof *starts; i++) {
        if (strncmp(key, starts[i], strlen(starts[i])) == 0) {
            return true;
        }
    }
    return false;
}
