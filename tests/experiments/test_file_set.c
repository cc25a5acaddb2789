/* test_file_set.c - what a new plan or trace does with the files of the previous one. */
#include "sim/experiments/results/file_set.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "sim/system/origin.h"
#include "sim/system/outfile.h"
#include "sim/system/picture/picture.h"
#include "sim/system/seal.h"
#include "tests/support/capture.h"
#include "tests/support/phrases.h"

#define HEADER "algorithm,workload,"
#define SCRIPT "set output picture\n"

enum { SIMULATED, MEASURED };
static const struct file_set_layout layout = {
    .name = "plan",
    .tables = {[SIMULATED] = {"plan.csv", OWNERSHIP_TABLE}, [MEASURED] = {"server.csv", OWNERSHIP_TABLE}},
    .figures = {{"plan", "plan.gp"}}};

static char folder[4200];

static int make_folder(void **state) {
    (void)state;
    static int count;
    snprintf(folder, sizeof folder, "%s/set%d", test_directory(), count++);
    bool created;
    return outfile_make_folder(folder, &created) ? 0 : -1;
}

static void write_file(const char *name, const char *content) {
    SCOPED_TEXT(text);
    text_add(&text, "%s", content);
    assert_true(picture_write(folder, name, &text));
}

static void remove_file(const char *name) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s", folder, name);
    assert_int_equal(unlink(path.bytes), 0);
}

static void load_file(const char *name, struct text *content) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s", folder, name);
    if (!outfile_load_bytes(path.bytes, content)) {
        fail_msg("%s is missing", name);
    }
}

static void expect_file(const char *name, const char *part) {
    SCOPED_TEXT(content);
    load_file(name, &content);
    assert_contains(content.bytes, part);
}

static void expect_none(const char *name) {
    if (outfile_exists(folder, name)) {
        fail_msg("%s exists", name);
    }
}

static void draw(const char *answer, unsigned formats) {
    SCOPED_TEXT(script);
    text_add(&script, SCRIPT "%s\n", answer);
    assert_true(picture_write_script(folder, "plan.gp", &script));

    for (unsigned i = 0; i < PICTURE_FORMATS; i++) {
        SCOPED_TEXT(name);
        SCOPED_TEXT(picture);
        text_add(&name, "plan.%s", picture_formats[i]);
        text_add(&picture, "%s", answer);
        seal_add(&picture, picture_formats[i]);
        if ((formats & (1U << i)) != 0) {
            assert_true(picture_write(folder, name.bytes, &picture));
        }
    }
}

/* Writes a set as a command does. The answer stands in its table and in its figure. */
static bool try_set(const char *answer, struct file_set set) {
    SCOPED_TEXT(table);
    text_add(&table, HEADER "%s", answer);
    size_t index = set.is_measured ? MEASURED : SIMULATED;
    set.layout = &layout;
    set.folder = folder;
    set.config = set.config != NULL ? set.config : "shop.ini";
    set.contents[index] = &table;
    if (!file_set_may_write(&layout, folder, index) || !file_set_write(&set)) {
        return false;
    }

    if (!set.is_measured) {
        draw(answer, set.formats);
    }
    return true;
}

static void simulate(const char *answer) {
    assert_true(try_set(answer, (struct file_set){.formats = 1U << PICTURE_SVG}));
}
static void measure(const char *answer) { assert_true(try_set(answer, (struct file_set){.is_measured = true})); }

static void expect_first_set_aside(void) {
    expect_file("set-aside/1/plan.csv", "first");
    expect_file("set-aside/1/plan.gp", "first");
    expect_file("set-aside/1/plan.svg", "first");
    expect_none("set-aside/2");
}

static void an_unedited_simulation_is_replaced(void **state) {
    (void)state;
    simulate("first");
    simulate("first");
    simulate("second");
    expect_file("plan.csv", "second");
    expect_none("set-aside");
}

static void a_measurement_is_never_replaced(void **state) {
    (void)state;
    measure("first");
    measure("first");
    expect_file("set-aside/1/server.csv", "first");
    simulate("second");
    expect_file("set-aside/2/server.csv", "first");
    expect_none("server.csv");
}

static void a_measurement_leaves_no_file_of_a_simulation(void **state) {
    (void)state;
    simulate("first");
    measure("second");
    expect_first_set_aside();
}

static void a_partial_set_keeps_the_previous_one(void **state) {
    (void)state;
    simulate("first");
    assert_true(try_set("second", (struct file_set){.is_partial = true}));
    expect_first_set_aside();
}

static void another_config_of_that_name_keeps_the_previous_set(void **state) {
    (void)state;
    simulate("first");
    assert_true(try_set("second", (struct file_set){.config = "other/shop.ini"}));
    expect_first_set_aside();
}

static void a_set_without_its_manifest_is_kept(void **state) {
    (void)state;
    simulate("first");
    remove_file(".plan.ccsim.json");
    simulate("second");
    expect_first_set_aside();
}

static void a_set_of_another_source_is_kept(void **state) {
    (void)state;
    simulate("first");
    SCOPED_TEXT(manifest);
    load_file(".plan.ccsim.json", &manifest);
    *strstr(manifest.bytes, origin_of_program.sha256) = 'x';
    write_file(".plan.ccsim.json", manifest.bytes);
    simulate("first");
    expect_first_set_aside();
}

static void an_edited_table_is_kept(void **state) {
    (void)state;
    simulate("first");
    write_file("plan.csv", HEADER "first,remark");
    write_file("plan.gp", SCRIPT "edited");
    simulate("first");
    expect_file("set-aside/1/plan.csv", "remark");
    expect_file("plan.gp", "edited");

    write_file("plan.csv", "saved;by;a;spreadsheet");
    assert_true(try_set("first", (struct file_set){0}));
    expect_file("set-aside/2/plan.csv", "spreadsheet");
    expect_file("set-aside/2/plan.svg", "first"); /* it may show the edited table */
}

static void an_edited_figure_stays_only_with_its_numbers(void **state) {
    (void)state;
    simulate("first");
    write_file("plan.gp", SCRIPT "edited");
    simulate("first");
    expect_none("set-aside");

    write_file("plan.svg", "saved by an editor");
    simulate("second");
    expect_file("set-aside/1/plan.gp", "edited");
    expect_file("set-aside/1/plan.svg", "editor");
    expect_file("plan.gp", "second");
}

static void a_picture_that_is_not_drawn_again_stays_only_with_its_numbers(void **state) {
    (void)state;
    simulate("first");
    assert_true(try_set("first", (struct file_set){.formats = 1U << PICTURE_PDF}));
    expect_file("plan.svg", "first");

    simulate("second");
    expect_file("set-aside/1/plan.pdf", "first");
    expect_none("set-aside/1/plan.svg");
}

static void the_users_files_stay(void **state) {
    (void)state;
    static const char *const names[] = {"plan.pdf", "plan.gp", "server.csv", "notes.txt"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        write_file(names[i], "mine");
    }
    SCOPED_TEXT(table);
    text_add(&table, HEADER);
    struct file_set set = {.layout = &layout,
                           .folder = folder,
                           .config = "",
                           .contents = {&table},
                           .formats = 1U << PICTURE_PDF,
                           .is_partial = true};
    assert_true(file_set_write(&set));
    assert_true(file_set_write(&set));

    assert_false(file_set_may_write(&layout, folder, MEASURED));
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        expect_file(names[i], "mine");
    }
}

static void the_manifest_of_deleted_files_means_nothing(void **state) {
    (void)state;
    measure("first");
    write_file("server.csv", "mine");
    assert_false(file_set_may_write(&layout, folder, MEASURED));
    simulate("second");
    expect_none("set-aside");
}

static void nothing_is_replaced_if_it_cannot_be_set_aside(void **state) {
    (void)state;
    measure("first");
    write_file("set-aside", "a file");
    assert_false(try_set("second", (struct file_set){.is_measured = true}));
    expect_file("server.csv", "first");
}

#define WITH_FOLDER(test) cmocka_unit_test_setup(test, make_folder)
TEST_GROUP(file_set, WITH_FOLDER(an_unedited_simulation_is_replaced), WITH_FOLDER(a_measurement_is_never_replaced),
           WITH_FOLDER(a_measurement_leaves_no_file_of_a_simulation), WITH_FOLDER(a_partial_set_keeps_the_previous_one),
           WITH_FOLDER(another_config_of_that_name_keeps_the_previous_set),
           WITH_FOLDER(a_set_without_its_manifest_is_kept), WITH_FOLDER(a_set_of_another_source_is_kept),
           WITH_FOLDER(an_edited_table_is_kept), WITH_FOLDER(an_edited_figure_stays_only_with_its_numbers),
           WITH_FOLDER(a_picture_that_is_not_drawn_again_stays_only_with_its_numbers),
           WITH_FOLDER(the_users_files_stay), WITH_FOLDER(the_manifest_of_deleted_files_means_nothing),
           WITH_FOLDER(nothing_is_replaced_if_it_cannot_be_set_aside))
