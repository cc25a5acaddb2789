/* table_assume.c - derives a table's columns, key and indexes from the statements that use it. */
#include <ctype.h>
#include <string.h>
#include <sys/param.h>

#include "sim/capacity/calibration/pgbench/table_setup.h"

static bool needs_quotes(const char *name) {
    static const char *const reserved[] = {"all",   "any",    "array", "case",    "check",  "column", "default",
                                           "desc",  "end",    "from",  "group",   "in",     "index",  "key",
                                           "limit", "offset", "order", "primary", "select", "set",    "table",
                                           "to",    "unique", "user",  "values",  "when",   "where"};
    for (size_t i = 0; i < sizeof reserved / sizeof *reserved; i++) {
        if (strcmp(name, reserved[i]) == 0) {
            return true;
        }
    }

    bool has_other_characters = strspn(name, "abcdefghijklmnopqrstuvwxyz_0123456789") < strlen(name);
    return name[0] == '\0' || isdigit((unsigned char)name[0]) || has_other_characters;
}

void table_add_identifier(const char *name, struct text *out) {
    if (!needs_quotes(name)) {
        text_add(out, "%s", name);
        return;
    }

    text_add(out, "\"");
    for (; *name != '\0'; name++) {
        if (*name == '"') {
            text_add(out, "\"\"");
        } else {
            text_add(out, "%c", *name);
        }
    }
    text_add(out, "\"");
}

void table_add_name(const char *schema, const char *name, struct text *out) {
    if (schema != NULL) {
        table_add_identifier(schema, out);
        text_add(out, ".");
    }
    table_add_identifier(name, out);
}

/* The signs that a column is the table's key, from the weakest to the strongest. */
enum key_rank {
    RANK_NONE,
    RANK_RANGE,          /* column < :random */
    RANK_ORDER,          /* ORDER BY column */
    RANK_EQUALS_NUMBER,  /* column = 1 */
    RANK_EQUALS_UNKNOWN, /* column = :result_of_a_query */
    RANK_EQUALS_RANDOM,  /* column = :random */
    RANK_ARBITER         /* ON CONFLICT (column) */
};

static enum key_rank key_rank(const struct column_use *use) {
    if (use->kind == USE_ARBITER) {
        return RANK_ARBITER;
    }
    if (use->kind == USE_ORDER) {
        return RANK_ORDER;
    }
    if (use->kind != USE_TEST || use->op == SQL_NE) {
        return RANK_NONE;
    }

    bool is_constant = use->value.literal != NULL;
    bool is_random = use->value.is_bounded && !is_constant;
    if (use->op != SQL_EQ) {
        return is_random ? RANK_RANGE : RANK_NONE;
    }
    if (is_constant) {
        bool is_number = use->value.is_bounded;
        return is_number ? RANK_EQUALS_NUMBER : RANK_NONE;
    }
    return is_random ? RANK_EQUALS_RANDOM : RANK_EQUALS_UNKNOWN;
}

/* Returns the use whose column is most likely the key, or NULL. */
static const struct column_use *guess_key(const struct table_use *table) {
    const struct column_use *key = NULL;
    enum key_rank best = RANK_NONE;
    for (size_t i = 0; i < table->uses.count; i++) {
        if (key_rank(&table->uses.items[i]) > best) {
            key = &table->uses.items[i];
            best = key_rank(key);
        }
    }
    return key;
}

/* Whether the column is part of the key. If one search compares several columns with random values, they form a
 * composite key. */
static bool is_key(const struct table_use *table, const struct column_use *key, const char *column) {
    if (key == NULL) {
        return false;
    }
    if (key_rank(key) < RANK_EQUALS_RANDOM) {
        return sql_same_name(key->column, column);
    }

    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        bool is_like_key = use->source == key->source && key_rank(use) == key_rank(key);
        if (is_like_key && sql_same_name(use->column, column)) {
            return true;
        }
    }
    return false;
}

/* Whether this is the first use of a named column. */
static bool is_first_use(const struct table_use *table, const struct column_use *use) {
    if (use->column == NULL) {
        return false;
    }

    for (const struct column_use *earlier = table->uses.items; earlier < use; earlier++) {
        if (sql_same_name(earlier->column, use->column)) {
            return false;
        }
    }
    return true;
}

static const char *type_name(enum sql_kind kind) {
    static const char *const names[] = {
        [SQL_UNKNOWN] = "bigint", [SQL_INTEGER] = "bigint", [SQL_BOOLEAN] = "boolean",     [SQL_DECIMAL] = "numeric",
        [SQL_TEXT] = "text",      [SQL_DATE] = "date",      [SQL_TIMESTAMP] = "timestamp", [SQL_INTERVAL] = "timestamp",
        [SQL_UUID] = "uuid",      [SQL_OPAQUE] = "int[]",   [SQL_TUPLE] = "text"};
    return names[kind];
}

static enum sql_kind kind_of(const struct table_use *table, const char *column) {
    enum sql_kind kind = SQL_INTEGER;
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        if (sql_same_name(use->column, column)) {
            kind = MAX(kind, use->value.kind);
        }
    }
    return kind;
}

/* Starts the next line inside CREATE TABLE. */
static void begin_definition(struct text *columns) {
    if (columns->length > 0) {
        text_add(columns, ",");
    }
    text_add(columns, "\n    ");
}

/* Invents the columns column_1, column_2 and so on for an INSERT that does not name its columns. */
static void add_unnamed(const struct table_use *table, struct text *columns) {
    size_t count = 0;
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        if (use->kind == USE_INSERT && use->column == NULL && use->position == count) {
            const char *type = use->value.kind == SQL_UNKNOWN ? "text" : type_name(use->value.kind);
            count++;
            begin_definition(columns);
            text_add(columns, "column_%zu %s", count, type);
        }
    }
}

static void add_index(const struct table_use *table, const char *columns, struct text *out) {
    text_add(out, "CREATE INDEX ON ");
    table_add_name(table->schema, table->name, out);
    text_add(out, " (%s);\n", columns);
}

static bool searches_by_key(const struct table_use *table, const struct column_use *key,
                            const struct sql_source *search) {
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        if (use->source == search && use->op == SQL_EQ && is_key(table, key, use->column)) {
            return true;
        }
    }
    return false;
}

/* Whether a search without the key tests this column for equality. */
static bool needs_index(const struct table_use *table, const struct column_use *key, const char *column) {
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        bool tests_equality = use->kind == USE_TEST && use->op == SQL_EQ && sql_same_name(use->column, column);
        if (tests_equality && !searches_by_key(table, key, use->source)) {
            return true;
        }
    }
    return false;
}

/* Each index has the searched column, followed by the columns of the key. */
static void add_secondary_indexes(const struct table_use *table, const struct column_use *key,
                                  const struct text *key_names, struct text *out) {
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        if (!is_first_use(table, use) || !needs_index(table, key, use->column)) {
            continue;
        }

        SCOPED_TEXT(columns);
        table_add_identifier(use->column, &columns);
        if (key_names->length > 0) {
            text_add(&columns, ", %s", key_names->bytes);
        }
        add_index(table, columns.bytes, out);
    }
}

/* How the scripts' INSERTs treat the key. An upsert counts as INSERTS_NONE, because it tolerates an existing key. */
enum key_inserts { INSERTS_NONE, INSERTS_OMIT_KEY, INSERTS_GIVE_KEY };

static enum key_inserts inserts_of(const struct table_use *table, const struct column_use *key) {
    if (key == NULL || key->kind == USE_ARBITER) {
        return INSERTS_NONE;
    }

    enum key_inserts inserts = INSERTS_NONE;
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        if (use->kind != USE_INSERT) {
            continue;
        }
        if (is_key(table, key, use->column)) {
            return INSERTS_GIVE_KEY;
        }
        inserts = INSERTS_OMIT_KEY;
    }
    return inserts;
}

/* Defines the columns that the scripts name, and lists those of the key in `key_names`. */
static void add_named(const struct table_use *table, const struct column_use *key, struct text *columns,
                      struct text *key_names) {
    bool generates_keys = inserts_of(table, key) == INSERTS_OMIT_KEY;
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        if (!is_first_use(table, use)) {
            continue;
        }

        bool in_key = is_key(table, key, use->column);
        enum sql_kind kind = kind_of(table, use->column);
        bool is_serial = in_key && generates_keys && kind == SQL_INTEGER;
        begin_definition(columns);
        table_add_identifier(use->column, columns);
        text_add(columns, " %s", is_serial ? "bigserial" : type_name(kind));

        if (in_key) {
            if (key_names->length > 0) {
                text_add(key_names, ", ");
            }
            table_add_identifier(use->column, key_names);
        }
    }
}

void table_assume(const struct table_use *table, struct text *out) {
    const struct column_use *key = guess_key(table);
    SCOPED_TEXT(columns);
    SCOPED_TEXT(key_names);
    add_unnamed(table, &columns);
    add_named(table, key, &columns, &key_names);
    /* The scripts may name no column at all, as in SELECT count(*). */
    if (columns.length == 0) {
        begin_definition(&columns);
        text_add(&columns, "id bigint");
    }

    /* Scripts that insert keys of their own and never delete rows are assumed to repeat a key. pgbench would stop at
     * a duplicate in a unique index, so the key then gets an ordinary index. */
    bool has_duplicates = inserts_of(table, key) == INSERTS_GIVE_KEY && !table->deletes;
    if (key != NULL && !has_duplicates) {
        begin_definition(&columns);
        text_add(&columns, "PRIMARY KEY (%s)", key_names.bytes);
    }

    text_add(out, "CREATE TABLE ");
    table_add_name(table->schema, table->name, out);
    text_add(out, " (%s\n);\n", columns.bytes);
    if (has_duplicates) {
        add_index(table, key_names.bytes, out);
    }
    add_secondary_indexes(table, key, &key_names, out);
}
