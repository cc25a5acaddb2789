/* test_sql_trial_scans.c - the rows that a trial scans, and its notes. */
#include <string.h>

#include "sim/experiments/sweep/sweep_sql.h"
#include "tests/support/harness.h"

static struct run_result try_statement(const char *algorithm, const char *statement) {
    static const char *const files[] = {"test.ini"};
    SCOPED_TEXT(config);
    SCOPED_TEXT(errors);
    text_add(&config,
             "[experiment]\nalgorithm = %s\nduration = 100s\n[system]\nterminals = 1\n[workload]\nname = sql\n[sql]\n"
             "CREATE TABLE t (id int PRIMARY KEY, a int, b int, n int);\n"
             "CREATE INDEX by_a ON t (a); CREATE INDEX by_b ON t (b);\n"
             "INSERT INTO t SELECT g, g %% 2, g, 0 FROM generate_series(1, 2000) g;\n-- transaction x\n%s;\n",
             algorithm, statement);
    struct experiment *experiment =
        experiment_load(&(struct experiment_request){.files = files, .file_count = 1, .text = config.bytes}, &errors);
    assert_string_equal(text_string(&errors), "");

    struct point point = {0};
    experiment_point(experiment, 0, &point);
    point.spec.replication = 1;
    point.spec.asks_hotspots = true;
    struct run_result result = sweep_sql_try(&point.spec, 1, NULL, NULL);
    point_free(&point);
    experiment_free(experiment);
    return result;
}

static double scanned_rows(const struct blames *blames) {
    double rows = 0;
    for (const struct blame_entry *entry = blames_next_of(blames, NULL, BLAME_STATEMENT); entry != NULL;
         entry = blames_next_of(blames, entry, BLAME_STATEMENT)) {
        rows += entry->count;
    }
    return rows;
}

static void a_trial_counts_scanned_rows_and_names_an_ordered_index(void **state) {
    (void)state;
    static const struct {
        const char *statement;
        double rows;
        bool has_note;
    } cases[] = {
        {"SELECT n FROM t WHERE id = 7", 0, false},
        {"SELECT sum(n) FROM t", 2000, false},
        {"SELECT n FROM t WHERE a = 1 ORDER BY n LIMIT 1", 1000, false},
        {"SELECT n FROM t WHERE a = 1 ORDER BY b LIMIT 1", 1000, true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = try_statement("postgres", cases[i].statement);
        assert_near(scanned_rows(&result.blames), cases[i].rows, 0.5);
        assert_int_equal(strstr(text_string(&result.audit_message), "up to the LIMIT") != NULL, cases[i].has_note);
        run_result_free(&result);
    }
}

static void a_trial_names_a_variable_that_is_never_set(void **state) {
    (void)state;
    static const struct {
        const char *statement;
        bool has_note;
    } cases[] = {
        {"SELECT n FROM t WHERE id = @k", true},
        {"\\if :ERROR\nSELECT 1;\n\\endif\nSELECT 2", true},
        {"\\set k 1\nSELECT n FROM t WHERE id = :k", false},
        {"SELECT n INTO @k FROM t WHERE id = 0; SELECT @k", false},
        {"SELECT 1; SELECT :ROW_COUNT + :client_id", false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = try_statement("mysql", cases[i].statement);
        assert_int_equal(strstr(text_string(&result.audit_message), "is never set") != NULL, cases[i].has_note);
        run_result_free(&result);
    }
}

TEST_GROUP(sql_trial_scans, cmocka_unit_test(a_trial_names_a_variable_that_is_never_set),
           cmocka_unit_test(a_trial_counts_scanned_rows_and_names_an_ordered_index))
