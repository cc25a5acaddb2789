/* sql_pure.c - the list of the functions that ccsim does not compute (sql_pure.h). A new function needs only its name
 * in the row that fits it. */
#include "sim/sql/data/sql_pure.h"

#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/sort.h"
#include "sim/sql/data/sql_uncomputed.h"

#define NAMES(...) ((const char *const[]){__VA_ARGS__, NULL})

/* The values of `takes_numbers`. */
constexpr bool ANY_FIRST = true;
constexpr bool NO_NUMBER = false;

static const struct sql_pure functions[] = {
    /* Operators and other syntax. The parser and the binder choose these names. */
    {NAMES("||", "-", "+"), 2, 2, ANY_FIRST, SQL_OPAQUE, SQL_NULL_FOR_NULL, SQL_STANDARD},
    {NAMES("@>", "<@", "&&"), 2, 2, NO_NUMBER, SQL_UNKNOWN, SQL_STRICT_ONLY, SQL_STANDARD},
    {NAMES("SIMILAR TO", "GLOB"), 2, 3, ANY_FIRST, SQL_UNKNOWN, SQL_NULL_FOR_NULL, SQL_STANDARD},
    {NAMES("#>", "[:-]", "JSON ->"), 2, 2, NO_NUMBER, SQL_OPAQUE, SQL_STRICT_OR_NULL, SQL_STANDARD},
    {NAMES("#-"), 2, 2, NO_NUMBER, SQL_OPAQUE, SQL_STRICT_ONLY, SQL_STANDARD},
    {NAMES("#>>", "JSON ->>"), 2, 2, NO_NUMBER, SQL_TEXT, SQL_STRICT_OR_NULL, SQL_STANDARD},
    {NAMES("[i]"), 2, 2, NO_NUMBER, SQL_UNKNOWN, SQL_STRICT_OR_NULL, SQL_STANDARD},
    {NAMES("array"), 0, SIZE_MAX, ANY_FIRST, SQL_OPAQUE, SQL_NULL_NEVER, SQL_STANDARD},
    {NAMES(SQL_PURE_BUNDLE), 1, SIZE_MAX, ANY_FIRST, SQL_OPAQUE, SQL_NULL_NEVER, SQL_STANDARD},
    {NAMES(SQL_PURE_IMMUTABLE), 1, SIZE_MAX, ANY_FIRST, SQL_UNKNOWN, SQL_NULL_ANYTIME, SQL_STANDARD},

    /* PostgreSQL. A test compares these rows with pg_proc. First come JSON, arrays and ranges. */
    {NAMES("jsonb_set", "jsonb_insert"), 3, 4, NO_NUMBER, SQL_OPAQUE, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("jsonb_set_lax"), 3, 5, NO_NUMBER, SQL_OPAQUE, SQL_NULL_FOR_NULL, SQL_POSTGRES},
    {NAMES("jsonb_strip_nulls", "json_strip_nulls", "array_to_json", "jsonb_object"), 1, 2, NO_NUMBER, SQL_OPAQUE,
     SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("json_extract_path", "jsonb_extract_path"), 2, SIZE_MAX, NO_NUMBER, SQL_OPAQUE, SQL_STRICT_OR_NULL,
     SQL_POSTGRES},
    {NAMES("json_extract_path_text", "jsonb_extract_path_text"), 2, SIZE_MAX, NO_NUMBER, SQL_TEXT, SQL_STRICT_OR_NULL,
     SQL_POSTGRES},
    {NAMES("jsonb_path_query_array"), 2, 4, NO_NUMBER, SQL_OPAQUE, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("jsonb_path_query_first"), 2, 4, NO_NUMBER, SQL_OPAQUE, SQL_STRICT_OR_NULL, SQL_POSTGRES},
    {NAMES("jsonb_path_exists", "jsonb_path_match"), 2, 4, NO_NUMBER, SQL_UNKNOWN, SQL_STRICT_OR_NULL, SQL_POSTGRES},
    {NAMES("jsonb_pretty", "jsonb_typeof", "json_typeof"), 1, 1, NO_NUMBER, SQL_TEXT, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("jsonb_array_length", "json_array_length", "cardinality", "isempty", "lower_inc", "upper_inc", "lower_inf",
           "upper_inf"),
     1, 1, NO_NUMBER, SQL_UNKNOWN, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("jsonb_exists", "jsonb_exists_any", "jsonb_exists_all", "jsonb_contains"), 2, 2, NO_NUMBER, SQL_UNKNOWN,
     SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("array_append"), 2, 2, NO_NUMBER, SQL_OPAQUE, SQL_NULL_NEVER, SQL_POSTGRES},
    {NAMES("array_prepend"), 2, 2, ANY_FIRST, SQL_OPAQUE, SQL_NULL_NEVER, SQL_POSTGRES},
    {NAMES("array_cat", "array_remove", "array_positions"), 2, 2, NO_NUMBER, SQL_OPAQUE, SQL_NULL_FOR_NULL,
     SQL_POSTGRES},
    {NAMES("array_replace"), 3, 3, NO_NUMBER, SQL_OPAQUE, SQL_NULL_FOR_NULL, SQL_POSTGRES},
    {NAMES("array_fill", "int4range", "int8range", "numrange", "daterange", "tsrange", "tstzrange"), 2, 3, ANY_FIRST,
     SQL_OPAQUE, SQL_NULL_NEVER, SQL_POSTGRES},
    {NAMES("trim_array"), 2, 2, NO_NUMBER, SQL_OPAQUE, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("array_reverse"), 1, 1, NO_NUMBER, SQL_OPAQUE, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("array_sort"), 1, 3, NO_NUMBER, SQL_OPAQUE, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("array_length", "array_lower", "array_upper"), 2, 2, NO_NUMBER, SQL_UNKNOWN, SQL_STRICT_OR_NULL,
     SQL_POSTGRES},
    {NAMES("array_ndims", "array_dims"), 1, 1, NO_NUMBER, SQL_UNKNOWN, SQL_STRICT_OR_NULL, SQL_POSTGRES},
    {NAMES("array_position"), 2, 3, NO_NUMBER, SQL_UNKNOWN, SQL_NULL_ANYTIME, SQL_POSTGRES},
    {NAMES("array_to_string"), 2, 3, NO_NUMBER, SQL_TEXT, SQL_NULL_FOR_NULL, SQL_POSTGRES},
    {NAMES("string_to_array"), 2, 3, NO_NUMBER, SQL_OPAQUE, SQL_NULL_FOR_NULL, SQL_POSTGRES},
    /* Texts and bytes. */
    {NAMES("initcap", "casefold", "quote_ident", "sha224", "sha256", "sha384", "sha512", "reverse", "unistr", "host"),
     1, 1, NO_NUMBER, SQL_TEXT, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("chr", "quote_literal", "to_hex", "to_bin", "to_oct"), 1, 1, ANY_FIRST, SQL_TEXT, SQL_STRICT_ONLY,
     SQL_POSTGRES},
    {NAMES("quote_nullable"), 1, 1, ANY_FIRST, SQL_TEXT, SQL_NULL_NEVER, SQL_POSTGRES},
    {NAMES("encode", "decode", "convert_from", "convert_to", "digest"), 2, 2, NO_NUMBER, SQL_TEXT, SQL_STRICT_ONLY,
     SQL_POSTGRES},
    {NAMES("split_part", "translate", "hmac", "set_byte"), 3, 3, NO_NUMBER, SQL_TEXT, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("regexp_replace"), 3, 6, NO_NUMBER, SQL_TEXT, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("regexp_substr"), 2, 6, NO_NUMBER, SQL_TEXT, SQL_STRICT_OR_NULL, SQL_POSTGRES},
    {NAMES("regexp_match"), 2, 3, NO_NUMBER, SQL_OPAQUE, SQL_STRICT_OR_NULL, SQL_POSTGRES},
    {NAMES("regexp_split_to_array"), 2, 3, NO_NUMBER, SQL_OPAQUE, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("regexp_count", "ts_rank", "ts_rank_cd"), 2, 4, NO_NUMBER, SQL_UNKNOWN, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("regexp_instr"), 2, 7, NO_NUMBER, SQL_UNKNOWN, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("format"), 1, SIZE_MAX, NO_NUMBER, SQL_TEXT, SQL_NULL_FOR_NULL, SQL_POSTGRES},
    {NAMES("concat_ws"), 2, SIZE_MAX, NO_NUMBER, SQL_TEXT, SQL_NULL_FOR_NULL, SQL_POSTGRES},
    {NAMES("ascii", "crc32", "crc32c"), 1, 1, NO_NUMBER, SQL_UNKNOWN, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("starts_with", "strpos", "get_byte", "hashtextextended", "to_date"), 2, 2, NO_NUMBER, SQL_UNKNOWN,
     SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("to_number"), 2, 2, NO_NUMBER, SQL_UNKNOWN, SQL_STRICT_OR_NULL, SQL_POSTGRES},
    {NAMES("to_tsvector", "to_tsquery", "plainto_tsquery", "phraseto_tsquery", "websearch_to_tsquery"), 1, 2, NO_NUMBER,
     SQL_OPAQUE, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("setweight"), 2, 3, NO_NUMBER, SQL_OPAQUE, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("ts_headline"), 2, 4, NO_NUMBER, SQL_TEXT, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("current_database"), 0, 0, ANY_FIRST, SQL_TEXT, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("current_schema"), 0, 0, ANY_FIRST, SQL_TEXT, SQL_STRICT_OR_NULL, SQL_POSTGRES},
    /* Numbers and times. age(x) reads the clock, so age needs two arguments. */
    {NAMES("cbrt", "sin", "cos", "tan", "cot", "asin", "acos", "atan", "sinh", "cosh", "tanh", "radians", "degrees",
           "log10", "factorial", "trim_scale", "bit_count", "bit_length", "isfinite", "justify_days", "justify_hours",
           "justify_interval"),
     1, 1, ANY_FIRST, SQL_UNKNOWN, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("log"), 1, 2, ANY_FIRST, SQL_UNKNOWN, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("atan2", "gcd", "lcm", "get_bit", "age"), 2, 2, ANY_FIRST, SQL_UNKNOWN, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("to_timestamp"), 2, 2, NO_NUMBER, SQL_UNKNOWN, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("width_bucket"), 4, 4, ANY_FIRST, SQL_UNKNOWN, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("make_date", "make_time", "date_bin", "set_bit"), 3, 3, ANY_FIRST, SQL_UNKNOWN, SQL_STRICT_ONLY,
     SQL_POSTGRES},
    {NAMES("make_timestamp"), 6, 6, ANY_FIRST, SQL_UNKNOWN, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("make_timestamptz"), 6, 7, ANY_FIRST, SQL_UNKNOWN, SQL_STRICT_ONLY, SQL_POSTGRES},
    {NAMES("num_nulls", "num_nonnulls"), 1, SIZE_MAX, ANY_FIRST, SQL_UNKNOWN, SQL_NULL_FOR_NULL, SQL_POSTGRES},
    {NAMES("to_char"), 2, 2, ANY_FIRST, SQL_TEXT, SQL_STRICT_FORMAT, SQL_POSTGRES},

    /* MySQL and MariaDB. They convert any argument, and many functions give NULL for a bad one. */
    {NAMES("json_set", "json_insert", "json_replace"), 3, SIZE_MAX, ANY_FIRST, SQL_OPAQUE, SQL_NULL_FOR_NULL,
     SQL_MYSQL},
    {NAMES("json_remove", "json_merge_patch", "json_merge_preserve"), 2, SIZE_MAX, ANY_FIRST, SQL_OPAQUE,
     SQL_NULL_FOR_NULL, SQL_MYSQL},
    {NAMES("json_array_append", "json_array_insert"), 3, SIZE_MAX, ANY_FIRST, SQL_OPAQUE, SQL_NULL_ANYTIME, SQL_MYSQL},
    {NAMES("json_extract"), 2, SIZE_MAX, ANY_FIRST, SQL_OPAQUE, SQL_NULL_ANYTIME, SQL_MYSQL},
    {NAMES("json_keys"), 1, 2, ANY_FIRST, SQL_OPAQUE, SQL_NULL_ANYTIME, SQL_MYSQL},
    {NAMES("json_length"), 1, 2, ANY_FIRST, SQL_UNKNOWN, SQL_NULL_ANYTIME, SQL_MYSQL},
    {NAMES("json_contains"), 2, 3, ANY_FIRST, SQL_UNKNOWN, SQL_NULL_ANYTIME, SQL_MYSQL},
    {NAMES("json_contains_path"), 3, SIZE_MAX, ANY_FIRST, SQL_UNKNOWN, SQL_NULL_ANYTIME, SQL_MYSQL},
    {NAMES("json_value", "sha2"), 2, 2, ANY_FIRST, SQL_TEXT, SQL_NULL_ANYTIME, SQL_MYSQL},
    {NAMES("json_unquote", "json_quote", "sha1", "sha", "hex", "to_base64", "reverse", "soundex"), 1, 1, ANY_FIRST,
     SQL_TEXT, SQL_NULL_FOR_NULL, SQL_MYSQL},
    {NAMES("json_type", "unhex", "from_base64", "inet_ntoa", "inet6_aton", "inet6_ntoa", "dayname", "monthname"), 1, 1,
     ANY_FIRST, SQL_TEXT, SQL_NULL_ANYTIME, SQL_MYSQL},
    {NAMES("uuid_to_bin", "bin_to_uuid"), 1, 2, ANY_FIRST, SQL_TEXT, SQL_NULL_FOR_NULL, SQL_MYSQL},
    {NAMES("substring_index"), 3, 3, ANY_FIRST, SQL_TEXT, SQL_NULL_FOR_NULL, SQL_MYSQL},
    {NAMES("regexp_replace"), 3, 6, ANY_FIRST, SQL_TEXT, SQL_NULL_FOR_NULL, SQL_MYSQL},
    {NAMES("regexp_substr"), 2, 5, ANY_FIRST, SQL_TEXT, SQL_NULL_ANYTIME, SQL_MYSQL},
    {NAMES("concat_ws"), 2, SIZE_MAX, ANY_FIRST, SQL_TEXT, SQL_NULL_FOR_NULL, SQL_MYSQL},
    {NAMES("format"), 2, 3, ANY_FIRST, SQL_TEXT, SQL_NULL_FOR_NULL, SQL_MYSQL},
    {NAMES("date_format"), 2, 2, ANY_FIRST, SQL_TEXT, SQL_STRICT_FORMAT, SQL_MYSQL},
    {NAMES("json_valid", "ascii", "crc32", "sin", "cos", "tan", "atan", "radians", "degrees"), 1, 1, ANY_FIRST,
     SQL_UNKNOWN, SQL_NULL_FOR_NULL, SQL_MYSQL},
    {NAMES("instr", "find_in_set", "strcmp", "json_overlaps"), 2, 2, ANY_FIRST, SQL_UNKNOWN, SQL_NULL_FOR_NULL,
     SQL_MYSQL},
    {NAMES("locate"), 2, 3, ANY_FIRST, SQL_UNKNOWN, SQL_NULL_FOR_NULL, SQL_MYSQL},
    {NAMES("log2", "inet_aton", "last_day", "dayofweek", "dayofyear", "weekday", "quarter", "to_days", "time_to_sec",
           "sec_to_time"),
     1, 1, ANY_FIRST, SQL_UNKNOWN, SQL_NULL_ANYTIME, SQL_MYSQL},
    {NAMES("week", "yearweek"), 1, 2, ANY_FIRST, SQL_UNKNOWN, SQL_NULL_ANYTIME, SQL_MYSQL},
    {NAMES("str_to_date", "timediff"), 2, 2, ANY_FIRST, SQL_UNKNOWN, SQL_NULL_ANYTIME, SQL_MYSQL},
    {NAMES("convert_tz", "conv"), 3, 3, ANY_FIRST, SQL_UNKNOWN, SQL_NULL_ANYTIME, SQL_MYSQL},

    /* SQLite. */
    {NAMES("json_set", "json_insert", "json_replace"), 3, SIZE_MAX, ANY_FIRST, SQL_OPAQUE, SQL_NULL_FOR_NULL,
     SQL_SQLITE},
    {NAMES("json_patch"), 2, 2, ANY_FIRST, SQL_OPAQUE, SQL_NULL_FOR_NULL, SQL_SQLITE},
    {NAMES("json", "jsonb"), 1, 1, ANY_FIRST, SQL_OPAQUE, SQL_NULL_FOR_NULL, SQL_SQLITE},
    {NAMES("printf"), 1, SIZE_MAX, ANY_FIRST, SQL_TEXT, SQL_NULL_ANYTIME, SQL_SQLITE},
};
constexpr size_t FUNCTIONS = sizeof functions / sizeof *functions;

static bool has_name(const struct sql_pure *function, const char *name) {
    for (const char *const *known = function->names; *known != NULL; known++) {
        if (strcmp(*known, name) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_of_product(const struct sql_pure *function, enum sql_dialect dialect) {
    if (function->product == SQL_STANDARD || dialect == SQL_STANDARD) {
        return true;
    }
    return function->product == (sql_is_innodb(dialect) ? SQL_MYSQL : dialect);
}

int sql_pure_find(const char *name, size_t count, enum sql_dialect dialect) {
    int found = -1;
    for (size_t i = 0; i < FUNCTIONS; i++) {
        const struct sql_pure *function = &functions[i];
        if (count < function->min_args || count > function->max_args || !has_name(function, name)) {
            continue;
        }

        found = SQL_PURE_FIRST + (int)i;
        if (is_of_product(function, dialect)) {
            break;
        }
    }
    return found;
}

const struct sql_pure *sql_pure_at(int number) {
    size_t position = (size_t)(number - SQL_PURE_FIRST);
    return position < FUNCTIONS ? &functions[position] : NULL;
}

/* ---- Calls ---- */

/* Whether a call such as to_char(time, format) surely has a time or a number, and a format that is not empty. */
static bool has_plain_format(const struct sql_invocation *call) {
    if (sql_uncomputed_is_among(call->values, call->args, call->count)) {
        return false;
    }
    bool has_text_for_time = sql_kind_of(call->values, call->args[0]) == SQL_TEXT;
    bool has_format = sql_kind_of(call->values, call->args[1]) == SQL_TEXT;
    return !has_text_for_time && has_format && *sql_text_of(call->values, call->args[1]) != '\0';
}

static bool has_null_argument(const struct sql_invocation *call) {
    for (size_t i = 0; i < call->count; i++) {
        if (call->args[i] == SQL_NULL) {
            return true;
        }
    }
    return false;
}

int64_t sql_pure_call(const struct sql_invocation *call) {
    const struct sql_pure *function = sql_pure_at((int)call->expr->value);
    /* The rule of one product says nothing about another product's function of the same name. */
    enum sql_pure_nulls nulls = is_of_product(function, call->values->dialect) ? function->nulls : SQL_NULL_ANYTIME;
    bool is_strict = nulls == SQL_STRICT_ONLY || nulls == SQL_STRICT_FORMAT || nulls == SQL_STRICT_OR_NULL;
    if (is_strict && has_null_argument(call)) {
        return SQL_NULL;
    }

    const char *name = call->expr->name;
    if (strcmp(name, SQL_PURE_IMMUTABLE) == 0) {
        name = sql_text_of(call->values, call->args[0]);
    }
    struct sql_derivation derivation = sql_derivation_of_call(name, call->expr->place);
    for (size_t i = 0; i < call->count; i++) {
        sql_derivation_add(call->values, &derivation, call->args[i]);
    }

    bool may_be_null = true;
    if (nulls == SQL_NULL_NEVER) {
        may_be_null = false;
    } else if (nulls == SQL_STRICT_ONLY || nulls == SQL_NULL_FOR_NULL) {
        may_be_null = derivation.may_have_null;
    } else if (nulls == SQL_STRICT_FORMAT) {
        may_be_null = !has_plain_format(call);
    }
    return sql_derivation_end(call->values, &derivation, may_be_null);
}

/* ---- Names ---- */

static int by_name(const void *a, const void *b) { return strcmp(*(const char *const *)a, *(const char *const *)b); }

void sql_pure_add_names(struct text *out) {
    VECTOR(const char *) names = {0};
    for (size_t i = 0; i < FUNCTIONS; i++) {
        bool is_syntax = functions[i].product == SQL_STANDARD;
        for (const char *const *name = functions[i].names; *name != NULL && !is_syntax; name++) {
            vector_push(&names, *name);
        }
    }

    sort_stable((void *)names.items, names.count, sizeof *names.items, by_name);
    for (size_t i = 0; i < names.count; i++) {
        if (i == 0 || strcmp(names.items[i], names.items[i - 1]) != 0) {
            text_add(out, "%s ", names.items[i]);
        }
    }
    vector_free(&names);
}

/* Each gives NULL for no rows. */
bool sql_pure_is_aggregate(const char *name, enum sql_kind *kind) {
    static const struct {
        const char *name;
        enum sql_kind kind;
    } aggregates[] = {{"array_agg", SQL_OPAQUE},       {"json_agg", SQL_OPAQUE},         {"jsonb_agg", SQL_OPAQUE},
                      {"json_object_agg", SQL_OPAQUE}, {"jsonb_object_agg", SQL_OPAQUE}, {"json_arrayagg", SQL_OPAQUE},
                      {"json_objectagg", SQL_OPAQUE},  {"string_agg", SQL_TEXT},         {"group_concat", SQL_TEXT},
                      {"stddev", SQL_DECIMAL},         {"stddev_pop", SQL_DECIMAL},      {"stddev_samp", SQL_DECIMAL},
                      {"variance", SQL_DECIMAL},       {"var_pop", SQL_DECIMAL},         {"var_samp", SQL_DECIMAL}};
    for (size_t i = 0; i < sizeof aggregates / sizeof *aggregates; i++) {
        if (strcmp(aggregates[i].name, name) == 0) {
            *kind = aggregates[i].kind;
            return true;
        }
    }
    return false;
}
