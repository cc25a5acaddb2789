/* test_run_key.c - each option that can change a run also changes its key, so a journal never returns the run of another
 * setting.
 *
 * The test sets each row of the option tables to its sample values. If the key stays, the run must stay too: the values
 * of its options, and its simulated outcome. */
#include <string.h>

#include "sim/experiments/config/catalog.h"
#include "sim/experiments/config/own_file.h"
#include "sim/experiments/run/runner_private.h"
#include "sim/experiments/sweep/sweep_sql.h"
#include "tests/support/harness.h"
#include "tests/support/samples.h"

#define COMMON \
    "[experiment]\nreplications = 1\nwarmup = 1ms\nduration = 20ms\n[system]\nterminals = 2\n[cost]\nlog_force = 1ms\n"
/* The set-up makes the switches of SQL matter. */
#define SQL                                                                                           \
    COMMON "[workload]\nname = sql\n[sql]\nCREATE TABLE t (id int PRIMARY KEY, n int);\n"             \
           "INSERT INTO t VALUES (1, 0);\nSET lock_timeout = '1ms';\nSET synchronous_commit = off;\n" \
           "-- transaction add\nBEGIN;\nUPDATE t SET n = n + 1 WHERE id = 1;\n\\sleep 2 ms\nCOMMIT;\n"
#define BANK COMMON "[workload]\nname = bank\nrows = 4\n"

static struct experiment *load(const char *config, const char *algorithm, const char *setting) {
    static const char *const name = "key.ini";
    SCOPED_TEXT(choice);
    SCOPED_TEXT(errors);
    text_add(&choice, "experiment.algorithm=%s", algorithm);
    const char *const sets[] = {choice.bytes, setting};
    struct experiment_request request = {.files = &name,
                                         .file_count = 1,
                                         .text = config,
                                         .sets = sets,
                                         .set_count = setting != NULL ? 2 : 1,
                                         .only_reads_results = true};
    return experiment_load(&request, &errors);
}

/* [sites] is left to the outcome, because one site ignores most of its options. */
static uint64_t run_digest(const struct experiment *experiment) {
    struct point point;
    experiment_point(experiment, 0, &point);
    struct run_spec *spec = &point.spec;
    uint64_t digest = option_digest(spec->algorithm->options, spec->algorithm_options, 0);
    digest = option_digest(spec->workload->options, spec->workload_options, digest);
    digest = option_digest(&system_options, &spec->system, digest);
    digest = option_digest(&cost_options, &spec->cost, digest);
    digest = option_digest(&restart_options, &spec->restart, digest);

    struct run_result result;
    SCOPED_TEXT(outcome);
    run_simulate(spec, &result);
    runner_add_outcome(&point, &result, experiment_facts(experiment)->histograms, &outcome);
    run_result_free(&result);
    point_free(&point);
    return text_digest(digest, outcome.bytes);
}

/* Returns the number of values that changed the key. */
static size_t walk(const char *config, const char *algorithm, const char *section, const struct option_table *table) {
    struct experiment *base = load(config, algorithm, NULL);
    assert_non_null(base);
    uint64_t base_digest = run_digest(base);

    size_t changes = 0;
    for (size_t i = 0; table != NULL && i < table->count; i++) {
        SCOPED_TEXT(values);
        samples_add(&table->options[i], &values);
        char *rest;
        for (char *value = strtok_r(values.bytes, " ", &rest); value != NULL; value = strtok_r(NULL, " ", &rest)) {
            SCOPED_TEXT(setting);
            text_add(&setting, "%s.%s=%s", section, table->options[i].name, value);
            struct experiment *changed = load(config, algorithm, setting.bytes);
            if (changed == NULL) {
                continue; /* the sample does not suit this option */
            }

            if (experiment_run_key(changed, 0, 1) != experiment_run_key(base, 0, 1)) {
                changes++;
            } else if (run_digest(changed) != base_digest) {
                fail_msg("%s changes a run of %s, but not its key", setting.bytes, algorithm);
            }
            experiment_free(changed);
        }
    }
    experiment_free(base);
    return changes;
}

static void the_general_options_count(void **state) {
    (void)state;
    static const char *const cases[][2] = {{BANK, "2pl"}, {SQL, "postgres"}, {BANK "[sites]\ncount = 3\n", "2pl"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_true(walk(cases[i][0], cases[i][1], "experiment", &experiment_options) > 0);
        assert_true(walk(cases[i][0], cases[i][1], "system", &system_options) > 0);
        assert_true(walk(cases[i][0], cases[i][1], "cost", &cost_options) > 0);
        assert_true(walk(cases[i][0], cases[i][1], "restart", &restart_options) > 0);
        assert_true(walk(cases[i][0], cases[i][1], "sites", &sites_options) > 0);
    }
}

static void the_options_of_each_algorithm_count(void **state) {
    (void)state;
    for (size_t i = 0; i < cc_registry_count; i++) {
        const struct cc_ops *ops = cc_registry[i];
        size_t changes = walk(BANK, ops->name, ops->name, ops->options);
        assert_true(changes > 0 || ops->options == NULL);
    }
    assert_true(walk(SQL, "postgres", "postgres", cc_find("postgres")->options) > 0);
}

static void the_options_of_each_workload_count(void **state) {
    (void)state;
    for (size_t i = 0; i < workload_standalone_count; i++) {
        const struct workload_ops *ops = workload_registry[i];
        if (ops->config.compile != NULL) {
            continue; /* its sections define it */
        }
        SCOPED_TEXT(config);
        text_add(&config, COMMON "[workload]\nname = %s\n", ops->name);
        size_t changes = walk(config.bytes, "2pl", "workload", ops->options);
        assert_true(changes > 0 || ops->options == NULL);
    }
    assert_int_equal(walk(SQL, "postgres", "workload", workload_find("sql")->options), 3);
}

static void the_source_of_an_own_algorithm_counts(void **state) {
    (void)state;
    struct experiment *experiment = load(BANK, "2pl", NULL);
    struct own_file file = {.revision = "first"};
    struct cc_ops own = *cc_find("2pl");
    own.file = &file;
    experiment->candidates.items[0].spec.algorithm = &own;

    uint64_t first_key = experiment_run_key(experiment, 0, 1);
    file.revision = "edited";
    assert_int_not_equal(experiment_run_key(experiment, 0, 1), first_key);
    experiment_free(experiment);
}

TEST_GROUP(run_key, cmocka_unit_test(the_source_of_an_own_algorithm_counts),
           cmocka_unit_test(the_general_options_count), cmocka_unit_test(the_options_of_each_algorithm_count),
           cmocka_unit_test(the_options_of_each_workload_count))
