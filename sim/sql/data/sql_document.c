/* sql_document.c - the documents of PostgreSQL's jsonb and MySQL's JSON (sql_object.h).
 *
 * A document is an opaque value that holds the spelling which both products print: one blank behind a comma or a colon,
 * the keys sorted by length and then by bytes, and only the last of equal keys. So two documents are equal if their
 * spellings differ only in the zeros at the end of fractions. The compiler refuses to sort documents. */
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/text/encoding.h"
#include "sim/sql/data/sql_decimal.h"
#include "sim/sql/data/sql_function.h"
#include "sim/sql/data/sql_object.h"
#include "sim/sql/data/sql_time.h"

enum { DEPTH_MAX = 100 };

/* A character of `escaped` is written as a backslash and the letter at the same place in `escapes`. */
static const char escaped[] = "\"\\\b\f\n\r\t/";
static const char escapes[] = "\"\\bfnrt/";

static void add_string(const char *bytes, size_t size, struct text *out) {
    text_add_bytes(out, "\"", 1);
    for (size_t i = 0; i < size; i++) {
        const char *special = strchr(escaped, bytes[i]);
        if (special != NULL && bytes[i] != '\0' && bytes[i] != '/') {
            text_add(out, "\\%c", escapes[special - escaped]);
        } else if ((unsigned char)bytes[i] < ' ') {
            text_add(out, "\\u%04x", (unsigned)bytes[i]);
        } else {
            text_add_bytes(out, bytes + i, 1);
        }
    }
    text_add_bytes(out, "\"", 1);
}

/* ---- Reading. A function that returns false may have moved *at ---- */

static bool accept(const char **at, const char *word) {
    *at = sql_skip_blanks(*at);
    if (strncmp(*at, word, strlen(word)) != 0) {
        return false;
    }
    *at += strlen(word);
    return true;
}

/* Reads \u and four hex digits. Returns -1 if something else follows. */
static long read_code(const char **at) {
    if (strncmp(*at, "\\u", 2) != 0 || strspn(*at + 2, "0123456789abcdefABCDEF") < 4) {
        return -1;
    }
    char digits[5] = {0};
    memcpy(digits, *at + 2, 4);
    *at += 6;
    return strtol(digits, NULL, 16);
}

/* Adds the character of one code, or of a pair of surrogates, in UTF-8. */
static bool read_unicode(const char **at, struct text *out) {
    enum { FIRST_HIGH = 0xd800, FIRST_LOW = 0xdc00, END_OF_LOW = 0xe000, LOW_CODES = 0x400, FIRST_PAIRED = 0x10000 };
    long code = read_code(at);
    if (code < 0) {
        return false;
    }

    bool is_surrogate = code >= FIRST_HIGH && code < END_OF_LOW;
    if (is_surrogate) {
        long low = read_code(at);
        bool is_pair = code < FIRST_LOW && low >= FIRST_LOW && low < END_OF_LOW;
        if (!is_pair) {
            return false;
        }
        code = FIRST_PAIRED + (code - FIRST_HIGH) * LOW_CODES + (low - FIRST_LOW);
    }

    char character[4];
    size_t size = encoding_write_character((uint32_t)code, character);
    text_add_bytes(out, character, size);
    return true;
}

/* *at points to the backslash. */
static bool read_escape(const char **at, struct text *out) {
    char letter = (*at)[1];
    const char *escape = strchr(escapes, letter);
    if (letter == '\0' || escape == NULL) {
        return read_unicode(at, out);
    }

    text_add_bytes(out, &escaped[escape - escapes], 1);
    *at += 2;
    return true;
}

static bool read_string(const char **at, struct text *out) {
    if (!accept(at, "\"")) {
        return false;
    }

    while (**at != '"') {
        if ((unsigned char)**at < ' ') { /* a control character, or the end of the text */
            return false;
        }
        if (**at != '\\') {
            text_add_bytes(out, *at, 1);
            *at += 1;
        } else if (!read_escape(at, out)) {
            return false;
        }
    }
    return accept(at, "\"");
}

struct json_reader {
    struct sql_values *values;
    bool has_floats; /* MySQL prints 1.50 as 1.5 and 1e2 as 100.0, unless a constructor got the number */
};

/* Gives the number that begins at `start` in the text a point, and removes needless zeros behind that point. */
static void spell_as_float(struct text *out, size_t start) {
    if (memchr(out->bytes + start, '.', out->length - start) == NULL) {
        text_add(out, ".0");
    }
    while (out->bytes[out->length - 1] == '0' && out->bytes[out->length - 2] != '.') {
        out->length--;
        out->bytes[out->length] = '\0';
    }
}

static bool read_number(struct json_reader reader, const char **at, struct text *out) {
    const char *start = *at;
    const char *digits = *start == '-' ? start + 1 : start;
    size_t whole_digits = strspn(digits, "0123456789");
    int64_t number = sql_decimal_read(reader.values, start, at);
    if (whole_digits == 0 || number == SQL_NULL) {
        return false;
    }

    /* SQL accepts 01 and a point without a fraction, but JSON does not. */
    const char *behind_whole = digits + whole_digits;
    bool has_leading_zero = whole_digits > 1 && *digits == '0';
    bool has_bare_point = behind_whole[0] == '.' && !sql_char_is_digit(behind_whole[1]);
    if (has_leading_zero || has_bare_point) {
        return false;
    }

    size_t number_start = out->length;
    sql_decimal_add(reader.values, number, out);
    bool is_integer = *at == behind_whole;
    if (reader.has_floats && !is_integer) {
        spell_as_float(out, number_start);
    }
    return true;
}

static bool read_value(struct json_reader reader, const char **at, int depth, struct text *out);

struct json_pair {
    struct text key, value;
    size_t position;
};

static int compare_keys(const struct text *a, const struct text *b) {
    if (a->length != b->length) {
        return a->length < b->length ? -1 : 1;
    }
    return memcmp(text_string(a), text_string(b), a->length);
}

static int compare_pairs(const void *left, const void *right) {
    const struct json_pair *a = left, *b = right;
    int order = compare_keys(&a->key, &b->key);
    if (order != 0) {
        return order;
    }
    return sql_integer_order((int64_t)a->position, (int64_t)b->position);
}

static bool read_pair(struct json_reader reader, const char **at, int depth, struct json_pair *pair) {
    if (!read_string(at, &pair->key) || !accept(at, ":")) {
        return false;
    }
    return read_value(reader, at, depth, &pair->value);
}

/* Reads the pairs of an object, and writes them sorted by key. Of equal keys, the last one wins. Returns whether the
 * JSON is valid. */
static bool read_object(struct json_reader reader, const char **at, int depth, struct text *out) {
    VECTOR(struct json_pair) pairs = {0};
    bool is_valid;
    do {
        struct json_pair pair = {.position = pairs.count};
        is_valid = read_pair(reader, at, depth, &pair);
        vector_push(&pairs, pair);
    } while (is_valid && accept(at, ","));

    qsort(pairs.items, pairs.count, sizeof *pairs.items, compare_pairs);
    for (size_t i = 0; i < pairs.count; i++) {
        struct json_pair *pair = &pairs.items[i];
        bool is_last = i + 1 == pairs.count;
        bool is_overridden = !is_last && compare_keys(&pair->key, &pairs.items[i + 1].key) == 0;
        if (!is_overridden) {
            add_string(pair->key.bytes, pair->key.length, out);
            text_add(out, ": %s", text_string(&pair->value));
            if (!is_last) {
                text_add(out, ", ");
            }
        }
        text_free(&pair->key);
        text_free(&pair->value);
    }

    vector_free(&pairs);
    return is_valid;
}

/* Copies the word if it follows. */
static bool copy_word(const char **at, const char *word, struct text *out) {
    bool found = accept(at, word);
    if (found) {
        text_add_bytes(out, word, strlen(word));
    }
    return found;
}

/* Reads what follows the opening bracket. */
static bool read_array(struct json_reader reader, const char **at, int depth, struct text *out) {
    if (copy_word(at, "]", out)) {
        return true;
    }

    while (read_value(reader, at, depth, out)) {
        if (!copy_word(at, ",", out)) {
            return copy_word(at, "]", out);
        }
        text_add_bytes(out, " ", 1);
    }
    return false;
}

static bool read_value(struct json_reader reader, const char **at, int depth, struct text *out) {
    if (depth > DEPTH_MAX) {
        sql_value_limit(reader.values, "ccsim models JSON with at most 100 levels");
        return false;
    }

    if (copy_word(at, "{", out)) {
        if (copy_word(at, "}", out)) {
            return true;
        }
        return read_object(reader, at, depth + 1, out) && copy_word(at, "}", out);
    }
    if (copy_word(at, "[", out)) {
        return read_array(reader, at, depth + 1, out);
    }
    if (copy_word(at, "true", out) || copy_word(at, "false", out) || copy_word(at, "null", out)) {
        return true;
    }
    /* The attempts above have skipped the blanks. */
    if (**at != '"') {
        return read_number(reader, at, out);
    }

    SCOPED_TEXT(string);
    bool is_valid = read_string(at, &string);
    add_string(string.bytes, string.length, out);
    return is_valid;
}

static int64_t take_document(struct sql_values *values, struct text *spelling) {
    int64_t document = sql_object_intern(values, SQL_OPAQUE, SQL_FORM_JSON, spelling->bytes, spelling->length);
    text_free(spelling);
    return document;
}

static int64_t normalize(struct sql_values *values, int64_t value, bool has_floats) {
    const char *at = sql_text_of(values, sql_value_spell(values, value));
    SCOPED_TEXT(spelling);
    struct json_reader reader = {.values = values, .has_floats = has_floats};
    if (read_value(reader, &at, 0, &spelling) && *sql_skip_blanks(at) == 0) {
        return take_document(values, &spelling);
    }
    return sql_value_fail(values, SQL_FAILS_BAD_JSON, value);
}

int64_t sql_document_convert(struct sql_values *values, int64_t value) {
    if (sql_is_json(values, value)) {
        return value;
    }
    bool has_floats = sql_is_innodb(values->dialect);
    return normalize(values, value, has_floats);
}

int64_t sql_document_adapt(struct sql_values *values, int64_t value) {
    if (!sql_is_innodb(values->dialect) || sql_kind_of(values, value) != SQL_TEXT) {
        return sql_document_convert(values, value);
    }
    struct text spelling = {0};
    add_string(sql_text_of(values, value), sql_object_of(values, value)->size, &spelling);
    return take_document(values, &spelling);
}

/* ---- Fields ---- */

/* Puts the member with this key, or the element at this position, into `out`. The document is valid. */
static bool find_field(struct sql_values *values, const char *at, int64_t key, struct text *out) {
    struct json_reader reader = {.values = values};
    bool is_position = sql_is_integer(key);
    if (!accept(&at, is_position ? "[" : "{")) {
        return false;
    }

    for (int64_t position = 0; position == 0 || accept(&at, ","); position++) {
        SCOPED_TEXT(name);
        text_clear(out);
        bool has_name = is_position || (read_string(&at, &name) && accept(&at, ":"));
        if (!has_name || !read_value(reader, &at, 0, out)) {
            return false;
        }
        if (is_position ? position == key : strcmp(text_string(&name), sql_text_of(values, key)) == 0) {
            return true;
        }
    }
    return false;
}

int64_t sql_document_field(const struct sql_invocation *call) {
    struct sql_values *values = call->values;
    int64_t given = call->args[0], key = call->args[1];
    bool keeps_spelling = call->expr->args.items[0]->type.form == SQL_FORM_JSON_TEXT;
    bool is_other_type = sql_kind_of(values, given) == SQL_OPAQUE && !sql_is_json(values, given) && !keeps_spelling;
    if (is_other_type || (sql_is_integer(key) && key < 0)) {
        return sql_value_limit(values, "ccsim models -> and ->> only for JSON, with a key or a position from 0 on");
    }

    SCOPED_TEXT(field);
    int64_t document = sql_document_convert(values, given);
    if (!sql_is_integer(key)) {
        key = sql_value_spell(values, key);
    }
    if (document == SQL_NULL) {
        return SQL_NULL;
    }
    if (values->dialect != SQL_POSTGRES && !sql_is_integer(key) && *sql_text_of(values, key) == '$') {
        return sql_value_limit(values,
                               "ccsim cannot tell whether -> or ->> has a key of PostgreSQL or a path of MySQL");
    }

    const char *whole = sql_text_of(values, document);
    if (key == 0 && !keeps_spelling && *whole != '{' && *whole != '[') { /* jsonb stores a scalar as an array */
        text_add(&field, "%s", whole);
    } else if (!find_field(values, whole, key, &field)) {
        return SQL_NULL;
    }
    if (call->variant != SQL_FIELD_AS_TEXT) {
        return sql_object_intern(values, SQL_OPAQUE, SQL_FORM_JSON, field.bytes, field.length);
    }

    const char *at = field.bytes;
    if (keeps_spelling && (*at == '{' || *at == '[')) {
        return sql_value_limit(values, "ccsim does not model the spelling of a part of a json value; use jsonb");
    }
    SCOPED_TEXT(string);
    if (read_string(&at, &string)) {
        return sql_text(values, string.bytes, string.length);
    }
    return strcmp(field.bytes, "null") == 0 ? SQL_NULL : sql_text(values, field.bytes, field.length);
}

/* ---- Constructors ---- */

/* PostgreSQL writes a timestamp as ISO 8601 does. MySQL always writes microseconds. */
static void add_quoted(struct sql_values *values, int64_t value, struct sql_type type, struct text *out) {
    enum sql_kind kind = sql_kind_of(values, value);
    bool has_seconds = kind == SQL_TIMESTAMP || kind == SQL_INTERVAL;
    if (values->dialect == SQL_MYSQL && has_seconds) {
        int detail = kind == SQL_INTERVAL ? SQL_TIME_SCALE_MAX + 1 : SQL_TIME_SCALE_MAX; /* see struct sql_object */
        value = sql_object_intern(values, kind, detail, sql_object_of(values, value)->bytes, sizeof(struct sql_span));
    }

    SCOPED_TEXT(plain);
    sql_value_add(values, value, kind, &plain);
    if (kind == SQL_TIMESTAMP && sql_has_postgres_values(values->dialect)) {
        plain.bytes[strlen("2024-05-31")] = 'T';
        if (type.form != SQL_FORM_ZONELESS) {
            text_add(&plain, "+00:00");
        }
    }
    add_string(plain.bytes, plain.length, out);
}

/* In SQLite, only the result of another constructor is nested. A column is a string. */
static bool is_nested_document(const struct sql_values *values, const struct sql_expr *expr, int64_t value) {
    bool is_constructed = expr->op == SQL_FUNCTION && strstr(expr->name, "json") != NULL;
    if (is_constructed || sql_is_json(values, value) || expr->type.form == SQL_FORM_JSON_TEXT) {
        return true;
    }
    return values->dialect == SQL_MARIADB && sql_kind_of(values, value) == SQL_OPAQUE;
}

static bool can_be_key(enum sql_dialect dialect, enum sql_kind kind) {
    if (kind == SQL_INTEGER) {
        return dialect != SQL_SQLITE;
    }
    return kind == SQL_TEXT || kind == SQL_ENUM;
}

static void add_argument(const struct sql_invocation *call, size_t i, struct text *out) {
    struct sql_values *values = call->values;
    const struct sql_expr *expr = call->expr->args.items[i];
    int64_t value = call->args[i];
    enum sql_kind kind = sql_kind_of(values, value);
    bool builds_object = call->variant == '{';
    bool is_key = builds_object && i % 2 == 0;
    bool is_nested = is_nested_document(values, expr, value);
    bool is_other_opaque = kind == SQL_OPAQUE && !is_nested;
    bool needs_no_quotes = is_nested || sql_kind_is_number(kind);

    if (is_key && !can_be_key(values->dialect, kind)) {
        sql_value_limit(values, "ccsim does not model a key of a JSON object that is NULL or not a text");
    } else if (is_other_opaque || expr->type.form == SQL_FORM_BIT) {
        sql_value_limit(values, "ccsim does not model arrays, bits and similar types inside JSON; cast them to text");
    } else if (value == SQL_NULL) {
        text_add(out, "null");
    } else if (expr->type.kind == SQL_BOOLEAN && values->dialect != SQL_SQLITE) {
        const char *word = value != 0 ? "true" : "false";
        if (is_key) {
            add_string(word, strlen(word), out);
        } else {
            text_add(out, "%s", word);
        }
    } else if (!is_key && needs_no_quotes) {
        sql_value_add(values, value, kind, out);
    } else {
        add_quoted(values, value, expr->type, out);
    }
}

/* The colon or the comma before argument `i`, with the product's blanks. */
static const char *separator_before(const struct sql_invocation *call, size_t i) {
    enum sql_dialect dialect = call->values->dialect;
    bool has_blanks = sql_has_postgres_values(dialect) || sql_is_innodb(dialect);
    bool follows_key = call->variant == '{' && i % 2 == 1;
    if (!follows_key) {
        return has_blanks ? ", " : ",";
    }
    if (dialect == SQL_MARIADB) {
        return ": ";
    }
    return has_blanks ? " : " : ":";
}

/* The standard's json_array() skips NULL. */
static void add_arguments(const struct sql_invocation *call, const char *opening, const char *closing,
                          struct text *out) {
    bool keeps_null = sql_is_innodb(call->values->dialect) || call->values->dialect == SQL_SQLITE;
    text_add(out, "%s", opening);
    size_t start = out->length;

    for (size_t i = 0; i < call->count; i++) {
        if (call->args[i] == SQL_NULL && !keeps_null && strcmp(call->expr->name, "json_array") == 0) {
            continue;
        }
        if (out->length > start) {
            text_add(out, "%s", separator_before(call, i));
        }
        add_argument(call, i, out);
    }
    text_add(out, "%s", closing);
}

int64_t sql_document_build(const struct sql_invocation *call) {
    struct sql_values *values = call->values;
    struct text out = {0};
    if (call->variant == '{') {
        add_arguments(call, "{", "}", &out);
        /* In PostgreSQL, json_object('{a,b}', '{1,2}') takes two arrays. */
        bool first_key_is_array = strncmp(out.bytes, "{\"{", 3) == 0;
        if (call->count % 2 == 1 || first_key_is_array) {
            sql_value_limit(values, "ccsim models a JSON object only as pairs of a key and a value");
        }
    } else if (call->variant == '[') {
        add_arguments(call, "[", "]", &out);
    } else {
        add_arguments(call, "", "", &out); /* to_json() of one value */
    }

    int64_t text = sql_object_take(values, &out, /*collation=*/0);
    if (call->expr->type.form == SQL_FORM_JSON && text != SQL_NULL) {
        const bool has_floats = false;
        return normalize(values, text, has_floats);
    }
    return sql_convert(values, text, call->expr->type);
}

/* ---- Comparison ---- */

struct cursor {
    const char *at;
    bool in_string, in_fraction, is_escaped;
};

/* Takes the next byte, but skips the zeros at the end of a fraction, and its point if no other digit remains. */
static unsigned char next_byte(struct cursor *cursor) {
    bool at_point = *cursor->at == '.';
    bool at_fraction = cursor->in_fraction || at_point;
    if (at_fraction && !cursor->in_string) {
        const char *digits = at_point ? cursor->at + 1 : cursor->at;
        const char *behind_zeros = digits + strspn(digits, "0");
        cursor->in_fraction = sql_char_is_digit(*behind_zeros);
        if (!cursor->in_fraction) {
            cursor->at = behind_zeros;
        }
    }

    char byte = *cursor->at++;
    if (byte == '"' && !cursor->is_escaped) {
        cursor->in_string = !cursor->in_string;
    }
    cursor->is_escaped = byte == '\\' && !cursor->is_escaped;
    return (unsigned char)byte;
}

int sql_document_compare(const char *a, const char *b) {
    struct cursor x = {.at = a}, y = {.at = b};
    for (;;) {
        int first = next_byte(&x), second = next_byte(&y);
        if (first != second || first == 0) {
            return first - second;
        }
    }
}
