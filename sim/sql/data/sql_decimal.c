/* sql_decimal.c - computes with decimals digit by digit, as on paper (sql_decimal.h).
 *
 * Each operation unpacks its operands, computes, and stores the result. That is slow, but exact and the same on
 * every machine. The products differ mainly in the number of digits that a quotient gets (quotient_scale). */
#include "sim/sql/data/sql_decimal.h"

#include <string.h>
#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/sql/data/sql_object.h"

/* A dividend is the longest number. It is shifted by the scales of the divisor and of the quotient. */
enum { ROOM = 3 * SQL_DIGITS_MAX + 8 };

enum { INT64_DIGITS = 19, HIDDEN_FACTOR = 256 };
enum { MYSQL_QUOTIENT_DIGITS = 4 }; /* a quotient prints this many more digits behind the point than its dividend */

/* The interned object has the bytes of `negative` and of the digits in use. Its detail is
 * scale + HIDDEN_FACTOR * hidden. */
struct sql_digits {
    int count, scale; /* zero has no digits */
    int hidden;       /* MySQL computes with more digits of a quotient than it prints. These are the last of `scale` */
    uint8_t negative;
    uint8_t digit[ROOM]; /* the lowest comes first */
};

static int digit_at(const struct sql_digits *n, int place) {
    return place >= 0 && place < n->count ? n->digit[place] : 0;
}

static void trim(struct sql_digits *n) {
    while (n->count > 0 && n->digit[n->count - 1] == 0) {
        n->count--;
    }
}

/* Only the digits in use are set, because clearing or copying all the room takes longer than most operations. */
static void set_digits(struct sql_digits *n, uint64_t size, bool negative) {
    int count = 0;
    for (; size > 0; size /= 10) {
        n->digit[count++] = (uint8_t)(size % 10);
    }
    n->count = count;
    n->scale = 0;
    n->hidden = 0;
    n->negative = negative;
}

static void load(struct sql_digits *n, const struct sql_values *values, int64_t number) {
    if (sql_is_integer(number)) {
        set_digits(n, number < 0 ? 0 - (uint64_t)number : (uint64_t)number, number < 0);
        return;
    }

    const struct sql_object *object = sql_object_of(values, number);
    const uint8_t *bytes = object->bytes;
    n->count = (int)object->size - 1;
    n->scale = object->detail % HIDDEN_FACTOR;
    n->hidden = object->detail / HIDDEN_FACTOR;
    n->negative = bytes[0];
    memcpy(n->digit, bytes + 1, object->size - 1);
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

/* Multiplies the digits by 10, and adds `digit`. */
static inline void append_digit(struct sql_digits *n, uint8_t digit) {
    shift(n, 1);
    n->digit[0] = digit;
    if (n->count == 0 && digit != 0) {
        n->count = 1;
    }
}

/* Compares only the digits, without the signs and the scales. */
static int compare_magnitudes(const struct sql_digits *a, const struct sql_digits *b) {
    if (a->count != b->count) {
        return a->count - b->count;
    }
    for (int i = a->count - 1; i >= 0; i--) {
        if (a->digit[i] != b->digit[i]) {
            return a->digit[i] - b->digit[i];
        }
    }
    return 0;
}

/* Adds b's digits times `sign` to a's digits. The result must not be negative. */
static void add_magnitudes(struct sql_digits *a, const struct sql_digits *b, int sign) {
    int count = MAX(a->count, b->count) + 1;
    int carry = 0;
    for (int i = 0; i < count; i++) {
        int sum = digit_at(a, i) + sign * digit_at(b, i) + carry;
        carry = sum < 0 || sum > 9 ? sign : 0;
        a->digit[i] = (uint8_t)(sum - 10 * carry);
    }
    a->count = count;
    trim(a);
}

/* Whether the number must move away from zero when it loses its lowest `dropped` digits. */
static inline bool rounds_away(const struct sql_digits *n, int dropped, enum sql_rounding rounding) {
    if (rounding == SQL_HALF_AWAY) {
        return digit_at(n, dropped - 1) >= 5;
    }
    enum sql_rounding away_from_zero = n->negative ? SQL_FLOOR : SQL_CEILING;
    if (rounding != away_from_zero) {
        return false;
    }

    for (int i = 0; i < dropped; i++) {
        if (digit_at(n, i) != 0) {
            return true;
        }
    }
    return false;
}

static void rescale(struct sql_digits *n, int scale, enum sql_rounding rounding) {
    int dropped = n->scale - scale;
    bool away = rounds_away(n, dropped, rounding);
    shift(n, -dropped);
    if (away) {
        static const struct sql_digits one = {.count = 1, .digit = {1}};
        add_magnitudes(n, &one, 1);
    }

    if (scale < 0) { /* zeros replace the dropped digits before the point */
        shift(n, -scale);
    }
    n->scale = MAX(scale, 0);
    n->hidden = 0;
}

static void align(struct sql_digits *a, struct sql_digits *b) {
    int scale = MAX(a->scale, b->scale);
    int shown = MAX(a->scale - a->hidden, b->scale - b->hidden);
    rescale(a, scale, SQL_TOWARDS_ZERO);
    rescale(b, scale, SQL_TOWARDS_ZERO);
    a->hidden = b->hidden = scale - shown;
}

static int64_t too_many_digits(struct sql_values *values) {
    return sql_value_limit(values, "ccsim computes numbers of at most 80 digits");
}

/* Gives the number the lowest scale that keeps its value, but at least `min_scale`. */
static void drop_final_zeros(struct sql_digits *n, int min_scale) {
    int scale = MAX(n->scale, min_scale);
    while (scale > min_scale && digit_at(n, n->scale - scale) == 0) {
        scale--;
    }
    rescale(n, scale, SQL_TOWARDS_ZERO);
}

/* Returns SQL_NULL if the number has a fraction or does not fit an int64. */
static inline int64_t to_int64(const struct sql_digits *n) {
    if (n->scale != 0 || n->count > INT64_DIGITS) {
        return SQL_NULL;
    }

    uint64_t size = 0;
    for (int i = n->count - 1; i >= 0; i--) {
        size = size * 10 + n->digit[i];
    }
    if (size > INT64_MAX) {
        return SQL_NULL;
    }
    return n->negative ? -(int64_t)size : (int64_t)size;
}

enum result_form { AS_DECIMAL, AS_INTEGER_IF_POSSIBLE };

/* Turns the digits into a value. Oracle and SQLite keep no zeros at the end. */
static int64_t store(struct sql_values *values, struct sql_digits *n, enum result_form form) {
    if (values->dialect == SQL_ORACLE) {
        drop_final_zeros(n, /*min_scale=*/0);
        form = AS_INTEGER_IF_POSSIBLE;
    } else if (values->dialect == SQL_SQLITE && form == AS_DECIMAL) {
        drop_final_zeros(n, /*min_scale=*/1);
    }
    if (n->count > SQL_DIGITS_MAX || n->scale > SQL_DIGITS_MAX) {
        return too_many_digits(values);
    }

    if (form == AS_INTEGER_IF_POSSIBLE) {
        int64_t integer = to_int64(n);
        if (sql_is_integer(integer)) {
            return integer;
        }
    }

    uint8_t bytes[1 + SQL_DIGITS_MAX];
    bytes[0] = n->negative && n->count > 0; /* zero has no sign */
    memcpy(bytes + 1, n->digit, (size_t)n->count);
    /* The object's detail packs two numbers: the scale, and how many of its digits MySQL does not print. */
    return sql_object_decimal(values, n->scale + HIDDEN_FACTOR * n->hidden, bytes, (size_t)n->count + 1);
}

int64_t sql_decimal_of(struct sql_values *values, uint64_t digits, int scale) {
    struct sql_digits n;
    set_digits(&n, digits, /*negative=*/false);
    n.scale = scale;
    return store(values, &n, AS_DECIMAL);
}

/* Returns 0 and leaves *at alone if no exponent follows. */
static int read_exponent(const char **at) {
    if (sql_char_lower(**at) != 'e') {
        return 0;
    }

    const char *sign = *at + 1;
    int exponent = 0;
    for (const char *digit = sql_skip_sign(sign); sql_char_is_digit(*digit); digit++) {
        if (exponent <= ROOM) { /* a larger one is refused anyway, and must not overflow */
            exponent = exponent * 10 + (*digit - '0');
        }
        *at = digit + 1;
    }
    return *sign == '-' ? -exponent : exponent;
}

int64_t sql_decimal_read(struct sql_values *values, const char *text, const char **end) {
    struct sql_digits n = {.negative = *text == '-'};
    const char *at = sql_skip_sign(text);
    bool has_point = false;
    bool has_digit = false;
    bool is_too_long = false;
    for (;; at++) {
        if (*at == '.' && !has_point) {
            has_point = true;
        } else if (!sql_char_is_digit(*at)) {
            break;
        }
        /* The rest of an overlong number is still scanned, so that *end lies behind it. */
        if (n.count > SQL_DIGITS_MAX || n.scale > SQL_DIGITS_MAX) {
            is_too_long = true;
        }
        if (*at == '.' || is_too_long) {
            continue;
        }

        has_digit = true;
        append_digit(&n, (uint8_t)(*at - '0'));
        if (has_point) {
            n.scale++;
        }
    }
    if (!has_digit) {
        *end = text;
        return 0;
    }

    *end = at;
    n.scale -= read_exponent(end);
    if (is_too_long || n.scale < -SQL_DIGITS_MAX || n.scale > SQL_DIGITS_MAX) {
        return too_many_digits(values);
    }

    /* A negative scale, as in 1e3, becomes zeros before the point. */
    rescale(&n, MAX(n.scale, 0), SQL_TOWARDS_ZERO);
    bool has_exponent = *end != at;
    return store(values, &n, has_point || has_exponent ? AS_DECIMAL : AS_INTEGER_IF_POSSIBLE);
}

void sql_decimal_add(const struct sql_values *values, int64_t number, struct text *out) {
    struct sql_digits n;
    load(&n, values, number);
    if (n.hidden > 0) {
        rescale(&n, n.scale - n.hidden, SQL_HALF_AWAY);
    }

    if (n.negative && n.count > 0) {
        text_add_bytes(out, "-", 1);
    }
    for (int i = MAX(n.count - 1, n.scale); i >= 0; i--) {
        char digit = (char)('0' + digit_at(&n, i));
        text_add_bytes(out, &digit, 1);
        if (i == n.scale && n.scale > 0) {
            text_add_bytes(out, ".", 1);
        }
    }
}

static int compare(struct sql_digits *a, struct sql_digits *b) {
    if (a->negative != b->negative) {
        return a->negative ? -1 : 1;
    }
    align(a, b);
    return a->negative ? compare_magnitudes(b, a) : compare_magnitudes(a, b);
}

int sql_decimal_compare(const struct sql_values *values, int64_t a, int64_t b) {
    struct sql_digits x, y;
    load(&x, values, a);
    load(&y, values, b);
    return compare(&x, &y);
}

static void multiply(struct sql_digits *product, const struct sql_digits *a, const struct sql_digits *b) {
    int count = a->count + b->count;
    unsigned sums[ROOM];
    memset(sums, 0, (size_t)count * sizeof *sums);
    for (int k = 0; k < b->count; k++) {
        unsigned factor = b->digit[k];
        for (int i = 0; factor > 0 && i < a->count; i++) {
            sums[i + k] += factor * a->digit[i];
        }
    }

    unsigned carry = 0;
    for (int place = 0; place < count; place++) {
        carry += sums[place];
        product->digit[place] = (uint8_t)(carry % 10);
        carry /= 10;
    }

    product->count = count;
    product->scale = a->scale + b->scale;
    product->hidden = a->hidden + b->hidden;
    product->negative = a->negative != b->negative;
    trim(product);
}

/* Replaces a's digits with the quotient, and returns the remainder with a's sign and scale. */
static struct sql_digits divide_magnitudes(struct sql_digits *a, const struct sql_digits *b) {
    CHECK(b->count > 0); /* the caller has handled a division by zero */

    struct sql_digits rest = {.scale = a->scale, .hidden = a->hidden, .negative = a->negative};
    for (int i = a->count - 1; i >= 0; i--) {
        append_digit(&rest, a->digit[i]);
        a->digit[i] = 0;
        while (compare_magnitudes(&rest, b) >= 0) {
            add_magnitudes(&rest, b, -1);
            a->digit[i]++;
        }
    }

    trim(a);
    return rest;
}

/* PostgreSQL stores groups of four digits. Returns the first group that is not zero, and sets its place. */
static int first_group(const struct sql_digits *n, int *place) {
    *place = 0;
    if (n->count > 0) {
        int exponent = n->count - 1 - n->scale;
        *place = (exponent + 4 * ROOM) / 4 - ROOM; /* exponent / 4, rounded down even if it is negative */
    }

    int group = 0;
    for (int i = 3; i >= 0; i--) {
        group = group * 10 + digit_at(n, n->scale + 4 * *place + i);
    }
    return group;
}

/* PostgreSQL aims at 16 significant digits, but keeps at least the scale of each operand. */
static int postgres_quotient_scale(const struct sql_digits *a, const struct sql_digits *b) {
    int place_a, place_b;
    int group_a = first_group(a, &place_a);
    int group_b = first_group(b, &place_b);
    int quotient_place = place_a - place_b;
    if (group_a <= group_b) {
        quotient_place--;
    }

    int operand_scale = MAX(a->scale, b->scale);
    return MAX(16 - 4 * quotient_place, operand_scale);
}

/* MySQL stores groups of nine digits. */
static int fill_groups(int digits) { return (digits + 8) / 9 * 9; }

/* The scale at which a / b has this many significant digits. */
static int scale_for_precision(const struct sql_digits *a, const struct sql_digits *b, int precision) {
    struct sql_digits x = *a, y = *b;
    if (x.count < y.count) {
        shift(&x, y.count - x.count);
    } else {
        shift(&y, x.count - y.count);
    }

    int digits_before_point = (a->count - a->scale) - (b->count - b->scale);
    if (compare_magnitudes(&x, &y) >= 0) {
        digits_before_point++;
    }
    return MAX(precision - digits_before_point, 0);
}

static int quotient_scale(enum sql_dialect dialect, const struct sql_digits *a, const struct sql_digits *b) {
    enum { SQLSERVER_SCALE_MIN = 6, SQLITE_PRECISION = 15, ORACLE_PRECISION = 38 };
    if (sql_is_innodb(dialect)) {
        int stored = fill_groups(a->scale) + fill_groups(b->scale);
        int needed = fill_groups(a->scale + b->scale + MYSQL_QUOTIENT_DIGITS);
        return MAX(stored, needed);
    }

    switch (dialect) {
    case SQL_SQLSERVER: return MAX(SQLSERVER_SCALE_MIN, a->scale + b->count + 1);
    case SQL_SQLITE: return scale_for_precision(a, b, SQLITE_PRECISION);
    case SQL_ORACLE: return scale_for_precision(a, b, ORACLE_PRECISION);
    default: return postgres_quotient_scale(a, b);
    }
}

static inline int64_t quotient_of(struct sql_values *values, struct sql_digits *x, const struct sql_digits *y) {
    int scale = quotient_scale(values->dialect, x, y);
    /* MySQL computes with more digits than it prints. `hidden` counts the unprinted ones. */
    int mysql_printed_scale = x->scale - x->hidden + MYSQL_QUOTIENT_DIGITS;
    if (scale > SQL_DIGITS_MAX) {
        return too_many_digits(values);
    }

    /* Scale x up, so that the integer division gives scale + 1 digits behind the point. The extra digit decides the
     * rounding. */
    shift(x, scale + 1 + y->scale - x->scale);
    divide_magnitudes(x, y);
    x->scale = scale + 1;
    if (y->negative) {
        x->negative = !x->negative;
    }

    if (sql_is_innodb(values->dialect)) {
        rescale(x, scale, SQL_TOWARDS_ZERO);
        x->hidden = scale - mysql_printed_scale;
    } else {
        rescale(x, scale, SQL_HALF_AWAY);
    }
    return store(values, x, AS_DECIMAL);
}

/* The operand that is farther from zero gives the sum its sign. */
static inline int64_t sum_of(struct sql_values *values, struct sql_digits *x, struct sql_digits *y) {
    align(x, y);
    int sign = x->negative == y->negative ? 1 : -1;
    if (compare_magnitudes(x, y) < 0) {
        add_magnitudes(y, x, sign);
        return store(values, y, AS_DECIMAL);
    }
    add_magnitudes(x, y, sign);
    return store(values, x, AS_DECIMAL);
}

int64_t sql_decimal_apply(struct sql_values *values, enum sql_operator op, int64_t a, int64_t b) {
    struct sql_digits x, y;
    load(&x, values, a);
    load(&y, values, b);
    if (op == SQL_MULTIPLY) {
        struct sql_digits product;
        multiply(&product, &x, &y);
        return store(values, &product, AS_DECIMAL);
    }
    if (op == SQL_DIVIDE) {
        return quotient_of(values, &x, &y);
    }
    if (op == SQL_REMAINDER) {
        align(&x, &y);
        struct sql_digits rest = divide_magnitudes(&x, &y);
        return store(values, &rest, AS_DECIMAL);
    }

    if (op == SQL_SUBTRACT) {
        y.negative = !y.negative;
    }
    return sum_of(values, &x, &y);
}

int64_t sql_decimal_round(struct sql_values *values, int64_t number, int64_t scale, enum sql_rounding rounding) {
    if (scale > SQL_DIGITS_MAX || scale < -SQL_DIGITS_MAX) {
        return too_many_digits(values);
    }
    struct sql_digits n;
    load(&n, values, number);
    rescale(&n, (int)scale, rounding);
    return store(values, &n, AS_DECIMAL);
}

int64_t sql_decimal_whole(struct sql_values *values, int64_t number, enum sql_rounding rounding) {
    if (sql_is_integer(number)) {
        return number;
    }
    struct sql_digits n;
    load(&n, values, number);
    rescale(&n, 0, rounding);
    return store(values, &n, AS_INTEGER_IF_POSSIBLE);
}

bool sql_decimal_fits(const struct sql_values *values, int64_t number, struct sql_type type) {
    int bits = type.bits == 0 || type.bits > 64 ? 64 : type.bits;
    uint64_t max_positive = UINT64_MAX >> (64 - bits);
    uint64_t max_negative = 0; /* without its sign */
    if (!type.is_unsigned) {
        max_positive /= 2;
        max_negative = max_positive + 1;
    }

    if (sql_is_integer(number)) {
        return number < 0 ? (uint64_t)-number <= max_negative : (uint64_t)number <= max_positive;
    }

    struct sql_digits n;
    load(&n, values, number);
    struct sql_digits bound;
    set_digits(&bound, n.negative ? max_negative : max_positive, n.negative);
    align(&n, &bound);
    return compare_magnitudes(&n, &bound) <= 0;
}

int sql_decimal_scale(const struct sql_values *values, int64_t number) {
    struct sql_digits n;
    load(&n, values, number);
    return n.scale - n.hidden;
}

int sql_decimal_magnitude(const struct sql_values *values, int64_t number) {
    struct sql_digits n;
    load(&n, values, number);
    return n.count == 0 ? -SQL_DIGITS_MAX : n.count - n.scale;
}

double sql_decimal_estimate(const struct sql_values *values, int64_t number) {
    struct sql_digits n;
    load(&n, values, number);
    double estimate = 0;
    for (int place = n.count; place-- > 0;) {
        estimate = 10 * estimate + n.digit[place];
    }
    for (int place = 0; place < n.scale; place++) {
        estimate /= 10;
    }
    return n.negative ? -estimate : estimate;
}
