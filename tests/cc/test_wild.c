/* test_wild.c - every algorithm in random small worlds: what it answered is judged by an independent oracle, nothing
 * may be left behind, and the same world twice must be the same run.
 *
 * A lost wake-up, a deadlock that nobody finds and a lock that nobody releases end the process by a CHECK of exec, with
 * the seed; CCSIM_WORLD=seed runs that world alone. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "tests/support/harness.h"
#include "tests/support/selection.h"
#include "tests/support/wild.h"

enum { WORLDS = 25, WORLDS_SELECTED = 250, WORLDS_LONG = 300 };

struct outcome {
    uint64_t digest, events, commits, replies, mismatches, worlds_with_mismatches;
    bool whole; /* ran to its end, and left nothing */
};

static uint64_t worlds(void) { return test_long() ? WORLDS_LONG : selection_is_partial() ? WORLDS_SELECTED : WORLDS; }

static struct outcome run_world(const struct cc_ops *algorithm, uint64_t seed, const char *settings, bool judged) {
    struct wild_world world;
    struct run_result result;
    wild_world_draw(&world, algorithm, seed, settings);
    wild_world_run(&world, &result);
    struct outcome outcome = {.digest = result.digest,
                              .events = result.events,
                              .commits = result.commits,
                              .replies = world.oracle.replies,
                              .mismatches = result.promise_waived ? 0 : world.oracle.mismatches,
                              .whole = result.status == RUN_OK && result.quiescent};
    if ((judged && outcome.mismatches > 0) || !outcome.whole) {
        print_error("%s\n    %s%s\n%s", world.replay,
                    outcome.whole ? "" : "did not come to its end: ", text_string(&result.message),
                    text_string(&world.oracle.first));
    }
    wild_world_free(&world);
    run_result_free(&result);
    return outcome;
}

/* Counts the worlds with an error in *bad. Each world runs twice; in the short suite, only every fifth does. */
static struct outcome run_worlds(const struct cc_ops *algorithm, const char *settings, bool judged, size_t *bad) {
    struct outcome sum = {0};
    const char *only = getenv("CCSIM_WORLD");
    uint64_t first = only != NULL ? strtoull(only, NULL, 10) : test_seed(1);
    bool needs_all = judged || settings == NULL || test_long(); /* a weakened algorithm needs only one mismatch */
    uint64_t last = only != NULL ? first : test_seed(needs_all ? worlds() : WORLDS_SELECTED);
    for (uint64_t seed = first; seed <= last && (needs_all || seed <= test_seed(10) || sum.mismatches == 0); seed++) {
        struct outcome once = run_world(algorithm, seed, settings, judged);
        bool repeats = only != NULL || worlds() > WORLDS || seed % 5 == 0;
        struct outcome again = repeats ? run_world(algorithm, seed, settings, false) : once;
        bool same = once.digest == again.digest && once.events == again.events;
        if (!same) {
            print_error("%s, seed %" PRIu64 ": two runs of one world differ\n", algorithm->name, seed);
        }
        *bad += !same || !once.whole || (judged && once.mismatches > 0);
        sum.commits += once.commits;
        sum.replies += once.replies;
        sum.mismatches += once.mismatches;
        sum.worlds_with_mismatches += once.mismatches > 0;
    }
    print_message("%s %s: %" PRIu64 " commits, %" PRIu64 " replies, %" PRIu64 " mismatches in %" PRIu64 " worlds\n",
                  algorithm->name, settings != NULL ? settings : "", sum.commits, sum.replies, sum.mismatches,
                  sum.worlds_with_mismatches);
    return sum;
}

static bool is_canary(const struct cc_ops *algorithm) { return strcmp(algorithm->name, "none") == 0; }

static void every_algorithm_keeps_its_promise(void **state) {
    (void)state;
    size_t bad = 0;
    SELECTION_EACH (i) {
        if (!is_canary(cc_registry[i])) {
            struct outcome sum = run_worlds(cc_registry[i], NULL, true, &bad);
            assert_true(getenv("CCSIM_WORLD") != NULL || sum.commits > 10 * worlds());
        }
    }
    assert_int_equal(bad, 0);
}

/* In this world, a transaction reads its own increment and undoes it. The row then changes before the commit. */
static void the_oracle_accepts_the_read_of_an_undone_write(void **state) {
    (void)state;
    assert_int_equal(run_world(cc_find("mvcc-rc"), 2000213, NULL, true).mismatches, 0);
}

/* The oracle must be able to find fault: the algorithm that grants everything is caught in most worlds. */
static void the_canary_is_caught(void **state) {
    (void)state;
    size_t bad = 0;
    struct outcome sum = run_worlds(cc_find("none"), NULL, false, &bad);
    assert_int_equal(bad, 0);
    assert_true(sum.worlds_with_mismatches > worlds() / 3);
}

/* Without gap locks there are phantoms, and the oracle sees them. */
static void phantoms_are_found(void **state) {
    (void)state;
    size_t bad = 0, algorithms = 0;
    SELECTION_EACH (i) {
        const struct option_table *options = cc_registry[i]->options;
        if (options != NULL && option_find(options, "phantoms") != NULL) {
            struct outcome sum = run_worlds(cc_registry[i], "phantoms=none", false, &bad);
            assert_true(sum.worlds_with_mismatches > 0);
            algorithms++;
        }
    }
    assert_int_equal(bad, 0);
    assert_true(selection_is_partial() || algorithms > 0);
}

/* Another seed is another world; so the digests do depend on what happens. */
static void digests_differ_between_worlds(void **state) {
    (void)state;
    uint64_t digests[20];
    for (uint64_t seed = 1; seed <= 20; seed++) {
        digests[seed - 1] = run_world(cc_find("2pl"), seed, NULL, true).digest;
        for (uint64_t other = 1; other < seed; other++) {
            assert_true(digests[other - 1] != digests[seed - 1]);
        }
    }
}

TEST_GROUP(wild, cmocka_unit_test(every_algorithm_keeps_its_promise), cmocka_unit_test(the_canary_is_caught),
           cmocka_unit_test(the_oracle_accepts_the_read_of_an_undone_write), cmocka_unit_test(phantoms_are_found),
           cmocka_unit_test(digests_differ_between_worlds))
