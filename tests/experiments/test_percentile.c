/* test_percentile.c - which percentiles of a made-up summary need longer runs. */
#include "sim/experiments/analysis/percentile.h"

#include "sim/experiments/csv/csv.h"
#include "tests/support/harness.h"

#define QUEUES "response_p99_ms,response_p99_ms_ci95,replications,fluctuation\n"
#define LENGTH "response_p99_ms,warmup_s,sim_seconds,burst_s\n"
#define COUNTS "response_p99_ms,commits,sim_seconds\n"

static void the_first_column_gets_its_doubt(void **state) {
    (void)state;
    static const struct {
        const char *summary;
        enum percentile_doubt doubt;
    } cases[] = {
        {"response_p99_ms,commits\n5,99\n", PERCENTILE_FEW},
        {"response_p99_ms,commits\n5,100\n", PERCENTILE_SOUND},
        {"response_p999_ms,commits\n5,999\n", PERCENTILE_FEW},
        {"response_p999_ms,commits\n5,1000\n", PERCENTILE_SOUND},
        {"wait_p95_ms,commits\n5,19\n", PERCENTILE_FEW},
        {"wait_p95_ms,commits\n5,20\n", PERCENTILE_SOUND},
        {"rollback_p50_ms,commits,rollbacks\n5,500,9\n", PERCENTILE_FEW},
        {"rollback_p50_ms,commits,rollbacks\n5,0,10\n", PERCENTILE_SOUND},
        {"buy.response_p99_ms,commits,buy.commits\n5,500,99\n", PERCENTILE_FEW},
        {"response_p99_ms,commits\n,0\n", PERCENTILE_SOUND},
        {"response_mean_ms,commits\n5,1\n", PERCENTILE_SOUND},
        {"job_wait_p99_ms,commits,jobs_tps,sim_seconds\n5,500,9.9,10\n", PERCENTILE_FEW},
        {"job_wait_p99_ms,commits,jobs_tps,sim_seconds\n5,10,10,10\n", PERCENTILE_SOUND}, /* batches of ten */
        {"sms.job_wait_p99_ms,jobs_tps,sms.jobs_tps,sim_seconds\n5,500,9.9,10\n", PERCENTILE_FEW},

        /* With three runs, a deviation of 25% gives a half-width of 62%. */
        {"job_wait_p99_ms,job_wait_p99_ms_ci95,replications,fluctuation\n100,63,3,0\n", PERCENTILE_FLUCTUATING},
        {"job_wait_p99_ms,job_wait_p99_ms_ci95,replications,fluctuation\n100,61,3,0.5\n", PERCENTILE_SOUND},

        /* With three runs, a deviation of 2% gives a half-width of 4.97%. */
        {QUEUES "100,5.1,3,0.09\n", PERCENTILE_FLUCTUATING},
        {QUEUES "100,4.9,3,0.09\n", PERCENTILE_SOUND},
        {QUEUES "100,5.1,3,0.07\n", PERCENTILE_SOUND},
        {QUEUES "100,0,2,0.09\n", PERCENTILE_FLUCTUATING}, /* two runs agree by chance */
        {QUEUES "100,0,,0.09\n", PERCENTILE_FLUCTUATING},
        {"response_p50_ms,fluctuation\n100,0.09\n", PERCENTILE_SOUND},

        /* A run shows times up to its warm-up and 15% of its length. */
        {LENGTH "2400,1,10,\n", PERCENTILE_SOUND},
        {LENGTH "2600,1,10,\n", PERCENTILE_LONG},
        {LENGTH "2600,1,10,10\n", PERCENTILE_SOUND}, /* the whole burst has ended */
        {LENGTH "2600,,10,\n", PERCENTILE_SOUND},
        {LENGTH "2600,1,,\n", PERCENTILE_SOUND},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct csv summary = {0};
        assert_true(csv_parse(&summary, cases[i].summary, "summary.csv"));
        if (percentile_doubt(&summary.cells, 1, 0) != cases[i].doubt) {
            fail_msg("%s", cases[i].summary);
        }
        csv_free(&summary);
    }
    assert_true(percentile_is("buy.response_p99_ms"));
    assert_false(percentile_is("response_p99_ms_ci95"));
}

static void the_advised_length_suffices_for_most_points(void **state) {
    (void)state;
    static const struct {
        const char *summary;
        int seconds;
    } cases[] = {
        {COUNTS "5,10,1\n", 10}, /* 100 commits */
        {COUNTS "5,9,1\n", 30},
        {COUNTS "5,99,20\n", 60},        /* at least twice as long */
        {COUNTS "10000,500,1\n", 120},   /* 15% of it exceed 10 s */
        {COUNTS "5,10,1\n5,1,1\n", 120}, /* half of the points are too few */
        {COUNTS "5,10,1\n5,1,1\n5,10,1\n", 10},
        {COUNTS "5,1,60\n", 0}, /* an hour has only 60 commits */
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct csv summary = {0};
        assert_true(csv_parse(&summary, cases[i].summary, "summary.csv"));
        assert_int_equal(percentile_wanted_seconds(&summary.cells, 0), cases[i].seconds);
        csv_free(&summary);
    }
}

TEST_GROUP(percentile, cmocka_unit_test(the_first_column_gets_its_doubt),
           cmocka_unit_test(the_advised_length_suffices_for_most_points))
