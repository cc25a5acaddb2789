#include "sim/sql/key/sql_key_name.h"

#include <string.h>
#include <sys/param.h>

#include "sim/core/base/digest.h"

/* In a queue, each wait names a new row. Formatting would take most of that time. */
static void add_words(const char *words, struct text *out) { text_add_bytes(out, words, strlen(words)); }

void sql_key_name_add_value(const struct sql_values *values, const char *name, int64_t value, enum sql_kind kind,
                            struct text *out) {
    add_words(name, out);
    add_words(" = ", out);
    sql_literal_add(values, value, kind, out);
}

void sql_key_name_add_columns(const struct sql_relation *relation, const int *numbers, size_t count,
                              struct sql_cells row, struct text *out) {
    size_t start = out->length;
    for (size_t i = 0; i < count; i++) {
        const struct sql_column *column = &relation->columns.items[numbers[i]];
        if ((size_t)numbers[i] < row.width && numbers[i] != relation->row_id) {
            if (out->length > start) {
                add_words(", ", out);
            }
            sql_key_name_add_value(row.values, column->name, row.items[numbers[i]], column->type.kind, out);
        }
    }

    if (out->length == start) {
        add_words("a row", out);
    }
}

/* The index by which the user knows a row. */
static const struct sql_index *known_by(const struct sql_index *index) {
    if (!index->is_internal) {
        return index;
    }

    for (size_t i = 0; i < index->relation->indexes.count; i++) {
        const struct sql_index *other = index->relation->indexes.items[i];
        if (other->primary && !other->is_internal) {
            return other;
        }
    }
    return index;
}

void sql_key_name_add_key(const struct sql_index *index, struct sql_cells row, struct text *out) {
    enum { COLUMNS_SHOWN = 3 }; /* of a row without a key */
    const struct sql_numbers *shown = &index->relation->shown;
    index = known_by(index);
    if (index->is_internal) {
        sql_key_name_add_columns(index->relation, shown->items, MIN(shown->count, (size_t)COLUMNS_SHOWN), row, out);
    } else {
        sql_key_name_add_columns(index->relation, index->columns.items, index->declared, row, out);
    }
}

/* The record has no values for a row that is not stored yet, unless they are part of its key. */
static bool has_key_values(const struct sql_index *index, struct sql_cells row) {
    index = known_by(index);
    if (row.width == 0) {
        return false;
    }
    return !index->primary || row.items[index->columns.items[0]] != SQL_NULL;
}

static bool stands_for_rows(const struct sql_index *index) { return sql_holds_rows(index) || index->primary; }

/* Adds the columns that tell an entry from the others. If the index is not unique, they include the key of the row. */
static void add_entry(const struct sql_index *index, struct sql_cells row, struct text *out) {
    if (stands_for_rows(index) || index->unique) {
        sql_key_name_add_key(index, row, out);
        return;
    }

    const struct sql_column *columns = index->relation->columns.items;
    size_t count = index->columns.count;
    while (count > index->declared && columns[index->columns.items[count - 1]].is_internal) {
        count--;
    }
    sql_key_name_add_columns(index->relation, index->columns.items, count, row, out);
}

void sql_key_name_add_place(const struct sql_index *index, int64_t key, struct sql_cells row, bool gap,
                            struct text *out) {
    bool is_row = stands_for_rows(index);
    if (key == INT64_MAX) {
        add_words("the gap at the end of ", out);
    } else if (!has_key_values(index, row)) {
        if (gap) {
            add_words("a gap of ", out);
        } else {
            add_words(is_row ? "a row of " : "an entry of ", out);
        }
    } else if (gap) {
        add_words("the gap before ", out);
        add_entry(index, row, out);
        add_words(" in ", out);
    } else {
        add_words(is_row ? "the row " : "the entry ", out);
        add_entry(index, row, out);
        add_words(" of ", out);
    }

    if (is_row) {
        add_words(index->relation->name, out);
    } else {
        add_words("the index ", out);
        add_words(index->name, out);
    }
}

/* The columns of the newest version of a row in which it exists. */
static void unpack_row(struct store *store, const struct sql_values *values, const struct sql_index *index, int64_t key,
                       int64_t *row) {
    struct record *record = store_record(store, index->table, key);
    const struct version *version = store_newest(store, index->table, key, record);
    while (version != NULL && version->absent) {
        version = version->older;
    }
    if (version != NULL) {
        sql_row_unpack(values, index->relation, key, version->value, row);
    }
    store_release(store, index->table, key, record);
}

void sql_key_name_unpack(struct store *store, const struct sql_values *values, const struct sql_index *index,
                         int64_t key, int64_t *row) {
    for (size_t i = 0; i < index->relation->columns.count; i++) {
        row[i] = SQL_NULL;
    }
    if (key == INT64_MAX) {
        return;
    }

    sql_key_unpack(values, index, key, row);
    if (sql_holds_rows(index)) {
        unpack_row(store, values, index, key, row);
    }
}

static uint64_t digest_columns(uint64_t digest, const struct sql_index *index, const int64_t *row) {
    for (size_t i = 0; i < index->columns.count; i++) {
        digest = digest_add(digest, (uint64_t)row[index->columns.items[i]]);
    }
    return digest;
}

const struct text *sql_key_names_find(struct sql_key_names *names, struct store *store, const struct sql_values *values,
                                      const struct sql_index *index, int64_t key, bool gap) {
    while (names->row.count < index->relation->columns.count) {
        vector_push(&names->row, 0);
    }
    int64_t *row = names->row.items;
    sql_key_name_unpack(store, values, index, key, row);

    /* The key alone does not identify a name, because an update can change the columns that are shown. */
    bool has_key = !known_by(index)->is_internal;
    uint64_t id = digest_add(digest_add(0, values->sweeps), (uint64_t)index->table->index);
    id = digest_add(digest_add(id, gap), key == INT64_MAX);
    id = has_key ? digest_columns(id, known_by(index), row) : digest_add(id, (uint64_t)row[0]);

    struct sql_key_name *name = &names->recent[id % SQL_KEY_NAMES];
    if (name->id != id) {
        name->id = id;
        text_clear(&name->text);
        struct sql_cells cells = {values, row, has_key ? index->relation->columns.count : 1};
        sql_key_name_add_place(index, key, cells, gap, &name->text);
    }
    return &name->text;
}

void sql_key_names_free(struct sql_key_names *names) {
    for (size_t i = 0; i < SQL_KEY_NAMES; i++) {
        text_free(&names->recent[i].text);
    }
    vector_free(&names->row);
}
