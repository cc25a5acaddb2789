#include "sim/servers/explore/server_backup.h"

#include "sim/core/base/digest.h"

/* Each table or sequence has a row of SQL statements with these columns. SAVE runs once. The results of the two probes
 * change when the object changes. The statements from RESTORE on then restore it, and an object without them cannot be
 * restored. TRIGGERS lists the triggers to drop during the restore. */
enum { SAVE, PROBE, SECOND_PROBE, TRIGGERS, RESTORE };

/* Switching the triggers off needs a right of its own. With row_security = off, a policy causes an error instead of
 * hiding rows. The last object fails if a trigger fires anyway, and notices DDL. */
static const char postgres_objects[] =
    "SET session_replication_role = replica; SET row_security = off; "
    "SET default_transaction_isolation = 'read committed'; "
    "WITH own AS (SELECT oid, oid::regclass AS name, relkind, (SELECT string_agg(quote_ident(attname), ',') "
    "FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '') AS list "
    "FROM pg_class c WHERE oid >= 16384 AND relkind IN ('r', 'S', 'm') AND current_database() = '@') "
    "SELECT format('CREATE TEMP TABLE ccsim_%s AS TABLE ONLY %s', oid, name), "
    "format(CASE relkind WHEN 'S' THEN 'TABLE %s' ELSE 'SELECT count(*), max(xmin::text::int8) FROM ONLY %s' END, name), "
    "NULL, NULL, format(CASE relkind WHEN 'S' THEN 'SELECT setval(%1$s, last_value, is_called) FROM ccsim_%1$s' ELSE "
    "'DELETE FROM ONLY %2$s; INSERT INTO %2$s (%3$s) OVERRIDING SYSTEM VALUE SELECT %3$s FROM ccsim_%1$s' END, "
    "oid, name, list) FROM own UNION ALL "
    "SELECT 'SELECT 1 / (count(*) = 0)::int FROM pg_trigger WHERE tgenabled IN (''A'', ''R'')', "
    "'SELECT sum(xmin::text::int8) FROM pg_class WHERE relpersistence <> ''t''', NULL, NULL, NULL";

/* SHOW CREATE TABLE has the next value of AUTO_INCREMENT, which a rollback does not undo. TRUNCATE fails for MariaDB's
 * sequences and versioned tables. */
static const char innodb_objects[] =
    "SELECT concat('CREATE TEMPORARY TABLE ', spare, ' AS SELECT ', list, ' FROM ', name), "
    "concat('SELECT count(*), sum(crc32(sha2(concat(', cells, '), 256))) FROM ', name), concat('SHOW CREATE TABLE ', name), "
    "concat('SELECT replace(trigger_name, ''`'', ''``'') FROM information_schema.triggers "
    "WHERE event_object_schema = ''@'' AND "
    "event_object_table = ', quote(table_name), ' ORDER BY action_order'), concat('TRUNCATE ', name), "
    "concat('INSERT INTO ', name, ' (', list, ') SELECT * FROM ', spare), "
    "concat('ALTER TABLE ', name, ' AUTO_INCREMENT = ', auto_increment), concat('ANALYZE TABLE ', name) "
    "FROM information_schema.tables JOIN (SELECT table_name, "
    "concat('`', replace(table_name, '`', '``'), '`') AS name, "
    "concat('ccsim_', crc32(table_name)) AS spare, group_concat('`', replace(column_name, '`', '``'), '`') AS list, "
    "group_concat('quote(CAST(`', replace(column_name, '`', '``'), '` AS BINARY))') AS cells "
    "FROM information_schema.columns "
    "WHERE table_schema = '@' AND coalesce(generation_expression, '') = '' GROUP BY table_name) AS c USING (table_name) "
    "WHERE table_schema = '@' AND table_type <> 'VIEW' "
    "UNION ALL SELECT NULL, 'SHOW TABLES', NULL, NULL, NULL, NULL, NULL, NULL";
static const char innodb_settings[] =
    "SET foreign_key_checks = 0, sql_mode = 'NO_AUTO_VALUE_ON_ZERO', group_concat_max_len = 1000000";

/* The caller frees the answer. */
static struct server_answer take_answer(struct server_link *link) {
    struct server_answer answer = link->answer;
    link->answer = (struct server_answer){.is_lost = answer.is_lost};
    return answer;
}

static bool run(const struct server_backup *backup, size_t object, size_t column) {
    const char *sql = server_cell(&backup->objects, object, column);
    server_answer_clear(&backup->link->answer);
    return sql == NULL || server_run(backup->link, sql);
}

static bool probe(const struct server_backup *backup, size_t object, uint64_t *digest) {
    const struct text *bytes = &backup->link->answer.bytes;
    *digest = 0;
    for (size_t column = PROBE; column <= SECOND_PROBE; column++) {
        if (!run(backup, object, column)) {
            return false;
        }
        for (size_t i = 0; i < bytes->length; i++) {
            *digest = digest_add(*digest, (unsigned char)bytes->bytes[i]);
        }
    }
    return true;
}

/* The triggers of one table of MySQL. */
struct server_triggers {
    struct server_answer names;
    VECTOR(struct server_answer) definitions; /* the answers to SHOW CREATE TRIGGER */
};

static bool drop_triggers(struct server_link *link, struct server_triggers *triggers) {
    for (size_t row = 1; row <= server_rows(&triggers->names); row++) {
        const char *name = server_cell(&triggers->names, row, 0);
        if (!server_ask(link, "SHOW CREATE TRIGGER `@`", name)) {
            return false;
        }
        vector_push(&triggers->definitions, take_answer(link));

        if (!server_ask(link, "DROP TRIGGER `@`", name)) {
            return false;
        }
    }
    return true;
}

static bool create_triggers(struct server_link *link, const struct server_triggers *triggers) {
    enum { MODE_COLUMN = 1, STATEMENT_COLUMN = 2 };
    for (size_t i = 0; i < triggers->definitions.count; i++) {
        const struct server_answer *definition = &triggers->definitions.items[i];
        if (!server_ask(link, "SET sql_mode = '@'", server_cell(definition, 1, MODE_COLUMN))) {
            return false;
        }
        if (!server_run(link, server_cell(definition, 1, STATEMENT_COLUMN))) {
            return false;
        }
        if (!server_run(link, innodb_settings)) {
            return false;
        }
    }
    return true;
}

static void free_triggers(struct server_triggers *triggers) {
    for (size_t i = 0; i < triggers->definitions.count; i++) {
        server_answer_free(&triggers->definitions.items[i]);
    }
    vector_free(&triggers->definitions);
    server_answer_free(&triggers->names);
}

static bool restore_without_triggers(const struct server_backup *backup, size_t object,
                                     struct server_triggers *triggers) {
    if (!drop_triggers(backup->link, triggers)) {
        return false;
    }
    for (size_t column = RESTORE; column < backup->objects.columns; column++) {
        if (!run(backup, object, column)) {
            return false;
        }
    }
    return create_triggers(backup->link, triggers);
}

/* Returns whether the object now has the contents of the backup. */
static bool restore_if_changed(const struct server_backup *backup, size_t object) {
    uint64_t digest;
    if (!probe(backup, object, &digest)) {
        return false;
    }
    if (digest == backup->digests[object]) {
        return true;
    }

    bool can_be_restored = server_cell(&backup->objects, object, RESTORE) != NULL;
    if (!can_be_restored || !run(backup, object, TRIGGERS)) {
        return false;
    }

    struct server_triggers triggers = {.names = take_answer(backup->link)};
    bool is_restored = restore_without_triggers(backup, object, &triggers);
    free_triggers(&triggers);
    if (!is_restored) {
        return false;
    }

    /* Take a new digest, because restored rows have a new xmin in PostgreSQL. */
    return probe(backup, object, &backup->digests[object]);
}

static bool save_objects(struct server_backup *backup, const struct server_target *target) {
    bool is_postgres = target->driver == &server_postgres;
    if (!is_postgres && !server_run(backup->link, innodb_settings)) {
        return false;
    }
    if (!server_ask(backup->link, is_postgres ? postgres_objects : innodb_objects, target->scratch)) {
        return false;
    }

    backup->objects = take_answer(backup->link);
    backup->digests = mem_new(server_rows(&backup->objects) + 1, sizeof *backup->digests);
    for (size_t object = 1; object <= server_rows(&backup->objects); object++) {
        if (!run(backup, object, SAVE) || !probe(backup, object, &backup->digests[object])) {
            return false;
        }
    }
    return true;
}

void server_backup_take(struct server_backup *backup, struct server_script *instance) {
    const struct server_target *target = instance->target;
    if (target->driver == &server_sqlite || target->is_schema) {
        return;
    }

    backup->link = server_script_connect_own(instance);
    if (backup->link != NULL && !save_objects(backup, target)) {
        server_backup_free(backup);
    }
}

bool server_backup_restore(struct server_backup *backup) {
    if (backup->link == NULL) {
        return false;
    }

    for (size_t object = 1; object <= server_rows(&backup->objects); object++) {
        if (!restore_if_changed(backup, object)) {
            server_backup_free(backup);
            return false;
        }
    }
    return true;
}

void server_backup_free(struct server_backup *backup) {
    server_disconnect(backup->link);
    server_answer_free(&backup->objects);
    mem_free(backup->digests);
    *backup = (struct server_backup){0};
}
