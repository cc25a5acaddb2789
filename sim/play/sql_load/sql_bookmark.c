#include "sim/play/sql_load/sql_bookmark.h"

#include <string.h>

void sql_bookmark_init(struct sql_bookmark *bookmark, const struct sql_session *session) {
    size_t count = session->server->script->variables.count;
    *bookmark = (struct sql_bookmark){.variables = mem_new(count + 1, sizeof(int64_t))};
}

void sql_bookmark_free(struct sql_bookmark *bookmark) {
    mem_free(bookmark->variables);
    vector_free(&bookmark->branches);
    vector_free(&bookmark->drawn);
}

void sql_bookmark_set(struct sql_bookmark *bookmark, const struct sql_session *session, size_t position) {
    bookmark->position = position;
    bookmark->stream = session->stream;
    bookmark->settings = session->settings;
    bookmark->next_traits = session->next_traits;
    bookmark->has_next_traits = session->has_next_traits;
    bookmark->last_insert_id = session->last_insert_id;
    memcpy(bookmark->variables, session->variables, session->server->script->variables.count * sizeof(int64_t));
    bookmark->branches.count = bookmark->drawn.count = 0;
    for (size_t i = 0; i < session->branches.count; i++) {
        vector_push(&bookmark->branches, session->branches.items[i]);
    }
    for (size_t i = 0; i < session->drawn.count; i++) {
        vector_push(&bookmark->drawn, session->drawn.items[i]);
    }
}

size_t sql_bookmark_restore(const struct sql_bookmark *bookmark, struct sql_session *session) {
    session->stream = bookmark->stream;
    session->settings = bookmark->settings;
    session->next_traits = bookmark->next_traits;
    session->has_next_traits = bookmark->has_next_traits;
    session->last_insert_id = bookmark->last_insert_id;
    memcpy(session->variables, bookmark->variables, session->server->script->variables.count * sizeof(int64_t));
    session->branches.count = session->drawn.count = 0;
    for (size_t i = 0; i < bookmark->branches.count; i++) {
        vector_push(&session->branches, bookmark->branches.items[i]);
    }
    for (size_t i = 0; i < bookmark->drawn.count; i++) {
        vector_push(&session->drawn, bookmark->drawn.items[i]);
    }
    return bookmark->position;
}
