/* sql_storage.c - the rules of types that hold fewer values than their kind, such as MySQL's TIMESTAMP (sql_object.h).
 *
 * They apply when a value is stored or cast. A comparison with a value outside the range is no error. */
#include "sim/sql/data/sql_function.h"
#include "sim/sql/data/sql_object.h"
#include "sim/sql/data/sql_time.h"

enum { YEAR_FIRST = 1901, YEAR_LAST = 2155, SHORT_FLOAT_DIGITS = 6 };

/* MySQL fails only in strict mode. INSERT IGNORE and CAST choose another value. */
static int64_t reject(struct sql_values *values, enum sql_failure_kind kind, int64_t given) {
    if (values->strictness != SQL_STRICT) {
        return sql_value_limit(values, "ccsim does not model how MySQL adjusts a value that does not fit its type");
    }
    return sql_value_fail(values, kind, given);
}

static int64_t fit_unix_time(struct sql_values *values, int64_t given, int64_t moment) {
    const struct sql_span *span = sql_object_of(values, moment)->bytes;
    int64_t seconds = (span->us - EPOCH_US) / SECOND_US;
    if (seconds < 1 || seconds > INT32_MAX) {
        return reject(values, SQL_FAILS_TIME_FIELD, given);
    }
    return moment;
}

/* Two digits mean 1970 to 2069. The number 0 and the text '0000' stay 0. */
static int64_t fit_year(struct sql_values *values, int64_t given, int64_t year) {
    bool is_short_text = sql_kind_of(values, given) == SQL_TEXT && sql_object_of(values, given)->size != 4;
    if (year == 0 && !is_short_text) {
        return 0;
    }
    if (year < 100) {
        year += year < 70 ? 2000 : 1900;
    }
    if (year < YEAR_FIRST || year > YEAR_LAST) {
        return reject(values, SQL_FAILS_OUT_OF_RANGE, given);
    }
    return year;
}

static int64_t fit_bytes(struct sql_values *values, int64_t value, struct sql_type type) {
    const struct sql_object *text = sql_object_of(values, value);
    size_t size = sql_bits_size(text->bytes);
    if (size < type.bytes && type.storage == SQL_STORES_FIXED_BYTES) {
        sql_values_note(values, "the server fills a short value of BINARY(n) with zero bytes, and ccsim does not");
    }
    if (size <= type.bytes) {
        return value;
    }

    bool may_be_shorter = sql_object_characters(text) <= type.bytes || sql_collation_unpadded(text) <= type.bytes;
    if (may_be_shorter) { /* it depends on the character set */
        sql_values_note(values, "a text may have more bytes than its column can hold");
        return value;
    }
    return reject(values, SQL_FAILS_TOO_LONG, value);
}

static int64_t fit_short_float(struct sql_values *values, int64_t number) {
    size_t digits = sql_object_of(values, number)->size - 1; /* the first byte is the sign */
    if (digits > SHORT_FLOAT_DIGITS) {
        sql_values_guess(values, SQL_GUESSES_FLOATS);
    }
    return number;
}

static int64_t fit_json(struct sql_values *values, int64_t text) {
    struct sql_failure before = values->failure;
    if (sql_document_convert(values, text) == SQL_NULL) {
        sql_values_note(values, "MariaDB rejects invalid JSON (error 4025), and ccsim stores it");
    }
    values->failure = before;
    return text;
}

static int64_t fit_own_kind(struct sql_values *values, int64_t value, struct sql_type type) {
    enum sql_kind kind = sql_kind_of(values, value);
    if (kind != SQL_INTEGER && kind != type.kind) {
        return sql_value_limit(values,
                               "ccsim does not model the error for a value of the wrong type in a STRICT table");
    }
    return value;
}

int64_t sql_storage_fit(struct sql_values *values, int64_t given, int64_t value, struct sql_type type) {
    switch (type.storage) {
    case SQL_STORES_UNIX_TIME: return fit_unix_time(values, given, value);
    case SQL_STORES_YEAR: return fit_year(values, given, value);
    case SQL_STORES_BYTES:
    case SQL_STORES_FIXED_BYTES: return fit_bytes(values, value, type);
    case SQL_STORES_SHORT_FLOAT: return fit_short_float(values, value);
    case SQL_STORES_JSON: return fit_json(values, value);
    case SQL_STORES_OWN_KIND: return fit_own_kind(values, value, type);
    default: return value;
    }
}
