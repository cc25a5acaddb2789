/* test_explore_notes.c - the pruned search finds the orders that get a note on the real server. */
#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/explore/search/explore.h"
#include "sim/explore/sql/explore_sql.h"
#include "tests/support/harness.h"

/* Only the moment of the snapshot decides whether an UPDATE gets the note on error 1020. */
static const char file[] = "CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0), (2, 0);\n"
                           "BEGIN; SELECT v FROM t WHERE id = 2; UPDATE t SET v = 1 WHERE id = 1; COMMIT; -- T1\n"
                           "BEGIN; SELECT v FROM t WHERE id = 2; UPDATE t SET v = 2 WHERE id = 1; COMMIT; -- T2\n";

static uint64_t count_noted_orders(bool is_plain) {
    struct explore_input input = {.bytes = file, .length = strlen(file), .algorithm = cc_find("mariadb")};
    struct explore_subject *subject = explore_sql_new(&input);
    struct explore *search =
        explore_new(subject, (struct explore_request){.is_plain = is_plain, .omits_variants = true});
    struct explore_answer answer;
    explore_advance(search, 1000);
    explore_conclude(search, &answer);

    uint64_t orders = 0;
    for (size_t i = 0; i < answer.findings.count; i++) {
        if (answer.findings.items[i].kind == EXPLORE_CAVEAT) {
            orders += answer.findings.items[i].orders;
        }
    }

    explore_answer_free(&answer);
    explore_free(search);
    subject->free(subject);
    return orders;
}

static void orders_that_differ_only_in_a_note_stay_apart(void **state) {
    (void)state;
    uint64_t played = count_noted_orders(/*is_plain=*/true);
    assert_true(played > 0);
    assert_int_equal(count_noted_orders(/*is_plain=*/false), played);
}

TEST_GROUP(explore_notes, cmocka_unit_test(orders_that_differ_only_in_a_note_stay_apart))
