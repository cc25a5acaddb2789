/* sql_own_object.c - finds an index, trigger, constraint or storage parameter that only one version has, and that the
 * model skips. Its cost is missing from the simulation.
 *
 * The parser drops the clauses that change no result, so this file reads the words of the DDL. It follows the whole
 * set-up, because a later migration may drop what an earlier one has created. Objects are compared by what they do, and not
 * by their names. An object counts only if the transactions use its table. */
#include <string.h>

#include "sim/sql/data/sql_definition.h"
#include "sim/sql/define/sql_define.h"
#include "sim/sql/define/sql_draft.h"
#include "sim/sql/read/sql_tokens.h"
#include "workloads/sql/likeness/sql_edition.h"

/* The clauses of an index or a column that the model ignores. */
#define INDEX_OPTIONS  "using hash|include (|with (|key_block_size"
#define COLUMN_OPTIONS "storage|compression"
#define TABLE_OPTIONS  "row_format|key_block_size|compression|encryption|tablespace|using"

struct own_object {
    const char *kind, *table;
    const char *name;  /* may be NULL */
    const char *owner; /* of a storage parameter: its index or its column; or NULL */
    uint64_t digest;
    bool is_skipped; /* a modelled index is listed only because ALTER INDEX may name it */
};

struct own_objects {
    SQL_LIST(struct own_object);
};

struct inventory {
    struct sql_script *script;
    struct sql_arena *arena;
    struct sql_schema schema;
    struct own_objects objects;
    struct sql_names used_tables;
};

static const char parameter[] = "storage parameter";

/* ---- Tokens ---- */

static const char *text_of(const struct inventory *inventory, const struct sql_token *token) {
    return sql_lower_case(sql_token_text(inventory->arena, token, inventory->script->values.dialect));
}

static uint64_t digest_of(const struct inventory *inventory, const struct sql_token *from, const struct sql_token *to) {
    uint64_t digest = 0;
    for (; from < to; from++) {
        if (sql_token_is(from + 1, ".")) {
            from++; /* a dump names the schema of each object */
        } else {
            digest = text_digest(digest, text_of(inventory, from));
        }
    }
    return digest;
}

static bool have_between(const struct sql_token *from, const struct sql_token *to, const char *phrase) {
    return sql_tokens_search(from, phrase) < to;
}

/* Returns the name behind a phrase such as "index", or NULL if the object has none. */
static const char *name_behind(const struct inventory *inventory, const struct sql_token *token, const char *phrase) {
    token = sql_tokens_find(token, phrase);
    token += sql_phrase_at(token, phrase);
    token += sql_phrase_at(token, "if not exists|if exists");
    token = sql_tokens_skip_qualifiers(token);
    bool is_name = token->kind == SQL_TOKEN_WORD || token->kind == SQL_TOKEN_NAME;
    return is_name && !sql_tokens_begin(token, "on|using") ? text_of(inventory, token) : NULL;
}

/* ---- The list ---- */

static bool are_alike(const char *a, const char *b) { return a == NULL || b == NULL ? a == b : sql_same_name(a, b); }

static void remove_at(struct own_objects *objects, size_t at) {
    objects->count--;
    memmove(&objects->items[at], &objects->items[at + 1], (objects->count - at) * sizeof *objects->items);
}

/* Removes an index or a constraint with its parameters. A NULL `table` stands for any, and a NULL `name` for all. */
static void drop(struct inventory *inventory, const char *table, const char *name) {
    for (size_t i = inventory->objects.count; i-- > 0;) {
        const struct own_object *object = &inventory->objects.items[i];
        const char *own_name = object->kind == parameter ? object->owner : object->name;
        if ((table == NULL || are_alike(object->table, table)) && (name == NULL || are_alike(own_name, name))) {
            remove_at(&inventory->objects, i);
        }
    }
}

/* Sets the parameter `object.name` to the tokens up to `end`. Without any, it resets the parameter. */
static void set_parameter(struct inventory *inventory, struct own_object object, const struct sql_token *value,
                          const struct sql_token *end) {
    for (size_t i = inventory->objects.count; i-- > 0;) {
        const struct own_object *known = &inventory->objects.items[i];
        if (known->kind == parameter && are_alike(known->table, object.table) && are_alike(known->name, object.name) &&
            are_alike(known->owner, object.owner)) {
            remove_at(&inventory->objects, i);
        }
    }

    value += sql_phrase_at(value, "=");
    if (value < end) {
        object.kind = parameter;
        object.is_skipped = true;
        object.digest = text_digest(digest_of(inventory, value, end), object.name);
        sql_push(inventory->arena, &inventory->objects, object);
    }
}

/* Reads the options of a table or an index, such as WITH (fillfactor = 70) or ROW_FORMAT = COMPRESSED. */
static void read_options(struct inventory *inventory, struct own_object object, const struct sql_token *at,
                         const struct sql_token *end) {
    for (; at < end; at++) {
        if (sql_tokens_begin(at, TABLE_OPTIONS) && at + 1 < end) {
            object.name = text_of(inventory, at);
            set_parameter(inventory, object, at + 1, at + 2 + sql_phrase_at(at + 1, "="));
        } else if (sql_tokens_begin(at, "with (|set (|reset (")) {
            for (at++; sql_tokens_begin(at, "(|,") && at + 1 < end;) {
                const struct sql_token *name = sql_tokens_skip_qualifiers(at + 1);
                at = sql_tokens_find(name, ",");
                object.name = text_of(inventory, name);
                set_parameter(inventory, object, name + 1, at);
            }
        }
    }
}

/* ---- Statements ---- */

/* Reads the storage parameters in the definition of a column, which begins with its name. */
static void read_column(struct inventory *inventory, const char *table, const struct sql_token *name,
                        const struct sql_token *end) {
    for (const struct sql_token *at = sql_tokens_find(name + 1, COLUMN_OPTIONS); at + 1 < end;
         at = sql_tokens_find(at + 1, COLUMN_OPTIONS)) {
        struct own_object object = {.table = table, .name = text_of(inventory, at), .owner = text_of(inventory, name)};
        set_parameter(inventory, object, at + 1, at + 2);
    }
}

/* Reads a column, an index or a constraint of a table. */
static void read_element(struct inventory *inventory, const char *table, const struct sql_token *at,
                         const struct sql_token *end) {
    at += sql_phrase_at(at, "column");
    struct own_object index = {.kind = "index", .table = table};
    if (sql_token_is(at, "constraint") && at + 2 < end) {
        index.name = text_of(inventory, at + 1);
        at += 2;
    }
    if (!sql_tokens_begin(at, "fulltext|spatial|unique|primary key|key|index")) {
        read_column(inventory, table, at, end);
        return;
    }

    const struct sql_token *keys = sql_tokens_find(at, "(");
    if (index.name == NULL) {
        index.name = name_behind(inventory, at,
                                 "fulltext key|fulltext index|fulltext|spatial key|spatial index|spatial|unique key|"
                                 "unique index|unique|key|index");
    }
    index.is_skipped = sql_tokens_begin(at, "fulltext|spatial") || have_between(at, end, INDEX_OPTIONS);
    index.digest = digest_of(inventory, keys, end);
    sql_push(inventory->arena, &inventory->objects, index);
}

static void read_create_table(struct inventory *inventory, const char *table, struct sql_tokens tokens) {
    const struct sql_token *end = tokens.items + tokens.count;
    const struct sql_token *at = sql_tokens_find(tokens.items, "(");
    while (sql_tokens_begin(at, "(|,") && at + 1 < end) {
        const struct sql_token *next = sql_tokens_find(at + 1, ",");
        read_element(inventory, table, at + 1, next);
        at = next;
    }
    read_options(inventory, (struct own_object){.table = table}, at, end);
}

static void read_alter_table(struct inventory *inventory, const struct sql_definition *definition,
                             struct sql_tokens tokens) {
    const char *table = definition->name;
    const struct sql_token *end = tokens.items + tokens.count;
    const struct sql_token *at = tokens.items + sql_phrase_at(tokens.items, "alter table if exists|alter table");
    at = sql_tokens_skip_qualifiers(at + sql_phrase_at(at, "only"));
    while (at + 1 < end) {
        const struct sql_token *clause = at + 1;
        at = sql_tokens_find(clause, ",");
        const char *drops = "drop constraint|drop index|drop key|drop check|drop foreign key";
        if (sql_tokens_begin(clause, "add")) {
            read_element(inventory, table, clause + 1, at);
        } else if (sql_tokens_begin(clause, drops) && name_behind(inventory, clause, drops) != NULL) {
            drop(inventory, table, name_behind(inventory, clause, drops));
        } else if (sql_tokens_begin(clause, "alter")) {
            read_column(inventory, table, clause + sql_phrase_at(clause, "alter column|alter"), at);
        } else if (!sql_tokens_begin(clause, "drop|modify|change|rename|replica")) {
            read_options(inventory, (struct own_object){.table = table}, clause, at);
        }
    }

    for (size_t i = 0; i < inventory->objects.count && definition->new_name != NULL; i++) {
        if (are_alike(inventory->objects.items[i].table, table)) {
            inventory->objects.items[i].table = definition->new_name;
        }
    }
}

static void read_create_index(struct inventory *inventory, const struct sql_definition *definition,
                              struct sql_tokens tokens) {
    const struct sql_token *end = tokens.items + tokens.count;
    struct own_object index = {.kind = "index",
                               .table = definition->name,
                               .name = name_behind(inventory, tokens.items, "index concurrently|index"),
                               .digest = digest_of(inventory, sql_tokens_find(tokens.items, "using|("), end)};
    index.is_skipped = definition->has_unused_index || have_between(tokens.items, end, INDEX_OPTIONS);
    sql_push(inventory->arena, &inventory->objects, index);
}

static void read_alter_index(struct inventory *inventory, struct sql_tokens tokens) {
    struct own_object object = {.owner = name_behind(inventory, tokens.items, "index")};
    for (size_t i = 0; i < inventory->objects.count; i++) {
        const struct own_object *index = &inventory->objects.items[i];
        if (index->kind != parameter && are_alike(index->name, object.owner)) {
            object.table = index->table;
        }
    }
    read_options(inventory, object, tokens.items, tokens.items + tokens.count);
}

static void read_statement(struct inventory *inventory, const struct sql_statement *statement) {
    const struct sql_definition *definition = statement->definition;
    if (definition == NULL) {
        definition = statement->unused_index;
    }
    if (statement->text == NULL || (definition == NULL && statement->command != SQL_NOTHING)) {
        return;
    }

    struct sql_tokens tokens =
        sql_tokens_read(inventory->arena, statement->text, statement->place, inventory->script->values.dialect);
    if (definition == NULL) {
        if (sql_tokens_begin(tokens.items, "alter index")) {
            read_alter_index(inventory, tokens);
        }
        return;
    }

    switch (definition->kind) {
    case SQL_CREATE_TABLE: read_create_table(inventory, definition->name, tokens); break;
    case SQL_ALTER_TABLE: read_alter_table(inventory, definition, tokens); break;
    case SQL_CREATE_INDEX: read_create_index(inventory, definition, tokens); break;
    case SQL_DROP_INDEX:
        for (size_t i = 0; i < definition->alterations.count; i++) {
            drop(inventory, definition->name, definition->alterations.items[i].name);
        }
        break;
    case SQL_DROP_TABLE:
        for (size_t i = 0; i < statement->tables.count; i++) {
            drop(inventory, statement->tables.items[i].name, /*name=*/NULL);
        }
        break;
    default: break;
    }
}

/* ---- The schema ---- */

/* Adds the objects that the statement has made the schema skip, and that still exist at the end of the set-up. */
static void take_skips(struct inventory *inventory, const struct sql_statement *statement) {
    static const char *const kinds[] = {"index", "trigger", "rule", "constraint", "check", "foreign key"};
    for (size_t i = 0; i < inventory->schema.skips.count; i++) {
        const struct sql_skipped *skipped = &inventory->schema.skips.items[i];
        size_t kind = 0;
        while (kind < sizeof kinds / sizeof *kinds && strcmp(skipped->kind, kinds[kind]) != 0) {
            kind++;
        }
        if (skipped->owner != statement || skipped->end.line > 0 || kind == sizeof kinds / sizeof *kinds) {
            continue;
        }

        struct own_object object = {
            .kind = kinds[kind], .table = skipped->table, .name = skipped->name, .is_skipped = true};
        for (size_t k = 0; k < skipped->columns.count; k++) {
            object.digest = text_digest(object.digest, skipped->columns.items[k]);
        }
        if (skipped->changes_rows) {
            struct sql_tokens tokens = sql_tokens_read(inventory->arena, skipped->program, statement->place,
                                                       inventory->script->values.dialect);
            const struct sql_token *events = sql_tokens_find(tokens.items, "before|after|instead|on");
            object.digest = digest_of(inventory, events, tokens.items + tokens.count);
        }
        sql_push(inventory->arena, &inventory->objects, object);
    }
}

/* A change can cascade to the children of its table. */
static void use_table(struct inventory *inventory, const char *name, bool may_cascade) {
    if (!sql_names_have(&inventory->used_tables, name)) {
        sql_push(inventory->arena, &inventory->used_tables, name);
    }

    const struct sql_relation *relation = sql_relation_find(&inventory->schema, /*qualifier=*/NULL, name);
    for (size_t i = 0; may_cascade && relation != NULL && i < relation->children.count; i++) {
        const struct sql_reference *key = relation->children.items[i];
        if (!sql_names_have(&inventory->used_tables, key->child->name)) {
            use_table(inventory, key->child->name, sql_action_cascades(key->on_delete));
        }
    }
}

static void use_sources(void *context, const struct sql_query *query) {
    for (size_t i = 0; i < query->sources.count; i++) {
        if (query->sources.items[i]->name != NULL) {
            use_table(context, query->sources.items[i]->name, query->verb == SQL_DELETE);
        }
    }
}

/* The caller frees its schema. */
static void take_inventory(struct inventory *inventory) {
    struct sql_script *script = inventory->script;
    struct sql_mistake ignored = {0}; /* the runs report it */
    sql_define(&inventory->schema, script, &ignored);
    text_free(&ignored.message);

    const struct sql_statements *parts[] = {&script->setup, &script->steps};
    for (size_t part = 0; part < sizeof parts / sizeof *parts; part++) {
        for (size_t i = 0; i < parts[part]->count; i++) {
            const struct sql_statement *statement = parts[part]->items[i];
            read_statement(inventory, statement);
            if (statement->command != SQL_QUERY) {
                take_skips(inventory, statement);
            }
            if (statement->session >= 0 && statement->query != NULL) {
                sql_reach_queries(statement->query, use_sources, inventory);
            }
        }
    }
}

/* ---- The comparison ---- */

static size_t count_alike(const struct own_objects *objects, const struct own_object *object) {
    size_t count = 0;
    for (size_t i = 0; i < objects->count; i++) {
        const struct own_object *other = &objects->items[i];
        bool has_same_owner = object->kind != parameter || are_alike(other->owner, object->owner);
        if (other->is_skipped && other->digest == object->digest && strcmp(other->kind, object->kind) == 0 &&
            are_alike(other->table, object->table) && has_same_owner) {
            count++;
        }
    }
    return count;
}

static struct unseen find_object(const struct inventory *own, const struct inventory *other, const char *version) {
    for (size_t i = 0; i < own->objects.count; i++) {
        const struct own_object *object = &own->objects.items[i];
        bool is_used = object->table == NULL || sql_names_have(&own->used_tables, object->table);
        if (!object->is_skipped || !is_used ||
            count_alike(&own->objects, object) <= count_alike(&other->objects, object)) {
            continue;
        }

        SCOPED_TEXT(words);
        text_add(&words, "the %s", object->kind);
        if (object->name != NULL) {
            text_add(&words, " %s", object->name);
        }
        if (object->owner != NULL || object->table != NULL) {
            text_add(&words, " of %s", object->owner != NULL ? object->owner : object->table);
        }
        return unseen_of(UNSEEN_OBJECT, "the model does not see the cost of %s in the %s version", words.bytes,
                         version);
    }
    return (struct unseen){0};
}

struct unseen sql_own_object_find(struct sql_edition *old, struct sql_edition *new) {
    struct sql_arena arena = {0};
    struct inventory of_old = {.script = &old->script, .arena = &arena};
    struct inventory of_new = {.script = &new->script, .arena = &arena};
    take_inventory(&of_old);
    take_inventory(&of_new);

    struct unseen unseen = find_object(&of_new, &of_old, "new");
    if (unseen.kind == UNSEEN_NOTHING) {
        unseen = find_object(&of_old, &of_new, "old");
    }
    sql_define_free(&of_old.schema);
    sql_define_free(&of_new.schema);
    sql_arena_free(&arena);
    return unseen;
}
