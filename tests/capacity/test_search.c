/* test_search.c - the planner's search, on systems that are formulas: their edges are known, or found by trying every value. */
#include <math.h>
#include <stdio.h>

#include "sim/capacity/plan/answer/plan_objective.h"
#include "sim/capacity/plan/search/edge_search.h"
#include "sim/capacity/plan/search/plan_measure.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/random/random.h"
#include "sim/core/base/text/text.h"
#include "sim/experiments/stats/metrics.h"
#include "tests/support/harness.h"

/* What a value gives. */
struct reply {
    double throughput_tps, response_ms, utilization;
    bool keeps_up;
};

struct system {
    struct reply (*reply)(const struct system *system, double value);
    double a, b, c;
};

/* `value` users under the universal scalability law; response times by Little's law. */
static struct reply users(const struct system *system, double n) {
    double throughput = system->c * n / (1 + system->a * (n - 1) + system->b * n * (n - 1));
    return (struct reply){throughput, 1e3 * n / throughput, throughput / system->c, true};
}

/* `value` CPUs that 12 users share, who need a ms of them and b ms of something else. */
static struct reply cpus(const struct system *system, double n) {
    double response_ms = fmax(12 * system->a / n, system->a + system->b);
    return (struct reply){12e3 / response_ms, response_ms, 12 * system->a / response_ms / n, true};
}

/* `value` arrivals a second at a server that serves c (M/M/1). */
static struct reply arrivals(const struct system *system, double rate) {
    bool keeps_up = rate < system->c;
    return (struct reply){fmin(rate, system->c), keeps_up ? 1e3 / (system->c - rate) : 1e9, fmin(rate / system->c, 1),
                          keeps_up};
}

/* --- a plan with one point and one replication --- */

enum { OBJECTIVES_MAX = 2 };

struct bench {
    struct system system;
    struct objective objectives[OBJECTIVES_MAX];
    struct planner_request request;
    struct experiment_facts facts;
    struct plan plan;
    struct edge_searches searches;
};

static void bench_open(struct bench *bench, enum planner_variable vary, double start, double max) {
    bench->facts = (struct experiment_facts){.points = 1, .replications = 1};
    bench->request = (struct planner_request){.vary = vary, .objectives = bench->objectives};
    bench->plan =
        (struct plan){.request = &bench->request, .facts = &bench->facts, .start = start, .min = 1, .max = max};
    bench->plan.goal = vary == PLANNER_CPUS ? GOAL_MIN : GOAL_MAX;
    for (double value = 1; value <= max && plan_is_whole(&bench->plan); value *= 2) {
        bench->plan.sweep_values[bench->plan.sweep_count++] = value;
    }
}

static void bench_ask(struct bench *bench, const char *metric, char sign, double limit) {
    char words[96];
    struct text error = {0};
    snprintf(words, sizeof words, "%s %c %.17g", metric, sign, limit);
    assert_true(bench->request.objective_count < OBJECTIVES_MAX);
    assert_true(planner_objective_parse(words, 0, &bench->objectives[bench->request.objective_count++], &error));
}

static void bench_free(struct bench *bench) {
    for (size_t i = 0; i < bench->request.objective_count; i++) {
        objective_free(&bench->objectives[i]);
    }
    edge_searches_free(&bench->searches);
    vector_free(&bench->plan.probes);
}

static struct probe_outcome outcome_of(const struct bench *bench, double value) {
    struct reply reply = bench->system.reply(&bench->system, value);
    struct probe_outcome outcome = {.end = reply.keeps_up ? PROBE_OK : PROBE_SATURATED, .keeps_up = reply.keeps_up};
    outcome.metrics[metric_number("throughput_tps")] = reply.throughput_tps;
    outcome.metrics[metric_number("response_mean_ms")] = reply.response_ms;
    outcome.metrics[metric_number("cpu_utilization")] = reply.utilization;
    return outcome;
}

static const struct edge_search *run_search(struct bench *bench) {
    struct plan *plan = &bench->plan;
    edge_searches_open(plan, &bench->searches, 1, 1);
    for (size_t done = 0; edge_searches_ask(plan, &bench->searches); done = plan->probes.count) {
        for (size_t i = done; i < plan->probes.count; i++) {
            plan->probes.items[i].outcome = outcome_of(bench, plan->probes.items[i].value);
        }
        edge_searches_advance(plan, &bench->searches);
    }
    return &bench->searches.items[0];
}

/* --- whole numbers: every one is tried --- */

enum { WHOLE_MAX = 128, WORLDS = 3000, RUNS_MAX = 8 + 12 }; /* the sweep, and two edges or a peak */

struct kinds {
    size_t everywhere, nowhere, between_sweep_values;
};

static void hold_against_a_full_scan(struct bench *bench, struct kinds *kinds) {
    double lowest = 0, highest = 0;
    bool sweep_meets = false;
    for (double value = 1; value <= (double)WHOLE_MAX; value++) {
        struct probe_outcome outcome = outcome_of(bench, value);
        if (plan_meets(&bench->plan, &outcome)) {
            if (lowest == 0) {
                lowest = value;
            }
            highest = value;
            bool is_power_of_two = exp2(floor(log2(value))) == value;
            if (is_power_of_two) {
                sweep_meets = true;
            }
        }
    }

    const struct edge_search *search = run_search(bench);
    double low = edge_search_edge(search, EDGE_LOWER).inside;
    double high = edge_search_edge(search, EDGE_UPPER).inside;
    bool has_same_range = low == lowest && high == highest;
    bool agrees = search->found ? has_same_range : highest == 0;
    if (!agrees) {
        fail_msg("%s, ...: %s %g to %g, not %g to %g", bench->objectives[0].text,
                 search->found ? "met with" : "closest", low, high, lowest, highest);
    }
    assert_in_range(bench->plan.probes.count, bench->plan.sweep_count, RUNS_MAX);

    if (highest == 0) {
        kinds->nowhere++;
    } else if (lowest == 1 && highest == (double)WHOLE_MAX) {
        kinds->everywhere++;
    } else if (!sweep_meets) {
        kinds->between_sweep_values++;
    }
}

static double between(struct stream *stream, double low, double high) {
    return low * pow(high / low, stream_unit(stream));
}

/* Draws the system and the objectives of case number i. */
typedef void draw(struct bench *bench, struct stream *stream, int i);

static struct kinds hold_many(uint64_t seed, draw *draw_one) {
    struct stream stream;
    struct kinds kinds = {0};
    stream_open(&stream, &(struct stream_key){.seed = seed, .purpose = STREAM_TEST});
    for (int i = 0; i < WORLDS; i++) {
        struct bench bench;
        draw_one(&bench, &stream, i);
        hold_against_a_full_scan(&bench, &kinds);
        bench_free(&bench);
    }
    return kinds;
}

/* The throughput rises and may fall again, the response time rises: asked for alone and together. */
static void draw_users(struct bench *bench, struct stream *stream, int i) {
    *bench = (struct bench){.system = {users, .2 * stream_unit(stream), between(stream, 1e-4, .1), 100}};
    bench_open(bench, PLANNER_TERMINALS, 1, WHOLE_MAX);
    double n = between(stream, 1, WHOLE_MAX);
    if (i % 3 != 0) {
        double share = between(stream, .9, 1.05);
        bench_ask(bench, "throughput_tps", '>', share * users(&bench->system, n).throughput_tps);
    }
    if (i % 3 != 1) {
        double other = n * between(stream, .9, 3);
        bench_ask(bench, "response_mean_ms", '<', users(&bench->system, other).response_ms);
    }
}

static void users_are_found_as_by_a_full_scan(void **state) {
    (void)state;
    struct kinds kinds = hold_many(1, draw_users);
    assert_true(kinds.everywhere > 50 && kinds.nowhere > 50 && kinds.between_sweep_values > 50);
}

/* More CPUs make it faster and leave more of them idle. */
static void draw_cpus(struct bench *bench, struct stream *stream, int i) {
    (void)i;
    *bench = (struct bench){.system = {cpus, between(stream, 1, 50), between(stream, 1, 50), 0}};
    bench_open(bench, PLANNER_CPUS, 1, WHOLE_MAX);
    double n = between(stream, 1, 12);
    double other = n * between(stream, .9, 3);
    bench_ask(bench, "response_mean_ms", '<', 1.001 * cpus(&bench->system, n).response_ms);
    bench_ask(bench, "cpu_utilization", '>', .999 * cpus(&bench->system, other).utilization);
}

static void cpus_are_found_as_by_a_full_scan(void **state) {
    (void)state;
    struct kinds kinds = hold_many(2, draw_cpus);
    assert_true(kinds.nowhere > 50 && kinds.between_sweep_values > 50);
}

/* --- rates: M/M/1 has more than `min` commits a second from there on, and responses below R until c - 1 / R --- */

enum { RATE_RUNS_MAX = 50 };
#define WIDTH 1.0151 /* of what the search leaves open, and what rounding adds */

static void assert_edge(struct plan_edge edge, double expected) {
    double low = fmin(edge.inside, edge.outside), high = fmax(edge.inside, edge.outside);
    if (!(low <= expected && expected <= high && high <= low * WIDTH)) {
        fail_msg("%g is not between %g and %g, or they are far apart", expected, edge.inside, edge.outside);
    }
}

static void rates_have_two_edges(void **state) {
    (void)state;
    struct stream stream;
    size_t found = 0;
    stream_open(&stream, &(struct stream_key){.seed = 3, .purpose = STREAM_TEST});
    for (int i = 0; i < WORLDS; i++) {
        struct bench bench = {.system = {arrivals, .c = between(&stream, 50, 5000)}};
        double max = bench.system.c * between(&stream, .1, .99);
        double min = max * between(&stream, .3, 1.1);
        bench_open(&bench, PLANNER_ARRIVAL_RATE, i % 2 == 0 ? 1 : between(&stream, 1, 1e4), 1e4);
        bench_ask(&bench, "throughput_tps", '>', min);
        bench_ask(&bench, "response_mean_ms", '<', 1e3 / (bench.system.c - max));
        const struct edge_search *search = run_search(&bench);
        if (search->found) {
            assert_edge(edge_search_edge(search, EDGE_LOWER), min);
            assert_edge(edge_search_edge(search, EDGE_UPPER), max);
            found++;
        }
        assert_true(search->found || min * WIDTH > max);
        assert_in_range(bench.plan.probes.count, 1, RATE_RUNS_MAX);
        bench_free(&bench);
    }
    assert_in_range(found, WORLDS / 2, WORLDS - 1);
}

/* If no rate meets the objectives, the search ends at the closest one: the server's capacity, or the lower bound. */
static void the_closest_is_found(void **state) {
    (void)state;
    struct bench bench = {.system = {arrivals, .c = 110}};
    bench_open(&bench, PLANNER_ARRIVAL_RATE, 1, 1e4);
    bench_ask(&bench, "throughput_tps", '>', 200);
    const struct edge_search *search = run_search(&bench);
    assert_true(!search->found);
    assert_edge(edge_search_edge(search, EDGE_UPPER), 110);
    bench_free(&bench);
    bench = (struct bench){.system = {arrivals, .c = 110}};
    bench_open(&bench, PLANNER_ARRIVAL_RATE, 60, 1e4);
    bench_ask(&bench, "response_mean_ms", '<', 5);
    search = run_search(&bench);
    assert_true(!search->found && edge_search_edge(search, EDGE_UPPER).inside == 1);
    assert_in_range(bench.plan.probes.count, 7, 8); /* 60 halved to 1, and hardly more */
    bench_free(&bench);
}

/* An upper limit also holds at lower rates, so the search does not try them. */
static void nothing_is_tried_in_vain(void **state) {
    (void)state;
    struct bench bench = {.system = {arrivals, .c = 110}};
    bench_open(&bench, PLANNER_ARRIVAL_RATE, 60, 1e4);
    bench_ask(&bench, "response_mean_ms", '<', 100);
    const struct edge_search *search = run_search(&bench);
    assert_edge(edge_search_edge(search, EDGE_UPPER), 100);
    assert_true(edge_search_edge(search, EDGE_LOWER).inside == 60 && edge_search_edge(search, EDGE_LOWER).outside == 0);
    assert_int_equal(bench.plan.probes.count, 2 + 4); /* 60, 120, then four trials */
    bench_free(&bench);
}

/* The runs for the figures come after the first look at the failures, and may move the array of probes. */
static void a_failed_run_is_found_again_after_the_probes_move(void **state) {
    (void)state;
    struct probe before = {.value = 4, .outcome.end = PROBE_LOST};
    struct probe moved = before;
    struct plan plan = {.probes = {.items = &before, .count = 1}};
    struct answer answer = {0};
    plan_find_failures(&plan, &answer);

    plan.probes.items = &moved;
    plan_find_failures(&plan, &answer);
    assert_true(answer.failed == &moved);
}

TEST_GROUP(search, cmocka_unit_test(a_failed_run_is_found_again_after_the_probes_move),
           cmocka_unit_test(users_are_found_as_by_a_full_scan), cmocka_unit_test(cpus_are_found_as_by_a_full_scan),
           cmocka_unit_test(rates_have_two_edges), cmocka_unit_test(the_closest_is_found),
           cmocka_unit_test(nothing_is_tried_in_vain))
