/* test_sweep_cost.c - which configs of SQL get the assumed CPUs and log. */
#include "sim/experiments/sweep/experiment.h"
#include "tests/support/harness.h"

static struct system_settings system_of(const char *lines) {
    static const char *const files[] = {"costs.ini"};
    SCOPED_TEXT(config);
    text_add(
        &config,
        "[experiment]\nalgorithm = postgres\n[system]\nterminals = 1\n%s\n[workload]\nname = sql\n[sql]\n"
        "CREATE TABLE t (id int PRIMARY KEY);\nINSERT INTO t VALUES (1);\n-- transaction look\nSELECT id FROM t;\n",
        lines);

    SCOPED_TEXT(errors);
    struct experiment_request request = {.files = files, .file_count = 1, .text = config.bytes};
    struct experiment *experiment = experiment_load(&request, &errors);
    assert_string_equal(text_string(&errors), "");

    struct point point;
    experiment_point(experiment, 0, &point);
    struct system_settings system = point.spec.system;
    point_free(&point);
    experiment_free(experiment);
    return system;
}

static void a_setting_replaces_only_its_own_assumption(void **state) {
    (void)state;
    static const struct {
        const char *lines;
        int64_t shares_cpu_after_ms, log_devices;
        bool keeps_cpu, log_group;
    } cases[] = {
        {"", 1, 1, true, true},
        {"keeps_cpu = no", 1, 1, false, true},
        {"keeps_cpu = yes", 1, 1, true, true},
        {"shares_cpu_after = 4ms", 4, 1, true, true},
        {"log_devices = 2", 1, 2, true, true},
        {"log_group = no", 1, 1, true, false},
        {"[cost]\nlog_force = 1ms", 1, 1, true, true},
        {"defaults = none", 0, OPTION_UNLIMITED, false, false},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct system_settings system = system_of(cases[i].lines);
        assert_int_equal(system.keeps_cpu, cases[i].keeps_cpu);
        assert_int_equal(system.shares_cpu_after_ns, cases[i].shares_cpu_after_ms * 1000000);
        assert_int_equal(system.log_devices, cases[i].log_devices);
        assert_int_equal(system.log_group, cases[i].log_group);
    }
}

TEST_GROUP(sweep_cost, cmocka_unit_test(a_setting_replaces_only_its_own_assumption))
