/* test_brief_table.c - the table on a terminal: the legend's names, the omitted percentiles and the footnotes. */
#include "tests/support/harness.h"

#include <string.h>

#include "sim/experiments/csv/csv.h"
#include "sim/experiments/table/summary_table.h"

enum { POINTS = 4 };

/* The points are mode 0 and mode 1, each with 1 and 8 clients. Each run takes 2 s. */
struct example {
    int commits[POINTS];
    enum mark_kind kinds[POINTS];
    bool is_partial[POINTS];
    const char *names;
    bool is_simulated, is_short_on_purpose, is_broken;
    const char *present[2], *absent;
};

static void add_table(const struct example *example, struct text *out) {
    struct analysis analysis = {.marks = mem_new(POINTS + 2, sizeof(struct mark))};
    struct text csv = {0};
    text_add(&csv, "algorithm,workload,variables.mode,system.terminals,replications,sim_seconds,commits,throughput_tps,"
                   "response_p50_ms,response_p99_ms,audit,digest," SUMMARY_STARVATION "\n");
    for (int i = 0; i < POINTS; i++) {
        enum mark_kind kind = example->kinds[i];
        int commits = example->commits[i];
        text_add(&csv, "postgres,sql,%d,%d,5,2,%d,%g,3,7,%s,0,%s\n", i / 2, i % 2 == 0 ? 1 : 8, commits, commits / 2.0,
                 example->is_broken ? "broken" : "", mark_fact(kind));
        if (kind != MARK_NONE) {
            analysis.marks[i + 1] = (struct mark){.kind = kind, .kinds = 1U << kind, .partial = example->is_partial[i]};
        }
        analysis.marks[i + 1].breaks_invariant = example->is_broken;
    }
    assert_true(csv_parse(&analysis.summary, csv.bytes, "the summary"));
    text_free(&csv);
    analysis_judge(&analysis);

    SCOPED_TEXT(constants);
    struct figure legend = {.names = mem_string(example->names != NULL ? example->names : "")};
    struct summary_brief brief = {.legend = &legend,
                                  .omits_doubtful = !example->is_simulated,
                                  .is_short_on_purpose = example->is_short_on_purpose,
                                  .constants = &constants};
    summary_table_add_brief(&analysis, &analysis.summary.cells, brief, out);
    mem_free(legend.names);
    analysis_free(&analysis);
}

static void check(struct example example) {
    SCOPED_TEXT(table);
    add_table(&example, &table);
    assert_contains(table.bytes, example.present[0]);
    assert_contains(table.bytes, example.present[1]);
    if (strstr(table.bytes, example.absent) != NULL) {
        fail_msg("`%s' is in:\n%s", example.absent, table.bytes);
    }
}

#define PLENTY .commits = {500, 500, 500, 500}
#define NAMES  .names = "mode=0: Locks | mode=1: Versions (mode)"

static void a_mostly_marked_percentile_is_omitted(void **state) {
    (void)state;
    check((struct example){.commits = {500, 500, 50, 50}, .present = {"p99 ms", "~ Too few"}, .absent = "-T"});
    check((struct example){
        .commits = {500, 50, 50, 50}, .present = {"p50 ms\n", "a p99. For that, try -T 10."}, .absent = "~"});
    check((struct example){.commits = {12, 12, 12, 12}, .present = {"p50 ms\n", "-T 30."}, .absent = "~"});
    check((struct example){.commits = {500, 5, 5, 5}, .present = {"for response times", "-T 10."}, .absent = "p50"});
    check((struct example){
        .commits = {5, 5, 5, 5}, .is_simulated = true, .present = {"p50 ms", "p99 ms"}, .absent = "-T"});
}

static void an_overload_has_no_response_time(void **state) {
    (void)state;
    check((struct example){PLENTY, .kinds = {MARK_NONE, MARK_OVERLOAD, MARK_OVERLOAD, MARK_OVERLOAD},
                           .present = {"7.000", "-*"}, .absent = "0*"});
}

static void omitted_times_hide_no_fault(void **state) {
    (void)state;
    check((struct example){PLENTY, NAMES, .kinds = {MARK_SOME, MARK_SOME, MARK_SOME, MARK_OVERLOAD},
                           .is_short_on_purpose = true,
                           .present = {"Versions*", "* Versions: the system is overloaded."}, .absent = "starve"});
    check((struct example){PLENTY, NAMES, .kinds = {MARK_SOME, MARK_SOME, MARK_SOME},
                           .present = {"* Locks, Versions: some transactions starve", "would mislead"},
                           .absent = "too short"});
}

static void an_axis_has_names_only_if_all_its_values_do(void **state) {
    (void)state;
    check((struct example){PLENTY, NAMES, .present = {"\nLocks ", "\nVersions "}, .absent = "mode"});
    check((struct example){PLENTY, .names = "1: One", .present = {"mode", "clients"}, .absent = "One"});
}

static void a_reason_has_one_footnote(void **state) {
    (void)state;
    check((struct example){PLENTY, .kinds = {MARK_STUCK, MARK_STUCK}, .is_partial = {false, true},
                           .present = {"*", "stuck in some or all replications.\n  The marked"}, .absent = ".\n* "});
    check((struct example){PLENTY, .kinds = {MARK_STUCK, MARK_OVERLOAD}, .is_partial = {true},
                           .present = {"stuck in some replications.", "overloaded."}, .absent = "or all"});
}

static void a_broken_audit_is_explained(void **state) {
    (void)state;
    check((struct example){PLENTY, .is_broken = true, .present = {"audit", "an invariant is false"}, .absent = "*"});
    check((struct example){PLENTY, .present = {"mode", "clients"}, .absent = "invariant"});
}

TEST_GROUP(brief_table, cmocka_unit_test(a_broken_audit_is_explained),
           cmocka_unit_test(a_mostly_marked_percentile_is_omitted), cmocka_unit_test(an_overload_has_no_response_time),
           cmocka_unit_test(omitted_times_hide_no_fault), cmocka_unit_test(an_axis_has_names_only_if_all_its_values_do),
           cmocka_unit_test(a_reason_has_one_footnote))
