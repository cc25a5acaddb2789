/* spelling.c - see spelling.h. Numbers are rewritten digit by digit, so `1.1k` is exactly 1100. */
#include "sim/core/base/text/spelling.h"

#include <string.h>
#include <strings.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/text/encoding.h"

#define DIGITS "0123456789"
#define BLANKS " \t"

static bool is_digit(char c) { return c >= '0' && c <= '9'; }
static bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
static bool is_in_word(char c) { return is_letter(c) || is_digit(c) || c == '_'; }
static bool starts_with(const char *text, const char *start) { return strncmp(text, start, strlen(start)) == 0; }

void spelling_lower(char *text, size_t length) {
    for (size_t i = 0; i < length; i++) {
        if (text[i] >= 'A' && text[i] <= 'Z') {
            text[i] = (char)(text[i] - 'A' + 'a');
        }
    }
}

/* Frees `text` and returns its content without the blanks around it. */
static char *finish(struct text *text) {
    char *result = mem_string(text->bytes != NULL ? text_trim(text->bytes) : "");
    text_free(text);
    return result;
}

/* --- quotes and Unicode --- */

size_t spelling_quoted_length(const char *text) {
    static const char *const pairs[][2] = {{"\"", "\""}, {"'", "'"}, {"“", "”"}, {"‘", "’"}, {"„", "“"}};
    for (size_t i = 0; i < sizeof pairs / sizeof pairs[0]; i++) {
        const char *end = starts_with(text, pairs[i][0]) ? strstr(text + strlen(pairs[i][0]), pairs[i][1]) : NULL;
        if (end != NULL) {
            return (size_t)(end - text) + strlen(pairs[i][1]);
        }
    }
    return 0;
}

static void blank_quotes(char *text, size_t quoted_length) {
    size_t width = *text == '"' || *text == '\'' ? 1 : strlen("“");
    memset(text, ' ', width);
    memset(text + quoted_length - width, ' ', width);
}

char *spelling_unquoted(const char *text) {
    struct text out = {0};
    text_add(&out, "%s", text);
    char *start = text_trim(out.bytes);
    size_t length = spelling_quoted_length(start);
    if (length > 0 && start[length] == '\0') {
        blank_quotes(start, length);
    }
    return finish(&out);
}

/* Adds the first character of `text`, or its ASCII form. Returns the number of bytes read. */
static size_t add_ascii(const char *text, struct text *out) {
    static const char *const forms[][2] = {{"\u00b5", "u"}, {"\u03bc", "u"}, {"\u2212", "-"}, {"≤", "<="}, {"≥", ">="}};
    size_t blank = encoding_blank_length(text, strnlen(text, 3)),
           invisible = encoding_invisible_length(text, strnlen(text, 3));
    if (blank + invisible > 0) {
        text_add_bytes(out, " ", blank > 0);
        return blank + invisible;
    }
    for (size_t i = 0; (unsigned char)*text >= 0x80 && i < sizeof forms / sizeof forms[0]; i++) {
        if (starts_with(text, forms[i][0])) {
            text_add(out, "%s", forms[i][1]);
            return strlen(forms[i][0]);
        }
    }
    text_add_bytes(out, text, 1);
    return 1;
}

char *spelling_ascii(const char *text) {
    struct text out = {0};
    while (*text != '\0') {
        text += add_ascii(text, &out);
    }
    return finish(&out);
}

char *spelling_plain(const char *text) {
    struct text out = {0};
    char *copy = mem_string(text);
    for (char *at = copy; *at != '\0'; at += add_ascii(at, &out)) {
        size_t length = at == copy || !is_in_word(at[-1]) ? spelling_quoted_length(at) : 0;
        if (length > 0) {
            blank_quotes(at, length);
        }
    }
    mem_free(copy);
    return finish(&out);
}

/* --- numbers and units --- */

/* If a unit starts at *at, advances *at past it and returns its standard name. Otherwise returns NULL. */
static const char *take_unit(const char **at) {
    enum { NAMES = 6 };
    static const char *const units[][NAMES] = {{"ns", "nsec"},
                                               {"us", "usec"},
                                               {"ms", "msec"},
                                               {"s", "sec", "secs", "second", "seconds"},
                                               {"min", "mins", "minute", "minutes"},
                                               {"h", "hour", "hours"},
                                               {"B", "bytes"},
                                               {"KiB"},
                                               {"MiB"},
                                               {"GiB"},
                                               {"%"},
                                               {"/s", "tps"}};
    for (size_t i = 0; i < sizeof units / sizeof units[0]; i++) {
        for (const char *const *name = units[i]; *name != NULL; name++) {
            size_t length = strlen(*name);
            if (strncasecmp(*at, *name, length) == 0 && !is_in_word((*at)[length])) {
                *at += length;
                return units[i][0];
            }
        }
    }
    return NULL;
}

/* The add_* functions below read one token at `at`, append its standard spelling to `out`, and return the rest of
 * the input. */
static const char *add_unit(const char *at, struct text *out) {
    const char *next = at + strspn(at, BLANKS);
    bool is_rate = *next == '/';
    next += is_rate ? 1 + strspn(next + 1, BLANKS) : 0;
    const char *unit = take_unit(&next);
    if (unit == NULL) {
        return at;
    }
    text_add(out, "%s%s", is_rate ? "/" : "", unit);
    return next;
}

static const char *add_digits(const char *at, struct text *out) {
    for (; is_digit(*at) || (*at == '_' && is_digit(at[1])); at++) {
        text_add_bytes(out, at, *at != '_');
    }
    return at;
}

/* Consumes a `k` or `M` at *at. Returns the number of zeros that it stands for: 3, 6, or 0 if there is neither. */
static size_t take_multiplier(const char **at) {
    const char *letter = *at + strspn(*at, BLANKS);
    if (*letter == '\0' || strchr("kKM", *letter) == NULL || is_in_word(letter[1]) ||
        (letter[1] == '.' && letter[2] != '.')) {
        return 0;
    }
    *at = letter + 1;
    return *letter == 'M' ? 6 : 3;
}

static const char *add_number(const char *at, struct text *out) {
    SCOPED_TEXT(digits);
    at = add_digits(at, &digits);
    size_t whole = digits.length, first = 0;
    if (*at == '.' && is_digit(at[1])) {
        at = add_digits(at + 1, &digits);
    }
    size_t zeros = take_multiplier(&at);
    for (whole += zeros; digits.length < whole;) {
        text_add(&digits, "0");
    }
    const char *all = text_string(&digits);
    while (zeros > 0 && first + 1 < whole && all[first] == '0') {
        first++;
    }
    text_add(out, "%.*s%s%s", (int)(whole - first), all + first, digits.length > whole ? "." : "", all + whole);
    size_t mark = *at != 'e' && *at != 'E' ? 0 : at[1] == '-' || at[1] == '+' ? 2 : 1;
    if (mark > 0 && is_digit(at[mark])) {
        text_add_bytes(out, at, mark);
        at = add_digits(at + mark, out);
    }
    return add_unit(at, out);
}

char *spelling_standard(const char *text) {
    struct text out = {0};
    char *plain = spelling_plain(text);
    for (const char *at = plain; *at != '\0';) {
        size_t length = strspn(at, BLANKS);
        if (starts_with(at + length, "..")) {
            text_add(&out, "..");
            at += length + 2 + strspn(at + length + 2, BLANKS);
        } else if (is_digit(*at) || (*at == '.' && is_digit(at[1]))) {
            at = add_number(at, &out);
        } else {
            while (is_in_word(*at) && is_in_word(at[length])) {
                length++;
            }
            length += length == 0;
            text_add_bytes(&out, at, length);
            at += length;
        }
    }
    mem_free(plain);
    return finish(&out);
}

/* --- commas --- */

/* Whether the comma could be a decimal comma. True for `1,5`, but false for the lists `1,5,7` and `0.1,5`. */
static bool may_be_decimal(const char *text, const char *comma) {
    const char *start = comma, *end = comma + 1 + strspn(comma + 1, DIGITS);
    while (start > text && is_digit(start[-1])) {
        start--;
    }
    bool joined_before = start - text >= 2 && (start[-1] == '.' || start[-1] == ',') && is_digit(start[-2]);
    bool joined_behind = (*end == '.' || *end == ',') && is_digit(end[1]);
    return start < comma && end > comma + 1 && !joined_before && !joined_behind;
}

char *spelling_with_points(const char *text) {
    char *pointed = NULL;
    for (const char *comma = strchr(text, ','); comma != NULL; comma = strchr(comma + 1, ',')) {
        if (may_be_decimal(text, comma)) {
            pointed = pointed != NULL ? pointed : mem_string(text);
            pointed[comma - text] = '.';
        }
    }
    return pointed;
}

void spelling_refuse_comma(const char *text, struct text *error) {
    char *pointed = spelling_with_points(text);
    text_add(error, "`%s` has a decimal comma. Write a point: `%s`", text, pointed != NULL ? pointed : text);
    mem_free(pointed);
}

bool spelling_has_digit_groups(const char *text, struct text *error) {
    for (const char *at = text; *at != '\0'; at++) {
        size_t lead = strspn(at, DIGITS);
        const char *gap = at + lead;
        if (lead > 0 && *at != '0' && (*gap == ',' || *gap == ' ') && gap[1] == '0' && strspn(gap + 1, DIGITS) == 3) {
            text_add(error, "`%s` has a thousands separator. Write numbers like 10000, 10_000 or 10k", text);
            return true;
        }
        at += lead > 0 ? lead - 1 : 0;
    }
    return false;
}
