/* Clients that time out and send again, compared with formulas. */
#include <math.h>

#include "tests/support/runs.h"

#define ONE_ACCESS "workload.accesses=1 workload.hot_rows=0 workload.write_fraction=0 "

/* The example of Bronson et al. (HotOS 2021), with a capacity of 300 a second. */
static struct run_result after_stall(int rate, const char *settings) {
    return run_of("2pl", "hot_row",
                  ONE_ACCESS "cost.cpu_access=10ms system.mpl=3 system.client_timeout=1s system.stall=10s "
                             "system.arrival_rate=%d/s warmup=120s duration=80s %s",
                  rate, settings);
}

static void expect_up(int rate, const char *settings) {
    struct run_result result = after_stall(rate, settings);
    runs_assert_within(runs_tps(&result), rate, .03, "throughput");
    assert_int_equal(result.client_timeouts + result.late_commits + result.gave_up, 0);
    run_result_free(&result);
}

static void expect_down(int rate, int sends, const char *settings) {
    struct run_result result = after_stall(rate, settings);
    assert_int_equal(result.commits, 0);
    runs_assert_within((double)result.late_commits / result.sim_seconds, 300, .001, "late commits");
    runs_assert_within((double)result.gave_up / result.sim_seconds, rate, .03, "requests that gave up");
    runs_assert_within((double)result.live_change / result.sim_seconds + 300, sends * rate, .03, "sends");
    run_result_free(&result);
}

static void resends_keep_a_system_down_after_a_stall(void **state) {
    (void)state;
    expect_up(280, "system.stall=0");
    expect_down(280, 2, "");
    expect_down(160, 2, "");
    expect_up(130, "");
    expect_down(130, 3, "system.client_resends=2");
    expect_up(160, "system.client_resends=0");
}

/* Without a queue, each send is late with the probability p = exp(-timeout / mean). The exponential time has no memory,
 * so the response times are those of one send that is cut off after three timeouts. */
static void independent_sends_are_late_by_chance(void **state) {
    (void)state;
    struct run_result result = run_of("2pl", "hot_row",
                                      ONE_ACCESS "cost.cpu_access=exp(10ms) system.client_timeout=10ms "
                                                 "system.client_resends=2 system.arrival_rate=1000/s duration=100s");
    double p = 1 / M_E;
    double all_late = p * p * p;
    runs_assert_within((double)result.commits, 1e5 * (1 - all_late), .01, "commits");
    runs_assert_within((double)result.gave_up, 1e5 * all_late, .04, "requests that gave up");
    runs_assert_within((double)result.late_commits, 1e5 * (p + p * p + all_late), .02, "late commits");
    runs_assert_within(result.response_sum_ns / (double)result.commits / 1e6, 10 - 30 * all_late / (1 - all_late), .01,
                       "response time");
    run_result_free(&result);
}

/* As above, a request takes 10 ms * (1 - p^2) on average. Each client alternates between a request and 10 ms of thought. */
static void fixed_clients_go_on_after_a_timeout(void **state) {
    (void)state;
    struct run_result result = run_of("2pl", "hot_row",
                                      ONE_ACCESS "cost.cpu_access=exp(10ms) system.client_timeout=10ms "
                                                 "system.terminals=20 system.think_time=10ms duration=100s");
    double p = 1 / M_E;
    double requests = 20 * 100 / (.01 * (1 - p * p) + .01);
    runs_assert_within((double)result.commits, requests * (1 - p * p), .01, "commits");
    runs_assert_within((double)result.gave_up, requests * p * p, .03, "requests that gave up");
    runs_assert_within((double)result.late_commits, requests * (p + p * p), .02, "late commits");
    run_result_free(&result);
}

/* One connection answers 10 of 50 clients in time. The other 40 send twice. */
static void a_burst_lasts_until_every_send_has_ended(void **state) {
    (void)state;
    struct run_result result = run_of("2pl", "hot_row",
                                      ONE_ACCESS "cost.cpu_access=10ms system.client_timeout=100ms system.mpl=1 "
                                                 "system.terminals=50 system.burst=yes warmup=0s duration=10s");
    assert_true(result.burst_ended);
    assert_int_equal(result.commits, 10);
    assert_int_equal(result.gave_up, 40);
    assert_int_equal(result.late_commits, 80);
    run_result_free(&result);
}

static void an_answer_at_the_timeout_is_in_time(void **state) {
    (void)state;
    expect_up(130, "system.mpl=unlimited system.stall=0 system.client_timeout=10ms");
}

/* Each type keeps its number of requests, because a resend is the same request. */
static void each_request_ends_once_and_the_audit_holds(void **state) {
    (void)state;
    const char *load = "system.arrival_rate=20/s cost.cpu_access=100us duration=30s certify=yes restart.max_attempts=1";
    struct run_result patient = run_of("2pl", "tpcc", "%s", load);
    struct run_result hasty = run_of("2pl", "tpcc", "%s system.client_timeout=10us", load);
    assert_true(hasty.late_commits > patient.commits);
    assert_int_equal(hasty.commits + hasty.rollbacks + hasty.anomalies, 0);
    assert_int_equal(hasty.audit, RUN_AUDIT_OK);
    for (size_t i = 0; i < patient.type_count; i++) {
        const struct run_result *type = &patient.types[i];
        assert_int_equal(hasty.types[i].gave_up,
                         type->commits + type->rollbacks + type->gave_up + type->unfinished.count);
    }
    run_result_free(&patient);
    run_result_free(&hasty);
}

TEST_GROUP(client_timeout, cmocka_unit_test(resends_keep_a_system_down_after_a_stall),
           cmocka_unit_test(independent_sends_are_late_by_chance),
           cmocka_unit_test(fixed_clients_go_on_after_a_timeout),
           cmocka_unit_test(a_burst_lasts_until_every_send_has_ended),
           cmocka_unit_test(an_answer_at_the_timeout_is_in_time),
           cmocka_unit_test(each_request_ends_once_and_the_audit_holds))
