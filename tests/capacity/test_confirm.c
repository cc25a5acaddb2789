/* test_confirm.c - the search on a server, against a mock with a known edge, noise, stalls and its own clock. */
#include <math.h>

#include "sim/capacity/plan/server/confirm.h"
#include "tests/support/harness.h"

enum { BUDGET_S = 140, SEEDS = 200 };

struct mock {
    enum plan_goal goal;
    double edge, noise, stalls; /* `stalls` is the share of the short runs that miss at any load */
    double long_edge;           /* the edge in a check, if it differs */
    double peak;                /* the best pool; 0: all from 4 on are equal */
    uint64_t state;
    int stalled_checks; /* the first checks miss at any load */
    int runs_left;      /* until the connection is lost; 0: never */
};

static double uniform(struct mock *mock) {
    mock->state = mock->state * 6364136223846793005U + 1442695040888963407U;
    return (double)(mock->state >> 11) / 0x1p53;
}

static double throughput(const struct mock *mock, double size) {
    return mock->peak > 0 ? 2 / (size / mock->peak + mock->peak / size) : fmin(size / 4, 1);
}

static bool draw_stall(struct mock *mock, bool is_check) {
    if (!is_check) {
        return uniform(mock) < mock->stalls;
    }
    mock->stalled_checks--;
    return mock->stalled_checks >= 0;
}

static bool serve(void *context, struct confirm_run *run) {
    struct mock *mock = context;
    double speed = 1 + mock->noise * (2 * uniform(mock) - 1);
    double edge = speed * (run->is_check && mock->long_edge > 0 ? mock->long_edge : mock->edge);
    double load = mock->goal == GOAL_MIN ? edge / run->value : run->value / edge;
    bool is_met = load <= 1 && !draw_stall(mock, run->is_check);

    run->is_beyond = !is_met;
    run->verdict = is_met ? CONFIRM_MET : CONFIRM_MISSED;
    run->served_share = mock->goal == GOAL_MAX ? fmin(1, 1 / load) : 1;
    run->keeps_up = load < 1.15;
    run->throughput = 1000 * speed * throughput(mock, run->value);

    mock->runs_left--;
    return mock->runs_left != 0;
}

static void assert_value_is_checked(const struct confirmation *found) {
    const struct confirm_run *check = &found->runs.items[found->check];
    assert_true(check->is_check && check->verdict == CONFIRM_MET && check->value == found->value);

    for (size_t i = 0; i < found->runs.count; i++) {
        const struct confirm_run *run = &found->runs.items[i];
        if (!found->is_whole && run->is_check && run->is_beyond) {
            assert_true(run->value > found->value);
        }
    }
}

/* Checks the invariants of every search. */
static struct confirmation search(struct mock mock, double predicted) {
    bool is_whole = mock.goal != GOAL_MAX;
    struct confirmation found = {.goal = mock.goal,
                                 .is_whole = is_whole,
                                 .min = 1,
                                 .max = is_whole ? 128 : 1e5,
                                 .budget_s = BUDGET_S,
                                 .predicted = predicted};
    struct confirm_server server = {.context = &mock, .measure = serve};
    confirm_search(&found, &server);

    assert_true(found.spent_s <= (double)BUDGET_S + 1e-6);
    if (mock.goal == GOAL_MIN && predicted == 0) {
        assert_true(found.runs.items[0].value == 1);
    }
    if (found.value > 0) {
        assert_value_is_checked(&found);
    }
    vector_free(&found.runs);
    return found;
}

static void the_rate_holds_and_a_third_more_does_not(void **state) {
    (void)state;
    static const double predictions[] = {0, 60, 500, 900, 1000, 1300, 2800, 16000};
    for (size_t i = 0; i < sizeof predictions / sizeof *predictions; i++) {
        int good = 0;
        for (uint64_t seed = 1; seed <= SEEDS; seed++) {
            struct mock mock = {.edge = 1000, .noise = .08, .stalls = .05, .state = seed};
            double value = search(mock, predictions[i]).value;
            if (value < 960 && 1.3 * value > 1040) {
                good++;
            }
        }
        assert_in_range(good, SEEDS * 9 / 10, SEEDS);
    }
}

static void a_check_overrules_the_short_runs(void **state) {
    (void)state;
    assert_in_range(search((struct mock){.edge = 1000, .long_edge = 700}, 1000).value, 490, 700);
    assert_in_range(search((struct mock){.edge = 1000, .long_edge = 250}, 1000).value, 175, 250);
    assert_in_range(search((struct mock){.edge = 1000, .long_edge = 1250}, 1000).value, 962, 1250);
}

static void a_value_that_failed_a_check_is_never_confirmed(void **state) {
    (void)state;
    double calm = search((struct mock){.edge = 1000}, 1000).value;
    struct confirmation once = search((struct mock){.edge = 1000, .stalled_checks = 1}, 1000);
    assert_true(once.missed == calm && once.is_erratic);
    assert_in_range(once.value, calm / 1.2, calm / 1.1);
}

static void the_search_ends_at_bounds_failures_and_its_time(void **state) {
    (void)state;
    struct confirmation open = search((struct mock){.edge = 1e9}, 0);
    assert_true(open.value == 1e5 && open.missed == 0);
    assert_true(search((struct mock){.edge = .1}, 100).value == 0);
    assert_true(search((struct mock){.edge = 1000, .runs_left = 3}, 100).has_failed);
    struct confirmation stalled = search((struct mock){.edge = 1000, .stalled_checks = 9}, 100);
    assert_true(stalled.is_late && stalled.value == 0);
}

static void the_fewest_workers_have_a_reserve(void **state) {
    (void)state;
    assert_in_range(search((struct mock){.goal = GOAL_MIN, .edge = 20.4}, 5).value, 22, 25);
    assert_int_equal(search((struct mock){.goal = GOAL_MIN, .edge = 1.5}, 0).value, 2);
}

static void the_pool_is_near_the_best_and_meets_the_objective(void **state) {
    (void)state;
    int good = 0;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct mock mock = {
            .goal = GOAL_BEST, .edge = 1e9, .noise = .08, .peak = (double)(2 + seed % 40), .state = seed};
        double predicted = (double)(seed % 7 * 20);
        if (throughput(&mock, search(mock, predicted).value) >= .9) {
            good++;
        }
    }
    assert_in_range(good, SEEDS * 95 / 100, SEEDS);
    assert_int_equal(search((struct mock){.goal = GOAL_BEST, .edge = 20, .long_edge = 12, .peak = 64}, 8).value, 11);
    struct confirmation flat = search((struct mock){.goal = GOAL_BEST, .edge = 1e9, .noise = .01}, 32);
    assert_true(flat.value == 4 && flat.same_from == 4 && flat.same_to == 128 && !flat.is_noisy);
    assert_true(search((struct mock){.goal = GOAL_BEST, .edge = 1e9, .noise = .3}, 32).is_noisy);
}

TEST_GROUP(confirm, cmocka_unit_test(the_rate_holds_and_a_third_more_does_not),
           cmocka_unit_test(a_check_overrules_the_short_runs),
           cmocka_unit_test(a_value_that_failed_a_check_is_never_confirmed),
           cmocka_unit_test(the_search_ends_at_bounds_failures_and_its_time),
           cmocka_unit_test(the_fewest_workers_have_a_reserve),
           cmocka_unit_test(the_pool_is_near_the_best_and_meets_the_objective))
