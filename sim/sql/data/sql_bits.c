/* sql_bits.c - the operators on the bits of integers (sql_function.h).
 *
 * MySQL and MariaDB compute with 64 bits without a sign. PostgreSQL computes in the type of the operands, and takes the
 * count of a shift modulo the width. SQLite has 64 bits with a sign, and a negative count reverses a shift. */
#include <string.h>
#include <sys/param.h>

#include "sim/sql/data/sql_decimal.h"
#include "sim/sql/data/sql_function.h"
#include "sim/sql/data/sql_object.h"

/* A number that needs a decimal is converted in two halves of 32 bits. This is the weight of the upper half. */
#define TWO_TO_THE_32 (INT64_C(1) << 32)

enum { HEX_PREFIX_BYTES = 2, HEX_DIGITS_MAX = 16 }; /* the prefix is \x */

int64_t sql_bits_value(struct sql_values *values, uint64_t bits, bool is_unsigned) {
    bool fits_integer = is_unsigned ? bits <= INT64_MAX : sql_is_integer((int64_t)bits);
    if (fits_integer) {
        return (int64_t)bits;
    }

    int64_t high = is_unsigned ? (int64_t)(bits >> 32) : (int64_t)bits >> 32;
    int64_t upper = sql_decimal_apply(values, SQL_MULTIPLY, high, TWO_TO_THE_32);
    return sql_decimal_apply(values, SQL_ADD, upper, (int64_t)(bits % TWO_TO_THE_32));
}

/* The 64 bits of argument `i`, as a whole number. */
static uint64_t operand(const struct sql_invocation *call, size_t i) {
    struct sql_values *values = call->values;
    int64_t number = call->args[i];
    if (!sql_is_integer(number)) {
        number = sql_decimal_whole(values, number, values->dialect == SQL_SQLITE ? SQL_TOWARDS_ZERO : SQL_HALF_AWAY);
    }
    if (sql_is_integer(number) || number == SQL_NULL) {
        return (uint64_t)number;
    }

    /* The number must fit either a signed bigint or the result's type, which may be unsigned. */
    if (!sql_decimal_fits(values, number, (struct sql_type){.kind = SQL_INTEGER}) &&
        !sql_decimal_fits(values, number, call->expr->type)) {
        return (uint64_t)sql_value_limit(values, "ccsim does not model the bits of a number beyond 64 bits");
    }

    /* The number is stored as a decimal, so convert it in two halves of 32 bits. */
    int64_t low = sql_decimal_apply(values, SQL_REMAINDER, number, TWO_TO_THE_32);
    int64_t high =
        sql_decimal_apply(values, SQL_DIVIDE, sql_decimal_apply(values, SQL_SUBTRACT, number, low), TWO_TO_THE_32);
    return ((uint64_t)sql_decimal_whole(values, high, SQL_HALF_AWAY) << 32) +
           (uint64_t)sql_decimal_whole(values, low, SQL_HALF_AWAY);
}

static uint64_t shift_left(uint64_t bits, uint64_t count, struct sql_type type) {
    uint64_t shifted = count < 64 ? bits << count : 0;
    switch (type.bits) {
    case 16: return (uint64_t)(int16_t)shifted;
    case 32: return (uint64_t)(int32_t)shifted;
    default: return shifted;
    }
}

static uint64_t shift_right(uint64_t bits, uint64_t count, struct sql_type type) {
    bool is_negative = !type.is_unsigned && (int64_t)bits < 0;
    if (is_negative) { /* ones come in from the left */
        return count < 64 ? ~(~bits >> count) : UINT64_MAX;
    }
    return count < 64 ? bits >> count : 0;
}

static uint64_t shift(const struct sql_invocation *call, uint64_t bits, uint64_t count) {
    struct sql_type type = call->expr->type;
    bool goes_left = call->variant == '<';
    if (sql_has_postgres_values(call->values->dialect)) {
        bool is_narrow = type.bits == 16 || type.bits == 32;
        count %= is_narrow ? 32 : 64;
    } else if (!type.is_unsigned && (int64_t)count < 0) {
        goes_left = !goes_left;
        count = 0 - count;
    }

    return goes_left ? shift_left(bits, count, type) : shift_right(bits, count, type);
}

int64_t sql_bits_apply(const struct sql_invocation *call) {
    uint64_t a = operand(call, 0);
    uint64_t b = 0;
    if (call->count > 1) {
        b = operand(call, 1);
    }

    uint64_t result;
    switch (call->variant) {
    case '&': result = a & b; break;
    case '|': result = a | b; break;
    case '^': result = a ^ b; break;
    case '~': result = ~a; break;
    default: result = shift(call, a, b);
    }
    return sql_bits_value(call->values, result, call->expr->type.is_unsigned);
}

struct sql_type sql_bits_type(enum sql_dialect dialect, const struct sql_expr *call, int variant) {
    struct sql_type type = {.kind = SQL_INTEGER, .is_unsigned = sql_is_innodb(dialect)};
    if (call->type.kind == SQL_INTEGER) { /* a client's command has chosen the type */
        return call->type;
    }
    if (dialect != SQL_POSTGRES) {
        return type;
    }

    /* The result is as wide as the widest operand. The count of a shift does not matter. */
    bool is_shift = variant == '<' || variant == '>';
    size_t operands = is_shift ? 1 : call->args.count;
    for (size_t i = 0; i < operands; i++) {
        uint8_t bits = sql_integer_bits(call->args.items[i]);
        type.bits = MAX(type.bits, bits);
    }
    return type;
}

bool sql_bits_is_hex(const char *text) {
    if (strncmp(text, "\\x", HEX_PREFIX_BYTES) != 0) {
        return false;
    }
    const char *digits = text + HEX_PREFIX_BYTES;
    return digits[strspn(digits, "0123456789abcdef")] == '\0';
}

static unsigned hex_digit(char digit) { return (unsigned)(digit <= '9' ? digit - '0' : digit - 'a' + 10); }

int64_t sql_bits_to_text(struct sql_values *values, int64_t text) {
    const char *at = sql_text_of(values, text);
    if (!sql_bits_is_hex(at) || strlen(at) % 2 != 0) {
        return text;
    }

    SCOPED_TEXT(plain);
    for (at += HEX_PREFIX_BYTES; *at != '\0'; at += 2) {
        unsigned code = 16 * hex_digit(at[0]) + hex_digit(at[1]);
        if (code < ' ' || code > '~' || code == '\\') {
            return text;
        }
        text_add(&plain, "%c", (int)code);
    }
    return sql_text(values, text_string(&plain), plain.length);
}

/* Reads a binary string as a big-endian number: both 'AB' and its hexadecimal spelling give 0x4142. */
int64_t sql_bits_read(struct sql_values *values, int64_t text) {
    const char *at = sql_text_of(values, text);
    bool is_hex = sql_bits_is_hex(at);
    int digit_bits = is_hex ? 4 : 8;
    if (is_hex) {
        at += HEX_PREFIX_BYTES;
    }

    uint64_t number = 0;
    for (; *at != 0; at++) {
        if (number > UINT64_MAX >> digit_bits) {
            return sql_value_limit(values, "ccsim reads a binary string as a number only up to 64 bits");
        }
        number <<= digit_bits;
        if (is_hex) {
            number += hex_digit(*at);
        } else if (at[0] == '\\' && at[1] == '0') {
            at++; /* these two characters spell a zero byte */
        } else {
            number += (unsigned char)*at;
        }
    }

    bool is_unsigned = values->dialect != SQL_SQLITE;
    return sql_bits_value(values, number, is_unsigned);
}

void sql_hex_to_number(struct sql_values *values, struct sql_expr *literal, struct sql_mistake *mistake) {
    if (literal->op != SQL_VALUE || !sql_same_name(literal->name, "0x")) {
        return;
    }

    const char *text = sql_text_of(values, literal->value);
    if (!sql_bits_is_hex(text) || strlen(text) == HEX_PREFIX_BYTES ||
        strlen(text) > HEX_PREFIX_BYTES + HEX_DIGITS_MAX) {
        sql_refuse(mistake, literal->place, "a hexadecimal number has 1 to 16 digits from 0 to f");
        return;
    }

    literal->value = sql_bits_read(values, literal->value);
    literal->type = (struct sql_type){.kind = SQL_INTEGER, .is_unsigned = sql_is_innodb(values->dialect)};
    literal->name = NULL;
}

size_t sql_bits_size(const char *text) {
    size_t size = strlen(text);
    if (sql_bits_is_hex(text)) {
        return (size - HEX_PREFIX_BYTES + 1) / 2;
    }

    for (const char *zero = strstr(text, "\\0"); zero != NULL; zero = strstr(zero + 1, "\\0")) {
        size--;
    }
    return size;
}
