/* test_latency.c - limits on the response time, judged from runs of ten seconds. */
#include "sim/experiments/stats/latency.h"
#include "tests/support/harness.h"

struct group {
    uint64_t count;
    int64_t ms;
};

static void add_run(struct latency_sample *sample, struct latency_limit limit, struct group commits,
                    struct group unfinished) {
    struct run_result result = {.sim_seconds = 10};
    for (uint64_t i = 0; i < commits.count; i++) {
        histogram_record(&result.response, commits.ms * 1000000);
    }
    for (uint64_t i = 0; i < unfinished.count; i++) {
        histogram_record(&result.unfinished, unfinished.ms * 1000000);
    }
    latency_add_run(sample, limit, &result);
    run_result_free(&result);
}

/* The limit is 100 ms, and 1,000 commits took 1 ms each. */
static struct latency_estimate judge(double quantile, struct group unfinished) {
    struct latency_limit limit = {quantile, 100};
    struct latency_sample sample = {0};
    add_run(&sample, limit, (struct group){1000, 1}, unfinished);
    struct latency_estimate estimate = latency_judge(&sample, limit);
    latency_free(&sample);
    return estimate;
}

static void only_overdue_transactions_count(void **state) {
    (void)state;
    assert_near(judge(.99, (struct group){20, 99}).value_ms, 1, .01);
    assert_near(judge(.99, (struct group){20, 101}).value_ms, 101, .1);
    assert_near(judge(.95, (struct group){20, 101}).value_ms, 1, .01);
    assert_near(judge(1, (struct group){1, 101}).value_ms, 101, 0);
    assert_near(judge(LATENCY_MEAN, (struct group){20, 9000}).value_ms, 181000. / 1020, .2);
}

static void higher_percentiles_and_slow_transactions_need_more_time(void **state) {
    (void)state;
    assert_near(judge(.99, (struct group){0}).needed_s, 3, .01);
    assert_near(judge(.999, (struct group){0}).needed_s, 30, .01);
    assert_true(judge(.99, (struct group){1, 500}).needed_s < 10);
    assert_true(judge(.99, (struct group){8, 500}).needed_s > 100);
    assert_near(judge(.99, (struct group){1, 9000}).run_s, .5, .01);
    assert_near(judge(LATENCY_MEAN, (struct group){1, 9000}).run_s, 45, .01);
}

/* The mean of the two percentiles would meet the limit. */
static void runs_are_merged_across_processes(void **state) {
    (void)state;
    struct latency_limit limit = {.99, 100};
    struct latency_sample sample = {0};
    add_run(&sample, limit, (struct group){50, 150}, (struct group){0});

    struct text bytes = {0};
    latency_pack(&sample, &bytes);
    latency_free(&sample);
    assert_ptr_equal(latency_unpack(bytes.bytes, &sample), bytes.bytes + bytes.length);
    text_free(&bytes);

    add_run(&sample, limit, (struct group){1000, 1}, (struct group){0});
    assert_int_equal(sample.times.count, 1050);
    assert_near(sample.seconds, 20, 0);
    assert_near(latency_judge(&sample, limit).value_ms, 150, .2);
    latency_free(&sample);
}

TEST_GROUP(latency, cmocka_unit_test(only_overdue_transactions_count),
           cmocka_unit_test(higher_percentiles_and_slow_transactions_need_more_time),
           cmocka_unit_test(runs_are_merged_across_processes))
