/* test_report_waits.c - which waiters, holders and failures a report names, for a waits.csv that is written by hand. */
#include "sim/experiments/report/report_waits.h"

#include "tests/support/phrases.h"

#define WAITS_HEADER \
    "algorithm,workload,replication,kind,place,statement,other_place,other_statement,cause,count,wait_ms,share,type\n"
#define ENTRY(kind, first, second, cause, count, ms) \
    "postgres,sql,1," kind "," first "," second "," cause "," #count "," #ms ",0,\n"
#define DEBIT  "a.sql:3,UPDATE a"
#define CREDIT "a.sql:5,UPDATE b"
#define SLEEP  "a.sql:9,\\sleep 3 ms"
#define NONE   ","

#define WAITER(statement, ms)        ENTRY("statement", statement, NONE, "", 100, ms)
#define HOLDER(statement, samples)   ENTRY("holder", statement, NONE, "", samples, samples)
#define DURING(statement, other, ms) ENTRY("holding", statement, other, "", 1, ms)
#define FLUSHES(statement, ms)       ENTRY("holding", statement, NONE, "log flush", 1, ms)
#define TABLE                        ENTRY("table", NONE, NONE, "stock", 100, 100)
#define ROW(name, ms)                ENTRY("row", NONE, NONE, name, 1, ms)
#define FAILS_WITH_CONFLICTS(count) \
    ENTRY("failure", "a.sql:7,COMMIT", NONE, "validation", 100, 0) ENTRY("conflict", DEBIT, NONE, "", count, 0)
#define OTHER_ROWS(count) ENTRY("row", NONE, NONE, "other rows", count, 100)
#define VICTIM            ENTRY("failure", CREDIT, NONE, "deadlock", 3, 0)
#define LACKS_INDEX       ENTRY("statement", CREDIT, NONE, "no index", 100, 100)
#define WAITS_FOR_DEBIT   WAITER(CREDIT, 100) HOLDER(DEBIT, 100)
#define WAITS_FOR_ITSELF  WAITER(DEBIT, 100) HOLDER(DEBIT, 100) FLUSHES(DEBIT, 100)

enum waits_form { FORM_FULL, FORM_NARROW, FORM_BRIEF, FORM_WITHOUT_LOSSES, FORM_HTML };

struct waits_case {
    const char *rule, *waits;
    const char *lost_ms; /* in waits and in aborts, of a response time of 20 ms. The default is "8,0" */
    enum waits_form form;
    bool is_measured;
    int deadlocks;
    double abort_rate;
    struct phrases phrases;
};

static void analyse(const struct waits_case *example, struct analysis *analysis) {
    SCOPED_TEXT(summary);
    text_add(&summary,
             "algorithm,workload,replications,commits,response_mean_ms,%s,time_aborted_ms,deadlocks,abort_rate\n",
             example->is_measured ? "wait_per_commit_ms" : "time_lock_wait_ms");
    text_add(&summary, "postgres,sql,1,100,20,%s,%d,%g\n", example->lost_ms != NULL ? example->lost_ms : "8,0",
             example->deadlocks, example->abort_rate);
    SCOPED_TEXT(waits);
    text_add(&waits, WAITS_HEADER "%s", example->waits);

    *analysis = (struct analysis){.marks = mem_new(3, sizeof(struct mark))};
    analysis->manifest.measured.object = example->is_measured ? json_object() : NULL;
    assert_true(csv_parse(&analysis->summary, summary.bytes, "summary"));
    assert_true(csv_parse(&analysis->waits, waits.bytes, "waits"));
}

static void check(const struct waits_case *cases, size_t count) {
    for (const struct waits_case *example = cases; example < cases + count; example++) {
        struct analysis analysis;
        analyse(example, &analysis);
        SCOPED_TEXT(out);
        if (example->form == FORM_FULL || example->form == FORM_NARROW) {
            report_waits_add_lines(&analysis, example->form == FORM_FULL ? 200 : 40, &out);
        } else if (example->form == FORM_HTML) {
            report_waits_add_html(&analysis, &out);
        } else {
            report_waits_add_brief(&analysis, example->form == FORM_BRIEF, 200, &out);
        }
        phrases_check(example->rule, &out, &example->phrases);
        analysis_close(&analysis);
    }
}

static void the_lists_show_what_explains_the_waits(void **state) {
    (void)state;
    static const struct waits_case cases[] = {
        {"no wait", "", LACKS("\n")},
        {"a loss that prints as 0", TABLE, "0.004,0", HAS("hardly any")},
        {"a loss that can be printed", TABLE, "0.01,0", HAS("0.01 ms in lock waits")},
        {"a server does not report all losses", TABLE, "0,0", .is_measured = true, LACKS("hardly any")},
        {"19 samples are too few", TABLE HOLDER(DEBIT, 19), HAS("Tables"), LACKS("took the locks")},
        {"a holder replaces the table", TABLE HOLDER(DEBIT, 20), HAS("locks:\n  100%  a.sql:3"),
         LACKS("Tables", " \n")},
        {"most holders have no statement", HOLDER(NONE, 86) HOLDER(DEBIT, 14), LACKS("took the locks")},
        {"a hot row replaces the table", TABLE ROW("stock 1", 100), HAS("stock 1"), LACKS("Tables")},
        {"no row stands out", TABLE ROW("stock 1", 4) ROW("other rows", 96), HAS("Tables"), LACKS("Rows")},
        {"a waiter needs 5%", WAITER(DEBIT, 90) WAITER(CREDIT, 6) WAITER(SLEEP, 4), HAS(":5"), LACKS(":9")},
        {"a holder needs 15%", HOLDER(DEBIT, 70) HOLDER(CREDIT, 16) HOLDER(SLEEP, 14), HAS(":5"), LACKS(":9")},
        {"one statement appears once", WAITS_FOR_ITSELF, HAS("its lock is held during: 100% log"), LACKS("took the")},
        {"a second waiter", WAITS_FOR_ITSELF WAITER(CREDIT, 10), HAS("took the locks"), LACKS("its lock")},
        {"a second holder", WAITS_FOR_ITSELF HOLDER(CREDIT, 30), HAS("took the locks"), LACKS("its lock")},
        {"two statements in one line", WAITER(DEBIT, 100) HOLDER("a.sql:3,UPDATE b", 100), HAS("took the locks")},
        {"equal SQL in two lines", WAITER(DEBIT, 100) HOLDER("a.sql:4,UPDATE a", 100), HAS("took the locks")},
        {"a server names only the victim", VICTIM, .is_measured = true, HAS("a.sql:5 (deadlock)")},
        {"a pair replaces the victim", VICTIM ENTRY("deadlock", CREDIT, DEBIT, "", 3, 0), HAS("that deadlock"),
         LACKS("that fail")},
        {"32 listed rows and 993 others", OTHER_ROWS(993), .form = FORM_HTML, HAS("lower bounds")},
        {"at most 1,024 rows", OTHER_ROWS(992), .form = FORM_HTML, LACKS("lower bounds")},
        {"many waits for one row", ENTRY("row", NONE, NONE, "stock 1", 5000, 100), .form = FORM_HTML,
         LACKS("lower bounds")},
        {"a page without waits", "", .form = FORM_HTML, LACKS("<")},
        {"a page with a holder", WAITS_FOR_DEBIT FLUSHES(DEBIT, 100), .form = FORM_HTML,
         HAS("UPDATE b", "100 samples", "<br>held during"), LACKS("deadlock")},
        {"a page omits waits below 0.1%", ROW("stock 1", 997) ROW("stock 2", 2) ROW("stock 3", 0.9), .form = FORM_HTML,
         HAS("stock 2"), LACKS("stock 3")},
        {"a page with few samples", TABLE HOLDER(DEBIT, 19), .form = FORM_HTML, HAS("Tables"), LACKS("took the")},
    };
    check(cases, sizeof cases / sizeof *cases);
}

static void a_holder_has_its_largest_activities(void **state) {
    (void)state;
    static const struct waits_case cases[] = {
        {"at most three",
         WAITS_FOR_DEBIT DURING(DEBIT, SLEEP, 40) FLUSHES(DEBIT, 25) DURING(DEBIT, DEBIT, 20) DURING(DEBIT, CREDIT, 15),
         HAS("held during: 40% line 9 (\\sleep 3 ms), 25% log flush, 20% line 3 itself\n")},
        {"only the first may be below 10%", WAITS_FOR_DEBIT FLUSHES(DEBIT, 9) DURING(DEBIT, SLEEP, 8),
         HAS("during: 9% log flush\n")},
        {"the activity of another holder", WAITS_FOR_DEBIT FLUSHES(CREDIT, 50), LACKS("held during")},
        {"a neighbour in its line", WAITS_FOR_DEBIT DURING(DEBIT, "a.sql:3,SELECT 1", 100), HAS("line 3 (SELECT 1)")},
        {"a narrow line drops the SQL", WAITS_FOR_DEBIT DURING(DEBIT, SLEEP, 60) FLUSHES(DEBIT, 40),
         .form = FORM_NARROW, HAS("during: 60% line 9\n")},
    };
    check(cases, sizeof cases / sizeof *cases);
}

static void a_terminal_names_only_the_main_cause(void **state) {
    (void)state;
    static const struct waits_case cases[] = {
        {"holders replace waiters", WAITS_FOR_DEBIT, .form = FORM_BRIEF,
         HAS("a.sql:5 waits most. Statements that took"), LACKS("that wait")},
        {"the waiter is the holder", WAITS_FOR_ITSELF, .form = FORM_BRIEF, HAS("took the"), LACKS("waits most")},
        {"holders explain under half", WAITS_FOR_DEBIT HOLDER(NONE, 110), .form = FORM_BRIEF, HAS("that wait")},
        {"the waiter lacks an index", LACKS_INDEX HOLDER(DEBIT, 100), .form = FORM_BRIEF, HAS("no index", "took the")},
        {"a small loss", WAITS_FOR_DEBIT, "0.9,0", FORM_BRIEF, LACKS("\n")},
        {"a holder always counts", WAITS_FOR_DEBIT, .form = FORM_WITHOUT_LOSSES, HAS("took the")},
        {"a waiter alone does not", WAITER(DEBIT, 100), .form = FORM_WITHOUT_LOSSES, LACKS("\n")},
        {"nor do aborts", WAITS_FOR_DEBIT FAILS_WITH_CONFLICTS(51), "1,8", FORM_WITHOUT_LOSSES, LACKS("\n")},
        {"most failures are conflicts", FAILS_WITH_CONFLICTS(51), "1,8", FORM_BRIEF, HAS("UPDATE a"), LACKS("COMMIT")},
        {"few failures are conflicts", FAILS_WITH_CONFLICTS(49), "1,8", FORM_BRIEF, HAS("COMMIT"), LACKS("UPDATE a")},
        {"a share that rounds to 100%", LACKS_INDEX WAITER(DEBIT, 0.4), .form = FORM_BRIEF, .is_measured = true,
         HAS("All waits are in a.sql:5", "no index")},
        {"a share of 99%", LACKS_INDEX WAITER(DEBIT, 1), .form = FORM_BRIEF, .is_measured = true, HAS("99%")},
        {"a wait without a place", WAITER(NONE, 1), .form = FORM_BRIEF, .is_measured = true, LACKS("All waits")},
        {"measured deadlocks", WAITER(DEBIT, 100) VICTIM, .form = FORM_BRIEF, .is_measured = true, .deadlocks = 3,
         HAS("All waits", "a.sql:5 (deadlock)")},
        {"other measured failures", WAITER(DEBIT, 100) FAILS_WITH_CONFLICTS(1), .form = FORM_BRIEF, .is_measured = true,
         LACKS("that fail")},
        {"no sampled wait", "", .form = FORM_BRIEF, .is_measured = true, LACKS("\n")},
    };
    check(cases, sizeof cases / sizeof *cases);
}

static void pages_are_named_if_they_explain_many_aborts(void **state) {
    (void)state;
#define PAGES(count) \
    ENTRY("failure", DEBIT, NONE, "ssi_pivot", 100, 0) ENTRY("index_page", NONE, NONE, "the index a<b", count, 0)
    static const struct waits_case cases[] = {
        {"most aborts", PAGES(51), .abort_rate = 0.1, HAS("pages of the index a<b", "unique"), LACKS("real size")},
        {"half of the aborts", PAGES(50), .abort_rate = 0.1, LACKS("pages")},
        {"few aborts", PAGES(100), .abort_rate = 0.04, LACKS("pages")},
        {"the brief form", PAGES(100), .form = FORM_WITHOUT_LOSSES, .abort_rate = 0.1, HAS("pages of")},
        {"the page", PAGES(100), .form = FORM_HTML, .abort_rate = 0.1, HAS("pages of the index a&lt;b")},
        {"a grown table", PAGES(100) ENTRY("grown_table", NONE, NONE, "the table t", 100, 0), .abort_rate = 0.01,
         HAS("the table t grows")},
        {"a grown table with few aborts", PAGES(100) ENTRY("grown_table", NONE, NONE, "the table t", 9, 0),
         .abort_rate = 0.1, LACKS("grows")},
    };
    check(cases, sizeof cases / sizeof *cases);
}

TEST_GROUP(report_waits, cmocka_unit_test(the_lists_show_what_explains_the_waits),
           cmocka_unit_test(a_holder_has_its_largest_activities),
           cmocka_unit_test(a_terminal_names_only_the_main_cause),
           cmocka_unit_test(pages_are_named_if_they_explain_many_aborts))
