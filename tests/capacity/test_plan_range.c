/* test_plan_range.c - the goal and the bounds that a question gets, and how the varied key is read and written. */
#include "sim/capacity/plan/answer/plan_key.h"
#include "sim/capacity/plan/setup/plan_range.h"
#include "sim/experiments/sweep/sweep.h"
#include "tests/capacity/paper_plan.h"

#define OTHER(name) .vary = PLANNER_OTHER, .key = (name)
#define FLUSH       OTHER("cost.log_force")
#define CLIENTS     .vary = PLANNER_TERMINALS
#define POOL        .vary = PLANNER_MPL
#define RATE        .vary = PLANNER_ARRIVAL_RATE
#define THROUGHPUT  .objective = "throughput_tps > 5"
#define OPEN        "system.arrival_rate=50/s"
#define TWO_TYPES   .sql = "-- transaction look\nSELECT n FROM t;\n-- transaction audit\nSELECT id FROM t;\n"

struct bounds_case {
    struct paper_question question;
    double min, max, ceiling, current;
    double from, to; /* the flags */
    const char *from_text, *to_text;
    enum plan_goal goal;
    bool is_final;
};

/* paper_open replaces the bounds, so this loads the question again. */
static void expect_bounds(const struct bounds_case *given, size_t number) {
    struct paper_plan paper;
    paper_open(&paper, given->question);
    paper.request.from = given->from;
    paper.request.to = given->to;
    paper.request.from_text = given->from_text;
    paper.request.to_text = given->to_text;
    struct plan plan = plan_of(&paper.request);
    struct plan_experiments experiments = {0};
    assert_true(plan_load(&plan, &experiments));

    bool has_bounds = plan.min == given->min && plan.max == given->max && plan.ceiling == given->ceiling;
    bool has_goal = plan.goal == given->goal && plan.is_bound_final == given->is_final;
    if (!has_bounds || !has_goal || plan.current != given->current) {
        fail_msg("case %zu: %g to %g, ceiling %g, current %g, goal %d, final %d", number, plan.min, plan.max,
                 plan.ceiling, plan.current, (int)plan.goal, plan.is_bound_final);
    }
    plan_free(&plan);
    plan_experiments_free(&experiments);
    paper_close(&paper);
}

static void the_bounds_follow_the_config_and_the_flags(void **state) {
    (void)state;
    static const struct bounds_case cases[] = {
        {{RATE, .sets = {OPEN}}, PLAN_RATE_MIN, PLAN_RATE_MAX, PLAN_RATE_MAX, .current = 50},
        {{RATE, .objective = "commits > 1"}, 1, 2e6, 2e6, .current = 0}, /* runs of 1 s */
        /* Clients go up to 128, or twice the config's number. A lone bound moves the other by a factor of 8. */
        {{CLIENTS}, 1, 128, 65536, .current = 8},
        {{CLIENTS, .sets = {"system.terminals=100"}}, 1, 200, 65536, .current = 100},
        {{CLIENTS, .sets = {"system.terminals=2 4"}}, 1, 128, 65536, .current = 0},
        {{CLIENTS}, 200, 1600, 65536, 8, .from = 200},
        {{CLIENTS}, 1, 20, 20, 8, .to = 20},
        {{CLIENTS, THROUGHPUT}, 1, 128, 65536, 8, .goal = GOAL_MIN, .is_final = true},
        {{CLIENTS, THROUGHPUT}, 2, 128, 65536, 8, .from = 2, .goal = GOAL_MIN},
        /* Eight clients use at most eight connections. Arrivals and bursts need only the smallest pool. */
        {{POOL}, 1, 8, 8, .goal = GOAL_BEST, .is_final = true},
        {{POOL}, 1, 4, 4, .to = 4, .goal = GOAL_BEST},
        {{POOL, .sets = {OPEN}}, 1, 128, 65536, .goal = GOAL_MIN, .is_final = true},
        {{POOL, .sets = {"system.burst=yes", "experiment.warmup=0"}}, 1, 8, 8, .goal = GOAL_MIN, .is_final = true},
        {{POOL, TWO_TYPES, .sets = {OPEN, "clients.audit=2"}}, 1, 128, 65536, .goal = GOAL_MIN, .is_final = true},
        {{POOL, TWO_TYPES, .sets = {"rates.audit=2/s"}}, 1, 128, 65536, .goal = GOAL_BEST},
        /* Any CPU cost allows a plan of the CPUs. */
        {{PLANNER_CPUS, .sets = {"cost.cpu_statement=1ms"}}, 1, 64, 65536, .goal = GOAL_MIN, .is_final = true},
        {{PLANNER_CPUS, .sets = {"cost.cpu_lock=1ms"}}, 1, 64, 65536, .goal = GOAL_MIN, .is_final = true},
        {{PLANNER_CPUS, .sets = {"cost.cpu_message=1ms"}}, 1, 64, 65536, .goal = GOAL_MIN, .is_final = true},
        /* Other keys reach a factor of 16 to each side, and may grow by 64. A bare time counts in seconds. */
        {{FLUSH, .sets = {"cost.log_force=16ms"}}, 1, 256, 16384, .current = 16},
        {{FLUSH, .sets = {"cost.log_force=16ms 2ms"}}, 1, 256, 16384, .current = 0},
        {{FLUSH, THROUGHPUT, .sets = {"cost.log_force=0"}}, .01, 100, 6400, .current = 0},
        {{FLUSH}, 5, 2000, 2000, 1, .from_text = "5ms", .to_text = "2"},
        {{FLUSH, .sets = {"cost.log_force=160ms"}}, 1, 8, 8, 160, .to_text = "8ms"},
        {{OTHER("rates.audit"), TWO_TYPES, .sets = {"rates.audit=3/s"}},
         2,
         9,
         9,
         3,
         .from_text = "2",
         .to_text = "9/s"},
        {{OTHER("weights.audit"), TWO_TYPES, .sets = {"weights.audit=32"}}, 2, 512, 32768, .current = 32},
        {{OTHER("weights.look"), .sql = "-- transaction look, weight 9\nSELECT n FROM t;\n"},
         1,
         100,
         6400,
         .current = 0},
        {{OTHER("transaction.buy.weight")}, 1, 16, 1024, .current = 1, .from_text = "1"},
        {{OTHER("clients.audit"), TWO_TYPES, .sets = {"clients.audit=2"}}, 1, 64, 4096, .current = 2},
        {{OTHER("clients.audit"), TWO_TYPES, THROUGHPUT}, 1, 100, 6400, .goal = GOAL_MIN, .is_final = true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        expect_bounds(&cases[i], i);
    }
}

static void only_a_rate_is_tested_with_a_stall(void **state) {
    (void)state;
    static const struct {
        struct paper_question question;
        int64_t stall_ms;
        bool is_given;
    } cases[] = {
        {{RATE}, 1000, false},
        {{RATE, .sets = {"system.stall=0"}}, 0, false},
        {{RATE, .sets = {OPEN, "system.stall=200ms", "algorithm=2pl occ"}}, 200, true},
        {{CLIENTS}, 0, false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct paper_plan paper;
        struct plan *plan = paper_open(&paper, cases[i].question);
        assert_int_equal(plan->stall_ns, cases[i].stall_ms * 1000000);
        assert_int_equal(plan->has_given_stall, cases[i].is_given);
        paper_close(&paper);
    }
}

static void the_sweep_doubles_and_omits_a_fraction_just_below_the_bound(void **state) {
    (void)state;
    static const struct {
        enum plan_unit unit;
        double max;
        size_t count;
    } cases[] = {{UNIT_WHOLE, 17, 6}, {UNIT_WHOLE, 16, 5}, {UNIT_MS, 17, 5},
                 {UNIT_MS, 1.05, 2},  {UNIT_RATE, 17, 0},  {UNIT_WHOLE, 1e12, PLAN_SWEEP_MAX}};
    struct planner_request request = {.vary = PLANNER_OTHER};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct plan plan = {.request = &request, .unit = cases[i].unit, .min = 1, .max = cases[i].max};
        plan_choose_sweep(&plan);
        assert_int_equal(plan.sweep_count, cases[i].count);
    }
}

static void a_time_keeps_its_shape_at_a_mean_of_4_ms(void **state) {
    (void)state;
    static const struct {
        const char *set, *setting;
    } cases[] = {
        {"cost.log_force=0", "4000000ns"},
        {"cost.log_force=1ms 2ms", "4000000ns"},
        {"cost.log_force=exp(1ms)", "exp(4000000ns)"},
        {"cost.log_force=erlang(3, 1ms)", "erlang(3, 4000000ns)"},
        {"cost.log_force=uniform(1ms, 3ms)", "uniform(2000000ns, 6000000ns)"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct paper_plan paper;
        struct plan *plan = paper_open(&paper, (struct paper_question){FLUSH, .sets = {cases[i].set}});
        SCOPED_TEXT(setting);
        plan_add_setting(plan, 0, 4, &setting);
        assert_string_equal(text_string(&setting), cases[i].setting);

        struct point point;
        assert_true(plan_point(plan, 0, 4, &point));
        assert_int_equal(point.spec.cost.log_force.mean_ns, 4000000);
        point_free(&point);
        paper_close(&paper);
    }
}

static void only_a_number_of_the_system_can_be_varied(void **state) {
    (void)state;
    static const struct {
        const char *key, *error;
    } cases[] = {{"system.burst", "is not a number"},
                 {"experiment.replications", "does not describe the system"},
                 {"system.nonsense", "nonsense"}};
    struct paper_plan paper;
    const struct experiment *experiment = paper_open(&paper, (struct paper_question){CLIENTS})->experiment;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct planner_request request = {OTHER(cases[i].key)};
        struct plan plan = plan_of(&request);
        struct plan_key_values values;
        SCOPED_TEXT(error);
        assert_false(plan_read_key(&plan, experiment, &values, &error));
        assert_contains(text_string(&error), cases[i].error);
        plan_free(&plan);
    }
    paper_close(&paper);
}

static struct text notes;

static void keep_notes(const char *lines) { text_add(&notes, "%s", lines); }

static void a_replaced_line_gets_a_note(void **state) {
    (void)state;
    static const struct {
        const char *config;
        enum planner_variable vary;
        const char *note;
    } cases[] = {
        {"workload = job_queue\nworkers = 2\n", PLANNER_ARRIVAL_RATE,
         "paper.ini:2: note: this line has no effect, because plan varies the rate. Use --pool or --vary clients\n"},
        {"workload = bank\nclients = 2, 4\n", PLANNER_ARRIVAL_RATE,
         "paper.ini:2: note: this line has no effect, because plan varies the rate. Use --pool or --vary clients\n"},
        {"workload = bank\nrate = 10/s\n", PLANNER_TERMINALS,
         "paper.ini:2: note: this line has no effect, because plan varies the clients. Use --vary pool\n"},
        {"workload = bank\nclients = 2\n", PLANNER_MPL, ""},
        {"workload = bank\n", PLANNER_ARRIVAL_RATE, ""},
        {"workload = bank\nclients = 2\nmeasured_clients = 1000\n", PLANNER_ARRIVAL_RATE, ""},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct paper_plan paper;
        paper_open(&paper, (struct paper_question){.vary = cases[i].vary});
        paper.experiment.text = cases[i].config;
        paper.experiment.note = keep_notes;
        struct plan plan = plan_of(&paper.request);
        struct plan_experiments experiments = {0};
        assert_true(plan_load(&plan, &experiments));
        assert_string_equal(text_string(&notes), cases[i].note);

        text_free(&notes);
        plan_free(&plan);
        plan_experiments_free(&experiments);
        paper_close(&paper);
    }
}

TEST_GROUP(plan_range, cmocka_unit_test(a_replaced_line_gets_a_note),
           cmocka_unit_test(the_bounds_follow_the_config_and_the_flags),
           cmocka_unit_test(only_a_rate_is_tested_with_a_stall),
           cmocka_unit_test(the_sweep_doubles_and_omits_a_fraction_just_below_the_bound),
           cmocka_unit_test(a_time_keeps_its_shape_at_a_mean_of_4_ms),
           cmocka_unit_test(only_a_number_of_the_system_can_be_varied))
