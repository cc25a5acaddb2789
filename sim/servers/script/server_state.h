/* server_state.h - reads the settings of the set-up's connection, in a form that another connection can take over.
 *
 * The state is read before and after the set-up, and the difference is what the set-up has set. So it does not matter
 * which statement made a setting, or whether a later statement undid it. */
#ifndef CCSIM_SERVERS_SCRIPT_SERVER_STATE_H
#define CCSIM_SERVERS_SCRIPT_SERVER_STATE_H

#include "sim/servers/driver/server_link.h"
#include "sim/sql/read/sql_script.h"

struct server_setting {
    char *name;
    char *value;
    char *sql; /* gives a connection this value. Only a list of changes needs it */
};

struct server_state {
    struct server_setting *items;
    size_t count, capacity;
};

/* Each function returns false if the server fails. The error is then in the link's answer. */
struct server_state_reader {
    bool (*read_start)(struct server_link *link, struct server_state *start);
    /* Lists the changes in the order in which a new connection must make them. The link is of no use afterwards. */
    bool (*read_changes)(struct server_link *link, const struct sql_script *script, const struct server_state *start,
                         struct server_state *changes);
};
extern const struct server_state_reader server_state_postgres, server_state_mysql, server_state_sqlite;

const struct server_state_reader *server_state_reader_of(const struct server_link *link);
void server_state_add(struct server_state *state, const char *name, const char *value, const char *sql);
/* Adds a setting for each row of an answer with the columns name, value and SQL. */
void server_state_add_rows(struct server_state *state, const struct server_answer *answer);
/* Adds the settings of `end` that have another value in `start`. */
void server_state_add_changes(struct server_state *changes, const struct server_state *start,
                              const struct server_state *end);
const char *server_state_value(const struct server_state *state, const char *name); /* NULL if the name is missing */
bool server_state_has(const struct server_state *state, const struct server_setting *setting); /* with the same value */
void server_state_free(struct server_state *state);
/* The text of a statement, counted through the set-up, steps, invariants and watches. NULL after the last one. */
const char *server_state_script_text(const struct sql_script *script, size_t number);

#endif
