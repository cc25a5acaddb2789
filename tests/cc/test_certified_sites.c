/* test_certified_sites.c - certifies random worlds with several sites: their history files give the same verdicts, and
 * faulty algorithms are caught. */
#include <inttypes.h>

#include "sim/core/certifier/recording.h"
#include "sim/storm/storm_world.h"
#include "tests/support/harness.h"
#include "tests/support/selection.h"

struct findings {
    uint64_t level_broken, real_time_broken; /* worlds */
    uint64_t stale_reads, causal_reverses;
};

static bool is_same(const struct run_result *result, const struct recording_verdict *verdict) {
    const struct certifier_counts *counts = &verdict->counts;
    return result->anomalies == counts->anomalies && result->levels_broken == counts->broken_levels &&
           result->stale_reads == counts->stale_reads && result->causal_reverses == counts->causal_reverses &&
           result->promise_broken == (counts->broken + counts->broken_real_time > 0 && !result->promise_waived);
}

/* Runs a world, and requires the same verdict from its history. */
static void certify(const struct storm_subject *subject, struct findings *findings) {
    struct storm_world world;
    struct run_result result;
    struct recording_verdict verdict;
    struct text error = {0};
    FILE *file = tmpfile();
    assert_non_null(file);
    storm_world_draw(&world, subject);
    world.spec.certify = true;
    world.spec.history = file;
    run_simulate(&world.spec, &result);
    rewind(file);
    if (!certifier_judge_history(file, "history", CERTIFIER_LEVELS, &verdict, &error) || !is_same(&result, &verdict)) {
        fail_msg("%s, world %" PRIu64 ": the history has another verdict. %s", subject->algorithm->name,
                 subject->number, text_string(&error));
    }
    assert_true(verdict.distributed);
    assert_string_equal(text_string(&result.witness),
                        text_string(result.only_real_time ? &verdict.real_time_witness : &verdict.witness));
    findings->level_broken += verdict.counts.broken > 0;
    findings->real_time_broken += verdict.counts.broken_real_time > 0;
    findings->stale_reads += result.stale_reads;
    findings->causal_reverses += result.causal_reverses;
    recording_verdict_free(&verdict);
    run_result_free(&result);
    storm_world_free(&world);
    fclose(file);
}

static struct findings findings_of(const struct cc_ops *algorithm, enum storm_sites sites, uint64_t worlds) {
    struct findings findings = {0};
    /* The first world of seed 1 loads a large TPC-C database. */
    struct storm_subject subject = {.algorithm = algorithm, .seed = test_seed(test_long() ? 1 : 4), .sites = sites};
    for (subject.number = 1; subject.number <= worlds * (test_long() ? 10 : 1); subject.number++) {
        certify(&subject, &findings);
    }
    return findings;
}

static void correct_algorithms_raise_no_alarm(void **state) {
    (void)state;
    SELECTION_EACH (i) {
        const struct cc_ops *algorithm = cc_registry[i];
        if ((algorithm->flags & (CC_SITES | CC_NO_CERTIFICATE)) != CC_SITES) {
            continue;
        }
        uint64_t scale = test_long() || selection_is_partial() ? 2 : 1;
        struct findings findings = algorithm->distributed != NULL ? findings_of(algorithm, STORM_SITES_SOME, 10 * scale)
                                                                  : findings_of(algorithm, STORM_SITES_ONLY, 2 * scale);
        if (findings.level_broken + findings.real_time_broken > 0) {
            fail_msg("%s breaks its promise", algorithm->name);
        }
    }
}

static void the_canary_fails_both_checks(void **state) {
    (void)state;
    struct findings findings = findings_of(cc_find("none"), STORM_SITES_ONLY, 15);
    assert_true(findings.level_broken > 0 && findings.real_time_broken > 0);
    assert_int_equal(findings.stale_reads, 0); /* it always reads the newest version */
}

static enum real_time always_strict(struct cc *cc) {
    (void)cc;
    return REAL_TIME_STRICT;
}

static void wrong_clocks_keep_spanner_serializable_but_not_strict(void **state) {
    (void)state;
    struct cc_ops algorithm = *cc_find("spanner");
    struct findings findings = findings_of(&algorithm, STORM_SITES_ONLY, 30);
    assert_true(findings.stale_reads > 0);
    assert_int_equal(findings.level_broken + findings.real_time_broken, 0);
    struct distributed distributed = *algorithm.distributed;
    distributed.real_time = always_strict;
    algorithm.distributed = &distributed;
    assert_true(findings_of(&algorithm, STORM_SITES_ONLY, 30).real_time_broken > 0);
}

static bool never(struct cc *cc, const struct txn *branch) {
    (void)cc;
    (void)branch;
    return false;
}

static void cockroachdb_without_refreshes_is_caught(void **state) {
    (void)state;
    struct cc_ops algorithm = *cc_find("cockroachdb");
    struct distributed distributed = *algorithm.distributed;
    distributed.needs_refresh = never;
    algorithm.distributed = &distributed;
    assert_true(findings_of(&algorithm, STORM_SITES_ONLY, 20).level_broken > 0);
}

TEST_GROUP(certified_sites, cmocka_unit_test(correct_algorithms_raise_no_alarm),
           cmocka_unit_test(the_canary_fails_both_checks),
           cmocka_unit_test(wrong_clocks_keep_spanner_serializable_but_not_strict),
           cmocka_unit_test(cockroachdb_without_refreshes_is_caught))
