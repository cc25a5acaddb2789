/* live_script.h - a script on a real server: its set-up, its connections and its invariants. */
#ifndef CCSIM_LAB_LIVE_LIVE_SCRIPT_H
#define CCSIM_LAB_LIVE_LIVE_SCRIPT_H

#include "sim/live/script/live_client.h"

struct cc_ops;

struct live_script {
    const struct live_target *target;
    struct sql_script script; /* the caller reads it verbatim */
    struct sql_mistake mistake;
    struct sql_schema schema;
    struct sql_server server;
    struct live_link *link;  /* for the set-up and the invariants */
    VECTOR(char *) greeting; /* the settings of each new connection */
};

/* Checks that the SQL stays in the scratch, empties that, and runs the set-up. Returns false after a mistake. */
bool live_script_load(struct live_script *live, const struct cc_ops *algorithm, const void *options);
void live_script_free(struct live_script *live);
struct live_link *live_script_connect(struct live_script *live); /* NULL after a mistake */
bool live_script_holds(struct live_script *live, const struct sql_invariant *invariant);

#endif
