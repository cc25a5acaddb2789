/* test_look.c - the names and colours of algorithms and of causes of time. */
#include "sim/experiments/config/look.h"

#include <string.h>

#include "sim/core/cc/cc.h"
#include "tests/support/harness.h"

static void an_unlisted_algorithm_looks_like_its_family(void **state) {
    (void)state;
    static const struct {
        const char *name, *family, *title;
    } cases[] = {{"no-wait", CC_FAMILY_LOCKING, "No-wait"},
                 {"mine", CC_FAMILY_OPTIMISTIC, "Optimistic"},
                 {"mine", "Lotteries", "Lotteries"},
                 {"mine", NULL, "mine"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct cc_ops algorithm = {.name = cases[i].name, .family = cases[i].family};
        assert_string_equal(look_of(&algorithm).title, cases[i].title);
    }
}

static void a_legend_adds_the_name_unless_the_title_spells_it(void **state) {
    (void)state;
    static const struct {
        const char *name, *legend;
    } cases[] = {{"2pl", "Locking (2pl)"}, {"silo", "Silo"},      {"tictoc", "TicToc"},
                 {"wait-die", "Wait-die"}, {"hstore", "H-Store"}, {"version-column", "Version column"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(legend);
        look_add_legend(cc_find(cases[i].name), &legend);
        assert_string_equal(text_string(&legend), cases[i].legend);
    }
}

static void each_title_leads_back_to_its_algorithm(void **state) {
    (void)state;
    for (size_t i = 0; i < cc_registry_count; i++) {
        const char *title = look_of(cc_registry[i]).title;
        SCOPED_TEXT(list);
        SCOPED_TEXT(hint);
        text_add(&list, "%s 2pl", title);
        assert_int_equal(look_title_length(text_string(&list)), strlen(title));
        assert_true(look_suggest(title, &hint));
    }

    static const struct {
        const char *word, *hint;
    } cases[] = {{"optimistic", "; did you mean occ?"},
                 {"Read committed", "; did you mean lock-rc or mvcc-rc?"},
                 {"PostgreSQL", "; did you mean postgres?"},
                 {"optimist", ""}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(hint);
        assert_int_equal(look_suggest(cases[i].word, &hint), cases[i].hint[0] != '\0');
        assert_string_equal(text_string(&hint), cases[i].hint);
    }
    assert_int_equal(look_title_length("silos"), 0);
}

static void only_a_cause_of_time_has_a_fixed_colour(void **state) {
    (void)state;
    assert_int_equal(look_of_cause("time_useful_ms"), LOOK_GREEN);
    assert_int_equal(look_of_cause("throughput_tps"), LOOK_HUES);
}

TEST_GROUP(look, cmocka_unit_test(an_unlisted_algorithm_looks_like_its_family),
           cmocka_unit_test(a_legend_adds_the_name_unless_the_title_spells_it),
           cmocka_unit_test(each_title_leads_back_to_its_algorithm),
           cmocka_unit_test(only_a_cause_of_time_has_a_fixed_colour))
