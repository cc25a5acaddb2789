/* sql_function.c - the table of the functions without effects, and most of their code (sql_function.h).
 *
 * To add a function, add a row to `functions`. The row says how the arguments are converted, so most functions never
 * see NULL or a value of the wrong kind. Functions that wait or have an effect, such as nextval(), are in
 * sim/sql/session/sql_functions.c. */
#include "sim/sql/data/sql_function.h"
#include "sim/core/base/digest.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/random/random.h"
#include "sim/sql/data/sql_decimal.h"
#include "sim/sql/data/sql_evaluate.h"
#include "sim/sql/data/sql_object.h"
#include "sim/sql/data/sql_time.h"

enum { AT_START = 1, AT_END = 2 };

static const struct sql_object *text_at(const struct sql_invocation *call, size_t i) {
    return sql_object_of(call->values, call->args[i]);
}

/* The bytes from .. to - 1 of the first argument. */
static int64_t slice(const struct sql_invocation *call, size_t from, size_t to) {
    const struct sql_object *text = text_at(call, 0);
    return sql_object_intern(call->values, SQL_TEXT, text->detail, (const char *)text->bytes + from, to - from);
}

/* ---- Texts ---- */

static int64_t change_case(const struct sql_invocation *call) {
    const struct sql_object *text = text_at(call, 0);
    struct text out = {0};
    text_add_bytes(&out, text->bytes, text->size);
    for (size_t i = 0; i < out.length; i++) {
        if (sql_char_is_letter(out.bytes[i])) {
            out.bytes[i] = (char)(sql_char_lower(out.bytes[i]) - 'a' + call->variant);
        } else if ((out.bytes[i] & 0x80) != 0 && call->values->dialect != SQL_SQLITE) {
            sql_values_guess(call->values, SQL_GUESSES_LETTERS);
        }
    }
    return sql_object_take(call->values, &out, text->detail);
}

/* MySQL's length() counts bytes. SQL Server's len() leaves out the blanks at the end. */
static int64_t length(const struct sql_invocation *call) {
    bool counts_bytes = call->variant == 'b' || (call->variant == 'l' && sql_is_innodb(call->values->dialect));
    const struct sql_object *text =
        sql_object_of(call->values, call->variant == 'b' && sql_kind_of(call->values, call->args[0]) == SQL_TEXT
                                        ? call->args[0]
                                        : sql_value_spell(call->values, call->args[0]));
    if (call->expr->args.items[0]->type.keeps_case && sql_bits_is_hex(text->bytes)) {
        return (int64_t)sql_bits_size(text->bytes);
    }
    size_t blanks = call->variant == 'e' ? text->size - sql_collation_unpadded(text) : 0;
    return counts_bytes ? (int64_t)text->size : sql_object_characters(text) - (int64_t)blanks;
}

static int64_t concat(const struct sql_invocation *call) {
    struct text out = {0};
    int collation = 0;
    for (size_t i = 0; i < call->count && out.length <= SQL_TEXT_BYTES_MAX; i++) {
        if (call->args[i] == SQL_NULL && sql_is_innodb(call->values->dialect)) {
            text_free(&out);
            return SQL_NULL;
        }
        collation |= sql_kind_of(call->values, call->args[i]) == SQL_TEXT ? text_at(call, i)->detail : 0;
        sql_value_add(call->values, call->args[i], call->expr->args.items[i]->type.kind, &out);
    }
    return sql_object_take(call->values, &out, sql_ignores_case(call->values->dialect) ? collation : 0);
}

/* Outside PostgreSQL and SQL Server, a negative start counts from the end. */
static int64_t substring(const struct sql_invocation *call) {
    const struct sql_object *text = text_at(call, 0);
    enum sql_dialect dialect = call->values->dialect;
    int64_t start = call->args[1], count = call->count > 2 ? call->args[2] : INT64_MAX / 2;
    if (sql_has_postgres_values(dialect) || dialect == SQL_SQLSERVER) {
        if (count < 0) {
            return sql_value_limit(call->values, "substring() has a negative length, which the server rejects");
        }
    } else if (count < 0 && dialect == SQL_SQLITE) {
        return sql_value_limit(call->values, "ccsim does not model substr() with a negative length");
    } else if (start < 0) {
        start += sql_object_characters(text) + 1;
    } else if (start == 0 && dialect == SQL_ORACLE) {
        start = 1;
    }
    if (start < 1) {
        count = sql_is_innodb(dialect) ? 0 : count + start - 1;
    }
    size_t from = sql_object_skip(text, 0, start - 1);
    return slice(call, from, sql_object_skip(text, from, count));
}

/* left() and right(). In PostgreSQL, a negative count says how many characters to leave out. */
static int64_t end_of(const struct sql_invocation *call) {
    const struct sql_object *text = text_at(call, 0);
    int64_t all = sql_object_characters(text), count = call->args[1];
    if (count < 0 && sql_has_postgres_values(call->values->dialect)) {
        count += all;
    }
    return call->variant == AT_START ? slice(call, 0, sql_object_skip(text, 0, count))
                                     : slice(call, sql_object_skip(text, 0, all - count), text->size);
}

static bool is_trimmed(const struct sql_invocation *call, size_t from, size_t to) {
    const char *character = (const char *)text_at(call, 0)->bytes + from;
    if (call->count == 1) {
        return *character == ' ';
    }
    const struct sql_object *set = text_at(call, 1);
    for (size_t i = 0; i + (to - from) <= set->size; i++) {
        if (memcmp((const char *)set->bytes + i, character, to - from) == 0) {
            return true;
        }
    }
    return false;
}

static int64_t trim(const struct sql_invocation *call) {
    const struct sql_object *text = text_at(call, 0);
    size_t from = text->size, to = 0;
    for (size_t at = 0, next; at < text->size; at = next) {
        next = sql_object_skip(text, at, 1);
        if (!is_trimmed(call, at, next)) {
            from = to == 0 ? at : from;
            to = next;
        }
    }
    if (to == 0) {
        return slice(call, 0, 0);
    }
    return slice(call, call->variant & AT_START ? from : 0, call->variant & AT_END ? to : text->size);
}

static int64_t replace(const struct sql_invocation *call) {
    const struct sql_object *text = text_at(call, 0), *old = text_at(call, 1), *fresh = text_at(call, 2);
    struct text out = {0};
    for (size_t at = 0; at < text->size && out.length <= SQL_TEXT_BYTES_MAX;) {
        const char *here = (const char *)text->bytes + at;
        bool matches = old->size > 0 && old->size <= text->size - at && memcmp(here, old->bytes, old->size) == 0;
        text_add_bytes(&out, matches ? fresh->bytes : here, matches ? fresh->size : 1);
        at += matches ? old->size : 1;
    }
    return sql_object_take(call->values, &out, text->detail);
}

/* Adds `count` characters of the endless repetition of `fill`. It stops at the limit of texts. */
static void add_filling(const struct sql_object *fill, int64_t count, struct text *out) {
    int64_t each = sql_object_characters(fill);
    for (; each > 0 && count > 0 && out->length <= SQL_TEXT_BYTES_MAX; count -= each) {
        text_add_bytes(out, fill->bytes, sql_object_skip(fill, 0, count));
    }
}

static int64_t repeat(const struct sql_invocation *call) {
    struct text out = {0};
    add_filling(text_at(call, 0), call->args[1] * sql_object_characters(text_at(call, 0)), &out);
    return sql_object_take(call->values, &out, text_at(call, 0)->detail);
}

static int64_t pad(const struct sql_invocation *call) {
    if (call->args[1] < 0 && sql_is_innodb(call->values->dialect)) {
        return SQL_NULL;
    }

    const struct sql_object *text = text_at(call, 0), blank = {.size = 1, .bytes = " "};
    const struct sql_object *fill = call->count > 2 ? text_at(call, 2) : &blank;
    int64_t missing = call->args[1] - sql_object_characters(text);
    struct text out = {0};
    add_filling(fill, call->variant == AT_START ? missing : 0, &out);
    text_add_bytes(&out, text->bytes, sql_object_skip(text, 0, call->args[1]));
    add_filling(fill, call->variant == AT_END ? missing : 0, &out);
    return sql_object_take(call->values, &out, text->detail);
}

static int64_t hash_text(const struct sql_invocation *call) {
    const struct sql_object *text = text_at(call, 0);
    uint64_t hash = text->size, word = 0;
    for (size_t i = 0; i < text->size; i++) {
        word = word << 8 | ((const unsigned char *)text->bytes)[i];
        hash = i % 8 == 7 ? digest_add(hash, word) : hash;
    }
    return (int64_t)(digest_add(digest_add(hash, word), 0) >> 32) + INT32_MIN;
}

/* An array is kept as its text, such as {1,"a,b"}. Its first element has the number 1. */
static int64_t slice_array(const struct sql_invocation *call) {
    const char *at = sql_skip_blanks(text_at(call, 0)->bytes);
    SCOPED_TEXT(out);
    bool is_plain = *at == '{';
    text_add(&out, "{");
    for (int64_t number = 1; is_plain && *at != '}'; number++) {
        const char *start = sql_skip_blanks(at + 1);
        bool in_quotes = false;
        for (at = start; *at != '\0' && (in_quotes || strchr("{,}", *at) == NULL); at++) {
            in_quotes ^= *at == '"';
            at += at[0] == '\\' && at[1] != '\0';
        }
        is_plain = *at == ',' || *at == '}';
        if (number >= call->args[1] && number <= call->args[2]) {
            text_add(&out, "%s%.*s", out.length > 1 ? "," : "", (int)(at - start), start);
        }
    }
    text_add(&out, "}");
    int64_t piece = sql_object_intern(call->values, SQL_OPAQUE, 0, out.bytes, out.length);
    return is_plain ? piece
                    : sql_value_limit(call->values, "ccsim slices only an array of one dimension, such as {1,2,3}");
}

/* ---- Numbers ---- */

static int64_t apply(const struct sql_invocation *call) {
    return sql_apply(call->values, (enum sql_operator)call->variant, call->args[0], call->args[1]);
}

static int64_t absolute(const struct sql_invocation *call) {
    int64_t number = call->args[0];
    return sql_compare(call->values, number, 0) < 0 ? sql_apply(call->values, SQL_SUBTRACT, 0, number) : number;
}

static int64_t sign(const struct sql_invocation *call) {
    int order = sql_compare(call->values, call->args[0], 0);
    return (order > 0) - (order < 0);
}

static int64_t round_number(const struct sql_invocation *call) {
    struct sql_values *values = call->values;
    enum sql_rounding rounding = (enum sql_rounding)call->variant;
    int64_t number = call->args[0], scale = call->count > 1 ? call->args[1] : 0;
    bool is_whole = sql_is_integer(number) && (scale <= 0 || !sql_has_postgres_values(values->dialect));
    number = sql_decimal_round(values, number, scale, rounding);
    return is_whole && number != SQL_NULL ? sql_decimal_whole(values, number, rounding) : number;
}

static int64_t divide_whole(const struct sql_invocation *call) {
    struct sql_values *values = call->values;
    if (sql_is_integer(call->args[0]) && call->args[1] > 0) {
        return call->args[0] / call->args[1];
    }
    int64_t rest = sql_apply(values, SQL_REMAINDER, call->args[0], call->args[1]);
    int64_t exact = sql_apply(values, SQL_DIVIDE, sql_apply(values, SQL_SUBTRACT, call->args[0], rest), call->args[1]);
    return exact == SQL_NULL ? exact : sql_decimal_whole(values, exact, SQL_TOWARDS_ZERO);
}

static double float_at(const struct sql_invocation *call, size_t i) {
    SCOPED_TEXT(digits);
    double number = 0;
    sql_decimal_add(call->values, call->args[i], &digits);
    text_parse_number(text_string(&digits), &number);
    return number;
}

static double power(double base, double exponent) {
    if (fabs(exponent) > 1e9 || exponent != floor(exponent)) {
        return base > 0 ? exact_exp(exponent * exact_log(base)) : base == 0 && exponent > 0 ? 0 : (double)NAN;
    }
    double result = 1;
    for (uint32_t bits = (uint32_t)fabs(exponent); bits > 0; bits /= 2, base *= base) {
        result *= bits % 2 == 1 ? base : 1;
    }
    return exponent < 0 ? 1 / result : result;
}

/* The result has 15 digits. */
static int64_t compute_float(const struct sql_invocation *call) {
    double x = call->count > 0 ? float_at(call, 0) : 0, result;
    switch (call->variant) {
    case 's':
        result = x == 0 ? 0 : (power(x, 0.5) + x / power(x, 0.5)) / 2; /* Newton's step */
        break;
    case 'e': result = exact_exp(x); break;
    case 'l': result = x > 0 ? exact_log(x) : (double)NAN; break;
    case '^': result = power(x, float_at(call, 1)); break;
    default: result = 3.141592653589793;
    }
    if (isinf(result) && !sql_is_integer(call->args[0]) && !call->expr->args.items[0]->type.is_float) {
        return sql_value_limit(call->values, "ccsim computes numbers of at most 80 digits");
    }
    if (!isfinite(result)) {
        return isnan(result)
                   ? sql_value_limit(call->values, "ccsim does not model a root or logarithm that is undefined")
                   : sql_value_fail(call->values, SQL_FAILS_OUT_OF_RANGE, call->args[0]);
    }
    char digits[32];
    int size = snprintf(digits, sizeof digits, "%.15g", fabs(result) < 1e-60 ? 0 : result);
    int64_t number = sql_number(call->values, digits, (size_t)size);
    sql_values_guess(call->values, SQL_GUESSES_FLOATS);
    return sql_is_integer(number) ? sql_decimal_round(call->values, number, 0, SQL_HALF_AWAY) : number;
}

/* ---- pgbench ---- */

static int64_t first_argument(const struct sql_invocation *call) { return call->args[0]; }

/* A half rounds to the even number. */
static int64_t to_int(const struct sql_invocation *call) {
    if (sql_is_integer(call->args[0])) {
        return call->args[0];
    }
    double whole = rint(float_at(call, 0));
    return fabs(whole) < 9e18 ? (int64_t)whole : sql_value_fail(call->values, SQL_FAILS_OUT_OF_RANGE, call->args[0]);
}

static int64_t to_double(const struct sql_invocation *call) {
    return sql_convert(call->values, call->args[0], (struct sql_type){.kind = SQL_DECIMAL});
}

static int64_t divide_as_client(const struct sql_invocation *call) {
    if (call->args[1] == 0) {
        return sql_value_fail(call->values, SQL_FAILS_DIVISION, 0);
    }
    return sql_is_integer(call->args[0]) && sql_is_integer(call->args[1]) ? call->args[0] / call->args[1] : apply(call);
}

/* MurmurHash2 and FNV-1a of the 8 bytes of a number. The default seed is 0. */
static int64_t hash_number(const struct sql_invocation *call) {
    const uint64_t factor = UINT64_C(0xc6a4a7935bd1e995);
    uint64_t number = (uint64_t)call->args[0], hash = call->count > 1 ? (uint64_t)call->args[1] : 0;
    if (call->variant == 'f') {
        hash ^= UINT64_C(0xcbf29ce484222325);
        for (int i = 0; i < 64; i += 8) {
            hash = (hash ^ (number >> i & 0xff)) * UINT64_C(0x100000001b3);
        }
        return sql_bits_value(call->values, hash, false);
    }
    number *= factor;
    hash = (hash ^ 8 * factor ^ (number ^ number >> 47) * factor) * factor;
    hash = (hash ^ hash >> 47) * factor;
    return sql_bits_value(call->values, hash ^ hash >> 47, false);
}

/* A permutation of 0 .. size - 1, but not the one of pgbench. A Feistel network permutes a range of 4^k numbers, and is
 * repeated until its result is below the size. */
static int64_t permute(const struct sql_invocation *call) {
    if (call->args[1] <= 0) {
        return sql_value_fail(call->values, SQL_FAILS_OUT_OF_RANGE, call->args[1]);
    }
    uint64_t size = (uint64_t)call->args[1], number = (uint64_t)call->args[0] % size;
    uint64_t seed = random_mix(call->count > 2 ? (uint64_t)call->args[2] : 0);
    int half = (65 - __builtin_clzll(size)) / 2;
    uint64_t mask = (UINT64_C(1) << half) - 1;
    do {
        for (uint64_t round = 1; round <= 4; round++) {
            uint64_t low = number & mask;
            number = low << half | ((number >> half ^ random_mix(seed + (round << 32) + low)) & mask);
        }
    } while (number >= size);
    return (int64_t)number;
}

/* ---- Choices ---- */

/* least() and greatest(). PostgreSQL and SQL Server ignore NULL. */
static int64_t extreme(const struct sql_invocation *call) {
    int64_t best = SQL_NULL;
    for (size_t i = 0; i < call->count; i++) {
        int64_t value = call->args[i];
        if (value == SQL_NULL) {
            if (!sql_has_postgres_values(call->values->dialect) && call->values->dialect != SQL_SQLSERVER) {
                return SQL_NULL;
            }
        } else if (best == SQL_NULL || sql_compare(call->values, value, best) * call->variant > 0) {
            best = value;
        }
    }
    return best;
}

/* field(x, a, b) is 1 if x equals a, 2 if it equals b, and otherwise 0. */
static int64_t position_among(const struct sql_invocation *call) {
    for (size_t i = 1; i < call->count; i++) {
        if (sql_is_true(sql_apply(call->values, SQL_EQ, call->args[0], call->args[i]))) {
            return (int64_t)i;
        }
    }
    return 0;
}

static int64_t null_if(const struct sql_invocation *call) {
    return sql_is_true(apply(call)) ? SQL_NULL : call->args[0];
}

/* ---- Times ---- */

/* By default, MySQL, MariaDB and SQLite give whole seconds. */
static int64_t now(const struct sql_invocation *call) {
    enum sql_dialect dialect = call->values->dialect;
    int64_t scale = call->count > 0 ? call->args[0] : sql_is_innodb(dialect) || dialect == SQL_SQLITE ? 0 : 6;
    return sql_time_now(call->values, (enum sql_instant)call->variant, SQL_TIMESTAMP,
                        scale >= 0 && scale < 6 ? (int)scale : 6);
}

static int64_t today(const struct sql_invocation *call) {
    return sql_time_now(call->values, SQL_BY_PRODUCT, SQL_DATE, 6);
}

static int64_t to_moment(const struct sql_invocation *call) {
    return sql_time_convert(call->values, call->args[0], (struct sql_type){.kind = (enum sql_kind)call->variant});
}

/* ---- The table ---- */

/* `takes` has a letter for each argument, and its last letter repeats. The argument is converted to a text (t), a
 * number (n), an integer of 64 (l) or 32 bits (i), a moment (m) or a moment or interval (s), or it stays (v). With any
 * of these, NULL makes the result NULL. With `?`, the function also sees NULL.
 *
 * SQL_UNKNOWN in `gives` stands for the type of the arguments. */
static const struct sql_function {
    const char *names; /* each is followed by a blank */
    size_t least, most;
    const char *takes;
    int64_t (*run)(const struct sql_invocation *call);
    enum sql_kind gives;
    int variant;
} functions[] = {
    {"now current_timestamp localtimestamp systimestamp getdate getutcdate sysdatetime sysutcdatetime "
     "utc_timestamp transaction_timestamp ",
     0, 1, "i", now, SQL_TIMESTAMP, SQL_BY_PRODUCT},
    {"statement_timestamp ", 0, 0, "i", now, SQL_TIMESTAMP, SQL_STATEMENT_START},
    {"clock_timestamp sysdate ", 0, 1, "i", now, SQL_TIMESTAMP, SQL_PRESENT},
    {"current_date curdate utc_date ", 0, 0, "i", today, SQL_DATE, 0},
    {"date ", 1, 1, "v", to_moment, SQL_DATE, SQL_DATE},
    {"datetime ", 1, 1, "v", to_moment, SQL_TIMESTAMP, SQL_TIMESTAMP},
    {"date_add ", 2, 2, "v", apply, SQL_TIMESTAMP, SQL_ADD},
    {"date_sub ", 2, 2, "v", apply, SQL_TIMESTAMP, SQL_SUBTRACT},
    {"date_trunc ", 2, 2, "tm", sql_calendar_truncate, SQL_TIMESTAMP, 0},
    {"extract ", 2, 2, "ts", sql_calendar_extract, SQL_DECIMAL, 0},
    {"date_part ", 2, 2, "ts", sql_calendar_extract, SQL_DECIMAL, 'f'},
    {"year month day hour minute second ", 1, 1, "s", sql_calendar_extract, SQL_INTEGER, 0},
    {"unix_timestamp unixepoch ", 0, 1, "m", sql_calendar_to_epoch, SQL_DECIMAL, 0},
    {"from_unixtime to_timestamp ", 1, 1, "n", sql_calendar_from_epoch, SQL_TIMESTAMP, 0},
    {"datediff ", 2, 2, "m", sql_calendar_count, SQL_INTEGER, 0},
    {"timestampdiff ", 3, 3, "tm", sql_calendar_count, SQL_INTEGER, 0},
    {"make_interval ", 1, 1, "v", first_argument, SQL_INTERVAL, 0}, /* the parser adds its arguments up */
    {"jsonb_build_object json_build_object json_object ", 0, SIZE_MAX, "?", sql_document_build, SQL_OPAQUE, '{'},
    {"jsonb_build_array json_build_array json_array ", 0, SIZE_MAX, "?", sql_document_build, SQL_OPAQUE, '['},
    {"to_jsonb to_json ", 1, 1, "v", sql_document_build, SQL_OPAQUE, 0},
    {"lower lcase ", 1, 1, "t", change_case, SQL_TEXT, 'a'},
    {"upper ucase ", 1, 1, "t", change_case, SQL_TEXT, 'A'},
    {"length ", 1, 1, "t", length, SQL_INTEGER, 'l'},
    {"char_length character_length ", 1, 1, "t", length, SQL_INTEGER, 'c'},
    {"len ", 1, 1, "t", length, SQL_INTEGER, 'e'},
    {"octet_length ", 1, 1, "v", length, SQL_INTEGER, 'b'},
    {"concat ", 1, SIZE_MAX, "?", concat, SQL_TEXT, 0},
    {"substr substring ", 2, 3, "ti", substring, SQL_TEXT, 0},
    {"left ", 2, 2, "ti", end_of, SQL_TEXT, AT_START},
    {"right ", 2, 2, "ti", end_of, SQL_TEXT, AT_END},
    {"trim btrim ", 1, 2, "t", trim, SQL_TEXT, AT_START | AT_END},
    {"ltrim ", 1, 2, "t", trim, SQL_TEXT, AT_START},
    {"rtrim ", 1, 2, "t", trim, SQL_TEXT, AT_END},
    {"replace ", 3, 3, "t", replace, SQL_TEXT, 0},
    {"repeat replicate ", 2, 2, "ti", repeat, SQL_TEXT, 0},
    {"lpad ", 2, 3, "tit", pad, SQL_TEXT, AT_START},
    {"rpad ", 2, 3, "tit", pad, SQL_TEXT, AT_END},
    {"hashtext ", 1, 1, "t", hash_text, SQL_INTEGER, 0},
    {"md5 ", 1, 1, "t", sql_md5, SQL_TEXT, 0},
    {"~ ", 2, 2, "vt", sql_regex_match, SQL_BOOLEAN, 0},
    {"~* ", 2, 2, "vt", sql_regex_match, SQL_BOOLEAN, 'i'},
    {"regexp_like ", 2, 2, "vt", sql_regex_match, SQL_BOOLEAN, 'c'},
    {"[:] ", 3, 3, "ti", slice_array, SQL_OPAQUE, 0},
    {"abs ", 1, 1, "n", absolute, SQL_UNKNOWN, 0},
    {"sign ", 1, 1, "n", sign, SQL_INTEGER, 0},
    {"mod ", 2, 2, "n", apply, SQL_UNKNOWN, SQL_REMAINDER},
    {"div ", 2, 2, "n", divide_whole, SQL_INTEGER, 0},
    {"round ", 1, 2, "ni", round_number, SQL_DECIMAL, SQL_HALF_AWAY},
    {"trunc truncate ", 1, 2, "ni", round_number, SQL_DECIMAL, SQL_TOWARDS_ZERO},
    {"floor ", 1, 1, "n", round_number, SQL_UNKNOWN, SQL_FLOOR},
    {"ceil ceiling ", 1, 1, "n", round_number, SQL_UNKNOWN, SQL_CEILING},
    {"bitand ", 2, 2, "n", sql_bits_apply, SQL_INTEGER, '&'},
    {"bitor ", 2, 2, "n", sql_bits_apply, SQL_INTEGER, '|'},
    {"bitxor ", 2, 2, "n", sql_bits_apply, SQL_INTEGER, '^'},
    {"bitnot ", 1, 1, "n", sql_bits_apply, SQL_INTEGER, '~'},
    {"<< ", 2, 2, "n", sql_bits_apply, SQL_INTEGER, '<'},
    {">> ", 2, 2, "n", sql_bits_apply, SQL_INTEGER, '>'},
    {"sqrt ", 1, 1, "n", compute_float, SQL_DECIMAL, 's'},
    {"exp ", 1, 1, "n", compute_float, SQL_DECIMAL, 'e'},
    {"ln ", 1, 1, "n", compute_float, SQL_DECIMAL, 'l'},
    {"pow power ", 2, 2, "n", compute_float, SQL_DECIMAL, '^'},
    {"pi ", 0, 0, "n", compute_float, SQL_DECIMAL, 'p'},
    {"/ ", 2, 2, "n", divide_as_client, SQL_UNKNOWN, SQL_DIVIDE},
    {"int ", 1, 1, "n", to_int, SQL_INTEGER, 0},
    {"double ", 1, 1, "n", to_double, SQL_DECIMAL, 0},
    {"debug ", 1, 1, "v", first_argument, SQL_UNKNOWN, 0},
    {"hash hash_murmur2 ", 1, 2, "l", hash_number, SQL_INTEGER, 'm'},
    {"hash_fnv1a ", 1, 2, "l", hash_number, SQL_INTEGER, 'f'},
    {"permute ", 2, 3, "l", permute, SQL_INTEGER, 0},
    {"least ", 1, SIZE_MAX, "?", extreme, SQL_UNKNOWN, -1},
    {"greatest ", 1, SIZE_MAX, "?", extreme, SQL_UNKNOWN, 1},
    {"field ", 2, SIZE_MAX, "?", position_among, SQL_INTEGER, 0},
    {"nullif ", 2, 2, "?", null_if, SQL_UNKNOWN, SQL_EQ},
};

int sql_function_find(const char *name, size_t count) {
    size_t size = strlen(name);
    for (size_t i = 0; i < sizeof functions / sizeof *functions; i++) {
        for (const char *at = functions[i].names; *at != 0; at = strchr(at, ' ') + 1) {
            if (strcspn(at, " ") == size && memcmp(at, name, size) == 0) {
                return count >= functions[i].least && count <= functions[i].most ? (int)i : -1;
            }
        }
    }
    return -1;
}

void sql_function_add_names(struct text *out) {
    for (size_t i = 0; i < sizeof functions / sizeof *functions; i++) {
        text_add(out, "%s", sql_char_is_letter(*functions[i].names) ? functions[i].names : ""); /* no operators */
    }
}

bool sql_function_reads_clock(int number) {
    return functions[number].run == now || functions[number].run == today ||
           functions[number].run == sql_calendar_to_epoch;
}

bool sql_function_negates(int number) { return functions[number].run == absolute; }

static int64_t argument(struct sql_values *values, int64_t value, char letter) {
    if (letter == 't') {
        return sql_value_spell(values, value);
    }
    if (letter == 'v' || value == SQL_NULL) {
        return value;
    }
    if (letter == 'm' || letter == 's') {
        enum sql_kind kind = sql_kind_of(values, value);
        bool stays = sql_kind_is_moment(kind) || (kind == SQL_INTERVAL && letter == 's');
        return stays ? value : sql_time_convert(values, value, (struct sql_type){.kind = SQL_TIMESTAMP});
    }
    value = sql_value_adapt(values, value, SQL_DECIMAL);
    if (!sql_kind_is_number(sql_kind_of(values, value))) {
        return sql_value_limit(values, "ccsim does not model this function for a value that is not a number");
    }
    if (letter == 'n') {
        return value;
    }
    int64_t whole = sql_decimal_whole(values, value, SQL_HALF_AWAY);
    bool fits = sql_is_integer(whole) && (letter == 'l' || (whole >= INT32_MIN && whole <= INT32_MAX));
    if (!fits && letter == 'i') {
        return sql_value_limit(values, "ccsim does not model a length or a position of more than 32 bits");
    }
    return fits ? whole : sql_value_fail(values, SQL_FAILS_OUT_OF_RANGE, value);
}

int64_t sql_function_call(struct sql_values *values, const struct sql_expr *call, int64_t *args) {
    const struct sql_function *function = &functions[call->value];
    size_t count = call->args.count;
    const char *letter = function->takes;
    for (size_t i = 0; i < count && *letter != '?'; i++) {
        args[i] = argument(values, args[i], *letter);
        if (args[i] == SQL_NULL) {
            return SQL_NULL;
        }
        letter += letter[1] != 0;
    }
    return function->run(&(struct sql_invocation){values, call, args, count, function->variant});
}

/* Gives a mix of integers the widest of their types, if all widths are known. A constant alone decides nothing. */
static void set_common_width(struct sql_type *common, const struct sql_exprs *exprs, size_t first, size_t step) {
    uint8_t bits = 0;
    bool is_unsigned = true, has_declared = false;
    for (size_t i = first; i < exprs->count; i++) {
        if ((i - first) % step != 0 && i + 1 < exprs->count) {
            continue;
        }
        const struct sql_expr *expr = exprs->items[i];
        if (expr->type.kind != SQL_INTEGER || (expr->type.bits == 0 && expr->op != SQL_VALUE)) {
            return;
        }
        has_declared |= expr->type.bits != 0;
        is_unsigned &= expr->type.is_unsigned;
        if (sql_integer_bits(expr) > bits) {
            bits = sql_integer_bits(expr);
        }
    }

    if (has_declared) {
        common->bits = bits;
        common->is_unsigned = is_unsigned;
    }
}

struct sql_type sql_common_type(const struct sql_exprs *exprs, size_t first, size_t step) {
    struct sql_type common = {0};
    for (size_t i = first; i < exprs->count; i++) {
        struct sql_type type = exprs->items[i]->type;
        if ((i - first) % step == 0 || i + 1 == exprs->count) {
            /* The kinds are declared so that a later one can hold an earlier one of its family. */
            common.kind = type.kind > common.kind ? type.kind : common.kind;
            common.keeps_case |= type.keeps_case;
            common.form = type.form == SQL_FORM_ZONELESS || type.kind == SQL_OPAQUE ? type.form : common.form;
        }
    }
    set_common_width(&common, exprs, first, step);
    return common;
}

bool sql_function_takes_bits(const struct sql_expr *call) {
    int number = sql_function_find(call->name, call->args.count);
    return number >= 0 && functions[number].run == sql_bits_apply;
}

bool sql_function_takes_numbers(const struct sql_expr *call) {
    int number = sql_function_find(call->name, call->args.count);
    return number >= 0 && *functions[number].takes == 'n';
}

bool sql_function_takes_text(const struct sql_expr *call) {
    int number = sql_function_find(call->name, call->args.count);
    return number >= 0 && *functions[number].takes == 't';
}

struct sql_type sql_function_type(enum sql_dialect dialect, int number, const struct sql_expr *call) {
    const struct sql_function *function = &functions[number];
    CHECK(function->least <= call->args.count && call->args.count <= function->most);
    if (function->run == sql_bits_apply) {
        return sql_bits_type(dialect, call, function->variant);
    }
    struct sql_type type = sql_common_type(&call->args, 0, 1);
    if (dialect == SQL_POSTGRES && type.kind == SQL_INTEGER &&
        (function->run == round_number || function->run == sign)) {
        return (struct sql_type){.kind = SQL_DECIMAL}; /* PostgreSQL converts the integer to a float */
    }
    if (function->gives == SQL_UNKNOWN) {
        return type;
    }
    if (function->run == sql_document_build) {
        uint8_t form = sql_document_form(dialect, strstr(call->name, "jsonb") != NULL);
        return (struct sql_type){.kind = form == SQL_FORM_PLAIN ? SQL_TEXT : SQL_OPAQUE, .form = form};
    }
    return (struct sql_type){.kind = function->gives,
                             .keeps_case = function->gives == SQL_TEXT && type.keeps_case,
                             .is_float = function->run == sql_calendar_extract && function->variant == 'f',
                             .form = function->run == sql_calendar_truncate ? type.form : SQL_FORM_PLAIN};
}
