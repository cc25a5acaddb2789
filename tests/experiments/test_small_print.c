/* test_small_print.c - which sentences stand under a figure, and how the marked points shrink to one line. */
#include "sim/experiments/figure/small_print.h"

#include <string.h>

#include "sim/experiments/figure/caption.h"
#include "sim/system/picture/picture.h"
#include "tests/support/phrases.h"

#define BARS "Error bars: 95% confidence intervals."

static struct canvas canvas_of(const char *size) { return picture_canvas(&(struct picture_style){.size = size}); }

static void many_warnings_take_two_lines(void **state) {
    (void)state;
    static const char *const sizes[] = {NULL, "slide", "paper", "12x8cm", "800x500"};
    SCOPED_TEXT(warnings);
    for (int i = 1; i <= 20; i++) {
        text_add(&warnings, "This is warning %d of the figure.\n", i);
    }

    for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++) {
        struct canvas canvas = canvas_of(sizes[i]);
        struct small_print_request request = {
            .parts = {[SMALL_PRINT_WARNINGS] = warnings.bytes, [SMALL_PRINT_EXPLANATION] = BARS},
            .explanation_lines = SMALL_PRINT_LINES};
        struct small_print print = small_print_choose(&canvas, &request);

        SCOPED_TEXT(wrapped);
        assert_int_equal(canvas_wrap(print.words.bytes, print.font, drawing_text_room(&canvas), &wrapped), 2);
        assert_true(print.font >= drawing_font_min(&canvas));
        assert_contains(print.words.bytes, "warning 1 of the figure. This is warning 2");
        assert_int_equal(print.words.bytes[print.words.length - 1], '.');
        text_free(&print.words);
    }
}

static void the_fit_of_a_measurement_is_never_left_out(void **state) {
    (void)state;
    struct canvas canvas = canvas_of("paper");
    struct small_print_request request = {
        .parts = {[SMALL_PRINT_SERVER] = "Measured on PostgreSQL 15.18.",
                  [SMALL_PRINT_METHOD] =
                      "The server was confined to 2 CPUs, and its commits did not wait for the disk.",
                  [SMALL_PRINT_FIT] = "The simulated round trip was fitted to the points with one client."}};
    struct small_print print = small_print_choose(&canvas, &request);
    phrases_check("a narrow figure", &print.words,
                  &(struct phrases){.present = {"15.18. The", "one client."}, .absent = {"confined"}});
    text_free(&print.words);
}

static void marked_points_take_one_line(void **state) {
    (void)state;
    static char name[] = "own", clients[] = "system.terminals", throughput[] = "throughput_tps";
    static const char *const algorithms[] = {"silo", "tictoc", "no-wait", "wait-die", "mvto"};
    enum { ALGORITHMS = 5, VALUES = 6 };
    static const struct {
        const char *size;
        size_t marked_algorithms;
        const char *line;
    } cases[] = {
        {"slide", 1, "silo at clients = 1, 2, 3, 4, 5, 6: some transactions starve or outlast the run.\n"},
        {"slide", 5,
         "silo, tictoc, no-wait, wait-die, mvto at some points: some transactions starve or outlast the run.\n"},
        {"paper", 5, "At 30 points, some transactions starve or outlast the run.\n"},
    };
    SCOPED_TEXT(rows);
    text_add(&rows, "algorithm,workload,system.terminals,replications\n");
    for (size_t i = 0; i < (size_t)ALGORITHMS * VALUES; i++) {
        text_add(&rows, "%s,ycsb,%zu,3\n", algorithms[i / VALUES], i % VALUES + 1);
    }
    struct csv summary = {0};
    assert_true(csv_parse(&summary, rows.bytes, "summary"));

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct mark marks[1 + ALGORITHMS * VALUES] = {0};
        for (size_t row = 1; row <= cases[i].marked_algorithms * VALUES; row++) {
            marks[row] = (struct mark){.kind = MARK_SOME, .kinds = 1U << MARK_SOME};
        }
        struct canvas canvas = canvas_of(cases[i].size);
        SCOPED_TEXT(line);
        caption_add(&(struct figure){.name = name, .x = clients, .y = throughput, .is_standard = true}, &summary.cells,
                    marks, &canvas, /*is_measured=*/false, &line);
        assert_string_equal(text_string(&line), cases[i].line);
    }
    csv_free(&summary);
}

TEST_GROUP(small_print, cmocka_unit_test(many_warnings_take_two_lines),
           cmocka_unit_test(the_fit_of_a_measurement_is_never_left_out), cmocka_unit_test(marked_points_take_one_line))
