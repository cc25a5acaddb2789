#include "sim/servers/driver/live_names.h"

#include <strings.h>

struct live_names live_names_of(const struct live_answer *answer, size_t column) {
    struct live_names names = {0};
    for (size_t row = 1; row <= live_rows(answer); row++) {
        vector_push(&names, mem_string(live_cell(answer, row, column)));
    }
    return names;
}

struct live_names live_names_ask(struct live_link *link, const char *pattern, const char *word) {
    if (!live_ask(link, pattern, word)) {
        return (struct live_names){0};
    }
    return live_names_of(&link->answer, 0);
}

bool live_names_has(const struct live_names *names, const char *name) {
    for (size_t i = 0; i < names->count; i++) {
        if (strcasecmp(names->items[i], name) == 0) {
            return true;
        }
    }
    return false;
}

void live_names_free(struct live_names *names) {
    for (size_t i = 0; i < names->count; i++) {
        mem_free(names->items[i]);
    }
    vector_free(names);
}
