/* table_assume.c - derives a table's columns, key and indexes from the statements that use it. */
#include <string.h>

#include "sim/capacity/calibration/pgbench/table_setup.h"

static void add_word(const char *name, struct text *out) {
    static const char reserved[] = " all any array case check column default desc end from group in index key limit "
                                   "offset order primary select set table to unique user values when where ";
    const char *listed = strstr(reserved, name);
    while (listed != NULL && name[0] != '\0' && (listed[-1] != ' ' || listed[strlen(name)] != ' ')) {
        listed = strstr(listed + 1, name);
    }
    if (listed == NULL && name[0] > '9' && name[strspn(name, "abcdefghijklmnopqrstuvwxyz_0123456789")] == '\0') {
        text_add(out, "%s", name);
        return;
    }
    text_add(out, "\"");
    for (; *name != '\0'; name++) {
        text_add(out, "%s%c", *name == '"' ? "\"" : "", *name);
    }
    text_add(out, "\"");
}

void table_add_name(const char *schema, const char *name, struct text *out) {
    if (schema != NULL) {
        add_word(schema, out);
        text_add(out, ".");
    }
    add_word(name, out);
}

/* Rates how likely it is that the used column is the table's key. A higher rank is more likely. */
static int key_rank(const struct column_use *use) {
    bool is_constant = use->value.literal != NULL;
    if (use->kind == USE_TEST && use->op == SQL_EQ) {
        return use->value.is_bounded && !is_constant ? 5 : !is_constant ? 4 : use->value.is_bounded ? 3 : 0;
    }
    bool is_range = use->kind == USE_TEST && use->op != SQL_NE && use->value.is_bounded && !is_constant;
    return use->kind == USE_ARBITER ? 6 : use->kind == USE_ORDER ? 2 : is_range;
}

/* Whether the column is part of the key. If one search compares several columns with random values, they form a
 * composite key. */
static bool is_key(const struct table_use *table, const struct column_use *key, const char *column) {
    bool found = key != NULL && sql_same_name(key->column, column);
    for (size_t i = 0; key != NULL && key_rank(key) >= 5 && i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        found |= use->source == key->source && key_rank(use) == key_rank(key) && sql_same_name(use->column, column);
    }
    return found;
}

static bool is_first(const struct table_use *table, const struct column_use *use) {
    const struct column_use *earlier = table->uses.items;
    while (use->column != NULL && !sql_same_name(earlier->column, use->column)) {
        earlier++;
    }
    return use->column != NULL && earlier == use;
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
        kind = sql_same_name(use->column, column) && use->value.kind > kind ? use->value.kind : kind;
    }
    return kind;
}

/* Invents the columns column_1, column_2 and so on for an INSERT that does not name its columns. */
static void add_unnamed(const struct table_use *table, struct text *columns) {
    size_t count = 0;
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        if (use->kind == USE_INSERT && use->column == NULL && use->position == count) {
            text_add(columns, ",\n    column_%zu %s", ++count,
                     use->value.kind == SQL_UNKNOWN ? "text" : type_name(use->value.kind));
        }
    }
}

static void add_index(const struct table_use *table, const char *column, const char *key, struct text *out) {
    text_add(out, "CREATE INDEX ON ");
    table_add_name(table->schema, table->name, out);
    text_add(out, " (");
    if (column != NULL) {
        table_add_name(NULL, column, out);
    }
    text_add(out, "%s%s);\n", column != NULL && key[0] != '\0' ? ", " : "", key);
}

/* Whether a search without the key tests this column for equality. */
static bool needs_index(const struct table_use *table, const struct column_use *key, const char *column) {
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        bool needs = use->kind == USE_TEST && use->op == SQL_EQ && sql_same_name(use->column, column);
        for (size_t k = 0; needs && k < table->uses.count; k++) {
            const struct column_use *other = &table->uses.items[k];
            needs = other->source != use->source || other->op != SQL_EQ || !is_key(table, key, other->column);
        }
        if (needs) {
            return true;
        }
    }
    return false;
}

void table_assume(const struct table_use *table, struct text *out) {
    const struct column_use *key = NULL, *uses = table->uses.items;
    bool inserts = false, inserts_key = false;
    for (size_t i = 0; i < table->uses.count; i++) {
        key = key_rank(&uses[i]) > (key != NULL ? key_rank(key) : 0) ? &uses[i] : key;
    }
    for (size_t i = 0; i < table->uses.count; i++) {
        inserts |= uses[i].kind == USE_INSERT;
        inserts_key |= uses[i].kind == USE_INSERT && is_key(table, key, uses[i].column);
    }
    SCOPED_TEXT(columns);
    SCOPED_TEXT(keys);
    SCOPED_TEXT(indexes);
    add_unnamed(table, &columns);
    for (size_t i = 0; i < table->uses.count; i++) {
        if (is_first(table, &uses[i])) {
            bool in_key = is_key(table, key, uses[i].column);
            enum sql_kind kind = kind_of(table, uses[i].column);
            bool is_serial = in_key && inserts && !inserts_key && kind == SQL_INTEGER && key->kind != USE_ARBITER;
            text_add(&columns, ",\n    ");
            table_add_name(NULL, uses[i].column, &columns);
            text_add(&columns, " %s", is_serial ? "bigserial" : type_name(kind));
            if (in_key) {
                text_add(&keys, "%s", keys.length > 0 ? ", " : "");
                table_add_name(NULL, uses[i].column, &keys);
            }
        }
    }
    /* pgbench would stop at a duplicate key. So if the scripts insert the same key repeatedly, it cannot be unique. */
    if (key != NULL && inserts_key && !table->deletes && key->kind != USE_ARBITER) {
        add_index(table, NULL, keys.bytes, &indexes);
    } else if (key != NULL) {
        text_add(&columns, ",\n    PRIMARY KEY (%s)", keys.bytes);
    }
    for (size_t i = 0; i < table->uses.count; i++) {
        if (is_first(table, &uses[i]) && needs_index(table, key, uses[i].column)) {
            add_index(table, uses[i].column, text_string(&keys), &indexes);
        }
    }
    text_add(out, "CREATE TABLE ");
    table_add_name(table->schema, table->name, out);
    text_add(out, " (%s\n);\n%s", columns.length > 0 ? columns.bytes + 1 : "\n    id bigint", text_string(&indexes));
}
