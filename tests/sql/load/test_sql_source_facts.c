/* test_sql_source_facts.c - what the workload knows about its SQL before a run, and which SQL it refuses. */
#include <string.h>

#include "sim/core/exec/spec/demand.h"
#include "sim/system/picture/picture.h"
#include "tests/support/loaded_point.h"
#include "workloads/sql/sql_load.h"

#define HEAD \
    "[experiment]\nalgorithm = postgres\n[workload]\nname = sql\n[system]\nterminals = 1\n[cost]\nround_trip = 1ms\n"
#define TABLE "CREATE TABLE t (id int PRIMARY KEY, n int);"
#define WRITE "UPDATE t SET n = 1 WHERE id = 1;"
#define SLEEP "\n\\sleep 1 ms"

/* The script is the type 0, and begins in line 3. */
static void open_script(struct loaded_point *loaded, const char *sections, const char *script) {
    SCOPED_TEXT(config);
    text_add(&config,
             HEAD "%s\n[sql]\n" TABLE "INSERT INTO t VALUES (1, 0);\n-- transaction a\n%s\n-- transaction b\n" WRITE
                  "\n",
             sections, script);
    loaded_point_open(loaded, config.bytes);
}

static void a_type_runs_by_its_weight_or_its_own_load(void **state) {
    (void)state;
    static const struct {
        const char *sections;
        bool is_off;
        double share;
    } cases[] = {
        {"[weights]\na = 3", false, 0.75}, {"[weights]\na = 0", true, 0},  {"[clients]\na = 2", false, 0},
        {"[clients]\na = 0", true, 0},     {"[rates]\na = 2/s", false, 0}, {"[clients]\nb = 2", false, 1},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct loaded_point loaded;
        open_script(&loaded, cases[i].sections, WRITE SLEEP);
        const struct run_spec *spec = &loaded.point.spec;
        assert_int_equal(workload_sql.types.is_off(spec->workload_options, 0), cases[i].is_off);
        assert_int_equal(workload_sql.files.facts(spec->workload_options).sleeps_between, !cases[i].is_off);
        assert_near(demand_share(spec, 0), cases[i].share, 1e-9);
        loaded_point_close(&loaded);
    }
}

static void a_note_names_the_line_with_session_state(void **state) {
    (void)state;
    static const struct {
        const char *script, *note;
        bool sleeps_between;
    } cases[] = {
        {WRITE, "", false},
        {WRITE SLEEP "\nSET lock_timeout = 5;",
         "a keeps its connection between its transactions, because [sql]:5 has session state", false},
        {"SET TIME ZONE 'UTC';" SLEEP,
         "unlike PgBouncer, ccsim does not repeat the SET of [sql]:3 on the client's next connection", true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct loaded_point loaded;
        SCOPED_TEXT(note);
        open_script(&loaded, "", cases[i].script);
        workload_sql.files.add_session_state(loaded.point.workload_options, &note);
        assert_string_equal(text_string(&note), cases[i].note);
        assert_int_equal(workload_sql.files.facts(loaded.point.workload_options).sleeps_between,
                         cases[i].sleeps_between);
        loaded_point_close(&loaded);
    }
}

static void only_pauses_of_queries_add_up(void **state) {
    (void)state;
    static const struct {
        const char *script, *marks;
        double query_costs_s;
    } cases[] = {
        {WRITE " -- cost: 1s\n" WRITE " -- cost: 2s", "`-- cost:`", 3},
        {WRITE " -- cpu: 1s", "`-- cpu:`", 0},
        {"BEGIN;\n" WRITE " -- cpu: 1s\nCOMMIT; -- cost: 2s", "`-- cost:` and `-- cpu:`", 0},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct loaded_point loaded;
        open_script(&loaded, "", cases[i].script);
        struct source_facts facts = workload_sql.files.facts(loaded.point.workload_options);
        assert_string_equal(facts.cost_marks, cases[i].marks);
        assert_near(facts.query_costs_s[0], cases[i].query_costs_s, 1e-9);
        loaded_point_close(&loaded);
    }
}

static uint64_t digest_of(const char *script) {
    struct loaded_point loaded;
    open_script(&loaded, "", script);
    uint64_t digest = workload_sql.files.facts(loaded.point.workload_options).statements_digest;
    loaded_point_close(&loaded);
    return digest;
}

static void the_digest_ignores_comments_and_blanks(void **state) {
    (void)state;
    assert_int_equal(digest_of(WRITE), digest_of("UPDATE t -- the first row\nSET n=1 WHERE id=1;"));
    assert_int_not_equal(digest_of(WRITE), digest_of("UPDATE t SET n = 2 WHERE id = 1;"));
}

static void missing_rows_are_refused_with_their_cause(void **state) {
    (void)state;
    static const char *const files[] = {"test.ini"};
    static const struct {
        const char *set_up, *script, *error;
    } cases[] = {
        {"", "SELECT n FROM stock;", "stock never has a row"},
        {"INSERT INTO t VALUES (1, 0);", "SELECT n FROM stock;", NULL},
        {"INSERT INTO t VALUES (1, 0);", "UPDATE stock SET n = 1;", "stock never has a row"},
        {"CALL seed();", "UPDATE stock SET n = 1;", "unless this statement fills it"},
        {"DO $$ BEGIN FOR i IN 1..9 LOOP INSERT INTO stock VALUES (i); END LOOP; END $$;", "UPDATE stock SET n = 1;",
         "unless this statement fills it"},
        {"DO $$ BEGIN PERFORM other(); END $$;", "UPDATE stock SET n = 1;", "stock never has a row"},
        {"", "SELECT 1 FROM pgbench_tellers;", "needs the tables of `pgbench -i`"},
        {"", "\\set pgbench_n 1\nSELECT 1 FROM pgbench_tellers;", "needs the tables of `pgbench -i`"},
        {"", "SELECT 1 AS pgbench_n;", NULL},
        {"CREATE TABLE pgbench_history (n int);", "INSERT INTO pgbench_history VALUES (1);", NULL},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(config);
        SCOPED_TEXT(errors);
        text_add(&config, HEAD "[sql]\n" TABLE "CREATE TABLE stock (n int);\n%s\n-- transaction a\n%s\n",
                 cases[i].set_up, cases[i].script);
        struct experiment_request request = {.files = files, .file_count = 1, .text = config.bytes};
        struct experiment *experiment = experiment_load(&request, &errors);
        if (cases[i].error != NULL) {
            assert_contains(text_string(&errors), cases[i].error);
        } else {
            assert_string_equal(text_string(&errors), "");
            experiment_free(experiment);
        }
    }
}

static void only_a_script_that_names_a_table_needs_a_set_up(void **state) {
    (void)state;
    static const struct {
        const char *script, *error;
    } cases[] = {
        {"SELECT pg_sleep(0.1);", NULL},
        {"WITH one AS (SELECT 1 AS n) SELECT pg_advisory_xact_lock(n) FROM one;", NULL},
        {"SELECT 1;\nSELECT (SELECT n FROM t);", "nap.sql:2:1: a simulation needs the tables"},
        {"BEGIN;\nLOCK TABLE t;\nCOMMIT;", "nap.sql:2:1: a simulation needs the tables"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(script);
        SCOPED_TEXT(path);
        SCOPED_TEXT(errors);
        text_add(&script, "%s\n", cases[i].script);
        assert_true(picture_write(test_directory(), "nap.sql", &script));
        text_add(&path, "%s/nap.sql@1", test_directory());

        const char *files[] = {path.bytes};
        struct experiment *experiment =
            experiment_load(&(struct experiment_request){.files = files, .file_count = 1}, &errors);
        if (cases[i].error != NULL) {
            assert_contains(text_string(&errors), cases[i].error);
        } else {
            assert_string_equal(text_string(&errors), "");
            experiment_free(experiment);
        }
    }
}

TEST_GROUP(sql_source_facts, cmocka_unit_test(a_type_runs_by_its_weight_or_its_own_load),
           cmocka_unit_test(a_note_names_the_line_with_session_state), cmocka_unit_test(only_pauses_of_queries_add_up),
           cmocka_unit_test(the_digest_ignores_comments_and_blanks),
           cmocka_unit_test(missing_rows_are_refused_with_their_cause),
           cmocka_unit_test(only_a_script_that_names_a_table_needs_a_set_up))
