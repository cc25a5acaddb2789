/* test_blame.c - the sketch of rows against exact counts. tests/cli/sql/waits.bats tests whole runs. */
#include "sim/core/store/blame.h"
#include "tests/support/runs.h"

enum { COLD_ROWS = 200000, HOT_FROM = 15000, COLD_NS = 1000, HOT_NS = 100 };

static void charge(struct blames *blames, uint64_t id, double wait_ns) {
    struct blame_entry *entry = blames_at(blames, BLAME_ROW, id);
    entry->count++;
    entry->wait_ns += wait_ns;
}

/* Each of the first rows has waited longer than the hot row can between two merges. */
static void a_row_that_gets_hot_late_is_found(void **state) {
    (void)state;
    struct blames blames = {0};
    double hot_ns = (double)(COLD_ROWS - HOT_FROM) * (double)HOT_NS, all_ns = hot_ns;
    for (uint64_t i = 0; i < COLD_ROWS; i++) {
        double cold_ns = i < BLAME_ROWS_KEPT ? 100 * COLD_NS : COLD_NS;
        charge(&blames, i + 1, cold_ns);
        all_ns += cold_ns;
        if (i >= HOT_FROM) {
            charge(&blames, 0, HOT_NS);
        }
        assert_true(blames.waits.rows <= 2 * (size_t)BLAME_ROWS_KEPT);
    }
    assert_true(blames.waits.floor <= all_ns / (double)BLAME_ROWS_KEPT);
    blames_finish(&blames);
    const struct blame_entry *first = blames_next(&blames, NULL), *last = NULL;
    assert_true(first->wait_ns <= hot_ns && first->wait_ns >= hot_ns - blames.waits.floor);
    double sum_ns = 0;
    size_t count = 0;
    for (const struct blame_entry *entry = first; entry != NULL; entry = blames_next(&blames, entry), count++) {
        sum_ns += entry->wait_ns;
        last = entry;
    }
    assert_true(sum_ns == all_ns);
    assert_int_equal(count, BLAME_ROWS_LISTED + 1);
    assert_string_equal(last->words[BLAME_CAUSE], BLAME_OTHER_ROWS);
    blames_free(&blames);
}

static void the_rows_of_aborts_have_their_own_sketch(void **state) {
    (void)state;
    constexpr uint64_t RARE_ROWS = 5000;
    struct blames blames = {0};
    blames_at(&blames, BLAME_ROW, /*id=*/1)->wait_ns = 7;
    for (uint64_t id = 1; id <= RARE_ROWS; id++) {
        blames_at(&blames, BLAME_ABORT_ROW, id)->count++;
        blames_at(&blames, BLAME_ABORT_ROW, /*id=*/0)->count++;
        assert_true(blames.aborts.rows <= 2 * (size_t)BLAME_ROWS_KEPT);
    }
    blames_finish(&blames);

    assert_int_equal(blames.aborts.rows, BLAME_ROWS_LISTED);
    assert_near(blames_share(&blames, blames_next_of(&blames, NULL, BLAME_ABORT_ROW)), .5, 1e-9);
    assert_near(blames_share(&blames, blames_next_of(&blames, NULL, BLAME_ROW)), 1, 1e-9);
    blames_free(&blames);
}

TEST_GROUP(blame, cmocka_unit_test(the_rows_of_aborts_have_their_own_sketch),
           cmocka_unit_test(a_row_that_gets_hot_late_is_found))
