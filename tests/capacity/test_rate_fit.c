/* test_rate_fit.c - calibrates on simulated servers, whose CPUs and costs are known. */
#include "sim/capacity/calibration/rate_fit.h"

#include <inttypes.h>
#include <math.h>

#include "sim/experiments/preload/preload.h"
#include "tests/support/harness.h"

#define US INT64_C(1000)

struct simulated_server {
    int64_t cpus, clients_max;
    bool is_remote;
};

/* The proportions differ from the fit's first guess. */
static struct cost_settings true_costs(bool is_remote) {
    int64_t round_trip_ns = is_remote ? 300 * US : 0;
    int64_t client_ns = is_remote ? 0 : 12 * US;
    return (struct cost_settings){.round_trip = distribution_constant(round_trip_ns),
                                  .cpu_client = distribution_constant(client_ns),
                                  .cpu_message = distribution_lognormal(30 * US, .5),
                                  .cpu_statement = distribution_lognormal(120 * US, .5),
                                  .cpu_wake = distribution_lognormal(15 * US, .5),
                                  .cpu_resume = distribution_lognormal(70 * US, .5),
                                  .wake = distribution_constant(8 * US),
                                  .cpu_move = distribution_constant(20 * US),
                                  .cpu_crowd = distribution_constant(400),
                                  .cpu_waiter = distribution_constant(2 * US)};
}

/* A message of 3 ms stands for the statement that computes, because simulating its join would take long. */
static double measure(struct simulated_server server, const struct rate_curve *probes, enum rate_kind kind,
                      int64_t clients) {
    bool burns = kind == RATE_BURN;
    enum rate_kind simulated = burns ? RATE_PING : kind;
    int64_t duration_ns = burns ? 1500000 * US : 200000 * US;
    struct run_spec spec = rate_curve_spec(&probes[simulated], probes, clients, duration_ns);
    spec.system.cpus = server.cpus;
    spec.cost = true_costs(server.is_remote);
    if (burns) {
        spec.cost.cpu_message = distribution_lognormal(3000 * US, .1);
    }

    struct run_result result;
    preload_simulate(&spec, &result);
    assert_int_equal(result.status, RUN_OK);
    double rate = 1e9 * (double)(result.commits + result.rollbacks) / (double)spec.duration_ns;
    run_result_free(&result);
    return rate;
}

static void survey(struct simulated_server server, struct rate_curve *probes, enum rate_kind kind) {
    probes[kind].is_remote = server.is_remote;
    for (size_t i = 0; i < probes[kind].points.count; i++) {
        struct rate_point *point = &probes[kind].points.items[i];
        point->measured = measure(server, probes, kind, point->clients);
    }
}

static void free_probes(struct rate_curve *probes) {
    for (enum rate_kind kind = 0; kind < RATE_OWN; kind++) {
        rate_curve_free(&probes[kind]);
    }
}

static struct rate_cpus count(struct simulated_server server) {
    struct rate_curve probes[RATE_OWN];
    rate_curve_load_probes(probes, "postgres", server.clients_max, false);
    survey(server, probes, RATE_PING);
    survey(server, probes, RATE_BURN);
    struct rate_cpus cpus = rate_cpus_count(probes);
    free_probes(probes);
    return cpus;
}

static void counts_the_cpus(void **state) {
    (void)state;
    for (int64_t cpus = 1; cpus <= 64; cpus *= 4) {
        struct rate_cpus local = count((struct simulated_server){cpus, 128, false});
        struct rate_cpus remote = count((struct simulated_server){cpus, 128, true});
        print_message("%" PRId64 " CPUs: counted %" PRId64 ", and %" PRId64 " from another machine\n", cpus,
                      local.count, remote.count);
        assert_near(local.count, cpus, .15 * (double)cpus);
        assert_near(remote.count, cpus, .15 * (double)cpus);
        assert_int_equal(local.origin, RATE_CPUS_COUNTED);
        assert_int_equal(remote.origin, RATE_CPUS_COUNTED);
    }
}

static void too_few_clients_give_a_lower_bound(void **state) {
    (void)state;
    struct rate_cpus cpus = count((struct simulated_server){64, 32, false});
    struct text words = {0};
    rate_cpus_describe(cpus, &words);
    assert_in_range(cpus.count, 29, 32);
    assert_contains(words.bytes, "at least");
    text_free(&words);
}

static void one_noisy_round_does_not_change_the_count(void **state) {
    (void)state;
    char rows[] = RATE_HEADER "\npostgres,burn,1,150,0,no,1\npostgres,burn,8,900,0,no,1\npostgres,burn,1,300,0,no,1\n"
                              "postgres,burn,8,590,0,no,1\npostgres,burn,1,310,0,no,1\npostgres,burn,8,600,0,no,1\n";
    struct csv runs = {0};
    struct rate_curve probes[RATE_OWN] = {[RATE_BURN].name = "burn"};
    csv_parse(&runs, rows, "probes.csv");
    rate_curve_read(&probes[RATE_BURN], &runs.cells, "postgres");
    assert_int_equal(rate_cpus_count(probes).count, 2);
    csv_free(&runs);
    free_probes(probes);
}

static int64_t count_rates(double with_1, double with_8, double with_32, double with_128) {
    struct rate_point points[] = {{1, with_1, 0}, {8, with_8, 0}, {32, with_32, 0}, {128, with_128, 0}};
    struct rate_curve probes[RATE_OWN] = {[RATE_BURN].points = {.items = points, .count = 4}};
    return rate_cpus_count(probes).count;
}

static void one_odd_point_does_not_change_the_count(void **state) {
    (void)state;
    assert_int_equal(count_rates(100, 590, 1200, 1200), 12); /* CPUs that slow down under load */
    assert_int_equal(count_rates(172, 340, 440, 350), 2);    /* measured on a noisy machine with two CPUs */
}

/* The fit has seen neither 4 nor 48 clients. */
static void check_fit(struct simulated_server server) {
    static const enum rate_kind predicted[] = {RATE_COLD, RATE_HOT, RATE_NAP};
    struct rate_curve probes[RATE_OWN];
    rate_curve_load_probes(probes, "postgres", server.clients_max, false);
    for (enum rate_kind kind = 0; kind < RATE_OWN; kind++) {
        survey(server, probes, kind);
    }

    struct text errors = {0};
    struct rate_fit fit = {.probes = probes, .errors = &errors};
    rate_fit_server(&fit);
    assert_int_equal(fit.end, EXIT_CODE_DONE);

    double worst = 0;
    for (size_t i = 0; i < sizeof predicted / sizeof *predicted; i++) {
        struct rate_curve *curve = &probes[predicted[i]];
        curve->points.count = 2;
        curve->points.items[0].clients = 4;
        curve->points.items[1].clients = 48;
        rate_fit_predict(&fit, curve);
        survey(server, probes, predicted[i]);
        for (size_t k = 0; k < curve->points.count; k++) {
            worst = fmax(worst, fabs(curve->points.items[k].simulated / curve->points.items[k].measured - 1));
        }
    }
    print_message("%" PRId64 " CPUs: the worst prediction is %.0f%% off\n", server.cpus, 100 * worst);
    assert_true(worst < .2);
    free_probes(probes);
}

static void the_fit_predicts_other_points(void **state) {
    (void)state;
    check_fit((struct simulated_server){16, 128, false});
    if (test_long()) {
        check_fit((struct simulated_server){4, 128, false});
        check_fit((struct simulated_server){64, 128, false});
        check_fit((struct simulated_server){16, 128, true});
    }
}

TEST_GROUP(rate_fit, cmocka_unit_test(counts_the_cpus), cmocka_unit_test(one_odd_point_does_not_change_the_count),
           cmocka_unit_test(too_few_clients_give_a_lower_bound),
           cmocka_unit_test(one_noisy_round_does_not_change_the_count), cmocka_unit_test(the_fit_predicts_other_points))
