/* test_footnotes.c - each caveat of a table appears once, and its interval belongs to a result. */
#include "sim/experiments/table/footnotes.h"

#include <string.h>

#include "sim/experiments/analysis/warning.h"
#include "sim/experiments/table/summary_table.h"
#include "tests/support/harness.h"
#include "tests/support/made_up.h"

static struct mark mark_of(enum mark_kind kind) { return (struct mark){.kind = kind, .kinds = 1U << kind}; }

static void a_reason_names_all_its_algorithms(void **state) {
    (void)state;
    struct mark deadlocks = mark_of(MARK_NO_COMMITS), validations = deadlocks;
    deadlocks.abort_reason = "deadlock";
    validations.abort_reason = "validation";
    struct mark fails = mark_of(MARK_SHORTFALL), overloaded = mark_of(MARK_OVERLOAD);
    overloaded.kinds |= fails.kinds;
    overloaded.partial = true;

    struct footnotes footnotes = {0};
    footnotes_put(&footnotes, "2pl", &deadlocks);
    footnotes_put(&footnotes, "occ", &validations);
    footnotes_put(&footnotes, "occ", &fails);
    footnotes_put(&footnotes, "si", &overloaded);
    SCOPED_TEXT(lines);
    footnotes_end(&footnotes, &lines);
    assert_string_equal(
        lines.bytes,
        "* 2pl, occ: nothing committed, because transactions were aborted again and again (deadlock, validation).\n"
        "* occ, si: many transactions failed or changed no row.\n"
        "* si: the system is overloaded in some replications.\n");
}

static void a_table_has_one_line_of_advice(void **state) {
    (void)state;
    enum { POINTS = 3 };
    static const struct {
        enum mark_kind kinds[POINTS];
        const char *advice;
    } cases[] = {
        {{MARK_STUCK, MARK_SHORT, MARK_SHORT}, "For *: Set a longer --duration, or --run-length auto."},
        {{MARK_SHORT, MARK_SHORT, MARK_TYPE}, "For *: See types.csv."},
        {{MARK_STUCK, MARK_STUCK, MARK_GAVE_UP},
         "For *: See restart.max_attempts, system.connection_timeout and system.client_timeout."},
    };
    struct experiment *experiment = made_up_experiment("system.terminals=10,11,12");
    struct csv means = made_up_row("");
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct warnings warnings = {0};
        for (size_t point = 0; point < POINTS; point++) {
            struct mark mark = mark_of(cases[i].kinds[point]);
            mark.point = point;
            warnings_look(&warnings, experiment, (struct cells_row){&means.cells, 1}, &mark, /*batches=*/NULL);
        }

        struct notes notes = {0};
        warnings_add_notes(&warnings, experiment, /*is_answered=*/false, &notes);
        SCOPED_TEXT(advice);
        for (size_t k = 0; k < notes.count; k++) {
            text_add(&advice, "%s", text_string(&notes.items[k].footnote));
        }
        assert_string_equal(text_string(&advice), cases[i].advice);
        notes_free(&notes);
        warnings_free(&warnings);
    }
    csv_free(&means);
    experiment_free(experiment);
}

static void a_given_rate_has_no_interval(void **state) {
    (void)state;
    static const struct {
        const char *settings;
        enum mark_kind kind;
        const char *shown, *omitted;
    } cases[] = {{"", MARK_NONE, "1.1", "2.2"},
                 {MADE_UP_OPEN, MARK_NONE, "2.2", "1.1"},
                 {MADE_UP_OPEN, MARK_OVERLOAD, "1.1", "2.2"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct analysis analysis = {.loaded = made_up_experiment(cases[i].settings),
                                    .marks = mem_new(3, sizeof(struct mark))};
        analysis.experiment = analysis.loaded;
        if (cases[i].kind != MARK_NONE) {
            analysis.marks[1] = mark_of(cases[i].kind);
        }
        assert_true(csv_parse(&analysis.summary,
                              "algorithm,workload,replications,sim_seconds,commits,throughput_tps,throughput_tps_ci95,"
                              "response_p99_ms,response_p99_ms_ci95,digest\n2pl,hot_row,5,10,1000,100,1.1,300,2.2,0\n",
                              "summary"));
        analysis_judge(&analysis);

        SCOPED_TEXT(table);
        summary_table_add(&analysis, &analysis.summary.cells, /*is_measured=*/false, &table);
        assert_contains(table.bytes, cases[i].shown);
        assert_null(strstr(table.bytes, cases[i].omitted));
        analysis_close(&analysis);
    }
}

TEST_GROUP(footnotes, cmocka_unit_test(a_reason_names_all_its_algorithms),
           cmocka_unit_test(a_table_has_one_line_of_advice), cmocka_unit_test(a_given_rate_has_no_interval))
