/* axis.c - parses lists and ranges of values.
 *
 * The numbers of a range are stored as decimals (digits x 10^-places), separately from their units. Sums are exact.
 * Products are rounded to 17 digits. */
#include "sim/experiments/config/axis.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/wide.h"

enum { DIGITS_MAX = 17, PLACES_MAX = 17, SHOWN_BYTES = 64, STEPS_MAX = 10 * AXIS_VALUES_MAX };
static const int64_t digits_limit = INT64_C(100000000000000000); /* 10^17 */

struct decimal {
    int64_t digits;
    int places;
};

/* Units of one family are multiples of each other. */
struct axis_unit {
    const char *name;
    int family;
    int64_t factor;
};
enum { FAMILY_PLAIN, FAMILY_TIME, FAMILY_BYTES, FAMILY_PERCENT, FAMILY_RATE };
static const struct axis_unit units[] = {
    {"", FAMILY_PLAIN, 1},
    {"ns", FAMILY_TIME, 1},
    {"us", FAMILY_TIME, 1000},
    {"ms", FAMILY_TIME, 1000000},
    {"s", FAMILY_TIME, 1000000000},
    {"min", FAMILY_TIME, 60000000000},
    {"h", FAMILY_TIME, 3600000000000},
    {"B", FAMILY_BYTES, 1},
    {"KiB", FAMILY_BYTES, 1024},
    {"MiB", FAMILY_BYTES, 1048576},
    {"GiB", FAMILY_BYTES, 1073741824},
    {"%", FAMILY_PERCENT, 1},
    {"/h", FAMILY_RATE, 1},
    {"/min", FAMILY_RATE, 60},
    {"/s", FAMILY_RATE, 3600},
    {"/ms", FAMILY_RATE, 3600000},
};

struct quantity {
    struct decimal number;
    const struct axis_unit *unit;
};

struct axis_range {
    struct decimal from, to, step;
    const struct axis_unit *unit;
    bool multiplies;
};

static bool is_blank(char c) { return isspace((unsigned char)c) != 0; }

/* --- decimals --- */

static struct decimal decimal_shorten(struct decimal number) {
    while (number.places > 0 && number.digits % 10 == 0) {
        number.digits /= 10;
        number.places--;
    }
    return number;
}

/* Parses a number such as `-12.50` and sets *end after it. Returns false if there is none or it has too many digits. */
static bool decimal_parse(const char *text, struct decimal *out, const char **end) {
    bool negative = *text == '-';
    const char *first = negative ? text + 1 : text;

    struct decimal number = {0};
    bool behind_point = false;
    const char *at = first;
    for (; *at != '\0'; at++) {
        if (*at == '.' && !behind_point && isdigit((unsigned char)at[1])) {
            behind_point = true;
            continue;
        }
        if (!isdigit((unsigned char)*at)) {
            break;
        }
        if (number.digits >= digits_limit / 10 || number.places == PLACES_MAX) {
            return false;
        }
        number.digits = number.digits * 10 + (*at - '0');
        if (behind_point) {
            number.places++;
        }
    }

    if (negative) {
        number.digits = -number.digits;
    }
    *out = decimal_shorten(number);
    *end = at;
    return at > first;
}

/* Extends `number` to `places` decimal places without changing its value. Returns false on overflow. */
static bool decimal_widen(struct decimal *number, int places) {
    for (; number->places < places; number->places++) {
        if (number->digits >= digits_limit / 10 || number->digits <= -digits_limit / 10) {
            return false;
        }
        number->digits *= 10;
    }
    return true;
}

static bool digits_fit(wide_int digits) { return digits < (wide_int)digits_limit; }

/* Multiplies and rounds the magnitude half up to 17 digits. Returns false if the integer part does not fit. */
static bool decimal_multiply(struct decimal a, struct decimal b, struct decimal *out) {
    wide_int digits = (wide_int)imaxabs(a.digits) * (wide_int)imaxabs(b.digits);
    int places = a.places + b.places;
    for (; places > 0; places--) {
        if (digits_fit(digits) && places <= PLACES_MAX) {
            break;
        }
        digits = (digits + 5) / 10;
    }
    if (!digits_fit(digits)) {
        return false;
    }

    int a_sign = a.digits < 0 ? -1 : 1;
    int b_sign = b.digits < 0 ? -1 : 1;
    *out = decimal_shorten((struct decimal){.digits = (int64_t)digits * a_sign * b_sign, .places = places});
    return true;
}

/* Returns -1 if a < b, 0 if a = b, and 1 if a > b. */
static int decimal_compare(struct decimal a, struct decimal b) {
    wide_int left = (wide_int)a.digits, right = (wide_int)b.digits;
    for (int places = a.places; places < b.places; places++) {
        left *= 10;
    }
    for (int places = b.places; places < a.places; places++) {
        right *= 10;
    }

    if (left == right) {
        return 0;
    }
    bool is_difference_negative = (int64_t)wide_high(left - right) < 0;
    return is_difference_negative ? -1 : 1;
}

static void decimal_print(struct decimal number, const char *unit, char *buffer, size_t size) {
    number = decimal_shorten(number);
    uint64_t digits = number.digits < 0 ? (uint64_t)-number.digits : (uint64_t)number.digits;
    uint64_t scale = 1;
    for (int i = 0; i < number.places; i++) {
        scale *= 10;
    }

    const char *sign = number.digits < 0 ? "-" : "";
    if (number.places == 0) {
        snprintf(buffer, size, "%s%" PRIu64 "%s", sign, digits, unit);
    } else {
        snprintf(buffer, size, "%s%" PRIu64 ".%0*" PRIu64 "%s", sign, digits / scale, number.places, digits % scale,
                 unit);
    }
}

/* --- quantities with units --- */

static const struct axis_unit *unit_find(const char *name) {
    for (size_t i = 0; i < sizeof units / sizeof units[0]; i++) {
        if (strcmp(units[i].name, name) == 0) {
            return &units[i];
        }
    }
    return NULL;
}

static bool quantity_parse(const char *text, struct quantity *out, struct text *error) {
    const char *end = text;
    if (!decimal_parse(text, &out->number, &end)) {
        text_add(error, "`%s` in a range is not a number of at most %d digits", text, DIGITS_MAX);
        return false;
    }

    out->unit = unit_find(end);
    if (out->unit == NULL) {
        text_add(error, "`%s` in a range has an unknown unit `%s`", text, end);
        return false;
    }
    return true;
}

/* A zero without a unit fits any unit. */
static bool is_bare_zero(const struct quantity *quantity) {
    return quantity->number.digits == 0 && quantity->unit->family == FAMILY_PLAIN;
}

/* Returns the smallest unit among the quantities, or NULL if they are incompatible. */
static const struct axis_unit *common_unit(const struct quantity *quantities, size_t count) {
    const struct axis_unit *unit = NULL;
    for (size_t i = 0; i < count; i++) {
        const struct axis_unit *other = quantities[i].unit;
        if (is_bare_zero(&quantities[i])) {
            continue;
        }
        if (unit != NULL && unit->family != other->family) {
            return NULL;
        }
        if (unit == NULL || other->factor < unit->factor) {
            unit = other;
        }
    }
    return unit != NULL ? unit : &units[0];
}

/* Converts the quantity to an equal or smaller unit of its family. */
static bool quantity_convert(struct quantity *quantity, const struct axis_unit *unit) {
    if (is_bare_zero(quantity)) {
        return true;
    }
    struct decimal factor = {.digits = quantity->unit->factor / unit->factor};
    return decimal_multiply(quantity->number, factor, &quantity->number) && quantity->number.digits > -digits_limit;
}

/* --- ranges --- */

static bool too_many_digits(struct text *error, const char *text) {
    text_add(error, "the range `%s` needs numbers of more than %d digits", text, DIGITS_MAX);
    return false;
}

/* Checks that the range is not empty and that its step moves towards its end. */
static bool range_check(const struct axis_range *range, const char *text, struct text *error) {
    if (decimal_compare(range->from, range->to) > 0) {
        text_add(error, "the range `%s` is empty: it begins above its end", text);
    } else if (!range->multiplies && range->step.digits <= 0) {
        text_add(error, "the step of the range `%s` must be above 0", text);
    } else if (range->multiplies && decimal_compare(range->step, (struct decimal){.digits = 1}) <= 0) {
        text_add(error, "the factor of the range `%s` must be above 1", text);
    } else if (range->multiplies && range->from.digits <= 0) {
        text_add(error, "the range `%s` multiplies, so it must begin above 0", text);
    } else {
        return true;
    }
    return false;
}

/* Parses a range from its three parts. `text` is the whole range, for error messages. */
static bool range_make(const char *text, const char *from, const char *to, const char *step, struct axis_range *range,
                       struct text *error) {
    enum { FROM, TO, STEP, PARTS };
    const char *step_number = step + 1; /* after the + or * */
    const char *words[PARTS] = {[FROM] = from, [TO] = to, [STEP] = step_number};
    struct quantity parts[PARTS];
    for (size_t i = 0; i < PARTS; i++) {
        if (!quantity_parse(words[i], &parts[i], error)) {
            return false;
        }
    }

    range->multiplies = step[0] == '*';
    if (range->multiplies && parts[STEP].unit->family != FAMILY_PLAIN) {
        text_add(error, "the factor of the range `%s` must be a number without a unit", text);
        return false;
    }

    size_t parts_with_unit = range->multiplies ? PARTS - 1 : PARTS; /* a factor, the last part, has none */
    range->unit = common_unit(parts, parts_with_unit);
    if (range->unit == NULL) {
        text_add(error, "the units of the range `%s` do not go together", text);
        return false;
    }
    for (size_t i = 0; i < parts_with_unit; i++) {
        if (!quantity_convert(&parts[i], range->unit)) {
            return too_many_digits(error, text);
        }
    }

    range->from = parts[FROM].number;
    range->to = parts[TO].number;
    range->step = parts[STEP].number;

    return range_check(range, text, error);
}

static void keep(struct axis_values *values, const char *text) {
    values->total++;
    if (values->count < AXIS_VALUES_MAX) {
        vector_push(values, mem_string(text));
    }
}

static void keep_decimal(struct axis_values *values, struct decimal number, const struct axis_unit *unit) {
    char shown[SHOWN_BYTES];
    decimal_print(number, unit->name, shown, sizeof shown);
    keep(values, shown);
}

/* Expands FROM..TO +STEP. Values beyond AXIS_VALUES_MAX are only counted. */
static bool expand_sum(const struct axis_range *range, const char *text, struct axis_values *values,
                       struct text *error) {
    struct decimal from = range->from;
    struct decimal to = range->to;
    struct decimal step = range->step;
    int places = MAX(step.places, MAX(from.places, to.places));
    if (!decimal_widen(&from, places) || !decimal_widen(&to, places) || !decimal_widen(&step, places)) {
        return too_many_digits(error, text);
    }

    uint64_t steps = (uint64_t)(to.digits - from.digits) / (uint64_t)step.digits;
    uint64_t kept = MIN(steps, AXIS_VALUES_MAX);
    for (uint64_t i = 0; i <= kept; i++) {
        keep_decimal(values, (struct decimal){.digits = from.digits + (int64_t)i * step.digits, .places = places},
                     range->unit);
    }
    values->total += steps - kept;
    return true;
}

/* Expands FROM..TO *FACTOR. */
static bool expand_product(const struct axis_range *range, const char *text, struct axis_values *values,
                           struct text *error) {
    struct decimal number = range->from;
    for (uint64_t i = 0; i < STEPS_MAX && decimal_compare(number, range->to) <= 0; i++) {
        struct decimal next;
        keep_decimal(values, number, range->unit);
        if (!decimal_multiply(number, range->step, &next) || decimal_compare(next, number) <= 0) {
            return too_many_digits(error, text);
        }
        number = next;
    }
    return true;
}

/* --- lists --- */

static bool is_separator(char c) { return is_blank(c) || c == ','; }

/* Cuts the next value off *rest, in place. A value ends at a blank or comma outside brackets. Returns NULL if no
 * value is left. */
static char *next_token(char **rest) {
    char *at = *rest;
    while (is_separator(*at)) {
        at++;
    }
    if (*at == '\0') {
        return NULL;
    }

    char *token = at;
    for (int depth = 0; *at != '\0'; at++) {
        if (depth == 0 && is_separator(*at)) {
            break;
        }
        if (*at == '(') {
            depth++;
        } else if (*at == ')' && depth > 0) {
            depth--;
        }
    }

    *rest = *at == '\0' ? at : at + 1;
    *at = '\0';
    return token;
}

/* Copies the range's step to `step`. Accepts `1..8 *2`, `1..8 * 2` and `1..8*2`. Returns false if there is no step. */
static bool take_step(char *to, char **rest, char *step, size_t size) {
    char *attached_step = strpbrk(to, "*+");
    if (attached_step != NULL) {
        snprintf(step, size, "%s", attached_step);
        *attached_step = '\0';
        return true;
    }

    while (is_blank(**rest)) {
        (*rest)++;
    }
    if (**rest != '*' && **rest != '+') {
        return false;
    }

    char *token = next_token(rest);
    char *number = token + 1;
    if (*number == '\0') { /* the sign stands alone, as in `* 2` */
        number = next_token(rest);
    }
    snprintf(step, size, "%c%s", token[0], number != NULL ? number : "");
    return true;
}

/* Adds the values of FROM..TO. `dots` points at the two dots, and the step may follow in *rest. */
static bool expand_range(char *from, char *dots, char **rest, struct axis_values *values, struct text *error) {
    char step[SHOWN_BYTES];
    *dots = '\0';
    char *to = dots + strlen("..");
    if (!take_step(to, rest, step, sizeof step)) {
        text_add(error, "the range `%s..%s` has no step, such as +1 or *2", from, to);
        return false;
    }

    SCOPED_TEXT(shown);
    struct axis_range range;
    text_add(&shown, "%s..%s %s", from, to, step);
    if (!range_make(text_string(&shown), from, to, step, &range, error)) {
        return false;
    }

    if (range.multiplies) {
        return expand_product(&range, text_string(&shown), values, error);
    }
    return expand_sum(&range, text_string(&shown), values, error);
}

static bool parse_tokens(char *text, struct axis_values *values, struct text *error) {
    char *rest = text;
    for (char *token = next_token(&rest); token != NULL; token = next_token(&rest)) {
        char *dots = strstr(token, "..");
        bool is_range = dots != NULL && strchr(token, '(') == NULL;
        if (!is_range) {
            keep(values, token);
        } else if (!expand_range(token, dots, &rest, values, error)) {
            return false;
        }
    }

    if (values->total == 0) {
        text_add(error, "there is no value");
        return false;
    }
    return true;
}

bool axis_parse(const char *text, struct axis_values *values, struct text *error) {
    char *copy = mem_string(text);
    bool good = parse_tokens(copy, values, error);
    mem_free(copy);
    return good;
}

void axis_free(struct axis_values *values) {
    for (size_t i = 0; i < values->count; i++) {
        mem_free(values->items[i]);
    }
    vector_free(values);
    values->total = 0;
}
