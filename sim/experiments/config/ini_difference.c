#include "sim/experiments/config/ini_difference.h"

#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/experiments/config/ini.h"

enum { SHOWN_MAX = 8 };

static const char not_set[] = "not set";

struct ini_difference {
    struct ini first, second;
    size_t count;
};

static const char *value_of(const struct ini *ini, const char *section, const char *key) {
    for (size_t i = 0; i < ini->entries.count; i++) {
        const struct ini_entry *entry = &ini->entries.items[i];
        if (strcmp(entry->key, key) == 0 && strcmp(ini->sections.items[entry->section].name, section) == 0) {
            return entry->value;
        }
    }
    return not_set;
}

/* Compares the keys of `ini`, which is one of the two configs. */
static void compare_keys(struct ini_difference *difference, const struct ini *ini, struct text *out) {
    for (size_t i = 0; i < ini->entries.count; i++) {
        const char *section = ini->sections.items[ini->entries.items[i].section].name;
        const char *key = ini->entries.items[i].key;
        const char *first = value_of(&difference->first, section, key);
        const char *second = value_of(&difference->second, section, key);
        bool was_compared = ini == &difference->second && first != not_set;
        if (was_compared || strcmp(first, second) == 0) {
            continue;
        }

        difference->count++;
        if (difference->count <= SHOWN_MAX) {
            SCOPED_TEXT(line);
            text_add(&line, "[%s] %s: %s versus %s", section, key, first, second);
            text_add(out, "  ");
            encoding_add_plain(text_string(&line), out);
            text_add(out, "\n");
        }
    }
}

void ini_difference_add(const char *first_config, const char *second_config, struct text *out) {
    struct ini_difference difference = {0};
    struct mistakes ignored = {0};
    ini_read_text(&difference.first, first_config, /*source=*/0, &ignored);
    ini_read_text(&difference.second, second_config, /*source=*/0, &ignored);
    mistakes_free(&ignored);

    if (strcmp(text_string(&difference.first.sql), text_string(&difference.second.sql)) != 0) {
        text_add(out, "  the text of [sql]\n");
    }
    compare_keys(&difference, &difference.first, out);
    compare_keys(&difference, &difference.second, out);
    if (difference.count > SHOWN_MAX) {
        text_add(out, "  and %zu more\n", difference.count - SHOWN_MAX);
    }

    ini_free(&difference.first);
    ini_free(&difference.second);
}
