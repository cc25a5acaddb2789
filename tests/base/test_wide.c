/* test_wide.c - the halves of a 128-bit integer, and its conversion to a double. */
#include "sim/core/base/wide.h"
#include "tests/support/harness.h"

static void joins_and_splits_the_halves(void **state) {
    (void)state;
    wide_int square = (wide_int)UINT64_MAX * UINT64_MAX;
    assert_true(square == wide_join(UINT64_MAX - 1, 1));
    assert_int_equal(wide_high(square), UINT64_MAX - 1);
}

/* From 2^64 on, doubles are 4096 apart. A tie rounds to the even neighbour, and any lower bit breaks the tie. */
static void rounds_once(void **state) {
    (void)state;
    assert_true(wide_to_double(12345) == 12345);
    assert_true(wide_to_double(wide_join(1, 2048)) == 0x1p64);
    assert_true(wide_to_double(wide_join(1, 2049)) == 0x1p64 + 4096);
    assert_true(wide_to_double(wide_join(1, 4096 + 2048)) == 0x1p64 + 8192);
    assert_true(wide_to_double(wide_join(UINT64_C(1) << 63 | 1024, 1)) == 0x1p127 + 0x1p75);
    assert_true(wide_to_double(~(wide_int)0) == 0x1p128);
}

TEST_GROUP(wide, cmocka_unit_test(joins_and_splits_the_halves), cmocka_unit_test(rounds_once))
