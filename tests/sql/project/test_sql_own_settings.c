/* test_sql_own_settings.c - which settings end with their file, and which options beat the set-up. */
#include <string.h>

#include "sim/experiments/sweep/experiment.h"
#include "sim/sql/project/sql_own_settings.h"
#include "tests/support/harness.h"
#include "workloads/sql/sql_load.h"

#define TABLE "CREATE TABLE t (n int);\n"
#define ROWS  "INSERT INTO t VALUES (1), (2);\n"
#define OFF   "SET synchronous_commit = off;\n"

static void add_file(struct sql_project *project, const char *name, const char *sql) {
    struct sql_copies copies = {0};
    SCOPED_TEXT(error);
    SCOPED_TEXT(path);
    text_add_bytes(&path, name, sql_project_path_length(name));
    text_add(sql_copies_find(&copies, path.bytes), "%s", sql);
    assert_true(sql_project_add(project, name, &copies, &error));
    sql_copies_free(&copies);
}

static void a_setting_ends_with_the_file_that_it_serves(void **state) {
    (void)state;
    static const struct {
        const char *first, *second, *ended;
    } cases[] = {
        {TABLE, OFF ROWS, "synchronous_commit"},
        {TABLE, "TRUNCATE t; -- fast\r\nset Session /* x */ SYNCHRONOUS_COMMIT\r\nto off;\r\n" ROWS,
         "synchronous_commit"},
        {TABLE, "COPY t FROM stdin;\nit's\n\\.\n" OFF ROWS, "synchronous_commit"},
        {TABLE, "SELECT set_config('lock_timeout', '1s', false);\n" ROWS, "lock_timeout"},
        {TABLE, "SET statement_timeout = 5;\n" ROWS "RESET statement_timeout", "statement_timeout"},
        {TABLE, "PRAGMA main.synchronous = 0; PRAGMA foreign_keys = 1;\n" ROWS, "synchronous"},
        {TABLE, "SET @@session.lock_wait_timeout = 1;\n" ROWS, "lock_wait_timeout"},
        {"-- +goose Up\n" TABLE OFF, ROWS, "synchronous_commit"},
        {TABLE "SET lock_timeout = 5;", "SET lock_timeout = 0;\n" ROWS, "lock_timeout"},
        {TABLE, "SET lock_timeout = 0;\n" ROWS, NULL},
        {TABLE, "SET \"lock_timeout\" = 5;\n" ROWS, "lock_timeout"},
        {TABLE, "SET lock_wait_timeout = 1, foreign_key_checks = 0;\n" ROWS, NULL},
        {OFF TABLE, ROWS, NULL},
        {TABLE, OFF, NULL},
        {TABLE, "BEGIN;\n" ROWS OFF "COMMIT;", NULL},
        {TABLE, "SET GLOBAL lock_wait_timeout = 1;\n" ROWS, NULL},
        {TABLE, "ALTER SYSTEM " OFF ROWS, NULL},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct sql_project project = {0};
        SCOPED_TEXT(note);
        add_file(&project, "a.sql", cases[i].first);
        add_file(&project, "b.sql@setup", cases[i].second);
        add_file(&project, "c.sql", OFF "UPDATE t SET n = n + 1;");
        assert_true(sql_project_divide(&project, &note));
        sql_own_settings_describe(&project, &note);

        if (cases[i].ended == NULL) {
            assert_string_equal(text_string(&note), "");
        } else {
            struct sql_project_file *file = &project.items[project.items[0].is_migration ? 0 : 1];
            SCOPED_TEXT(words);
            text_add(&words, "inherit %s from %s", cases[i].ended, file->path);
            sql_sections_blank_settings(file);
            const char *rest = file->setup.items[0].text.bytes;
            if (strstr(text_string(&note), words.bytes) == NULL || strcasestr(rest, cases[i].ended) != NULL) {
                fail_msg("case %zu: %s\n%s", i, text_string(&note), rest);
            }
        }
        sql_project_free(&project);
    }
}

static void a_chosen_option_beats_the_set_up(void **state) {
    (void)state;
    static const char *const files[] = {"test.ini"};
    static const struct {
        const char *config;
        bool setup_timeout, setup_detect;
    } cases[] = {
        {"", true, true},
        {"[postgres]\nlock_timeout = 0ms\ndetect = after(1000ms)", false, false}, /* also at their defaults */
        {"[postgres]\nlock_timeout = 2s", false, true},
        {"[postgres]\ndetect = wait", true, false},
        {"[sweep]\npostgres.detect = after(1s), after(2s)", true, false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(config);
        SCOPED_TEXT(errors);
        text_add(&config,
                 "[experiment]\nalgorithm = postgres\n[system]\nterminals = 1\n[workload]\nname = sql\n%s\n"
                 "[sql]\n" TABLE ROWS "-- transaction look\nSELECT n FROM t;\n",
                 cases[i].config);
        struct experiment *experiment = experiment_load(
            &(struct experiment_request){.files = files, .file_count = 1, .text = config.bytes}, &errors);
        assert_string_equal(text_string(&errors), "");

        struct point point;
        experiment_point(experiment, 0, &point);
        const struct sql_load_options *options = point.spec.workload_options;
        assert_int_equal(options->setup_timeout, cases[i].setup_timeout);
        assert_int_equal(options->setup_detect, cases[i].setup_detect);
        point_free(&point);
        experiment_free(experiment);
    }
}

TEST_GROUP(sql_own_settings, cmocka_unit_test(a_setting_ends_with_the_file_that_it_serves),
           cmocka_unit_test(a_chosen_option_beats_the_set_up))
