/* test_pgbench_report.c - why a report of pgbench does not fit a script. */
#include "sim/capacity/calibration/pgbench/tool/pgbench_report.h"

#include <stdio.h>
#include <string.h>

#include "tests/support/harness.h"

enum { COMMANDS_MAX = 4 };

/* The script has two commands, and the report has another number. */
static void assert_blames(const char *const commands[COMMANDS_MAX], const char *cause) {
    struct pgbench_timing timing = {0};
    for (size_t i = 0; i < COMMANDS_MAX && commands[i] != NULL; i++) {
        struct pgbench_latency latency = {0};
        snprintf(latency.text, sizeof latency.text, "%s", commands[i]);
        vector_push(&timing.latencies, latency);
    }
    struct pgbench_report report = {.name = "report"};
    vector_push(&report.timings, timing);

    struct pgbench_script script = {.path = (char[]){"order.sql"}, .commands.count = 2};
    SCOPED_TEXT(errors);
    assert_false(pgbench_report_matches(&report, 0, &script, &errors));
    assert_non_null(strstr(text_string(&errors), cause));
    pgbench_report_free(&report);
}

static void an_empty_command_is_named_as_the_cause(void **state) {
    (void)state;
    static const char *const reports[][COMMANDS_MAX] = {
        {"/* One order. */", "BEGIN;", "END;"},
        {"/*", "BEGIN;", "END;"},
        {"BEGIN;", ";", "END;"},
        {"BEGIN;", "END;", "/* a */ /* b */; -- c", ";"},
    };
    for (size_t i = 0; i < sizeof reports / sizeof *reports; i++) {
        assert_blames(reports[i], "without SQL");
    }
}

static void a_comment_does_not_excuse_another_script(void **state) {
    (void)state;
    static const char *const reports[][COMMANDS_MAX] = {
        {"/* One order. */"},
        {"BEGIN;", "/* shop */ SELECT 1;", "END;"},
        {"/* One order. */", "BEGIN;", "SELECT 1;", "END;"},
    };
    for (size_t i = 0; i < sizeof reports / sizeof *reports; i++) {
        assert_blames(reports[i], "another script");
    }
}

TEST_GROUP(pgbench_report, cmocka_unit_test(an_empty_command_is_named_as_the_cause),
           cmocka_unit_test(a_comment_does_not_excuse_another_script))
