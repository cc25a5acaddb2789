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

static const char escaped[] = "\"\\\b\f\n\r\t/", escapes[] = "\"\\bfnrt/";

static void add_string(const char *bytes, size_t size, struct text *out) {
    text_add_bytes(out, "\"", 1);
    for (size_t i = 0; i < size; i++) {
        const char *special = bytes[i] != 0 && bytes[i] != '/' ? strchr(escaped, bytes[i]) : NULL;
        if (special != NULL) {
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
    bool found = strncmp(*at, word, strlen(word)) == 0;
    *at += found ? strlen(word) : 0;
    return found;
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
    long code = read_code(at);
    if (code >= 0xd800 && code < 0xe000) {
        long low = read_code(at);
        code = code < 0xdc00 && low >= 0xdc00 && low < 0xe000 ? 0x10000 + (code - 0xd800) * 0x400 + low - 0xdc00 : -1;
    }
    char character[4];
    text_add_bytes(out, character, code >= 0 ? encoding_write_character((uint32_t)code, character) : 0);
    return code >= 0;
}

static bool read_string(const char **at, struct text *out) {
    bool is_valid = accept(at, "\"");
    while (is_valid && **at != '"') {
        const char *escape = **at == '\\' && (*at)[1] != 0 ? strchr(escapes, (*at)[1]) : NULL;
        if (escape != NULL) {
            text_add_bytes(out, escaped + (escape - escapes), 1);
            *at += 2;
        } else if (**at == '\\' || (unsigned char)**at < ' ') {
            is_valid = read_unicode(at, out);
        } else {
            text_add_bytes(out, (*at)++, 1);
        }
    }
    return is_valid && accept(at, "\"");
}

struct json_reader {
    struct sql_values *values;
    bool has_floats; /* MySQL prints 1.50 as 1.5 and 1e2 as 100.0, unless a constructor got the number */
};

static bool read_number(struct json_reader reader, const char **at, struct text *out) {
    const char *start = *at, *first = start + (*start == '-');
    size_t whole = strspn(first, "0123456789"), before = out->length;
    int64_t number = sql_decimal_read(reader.values, start, at);
    if (whole == 0 || (whole > 1 && *first == '0') || number == SQL_NULL ||
        (first[whole] == '.' && !sql_char_is_digit(first[whole + 1]))) {
        return false;
    }
    sql_decimal_add(reader.values, number, out);
    if (reader.has_floats && *at != first + whole) {
        text_add(out, "%s", memchr(out->bytes + before, '.', out->length - before) == NULL ? ".0" : "");
        while (out->bytes[out->length - 1] == '0' && out->bytes[out->length - 2] != '.') {
            out->bytes[--out->length] = 0;
        }
    }
    return true;
}

static bool read_value(struct json_reader reader, const char **at, int depth, struct text *out);

struct json_pair {
    struct text key, value;
    size_t position;
};

static int compare_keys(const struct text *a, const struct text *b) {
    return a->length != b->length ? (a->length > b->length) - (a->length < b->length)
                                  : memcmp(text_string(a), text_string(b), a->length);
}

static int compare_pairs(const void *left, const void *right) {
    const struct json_pair *a = left, *b = right;
    int order = compare_keys(&a->key, &b->key);
    return order != 0 ? order : (a->position > b->position) - (a->position < b->position);
}

static bool read_object(struct json_reader reader, const char **at, int depth, struct text *out) {
    VECTOR(struct json_pair) pairs = {0};
    bool is_valid;
    do {
        struct json_pair pair = {.position = pairs.count};
        is_valid = read_string(at, &pair.key) && accept(at, ":") && read_value(reader, at, depth, &pair.value);
        vector_push(&pairs, pair);
    } while (is_valid && accept(at, ","));
    qsort(pairs.items, pairs.count, sizeof *pairs.items, compare_pairs);
    for (size_t i = 0; i < pairs.count; i++) {
        struct json_pair *pair = &pairs.items[i];
        if (i + 1 == pairs.count || compare_keys(&pair->key, &pair[1].key) != 0) {
            add_string(pair->key.bytes, pair->key.length, out);
            text_add(out, ": %s%s", text_string(&pair->value), i + 1 < pairs.count ? ", " : "");
        }
        text_free(&pair->key);
        text_free(&pair->value);
    }
    vector_free(&pairs);
    return is_valid;
}

/* Copies the word if it follows. */
static bool pass(const char **at, const char *word, struct text *out) {
    bool found = accept(at, word);
    if (found) {
        text_add_bytes(out, word, strlen(word));
    }
    return found;
}

static bool read_value(struct json_reader reader, const char **at, int depth, struct text *out) {
    if (depth > DEPTH_MAX) {
        sql_value_limit(reader.values, "ccsim models JSON with at most 100 levels");
        return false;
    }
    if (pass(at, "{", out)) {
        return pass(at, "}", out) || (read_object(reader, at, depth + 1, out) && pass(at, "}", out));
    }
    if (pass(at, "[", out)) {
        bool is_valid = *sql_skip_blanks(*at) == ']' || read_value(reader, at, depth + 1, out);
        while (is_valid && pass(at, ",", out)) {
            text_add_bytes(out, " ", 1);
            is_valid = read_value(reader, at, depth + 1, out);
        }
        return is_valid && pass(at, "]", out);
    }
    if (**at != '"') {
        return pass(at, "true", out) || pass(at, "false", out) || pass(at, "null", out) || read_number(reader, at, out);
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
    if (read_value((struct json_reader){values, has_floats}, &at, 0, &spelling) && *sql_skip_blanks(at) == 0) {
        return take_document(values, &spelling);
    }
    return sql_value_fail(values, SQL_FAILS_BAD_JSON, value);
}

int64_t sql_document_convert(struct sql_values *values, int64_t value) {
    return sql_is_json(values, value) ? value : normalize(values, value, sql_is_innodb(values->dialect));
}

int64_t sql_document_adapt(struct sql_values *values, int64_t value) {
    if (!sql_is_innodb(values->dialect) || sql_kind_of(values, value) != SQL_TEXT) {
        return sql_document_convert(values, value);
    }
    struct text spelling = {0};
    add_string(sql_text_of(values, value), sql_object_of(values, value)->size, &spelling);
    return take_document(values, &spelling);
}

/* ---- Constructors ---- */

/* PostgreSQL writes a timestamp as ISO 8601 does. MySQL always writes microseconds. */
static void add_quoted(struct sql_values *values, int64_t value, struct sql_type type, struct text *out) {
    enum sql_kind kind = sql_kind_of(values, value);
    if (values->dialect == SQL_MYSQL && (kind == SQL_TIMESTAMP || kind == SQL_INTERVAL)) {
        value = sql_object_intern(values, kind, 6 + (kind == SQL_INTERVAL), sql_object_of(values, value)->bytes,
                                  sizeof(struct sql_span));
    }
    SCOPED_TEXT(plain);
    sql_value_add(values, value, kind, &plain);
    if (kind == SQL_TIMESTAMP && sql_has_postgres_values(values->dialect)) {
        plain.bytes[strlen("2024-05-31")] = 'T';
        text_add(&plain, "%s", type.form == SQL_FORM_ZONELESS ? "" : "+00:00");
    }
    add_string(plain.bytes, plain.length, out);
}

/* In SQLite, only the result of another constructor is nested. A column is a string. */
static void add_argument(const struct sql_invocation *call, size_t i, struct text *out) {
    struct sql_values *values = call->values;
    const struct sql_expr *expr = call->expr->args.items[i];
    int64_t value = call->args[i];
    enum sql_kind kind = sql_kind_of(values, value);
    bool is_key = call->variant == '{' && i % 2 == 0;
    bool is_nested = (expr->op == SQL_FUNCTION && strstr(expr->name, "json") != NULL) || sql_is_json(values, value) ||
                     expr->type.form == SQL_FORM_JSON_TEXT || (kind == SQL_OPAQUE && values->dialect == SQL_MARIADB);
    if (is_key && kind != SQL_TEXT && kind != SQL_ENUM && (kind != SQL_INTEGER || values->dialect == SQL_SQLITE)) {
        sql_value_limit(values, "ccsim does not model a key of a JSON object that is NULL or not a text");
    } else if ((kind == SQL_OPAQUE && !is_nested) || expr->type.form == SQL_FORM_BIT) {
        sql_value_limit(values, "ccsim does not model arrays, bits and similar types inside JSON; cast them to text");
    } else if (value == SQL_NULL) {
        text_add(out, "null");
    } else if (expr->type.kind == SQL_BOOLEAN && values->dialect != SQL_SQLITE) {
        text_add(out, is_key ? "\"%s\"" : "%s", value != 0 ? "true" : "false");
    } else if (!is_key && (is_nested || sql_kind_is_number(kind))) {
        sql_value_add(values, value, kind, out);
    } else {
        add_quoted(values, value, expr->type, out);
    }
}

/* The standard's json_array() skips NULL. In PostgreSQL, json_object('{a,b}', '{1,2}') takes two arrays. */
int64_t sql_document_build(const struct sql_invocation *call) {
    struct sql_values *values = call->values;
    bool is_object = call->variant == '{',
         is_tight = !sql_has_postgres_values(values->dialect) && !sql_is_innodb(values->dialect);
    bool keeps_null = sql_is_innodb(values->dialect) || values->dialect == SQL_SQLITE;
    const char *colon = is_tight ? ":" : values->dialect == SQL_MARIADB ? ": " : " : ";
    struct text out = {0};
    text_add(&out, "%s", is_object ? "{" : call->variant == '[' ? "[" : "");
    for (size_t i = 0; i < call->count; i++) {
        if (call->args[i] != SQL_NULL || keeps_null || strcmp(call->expr->name, "json_array") != 0) {
            text_add(&out, "%s", out.length <= 1 ? "" : is_object && i % 2 == 1 ? colon : is_tight ? "," : ", ");
            add_argument(call, i, &out);
        }
    }
    text_add(&out, "%s", is_object ? "}" : call->variant == '[' ? "]" : "");
    if (is_object && (call->count % 2 == 1 || strncmp(out.bytes, "{\"{", 3) == 0)) {
        sql_value_limit(values, "ccsim models a JSON object only as pairs of a key and a value");
    }
    int64_t text = sql_object_take(values, &out, 0);
    bool is_normal = call->expr->type.form == SQL_FORM_JSON && text != SQL_NULL;
    return is_normal ? normalize(values, text, false) : sql_convert(values, text, call->expr->type);
}

/* ---- Comparison ---- */

struct cursor {
    const char *at;
    bool in_string, in_fraction, is_escaped;
};

/* Takes the next byte, but skips the zeros at the end of a fraction, and its point if no other digit remains. */
static unsigned char next_byte(struct cursor *cursor) {
    if (!cursor->in_string && (cursor->in_fraction || *cursor->at == '.')) {
        const char *end = cursor->at + (*cursor->at == '.');
        end += strspn(end, "0");
        cursor->in_fraction = sql_char_is_digit(*end);
        cursor->at = cursor->in_fraction ? cursor->at : end;
    }
    char byte = *cursor->at++;
    cursor->in_string ^= byte == '"' && !cursor->is_escaped;
    cursor->is_escaped = byte == '\\' && !cursor->is_escaped;
    return (unsigned char)byte;
}

int sql_document_compare(const char *a, const char *b) {
    for (struct cursor x = {.at = a}, y = {.at = b};;) {
        int first = next_byte(&x), second = next_byte(&y);
        if (first != second || first == 0) {
            return first - second;
        }
    }
}
