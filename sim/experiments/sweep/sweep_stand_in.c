#include "sim/experiments/sweep/sweep_stand_in.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "sim/experiments/sweep/sweep_key.h"
#include "sim/experiments/sweep/sweep_sql.h"
#include "sim/system/jsonout.h"

struct digits {
    char text[sizeof "0123456789abcdef"];
};

static struct digits digits_of(uint64_t digest) {
    struct digits digits;
    snprintf(digits.text, sizeof digits.text, "%016" PRIx64, digest);
    return digits;
}

static uint64_t digest_at(const json_t *object, const char *key) {
    const char *digits = json_string_value(json_object_get(object, key));
    return digits != NULL ? strtoull(digits, NULL, 16) : 0;
}

/* The section of the config that names the files of this algorithm or variant. */
static const char *section_of(const struct experiment *experiment, const char *algorithm) {
    const struct variant *variant = sweep_variant(experiment, algorithm);
    return variant != NULL && variant->sql != NULL ? variant->section : "workload";
}

bool sweep_stand_in_is_needed(const struct experiment *experiment) {
    for (size_t i = 0; i < experiment->copies.count; i++) {
        if (!experiment->copies.items[i].is_stored) {
            return true;
        }
    }
    return experiment->stand_in != NULL;
}

/* ---- Writing ---- */

/* Adds the point's source to `sources`. A merge finds the runs by their keys, which depend on the whole text. */
static void describe_point(const struct experiment *experiment, const struct point *point, json_t *sources) {
    const struct workload_source *source = sweep_sql_of(experiment, point->algorithm);
    if (source->is_embedded) {
        return; /* the stored config has the text */
    }

    const char *section = section_of(experiment, point->algorithm);
    if (json_object_get(sources, section) == NULL) {
        json_t *outlines = experiment->workload->files.describe(source);
        json_object_set_new(sources, section, json_pack("{so s{}}", "outlines", outlines, "keys"));
    }

    uint64_t before = sweep_key_of_algorithm(&point->spec);
    uint64_t after = sweep_sql_key(experiment, point->algorithm, before);
    json_t *keys = json_object_get(json_object_get(sources, section), "keys");
    json_object_set_new(keys, digits_of(before).text, json_string(digits_of(after).text));
}

json_t *sweep_stand_in_describe(const struct experiment *experiment) {
    json_t *sources = json_object();
    for (size_t i = 0; i < experiment->points; i++) {
        struct point point;
        experiment_point(experiment, i, &point);
        describe_point(experiment, &point, sources);
        point_free(&point);
    }

    json_t *caveats = json_array();
    for (size_t i = 0; i < experiment->caveats.count; i++) {
        json_array_append_new(caveats, jsonout_string(experiment->caveats.items[i].sentence));
    }
    return json_pack("{ss ss so so sf}", "text_digest", digits_of(sweep_sql_text_digest(experiment)).text, "fit_digest",
                     digits_of(experiment_sql_digest(experiment)).text, "sources", sources, "caveats", caveats,
                     "fill_s", experiment->fill_s);
}

json_t *sweep_stand_in_trials(const struct experiment *experiment, const char *part) {
    if (!sweep_stand_in_is_needed(experiment)) {
        return NULL;
    }
    if (!json_is_object(json_object_get(experiment->trials, part))) {
        json_object_set_new(experiment->trials, part, json_object());
    }
    return json_object_get(experiment->trials, part);
}

/* ---- Reading ---- */

void sweep_stand_in_take(struct experiment *experiment, const json_t *description) {
    const json_t *trials = json_object_get(description, "trials");
    experiment->trials = json_is_object(trials) ? json_deep_copy(trials) : json_object();
    if (!json_is_object(description) || !sweep_sql_is_used(experiment)) {
        return;
    }

    experiment->stand_in = json_deep_copy(description);
    experiment->fill_s = json_number_value(json_object_get(description, "fill_s"));
    const json_t *caveats = json_object_get(description, "caveats");
    for (size_t i = 0; i < json_array_size(caveats); i++) {
        const char *sentence = json_string_value(json_array_get(caveats, i));
        if (sentence != NULL) {
            mistakes_add(&experiment->caveats, sweep_default_place(), "%s", sentence);
        }
    }
}

static const json_t *field_of_source(const struct experiment *experiment, const char *section, const char *field) {
    const json_t *sources = json_object_get(experiment->stand_in, "sources");
    return json_object_get(json_object_get(sources, section), field);
}

void sweep_stand_in_recall(const struct experiment *experiment, const char *section, struct workload_source *source) {
    experiment->workload->files.recall(source, field_of_source(experiment, section, "outlines"));
}

uint64_t sweep_stand_in_key(const struct experiment *experiment, const char *algorithm, uint64_t key) {
    return digest_at(field_of_source(experiment, section_of(experiment, algorithm), "keys"), digits_of(key).text);
}

uint64_t sweep_stand_in_text_digest(const struct experiment *experiment) {
    return digest_at(experiment->stand_in, "text_digest");
}

uint64_t sweep_stand_in_fit_digest(const struct experiment *experiment) {
    return digest_at(experiment->stand_in, "fit_digest");
}
