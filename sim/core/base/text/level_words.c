#include "sim/core/base/text/level_words.h"

#include <string.h>
#include <strings.h>

enum { LEVELS = 5, NAMES = 3 };

/* A longer name stands before a name that it starts with. */
static const char *const names[LEVELS][NAMES] = {{"read uncommitted", "uncommitted", "ru"},
                                                 {"read committed", "committed", "rc"},
                                                 {"repeatable read", "repeatable", "rr"},
                                                 {"snapshot isolation", "snapshot", "si"},
                                                 {"serializable", "serialisable", "ser"}};

/* The length of `name` at the start of `text`, or 0. Blanks, `-`, `_` or nothing may separate its words. */
static size_t match(const char *name, const char *text) {
    const char *at = text;
    for (;;) {
        size_t length = strcspn(name, " ");
        if (strncasecmp(name, at, length) != 0) {
            return 0;
        }
        at += length;
        if (name[length] == '\0') {
            bool ends_word = *at == '\0' || strchr(" \t,;", *at) != NULL;
            return ends_word ? (size_t)(at - text) : 0;
        }
        name += length + 1;
        at += strspn(at, " \t-_");
    }
}

int level_words_find(const char *text, size_t *length) {
    for (int level = 0; level < LEVELS; level++) {
        for (int i = 0; i < NAMES; i++) {
            size_t matched = match(names[level][i], text);
            if (matched > 0) {
                *length = matched;
                return level;
            }
        }
    }
    return -1;
}
