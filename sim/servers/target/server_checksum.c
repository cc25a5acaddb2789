#include "sim/servers/target/server_checksum.h"

#include <stdio.h>
#include <string.h>

#include "sim/core/base/digest.h"

/* ---- The queries ---- */

/* A row of these lists has a table that can be reloaded alone, or NULL, and then the queries of one checksum. */

/* Each write gives its row a new xmin, and a template keeps the old ones. The size shows writes that were rolled back.
 * The catalogs show DDL, and autovacuum changes only their statistics. Small tables come first, because the first
 * difference ends the comparison. */
static const char postgres_checksums[] =
    "SET row_security = off; SELECT NULL, format(CASE WHEN relkind = 'S' THEN 'SELECT last_value, is_called FROM %s' "
    "WHEN c.oid < 16384 THEN 'SELECT count(*), sum(xmin::text::int8) FROM %s' "
    "ELSE 'SELECT count(*), sum(xmin::text::int8), pg_relation_size(%2$s) FROM ONLY %1$s' END, "
    "format('%I.%I', nspname, relname), c.oid) "
    "FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'm', 'S') AND relispopulated "
    "AND relpersistence <> 't' AND (c.oid >= 16384 OR nspname = 'pg_catalog' AND NOT relisshared "
    "AND relname NOT IN ('pg_statistic', 'pg_statistic_ext_data')) "
    "AND has_table_privilege(c.oid, 'SELECT') ORDER BY c.oid < 16384, pg_relation_size(c.oid), c.oid";

/* The first row notices new and dropped objects. SHOW CREATE TABLE has the next value of AUTO_INCREMENT, which a
 * rollback does not undo. */
static const char mysql_checksums[] =
    "SELECT NULL, 'SELECT table_name, table_type FROM information_schema.tables WHERE table_schema = database() "
    "ORDER BY 1', "
    "'SELECT table_name, view_definition FROM information_schema.views WHERE table_schema = database() ORDER BY 1', "
    "'SELECT routine_name, routine_definition FROM information_schema.routines WHERE routine_schema = database() "
    "ORDER BY 1, 2', "
    "'SELECT trigger_name, event_object_table, event_manipulation, action_timing, action_statement "
    "FROM information_schema.triggers WHERE trigger_schema = database() ORDER BY 1', "
    "'SELECT event_name FROM information_schema.events WHERE event_schema = database() ORDER BY 1' "
    "UNION ALL SELECT name, concat('CHECKSUM TABLE ', name), concat('SHOW CREATE TABLE ', name), NULL, NULL, NULL "
    "FROM (SELECT concat('`', replace(table_name, '`', '``'), '`') AS name FROM information_schema.tables "
    "WHERE table_schema = database() AND table_type <> 'VIEW') AS t";

static struct server_checksums list_checksums(struct server_link *link) {
    struct server_checksums checksums = {0};
    if (!server_run(link, link->driver == &server_postgres ? postgres_checksums : mysql_checksums)) {
        return checksums;
    }

    const struct server_answer *answer = &link->answer;
    for (size_t row = 1; row <= server_rows(answer); row++) {
        const char *table = server_cell(answer, row, 0);
        struct server_checksum checksum = {.table = table != NULL ? mem_string(table) : NULL};
        for (size_t column = 1; column < answer->columns && server_cell(answer, row, column) != NULL; column++) {
            vector_push(&checksum.queries, mem_string(server_cell(answer, row, column)));
        }
        vector_push(&checksums, checksum);
    }
    return checksums;
}

static bool read_value(const struct server_checksum *checksum, struct server_link *link, uint64_t *value) {
    *value = 0;
    for (size_t i = 0; i < checksum->queries.count; i++) {
        if (!server_run(link, checksum->queries.items[i])) {
            return false;
        }
        *value = server_answer_digest(*value, &link->answer);
    }
    return true;
}

/* ---- SQLite ---- */

/* A run may have switched to WAL. The way back also moves the log into the file, but raises the counters of its header. */
static bool read_sqlite(const struct server_target *target, uint64_t *value) {
    enum { CHANGE_COUNTER_AT = 24, VALID_FOR_AT = 92, COUNTER_BYTES = 4, BLOCK_WORDS = 1 << 13 };
    SCOPED_TEXT(ignored);
    struct server_link *link = server_connect(target, /* in_scratch */ true, &ignored);
    bool is_in_one_file = link != NULL && server_run(link, "PRAGMA journal_mode = delete");
    server_disconnect(link);
    FILE *file = is_in_one_file ? fopen(target->url.bytes, "re") : NULL;
    if (file == NULL) {
        return false;
    }

    *value = 0;
    uint64_t words[BLOCK_WORDS];
    for (bool has_header = true; !feof(file) && !ferror(file); has_header = false) {
        size_t count = fread(words, sizeof *words, BLOCK_WORDS, file);
        if (has_header) {
            memset((char *)words + CHANGE_COUNTER_AT, 0, COUNTER_BYTES);
            memset((char *)words + VALID_FOR_AT, 0, COUNTER_BYTES);
        }
        for (size_t i = 0; i < count; i++) {
            *value = digest_add(*value, words[i]);
        }
    }
    bool is_read = !ferror(file);
    fclose(file);
    return is_read;
}

/* ---- All products ---- */

struct server_checksums server_checksums_take(const struct server_target *target) {
    struct server_checksums checksums = {0};
    if (target->driver == &server_sqlite) {
        struct server_checksum of_file = {0};
        if (read_sqlite(target, &of_file.value)) {
            vector_push(&checksums, of_file);
        }
        return checksums;
    }

    SCOPED_TEXT(ignored);
    struct server_link *link = server_connect_untimed(target, &ignored);
    if (link != NULL) {
        checksums = list_checksums(link);
    }
    for (size_t i = 0; i < checksums.count; i++) {
        if (!read_value(&checksums.items[i], link, &checksums.items[i].value)) {
            server_checksums_free(&checksums);
        }
    }
    server_disconnect(link);
    return checksums;
}

static bool compare_on_server(const struct server_checksums *checksums, struct server_link *link,
                              struct server_names *changed_tables) {
    /* Without row security, a policy causes an error instead of hiding rows. */
    if (link->driver == &server_postgres && !server_run(link, "SET row_security = off")) {
        return false;
    }

    for (size_t i = 0; i < checksums->count; i++) {
        const struct server_checksum *checksum = &checksums->items[i];
        uint64_t value;
        if (read_value(checksum, link, &value) && value == checksum->value) {
            continue;
        }
        if (checksum->table == NULL) {
            return false;
        }
        vector_push(changed_tables, mem_string(checksum->table));
    }
    return true;
}

bool server_checksums_compare(const struct server_checksums *checksums, const struct server_target *target,
                              struct server_names *changed_tables) {
    if (checksums->count == 0) {
        return false;
    }
    if (target->driver == &server_sqlite) {
        uint64_t value;
        return read_sqlite(target, &value) && value == checksums->items[0].value;
    }

    SCOPED_TEXT(ignored);
    struct server_link *link = server_connect_untimed(target, &ignored);
    bool knows_all_changes = link != NULL && compare_on_server(checksums, link, changed_tables);
    server_disconnect(link);
    return knows_all_changes;
}

void server_checksums_free(struct server_checksums *checksums) {
    for (size_t i = 0; i < checksums->count; i++) {
        mem_free(checksums->items[i].table);
        server_names_free(&checksums->items[i].queries);
    }
    vector_free(checksums);
}
