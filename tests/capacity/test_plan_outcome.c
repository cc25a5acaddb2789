/* test_plan_outcome.c - what a plan concludes from the counts of one run. */
#include "sim/capacity/plan/answer/plan_key.h"
#include "sim/capacity/plan/search/plan_estimate.h"
#include "sim/capacity/plan/search/plan_outcome.h"
#include "sim/experiments/sweep/sweep.h"
#include "tests/capacity/paper_plan.h"

#define TWO_TYPES  .sql = "-- transaction look\nSELECT n FROM t;\n-- transaction audit\nSELECT id FROM t;\n"
#define POOL       .question.vary = PLANNER_MPL
#define CPUS       .question = {PLANNER_CPUS, .sets = {"cost.cpu_access=1ms"}}
#define BUSY(part) .cpus_limited = true, .cpu_capacity_ns = 1, .cpu_busy_ns = (part)
#define CROWD      .active_area_ns = 3000e9

enum { BROKEN = 1, BLIND = 2, SLOW_DEADLOCKS = 4, LACKS_RESOURCE = 8, UNLIMITED = 16, PILES_UP = 32 };

/* The run lasts 1 s, and the varied key has the value 4. */
static struct probe_outcome outcome_of(struct paper_question question, struct run_result result) {
    struct paper_plan paper;
    struct plan *plan = paper_open(&paper, question);
    struct point point;
    assert_true(plan_point(plan, 0, 4, &point));
    result.sim_seconds = 1;
    struct probe_outcome outcome = {0};
    plan_summarize(plan, &point.spec, &result, &outcome);
    plan_count_overdue(plan, &point.spec, &result, &outcome);
    point_free(&point);
    paper_close(&paper);
    return outcome;
}

static unsigned signs_of(const struct probe_outcome *outcome) {
    bool has[] = {outcome->broken,         outcome->is_blind,     outcome->has_slow_deadlocks,
                  outcome->lacks_resource, outcome->is_unlimited, outcome->piles_up};
    unsigned signs = 0;
    for (size_t i = 0; i < sizeof has / sizeof has[0]; i++) {
        if (has[i]) {
            signs |= 1U << i;
        }
    }
    return signs;
}

static void each_sign_needs_all_of_its_conditions(void **state) {
    (void)state;
    static const struct {
        const char *name;
        unsigned signs;
        struct run_result result;
        struct paper_question question;
    } cases[] = {
        {"a promised invariant", BROKEN, .result = {.audit = RUN_AUDIT_BROKEN, .audit_promised = true}},
        {"no promise", 0, .result = {.audit = RUN_AUDIT_BROKEN}},
        {"a kept promise", 0, .result = {.audit_promised = true}},
        {"a broken level", BROKEN, .result = {.promise_broken = true}},
        {"a timer as long as the run", BLIND, .result = {.ending.deadlock_ns = 1e9}},
        {"a timer and waits", SLOW_DEADLOCKS,
         .result = {.ending.deadlock_ns = 1e8, .active_area_ns = 2, .blocked_area_ns = 1}},
        {"busy CPUs", LACKS_RESOURCE, {BUSY(.6)}, CPUS},
        {"idle CPUs", 0, {BUSY(.4)}, CPUS},
        {"a queue at the end", LACKS_RESOURCE, {.live_after = 5}, POOL},
        {"no queue", 0, {.live_after = 4}, POOL},
        {"an earlier queue", LACKS_RESOURCE, {.response_sum_ns = 100, .admission_sum_ns = 2}, POOL},
        {"locks fill the pool", 0, {.live_after = 5, .active_area_ns = 100, .blocked_area_ns = 95}, POOL},
        {"the pool is not varied", 0, {.live_after = 5}, {.sets = {"system.mpl=4"}}},
        {"thousands side by side", UNLIMITED, .result = {CROWD, BUSY(.2)}},
        {"the CPUs will limit them", 0, .result = {CROWD, BUSY(.3)}},
        {"a pool will limit them", 0, {CROWD}, {.sets = {"system.mpl=5000"}}},
        {"thousands are blocked", 0, .result = {CROWD, .blocked_area_ns = 2000e9}},
        {"the backlog triples", PILES_UP, .result = {.live_before = 10, .live_change = 20}},
        {"a small backlog", 0, .result = {.live_change = 19}},
        {"a small part of the backlog", 0, .result = {.live_before = 100, .live_change = 20}},
        {"clients have no backlog", 0, {.live_change = 20}, {.vary = PLANNER_TERMINALS}},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct probe_outcome outcome = outcome_of(cases[i].question, cases[i].result);
        if (signs_of(&outcome) != cases[i].signs) {
            fail_msg("%s: signs %u", cases[i].name, signs_of(&outcome));
        }
    }
}

/* Of 1,000 commits, some are audits. The others take 1 ms. */
static void the_totals_do_not_hide_a_type(void **state) {
    (void)state;
    static const struct {
        uint64_t audits;
        double audit_ms;
        const char *mix, *holder;
    } cases[] = {
        {0, 0, "", ""},
        {4, 200, "look over 99%, audit under 1%", ""},
        {100, 50, "look 90%, audit 10%", "audit"},
        {250, 200, "look 75%, audit 25%", ""},
        {500, 1, "look 50%, audit 50%", ""},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct run_result types[] = {{.commits = 1000 - cases[i].audits}, {.commits = cases[i].audits}};
        types[0].response_sum_ns = 1e6 * (double)types[0].commits;
        types[1].response_sum_ns = 1e6 * (double)types[1].commits * cases[i].audit_ms;
        struct run_result result = {.commits = 1000, .types = types, .type_count = 2};
        result.response_sum_ns = types[0].response_sum_ns + types[1].response_sum_ns;

        struct probe_outcome outcome = outcome_of((struct paper_question){TWO_TYPES}, result);
        assert_string_equal(outcome.mix, cases[i].mix);
        assert_string_equal(outcome.holder, cases[i].holder);
    }
}

static void rollbacks_count_apart_for_a_type_with_its_own_load_or_objective(void **state) {
    (void)state;
    static const struct {
        struct paper_question question;
        double share;
    } cases[] = {{{TWO_TYPES}, .05},
                 {{TWO_TYPES, .objective = "audit.p99 < 1s"}, .5},
                 {{TWO_TYPES, .sets = {"rates.audit=1/s"}}, .5}};
    struct run_result types[] = {{.commits = 90}, {.commits = 5, .rollbacks = 5}};
    struct run_result result = {.commits = 95, .rollbacks = 5, .types = types, .type_count = 2};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        assert_near(outcome_of(cases[i].question, result).rollback_share, cases[i].share, 1e-9);
    }
}

static void skipped_writes_are_empty_but_reads_and_polls_are_not(void **state) {
    (void)state;
    struct run_result result = {
        .effects = {
            [EFFECT_CHANGE] = 300, [EFFECT_EMPTY] = 100, [EFFECT_SKIPPED] = 100, [EFFECT_IDLE] = 7, [EFFECT_NONE] = 9}};
    assert_near(outcome_of((struct paper_question){0}, result).empty_share, .4, 1e-9);
}

static void a_deadlock_that_stalls_the_load_is_its_limit_even_if_the_run_recovers(void **state) {
    (void)state;
    struct probe_outcome recovered = {.keeps_up = true};
    recovered.metrics[metric_number("deadlocks")] = 1;
    for (int stalls = 0; stalls < 2; stalls++) {
        struct answer answer = {.stalls_itself = stalls};
        plan_note_overload(&recovered, &answer);
        assert_int_equal(answer.overload_has_deadlocks, stalls);
    }

    struct answer clients = {.clients_collapse = true};
    plan_note_overload(&recovered, &clients);
    assert_true(clients.overload_has_deadlocks);
}

/* Beside 1,000 commits of 10 ms, the objective is p99 < 100 ms. */
static void stuck_transactions_count_if_they_break_the_limit(void **state) {
    (void)state;
    static const struct {
        uint64_t stuck;
        int64_t age_ms;
        double p99_ms;
    } cases[] = {{50, 500, 500}, {50, 90, 10}, {5, 500, 10}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct run_result result = {.commits = 1000};
        histogram_add_bin(&result.response, (struct histogram_bin){.value_ns = 10000000, .count = 1000});
        histogram_add_bin(&result.unfinished,
                          (struct histogram_bin){.value_ns = cases[i].age_ms * 1000000, .count = cases[i].stuck});
        struct probe_outcome outcome = outcome_of((struct paper_question){0}, result);
        assert_near(outcome.metrics[metric_number("response_p99_ms")], cases[i].p99_ms, .02 * cases[i].p99_ms);
        run_result_free(&result);
    }
}

/* The intervals of 250 ms follow a warm-up of 100 ms. Their response times are 9, 2, 5 and 1. */
static void the_slowest_interval_follows_the_change_of_the_load(void **state) {
    (void)state;
    struct run_sample samples[] = {{250000000, 1, .response_sum_ns = 9},
                                   {500000000, 2, .response_sum_ns = 11},
                                   {750000000, 3, .response_sum_ns = 16},
                                   {1000000000, 4, .response_sum_ns = 17}};
    struct run_result result = {.commits = 4, .samples = {.items = samples, .count = 4}};
    struct paper_question spike = {PLANNER_MPL, .sets = {"system.arrival_rate=20/s 400ms, 60/s 200ms, 20/s"}};
    assert_int_equal(outcome_of(spike, result).slowest.start_ns, 600000000);
    assert_int_equal(outcome_of((struct paper_question){0}, result).slowest.length_ns, 0);
}

static void a_run_that_may_miss_anomalies_cannot_meet_their_limit(void **state) {
    (void)state;
    static const struct {
        const char *objective;
        bool may_miss_anomalies, passes;
    } cases[] = {{"anomalies < 1", false, true}, {"anomalies < 1", true, false}, {"deadlocks < 1", true, true}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct run_result result = {
            .commits = 1000, .certified = true, .may_miss_anomalies = cases[i].may_miss_anomalies};
        struct probe_outcome outcome = outcome_of((struct paper_question){.objective = cases[i].objective}, result);
        assert_int_equal(outcome.keeps_up, cases[i].passes);
        assert_int_equal(outcome.shortfall[0] == '\0', cases[i].passes);
    }
}

TEST_GROUP(plan_outcome, cmocka_unit_test(a_run_that_may_miss_anomalies_cannot_meet_their_limit),
           cmocka_unit_test(a_deadlock_that_stalls_the_load_is_its_limit_even_if_the_run_recovers),
           cmocka_unit_test(skipped_writes_are_empty_but_reads_and_polls_are_not),
           cmocka_unit_test(each_sign_needs_all_of_its_conditions), cmocka_unit_test(the_totals_do_not_hide_a_type),
           cmocka_unit_test(rollbacks_count_apart_for_a_type_with_its_own_load_or_objective),
           cmocka_unit_test(stuck_transactions_count_if_they_break_the_limit),
           cmocka_unit_test(the_slowest_interval_follows_the_change_of_the_load))
