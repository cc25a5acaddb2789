/* encoding.c - see encoding.h. */
#include "sim/core/base/text/encoding.h"

#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include "sim/core/base/text/text.h"

enum { SAMPLE_BYTES = 256 };

size_t encoding_mark_length(const char *bytes, size_t length) {
    return length >= 3 && memcmp(bytes, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
}

/* In UTF-16 an ASCII character is a pair of bytes, and the zero byte is always on the same side. The text counts as
 * UTF-16 if it begins with such a pair, and either the second pair or most pairs have the same form. */
static bool has_ascii_pairs(const char *bytes, size_t length, size_t zero_side) {
    size_t pairs = (length < SAMPLE_BYTES ? length : SAMPLE_BYTES) / 2;
    size_t ascii = 0;
    for (size_t i = 0; i < pairs; i++) {
        unsigned char letter = (unsigned char)bytes[2 * i + 1 - zero_side];
        ascii += bytes[2 * i + zero_side] == 0 && letter >= '\t' && letter <= '~';
        if (ascii == 0 || (i == 1 && ascii == 2))
            return ascii != 0;
    }
    return 2 * ascii > pairs;
}

const char *encoding_problem(const char *bytes, size_t length) {
    bool marked = length >= 2 && (memcmp(bytes, "\xff\xfe", 2) == 0 || memcmp(bytes, "\xfe\xff", 2) == 0);
    if (marked || has_ascii_pairs(bytes, length, 0) || has_ascii_pairs(bytes, length, 1))
        return "the file is in UTF-16. Save it as UTF-8, or convert it with iconv -f UTF-16 -t UTF-8";
    return NULL;
}

size_t encoding_write_character(uint32_t code, char *out) {
    static const unsigned char leads[] = {0, 0xc0, 0xe0, 0xf0};
    int more = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);
    for (int i = more; i >= 0; i--) {
        *out++ = (char)(i == more ? leads[more] | code >> 6 * i : 0x80 | (code >> 6 * i & 0x3f));
    }
    return (size_t)more + 1;
}

bool encoding_add_utf16(const char *bytes, size_t length, struct text *out) {
    if (length % 2 != 0 || encoding_problem(bytes, length) == NULL) {
        return false;
    }
    const unsigned char *units = (const unsigned char *)bytes;
    size_t high = units[0] == 0xfe || units[0] == 0 ? 0 : 1;
    uint32_t before = 0;
    for (size_t i = 0; i < length; i += 2) {
        uint32_t code = (uint32_t)units[i + high] << 8 | units[i + 1 - high];
        char character[4];
        if (code >> 10 == 0x37) { /* the second half of a surrogate pair */
            uint32_t whole = before >> 10 == 0x36 ? 0x10000 + ((before & 0x3ff) << 10 | (code & 0x3ff)) : 0xfffd;
            text_add_bytes(out, character, encoding_write_character(whole, character));
        } else if (code >> 10 != 0x36 && (i > 0 || code != 0xfeff)) {
            text_add_bytes(out, character, encoding_write_character(code, character));
        }
        before = code;
    }
    return true;
}

static bool is_continuation(char byte) { return ((unsigned char)byte & 0xc0) == 0x80; }

/* Returns the length of the first character if it is valid UTF-8 and lies in one of the ranges. Otherwise returns 0. */
static size_t length_in(const char *bytes, size_t length, const uint32_t (*ranges)[2], size_t range_count) {
    static const uint32_t smallest[] = {[2] = 0x80, [3] = 0x800, [4] = 0x10000};
    uint32_t lead = length > 0 ? (unsigned char)bytes[0] : 0;
    size_t size = 2 + (size_t)(lead >= 0xe0) + (size_t)(lead >= 0xf0);
    if (lead < 0xc0 || size > length) {
        return 0;
    }
    uint32_t code = lead & (0xffU >> size);
    for (size_t i = 1; i < size; i++) {
        if (!is_continuation(bytes[i])) {
            return 0;
        }
        code = code << 6 | ((unsigned char)bytes[i] & 0x3fU);
    }
    for (size_t i = 0; i < range_count && code >= smallest[size]; i++) {
        if (ranges[i][0] <= code && code <= ranges[i][1]) {
            return size;
        }
    }
    return 0;
}

size_t encoding_letter_length(const char *bytes, size_t length) {
    /* The gap at 0x60c leaves out the Arabic comma. Persian and Indic words need the joiners at 0x200c. */
    static const uint32_t letters[][2] = {{0xc0, 0xd6},      {0xd8, 0xf6},     {0xf8, 0x5ff},      {0x620, 0x1fff},
                                          {0x200c, 0x200d},  {0x2c00, 0x2dff}, {0x3005, 0x3007},   {0x3041, 0xd7ff},
                                          {0xf900, 0xfdff},  {0xff66, 0xffdc}, {0x10000, 0x1cfff}, {0x1e000, 0x1efff},
                                          {0x20000, 0x3ffff}};
    return length_in(bytes, length, letters, sizeof letters / sizeof letters[0]);
}

size_t encoding_blank_length(const char *bytes, size_t length) {
    static const uint32_t blanks[][2] = {
        {0xa0, 0xa0}, {0x2000, 0x200a}, {0x202f, 0x202f}, {0x205f, 0x205f}, {0x3000, 0x3000}};
    return length_in(bytes, length, blanks, sizeof blanks / sizeof blanks[0]);
}

size_t encoding_invisible_length(const char *bytes, size_t length) {
    static const uint32_t marks[][2] = {{0xad, 0xad},     {0x200b, 0x200b}, {0x200e, 0x200f},
                                        {0x202a, 0x202e}, {0x2060, 0x2069}, {0xfeff, 0xfeff}};
    return length_in(bytes, length, marks, sizeof marks / sizeof marks[0]);
}

size_t encoding_break_length(const char *bytes, size_t length) {
    static const uint32_t breaks[][2] = {{0x2028, 0x2029}};
    return length_in(bytes, length, breaks, 1);
}

size_t encoding_prefix_length(const char *bytes, size_t length, size_t limit) {
    if (length <= limit) {
        return length;
    }
    while (limit > 0 && is_continuation(bytes[limit])) {
        limit--;
    }
    return limit;
}

size_t encoding_width(const char *bytes, size_t length) {
    static const uint32_t wide[][2] = {{0x2e80, 0xa4cf}, {0xac00, 0xd7a3}, {0xf900, 0xfaff}, {0x20000, 0x3ffff}};
    static const uint32_t accents[][2] = {{0x300, 0x36f}};
    size_t width = 0;
    for (size_t i = 0; i < length; i++) {
        if (!is_continuation(bytes[i]) && length_in(&bytes[i], length - i, accents, 1) == 0) {
            width += length_in(&bytes[i], length - i, wide, sizeof wide / sizeof wide[0]) > 0 ? 2 : 1;
        }
    }
    return width;
}

size_t encoding_character_length(const unsigned char *at) {
    size_t length = at[0] < 0x80 ? 1 : at[0] < 0xC2 ? 0 : at[0] < 0xE0 ? 2 : at[0] < 0xF0 ? 3 : at[0] < 0xF5 ? 4 : 0;
    unsigned low = at[0] == 0xE0 ? 0xA0 : at[0] == 0xF0 ? 0x90 : 0x80;
    unsigned high = at[0] == 0xED ? 0x9F : at[0] == 0xF4 ? 0x8F : 0xBF;
    for (size_t i = 1; i < length; i++, low = 0x80, high = 0xBF) {
        if (at[i] < low || at[i] > high) {
            return 0;
        }
    }
    return length;
}

void encoding_add_plain(const char *words, struct text *out) {
    for (const char *at = words; *at != '\0';) {
        const unsigned char *bytes = (const unsigned char *)at;
        size_t blanks = strspn(at, " \t\r\n"), length = encoding_character_length(bytes);
        if (blanks > 0) {
            text_add_bytes(out, " ", 1);
            at += blanks;
        } else if (length == 0 || bytes[0] < ' ' || bytes[0] == 0x7F || (bytes[0] == 0xC2 && bytes[1] < 0xA0)) {
            text_add(out, "\\x%02X", bytes[0]);
            at++;
        } else {
            text_add_bytes(out, at, length);
            at += length;
        }
    }
}

void encoding_add_short(const char *words, size_t most, struct text *out) {
    SCOPED_TEXT(plain);
    encoding_add_plain(words, &plain);
    size_t length = encoding_prefix_length(text_string(&plain), plain.length, most);
    text_add(out, "%.*s%s", (int)length, text_string(&plain), length < plain.length ? "..." : "");
}

void encoding_add_label(const char *words, struct text *out) {
    SCOPED_TEXT(plain);
    encoding_add_plain(words, &plain);
    text_add(out, "\"");
    for (const char *at = text_string(&plain); *at != '\0'; at++) {
        if (*at == '&') { /* graphviz reads entities in labels */
            text_add(out, "&amp;");
        } else {
            text_add(out, "%s%c", *at == '"' || *at == '\\' ? "\\" : "", *at);
        }
    }
    text_add(out, "\"");
}
