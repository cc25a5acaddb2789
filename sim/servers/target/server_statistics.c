#include "sim/servers/target/server_statistics.h"

#include <string.h>

/* A plain ANALYZE would include the catalogue, and the user's tables outside a scratch schema. */
static const char postgres_tables[] =
    "SELECT c.oid::regclass, c.oid, pg_relation_size(c.oid) > 0, relkind = 'p', "
    "current_setting('server_version_num')::int >= 180000 "
    "FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'm', 'p') "
    "AND has_schema_privilege(n.oid, 'USAGE') "
    "AND (nspname = '@' OR current_database() = '@' AND nspname !~ '^(pg_|information_schema$)') "
    "ORDER BY relkind = 'p', c.oid";
enum { TABLE_NAME, TABLE_OID, TABLE_HAS_PAGES, TABLE_IS_PARTITIONED, TABLE_ACCEPTS_ONLY };

/* The partitions are analyzed before their parents, so a partition with rows has a positive count by then. */
static const char postgres_empty_partitions[] =
    "SELECT 1 FROM pg_partition_tree(@) JOIN pg_class c ON c.oid = relid WHERE isleaf AND reltuples <= 0";

/* VACUUM marks a page as all-visible only if the commit of its rows is on disk. The synchronous commit of ANALYZE
 * ensures that. Without row security, a policy causes an error instead of hiding rows. */
static const char postgres_settings[] = "SET synchronous_commit = local; SET row_security = off";
static const char postgres_defaults[] = "RESET synchronous_commit; RESET row_security";

static const char mysql_tables[] =
    "SELECT concat('`', replace(table_name, '`', '``'), '`') FROM information_schema.tables "
    "WHERE table_schema = '@' AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED')";

static const char first_row[] = "SELECT 1 FROM @ LIMIT 1";

static bool is_true(const struct server_answer *tables, size_t row, size_t column) {
    return strcmp(server_cell(tables, row, column), "t") == 0;
}

/* Updates the statistics of the table in this row of `tables`. Returns false after an error. server_ask puts its
 * last argument in place of the @. */
static bool update_in_postgres(struct server_link *link, const struct server_answer *tables, size_t row) {
    const char *name = server_cell(tables, row, TABLE_NAME);

    /* Try to read a row. If that fails, as for a materialized view WITH NO DATA, a table with pages counts as
     * filled. */
    bool has_rows = is_true(tables, row, TABLE_HAS_PAGES);
    if (server_ask(link, first_row, name)) {
        has_rows = server_rows(&link->answer) > 0;
    }

    /* An empty table gets no statistics. PostgreSQL would cache full scans of it, and keep them while the run fills it. */
    if (!has_rows) {
        return !link->answer.is_lost;
    }

    if (is_true(tables, row, TABLE_ACCEPTS_ONLY)) {
        return server_ask(link, "ANALYZE ONLY @", name) && server_ask(link, "VACUUM ONLY @", name);
    }
    if (!is_true(tables, row, TABLE_IS_PARTITIONED)) {
        return server_ask(link, "ANALYZE @", name) && server_ask(link, "VACUUM @", name);
    }

    /* Before version 18, a parent can be analyzed only together with all of its partitions. If a partition is empty,
     * the parent stays without statistics, as it does under autovacuum. */
    if (!server_ask(link, postgres_empty_partitions, server_cell(tables, row, TABLE_OID))) {
        return false;
    }
    bool has_empty_partition = server_rows(&link->answer) > 0;
    if (has_empty_partition) {
        return true;
    }
    return server_ask(link, "ANALYZE @", name);
}

bool server_statistics_update_in_mysql(struct server_link *link, const char *name) {
    bool is_empty = server_ask(link, first_row, name) && server_rows(&link->answer) == 0;
    if (is_empty) {
        return true;
    }
    return server_ask(link, "ANALYZE TABLE @", name);
}

static bool update_in_mysql(struct server_link *link, const struct server_answer *tables, size_t row) {
    return server_statistics_update_in_mysql(link, server_cell(tables, row, TABLE_NAME));
}

static bool update_each(struct server_link *link, const char *query, const char *scratch,
                        bool (*update)(struct server_link *link, const struct server_answer *tables, size_t row)) {
    if (!server_ask(link, query, scratch)) {
        return false;
    }

    /* The list must outlive the link's next statements. */
    struct server_answer tables = link->answer;
    link->answer = (struct server_answer){0};

    for (size_t row = 1; row <= server_rows(&tables); row++) {
        if (!update(link, &tables, row)) {
            server_answer_free(&tables);
            return false;
        }
    }
    server_answer_free(&tables);
    return true;
}

bool server_statistics_update(const struct server_target *target, struct server_link *link) {
    if (target->driver == &server_sqlite) {
        return server_run(link, "ANALYZE"); /* it skips empty tables itself */
    }
    if (sql_is_innodb(target->driver->dialect)) {
        return update_each(link, mysql_tables, target->scratch, update_in_mysql);
    }
    return server_run(link, postgres_settings) &&
           update_each(link, postgres_tables, target->scratch, update_in_postgres) &&
           server_run(link, postgres_defaults);
}
