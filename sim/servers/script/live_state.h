/* live_state.h - reads the settings of the set-up's connection, in a form that another connection can take over.
 *
 * The state is read before and after the set-up, and the difference is what the set-up has set. So it does not matter
 * which statement made a setting, or whether a later statement undid it. */
#ifndef CCSIM_SERVERS_SCRIPT_LIVE_STATE_H
#define CCSIM_SERVERS_SCRIPT_LIVE_STATE_H

#include "sim/servers/driver/live_link.h"
#include "sim/sql/read/sql_script.h"

struct live_setting {
    char *name;
    char *value;
    char *sql; /* gives a connection this value. Only a list of changes needs it */
};

struct live_state {
    struct live_setting *items;
    size_t count, capacity;
};

/* Each function returns false if the server fails. The error is then in the link's answer. */
struct live_state_reader {
    bool (*read_start)(struct live_link *link, struct live_state *start);
    /* Lists the changes in the order in which a new connection must make them. The link is of no use afterwards. */
    bool (*read_changes)(struct live_link *link, const struct sql_script *script, const struct live_state *start,
                         struct live_state *changes);
};
extern const struct live_state_reader live_state_postgres, live_state_mysql, live_state_sqlite;

const struct live_state_reader *live_state_reader_of(const struct live_link *link);
void live_state_add(struct live_state *state, const char *name, const char *value, const char *sql);
/* Adds a setting for each row of an answer with the columns name, value and SQL. */
void live_state_add_rows(struct live_state *state, const struct live_answer *answer);
/* Adds the settings of `end` that have another value in `start`. */
void live_state_add_changes(struct live_state *changes, const struct live_state *start, const struct live_state *end);
const char *live_state_value(const struct live_state *state, const char *name); /* NULL if the name is missing */
bool live_state_has(const struct live_state *state, const struct live_setting *setting); /* with the same value */
void live_state_free(struct live_state *state);
/* The text of a statement, counted through the set-up, steps, invariants and watches. NULL after the last one. */
const char *live_state_script_text(const struct sql_script *script, size_t number);

#endif
