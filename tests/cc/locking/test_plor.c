/* test_plor.c - the rules of plor, and its short tail of response times. Notation: support/script.h. */
#include "tests/support/runs.h"
#include "tests/support/script.h"

static const struct script_prices prices = {.validate_ms = 10};
#define EXPECT(schedule, expected)        script_expect("plor", NULL, (schedule), (expected))
#define EXPECT_PRICED(schedule, expected) script_expect_priced("plor", NULL, &prices, (schedule), (expected))

static void readers_and_writers_meet_at_the_commit(void **state) {
    (void)state;
    EXPECT("w1(x,1) r2(x) c2 c1", "w1(x,1)=0 r2(x)=0 c2 c1");
    EXPECT("w1(x,1) r2(x) c1", "w1(x,1)=0 r2(x)=0 c1?2 k2:wounded c1");
    EXPECT("r1(x) w2(x,5) c2 r1(x) c1", "r1(x)=0 w2(x,5)=0 c2?1 r1(x)=0 c1 c2");
    EXPECT("u1(x) r2(x) c1 c2", "u1(x)=0 r2(x)=0 c1 c2");
}

static void writers_follow_wound_wait(void **state) {
    (void)state;
    EXPECT("w2(x,2) w1(x,1) c1", "w2(x,2)=0 w1(x,1)?2 k2:wounded w1(x,1)!=0 c1");
    EXPECT("w1(x,1) w3(x,3) w2(x,2) a1 c2 c3", "w1(x,1)=0 w3(x,3)?1 w2(x,2)?1 a1 w2(x,2)!=0 c2 w3(x,3)!=2 c3");
    EXPECT("w2(x,2) u1(x):nowait u1(1..2):skip c1 c2", "w2(x,2)=0 u1(x):nowait#nowait u1(1..2):skip=2:0 c1 c2");
}

static void a_mark_stops_new_readers(void **state) {
    (void)state;
    EXPECT("r1(x) w2(x,2) c2 r3(x) c1 c3", "r1(x)=0 w2(x,2)=0 c2?1 r3(x)?2 c1 c2 r3(x)!=2 c3");
    EXPECT("r1(x) w3(x,3) c3 r2(x) c1 c2", "r1(x)=0 w3(x,3)=0 c3?1 r2(x)?3 k3:wounded r2(x)!=0 c1 c2");
    /* T2 is sealed while it pays for the validation of its scan. */
    EXPECT_PRICED("r2(5..6) w2(x,2) c2 r1(x) c1", "r2(5..6)=5:0,6:0 w2(x,2)=0 r1(x)?2 c2 r1(x)!=2 c1");
}

static void rows_are_marked_in_key_order(void **state) {
    (void)state;
    EXPECT("r1(y) w2(z,2) w2(y,2) w2(x,2) c2 r3(z) c3 r4(x) c1 c4",
           "r1(y)=0 w2(z,2)=0 w2(y,2)=0 w2(x,2)=0 c2?1 r3(z)=0 c3 r4(x)?2 c1 c2 r4(x)!=2 c4");
}

static void scans_are_validated(void **state) {
    (void)state;
    EXPECT("r1(7..9) i2(8,1) c2 c1", "r1(7..9)=- i2(8,1)=0 c2 k1:validation");
    EXPECT("r1(7..9) i2(8,1) c1 c2", "r1(7..9)=- i2(8,1)=0 c1 c2");
    EXPECT_PRICED("r1(7..9) r2(6..6) i2(8,1) c2 c1", "r1(7..9)=- r2(6..6)=6:0 i2(8,1)=0 k1:validation c2");
}

static void a_savepoint_releases_writes_but_keeps_reads(void **state) {
    (void)state;
    EXPECT("p1(1) w1(x,1) w2(x,2) f1(1) c2 c1", "w1(x,1)=0 w2(x,2)?1 w2(x,2)!=0 c2?1 c1 c2");
    EXPECT("p1(1) w1(x,+=1) w2(x,2) f1(1) c2 c1", "w1(x,+=1)=0 w2(x,2)?1 w2(x,2)!=0 c2?1 c1 c2");
}

struct measured {
    double tps;
    int64_t tail_ns;
};

static struct measured measure(const char *algorithm, const char *more) {
    struct run_result result =
        run_of(algorithm, "ycsb",
               "system.terminals=16 system.cpus=16 cost.cpu_access=exp(1ms) workload.rows=100000 "
               "workload.requests=8 workload.read_fraction=0.5 workload.theta=0.99 warmup=1s "
               "duration=8s %s",
               more);
    struct measured measured = {runs_tps(&result), histogram_quantile_ns(&result.response, 0.999)};
    print_message("%s: %.0f commits per second, tail %.0f ms\n", algorithm, measured.tps,
                  (double)measured.tail_ns / 1e6);
    run_result_free(&result);
    return measured;
}

static void the_tail_is_shorter_than_that_of_silo(void **state) {
    (void)state;
    struct measured plor = measure("plor", ""), silo = measure("silo", "");
    assert_true(plor.tail_ns * 3 < silo.tail_ns);
    assert_true(plor.tps > 0.9 * silo.tps);
    assert_true(measure("plor", "cost.round_trip=2ms").tps > measure("silo", "cost.round_trip=2ms").tps);
}

TEST_GROUP(plor, cmocka_unit_test(readers_and_writers_meet_at_the_commit), cmocka_unit_test(writers_follow_wound_wait),
           cmocka_unit_test(a_mark_stops_new_readers), cmocka_unit_test(rows_are_marked_in_key_order),
           cmocka_unit_test(scans_are_validated), cmocka_unit_test(a_savepoint_releases_writes_but_keeps_reads),
           cmocka_unit_test(the_tail_is_shorter_than_that_of_silo))
