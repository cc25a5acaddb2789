/* test_trend.c - tells a growing backlog from one that only varies, on simulated queues. */
#include "sim/experiments/stats/trend.h"

#include "sim/core/base/digest.h"
#include "tests/support/harness.h"

enum { QUEUES = 200, SECONDS = 30, SERVICES = 50 };

/* A queue with random arrivals, whose worker finishes SERVICES jobs a second on average. */
static bool is_called_growing(uint64_t seed, uint64_t arrivals) {
    double backlogs[SECONDS];
    double backlog = 0;
    for (size_t second = 0; second < SECONDS; second++) {
        for (uint64_t event = 0; event < arrivals + SERVICES; event++) {
            seed = digest_add(seed, event + 1);
            if ((seed >> 32) % (arrivals + SERVICES) < arrivals) {
                backlog++;
            } else if (backlog > 0) {
                backlog--;
            }
        }
        backlogs[second] = backlog;
    }
    return trend_of_values(backlogs, SECONDS).keeps_growing;
}

static size_t count_growing(uint64_t arrivals) {
    size_t count = 0;
    for (uint64_t seed = 1; seed <= QUEUES; seed++) {
        if (is_called_growing(seed << 20, arrivals)) {
            count++;
        }
    }
    return count;
}

static void only_an_overloaded_queue_grows(void **state) {
    (void)state;
    assert_in_range(count_growing(40), 0, QUEUES / 20);
    assert_in_range(count_growing(60), QUEUES - QUEUES / 20, QUEUES);
}

static void a_value_that_fills_up_does_not_grow(void **state) {
    (void)state;
    const double values[] = {0, 30, 60, 90, 90, 91, 90, 90, 91, 90, 91, 90};
    struct trend trend = trend_of_values(values, sizeof values / sizeof *values);
    assert_false(trend.keeps_growing);
    assert_int_equal((int)trend.figures[TREND_MAX], 91);
    assert_int_equal((int)trend.figures[TREND_LAST], 90);

    const double stuck[] = {0, 0, 0, 0, 0, 0, 0, 0, 1, 1, 1, 1};
    assert_false(trend_of_values(stuck, sizeof stuck / sizeof *stuck).keeps_growing);
}

TEST_GROUP(trend, cmocka_unit_test(only_an_overloaded_queue_grows),
           cmocka_unit_test(a_value_that_fills_up_does_not_grow))
