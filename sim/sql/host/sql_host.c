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

/* Indexed by whether the script switches the mode on. */
static const char *const journal_modes[] = {"delete", "wal"}, *const answers[] = {"no", "yes"};

static void take_mode(const struct option *option, enum sql_switch said, const char *const *values, void *options) {
    struct text error = {0};
    bool good = said == SQL_UNSAID || option == NULL || option_parse(option, values[said == SQL_ON], options, &error);
    CHECK(good);
}

void sql_host_take_modes(const struct cc_ops *algorithm, void *options, const struct sql_script *script,
                         struct sql_mistake *mistake) {
    struct sql_modes modes = sql_modes_of(script, mistake);
    take_mode(find_option(algorithm, "journal_mode"), modes.wal, journal_modes, options);
    take_mode(find_option(algorithm, "read_committed_snapshot"), modes.read_committed_snapshot, answers, options);
    take_mode(find_option(algorithm, "snapshot_isolation"), modes.snapshot_isolation, answers, options);
}

static void check_mode(const struct sql_server *server, const struct cc_ops *algorithm, const void *options,
                       const char *name, enum sql_switch said, const char *const *values) {
    const char *value = values[said == SQL_ON];
    if (said != SQL_UNSAID && find_option(algorithm, name) != NULL &&
        !option_is(algorithm->options, options, name, value)) {
        sql_refuse(server->mistake, (struct sql_place){0}, "the SQL sets %s. Add --set %s.%s=%s", name, algorithm->name,
                   name, value);
    }
}

void sql_host_check_modes(const struct sql_server *server, const struct cc_ops *algorithm, const void *options) {
    check_mode(server, algorithm, options, "journal_mode", server->modes.wal, journal_modes);
    check_mode(server, algorithm, options, "read_committed_snapshot", server->modes.read_committed_snapshot, answers);
    check_mode(server, algorithm, options, "snapshot_isolation", server->modes.snapshot_isolation, answers);
}

/* ---- The server ---- */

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
        enum level asked = !is_postgres ? own : named == LEVEL_RU ? LEVEL_RC : named == LEVEL_RR ? LEVEL_SI : named;
        server->asked[named] = (uint8_t)asked;
        server->levels |= is_postgres ? (promises >> asked & 1) << named : 0;
    }
}

void sql_host_adapt(struct sql_server *server, const struct cc_ops *algorithm, const void *options) {
    const struct cc_ops *ops = cc_variant(algorithm, options);
    enum sql_dialect dialect = server->script->values.dialect;
    const struct option *timeout = find_option(algorithm, "lock_timeout");
    timeout = timeout != NULL ? timeout : find_option(algorithm, "busy_timeout");
    CHECK(timeout == NULL || timeout->type == OPTION_DURATION);
    server->lock_timeout_ns = timeout != NULL ? *(const int64_t *)((const char *)options + timeout->offset) : -1;
    server->begins_immediate = dialect == SQL_SQLITE && find_option(algorithm, "begin") != NULL &&
                               option_is(algorithm->options, options, "begin", "immediate");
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
