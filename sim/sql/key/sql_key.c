/* sql_key.c - turns rows, index entries and search bounds into the store's int64 keys and values (sql_key.h).
 *
 * The algorithms compare keys as plain integers, and lock ranges of them. So the keys must have the order of the
 * index, and each search must become one range of keys. A bound is converted to the kind of its column, but never
 * rounded: id > 1.5 begins at 2, and id = 1.5 is empty. */
#include "sim/sql/key/sql_key.h"

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/store/store.h"
#include "sim/sql/data/sql_decimal.h"
#include "sim/sql/data/sql_object.h"
#include "sim/sql/data/sql_uncomputed.h"
#include "sim/sql/key/sql_label.h"

enum { WIDTH_MAX = 2 * SQL_KEY_COLUMNS_MAX }; /* the declared columns, and those of the rows' key */
static_assert((int)WIDTH_MAX <= SQL_LABEL_ITEMS_MAX, "each key fits a label");

/* The operator of a bound that admits every value except NULL. */
static const enum sql_operator any_but_null = SQL_NOT;

static const struct sql_range everything = {.first = INT64_MIN, .last = INT64_MAX};
static const struct sql_range nothing = {.first = 1, .last = 0};

static const struct sql_column *column_at(const struct sql_index *index, size_t i) {
    return &index->relation->columns.items[index->columns.items[i]];
}

/* Whether the declared columns alone make the key of an entry, as long as none of them is NULL. */
static bool stands_alone(const struct sql_values *values, const struct sql_index *index) {
    return index->unique && !sql_is_innodb(values->dialect);
}

/* In SQLite, only the key of the rows is sure to hold integers. */
bool sql_key_is_integer(const struct sql_values *values, const struct sql_index *index) {
    if (index->is_internal) {
        return true;
    }

    const struct sql_column *column = column_at(index, 0);
    bool may_be_null = !column->not_null && !index->primary;
    if (column->type.kind != SQL_INTEGER || may_be_null || index->descending != 0) {
        return false;
    }
    if (index->columns.count == 1) {
        return true;
    }
    return index->declared == 1 && stands_alone(values, index) && values->dialect != SQL_SQLITE;
}

/* The number of columns in a key that begins with these items. */
static size_t width_of(const struct sql_values *values, const struct sql_index *index, const int64_t *items,
                       size_t count) {
    if (!stands_alone(values, index) || count < index->declared) {
        return index->columns.count;
    }
    for (size_t i = 0; i < index->declared; i++) {
        if (items[i] == SQL_NULL) {
            return index->columns.count;
        }
    }
    return index->declared;
}

/* sql_label_of, whose failure names the index. */
static int64_t label_of(struct sql_values *values, struct sql_index *index, const int64_t *items, size_t count,
                        enum sql_side side, bool is_row) {
    for (size_t i = 0; i < count && values->may_be_uncomputed; i++) {
        sql_need_open(values, items[i]); /* the first key of an index is compared with no other */
    }

    bool had_failed = values->failure.kind != SQL_NO_FAILURE;
    if (index->descending != 0) {
        sql_labels_reverse(&index->labels, index->descending);
    }
    bool has_twins = index->unique && index->columns.count > index->declared && !stands_alone(values, index);
    if (has_twins) {
        sql_labels_expect_twins(&index->labels);
    }
    int64_t label = sql_label_of(values, &index->labels, items, count, side, is_row);
    if (!had_failed && values->failure.kind == SQL_FAILS_LIMIT) {
        values->failure.index = index;
    }
    return label;
}

/* Records why a value cannot be an integer key. Returns a key that no row has. */
static int64_t reject_key(struct sql_values *values, int64_t value) {
    enum { SAFE_DIGITS = 18 }; /* every integer of this length can be a key */
    if (sql_kind_is_number(sql_kind_of(values, value)) && sql_decimal_magnitude(values, value) > SAFE_DIGITS) {
        sql_value_limit(values, "ccsim models integer keys from -9223372032559808512 to 9223372036854775806");
    } else if (value != SQL_NULL) {
        sql_value_fail(values, SQL_FAILS_BAD_VALUE, value);
    }
    return STORE_KEY_BEFORE_ROWS;
}

int64_t sql_key_of(struct sql_values *values, struct sql_index *index, const int64_t *row) {
    if (sql_key_is_integer(values, index)) {
        int64_t key = row[index->columns.items[0]];
        if (sql_is_integer(key) && key != INT64_MAX) {
            return key;
        }
        return reject_key(values, key);
    }

    int64_t items[WIDTH_MAX];
    size_t count = index->columns.count;
    CHECK(count > 0 && count <= WIDTH_MAX);
    for (size_t i = 0; i < count; i++) {
        items[i] = row[index->columns.items[i]];
    }
    const bool is_row = true;
    return label_of(values, index, items, width_of(values, index, items, count), SQL_AT, is_row);
}

void sql_key_unpack(const struct sql_values *values, const struct sql_index *index, int64_t key, int64_t *row) {
    if (sql_key_is_integer(values, index)) {
        row[index->columns.items[0]] = key;
        return;
    }

    size_t count;
    const int64_t *items = sql_label_items(index->labels, key, &count);
    for (size_t i = 0; i < count; i++) {
        row[index->columns.items[i]] = items[i];
    }
}

void sql_key_free(struct sql_index *index) {
    sql_labels_free(index->labels);
    index->labels = NULL;
}

/* ---- Ranges ---- */

/* Gives a bound the kind and the collation of its column, but does not round it. Returns false if the comparison does
 * not follow the order of the index, as when a number meets a column of texts. */
static bool adapt(struct sql_values *values, struct sql_type type, int64_t *value) {
    if (values->dialect == SQL_SQLITE) {
        *value = sql_convert(values, *value, type);
        return true;
    }

    bool column_is_enum = type.labels != 0;
    /* The kind of NULL is SQL_UNKNOWN. */
    enum sql_kind kind = sql_kind_of(values, *value);
    if (kind == SQL_ENUM && !column_is_enum && type.kind == SQL_TEXT) {
        *value = sql_value_spell(values, *value);
        kind = SQL_TEXT;
    }
    if (kind != SQL_UNKNOWN && column_is_enum && sql_is_innodb(values->dialect)) {
        int64_t found = sql_enum_find(values, *value, type);
        *value = found != SQL_NULL ? found : 0; /* 0 precedes all labels */
        return true;
    }

    bool has_special_form = type.form != SQL_FORM_PLAIN && type.form != SQL_FORM_BIT;
    if (column_is_enum || has_special_form) {
        struct sql_type unrounded = {.kind = type.kind, .form = type.form, .labels = type.labels};
        *value = sql_convert(values, *value, unrounded);
        return true;
    }
    if (type.kind != SQL_TEXT || kind == SQL_UNKNOWN) {
        *value = sql_value_adapt(values, *value, type.kind);
        return true;
    }

    /* The column holds texts. */
    if (kind != SQL_TEXT) {
        return false;
    }
    /* The `detail` of a text is its collation, and 0 is the default. */
    bool has_other_collation = type.keeps_case || type.collation != 0 || sql_object_of(values, *value)->detail != 0;
    if (has_other_collation) {
        struct sql_type text = {.kind = SQL_TEXT, .keeps_case = type.keeps_case, .collation = type.collation};
        *value = sql_convert(values, *value, text);
    }
    return true;
}

/* Returns how many of the values the index can use. */
static size_t adapt_all(struct sql_values *values, const struct sql_index *index, const int64_t *prefix, size_t count,
                        int64_t *items) {
    CHECK(count <= WIDTH_MAX && count <= index->columns.count);
    for (size_t i = 0; i < count; i++) {
        items[i] = prefix[i];
        bool key_is_complete = i == width_of(values, index, items, i);
        if (key_is_complete || !adapt(values, column_at(index, i)->type, &items[i])) {
            return i;
        }
    }
    return count;
}

/* The integer keys for which `key op bound` holds. */
static struct sql_range integer_range(struct sql_values *values, int64_t bound, enum sql_operator op) {
    /* An equality is both a lower and an upper bound. */
    bool is_lower_bound = op != SQL_LT && op != SQL_LE;
    bool is_upper_bound = op != SQL_GT && op != SQL_GE;
    if (bound == SQL_NULL) {
        return nothing;
    }

    if (sql_value_order(values, bound, INT64_MAX) >= 0) { /* above all keys */
        return is_lower_bound ? nothing : everything;
    }
    int64_t floor = sql_decimal_whole(values, bound, SQL_FLOOR);
    if (!sql_is_integer(floor)) { /* below all keys */
        return is_upper_bound ? nothing : everything;
    }

    bool is_whole = sql_value_order(values, floor, bound) == 0;
    /* on_first and on_last say that the bound names exactly that key, as in `key >= 5`. */
    struct sql_range range = everything;
    if (is_lower_bound) {
        range.on_first = is_whole && op != SQL_GT;
        range.first = range.on_first ? floor : floor + 1;
    }
    if (is_upper_bound) {
        range.on_last = is_whole && op != SQL_LT;
        bool excludes_floor = is_whole && op == SQL_LT;
        range.last = excludes_floor ? floor - 1 : floor;
    }
    return range;
}

/* The ends of a range that a caller needs. */
enum { FIRST_END = 1, LAST_END = 2 };

/* The range of the keys that begin with the items. For an incomplete key, it computes only the `ends` that the
 * caller asks for, and leaves the other end open. */
static struct sql_range span(struct sql_values *values, struct sql_index *index, const int64_t *items, size_t count,
                             unsigned ends) {
    const bool is_row = false; /* the items come from a bound */
    if (count == 0) {
        return everything;
    }
    bool key_is_complete = count == width_of(values, index, items, count);
    if (key_is_complete) {
        int64_t key = label_of(values, index, items, count, SQL_AT, is_row);
        return (struct sql_range){.first = key, .last = key, .on_first = true, .on_last = true};
    }

    struct sql_range range = everything;
    if ((ends & FIRST_END) != 0) {
        range.first = label_of(values, index, items, count, SQL_BEFORE, is_row);
    }
    if ((ends & LAST_END) != 0) {
        range.last = label_of(values, index, items, count, SQL_BEHIND, is_row);
    }
    return range;
}

struct sql_range sql_key_prefix(struct sql_values *values, struct sql_index *index, const int64_t *prefix,
                                size_t count) {
    int64_t items[WIDTH_MAX] = {0};
    count = adapt_all(values, index, prefix, count, items);
    if (count > 0 && sql_key_is_integer(values, index)) {
        return integer_range(values, items[0], SQL_EQ);
    }
    return span(values, index, items, count, FIRST_END | LAST_END);
}

/* Whether NULL follows all other values in this column of the index. */
static bool has_nulls_last(const struct sql_values *values, const struct sql_index *index, size_t position) {
    bool if_ascending = sql_nulls_last(values->dialect);
    return sql_descends(index, position) ? !if_ascending : if_ascending;
}

/* The first of the keys that begin with count - 1 items and go on with any value but NULL. */
static int64_t first_not_null(struct sql_values *values, struct sql_index *index, int64_t *items, size_t count) {
    if (has_nulls_last(values, index, count - 1) || column_at(index, count - 1)->not_null) {
        return span(values, index, items, count - 1, FIRST_END).first;
    }
    items[count - 1] = SQL_NULL;
    return span(values, index, items, count, LAST_END).last + 1;
}

/* The last of those keys. */
static int64_t last_not_null(struct sql_values *values, struct sql_index *index, int64_t *items, size_t count) {
    if (!has_nulls_last(values, index, count - 1) || column_at(index, count - 1)->not_null) {
        return span(values, index, items, count - 1, LAST_END).last;
    }
    items[count - 1] = SQL_NULL;
    return span(values, index, items, count, FIRST_END).first - 1;
}

/* No text in UTF-8 has the byte 255, so it follows every text that begins with the last item. */
static int64_t end_of_texts(struct sql_values *values, struct sql_index *index, int64_t *items, size_t count) {
    const struct sql_object *start = sql_object_of(values, items[count - 1]);
    struct text end = {0};
    text_add_bytes(&end, start->bytes, start->size);
    text_add_bytes(&end, "\xff", 1);
    items[count - 1] = sql_object_take(values, &end, start->detail);
    return span(values, index, items, count, LAST_END).last;
}

/* The keys whose last text begins with the last item. */
static struct sql_range like_range(struct sql_values *values, struct sql_index *index, int64_t *items, size_t count) {
    struct sql_range range = {0};
    if (sql_descends(index, count - 1)) {
        range.last = span(values, index, items, count, LAST_END).last;
        range.first = end_of_texts(values, index, items, count);
        return range;
    }

    struct sql_range equal = span(values, index, items, count, FIRST_END);
    range.first = equal.first;
    range.on_first = equal.on_first;
    range.last = end_of_texts(values, index, items, count);
    return range;
}

/* The labels for a bound with <, <=, >, >= or any_but_null. */
static struct sql_range label_range(struct sql_values *values, struct sql_index *index, int64_t *items, size_t count,
                                    enum sql_operator op) {
    if (sql_descends(index, count - 1)) {
        op = sql_mirrored(op);
    }

    struct sql_range range = {0};
    if (op == SQL_GT) {
        range.first = span(values, index, items, count, LAST_END).last + 1;
    } else if (op == SQL_LT) {
        range.last = span(values, index, items, count, FIRST_END).first - 1;
    } else if (op == SQL_GE) {
        struct sql_range equal = span(values, index, items, count, FIRST_END);
        range.first = equal.first;
        range.on_first = equal.on_first;
    } else if (op == SQL_LE) {
        struct sql_range equal = span(values, index, items, count, LAST_END);
        range.last = equal.last;
        range.on_last = equal.on_last;
    }

    /* An end that the operator leaves open still excludes NULL. These calls must come last, because they may
     * overwrite items[count - 1]. */
    if (op != SQL_GT && op != SQL_GE) {
        range.first = first_not_null(values, index, items, count);
    }
    if (op != SQL_LT && op != SQL_LE) {
        range.last = last_not_null(values, index, items, count);
    }
    return range;
}

/* The range of keys for `count` values: the leading ones are equalities, and `op` applies to the last one. */
struct sql_range sql_key_bound(struct sql_values *values, struct sql_index *index, const int64_t *prefix, size_t count,
                               enum sql_operator op) {
    CHECK(count > 0 && count <= index->columns.count);
    size_t equalities = count - 1;
    if (op == SQL_LIKE && prefix[equalities] != SQL_NULL) {
        /* SQLite's LIKE ignores case, but its indexes do not. */
        bool index_helps = column_at(index, equalities)->type.kind == SQL_TEXT && values->dialect != SQL_SQLITE;
        if (!index_helps) {
            op = any_but_null;
        }
    }

    /* If the index cannot use all values, the range gets wider. */
    int64_t items[WIDTH_MAX] = {0};
    size_t given = op == any_but_null ? equalities : count;
    size_t usable = adapt_all(values, index, prefix, given, items);
    if (usable < count) {
        bool key_is_complete = usable == width_of(values, index, items, usable);
        if (usable < equalities || key_is_complete) {
            return sql_key_prefix(values, index, prefix, usable);
        }
        op = any_but_null;
    }

    if (sql_key_is_integer(values, index)) {
        return op == any_but_null ? everything : integer_range(values, items[0], op);
    }
    if (op != any_but_null && items[equalities] == SQL_NULL) {
        return nothing;
    }
    if (op == SQL_LIKE) {
        return like_range(values, index, items, count);
    }
    return label_range(values, index, items, count, op);
}

/* ---- Rows ---- */

/* The column that is the key of the rows and is not stored again, or SIZE_MAX. */
static size_t key_column(const struct sql_values *values, const struct sql_relation *relation) {
    const struct sql_index *rows = sql_rows_of(relation);
    return sql_key_is_integer(values, rows) ? (size_t)rows->columns.items[0] : SIZE_MAX;
}

/* The number of columns in the store's value. `key_position` is from key_column. */
static inline size_t stored_count(const struct sql_relation *relation, size_t key_position) {
    return key_position == SIZE_MAX ? relation->columns.count : relation->columns.count - 1;
}

/* Stores a column that often equals the row's key as its XOR with that key. The result is then 0, which packs into
 * few bits. The same call restores the column, and an integer never turns into a handle. */
static int64_t xor_with_key(const struct sql_column *column, int64_t value, int64_t key) {
    return column->follows_key && sql_is_integer(value) ? value ^ (key & UINT32_MAX) : value;
}

/* A small row needs no tuple. Each item is a tag of 4 bits and the bits that the tag announces, from the lowest bit
 * on. The row is never negative, so it is no handle. The tags between TAG_NULL and TAG_HANDLE announce integers, in
 * steps of 4 bits. The tags from TAG_HANDLE on announce handles, in steps of 6 bits. */
enum { TAG_BITS = 4, TAG_ZERO = 0, TAG_NULL = 1, TAG_HANDLE = 12, TAGS = 16, SMALL_BITS = 62 };
static const uint8_t widths[TAGS] = {0, 0, 4, 8, 12, 16, 20, 24, 28, 32, 36, 40, 6, 12, 18, 24};

/* Zigzag encoding maps 0, -1, 1, -2 to 0, 1, 2, 3. So a small negative number needs few bits too. */
static inline uint64_t zigzag_encode(uint64_t integer) { return (integer << 1) ^ -(integer >> 63); }
static inline uint64_t zigzag_decode(uint64_t bits) { return (bits >> 1) ^ -(bits & 1); }

/* The narrowest tag for the bits of an item. The result is TAGS or more if no tag is wide enough. */
static inline int tag_of(uint64_t bits, bool is_integer) {
    if (bits == 0) {
        return is_integer ? TAG_ZERO : TAG_NULL;
    }

    int length = 64 - __builtin_clzll(bits);
    if (!is_integer) {
        return TAG_HANDLE + (length - 1) / 6;
    }
    int tag = TAG_NULL + (length + 3) / 4;
    return tag < TAG_HANDLE ? tag : TAGS;
}

/* Packs the items into one word, each as a tag and the number of bits that the tag stands for. Returns -1 if they do
 * not fit. */
static int64_t pack_small(struct sql_values *values, const int64_t *items, size_t count) {
    uint64_t packed = 0;
    int used = 0;
    for (size_t i = 0; i < count; i++) {
        bool is_integer = sql_is_integer(items[i]);
        uint64_t item = (uint64_t)items[i];
        /* An item that is no integer is SQL_NULL plus the number of its object, and only that number is stored. */
        uint64_t bits = is_integer ? zigzag_encode(item) : item - (uint64_t)SQL_NULL;
        int tag = tag_of(bits, is_integer);
        if (tag >= TAGS || used + TAG_BITS + widths[tag] > SMALL_BITS) {
            return -1;
        }

        if (tag >= TAG_HANDLE) {
            /* Mark the handle's object as used, so that the next sweep spares it. */
            sql_value_keep(values, items[i]);
        }
        packed |= (bits << TAG_BITS | (uint64_t)tag) << used;
        used += TAG_BITS + widths[tag];
    }
    return (int64_t)packed;
}

static int64_t take_small(uint64_t *packed) {
    uint64_t tag = *packed % TAGS;
    uint64_t bits = (*packed >> TAG_BITS) & ((UINT64_C(1) << widths[tag]) - 1);
    *packed >>= TAG_BITS + widths[tag];
    if (tag == TAG_NULL || tag >= TAG_HANDLE) {
        return (int64_t)(bits + (uint64_t)SQL_NULL);
    }
    return (int64_t)zigzag_decode(bits);
}

int64_t sql_row_pack(struct sql_values *values, const struct sql_relation *relation, const int64_t *row) {
    int64_t items[SQL_COLUMNS_MAX + WIDTH_MAX];
    size_t key_position = key_column(values, relation);
    size_t count = 0;
    bool has_integer_key = key_position != SIZE_MAX;
    int64_t key = has_integer_key ? row[key_position] : 0;
    CHECK(relation->columns.count <= sizeof items / sizeof *items);
    for (size_t i = 0; i < relation->columns.count; i++) {
        if (i != key_position) {
            items[count++] = xor_with_key(&relation->columns.items[i], row[i], key);
        }
    }

    if (count == 1) {                     /* a single column is stored as it is */
        sql_value_keep(values, items[0]); /* so that the next sweep spares its object */
        return items[0];
    }
    int64_t small = pack_small(values, items, count);
    bool fits_in_word = small >= 0;
    if (fits_in_word) {
        return small;
    }
    return sql_tuple(values, items, count);
}

void sql_row_unpack_first(const struct sql_values *values, const struct sql_relation *relation, int64_t key,
                          int64_t value, int64_t *row, size_t wanted) {
    const struct sql_column *columns = relation->columns.items;
    size_t key_position = key_column(values, relation);
    const int64_t *items = NULL; /* stays NULL for a small row */
    if (stored_count(relation, key_position) == 1) {
        items = &value;
    } else if (value < 0) { /* the handle of a tuple */
        items = sql_tuple_of(values, value, /*count=*/NULL);
    }

    uint64_t packed = (uint64_t)value;
    for (size_t i = 0; i < wanted; i++) {
        if (i == key_position) {
            row[i] = key;
        } else if (items != NULL) {
            row[i] = xor_with_key(&columns[i], *items, key);
            items++;
        } else {
            row[i] = xor_with_key(&columns[i], take_small(&packed), key);
        }
    }
}

void sql_row_unpack(const struct sql_values *values, const struct sql_relation *relation, int64_t key, int64_t value,
                    int64_t *row) {
    sql_row_unpack_first(values, relation, key, value, row, relation->columns.count);
}

void sql_row_keep(struct sql_values *values, const struct sql_relation *relation, int64_t value) {
    if (value < 0) {
        sql_value_keep(values, value);
    } else if (stored_count(relation, key_column(values, relation)) > 1) {
        for (uint64_t packed = (uint64_t)value; packed != 0;) {
            sql_value_keep(values, take_small(&packed));
        }
    }
}
