#include "sim/sql/host/sql_host.h"

#include <string.h>

#include "sim/core/base/assertion.h"

const char *sql_host_algorithm(enum sql_dialect dialect) {
    static const char *const defaults[] = {
        [SQL_STANDARD] = "postgres", [SQL_POSTGRES] = "postgres",   [SQL_MYSQL] = "mysql",  [SQL_MARIADB] = "mariadb",
        [SQL_SQLITE] = "sqlite",     [SQL_SQLSERVER] = "sqlserver", [SQL_ORACLE] = "oracle"};
    return defaults[dialect];
}

static const struct option *find_option(const struct cc_ops *algorithm, const char *name) {
    return algorithm->options != NULL ? option_find(algorithm->options, name) : NULL;
}

/* ---- The options that a script decides ---- */

/* The values of an option for a mode that the script switches off or on. */
struct mode_values {
    const char *off, *on;
};

static const struct mode_values journal_modes = {.off = "delete", .on = "wal"};
static const struct mode_values answers = {.off = "no", .on = "yes"};

static void take_mode(const struct option *option, enum sql_switch said, struct mode_values values, void *options) {
    if (said == SQL_UNSAID || option == NULL) {
        return;
    }

    SCOPED_TEXT(error);
    bool is_valid = option_parse(option, said == SQL_ON ? values.on : values.off, options, &error);
    CHECK(is_valid);
}

static const struct {
    const char *name;
    const struct mode_values *values;
} mode_options[] = {
    {"journal_mode", &journal_modes}, {"read_committed_snapshot", &answers}, {"snapshot_isolation", &answers}};

bool sql_host_has_modes(const struct cc_ops *algorithm) {
    for (size_t i = 0; i < sizeof mode_options / sizeof *mode_options; i++) {
        if (find_option(algorithm, mode_options[i].name) != NULL) {
            return true;
        }
    }
    return false;
}

const char *sql_host_mode(const struct cc_ops *algorithm, const void *options, const char *name) {
    for (size_t i = 0; i < sizeof mode_options / sizeof *mode_options; i++) {
        const struct mode_values *values = mode_options[i].values;
        if (strcmp(name, mode_options[i].name) == 0) {
            return option_is(algorithm->options, options, name, values->on) ? values->on : values->off;
        }
    }
    return NULL;
}

void sql_host_take_modes(const struct cc_ops *algorithm, void *options, const struct sql_script *script,
                         struct sql_mistake *mistake) {
    struct sql_modes modes = sql_modes_of(script, mistake);
    take_mode(find_option(algorithm, "journal_mode"), modes.wal, journal_modes, options);
    take_mode(find_option(algorithm, "read_committed_snapshot"), modes.read_committed_snapshot, answers, options);
    take_mode(find_option(algorithm, "snapshot_isolation"), modes.snapshot_isolation, answers, options);
}

static void check_mode(const struct sql_server *server, const struct cc_ops *algorithm, const void *options,
                       const char *name, enum sql_switch said, struct mode_values values) {
    if (said == SQL_UNSAID || find_option(algorithm, name) == NULL) {
        return;
    }

    const char *value = said == SQL_ON ? values.on : values.off;
    if (!option_is(algorithm->options, options, name, value)) {
        sql_refuse(server->mistake, (struct sql_place){0},
                   "the SQL sets %s to %s, but %s.%s has another value. Remove one of them", name, value,
                   algorithm->name, name);
    }
}

void sql_host_check_modes(const struct sql_server *server, const struct cc_ops *algorithm, const void *options) {
    check_mode(server, algorithm, options, "journal_mode", server->modes.wal, journal_modes);
    check_mode(server, algorithm, options, "read_committed_snapshot", server->modes.read_committed_snapshot, answers);
    check_mode(server, algorithm, options, "snapshot_isolation", server->modes.snapshot_isolation, answers);
}

/* ---- The server ---- */

/* The guarantee behind PostgreSQL's name of a level. */
static enum level postgres_guarantee(enum level named) {
    switch (named) {
    case LEVEL_RU: return LEVEL_RC;
    case LEVEL_RR: return LEVEL_SI;
    default: return named;
    }
}

/* For an algorithm such as postgres-rr or innodb-rc, which models a product at one level. Only the algorithms of
 * PostgreSQL can run other levels too. */
static void translate_levels(struct sql_server *server, const struct cc_ops *ops, bool is_postgres) {
    const char *suffix = strrchr(ops->name, '-');
    enum level own = server->level;
    unsigned promises = server->levels;
    CHECK(suffix != NULL);
    (void)level_parse(suffix + 1, &server->level); /* a suffix such as -wal names no level, and changes nothing */
    server->levels = 1u << server->level;

    for (enum level named = 0; named < LEVEL_COUNT; named++) {
        enum level asked = is_postgres ? postgres_guarantee(named) : own;
        server->asked[named] = (uint8_t)asked;
        bool is_promised = (promises & (1u << asked)) != 0;
        if (is_postgres && is_promised) {
            server->levels |= 1u << named;
        }
    }
}

const struct option *sql_host_timeout_option(const struct cc_ops *algorithm) {
    const struct option *timeout = find_option(algorithm, "lock_timeout");
    return timeout != NULL ? timeout : find_option(algorithm, "busy_timeout");
}

/* Returns -1 if the algorithm has no option for it. */
static int64_t lock_timeout_ns(const struct cc_ops *algorithm, const void *options) {
    const struct option *timeout = sql_host_timeout_option(algorithm);
    if (timeout == NULL) {
        return -1;
    }

    CHECK(timeout->type == OPTION_DURATION);
    return *(const int64_t *)((const char *)options + timeout->offset);
}

void sql_host_adapt(struct sql_server *server, const struct cc_ops *algorithm, const void *options) {
    const struct cc_ops *ops = cc_variant(algorithm, options);
    enum sql_dialect dialect = server->script->values.dialect;
    server->lock_timeout_ns = lock_timeout_ns(algorithm, options);
    server->begins_immediate = dialect == SQL_SQLITE && find_option(algorithm, "begin") != NULL &&
                               option_is(algorithm->options, options, "begin", "immediate");
    server->has_wal = dialect == SQL_SQLITE &&
                      (strcmp(algorithm->name, "sqlite-wal") == 0 || product_mode(algorithm, options) != NULL);

    server->level = product_default_level(ops, options);
    server->levels = cc_levels(ops, options);
    server->refuses_levels = ops->product != NULL && dialect != SQL_SQLITE;
    for (enum level named = 0; named < LEVEL_COUNT; named++) {
        server->asked[named] = (uint8_t)named;
    }
    if (ops->product == NULL && dialect != SQL_STANDARD) {
        translate_levels(server, ops, dialect == SQL_POSTGRES);
    }
}

struct sql_server sql_host_server(struct sql_script *script, struct sql_schema *schema, struct sql_mistake *mistake,
                                  const struct cc_ops *algorithm, const void *options) {
    struct sql_server server = {.script = script, .schema = schema, .mistake = mistake};
    server.modes = sql_modes_of(script, mistake);
    sql_host_adapt(&server, algorithm, options);
    return server;
}
