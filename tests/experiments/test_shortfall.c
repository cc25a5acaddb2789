/* test_shortfall.c - compares the work of two versions. Each has one run with 1,000 commits. */
#include <math.h>

#include "sim/experiments/analysis/shortfall.h"
#include "tests/support/harness.h"

struct rewrite {
    double lost_updates, false_conditions, missing_keys, further_misses, unmatched, anomalies;
    bool breaks_invariant, is_unchecked;
    const char *objective;

    struct blames blames;
    struct objective parsed;
    struct shortfall_type type;
};

static struct shortfall_evidence evidence_of(struct rewrite *version) {
    const char *words[BLAME_WORDS];
    for (int i = 0; i < BLAME_WORDS; i++) {
        words[i] = "";
    }
    words[BLAME_PLACE] = "app.sql:7";
    blames_add(&version->blames, BLAME_PARTIAL, words, version->missing_keys, 0);
    blames_add(&version->blames, BLAME_FURTHER_MISS, words, version->further_misses, 0);
    blames_add(&version->blames, BLAME_UNMATCHED, words, version->unmatched, 0);
    words[BLAME_CAUSE] = BLAME_FALSE_CONDITION;
    blames_add(&version->blames, BLAME_PARTIAL, words, version->false_conditions, 0);
    blames_finish(&version->blames);

    version->type = (struct shortfall_type){.name = "", .runs = 1, .seconds = 1, .ended = 1000, .changes = 1000};
    struct shortfall_evidence evidence = {.types = {.items = &version->type, .count = 1},
                                          .blames = &version->blames,
                                          .runs = 1,
                                          .commits = 1000,
                                          .anomalies = version->anomalies,
                                          .is_unchecked = version->is_unchecked,
                                          .lost_updates = version->lost_updates,
                                          .breaks_invariant = version->breaks_invariant};
    if (version->objective != NULL) {
        SCOPED_TEXT(error);
        assert_true(objective_parse(version->objective, &version->parsed, &error));
        evidence.objectives = &version->parsed;
        evidence.objective_count = 1;
    }
    return evidence;
}

/* `old` may be NULL. */
static void assert_kind(struct rewrite *new, struct rewrite *old, enum shortfall_kind expected) {
    struct shortfall_evidence evidence = evidence_of(new);
    if (old == NULL) {
        assert_int_equal(shortfall_judge(&evidence, NULL).kind, expected);
    } else {
        struct shortfall_evidence base = evidence_of(old);
        assert_int_equal(shortfall_judge(&evidence, &base).kind, expected);
        blames_free(&old->blames);
    }
    blames_free(&new->blames);
    objective_free(&new->parsed);
}

#define WITH(...)      (&(struct rewrite){__VA_ARGS__})
#define UNCHECKED(...) WITH(.is_unchecked = true, __VA_ARGS__)

static void wrong_data_count_only_against_a_version_without_them(void **state) {
    (void)state;
    assert_kind(WITH(.lost_updates = 1), WITH(0), SHORTFALL_LOST_UPDATES);
    assert_kind(WITH(.lost_updates = 900), WITH(.lost_updates = 5), SHORTFALL_NONE);
    assert_kind(WITH(.lost_updates = 900), WITH(.lost_updates = (double)NAN), SHORTFALL_NONE);
    assert_kind(WITH(.lost_updates = 900), NULL, SHORTFALL_NONE);
    assert_kind(WITH(.breaks_invariant = true), WITH(0), SHORTFALL_BROKEN);
    assert_kind(WITH(.breaks_invariant = true), WITH(.breaks_invariant = true), SHORTFALL_NONE);
}

static void a_false_condition_counts_only_if_the_work_is_unchecked(void **state) {
    (void)state;
    assert_kind(WITH(.false_conditions = 1000), NULL, SHORTFALL_NONE);
    assert_kind(WITH(.missing_keys = 900), NULL, SHORTFALL_PARTIAL);
    assert_kind(WITH(.missing_keys = 900, .further_misses = 450), NULL, SHORTFALL_NONE);
    assert_kind(WITH(.false_conditions = 1000, .unmatched = 1000, .anomalies = 9), WITH(0), SHORTFALL_NONE);
    assert_kind(UNCHECKED(.false_conditions = 500, .unmatched = 500), WITH(0), SHORTFALL_PARTIAL);
    assert_kind(UNCHECKED(.false_conditions = 1000), WITH(0), SHORTFALL_PARTIAL);
    assert_kind(UNCHECKED(.false_conditions = 1000, .unmatched = 1000), WITH(.false_conditions = 1000), SHORTFALL_NONE);
    assert_kind(UNCHECKED(.false_conditions = 900), WITH(0), SHORTFALL_PARTIAL);
    assert_kind(UNCHECKED(.false_conditions = 200, .anomalies = 9), WITH(0), SHORTFALL_PARTIAL);
    assert_kind(UNCHECKED(.false_conditions = 90, .anomalies = 9), WITH(0), SHORTFALL_NONE);
    assert_kind(WITH(.missing_keys = 500), WITH(.false_conditions = 1000), SHORTFALL_PARTIAL);
}

static void an_objective_replaces_only_the_rule_for_its_metric(void **state) {
    (void)state;
    const char *on_losses = "anomalies_lost_update >= 0";
    const char *on_misses = "empty_commits <= 100%";
    assert_kind(WITH(.lost_updates = 9, .objective = on_losses), WITH(0), SHORTFALL_NONE);
    assert_kind(WITH(.lost_updates = 9, .objective = on_misses), WITH(0), SHORTFALL_LOST_UPDATES);
    assert_kind(WITH(.missing_keys = 900, .objective = on_misses), WITH(0), SHORTFALL_NONE);
    assert_kind(WITH(.missing_keys = 900, .objective = on_losses), WITH(0), SHORTFALL_PARTIAL);
}

static void skipped_writes_are_neither_a_loss_nor_a_slight_gain(void **state) {
    (void)state;
    /* Before the change, a worker and its producer each ended 1,000 transactions, and all changed a row. */
    static const struct {
        double ended, changes, produced;
        enum shortfall_kind kind;
        bool skips_writes;
    } cases[] = {
        {20000, 10, 1000, SHORTFALL_EMPTY, true},   {20000, 1007, 1000, SHORTFALL_EMPTY, true},
        {59000, 1150, 1000, SHORTFALL_EMPTY, true}, {20000, 3000, 1000, SHORTFALL_NONE, true},
        {1200, 1050, 1000, SHORTFALL_NONE, true},   {500, 500, 1000, SHORTFALL_NONE, false},
        {20000, 500, 500, SHORTFALL_EMPTY, false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct shortfall_type old[] = {{.name = "work", .runs = 1, .seconds = 1, .ended = 1000, .changes = 1000},
                                       {.name = "send", .runs = 1, .seconds = 1, .ended = 1000, .changes = 1000}};
        struct shortfall_type new[] = {old[0], old[1]};
        new[0].ended = cases[i].ended;
        new[0].changes = cases[i].changes;
        new[0].empty = cases[i].ended - cases[i].changes;
        new[1].ended = new[1].changes = cases[i].produced;

        struct blames blames = {0};
        struct shortfall_evidence base = {.types = {.items = old, .count = 2}, .blames = &blames, .runs = 1};
        struct shortfall_evidence evidence = {.types = {.items = new, .count = 2}, .blames = &blames, .runs = 1};
        assert_int_equal(shortfall_judge(&evidence, &base).kind, cases[i].kind);
        assert_int_equal(shortfall_skips_writes(&evidence, &base), cases[i].skips_writes);
    }
}

TEST_GROUP(shortfall, cmocka_unit_test(skipped_writes_are_neither_a_loss_nor_a_slight_gain),
           cmocka_unit_test(wrong_data_count_only_against_a_version_without_them),
           cmocka_unit_test(a_false_condition_counts_only_if_the_work_is_unchecked),
           cmocka_unit_test(an_objective_replaces_only_the_rule_for_its_metric))
