/* test_innodb.c - the rules of InnoDB that the measured schedules do not cover (notation: support/script.h). */
#include <string.h>

#include "tests/support/runs.h"
#include "tests/support/script.h"

/* Both waiters get S at once, and then each blocks the other. */
static void inserts_of_one_key_deadlock(void **state) {
    (void)state;
    static const char *const levels[] = {"innodb-ru", "innodb-rc", "innodb-rr", "innodb-ser"};
    for (size_t i = 0; i < 4; i++) {
        script_expect(levels[i], NULL, "i1(9,1) i2(9,2) i3(9,3) a1 c2 c3",
                      "i1(9,1)=0 i2(9,2)?1 i3(9,3)?1 a1 k3:deadlock i2(9,2)!=0 c2");
        script_expect(levels[i], NULL, "i1(9,5) i2(9,5) i3(9,5) c1 w2(9,+=-1) w3(9,+=-1) c2 c3",
                      "i1(9,5)=0 i2(9,5)?1 i3(9,5)?1 c1 i2(9,5)!#duplicate i3(9,5)!#duplicate w2(9,+=-1)?3 "
                      "k3:deadlock w2(9,+=-1)!=5 c2");
    }
}

static void without_detection_a_deadlock_lasts_until_the_timeout(void **state) {
    (void)state;
    struct script script;
    script_open(&script, "innodb-rr", "deadlock_detect=no lock_timeout=20ms",
                "w1(x,1) w2(y,1) w1(y,2) w2(x,2) c1 c2 +50");
    assert_string_equal(script_run(&script),
                        "w1(x,1)=0 w2(y,1)=0 w1(y,2)?2 w2(x,2)?1 w1(y,2)!#timeout c1 w2(x,2)!=1 c2");
    assert_int_equal(script.committed_ns[1], 22000000); /* T1 began to wait at 2 ms */
    script_close(&script);
}

static void the_timeout_applies_to_each_lock(void **state) {
    (void)state;
    script_expect("innodb-rr", "lock_timeout=10ms", "w1(x,1) w2(y,1) u3(1..2) +6 c1 +6 c2 c3",
                  "w1(x,1)=0 w2(y,1)=0 u3(1..2)?1 c1 u3(1..2)?2 c2 u3(1..2)!=1:1,2:1 c3");
}

static void mysql_locks_no_row_beyond_a_range(void **state) {
    (void)state;
    const char *schedule = "u1(1..2) w2(z,1) c1 c2";
    script_expect("innodb-rr", NULL, schedule, "u1(1..2)=1:0,2:0 w2(z,1)?1 c1 w2(z,1)!=0 c2");
    script_expect("innodb-rr", "flavour=mysql", schedule, "u1(1..2)=1:0,2:0 w2(z,1)=0 c1 c2");
    script_expect("innodb-rr", "flavour=mysql", "u1(6..6) i2(9,1) c1 c2", "u1(6..6)=6:0 i2(9,1)=0 c1 c2");
    script_expect("mysql", NULL, "u1(5..6) i2(9,1) c1 c2", "u1(5..6)=5:0,6:0 i2(9,1)?1 c1 i2(9,1)!=0 c2");
    script_expect("innodb-rr", "flavour=mysql", "u1(6..7) i2(9,1) c1 c2", "u1(6..7)=6:0 i2(9,1)?1 c1 i2(9,1)!=0 c2");
}

static void mysql_serves_upgrades_first(void **state) {
    (void)state;
    script_expect("innodb-rr", "flavour=mysql", "s1(x) s3(x) w2(x,2) w1(x,1) c3 c1 c2",
                  "s1(x)=0 s3(x)=0 w2(x,2)?1,3 w1(x,1)?3 c3 w1(x,1)!=0 c1 w2(x,2)!=1 c2");
    /* T3 reuses a deleted record ahead of a waiting writer. T5 must still wait when T4 has left the queue. */
    script_expect("innodb-rr", "flavour=mysql lock_timeout=10ms",
                  "r1(x) d2(y) c2 s3(y) u4(y) +4 i3(y,7) s5(y) +5 a3 c5 c4 c1",
                  "r1(x)=0 d2(y)=0 c2 s3(y)=- u4(y)?3 i3(y,7)=0 s5(y)?3,4 u4(y)!#timeout a3 s5(y)!=- c5 c4 c1");
}

static void mysql_prefers_the_waiter_that_blocks_max(void **state) {
    (void)state;
    const char *schedule = "u1(x) u3(y) u2(x) u3(x) u4(y) c1 c2 c3 c4";
    script_expect("innodb-rr", NULL, schedule,
                  "u1(x)=0 u3(y)=0 u2(x)?1 u3(x)?1,2 u4(y)?3 c1 u2(x)!=0 c2 u3(x)!=0 c3 u4(y)!=0 c4");
    script_expect("innodb-rr", "flavour=mysql", schedule,
                  "u1(x)=0 u3(y)=0 u2(x)?1 u3(x)?1,2 u4(y)?3 c1 u3(x)!=0 c3 u2(x)!=0 c2 u4(y)!=0 c4");
}

/* Two locks on a deleted record conflict. After purge they are gap locks, which do not. */
static void a_snapshot_delays_purge(void **state) {
    (void)state;
    script_expect("innodb-rr", NULL, "r1(x) d2(y) c2 u3(y) u4(y) c1 c4 c3",
                  "r1(x)=0 d2(y)=0 c2 u3(y)=- u4(y)?3 c1 u4(y)!=- c4 c3");
    script_expect("innodb-rr", NULL, "d2(y) c2 u3(y) u1(y) c1 c3", "d2(y)=0 c2 u3(y)=- u1(y)=- c1 c3");
}

/* T1's two locks need one struct on one page. On two pages they need two, so T2 is the lighter transaction. */
static void lock_structs_count_per_page(void **state) {
    (void)state;
    for (int rows = 1; rows <= 64; rows *= 64) {
        struct script script;
        script_open(&script, "innodb-rr", NULL, "u1(x) u1(z) u2(y) u2(x) u1(y) c1 c2");
        script.spec.system.rows_per_page = rows;
        assert_non_null(strstr(script_run(&script), rows == 1 ? "k2:deadlock" : "k1:deadlock"));
        script_close(&script);
    }
}

static void an_old_snapshot_walks_the_undo_records(void **state) {
    (void)state;
    struct script script;
    script_open(&script, "innodb-rr", NULL, "r1(y) w2(x,1) c2 w3(x,2) c3 w4(x,3) c4 r5(x) c5 r1(x) u1(x) c1");
    script_run(&script);
    assert_int_equal(script.result.versions_walked, 3);
    assert_int_equal(script.result.versions_removed, 3);
    script_close(&script);
}

static uint64_t lost_updates(const char *options) {
    struct run_result result =
        run_of("innodb-rr", "hot_row", "system.terminals=8 workload.hot_access=read_write duration=2s %s", options);
    uint64_t lost = result.lost_updates;
    assert_true(result.commits > 0);
    run_result_free(&result);
    return lost;
}

static void only_mariadb_has_snapshot_isolation(void **state) {
    (void)state;
    assert_true(lost_updates("") > 0);
    assert_int_equal(lost_updates("algorithm.snapshot_isolation=yes"), 0);
    assert_true(lost_updates("algorithm.snapshot_isolation=yes algorithm.flavour=mysql") > 0);
}

/* If no waiter blocks another transaction, MySQL grants X in order of arrival, as MariaDB does. */
static void mysql_serves_a_long_queue_in_order(void **state) {
    (void)state;
    struct run_result mysql = run_of("mysql", "hot_row", "system.terminals=2000 duration=20s");
    struct run_result mariadb = run_of("mariadb", "hot_row", "system.terminals=2000 duration=20s");
    assert_true(mysql.commits > 100);
    assert_int_equal(mysql.digest, mariadb.digest);
    run_result_free(&mysql);
    run_result_free(&mariadb);
}

TEST_GROUP(innodb, cmocka_unit_test(mysql_serves_a_long_queue_in_order), cmocka_unit_test(inserts_of_one_key_deadlock),
           cmocka_unit_test(without_detection_a_deadlock_lasts_until_the_timeout),
           cmocka_unit_test(the_timeout_applies_to_each_lock), cmocka_unit_test(mysql_locks_no_row_beyond_a_range),
           cmocka_unit_test(mysql_serves_upgrades_first), cmocka_unit_test(mysql_prefers_the_waiter_that_blocks_max),
           cmocka_unit_test(a_snapshot_delays_purge), cmocka_unit_test(lock_structs_count_per_page),
           cmocka_unit_test(an_old_snapshot_walks_the_undo_records),
           cmocka_unit_test(only_mariadb_has_snapshot_isolation))
