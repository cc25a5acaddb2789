/* test_sql_key.c - labels against comparisons, ranges against a filter, and rows against their copies. */
#include "sim/sql/key/sql_key.h"

#include <string.h>

#include "sim/core/base/digest.h"
#include "sim/core/base/memory.h"
#include "sim/core/store/key_order.h"
#include "sim/sql/data/sql_evaluate.h"
#include "sim/sql/data/sql_object.h"
#include "sim/sql/key/sql_label.h"
#include "tests/support/harness.h"

enum { COLUMNS = 3, ROWS = 40 };

struct keyed {
    struct sql_values values;
    struct sql_column columns[COLUMNS];
    int numbers[COLUMNS];
    struct sql_index index, *indexes[1];
    struct sql_relation relation;
    uint64_t seed;
};

static int64_t draw(struct keyed *k, uint64_t bound) {
    k->seed = digest_add(k->seed, 1);
    return (int64_t)((k->seed >> 16) % bound);
}

/* An index on the first `width` of three integer columns. */
static void keyed_init(struct keyed *k, enum sql_dialect dialect, size_t width, uint64_t seed) {
    *k = (struct keyed){.numbers = {0, 1, 2}, .indexes = {&k->index}, .seed = seed};
    sql_values_init(&k->values, dialect);
    for (int i = 0; i < COLUMNS; i++) {
        k->columns[i].type.kind = SQL_INTEGER;
    }
    k->index = (struct sql_index){.relation = &k->relation, .columns = {k->numbers, width, width}, .declared = width};
    k->relation = (struct sql_relation){.columns = {k->columns, COLUMNS, COLUMNS}, .indexes = {k->indexes, 1, 1}};
}

static void keyed_free(struct keyed *k) {
    assert_int_equal(k->values.failure.kind, SQL_NO_FAILURE);
    sql_key_free(&k->index);
    sql_values_free(&k->values);
}

static void random_index(struct keyed *k, uint64_t seed) {
    keyed_init(k, (enum sql_dialect)(seed % 7), 1 + seed / 7 % COLUMNS, seed);
    for (int i = 0; i < COLUMNS; i++) {
        static const enum sql_kind kinds[] = {SQL_INTEGER, SQL_INTEGER, SQL_TEXT, SQL_DECIMAL};
        enum sql_kind kind = kinds[draw(k, 4)];
        k->columns[i].type = (struct sql_type){.kind = kind, .has_scale = kind == SQL_DECIMAL, .scale = 1};
        k->columns[i].type.keeps_case = draw(k, 2);
        k->columns[i].not_null = draw(k, 2);
    }
    k->index.unique = draw(k, 2);
    k->index.declared = 1 + (size_t)draw(k, k->index.columns.count);
}

/* A bound may lie between the values of the column's type, or outside them. */
static int64_t random_value(struct keyed *k, size_t column, bool is_bound) {
    static const char *const texts[] = {"a", "A", "ab", "aB", "b", "\xc3\xa9", "a\xc3\xa9"};
    static const char *const numbers[] = {"-1", "0", "1", "2", "2.0", "1.5", "-0.25", "1e30", "-1e30"};
    const struct sql_column *c = &k->columns[column];
    if ((is_bound || !c->not_null) && draw(k, 6) == 0) {
        return SQL_NULL;
    }
    const char *text = c->type.kind == SQL_TEXT ? texts[draw(k, 7)] : numbers[draw(k, is_bound ? 9 : 5)];
    bool is_quoted = c->type.kind == SQL_TEXT || (is_bound && draw(k, 4) == 0);
    int64_t value = (is_quoted ? sql_text : sql_number)(&k->values, text, strlen(text));
    return is_bound ? value : sql_convert(&k->values, value, c->type);
}

static int compare_first(struct keyed *k, const int64_t *a, const int64_t *b, size_t count) {
    int order = 0;
    for (size_t i = 0; i < count && i < COLUMNS && order == 0; i++) {
        order = sql_compare(&k->values, a[i], b[i]);
    }
    return (order > 0) - (order < 0);
}

static size_t key_width(const struct keyed *k, const int64_t *row) {
    bool is_short = k->index.unique && !sql_is_innodb(k->values.dialect);
    for (size_t i = 0; i < k->index.declared && i < COLUMNS; i++) {
        is_short &= row[i] != SQL_NULL;
    }
    return is_short ? k->index.declared : k->index.columns.count;
}

static int64_t random_row(struct keyed *k, int64_t *row) {
    for (size_t i = 0; i < COLUMNS; i++) {
        row[i] = random_value(k, i, false);
    }
    return sql_key_of(&k->values, &k->index, row);
}

static void keys_keep_the_order_and_the_values(void **state) {
    (void)state;
    for (uint64_t seed = 0; seed < 400; seed++) {
        struct keyed k;
        random_index(&k, seed);
        int64_t rows[ROWS][COLUMNS], keys[ROWS];
        for (int i = 0; i < ROWS; i++) {
            keys[i] = random_row(&k, rows[i]);
            size_t width = key_width(&k, rows[i]);
            for (int j = 0; j < i; j++) {
                assert_int_equal((keys[i] > keys[j]) - (keys[i] < keys[j]), compare_first(&k, rows[i], rows[j], width));
            }
            int64_t copy[COLUMNS] = {77, 77, 77};
            sql_key_unpack(&k.values, &k.index, keys[i], copy);
            assert_int_equal(compare_first(&k, copy, rows[i], width), 0);
            sql_row_unpack(&k.values, &k.relation, keys[i], sql_row_pack(&k.values, &k.relation, rows[i]), copy);
            assert_memory_equal(copy, rows[i], sizeof copy);
        }
        keyed_free(&k);
    }
}

static bool passes(struct keyed *k, const int64_t *row, const int64_t *bound, size_t count, enum sql_operator op) {
    int64_t value = row[count - 1], last = bound[count - 1];
    if (op == SQL_LIKE) {
        last = last == SQL_NULL ? last : sql_apply(&k->values, SQL_CONCAT, last, sql_text(&k->values, "%", 1));
    }
    return compare_first(k, row, bound, count - 1) == 0 &&
           (op == SQL_NOT ? value != SQL_NULL : sql_is_true(sql_apply(&k->values, op, value, last)));
}

/* The rows get their labels after the bounds, as the rows of later inserts do. */
static void check_range(struct keyed *k) {
    static const enum sql_operator ops[] = {SQL_SAME, SQL_LT, SQL_LE, SQL_GT, SQL_GE, SQL_NOT, SQL_LIKE};
    size_t count = 1 + (size_t)draw(k, k->index.declared);
    bool has_like = k->columns[count - 1].type.kind == SQL_TEXT && k->values.dialect != SQL_SQLITE;
    enum sql_operator op = ops[draw(k, has_like ? 7 : 6)];
    int64_t bound[COLUMNS] = {0}, row[COLUMNS];
    for (size_t i = 0; i < count; i++) {
        bound[i] = random_value(k, i, true);
    }
    struct sql_range range = op == SQL_SAME ? sql_key_prefix(&k->values, &k->index, bound, count)
                                            : sql_key_bound(&k->values, &k->index, bound, count, op);
    for (int i = 0; i < ROWS; i++) {
        int64_t key = random_row(k, row);
        assert_int_equal(key >= range.first && key <= range.last, passes(k, row, bound, count, op));
        bool is_named = op != SQL_NOT && count == key_width(k, row) && compare_first(k, row, bound, count) == 0;
        assert_int_equal((range.on_first && key == range.first) || (range.on_last && key == range.last),
                         is_named && passes(k, row, bound, count, op));
    }
}

static void ranges_equal_a_filter(void **state) {
    (void)state;
    for (uint64_t seed = 0; seed < 1000; seed++) {
        struct keyed k;
        random_index(&k, seed);
        for (int i = 0; i < 8; i++) {
            check_range(&k);
        }
        keyed_free(&k);
    }
}

/* Values around the places where a hint changes its form or stops. */
static int64_t awkward_value(struct keyed *k, int collation) {
    static const char *const pieces[] = {"a", "A", "b", "_", " ", "\t", "\xc3\xa9", "e", "0123456", "\x7f"};
    int64_t kind = draw(k, 8), size = (INT64_C(1) << 8 * draw(k, 8)) - draw(k, 2);
    if (kind < 4) {
        struct text text = {0};
        for (int64_t count = draw(k, 5); count > 0; count--) {
            text_add(&text, "%s", pieces[draw(k, 10)]);
        }
        return sql_object_take(&k->values, &text, collation);
    }
    if (kind == 4) {
        return draw(k, 2) ? SQL_NULL : sql_number(&k->values, draw(k, 2) ? "1.0" : "1.5", 3);
    }
    return draw(k, 2) ? size : ~size;
}

struct labelled {
    int64_t items[COLUMNS], label;
    size_t count;
    enum sql_side side;
};

static int order_of(const struct keyed *k, const struct labelled *a, const struct labelled *b) {
    int order = 0;
    for (size_t i = 0; order == 0 && i < a->count && i < b->count; i++) {
        order = sql_value_order(&k->values, a->items[i], b->items[i]);
    }
    order = order != 0 ? order : (a->count <= b->count ? a->side : 0) - (a->count >= b->count ? b->side : 0);
    return (order > 0) - (order < 0);
}

static void hints_agree_with_comparisons(void **state) {
    (void)state;
    enum { COUNT = 400 };
    static struct labelled all[COUNT];
    for (uint64_t seed = 0; seed < 7 * 4; seed++) {
        struct keyed k;
        keyed_init(&k, (enum sql_dialect)(seed % 7), COLUMNS, seed);
        for (struct labelled *one = all; one < all + COUNT; one++) {
            *one = one > all ? all[draw(&k, (uint64_t)(one - all))] : (struct labelled){0}; /* for common prefixes */
            for (int64_t i = draw(&k, COLUMNS + 1); i < COLUMNS; i++) {
                one->items[i] = awkward_value(&k, (int)(seed / 7));
            }
            one->side = (enum sql_side)(draw(&k, 3) - 1);
            one->count = one->side == SQL_AT ? COLUMNS : 1 + (size_t)draw(&k, COLUMNS - 1);
            one->label = sql_label_of(&k.values, &k.index.labels, one->items, one->count, one->side, false);
            for (const struct labelled *other = all; other < one; other++) {
                assert_int_equal((one->label > other->label) - (one->label < other->label), order_of(&k, one, other));
            }
        }
        keyed_free(&k);
    }
}

static void a_text_that_keeps_case_meets_one_that_does_not(void **state) {
    (void)state;
    struct keyed k;
    keyed_init(&k, SQL_MYSQL, 1, 1);
    int64_t folded = sql_text(&k.values, "B", 1), kept = sql_object_intern(&k.values, SQL_TEXT, SQL_KEEPS_CASE, "a", 1);
    int64_t first = sql_label_of(&k.values, &k.index.labels, &folded, 1, SQL_AT, true);
    assert_true(first < sql_label_of(&k.values, &k.index.labels, &kept, 1, SQL_AT, true));
    keyed_free(&k);
}

static int64_t nth_of_pattern(struct keyed *k, int pattern, int64_t n) {
    switch (pattern) {
    case 0: return n;
    case 1: return -n;
    case 2: return n % 2 == 0 ? n : INT32_MAX - n; /* it closes in from both sides */
    case 3: return n % 3 == 0 ? n : INT32_MAX - n;
    case 4: return n % 100 * INT32_MAX + n; /* groups that grow at their ends */
    case 5: return n + draw(k, 50);
    default: return draw(k, INT32_MAX);
    }
}

static void long_series_find_labels(void **state) {
    (void)state;
    for (int pattern = 0; pattern < 7; pattern++) {
        struct keyed k;
        keyed_init(&k, SQL_MYSQL, 2, 1);
        for (int64_t n = 0; n < (test_long() ? 1000000 : 30000); n++) {
            int64_t row[COLUMNS] = {nth_of_pattern(&k, pattern, n), n};
            int64_t key = sql_key_of(&k.values, &k.index, row);
            struct sql_range twins = sql_key_prefix(&k.values, &k.index, row, 1);
            if (twins.first >= key || key >= twins.last || k.values.failure.kind != SQL_NO_FAILURE) {
                fail_msg("pattern %d has no label for key %d", pattern, (int)n);
            }
        }
        keyed_free(&k);
    }
}

/* Only the latest key of each row survives a collection. */
static void wandering_keys_find_labels(void **state) {
    (void)state;
    enum { WANDERERS = 17 };
    struct keyed k;
    keyed_init(&k, SQL_POSTGRES, 2, 1);
    struct key_order *no_records = key_order_new(0);
    int64_t rows[WANDERERS][COLUMNS] = {{0}}; /* the last column holds the label */
    for (int64_t n = 0; n < 150000; n++) {
        int64_t *row = rows[draw(&k, WANDERERS)];
        row[0] += draw(&k, 3) - 1;
        row[1] = n;
        row[2] = sql_key_of(&k.values, &k.index, row);
        if (n % 1000 == 0) {
            sql_labels_unmark(k.index.labels);
            for (int i = 0; i < WANDERERS; i++) {
                sql_label_keep(k.index.labels, rows[i][2]);
            }
            sql_labels_sweep(&k.values, k.index.labels, no_records);
            assert_in_range(k.values.bytes, 1, WANDERERS * 100);
        }
    }
    key_order_free(no_records);
    keyed_free(&k);
}

/* Stock levels fall by 1 and rise by 9 within five stores, so their keys have no home. */
static void keys_that_wander_behind_a_text_find_labels(void **state) {
    (void)state;
    enum { ITEMS = 400 };
    struct sql_values values;
    struct sql_labels *labels = NULL;
    struct key_order *no_records = key_order_new(0);
    int64_t keys[ITEMS][3], kept[ITEMS] = {0};
    uint64_t chance = 1;
    sql_values_init(&values, SQL_POSTGRES);
    for (int i = 0; i < ITEMS; i++) {
        memcpy(keys[i], (int64_t[]){sql_text(&values, &"abcde"[i % 5], 1), 1000, i}, sizeof keys[i]);
        kept[i] = sql_label_of(&values, &labels, keys[i], 3, SQL_AT, true);
    }
    for (int n = 0; n < (test_long() ? 5000000 : 400000); n++) {
        chance = chance * 6364136223846793005u + 1442695040888963407u;
        size_t item = (size_t)(chance >> 40) % ITEMS;
        keys[item][1] += (chance >> 24) % 10 == 0 ? 9 : -1;
        kept[item] = sql_label_of(&values, &labels, keys[item], 3, SQL_AT, true);
        assert_int_equal(values.failure.kind, SQL_NO_FAILURE);
        if (n % 1000 == 0) {
            sql_labels_unmark(labels);
            for (int i = 0; i < ITEMS; i++) {
                sql_label_keep(labels, kept[i]);
            }
            sql_labels_sweep(&values, labels, no_records);
        }
    }
    key_order_free(no_records);
    sql_labels_free(labels);
    sql_values_free(&values);
}

/* A counter with slots in a unique index of InnoDB. An entry has the leading columns, the slot and a new id. */
struct counter {
    size_t leading_count;
    int64_t leading[4], first_slot;
    int64_t slots;
    bool is_loaded; /* the slots are first inserted in order */
    bool replaces;  /* the new entry replaces the old one. Otherwise it is a duplicate */
};

static int64_t label_entry(struct keyed *k, const struct counter *counter, int64_t slot, int64_t id) {
    int64_t items[6];
    size_t declared = counter->leading_count + 1;
    memcpy(items, counter->leading, sizeof counter->leading);
    items[declared - 1] = counter->first_slot + slot;
    items[declared] = id;

    int64_t label = sql_label_of(&k->values, &k->index.labels, items, declared + 1, SQL_AT, true);
    int64_t first = sql_label_of(&k->values, &k->index.labels, items, declared, SQL_BEFORE, false);
    int64_t last = sql_label_of(&k->values, &k->index.labels, items, declared, SQL_BEHIND, false);
    return first < label && label < last ? label : 0;
}

/* The clients draw their ids in order, but reach the index in any order. Returns how many of them found a label. */
static int64_t run_counter(const struct counter *counter, int64_t count) {
    enum { CLIENTS = 128, COLLECTION_PERIOD = 4000, GRACE = 1000 };
    struct keyed k;
    keyed_init(&k, SQL_MYSQL, 1, 1);
    sql_labels_expect_twins(&k.index.labels);
    struct key_order *no_records = key_order_new(0);
    int64_t *live = mem_new((size_t)counter->slots, sizeof *live);
    int64_t ids[CLIENTS], next_id = 1;
    for (int64_t slot = 0; counter->is_loaded && slot < counter->slots; slot++) {
        live[slot] = label_entry(&k, counter, slot, next_id++);
    }
    for (int i = 0; i < CLIENTS; i++) {
        ids[i] = next_id++;
    }

    int64_t n = 0;
    for (; n < count && k.values.failure.kind == SQL_NO_FAILURE; n++) {
        int64_t client = draw(&k, CLIENTS), slot = draw(&k, (uint64_t)counter->slots);
        int64_t label = label_entry(&k, counter, slot, ids[client]);
        ids[client] = next_id++;
        if (label == 0) {
            break;
        }
        if (counter->replaces || live[slot] == 0) {
            live[slot] = label;
        }

        if (n % COLLECTION_PERIOD == 0) {
            sql_labels_unmark(k.index.labels);
        } else if (n % COLLECTION_PERIOD == GRACE) {
            for (int64_t i = 0; i < counter->slots; i++) {
                sql_label_keep(k.index.labels, live[i]);
            }
            sql_labels_sweep(&k.values, k.index.labels, no_records);
        }
    }

    k.values.failure.kind = SQL_NO_FAILURE;
    mem_free(live);
    key_order_free(no_records);
    keyed_free(&k);
    return n;
}

static void counters_with_slots_find_labels(void **state) {
    (void)state;
    static const struct counter shapes[] = {{0},
                                            {.first_slot = 1000000000},
                                            {.leading_count = 1, .leading = {40}},
                                            {.leading_count = 1, .leading = {20261230}},
                                            {.leading_count = 2, .leading = {40, 700}},
                                            {.leading_count = 4, .leading = {1, 2, 3, 4}}};
    static const int64_t slots[] = {1, 8, 100, 5000};
    int64_t count = test_long() ? 200000 : 20000;
    for (size_t shape = 0; shape < sizeof shapes / sizeof *shapes; shape++) {
        for (unsigned variant = 0; variant < 4 * sizeof slots / sizeof *slots; variant++) {
            struct counter counter = shapes[shape];
            counter.slots = slots[variant / 4];
            counter.is_loaded = (variant & 1) != 0;
            counter.replaces = (variant & 2) != 0;
            int64_t labelled = run_counter(&counter, count);
            if (labelled < count) {
                fail_msg("shape %zu, variant %u has no label for entry %d", shape, variant, (int)labelled);
            }
        }
    }
}

static void a_gap_that_is_used_up_is_a_limit(void **state) {
    (void)state;
    struct keyed k;
    keyed_init(&k, SQL_POSTGRES, 1, 1);
    k.columns[0].type.kind = SQL_TEXT;
    char path[200];
    for (size_t i = 0; i < sizeof path; i++) {
        path[i] = 'm';
        sql_key_of(&k.values, &k.index, (int64_t[]){sql_text(&k.values, path, i + 1)});
        path[i] = draw(&k, 2) ? 'a' : 'z';
    }
    assert_int_equal(k.values.failure.kind, SQL_FAILS_LIMIT);
    k.values.failure.kind = SQL_NO_FAILURE;
    keyed_free(&k);
}

static void an_integer_is_its_own_key(void **state) {
    (void)state;
    struct keyed k;
    keyed_init(&k, SQL_POSTGRES, 1, 1);
    k.index.primary = true;
    k.relation.columns.count = 2;
    assert_int_equal(sql_key_of(&k.values, &k.index, (int64_t[]){-7, 40}), -7);
    assert_int_equal(sql_row_pack(&k.values, &k.relation, (int64_t[]){-7, 40}), 40);
    keyed_free(&k);
}

static void rows_of_every_size_keep_their_values(void **state) {
    (void)state;
    struct keyed k;
    keyed_init(&k, SQL_POSTGRES, 1, 1);
    int64_t text = sql_text(&k.values, "a", 1), copy[COLUMNS], small = 0;
    for (int bits = 0; bits < 63; bits++) {
        int64_t power = INT64_C(1) << bits,
                some[] = {power - 1, power, -power, -power - 1, SQL_NULL, SQL_NULL + 1 + (power - 1) % UINT32_MAX,
                          text};
        for (size_t i = 0; i < 7 * 7 * 7; i++) {
            int64_t row[COLUMNS] = {some[i % 7], some[i / 7 % 7], some[i / 49]};
            int64_t value = sql_row_pack(&k.values, &k.relation, row);
            sql_row_unpack(&k.values, &k.relation, 0, value, copy);
            assert_memory_equal(copy, row, sizeof copy);
            small += value >= 0;
        }
    }
    assert_in_range(small, 1000, 20000);
    keyed_free(&k);
}

TEST_GROUP(sql_key, cmocka_unit_test(hints_agree_with_comparisons),
           cmocka_unit_test(a_text_that_keeps_case_meets_one_that_does_not),
           cmocka_unit_test(wandering_keys_find_labels), cmocka_unit_test(keys_that_wander_behind_a_text_find_labels),
           cmocka_unit_test(rows_of_every_size_keep_their_values), cmocka_unit_test(keys_keep_the_order_and_the_values),
           cmocka_unit_test(ranges_equal_a_filter), cmocka_unit_test(long_series_find_labels),
           cmocka_unit_test(counters_with_slots_find_labels), cmocka_unit_test(a_gap_that_is_used_up_is_a_limit),
           cmocka_unit_test(an_integer_is_its_own_key))
