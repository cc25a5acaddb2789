/* test_other_source.c - what a program with another source has stored is never reused by a run, and never replaced. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/core/base/digest.h"
#include "sim/experiments/results/folder.h"
#include "sim/experiments/run/runner_private.h"
#include "sim/system/origin.h"
#include "sim/system/picture/picture.h"
#include "tests/support/loaded_point.h"

#define FIXED  "run_length\\_=\\_fixed"
#define AUTO   "run_length\\_=\\_auto"
#define CONFIG "[experiment]\nalgorithm = 2pl\n[system]\nterminals = 1\n[workload]\nname = bank\n"

static char folder[4200];

static int make_folder(void **state) {
    (void)state;
    static int count;
    snprintf(folder, sizeof folder, "%s/source%d", test_directory(), count++);
    bool created;
    return outfile_make_folder(folder, &created) ? 0 : -1;
}

static void write_file(const char *name, const char *content) {
    SCOPED_TEXT(text);
    text_add(&text, "%s", content);
    assert_true(picture_write(folder, name, &text));
}

static void assert_file(const char *name, const char *content) {
    SCOPED_TEXT(path);
    SCOPED_TEXT(found);
    text_add(&path, "%s/%s", folder, name);
    assert_true(outfile_load_bytes(path.bytes, &found));
    assert_string_equal(found.bytes, content);
}

/* ---- Journals ---- */

/* Adds the line with its checksum. */
static void add_line(const struct text *fields, struct text *journal) {
    uint64_t checksum = fields->length;
    size_t at = 0;
    for (; at + 8 <= fields->length; at += 8) {
        uint64_t word = 0;
        for (size_t i = 0; i < 8; i++) {
            word |= (uint64_t)(unsigned char)fields->bytes[at + i] << (8 * i);
        }
        checksum = digest_add(checksum, word);
    }
    for (; at < fields->length; at++) {
        checksum = digest_add(checksum, (unsigned char)fields->bytes[at]);
    }
    text_add(journal, "%016" PRIx64 " %s\n", checksum, fields->bytes);
}

/* `last_fields` are the own algorithms, and then the version and the source if the format has them. */
static void add_header(uint64_t build, const char *config, const char *last_fields, struct text *journal) {
    SCOPED_TEXT(fields);
    text_add(&fields, "header %016" PRIx64 " %016d 0/0 name command %s commits\\n    %s", build, 0, config,
             last_fields);
    add_line(&fields, journal);
}

static void add_run(uint64_t key, int commits, const char *revision, struct text *journal) {
    SCOPED_TEXT(fields);
    text_add(&fields, "run %016" PRIx64 " ok\\_2\\_0:%d\\n %s", key, commits, revision);
    add_line(&fields, journal);
}

/* Returns 0 if the runner finds no run. */
static int commits_of(struct runner *runner, uint64_t key) {
    SCOPED_TEXT(found);
    struct outcome outcome;
    if (!runner_find(runner, key, &found, &outcome)) {
        return 0;
    }
    const char *row = outcome.tables[OUTCOME_RUNS].bytes;
    return row[strspn(row, ",")] - '0';
}

static const struct runner_request request = {.command = "", .selection = ""};

static void a_run_uses_only_the_journals_of_its_source(void **state) {
    (void)state;
    SCOPED_TEXT(foreign);
    SCOPED_TEXT(own);
    add_header(journal_build() + 2, FIXED, " 9.0.0 source", &foreign);
    add_run(1, 7, "", &foreign);
    add_header(journal_build(), FIXED, " 9.0.0 source", &own);
    add_run(2, 8, "", &own);
    write_file(".runs.part", foreign.bytes);
    write_file("runs-1-of-2.part", foreign.bytes);
    write_file("runs-2-of-2.part", own.bytes);

    struct loaded_point loaded;
    struct runner runner;
    loaded_point_open(&loaded, CONFIG);
    runner_begin(&runner, loaded.experiment, &request);
    runner.folder = folder;
    assert_true(runner_open_journals(&runner));
    assert_int_equal(commits_of(&runner, 1), 0);
    assert_int_equal(commits_of(&runner, 2), 8);
    assert_int_equal(runner_key(&runner, 0, 1), experiment_run_key(loaded.experiment, 0, 1));

    assert_string_equal(runner.journal.former_version.bytes, "version 9.0.0");
    assert_contains(runner.results.set_aside, "/set-aside/1");
    assert_file("set-aside/1/.runs.part", foreign.bytes);
    assert_file("runs-1-of-2.part", foreign.bytes);
    runner_end(&runner);
    loaded_point_close(&loaded);
}

static void a_merge_takes_the_runs_of_the_last_header_of_an_old_journal(void **state) {
    (void)state;
    enum { EARLIER_BUILD = 3, BUILD = 5 };
    SCOPED_TEXT(journal);
    add_header(EARLIER_BUILD, FIXED, "", &journal);
    add_run(1, 1, "", &journal);
    add_header(BUILD, AUTO, "aaaa", &journal);
    add_run(3, 3, "run_length=3", &journal);
    add_run(6, 6, "run_length=3", &journal);
    add_header(BUILD, "seed\\n" FIXED, "aaaa", &journal);
    add_run(2, 2, "", &journal);
    add_run(4, 4, "algorithm.mine=file-aaaa", &journal);
    add_run(5, 5, "algorithm.mine=file-aaaa", &journal);
    add_header(BUILD, FIXED, "bbbb", &journal);
    add_run(3, 6, "", &journal);
    add_run(4, 7, "algorithm.mine=file-bbbb,crowd=1", &journal);
    write_file(".runs.part", journal.bytes);

    struct loaded_point loaded;
    struct runner runner;
    loaded_point_open(&loaded, CONFIG);
    runner_begin(&runner, loaded.experiment, &request);
    assert_true(journal_read_folder(folder, NULL, &runner.others, &runner.error));
    runner.foreign = &runner.others.items[0].header;
    assert_int_equal(commits_of(&runner, 1), 0); /* of another version */
    assert_int_equal(commits_of(&runner, 2), 2); /* both configs have this run */
    assert_int_equal(commits_of(&runner, 3), 6);
    assert_int_equal(commits_of(&runner, 4), 7);
    assert_int_equal(commits_of(&runner, 5), 0); /* the user has changed the algorithm since */
    assert_int_equal(commits_of(&runner, 6), 0); /* it has only an automatic length */
    assert_int_equal(runner_key(&runner, 0, 1), experiment_run_key_without_switches(loaded.experiment, 0, 1));
    runner_end(&runner);
    loaded_point_close(&loaded);
}

static void the_programs_of_an_old_release_count_as_one(void **state) {
    (void)state;
    static const char source_of_1_4_0[] = "8f1faac70cf77f2ff24a3e9abeb2c5dd52e7b396c39a27388ba7114cd2077ef5";
    SCOPED_TEXT(small);
    SCOPED_TEXT(large);
    add_header(text_digest(5000000, source_of_1_4_0) | 1, FIXED, "", &small);
    add_header(text_digest(9000000, source_of_1_4_0) | 1, FIXED, "", &large);
    write_file("runs-1-of-2.part", small.bytes);
    write_file("runs-2-of-2.part", large.bytes);

    struct journals parts = {0};
    SCOPED_TEXT(error);
    assert_true(journal_read_folder(folder, NULL, &parts, &error));
    assert_string_equal(parts.items[0].header.version, "1.4.0");
    assert_int_equal(parts.items[0].header.build, parts.items[1].header.build);
    journal_close(&parts.items[0]);
    journal_close(&parts.items[1]);
    vector_free(&parts);
}

/* ---- Tables ---- */

static void add_manifest(const char *source, struct text *out) {
    text_add(out,
             "{\"program\": \"ccsim\", \"version\": \"%s\", \"source\": {\"sha256\": \"%s\"}, "
             "\"files\": [\"summary.csv\", \"manifest.json\"], \"figures\": [{\"name\": \"speed\"}]}",
             release_version, source);
}

static void the_results_of_another_source_are_set_aside(void **state) {
    (void)state;
    const char *const sources[] = {origin_of_program.sha256, "another"};
    for (size_t i = 0; i < 2; i++) {
        SCOPED_TEXT(previous);
        SCOPED_TEXT(next);
        SCOPED_TEXT(error);
        add_manifest(sources[i], &previous);
        add_manifest(origin_of_program.sha256, &next);
        write_file("manifest.json", previous.bytes);
        write_file("speed.gp", "an edited script");

        assert_true(folder_prepare(folder, next.bytes, "/dev/null", false, NULL, &error));
        assert_int_equal(outfile_exists(folder, "set-aside/1/manifest.json"), i == 1);
        assert_file("speed.gp", "an edited script");
    }
}

static void a_manifest_names_the_program_that_computed_the_runs(void **state) {
    (void)state;
    struct loaded_point loaded;
    loaded_point_open(&loaded, CONFIG);
    const struct journal_header foreign = {.version = "9.0.0", .source = "another"};
    struct stored_manifest stored;
    stored_manifest_make(&(struct manifest){.foreign = &foreign, .experiment = loaded.experiment}, folder, &stored);
    assert_string_equal(stored.version, "9.0.0");
    assert_string_equal(stored.source, "another");
    stored_manifest_free(&stored);
    loaded_point_close(&loaded);
}

#define WITH_FOLDER(test) cmocka_unit_test_setup(test, make_folder)
TEST_GROUP(other_source, WITH_FOLDER(a_run_uses_only_the_journals_of_its_source),
           WITH_FOLDER(a_merge_takes_the_runs_of_the_last_header_of_an_old_journal),
           WITH_FOLDER(the_programs_of_an_old_release_count_as_one),
           WITH_FOLDER(the_results_of_another_source_are_set_aside),
           WITH_FOLDER(a_manifest_names_the_program_that_computed_the_runs))
