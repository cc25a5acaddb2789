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
#include "sim/sql/data/sql_uncomputed.h"

/* ---- Conversion ---- */

/* Returns SQL_NULL unless the whole text is a number. */
static int64_t read_number(struct sql_values *values, int64_t text) {
    if (sql_is_innodb(values->dialect) && sql_bits_is_hex(sql_text_of(values, text))) {
        return sql_bits_read(values, text);
    }
    const char *start = sql_skip_blanks(sql_text_of(values, text));
    const char *end;
    int64_t number = sql_decimal_read(values, start, &end);
    return end != start && *sql_skip_blanks(end) == 0 ? number : SQL_NULL;
}

int64_t sql_number(struct sql_values *values, const char *bytes, size_t length) {
    SCOPED_TEXT(literal);
    text_add_bytes(&literal, bytes, length);
    const char *start = text_string(&literal);
    const char *end;
    int64_t number = sql_decimal_read(values, start, &end);
    if (end != start && *end == 0) {
        return number;
    }
    return sql_value_fail(values, SQL_FAILS_BAD_VALUE, sql_text(values, bytes, length));
}

/* For a text that read_number cannot read. */
static int64_t reject_number(struct sql_values *values, int64_t text, struct sql_type type) {
    const char *start = sql_skip_blanks(sql_text_of(values, text));
    const char *end;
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

/* A prefix of a word is enough, such as 't' or 'fal'. But 'o' is ambiguous, so on and off need two letters. */
static int64_t read_boolean(struct sql_values *values, int64_t text) {
    static const struct {
        const char *word;
        bool value;
    } spellings[] = {{"false", false}, {"true", true}, {"no", false}, {"yes", true},
                     {"off", false},   {"on", true},   {"0", false},  {"1", true}};
    const char *start = sql_skip_blanks(sql_text_of(values, text));
    size_t min_length = sql_char_lower(*start) == 'o' ? 2 : 1;

    for (size_t i = 0; i < sizeof spellings / sizeof *spellings; i++) {
        const char *word = spellings[i].word;
        size_t length = 0;
        while (word[length] != 0 && sql_char_lower(start[length]) == word[length]) {
            length++;
        }
        if (length >= min_length && *sql_skip_blanks(start + length) == 0) {
            return spellings[i].value;
        }
    }
    return sql_value_fail(values, SQL_FAILS_BAD_VALUE, text);
}

/* The object holds the usual spelling, whose order is that of the 16 bytes. */
static int64_t read_uuid(struct sql_values *values, int64_t text) {
    const char *at = sql_text_of(values, text);
    const char *closing = "";
    if (*at == '{') {
        closing = "}";
        at++;
    }

    char spelling[] = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
    size_t length = sizeof spelling - 1;
    for (size_t i = 0; i < length; i++) {
        if (spelling[i] == '-') {
            continue;
        }
        if (i > 0 && *at == '-') { /* the text may have a dash between any two digits */
            at++;
        }
        char digit = sql_char_lower(*at);
        if (digit == '\0' || strchr("0123456789abcdef", digit) == NULL) {
            return sql_value_fail(values, SQL_FAILS_BAD_VALUE, text);
        }
        spelling[i] = digit;
        at++;
    }

    if (strcmp(at, closing) != 0) {
        return sql_value_fail(values, SQL_FAILS_BAD_VALUE, text);
    }
    return sql_object_intern(values, SQL_UUID, /*detail=*/0, spelling, length);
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
    char digits[INTEGER_BYTES];
    char *end = digits + sizeof digits;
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
        /* `detail` holds the flags of the collation. In PostgreSQL, they mark a char(n), whose final blanks are
         * dropped here. */
        bool is_padded = own->detail != 0 && sql_has_postgres_values(values->dialect);
        if (is_padded) {
            return sql_text(values, own->bytes, sql_collation_unpadded(own));
        }
        return value;
    }

    struct text text = {0};
    sql_value_add(values, value, SQL_UNKNOWN, &text);
    int collation = sql_kind_of(values, value) == SQL_ENUM ? sql_object_of(values, value)->detail : 0;
    return sql_object_take(values, &text, collation);
}

static int64_t pad_text(struct sql_values *values, const struct sql_object *text, int64_t length) {
    size_t size = text->size + (size_t)(length - sql_object_characters(text));
    if (size > SQL_TEXT_BYTES_MAX) {
        return sql_value_limit(values, "ccsim computes texts of at most 16 MiB");
    }

    char on_stack[256];
    char *bytes = on_stack;
    if (size > sizeof on_stack) {
        bytes = mem_new(size, 1);
    }

    memcpy(bytes, text->bytes, text->size);
    memset(bytes + text->size, ' ', size - text->size);
    int64_t value = sql_object_intern(values, SQL_TEXT, text->detail, bytes, size);
    if (bytes != on_stack) {
        mem_free(bytes);
    }
    return value;
}

/* What happens to a text that is too long for its type. Blanks at the end are always cut without an error. */
enum long_text { LONG_TEXT_FAILS, LONG_TEXT_IS_CUT };

/* Gives a text the length and the collation of its type. MySQL strips the blanks from the end of a char(n), and the
 * other products fill it with blanks. `text` is the object of `value`. */
static inline int64_t fit_text(struct sql_values *values, int64_t value, const struct sql_object *text,
                               struct sql_type type, enum long_text rule) {
    size_t size = text->size;
    bool has_max_length = type.kind == SQL_TEXT && type.length > 0 && values->dialect != SQL_SQLITE;
    if (has_max_length && size > type.length) {
        /* type.length counts characters. Find how many bytes they take. */
        size = sql_object_skip(text, 0, type.length);
        size_t blanks = strspn((const char *)text->bytes + size, " ");
        bool cuts_more_than_blanks = size + blanks < text->size;
        if (rule == LONG_TEXT_FAILS && cuts_more_than_blanks) {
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
        bool is_for_column = rule == LONG_TEXT_FAILS;
        if (is_for_column) {
            size = sql_collation_unpadded(&kept);
        }
    }

    bool is_unchanged = type.kind == SQL_TEXT && size == text->size && collation == text->detail;
    if (is_unchanged) {
        return value;
    }
    return sql_object_intern(values, type.kind, collation, text->bytes, size);
}

static int64_t to_text(struct sql_values *values, int64_t value, struct sql_type type, enum long_text rule) {
    value = sql_value_spell(values, value);
    if (value == SQL_NULL) {
        return value;
    }

    const struct sql_object *text = sql_object_of(values, value);
    bool may_be_binary = *(const char *)text->bytes == '\\';
    if (may_be_binary && sql_is_innodb(values->dialect)) {
        value = sql_bits_to_text(values, value);
        text = sql_object_of(values, value);
    }

    bool is_bytea = type.keeps_case && values->dialect == SQL_POSTGRES;
    if (is_bytea && text->size > 0 && !sql_bits_is_hex(text->bytes)) {
        sql_values_guess(values, SQL_GUESSES_BYTEA);
    }
    return fit_text(values, value, text, type, rule);
}

/* Accepts a value of MySQL's SET only if it lists members exactly as they are declared, and in that order. MySQL
 * would also sort the members, change their case, and read a number as bits. */
static int64_t to_set(struct sql_values *values, int64_t value, struct sql_type type) {
    const char *at = sql_text_of(values, sql_value_spell(values, value));
    size_t count;
    const int64_t *members = sql_tuple_of(values, type.members, &count);
    for (size_t i = 0; i < count; i++) {
        const struct sql_object *member = sql_object_of(values, members[i]);
        size_t size = strcspn(at, ",");
        if (size != member->size || memcmp(at, member->bytes, size) != 0) {
            continue;
        }
        at += size;
        if (*at == ',') {
            at++;
        }
    }

    if (*at == '\0') {
        return to_text(values, value, type, LONG_TEXT_FAILS);
    }
    return sql_value_limit(values, "ccsim models a SET only as its members in their declared order");
}

static int64_t to_decimal(struct sql_values *values, int64_t number, struct sql_type type) {
    int64_t result = number;
    if (type.has_scale || sql_is_integer(number)) {
        result = sql_decimal_round(values, number, type.has_scale ? type.scale : 0, SQL_HALF_AWAY);
    }
    if (result == SQL_NULL) {
        return SQL_NULL;
    }

    bool is_too_large = type.length > 0 && sql_decimal_magnitude(values, result) > (int64_t)type.length - type.scale;
    bool has_wrong_sign = type.is_unsigned && sql_decimal_compare(values, result, 0) < 0;
    if (is_too_large || has_wrong_sign) {
        return sql_value_fail(values, SQL_FAILS_OUT_OF_RANGE, number);
    }
    return result;
}

static int64_t to_bits(struct sql_values *values, int64_t value, struct sql_type type) {
    bool is_mysql = sql_is_innodb(values->dialect);
    if (sql_kind_of(values, value) == SQL_TEXT) {
        if (is_mysql) {
            value = sql_bits_read(values, value);
        } else {
            value = read_number(values, value);
        }
    }

    bool is_one_bit = type.bits == 1 && value >= 0 && value <= 1;
    bool is_modelled = is_mysql ? sql_is_integer(value) : is_one_bit;
    if (!is_modelled) {
        return sql_value_limit(values, "ccsim does not model this value of the type bit(n); write an integer type");
    }
    if (!sql_decimal_fits(values, value, type)) {
        return sql_value_fail(values, SQL_FAILS_TOO_LONG, value);
    }
    return value;
}

/* Returns SQL_NULL if a column of this type does not accept the text as a number. */
static int64_t read_for_column(struct sql_values *values, int64_t text, struct sql_type type) {
    int64_t number = read_number(values, text);
    if (values->strictness == SQL_ADJUSTS) {
        number = sql_value_adapt(values, text, type.kind);
    }

    bool rejects_fractions = sql_has_postgres_values(values->dialect) || values->dialect == SQL_SQLSERVER;
    if (type.kind == SQL_INTEGER && rejects_fractions && strpbrk(sql_text_of(values, text), ".eE") != NULL) {
        return SQL_NULL;
    }
    return number;
}

static int64_t to_number(struct sql_values *values, int64_t value, struct sql_type type) {
    if (sql_kind_of(values, value) == SQL_ENUM) {
        value = sql_value_adapt(values, value, type.kind);
    }
    enum sql_kind kind = sql_kind_of(values, value);
    if (kind != SQL_TEXT && !sql_kind_is_number(kind)) {
        return sql_value_limit(values, "ccsim does not model the conversion of a time, a UUID or JSON to a number");
    }

    int64_t number = value;
    if (kind == SQL_TEXT) {
        if (type.kind == SQL_BOOLEAN) {
            return read_boolean(values, value);
        }
        number = read_for_column(values, value, type);
        if (number == SQL_NULL) {
            return reject_number(values, value, type);
        }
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
    bool may_be_number = kind == SQL_TEXT || sql_kind_is_number(kind);
    if (type.kind == SQL_TEXT || !may_be_number) {
        return sql_value_spell(values, value);
    }

    int64_t number = value;
    if (kind == SQL_TEXT) {
        number = read_number(values, value);
    }
    if (number == SQL_NULL || !sql_kind_is_number(type.kind)) {
        return value;
    }

    int64_t whole = sql_decimal_whole(values, number, SQL_TOWARDS_ZERO);
    /* A decimal such as 2.0 stays one in a REAL column. Elsewhere, a whole number becomes an integer. */
    bool is_real = type.kind == SQL_DECIMAL && !type.has_scale && kind == SQL_DECIMAL;
    bool becomes_integer = !is_real && sql_decimal_compare(values, whole, number) == 0;
    return becomes_integer ? whole : number;
}

static int64_t to_json(struct sql_values *values, int64_t value, struct sql_type type) {
    int64_t document = sql_document_convert(values, value);
    if (document != SQL_NULL && type.form == SQL_FORM_JSON_TEXT) {
        return to_text(values, value, type, LONG_TEXT_FAILS);
    }
    return document;
}

static int64_t to_uuid(struct sql_values *values, int64_t value) {
    switch (sql_kind_of(values, value)) {
    case SQL_UUID: return value;
    case SQL_TEXT: return read_uuid(values, value);
    default: return sql_value_fail(values, SQL_FAILS_BAD_VALUE, value);
    }
}

static bool spells_zoned_time(struct sql_values *values, int64_t value) {
    const char *text = sql_text_of(values, sql_value_spell(values, value));
    return fnmatch("??:??:??[+-]??", text, 0) == 0;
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
        return to_json(values, value, type);
    }
    if (type.form == SQL_FORM_ZONED_TIME && !spells_zoned_time(values, value)) {
        return sql_value_limit(values, "ccsim models a value of timetz only in the spelling '10:00:00+02'");
    }

    if (values->dialect == SQL_SQLITE) {
        return to_affinity(values, value, type);
    }
    if (sql_kind_is_number(type.kind)) {
        return to_number(values, value, type);
    }
    if (type.kind == SQL_TEXT || type.kind == SQL_OPAQUE) {
        return to_text(values, value, type, LONG_TEXT_FAILS);
    }
    if (type.kind == SQL_UUID) {
        return to_uuid(values, value);
    }
    return sql_time_convert(values, value, type);
}

/* MySQL, MariaDB and SQLite use the number at the start of a text, or 0. */
static bool reads_any_number(enum sql_dialect dialect) { return sql_is_innodb(dialect) || dialect == SQL_SQLITE; }

/* In strict mode, only MySQL takes the empty text for 0. */
static int64_t read_leading_number(struct sql_values *values, int64_t text) {
    if (sql_is_innodb(values->dialect) && sql_bits_is_hex(sql_text_of(values, text))) {
        return sql_bits_read(values, text);
    }

    const char *start = sql_skip_blanks(sql_text_of(values, text));
    const char *end;
    int64_t number = sql_decimal_read(values, start, &end);
    bool has_number = end != start || values->dialect == SQL_MYSQL;
    bool is_only_number = has_number && *sql_skip_blanks(end) == 0;
    if (values->strictness == SQL_STRICT && !is_only_number) {
        return sql_value_fail(values, SQL_FAILS_NO_NUMBER, text);
    }
    return number;
}

static int64_t adapt_to_number(struct sql_values *values, int64_t text, enum sql_kind kind) {
    if (reads_any_number(values->dialect)) {
        return read_leading_number(values, text);
    }
    int64_t number = read_number(values, text);
    if (number != SQL_NULL) {
        return number;
    }

    struct sql_type decimal = {.kind = SQL_DECIMAL};
    bool has_rare_spelling = sql_has_postgres_values(values->dialect) &&
                             sql_spelling_may_be_number(values->dialect, sql_text_of(values, text), decimal);
    if (kind == SQL_DECIMAL || has_rare_spelling) {
        return reject_number(values, text, decimal);
    }
    return read_boolean(values, text); /* a boolean is an integer at run time */
}

int64_t sql_value_adapt(struct sql_values *values, int64_t value, enum sql_kind kind) {
    enum sql_kind own = sql_kind_of(values, value);
    if (own == SQL_ENUM && sql_kind_is_number(kind)) {
        return sql_enum_position(values, value);
    }
    if (own != SQL_TEXT || kind == SQL_TEXT) {
        return value;
    }

    if (sql_kind_is_number(kind)) {
        return adapt_to_number(values, value, kind);
    }
    if (sql_kind_is_moment(kind)) {
        struct sql_type moment = {.kind = sql_is_innodb(values->dialect) ? SQL_TIMESTAMP : kind};
        return sql_time_convert(values, value, moment);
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

/* The first step of a CAST to a number in MySQL, MariaDB and SQLite. */
static int64_t cast_leniently(struct sql_values *values, int64_t value, enum sql_kind kind) {
    bool is_text = sql_kind_of(values, value) == SQL_TEXT;
    if (kind == SQL_INTEGER && is_text) {
        value = without_exponent(values, value);
    }
    value = sql_value_adapt(values, value, kind);

    bool cuts_fraction = values->dialect == SQL_SQLITE || is_text;
    if (cuts_fraction && kind == SQL_INTEGER && sql_kind_of(values, value) == SQL_DECIMAL) {
        return sql_decimal_whole(values, value, SQL_TOWARDS_ZERO);
    }
    if (kind == SQL_DECIMAL && sql_is_integer(value)) {
        return sql_decimal_round(values, value, 0, SQL_HALF_AWAY);
    }
    return value;
}

int64_t sql_value_cast(struct sql_values *values, int64_t value, struct sql_type type) {
    if (value != SQL_NULL && type.kind == SQL_TEXT && type.labels == 0) {
        return to_text(values, value, type, LONG_TEXT_IS_CUT);
    }
    if (reads_any_number(values->dialect) && sql_kind_is_number(type.kind)) {
        value = cast_leniently(values, value, type.kind);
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
    return sql_integer_order((int64_t)count_a, (int64_t)count_b);
}

static enum sql_kind family_of(enum sql_kind kind) {
    if (sql_kind_is_number(kind)) {
        return SQL_DECIMAL;
    }
    return sql_kind_is_moment(kind) ? SQL_TIMESTAMP : kind;
}

int sql_value_order(const struct sql_values *values, int64_t a, int64_t b) {
    bool are_integers = sql_is_integer(a) && sql_is_integer(b);
    if (a == b || are_integers) {
        return sql_integer_order(a, b);
    }
    if (a == SQL_NULL) {
        return sql_nulls_last(values->dialect) ? 1 : -1;
    }
    if (b == SQL_NULL) {
        return sql_nulls_last(values->dialect) ? -1 : 1;
    }

    enum sql_kind family = family_of(sql_kind_of(values, a));
    enum sql_kind other = family_of(sql_kind_of(values, b));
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

/* Converts `value` for a comparison with `other`. In SQLite, a text that is not a number follows all numbers. */
static int64_t comparable(struct sql_values *values, int64_t value, int64_t other) {
    enum sql_kind other_kind = sql_kind_of(values, other);
    enum sql_kind own_kind = sql_kind_of(values, value);
    if (value == SQL_NULL || other == SQL_NULL) {
        return value;
    }

    if (other_kind == SQL_ENUM || own_kind == SQL_ENUM) {
        return sql_enum_adapt(values, value, other);
    }
    if (other_kind == SQL_OPAQUE && sql_is_json(values, other)) {
        return sql_document_adapt(values, value);
    }
    if (own_kind == SQL_OPAQUE && other_kind == SQL_TEXT && sql_bits_is_hex(sql_text_of(values, value))) {
        /* A binary string from a real server is opaque, but a literal such as x'00ff' is a text. */
        return sql_text(values, sql_text_of(values, value), sql_object_of(values, value)->size);
    }

    if (values->dialect == SQL_SQLITE && sql_kind_is_number(other_kind)) {
        return sql_convert(values, value, (struct sql_type){.kind = other_kind});
    }
    if (own_kind == SQL_TEXT && other_kind != SQL_TEXT) {
        return sql_value_adapt(values, value, other_kind);
    }
    return value;
}

int sql_compare(struct sql_values *values, int64_t a, int64_t b) {
    if (sql_is_integer(a) && sql_is_integer(b)) {
        return sql_integer_order(a, b);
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
        if (i > 0) {
            text_add(out, ", ");
        }
        sql_literal_add(values, items[i], SQL_UNKNOWN, out);
    }
    text_add(out, ")");
}

static inline void add_integer(int64_t integer, struct text *out) {
    char digits[INTEGER_BYTES];
    char *end = digits + sizeof digits;
    const char *start = write_integer(integer, end);
    text_add_bytes(out, start, (size_t)(end - start));
}

void sql_value_add(const struct sql_values *values, int64_t value, enum sql_kind kind, struct text *out) {
    if (sql_is_uncomputed(values, value)) {
        sql_uncomputed_add(values, value, out);
        return;
    }
    if (kind == SQL_BOOLEAN && sql_is_integer(value) && sql_has_postgres_values(values->dialect)) {
        text_add(out, "%s", value != 0 ? "t" : "f");
        return;
    }

    switch (sql_kind_of(values, value)) {
    case SQL_UNKNOWN: break;
    case SQL_INTEGER: add_integer(value, out); break;
    case SQL_DECIMAL: sql_decimal_add(values, value, out); break;
    case SQL_DATE:
    case SQL_TIMESTAMP:
    case SQL_INTERVAL: sql_time_add(values, value, out); break;
    case SQL_TUPLE: add_tuple(values, value, out); break;
    case SQL_ENUM: text_add(out, "%s", sql_enum_label(values, value)); break;
    default: text_add_bytes(out, sql_text_of(values, value), sql_object_of(values, value)->size);
    }
}

/* A quote inside the text is doubled. */
static void add_in_quotes(const struct text *plain, struct text *out) {
    text_add(out, "'");
    for (size_t i = 0; i < plain->length; i++) {
        if (plain->bytes[i] == '\'') {
            text_add(out, "'");
        }
        text_add_bytes(out, &plain->bytes[i], 1);
    }
    text_add(out, "'");
}

void sql_literal_add(const struct sql_values *values, int64_t value, enum sql_kind kind, struct text *out) {
    if (sql_is_uncomputed(values, value)) {
        sql_uncomputed_add(values, value, out);
        return;
    }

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
        add_in_quotes(&plain, out);
    }
}
