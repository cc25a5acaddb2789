/* sql_object.h - the interned objects behind the handles of sql_value.h. Only this folder and sim/sql/key use them. */
#ifndef CCSIM_SQL_DATA_SQL_OBJECT_H
#define CCSIM_SQL_DATA_SQL_OBJECT_H

#include "sim/sql/data/sql_value.h"

enum { SQL_TEXT_BYTES_MAX = 1 << 24 };

struct sql_object {
    alignas(8) const void *bytes; /* aligned for int64. Except in a tuple, a zero byte follows them */
    uint32_t size;
    /* Of a text or an enum: its collation. Of a decimal or a timestamp: the digits behind the point. Of a time of day:
     * these digits plus 1. Of an opaque value: its form. */
    int16_t detail;
    uint8_t kind; /* enum sql_kind */
    enum sql_liveness use : 4;
    bool is_ascii : 1; /* of an interned text: its size is also its number of characters */
};

int64_t sql_object_intern(struct sql_values *values, enum sql_kind kind, int detail, const void *bytes, size_t size);
const struct sql_object *sql_object_of(const struct sql_values *values, int64_t handle); /* objects never move */
/* Interns the text, and frees it. */
int64_t sql_object_take(struct sql_values *values, struct text *text, int collation);

/* Most decimals in an expression such as round(random() * 500 + 1, 2) are only steps to its result. Interning them would
 * fill the memory with garbage. So between the next two calls, a new decimal is a *draft*: its handle is not unique,
 * and is valid only until the second call. */
bool sql_object_begin_drafts(struct sql_values *values);                  /* false if drafts have begun already */
int64_t sql_object_end_drafts(struct sql_values *values, int64_t result); /* returns the result, interned */
int64_t sql_object_decimal(struct sql_values *values, int detail, const void *bytes, size_t size);

/* Both record a failure unless there is one already, and return SQL_NULL. */
int64_t sql_value_fail(struct sql_values *values, enum sql_failure_kind kind, int64_t bad);
int64_t sql_value_limit(struct sql_values *values, const char *sentence);

/* A total order that converts nothing. Values that cannot be compared sort by their kinds. */
int sql_value_order(const struct sql_values *values, int64_t a, int64_t b);
/* Gives a text the kind of the value that it meets in a comparison or a sum. Other values stay as they are. */
int64_t sql_value_adapt(struct sql_values *values, int64_t value, enum sql_kind kind);
/* Whether a value counts as true in a condition. */
bool sql_value_holds(struct sql_values *values, int64_t value);
/* The value as a text, without a change of its collation. PostgreSQL's char(n) becomes a text without its padding. */
int64_t sql_value_spell(struct sql_values *values, int64_t value);
/* An explicit CAST. */
int64_t sql_value_cast(struct sql_values *values, int64_t value, struct sql_type type);

/* sql_storage.c: applies type.storage to `value`, which is the conversion of `given` to the type, and not NULL. */
int64_t sql_storage_fit(struct sql_values *values, int64_t given, int64_t value, struct sql_type type);

/* sql_spelling.c: whether a server may read a text that ccsim cannot. */
bool sql_spelling_may_be_number(enum sql_dialect dialect, const char *text, struct sql_type type);
bool sql_spelling_may_be_time(enum sql_dialect dialect, const char *text);

/* sql_enum.c. Positions count from 1. */
int64_t sql_enum_position(const struct sql_values *values, int64_t value);
const char *sql_enum_label(const struct sql_values *values, int64_t value);
int64_t sql_enum_convert(struct sql_values *values, int64_t value, struct sql_type type);
/* What `value` counts as in a comparison with `other`. At least one is an enum, and none is NULL. */
int64_t sql_enum_adapt(struct sql_values *values, int64_t value, int64_t other);

/* sql_document.c. No argument is NULL. */
int64_t sql_document_convert(struct sql_values *values, int64_t value);
/* What a value counts as in a comparison with a document. In MySQL, a text is a JSON string. */
int64_t sql_document_adapt(struct sql_values *values, int64_t value);
int sql_document_compare(const char *a, const char *b);
static inline bool sql_is_json(const struct sql_values *values, int64_t value) {
    return sql_kind_of(values, value) == SQL_OPAQUE && sql_object_of(values, value)->detail == SQL_FORM_JSON;
}

/* sql_collation.c: the order of two texts, UUIDs or opaque values. */
int sql_collation_compare(const struct sql_values *values, const struct sql_object *a, const struct sql_object *b);
/* Whether the next characters are equal without their case, as for LIKE. It moves both pointers on. */
bool sql_collation_match(const struct sql_values *values, int collation, const char **x, const char **y);
size_t sql_collation_unpadded(const struct sql_object *text); /* the size without the blanks at the end */
/* The place of an ASCII character in a collation that ignores case. It is below 128, and 0 only for the zero byte. */
int sql_collation_weigh(enum sql_dialect dialect, int collation, char c);
static inline int sql_collation_of(enum sql_dialect dialect, struct sql_type type) {
    bool overrides_case = type.kind == SQL_TEXT && type.keeps_case && sql_ignores_case(dialect);
    return overrides_case ? type.collation | SQL_KEEPS_CASE : type.collation;
}
/* Whether a comparison ignores case, and whether it ignores the blanks at the end. */
static inline bool sql_collation_folds(enum sql_dialect dialect, int kind, int collation) {
    return kind == SQL_TEXT && sql_ignores_case(dialect) && (collation & SQL_KEEPS_CASE) == 0;
}
static inline bool sql_collation_pads(enum sql_dialect dialect, int kind, int collation) {
    if (kind != SQL_TEXT) {
        return false;
    }
    bool pads_by_default = sql_pads_texts(dialect);
    return (collation & SQL_OTHER_PADDING) != 0 ? !pads_by_default : pads_by_default;
}

/* Returns -1, 0 or 1 if `a` is below, equal to or above `b`. It has no branch that a sort could mispredict. */
static inline int sql_integer_order(int64_t a, int64_t b) { return (a > b) - (a < b); }

/* Texts are UTF-8. */
static inline bool sql_chars_are_ascii(char a, char b) { return ((a | b) & 0x80) == 0; }
static inline bool sql_char_is_ascii(char c) { return (c & 0x80) == 0; }
static inline char sql_char_lower(char c) { return (char)(c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c); }
static inline bool sql_char_is_digit(char c) { return c >= '0' && c <= '9'; }
static inline bool sql_char_is_letter(char c) { return sql_char_lower(c) >= 'a' && sql_char_lower(c) <= 'z'; }
static inline const char *sql_skip_blanks(const char *at) {
    while (*at == ' ' || (*at >= '\t' && *at <= '\r')) {
        at++;
    }
    return at;
}
static inline const char *sql_skip_sign(const char *at) { return *at == '-' || *at == '+' ? at + 1 : at; }
/* The offset that lies `count` characters behind `offset`, at most the text's size. */
size_t sql_object_skip(const struct sql_object *text, size_t offset, int64_t count);
int64_t sql_object_characters(const struct sql_object *text);

#endif
