/* test_plan_sentence.c - the sentences on a server's answer, on a choice between points, and on failed runs. */
#include <math.h>

#include "sim/capacity/plan/show/plan_sentence.h"
#include "sim/capacity/plan/show/plan_verdict.h"
#include "tests/capacity/paper_plan.h"

#define PASSED .search.value = 100
#define EDGE   PASSED, .search.missed = 120
#define SHORT  .search.needed_s = 90
#define POOL   .vary = PLANNER_MPL
#define FEWEST .search.goal = GOAL_MIN
#define BEST   POOL, PASSED, .search.goal = GOAL_BEST
#define VICTIM .sets = {"2pl.victim=oldest youngest"}

static void expect_sentences(const struct plan *plan, const char *wanted, const char *unwanted) {
    struct plan_words words = plan_words_new(plan);
    SCOPED_TEXT(all);
    text_add(&all, "%s %s %s %s%s", text_string(&words.number), text_string(&words.limit),
             text_string(&words.certainty), text_string(&words.warnings), text_string(&words.details));
    plan_words_free(&words);
    paper_expect(&all, wanted, unwanted);
}

/* The server has checked 100. Then it has run 150, 120 and 200, which missed if the search has a missed check or `overshoots`. */
struct server_answer_case {
    const char *wanted, *unwanted;
    struct confirmation search;
    double blocked_share;
    enum planner_variable vary;
    enum plan_doubt doubt;
    bool overshoots, overloads;
};

static void add_server_runs(struct plan *plan, const struct server_answer_case *given) {
    struct confirm_run check = {.value = 100, .is_check = true, .judged_s = 10, .throughput = 100};
    check.verdict = given->doubt == DOUBT_NONE ? CONFIRM_MET : CONFIRM_UNDECIDED;
    struct plan_reading reading = {.is_served = true,
                                   .doubt = given->doubt,
                                   .blocked_share = given->blocked_share,
                                   .statement = "UPDATE",
                                   .message = "a remark\n"};
    vector_push(&plan->confirm.runs, check);
    vector_push(&plan->readings, reading);

    reading.is_served = !given->overloads;
    static const double values[] = {150, 120, 200};
    for (size_t i = 0; i < sizeof values / sizeof values[0]; i++) {
        struct confirm_run run = {.value = values[i], .is_beyond = given->overshoots || given->search.missed > 0};
        run.verdict = run.is_beyond ? CONFIRM_MISSED : CONFIRM_UNDECIDED;
        vector_push(&plan->confirm.runs, run);
        vector_push(&plan->readings, reading);
    }
}

static const struct server_answer_case server_answers[] = {
    {"Plan for 100 transactions a second (PostgreSQL, p99", "connections", EDGE},
    {"Confirmed on the server: 100 met the objective in a run of 10 s", "unfinished", EDGE},
    {", and 120 missed the objective", "--search-time", EDGE},
    {"120 was an overload in a run of 0 s.", NULL, EDGE, .overloads = true},
    {"at 120, a remark", "The range ends", EDGE},
    {"Plan for 100", ", and 1", PASSED},
    {"did not reach the limit", "lock waits", PASSED},
    {"in transactions at 120", "at 120, a remark", PASSED, .overshoots = true},
    {"no value passed", "at 100, a remark", .overshoots = true},
    {"Not confirmed on the server: 200 missed", "did not reach", .overshoots = true},
    /* The limit. */
    {"is lock waits, mostly at UPDATE (25%", NULL, EDGE, .blocked_share = .25},
    {"Shorten the transactions", NULL, EDGE, .blocked_share = .25},
    {"no clear limit", "Shorten", EDGE, .blocked_share = .24},
    {"did not show its lock waits", NULL, EDGE, .blocked_share = (double)NAN},
    {"The limit is the pool", "did not reach", POOL, FEWEST, EDGE},
    {"Plan for 100", "smallest pool", POOL, FEWEST, PASSED},
    {"Plan for 100 clients", "pool", .vary = PLANNER_TERMINALS, FEWEST, EDGE},
    {"That gives 100 commits a second", "did not reach", BEST},
    {"50 to 100 connections give the same", "noisy", BEST, .search.same_from = 50, .search.same_to = 100},
    {"too noisy", NULL, BEST, .search.same_from = 50, .search.same_to = 100, .search.is_noisy = true},
    /* The reservations. */
    {"extend it with --to", "erratic", PASSED, .search.max = 100},
    {"extend it with --from", NULL, PASSED, FEWEST, .search.min = 100},
    {"erratic, because 120 failed", NULL, EDGE, .search.is_erratic = true},
    {"cut short", "think time", PASSED, .search.is_late = true, .search.cycles_s = 30},
    {"No time was left", "cut short", SHORT, .search.is_late = true},
    {"too few transactions to judge p99", "think time", SHORT, .doubt = DOUBT_FEW},
    {"may be luck. Plan again with --search-time 90s", NULL, SHORT, .doubt = DOUBT_CLOSE},
    {"before its slowest", NULL, SHORT, .doubt = DOUBT_UNFINISHED},
    {"takes at least 30 s", NULL, SHORT, .doubt = DOUBT_THINK_TIME, .search.cycles_s = 30},
    /* The simulation agrees within a factor of 1.5. For clients, the throughputs count, and both are 100. */
    {"had found no value", "far from", EDGE},
    {"In the simulation at 140", "far from", EDGE, .search.predicted = 140},
    {"far from the server", "In the simulation", EDGE, .search.predicted = 160},
    {"far from the server", "In the simulation", EDGE, .search.predicted = 60},
    {"In the simulation at 160", "far from", EDGE, .search.predicted = 160, .vary = PLANNER_TERMINALS},
};

static void a_server_claims_only_what_its_runs_show(void **state) {
    (void)state;
    static const struct runner_server server = {.facts.server = "PostgreSQL"};
    for (size_t i = 0; i < sizeof server_answers / sizeof server_answers[0]; i++) {
        const struct server_answer_case *given = &server_answers[i];
        struct paper_plan paper;
        struct plan *plan = paper_open(&paper, (struct paper_question){.vary = given->vary});
        paper.request.server = &server;
        plan->confirm = given->search;
        plan->goal = given->search.goal;
        struct answer simulated = {.found = given->search.predicted > 0, .value = given->search.predicted};
        paper_set_answer(plan, 0, &simulated)->metrics[metric_number("throughput_tps")] = 100;
        add_server_runs(plan, given);
        expect_sentences(plan, given->wanted, given->unwanted);
        paper_close(&paper);
    }
}

static void an_undecided_run_has_met_the_objective_unless_it_is_a_check(void **state) {
    (void)state;
    static const struct {
        const char *word;
        struct confirm_run run;
    } cases[] = {{"met", {.verdict = CONFIRM_MET, .is_check = true}},
                 {"met", {.verdict = CONFIRM_UNDECIDED}},
                 {"too short", {.verdict = CONFIRM_UNDECIDED, .is_check = true}},
                 {"too short", {.verdict = CONFIRM_UNDECIDED, .is_beyond = true}}};
    struct paper_plan paper;
    struct plan *plan = paper_open(&paper, (struct paper_question){0});
    struct plan_reading reading = {.outcome.keeps_up = true};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        vector_push(&plan->confirm.runs, cases[i].run);
        vector_push(&plan->readings, reading);
        assert_string_equal(plan_verdict_of(plan, i), cases[i].word);
    }
    paper_close(&paper);
}

static void set_capacity(struct plan *plan, size_t point, double value, bool is_at_bound) {
    struct answer given = {.found = true, .value = value, .stopped_at_bound = is_at_bound};
    paper_set_answer(plan, point, &given)->metrics[metric_number("throughput_tps")] = value;
}

/* The first point carries 100. */
static void points_are_compared_if_one_choice_differs(void **state) {
    (void)state;
    static const struct {
        const char *wanted, *unwanted;
        struct paper_question question;
        double second;
        bool is_first_at_bound, is_second_at_bound;
    } cases[] = {
        {"it carries 4 times as much as with the youngest as victim.", NULL, {VICTIM}, 25, false, false},
        {"it carries as much as", NULL, {VICTIM}, 99, false, false},
        {"carries at least 4 times", "(up to", {VICTIM}, 25, true, false},
        {", plan for ", "as much", {VICTIM}, 100, true, true},
        {"youngest as victim (up to 1000 clients", "at least 4", {PLANNER_TERMINALS, VICTIM}, 25, true, true},
        {", plan for ", "as much", {PLANNER_OTHER, "cost.log_force", VICTIM}, 25, false, false},
        {", plan for ", "as much", {.sets = {"algorithm=2pl occ"}}, 25, false, false},
        {", plan for ", "as much", {.sets = {"system.mpl=2 4"}}, 25, false, false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct paper_plan paper;
        struct plan *plan = paper_open(&paper, cases[i].question);
        set_capacity(plan, 0, 100, cases[i].is_first_at_bound);
        set_capacity(plan, 1, cases[i].second, cases[i].is_second_at_bound);
        expect_sentences(plan, cases[i].wanted, cases[i].unwanted);
        paper_close(&paper);
    }
}

static void a_plan_without_an_answer_names_what_failed(void **state) {
    (void)state;
    struct paper_plan paper;
    struct plan *plan = paper_open(&paper, (struct paper_question){0});
    struct answer *answer = paper_set_answer(plan, 0, &(struct answer){0});
    expect_sentences(plan, "Nothing that was tried", "failed its check");
    vector_push(&answer->failed_checks, 100);
    expect_sentences(plan, "failed its check in longer runs", "more load");
    answer->reserve = .1;
    expect_sentences(plan, "in longer runs with up to 10% more load", NULL);

    struct probe failed = {.value = 7, .outcome.end = PROBE_LOST};
    answer->failed = &failed;
    answer->failed_runs = 1;
    plan->lost = true;
    expect_sentences(plan, "because runs failed. 2pl has no answer: a run crashed at", NULL);
    failed.outcome.end = PROBE_REFUSED;
    expect_sentences(plan, "a run was stopped at", NULL);
    paper_close(&paper);
}

TEST_GROUP(plan_sentence, cmocka_unit_test(a_server_claims_only_what_its_runs_show),
           cmocka_unit_test(an_undecided_run_has_met_the_objective_unless_it_is_a_check),
           cmocka_unit_test(points_are_compared_if_one_choice_differs),
           cmocka_unit_test(a_plan_without_an_answer_names_what_failed))
