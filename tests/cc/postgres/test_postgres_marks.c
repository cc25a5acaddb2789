/* test_postgres_marks.c - what the split of an index page does with the SIREAD locks on it. */
#include "sim/core/cc/postgres/postgres_marks.h"

#include "sim/core/base/memory.h"
#include "tests/support/harness.h"

enum { INDEX = RELATION_KEY_INDEX, OLD_PAGE = 1, NEW_PAGE = 2, OTHER_PAGE = 3 };

static size_t count_marks(struct mark_table *table, int64_t page) {
    struct mark_target target = marks_pages(INDEX, page, page);
    marks_find(table, &target, /*writer=*/NULL, /*since=*/0);
    return table->found.count;
}

/* One reader of the page still runs, and the others have committed. */
static void check_split(size_t readers, size_t on_other_page) {
    struct mark_table *table = mem_new(1, sizeof *table);
    marks_start(table, &(struct postgres_ssi_options){.per_page = 2, .per_relation = 31});
    struct mark_owner *owners = mem_new(readers, sizeof *owners);
    struct mark_target page = marks_pages(INDEX, OLD_PAGE, OLD_PAGE);
    for (size_t i = 0; i < readers; i++) {
        marks_begin(table, &owners[i]);
        marks_add(table, &owners[i], &page);
        if (i > 0) {
            marks_commit(table, &owners[i], i);
        }
    }

    marks_copy_page(table, INDEX, OLD_PAGE, NEW_PAGE);
    assert_int_equal(count_marks(table, OLD_PAGE), readers);
    assert_int_equal(count_marks(table, NEW_PAGE), readers);
    assert_int_equal(count_marks(table, OTHER_PAGE), on_other_page);

    for (size_t i = 0; i < readers; i++) {
        marks_release(table, &owners[i]);
    }
    marks_stop(table);
    mem_free(owners);
    mem_free(table);
}

static void a_crowd_of_committed_readers_marks_the_whole_index(void **state) {
    (void)state;
    check_split(2000, 0);
    check_split(2001, 2000);
}

TEST_GROUP(postgres_marks, cmocka_unit_test(a_crowd_of_committed_readers_marks_the_whole_index))
