/* server_play.h - plays steps on a real server, by the rules of sql_play.h, and records what the server did.
 *
 * Differs from the model:
 *   - Time passes on a server, so a short timeout can fire between any two steps.
 *   - The player waits only for timeouts that the file has set. InnoDB's default of 50 s is too long.
 *   - The invariants are tested when the server is quiet again after a commit, unless a lock blocks their query. */
#ifndef CCSIM_SERVERS_PLAY_SERVER_PLAY_H
#define CCSIM_SERVERS_PLAY_SERVER_PLAY_H

#include "sim/servers/script/server_script.h"
#include "sim/sql/play/sql_play.h"

struct server_play {
    /* The caller may set the fields up to `host`. */
    bool is_explored;  /* sessions give up as with `gives_up` in sql_play.h, and a timeout of a second counts as long */
    bool skips_tables; /* the record gets no final rows */
    /* This many steps at the end of the script are not played in their order: all sessions send them at the same time. */
    size_t overlapping_steps;
    /* Selects the steps whose records get `table_timeout_ns`. May be NULL. */
    bool (*is_ddl)(const struct sql_script *script, const struct sql_statement *statement);
    /* Replaces the random functions, as in struct sql_session. */
    int64_t (*draws)(struct sql_session *session, int64_t low, int64_t high);
    void *host;

    struct sql_play record; /* free it with sql_play_free, before the script */
    const char **sent;      /* for each step: its text with the values of its variables, or NULL if it was not sent */
};

/* Plays the script, which must be freshly loaded with the algorithm.
 * Returns false unless server_script_goes_on. Free the record in either case. */
bool server_play_run(struct server_play *play, struct server_script *instance, const struct cc_ops *algorithm);

#endif
