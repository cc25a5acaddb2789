/* test_sql_row_names.c - a run reuses the name of a row, but only while that name is right. */
#include <string.h>

#include "tests/support/loaded_point.h"
#include "workloads/sql/sql_load.h"

#define LOAD(setup, sql) \
    setup ";\n-- transaction t\n\\set n random(1, 1000000)\nBEGIN;\n" sql ";\n\\sleep 2 ms\nCOMMIT;\n"

/* Adds the name of each row that has caused a wait, as a line. Returns their number. */
static size_t add_names(const char *algorithm, const char *sql, enum sql_collecting collects, struct text *out) {
    SCOPED_TEXT(config);
    text_add(&config,
             "defaults = none\n[experiment]\nalgorithm = %s\nwarmup = 0\nduration = 1s\n[system]\nterminals = 3\n"
             "[cost]\ncpu_access = 10us\nround_trip = exp(1ms)\n[workload]\nname = sql\n[sql]\n%s",
             algorithm, sql);
    struct loaded_point loaded;
    loaded_point_open(&loaded, config.bytes);
    ((struct sql_load_options *)loaded.point.workload_options)->collects = collects;
    loaded.point.spec.replication = 1;
    struct run_result result;
    run_simulate(&loaded.point.spec, &result);
    assert_int_equal(result.status, RUN_OK);

    size_t count = 0;
    for (const struct blame_entry *row = blames_next_of(&result.blames, NULL, BLAME_ROW); row != NULL;
         row = blames_next_of(&result.blames, row, BLAME_ROW)) {
        text_add(out, "%s\n", row->words[BLAME_CAUSE]);
        count++;
    }
    run_result_free(&result);
    loaded_point_close(&loaded);
    return count;
}

static void a_name_follows_the_columns_that_it_shows(void **state) {
    (void)state;
    static const char *const loads[] = {
        LOAD("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)", "UPDATE t SET id = id + 1"),
        LOAD("CREATE TABLE t (id int); INSERT INTO t VALUES (1)", "UPDATE t SET id = id + 1"),
        LOAD("CREATE TABLE t (id text); INSERT INTO t VALUES ('a')", "UPDATE t SET id = concat('a', :n)"),
    };
    for (size_t i = 0; i < sizeof loads / sizeof *loads; i++) {
        SCOPED_TEXT(names);
        assert_true(add_names("postgres", loads[i], SQL_COLLECTS_NEVER, &names) > 20);

        /* A collection gives the handles of old texts to new ones. */
        SCOPED_TEXT(collected);
        add_names("postgres", loads[i], SQL_COLLECTS_ALWAYS, &collected);
        assert_string_equal(collected.bytes, names.bytes);
    }
}

static void equal_keys_get_different_names(void **state) {
    (void)state;
    static const char sql[] = "CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (id int PRIMARY KEY);\n"
                              "INSERT INTO a VALUES (5); INSERT INTO b VALUES (5);\n"
                              "-- transaction on_a\nBEGIN; SELECT id FROM a WHERE id <= 5 FOR UPDATE; COMMIT;\n"
                              "-- transaction on_b\nBEGIN; SELECT id FROM b WHERE id = 5 FOR UPDATE; COMMIT;\n"
                              "-- transaction in_gap\nBEGIN; INSERT INTO a VALUES (4); ROLLBACK;\n";
    SCOPED_TEXT(names);
    add_names("mysql", sql, SQL_COLLECTS_NEVER, &names);
    assert_non_null(strstr(names.bytes, "the row id = 5 of a\n"));
    assert_non_null(strstr(names.bytes, "the row id = 5 of b\n"));
    assert_non_null(strstr(names.bytes, "the gap before id = 5 in a\n"));
}

TEST_GROUP(sql_row_names, cmocka_unit_test(a_name_follows_the_columns_that_it_shows),
           cmocka_unit_test(equal_keys_get_different_names))
