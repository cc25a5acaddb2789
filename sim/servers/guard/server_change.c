#include "sim/servers/guard/server_change.h"

#include <strings.h>
#include <sys/param.h>

#include "sim/servers/guard/server_bound.h"

/* ---- Names ---- */

/* A name with a variable in it, as in part:n, may be that of any object. */
static bool may_exist(const struct server_catalog *catalog, const struct server_words *words, size_t at) {
    bool is_plain = server_words_is_name(words, at) && !SERVER_HAS(words, at + 1, ":");
    return !is_plain || server_names_has(&catalog->objects, server_words_text(words, at));
}

static bool lists_existing(const struct server_catalog *catalog, const struct server_words *words, size_t at) {
    do {
        size_t name =
            server_words_skip_qualifiers(words, SERVER_SKIP(words, at, "table", "only", "concurrently", "if exists"));
        if (may_exist(catalog, words, name)) {
            return true;
        }
        at = SERVER_FIND(words, name, ",") + 1;
    } while (at < words->count);
    return false;
}

/* For ALTER: the position of the object's name. */
static size_t altered_name(const struct server_words *words) {
    return server_words_skip_qualifiers(words,
                                        SERVER_SKIP(words, server_words_object_kind(words) + 1, "if exists", "only"));
}

/* Returns the catalog's name of a column, an index or a constraint of the altered table. The caller frees it. */
static char *member_name(const struct server_words *words, size_t at) {
    struct text name = {0};
    text_add(&name, "%s.%s", server_words_text(words, altered_name(words)), server_words_text(words, at));
    return name.bytes;
}

static void follow_rename(struct server_catalog *catalog, const struct server_words *words) {
    for (size_t at = SERVER_FIND(words, 0, "rename"); at < words->count; at++) {
        if (SERVER_HAS(words, at, "rename", "to", "as")) {
            size_t name = server_words_skip_qualifiers(words, at + 1);
            vector_push(&catalog->objects, mem_string(server_words_text(words, name)));
            vector_push(&catalog->objects, member_name(words, name));
        }
    }
}

/* An existing object or its rows may move into a new schema or table, whose DROP would then destroy them. */
static void follow_move(struct server_catalog *catalog, const struct server_words *words) {
    for (size_t at = 0; at < words->count; at++) {
        size_t length = server_words_match(
            words, at,
            SERVER_PHRASES("set schema", "attach partition", "inherit", "with table", "to table", "convert table"));
        if (length == 0) {
            continue;
        }

        size_t other = server_words_skip_qualifiers(words, at + length);
        if (may_exist(catalog, words, altered_name(words)) || may_exist(catalog, words, other)) {
            vector_push(&catalog->objects, mem_string(server_words_text(words, altered_name(words))));
            vector_push(&catalog->objects, mem_string(server_words_text(words, other)));
        }
    }
}

void server_change_follow_renames(struct server_catalog *catalog, const struct server_words *statement) {
    struct server_parts parts = server_parts_of(statement);
    for (size_t i = 0; i < parts.count; i++) {
        if (SERVER_HAS(&parts.items[i].words, 0, "alter", "rename")) {
            follow_rename(catalog, &parts.items[i].words);
            follow_move(catalog, &parts.items[i].words);
        }
    }
}

/* ---- UPDATE and DELETE of all rows ---- */

/* Returns the UPDATE or DELETE that begins at this position, if it changes all rows of an existing table. Otherwise the
 * result has no words. The statement may stand in or behind a WITH. */
static struct server_words whole_table_write(const struct server_catalog *catalog, const struct server_part *part,
                                             size_t at) {
    const struct server_words *words = &part->words;
    struct server_words none = {0};
    bool begins_statement = at == 0 || (SERVER_HAS(words, 0, "with") && SERVER_HAS(words, at - 1, "(", ")"));
    if (!begins_statement || !SERVER_HAS(words, at, "update", "delete")) {
        return none;
    }

    struct server_words write = server_words_slice(words, at, SERVER_FIND(words, at, ")", "returning"));
    size_t filter = SERVER_FIND(&write, 0, "where", "join", "limit");
    bool has_filter = SERVER_SKIP(&write, filter, "where true", "where 1 = 1", "where 1") < write.count;
    size_t table =
        server_words_skip_qualifiers(&write, SERVER_SKIP(&write, 1, "low_priority", "ignore", "from", "only"));
    bool is_existing = part->is_template || may_exist(catalog, &write, table);
    return is_existing && !has_filter ? write : none;
}

static bool empties_table(const struct server_catalog *catalog, const struct server_part *part) {
    for (size_t at = 0; at < part->words.count; at++) {
        struct server_words write = whole_table_write(catalog, part, at);
        if (SERVER_HAS(&write, 0, "delete")) {
            return true;
        }
    }
    return false;
}

/* Whether one of the UPDATE's assignments reads the column that it sets. */
static bool reads_old_value(const struct server_words *update) {
    for (size_t start = SERVER_FIND(update, 0, "set"); start < update->count;) {
        size_t sign = SERVER_FIND(update, start, "=");
        size_t end = SERVER_FIND(update, sign, ",");
        const char *column = server_words_text(update, sign - 1);
        for (size_t at = sign; at < end; at++) {
            if (server_words_is_name(update, at) && strcasecmp(server_words_text(update, at), column) == 0) {
                return true;
            }
        }
        start = end;
    }
    return false;
}

bool server_change_resets_table(const struct server_catalog *catalog, const struct server_words *statement) {
    struct server_parts parts = server_parts_of(statement);
    for (size_t i = 0; i < parts.count; i++) {
        for (size_t at = 0; at < parts.items[i].words.count; at++) {
            struct server_words write = whole_table_write(catalog, &parts.items[i], at);
            if (SERVER_HAS(&write, 0, "update") && !reads_old_value(&write)) {
                return true;
            }
        }
    }
    return false;
}

/* ---- DROP and TRUNCATE ---- */

/* `at` is the position behind DROP or TRUNCATE in an ALTER of an existing object. */
static bool action_drops(const struct server_catalog *catalog, const struct server_words *words, size_t at) {
    size_t table = altered_name(words);
    bool is_table = SERVER_HAS(words, server_words_object_kind(words), "table") && !SERVER_HAS(words, table + 1, ":");
    if (!is_table || SERVER_HAS(words, at, "partition", "primary key", "system versioning")) {
        return true;
    }

    at = SERVER_SKIP(words, at, "column", "constraint", "check", "foreign key");
    if (sql_is_innodb(words->dialect)) {
        at = SERVER_SKIP(words, at, "index", "key");
    }
    char *name = member_name(words, SERVER_SKIP(words, at, "if exists"));
    bool exists = server_names_has(&catalog->objects, name);
    mem_free(name);
    return exists;
}

static bool alter_drops(const struct server_catalog *catalog, const struct server_part *part) {
    const struct server_words *words = &part->words;
    if (!part->is_template && !may_exist(catalog, words, altered_name(words))) {
        return false;
    }

    for (size_t at = 2; at < words->count; at++) {
        bool removes_property = SERVER_HAS(words, at + 1, "default", "not null", "expression");
        if (!SERVER_HAS(words, at, "drop", "truncate") || removes_property) {
            continue;
        }
        if (part->is_template || action_drops(catalog, words, at + 1)) {
            return true;
        }
    }
    return false;
}

/* Whether the part may drop, truncate or replace an existing object. A template gets its names at run time, so it may hit any. */
static bool drops(const struct server_catalog *catalog, const struct server_part *part) {
    const struct server_words *words = &part->words;
    if (SERVER_HAS(words, 0, "alter")) {
        return alter_drops(catalog, part);
    }
    if (SERVER_HAS(words, 0, "create or replace")) { /* the old definition is lost */
        size_t name_at = server_words_skip_qualifiers(words, server_words_object_kind(words) + 1);
        return part->is_template || may_exist(catalog, words, name_at);
    }
    if (SERVER_HAS(words, 0, "truncate")) {
        return part->is_template || lists_existing(catalog, words, 1);
    }
    if (!SERVER_HAS(words, 0, "drop") || SERVER_HAS(words, 1, "temporary", "prepare")) {
        return false;
    }

    size_t kind_at = server_words_object_kind(words);

    /* The catalog lists only these kinds. An object of another kind must be assumed to exist. */
    bool is_catalogued = SERVER_HAS(words, kind_at, "table", "tables", "view", "index", "sequence", "function",
                                    "procedure", "type", "domain", "trigger", "schema");
    return part->is_template || !is_catalogued || lists_existing(catalog, words, kind_at + 1);
}

/* ---- Writes ---- */

static bool writes(const struct server_part *part) {
    /* clang-format off */
    static const char *const reading_statements[] = {
        "select", "with", "values", "table", "(", "explain", "show", "describe", "begin", "start transaction", "commit",
        "end", "rollback", "abort", "savepoint", "release", "set", "reset", "lock", "unlock", "prepare", "deallocate",
        "fetch", "close", "listen", NULL};
    /* clang-format on */
    const struct server_words *words = &part->words;
    if (part->kind == SERVER_PART_STATEMENT && server_words_match(words, 0, reading_statements) == 0) {
        return true;
    }

    /* A query or an expression can still contain a write, as in WITH ... DELETE. */
    for (size_t at = 1; at < words->count; at++) {
        /* FOR UPDATE, FOR NO KEY UPDATE and SHARE UPDATE EXCLUSIVE only lock. */
        bool updates = SERVER_HAS(words, at, "update") && !SERVER_HAS(words, at - 1, "for", "key", "share");
        bool fills_table = SERVER_HAS(words, at, "into") && server_words_is_name(words, at + 1);
        if (updates || fills_table || SERVER_HAS(words, at, "delete", "nextval (", "setval (", "next value")) {
            return true;
        }
    }
    return false;
}

/* ---- Stored routines ---- */

static bool calls(const struct server_words *words, const char *routine) {
    for (size_t at = 0; at < words->count; at++) {
        bool is_call_without_brackets = SERVER_HAS(words, 0, "call") && at + 1 == words->count;
        bool is_called = server_words_is_call(words, at) || is_call_without_brackets;
        if (is_called && strcasecmp(server_words_text(words, at), routine) == 0) {
            return true;
        }
    }
    return false;
}

static enum server_change change_of_code(const struct server_catalog *catalog, const struct server_words *code,
                                         bool *is_visited);

/* Any stored routine may write. Its dynamic SQL is the application's own, so only a visible DROP counts. */
static enum server_change change_of_calls(const struct server_catalog *catalog, const struct server_words *words,
                                          bool *is_visited) {
    enum server_change change = SERVER_READS;
    for (size_t i = 0; i < catalog->routines.count; i++) {
        if (is_visited[i] || !calls(words, catalog->routines.items[i])) {
            continue;
        }
        is_visited[i] = true;

        struct server_words body =
            server_words_split(words->arena, catalog->bodies.items[i], words->items[0].place, words->dialect);
        enum server_change called = change_of_code(catalog, &body, is_visited);
        if (called == SERVER_MAY_DROP) {
            called = SERVER_WRITES_MANY;
        }
        change = MAX(change, MAX(called, SERVER_WRITES));
    }
    return change;
}

static enum server_change own_change(const struct server_catalog *catalog, const struct server_part *part) {
    if (part->kind == SERVER_PART_UNREADABLE) {
        return SERVER_MAY_DROP;
    }
    if (drops(catalog, part) || empties_table(catalog, part)) {
        return SERVER_DROPS;
    }
    if (!server_bound_exists(catalog, &part->words)) {
        return SERVER_WRITES_MANY;
    }
    return writes(part) ? SERVER_WRITES : SERVER_READS;
}

static enum server_change change_of_code(const struct server_catalog *catalog, const struct server_words *code,
                                         bool *is_visited) {
    struct server_parts parts = server_parts_of(code);
    enum server_change worst = SERVER_READS;
    for (size_t i = 0; i < parts.count; i++) {
        enum server_change own = own_change(catalog, &parts.items[i]);
        enum server_change called = change_of_calls(catalog, &parts.items[i].words, is_visited);
        worst = MAX(worst, MAX(own, called));
    }

    if (worst == SERVER_WRITES && server_bound_is_looped(code)) {
        return SERVER_WRITES_MANY;
    }
    return worst;
}

enum server_change server_change_of(const struct server_catalog *catalog, const struct server_words *statement) {
    bool *is_visited = mem_new(catalog->routines.count + 1, sizeof *is_visited);
    enum server_change change = change_of_code(catalog, statement, is_visited);
    mem_free(is_visited);
    return change;
}
