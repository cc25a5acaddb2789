/* sql_bookmark.h - the state to which a client returns after an abort.
 *
 * It includes the random stream, so a restart repeats the same transaction. The simulator's clients and the clients of
 * a real server use it alike. */
#ifndef CCSIM_PLAY_SQL_LOAD_SQL_BOOKMARK_H
#define CCSIM_PLAY_SQL_LOAD_SQL_BOOKMARK_H

#include "sim/sql/session/sql_session.h"

struct sql_bookmark {
    size_t position; /* of the next statement in its type */
    int64_t *variables;
    struct stream stream;
    struct sql_settings settings;
    struct sql_traits next_traits;
    bool has_next_traits;
    int64_t last_insert_id;
    VECTOR(uint8_t) branches;
    VECTOR(struct sql_drawn) drawn;
};

void sql_bookmark_init(struct sql_bookmark *bookmark, const struct sql_session *session);
void sql_bookmark_free(struct sql_bookmark *bookmark);
void sql_bookmark_set(struct sql_bookmark *bookmark, const struct sql_session *session, size_t position);
/* Returns the position. The caller has ended the session's transaction. */
size_t sql_bookmark_restore(const struct sql_bookmark *bookmark, struct sql_session *session);

#endif
