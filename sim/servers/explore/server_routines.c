#include "sim/servers/explore/server_routines.h"

#include <inttypes.h>
#include <sys/param.h>

#include "sim/servers/guard/server_part.h"

struct server_routine {
    const char *name; /* for a trigger, that of its table */
    bool is_trigger;
    struct server_parts parts;
    const struct sql_statement *caller; /* the latest step that has reached it */
};

struct server_routines {
    SQL_LIST(struct server_routine);
    struct sql_arena arena;
    enum sql_dialect dialect;
    struct {
        SQL_LIST(const char *);
    } temporary_tables;
    const struct sql_statement *unreadable; /* the first step that runs SQL which the file does not show */
};

/* ---- Definitions ---- */

/* The name of the object at this position, without its schema. */
static const char *name_at(const struct server_words *words, size_t at) {
    at = SERVER_SKIP(words, at, "if not exists", "if exists", "only");
    while (SERVER_HAS(words, at + 1, ".")) {
        at += 2;
    }
    return server_words_text(words, at);
}

static void collect_temporary_tables(struct server_routines *routines, const struct server_parts *parts) {
    for (size_t i = 0; i < parts->count; i++) {
        const struct server_words *words = &parts->items[i].words;
        size_t at = SERVER_SKIP(words, 0, "create", "or replace", "local", "global");
        if (SERVER_HAS(words, at, "temp table", "temporary table")) {
            sql_push(&routines->arena, &routines->temporary_tables, name_at(words, at + 2));
        }
    }
}

static void collect_definitions(struct server_routines *routines, const struct sql_statements *statements) {
    for (size_t i = 0; i < statements->count; i++) {
        const struct sql_statement *statement = statements->items[i];
        struct server_words words =
            server_words_split(&routines->arena, statement->text, statement->place, routines->dialect);
        if (!SERVER_HAS(&words, 0, "create", "prepare", "do", "begin")) {
            continue;
        }

        struct server_routine routine = {.parts = server_parts_of(&words)};
        collect_temporary_tables(routines, &routine.parts);

        size_t kind_at = server_words_object_kind(&words);
        if (SERVER_HAS(&words, 0, "prepare")) {
            routine.name = name_at(&words, 1);
        } else if (SERVER_HAS(&words, kind_at, "function", "procedure")) {
            routine.name = name_at(&words, kind_at + 1);
        } else if (SERVER_HAS(&words, kind_at, "trigger")) {
            /* A trigger is listed under the name of its table. */
            routine.name = name_at(&words, SERVER_FIND(&words, kind_at, "on") + 1);
            routine.is_trigger = true;
        } else {
            continue;
        }
        sql_push(&routines->arena, routines, routine);
    }
}

/* ---- What a step runs ---- */

/* DDL on a temporary table blocks no other session. */
static bool is_shared_ddl(const struct server_routines *routines, const struct server_words *words) {
    if (!SERVER_HAS(words, 0, "create", "alter", "drop", "rename", "truncate", "reindex", "cluster", "refresh",
                    "optimize")) {
        return false;
    }
    if (SERVER_HAS(words, 0, "drop prepare")) {
        return false;
    }

    size_t before_name = SERVER_FIND(words, 0, "table", "on");
    const char *table = name_at(words, before_name < words->count ? before_name + 1 : 1);
    for (size_t i = 0; i < routines->temporary_tables.count; i++) {
        if (sql_same_name(table, routines->temporary_tables.items[i])) {
            return false;
        }
    }
    return true;
}

/* Follows `SET lock_timeout = '2s'`, `set_config('lock_timeout', '2s', true)` and the like. */
static void read_timeout(const struct server_words *words, int64_t *timeout_ns) {
    int64_t unit_ns = sql_is_innodb(words->dialect) ? SERVER_SECOND_NS : SERVER_SECOND_NS / 1000;
    for (size_t at = 0; at < words->count; at++) {
        bool is_assignment = SERVER_HAS(words, at + 1, "=", "to", ",");
        if (!is_assignment || !server_words_is_among(words, at, SERVER_PHRASES("lock_timeout", "lock_wait_timeout"))) {
            continue;
        }

        const char *value = server_words_text(words, at + 2);
        int64_t number = 0;
        if (text_parse_integer(value, &number) && number > 0) {
            *timeout_ns = MIN(number, INT32_MAX) * unit_ns;
        } else if (text_parse_duration(value, &number) && number > 0) {
            *timeout_ns = number;
        } else {
            *timeout_ns = INT64_MAX;
        }
    }
}

static bool invokes(const struct server_words *words, const struct server_routine *routine) {
    for (size_t at = 0; at < words->count; at++) {
        const char *name = NULL;
        if (routine->is_trigger) {
            size_t verb =
                server_words_match(words, at, SERVER_PHRASES("insert into", "merge into", "update", "delete from"));
            if (verb > 0) {
                name = name_at(words, at + verb);
            }
        } else if (server_words_is_call(words, at) || SERVER_HAS(words, at - 1, "call", "execute")) {
            name = name_at(words, at);
        }

        if (name != NULL && sql_same_name(name, routine->name)) {
            return true;
        }
    }
    return false;
}

/* Stops at the first DDL. The first part is the step itself or the head of a definition, so it is no inner DDL. */
static void mark_inner_ddl(struct server_routines *routines, const struct server_parts *parts,
                           struct sql_statement *step) {
    for (size_t i = 0; i < parts->count && !step->inner.has_ddl; i++) {
        const struct server_part *part = &parts->items[i];
        read_timeout(&part->words, &step->inner.timeout_ns);
        if (part->kind == SERVER_PART_UNREADABLE && routines->unreadable == NULL) {
            routines->unreadable = step;
        }
        step->inner.has_ddl = i > 0 && part->kind == SERVER_PART_STATEMENT && is_shared_ddl(routines, &part->words);

        for (size_t k = 0; k < routines->count; k++) {
            struct server_routine *routine = &routines->items[k];
            if (routine->caller != step && invokes(&part->words, routine)) {
                routine->caller = step;
                mark_inner_ddl(routines, &routine->parts, step);
            }
        }
    }
}

void server_routines_mark_steps(struct server_script *instance) {
    struct sql_script *script = &instance->script;
    struct server_routines routines = {.dialect = script->values.dialect};
    collect_definitions(&routines, &script->setup);
    collect_definitions(&routines, &script->steps);

    for (size_t i = 0; i < script->steps.count; i++) {
        struct sql_statement *step = script->steps.items[i];
        struct server_words words = server_words_split(&routines.arena, step->text, step->place, routines.dialect);
        struct server_parts parts = server_parts_of(&words);
        mark_inner_ddl(&routines, &parts, step);
    }

    if (routines.unreadable != NULL) {
        text_add(&instance->notes,
                 "line %" PRIu32
                 " runs SQL that ccsim cannot read. If that is DDL, a queue behind it gets no warning\n",
                 routines.unreadable->place.line);
    }
    sql_arena_free(&routines.arena);
}
