/* test_sql_small_tables.c - the two plans by which PostgreSQL may read a small table at SERIALIZABLE. */
#include "sim/capacity/calibration/rate_fit.h"
#include "sim/capacity/plan/answer/plan_result.h"
#include "tests/capacity/paper_plan.h"
#include "tests/support/loaded_point.h"
#include "tests/support/runs.h"

#define SET_ROWS(count) "INSERT INTO t SELECT g, 0 FROM generate_series(1, " count ") g;\n"
#define PAY(hint, start)                                                                                       \
    "-- transaction pay\n\\set id random(1, 100)\nBEGIN;\n" start "SELECT " hint " n FROM t WHERE id = :id;\n" \
    "\\sleep 5 ms\nUPDATE " hint " t SET n = n + 1 WHERE id = :id;\nCOMMIT;\n"
#define PLAIN PAY("", "")

static void add_config(const char *algorithm, const char *settings, const char *sql, struct text *out) {
    text_add(
        out,
        "defaults = none\n[experiment]\nalgorithm = %s\nwarmup = 500ms\nduration = 500ms\n[system]\nterminals = 8\n"
        "[cost]\ncpu_access = 1us\nround_trip = exp(100us)\n[workload]\nname = sql\n%s\n"
        "[sql]\nCREATE TABLE t (id serial PRIMARY KEY, n int);\n%s",
        algorithm, settings, sql);
}

static void a_sweep_gets_both_plans_only_where_they_can_differ(void **state) {
    (void)state;
    static const struct {
        const char *algorithm, *settings, *sql;
        size_t points;
    } cases[] = {
        {"postgres-ser", "", SET_ROWS("500") PLAIN, 2},
        {"postgres-ser", "", SET_ROWS("501") PLAIN, 1},
        {"postgres-ser", "", SET_ROWS("1") PLAIN, 1},
        {"postgres-rr", "", SET_ROWS("100") PLAIN, 1},
        {"postgres", "[sweep]\npostgres.level = read-committed serializable", SET_ROWS("100") PLAIN, 4},
        {"innodb-ser", "", SET_ROWS("100") PLAIN, 1},
        {"postgres-ser", "small_tables = index", SET_ROWS("100") PLAIN, 1},
        {"postgres-ser", "", SET_ROWS("100") "SET enable_seqscan = off;\n" PLAIN, 1},
        {"postgres-ser", "", SET_ROWS("100") "SET enable_seqscan = off; RESET enable_seqscan;\n" PLAIN, 2},
        {"postgres-ser", "", SET_ROWS("100") PAY("", "SET LOCAL enable_seqscan TO 'off';\n"), 1},
        {"postgres-ser", "", SET_ROWS("100") PAY("/*+ SeqScan(t) */", ""), 1},
        {"postgres-ser", "", SET_ROWS("100") PAY("/*+ IndexScan(t t_pkey) */", ""), 1},
        {"postgres-ser", "", SET_ROWS("100") "-- transaction read\nSELECT n FROM t WHERE id = 1;\n", 1},
        {"postgres-ser", "",
         SET_ROWS(
             "100") "-- transaction rare\n\\if random(1, 1000) = 1\nUPDATE t SET n = 1 WHERE id = 1;\n\\endif\nSELECT 1;\n",
         2},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(config);
        SCOPED_TEXT(errors);
        add_config(cases[i].algorithm, cases[i].settings, cases[i].sql, &config);
        const char *file = "test.ini";
        struct experiment_request request = {
            .files = &file, .file_count = 1, .text = config.bytes, .may_add_plans = true};
        struct experiment *experiment = experiment_load(&request, &errors);
        if (experiment == NULL || experiment_facts(experiment)->points != cases[i].points) {
            fail_msg("case %zu: %s", i, text_string(&errors));
        }
        experiment_free(experiment);
    }
}

/* With 100 rows and 8 clients, PostgreSQL 18 aborts 88% of the attempts. */
static void a_scan_makes_all_writers_conflict_while_the_table_is_small(void **state) {
    (void)state;
    static const struct {
        const char *plan, *sql;
        bool conflicts;
    } cases[] = {
        {"small_tables = scan", SET_ROWS("100") PLAIN, true},
        {"small_tables = index", SET_ROWS("100") PLAIN, false},
        {"small_tables = scan", SET_ROWS("501") PLAIN, false},
        {"small_tables = scan", SET_ROWS("100") PAY("/*+ IndexScan(t t_pkey) */", ""), false},
        {"small_tables = scan", SET_ROWS("100") PAY("", "SET LOCAL enable_seqscan = off;\n"), false},
        {"small_tables = scan", SET_ROWS("100") PAY("", "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ;\n"), false},
        /* The table outgrows the scan during the warm-up. */
        {"small_tables = scan",
         SET_ROWS("490") "SELECT setval('t_id_seq', 5000);\n" PLAIN
                         "-- transaction add\nINSERT INTO t (n) VALUES (0);\n",
         false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(config);
        add_config("postgres-ser", cases[i].plan, cases[i].sql, &config);
        struct run_result result = loaded_point_run(config.bytes);
        double aborted = runs_aborts(&result) / (runs_aborts(&result) + (double)result.commits);
        if (cases[i].conflicts ? aborted < 0.8 : aborted > 0.3) {
            fail_msg("case %zu aborts %g", i, aborted);
        }
        run_result_free(&result);
    }
}

static void a_plan_names_the_worse_of_the_two_answers(void **state) {
    (void)state;
    static const struct {
        enum planner_variable vary;
        double values[2]; /* with the index and with the scan. 0: nothing meets the objective */
        double result;
    } cases[] = {
        {PLANNER_ARRIVAL_RATE, {400, 20}, 20},
        {PLANNER_ARRIVAL_RATE, {20, 400}, 20},
        {PLANNER_ARRIVAL_RATE, {20, 20}, 20},
        {PLANNER_ARRIVAL_RATE, {400, 0}, 0},
        {PLANNER_CPUS, {2, 8}, 8},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct paper_plan paper;
        struct plan *plan = paper_open(
            &paper, (struct paper_question){cases[i].vary, .sets = {"algorithm=postgres-ser", "cost.cpu_access=1us"},
                                            .sql = "INSERT INTO t VALUES (2, 0);\n" PLAIN});
        assert_int_equal(plan->answers.count, 2);
        for (size_t point = 0; point < 2; point++) {
            plan->answers.items[point].value = cases[i].values[point];
            plan->answers.items[point].found = cases[i].values[point] > 0;
        }
        assert_near(plan_best(plan) != NULL ? plan_best(plan)->value : 0, cases[i].result, 0);
        assert_near(plan_best_or_closest(plan)->value, cases[i].result, 0);
        paper_close(&paper);
    }
}

/* A transaction takes 5 ms, so 4 clients commit about 200 a second with the scan, and 750 with the index. */
static void a_calibration_does_not_explain_a_scan_by_cpu_time(void **state) {
    (void)state;
    struct rate_curve probes[RATE_OWN];
    rate_curve_load_probes(probes, "postgres", 1, false);
    SCOPED_TEXT(config);
    SCOPED_TEXT(errors);
    add_config("postgres-ser", "", SET_ROWS("100") PLAIN, &config);
    const char *file = "test.ini";
    struct experiment_request request = {.files = &file, .file_count = 1, .text = config.bytes};

    struct rate_curve own = {.name = "own"};
    assert_true(rate_curve_load(&own, &request, probes, &errors));
    vector_push(&own.points, ((struct rate_point){.clients = 1, .measured = 195}));
    vector_push(&own.points, ((struct rate_point){.clients = 4, .measured = 195}));
    struct rate_fit fit = {.probes = probes, .cpus.count = 2, .errors = &errors, .us[RATE_CPU_STATEMENT] = 50};
    rate_fit_workload(&fit, &own);
    assert_int_equal(fit.end, EXIT_CODE_DONE);
    assert_near(own.points.items[1].simulated, 195, 20);
    assert_true(fit.us[RATE_CPU_STATEMENT] < 150);

    rate_curve_free(&own);
    for (enum rate_kind kind = 0; kind < RATE_OWN; kind++) {
        rate_curve_free(&probes[kind]);
    }
}

TEST_GROUP(sql_small_tables, cmocka_unit_test(a_calibration_does_not_explain_a_scan_by_cpu_time),
           cmocka_unit_test(a_sweep_gets_both_plans_only_where_they_can_differ),
           cmocka_unit_test(a_scan_makes_all_writers_conflict_while_the_table_is_small),
           cmocka_unit_test(a_plan_names_the_worse_of_the_two_answers))
