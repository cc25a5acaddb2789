/* test_sweep_list.c - the advice for a comma that may be a decimal comma. */
#include <string.h>

#include "sim/experiments/sweep/sweep.h"
#include "tests/support/harness.h"

static void the_advice_for_two_values_works(void **state) {
    (void)state;
    static const struct option time = {.name = "time", .type = OPTION_DURATION, .max = 10};
    static const struct option share = {.name = "share", .type = OPTION_SHARE, .max = 1};
    static const struct {
        const struct option *option;
        const char *text, *list; /* list is NULL if there is no such advice */
    } cases[] = {
        {&time, "0,1ms", "0ms,1ms"}, {&time, "5,250 us", "5us,250us"}, {&share, "0,90%", "0%,90%"},
        {&share, "0,125%", NULL},    {&time, "0,05ms", NULL},          {&time, "1,50s", NULL},
        {&time, "1ms 0,5ms", NULL},  {&time, "5,5ms", NULL},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct target target = {.area = AREA_COST, .option = cases[i].option};
        SCOPED_TEXT(error);
        assert_false(sweep_commas_fit(&target, cases[i].text, &error));
        const char *advice = strstr(error.bytes, "For two values");
        if (cases[i].list == NULL) {
            assert_null(advice);
            continue;
        }
        assert_non_null(advice);
        assert_contains(advice, cases[i].list);
        assert_true(sweep_commas_fit(&target, cases[i].list, &error));
        assert_true(sweep_is_list(cases[i].option, cases[i].list));
    }
}

TEST_GROUP(sweep_list, cmocka_unit_test(the_advice_for_two_values_works))
