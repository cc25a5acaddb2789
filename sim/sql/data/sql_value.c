/* sql_value.c - converts, compares and prints values (sql_value.h). sql_object.c stores them.
 *
 * There are three conversions, because the products have different rules for each. sql_convert stores a value in a
 * column, and fails if it does not fit. sql_value_cast is an explicit CAST, which cuts a long text. sql_value_adapt
 * prepares a text for a comparison or a sum with a value of another kind.
 *
 * Where ccsim does not know the server's result, it reports a limit of its own (sql_value_limit) instead of a guess. */
#include "sim/sql/data/sql_value.h"

#include <fnmatch.h>
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/sql/data/sql_decimal.h"
#include "sim/sql/data/sql_function.h"
#include "sim/sql/data/sql_object.h"
#include "sim/sql/data/sql_time.h"

/* ---- Conversion ---- */

/* Returns SQL_NULL unless the whole text is a number. */
static int64_t read_number(struct sql_values *values, int64_t text) {
    if (sql_is_innodb(values->dialect) && sql_bits_is_hex(sql_text_of(values, text))) {
        return sql_bits_read(values, text);
    }
    const char *start = sql_skip_blanks(sql_text_of(values, text)), *end;
    int64_t number = sql_decimal_read(values, start, &end);
    return end != start && *sql_skip_blanks(end) == 0 ? number : SQL_NULL;
}

int64_t sql_number(struct sql_values *values, const char *bytes, size_t length) {
    SCOPED_TEXT(literal);
    text_add_bytes(&literal, bytes, length);
    const char *start = text_string(&literal), *end;
    int64_t number = sql_decimal_read(values, start, &end);
    bool is_valid = end != start && *end == 0;
    return is_valid ? number : sql_value_fail(values, SQL_FAILS_BAD_VALUE, sql_text(values, bytes, length));
}

/* For a text that read_number cannot read. */
static int64_t reject_number(struct sql_values *values, int64_t text, struct sql_type type) {
    const char *start = sql_skip_blanks(sql_text_of(values, text)), *end;
    if (sql_spelling_may_be_number(values->dialect, start, type)) {
        return sql_value_limit(values,
                               "ccsim does not model the numbers NaN and Infinity, or spellings such as '1_000', "
                               "'0x1f' and '$5'; write decimal digits");
    }

    sql_decimal_read(values, start, &end);
    bool reports_cut = type.kind == SQL_INTEGER || type.is_float || values->dialect == SQL_MARIADB;
    bool is_cut = sql_is_innodb(values->dialect) && reports_cut && end != start;
    return sql_value_fail(values, is_cut ? SQL_FAILS_TRUNCATED : SQL_FAILS_BAD_VALUE, text);
}

/* The start of a word is enough, unless it is the `o` of both on and off. */
static int64_t read_boolean(struct sql_values *values, int64_t text) {
    static const char *const words[] = {"false", "true", "no", "yes", "off", "on", "0", "1"};
    const char *start = sql_skip_blanks(sql_text_of(values, text));
    size_t least = sql_char_lower(*start) == 'o' ? 2 : 1;
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        size_t length = 0;
        while (words[i][length] != 0 && sql_char_lower(start[length]) == words[i][length]) {
            length++;
        }
        if (length >= least && *sql_skip_blanks(start + length) == 0) {
            return (int64_t)(i % 2);
        }
    }
    return sql_value_fail(values, SQL_FAILS_BAD_VALUE, text);
}

/* The object holds the usual spelling, whose order is that of the 16 bytes. */
static int64_t read_uuid(struct sql_values *values, int64_t text) {
    char spelling[36];
    size_t length = 0;
    const char *at = sql_text_of(values, text);
    bool has_braces = *at == '{';
    for (at += has_braces; length < sizeof spelling; at++) {
        if (length == 8 || length == 13 || length == 18 || length == 23) {
            spelling[length++] = '-';
        }
        at += length > 0 && *at == '-';
        if (*at == 0 || strchr("0123456789abcdef", sql_char_lower(*at)) == NULL) {
            break;
        }
        spelling[length++] = sql_char_lower(*at);
    }
    if (length < sizeof spelling || strcmp(at, has_braces ? "}" : "") != 0) {
        return sql_value_fail(values, SQL_FAILS_BAD_VALUE, text);
    }
    return sql_object_intern(values, SQL_UUID, 0, spelling, length);
}

enum { INTEGER_BYTES = 20 };

/* Writes the integer before `end`, and returns its start. */
static const char *write_integer(int64_t integer, char *end) {
    char *at = end;
    int64_t rest = integer < 0 ? -integer : integer;
    do {
        *--at = (char)('0' + rest % 10);
        rest /= 10;
    } while (rest > 0);
    if (integer < 0) {
        *--at = '-';
    }
    return at;
}

static int64_t spell_integer(struct sql_values *values, int64_t integer) {
    char digits[INTEGER_BYTES], *end = digits + sizeof digits;
    const char *start = write_integer(integer, end);
    return sql_text(values, start, (size_t)(end - start));
}

int64_t sql_value_spell(struct sql_values *values, int64_t value) {
    if (value == SQL_NULL) {
        return value;
    }
    if (sql_is_integer(value)) {
        return spell_integer(values, value);
    }
    if (sql_kind_of(values, value) == SQL_TEXT) {
        const struct sql_object *own = sql_object_of(values, value);
        bool is_padded = own->detail != 0 && sql_has_postgres_values(values->dialect);
        return is_padded ? sql_text(values, own->bytes, sql_collation_unpadded(own)) : value;
    }
    struct text text = {0};
    sql_value_add(values, value, SQL_UNKNOWN, &text);
    return sql_object_take(values, &text,
                           sql_kind_of(values, value) == SQL_ENUM ? sql_object_of(values, value)->detail : 0);
}

static int64_t pad_text(struct sql_values *values, const struct sql_object *text, int64_t length) {
    size_t size = text->size + (size_t)(length - sql_object_characters(text));
    if (size > SQL_TEXT_BYTES_MAX) {
        return sql_value_limit(values, "ccsim computes texts of at most 16 MiB");
    }
    char few[256], *bytes = size <= sizeof few ? few : mem_new(size, 1);
    memcpy(bytes, text->bytes, text->size);
    memset(bytes + text->size, ' ', size - text->size);
    int64_t value = sql_object_intern(values, SQL_TEXT, text->detail, bytes, size);
    if (bytes != few) {
        mem_free(bytes);
    }
    return value;
}

/* Blanks at the end may be cut without an error. MySQL strips them from a char(n), and the other products fill it. */
static int64_t to_text(struct sql_values *values, int64_t value, struct sql_type type, bool cuts) {
    value = sql_value_spell(values, value);
    if (value == SQL_NULL) {
        return value;
    }
    const struct sql_object *text = sql_object_of(values, value);
    if (*(const char *)text->bytes == '\\' && sql_is_innodb(values->dialect)) {
        value = sql_bits_to_text(values, value);
        text = sql_object_of(values, value);
    }
    if (type.keeps_case && values->dialect == SQL_POSTGRES && text->size > 0 && !sql_bits_is_hex(text->bytes)) {
        sql_values_guess(values, SQL_GUESSES_BYTEA);
    }
    size_t size = text->size;
    if (type.kind == SQL_TEXT && type.length > 0 && size > type.length && values->dialect != SQL_SQLITE) {
        size = sql_object_skip(text, 0, type.length);
        if (!cuts && size + strspn((const char *)text->bytes + size, " ") < text->size) {
            return sql_value_fail(values, SQL_FAILS_TOO_LONG, value);
        }
    }
    if (size == 0 && values->dialect == SQL_ORACLE) {
        return SQL_NULL;
    }
    int collation = sql_collation_of(values->dialect, type);
    if (type.is_fixed) {
        struct sql_object kept = {.detail = (int16_t)collation, .size = (uint32_t)size, .bytes = text->bytes};
        if (!sql_is_innodb(values->dialect) && type.length > 0) {
            return pad_text(values, &kept, type.length);
        }
        size = cuts ? size : sql_collation_unpadded(&kept);
    }
    if (type.kind == SQL_TEXT && size == text->size && collation == text->detail) {
        return value;
    }
    return sql_object_intern(values, type.kind, collation, text->bytes, size);
}

/* Accepts a value of MySQL's SET only if it lists members exactly as they are declared, and in that order. MySQL
 * would also sort the members, change their case, and read a number as bits. */
static int64_t to_set(struct sql_values *values, int64_t value, struct sql_type type) {
    const char *at = sql_text_of(values, sql_value_spell(values, value));
    size_t count;
    for (const int64_t *member = sql_tuple_of(values, type.members, &count); count > 0; count--, member++) {
        size_t size = strcspn(at, ",");
        bool matches = size == sql_object_of(values, *member)->size && !memcmp(at, sql_text_of(values, *member), size);
        at += matches ? size + (at[size] == ',') : 0;
    }
    return *at == 0 ? to_text(values, value, type, false)
                    : sql_value_limit(values, "ccsim models a SET only as its members in their declared order");
}

static int64_t to_decimal(struct sql_values *values, int64_t number, struct sql_type type) {
    int64_t result = number;
    if (type.has_scale || sql_is_integer(number)) {
        result = sql_decimal_round(values, number, type.has_scale ? type.scale : 0, SQL_HALF_AWAY);
    }
    if (result != SQL_NULL &&
        ((type.length > 0 && sql_decimal_magnitude(values, result) > (int64_t)type.length - type.scale) ||
         (type.is_unsigned && sql_decimal_compare(values, result, 0) < 0))) {
        return sql_value_fail(values, SQL_FAILS_OUT_OF_RANGE, number);
    }
    return result;
}

static int64_t to_bits(struct sql_values *values, int64_t value, struct sql_type type) {
    bool is_mysql = sql_is_innodb(values->dialect);
    if (sql_kind_of(values, value) == SQL_TEXT) {
        value = is_mysql ? sql_bits_read(values, value) : read_number(values, value);
    }
    if (!sql_is_integer(value) || (!is_mysql && (type.bits != 1 || value < 0 || value > 1))) {
        return sql_value_limit(values, "ccsim does not model this value of the type bit(n); write an integer type");
    }
    return sql_decimal_fits(values, value, type) ? value : sql_value_fail(values, SQL_FAILS_TOO_LONG, value);
}

static int64_t to_number(struct sql_values *values, int64_t value, struct sql_type type) {
    value = sql_kind_of(values, value) == SQL_ENUM ? sql_value_adapt(values, value, type.kind) : value;
    enum sql_kind kind = sql_kind_of(values, value);
    if (kind != SQL_TEXT && !sql_kind_is_number(kind)) {
        return sql_value_limit(values, "ccsim does not model the conversion of a time, a UUID or JSON to a number");
    }
    bool is_strict = sql_has_postgres_values(values->dialect) || values->dialect == SQL_SQLSERVER;
    if (kind == SQL_TEXT && type.kind == SQL_BOOLEAN) {
        return read_boolean(values, value);
    }
    int64_t number = kind == SQL_TEXT ? read_number(values, value) : value;
    if (kind == SQL_TEXT && values->strictness == SQL_ADJUSTS) {
        number = sql_value_adapt(values, value, type.kind);
    }
    if (number == SQL_NULL || (kind == SQL_TEXT && type.kind == SQL_INTEGER && is_strict &&
                               strpbrk(sql_text_of(values, value), ".eE") != NULL)) {
        return reject_number(values, value, type);
    }
    if (type.kind == SQL_DECIMAL) {
        return to_decimal(values, number, type);
    }
    if (type.kind == SQL_BOOLEAN && !sql_is_innodb(values->dialect)) {
        return sql_value_holds(values, number);
    }
    number = sql_decimal_whole(values, number, values->dialect == SQL_SQLSERVER ? SQL_TOWARDS_ZERO : SQL_HALF_AWAY);
    if (number != SQL_NULL && !sql_decimal_fits(values, number, type)) {
        return sql_value_fail(values, SQL_FAILS_OUT_OF_RANGE, value);
    }
    return number;
}

/* SQLite converts a value only if nothing is lost. It has no limits of types, and it stores times as texts. */
static int64_t to_affinity(struct sql_values *values, int64_t value, struct sql_type type) {
    enum sql_kind kind = sql_kind_of(values, value);
    if (type.kind == SQL_TEXT || (kind != SQL_TEXT && !sql_kind_is_number(kind))) {
        return sql_value_spell(values, value);
    }
    int64_t number = kind == SQL_TEXT ? read_number(values, value) : value;
    if (number == SQL_NULL || !sql_kind_is_number(type.kind)) {
        return value;
    }
    int64_t whole = sql_decimal_whole(values, number, SQL_TOWARDS_ZERO);
    bool is_real = type.kind == SQL_DECIMAL && !type.has_scale && kind == SQL_DECIMAL;
    return !is_real && sql_decimal_compare(values, whole, number) == 0 ? whole : number;
}

int64_t sql_convert(struct sql_values *values, int64_t value, struct sql_type type) {
    if (value == SQL_NULL || type.kind == SQL_UNKNOWN || type.kind == SQL_TUPLE) {
        return value;
    }
    if (type.form == SQL_FORM_BIT) {
        return to_bits(values, value, type);
    }
    if (type.kind == SQL_INTEGER && sql_is_integer(value) && sql_decimal_fits(values, value, type)) {
        return value;
    }
    if (type.labels != 0) {
        return sql_enum_convert(values, value, type);
    }
    if (type.members != 0) {
        return to_set(values, value, type);
    }
    if (type.form == SQL_FORM_JSON || type.form == SQL_FORM_JSON_TEXT) {
        int64_t document = sql_document_convert(values, value);
        return type.form == SQL_FORM_JSON || document == SQL_NULL ? document : to_text(values, value, type, false);
    }
    if (type.form == SQL_FORM_ZONED_TIME &&
        fnmatch("??:??:??[+-]??", sql_text_of(values, sql_value_spell(values, value)), 0) != 0) {
        return sql_value_limit(values, "ccsim models a value of timetz only in the spelling '10:00:00+02'");
    }
    if (values->dialect == SQL_SQLITE) {
        return to_affinity(values, value, type);
    }
    if (sql_kind_is_number(type.kind)) {
        return to_number(values, value, type);
    }
    if (type.kind == SQL_TEXT || type.kind == SQL_OPAQUE) {
        return to_text(values, value, type, false);
    }
    if (type.kind != SQL_UUID) {
        return sql_time_convert(values, value, type);
    }
    enum sql_kind kind = sql_kind_of(values, value);
    if (kind == SQL_TEXT) {
        return read_uuid(values, value);
    }
    return kind == SQL_UUID ? value : sql_value_fail(values, SQL_FAILS_BAD_VALUE, value);
}

/* MySQL, MariaDB and SQLite use the number at the start of a text, or 0. */
static bool reads_any_number(enum sql_dialect dialect) { return sql_is_innodb(dialect) || dialect == SQL_SQLITE; }

/* In strict mode, only MySQL takes the empty text for 0. */
static int64_t read_leading_number(struct sql_values *values, int64_t text) {
    if (sql_is_innodb(values->dialect) && sql_bits_is_hex(sql_text_of(values, text))) {
        return sql_bits_read(values, text);
    }
    const char *start = sql_skip_blanks(sql_text_of(values, text)), *end;
    int64_t number = sql_decimal_read(values, start, &end);
    bool is_number = *sql_skip_blanks(end) == 0 && (end != start || values->dialect == SQL_MYSQL);
    return is_number || values->strictness != SQL_STRICT ? number : sql_value_fail(values, SQL_FAILS_NO_NUMBER, text);
}

int64_t sql_value_adapt(struct sql_values *values, int64_t value, enum sql_kind kind) {
    enum sql_kind own = sql_kind_of(values, value);
    if (kind == SQL_TEXT || own != SQL_TEXT) {
        return own == SQL_ENUM && sql_kind_is_number(kind) ? sql_enum_position(values, value) : value;
    }
    if (sql_kind_is_number(kind)) {
        if (reads_any_number(values->dialect)) {
            return read_leading_number(values, value);
        }
        int64_t number = read_number(values, value);
        if (number != SQL_NULL) {
            return number;
        }
        struct sql_type type = {.kind = SQL_DECIMAL};
        if (kind == SQL_DECIMAL || (sql_has_postgres_values(values->dialect) &&
                                    sql_spelling_may_be_number(values->dialect, sql_text_of(values, value), type))) {
            return reject_number(values, value, type);
        }
        return read_boolean(values, value); /* a boolean is an integer at run time */
    }
    if (sql_kind_is_moment(kind)) {
        return sql_time_convert(values, value,
                                (struct sql_type){.kind = sql_is_innodb(values->dialect) ? SQL_TIMESTAMP : kind});
    }
    return sql_convert(values, value, (struct sql_type){.kind = kind});
}

/* A CAST of '1e2' to an integer stops at the letter. */
static int64_t without_exponent(struct sql_values *values, int64_t value) {
    const char *text = sql_text_of(values, value);
    size_t length = strspn(text, "0123456789.+- ");
    if (sql_char_lower(text[length]) != 'e') {
        return value;
    }
    if (values->strictness == SQL_STRICT) {
        return sql_value_fail(values, SQL_FAILS_NO_NUMBER, value);
    }
    return sql_text(values, text, length);
}

int64_t sql_value_cast(struct sql_values *values, int64_t value, struct sql_type type) {
    if (value != SQL_NULL && type.kind == SQL_TEXT && type.labels == 0) {
        return to_text(values, value, type, true);
    }
    if (reads_any_number(values->dialect) && sql_kind_is_number(type.kind)) {
        bool cuts = values->dialect == SQL_SQLITE || sql_kind_of(values, value) == SQL_TEXT;
        if (type.kind == SQL_INTEGER && sql_kind_of(values, value) == SQL_TEXT) {
            value = without_exponent(values, value);
        }
        value = sql_value_adapt(values, value, type.kind);
        if (cuts && type.kind == SQL_INTEGER && sql_kind_of(values, value) == SQL_DECIMAL) {
            value = sql_decimal_whole(values, value, SQL_TOWARDS_ZERO);
        } else if (type.kind == SQL_DECIMAL && sql_is_integer(value)) {
            value = sql_decimal_round(values, value, 0, SQL_HALF_AWAY);
        }
    }
    bool had_failed = values->failure.kind != SQL_NO_FAILURE;
    value = sql_convert(values, value, type);
    if (!had_failed && values->failure.kind == SQL_FAILS_OUT_OF_RANGE && sql_is_innodb(values->dialect)) {
        values->failure.kind = SQL_NO_FAILURE;
        return sql_value_limit(values, "ccsim does not model how MySQL's CAST adjusts a number that is out of range");
    }
    return value;
}

bool sql_value_holds(struct sql_values *values, int64_t value) {
    value = sql_value_adapt(values, value, SQL_BOOLEAN);
    return sql_kind_of(values, value) == SQL_DECIMAL ? sql_decimal_compare(values, value, 0) != 0 : sql_is_true(value);
}

/* ---- Comparison ---- */

static int compare_tuples(const struct sql_values *values, int64_t a, int64_t b) {
    size_t count_a, count_b;
    const int64_t *x = sql_tuple_of(values, a, &count_a), *y = sql_tuple_of(values, b, &count_b);
    for (size_t i = 0; i < count_a && i < count_b; i++) {
        int order = sql_value_order(values, x[i], y[i]);
        if (order != 0) {
            return order;
        }
    }
    return (count_a > count_b) - (count_a < count_b);
}

static enum sql_kind family_of(enum sql_kind kind) {
    return sql_kind_is_number(kind) ? SQL_DECIMAL : sql_kind_is_moment(kind) ? SQL_TIMESTAMP : kind;
}

int sql_value_order(const struct sql_values *values, int64_t a, int64_t b) {
    if (a == b || (sql_is_integer(a) && sql_is_integer(b))) {
        return (a > b) - (a < b);
    }
    if (a == SQL_NULL || b == SQL_NULL) {
        return (a == SQL_NULL) == sql_nulls_last(values->dialect) ? 1 : -1;
    }
    enum sql_kind family = family_of(sql_kind_of(values, a)), other = family_of(sql_kind_of(values, b));
    if (family != other) {
        return (int)family - (int)other;
    }
    switch (family) {
    case SQL_DECIMAL: return sql_decimal_compare(values, a, b);
    case SQL_TIMESTAMP:
    case SQL_INTERVAL: return sql_time_compare(values, a, b);
    case SQL_TUPLE: return compare_tuples(values, a, b);
    case SQL_ENUM: return (int)(sql_enum_position(values, a) - sql_enum_position(values, b));
    case SQL_OPAQUE:
        if (sql_is_json(values, a) && sql_is_json(values, b)) {
            return sql_document_compare(sql_text_of(values, a), sql_text_of(values, b));
        }
        break;
    default: break;
    }
    return sql_collation_compare(values, sql_object_of(values, a), sql_object_of(values, b));
}

/* In SQLite, a text that is not a number follows all numbers. */
static int64_t comparable(struct sql_values *values, int64_t value, int64_t other) {
    enum sql_kind kind = sql_kind_of(values, other), own = sql_kind_of(values, value);
    if (value == SQL_NULL || other == SQL_NULL) {
        return value;
    }
    if (kind == SQL_ENUM || own == SQL_ENUM) {
        return sql_enum_adapt(values, value, other);
    }
    if (kind == SQL_OPAQUE && sql_is_json(values, other)) {
        return sql_document_adapt(values, value);
    }
    if (own == SQL_OPAQUE && kind == SQL_TEXT && sql_bits_is_hex(sql_text_of(values, value))) {
        /* A binary string from a real server is opaque, but a literal such as x'00ff' is a text. */
        return sql_text(values, sql_text_of(values, value), sql_object_of(values, value)->size);
    }
    if (values->dialect == SQL_SQLITE && sql_kind_is_number(kind)) {
        return sql_convert(values, value, (struct sql_type){.kind = kind});
    }
    return own == SQL_TEXT && kind != SQL_TEXT ? sql_value_adapt(values, value, kind) : value;
}

int sql_compare(struct sql_values *values, int64_t a, int64_t b) {
    if (sql_is_integer(a) && sql_is_integer(b)) {
        return (a > b) - (a < b);
    }
    int64_t first = comparable(values, a, b);
    return sql_value_order(values, first, comparable(values, b, a));
}

/* ---- Printing ---- */

static void add_tuple(const struct sql_values *values, int64_t tuple, struct text *out) {
    size_t count;
    const int64_t *items = sql_tuple_of(values, tuple, &count);
    text_add(out, "(");
    for (size_t i = 0; i < count; i++) {
        text_add(out, "%s", i > 0 ? ", " : "");
        sql_literal_add(values, items[i], SQL_UNKNOWN, out);
    }
    text_add(out, ")");
}

void sql_value_add(const struct sql_values *values, int64_t value, enum sql_kind kind, struct text *out) {
    if (kind == SQL_BOOLEAN && sql_is_integer(value) && sql_has_postgres_values(values->dialect)) {
        text_add(out, "%s", value != 0 ? "t" : "f");
        return;
    }
    char digits[INTEGER_BYTES], *end = digits + sizeof digits;
    const char *start = sql_is_integer(value) ? write_integer(value, end) : end;
    switch (sql_kind_of(values, value)) {
    case SQL_UNKNOWN: break;
    case SQL_INTEGER: text_add_bytes(out, start, (size_t)(end - start)); break;
    case SQL_DECIMAL: sql_decimal_add(values, value, out); break;
    case SQL_DATE:
    case SQL_TIMESTAMP:
    case SQL_INTERVAL: sql_time_add(values, value, out); break;
    case SQL_TUPLE: add_tuple(values, value, out); break;
    case SQL_ENUM: text_add(out, "%s", sql_enum_label(values, value)); break;
    default: text_add_bytes(out, sql_text_of(values, value), sql_object_of(values, value)->size);
    }
}

void sql_literal_add(const struct sql_values *values, int64_t value, enum sql_kind kind, struct text *out) {
    enum sql_kind own = sql_kind_of(values, value);
    if (value == SQL_NULL) {
        text_add(out, "NULL");
    } else if (kind == SQL_BOOLEAN && own == SQL_INTEGER && sql_has_postgres_values(values->dialect)) {
        text_add(out, "%s", value != 0 ? "true" : "false");
    } else if (sql_kind_is_number(own) || own == SQL_TUPLE) {
        sql_value_add(values, value, own, out);
    } else {
        SCOPED_TEXT(plain);
        sql_value_add(values, value, own, &plain);
        text_add(out, "'");
        for (size_t i = 0; i < plain.length; i++) {
            if (plain.bytes[i] == '\'') {
                text_add(out, "'");
            }
            text_add_bytes(out, &plain.bytes[i], 1);
        }
        text_add(out, "'");
    }
}
