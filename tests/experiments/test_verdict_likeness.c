/* test_verdict_likeness.c - what each result of a comparison of rows means for the verdict. */
#include "sim/experiments/analysis/verdict_likeness.h"
#include "tests/support/harness.h"

#define ON_LOSSES "anomalies_lost_update >= 0"
#define ON_SKIPS  "empty_commits <= 100%"
#define ON_TIME   "p99 < 1s"

static void each_likeness_has_its_answer(void **state) {
    (void)state;
    static const struct {
        enum likeness_kind kind;
        bool has_gap;
        const char *objective;

        const char *result;
        enum verdict_result sameness;
        bool rejects, excuses_lost_updates;
    } cases[] = {
        {LIKENESS_RACE, false, ON_TIME, "race", VERDICT_MISSED, true, false},
        {LIKENESS_RACE, true, ON_SKIPS, "race", VERDICT_MISSED, true, false},
        {LIKENESS_RACE, false, ON_LOSSES, "race", VERDICT_MISSED, false, false},
        {LIKENESS_SKIPPED_UPDATE, false, ON_LOSSES, "differs", VERDICT_MISSED, true, false},
        {LIKENESS_SKIPPED_UPDATE, false, ON_SKIPS, "differs", VERDICT_MISSED, false, false},
        {LIKENESS_OTHER_VALUES, false, ON_TIME, "differs", VERDICT_MISSED, false, false},
        {LIKENESS_SAME, false, ON_TIME, "same", VERDICT_MET, false, true},
        {LIKENESS_SAME, true, ON_TIME, "same", VERDICT_MET, false, false},
        {LIKENESS_DROPPED_WRITE, true, ON_TIME, "unchecked", VERDICT_UNDECIDED, false, false},
        {LIKENESS_UNCHECKED, false, ON_TIME, "unchecked", VERDICT_UNDECIDED, false, false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct objective objective;
        SCOPED_TEXT(error);
        assert_true(objective_parse(cases[i].objective, &objective, &error));
        struct verdict_request request = {.objectives = &objective, .objective_count = 1};
        struct likeness likeness = {.kind = cases[i].kind, .has_gap = cases[i].has_gap};

        struct likeness_answer answer = verdict_likeness_answer(&likeness, &request);
        assert_string_equal(verdict_rows_word(answer.result), cases[i].result);
        assert_int_equal(answer.sameness, cases[i].sameness);
        assert_int_equal(answer.rejects, cases[i].rejects);
        assert_int_equal(answer.excuses_lost_updates, cases[i].excuses_lost_updates);
        objective_free(&objective);
    }
}

TEST_GROUP(verdict_likeness, cmocka_unit_test(each_likeness_has_its_answer))
