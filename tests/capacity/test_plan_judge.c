/* test_plan_judge.c - the verdict on one run on a server, and the arrivals that the run must get and serve. */
#include "sim/capacity/plan/server/offer.h"
#include "sim/capacity/plan/server/plan_judge.h"
#include "sim/core/exec/arrivals.h"
#include "sim/experiments/sweep/sweep.h"
#include "tests/capacity/paper_plan.h"
#include "tests/support/made_up.h"

#define PASSES       .verdict = CONFIRM_MET
#define MISSES       .verdict = CONFIRM_MISSED
#define DOUBTS(kind) .verdict = CONFIRM_UNDECIDED, .doubt = (kind)
#define BEYOND       .is_beyond = true
#define UNSERVED     .is_unserved = true
#define CLIENTS      .question.vary = PLANNER_TERMINALS
#define POOL         .question.vary = PLANNER_MPL
#define WANTS(words) .question.objective = (words)

/* A run at the value 100 lasts 10 s, after a warm-up of 1 s. Each second, 90 transactions end. */
struct judged_run {
    const char *name;
    uint64_t fast, slow; /* the transactions of 10 ms and of 200 ms */
    struct paper_question question;
    uint64_t unfinished, overdue;
    int64_t oldest_s;
    double fastest_s, cycles_s, gave_up, growth, abort_rate;
    bool is_unserved;
    /* The expected results. */
    double unserved_share;
    enum confirm_verdict verdict;
    enum plan_doubt doubt;
    bool is_beyond, has_too_many_clients;
};

static struct evidence evidence_of(const struct judged_run *given) {
    struct evidence evidence = {
        .latency = {.seconds = 10, .overdue = given->overdue, .oldest_ns = given->oldest_s * 1000000000}};
    for (uint64_t i = 0; i < given->fast + given->slow; i++) {
        struct histogram_bin bin = {.value_ns = i < given->fast ? 10000000 : 200000000, .count = 1};
        histogram_add_bin(&evidence.latency.times, bin);
    }
    return evidence;
}

/* Each case has the further objective that under half of the attempts abort. */
static void expect_judgement(const struct judged_run *given) {
    struct paper_plan paper;
    struct plan *plan = paper_open(&paper, given->question);
    SCOPED_TEXT(error);
    struct objective objectives[2] = {paper.objective};
    assert_true(planner_objective_parse("abort_rate < 0.5", 1, &objectives[1], &error));
    paper.request.objectives = objectives;
    paper.request.objective_count = 2;
    plan->confirm.cycles_s = given->cycles_s;

    struct plan_reading reading = {.outcome.keeps_up = true,
                                   .is_served = !given->is_unserved,
                                   .think_s = .4,
                                   .fastest_s = given->fastest_s,
                                   .ended_per_second = 90,
                                   .unfinished = given->unfinished};
    reading.outcome.metrics[metric_number("throughput_tps")] = 90;
    reading.outcome.metrics[metric_number("gave_up")] = given->gave_up;
    reading.outcome.metrics[metric_number("abort_rate")] = given->abort_rate;
    reading.outcome.metrics[metric_number("backlog_growth_tps")] = given->growth;
    struct evidence evidence[2] = {evidence_of(given)};
    struct confirm_run run = {.value = 100, .warmup_s = 1, .duration_s = 10, .judged_s = 10, .longest_s = 10};
    plan_judge(plan, evidence, &reading, &run);

    bool has_wrong_doubt = run.verdict == CONFIRM_UNDECIDED && reading.doubt != given->doubt;
    if (run.verdict != given->verdict || has_wrong_doubt || run.is_beyond != given->is_beyond) {
        fail_msg("%s: verdict %d, doubt %d, beyond %d", given->name, (int)run.verdict, (int)reading.doubt,
                 run.is_beyond);
    }
    assert_near(run.served_share, 1 - given->unserved_share, 1e-9);
    assert_int_equal(run.keeps_up, !given->has_too_many_clients);
    assert_int_equal(reading.overdue, given->overdue);
    assert_string_equal(reading.rare_type, "");

    latency_free(&evidence[0].latency);
    objective_free(&objectives[1]);
    paper_close(&paper);
}

static void a_run_passes_misses_or_stays_undecided(void **state) {
    (void)state;
    static const struct judged_run cases[] = {
        {"all are fast", 900, PASSES},
        {"5% are slow", 855, 45, MISSES, BEYOND},
        {"a p99 needs 300 transactions", 200, DOUBTS(DOUBT_FEW)},
        {"no transaction is no miss", 0, DOUBTS(DOUBT_FEW)},
        {"0.8% of slow ones may be luck", 893, 7, DOUBTS(DOUBT_CLOSE)},
        {"one is still running", 900, WANTS("response_max_ms < 9000"), .oldest_s = 3, DOUBTS(DOUBT_UNFINISHED)},
        {"the longest need wins", 200, .cycles_s = 60, DOUBTS(DOUBT_THINK_TIME)},
        {"the clients have settled", 900, .cycles_s = 10, PASSES},
        {"a backlog", 900, UNSERVED, .growth = 10, MISSES, BEYOND, .unserved_share = .1},
        {"a cold run", 900, UNSERVED, .fastest_s = 2, DOUBTS(DOUBT_UNFINISHED), BEYOND},
        {"giving up is not cold", 900, UNSERVED, .fastest_s = 2, .gave_up = 1, MISSES, BEYOND},
        {"a served run is not cold", 900, .fastest_s = 2, PASSES},
        {"too low a rate", 900, WANTS("throughput_tps > 95"), MISSES},
        {"enough clients", 900, CLIENTS, WANTS("throughput_tps > 80"), PASSES},
        {"too few clients", 900, CLIENTS, WANTS("throughput_tps > 95"), MISSES, BEYOND},
        {"more clients cure no aborts", 900, CLIENTS, WANTS("throughput_tps > 80"), .abort_rate = .9, MISSES},
        {"too small a pool", 900, POOL, WANTS("throughput_tps > 80"), UNSERVED, MISSES, BEYOND},
        {"a sufficient pool", 900, POOL, WANTS("throughput_tps > 80"), PASSES},
        /* By chance, 1 + sqrt(900) may queue. Little's law allows 90/s x (0.4 s + 0.1 s) = 45 clients. */
        {"a queue by chance", 900, CLIENTS, .unfinished = 31, PASSES},
        {"overdue ones do not queue", 900, CLIENTS, .unfinished = 32, .overdue = 1, PASSES},
        {"clients queue in a short run", 900, CLIENTS, .unfinished = 32, .cycles_s = 60, DOUBTS(DOUBT_THINK_TIME),
         BEYOND, .unserved_share = .55, .has_too_many_clients = true},
        {"clients queue in a long run", 900, CLIENTS, .unfinished = 32, DOUBTS(DOUBT_THINK_TIME), BEYOND,
         .unserved_share = .55, .has_too_many_clients = true},
        {"a pool is no number of clients", 900, POOL, .unfinished = 32, PASSES},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        expect_judgement(&cases[i]);
    }
}

static double measured_arrivals(const struct run_spec *spec, size_t source) {
    struct arrivals arrivals;
    arrivals_open(&arrivals, spec);
    double count = 0;
    for (int64_t ns = arrivals_next_ns(&arrivals, 0); ns < 11000000000; ns = arrivals_next_ns(&arrivals, ns)) {
        if (ns >= 1000000000 && arrivals.only_type == source) {
            count++;
        }
    }
    return count;
}

/* A run gets up to 1 + 0.3 sqrt(n) more than its n arrivals. A check gets a further root: 421 - sqrt(421) = 400.5. */
static void a_run_gets_the_arrivals_that_its_rate_promises(void **state) {
    (void)state;
    static const struct {
        const char *settings, *key;
        size_t source;
        double least, most;
        bool is_check;
    } cases[] = {
        {"system.arrival_rate=40/s", "system.arrival_rate", 0, 400, 407, false},
        {"system.arrival_rate=40/s", "system.mpl", 0, 421, 427, true},
        {MADE_UP_SQL "system.arrival_rate=10/s;rates.audit=40/s", "system.arrival_rate", 0, 111, 114, true},
        {MADE_UP_SQL "system.arrival_rate=10/s;rates.audit=40/s", "system.mpl", 2, 421, 427, true},
        {MADE_UP_SQL "system.arrival_rate=40/s;rates.audit=10/s", "system.mpl", 0, 421, 427, true},
        {MADE_UP_SQL "system.arrival_rate=40/s;rates.audit=10/s", "rates.AUDIT", 2, 111, 114, true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct experiment *experiment = made_up_experiment(cases[i].settings);
        struct point point;
        experiment_point(experiment, 0, &point);
        offer_choose_arrivals(&point.spec, cases[i].key, cases[i].is_check);
        double count = measured_arrivals(&point.spec, cases[i].source);
        if (count < cases[i].least || count > cases[i].most) {
            fail_msg("case %zu has %g arrivals", i, count);
        }
        point_free(&point);
        experiment_free(experiment);
    }
}

/* Of 10,000 shared arrivals, 100 + 50 may stay unserved. Of the 100 audits, 10.5 may. */
static void each_rate_must_be_served(void **state) {
    (void)state;
    static const struct {
        int64_t orders_left, audits_left;
        bool is_served;
    } cases[] = {{0, 0, true}, {150, 10, true}, {151, 0, false}, {0, 11, false}};
    struct experiment *experiment = made_up_experiment(MADE_UP_SQL "system.arrival_rate=1000/s;rates.audit=10/s");
    struct point point;
    experiment_point(experiment, 0, &point);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct run_result types[] = {{.arrivals = 10000, .live_change = cases[i].orders_left},
                                     {.arrivals = 100, .live_change = cases[i].audits_left}};
        struct run_result result = {.arrivals = 10100,
                                    .live_change = cases[i].orders_left + cases[i].audits_left,
                                    .types = types,
                                    .type_count = 2};
        assert_int_equal(offer_is_served(&point.spec, &result), cases[i].is_served);
    }
    point_free(&point);
    experiment_free(experiment);
}

TEST_GROUP(plan_judge, cmocka_unit_test(a_run_passes_misses_or_stays_undecided),
           cmocka_unit_test(a_run_gets_the_arrivals_that_its_rate_promises), cmocka_unit_test(each_rate_must_be_served))
