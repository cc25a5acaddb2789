/* test_plan_types.c - a plan names each type that misses an objective of the whole load, and lists all types. */
#include "sim/capacity/plan/answer/plan_key.h"
#include "sim/capacity/plan/answer/plan_types.h"
#include "sim/capacity/plan/show/plan_report.h"
#include "tests/capacity/paper_plan.h"

#define TWO_TYPES .sql = "-- transaction look\nSELECT n FROM t;\n-- transaction audit\nSELECT n FROM t;\n"

/* A look takes 1 ms, and never aborts. Half of the attempts of an audit abort. With 0 ms, no audit has run. */
static void set_audits(struct plan *plan, struct probe *probe, double audit_ms) {
    uint64_t audits = audit_ms > 0 ? 10 : 0;
    struct run_result types[] = {{.commits = 990, .response_sum_ns = 990e6, .sim_seconds = 1},
                                 {.commits = audits, .response_sum_ns = 1e7 * audit_ms, .sim_seconds = 1}};
    types[1].aborts_by_reason[REASON_DEADLOCK] = audits;
    struct run_result result = {.types = types, .type_count = 2};

    struct point point;
    assert_true(plan_point(plan, 0, probe->value, &point));
    SCOPED_TEXT(reply);
    plan_types_pack(plan, &point.spec, &result, &reply);
    assert_int_equal(plan_types_take(plan, reply.bytes, &probe->types), reply.length);
    point_free(&point);
}

static void the_mean_of_the_replications_decides(void **state) {
    (void)state;
    static const struct {
        const char *objective;
        double audit_ms[2];
        const char *wanted, *unwanted;
    } cases[] = {
        {"response_mean_ms < 100", {200, 300}, "for audit alone, response_mean reaches 250 ms.", "look alone"},
        {"response_mean_ms < 100", {90, 210}, "for audit alone, response_mean reaches 150 ms.", NULL},
        {"response_mean_ms < 100", {0, 200}, "for audit alone, response_mean reaches 200 ms.", NULL},
        {"response_mean_ms < 100", {50, 110}, "\naudit ", "alone"},
        {"response_mean_ms < 0.5", {200, 200}, "look alone, response_mean reaches 1 ms; for audit alone", NULL},
        {"abort_rate < 5%", {1, 1}, "for audit alone, abort_rate reaches 50", "look alone"},
        {"look.response_mean_ms < 100", {200, 200}, "\naudit ", "alone"},
        {"response_mean_ms > 100", {1, 1}, "\naudit ", "alone"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct paper_plan paper;
        struct plan *plan = paper_open(&paper, (struct paper_question){TWO_TYPES, .objective = cases[i].objective});
        paper_set_answer(plan, 0, &(struct answer){.found = true});
        set_audits(plan, &plan->probes.items[0], cases[i].audit_ms[0]);
        set_audits(plan, &plan->probes.items[1], cases[i].audit_ms[1]);

        SCOPED_TEXT(report);
        plan_add_report(plan, /*is_brief=*/false, /*width=*/2000, &report);
        paper_expect(&report, cases[i].wanted, cases[i].unwanted);
        paper_expect(&report, "By transaction type, with 100 transactions a second", NULL);
        paper_close(&paper);
    }
}

static void a_miss_at_only_the_higher_rate_names_that_rate(void **state) {
    (void)state;
    static const struct {
        double higher_ms, planned_ms;
        const char *wanted, *unwanted;
    } cases[] = {{300, 200,
                  "Warning: the objective covers all types together; for audit alone, response_mean reaches 200 ms.",
                  NULL},
                 {300, 50, "for audit alone, response_mean reaches 300 ms at 100 a second.", NULL},
                 {60, 50, "By transaction type, with 70 transactions", "Warning"}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct paper_plan paper;
        struct plan *plan = paper_open(&paper, (struct paper_question){TWO_TYPES, .objective = "mean < 100"});
        paper_set_answer(plan, 0, &(struct answer){.found = true, .stall = {70, .fails_at = 80}});
        for (size_t k = 0; k < plan->probes.count; k++) {
            struct probe *probe = &plan->probes.items[k];
            set_audits(plan, probe, probe->value == 70 ? cases[i].planned_ms : cases[i].higher_ms);
        }

        SCOPED_TEXT(report);
        plan_add_report(plan, /*is_brief=*/false, /*width=*/2000, &report);
        paper_expect(&report, cases[i].wanted, cases[i].unwanted);
        paper_close(&paper);
    }
}

TEST_GROUP(plan_types, cmocka_unit_test(the_mean_of_the_replications_decides),
           cmocka_unit_test(a_miss_at_only_the_higher_rate_names_that_rate))
