/* test_server_jobs.c - which row counts of a measurement stand for its jobs. The model takes the place of the server. */
#include <math.h>
#include <string.h>

#include "sim/experiments/stats/metrics.h"
#include "sim/servers/measure/server_jobs.h"
#include "tests/support/loaded_point.h"
#include "workloads/sql/sql_load.h"

#define TABLE        "CREATE TABLE job (id serial PRIMARY KEY, state int, at timestamptz DEFAULT now());\n"
#define POST(states) "-- transaction send\nINSERT INTO job (state) VALUES " states ";\n-- transaction work\n"
#define PICK(test)   " WHERE id IN (SELECT id FROM job WHERE " test " LIMIT 99);\n"
#define FINISH       "UPDATE job SET state = 9" PICK("state = 0")
#define SEED         "INSERT INTO job (state) VALUES (7);\n"

struct measurement {
    const char *sql;
    const char *only_on_server; /* a part of the set-up that the user's files lack, as with existing tables; or NULL */
    int rate;
    uint64_t replication;
};

/* Returns the counted jobs as a share of the true ones. */
static double count(struct measurement measurement, struct server_job_test *tests, struct text *warnings) {
    SCOPED_TEXT(config);
    text_add(
        &config,
        "[experiment]\nalgorithm = postgres\nwarmup = 0\nduration = 3s\n[cost]\nlog_force = 0\n[rates]\nsend = %d/s\n"
        "[clients]\nwork = 1\n[workload]\nname = sql\n[sql]\n%s\\sleep 20 ms\n",
        measurement.rate, measurement.sql);
    struct loaded_point loaded;
    struct run_result result;
    loaded_point_open(&loaded, config.bytes);
    loaded.point.spec.replication += measurement.replication;
    run_simulate(&loaded.point.spec, &result);
    assert_int_equal(result.status, RUN_OK);
    double true_jobs = result.jobs.queues[0].count.taken;

    const struct sql_load_options *options = loaded.point.spec.workload_options;
    struct sql_script script;
    struct sql_mistake mistake = {0};
    sql_bundle_read(options->bundle, SQL_POSTGRES, &options->variables, &script, &mistake);
    assert_false(mistake.found);
    if (measurement.only_on_server != NULL) {
        char *part = strstr(options->bundle->source.text.bytes, measurement.only_on_server);
        memset(part, ' ', strcspn(part, "\n"));
    }
    result.commits *= 4; /* shortens the simulation */
    server_jobs_count(&script.queues, tests, &loaded.point.spec, &result, warnings);
    double counted = result.jobs.queues[0].count.taken;
    double share = true_jobs == 0 && metric_of_result(&result, "jobs_tps") == 0 ? 1 : counted / true_jobs;

    sql_script_free(&script);
    run_result_free(&result);
    loaded_point_close(&loaded);
    return share;
}

static void the_count_is_right_or_unknown(void **state) {
    (void)state;
    static const struct {
        const char *sql, *only_on_server, *warning;
    } cases[] = {
        {TABLE POST("(0), (5)") FINISH, NULL, NULL},
        {TABLE "-- queue job: true\n" POST("(0), (1)") "DELETE FROM job" PICK("state = 0") "DELETE FROM job" PICK(
             "state = 1"),
         NULL, NULL},
        /* Only over a long time, the inserted rows are the jobs too. */
        {TABLE POST("(0)") "DELETE FROM job" PICK("at + interval '300 ms' < now()"), NULL, NULL},
        {TABLE "-- queue job: state = 0\n" POST("(0), (5)") "DELETE FROM job" PICK("state < 9"), NULL,
         "the model shows"},
        {TABLE "-- queue job: state = 7\n" POST("(0)") FINISH, NULL, NULL},
        {TABLE POST("(0)") FINISH, TABLE, NULL},
        {TABLE POST("(0), (5)") FINISH, TABLE, "cannot run the SQL"},
        {TABLE SEED POST("((SELECT 0 FROM job WHERE id = 1 AND state = 7))") FINISH, SEED, NULL},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(warnings);
        struct server_job_test *tests = mem_new(SERVER_JOB_TESTS, sizeof *tests);
        struct measurement measurement = {.sql = cases[i].sql, .only_on_server = cases[i].only_on_server, .rate = 50};
        double share = count(measurement, tests, &warnings);
        mem_free(tests);
        if (cases[i].warning != NULL) {
            assert_true(isnan(share));
            assert_contains(text_string(&warnings), cases[i].warning);
        } else if (!(fabs(share - 1) < 0.03) || warnings.length > 0) {
            fail_msg("%g of the jobs\n%s%s", share, cases[i].sql, text_string(&warnings));
        }
    }
}

static void only_the_first_run_of_a_point_simulates(void **state) {
    (void)state;
    SCOPED_TEXT(warnings);
    struct server_job_test *tests = mem_new(SERVER_JOB_TESTS, sizeof *tests);
    struct measurement measurement = {.sql = TABLE POST("(0)") FINISH, .rate = 50};
    assert_near(count(measurement, tests, &warnings), 1, 0.03);

    /* A new simulation would not give this outcome. */
    for (size_t i = 0; i < SERVER_JOB_TESTS; i++) {
        memset(tests[i].exact, 0, sizeof tests[i].exact);
    }
    measurement.replication++;
    assert_true(isnan(count(measurement, tests, &warnings)));
    measurement.rate++;
    assert_near(count(measurement, tests, &warnings), 1, 0.03);
    mem_free(tests);
}

TEST_GROUP(server_jobs, cmocka_unit_test(the_count_is_right_or_unknown),
           cmocka_unit_test(only_the_first_run_of_a_point_simulates))
