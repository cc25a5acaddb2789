/* test_plan_operating_level.c - the search for the rate that allows for more load or higher costs. */
#include "sim/capacity/plan/search/plan_operating_level.h"
#include "sim/capacity/plan/show/plan_sentence.h"
#include "tests/capacity/paper_plan.h"

#define TWO_TYPES "-- transaction page\nSELECT n FROM t;\n-- transaction buy\nUPDATE t SET n = n + 1;\n"

static void the_search_begins_at_two_thirds_of_the_plan_or_is_left_out(void **state) {
    (void)state;
    static const struct {
        double first;
        struct paper_question question;
        struct answer answer; /* its value is 100 by default */
        bool is_rough;
    } cases[] = {
        {.first = 66},
        {110, .answer = {.value = 165}},
        {99, .answer = {.value = 149.9}},
        {0.3, .answer = {.value = 0.46}},
        {40, .answer = {.stall = {.recovers_up_to = 60, .fails_at = 70}}},
        {66, .answer = {.stall = {.fails_at = 1, .pool = 4}}},
        {66, .question = {.objective = "abort_rate < 1%"}},
        {0, .answer = {.stall = {.fails_at = 1}}},
        {0, .answer = {.stopped_at_bound = true}},
        {0, .answer = {.other_end = 20}},
        {0, .question = {.objective = "throughput_tps > 10"}},
        {0, .question = {.objective = "abort_rate > 1%"}},
        {0, .question = {.vary = PLANNER_TERMINALS}},
        {0, .question = {.sets = {"experiment.price_error=10%"}}},
        {0, .question = {.sql = TWO_TYPES, .sets = {"rates.page=20/s"}}},
        {0, .is_rough = true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct paper_plan paper;
        struct plan *plan = paper_open(&paper, cases[i].question);
        plan->rough.attempts = cases[i].is_rough ? 100 : 0;
        const struct answer *answer = paper_set_answer(plan, 0, &cases[i].answer);
        assert_near(plan_operating_level_first_rate(plan, answer), cases[i].first, 1e-9);
        paper_close(&paper);
    }
}

/* Searches from 1000 down, in a system that passes up to `edge`. Returns the level, or 0. */
static double level_below(double edge) {
    const double first = 1000;
    double passed = 0, failed = first;
    int tests = 0;
    for (double rate = first; rate > 0; rate = plan_operating_level_next_rate(first, passed, failed)) {
        if (rate <= edge) {
            passed = rate;
        } else {
            failed = rate;
        }
        tests++;
        assert_in_range(tests, 1, 12);
    }
    return passed;
}

static void the_level_is_close_to_the_edge_however_low_that_is(void **state) {
    (void)state;
    for (int edge = 10; edge < 1000; edge++) {
        assert_in_range(level_below(edge), 0.85 * edge, edge);
    }
    assert_near(level_below(5000), 1000, 0);
    assert_near(level_below(9), 0, 0);
}

static void short_runs_decide_only_if_they_agree(void **state) {
    (void)state;
    static const struct {
        enum operating_finding finding;
        size_t failures; /* the number of runs that fail, with the outcome below */
        struct check_answer check;
        enum probe_end end;
        bool falls_behind, has_deadlock_risk;
        const char *objective;
    } cases[] = {
        {OPERATING_MET, .check = {.result = VERDICT_MET}},
        {OPERATING_OPEN, .check = {.result = VERDICT_UNDECIDED}},
        {OPERATING_OPEN, .check = {.result = VERDICT_MET}, .has_deadlock_risk = true},
        {OPERATING_OPEN, 1, .check = {.result = VERDICT_MET}},
        {OPERATING_OPEN, 1, .check = {.result = VERDICT_MISSED}}, /* one rare deadlock */
        {OPERATING_OPEN, 1, .end = PROBE_SATURATED},
        {OPERATING_UNLIKELY, 4, .check = {.result = VERDICT_MISSED, .strain.low = 0.9}},
        {OPERATING_UNLIKELY, 4, .end = PROBE_SATURATED, .falls_behind = true},
        {OPERATING_MISSED, 4, .check = {.result = VERDICT_MISSED, .strain.low = 1.1}},
        {OPERATING_MISSED, 4, .falls_behind = true},
        {OPERATING_MISSED, 4, .check = {.result = VERDICT_MISSED}, .objective = "response_max_ms < 100"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct paper_plan paper;
        struct plan *plan = paper_open(&paper, (struct paper_question){.objective = cases[i].objective});
        struct probe runs[OPERATING_SHORT_RUNS];
        for (size_t r = 0; r < OPERATING_SHORT_RUNS; r++) {
            runs[r] = (struct probe){.outcome.keeps_up = true};
            if (r < cases[i].failures) {
                runs[r].outcome.end = cases[i].end;
                runs[r].outcome.keeps_up = !cases[i].falls_behind;
                runs[r].outcome.metrics[paper.objective.slot] = 200;
            }
        }
        struct answer answer = {.has_deadlock_risk = cases[i].has_deadlock_risk};
        assert_int_equal(plan_operating_level_judge(plan, &answer, runs, &cases[i].check), cases[i].finding);
        paper_close(&paper);
    }
}

/* With higher costs, a transaction holds the row for 1.5 ms. At the load u, the mean response time of such a queue is
 * 1.5 ms * (1 + u / (2 - 2 u)). It reaches 1.8 ms at u = 2/7, which is 190 a second. */
static void the_sentence_follows_from_runs_with_higher_costs(void **state) {
    (void)state;
    static const struct {
        const char *objective;
        double planned, low, high;
        const char *words;
    } cases[] = {
        {"response_mean_ms < 10", 600, 400, 400, " To allow for 50% more load or 50% higher costs, stay below 400."},
        {"response_mean_ms < 1.8", 600, 160, 190, "stay below 1"},
        {"response_mean_ms < 1.4", 300, 2, 2, " With 50% higher costs, even 2 a second miss the objective."},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct paper_plan paper;
        struct plan *plan = paper_open(&paper, (struct paper_question){.objective = cases[i].objective});
        struct answer *answer = paper_set_answer(plan, 0, &(struct answer){.found = true, .value = cases[i].planned});
        struct probe_runner runner = {.plan = plan, .first_new = plan->probes.count};
        assert_int_equal(plan_operating_level_search(&runner, answer), EXIT_CODE_DONE);

        assert_in_range(answer->operating_level.rate, cases[i].low, cases[i].high);
        assert_near(answer->value, cases[i].planned, 0);
        SCOPED_TEXT(sentence);
        plan_add_operating_level(plan, &sentence);
        paper_expect(&sentence, cases[i].words, NULL);
        paper_close(&paper);
    }
}

TEST_GROUP(plan_operating_level, cmocka_unit_test(the_search_begins_at_two_thirds_of_the_plan_or_is_left_out),
           cmocka_unit_test(the_level_is_close_to_the_edge_however_low_that_is),
           cmocka_unit_test(short_runs_decide_only_if_they_agree),
           cmocka_unit_test(the_sentence_follows_from_runs_with_higher_costs))
