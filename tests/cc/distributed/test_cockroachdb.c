/* test_cockroachdb.c - the rules of CockroachDB at one site. */
#include "tests/support/harness.h"
#include "tests/support/trial.h"

#define SER  "cockroachdb"
#define RC   "cockroachdb-rc"
#define SLOW "cockroachdb closed_after=0"
#define ROWS \
    "init x=10 y=20\npred A: true\npred P10: v=10\npred P20: v=20\npred P30: v=30\npred M3: v%3=0\npred M5: v%5=0\n"

/* The published outcomes of Hermitage on CockroachDB 20.2.3. The steps were typed more than 3 s apart. */
static void hermitage_ends_as_published(void **state) {
    (void)state;
    static const struct trial trials[] = {
        {SLOW, ROWS "b1 b2 w1(x,11) w2(x,12) w1(y,21) q1(A) c1 w2(y,22) c2",
         "4 resumes after 7; 6 reads x=11 y=21; T1 commits; T2 commits"},
        {SLOW, ROWS "b1 b2 w1(x,101) q2(A) a1 q2(A) c2", "4 reads x=10 y=20; 6 reads x=10 y=20; T2 commits"},
        {SLOW, ROWS "b1 b2 w1(x,101) q2(A) w1(x,11) c1 q2(A) c2",
         "4 reads x=10 y=20; 7 reads x=10 y=20; T1 commits; T2 commits"},
        {SLOW, ROWS "b1 b2 w1(x,11) w2(y,22) r1(y) r2(x) c1 c2",
         "5 reads y=20; 6 reads x=10; 8 is aborted: retry_serializable; T1 commits"},
        {SLOW, ROWS "b1 b2 b3 w1(x,11) w1(y,19) w2(x,12) c1 r3(x) w2(y,18) r3(y) c2 r3(y) r3(x) c3",
         "6 resumes after 7; 8 reads x=10; 10 reads y=20; 12 reads y=20; 13 reads x=10; T1 commits; T2 commits; T3 commits"},
        {SLOW, ROWS "b1 b2 q1(P30) i2(z,30) c2 q1(M3) c1", "6 reads nothing; T2 commits; T1 commits"},
        {SLOW, ROWS "b1 b2 w1(A,+=10) d2(P20) c1 a2", "4 resumes after 5; 4 is aborted: write_too_old; T1 commits"},
        {SLOW, ROWS "b1 b2 r1(x) r2(x) w1(x,11) w2(x,11) c1 a2",
         "6 resumes after 7; 6 is aborted: write_too_old; T1 commits"},
        {SLOW, ROWS "b1 b2 r1(x) r2(x) r2(y) w2(x,12) w2(y,18) c2 r1(y) c1", "9 reads y=20; T2 commits; T1 commits"},
        {SLOW, ROWS "b1 b2 q1(M5) w2(P10,12) c2 q1(M3) c1", "6 reads nothing; T2 commits; T1 commits"},
        {SLOW, ROWS "b1 b2 r1(x) q2(A) w2(x,12) w2(y,18) c2 d1(P20) a1", "8 is aborted: write_too_old; T2 commits"},
        {SLOW, ROWS "b1 b2 r1(x,y) r2(x,y) w1(x,11) w2(y,21) c1 c2", "8 is aborted: retry_serializable; T1 commits"},
        {SLOW, ROWS "b1 b2 q1(M3) q2(M3) i1(z,30) i2(w,42) c1 c2", "8 is aborted: retry_serializable; T1 commits"},
        {SLOW, ROWS "b1 q1(A) b2 w2(y,+=5) c2 b3 q3(A) c3 w1(x,0) c1",
         "10 is aborted: retry_serializable; T2 commits; T3 commits"},
    };
    TRIAL_TRY(trials);
}

static void a_refresh_is_recorded_in_the_timestamp_cache(void **state) {
    (void)state;
    static const struct trial trials[] = {
        {SER, ROWS "b1 b2 b3 r1(x) r2(y) r3(y) c3 w1(y,1) c1 w2(x,1) c2",
         "T1 commits; 11 is aborted: retry_serializable"},
        {SER, ROWS "b1 b2 b3 q1(P30) r2(y) r3(y) c3 w1(y,1) c1 i2(z,30) c2",
         "T1 commits; 11 is aborted: retry_serializable"},
    };
    TRIAL_TRY(trials);
}

static void a_scan_pushes_inserts(void **state) {
    (void)state;
    static const struct trial trials[] = {
        {SER, ROWS "b1 b2 q2(P30) i1(z,30) c1 q2(P30) c2", "6 reads nothing; serial order T2 T1"},
        {SER, ROWS "b1 b2 r2(z) i1(z,30) c1 r2(z) c2", "6 reads nothing; serial order T2 T1"},
    };
    TRIAL_TRY(trials);
}

static void an_update_waits_for_an_intent_that_may_match(void **state) {
    (void)state;
    static const struct trial trials[] = {
        {SER, ROWS "b1 b2 w1(x,30) w2(P30,+=1) c1 c2", "4 resumes after 5; final x=31 y=20"},
        {RC, ROWS "b1 b2 w1(x,30) w2(P30,+=1) c1 c2", "4 changes 0; final x=30 y=20"},
    };
    TRIAL_TRY(trials);
}

static void a_repeated_statement_keeps_its_lock(void **state) {
    (void)state;
    static const struct trial trials[] = {
        {SER, ROWS "b2 b3 w1(x,1) w2(x,+=1) w3(x,7) c1 c2 c3", "4 resumes after 6; final x=7 y=20"},
        {RC, ROWS "w1(x,1) w2(x,+=1) w3(x,7) c1 c2 c3", "2 resumes after 4; final x=7 y=20"},
        {SER " refresh_attempts=0", ROWS "b2 w1(x,1) c1 w2(x,+=1) c2", "4 is aborted: write_too_old"},
        {RC " statement_retries=0", ROWS "w1(x,1) b3 w1(y,1) w2(x,+=1) w1(y,2) c1 c2", "4 is aborted: write_too_old"},
    };
    TRIAL_TRY(trials);
}

static void a_plain_read_can_be_part_of_a_deadlock(void **state) {
    (void)state;
    static const struct trial trials[] = {
        {SER " victim=requester", ROWS "u1(x) u2(y) r2(x) u1(y) c1 c2", "3 waits for T1; 4 is aborted: deadlock"},
        {RC, ROWS "u1(x) u2(y) r2(x) u1(y) c2 c1", "3 reads x=10; T1 commits; T2 commits"},
    };
    TRIAL_TRY(trials);
}

static void for_share_locks_only_at_read_committed(void **state) {
    (void)state;
    static const struct trial trials[] = {
        {SER, ROWS "s1(x) s2(x) w2(x,1) w1(x,2) c2 c1", "T2 commits; 4 is aborted: write_too_old"},
        {RC, ROWS "s1(x) w2(x,1) c1 c2", "2 resumes after 3"},
        {SER, ROWS "b1:rc s1(x) w2(x,1) c1 c2", "3 resumes after 4"},
    };
    TRIAL_TRY(trials);
}

TEST_GROUP(cockroachdb, cmocka_unit_test(hermitage_ends_as_published),
           cmocka_unit_test(a_refresh_is_recorded_in_the_timestamp_cache), cmocka_unit_test(a_scan_pushes_inserts),
           cmocka_unit_test(an_update_waits_for_an_intent_that_may_match),
           cmocka_unit_test(a_repeated_statement_keeps_its_lock),
           cmocka_unit_test(a_plain_read_can_be_part_of_a_deadlock),
           cmocka_unit_test(for_share_locks_only_at_read_committed))
