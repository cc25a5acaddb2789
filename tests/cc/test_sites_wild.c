/* test_sites_wild.c - random worlds at several sites, judged by the naive database of oracle.h. It knows nothing of sites,
 * so it checks how statements are split and merged, as well as isolation. */
#include <inttypes.h>
#include <string.h>

#include "sim/core/exec/spec/spec.h"
#include "sim/storm/storm_option.h"
#include "tests/support/harness.h"
#include "tests/support/selection.h"
#include "tests/support/wild.h"

static const char *const layouts[] = {
    "count=2 place=hash round_trip=0",
    "count=3 place=hash round_trip=exp(2ms)",
    "count=4 place=range round_trip=1ms one_phase=no",
    "count=7 place=range round_trip=exp(5ms) replicas=3",
    "count=30 place=hash round_trip=3ms",
};

static void spread(struct wild_world *world, uint64_t seed) {
    struct text error = {0};
    size_t unknown = 0;
    options_default(&sites_options, &world->spec.sites);
    assert_true(storm_set(&sites_options, layouts[seed % (sizeof layouts / sizeof *layouts)], &world->spec.sites,
                          &unknown, &error));
    assert_int_equal(unknown, 0);
    if (!spec_fits_sites(&world->spec, &error)) {
        world->spec.sites.count = 0;
    }
    text_free(&error);
}

/* Returns the number of worlds with a wrong reply. */
static uint64_t count_wrong_worlds(const struct cc_ops *algorithm, bool prints) {
    uint64_t worlds = test_long() ? 500 : 30, wrong = 0, ended = 0;
    for (uint64_t seed = test_seed(1); seed <= test_seed(worlds); seed++) {
        struct wild_world world;
        struct run_result result;
        wild_world_draw(&world, algorithm, seed, NULL);
        spread(&world, seed);
        wild_world_run(&world, &result);
        if (prints && world.oracle.mismatches > 0) {
            print_error("%s, seed %" PRIu64 ":\n%s", algorithm->name, seed, text_string(&world.oracle.first));
        }
        wrong += world.oracle.mismatches > 0;
        ended += result.quiescent;
        wild_world_free(&world);
        run_result_free(&result);
    }
    assert_int_equal(ended, worlds);
    return wrong;
}

static void locking_gives_the_replies_of_a_serial_database(void **state) {
    (void)state;
    SELECTION_EACH (i) {
        const struct cc_ops *algorithm = cc_registry[i];
        if ((algorithm->flags & (CC_SITES | CC_NO_CERTIFICATE)) == CC_SITES && algorithm->distributed == NULL) {
            assert_int_equal(count_wrong_worlds(algorithm, true), 0);
        }
    }
}

static void the_oracle_catches_the_canary(void **state) {
    (void)state;
    assert_true(count_wrong_worlds(cc_find("none"), false) > 10);
}

TEST_GROUP(sites_wild, cmocka_unit_test(locking_gives_the_replies_of_a_serial_database),
           cmocka_unit_test(the_oracle_catches_the_canary))
