/* test_canvas.c - sizes of pictures, and line breaks in several scripts. */
#include "sim/system/picture/canvas.h"

#include <math.h>

#include "sim/system/picture/picture.h"
#include "tests/support/harness.h"

static void spellings_of_one_size(void **state) {
    (void)state;
    static const char *const sizes[] = {"480x384", "480 x 384", "480×384", "480pxx384px", "5x4in", "12.7cm x 101.6 mm"};
    for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++) {
        struct canvas canvas;
        struct text error = {0};
        assert_true(canvas_parse(sizes[i], &canvas, &error));
        assert_int_equal(lround(100 * canvas.width * canvas.pdf_inches), 500);
        assert_int_equal(lround(canvas.height * canvas.svg_pixels), 384);
    }
}

static void assert_wrapped(const char *words, double width, const char *expected) {
    struct text out = {0};
    canvas_wrap(words, 1, width, &out);
    assert_string_equal(text_string(&out), expected);
    text_free(&out);
}

static void line_breaks(void **state) {
    (void)state;
    assert_wrapped("aaa bbb ccc", 4.5, "aaa bbb\nccc");
    assert_wrapped("aaa\nbbb ccc\n", 4.5, "aaa\nbbb ccc");
    assert_wrapped("aaa `-- cpu:`", 5, "aaa\n`-- cpu:`");
    assert_wrapped("aaaaa", 2, "aaa\naa");
    assert_wrapped("并发控制锁", 3.5, "并发控\n制锁");
    assert_wrapped("两阶段，锁", 3.5, "两阶\n段，锁");
    assert_wrapped("两阶（锁）", 3.5, "两阶\n（锁）");
    assert_wrapped("प्रतिक्रिया", 0.1, "प्र\nति\nक्रि\nया");
    assert_wrapped("দ্বন্দ্ব", 0.1, "দ্ব\nন্দ্ব");
}

static void each_line_has_the_direction_of_the_text(void **state) {
    (void)state;
    assert_wrapped("2pl ساخن", 3, "\u202B2pl\u202C\n\u202Bساخن\u202C");
    assert_wrapped("صف snapshot", 20, "\u202Bصف snapshot\u202C");
    assert_wrapped("table صف", 20, "table صف");
}

static void a_text_in_svg_cannot_end_a_section(void **state) {
    (void)state;
    static const char *const cases[][2] = {{"<text>a]]>b ]]]> c>d</text>", "<text>a]]&gt;b ]]]&gt; c>d</text>"},
                                           {"<script><![CDATA[x]]></script>", "<script><![CDATA[x]]></script>"}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        SCOPED_TEXT(svg);
        text_add(&svg, "%s", cases[i][0]);
        picture_escape_svg(&svg);
        assert_string_equal(svg.bytes, cases[i][1]);
    }
}

TEST_GROUP(canvas, cmocka_unit_test(a_text_in_svg_cannot_end_a_section), cmocka_unit_test(spellings_of_one_size),
           cmocka_unit_test(line_breaks), cmocka_unit_test(each_line_has_the_direction_of_the_text))
