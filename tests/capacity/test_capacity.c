/* test_capacity.c - `ccsim plan` against what is known exactly.
 *
 * The hot row under locking is a single server: only the holder of its lock can work. With Poisson arrivals it is M/G/1
 * with the service S = eight accesses of exp(1 ms) and a log force of 1 ms:
 *   mean        E S = 9 ms, E S^2 = 8 + 81 = 89 ms^2; response E S + L E S^2 / (2 (1 - L E S))  (Pollaczek, Khinchine)
 *   percentile  P(response > t) = C M(h) e^(-h t) for all but small t, where M(h) = e^h (1 - h)^-8 is the transform of S,
 *               h solves L (M(h) - 1) = h, and C = (1 - L E S) / (L M'(h) - 1)  (Cramer, Lundberg)
 * and at most 1 / E S = 111.1 a second. Prices are those of tests/configs/six_on_hot_row.ini. */
#include <jansson.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/support/harness.h"

#define HOT_ROW                                                                                      \
    "[experiment]\nalgorithm = 2pl\nwarmup = 10s\nduration = 200s\nreplications = 5\ncertify = no\n" \
    "[system]\nterminals = 16\ncpus = 8\n[cost]\ncpu_access = exp(1ms)\nlog_force = 1ms\n"           \
    "[workload]\nname = hot_row\n"

static json_t *plan(const char *config, const char *arguments) {
    char path[512], command[1024];
    snprintf(path, sizeof path, "%s/plan.ini", test_directory());
    FILE *file = fopen(path, "w");
    assert_non_null(file);
    fputs(config, file);
    assert_int_equal(fclose(file), 0);

    snprintf(command, sizeof command, "%s plan %s --json --quiet -j1 %s", test_program(), path, arguments);
    FILE *pipe = popen(command, "r");
    assert_non_null(pipe);
    json_error_t error;
    json_t *object = json_loadf(pipe, 0, &error);
    int end = pclose(pipe);
    if (object == NULL || end != 0) {
        fail_msg("%s: %s (end %d)", command, error.text, end);
    }
    return object;
}

static const json_t *answer(const json_t *object, size_t number) {
    return json_array_get(json_object_get(object, "answers"), number);
}

static double real(const json_t *object, const char *key) { return json_number_value(json_object_get(object, key)); }

static const char *worst(const json_t *of, const char *key) {
    return json_string_value(json_object_get(json_array_get(json_object_get(of, "limits"), 0), key));
}

/* --- M/G/1; times in ms, `rate` per ms --- */

static double transform(double h) { return exp(h) * pow(1 - h, -8); }

static double mean_response(double rate) { return 9 + rate * 89 / (2 * (1 - 9 * rate)); }

static double p99_response(double rate) {
    double low = 1e-9, high = .999;
    for (int i = 0; i < 200; i++) {
        double h = (low + high) / 2;
        if (rate * (transform(h) - 1) < h) {
            low = h;
        } else {
            high = h;
        }
    }
    double h = low, slope = transform(h) * (1 + 8 / (1 - h));
    double factor = (1 - 9 * rate) / (rate * slope - 1) * transform(h);
    return log(factor / .01) / h;
}

/* The rate, per second, at which the response has that value. */
static double rate_at(double (*response)(double), double value) {
    double low = .02, high = 1 / 9. - 1e-9;
    for (int i = 0; i < 200; i++) {
        double middle = (low + high) / 2;
        if (response(middle) < value) {
            low = middle;
        } else {
            high = middle;
        }
    }
    return low * 1e3;
}

static void the_oracle_itself(void **state) {
    (void)state;
    assert_near(rate_at(mean_response, 50), 82 / .827, 1e-6); /* solved by hand */
    assert_near(rate_at(p99_response, 1e6), 111.1, .02);
}

static void carries_what_a_single_server_does(void **state) {
    (void)state;
    const struct {
        const char *objective;
        double rate;
        bool is_long;
    } rows[] = {{"--slo 'response_mean_ms < 50' --from 88/s --to 110/s", rate_at(mean_response, 50), false},
                {"--slo 'response_p99_ms < 100' --from 75/s --to 100/s", rate_at(p99_response, 100), false},
                {"--slo 'response_p99_ms < 1s'", rate_at(p99_response, 1000), true}};

    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        if (rows[i].is_long && !test_long()) {
            continue;
        }
        json_t *object = plan(HOT_ROW, rows[i].objective);
        const json_t *found = answer(object, 0);
        double edge = real(found, "edge");
        double low = real(found, "low");
        double high = real(found, "high");
        if (!(fabs(edge / rows[i].rate - 1) <= .02)) {
            fail_msg("%s: %g, not %g", rows[i].objective, edge, rows[i].rate);
        }

        assert_true(low < edge && edge < high && high / low < 1.1);
        assert_true(real(found, "value") < edge && real(found, "value") > .92 * edge);
        assert_string_equal(worst(found, "kind"), "rows");
        assert_contains(worst(found, "name"), "row 1 of counters (100%");
        assert_contains(json_string_value(json_object_get(object, "sentence")), "wait for row 1 of counters");
        json_decref(object);
    }
}

/* Whole numbers whose answer is exact. */
static void whole_numbers_are_exact(void **state) {
    (void)state;
    static const struct {
        const char *arguments, *kind;
        double value, other_end;
    } rows[] = {
        /* N terminals take turns: a response is N x 9 ms */
        {"--vary system.terminals --slo 'response_mean_ms < 50'", "rows", 5, 0},
        /* each connection commits 111 times a second */
        {"--vary system.mpl --slo 'throughput_tps > 500' --slo 'active_mean <= 11' --set workload.hot_rows=0 "
         "--set cost.cpu_access=1.125ms --set cost.log_force=0",
         "admission", 5, 11},
        /* twelve terminals that never meet keep twelve CPUs busy: half of 24 */
        {"--vary system.cpus --slo 'cpu_utilization <= 50%' --set system.terminals=12 --set workload.hot_rows=0 "
         "--set cost.log_force=0",
         NULL, 24, 0},
        /* and queue at fewer: three rounds of 8 ms at four CPUs */
        {"--vary system.cpus --slo 'response_mean_ms < 25' --set system.terminals=12 --set workload.hot_rows=0 "
         "--set cost.log_force=0",
         "station", 4, 0},
        /* 96 ms of work, shared by c CPUs, is a response of 96 / c ms: 19.2 at 5, 13.7 at 7, 12 at 8 */
        {"--vary system.cpus --slo 'response_mean_ms < 20' --slo 'response_mean_ms > 13' --set system.terminals=12 "
         "--set workload.hot_rows=0 --set cost.log_force=0",
         "station", 5, 7},
        /* terminals that never meet commit 125 times a second each: 625 at 5, 750 at 6 */
        {"--vary system.terminals --slo 'throughput_tps > 700' --slo 'active_mean <= 7' --set workload.hot_rows=0 "
         "--set system.cpus=unlimited",
         NULL, 6, 7}};

    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        char arguments[512];
        snprintf(arguments, sizeof arguments,
                 "%s --set experiment.replications=2 --set experiment.duration=%ds --set experiment.warmup=1s",
                 rows[i].arguments, test_long() ? 15 : 4);
        json_t *object = plan(HOT_ROW, arguments);

        const json_t *found = answer(object, 0);
        assert_near(real(found, "value"), rows[i].value, 0);
        assert_near(real(found, "low"), rows[i].value, 0);
        assert_near(real(found, "met_up_to"), rows[i].other_end, 0);
        assert_true(json_is_false(json_object_get(found, "search_ended")));
        if (rows[i].kind != NULL) {
            assert_string_equal(worst(found, "kind"), rows[i].kind);
        } else {
            assert_int_equal(json_array_size(json_object_get(found, "limits")), 0);
        }
        json_decref(object);
    }
}

#define SHORT "--set experiment.replications=2 --set experiment.duration=10s --set experiment.warmup=1s "

/* A search that reaches a bound says so, and does not extrapolate. */
static void bounds_are_told(void **state) {
    (void)state;
    json_t *object = plan(HOT_ROW, SHORT "--slo 'response_mean_ms < 500' --from 10/s --to 40/s");
    assert_true(json_is_true(json_object_get(answer(object, 0), "search_ended")));
    assert_near(real(answer(object, 0), "value"), 40, 0);
    assert_contains(json_string_value(json_object_get(object, "sentence")), "The search ended at 40:");
    json_decref(object);
    object = plan(HOT_ROW, SHORT "--slo 'response_mean_ms < 5' --from 10/s --to 40/s");
    assert_true(json_is_false(json_object_get(answer(object, 0), "found")));
    assert_true(json_is_null(json_object_get(answer(object, 0), "value")));
    assert_true(json_is_null(json_object_get(object, "best")));
    assert_contains(json_string_value(json_object_get(object, "sentence")), "Nothing that was tried meets");
    json_decref(object);
}

#define TWICE "--set experiment.replications=2 --set experiment.duration=100s "

/* Below saturation, the throughput equals the rate, so `throughput_tps > 70` holds from 70 a second on. The range ends
 * where the responses are too long, or the row is saturated. All of that lies between 64 and 128. */
static void what_gets_easier_begins_somewhere(void **state) {
    (void)state;
    const struct {
        const char *objectives;
        double from, to;
    } rows[] = {{TWICE "--slo 'throughput_tps > 70' --slo 'response_mean_ms < 50'", 70, rate_at(mean_response, 50)},
                {TWICE "--slo 'throughput_tps > 100' --set system.arrival_rate=105/s", 100, 111.1},
                {TWICE "--slo 'throughput_tps > 100' --set system.arrival_rate=20/s", 100, 111.1}};
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        json_t *object = plan(HOT_ROW, rows[i].objectives);
        const json_t *found = answer(object, 0);
        assert_near(real(found, "met_from"), rows[i].from, .02 * rows[i].from);
        assert_near(real(found, "edge"), rows[i].to, .03 * rows[i].to);
        assert_contains(json_string_value(json_object_get(object, "sentence")), " to ");
        json_decref(object);
    }
}

/* Nothing meets the objectives, and the sentence says so in these words; gives where the answer was measured. */
static double assert_nowhere_met(const char *arguments, const char *words) {
    json_t *object = plan(HOT_ROW, arguments);
    double measured_at = real(answer(object, 0), "measured_at");
    assert_true(json_is_false(json_object_get(answer(object, 0), "found")));
    assert_contains(json_string_value(json_object_get(object, "sentence")), words);
    json_decref(object);
    return measured_at;
}

/* A throughput above the capacity is never met, and the sentence names the closest rate. */
static void what_nothing_meets_is_told_with_the_closest(void **state) {
    (void)state;
    assert_near(assert_nowhere_met(TWICE "--slo 'throughput_tps > 150'", "closest: 2pl with 11"), 111.1, 111.1 * .03);
}

/* In short runs the responses of one replication are too long before the other has enough arrivals: no value is good for both. */
static void what_only_single_replications_meet_is_not_met(void **state) {
    (void)state;
    assert_nowhere_met(SHORT "--slo 'throughput_tps > 95' --slo 'response_mean_ms < 50'",
                       "response_mean < 50 ms in all runs; ");
}

/* An objective that says nothing of time is met only as far as the system keeps up: 111 a second. */
static void a_growing_backlog_is_no_capacity(void **state) {
    (void)state;
    json_t *object = plan(HOT_ROW, SHORT "--max-abort-rate 5% --set experiment.duration=100s");
    assert_near(real(answer(object, 0), "edge"), 111.1, 111.1 * .04);
    json_decref(object);
}

/* Optimistic control is limited by what it aborts, a small connection pool by its own size; today's rate is compared. */
static void limits_are_named(void **state) {
    (void)state;
    json_t *object =
        plan(HOT_ROW, SHORT "--slo 'response_mean_ms < 100' --set algorithm=occ --set system.arrival_rate=20/s");
    const json_t *found = answer(object, 0);
    assert_string_equal(worst(found, "kind"), "aborts");
    assert_contains(worst(found, "name"), "row 1 of counters (validation)");
    assert_near(real(found, "headroom"), real(found, "value") / 20 - 1, 1e-6);
    json_decref(object);
    object = plan(HOT_ROW, SHORT "--slo 'response_mean_ms < 100' --set system.mpl=1 --set workload.hot_rows=0");
    assert_string_equal(worst(answer(object, 0), "kind"), "admission");
    json_decref(object);
}

#define POSTGRES_SQL "[experiment]\nalgorithm = postgres\n[workload]\nname = sql\n[sql]\n"

static void equally_hot_rows_get_their_true_share_with_each_seed(void **state) {
    (void)state;
    static const char config[] = POSTGRES_SQL
        "CREATE TABLE till (id int PRIMARY KEY, cents int);\n"
        "INSERT INTO till VALUES (1, 0), (2, 0), (3, 0), (4, 0);\n-- transaction pay\n\\set t random(1, 4)\nBEGIN;\n"
        "UPDATE till SET cents = cents + 1 WHERE id = :t;\n\\sleep 50 ms\nCOMMIT;\n";
    static const char *const arguments[] = {"--p99 1s --from 40 --to 50 -T 40s --seed 1",
                                            "--p99 1s --from 40 --to 50 -T 40s --seed 2"};
    for (size_t i = 0; i < sizeof arguments / sizeof arguments[0]; i++) {
        json_t *object = plan(config, arguments[i]);
        assert_contains(worst(answer(object, 0), "name"), "4 rows of till (25% of all waits");
        json_decref(object);
    }
}

/* With a longer sleep, over a tenth of the bills fail. The plan tries such a sleep only to measure its effect. */
static void errors_at_higher_costs_give_no_warning(void **state) {
    (void)state;
    static const char config[] = POSTGRES_SQL
        "CREATE TABLE invoice (id int PRIMARY KEY);\nINSERT INTO invoice VALUES (1);\n"
        "-- transaction bill\nBEGIN;\nSELECT max(id) + 1 AS n FROM invoice \\gset\nSELECT pg_sleep(0.01);\n"
        "INSERT INTO invoice VALUES (:n);\nCOMMIT;\n";
    json_t *object = plan(config, "--p99 100ms --to 8.2 --cpus 8 --round-trip 0.2ms --log-force 1ms");
    assert_near(real(answer(object, 0), "value"), 8.2, 0);
    char *words = json_dumps(object, 0);
    assert_null(strstr(words, "failed because"));
    free(words);
    json_decref(object);
}

TEST_GROUP(capacity, cmocka_unit_test(equally_hot_rows_get_their_true_share_with_each_seed),
           cmocka_unit_test(errors_at_higher_costs_give_no_warning), cmocka_unit_test(the_oracle_itself),
           cmocka_unit_test(carries_what_a_single_server_does), cmocka_unit_test(whole_numbers_are_exact),
           cmocka_unit_test(bounds_are_told), cmocka_unit_test(what_gets_easier_begins_somewhere),
           cmocka_unit_test(what_nothing_meets_is_told_with_the_closest),
           cmocka_unit_test(what_only_single_replications_meet_is_not_met),
           cmocka_unit_test(a_growing_backlog_is_no_capacity), cmocka_unit_test(limits_are_named))
