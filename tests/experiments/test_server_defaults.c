/* test_server_defaults.c - the model follows MariaDB's snapshot isolation, unless the user or the SQL sets it. */
#include "sim/core/cc/cc.h"
#include "tests/support/loaded_point.h"

static void the_model_follows_its_server(void **state) {
    (void)state;
    static const struct {
        bool first, second;
        const char *section, *setup, *expected[2];
    } cases[] = {
        {true, false, "", "", {"yes", "no"}},
        {false, true, "", "", {"no", "yes"}},
        {true, true, "[mariadb]\nsnapshot_isolation = no\n", "", {"no", "no"}},
        {true, true, "", "SET innodb_snapshot_isolation = OFF;\n", {"no", "no"}},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(config);
        SCOPED_TEXT(errors);
        text_add(
            &config,
            "[experiment]\nalgorithm = mariadb\n[system]\nterminals = 1\n%s[workload]\nname = sql\n[sql]\n%sCREATE TABLE t (n int);\n"
            "-- transaction add\nINSERT INTO t VALUES (1);\n",
            cases[i].section, cases[i].setup);
        struct experiment_request request = {.files = (const char *[]){"test.ini"},
                                             .file_count = 1,
                                             .text = config.bytes,
                                             .against.is_server = true,
                                             .checks_snapshots = cases[i].first,
                                             .second_checks_snapshots = cases[i].second};
        struct experiment *experiment = experiment_load(&request, &errors);
        assert_string_equal(text_string(&errors), "");
        for (size_t k = 0; k < 2; k++) {
            struct point point;
            experiment_point(experiment, k, &point);
            assert_true(option_is(point.spec.algorithm->options, point.algorithm_options, "snapshot_isolation",
                                  cases[i].expected[k]));
            point_free(&point);
        }
        experiment_free(experiment);
    }
}

TEST_GROUP(server_defaults, cmocka_unit_test(the_model_follows_its_server))
