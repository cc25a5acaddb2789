/* sql_key_name.h - names a key of the store as the user knows it, such as "the row id = 7 of accounts".
 *
 * Plays and timed runs use the same names. Naming creates no value, so it cannot change a run. */
#ifndef CCSIM_SQL_KEY_SQL_KEY_NAME_H
#define CCSIM_SQL_KEY_SQL_KEY_NAME_H

#include "sim/core/store/store.h"
#include "sim/sql/key/sql_key.h"

/* The columns of a row. The width is 0 if they are unknown. */
struct sql_cells {
    const struct sql_values *values;
    const int64_t *items;
    size_t width;
};

/* Adds "id = 7". */
void sql_key_name_add_value(const struct sql_values *values, const char *name, int64_t value, enum sql_kind kind,
                            struct text *out);
/* Adds "a = 1, b = 2" for the columns with these numbers, or "a row" if none of them is known. */
void sql_key_name_add_columns(const struct sql_relation *relation, const int *numbers, size_t count,
                              struct sql_cells row, struct text *out);
/* Adds the columns of the index. For a table without a key, it adds the first three columns. */
void sql_key_name_add_key(const struct sql_index *index, struct sql_cells row, struct text *out);
/* Names the row or the index entry with this key. With `gap`, it names the gap before the key. */
void sql_key_name_add_place(const struct sql_index *index, int64_t key, struct sql_cells row, bool gap,
                            struct text *out);
/* Fills `row` with the columns that the key and the store reveal, and sets the other columns to SQL_NULL. */
void sql_key_name_unpack(struct store *store, const struct sql_values *values, const struct sql_index *index,
                         int64_t key, int64_t *row);

/* The names that a run has made last. {0} is empty. */
constexpr size_t SQL_KEY_NAMES = 256;
struct sql_key_names {
    struct sql_key_name {
        uint64_t id; /* a digest of all that the text depends on */
        struct text text;
    } recent[SQL_KEY_NAMES];
    VECTOR(int64_t) row; /* room for the columns of one row */
};

/* Names a stored key as sql_key_name_add_place does. The text is valid until the next call. A row of a table without a key
 * is named by its first column only, so that most updates do not change its name. */
const struct text *sql_key_names_find(struct sql_key_names *names, struct store *store, const struct sql_values *values,
                                      const struct sql_index *index, int64_t key, bool gap);
void sql_key_names_free(struct sql_key_names *names);

#endif
