/* test_overview.c - the added graph of an overview, its layout and its caption, for a summary written by hand. */
#include "sim/experiments/figure/overview.h"

#include <stdlib.h>
#include <string.h>

#include "sim/experiments/analysis/note_caveat.h"
#include "sim/experiments/analysis/type_summary.h"
#include "sim/experiments/figure/caption.h"
#include "sim/experiments/figure/run_mean.h"
#include "sim/experiments/run/disturbance.h"
#include "sim/system/picture/picture.h"
#include "tests/support/harness.h"

static char name[] = FIGURE_OVERVIEW, title[] = "Shop", clients[] = "system.terminals", no_label[] = "";
static char usual[] = FIGURE_OVERVIEW_Y, with_rate[] = FIGURE_OVERVIEW_ARRIVALS_Y, occ[] = "occ";

struct slide {
    struct analysis analysis;
    struct figure figure;
    struct cells data;
    struct csv types;
    struct overview_addition addition;
};

/* The second point gets the mark. The long response times have wide tics. */
static void slide_open(struct slide *slide, char *metrics, struct mark mark) {
    *slide = (struct slide){.figure = {.name = name, .title = title, .x = clients, .y = metrics, .is_standard = true}};
    slide->figure.x_label = title;
    slide->figure.y_label = no_label;

    struct analysis *analysis = &slide->analysis;
    assert_true(
        csv_parse(&analysis->summary,
                  "algorithm,workload,system.terminals,replications,throughput_tps,abort_rate,"
                  "wait_per_commit_ms,response_mean_ms,jobs_tps,job_wait_ms,job_wait_p99_ms,jobs_seeded,warmup_s\n"
                  "occ,sql,100000,1,10,0.1,1,5,1,5,9,0,1\nocc,sql,200000,1,20,0.2,2,9,1,5,9,99,1\n"
                  "occ,sql,300000,1,9,0.3,3,900000,1,5,2000,0,1\n",
                  "summary"));
    assert_true(csv_parse(&analysis->types,
                          "algorithm,workload,system.terminals,replication,type,throughput_tps,commits,rollbacks\n"
                          "occ,sql,100000,1,report,4,4,0\nocc,sql,200000,1,report,0,0,0\n",
                          "types"));
    const struct cells *summary = &analysis->summary.cells;
    analysis->marks = mem_new(summary->rows + 1, sizeof *analysis->marks);
    analysis->marks[2] = mark;
    analysis_judge(analysis);
    type_summary_make(&analysis->types.cells, summary, &slide->types);

    slide->data = *summary;
    slide->data.cells = mem_new(summary->rows * summary->width, sizeof *summary->cells);
    memcpy(slide->data.cells, summary->cells, summary->rows * summary->width * sizeof *summary->cells);
}

static void slide_add_graph(struct slide *slide) {
    overview_add_graph(&slide->analysis, &slide->types.cells, &slide->figure, &slide->data, &slide->addition);
}

static void slide_close(struct slide *slide) {
    overview_addition_free(&slide->addition);
    csv_free(&slide->types);
    mem_free(slide->data.cells);
    analysis_free(&slide->analysis);
}

static void slide_draw(struct slide *slide, const char *size, struct text *script) {
    SCOPED_TEXT(error);
    text_clear(script);
    slide->data.canvas = picture_canvas(&(struct picture_style){.size = size});
    assert_true(drawing_script(&slide->figure, &slide->data, script, &error));
}

/* Returns an edge of a graph, such as "lmargin", as a share of the picture. The graphs are counted from 0. */
static double edge_of(const struct text *script, const char *edge, int graph) {
    const char *at = script->bytes;
    for (int i = 0; i <= graph; i++) {
        at = strstr(at + 1, edge);
        assert_non_null(at);
    }
    return strtod(at + strlen(edge) + strlen(" at screen "), NULL);
}

static void the_last_graph_shows_the_response_time_or_a_starved_type(void **state) {
    (void)state;
    static char own[] = FIGURE_OVERVIEW_Y " response_p99_ms";
    static const struct mark starved = {
        .kind = MARK_ONE_CLIENT, .kinds = 1U << MARK_ONE_CLIENT | 1U << MARK_TYPE, .type = "report"};
    const struct {
        char *metrics;
        struct mark mark;
        const char *drawn;
    } cases[] = {{usual, .drawn = FIGURE_OVERVIEW_Y " response_mean_ms"},
                 {with_rate, .drawn = FIGURE_OVERVIEW_ARRIVALS_Y},
                 {usual, starved, FIGURE_OVERVIEW_Y " report.throughput_tps"},
                 {own, starved, own}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct slide slide;
        slide_open(&slide, cases[i].metrics, cases[i].mark);
        slide_add_graph(&slide);
        assert_string_equal(slide.figure.y, cases[i].drawn);
        if (strstr(cases[i].drawn, "report") != NULL) {
            assert_true(cells_value(&slide.data, 1, "report.throughput_tps") == 4);
        }
        slide_close(&slide);
    }
}

static void a_queue_gets_the_graphs_of_its_jobs(void **state) {
    (void)state;
    static char seeded[] = "99";
    static const struct {
        enum jobs_state first, others;
        const char *drawn;
        bool drains;
    } cases[] = {
        {JOBS_KEEP_UP, JOBS_KEEP_UP, .drawn = "job_wait_ms job_wait_p99_ms jobs_tps abort_rate wait_per_commit_ms"},
        {JOBS_KEEP_UP, JOBS_KEEP_UP, "jobs_tps job_wait_ms abort_rate wait_per_commit_ms", .drains = true},
        {JOBS_BEHIND, JOBS_KEEP_UP, .drawn = "jobs_tps job_wait_ms abort_rate wait_per_commit_ms"},
        {JOBS_NOT_JUDGED, JOBS_KEEP_UP, .drawn = "jobs_tps job_wait_ms abort_rate wait_per_commit_ms"},
        {JOBS_NOT_JUDGED, JOBS_NOT_JUDGED, .drawn = FIGURE_OVERVIEW_Y " response_mean_ms"}, /* one point has a stock */
        {JOBS_BEHIND, JOBS_BEHIND, .drawn = "jobs_tps job_growth_tps abort_rate wait_per_commit_ms"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct slide slide;
        slide_open(&slide, usual, (struct mark){0});
        for (size_t row = 1; row < slide.data.rows; row++) {
            slide.analysis.marks[row].jobs.observed = row == 1 ? cases[i].first : cases[i].others;
        }
        if (cases[i].drains) {
            slide.data.cells[3 * slide.data.width + cells_column(&slide.data, "jobs_seeded")] = seeded;
        }
        slide_add_graph(&slide);
        assert_string_equal(slide.figure.y, cases[i].drawn);
        slide_close(&slide);
    }
}

/* The second run is longer and lower, and takes its values at other times. */
static void the_mean_of_growing_runs_grows(void **state) {
    (void)state;
    struct csv watches = {0}, means = {0};
    assert_true(
        csv_parse(&watches,
                  "algorithm,replication,time_s,watch,value\n"
                  "a,1,1,w,100\na,1,2,w,200\na,1,3,w,300\nb,1,1,w,7\na,2,1.5,w,30\na,2,3.5,w,70\na,2,5.5,w,110\n",
                  "watches"));
    struct cells data = watches.cells;
    run_mean_make(&data, &means);
    SCOPED_TEXT(drawn);
    csv_add(&data, &drawn);
    assert_string_equal(drawn.bytes,
                        "algorithm,replication,time_s,watch,value\na,1,1,w,65\na,1,2,w,120\na,1,3,w,180\nb,1,1,w,7\n");
    csv_free(&means);
    csv_free(&watches);
}

static void an_outage_interrupts_its_curve(void **state) {
    (void)state;
    struct csv series = {0}, means = {0};
    assert_true(csv_parse(&series,
                          "algorithm,workload,replication,time_s,response_p99_ms\n"
                          "a,w,1,4,50\na,w,1,2,\na,w,1,3,\na,w,1,1,10\na,w,2,1,20\na,w,2,2,30\na,w,2,3,\na,w,2,4,70\n",
                          "series"));
    struct cells data = series.cells;
    run_mean_make(&data, &means);
    SCOPED_TEXT(drawn);
    csv_add(&data, &drawn);
    assert_contains(drawn.bytes, "\na,w,1,1,15\na,w,1,2,30\na,w,1,3,\na,w,1,4,60\n");

    static char time[] = "time_s", p99[] = "response_p99_ms";
    struct figure figure = {
        .name = name, .title = name, .source = FIGURE_SERIES, .x = time, .y = p99, .x_label = name, .y_label = name};
    data.canvas = canvas_default;
    SCOPED_TEXT(script);
    assert_true(drawing_script(&figure, &data, &script, &script));
    assert_contains(script.bytes, "unset datafile missing");
    assert_null(strstr(script.bytes, "smooth"));
    assert_contains(script.bytes, "strstrt(' 3 '"); /* the last sample has no neighbour, so it gets a dot */
    csv_free(&means);
    csv_free(&series);
}

static void the_throughput_keeps_its_width(void **state) {
    (void)state;
    struct slide slide;
    SCOPED_TEXT(three);
    SCOPED_TEXT(four);
    slide_open(&slide, usual, (struct mark){0});
    slide_draw(&slide, "slide", &three);
    slide_add_graph(&slide);
    slide_draw(&slide, "slide", &four);

    assert_true(edge_of(&four, "lmargin", 0) <= edge_of(&three, "lmargin", 0));
    assert_true(edge_of(&four, "rmargin", 0) == edge_of(&three, "rmargin", 0));
    assert_true(edge_of(&four, "tmargin", 3) == edge_of(&four, "tmargin", 0));
    slide_close(&slide);
}

static void a_narrow_graph_drops_tics_that_would_touch(void **state) {
    (void)state;
    struct slide slide;
    SCOPED_TEXT(script);
    slide_open(&slide, usual, (struct mark){0});
    slide_add_graph(&slide);
    slide_draw(&slide, "slide", &script);

    const char *last_graph = strstr(script.bytes, "'Response time'");
    assert_non_null(strstr(last_graph, "'100,000' 100000"));
    assert_null(strstr(last_graph, "'200,000' 200000, '300,000'"));
    slide_close(&slide);
}

static void a_paper_has_two_rows(void **state) {
    (void)state;
    struct slide slide;
    SCOPED_TEXT(script);
    slide_open(&slide, usual, (struct mark){0});
    slide_add_graph(&slide);
    slide_draw(&slide, "paper", &script);

    assert_true(edge_of(&script, "tmargin", 1) == edge_of(&script, "tmargin", 0));
    assert_true(edge_of(&script, "tmargin", 2) < edge_of(&script, "bmargin", 0));
    assert_true(edge_of(&script, "lmargin", 2) == edge_of(&script, "lmargin", 0));
    slide_close(&slide);
}

static void a_hidden_curve_leaves_only_the_room_of_the_limit(void **state) {
    (void)state;
    struct slide slide;
    SCOPED_TEXT(shown);
    SCOPED_TEXT(hidden);
    slide_open(&slide, usual, (struct mark){0});
    slide.data.limit_line = "Limit: the CPUs.";
    slide_draw(&slide, "slide", &shown);
    slide.figure.hide = occ;
    slide_draw(&slide, "slide", &hidden);

    assert_contains(shown.bytes, "Limit: the CPUs.");
    assert_null(strstr(hidden.bytes, "Limit"));
    assert_true(edge_of(&hidden, "bmargin", 0) == edge_of(&shown, "bmargin", 0));
    slide_close(&slide);
}

static void a_limit_never_takes_two_lines(void **state) {
    (void)state;
    struct slide slide;
    SCOPED_TEXT(script);
    slide_open(&slide, usual, (struct mark){0});
    slide.data.limit_line =
        "Limit with 64 clients: lock waits with deadlocks under 2pl; the CPUs and wasted work under occ.";
    slide_draw(&slide, "paper", &script);
    assert_null(strstr(script.bytes, "Limit"));
    slide_close(&slide);
}

static void another_mark_does_not_hide_that_the_workers_fall_behind(void **state) {
    (void)state;
    struct slide slide;
    SCOPED_TEXT(caption);
    slide_open(&slide, usual,
               (struct mark){.kind = MARK_SHORTFALL,
                             .kinds = 1U << MARK_SHORTFALL | 1U << MARK_BEHIND,
                             .jobs.observed = JOBS_BEHIND});
    caption_add_backlog(&slide.figure, &slide.analysis.summary.cells, slide.analysis.marks, &caption);
    assert_string_equal(text_string(&caption), "The workers fall behind under occ at clients = 200000.\n");
    slide_close(&slide);
}

static void a_slide_keeps_a_long_sentence_whole(void **state) {
    (void)state;
    SCOPED_TEXT(warning);
    for (int i = 0; i < 30; i++) {
        text_add(&warning, "workers ");
    }
    text_add(&warning, "fall behind.\n");

    struct slide slide;
    SCOPED_TEXT(script);
    slide_open(&slide, usual, (struct mark){0});
    slide.data.caption = warning.bytes;
    slide_draw(&slide, "slide", &script);
    assert_contains(script.bytes, "behind.'");
    slide_close(&slide);
}

static void a_caption_of_two_lines_shrinks_to_keep_them_whole(void **state) {
    (void)state;
    struct slide slide;
    SCOPED_TEXT(script);
    slide_open(&slide, usual, (struct mark){0});
    slide.data.caption =
        "The costs were fitted to other SQL.\n"
        "If many clients wait for the same row, a real server may commit half as much as its model does, or even less than that.\n";
    slide_draw(&slide, "slide", &script);
    assert_contains(script.bytes, "does, or even less than that.'");
    slide_close(&slide);
}

static void the_value_of_a_bar_stays_below_the_heading(void **state) {
    (void)state;
    static char algorithm[] = "algorithm", metrics[] = "throughput_tps abort_rate";
    struct csv summary = {0};
    assert_true(csv_parse(&summary,
                          "algorithm,workload,replications,throughput_tps,throughput_tps_ci95,abort_rate\n"
                          "2pl,bank,2,77,900,0\nocc,bank,2,33,1,0\n",
                          "summary"));
    struct slide slide = {.figure = {.name = name, .title = title, .x = algorithm, .y = metrics, .y_label = no_label},
                          .data = summary.cells};
    SCOPED_TEXT(script);
    slide_draw(&slide, "slide", &script);

    const char *value = strstr(script.bytes, "set label '77' at screen");
    assert_non_null(value);
    double height = strtod(strchr(value, ',') + 1, NULL);
    assert_true(height < edge_of(&script, "tmargin", 0));
    csv_free(&summary);
}

static void a_disturbed_measurement_gets_a_caveat(void **state) {
    (void)state;
    for (enum disturbance kind = 0; kind < DISTURBANCE_KINDS; kind++) {
        struct notes notes = {0};
        SCOPED_TEXT(caption);
        notes_put(&notes, NOTE_KIND_MEASUREMENT, NOTE_WARNING, disturbance_sentence(kind));
        note_caveats_add(&notes, /*shown=*/NULL, /*said=*/"", &caption);
        bool is_disturbed = kind != DISTURBANCE_DRIVER && kind != DISTURBANCE_UNKNOWN;
        assert_int_equal(strstr(text_string(&caption), "was disturbed") != NULL, is_disturbed);
        notes_free(&notes);
    }
}

TEST_GROUP(overview, cmocka_unit_test(an_outage_interrupts_its_curve),
           cmocka_unit_test(the_last_graph_shows_the_response_time_or_a_starved_type),
           cmocka_unit_test(a_queue_gets_the_graphs_of_its_jobs), cmocka_unit_test(the_mean_of_growing_runs_grows),
           cmocka_unit_test(the_throughput_keeps_its_width),
           cmocka_unit_test(a_narrow_graph_drops_tics_that_would_touch), cmocka_unit_test(a_paper_has_two_rows),
           cmocka_unit_test(a_hidden_curve_leaves_only_the_room_of_the_limit),
           cmocka_unit_test(a_slide_keeps_a_long_sentence_whole),
           cmocka_unit_test(a_caption_of_two_lines_shrinks_to_keep_them_whole),
           cmocka_unit_test(the_value_of_a_bar_stays_below_the_heading),
           cmocka_unit_test(a_limit_never_takes_two_lines),
           cmocka_unit_test(another_mark_does_not_hide_that_the_workers_fall_behind),
           cmocka_unit_test(a_disturbed_measurement_gets_a_caveat))
