/* test_encoding.c - the decoder of UTF-8, the recognition of UTF-16, and the widths of characters. */
#include "sim/core/base/text/encoding.h"

#include <string.h>

#include "sim/core/base/text/terminal.h"
#include "tests/support/harness.h"

/* The limits are those of RFC 3629. */
static void only_valid_utf8_is_decoded(void **state) {
    (void)state;
    static const struct {
        const char *bytes;
        size_t length; /* 0: not valid */
        uint32_t code;
    } cases[] = {
        {"ab", 1, 'a'},
        {"\x7f", 1, 0x7f},
        {"\xc2\x80", 2, 0x80},
        {"\xdf\xbf", 2, 0x7ff},
        {"\xe0\xa0\x80", 3, 0x800},
        {"\xed\x9f\xbf", 3, 0xd7ff},
        {"\xee\x80\x80", 3, 0xe000},
        {"\xf0\x90\x80\x80", 4, 0x10000},
        {"\xf4\x8f\xbf\xbf", 4, 0x10ffff},
        {"", 0, 0},
        {"\xa9\xa9", 0, 0},         /* no first byte */
        {"\xe9tat", 0, 0},          /* Latin-1 */
        {"\xe2\x82", 0, 0},         /* cut off */
        {"\xc1\xbf", 0, 0},         /* overlong */
        {"\xe0\x9f\xbf", 0, 0},     /* overlong */
        {"\xf0\x8f\xbf\xbf", 0, 0}, /* overlong */
        {"\xed\xa0\x80", 0, 0},     /* the first surrogate */
        {"\xed\xbf\xbf", 0, 0},     /* the last surrogate */
        {"\xf4\x90\x80\x80", 0, 0}, /* above U+10FFFF */
        {"\xf8\x90\x80\x80", 0, 0}, /* above U+10FFFF */
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        uint32_t code = 0;
        assert_int_equal(encoding_read_in_string(cases[i].bytes, &code), cases[i].length);
        assert_int_equal(code, cases[i].code);
    }

    uint32_t code = 0;
    assert_int_equal(encoding_read_character("€", 2, &code), 0);
}

static void an_invalid_byte_is_taken_alone(void **state) {
    (void)state;
    const char *at = "\xe9€";
    assert_int_equal(encoding_take_character(&at), 0xfffd);
    assert_int_equal(encoding_take_character(&at), 0x20ac);
    assert_string_equal(at, "");
}

static void controls_and_invalid_bytes_are_escaped(void **state) {
    (void)state;
    SCOPED_TEXT(plain);
    encoding_add_plain("~\x1b\x7f\xc2\x9f\xc2\xa1\xff", &plain);
    assert_string_equal(text_string(&plain), "~\\x1B\\x7F\\xC2\\x9F¡\\xFF");
}

static void utf16_is_distinguished_from_other_bytes(void **state) {
    (void)state;
    assert_non_null(encoding_problem("\xff\xfe", 2));
    assert_non_null(encoding_problem("[\0a\0", 4));
    assert_non_null(encoding_problem("\0[\0a", 4));
    assert_null(encoding_problem("\0\0\0\0", 4));
    assert_null(encoding_problem("abc\0de", 6));
    assert_null(encoding_problem("", 0));
}

static void a_width_counts_the_columns_of_a_terminal(void **state) {
    (void)state;
    static const struct {
        const char *text;
        size_t columns;
    } cases[] = {
        {"Größe", 5},   {"数据", 4}, {"done ✅🎉", 9}, {"（１）", 6},
        {"e\u0301", 1}, {"กิน", 2},   {"caf\xe9", 4},   {"é\xc2\x85", 2},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_int_equal(terminal_text_width(cases[i].text), cases[i].columns);
    }
}

TEST_GROUP(encoding, cmocka_unit_test(only_valid_utf8_is_decoded), cmocka_unit_test(an_invalid_byte_is_taken_alone),
           cmocka_unit_test(controls_and_invalid_bytes_are_escaped),
           cmocka_unit_test(utf16_is_distinguished_from_other_bytes),
           cmocka_unit_test(a_width_counts_the_columns_of_a_terminal))
