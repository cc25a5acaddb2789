/* test_listed_files.c - when a results folder gets table.csv, and an overview of the user's sweep. */
#include <stdio.h>
#include <stdlib.h>

#include "sim/experiments/figure/overview.h"
#include "sim/experiments/results/folder.h"
#include "sim/system/picture/picture.h"
#include "tests/support/harness.h"
#include "tests/support/made_up.h"

static void put_file(const char *folder, const char *name, const char *content) {
    SCOPED_TEXT(text);
    text_add(&text, "%s", content);
    assert_true(picture_write(folder, name, &text));
}

static void a_table_that_the_manifest_does_not_list_is_the_users(void **state) {
    (void)state;
    char folder[] = "/tmp/ccsim-table-XXXXXX";
    assert_non_null(mkdtemp(folder));
    SCOPED_TEXT(table);
    SCOPED_TEXT(manifest);
    text_add(&table, "%s/./table.csv", folder);
    text_add(&manifest, "%s/manifest.json", folder);
    assert_true(folder_gets_table(folder, "other.csv"));
    assert_false(folder_gets_table(folder, table.bytes));

    put_file(folder, "table.csv", "algorithm,workload,mine\n");
    put_file(folder, "manifest.json", "{\"files\": [\"summary.csv\"]}");
    assert_false(folder_gets_table(folder, NULL));
    assert_false(folder_owns_table(table.bytes));

    put_file(folder, "manifest.json", "{\"files\": [\"table.csv\"]}");
    assert_true(folder_gets_table(folder, NULL));
    assert_true(folder_owns_table(table.bytes));
    assert_false(folder_owns_table(manifest.bytes));
    assert_true(remove(table.bytes) == 0 && remove(manifest.bytes) == 0 && remove(folder) == 0);
}

#define CURVES "algorithm=2pl,occ,to,si;system.terminals=1,2,4;"

static void only_the_users_single_sweep_replaces_the_default_clients(void **state) {
    (void)state;
    static const struct {
        const char *settings, *command;
        bool is_narrowed;
    } cases[] = {
        {CURVES "system.cpus=1,2,4", "--set cpus=1,2,4", true},
        {CURVES "system.cpus=1,2", "--set cpus=1,2", false},
        {CURVES "system.cpus=1,2,4", "", false},
        {CURVES "system.cpus=1,2,4", "--set cpus=1,2,4 --set clients=1,2,4", false},
        {CURVES "system.cpus=1,2,4", "--set cpus=1,2,4 --set figure.overview.x=system.terminals", false},
        {CURVES "system.cpus=1,2,4;workload.hot_rows=1,2", "--set cpus=1,2,4 --set hot_rows=1,2", false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct experiment *experiment = made_up_experiment(cases[i].settings);
        assert_int_equal(overview_is_narrowed(experiment, cases[i].command), cases[i].is_narrowed);
        experiment_free(experiment);
    }
}

TEST_GROUP(listed_files, cmocka_unit_test(a_table_that_the_manifest_does_not_list_is_the_users),
           cmocka_unit_test(only_the_users_single_sweep_replaces_the_default_clients))
