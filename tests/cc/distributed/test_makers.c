/* test_makers.c - schedules that were rewritten from the tests of CockroachDB, TiDB and Spanner's emulator.
 * The outcomes are model-labelled. Each comment names the maker's test. docs/reference/accuracy.md counts the schedules,
 * and names those that the models do not match. */
#include <stdio.h>
#include <string.h>

#include "tests/support/harness.h"
#include "tests/support/trial.h"

/* The facts name each step that waits. */
static void expect_no_other_wait(const struct trial *trials, size_t count) {
    for (size_t i = 0; i < count; i++) {
        struct trial_play trial;
        trial_open(&trial, trials[i].algorithm, trials[i].schedule);
        for (size_t step = 0; step < trial.play.step_count; step++) {
            char waits[32];
            char resumes[32];
            snprintf(waits, sizeof waits, "%zu waits", step + 1);
            snprintf(resumes, sizeof resumes, "%zu resumes", step + 1);
            bool is_named = strstr(trials[i].facts, waits) != NULL || strstr(trials[i].facts, resumes) != NULL;
            if (trial.play.steps[step].waited && !is_named) {
                fail_msg("%s: step %s", trials[i].schedule, waits);
            }
        }
        trial_close(&trial);
    }
}

static void cockroachdb_ends_as_its_maker_expects(void **state) {
    (void)state;
    static const struct trial trials[] = {
        /* select_for_update_read_committed: plain reads pass locks, and SKIP LOCKED skips them */
        {"cockroachdb-rc", "init x=4 y=5 z=6\npred A: true\nu1(x,y) q2(A) c2 u3(A):skip c3 c1",
         "2 reads x=4 y=5 z=6; 4 reads z=6"},
        /* select_for_update_read_committed: locking scans wait, and then see the new values */
        {"cockroachdb-rc", "init x=4 y=5 z=6\npred A: true\nu1(x,y) s2(A) u3(A) w1(x,+=3) w1(y,+=3) c1 c2 c3",
         "2 resumes after 6; 2 reads x=7 y=8 z=6; 3 resumes after 7; 3 reads x=7 y=8 z=6"},
        /* select_for_update_read_committed: the holder locks again past a waiting update, which then repeats once */
        {"cockroachdb-rc", "init x=4 y=5\npred A: true\nu1(y) w2(A,+=2) u1(y) w1(y,+=10) q1(A) c1 c2",
         "2 resumes after 6; 5 reads x=4 y=15; final x=6 y=17"},
        /* select_for_update_read_committed: LIMIT 1 skips the lock of a serializable transaction */
        {"cockroachdb-rc", "init x=4 y=5\npred A: true\nb1:ser u1(x) u2(A):skip:1 c2 c1", "3 reads y=5"},
        /* select_for_share: a writer waits for both sharers */
        {"cockroachdb-rc", "init x=4\ns1(x) s2(x) w3(x,9) c1 a2 c3", "3 resumes after 5; final x=9"},
        /* select_for_share: by default, FOR SHARE takes no lock at SERIALIZABLE (the test looks at the lock table) */
        {"cockroachdb", "init x=4\ns1(x) u2(x):nowait c2 c1", "2 reads x=4"},
        /* TestTxnWeakIsolationLevelsTolerateWriteSkew: a refresh fails over a row that was missing */
        {"cockroachdb", "init z=6\nr1(x) b2:ser i2(x,1) c2 b3:ser r3(y) c3 i1(y,1) c1",
         "9 is aborted: retry_serializable"},
        {"cockroachdb-rc", "init z=6\nr1(x) b2:ser i2(x,1) c2 b3:ser r3(y) c3 i1(y,1) c1", "T1 commits"},
        /* TestTxnWriteReadConflict: a read waits only if both sides are serializable */
        {"cockroachdb",
         "init z=6\nb1:rc i1(x,1) b2:ser i2(y,1) b3:rc r3(x) b4:ser r4(x) b5:ser i5(k,1) b6:ser r3(y) r6(k) a5",
         "6 reads nothing; 8 reads nothing; 12 reads nothing; 13 resumes after 14"},
        /* TestTxnLongDelayBetweenWritesWithConcurrentRead: an older insert stays invisible to an earlier reader */
        {"cockroachdb", "init z=6\ni1(x,1) r2(y) i1(y,2) c1 r2(y) c2", "5 reads nothing; T1 commits; T2 commits"},
        /* concurrency_manager/deadlocks, lock_ordering_complex:
         * a cycle of three with a bystander, which goes first (the test chooses the victim) */
        {"cockroachdb victim=oldest",
         "init x=4 y=5 z=6\nw1(x,1) w2(y,2) w3(z,3) w4(x,9) w1(y,1) w2(z,2) w3(x,3) c4 c3 c2",
         "5 waits for T2; T1 is aborted; 4 resumes after 7; 7 resumes after 8; 6 resumes after 9; T2 commits; T3 commits"},
    };
    TRIAL_TRY(trials);
    expect_no_other_wait(trials, sizeof trials / sizeof *trials);
}

static void tidb_ends_as_its_maker_expects(void **state) {
    (void)state;
    static const struct trial trials[] = {
        /* TestPessimisticTxn: writes see the newest version, and reads the snapshot */
        {"tidb-pessimistic",
         "init x=4\npred A: true\npred Old: v=4\npred New: v=7\nb1 w2(Old,7) c2 w1(Old,9) u1(A) q1(A) w1(New,9) q3(A) c3 c1",
         "4 changes 0; 5 reads x=7; 6 reads x=4; 7 changes 1; 8 reads x=7; final x=9"},
        /* TestFirstStatementFail: a duplicate key fails only its statement */
        {"tidb-pessimistic", "init x=4\ni1(x,1) i1(y,2) c1", "1 fails: duplicate; final x=4 y=2"},
        /* TestLockUnchangedRowKey: an update to the same value locks */
        {"tidb-pessimistic", "init x=4 y=5\npred Low: id<2\nw1(Low,4) u2(x):nowait a1 u2(x):nowait c2",
         "2 fails: nowait; 4 reads x=4"},
        /* TestSelectForUpdateNoWait: NOWAIT beside a delete */
        {"tidb-pessimistic",
         "init x=4 y=5 z=6\npred Low: id<=2\npred High: id>1\nd1(Low) u2(x):nowait c1 u2(High):nowait c2",
         "2 fails: nowait; 4 reads z=6"},
        /* TestConcurrentInsert: there are no gap locks, and writes see new rows */
        {"tidb-pessimistic", "init x=4\npred A: true\nu1(A) i2(y,5) c2 u1(A) i3(z,6) c3 w1(A,+=1) i4(k,7) c4 d1(A) c1",
         "4 reads x=4 y=5; 7 changes 3; 10 changes 4; T1 commits"},
        /* TestLockGotKeysInRC: READ COMMITTED does not lock such a key */
        {"tidb-pessimistic snapshot=statement", "init x=4\nu1(y,z) i2(y,1) u2(z):nowait a1 a2",
         "2 changes 1; 3 reads nothing"},
        /* TestRollbackWakeupBlockedTxn: a rollback wakes the waiter */
        {"tidb-pessimistic", "init x=4 y=5 z=6\npred A: true\nw1(A,+=1) w2(x,9) a1 a2",
         "2 resumes after 3; 2 changes 1"},
        /* the savepoint tests of executor/test/txn: an earlier lock outlives ROLLBACK TO */
        {"tidb-pessimistic", "init x=4\nu1(x) p1(s) d1(x) f1(s) u2(x) a1 c2", "5 resumes after 6; 5 reads x=4"},
        /* TestSelectForUpdate: an optimistic FOR UPDATE conflicts with a later commit */
        {"tidb-optimistic", "init x=4 y=5\npred Four: v=4\nu1(Four) w2(x,9) c2 c1", "4 is aborted: write_conflict"},
    };
    TRIAL_TRY(trials);
    expect_no_other_wait(trials, sizeof trials / sizeof *trials);
}

static void spanner_ends_as_its_maker_expects(void **state) {
    (void)state;
    static const struct trial trials[] = {
        /* DMLInvalidUpdateDoesNotInvalidateTransaction: an update of a missing row changes nothing */
        {"spanner", "init z=6\ni1(x,1) w1(y,+=2) c1", "2 changes 0; final z=6 x=1"},
        /* CannotCommitWithBadMutation, first half: a scan sees its own insert */
        {"spanner", "init x=4\npred A: true\ni1(y,1) q1(A) a1", "2 reads x=4 y=1; final x=4"},
    };
    TRIAL_TRY(trials);
    expect_no_other_wait(trials, sizeof trials / sizeof *trials);
}

TEST_GROUP(makers, cmocka_unit_test(cockroachdb_ends_as_its_maker_expects),
           cmocka_unit_test(tidb_ends_as_its_maker_expects), cmocka_unit_test(spanner_ends_as_its_maker_expects))
