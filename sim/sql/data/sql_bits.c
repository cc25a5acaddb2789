/* sql_bits.c - the operators on the bits of integers (sql_function.h).
 *
 * MySQL and MariaDB compute with 64 bits without a sign. PostgreSQL computes in the type of the operands, and takes the
 * count of a shift modulo the width. SQLite has 64 bits with a sign, and a negative count reverses a shift. */
#include <stdlib.h>
#include <string.h>

#include "sim/sql/data/sql_decimal.h"
#include "sim/sql/data/sql_function.h"
#include "sim/sql/data/sql_object.h"

#define HALF (INT64_C(1) << 32)

int64_t sql_bits_value(struct sql_values *values, uint64_t bits, bool is_unsigned) {
    if (is_unsigned ? bits <= INT64_MAX : sql_is_integer((int64_t)bits)) {
        return (int64_t)bits;
    }
    int64_t high = is_unsigned ? (int64_t)(bits >> 32) : (int64_t)bits >> 32;
    int64_t upper = sql_decimal_apply(values, SQL_MULTIPLY, high, HALF);
    return sql_decimal_apply(values, SQL_ADD, upper, (int64_t)(bits % HALF));
}

static uint64_t operand(const struct sql_invocation *call, size_t i) {
    struct sql_values *values = call->values;
    int64_t number = call->args[i];
    if (!sql_is_integer(number)) {
        number = sql_decimal_whole(values, number, values->dialect == SQL_SQLITE ? SQL_TOWARDS_ZERO : SQL_HALF_AWAY);
    }
    if (sql_is_integer(number) || number == SQL_NULL) {
        return (uint64_t)number;
    }
    if (!sql_decimal_fits(values, number, (struct sql_type){.kind = SQL_INTEGER}) &&
        !sql_decimal_fits(values, number, call->expr->type)) {
        return (uint64_t)sql_value_limit(values, "ccsim does not model the bits of a number beyond 64 bits");
    }
    int64_t low = sql_decimal_apply(values, SQL_REMAINDER, number, HALF);
    int64_t high = sql_decimal_apply(values, SQL_DIVIDE, sql_decimal_apply(values, SQL_SUBTRACT, number, low), HALF);
    return ((uint64_t)sql_decimal_whole(values, high, SQL_HALF_AWAY) << 32) +
           (uint64_t)sql_decimal_whole(values, low, SQL_HALF_AWAY);
}

static uint64_t shift(const struct sql_invocation *call, uint64_t bits, uint64_t count) {
    struct sql_type type = call->expr->type;
    bool goes_left = call->variant == '<';
    if (sql_has_postgres_values(call->values->dialect)) {
        count %= type.bits == 16 || type.bits == 32 ? 32 : 64;
    } else if (!type.is_unsigned && (int64_t)count < 0) {
        goes_left = !goes_left;
        count = 0 - count;
    }
    if (goes_left) {
        bits = count < 64 ? bits << count : 0;
        return type.bits == 16 ? (uint64_t)(int16_t)bits : type.bits == 32 ? (uint64_t)(int32_t)bits : bits;
    }
    uint64_t sign = !type.is_unsigned && (int64_t)bits < 0 ? UINT64_MAX : 0;
    return count < 64 ? ((bits ^ sign) >> count) ^ sign : sign;
}

int64_t sql_bits_apply(const struct sql_invocation *call) {
    uint64_t a = operand(call, 0), b = call->count > 1 ? operand(call, 1) : 0, result;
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
    for (size_t i = 0; dialect == SQL_POSTGRES && i < (variant == '<' || variant == '>' ? 1 : call->args.count); i++) {
        uint8_t bits = sql_integer_bits(call->args.items[i]);
        type.bits = bits > type.bits ? bits : type.bits;
    }
    return type;
}

bool sql_bits_is_hex(const char *text) {
    return strncmp(text, "\\x", 2) == 0 && text[2 + strspn(text + 2, "0123456789abcdef")] == 0;
}

int64_t sql_bits_to_text(struct sql_values *values, int64_t text) {
    const char *at = sql_text_of(values, text);
    if (!sql_bits_is_hex(at)) {
        return text;
    }
    SCOPED_TEXT(plain);
    bool is_plain = strlen(at) % 2 == 0;
    for (at += 2; is_plain && *at != '\0'; at += 2) {
        long code = strtol((char[]){at[0], at[1], '\0'}, NULL, 16);
        is_plain = code >= ' ' && code <= '~' && code != '\\';
        text_add(&plain, "%c", (int)code);
    }
    text = is_plain ? sql_text(values, text_string(&plain), plain.length) : text;
    return text;
}

int64_t sql_bits_read(struct sql_values *values, int64_t text) {
    const char *at = sql_text_of(values, text);
    bool has_digits = sql_bits_is_hex(at);
    uint64_t number = 0;
    for (at += has_digits ? 2 : 0; *at != 0; at++) {
        if (number > UINT64_MAX >> (has_digits ? 4 : 8)) {
            return sql_value_limit(values, "ccsim reads a binary string as a number only up to 64 bits");
        }
        bool is_zero = at[0] == '\\' && at[1] == '0';
        number = has_digits ? number * 16 + (uint64_t)(*at <= '9' ? *at - '0' : *at - 'a' + 10)
                            : number * 256 + (is_zero ? 0 : (unsigned char)*at);
        at += is_zero;
    }
    return sql_bits_value(values, number, values->dialect != SQL_SQLITE);
}

void sql_hex_to_number(struct sql_values *values, struct sql_expr *literal, struct sql_mistake *mistake) {
    if (literal->op != SQL_VALUE || !sql_same_name(literal->name, "0x")) {
        return;
    }
    const char *text = sql_text_of(values, literal->value);
    if (!sql_bits_is_hex(text) || strlen(text) == 2 || strlen(text) > 2 + 16) {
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
        return (size - 1) / 2;
    }
    for (const char *zero = text; (zero = strstr(zero, "\\0")) != NULL; zero++) {
        size--;
    }
    return size;
}
