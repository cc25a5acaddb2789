/* sql_decimal.c - computes with decimals digit by digit, as on paper (sql_decimal.h).
 *
 * Each operation unpacks its operands, computes, and interns the result. That is slow, but exact and the same on
 * every machine. The products differ mainly in the number of digits that a quotient gets (quotient_scale). */
#include "sim/sql/data/sql_decimal.h"

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/sql/data/sql_object.h"

/* A dividend is the longest number. It is shifted by the scales of the divisor and of the quotient. */
enum { ROOM = 3 * SQL_DIGITS_MAX + 8 };

/* The interned object has the bytes of `negative` and of the digits in use. Its detail is scale + 256 * hidden. */
struct sql_digits {
    int count, scale; /* zero has no digits */
    int hidden;       /* MySQL computes with more digits of a quotient than it prints. These are the last of `scale` */
    uint8_t negative;
    uint8_t digit[ROOM]; /* the lowest comes first */
};

static int larger(int a, int b) { return a > b ? a : b; }
static int digit_at(const struct sql_digits *n, int place) {
    return place >= 0 && place < n->count ? n->digit[place] : 0;
}

static void trim(struct sql_digits *n) {
    while (n->count > 0 && n->digit[n->count - 1] == 0) {
        n->count--;
    }
}

static struct sql_digits digits_of(uint64_t size, bool negative) {
    struct sql_digits n = {.negative = negative};
    for (; size > 0; size /= 10) {
        n.digit[n.count++] = (uint8_t)(size % 10);
    }
    return n;
}

static struct sql_digits load(const struct sql_values *values, int64_t number) {
    if (sql_is_integer(number)) {
        return digits_of(number < 0 ? 0 - (uint64_t)number : (uint64_t)number, number < 0);
    }
    const struct sql_object *object = sql_object_of(values, number);
    const uint8_t *bytes = object->bytes;
    struct sql_digits n = {.count = (int)object->size - 1,
                           .scale = object->detail % 256,
                           .hidden = object->detail / 256,
                           .negative = bytes[0]};
    memcpy(n.digit, bytes + 1, object->size - 1);
    return n;
}

/* Multiplies the digits by 10^places. Negative places drop digits. */
static void shift(struct sql_digits *n, int places) {
    if (n->count == 0 || n->count + places <= 0) {
        n->count = 0;
        return;
    }
    if (places >= 0) {
        memmove(n->digit + places, n->digit, (size_t)n->count);
        memset(n->digit, 0, (size_t)places);
    } else {
        memmove(n->digit, n->digit - places, (size_t)n->count - (size_t)-places);
    }
    n->count += places;
}

static int compare_sizes(const struct sql_digits *a, const struct sql_digits *b) {
    int order = a->count - b->count;
    for (int i = a->count - 1; order == 0 && i >= 0; i--) {
        order = a->digit[i] - b->digit[i];
    }
    return order;
}

/* Adds b's digits times `sign` to a's digits. The result must not be negative. */
static void add_sizes(struct sql_digits *a, const struct sql_digits *b, int sign) {
    int count = larger(a->count, b->count) + 1, carry = 0;
    for (int i = 0; i < count; i++) {
        int sum = digit_at(a, i) + sign * digit_at(b, i) + carry + 10;
        a->digit[i] = (uint8_t)(sum % 10);
        carry = sum / 10 - 1;
    }
    a->count = count;
    trim(a);
}

static void rescale(struct sql_digits *n, int scale, enum sql_rounding rounding) {
    int dropped = n->scale - scale;
    bool away = rounding == SQL_HALF_AWAY && digit_at(n, dropped - 1) >= 5;
    if (rounding == (n->negative ? SQL_FLOOR : SQL_CEILING)) {
        for (int i = 0; i < dropped; i++) {
            away |= digit_at(n, i) != 0;
        }
    }
    shift(n, -dropped);
    if (away) {
        struct sql_digits one = digits_of(1, false);
        add_sizes(n, &one, 1);
    }
    shift(n, larger(-scale, 0));
    n->scale = larger(scale, 0);
    n->hidden = 0;
}

static void align(struct sql_digits *a, struct sql_digits *b) {
    int scale = larger(a->scale, b->scale), shown = larger(a->scale - a->hidden, b->scale - b->hidden);
    rescale(a, scale, SQL_TOWARDS_ZERO);
    rescale(b, scale, SQL_TOWARDS_ZERO);
    a->hidden = b->hidden = scale - shown;
}

static int64_t too_many_digits(struct sql_values *values) {
    return sql_value_limit(values, "ccsim computes numbers of at most 80 digits");
}

/* `whole` asks for an integer where one can hold the number. Oracle and SQLite keep no zeros at the end. */
static int64_t store(struct sql_values *values, struct sql_digits *n, bool whole) {
    if (values->dialect == SQL_ORACLE || (values->dialect == SQL_SQLITE && !whole)) {
        int least = values->dialect == SQL_SQLITE, scale = larger(n->scale, least);
        while (scale > least && digit_at(n, n->scale - scale) == 0) {
            scale--;
        }
        rescale(n, scale, SQL_TOWARDS_ZERO);
        whole = values->dialect == SQL_ORACLE;
    }
    if (n->count > SQL_DIGITS_MAX || n->scale > SQL_DIGITS_MAX) {
        return too_many_digits(values);
    }
    if (whole && n->scale == 0 && n->count <= 19) {
        uint64_t size = 0;
        for (int i = n->count - 1; i >= 0; i--) {
            size = size * 10 + n->digit[i];
        }
        int64_t integer = size > INT64_MAX ? SQL_NULL : n->negative ? -(int64_t)size : (int64_t)size;
        if (sql_is_integer(integer)) {
            return integer;
        }
    }
    uint8_t bytes[SQL_DIGITS_MAX + 1] = {n->negative && n->count > 0};
    memcpy(bytes + 1, n->digit, (size_t)n->count);
    return sql_object_intern(values, SQL_DECIMAL, n->scale + 256 * n->hidden, bytes, (size_t)n->count + 1);
}

/* Returns 0 and leaves *at alone if no exponent follows. */
static int read_exponent(const char **at) {
    if (sql_char_lower(**at) != 'e') {
        return 0;
    }
    const char *sign = *at + 1, *next = sign + (*sign == '-' || *sign == '+');
    int exponent = 0;
    for (; sql_char_is_digit(*next); *at = ++next) {
        exponent = exponent > ROOM ? exponent : exponent * 10 + (*next - '0');
    }
    return *sign == '-' ? -exponent : exponent;
}

int64_t sql_decimal_read(struct sql_values *values, const char *text, const char **end) {
    struct sql_digits n = {.negative = *text == '-'};
    const char *at = text + (*text == '-' || *text == '+');
    bool has_point = false, has_digit = false, is_long = false;
    for (; sql_char_is_digit(*at) || (*at == '.' && !has_point); at++) {
        is_long |= n.count > SQL_DIGITS_MAX || n.scale > SQL_DIGITS_MAX;
        if (*at == '.') {
            has_point = true;
        } else if (!is_long) {
            has_digit = true;
            shift(&n, 1);
            n.digit[0] = (uint8_t)(*at - '0');
            n.count = larger(n.count, *at != '0');
            n.scale += has_point;
        }
    }
    *end = has_digit ? at : text;
    if (!has_digit) {
        return 0;
    }
    n.scale -= read_exponent(end);
    if (is_long || n.scale < -SQL_DIGITS_MAX || n.scale > SQL_DIGITS_MAX) {
        return too_many_digits(values);
    }
    rescale(&n, larger(n.scale, 0), SQL_TOWARDS_ZERO);
    return store(values, &n, !has_point && *end == at);
}

void sql_decimal_add(const struct sql_values *values, int64_t number, struct text *out) {
    struct sql_digits n = load(values, number);
    if (n.hidden > 0) {
        rescale(&n, n.scale - n.hidden, SQL_HALF_AWAY);
    }
    if (n.negative && n.count > 0) {
        text_add_bytes(out, "-", 1);
    }
    for (int i = larger(n.count - 1, n.scale); i >= 0; i--) {
        char spelling[] = {(char)('0' + digit_at(&n, i)), '.'};
        text_add_bytes(out, spelling, i == n.scale && i > 0 ? 2 : 1);
    }
}

static int compare(struct sql_digits *a, struct sql_digits *b) {
    if (a->negative != b->negative) {
        return b->negative - a->negative;
    }
    align(a, b);
    return a->negative ? compare_sizes(b, a) : compare_sizes(a, b);
}

int sql_decimal_compare(const struct sql_values *values, int64_t a, int64_t b) {
    struct sql_digits x = load(values, a), y = load(values, b);
    return compare(&x, &y);
}

static struct sql_digits multiply(const struct sql_digits *a, const struct sql_digits *b) {
    struct sql_digits product = {.count = a->count + b->count,
                                 .scale = a->scale + b->scale,
                                 .hidden = a->hidden + b->hidden,
                                 .negative = a->negative != b->negative};
    for (int i = 0; i < a->count; i++) {
        int carry = 0;
        for (int j = 0; j <= b->count; j++) {
            carry += product.digit[i + j] + a->digit[i] * digit_at(b, j);
            product.digit[i + j] = (uint8_t)(carry % 10);
            carry /= 10;
        }
    }
    trim(&product);
    return product;
}

/* Replaces a's digits with the quotient, and returns the remainder with a's sign and scale. */
static struct sql_digits divide_sizes(struct sql_digits *a, const struct sql_digits *b) {
    CHECK(b->count > 0); /* the caller has handled a division by zero */
    struct sql_digits rest = {.scale = a->scale, .hidden = a->hidden, .negative = a->negative};
    for (int i = a->count - 1; i >= 0; i--) {
        shift(&rest, 1);
        rest.digit[0] = a->digit[i];
        rest.count = larger(rest.count, a->digit[i] != 0);
        for (a->digit[i] = 0; compare_sizes(&rest, b) >= 0; a->digit[i]++) {
            add_sizes(&rest, b, -1);
        }
    }
    trim(a);
    return rest;
}

/* PostgreSQL stores groups of four digits. Returns the first group that is not zero, and sets its place. */
static int first_group(const struct sql_digits *n, int *place) {
    *place = n->count == 0 ? 0 : (n->count - 1 - n->scale + 4 * ROOM) / 4 - ROOM;
    int group = 0;
    for (int i = 3; i >= 0; i--) {
        group = group * 10 + digit_at(n, n->scale + 4 * *place + i);
    }
    return group;
}

static int quotient_scale(enum sql_dialect dialect, const struct sql_digits *a, const struct sql_digits *b) {
    int magnitude = (a->count - a->scale) - (b->count - b->scale);
    if (sql_is_innodb(dialect)) { /* MySQL stores groups of nine digits */
        return 9 * larger((a->scale + 8) / 9 + (b->scale + 8) / 9, (a->scale + b->scale + 4 + 8) / 9);
    }
    if (dialect == SQL_SQLSERVER) {
        return larger(6, a->scale + b->count + 1);
    }
    if (dialect == SQL_SQLITE || dialect == SQL_ORACLE) {
        struct sql_digits x = *a, y = *b;
        shift(x.count < y.count ? &x : &y, larger(x.count - y.count, y.count - x.count));
        return larger((dialect == SQL_SQLITE ? 15 : 38) - magnitude - (compare_sizes(&x, &y) >= 0), 0);
    }
    int place_a, place_b;
    bool is_lower = first_group(a, &place_a) <= first_group(b, &place_b);
    return larger(16 - 4 * (place_a - place_b - is_lower), larger(a->scale, b->scale));
}

int64_t sql_decimal_apply(struct sql_values *values, enum sql_operator op, int64_t a, int64_t b) {
    struct sql_digits x = load(values, a), y = load(values, b);
    if (op == SQL_MULTIPLY) {
        x = multiply(&x, &y);
    } else if (op == SQL_DIVIDE) {
        int scale = quotient_scale(values->dialect, &x, &y), shown = x.scale - x.hidden + 4;
        bool hides = sql_is_innodb(values->dialect);
        if (scale > SQL_DIGITS_MAX) {
            return too_many_digits(values);
        }
        shift(&x, scale + 1 + y.scale - x.scale);
        divide_sizes(&x, &y);
        x.scale = scale + 1;
        x.negative = x.negative != y.negative;
        rescale(&x, scale, hides ? SQL_TOWARDS_ZERO : SQL_HALF_AWAY);
        x.hidden = hides ? scale - shown : 0;
    } else if (op == SQL_REMAINDER) {
        align(&x, &y);
        x = divide_sizes(&x, &y);
    } else {
        align(&x, &y);
        y.negative = y.negative != (op == SQL_SUBTRACT);
        int sign = x.negative == y.negative ? 1 : -1;
        if (compare_sizes(&x, &y) < 0) {
            add_sizes(&y, &x, sign);
            return store(values, &y, false);
        }
        add_sizes(&x, &y, sign);
    }
    return store(values, &x, false);
}

int64_t sql_decimal_round(struct sql_values *values, int64_t number, int64_t scale, enum sql_rounding rounding) {
    if (scale > SQL_DIGITS_MAX || scale < -SQL_DIGITS_MAX) {
        return too_many_digits(values);
    }
    struct sql_digits n = load(values, number);
    rescale(&n, (int)scale, rounding);
    return store(values, &n, false);
}

int64_t sql_decimal_whole(struct sql_values *values, int64_t number, enum sql_rounding rounding) {
    if (sql_is_integer(number)) {
        return number;
    }
    struct sql_digits n = load(values, number);
    rescale(&n, 0, rounding);
    return store(values, &n, true);
}

bool sql_decimal_fits(const struct sql_values *values, int64_t number, struct sql_type type) {
    int bits = type.bits == 0 || type.bits > 64 ? 64 : type.bits;
    uint64_t most = UINT64_MAX >> (64 - bits) >> !type.is_unsigned, least = type.is_unsigned ? 0 : most + 1;
    if (sql_is_integer(number)) {
        return number < 0 ? (uint64_t)-number <= least : (uint64_t)number <= most;
    }
    struct sql_digits n = load(values, number), bound = digits_of(n.negative ? least : most, n.negative);
    align(&n, &bound);
    return compare_sizes(&n, &bound) <= 0;
}

int sql_decimal_scale(const struct sql_values *values, int64_t number) {
    struct sql_digits n = load(values, number);
    return n.scale - n.hidden;
}

int sql_decimal_magnitude(const struct sql_values *values, int64_t number) {
    struct sql_digits n = load(values, number);
    return n.count == 0 ? -SQL_DIGITS_MAX : n.count - n.scale;
}

double sql_decimal_estimate(const struct sql_values *values, int64_t number) {
    struct sql_digits n = load(values, number);
    double estimate = 0;
    for (int place = n.count; place-- > 0;) {
        estimate = 10 * estimate + n.digit[place];
    }
    for (int place = 0; place < n.scale; place++) {
        estimate /= 10;
    }
    return n.negative ? -estimate : estimate;
}
