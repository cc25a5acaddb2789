#include "workloads/sql/sql_bookmark.h"

#include "sim/core/base/assertion.h"
#include <string.h>

void sql_bookmark_init(struct sql_bookmark *bookmark, const struct sql_session *session) {
    size_t count = session->server->script->variables.count + 1;
    *bookmark = (struct sql_bookmark){.start.variables = mem_new(count, sizeof(int64_t)),
                                      .latest.variables = mem_new(count, sizeof(int64_t))};
}

static void free_checkpoint(struct sql_checkpoint *saved) {
    mem_free(saved->variables);
    vector_free(&saved->branches);
    vector_free(&saved->drawn);
}

void sql_bookmark_free(struct sql_bookmark *bookmark) {
    free_checkpoint(&bookmark->start);
    free_checkpoint(&bookmark->latest);
}

/* Saves the state to which the client returns after an abort. The state at the type's start is kept apart, because
 * \retry returns there. */
void sql_bookmark_set(struct sql_bookmark *bookmark, const struct sql_session *session, size_t position) {
    bookmark->is_at_start = position == 0;
    struct sql_checkpoint *saved = bookmark->is_at_start ? &bookmark->start : &bookmark->latest;

    saved->position = position;
    saved->stream = session->stream;
    saved->settings = session->settings;
    saved->next_traits = session->next_traits;
    saved->has_next_traits = session->has_next_traits;
    saved->last_insert_id = session->last_insert_id;
    memcpy(saved->variables, session->variables, session->server->script->variables.count * sizeof(int64_t));

    saved->branches.count = 0;
    for (size_t i = 0; i < session->branches.count; i++) {
        vector_push(&saved->branches, session->branches.items[i]);
    }
    saved->drawn.count = 0;
    for (size_t i = 0; i < session->drawn.count; i++) {
        vector_push(&saved->drawn, session->drawn.items[i]);
    }
}

size_t sql_bookmark_restore(const struct sql_bookmark *bookmark, struct sql_session *session) {
    CHECK(bookmark->is_at_start || bookmark->latest.position > 0);
    const struct sql_checkpoint *saved = bookmark->is_at_start ? &bookmark->start : &bookmark->latest;

    session->has_retried = false;
    session->stream = saved->stream;
    session->settings = saved->settings;
    session->next_traits = saved->next_traits;
    session->has_next_traits = saved->has_next_traits;
    session->last_insert_id = saved->last_insert_id;
    memcpy(session->variables, saved->variables, session->server->script->variables.count * sizeof(int64_t));

    session->branches.count = 0;
    for (size_t i = 0; i < saved->branches.count; i++) {
        vector_push(&session->branches, saved->branches.items[i]);
    }
    session->drawn.count = 0;
    for (size_t i = 0; i < saved->drawn.count; i++) {
        vector_push(&session->drawn, saved->drawn.items[i]);
    }
    return saved->position;
}

void sql_bookmark_keep(const struct sql_bookmark *bookmark, const struct sql_session *session) {
    struct sql_script *script = session->server->script;
    for (size_t i = 0; i < script->variables.count; i++) {
        sql_value_keep(&script->values, session->variables[i]);
        sql_value_keep(&script->values, bookmark->start.variables[i]);
        if (!bookmark->is_at_start) {
            sql_value_keep(&script->values, bookmark->latest.variables[i]);
        }
    }
}
