/* test_certifier_sites.c - the certifier on distributed histories: random ones against the definitions, and examples. */
#include <inttypes.h>

#include "sim/core/certifier/recording.h"
#include "tests/support/harness.h"
#include "tests/support/naive_sites.h"

static void compare(uint64_t histories, int attempts) {
    struct certifier_counts sum = {0}, truth;
    for (uint64_t seed = test_seed(1); seed <= test_seed(histories * (test_long() ? 8 : 1)); seed++) {
        struct certifier *certifier = naive_sites_play(seed, attempts, NULL, &truth);
        const struct certifier_counts *counts = certifier_counts(certifier);
        if (counts->anomalies != truth.anomalies || counts->stale_reads != truth.stale_reads ||
            counts->causal_reverses != truth.causal_reverses) {
            fail_msg("seed %" PRIu64 ": anomalies, stale reads and causal reverses are %" PRIu64 " %" PRIu64 " %" PRIu64
                     ", expected %" PRIu64 " %" PRIu64 " %" PRIu64,
                     seed, counts->anomalies, counts->stale_reads, counts->causal_reverses, truth.anomalies,
                     truth.stale_reads, truth.causal_reverses);
        }
        assert_int_equal(counts->broken_real_time, truth.stale_reads + truth.causal_reverses);
        sum.anomalies += truth.anomalies;
        sum.stale_reads += truth.stale_reads;
        sum.causal_reverses += truth.causal_reverses;
        certifier_free(certifier);
    }
    assert_true(sum.anomalies > 100 && sum.stale_reads > 100 && sum.causal_reverses > 100);
}

static void short_histories_agree_with_the_definitions(void **state) {
    (void)state;
    compare(3000, 50);
}

static void sweeps_lose_no_finding(void **state) {
    (void)state;
    compare(15, NAIVE_SITES_ATTEMPTS_MAX);
}

/* Closes the file. */
static struct recording_verdict judge_file(FILE *file) {
    struct recording_verdict verdict;
    struct text error = {0};
    rewind(file);
    if (!certifier_judge_history(file, "h", CERTIFIER_LEVELS, &verdict, &error)) {
        fail_msg("%s", text_string(&error));
    }
    fclose(file);
    return verdict;
}

static void recordings_are_judged_alike(void **state) {
    (void)state;
    for (uint64_t seed = 1; seed <= 300; seed++) {
        struct certifier_counts truth;
        FILE *file = tmpfile();
        assert_non_null(file);
        struct certifier *certifier = naive_sites_play(seed, 60, file, &truth);
        struct recording_verdict verdict = judge_file(file);
        assert_memory_equal(&verdict.counts, certifier_counts(certifier), sizeof truth);
        assert_string_equal(text_string(&verdict.witness), certifier_witness(certifier));
        assert_string_equal(text_string(&verdict.real_time_witness), certifier_real_time_witness(certifier));
        recording_verdict_free(&verdict);
        certifier_free(certifier);
    }
}

/* `lines` continues "level ". A semicolon ends a line. */
static FILE *history_of(const char *lines) {
    FILE *file = tmpfile();
    assert_non_null(file);
    fputs("ccsim-history 2\nlevel ", file);
    for (; *lines != '\0'; lines++) {
        fputc(*lines == ';' ? '\n' : *lines, file);
    }
    return file;
}

#define WRITE_X "i 1 0 1 0 0 1 0 1;c 1;"
#define MISS_X  "s 2 1;r 2 1 0 1 0 0;c 2"
/* T1 reads row 1 before T2 writes it, and row 2 after T3 has written it. */
#define REVERSE \
    "s 1 1;r 1 1 0 1 0 0;b 2;i 2 0 1 0 0 1 0 1;c 2;answer 2;end 2;b 3;i 3 0 2 0 0 1 0 1;c 3;s 1 2;r 1 2 0 2 3 1;c 1"

static void each_promise_forbids_its_own_findings(void **state) {
    (void)state;
    static const struct {
        const char *lines;
        uint64_t stale_reads, causal_reverses, broken_real_time, broken;
    } cases[] = {
        {"SER;real-time strict 0;b 1;" WRITE_X "b 2;answer 1;" MISS_X, 0, 0, 0, 0},
        {"SER;real-time fresh 0;b 1;" WRITE_X "answer 1;b 2;" MISS_X, 1, 0, 1, 0},
        {"SER;real-time none 9;b 1;" WRITE_X "answer 1;end 1;t 8;b 2;" MISS_X, 1, 0, 0, 0},
        {"SER;real-time strict 9;b 1;" WRITE_X "answer 1;end 1;b 2;past 2;" MISS_X, 0, 0, 0, 0},
        {"SER;real-time none 9;b 1;" WRITE_X "answer 1;end 1;t 9;b 2;b 3;a 3;" MISS_X, 1, 0, 0, 1},
        {"SER;real-time fresh 0;b 1;" REVERSE, 0, 1, 0, 0},
        {"SER;real-time strict 0;b 1;" REVERSE, 0, 1, 1, 0},
        {"SER;real-time strict 0;b 1;l 1 RC SER;" REVERSE, 0, 1, 0, 0},
        /* A scan misses a write only if the new version matches. */
        {"SER;real-time strict 0;b 1;" WRITE_X "answer 1;b 2;s 2 1;p 2 1 0 1 0 0;q 2 1 0 0 9 v = 0 1;c 2", 1, 0, 1, 0},
        {"SER;real-time strict 0;b 1;" WRITE_X "answer 1;b 2;s 2 1;p 2 1 0 1 0 0;q 2 1 0 0 9 v = 0 2;c 2", 0, 0, 0, 0},
        /* A snapshot may contain a later decision, but not a transaction that began later. */
        {"SI;real-time fresh 0;b 1;b 2;s 2 1;" WRITE_X "r 2 1 0 1 1 1;c 2", 0, 0, 0, 0},
        {"SI;real-time fresh 0;b 1;" REVERSE, 0, 1, 0, 1},
        {"SI;real-time fresh 0;b 1;b 2;s 2 1;r 2 1 0 1 0 0;" WRITE_X "i 2 0 1 1 0 1 1 1;c 2", 0, 0, 0, 1},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct recording_verdict verdict = judge_file(history_of(cases[i].lines));
        const struct certifier_counts *counts = &verdict.counts;
        if (counts->stale_reads != cases[i].stale_reads || counts->causal_reverses != cases[i].causal_reverses ||
            counts->broken_real_time != cases[i].broken_real_time || counts->broken != cases[i].broken) {
            fail_msg("wrong counts for %s", cases[i].lines);
        }
        recording_verdict_free(&verdict);
    }
}

/* The path is T3, the reader of the past, T1, T2. A sweep runs while no open commit reaches T3. */
static void a_sweep_keeps_the_start_of_a_future_reverse(void **state) {
    (void)state;
    FILE *file = history_of("SER;real-time strict 10;b 1;s 1 1;r 1 1 0 1 0 0;b 2;i 2 0 1 0 0 1 0 1;c 2;answer 2;end 2;"
                            "b 3;i 3 0 2 0 0 1 0 1;c 3;answer 3;end 3;t 20;i 1 0 3 0 0 1 0 1;c 1;answer 1;end 1;");
    for (int id = 4; id < 999; id++) {
        fprintf(file, "b %d\nc %d\n", id, id);
    }
    fputs("b 999\npast 999\ns 999 1\nr 999 1 0 2 3 1\nr 999 1 0 3 0 0\nc 999\n", file);
    struct recording_verdict verdict = judge_file(file);
    assert_contains(text_string(&verdict.real_time_witness), "place T3 before T2");
    recording_verdict_free(&verdict);
}

static void memory_is_bounded_by_the_lookback(void **state) {
    (void)state;
    int64_t now_ns = 0;
    struct certifier *certifier = certifier_new(CERTIFIER_SER, &now_ns);
    certifier_distribute(certifier, CERTIFIER_STRICT, 100);
    for (uint64_t id = 1; id < 20000; id++, now_ns++) {
        struct node *txn = certifier_begin(certifier, id), *branch = certifier_branch(certifier, txn, 1);
        if (id % 2 == 0) {
            certifier_install(certifier, branch, &(struct certifier_install){.behind = id - 2});
        } else {
            certifier_read_past(certifier, txn);
            certifier_statement(certifier, branch, 1);
            certifier_read(certifier, branch, 1, &(struct certifier_read){.writer = id > 51 ? id - 51 : 0});
        }
        certifier_commit(certifier, txn);
        certifier_answer(certifier, txn);
        certifier_end(certifier, txn);
        assert_true(certifier_kept(certifier) < 600);
    }
    const struct certifier_counts *counts = certifier_counts(certifier);
    assert_int_equal(counts->anomalies + counts->broken_real_time + certifier_dropped(certifier), 0);
    certifier_free(certifier);
}

#define BEGUN "SER;real-time none 0;b 1;"

static void invalid_lines_are_refused(void **state) {
    (void)state;
    static const char *const cases[][2] = {
        {"SER", "ends after its second line"},
        {"SER;b 1", "h:3: the third line must be"},
        {"SER;real-time fresh -1", "h:3: a number is out of range"},
        {BEGUN "s 1@0 1", "h:5: the transaction has no branch"},
        {BEGUN "branch 1", "h:5: the site is missing"},
        {BEGUN "branch 1@0;branch 1@0", "h:6: the transaction already has"},
        {BEGUN "branch 1@0;c 1@0", "h:6: this event belongs to the whole"},
        {BEGUN "branch 1@0;a 1;s 1@0 1", "h:7: the transaction has not begun"},
        {BEGUN "answer 1", "h:5: the transaction has not committed"},
        {BEGUN "c 1;a 1", "h:6: the transaction has already committed"},
        {BEGUN "c 1;answer 1;answer 1", "h:7: the transaction has already been"},
        {BEGUN "c 1;end 1;answer 1", "h:7: the transaction has not begun"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        FILE *file = history_of(cases[i][0]);
        struct recording_verdict verdict;
        struct text error = {0};
        rewind(file);
        assert_false(certifier_judge_history(file, "h", CERTIFIER_LEVELS, &verdict, &error));
        assert_contains(text_string(&error), cases[i][1]);
        recording_verdict_free(&verdict);
        text_free(&error);
        fclose(file);
    }
}

TEST_GROUP(certifier_sites, cmocka_unit_test(short_histories_agree_with_the_definitions),
           cmocka_unit_test(sweeps_lose_no_finding), cmocka_unit_test(recordings_are_judged_alike),
           cmocka_unit_test(each_promise_forbids_its_own_findings),
           cmocka_unit_test(a_sweep_keeps_the_start_of_a_future_reverse),
           cmocka_unit_test(memory_is_bounded_by_the_lookback), cmocka_unit_test(invalid_lines_are_refused))
