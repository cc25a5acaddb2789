/* test_play_columns.c - the columns of a play's table. */
#include "sim/schedules/show/play_columns.h"

#include "tests/support/harness.h"

static void cells_with_wide_characters_stay_in_line(void **state) {
    (void)state;
    enum { ROWS = 4, COLUMNS = 2 };
    static const char *const words[ROWS * COLUMNS] = {"open", "1", "ok ✅🎉", "2", "กิน", "3", "（é）", "4"};
    struct text cells[ROWS * COLUMNS] = {0};
    for (size_t i = 0; i < sizeof cells / sizeof *cells; i++) {
        text_add(&cells[i], "%s", words[i]);
    }

    SCOPED_TEXT(table);
    play_columns_add_grid(cells, ROWS, COLUMNS, &table);
    assert_string_equal(text_string(&table), "open     1\n"
                                             "ok ✅🎉  2\n"
                                             "กิน       3\n"
                                             "（é）    4\n");
    for (size_t i = 0; i < sizeof cells / sizeof *cells; i++) {
        text_free(&cells[i]);
    }
}

TEST_GROUP(play_columns, cmocka_unit_test(cells_with_wide_characters_stay_in_line))
