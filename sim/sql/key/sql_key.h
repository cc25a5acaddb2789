/* sql_key.h - how rows and index entries become the store's int64 keys and values.
 *
 * An index on one integer column without NULL uses that integer as its key. Any other key gets a *label* at its first
 * use: a number between the labels of its neighbours, which never changes. The bounds of scans get labels too.
 *
 * Outside InnoDB, a unique entry without NULL is keyed by its declared columns alone, so two inserts of one value meet
 * at one record. In InnoDB it includes the key of its row, because deleted twins coexist.
 *
 * `row` is an array with a value for each column of the relation. If no label is left between two neighbours, the
 * functions set values->failure to SQL_FAILS_LIMIT. No key is INT64_MIN or INT64_MAX. */
#ifndef CCSIM_SQL_KEY_SQL_KEY_H
#define CCSIM_SQL_KEY_SQL_KEY_H

#include "sim/sql/data/sql_schema.h"

bool sql_key_is_integer(const struct sql_values *values, const struct sql_index *index);
int64_t sql_key_of(struct sql_values *values, struct sql_index *index, const int64_t *row);
/* Sets the columns of `row` that the key contains. Texts that compare as equal may come in another spelling. */
void sql_key_unpack(const struct sql_values *values, const struct sql_index *index, int64_t key, int64_t *row);

/* The keys first .. last. `on_first` and `on_last` say that this end is a whole key that the bound includes. */
struct sql_range {
    int64_t first, last;
    bool on_first, on_last;
};

/* The comparison with its operands swapped. Other operators stay. */
static inline enum sql_operator sql_mirrored(enum sql_operator op) {
    switch (op) {
    case SQL_LT: return SQL_GT;
    case SQL_LE: return SQL_GE;
    case SQL_GT: return SQL_LT;
    case SQL_GE: return SQL_LE;
    default: return op;
    }
}

/* The keys whose first `count` columns equal `prefix`. NULL equals NULL here. The values need not fit the types. */
struct sql_range sql_key_prefix(struct sql_values *values, struct sql_index *index, const int64_t *prefix,
                                size_t count);
/* The keys whose first `count` - 1 columns equal `prefix`, and whose next column is not NULL and compares with
 * prefix[count - 1] as `op` says: SQL_LT, SQL_LE, SQL_GT, SQL_GE, or SQL_LIKE for the texts that begin with it. With
 * SQL_NOT, the column may have any value but NULL. */
struct sql_range sql_key_bound(struct sql_values *values, struct sql_index *index, const int64_t *prefix, size_t count,
                               enum sql_operator op);
void sql_key_free(struct sql_index *index); /* frees the index's labels */

/* The store's value for a row. Equal rows have equal values. An integer key is not stored again. If one column
 * remains, the value is that column. Otherwise it holds the columns in its bits if they fit, or it is a tuple. */
int64_t sql_row_pack(struct sql_values *values, const struct sql_relation *relation, const int64_t *row);
void sql_row_unpack(const struct sql_values *values, const struct sql_relation *relation, int64_t key, int64_t value,
                    int64_t *row);
/* Sets only the first `wanted` columns. */
void sql_row_unpack_first(const struct sql_values *values, const struct sql_relation *relation, int64_t key,
                          int64_t value, int64_t *row, size_t wanted);
/* sql_value_keep for all that a packed row refers to. */
void sql_row_keep(struct sql_values *values, const struct sql_relation *relation, int64_t value);

#endif
