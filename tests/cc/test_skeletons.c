/* test_skeletons.c - the skeletons in tests/skeletons/ and the example of docs/contributing/new-algorithm.md are correct. */
#include "tests/support/harness.h"
#include "tests/support/wild.h"

extern const struct cc_ops cc_skeleton_locking, cc_skeleton_optimistic, cc_skeleton_snapshots, cc_skeleton_timestamps;
extern const struct cc_ops manual_example;

/* wild_world_run fails at an unresolved deadlock or a lost wake-up. The oracle counts wrong answers. */
static void check_worlds(const struct cc_ops *algorithm, enum reason reason, bool may_wait) {
    uint64_t seeds = test_long() ? 2000 : 50, commits = 0, refusals = 0, waits = 0;
    for (uint64_t seed = test_seed(1); seed <= test_seed(seeds); seed++) {
        struct wild_world world;
        struct run_result result;
        wild_world_draw(&world, algorithm, seed, NULL);
        world.spec.certify = true;
        wild_world_run(&world, &result);
        assert_false(result.promise_broken);
        assert_true(result.status == RUN_OK && result.quiescent);
        assert_int_equal(world.oracle.mismatches, 0);
        commits += result.commits;
        refusals += result.aborts_by_reason[reason];
        waits += result.waits;
        run_result_free(&result);
        wild_world_free(&world);
    }
    assert_true(commits > 1000 && refusals > 100);
    assert_int_equal(waits > 0, may_wait);
}

static void the_skeletons_hold_in_random_worlds(void **state) {
    (void)state;
    check_worlds(&cc_skeleton_locking, REASON_NOWAIT, false);
    check_worlds(&cc_skeleton_optimistic, REASON_VALIDATION, true);
    check_worlds(&cc_skeleton_snapshots, REASON_WRITE_CONFLICT, true);
    check_worlds(&cc_skeleton_timestamps, REASON_TS_LATE, true);
}

static void the_example_holds_in_random_worlds(void **state) {
    (void)state;
    check_worlds(&manual_example, REASON_DEPTH, true);
}

TEST_GROUP(skeletons, cmocka_unit_test(the_skeletons_hold_in_random_worlds),
           cmocka_unit_test(the_example_holds_in_random_worlds))
