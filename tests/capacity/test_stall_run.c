/* test_stall_run.c - whether a plan counts a run as recovered from its stall. */
#include "sim/capacity/plan/search/stall_run.h"
#include "tests/support/runs.h"

enum { SECONDS = 40, ARRIVALS = 30 };

/* Judges a run whose backlog is normal in its second interval, and a short queue in all others. The counts are per second. */
static enum recovery_state judge(uint64_t commits, uint64_t rollbacks) {
    struct run_result result = {0};
    struct run_sample sample = {0};
    for (int second = 1; second <= SECONDS; second++) {
        double backlog = second == 2 ? 1 : 5;
        sample.time_ns += 1000000000;
        sample.live_area_ns += backlog * 1e9;
        sample.arrivals += ARRIVALS;
        sample.commits += commits;
        sample.rollbacks += rollbacks;
        vector_push(&result.samples, sample);
    }

    struct spec spec;
    SCOPED_TEXT(error);
    assert_true(spec_open(&spec, "2pl", "hot_row"));
    assert_true(spec_set(&spec, "system.arrival_rate=30/s", &error));
    enum recovery_state state = stall_run_judge(&spec.run, &result, /*response_s=*/.03);
    run_result_free(&result);
    spec_close(&spec);
    return state;
}

static void a_queue_whose_clients_give_up_is_no_recovery(void **state) {
    (void)state;
    assert_int_equal(judge(/*commits=*/1, /*rollbacks=*/0), RECOVERY_NONE);
}

static void commits_and_rollbacks_count_as_served(void **state) {
    (void)state;
    assert_int_equal(judge(/*commits=*/ARRIVALS, /*rollbacks=*/0), RECOVERY_DONE);
    assert_int_equal(judge(/*commits=*/0, /*rollbacks=*/ARRIVALS), RECOVERY_DONE);
}

TEST_GROUP(stall_run, cmocka_unit_test(a_queue_whose_clients_give_up_is_no_recovery),
           cmocka_unit_test(commits_and_rollbacks_count_as_served))
