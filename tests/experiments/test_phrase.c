/* test_phrase.c - a setting's values in English. */
#include "sim/experiments/analysis/phrase.h"
#include "tests/support/loaded_point.h"

static void each_kind_of_setting_has_a_label_and_a_condition(void **state) {
    (void)state;
    static const struct {
        const char *column, *cells[2], *label, *condition;
    } cases[] = {
        {"system.cpus", {"1", "4"}, "1 CPU", "with 1 or 4 CPUs"},
        {"system.cpus", {"inf"}, "unlimited CPUs", "with unlimited CPUs"},
        {"workload.rows", {"100"}, "100 accounts", "with 100 accounts"},
        {"system.think_time", {"10"}, "think time 10 ms", "with a think time of 10 ms"},
        {"workload.app_time", {"exp(2ms)"}, "app time 2 ms on average", "with an app time of 2 ms on average"},
        {"workload.audit_fraction", {"0.05"}, "5% audits", "with 5% audits"},
        {"system.log_group", {"no"}, "no group commit", "without group commit"},
        {"system.log_group", {"yes", "no"}, "group commit", "with group commit or no group commit"},
        {"system.mpl", {"inf"}, "no pool", "without a pool"},
        {"system.mpl", {"8", "inf"}, "8 connections", "with 8 connections or no pool"},
        {"restart.max_attempts", {"11"}, "attempt limit 11", "with an attempt limit of 11"},
        {"postgres.level", {"read_committed"}, "READ COMMITTED", "at READ COMMITTED"},
        {"2pl.detect", {"after(1s)"}, "deadlock detection after 1 s", "with deadlock detection after 1 s"},
        {"system.lock_release", {"before_flush"}, "early lock release", "with early lock release"},
        {"mine.variant", {"own"}, "variant = own", "with variant = own"},
        {"variables.rows", {"5"}, "rows = 5", "with rows = 5"},
        {"variables.level", {"no"}, "level = no", "with level = no"},
        {"weights.buy", {"3"}, "weight of buy 3", "with a weight of 3 for buy"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct phrase phrase = {.column = cases[i].column, .workload = "bank"};
        SCOPED_TEXT(label);
        SCOPED_TEXT(condition);
        phrase_add_label(phrase, cases[i].cells[0], &label);
        phrase_add_condition(phrase, cases[i].cells, cases[i].cells[1] != NULL ? 2 : 1, &condition);
        assert_string_equal(label.bytes, cases[i].label);
        assert_string_equal(condition.bytes, cases[i].condition);
    }
}

static void a_point_shows_arguments_only_if_they_tell_it_apart(void **state) {
    (void)state;
    static const struct {
        const char *other, *expected;
    } cases[] = {{"0", "TO with 2 clients and exponential backoff"},
                 {"backoff(9ms,2,1s)", "TO with 2 clients and exponential backoff (1ms,2,1s)"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(config);
        SCOPED_TEXT(name);
        text_add(&config,
                 "[workload]\nname = bank\n[sweep]\nalgorithm = to\nsystem.terminals = 2 4\n"
                 "restart.delay = backoff(1ms,2,1s) %s\n",
                 cases[i].other);
        struct loaded_point loaded;
        loaded_point_open(&loaded, config.bytes);
        phrase_add_point(loaded.experiment, 0, /*omitted=*/NULL, &name);
        assert_string_equal(name.bytes, cases[i].expected);
        loaded_point_close(&loaded);
    }
}

TEST_GROUP(phrase, cmocka_unit_test(each_kind_of_setting_has_a_label_and_a_condition),
           cmocka_unit_test(a_point_shows_arguments_only_if_they_tell_it_apart))
