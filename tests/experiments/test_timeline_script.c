/* test_timeline_script.c - the bars, marks and words of a timeline, for spans and panels that are written by hand. */
#include "sim/experiments/csv/csv.h"
#include "sim/experiments/figure/timeline.h"
#include "sim/system/outfile.h"
#include "tests/support/phrases.h"

static void work_has_the_fate_of_its_attempt(void **state) {
    (void)state;
    static const struct {
        const char *rule, *spans, *bars;
        struct timeline_end later;
    } cases[] = {
        {"adjacent work is one bar",
         "1,A,1,queue,0,1\n1,A,1,run,1,2\n1,A,1,client,2,3\n1,A,1,log,3,4\n1,A,1,commit,4,4\n",
         .bars = "1,A,1,useful,0,4\n"},
        {"a wait divides it", "1,A,1,run,0,1\n1,A,1,wait,1,2\n1,A,1,run,2,3\n1,A,1,abort,3,3\n",
         .bars = "1,A,1,aborted,0,1\n1,A,1,aborted,2,3\n"},
        {"a rollback is useful", "1,A,1,run,0,1\n1,A,1,rollback,1,1\n", .bars = "1,A,1,useful,0,1\n"},
        {"the undo is aborted, and the retry is not",
         "1,A,1,abort,0,0\n1,A,1,run,0,1\n1,A,2,run,1,2\n1,A,2,commit,2,2\n",
         .bars = "1,A,1,aborted,0,1\n1,A,2,useful,1,2\n"},
        {"work after a commit", "1,A,1,commit,0,0\n1,A,1,run,0,1\n1,B,1,run,1,2\n",
         .bars = "1,A,1,useful,0,1\n1,B,1,unknown,1,2\n"},
        {"work before the first attempt", "1,A,0,run,0,1\n1,A,1,commit,1,1\n", .bars = "1,A,0,useful,0,1\n"},
        {"a commit after the trace", "1,A,1,run,0,1\n", "1,A,1,useful,0,1\n", {1, false}},
        {"an abort after the trace", "1,A,1,run,0,1\n", "1,A,1,aborted,0,1\n", {1, true}},
        {"only lanes 1 to 40", "0,A,1,run,0,1\n40,B,1,run,0,1\n41,C,1,run,0,1\n1e9,D,1,run,0,1\n",
         .bars = "40,B,1,unknown,0,1\n"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(content);
        text_add(&content, "lane,transaction,attempt,what,from_ms,to_ms\n%s", cases[i].spans);
        struct csv spans = {0};
        assert_true(csv_parse(&spans, content.bytes, cases[i].rule));
        SCOPED_TEXT(bars);
        timeline_work_add(&(struct timeline_work){.algorithm = "", .later_ends = {cases[i].later}}, &spans.cells,
                          &bars);
        assert_string_equal(text_string(&bars), cases[i].bars);
        csv_free(&spans);
    }
}

static void a_repeated_sequence_was_in_vain(void **state) {
    (void)state;
    static const char *const cases[][2] = {{"", "1,B,1,useful,1,2,\n"}, {"sequence", "1,B,1,aborted,1,2,\n"}};
    for (size_t i = 0; i < 2; i++) {
        SCOPED_TEXT(content);
        text_add(&content,
                 "lane,transaction,attempt,what,from_ms,to_ms,on\n1,A,1,run,0,1,\n1,A,1,commit,1,1,\n"
                 "1,B,1,run,1,2,\n1,B,1,commit,2,2,\n1,B,1,abort,2,2,%s\n",
                 cases[i][0]);
        struct csv spans = {0};
        assert_true(csv_parse(&spans, content.bytes, "trace"));
        SCOPED_TEXT(bars);
        timeline_work_add(&(struct timeline_work){.algorithm = ""}, &spans.cells, &bars);
        assert_contains(bars.bytes, "1,A,1,useful");
        assert_contains(bars.bytes, cases[i][1]);
        csv_free(&spans);
    }
}

/* The trace lasts 100 ms. A second panel exists if it has lanes. */
struct panels_case {
    const char *rule;
    struct timeline_panel locking, optimistic;
    const char *premises, *changes, *names;
    bool omits_title;
    struct phrases phrases;
};

#define CALM    .lanes = 2, .graph = "", .is_closed = true
#define WAITING .lanes = 2, .graph = "waiter -> holder", .spans[TRACE_WAIT] = 1
#define SITES   CALM, .has_sites = true, .lane_names = {"coordinator", "at us"}
#define CYCLE(count, ms) \
    .lanes = (count), .at_ms = (ms), .graph = "a ring", .has_deadlock = true, .next_in_deadlock = {2, 1, 0, 41}

static void check(const struct panels_case *example, void (*add)(const struct timeline_view *, struct text *)) {
    struct timeline_view view = {.canvas = canvas_default,
                                 .words = {"Shop", example->premises, example->changes != NULL ? example->changes : ""},
                                 .to_ms = 100,
                                 .names = example->names,
                                 .panels = {example->locking, example->optimistic},
                                 .panel_count = example->optimistic.lanes > 0 ? 2 : 1};
    view.panels[0].algorithm = "2pl";
    view.panels[1].algorithm = "occ";
    view.canvas.has_title = !example->omits_title;
    SCOPED_TEXT(script);
    add(&view, &script);
    phrases_check(example->rule, &script, &example->phrases);
}

static void a_timeline_draws_what_happened(void **state) {
    (void)state;
    static const struct panels_case cases[] = {
        {"one panel",
         {CALM},
         HAS("Shop: Locking (2pl)", "'client'", "'Simulated'", "format x '%.10g'"),
         LACKS("0 commits", "strcol('algorithm')", "wait-for", "blocker", "lanes)", "boxxyerror")},
        {"two panels",
         {CALM, .spans[TRACE_COMMIT] = 1},
         {CALM},
         HAS("'Shop'", "(2pl): 1 commit, 0 aborts", "strcol('algorithm') eq 'occ'"),
         LACKS("'client'", "',0.0'")},
        {"the line under the title",
         {CALM},
         .premises = "4 CPUs",
         .changes = "Changed: x=1",
         HAS("Simulated: 4 CPUs. Changed: x=1")},
        {"bars of work replace the states",
         {CALM, .spans = {[TRACE_RUN] = 1, [TRACE_THINK] = 1}, .work.bars[TIMELINE_UNKNOWN] = 1},
         HAS("is('unknown')", "unknown fate", "#D5D8DD"),
         LACKS("is('run')", "is('think')", "useful")},
        {"sites show each state",
         {SITES, .spans = {[TRACE_RUN] = 1, [TRACE_THINK] = 1}},
         HAS("is('run')", "is('think')", "site us"),
         LACKS("'client'")},
        {"few messages have names", {SITES, .spans[TRACE_MESSAGE] = 30}, HAS("with labels")},
        {"many messages have none", {SITES, .spans[TRACE_MESSAGE] = 31}, HAS("is('message')"), LACKS("with labels")},
        {"an early instant", {WAITING, .at_ms = 40}, HAS("is('wait') ?", "to the blocker", "graph 1 left")},
        {"a late instant", {WAITING, .at_ms = 60}, HAS("graph 1 right"), LACKS("deadlocked")},
        {"panels have no room for waits", {WAITING}, {CALM}, LACKS("to the blocker", "nohead dashtype")},
        {"only the first deadlock",
         {CYCLE(2, 30)},
         {CYCLE(2, 70)},
         HAS("dashed: a deadlock", "from 30.000000, graph"),
         LACKS("from 70.000000")},
        {"words precede a deadlock",
         {CYCLE(12, 21)},
         HAS("'deadlocked' at 21.000000, 1 right", ", 2 front head"),
         LACKS("at 21.000000, 3", ", 41 front head")},
        {"own words",
         {CYCLE(4, 50)},
         .names = "deadlocked: verklemmt | 2pl: Sperren | time: T | simulated time: Zeit | wai: X",
         HAS("'verklemmt' at", "Shop: Sperren'", "'Zeit (ms)'", "'T of the wait-for")},
        {"no room before it", {CYCLE(12, 19)}, HAS("'deadlocked' at 19.000000, 1 left")},
        {"no room in 14 lanes", {CYCLE(7, 50)}, {CYCLE(7, 50)}, HAS("'' at 50.000000, 1"), LACKS("deadlocked")},
        {"too many lanes", {CYCLE(41, 50)}, HAS("the first 40 of 41 lanes")},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        check(&cases[i], timeline_script);
    }
}

static void the_graph_prefers_a_deadlock_to_a_wait(void **state) {
    (void)state;
    static const struct panels_case cases[] = {
        {"the first wait", {CALM}, {WAITING}, HAS("graph of occ", "waiter -> holder"), LACKS("no transaction")},
        {"a later deadlock", {WAITING}, {CYCLE(2, 50)}, HAS("graph of occ", "a ring", "are a deadlock")},
        {"no title", {WAITING}, .omits_title = true, LACKS("Shop", "Wait-for")},
        {"an empty graph needs its heading", {CALM}, .omits_title = true, HAS("no transaction waits")},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        check(&cases[i], timeline_graph_script);
    }
}

static void waits_for_one_row_share_a_box(void **state) {
    (void)state;
    enum { LANES = 9 };
    static const struct {
        const char *rule;
        uint32_t blockers[LANES]; /* of lane 1, 2, ... */
        const char *tables[LANES];
        int64_t keys[LANES];
        struct phrases phrases;
    } cases[] = {
        {"another key", {3, 3}, {"a", "a"}, {1, 2}, HAS("label=\"a 1\"", "label=\"a 2\""), LACKS("neato")},
        {"another table", {3, 3}, {"a", "b"}, HAS("label=\"a 0\"", "label=\"b 0\"")},
        {"a wait without a row", {3, 3}, {"a"}, HAS("label=\"a 0\"", "label=\"waits for\"")},
        {"the blocker is in the same queue", {2, 3}, {"a", "a"}, HAS("rounded,dashed")},
        {"the blocker waits for another row", {2, 3}, {"a", "b"}, LACKS("rounded,dashed")},
        {"without rows there is no queue", {2, 3}, LACKS("rounded,dashed")},
        {"a ring of eight", {2, 3, 4, 5, 6, 7, 8, 1}, HAS("neato")},
        {"nine are drawn in layers", {2, 3, 4, 5, 6, 7, 8, 9, 1}, LACKS("neato")},
        {"a chain could cross the ring", {2, 1, 1, 3}, LACKS("neato")},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct trace trace = {0};
        for (uint32_t k = 0; k < LANES; k++) {
            vector_push(&trace.open, (struct trace_open){0});
            struct trace_name waiter = {.number = k + 1, .lane = k + 1};
            struct trace_name blocker = {.number = cases[i].blockers[k], .lane = cases[i].blockers[k]};
            if (blocker.lane > 0) {
                vector_push(&trace.edges, ((struct trace_edge){waiter, blocker, cases[i].tables[k], cases[i].keys[k]}));
            }
        }
        SCOPED_TEXT(graph);
        timeline_graph(&trace, &graph);
        phrases_check(cases[i].rule, &graph, &cases[i].phrases);
        trace_free(&trace);
    }
}

static void expect_file(const char *name, const char *part) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s", test_directory(), name);
    SCOPED_TEXT(content);
    assert_true(outfile_load_bytes(path.bytes, &content));
    assert_contains(text_string(&content), part);
}

static void the_scripts_follow_from_the_stored_files(void **state) {
    (void)state;
    struct trace_span span = {.who = {.number = 1, .lane = 1}, .what = TRACE_RUN, .attempt = 1, .to_ns = 1000000};
    struct trace local = {.to_ns = span.to_ns, .lanes = 1, .spans = {.items = &span, .count = 1}};
    struct trace remote = local;
    static char site[] = "us";
    vector_push(&remote.sites, site);
    const struct timeline_run runs[] = {{"2pl", &local}, {"occ", &remote}};
    struct timeline_target target = {.folder = test_directory(), .config = ""};
    assert_true(timeline_store(runs, 2, &(struct timeline_words){"Shop", "4 CPUs", ""}, &target));
    vector_free(&remote.sites);
    expect_file("trace.csv", ",,,,,2pl\n");
    expect_file("trace.csv", ",us,coordinator,,,occ\n");

    assert_int_equal(timeline_write_scripts(test_directory(), &(struct picture_style){0}, NULL), EXIT_CODE_DONE);
    expect_file("timeline.gp", "Simulated: 4 CPUs");

    /* Without trace.json, the kept script still needs its bars of work. */
    SCOPED_TEXT(view);
    text_add(&view, "%s/trace.json", test_directory());
    assert_int_equal(remove(view.bytes), 0);
    assert_int_equal(timeline_write_scripts(test_directory(), &(struct picture_style){0}, NULL), EXIT_CODE_DONE);
    SCOPED_TEXT(copy);
    text_add(&copy, PICTURE_DATA_NAME, "timeline");
    expect_file(copy.bytes, ",unknown,");
}

TEST_GROUP(timeline_script, cmocka_unit_test(work_has_the_fate_of_its_attempt),
           cmocka_unit_test(a_repeated_sequence_was_in_vain), cmocka_unit_test(a_timeline_draws_what_happened),
           cmocka_unit_test(the_graph_prefers_a_deadlock_to_a_wait), cmocka_unit_test(waits_for_one_row_share_a_box),
           cmocka_unit_test(the_scripts_follow_from_the_stored_files))
