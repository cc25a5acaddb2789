/* test_pages.c - the leaves of an index whose pages hold 100 entries. */
#include "sim/core/store/pages.h"

#include "sim/core/store/store.h"
#include "tests/support/harness.h"

enum { STEP = 1000 }; /* between the initial keys */
enum initial_order { RISING, FALLING, BUILT_LATER };

static int64_t ten_bytes(const void *context, struct page_item *item) {
    (void)context;
    (void)item;
    return 10;
}

static struct table *open_index(struct store *store, int64_t entries, enum initial_order order) {
    store_init(store, 0, NULL);
    struct table *rows = store_add_table(store, "rows", 0, 0, 0, true);
    struct table *index = store_add_table(store, "index", 0, 0, 0, true);
    index->owner = rows;
    for (int64_t i = 0; i < entries; i++) {
        store_set_initial(store, index, i * STEP, order == RISING ? i : entries - i, false);
    }
    pages_build(store, index, (struct page_layout){1000, ten_bytes, .is_built_sorted = order == BUILT_LATER});
    return index;
}

/* Inserts consecutive keys until a leaf splits, and returns their number. */
static int64_t fill_leaf(struct store *store, struct table *index, int64_t first, struct leaf_move *move) {
    int64_t key = first;
    while (key < first + STEP - 1 && !pages_insert(store, index, key, move)) {
        store_set_initial(store, index, key++, 0, false);
    }
    return key - first;
}

static void the_order_of_the_inserts_decides_the_fill(void **state) {
    (void)state;
    static const struct {
        int64_t entries;
        enum initial_order order;
        double leaves;
    } cases[] = {{0, RISING, 1},      {100, FALLING, 1},        {101, RISING, 2},
                 {9000, RISING, 100}, {9000, BUILT_LATER, 100}, {6931, FALLING, 100}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct store store;
        const struct table *index = open_index(&store, cases[i].entries, cases[i].order);
        assert_near((double)index->pages->leaves.count, cases[i].leaves, cases[i].leaves / 50);
        store_free(&store);
    }
}

static void a_full_leaf_keeps_half_and_the_last_one_nine_tenths(void **state) {
    (void)state;
    struct store store;
    struct table *index = open_index(&store, 180, RISING);
    struct leaf_move move;
    assert_int_equal(fill_leaf(&store, index, 89 * (int64_t)STEP + 1, &move), 10);
    assert_int_equal(pages_find_leaf(index, 50 * (int64_t)STEP - 1)->number, move.from);
    assert_int_equal(pages_find_leaf(index, 50 * (int64_t)STEP)->number, move.to);

    assert_int_equal(fill_leaf(&store, index, 180 * (int64_t)STEP, &move), 10);
    assert_int_equal(pages_find_leaf(index, INT64_MAX)->first, 180 * (int64_t)STEP);
    assert_int_equal(index->pages->leaves.count, 4);
    store_free(&store);
}

static void deleted_entries_free_their_room_and_their_leaf(void **state) {
    (void)state;
    struct store store;
    struct table *index = open_index(&store, 270, RISING);
    struct leaf_move move;
    for (int64_t i = 60; i < 180; i++) {
        assert_false(pages_drop_empty(&store, index, i * STEP, &move));
        store_set_initial(&store, index, i * STEP, 0, true);
    }
    assert_true(pages_drop_empty(&store, index, 100 * (int64_t)STEP, &move));
    assert_int_equal(pages_find_leaf(index, 100 * (int64_t)STEP)->number, move.to);
    assert_int_equal(fill_leaf(&store, index, 1, &move), 40);
    store_free(&store);
}

static void growth_needs_a_half_and_more_than_a_few_rows(void **state) {
    (void)state;
    static const struct {
        int64_t before, after;
        bool has_grown;
    } cases[] = {{1000, 1499, false}, {1000, 1500, true}, {0, 10, false}, {0, 50, true}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct pages pages = {.initial_rows = cases[i].before};
        struct table table = {.committed_rows = cases[i].after, .pages = &pages};
        assert_int_equal(pages_have_grown(&table), cases[i].has_grown);
    }
}

TEST_GROUP(pages, cmocka_unit_test(the_order_of_the_inserts_decides_the_fill),
           cmocka_unit_test(a_full_leaf_keeps_half_and_the_last_one_nine_tenths),
           cmocka_unit_test(deleted_entries_free_their_room_and_their_leaf),
           cmocka_unit_test(growth_needs_a_half_and_more_than_a_few_rows))
