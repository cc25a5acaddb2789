/* live_scratch.c - reads the target, and creates, empties and drops the scratch database.
 *
 * A scratch has a random name of a fixed form. It is in use as long as a connection carries that name: as its
 * application_name in PostgreSQL, and as a lock in MySQL. Any other one is left over from a process that was killed. */
#include <errno.h>
#include <ftw.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include "sim/live/driver/live_link.h"
#include "sim/play/sql/sql_level.h"

#define IS_SCRATCH      "'^ccsim_scratch_[0-9a-f]{16}$'"
#define IS_UNUSED(name) " AND NOT EXISTS (SELECT FROM pg_stat_activity WHERE application_name = " name ")"
#define MARK            "'ccsim may drop this'"

static const char postgres_leftovers[] =
    "SELECT 'DROP DATABASE ' || datname FROM pg_database d WHERE datname ~ " IS_SCRATCH
    " AND pg_get_userbyid(datdba) = current_user AND shobj_description(oid, 'pg_database') = " MARK IS_UNUSED(
        "d.datname") " UNION ALL SELECT 'DROP SCHEMA ' || nspname || ' CASCADE' FROM pg_namespace "
                     "WHERE nspname ~ " IS_SCRATCH " AND pg_get_userbyid(nspowner) = current_user "
                     "AND obj_description(oid, 'pg_namespace') = " MARK IS_UNUSED("nspname");
static const char mysql_leftovers[] = "SELECT concat('DROP DATABASE ', schema_name) FROM information_schema.schemata "
                                      "WHERE schema_name REGEXP " IS_SCRATCH " AND is_free_lock(schema_name)";

static bool starts(const char *text, const char *prefix) { return strncmp(text, prefix, strlen(prefix)) == 0; }

static bool has_password(const char *word) {
    const char *user = strstr(word, "://") != NULL ? strstr(word, "://") + 3 : word, *at = strrchr(user, '@');
    return strcasestr(word, "password=") != NULL || (at != NULL && memchr(user, ':', (size_t)(at - user)) != NULL);
}

static bool make_folder(struct live_target *target, struct text *error) {
    text_add(&target->folder, "%s/ccsim-XXXXXX", getenv("TMPDIR") != NULL ? getenv("TMPDIR") : "/tmp");
    if (mkdtemp(target->folder.bytes) == NULL) {
        text_add(error, "%s: %s", target->folder.bytes, strerror(errno));
        text_clear(&target->folder);
        return false;
    }
    return true;
}

static bool read_word(struct live_target *target, const char *word, struct text *error) {
    if (has_password(word)) {
        text_add(error, "other users can see a password on the command line. Put it into ~/.pgpass or ~/.my.cnf, or "
                        "put the URL into a variable and write --on env:NAME");
        return false;
    }
    const char *url = starts(word, "env:") ? getenv(word + 4) : word;
    if (url == NULL) {
        text_add(error, "the variable %s is not set", word + 4);
        return false;
    }
    if (strcmp(url, "postgres") == 0) {
        target->driver = &live_postgres;
        return make_folder(target, error) && live_server_start(target, error);
    }
    if (strcmp(url, "sqlite") == 0) {
        target->driver = &live_sqlite;
        bool good = make_folder(target, error);
        text_add(&target->url, "%s/scratch.db", text_string(&target->folder));
        return good;
    }
    target->driver = starts(url, "postgresql://") || starts(url, "postgres://") ? &live_postgres
                     : starts(url, "mysql://")                                  ? &live_mysql
                                                                                : NULL;
    text_add(&target->url, "%s", url);
    text_add(error, "%s", target->driver == NULL ? "write " LIVE_TARGETS : "");
    return target->driver != NULL;
}

/* Runs each row of the query's result as a statement. */
static bool run_each(struct live_link *link, const char *query, const char *word, const char *note) {
    bool good = live_ask(link, query, word);
    VECTOR(char *) statements = {0};
    for (size_t row = 1; good && row <= live_rows(&link->answer); row++) {
        vector_push(&statements, mem_string(live_cell(&link->answer, row, 0)));
    }
    for (size_t i = 0; i < statements.count; i++) {
        good = good && live_run(link, statements.items[i]);
        if (good && note != NULL) {
            fprintf(stderr, "ccsim: %s: %s\n", note, statements.items[i]);
        }
        mem_free(statements.items[i]);
    }
    vector_free(&statements);
    return good;
}

static bool list_others(struct live_target *target, const char *query) {
    bool good = live_ask(target->control, query, target->scratch);
    for (size_t row = 1; good && row <= live_rows(&target->control->answer); row++) {
        vector_push(&target->others, mem_string(live_cell(&target->control->answer, row, 0)));
    }
    return good;
}

static bool create(struct live_target *target) {
    struct live_link *link = target->control;
    const char *name = target->scratch, *note = "an earlier ccsim was killed, so this one cleaned up";
    if (target->driver == &live_mysql) {
        run_each(link, mysql_leftovers, "", note);
        return list_others(target, "SELECT schema_name FROM information_schema.schemata") &&
               live_ask(link, "DO get_lock('@', 0)", name) &&
               (target->is_created = live_ask(link, "CREATE DATABASE @", name));
    }
    run_each(link, postgres_leftovers, "", note);
    if ((target->is_created = live_ask(link, "CREATE DATABASE @ TEMPLATE template0", name))) {
        return live_ask(link, "COMMENT ON DATABASE @ IS " MARK, name);
    }
    target->is_schema = true;
    return list_others(target, "SELECT nspname FROM pg_namespace WHERE nspname <> 'pg_catalog'") &&
           (target->is_created = live_ask(link, "CREATE SCHEMA @; COMMENT ON SCHEMA @ IS " MARK, name));
}

bool live_open(struct live_target *target, const struct live_order *order, struct text *error) {
    const char *word = order->word;
    *target = (struct live_target){.order = *order};
    sigset_t held;
    sigemptyset(&held);
    sigaddset(&held, SIGINT);
    sigaddset(&held, SIGTERM);
    sigaddset(&held, SIGHUP);
    sigprocmask(SIG_BLOCK, &held, &target->signals);
    signal(SIGPIPE, SIG_IGN);
    uint64_t bits = 0;
    if (getrandom(&bits, sizeof bits, 0) < 0) {
        bits = (uint64_t)live_now_ns();
    }
    snprintf(target->scratch, sizeof target->scratch, "ccsim_scratch_%016" PRIx64, bits);
    if (!read_word(target, word, error) || (target->control = live_connect(target, false, error)) == NULL) {
        return false;
    }
    if (live_run(target->control, target->driver->version)) {
        text_add(&target->version, "%s", live_cell(&target->control->answer, 1, 0));
    }
    if (target->driver != &live_sqlite && !create(target)) {
        text_add(error, "cannot create a scratch database: %s", text_string(&target->control->answer.message));
        return false;
    }
    return true;
}

static int remove_entry(const char *path, const struct stat *facts, int kind, struct FTW *place) {
    (void)facts, (void)kind;
    return place->level > 0 ? remove(path) : 0;
}

static void empty_folder(const struct live_target *target) {
    nftw(target->folder.bytes, remove_entry, 16, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
}

/* A server does not notice that a client is gone while its statement waits. */
static void end_clients(const struct live_target *target, struct live_link *link) {
    run_each(link,
             target->driver == &live_mysql
                 ? "SELECT concat('KILL ', id) FROM information_schema.processlist WHERE db = '@'"
                 : "SELECT 'SELECT pg_terminate_backend(' || pid || ')' FROM pg_stat_activity "
                   "WHERE application_name = '@' AND pid <> pg_backend_pid()",
             target->scratch, NULL);
}

struct live_link *live_reset(const struct live_target *target, struct text *error) {
    if (target->driver == &live_sqlite) {
        empty_folder(target);
    }
    struct live_link *link = live_connect(target, true, error);
    bool good = link == NULL || target->driver == &live_sqlite;
    if (!good && target->driver == &live_mysql) {
        good = live_ask(link, "DROP DATABASE @", target->scratch) &&
               live_ask(link, "CREATE DATABASE @", target->scratch) && live_ask(link, "USE @", target->scratch);
    } else if (!good && target->is_schema) {
        good = live_ask(link, "DROP SCHEMA @ CASCADE; CREATE SCHEMA @; COMMENT ON SCHEMA @ IS " MARK, target->scratch);
    } else if (!good) { /* DROP DATABASE would force a checkpoint of the whole server */
        good = run_each(link,
                        "SELECT format('DROP SCHEMA %I CASCADE', nspname) FROM pg_namespace WHERE nspname !~ "
                        "'^(pg_|information_schema$)' AND current_database() = '@'",
                        target->scratch, NULL) &&
               live_run(link, "CREATE SCHEMA public");
    }
    if (!good) {
        text_add(error, "cannot empty the scratch database: %s", text_string(&link->answer.message));
        live_disconnect(link);
        return NULL;
    }
    return link;
}

/* It uses a new connection, because the server may have closed the idle one. */
static void drop(struct live_target *target) {
    struct text error = {0};
    const char *sql = target->is_schema               ? "DROP SCHEMA IF EXISTS @ CASCADE"
                      : target->driver == &live_mysql ? "DROP DATABASE IF EXISTS @"
                                                      : "DROP DATABASE IF EXISTS @ WITH (FORCE)";
    struct live_link *link = live_connect(target, false, &error);
    if (link != NULL) {
        end_clients(target, link);
    }
    if (link == NULL || !live_ask(link, sql, target->scratch)) {
        fprintf(stderr, "ccsim: %s is left on the server. The next `--on' removes it\n", target->scratch);
    }
    live_disconnect(link);
    text_free(&error);
}

void live_close(struct live_target *target) {
    live_disconnect(target->control);
    if (target->is_created && target->server == 0) {
        drop(target);
    }
    live_server_stop(target);
    if (target->folder.length > 0) {
        empty_folder(target);
        rmdir(target->folder.bytes);
    }
    for (size_t i = 0; i < target->others.count; i++) {
        mem_free(target->others.items[i]);
    }
    vector_free(&target->others);
    text_free(&target->url);
    text_free(&target->version);
    text_free(&target->folder);
    fflush(NULL);
    sigprocmask(SIG_SETMASK, &target->signals, NULL);
}

const char *live_algorithm(const struct live_target *target) { return sql_level_algorithm(target->driver->dialect); }

bool live_is_target(const char *word) {
    size_t scheme = strspn(word, "abcdefghijklmnopqrstuvwxyz");
    return starts(word + scheme, "://") || starts(word, "env:") || strcmp(word, "postgres") == 0 ||
           strcmp(word, "mysql") == 0 || strcmp(word, "mariadb") == 0 || strcmp(word, "sqlite") == 0;
}
