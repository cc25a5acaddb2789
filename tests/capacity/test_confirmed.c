/* test_confirmed.c - whole plans on simulated servers whose true capacity is known.
 *
 * CCSIM_FIRST_SEED=N chooses other cases. `make check-long` runs ten times as many. */
#include <fcntl.h>
#include <jansson.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "sim/capacity/plan/planner.h"
#include "tests/support/harness.h"
#include "tests/support/toy_server.h"

enum { CASES = 200, BUDGET_S = 140 };

struct toy_case {
    uint64_t seed;
    struct toy_server server;
    double quantile; /* 0: the mean */
    double limit_s;
    double only_rate; /* 0: search */
};

struct toy_answer {
    double value;
    double needed_s;
};

static struct toy_answer run_planner(const struct planner_request *request) {
    struct text path = {0};
    text_add(&path, "%s/answer.json", test_directory());
    fflush(stdout);
    int terminal = dup(STDOUT_FILENO);
    int file = open(path.bytes, O_WRONLY | O_CREAT | O_EXCL, 0600);
    assert_true(terminal >= 0 && file >= 0);
    dup2(file, STDOUT_FILENO);
    enum exit_code end = planner_run(request);
    dup2(terminal, STDOUT_FILENO);
    close(terminal);
    close(file);

    json_t *json = json_load_file(path.bytes, 0, NULL);
    assert_non_null(json);
    struct toy_answer answer = {
        .value = json_number_value(json_object_get(json, "value")),
        .needed_s = json_number_value(json_object_get(json_object_get(json, "server"), "search_time_needed_s"))};
    assert_int_equal(end, answer.value > 0 ? EXIT_CODE_DONE : EXIT_CODE_BROKEN);

    json_decref(json);
    unlink(path.bytes);
    text_free(&path);
    return answer;
}

static struct objective objective_of(const struct toy_case *toy) {
    char words[64];
    if (toy->quantile == 0) {
        snprintf(words, sizeof words, "response_mean < %f", 1e3 * toy->limit_s);
    } else {
        snprintf(words, sizeof words, "p%.0f < %f", 100 * toy->quantile, 1e3 * toy->limit_s);
    }

    struct objective objective;
    struct text error = {0};
    assert_true(planner_objective_parse(words, 0, &objective, &error));
    return objective;
}

static struct toy_answer plan(const struct toy_case *toy, double budget_s) {
    struct text config = {0};
    text_add(&config, "[experiment]\nalgorithm = 2pl\n[workload]\nname = hot_row\n[system]\n");
    if (toy->server.think_s > 0) {
        text_add(&config, "terminals = 1\nthink_time = exp(%.0fus)\n", 1e6 * toy->server.think_s);
    } else {
        text_add(&config, "arrival_rate = 1/s\n");
    }

    const char *file = "toy.ini";
    struct experiment_request experiment = {
        .files = &file, .file_count = 1, .text = config.bytes, .has_seed = true, .seed = toy->seed};
    struct runner_server server = {.context = &toy->server, .measure = toy_server_measure, .facts.server = "toy"};
    struct objective objective = objective_of(toy);
    struct planner_request request = {.experiment = &experiment,
                                      .vary = PLANNER_ARRIVAL_RATE,
                                      .objectives = &objective,
                                      .objective_count = 1,
                                      .quiet = true,
                                      .json = true,
                                      .requires_met = true,
                                      .server = &server,
                                      .skips_simulation = true,
                                      .budget_s = budget_s};
    if (toy->server.think_s > 0) {
        request.vary = PLANNER_TERMINALS;
        request.to = TOY_CLIENTS_MAX;
    } else if (toy->only_rate > 0) {
        request.from = request.to = toy->only_rate;
        request.from_text = request.to_text = "given";
    }

    struct toy_answer answer = run_planner(&request);
    objective_free(&objective);
    text_free(&config);
    return answer;
}

/* ---- Seeded cases ---- */

/* Uniform on a logarithmic scale. */
static double between(struct stream *stream, double low, double high) {
    return low * pow(high / low, stream_unit(stream));
}

/* Stalls, a slow type and think times each occur in a third of the cases, in any combination. */
static struct toy_case draw_case(uint64_t seed) {
    static const double quantiles[] = {.99, .99, .99, .95, .5, 0};
    struct stream stream;
    stream_open(&stream, &(struct stream_key){.seed = seed});

    struct toy_case toy = {.seed = seed};
    struct toy_server *server = &toy.server;
    server->hold_s = 1 / between(&stream, 3, 500);
    server->random_share = stream_unit(&stream);
    server->noise = .2 * stream_unit(&stream);
    toy.quantile = quantiles[stream_below(&stream, sizeof quantiles / sizeof *quantiles)];
    toy.limit_s = server->hold_s * between(&stream, 8, 100);

    if (stream_below(&stream, 3) == 0) {
        server->stall_s = between(&stream, .05, 1);
        server->stall_gap_s = between(&stream, 5, 40);
    }
    if (stream_below(&stream, 3) == 0) {
        server->slow_share = between(&stream, .001, .05);
        server->slow_s = between(&stream, .5, 60);
    }
    if (stream_below(&stream, 3) == 0) {
        server->think_s = fmin(between(&stream, .2, 20), server->hold_s * (double)TOY_CLIENTS_MAX / 2);
    }
    return toy;
}

static bool meets(const struct toy_case *toy, double load) {
    return toy_server_meets(&toy->server, load, toy->quantile, toy->limit_s);
}

/* Whether half of the budget holds three think times, and 300 transactions at 70% of the true capacity. The planner's
 * own opinion plays no part in this. */
static bool can_be_long_enough(const struct toy_case *toy) {
    double check_s = (double)BUDGET_S / 2.;
    double rate = 300 / check_s / .7;
    if (3 * toy->server.think_s > check_s || rate * toy->server.hold_s >= 1) {
        return false;
    }
    if (toy->server.think_s > 0) {
        return meets(toy, rate * (toy->server.think_s + toy->server.hold_s));
    }
    return meets(toy, rate);
}

static void confirmed_values_are_true_and_near_the_capacity(void **state) {
    (void)state;
    const char *chosen = getenv("CCSIM_FIRST_SEED");
    uint64_t first = chosen != NULL ? strtoull(chosen, NULL, 10) : test_seed(1);
    uint64_t cases = test_long() ? 10 * CASES : CASES;
    int confirmed = 0;
    int wrong = 0;
    int feasible = 0;
    int near = 0;

    for (uint64_t seed = first; seed < first + cases; seed++) {
        struct toy_case toy = draw_case(seed);
        double value = plan(&toy, BUDGET_S).value;
        bool is_true = value > 0 && meets(&toy, value);
        if (value > 0) {
            confirmed++;
        }
        if (value > 0 && !is_true) {
            wrong++;
        }
        if (can_be_long_enough(&toy)) {
            feasible++;
            if (is_true && !meets(&toy, value / .7)) {
                near++;
            }
        }
    }

    print_message("%d of %d confirmed values are wrong; %d of %d cases reach 70%%\n", wrong, confirmed, near, feasible);
    assert_in_range(feasible, cases / 2, cases);

    /* At most 2% may be wrong. The count depends on the seed, so it gets one standard deviation more. */
    double wrong_max = .02 * confirmed;
    assert_true(wrong <= wrong_max + sqrt(wrong_max));
    assert_true(near >= .8 * feasible);
}

/* ---- Single causes ---- */

static void a_rate_just_above_the_capacity_is_never_confirmed(void **state) {
    (void)state;
    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct toy_case toy = {.seed = seed, .server.hold_s = .1, .quantile = .5, .limit_s = 60, .only_rate = 10.2};
        assert_true(plan(&toy, BUDGET_S).value == 0);
        toy.only_rate = 6;
        assert_true(plan(&toy, BUDGET_S).value == 6);
    }
}

static void the_advised_time_is_enough(void **state) {
    (void)state;
    static const struct toy_case cases[] = {
        {.server.hold_s = .01, .quantile = .99, .limit_s = 1, .only_rate = 1},
        {.server = {.hold_s = .001, .think_s = 60}, .quantile = .5, .limit_s = 1},
        {.server = {.hold_s = .001, .slow_share = 1, .slow_s = 9}, .quantile = .5, .limit_s = 20, .only_rate = 10},
        {.server.hold_s = .5, .quantile = .99, .limit_s = 10}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct toy_answer first = plan(&cases[i], BUDGET_S);
        assert_true(first.value == 0);
        assert_in_range(first.needed_s, BUDGET_S, 10 * BUDGET_S);
        assert_true(plan(&cases[i], first.needed_s).value > 0);
    }
}

static void a_search_that_runs_out_of_time_asks_for_more(void **state) {
    (void)state;
    for (uint64_t seed = 1; seed <= 40; seed++) {
        struct toy_case toy = {.seed = seed, .server = {.hold_s = .02, .think_s = 2}, .quantile = .99, .limit_s = .3};
        struct toy_answer answer = plan(&toy, 14);
        assert_true(answer.value > 0 || answer.needed_s > 14);
    }
}

/* The limit is longer than the budget, so no run can see that the slow transactions miss it. */
static void a_distant_limit_is_confirmed_only_if_nothing_hangs(void **state) {
    (void)state;
    struct toy_case toy = {.server = {.hold_s = .001, .slow_s = 1e4}, .quantile = .99, .limit_s = 600, .only_rate = 20};
    assert_true(plan(&toy, BUDGET_S).value == 20);
    toy.server.slow_share = .015;
    assert_true(plan(&toy, BUDGET_S).value == 0);
}

TEST_GROUP(confirmed, cmocka_unit_test(confirmed_values_are_true_and_near_the_capacity),
           cmocka_unit_test(a_rate_just_above_the_capacity_is_never_confirmed),
           cmocka_unit_test(a_search_that_runs_out_of_time_asks_for_more), cmocka_unit_test(the_advised_time_is_enough),
           cmocka_unit_test(a_distant_limit_is_confirmed_only_if_nothing_hangs))
