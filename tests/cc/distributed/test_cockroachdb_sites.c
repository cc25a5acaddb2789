/* test_cockroachdb_sites.c - CockroachDB at several sites: clocks, uncertainty, pushes, commits and follower reads. */
#include "sim/core/cc/distributed/cockroachdb.h"
#include "tests/support/scenario.h"

#define SER       "cockroachdb"
#define RC        "cockroachdb-rc"
#define B_IS_SLOW "sites.clock_offset=B -100ms"
#define FAR       "sites.round_trip=60ms"
#define FORCED    FAR "; cost.log_force=2ms"

/* Ignores the logical part of the timestamp, which is a few nanoseconds. */
static void assert_timestamp(const struct scenario *run, int txn, int64_t ms) {
    struct cockroachdb_txn tail;
    memcpy(&tail, run->txns[txn].tail, sizeof tail);
    assert_in_range(tail.write_ts - COCKROACHDB_ORIGIN - ms * 1000000, 0, 9);
}

static void an_uncertain_first_read_moves_without_a_refresh(void **state) {
    (void)state;
    const struct scenario *run = scenario_expect(SER, B_IS_SLOW, "A: w(x,1) c; B @10: r(x)=1 c");
    assert_timestamp(run, 1, 0);
    assert_timestamp(run, 2, 0);
    assert_int_equal(run->result.sites.uncertain_reads, 1);
    assert_int_equal(run->result.sites.refreshes, 0);
    scenario_expect(SER, B_IS_SLOW "; " FAR, "A: w(x,1) c; B @10: r(x)=1>70 c>70");
}

static void an_uncertain_later_read_refreshes(void **state) {
    (void)state;
    const struct scenario *run = scenario_expect(SER, B_IS_SLOW, "A: w(x,1) c; B @10: r(y)=0 r(x)=1 c");
    assert_int_equal(run->result.sites.refreshes, 1);
    scenario_expect(SER, B_IS_SLOW, "A: w(x,1) c; B @10: r(y)=0 @20 r(x)!retry_serializable c; B @15: w(y,1) c");
    /* Four round trips: z, x, the refresh of z, and x again. */
    scenario_expect(SER, B_IS_SLOW "; " FAR, "A: w(x,1) c; B @10: r(z)=0>70 r(x)=1>250 c");
}

static void versions_after_the_first_visit_are_certain(void **state) {
    (void)state;
    scenario_expect(SER, B_IS_SLOW, "A @20: w(x,1) c; B @10: r(x2) @30 r(x)=0 c");
    scenario_expect(SER, "", "A @20: w(x,1) c; A @10: @30 r(x)=0 c");
}

static void a_read_is_stale_exactly_beyond_max_offset(void **state) {
    (void)state;
    const char *slow = "sites.clock_offset=B -600ms";
    assert_int_equal(scenario_expect(SER, slow, "A: w(x,1) c; B @10: r(x)=0 c")->result.stale_reads, 1);
    assert_int_equal(scenario_expect(SER, slow, "A: w(x,1) c; B @99.999: r(x)=0 c")->result.stale_reads, 1);
    assert_int_equal(scenario_expect(SER, slow, "A: w(x,1) c; B @100: r(x)=1 c")->result.stale_reads, 0);
}

static void a_message_raises_a_slow_clock(void **state) {
    (void)state;
    scenario_expect(SER, "sites.clock_offset=B -600ms", "A: w(x,1) c; A @5: r(y) c; B @10: r(x)=1 c");
}

static void an_answered_intent_is_uncertain(void **state) {
    (void)state;
    scenario_expect(SER, FAR "; sites.links=B-C 2ms; sites.clock_offset=C -400ms",
                    "A: w(x,1) w(y,1) c>120; C @121: r(y)=1>151 c");
}

static void a_slow_clock_allows_a_causal_reverse(void **state) {
    (void)state;
    const char *writers = "A @10: w(x,1) c; B @20: w(y,1) c";
    const struct scenario *run = scenario_expect(SER, B_IS_SLOW, "A: r(x)=0 @30 r(y)=1 c; %s", writers);
    assert_timestamp(run, 1, 0);
    assert_timestamp(run, 2, 10);
    assert_timestamp(run, 3, -80);
    assert_int_equal(run->result.causal_reverses, 1);
    assert_int_equal(run->result.stale_reads, 0);
    scenario_expect(SER, "", "A: r(x)=0 @30 r(y)!retry_serializable c; %s", writers);
    scenario_expect(RC, B_IS_SLOW, "A: r(x)=0 @30 r(y)=1 r(x)=1 c; %s", writers);
}

static void a_waiting_scan_has_read_nothing(void **state) {
    (void)state;
    scenario_expect(SER, FAR, "A: w(y2,1) @100 w(y,1) c; B @40: r(y1..2)=1,1 c");
}

/* Each row takes 10 ms, so the older writer reaches x5 before the scan does. */
static void a_running_scan_pushes_the_writers_of_its_whole_range(void **state) {
    (void)state;
    scenario_expect(SER, "cost.cpu_access=10ms", "A: @5 w(x5,1) @200 c; A @1: r(x1..5)=0,0,0,0,0 c");
}

static void intents_are_resolved_after_the_answer(void **state) {
    (void)state;
    scenario_expect(SER, FAR, "A: w(x,1)>0 w(y,1)>60 c>120; B @40: w(y,2)=1>150 c");
    scenario_expect(SER, FORCED, "A: w(x,1)>0 w(y,1)>60 c>122 ends(A)>124 ends(B)>156");
    scenario_expect(SER, FORCED, "A: w(y,1)>60 w(x,1)>60 c>122 ends(B)>154 ends(A)>186");
}

static void parallel_commits_save_a_round(void **state) {
    (void)state;
    for (int trip = 1; trip <= 200; trip += 59) {
        for (int rounds = 1; rounds <= 2; rounds++) {
            char settings[128];
            snprintf(settings, sizeof settings,
                     "sites.round_trip=%dms; cost.log_force=2ms; algorithm.parallel_commits=%s", trip,
                     rounds == 1 ? "yes" : "no");
            scenario_expect(SER, settings, "A: w(x,1)>0 c>%d", rounds * 2);
            scenario_expect(SER, settings, "A: w(y,1)>%d c>%d", trip, trip + rounds * (trip + 2));
            scenario_expect(SER, settings, "A: w(x,1) w(y,1)>%d c>%d", trip, 2 * trip + rounds * 2);
        }
    }
}

static void a_pushed_commit_visits_the_sites_read(void **state) {
    (void)state;
    scenario_expect(SER, FAR, "A: r(y)>60 w(x,1) c>60");
    scenario_expect(SER, FAR, "A: r(y)>60 w(x,1) c>120; A @10: r(x) c");
    scenario_expect(RC, FAR, "A: r(y)>60 w(x,1) c>60; A @10: r(x) c");
}

static void a_deadlock_takes_a_round_trip_for_each_edge(void **state) {
    (void)state;
    /* Both wait from 30 on. The victim's branch aborts at 30 + 100 + 2 x 60. */
    scenario_expect(SER, FAR "; algorithm.victim=youngest", "A: u(x) u(y)>310 c; B: u(y) u(x)!deadlock>280 c");
    scenario_expect(SER, "algorithm.victim=youngest", "A: w(x,1) @5 u(y)>105 c; B @1: u(y) @5 r(x)!deadlock>105 c");
}

static void a_reader_asks_for_the_record(void **state) {
    (void)state;
    /* The read at 50 pushes T1 at A. Its intent at B stays at 0. */
    const char *writer = "A: w(x,1) w(y,1) w(x2,1) @900 c; A @50: r(x2) c";
    scenario_expect(SER, FAR, "%s; B @40: r(y)=0>200 c", writer);
    scenario_expect(SER, FAR, "%s; B @55: r(y)=1>990 c", writer);
    assert_timestamp(scenario_expect(SER, FAR, "%s; B @55 rc: r(y)=0>115 c", writer), 1, 55);
    scenario_expect(RC, FAR, "%s; A @55: r(x)=0>55 c", writer);
}

static void the_closed_timestamp_pushes_a_long_transaction(void **state) {
    (void)state;
    assert_timestamp(scenario_expect(SER, "", "A: r(y)=0 @2900 w(x,1) c; B @1000: w(y,1) c"), 1, 0);
    assert_timestamp(scenario_expect(SER, "", "A: r(y)=0 @5000 w(x,1) c!retry_serializable; B @1000: w(y,1) c"), 1,
                     2000);
}

static void followers_serve_reads_below_the_closed_timestamp(void **state) {
    (void)state;
    const char *writers = "A @100: w(x,1) c; A @4000: w(x,2) c; A @4500: w(x,3) @9000 c";
    scenario_expect(SER, FAR, "%s; B @5000 stale=4800: r(x)=1>5000 c>5000", writers);
    scenario_expect(RC, "sites.round_trip=200ms; sites.inside=0.5ms", "%s; B @5000 stale=4800: r(x)=1>5000.5 c",
                    writers);
    scenario_expect(SER, FAR, "%s; B @5199 stale=3200: r(x)=1>5199 c", writers);
    scenario_expect(SER, FAR, "%s; B @5199 stale=3100: r(x)=1>5259 c", writers);
    scenario_expect(SER, FAR, "%s; B @5000 stale=1100: r(x)=1>5060 c", writers); /* no uncertainty */
}

TEST_GROUP(cockroachdb_sites, cmocka_unit_test(an_uncertain_first_read_moves_without_a_refresh),
           cmocka_unit_test(an_uncertain_later_read_refreshes),
           cmocka_unit_test(versions_after_the_first_visit_are_certain),
           cmocka_unit_test(a_read_is_stale_exactly_beyond_max_offset), cmocka_unit_test(a_message_raises_a_slow_clock),
           cmocka_unit_test(an_answered_intent_is_uncertain), cmocka_unit_test(a_slow_clock_allows_a_causal_reverse),
           cmocka_unit_test(a_waiting_scan_has_read_nothing),
           cmocka_unit_test(a_running_scan_pushes_the_writers_of_its_whole_range),
           cmocka_unit_test(intents_are_resolved_after_the_answer), cmocka_unit_test(parallel_commits_save_a_round),
           cmocka_unit_test(a_pushed_commit_visits_the_sites_read),
           cmocka_unit_test(a_deadlock_takes_a_round_trip_for_each_edge),
           cmocka_unit_test(a_reader_asks_for_the_record),
           cmocka_unit_test(the_closed_timestamp_pushes_a_long_transaction),
           cmocka_unit_test(followers_serve_reads_below_the_closed_timestamp))
