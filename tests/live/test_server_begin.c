/* test_server_begin.c - the statements to which the option sqlite.begin applies. */
#include "sim/servers/driver/server_begin.h"

#include "tests/support/harness.h"

static void each_spelling_of_a_plain_begin_counts(void **state) {
    (void)state;
    static const char *const cases[] = {
        "BEGIN",
        "begin transaction",
        "Begin \t Transaction",
        " BEGIN\r\nTRANSACTION\n",
        "/* pool */ BEGIN /* deferred */ TRANSACTION -- shop",
        "BEGIN -- exclusive\nTRANSACTION",
        "BEGIN/**/TRANSACTION",
        "BEGIN TRANSACTION sale",
        "BEGIN TRANSACTION \"a sale\"",
        "BEGIN TRANSACTION 'sale'",
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_true(server_begin_is_plain(cases[i]));
    }
}

static void other_statements_stay_as_they_are(void **state) {
    (void)state;
    static const char *const cases[] = {
        "BEGIN DEFERRED",      "BEGIN  exclusive TRANSACTION", "BEGIN IMMEDIATE", "BEGIN WORK",
        "BEGIN TRANSACTION 7", "BEGIN; DELETE FROM t",         "SELECT 'begin'",  "-- begin",
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_false(server_begin_is_plain(cases[i]));
    }
}

TEST_GROUP(server_begin, cmocka_unit_test(each_spelling_of_a_plain_begin_counts),
           cmocka_unit_test(other_statements_stay_as_they_are))
