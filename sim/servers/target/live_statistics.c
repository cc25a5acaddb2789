#include "sim/servers/target/live_statistics.h"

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

static bool is_true(const struct live_answer *tables, size_t row, size_t column) {
    return strcmp(live_cell(tables, row, column), "t") == 0;
}

static bool update_in_postgres(struct live_link *link, const struct live_answer *tables, size_t row) {
    const char *name = live_cell(tables, row, TABLE_NAME);

    /* The size decides if the table cannot be read, such as a materialized view WITH NO DATA. */
    bool has_rows = is_true(tables, row, TABLE_HAS_PAGES);
    if (live_ask(link, first_row, name)) {
        has_rows = live_rows(&link->answer) > 0;
    }
    if (!has_rows) {
        return !link->answer.is_lost;
    }

    if (is_true(tables, row, TABLE_ACCEPTS_ONLY)) {
        return live_ask(link, "ANALYZE ONLY @", name) && live_ask(link, "VACUUM ONLY @", name);
    }
    if (!is_true(tables, row, TABLE_IS_PARTITIONED)) {
        return live_ask(link, "ANALYZE @", name) && live_ask(link, "VACUUM @", name);
    }

    /* Before version 18, a parent can be analyzed only together with all of its partitions. If a partition is empty,
     * the parent stays without statistics, as it does under autovacuum. */
    if (!live_ask(link, postgres_empty_partitions, live_cell(tables, row, TABLE_OID))) {
        return false;
    }
    bool has_empty_partition = live_rows(&link->answer) > 0;
    return has_empty_partition || live_ask(link, "ANALYZE @", name);
}

static bool update_in_mysql(struct live_link *link, const struct live_answer *tables, size_t row) {
    const char *name = live_cell(tables, row, TABLE_NAME);
    bool is_empty = live_ask(link, first_row, name) && live_rows(&link->answer) == 0;
    return is_empty || live_ask(link, "ANALYZE TABLE @", name);
}

static bool update_each(struct live_link *link, const char *query, const char *scratch,
                        bool (*update)(struct live_link *link, const struct live_answer *tables, size_t row)) {
    if (!live_ask(link, query, scratch)) {
        return false;
    }

    /* The list must outlive the link's next statements. */
    struct live_answer tables = link->answer;
    link->answer = (struct live_answer){0};

    bool good = true;
    for (size_t row = 1; good && row <= live_rows(&tables); row++) {
        good = update(link, &tables, row);
    }
    live_answer_free(&tables);
    return good;
}

bool live_statistics_update(const struct live_target *target, struct live_link *link) {
    if (target->driver == &live_sqlite) {
        return live_run(link, "ANALYZE"); /* it skips empty tables itself */
    }
    if (sql_is_innodb(target->driver->dialect)) {
        return update_each(link, mysql_tables, target->scratch, update_in_mysql);
    }
    return live_run(link, postgres_settings) &&
           update_each(link, postgres_tables, target->scratch, update_in_postgres) && live_run(link, postgres_defaults);
}
