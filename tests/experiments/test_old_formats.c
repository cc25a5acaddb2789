/* test_old_formats.c - the headers, runs and manifests that earlier releases have stored. */
#include <stdio.h>
#include <string.h>

#include "sim/experiments/old_formats/old_columns.h"
#include "sim/experiments/old_formats/old_config.h"
#include "sim/experiments/old_formats/old_journal.h"
#include "sim/experiments/run/runner_private.h"
#include "tests/support/loaded_point.h"

static struct outcome read_outcome(const char *bytes) {
    struct outcome outcome;
    assert_true(outcome_read(bytes, strlen(bytes), &outcome));
    return outcome;
}

static void cells_are_matched_by_column_name(void **state) {
    (void)state;
    struct outcome outcome = read_outcome("broken 5 12 3:1,,3\n\"a,b\",4\nc,5\nwhy");
    struct text out = {0};
    assert_true(old_columns_convert(&outcome, "a,gone,c\ntype,a\n", "new,c,aborts_new,a\ntype,new,a\n", &out));
    assert_string_equal(strchr(out.bytes, ':'), ":,3,0,1\n\"a,b\",,4\nc,,5\nwhy");
    assert_true(read_outcome(out.bytes).broken);
    assert_false(old_columns_convert(&outcome, "a,c\ntype,a\n", "a\ntype\n", &out));
    text_free(&out);
}

static void the_wait_per_commit_follows_from_older_columns(void **state) {
    (void)state;
    struct outcome outcome = read_outcome("ok 6 2 0:100,2\n7\n");
    SCOPED_TEXT(out);
    assert_true(old_columns_convert(&outcome, "throughput_tps,blocked_mean\nthroughput_tps\n",
                                    "wait_per_commit_ms\nwait_per_commit_ms\n", &out));
    assert_string_equal(strchr(out.bytes, ':'), ":20\n\n"); /* 2 blocked transactions at 100 commits a second */
}

static void an_old_header_gives_its_release(void **state) {
    (void)state;
    static const char source_of_1_4_0[] = "8f1faac70cf77f2ff24a3e9abeb2c5dd52e7b396c39a27388ba7114cd2077ef5";
    static const char later[] = "[experiment]\nseed = 1\nrun_length = fixed\nlonger_above = 0\n";
    for (uint64_t size = 9000000; size < 9000020; size++) { /* each compiler gives the program another size */
        const struct old_release *release = old_journal_release(text_digest(size, source_of_1_4_0) | 1, later);
        assert_non_null(release);
        assert_string_equal(release->version, "1.4.0");
        assert_null(old_journal_release(text_digest(size, "a changed source") | 1, later));
    }

    static const char *const cases[][2] = {{"[experiment]\nseed = 1\nprice_error = 0\nlonger_above = 0\n", "0.5.0"},
                                           {"[experiment]\nseed = 1\nprice_error = 0\n", "0.2.0"},
                                           {"[experiment]\nseed = 1\n", "0.1.0"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_string_equal(old_journal_release(1, cases[i][0])->version, cases[i][1]);
    }
}

static void a_config_from_pgbench_keeps_the_general_defaults(void **state) {
    (void)state;
    struct loaded_point loaded;
    loaded_point_open(&loaded,
                      "; Written by ccsim calibrate.\n[experiment]\nalgorithm = postgres\nmeasured_clients = 1\n"
                      "[system]\nterminals = 1\n[workload]\nname = sql\n[sql]\n-- transaction ping\nSELECT 1;\n");
    assert_int_equal(experiment_facts(loaded.experiment)->replications, 5);
    loaded_point_close(&loaded);
}

#define STORED(experiment, release, rest)                                                                           \
    "[experiment]\n" experiment "\n\n[system]\nterminals = 2\ncpus = 2\nlock_release = " release "\n\n[workload]\n" \
    "name = bank\n" rest

static void an_old_config_keeps_the_meaning_of_its_defaults(void **state) {
    (void)state;
    static const struct {
        const char *config, *validation; /* NULL: the first point is not occ */
        int release;
    } cases[] = {
        {STORED("algorithm = occ silo", "auto", "[occ]\ncheck = start\n"), "serial", LOCK_RELEASE_AUTO},
        {STORED("algorithm = mine", "auto", "[algorithm mine]\ntype = occ\n"), "serial", LOCK_RELEASE_AUTO},
        {STORED("algorithm = silo,occ", "auto", ""), NULL, LOCK_RELEASE_BEFORE_FLUSH},
        {STORED("seed = 1", "auto", "[sweep]\nalgorithm = maat 2pl\n"), NULL, LOCK_RELEASE_BEFORE_FLUSH},
        {STORED("algorithm = tictoc silo", "auto", ""), NULL, LOCK_RELEASE_AUTO},
        {STORED("algorithm = silo", "after_flush", ""), NULL, LOCK_RELEASE_AFTER_FLUSH},
        {STORED("algorithm = silo", "auto", "[silo]\nsystem.lock_release = after_flush\n"), NULL,
         LOCK_RELEASE_AFTER_FLUSH},
        {STORED("algorithm = silo", "auto", "[sweep]\nsystem.lock_release = after_flush before_flush\n"), NULL,
         LOCK_RELEASE_AFTER_FLUSH},
        {STORED("algorithm = silo\ndefaults = none", "auto", ""), NULL, LOCK_RELEASE_AUTO},
        {STORED("algorithm = occ\ndefaults = none", "auto", ""), "by_row", LOCK_RELEASE_AUTO},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char *config = old_config_convert(cases[i].config);
        struct loaded_point loaded;
        loaded_point_open(&loaded, config);
        const struct run_spec *spec = &loaded.point.spec;
        assert_int_equal(spec->system.lock_release, cases[i].release);
        if (cases[i].validation != NULL) {
            assert_true(
                option_is(spec->algorithm->options, spec->algorithm_options, "validation", cases[i].validation));
        }
        loaded_point_close(&loaded);
        mem_free(config);
    }
}

static void unknown_tables_are_skipped(void **state) {
    (void)state;
    assert_string_equal(read_outcome("ok 2 0 0 0 0 0 0 0 0 0 2 3:1\n2\nwhy").sentence.bytes, "why");
}

static void an_old_manifest_gives_its_facts_in_sentences(void **state) {
    (void)state;
    SCOPED_TEXT(path);
    text_add(&path, "%s/manifest.json", test_directory());
    json_t *root = json_pack(
        "{s:s, s:[], s:s, s:{s:s, s:[{s:s}, {s:s}]}}", "config", STORED("algorithm = occ", "auto", ""), "figures",
        "description", "The costs are assumed: 1 ms.", "verdict", "text",
        "A remark.\na: faster\nAnother remark.\nb: slower\n", "differences", "verdict", "faster", "verdict", "slower");
    assert_int_equal(json_dump_file(root, path.bytes, 0), 0);
    json_decref(root);

    struct stored_manifest manifest;
    SCOPED_TEXT(error);
    assert_true(stored_manifest_read(test_directory(), &manifest, &error));
    static const char *const sentences[] = {"a: faster", "b: slower"};
    for (size_t i = 0; i < sizeof sentences / sizeof *sentences; i++) {
        const json_t *difference = json_array_get(json_object_get(manifest.verdict, "differences"), i);
        assert_string_equal(json_string_value(json_object_get(difference, "sentence")), sentences[i]);
    }
    assert_contains(manifest.description, "assumed"); /* a simulation keeps its costs */
    assert_contains(manifest.config, "validation = serial");
    stored_manifest_free(&manifest);
    assert_int_equal(remove(path.bytes), 0);
}

TEST_GROUP(old_formats, cmocka_unit_test(a_config_from_pgbench_keeps_the_general_defaults),
           cmocka_unit_test(an_old_header_gives_its_release),
           cmocka_unit_test(an_old_config_keeps_the_meaning_of_its_defaults),
           cmocka_unit_test(the_wait_per_commit_follows_from_older_columns),
           cmocka_unit_test(an_old_manifest_gives_its_facts_in_sentences),
           cmocka_unit_test(cells_are_matched_by_column_name), cmocka_unit_test(unknown_tables_are_skipped))
