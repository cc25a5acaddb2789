/* test_panels.c - which rows share a panel, when a standard figure gets panels, and how they are laid out. */
#include "sim/experiments/figure/panels.h"

#include <stdlib.h>
#include <string.h>

#include "sim/experiments/csv/csv.h"
#include "sim/system/picture/picture.h"
#include "tests/support/harness.h"

static char name[] = "throughput", title[] = "Shop", clients[] = "system.terminals", tps[] = "throughput_tps";
static char cpus[] = "system.cpus", algorithm[] = "algorithm", none[] = FIGURE_NO_PANELS;

struct sweep_shape {
    int algorithms, clients, cpus;
    int disks; /* 0: they are zipped with the CPUs */
};

/* The throughput is 10 for each CPU under 2pl, and half of that under occ. */
static struct csv summary_of(struct sweep_shape shape) {
    SCOPED_TEXT(text);
    text_add(&text, "algorithm,workload,system.terminals,system.cpus,system.disks,replications,throughput_tps,"
                    "abort_rate\n");
    for (int a = 0; a < shape.algorithms; a++) {
        for (int c = 1; c <= shape.clients; c++) {
            for (int cpu = 1; cpu <= shape.cpus; cpu++) {
                for (int disk = 1; disk == 1 || disk <= shape.disks; disk++) {
                    text_add(&text, "%s,bank,%d,%d,%d,1,%d,0\n", a == 0 ? "2pl" : "occ", c, cpu,
                             shape.disks == 0 ? 2 * cpu : disk, 10 * cpu / (a + 1));
                }
            }
        }
    }
    struct csv summary = {0};
    assert_true(csv_parse(&summary, text.bytes, "summary"));
    return summary;
}

static struct figure standard_figure(char *panel) {
    return (struct figure){.name = name,
                           .title = title,
                           .x = clients,
                           .y = tps,
                           .x_label = title,
                           .y_label = title,
                           .panel = panel,
                           .is_standard = true};
}

static bool draw(const struct figure *figure, struct cells data, const char *size, struct text *out) {
    data.canvas = picture_canvas(&(struct picture_style){.size = size});
    return drawing_script(figure, &data, out, out);
}

static void draw_sweep(const struct figure *figure, struct sweep_shape shape, const char *size, struct text *script) {
    struct csv summary = summary_of(shape);
    assert_true(draw(figure, summary.cells, size, script));
    csv_free(&summary);
}

static size_t count_of(const struct text *script, const char *words) {
    size_t count = 0;
    for (const char *at = strstr(script->bytes, words); at != NULL; at = strstr(at + 1, words)) {
        count++;
    }
    return count;
}

/* Counts the lines that equal the first one with these words. */
static size_t count_like_first(const struct text *script, const char *words) {
    const char *first = strstr(script->bytes, words);
    assert_non_null(first);
    SCOPED_TEXT(line);
    text_add_bytes(&line, first, strcspn(first, "\n"));
    return count_of(script, line.bytes);
}

static void a_standard_figure_gets_panels_for_one_further_setting(void **state) {
    (void)state;
    static const struct {
        struct sweep_shape shape;
        const char *key;
    } cases[] = {
        {{2, 3, 2, 1}, "system.cpus"},
        {{2, 3, 4, 1}, "system.cpus"},
        {{2, 3, 1, 3}, "system.disks"},
        {{2, 3, 3, 0}, "system.cpus"},
        {{2, 3, 5, 1}, ""},
        {{2, 3, 1, 1}, ""},
        {{1, 3, 2, 1}, ""},
        {{2, 1, 2, 1}, ""},
        {{2, 3, 2, 2}, ""},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct csv summary = summary_of(cases[i].shape);
        struct figure figure = standard_figure(NULL);
        const char *key = panels_default_key(&figure, &summary.cells);
        assert_string_equal(key != NULL ? key : "", cases[i].key);
        csv_free(&summary);
    }
}

static void other_figures_get_no_panels_by_themselves(void **state) {
    (void)state;
    static char overview[] = FIGURE_OVERVIEW, two_metrics[] = "response_p50_ms response_p99_ms";
    struct figure figures[8];
    for (size_t i = 0; i < sizeof figures / sizeof figures[0]; i++) {
        figures[i] = standard_figure(NULL);
    }
    figures[0].panel = none;
    figures[1].is_standard = false;
    figures[2].name = overview;
    figures[3].y = two_metrics;
    figures[4].group = cpus;
    figures[5].kind = FIGURE_MAP;
    figures[6].limits = true;
    figures[7].x = algorithm;

    struct csv summary = summary_of((struct sweep_shape){2, 3, 2, 1});
    for (size_t i = 0; i < sizeof figures / sizeof figures[0]; i++) {
        assert_null(panels_default_key(&figures[i], &summary.cells));
    }
    csv_free(&summary);
}

static void panels_share_their_axes_and_one_legend(void **state) {
    (void)state;
    struct figure figure = standard_figure(cpus);
    SCOPED_TEXT(script);
    draw_sweep(&figure, (struct sweep_shape){2, 3, 3, 1}, "slide", &script);

    assert_int_equal(count_of(&script, "\nplot "), 3);
    assert_int_equal(count_like_first(&script, "set yrange"), 3);
    assert_int_equal(count_like_first(&script, "set xrange"), 3);
    assert_int_equal(count_like_first(&script, "with lines"), 3);
    assert_int_equal(count_of(&script, "'30' 30"), 1);
    assert_int_equal(count_of(&script, "set label 'Optimistic (occ)'"), 1);
    assert_int_equal(count_of(&script, "strcol('algorithm') eq 'occ' && strcol('system.cpus') eq '2' ?"), 1);
}

static void zipped_keys_share_a_panel(void **state) {
    (void)state;
    struct figure figure = standard_figure(cpus);
    SCOPED_TEXT(script);
    draw_sweep(&figure, (struct sweep_shape){2, 3, 2, 0}, "slide", &script);
    assert_int_equal(count_of(&script, "\nplot "), 2);
    assert_contains(script.bytes, "set label '2 CPUs, 4 disks'");
    assert_contains(script.bytes, "set label 'Locking (2pl)'");
}

static void a_curve_in_the_panels_of_algorithms_has_no_algorithm(void **state) {
    (void)state;
    struct figure figure = standard_figure(algorithm);
    figure.group = algorithm;
    SCOPED_TEXT(script);
    draw_sweep(&figure, (struct sweep_shape){2, 3, 1, 1}, "slide", &script);
    assert_int_equal(count_of(&script, "'Locking (2pl)'"), 1);
    assert_int_equal(count_of(&script, "'Optimistic (occ)'"), 1);
}

static void many_panels_take_two_rows(void **state) {
    (void)state;
    static const struct {
        const char *size;
        int panels;
        size_t in_first_row;
    } cases[] = {{"slide", 4, 4}, {"slide", 5, 3}, {"slide", 6, 3}, {"paper", 3, 3}, {"paper", 4, 2}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct figure figure = standard_figure(cpus);
        SCOPED_TEXT(script);
        draw_sweep(&figure, (struct sweep_shape){2, 3, cases[i].panels, 1}, cases[i].size, &script);
        assert_int_equal(count_like_first(&script, "set tmargin"), cases[i].in_first_row);
    }
}

static void assert_refused(const struct figure *figure, int cpu_count, const char *words) {
    struct csv summary = summary_of((struct sweep_shape){2, 3, cpu_count, 1});
    SCOPED_TEXT(error);
    assert_false(draw(figure, summary.cells, "slide", &error));
    assert_contains(error.bytes, words);
    csv_free(&summary);
}

static void impossible_panels_are_refused(void **state) {
    (void)state;
    struct figure figure = standard_figure(cpus);
    assert_refused(&figure, 7, "has 7 values, and a figure holds at most 6 panels");
    figure = standard_figure(clients);
    assert_refused(&figure, 2, "only one value of x");
}

static void a_config_says_why_its_figure_takes_no_panels(void **state) {
    (void)state;
    static const struct {
        const char *figure, *mistake;
    } cases[] = {
        {"[figure own]\nx = clients\ny = p50 p99\npanel = cpus\n", ""},
        {"[figure own]\nx = clients\ny = p50\npanel = level\n", ""},
        {"[figure time_by_cause]\npanel = cpus\n", ""},
        {"[figure own]\nx = clients\ny = p50\npanel = disks\n", "not an axis"},
        {"[figure overview]\npanel = cpus\n", "different units"},
        {"[figure own]\nx = clients\ny = p50\nlimits = yes\npanel = cpus\n", "no room"},
        {"[figure own]\nkind = map\nx = clients\ny = cpus\ngroup = algorithm\npanel = level\n", "a map"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        SCOPED_TEXT(config);
        SCOPED_TEXT(errors);
        text_add(&config,
                 "[workload]\nname = bank\n[sweep]\nalgorithm = postgres mysql\nclients = 1 2\ncpus = 1 2\n"
                 "postgres.level = rc rr\nmysql.level = rc rr\nzip = postgres.level mysql.level\n%s",
                 cases[i].figure);
        const char *file = "panels.ini";
        struct experiment *experiment = experiment_load(
            &(struct experiment_request){.files = &file, .file_count = 1, .text = config.bytes}, &errors);
        assert_contains(text_string(&errors), cases[i].mistake);
        assert_int_equal(experiment != NULL, cases[i].mistake[0] == '\0');
        experiment_free(experiment);
    }
}

static void x_gives_way_to_the_panels(void **state) {
    (void)state;
    struct csv summary = summary_of((struct sweep_shape){2, 3, 2, 1});
    struct figure figure = standard_figure(clients);
    assert_true(panels_take_x(&figure, &summary.cells));
    assert_string_equal(panels_choose_x(&figure, &summary.cells).key, cpus);
    csv_free(&summary);
}

static void a_curve_over_a_metric_stays_within_its_panel(void **state) {
    (void)state;
    struct csv summary = summary_of((struct sweep_shape){2, 3, 2, 0});
    struct figure figure = standard_figure(cpus);
    figure.x = tps;
    assert_int_equal(panels_curve_axis(&figure, &summary.cells), cells_column(&summary.cells, clients));
    csv_free(&summary);
}

static void a_value_and_an_own_point_stand_only_in_their_panel(void **state) {
    (void)state;
    struct csv summary = summary_of((struct sweep_shape){2, 1, 3, 1});
    struct csv own = {0};
    assert_true(csv_parse(&own, "curve,algorithm,system.cpus,throughput_tps\nmine,occ,2,7\n", "own"));
    summary.cells.own_points = &own.cells;
    struct figure figure = standard_figure(cpus);
    figure.x = algorithm;
    SCOPED_TEXT(script);
    assert_true(draw(&figure, summary.cells, "slide", &script));

    assert_int_equal(count_of(&script, "set label '15' at"), 1);
    assert_int_equal(count_of(&script, "front point pointtype"), 4); /* in two sizes, in the legend and in one panel */
    csv_free(&own);
    csv_free(&summary);
}

static void draw_table(const struct figure *figure, const char *table, struct text *script) {
    struct csv data = {0};
    assert_true(csv_parse(&data, table, "data"));
    assert_true(draw(figure, data.cells, "slide", script));
    csv_free(&data);
}

static void an_overload_has_its_cross_only_in_its_panel(void **state) {
    (void)state;
    struct figure figure = standard_figure(cpus);
    SCOPED_TEXT(script);
    draw_table(&figure,
               "algorithm,workload,system.terminals,system.cpus,replications,throughput_tps\n"
               "occ,bank,1,1,1,5\nocc,bank,2,1,1," DRAWING_OVERLOAD "\nocc,bank,1,2,1,5\nocc,bank,2,2,1,9\n",
               &script);
    assert_int_equal(count_of(&script, "'×'"), 1);
}

static void a_series_stays_within_its_panel(void **state) {
    (void)state;
    static char time[] = "time_s";
    struct figure figure = standard_figure(cpus);
    figure.source = FIGURE_SERIES;
    figure.x = time;
    SCOPED_TEXT(script);
    draw_table(&figure,
               "algorithm,workload,system.cpus,replication,time_s,throughput_tps\n"
               "occ,bank,1,1,1,0\nocc,bank,2,1,1,1000\n",
               &script);
    assert_int_equal(count_of(&script, "set yrange [0:1050]"), 2);
    assert_int_equal(count_of(&script, "with lines"), 2);
}

static void too_many_panels_are_known_before_the_runs(void **state) {
    (void)state;
    static const struct {
        const char *figure, *mistake;
    } cases[] = {
        {"panel = cpus\n", "`cpus` has 7 values"},
        {"panel = cpus\nonly = occ\n", "`cpus` has 7 values"},
        {"panel = cpus\nonly = cpus=1,2,3,4,5,6\n", ""},
        {"panel = algorithm\n", ""},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        SCOPED_TEXT(config);
        SCOPED_TEXT(errors);
        text_add(&config,
                 "workload = bank\nalgorithm = 2pl occ\nclients = 1 2\ncpus = 1 2 3 4 5 6 7\n"
                 "[figure own]\nx = clients\ny = p50\n%s",
                 cases[i].figure);
        const char *file = "panels.ini";
        struct experiment *experiment = experiment_load(
            &(struct experiment_request){.files = &file, .file_count = 1, .text = config.bytes}, &errors);
        assert_non_null(experiment); /* `plot --only` can still draw stored results */
        assert_int_equal(panels_check_planned(experiment, &errors), cases[i].mistake[0] == '\0');
        assert_contains(text_string(&errors), cases[i].mistake);
        experiment_free(experiment);
    }
}

static void a_value_is_renamed_as_its_flag_spells_it(void **state) {
    (void)state;
    static char names[] = "think_time=5ms: Machines | think_time=1s: People | theta=50%: Half";
    struct figure figure = {.names = names};
    SCOPED_TEXT(given);
    assert_true(figure_add_given_name(&figure, "system.think_time", "5", &given));
    assert_true(figure_add_given_name(&figure, "system.think_time", "1000", &given));
    assert_true(figure_add_given_name(&figure, "workload.theta", "0.5", &given));
    assert_false(figure_add_given_name(&figure, "system.think_time", "1", &given));
    assert_false(figure_add_given_name(&figure, "system.terminals", "5", &given));
    assert_string_equal(given.bytes, "MachinesPeopleHalf");
}

/* gnuplot would warn of a curve without points. */
static void a_hidden_panel_has_no_curves(void **state) {
    (void)state;
    static char hide[] = "cpus=2";
    struct figure figure = standard_figure(cpus);
    figure.hide = hide;
    SCOPED_TEXT(script);
    draw_sweep(&figure, (struct sweep_shape){2, 3, 3, 1}, "slide", &script);
    assert_int_equal(count_of(&script, "\nplot "), 3);
    assert_int_equal(count_of(&script, "with lines"), 4);
}

TEST_GROUP(panels, cmocka_unit_test(too_many_panels_are_known_before_the_runs),
           cmocka_unit_test(a_value_is_renamed_as_its_flag_spells_it),
           cmocka_unit_test(a_standard_figure_gets_panels_for_one_further_setting),
           cmocka_unit_test(other_figures_get_no_panels_by_themselves),
           cmocka_unit_test(panels_share_their_axes_and_one_legend), cmocka_unit_test(zipped_keys_share_a_panel),
           cmocka_unit_test(a_curve_in_the_panels_of_algorithms_has_no_algorithm),
           cmocka_unit_test(many_panels_take_two_rows), cmocka_unit_test(impossible_panels_are_refused),
           cmocka_unit_test(a_curve_over_a_metric_stays_within_its_panel),
           cmocka_unit_test(a_value_and_an_own_point_stand_only_in_their_panel),
           cmocka_unit_test(an_overload_has_its_cross_only_in_its_panel),
           cmocka_unit_test(a_series_stays_within_its_panel),
           cmocka_unit_test(a_config_says_why_its_figure_takes_no_panels), cmocka_unit_test(x_gives_way_to_the_panels),
           cmocka_unit_test(a_hidden_panel_has_no_curves))
