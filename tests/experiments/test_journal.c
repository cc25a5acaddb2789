/* test_journal.c - finished runs on disk: found again byte for byte, whatever was torn or spoilt. */
#include "sim/experiments/results/journal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/system/origin.h"
#include "sim/system/release.h"
#include "tests/support/harness.h"

static char path[4200];

static int choose_path(void **state) {
    (void)state;
    snprintf(path, sizeof path, "%s/runs.part", test_directory());
    unlink(path);
    return 0;
}

static const struct journal_header ours = {.sweep = 9,
                                           .shard = {2, 3},
                                           .name = "a b",
                                           .command = "ccsim run a\\b.ini --set 'x=1 2'",
                                           .config = "[experiment]\nseed = 1\n",
                                           .columns = "a,b\nc\n"};

static void open_journal(struct journal *journal, const struct journal_header *header, bool fresh) {
    struct text error = {0};
    bool good = journal_open(journal, path, header, fresh, &error);
    assert_string_equal(text_string(&error), "");
    assert_true(good);
    text_free(&error);
}

static void assert_holds(const struct journal *journal, uint64_t key, const char *expected) {
    struct journal_entry entry = {0};
    bool found = journal_find(journal, key, 0, &entry);
    assert_int_equal(found, expected != NULL);
    if (found) {
        assert_string_equal(text_string(&entry.outcome), expected);
    }
    journal_entry_free(&entry);
}

static void add(struct journal *journal, uint64_t key, const char *outcome) {
    assert_true(journal_add(journal, key, "", outcome, strlen(outcome)));
}

static const char awkward[] = "a b  c\\n\\_d\\\\\ne\n\n\"f\" \\";

static void what_was_added_is_found_by_the_next(void **state) {
    (void)state;
    struct journal journal;
    open_journal(&journal, &ours, false);
    assert_int_equal(journal.runs.count, 0);
    add(&journal, 30, awkward);
    add(&journal, 10, "");
    add(&journal, UINT64_MAX, "last");
    add(&journal, 10, "a second of the same key comes after the first");
    journal_close(&journal);
    open_journal(&journal, &ours, false);
    assert_int_equal(journal.runs.count, 4);
    assert_holds(&journal, 30, awkward);
    assert_holds(&journal, 10, "");
    assert_holds(&journal, UINT64_MAX, "last");
    assert_holds(&journal, 11, NULL);
    assert_int_equal(journal.header.sweep, 9);
    assert_int_equal(journal.header.shard.number, 2);
    assert_int_equal(journal.header.shard.count, 3);
    assert_string_equal(journal.header.name, ours.name);
    assert_string_equal(journal.header.command, ours.command);
    assert_string_equal(journal.header.config, ours.config);
    journal_close(&journal);
}

/* Cut anywhere, it holds the runs whose lines are whole, and goes on from there. */
static void a_torn_end_is_cut_off(void **state) {
    (void)state;
    struct journal journal;
    open_journal(&journal, &ours, false);
    struct stat facts;
    off_t ends[5];
    for (uint64_t key = 1; key <= 4; key++) {
        add(&journal, key, awkward);
        assert_int_equal(stat(path, &facts), 0);
        ends[key] = facts.st_size;
    }
    journal_close(&journal);
    for (off_t cut = ends[4] - 1; cut > ends[1]; cut--) {
        assert_int_equal(truncate(path, cut), 0);
        open_journal(&journal, &ours, false);
        size_t whole = cut >= ends[3] ? 3 : cut >= ends[2] ? 2 : 1;
        assert_int_equal(journal.runs.count, whole);
        journal_close(&journal);
        assert_int_equal(stat(path, &facts), 0);
        assert_int_equal(facts.st_size, ends[whole]);
    }
    open_journal(&journal, &ours, false);
    add(&journal, 5, "after the cut");
    journal_close(&journal);
    open_journal(&journal, &ours, false);
    assert_holds(&journal, 1, awkward);
    assert_holds(&journal, 5, "after the cut");
    journal_close(&journal);
}

/* Any byte of a line that is not what was written costs that line and no other. */
static void a_spoilt_line_is_passed_over(void **state) {
    (void)state;
    struct journal journal;
    open_journal(&journal, &ours, false);
    struct stat before, after;
    add(&journal, 1, "one");
    assert_int_equal(stat(path, &before), 0);
    add(&journal, 2, "two");
    assert_int_equal(stat(path, &after), 0);
    add(&journal, 3, "three");
    journal_close(&journal);
    for (off_t at = before.st_size; at < after.st_size - 1; at++) {
        FILE *file = fopen(path, "r+");
        assert_non_null(file);
        fseeko(file, at, SEEK_SET);
        int byte = fgetc(file);
        fseeko(file, at, SEEK_SET);
        fputc(byte ^ 1, file);
        fclose(file);
        open_journal(&journal, &ours, false);
        assert_holds(&journal, 1, "one");
        assert_holds(&journal, 2, NULL);
        assert_holds(&journal, 3, "three");
        journal_close(&journal);
        file = fopen(path, "r+");
        assert_non_null(file);
        fseeko(file, at, SEEK_SET);
        fputc(byte, file);
        fclose(file);
    }
}

static void each_run_keeps_its_kind_and_writer(void **state) {
    (void)state;
    struct journal journal;
    struct journal_header headers[] = {ours, ours};
    const char *const kinds[] = {"", "a kind"};
    headers[1].sweep++;
    headers[1].columns = "a,new,b\nc\n";
    for (size_t i = 0; i < 2; i++) {
        open_journal(&journal, &headers[i], false);
        assert_true(journal_add(&journal, 1, kinds[i], awkward, strlen(awkward)));
        journal_close(&journal);
    }
    struct journal_entry entry = {0};
    open_journal(&journal, &ours, false);
    assert_int_equal(journal.header.sweep, headers[1].sweep);
    for (size_t i = 0; i < 2; i++) {
        assert_true(journal_find(&journal, 1, i, &entry));
        assert_string_equal(text_string(&entry.outcome), awkward);
        assert_string_equal(text_string(&entry.kind), kinds[i]);
        assert_string_equal(entry.writer->columns, headers[i].columns);
    }
    assert_false(journal_find(&journal, 1, 2, &entry));
    journal_entry_free(&entry);
    journal_close(&journal);
}

static void two_cannot_write_at_once(void **state) {
    (void)state;
    struct journal first, second;
    struct text error = {0};
    open_journal(&first, &ours, false);
    assert_false(journal_open(&second, path, &ours, false, &error));
    assert_contains(text_string(&error), "another ccsim is writing there");
    journal_discard(&second);
    assert_int_equal(access(path, F_OK), 0);
    journal_close(&second);
    journal_close(&first);
    text_free(&error);
}

static void a_header_names_this_program(void **state) {
    (void)state;
    struct journal journal;
    open_journal(&journal, &ours, false);
    journal_close(&journal);

    open_journal(&journal, &ours, false);
    assert_string_equal(journal.header.version, release_version);
    assert_string_equal(journal.header.source, origin_of_program.sha256);
    assert_false(journal_is_foreign(&journal) || journal.header.is_old);
    journal_close(&journal);
}

#define WITH_FOLDER(test) cmocka_unit_test_setup(test, choose_path)
TEST_GROUP(journal, WITH_FOLDER(what_was_added_is_found_by_the_next), WITH_FOLDER(a_torn_end_is_cut_off),
           WITH_FOLDER(a_spoilt_line_is_passed_over), WITH_FOLDER(each_run_keeps_its_kind_and_writer),
           WITH_FOLDER(two_cannot_write_at_once), WITH_FOLDER(a_header_names_this_program))
