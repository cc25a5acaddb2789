/* spelling.c - see spelling.h. Numbers are rewritten digit by digit, so `1.1k` is exactly 1100. */
#include "sim/core/base/text/spelling.h"

#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/text/encoding.h"

#define DIGITS "0123456789"
#define BLANKS " \t"

static bool is_digit(char c) { return c >= '0' && c <= '9'; }
static bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
static bool is_in_word(char c) { return is_letter(c) || is_digit(c) || c == '_'; }
static bool starts_fraction(const char *text) { return text[0] == '.' && is_digit(text[1]); }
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
        const char *opening = pairs[i][0];
        const char *closing = pairs[i][1];
        if (!starts_with(text, opening)) {
            continue;
        }
        const char *end = strstr(text + strlen(opening), closing);
        if (end != NULL) {
            return (size_t)(end - text) + strlen(closing);
        }
    }
    return 0;
}

static void blank_quotes(char *text, size_t quoted_length) {
    bool is_ascii = *text == '"' || *text == '\'';
    size_t width = is_ascii ? 1 : strlen("“");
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
    /* The escapes are the micro sign, the Greek mu and the minus sign. */
    static const char *const forms[][2] = {{"\u00b5", "u"}, {"\u03bc", "u"}, {"\u2212", "-"}, {"≤", "<="}, {"≥", ">="}};
    bool is_ascii = (unsigned char)*text < 0x80;
    if (is_ascii) {
        text_add_bytes(out, text, 1);
        return 1;
    }

    size_t available = strnlen(text, 3); /* no blank or invisible character has more bytes */
    size_t blank = encoding_blank_length(text, available);
    if (blank > 0) {
        text_add(out, " ");
        return blank;
    }
    size_t invisible = encoding_invisible_length(text, available);
    if (invisible > 0) {
        return invisible;
    }

    for (size_t i = 0; i < sizeof forms / sizeof forms[0]; i++) {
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
    for (char *at = copy; *at != '\0';) {
        bool starts_word = at == copy || !is_in_word(at[-1]);
        size_t length = starts_word ? spelling_quoted_length(at) : 0;
        if (length > 0) {
            blank_quotes(at, length);
        }
        at += add_ascii(at, &out);
    }
    mem_free(copy);
    return finish(&out);
}

/* --- numbers and units --- */

/* If a unit starts at *at, advances *at past it and returns its standard name. Otherwise returns NULL. */
static const char *take_unit(const char **at) {
    /* Each row begins with the standard name, and has room for a final NULL. */
    enum { NAMES = 6 };
    static const char *const units[][NAMES] = {{"ns", "nsec"},
                                               {"us", "usec"},
                                               {"ms", "msec"},
                                               {"s", "sec", "secs", "second", "seconds"},
                                               {"min", "mins", "minute", "minutes"},
                                               {"h", "hr", "hour", "hours"},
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

/* The length of the `/` or the `per` of a rate at `at`, or 0. */
static size_t rate_sign_length(const char *at) {
    if (strncasecmp(at, "per ", strlen("per ")) == 0) {
        return strlen("per ");
    }
    return *at == '/' ? 1 : 0;
}

/* The add_* functions below read one token at `at`, append its standard spelling to `out`, and return the rest of
 * the input. */
static const char *add_unit(const char *at, struct text *out) {
    const char *next = at + strspn(at, BLANKS);
    size_t sign_length = rate_sign_length(next);
    bool is_rate = sign_length > 0;
    next += sign_length;
    next += strspn(next, BLANKS);
    const char *unit = take_unit(&next);
    if (unit == NULL) {
        return at;
    }

    if (is_rate) {
        text_add(out, "/");
    }
    text_add(out, "%s", unit);
    return next;
}

static const char *add_digits(const char *at, struct text *out) {
    for (;; at++) {
        bool separates_digits = *at == '_' && is_digit(at[1]);
        if (is_digit(*at)) {
            text_add_bytes(out, at, 1);
        } else if (!separates_digits) {
            return at;
        }
    }
}

/* Consumes a `k` or `M` at *at. Returns the number of zeros that it stands for: 3, 6, or 0 if there is neither. */
static size_t take_multiplier(const char **at) {
    const char *letter = *at + strspn(*at, BLANKS);
    if (*letter != 'k' && *letter != 'K' && *letter != 'M') {
        return 0;
    }
    bool has_single_dot = letter[1] == '.' && letter[2] != '.'; /* two dots make a range, as in 1k..5k */
    if (is_in_word(letter[1]) || has_single_dot) {
        return 0;
    }

    *at = letter + 1;
    return *letter == 'M' ? 6 : 3;
}

static const char *add_exponent(const char *at, struct text *out) {
    if (*at != 'e' && *at != 'E') {
        return at;
    }
    const char *digits = at + 1;
    if (*digits == '-' || *digits == '+') {
        digits++;
    }
    if (!is_digit(*digits)) {
        return at;
    }

    text_add_bytes(out, at, (size_t)(digits - at));
    return add_digits(digits, out);
}

/* For example, `1_500.5k tps` becomes `1500500/s`. Returns the text behind the number and its unit. */
static const char *add_number(const char *at, struct text *out) {
    SCOPED_TEXT(digits);
    at = add_digits(at, &digits);
    size_t whole = digits.length; /* the number of digits before the point */
    if (starts_fraction(at)) {
        at = add_digits(at + 1, &digits);
    }

    /* A multiplier moves the point to the right. That can leave leading zeros, as in 0.5k. */
    size_t zeros = take_multiplier(&at);
    whole += zeros;
    while (digits.length < whole) {
        text_add(&digits, "0");
    }
    const char *all = text_string(&digits);
    size_t first = 0;
    if (zeros > 0) {
        size_t leading_zeros = strspn(all, "0");
        first = MIN(leading_zeros, whole - 1); /* one digit stays before the point */
    }

    text_add_bytes(out, all + first, whole - first);
    if (digits.length > whole) {
        text_add(out, ".%s", all + whole);
    }
    at = add_exponent(at, out);
    return add_unit(at, out);
}

/* Copies a whole word, so that its digits stay unchanged. Otherwise copies a run of blanks, or one character. */
static const char *add_unchanged(const char *at, struct text *out) {
    const char *end = at + 1;
    if (is_in_word(*at)) {
        while (is_in_word(*end)) {
            end++;
        }
    } else if (strchr(BLANKS, *at) != NULL) {
        end += strspn(end, BLANKS);
    }

    text_add_bytes(out, at, (size_t)(end - at));
    return end;
}

char *spelling_standard(const char *text) {
    struct text out = {0};
    char *plain = spelling_plain(text);
    for (const char *at = plain; *at != '\0';) {
        const char *after_blanks = at + strspn(at, BLANKS);
        if (starts_with(after_blanks, "..")) {
            text_add(&out, "..");
            at = after_blanks + strlen("..");
            at += strspn(at, BLANKS);
        } else if (is_digit(*at) || starts_fraction(at)) {
            at = add_number(at, &out);
        } else {
            at = add_unchanged(at, &out);
        }
    }

    mem_free(plain);
    return finish(&out);
}

/* --- commas --- */

static bool is_point_or_comma(char c) { return c == '.' || c == ','; }

/* Whether the comma could be a decimal comma. True for `1,5`, but false for the lists `1,5,7` and `0.1,5`. */
static bool may_be_decimal(const char *text, const char *comma) {
    const char *start = comma;
    while (start > text && is_digit(start[-1])) {
        start--;
    }
    const char *end = comma + 1 + strspn(comma + 1, DIGITS);

    bool is_between_digits = start < comma && end > comma + 1;
    bool joined_before = start - text >= 2 && is_point_or_comma(start[-1]) && is_digit(start[-2]);
    bool joined_behind = is_point_or_comma(*end) && is_digit(end[1]);
    return is_between_digits && !joined_before && !joined_behind;
}

char *spelling_with_points(const char *text) {
    char *pointed = NULL;
    for (const char *comma = strchr(text, ','); comma != NULL; comma = strchr(comma + 1, ',')) {
        if (may_be_decimal(text, comma)) {
            if (pointed == NULL) {
                pointed = mem_string(text);
            }
            pointed[comma - text] = '.';
        }
    }
    return pointed;
}

void spelling_refuse_comma(const char *text, struct text *error) {
    char *pointed = spelling_with_points(text);
    text_add(error, "`%s` has a decimal comma. Write a point: `%s`", text, pointed != NULL ? pointed : text);
    mem_free(pointed);

    const char *comma = strchr(text, ',');
    if (comma != NULL && strspn(comma + 1, DIGITS) == 3) {
        text_add(error, ". If the comma separates thousands, leave it out");
    }
}

/* Whether a separator and three digits follow, the first of which is 0. */
static bool starts_digit_group(const char *at) {
    bool is_separator = *at == ',' || *at == ' ';
    return is_separator && at[1] == '0' && strspn(at + 1, DIGITS) == 3;
}

bool spelling_has_digit_groups(const char *text, struct text *error) {
    const char *number = strpbrk(text, DIGITS);
    while (number != NULL) {
        const char *end = number + strspn(number, DIGITS);
        if (*number != '0' && starts_digit_group(end)) {
            text_add(error, "`%s` has a thousands separator. Write numbers like 10000, 10_000 or 10k", text);
            return true;
        }
        number = strpbrk(end, DIGITS);
    }
    return false;
}

bool spelling_same_name(const char *word, const char *name) {
    for (;; word++, name++) {
        word += strspn(word, " -_");
        name += strspn(name, " -_");
        if (*word == '\0') {
            return *name == '\0';
        }
        if (strncasecmp(word, name, 1) != 0) {
            return false;
        }
    }
}
