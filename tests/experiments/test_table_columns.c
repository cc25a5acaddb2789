/* test_table_columns.c - the order of table.csv, the column of the jobs, and which workloads get a table of types. */
#include "sim/experiments/report/report_export.h"
#include "sim/experiments/report/report_text.h"
#include "tests/support/phrases.h"

#define HEADER                                                                                               \
    "algorithm,workload,system.terminals,replications,sim_seconds,commits,gave_up,rollbacks,throughput_tps," \
    "throughput_tps_ci95,abort_rate,response_p50_ms,response_p99_ms,wait_per_commit_ms,jobs_tps,digest\n"
#define MAIN_COLUMNS                                                                                               \
    "algorithm,system.terminals,throughput_tps,throughput_tps_ci95,abort_rate,wait_per_commit_ms,response_p50_ms," \
    "response_p99_ms"

static void open_results(const char *rows, const char *type_rows, struct analysis *analysis) {
    *analysis = (struct analysis){.path = test_directory(), .marks = mem_new(4, sizeof(struct mark))};
    SCOPED_TEXT(summary);
    text_add(&summary, HEADER "%s", rows);
    assert_true(csv_parse(&analysis->summary, summary.bytes, "summary"));
    if (type_rows != NULL) {
        SCOPED_TEXT(types);
        text_add(&types, "algorithm,workload,system.terminals,replication,seed,sim_seconds,type,throughput_tps\n%s",
                 type_rows);
        assert_true(csv_parse(&analysis->types, types.bytes, "types"));
    }
    analysis->manifest.command = mem_string("ccsim run shop.ini");
    analysis->manifest.title = mem_string("Shop");
    analysis_judge(analysis);
}

static void six_metrics_follow_the_settings(void **state) {
    (void)state;
    static const struct {
        const char *rows, *header;
    } cases[] = {
        {"2pl,ycsb,4,3,10,4000,0,0,400,1,0,5,9,2,,0\n", MAIN_COLUMNS "\n"},
        {"2pl,ycsb,4,1,10,4000,0,0,400,,0,5,9,,,0\n", MAIN_COLUMNS "\n2pl,4,400,,0,,5,9\n"},
        {"2pl,ycsb,4,3,10,4000,50,0,400,1,0.1,5,9,2,,0\n", MAIN_COLUMNS ",gave_up\n"},
        {"2pl,job_queue,4,3,10,4000,0,0,400,1,0,5,9,2,200,0\n", MAIN_COLUMNS ",jobs_tps\n"},
        {"2pl,job_queue,4,3,10,4000,0,0,400,1,0,5,9,2,400,0\n", MAIN_COLUMNS "\n"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct analysis analysis;
        open_results(cases[i].rows, NULL, &analysis);
        SCOPED_TEXT(table);
        report_export_add_csv(&analysis, &table);
        assert_contains(table.bytes, cases[i].header);
        analysis_close(&analysis);
    }
}

static void the_text_shows_jobs_and_the_types_of_a_mix(void **state) {
    (void)state;
    static const struct {
        const char *rule, *rows, *type_rows;
        bool counts_jobs;
        struct phrases phrases;
    } cases[] = {
        {"two commits for a job", "2pl,job_queue,4,3,10,4000,0,0,400,1,0,5,9,2,200,0\n", .counts_jobs = true,
         HAS("jobs", "200.0"), LACKS("taken a second")},
        {"one commit for a job", "2pl,job_queue,4,3,10,4000,0,0,400,1,0,5,9,2,400,0\n", LACKS("jobs", "Jobs")},
        {"stored without jobs", "2pl,job_queue,4,3,10,4000,0,0,400,1,0,5,9,2,,0\n", LACKS("jobs", "Jobs")},
        {"a stock in SQL", "postgres,sql,4,3,10,4000,0,0,400,1,0,5,9,2,200,0\n", HAS("200 taken a second"),
         LACKS("200.0")},
        {"a mix", "2pl,mix,4,1,10,4000,0,0,400,1,0,5,9,2,,0\n", "2pl,mix,4,1,1,10,buy,100\n2pl,mix,4,1,1,10,look,300\n",
         HAS("Each transaction type", "look")},
        {"a benchmark", "2pl,tpcc,4,1,10,4000,0,0,400,1,0,5,9,2,,0\n",
         "2pl,tpcc,4,1,1,10,payment,100\n2pl,tpcc,4,1,1,10,delivery,300\n", LACKS("Each transaction type")},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct analysis analysis;
        open_results(cases[i].rows, cases[i].type_rows, &analysis);
        assert_int_equal(analysis_counts_jobs(&analysis, &analysis.summary.cells), cases[i].counts_jobs);

        struct report_folder folder = {0};
        assert_int_equal(report_folder_open(&folder, &analysis), EXIT_CODE_DONE);
        SCOPED_TEXT(report);
        report_text_add(&folder, /*remedy=*/"", &report);
        phrases_check(cases[i].rule, &report, &cases[i].phrases);
        report_folder_close(&folder);
        analysis_close(&analysis);
    }
}

static void a_queue_shows_its_wait_unless_its_backlog_grows(void **state) {
    (void)state;
    static const struct {
        const char *rule, *growth;
        enum jobs_state observed;
        struct phrases phrases;
    } cases[] = {
        {"it keeps up", "0.1", JOBS_KEEP_UP, HAS("200.0", "123.0", "456.0"), LACKS("growth")},
        {"it falls behind", "50", JOBS_BEHIND, HAS("200.0", "growth", "50.00"), LACKS("123", "456")},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct analysis analysis;
        open_results("", NULL, &analysis);
        point_index_free(&analysis.index);
        csv_free(&analysis.summary);
        SCOPED_TEXT(summary);
        text_add(&summary,
                 "%.*s,job_growth_tps,job_wait_ms,job_wait_p99_ms,digest\n"
                 "postgres,sql,4,3,10,4000,50,0,400,1,0,5,9,2,200,%s,123,456,0\n",
                 (int)(strlen(HEADER) - strlen(",digest\n")), HEADER, cases[i].growth);
        assert_true(csv_parse(&analysis.summary, summary.bytes, "summary"));
        analysis.marks[1].jobs.observed = cases[i].observed;
        analysis_judge(&analysis);

        SCOPED_TEXT(table);
        report_export_add_csv(&analysis, &table);
        assert_contains(table.bytes, MAIN_COLUMNS ",gave_up,jobs_tps,job_growth_tps,job_wait_ms,job_wait_p99_ms\n");

        struct report_folder folder = {0};
        assert_int_equal(report_folder_open(&folder, &analysis), EXIT_CODE_DONE);
        SCOPED_TEXT(report);
        report_text_add(&folder, /*remedy=*/"", &report);
        phrases_check(cases[i].rule, &report, &cases[i].phrases);
        report_folder_close(&folder);
        analysis_close(&analysis);
    }
}

TEST_GROUP(table_columns, cmocka_unit_test(a_queue_shows_its_wait_unless_its_backlog_grows),
           cmocka_unit_test(six_metrics_follow_the_settings),
           cmocka_unit_test(the_text_shows_jobs_and_the_types_of_a_mix))
