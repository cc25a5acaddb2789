#include "sim/experiments/analysis/verdict_title.h"

#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/core/base/text/text.h"

static const char *words_of(const json_t *object, const char *key) {
    const char *words = json_string_value(json_object_get(object, key));
    return words != NULL ? words : "";
}

static bool says(const json_t *object, const char *key, const char *words) {
    return strcmp(words_of(object, key), words) == 0;
}

/* The number of differences with this verdict, among the first `end`. */
static size_t count_differences(const json_t *differences, size_t end, const char *word) {
    size_t count = 0;
    for (size_t i = 0; i < end; i++) {
        if (says(json_array_get(differences, i), "verdict", word)) {
            count++;
        }
    }
    return count;
}

bool verdict_is_answered(const json_t *verdict) {
    if (json_array_size(json_object_get(verdict, "requirements")) > 0) {
        return !says(verdict, "result", "undecided");
    }
    const json_t *differences = json_object_get(verdict, "differences");
    size_t count = json_array_size(differences);
    return count > 0 && count_differences(differences, count, "no difference shown") == 0;
}

/* Names the first requirement that has the result of the whole verdict. */
static void add_requirement(const json_t *verdict, struct text *out) {
    const json_t *requirements = json_object_get(verdict, "requirements");
    const char *result = words_of(verdict, "result");
    const json_t *first = NULL;
    size_t checks = 0, alike = 0;
    for (size_t i = 0; i < json_array_size(requirements); i++) {
        const json_t *requirement = json_array_get(requirements, i);
        if (!json_is_true(json_object_get(requirement, "counts"))) {
            continue;
        }
        checks++;
        if (says(requirement, "result", result)) {
            first = first != NULL ? first : requirement;
            alike++;
        }
    }
    if (first == NULL) {
        return;
    }

    if (checks == 1) {
        text_add(out, "%s is %s", words_of(first, "requirement"), result);
    } else if (says(verdict, "result", "met")) {
        text_add(out, "The requirements are met in all %zu checks", checks);
    } else {
        text_add(out, "%s is %s at %s (%zu of %zu checks %s)", words_of(first, "requirement"), result,
                 words_of(first, "point"), alike, checks, result);
    }
}

/* Adds the line of the verdict's text that states this difference. */
static void add_difference(const json_t *verdict, const json_t *difference, struct text *out) {
    SCOPED_TEXT(answer);
    text_add(&answer, ": %s", words_of(difference, "verdict"));
    const char *lines = words_of(verdict, "text");
    const char *line = strstr(lines, answer.bytes);
    if (line == NULL) {
        line = lines;
    }
    while (line > lines && line[-1] != '\n') {
        line--;
    }
    text_add_bytes(out, line, strcspn(line, "\n"));
}

static void add_tally(const json_t *differences, struct text *out) {
    size_t total = json_array_size(differences);
    for (size_t i = 0; i < total; i++) {
        const char *word = words_of(json_array_get(differences, i), "verdict");
        if (count_differences(differences, i, word) == 0) {
            text_add(out, "%s%s at %zu", i == 0 ? "The new version: " : ", ", word,
                     count_differences(differences, total, word));
        }
    }
    text_add(out, " of %zu points", total);
}

char *verdict_title(const json_t *verdict) {
    SCOPED_TEXT(title);
    add_requirement(verdict, &title);

    const json_t *differences = json_object_get(verdict, "differences");
    size_t count = json_array_size(differences);
    if (count > 0 && title.length > 0) {
        text_add(&title, ". ");
    }
    if (count == 1) {
        add_difference(verdict, json_array_get(differences, 0), &title);
    } else if (count > 1) {
        add_tally(differences, &title);
    }
    if (title.length == 0) {
        return NULL;
    }

    struct text plain = {0};
    encoding_add_plain(title.bytes, &plain);
    return plain.bytes;
}
