/* test_own_points.c - how the file of --overlay is read, kept and drawn. */
#include "sim/experiments/figure/own_points.h"

#include <stdio.h>
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/experiments/figure/drawing.h"
#include "sim/system/outfile.h"
#include "sim/system/picture/picture.h"
#include "tests/support/capture.h"
#include "tests/support/phrases.h"

/* Adds the copy and then the messages, or "refused" and the messages. */
static void add_reading(const char *content, struct text *out) {
    const char *name = "test.ini";
    struct experiment_request request = {.files = &name,
                                         .file_count = 1,
                                         .text =
                                             "[experiment]\nalgorithm = 2pl\nduration = 1s\n"
                                             "[sweep]\nsystem.terminals = 1, 2\nsystem.cpus = 4\ncost.log_force = 2ms\n"
                                             "[workload]\nname = hot_row\n[cost]\ncpu_access = 1ms\n"};
    struct experiment *experiment = experiment_load(&request, out);
    assert_non_null(experiment);

    SCOPED_TEXT(file);
    SCOPED_TEXT(path);
    text_add(&file, "%s", content);
    assert_true(picture_write(test_directory(), "v1.5.csv", &file));
    text_add(&path, "%s/v1.5.csv", test_directory());
    struct captured_stderr capture = capture_begin();
    if (!own_points_read(path.bytes, experiment, out)) {
        text_add(out, "refused ");
    }
    capture_end(capture, out);
    experiment_free(experiment);
}

#define CLEAN "curve,system.terminals,throughput_tps,abort_rate\nv1.5,2,71.5,0.12\n"

static void a_file_is_cleaned_or_refused(void **state) {
    (void)state;
    static const struct {
        const char *rule, *content;
        struct phrases phrases;
    } cases[] = {
        {"the file names the curve", "clients,tps,aborted\n2,71.5,0.12\n", HAS(CLEAN), LACKS("ccsim")},
        {"a spreadsheet", "My runs;;\n;;\nAborted;Threads;TPS\n\n12 %;2;71,5\n;;\n", HAS(CLEAN), LACKS("ccsim")},
        {"units", "clients,Throughput (tps),Abort rate,p99 (s)\n2,71.5,0.12,1\n", HAS(CLEAN, "ignored: `p99 (s)'.")},
        {"unknown columns", ",clients,tps,aborted,Host,pool\n0,2,71.5,0.12,a,8\n",
         HAS(CLEAN, "ignored: `Host', `pool'.")},
        {"one meaning twice", "threads,clients,tps,aborted\n1,2,71.5,0.12\n", HAS(CLEAN, "ignored: `threads'.")},
        {"another setting", "cpus,clients,tps\n4,2,7\n", HAS("system.cpus"), LACKS("ccsim")},
        {"values as flags", "algorithm,log_force,clients,tps\nNO_WAIT,500us,2,7\nPostgreSQL,0.02 ms,2,7\n",
         HAS("no-wait,2,7,0.5\n", "postgres,2,7,0.02\n"), LACKS("ccsim")},
        {"a decimal comma with a unit", "log_force;clients;tps\n0,5 ms;2;7\n", HAS("2,7,0.5\n")},
        {"a comma with two readings", "log_force;clients;tps\n1,000 ms;2;7\n", HAS("1,000 ms")},
        {"a plain number is in ms", "log_force,clients,tps\n2,1,7\n", HAS("1,7,2\n")},
        {"mixed experiments", "skew,clients,tps\n0,1,7\n0,2,9\n1,2,5\n", HAS("warning: ", "lines 3 and 4")},
        {"one place in two spellings", "skew,log_force,clients,tps\n0,2,1,7\n1,2ms,1,5\n", HAS("lines 2 and 3")},
        {"formulas", "curve,algorithm,clients,tps\n=1+1,@x,2,7\n+index,2pl,2,-7\n",
         HAS("\n'=1+1','@x',2,7\n", "\n'+index',2pl,2,-7\n")},
        {"repeated runs", "clients,tps\n2,9\n2,5\n", LACKS("warning")},
        {"two curves", "skew,name,clients,tps\n0,a,2,9\n1,b,2,5\n", LACKS("warning")},
        {"capitals of a name", "name,clients,tps\nProd,1,5\nPROD,2,7\n", HAS("Prod,1,5\nProd,2,7")},
        {"no metric", "clients,speed\n2,7\n", HAS("refused", "`speed'", ":1: the file has no column of a metric")},
        {"no x", "cpus,tps\n4,7\n", HAS("refused", ":1: ", "Add the column clients")},
        {"another load", "clients,rate,tps\n2,50,7\n", HAS("refused", "Run with --rate")},
        {"no known heading", "a,b\n1,2\n", HAS("refused", ":1: the header has no known column. Write a header")},
        {"a lost percent sign", "clients,aborted\n1,1\n2,12\n", HAS("refused", ":3: ", "12% or 0.12")},
        {"five names", "name,clients,tps\na,1,1\nb,1,1\nc,1,1\nd,1,1\ne,1,1\na,2,1\n", LACKS("refused")},
        {"six names", "name,clients,tps\na,1,1\nb,1,1\nc,1,1\nd,1,1\ne,1,1\nf,1,1\n", HAS("refused", ":7: ")},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(reading);
        add_reading(cases[i].content, &reading);
        phrases_check(cases[i].rule, &reading, &cases[i].phrases);
    }
}

static void the_limit_on_points_is_exact(void **state) {
    (void)state;
    SCOPED_TEXT(content);
    text_add(&content, "clients,tps\n");
    for (int i = 0; i < 5000; i++) {
        text_add(&content, "1,1\n");
    }
    SCOPED_TEXT(reading);
    add_reading(content.bytes, &reading);
    assert_null(strstr(reading.bytes, "refused"));

    text_add(&content, "1,1\n");
    add_reading(content.bytes, &reading);
    assert_contains(reading.bytes, ":5002: a figure shows at most 5000 points");
}

static void a_path_in_a_config_starts_at_its_folder(void **state) {
    (void)state;
    static const char *const cases[][2] = {{"our server.csv", "study/our server.csv"},
                                           {"\"our server.csv\"", "study/our server.csv"},
                                           {"'/data/a b.csv'", "/data/a b.csv"},
                                           {"none", "none"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(config);
        SCOPED_TEXT(errors);
        text_add(&config,
                 "[experiment]\nalgorithm = 2pl\noverlay = %s\n[system]\nterminals = 1\n"
                 "[workload]\nname = hot_row\n[cost]\ncpu_access = 1ms\n",
                 cases[i][0]);
        const char *name = "study/test.ini";
        struct experiment_request request = {.files = &name, .file_count = 1, .text = config.bytes};
        struct experiment *experiment = experiment_load(&request, &errors);
        assert_non_null(experiment);
        assert_string_equal(experiment_facts(experiment)->overlay, cases[i][1]);
        experiment_free(experiment);
    }
}

static void keep(const char *content) {
    SCOPED_TEXT(copy);
    SCOPED_TEXT(messages);
    text_add(&copy, "%s", content);
    struct captured_stderr capture = capture_begin();
    bool is_kept = own_points_keep(test_directory(), &copy);
    capture_end(capture, &messages);
    assert_true(is_kept);
}

static void expect_copy(const char *subfolder, const char *content) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s/" OWN_POINTS_COPY, test_directory(), subfolder);
    char *found = outfile_load(path.bytes);
    assert_string_equal(found != NULL ? found : "no file", content);
    mem_free(found);
}

static void a_replaced_copy_is_set_aside(void **state) {
    (void)state;
    keep("first");
    keep("first");
    expect_copy("set-aside/1", "no file");
    keep("second");
    expect_copy(".", "second");
    expect_copy("set-aside/1", "first");
    keep("");
    expect_copy(".", "no file");
    expect_copy("set-aside/2", "second");
}

#define HOLLOW_CIRCLE "front point pointtype 6"
#define HOLLOW_SQUARE "front point pointtype 4"
#define THIN_LINE     "front nohead linewidth 2 "

static void add_script(const char *own_rows, struct text *script) {
    static char name[] = "own", x[] = "system.terminals", y[] = "throughput_tps";
    struct csv summary = {0};
    assert_true(csv_parse(&summary,
                          "algorithm,workload,system.terminals,replications,throughput_tps\n"
                          "occ,ycsb,1,3,10\nocc,ycsb,8,3,5\n2pl,ycsb,1,3,10\n2pl,ycsb,8,3,20\n",
                          "summary"));
    SCOPED_TEXT(content);
    text_add(&content, "curve,algorithm,system.terminals,throughput_tps\n%s", own_rows);
    struct csv points = {0};
    assert_true(csv_parse(&points, content.bytes, "points"));
    summary.cells.canvas = canvas_default;
    summary.cells.own_points = &points.cells;

    struct figure figure = {.name = name, .title = name, .x = x, .y = y, .x_label = x, .y_label = y};
    SCOPED_TEXT(error);
    assert_true(drawing_script(&figure, &summary.cells, script, &error));
    csv_free(&points);
    csv_free(&summary);
}

static void a_point_has_the_shape_of_its_curve(void **state) {
    (void)state;
    static const struct {
        const char *rule, *rows;
        struct phrases phrases;
    } cases[] = {
        {"locking has circles in any order", "Mine,2PL,3,15\n", HAS(HOLLOW_CIRCLE, "Mine: "), LACKS(HOLLOW_SQUARE)},
        {"OCC has squares", "Mine,occ,3,15\n", HAS(HOLLOW_SQUARE), LACKS(HOLLOW_CIRCLE)},
        {"two names differ", "Mine,2pl,3,15\nYours,2pl,3,16\n", HAS(HOLLOW_CIRCLE, HOLLOW_SQUARE)},
        {"no algorithm", "Mine,,3,15\n", HAS("'Mine'")},
        {"an algorithm that did not run", "Mine,si,3,15\n", LACKS("Mine")},
        {"a name stays text", "it's `ls`,,3,15\n", HAS("'it' . \"\\047\" . 's `ls`'")},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(script);
        add_script(cases[i].rows, &script);
        phrases_check(cases[i].rule, &script, &cases[i].phrases);
    }
}

static void twenty_ordered_points_become_a_line(void **state) {
    (void)state;
    static const struct {
        const char *rule, *last_rows;
        struct phrases phrases;
    } cases[] = {
        {"nineteen", "", HAS(HOLLOW_CIRCLE), LACKS(THIN_LINE)},
        {"twenty", "Law,,20,9\n", HAS(THIN_LINE), LACKS(HOLLOW_CIRCLE)},
        {"out of order", "Law,,19,9\n", HAS(HOLLOW_CIRCLE), LACKS(THIN_LINE)},
        {"a line beside another curve has a symbol", "Law,,20,9\nMine,occ,3,15\n", HAS(THIN_LINE, HOLLOW_CIRCLE)},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(rows);
        for (int x = 1; x < 20; x++) {
            text_add(&rows, "Law,,%d,9\n", x);
        }
        text_add(&rows, "%s", cases[i].last_rows);
        SCOPED_TEXT(script);
        add_script(rows.bytes, &script);
        phrases_check(cases[i].rule, &script, &cases[i].phrases);
    }
}

static void a_curve_loses_the_quotes_of_its_copy(void **state) {
    (void)state;
    SCOPED_TEXT(copy);
    text_add(&copy, "curve,throughput_tps\n'+index',7\n'mine',7\n=old,7\n");
    assert_true(picture_write(test_directory(), OWN_POINTS_COPY, &copy));
    struct csv points = own_points_load(test_directory());
    assert_string_equal(cells_at(&points.cells, 1, 0), "+index");
    assert_string_equal(cells_at(&points.cells, 2, 0), "'mine'");
    assert_string_equal(cells_at(&points.cells, 3, 0), "=old");
    csv_free(&points);

    SCOPED_TEXT(path);
    text_add(&path, "%s/" OWN_POINTS_COPY, test_directory());
    assert_int_equal(remove(path.bytes), 0);
}

TEST_GROUP(own_points, cmocka_unit_test(a_curve_loses_the_quotes_of_its_copy),
           cmocka_unit_test(a_path_in_a_config_starts_at_its_folder), cmocka_unit_test(a_file_is_cleaned_or_refused),
           cmocka_unit_test(the_limit_on_points_is_exact), cmocka_unit_test(a_replaced_copy_is_set_aside),
           cmocka_unit_test(a_point_has_the_shape_of_its_curve), cmocka_unit_test(twenty_ordered_points_become_a_line))
