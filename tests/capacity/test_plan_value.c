/* test_plan_value.c - the table, plan.csv, the JSON and --require all refer to the value of a plan's first line. */
#include <jansson.h>
#include <math.h>

#include "sim/capacity/plan/answer/plan_result.h"
#include "sim/capacity/plan/planner.h"
#include "sim/capacity/plan/search/plan_measure.h"
#include "sim/capacity/plan/show/plan_csv.h"
#include "sim/capacity/plan/show/plan_json.h"
#include "sim/capacity/plan/show/plan_report.h"
#include "sim/experiments/csv/csv.h"
#include "tests/capacity/paper_plan.h"

#define FOUND .found = true

static json_t *json_of(const struct plan *plan) {
    SCOPED_TEXT(text);
    plan_add_json(plan, &text);
    return json_loads(text.bytes, 0, NULL);
}

/* 0 stands for null, which must be there too. */
static void expect_field(const json_t *object, const char *name, double expected) {
    const json_t *field = json_object_get(object, name);
    assert_true(expected == 0 ? json_is_null(field) : json_is_number(field));
    assert_near(json_number_value(field), expected, 1e-9);
}

static void expect_cell(const struct cells *table, const char *name, double expected) {
    assert_true(cells_column(table, name) < table->width);
    assert_near(fmax(cells_value(table, 1, name), 0), expected, 1e-9);
}

static void all_outputs_have_the_value_of_the_first_line(void **state) {
    (void)state;
    static const struct {
        struct answer answer;
        const char *first_line, *in_table;
        double value, higher_rate, level, p99_ms;
    } cases[] = {
        {{FOUND, .stall.recovers_up_to = 100, .operating_level = {66, .is_met = true}},
         "for 100 ",
         " 50 ",
         100,
         0,
         66,
         50},
        {{FOUND, .stall = {70, .fails_at = 80, .pool = 4}}, "for 70 ", " 30 ", 70, 100, 0, 30},
        {{FOUND, .stall = {70, .fails_at = 80}, .operating_level.rate = 1}, "for 70 ", " 30 ", 70, 100, 0, 30},
        {{FOUND, .stall = {70, .is_cut_short = true}}, "for at least 70 ", " 30 ", 70, 100, 0, 30},
        {{FOUND, .stall = {0, .fails_at = 80, .pool = 4}}, "for 100 ", " 50 ", 100, 0, 0, 50},
        {{FOUND, .value = 987.6, .stopped_at_bound = true}, "for 987 ", " 30 ", 987, 0, 0, 30},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct paper_plan paper;
        struct plan *plan = paper_open(&paper, (struct paper_question){0});
        paper_set_answer(plan, 0, &cases[i].answer)->current = 10;

        SCOPED_TEXT(report);
        plan_add_report(plan, /*is_brief=*/false, /*width=*/2000, &report);
        paper_expect(&report, cases[i].first_line, NULL);
        paper_expect(&report, cases[i].in_table, NULL);

        json_t *json = json_of(plan);
        json_t *answer = json_array_get(json_object_get(json, "answers"), 0);
        const json_t *objects[] = {json, answer};
        for (size_t k = 0; k < 2; k++) {
            expect_field(objects[k], "value", cases[i].value);
            expect_field(objects[k], "value_with_pool", cases[i].higher_rate);
            expect_field(objects[k], "operating_level", cases[i].level);
        }
        expect_field(answer, "measured_at", cases[i].value);
        expect_field(answer, "headroom", cases[i].value / 10 - 1);
        expect_field(json_object_get(answer, "metrics"), "response_p99_ms", cases[i].p99_ms);
        json_decref(json);

        SCOPED_TEXT(table);
        struct csv csv = {0};
        plan_add_answers_csv(plan, &table);
        assert_true(csv_parse(&csv, table.bytes, "plan"));
        expect_cell(&csv.cells, "system.arrival_rate", cases[i].value);
        expect_cell(&csv.cells, "value_with_pool", cases[i].higher_rate);
        expect_cell(&csv.cells, "operating_level", cases[i].level);
        expect_cell(&csv.cells, "response_p99_ms", cases[i].p99_ms);
        csv_free(&csv);
        paper_close(&paper);
    }
}

static void require_judges_the_point_of_the_first_line(void **state) {
    (void)state;
    for (size_t doubtful = 0; doubtful < 2; doubtful++) {
        struct paper_plan paper;
        struct plan *plan = paper_open(&paper, (struct paper_question){.sets = {"algorithm=2pl occ"}});
        paper.request.requires_met = true;
        paper_set_answer(plan, 0, &(struct answer){FOUND, .value = 200, .stall = {70, .fails_at = 80}});
        paper_set_answer(plan, 1, &(struct answer){FOUND, .stall.recovers_up_to = 100});
        plan->answers.items[doubtful].rare_type[0] = 'x';
        assert_int_equal(planner_exit_code(plan), doubtful == 1 ? EXIT_CODE_BROKEN : EXIT_CODE_DONE);
        paper_close(&paper);
    }
}

static void a_server_that_jams_gives_the_rate_that_recovered(void **state) {
    (void)state;
    static const struct {
        struct stall_capacity stall;
        double value, higher_rate, recovered;
    } cases[] = {
        {{70, .fails_at = 80}, 70, 100, 70}, {{.recovers_up_to = 100}, 100, 0, 100}, {{0, .fails_at = 80}, 100, 0, 0}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct paper_plan paper;
        struct plan *plan = paper_open(&paper, (struct paper_question){0});
        struct runner_server server = {.facts.server = "PostgreSQL"};
        paper.request.server = &server;
        plan->confirm.value = 100;
        plan->measured_stall = cases[i].stall;
        vector_push(&plan->confirm.runs,
                    ((struct confirm_run){.value = 100, .is_check = true, .verdict = CONFIRM_MET}));
        vector_push(&plan->readings, ((struct plan_reading){.is_served = true}));

        json_t *json = json_of(plan);
        expect_field(json, "value", cases[i].value);
        expect_field(json, "value_with_pool", cases[i].higher_rate);
        json_decref(json);

        SCOPED_TEXT(table);
        struct csv csv = {0};
        plan_add_server_csv(plan, &table);
        assert_true(csv_parse(&csv, table.bytes, "plan_server"));
        expect_cell(&csv.cells, "recovers_up_to", cases[i].recovered);
        csv_free(&csv);
        paper_close(&paper);
    }
}

static void points_of_a_queue_are_compared_by_their_jobs(void **state) {
    (void)state;
    struct paper_plan paper;
    struct plan *plan = paper_open(&paper, (struct paper_question){PLANNER_TERMINALS, .workload = "job_queue",
                                                                   .sets = {"workload.work=outside inside"}});
    static const double commits_tps[] = {500, 400}, jobs_tps[] = {250, 400};
    for (size_t point = 0; point < 2; point++) {
        struct answer *answer = paper_set_answer(plan, point, &(struct answer){FOUND});
        for (size_t k = plan->probes.count - 2; k < plan->probes.count; k++) {
            plan->probes.items[k].outcome.metrics[metric_number("throughput_tps")] = commits_tps[point];
            plan->probes.items[k].outcome.metrics[metric_number("jobs_tps")] = jobs_tps[point];
        }
        plan_measure(plan, answer);
    }

    SCOPED_TEXT(report);
    plan_add_report(plan, /*is_brief=*/false, /*width=*/2000, &report);
    paper_expect(&report, "With work inside the transaction, it carries 1.6 times", NULL);
    paper_expect(&report, "jobs/s", NULL);
    paper_close(&paper);
}

TEST_GROUP(plan_value, cmocka_unit_test(points_of_a_queue_are_compared_by_their_jobs),
           cmocka_unit_test(all_outputs_have_the_value_of_the_first_line),
           cmocka_unit_test(require_judges_the_point_of_the_first_line),
           cmocka_unit_test(a_server_that_jams_gives_the_rate_that_recovered))
