/* test_bottleneck_relief.c - tests the named limit of every algorithm by experiment: relieving the limit must raise the
 * throughput, and a row that limits the load must be named. */
#include <math.h>
#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/experiments/analysis/bottleneck.h"
#include "tests/support/runs.h"

#define MACHINE \
    "system.terminals=16 system.cpus=8 cost.cpu_access=exp(100us) cost.log_force=1ms restart.delay=exp(1ms) warmup=30ms "
#define ONE_ROW "workload.accesses=1 workload.hot_rows=1 duration=300ms"
#define READS   "workload.accesses=2 workload.hot_rows=0 workload.write_fraction=0 system.terminals=4 duration=30ms"

constexpr double GAIN_MIN = 1.15;
constexpr double ROW_GAIN_MIN = 3; /* one row limits a load if eight rows gain this much */

struct judged_load {
    const char *algorithm, *settings;
    double tps;
    struct bottleneck limit;
};

static struct judged_load judge(const char *algorithm, const char *settings) {
    struct spec spec;
    SCOPED_TEXT(error);
    assert_true(spec_open(&spec, algorithm, "hot_row"));
    assert_true(spec_set(&spec, MACHINE, &error) && spec_set(&spec, settings, &error));
    spec.run.certify = false;
    spec.run.asks_hotspots = true;
    struct run_result result;
    run_simulate(&spec.run, &result);
    assert_int_equal(result.status, RUN_OK);

    struct bottleneck_evidence evidence = {.read = metric_of_result,
                                           .row = &result,
                                           .algorithm = algorithm,
                                           .growth = (double)NAN,
                                           .hotspots_commits = (double)result.commits};
    if (bottleneck_needs_hotspots(&evidence, &spec.run)) {
        evidence.hotspots = result.hotspots;
    }
    struct judged_load load = {algorithm, settings, runs_tps(&result), bottleneck_judge(&evidence, &spec.run)};
    run_result_free(&result);
    spec_close(&spec);
    return load;
}

static double gain_of(const struct judged_load *load, const char *algorithm, const char *relief) {
    struct run_result result = run_of(algorithm, "hot_row", MACHINE "%s %s", load->settings, relief);
    double gain = runs_tps(&result) / load->tps;
    run_result_free(&result);
    return gain;
}

static bool is_true_limit(const struct judged_load *load) {
    switch (load->limit.cause) {
    case CAUSE_UNCLEAR: return true;
    case CAUSE_CLIENTS: return gain_of(load, load->algorithm, "system.terminals=32") >= GAIN_MIN;
    case CAUSE_CPUS: return gain_of(load, load->algorithm, "system.cpus=16") >= GAIN_MIN;
    case CAUSE_LOG:
    case CAUSE_SERIAL_LOG: /* a shorter flush would relieve a hot row too */
        return gain_of(load, load->algorithm, "workload.hot_rows=8") < ROW_GAIN_MIN;
    default: return gain_of(load, "none", "") >= GAIN_MIN;
    }
}

static void add_failure(const struct judged_load *load, struct text *wrong) {
    text_add(wrong, "%s: %s (%s)\n", load->algorithm, bottleneck_words[load->limit.cause].name, load->limit.place);
}

static void a_row_that_limits_the_load_is_named(void **state) {
    (void)state;
    SCOPED_TEXT(wrong);
    size_t named = 0;
    for (size_t i = 0; i < cc_registry_count; i++) {
        struct judged_load load = judge(cc_registry[i]->name, ONE_ROW);
        bool is_named = strcmp(load.limit.place, "row 1 of counters") == 0;
        bool misses_row = !is_named && gain_of(&load, load.algorithm, "workload.hot_rows=8") >= ROW_GAIN_MIN;
        bool locks_partitions = strcmp(load.algorithm, "hstore") == 0; /* its waits have no row */
        bool is_wrong = locks_partitions ? is_named : misses_row;
        if (is_wrong || !is_true_limit(&load)) {
            add_failure(&load, &wrong);
        }
        if (is_named) {
            named++;
        }
    }
    assert_string_equal(text_string(&wrong), "");
    assert_true(named > cc_registry_count * 3 / 4);
}

/* Only hstore blocks readers. */
static void reads_alone_have_no_conflicts(void **state) {
    (void)state;
    SCOPED_TEXT(wrong);
    for (size_t i = 0; i < cc_registry_count; i++) {
        struct judged_load load = judge(cc_registry[i]->name, READS);
        bool has_no_limit = load.limit.cause == CAUSE_UNCLEAR || load.limit.cause == CAUSE_CLIENTS;
        if (!has_no_limit && strcmp(load.algorithm, "hstore") != 0) {
            add_failure(&load, &wrong);
        }
    }
    assert_string_equal(text_string(&wrong), "");
}

static void the_log_limits_commits_that_take_turns(void **state) {
    (void)state;
    struct judged_load load = judge(
        "occ",
        "algorithm.validation=serial workload.accesses=1 workload.hot_rows=0 workload.write_fraction=1 duration=300ms");
    assert_int_equal(load.limit.cause, CAUSE_SERIAL_LOG);
    assert_true(gain_of(&load, "occ", "cost.log_force=500us") > 1.9);
}

TEST_GROUP(bottleneck_relief, cmocka_unit_test(a_row_that_limits_the_load_is_named),
           cmocka_unit_test(reads_alone_have_no_conflicts), cmocka_unit_test(the_log_limits_commits_that_take_turns))
