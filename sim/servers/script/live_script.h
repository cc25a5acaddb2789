/* live_script.h - a script on a real server: its set-up, its connections and its invariants. */
#ifndef CCSIM_SERVERS_SCRIPT_LIVE_SCRIPT_H
#define CCSIM_SERVERS_SCRIPT_LIVE_SCRIPT_H

#include "sim/servers/guard/live_consent.h"
#include "sim/servers/script/live_client.h"
#include "sim/servers/script/live_state.h"
#include "sim/servers/target/live_target.h"

struct cc_ops;

struct live_script {
    /* The caller sets these six. It reads the script verbatim. */
    const struct live_target *target;
    struct sql_script script;
    bool skips_statistics; /* no ANALYZE follows the set-up */
    int64_t until_ns;      /* a play stops at this time of live_now_ns; 0: never */
    uint64_t setup_seed;   /* for the random values of the set-up; 0: those of the model */
    uint64_t template_key; /* loads with the same key may start from a copy of the first one; 0: no copy is made */

    struct sql_mistake mistake;
    bool is_lost;      /* the mistake is a failure of the server or the connection (exit code 3), not of the SQL (2) */
    bool has_shortage; /* with `is_lost`: the failure is a full disk or a lack of memory */
    struct sql_schema schema;
    struct sql_server server;
    struct live_link *link;      /* the connection that runs the set-up and the invariants */
    VECTOR(char *) options;      /* the statements that give a connection the model's options */
    struct live_state inherited; /* the settings that a client takes over from the set-up */
    bool *starts_false;          /* for each invariant: whether it is false right after the set-up */

    /* These are read back from a client's connection. */
    enum level level;
    struct text settings; /* a line NAME=VALUE for each recorded setting */
    struct text notes;    /* a line for each setting that may not be what the user expects */
};

/* Calls live_consent_obtain. A command must admit the user's script before it loads that script or a variant of it. */
bool live_script_admit(struct live_script *live, struct live_target *target, const struct live_file *files,
                       size_t file_count);
/* Empties the scratch, and runs the set-up, or restores its template. It may be called again. */
bool live_script_load(struct live_script *live, const struct cc_ops *algorithm, const void *options);
/* False after a mistake, an interruption or `until_ns`. */
bool live_script_goes_on(const struct live_script *live);
void live_script_free(struct live_script *live);
struct live_link *live_script_connect(struct live_script *live); /* connects a client; NULL after a mistake */
/* Connects like a client, but without timeouts. For ccsim's own work. */
struct live_link *live_script_connect_own(struct live_script *live);
void live_script_disconnect(struct live_script *live); /* closes live->link */
void live_script_print_notes(const struct live_script *live);
bool live_script_holds(struct live_script *live, const struct sql_invariant *invariant);
/* If the link's latest answer is an error, records it in live->mistake. */
void live_script_take_error(struct live_script *live, const struct live_link *link, struct sql_place place);

#endif
