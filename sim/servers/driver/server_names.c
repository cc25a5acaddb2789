#include "sim/servers/driver/server_names.h"

#include <strings.h>

struct server_names server_names_of(const struct server_answer *answer, size_t column) {
    struct server_names names = {0};
    for (size_t row = 1; row <= server_rows(answer); row++) {
        vector_push(&names, mem_string(server_cell(answer, row, column)));
    }
    return names;
}

struct server_names server_names_ask(struct server_link *link, const char *pattern, const char *word) {
    if (!server_ask(link, pattern, word)) {
        return (struct server_names){0};
    }
    return server_names_of(&link->answer, 0);
}

bool server_names_run_each(struct server_link *link, const char *pattern, const char *word) {
    struct server_names statements = server_names_ask(link, pattern, word);
    for (size_t i = 0; i < statements.count && !server_answer_is_error(&link->answer); i++) {
        server_run(link, statements.items[i]);
    }
    server_names_free(&statements);
    return !server_answer_is_error(&link->answer);
}

bool server_names_has(const struct server_names *names, const char *name) {
    for (size_t i = 0; i < names->count; i++) {
        if (strcasecmp(names->items[i], name) == 0) {
            return true;
        }
    }
    return false;
}

void server_names_free(struct server_names *names) {
    for (size_t i = 0; i < names->count; i++) {
        mem_free(names->items[i]);
    }
    vector_free(names);
}
