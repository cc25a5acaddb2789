#include "sim/experiments/old_formats/old_manifest.h"

#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/text/text.h"
#include "sim/experiments/old_formats/old_config.h"
#include "sim/system/jsonout.h"

/* The line that states a difference was only in the text of the whole verdict. */
static void add_sentences(const json_t *verdict) {
    const char *text = json_string_value(json_object_get(verdict, "text"));
    if (text == NULL) {
        return;
    }

    SCOPED_TEXT(lines);
    text_add(&lines, "%s", text);
    const json_t *differences = json_object_get(verdict, "differences");
    size_t next = 0;
    for (char *rest = lines.bytes; rest != NULL;) {
        json_t *difference = json_array_get(differences, next);
        const char *word = json_string_value(json_object_get(difference, "verdict"));
        if (word == NULL || json_object_get(difference, "sentence") != NULL) {
            return;
        }

        SCOPED_TEXT(answer);
        text_add(&answer, ": %s", word);
        const char *line = strsep(&rest, "\n");
        if (strstr(line, answer.bytes) != NULL) {
            json_object_set_new(difference, "sentence", jsonout_string(line));
            next++;
        }
    }
}

/* A measurement without a prediction still described the costs of the model. */
static void drop_unused_costs(json_t *manifest) {
    bool lacks_prediction = json_is_string(json_object_get(json_object_get(manifest, "measured"), "no_prediction"));
    const char *description = json_string_value(json_object_get(manifest, "description"));
    if (!lacks_prediction || description == NULL) {
        return;
    }

    const char *costs = strstr(description, "The costs are assumed: ");
    if (costs != NULL) {
        json_object_set_new(manifest, "description", json_stringn(description, (size_t)(costs - description)));
    }
}

static void convert_config(json_t *manifest) {
    const char *config = json_string_value(json_object_get(manifest, "config"));
    if (config != NULL) {
        char *converted = old_config_convert(config);
        json_object_set_new(manifest, "config", json_string(converted));
        mem_free(converted);
    }
}

void old_manifest_convert(json_t *manifest) {
    convert_config(manifest);
    add_sentences(json_object_get(manifest, "verdict"));
    drop_unused_costs(manifest);
}
