/* test_ini_difference.c - the list of the settings in which two configs differ. */
#include "sim/experiments/config/ini_difference.h"

#include <string.h>

#include "tests/support/harness.h"

static void each_difference_appears_once(void **state) {
    (void)state;
    SCOPED_TEXT(out);
    ini_difference_add("[a]\nx = 1\ny = 2\nz = 3\n[sql]\nSELECT 1;\n", "[a]\ny = 2\nx = 4\n[b]\nz = 3\n", &out);
    assert_string_equal(out.bytes, "  the text of [sql]\n  [a] x: 1 versus 4\n  [a] z: 3 versus not set\n"
                                   "  [b] z: not set versus 3\n");
}

static void a_long_list_is_cut(void **state) {
    (void)state;
    SCOPED_TEXT(out);
    ini_difference_add("[a]\nv=1\nw=1\nx=1\ny=1\nz=1\n", "[b]\nv=1\nw=1\nx=1\ny=1\nz=1\n", &out);
    assert_non_null(strstr(out.bytes, "[b] x: not set versus 1\n  and 2 more\n"));
}

TEST_GROUP(ini_difference, cmocka_unit_test(each_difference_appears_once), cmocka_unit_test(a_long_list_is_cut))
