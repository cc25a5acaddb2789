/* test_printed_notes.c - the notes that go to stderr in place of a table or an overview. */
#include <stdio.h>

#include "sim/experiments/figure/overview.h"
#include "sim/experiments/run/runner_private.h"
#include "tests/support/capture.h"
#include "tests/support/phrases.h"

static void a_quiet_measurement_still_warns_of_starvation(void **state) {
    (void)state;
    static const struct {
        enum mark_kind kind;
        bool is_printed, has_table, is_simulated;
    } cases[] = {
        {MARK_SOME, .is_printed = true},       {MARK_STUCK, .is_printed = true},
        {MARK_ONE_CLIENT, .is_printed = true}, {MARK_SOME, .has_table = true}, /* the table has the mark */
        {MARK_SOME, .is_simulated = true},                                     /* the user can repeat the command */
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct runner_server server = {0};
        struct runner_request request = {.server = cases[i].is_simulated ? NULL : &server,
                                         .quiet = !cases[i].has_table};
        struct runner runner = {.request = &request};
        struct note *note =
            notes_add(&runner.notes, mark_note_kind(cases[i].kind), NOTE_MARKED, &(struct note_points){0});
        text_add(&note->sentence, "Clients starve.");

        SCOPED_TEXT(printed);
        struct captured_stderr capture = capture_begin();
        runner_print_warnings(&runner);
        capture_end(capture, &printed);
        assert_int_equal(printed.length > 0, cases[i].is_printed);
        notes_free(&runner.notes);
    }
}

/* A slide holds ten curves. */
static void a_crowded_overview_suggests_flags_that_keep_its_x(void **state) {
    (void)state;
    static const struct {
        const char *rule;
        int algorithms, cpus;
        struct phrases phrases;
    } cases[] = {
        {"ten curves", 2, 5, LACKS("--only")},
        {"many settings", 2, 6, HAS("cpus=1"), LACKS("algorithm=", "workload=", "terminals=", "clients=")},
        {"many algorithms", 11, 1, HAS("algorithm=a,b,c,d"), LACKS("cpus=")},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(rows);
        text_add(&rows, "algorithm,workload,system.cpus,system.terminals,replications\n");
        for (int curve = 0; curve < cases[i].algorithms * cases[i].cpus; curve++) {
            for (int clients = 1; clients <= 3; clients++) {
                text_add(&rows, "%c,bank,%d,%d,3\n", 'a' + curve / cases[i].cpus, 1 + curve % cases[i].cpus, clients);
            }
        }
        struct csv summary = {0};
        assert_true(csv_parse(&summary, rows.bytes, "summary.csv"));

        char x[] = "system.terminals";
        SCOPED_TEXT(printed);
        struct captured_stderr capture = capture_begin();
        bool fits = overview_check_size(&(struct figure){.x = x}, &summary.cells, "out");
        capture_end(capture, &printed);
        assert_int_equal(fits, printed.length == 0);
        phrases_check(cases[i].rule, &printed, &cases[i].phrases);
        csv_free(&summary);
    }
}

TEST_GROUP(printed_notes, cmocka_unit_test(a_quiet_measurement_still_warns_of_starvation),
           cmocka_unit_test(a_crowded_overview_suggests_flags_that_keep_its_x))
