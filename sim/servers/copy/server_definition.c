#include "sim/servers/copy/server_definition.h"

#include <string.h>

#include "sim/servers/guard/server_doubt.h"
#include "sim/servers/guard/server_dump.h"
#include "sim/servers/guard/server_fence.h"
#include "sim/servers/target/server_source.h"

/* ---- PostgreSQL ---- */

static enum server_need need_of_type(const char *type) {
    static const struct {
        const char *type;
        enum server_need need;
    } needs[] = {{"EXTENSION", SERVER_OPTIONAL},
                 {"FOREIGN DATA WRAPPER", SERVER_OPTIONAL},
                 {"SERVER", SERVER_OPTIONAL},
                 {"USER MAPPING", SERVER_OPTIONAL},
                 {"FOREIGN TABLE", SERVER_OPTIONAL},
                 {"VIEW", SERVER_OPTIONAL},
                 {"MATERIALIZED VIEW", SERVER_OPTIONAL},
                 {"MATERIALIZED VIEW DATA", SERVER_OPTIONAL},
                 {"FUNCTION", SERVER_OPTIONAL},
                 {"PROCEDURE", SERVER_OPTIONAL},
                 {"AGGREGATE", SERVER_OPTIONAL},
                 {"EVENT TRIGGER", SERVER_OPTIONAL}, /* only DDL fires it */
                 {"ACL", SERVER_UNUSED},
                 {"DEFAULT ACL", SERVER_UNUSED}};
    for (size_t i = 0; i < sizeof needs / sizeof *needs; i++) {
        if (strcmp(type, needs[i].type) == 0) {
            return needs[i].need;
        }
    }
    return SERVER_NEEDED;
}

static struct server_definition judge_postgres(const struct server_entry *entry) {
    const char *type = text_string(&entry->type);
    const char *name = text_string(&entry->name);
    if (*type == '\0') { /* the head of a newer pg_dump has settings that an older server does not know */
        return (struct server_definition){.need = SERVER_UNUSED};
    }

    struct server_definition definition = {.need = need_of_type(type)};
    if (strcmp(type, "USER MAPPING") == 0) {
        definition.may_lead_back = true;
        text_add(&definition.name, "%s", name); /* it begins with the type */
    } else {
        definition.may_lead_back = strcmp(type, "EXTENSION") == 0 && strcmp(name, "dblink") == 0;
        text_add(&definition.name, "%s %s", type, name);
    }
    return definition;
}

/* ---- MySQL ---- */

static bool may_leave_scratch(const struct server_target *target, const struct sql_statement *statement,
                              const struct server_words *words) {
    struct sql_mistake mistake = {0};
    server_fence_check_statement(target, statement, &mistake);
    text_free(&mistake.message);
    if (mistake.found) {
        return true;
    }
    return server_doubt_find(target, &(struct server_catalog){.has_neighbours = true}, words).reason != NULL;
}

static struct server_definition adapt_mysql(const struct server_target *target, struct server_entry *entry) {
    enum sql_dialect dialect = target->driver->dialect;
    const struct sql_statement statement = {.text = entry->sql.bytes, .session = -1};
    server_dump_adapt_definition(&statement, dialect, target->source->name.bytes);

    struct sql_arena arena = {0};
    struct server_words words = server_words_split(&arena, statement.text, statement.place, dialect);
    struct server_definition definition = {.need = SERVER_NEEDED};
    if (words.count == 0) {
        text_clear(&entry->sql);
    } else {
        definition.may_lead_back = may_leave_scratch(target, &statement, &words);
    }

    size_t kind = server_words_object_kind(&words);
    if (SERVER_HAS(&words, 0, "create")) {
        size_t name = server_words_skip_qualifiers(&words, SERVER_SKIP(&words, kind + 1, "if not exists"));
        text_add(&definition.name, "%s %s", server_words_text(&words, kind), server_words_text(&words, name));
    }
    if (SERVER_HAS(&words, 0, "create") && SERVER_HAS(&words, kind, "view", "procedure", "function")) {
        definition.need = SERVER_OPTIONAL;
    }
    sql_arena_free(&arena);
    return definition;
}

struct server_definition server_definition_adapt(const struct server_target *target, struct server_entry *entry) {
    if (target->driver == &server_postgres) {
        return judge_postgres(entry);
    }
    return adapt_mysql(target, entry);
}
