#include "sim/sql/session/sql_audit.h"

#include <inttypes.h>

#include "sim/sql/key/sql_key.h"

bool sql_audit_next(struct store *store, struct table *table, int64_t *key, int64_t *value) {
    for (;; (*key)++) {
        struct record *record = store_next(store, table, *key, NULL, key);
        if (record == table->end) {
            return false;
        }
        if (store_committed_value(table, record, *key, value)) {
            return true;
        }
    }
}

static bool audit_index(struct sql_schema *schema, struct store *store, struct sql_index *index, struct text *out) {
    const struct sql_relation *relation = index->relation;
    struct table *rows = relation->indexes.items[0]->table;
    int64_t row[SQL_COLUMNS_MAX + SQL_KEY_COLUMNS_MAX], entries = 0, count = 0, row_key, value;
    for (int64_t key = INT64_MIN + 1; sql_audit_next(store, index->table, &key, &row_key); key++, entries++) {
        int64_t found = row_key;
        bool has_row = sql_audit_next(store, rows, &found, &value) && found == row_key;
        if (has_row) {
            sql_row_unpack(schema->values, relation, row_key, value, row);
        }
        if (!has_row || sql_key_of(schema->values, index, row) != key) {
            text_add(out, "the index %s has an entry that belongs to no row of %s", index->name, relation->name);
            return false;
        }
    }
    for (int64_t key = INT64_MIN + 1; sql_audit_next(store, rows, &key, &value); key++) {
        count++;
    }
    if (index->where == NULL && entries != count) {
        text_add(out, "the index %s has %" PRId64 " entries, but %s has %" PRId64 " rows", index->name, entries,
                 relation->name, count);
        return false;
    }
    return true;
}

bool sql_audit_indexes(struct sql_schema *schema, const struct sql_relation *relation, struct store *store,
                       struct text *out) {
    for (size_t i = 1; i < relation->indexes.count; i++) {
        if (relation->indexes.items[i]->table != NULL && !audit_index(schema, store, relation->indexes.items[i], out)) {
            return false;
        }
    }
    return true;
}
