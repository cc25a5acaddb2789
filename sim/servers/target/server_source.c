#include "sim/servers/target/server_source.h"

#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/servers/target/server_order.h"
#include "sim/system/shared_memory.h"

constexpr int64_t UNASKED_MB = 1000; /* the largest database that is copied without --keep-copy */

/* ---- Size and settings ---- */

/* The names of some columns depend on the version, so they are read through JSON. */
static const char postgres_facts[] =
    "SELECT datname, pg_database_size(oid) / 1000000, format('ENCODING %L LC_COLLATE %L LC_CTYPE %L', "
    "pg_encoding_to_char(encoding), datcollate, datctype) || CASE j->>'datlocprovider' "
    "WHEN 'i' THEN format(' LOCALE_PROVIDER icu ICU_LOCALE %L', coalesce(j->>'datlocale', j->>'daticulocale')) "
    "WHEN 'b' THEN format(' LOCALE_PROVIDER builtin BUILTIN_LOCALE %L', j->>'datlocale') "
    "WHEN 'c' THEN ' LOCALE_PROVIDER libc' ELSE '' END, "
    "(SELECT coalesce(json_object_agg(format('%I.%I', nspname, relname), pg_relation_size(c.oid)), '{}') "
    "FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace "
    "WHERE relkind = 'r' AND relpersistence <> 't' AND c.oid >= 16384) "
    "FROM pg_database d, to_jsonb(d) j WHERE datname = current_database()";
static const char mysql_facts[] =
    "SELECT database(), (SELECT coalesce(sum(data_length + index_length), 0) DIV 1000000 "
    "FROM information_schema.tables WHERE table_schema = database()), concat('COLLATE ', @@collation_database), ''";

/* The query takes the present values, because the role and the URL may override those of the database. It leaves out
 * `role`, because the copy belongs to the user, and the settings that the user may not change. */
static const char postgres_settings[] =
    "SELECT coalesce(string_agg(DISTINCT format('SELECT pg_catalog.set_config(%L, %L, false)', key, "
    "current_setting(key)), '; '), ''), current_setting('is_superuser') "
    "FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) line, "
    "split_part(line, '=', 1) key LEFT JOIN pg_settings s ON s.name = key "
    "WHERE datname = current_database() AND (setrole = 0 OR pg_get_userbyid(setrole) = session_user) "
    "AND (context = 'user' OR context = 'superuser' AND current_setting('is_superuser') = 'on' "
    "OR context IS NULL AND key LIKE '%.%')";

/* A pattern of a grant has the wildcards of LIKE, and ends with a backquote. */
static bool pattern_covers(const char *pattern, const char *database) {
    SCOPED_TEXT(glob);
    for (const char *at = pattern; *at != '`' && *at != '\0'; at++) {
        if (*at == '%') {
            text_add(&glob, "*");
        } else if (*at == '_') {
            text_add(&glob, "?");
        } else if (*at == '\\' && at[1] != '\0') {
            at++;
            text_add(&glob, "\\%c", *at);
        } else {
            text_add(&glob, "\\%c", *at);
        }
    }
    return fnmatch(text_string(&glob), database, 0) == 0;
}

bool server_source_grants_triggers(const char *line, const char *database) {
    const char *on = strstr(line, " ON ");
    if (on == NULL || strncmp(line, "GRANT ", strlen("GRANT ")) != 0) {
        return false;
    }

    SCOPED_TEXT(rights);
    text_add_bytes(&rights, line, (size_t)(on - line));
    if (strstr(rights.bytes, " TRIGGER") == NULL && strstr(rights.bytes, " ALL PRIVILEGES") == NULL) {
        return false;
    }

    const char *scope = on + strlen(" ON ");
    if (scope[0] == '*') {
        return true;
    }
    return scope[0] == '`' && strstr(scope, "`.* TO ") != NULL && pattern_covers(scope + 1, database);
}

static bool hides_triggers(struct server_link *link, const char *database) {
    struct server_names grants = server_names_ask(link, "SHOW GRANTS", "");
    bool is_granted = false;
    for (size_t i = 0; i < grants.count && !is_granted; i++) {
        is_granted = server_source_grants_triggers(grants.items[i], database);
    }
    server_names_free(&grants);
    return !is_granted;
}

static bool ask_facts(struct server_source *source, struct server_link *link) {
    enum { NAME_COLUMN, SIZE_COLUMN, CREATION_COLUMN, SIZES_COLUMN };
    if (!server_run(link, link->driver == &server_postgres ? postgres_facts : mysql_facts)) {
        return false;
    }

    const struct server_answer *answer = &link->answer;
    text_add(&source->name, "%s", server_cell(answer, 1, NAME_COLUMN));
    source->size_mb = strtoll(server_cell(answer, 1, SIZE_COLUMN), NULL, 10);
    text_add(&source->creation, "%s", server_cell(answer, 1, CREATION_COLUMN));
    text_add(&source->sizes, "%s", server_cell(answer, 1, SIZES_COLUMN));
    return true;
}

static bool ask_postgres(struct server_source *source, struct server_link *link) {
    if (!server_run(link, postgres_settings)) {
        return false;
    }
    text_add(&source->settings, "%s", server_first_value(&link->answer));
    source->keeps_owners = strcmp(server_cell(&link->answer, 1, 1), "on") == 0;

    server_settings_lift_timeouts(link);
    return server_run(link, "SET lock_timeout = '" SERVER_SOURCE_LOCK_TIMEOUT "'") && ask_facts(source, link);
}

static bool ask_mysql(struct server_source *source, struct server_link *link) {
    /* By default, MySQL reports sizes that are up to a day old. */
    if (link->driver == &server_mysql && !server_run(link, "SET information_schema_stats_expiry = 0")) {
        return false;
    }
    if (!ask_facts(source, link)) {
        return false;
    }
    source->hides_triggers = hides_triggers(link, source->name.bytes);
    return true;
}

/* It uses a new connection, because ccsim has changed the settings of the control connection. */
static bool read_database(struct server_target *target, struct text *error) {
    if (target->has_proxy) {
        text_add(error, "the URL leads to a connection pooler or a proxy. A copy needs the server's own address");
        target->is_bad_usage = true;
        return false;
    }

    struct server_link *link = server_connect(target, /* in_scratch */ false, error);
    if (link == NULL) {
        return false;
    }
    bool is_postgres = target->driver == &server_postgres;
    bool good = is_postgres ? ask_postgres(target->source, link) : ask_mysql(target->source, link);
    if (!good) {
        text_add(error, "cannot read the size and the settings of the database: %s %s", link->answer.code,
                 text_string(&link->answer.message));
    }
    server_disconnect(link);
    return good;
}

static bool read_file(struct server_target *target, struct text *error) {
    struct server_source *source = target->source;
    server_order_file(&target->order, &source->name);

    FILE *file = fopen(source->name.bytes, "re");
    if (file == NULL) {
        text_add(error, "%s: %s", source->name.bytes, strerror(errno));
        target->is_bad_usage = true;
        return false;
    }

    /* The file's header has the journal mode, as the version of its format. */
    enum { VERSION_AT = 18, WAL_VERSION = 2 };
    source->has_wal = fseek(file, VERSION_AT, SEEK_SET) == 0 && fgetc(file) == WAL_VERSION;
    struct stat facts;
    if (fstat(fileno(file), &facts) == 0) {
        source->size_mb = facts.st_size / 1000000;
    }
    fclose(file);
    return true;
}

/* ---- Opening and closing ---- */

/* SQL cannot tell how much room the server has. If its disk fills up, the real database stops too. */
bool server_source_admit_size(const struct server_source *source, const struct server_order *order,
                              struct text *error) {
    if (source->size_mb <= UNASKED_MB || order->keeps_copy) {
        return true;
    }
    text_add(error,
             "the database %s has %" PRId64 " MB, and a copy of over %" PRId64
             " MB needs --keep-copy. Add that flag if the disk has room for three times the database",
             text_string(&source->name), source->size_mb, UNASKED_MB);
    return false;
}

bool server_source_open(struct server_target *target, struct text *error) {
    if (!server_is_copy(&target->order)) {
        return true;
    }

    target->source = shared_memory_new(sizeof *target->source);
    bool is_read = target->driver == &server_sqlite ? read_file(target, error) : read_database(target, error);
    if (!is_read) {
        return false;
    }
    target->is_bad_usage = !server_source_admit_size(target->source, &target->order, error);
    return !target->is_bad_usage;
}

void server_source_close(struct server_target *target) {
    struct server_source *source = target->source;
    if (source == NULL) {
        return;
    }

    if (source->dump != NULL) {
        fclose(source->dump);
    }
    server_checksums_free(&source->checksums);
    text_free(&source->name);
    text_free(&source->creation);
    text_free(&source->settings);
    text_free(&source->sizes);
    shared_memory_free(source, sizeof *source);
    target->source = NULL;
}
