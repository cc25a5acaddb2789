/* live_target.h - the database that --on names, from live_open to live_close.
 *
 * The process that calls live_open owns the scratch database and any temporary server, and removes them in live_close.
 * Its forked workers may call the other functions, and may be killed at any time. */
#ifndef CCSIM_SERVERS_TARGET_LIVE_TARGET_H
#define CCSIM_SERVERS_TARGET_LIVE_TARGET_H

#include "sim/servers/driver/live_names.h"
#include "sim/servers/target/live_server.h"

#define LIVE_TARGETS \
    "postgres, mysql or mariadb for a temporary server, sqlite, postgresql://..., mysql://... or env:NAME"

/* What the command line says. */
struct live_order {
    const char *word;     /* the value of --on */
    bool has_two_targets; /* an earlier --on had another value */
    bool existing_tables; /* work in the database of the URL, without a set-up */
    bool yes;             /* the user agrees to each question of live_consent.h */
    bool allows_drop;     /* the SQL may drop and truncate existing objects */
    bool is_second;       /* --against has named the server, and not --on */
    bool prepares;        /* timed runs send prepared statements */
    bool reloads;         /* each run repeats the set-up, even a slow one */
    bool has_one_run;
    bool skips_watches; /* a calibration measures only what the model runs */
    bool skips_sync;    /* nothing is timed, so a temporary database need not wait for the disk */
    size_t connections; /* the most connections that the caller's clients need at one time */
};

/* Connections besides the clients' and `control`: for the set-up, for sampling waits, and for live_end. */
enum { LIVE_SPARE_CONNECTIONS = 3 };

struct live_target {
    struct live_order order;
    const struct live_driver *driver;
    struct text version;   /* "MariaDB 10.11.6" */
    struct text collation; /* the default collation of the URL's database, or empty */
    struct text settings;  /* a line NAME=VALUE for each recorded setting, as the URL's database has it */
    bool is_bad_usage; /* live_open failed because of the command line (exit code 2), not because of the system (3) */
    struct text url;   /* may hold a password: never print it */
    /* The name of the scratch database. It also identifies ccsim's connections, so it is set with existing tables
     * too. */
    char scratch[48];
    bool is_schema; /* the scratch is only a schema, because the user may not create a database */
    bool is_created;
    bool is_admitted;          /* live_consent_obtain has accepted the user's SQL */
    int claim;                 /* the socket of live_claim.h, or -1 */
    int64_t room;              /* the most clients that the limits on connections admit; 0 for SQLite */
    struct live_names others;  /* the names of schemas or databases that the SQL must not reach */
    struct live_link *control; /* the owning process's connection, which marks the scratch as in use; NULL for SQLite */
    struct live_folder folder; /* the folder of SQLite's file or of a temporary server */
    struct live_server server;
    struct live_templates *templates; /* live_template.h */
};

/* Whether the value of --on has the form of a target. */
bool live_is_target(const char *word);
/* Checks the command line's choices without connecting. live_open does this too. The message never quotes a URL. */
bool live_order_check(const struct live_order *order, struct text *error);
/* Returns the product that --on names, after live_order_check. A URL of MySQL may lead to MariaDB, and the other way
 * round. */
enum sql_dialect live_order_dialect(const struct live_order *order);
/* live_close must follow in either case. Signals are held in between: after a failure or after live_close,
 * live_interrupted tells whether the exit code is 130. */
bool live_open(struct live_target *target, const struct live_order *order, struct text *error);
void live_close(struct live_target *target);
/* Returns the name of the algorithm that models this server. */
const char *live_algorithm(const struct live_target *target);

/* Connects to the scratch or the existing tables. Without `in_scratch`, it connects to the database of the URL. */
struct live_link *live_connect(const struct live_target *target, bool in_scratch, struct text *error);
/* Ends connections whose statements may still run or wait, and returns when the server has rolled them back. It opens
 * a connection for this, so pass all links at once. NULL entries are allowed. live_disconnect must still follow. */
void live_end(const struct live_target *target, struct live_link *const *links, size_t count);

#endif
