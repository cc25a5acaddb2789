/* test_analysis.c - what the analysis makes of made-up result files. */
#include <stdio.h>

#include "sim/experiments/analysis/analysis.h"
#include "sim/experiments/analysis/type_summary.h"
#include "tests/support/harness.h"
#include "tests/support/made_up.h"

#define HEADER "algorithm,workload,system.terminals,replications,commits\n"

static void a_row_finds_its_point_by_its_keys_or_else_by_its_position(void **state) {
    (void)state;
    static const struct {
        const char *summary;
        size_t point; /* of the last row, in which nothing committed */
    } cases[] = {
        {HEADER "postgres,hot_row,1,5,99\npostgres,hot_row,2,5,0\n", 1},
        {HEADER "postgres,hot_row,2,5,0\n", 1},
        {HEADER "renamed,hot_row,1,5,99\nrenamed,hot_row,2,5,0\n", 1},
        {HEADER "renamed,hot_row,2,5,0\n", SIZE_MAX},
        {"algorithm,workload,replications,commits\na,hot_row,5,99\nb,hot_row,5,0\n", SIZE_MAX},
    };
    struct experiment *experiment = made_up_experiment("system.terminals=1,2");
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct analysis analysis = {.experiment = experiment};
        assert_true(csv_parse(&analysis.summary, cases[i].summary, "the summary"));
        analysis_judge(&analysis);

        const struct mark *mark = analysis_mark(&analysis, &analysis.summary.cells, analysis.summary.cells.rows - 1);
        assert_int_equal(mark->point, cases[i].point);
        assert_int_equal(mark->kind, MARK_NO_COMMITS);
        assert_int_equal(analysis.notes.count, cases[i].point == SIZE_MAX ? 0 : 1);
        assert_string_equal(analysis_verdict(&analysis), "");
        analysis_free(&analysis);
    }
    experiment_free(experiment);
}

static void a_failed_calibration_concerns_only_simulated_numbers(void **state) {
    (void)state;
    static const struct {
        bool has_prediction, is_measured, has_caveat;
    } cases[] = {{false, false, true}, {false, true, false}, {true, true, true}};
    struct experiment *experiment = made_up_experiment("experiment.price_error=60%");
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct analysis analysis = {.experiment = experiment};
        analysis.manifest.measured.object = cases[i].is_measured ? json_object() : NULL;
        assert_true(csv_parse(&analysis.summary, HEADER, "the summary"));
        if (cases[i].has_prediction) {
            assert_true(csv_parse(&analysis.prediction, HEADER, "the prediction"));
        }
        analysis_judge(&analysis);
        assert_int_equal(analysis.caveats.length > 0, cases[i].has_caveat);
        analysis_close(&analysis);
    }
    experiment_free(experiment);
}

/* Frees the manifest. */
static void write_folder(json_t *manifest) {
    char content[2000] = "";
    assert_in_range(json_dumpb(manifest, content, sizeof content - 1, 0), 1, sizeof content - 1);
    json_decref(manifest);
    test_write_file("manifest.json", content);
    test_write_file("summary.csv", "algorithm,workload,replications,commits,throughput_tps\npostgres,sql,5,1000,100\n");
}

static json_t *manifest_of(const char *title, const char *command, const char *config) {
    return json_pack("{s:[], s:s*, s:s*, s:s*}", "figures", "title", title, "command", command, "config", config);
}

static void a_manifest_needs_a_title_a_command_and_a_config(void **state) {
    (void)state;
    static const struct {
        const char *title, *command, *config;
        enum exit_code end;
    } cases[] = {
        {"Shop", "ccsim run", "[no_longer_valid]", EXIT_CODE_DONE},
        {NULL, "ccsim run", "[system]", EXIT_CODE_INCOMPLETE},
        {"Shop", NULL, "[system]", EXIT_CODE_INCOMPLETE},
        {"Shop", "ccsim run", NULL, EXIT_CODE_INCOMPLETE},
        {"Shop", "ccsim run", "", EXIT_CODE_INCOMPLETE},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        write_folder(manifest_of(cases[i].title, cases[i].command, cases[i].config));
        struct analysis analysis;
        assert_int_equal(analysis_open(&analysis, test_directory()), cases[i].end);
        assert_null(analysis.experiment);
        analysis_close(&analysis);
    }
}

static void the_stored_copy_replaces_sql_that_has_changed_or_is_gone(void **state) {
    (void)state;
    static const struct {
        const char *file;
        bool has_copy;
        bool loads, has_other_sql, has_caveat;
    } cases[] = {
        {"changed.sql", .has_copy = true, .loads = true, .has_caveat = true},
        {"changed.sql", .has_copy = false, .loads = true, .has_other_sql = true, .has_caveat = true},
        {"gone.sql", .has_copy = true, .loads = true},
        {"gone.sql", .has_copy = false, .loads = false},
    };
    const char *sql = "CREATE TABLE item (id int PRIMARY KEY);\nINSERT INTO item VALUES (1);\n"
                      "-- transaction look\nSELECT id FROM item;\n";
    test_write_file("changed.sql", sql);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(path);
        text_add(&path, "%s/%s", test_directory(), cases[i].file);
        SCOPED_TEXT(config);
        text_add(
            &config,
            "[experiment]\ndefaults = server\nalgorithm = postgres\n[system]\nterminals = 1\n[workload]\nname = sql\nfile = %s\n",
            path.bytes);
        json_t *manifest = manifest_of("Shop", "ccsim run", config.bytes);
        json_object_set_new(manifest, "sql_digest", json_string("0123456789abcdef"));
        if (cases[i].has_copy) {
            json_object_set_new(manifest, "sql_files", json_pack("[{s:s, s:s}]", "name", path.bytes, "content", sql));
        }
        write_folder(manifest);

        struct analysis analysis;
        assert_int_equal(analysis_open(&analysis, test_directory()), EXIT_CODE_DONE);
        assert_int_equal(analysis.experiment != NULL, cases[i].loads);
        assert_int_equal(analysis.has_other_sql, cases[i].has_other_sql);
        assert_int_equal(analysis.caveats.length > 0, cases[i].has_caveat);
        analysis_close(&analysis);
    }
}

#define TYPES "algorithm,workload,replication,type,commits,rollbacks\n"

static void each_type_gets_the_mean_of_its_runs_at_its_point(void **state) {
    (void)state;
    struct csv types = {0};
    struct csv table = {0};
    assert_true(
        csv_parse(&types, TYPES "a,mix,0,buy,10,\na,mix,0,look,7,0\na,mix,1,buy,20,4\nb,mix,0,buy,90,0\n", "types"));
    assert_true(csv_parse(&table, "algorithm,workload,replications,starvation\na,mix,2,\nb,mix,1,stuck\n", "summary"));

    struct csv means = {0};
    assert_false(type_summary_make(&table.cells, &table.cells, &means)); /* no column names a type */
    assert_true(type_summary_make(&types.cells, &table.cells, &means));
    assert_int_equal(means.cells.rows, 4);
    assert_string_equal(cells_named(&means.cells, 1, "commits"), "15");
    assert_string_equal(cells_named(&means.cells, 1, "rollbacks"), "4"); /* an empty cell is not 0 */
    assert_string_equal(cells_named(&means.cells, 2, "starvation"), "");
    assert_string_equal(cells_named(&means.cells, 3, "starvation"), "stuck");

    size_t commits = metric_number("commits");
    assert_true(type_summary_append(&types.cells, &(struct metric_name){.type = "Buy", .metric = commits}, &table));
    assert_string_equal(cells_named(&table.cells, 1, "Buy.commits"), "15");
    assert_string_equal(cells_named(&table.cells, 2, "Buy.commits"), "90");
    assert_string_equal(cells_named(&table.cells, 1, "Buy.rollbacks"), "4");
    assert_false(type_summary_append(&types.cells, &(struct metric_name){.type = "sell", .metric = commits}, &table));
    csv_free(&means);
    csv_free(&table);
    csv_free(&types);
}

TEST_GROUP(analysis, cmocka_unit_test(a_row_finds_its_point_by_its_keys_or_else_by_its_position),
           cmocka_unit_test(a_failed_calibration_concerns_only_simulated_numbers),
           cmocka_unit_test(a_manifest_needs_a_title_a_command_and_a_config),
           cmocka_unit_test(the_stored_copy_replaces_sql_that_has_changed_or_is_gone),
           cmocka_unit_test(each_type_gets_the_mean_of_its_runs_at_its_point))
