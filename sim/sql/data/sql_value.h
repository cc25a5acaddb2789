/* sql_value.h - the values of SQL. Each is one int64: an integer, NULL, or the handle of an interned object.
 *
 * The objects are texts, decimals, dates, timestamps, intervals, UUIDs, opaque values and tuples. Objects with the same
 * content have the same handle, and never change. A boolean is the integer 0 or 1. The lowest 2^32 numbers are NULL
 * and the handles, so an integer in that range is stored as a decimal. */
#ifndef CCSIM_SQL_DATA_SQL_VALUE_H
#define CCSIM_SQL_DATA_SQL_VALUE_H

#include <stddef.h>

#include "sim/sql/data/sql_dialect.h"
#include "sim/sql/data/sql_failure.h"

#define SQL_NULL INT64_MIN

/* The order is a rank: a mix of kinds, as in coalesce(1, 0.5), has the highest of them. Values that cannot be compared
 * also sort in this order. */
enum sql_kind {
    SQL_UNKNOWN, /* the kind of NULL, and of an expression whose kind shows only when it is evaluated */
    SQL_INTEGER,
    SQL_BOOLEAN,
    SQL_DECIMAL, /* also float and double */
    SQL_TEXT,
    SQL_DATE,
    SQL_TIMESTAMP,
    SQL_INTERVAL,
    SQL_UUID,
    SQL_OPAQUE, /* such as JSON: it can be stored, returned and tested for equality */
    SQL_TUPLE,
    SQL_ENUM /* only values have this kind. The type of an enum is SQL_TEXT with `labels` */
};

static_assert(SQL_UNKNOWN == 0 && SQL_INTEGER < SQL_DECIMAL && SQL_BOOLEAN < SQL_DECIMAL && SQL_DECIMAL < SQL_TEXT &&
                  SQL_DATE < SQL_TIMESTAMP,
              "a higher kind can hold the values of a lower one");

/* Tells apart the types that share a kind. */
enum sql_type_form {
    SQL_FORM_PLAIN,
    SQL_FORM_TIME,       /* an interval that is a time of day */
    SQL_FORM_ZONELESS,   /* a timestamp that ignores the offset in a text */
    SQL_FORM_JSON,       /* an opaque value that is stored in a normal spelling */
    SQL_FORM_JSON_TEXT,  /* an opaque value that is JSON, and keeps its spelling: PostgreSQL's json */
    SQL_FORM_ZONED_TIME, /* an opaque value that is PostgreSQL's timetz */
    SQL_FORM_BIT         /* an integer that is a string of `bits` bits */
};

/* A further rule for the values that a column stores (sql_storage.c). It does not affect comparisons. */
enum sql_storage {
    SQL_STORES_ANY,
    SQL_STORES_UNIX_TIME, /* MySQL's TIMESTAMP */
    SQL_STORES_YEAR,
    SQL_STORES_BYTES,       /* at most `bytes` of them */
    SQL_STORES_FIXED_BYTES, /* MySQL's BINARY(n) */
    SQL_STORES_SHORT_FLOAT,
    SQL_STORES_MONEY,
    SQL_STORES_JSON,    /* MariaDB tests the text with a CHECK */
    SQL_STORES_OWN_KIND /* a column of SQLite's STRICT tables */
};

/* How the collation of a text differs from the product's default. */
enum {
    SQL_KEEPS_CASE = 1,       /* case matters. A type stores this flag in `keeps_case` */
    SQL_OTHER_PADDING = 2,    /* the opposite of sql_pads_texts, as for PostgreSQL's char(n) */
    SQL_OTHER_LETTERS = 4,    /* the collation's rules for letters beyond ASCII are not modelled */
    SQL_OTHER_PUNCTUATION = 8 /* Unicode's order of punctuation in MariaDB, or the order of the codes in MySQL */
};

/* Apart from the kind, 0 means no restriction. */
struct sql_type {
    enum sql_kind kind;
    uint8_t bits;      /* an integer's width */
    bool is_unsigned;  /* only for numbers */
    bool keeps_case;   /* a binary or case-sensitive collation, where the default ignores case */
    uint8_t collation; /* the flags from SQL_OTHER_PADDING on */
    bool is_fixed;     /* char(n) */
    bool is_float;     /* the server would store this decimal in binary */
    bool has_scale;    /* a decimal or a timestamp is rounded to `scale` digits behind the point */
    uint8_t scale;
    uint8_t form;    /* enum sql_type_form */
    uint8_t storage; /* enum sql_storage */
    uint16_t bytes;
    uint32_t length; /* the most characters of a text, or digits of a decimal */
    int64_t labels;  /* the labels of an enum, as a tuple of texts that is never freed */
    int64_t members; /* the members of MySQL's SET, as such a tuple. The values of a SET are texts */
};

/* The form of the type json or jsonb. MariaDB's JSON is a plain text. */
static inline uint8_t sql_document_form(enum sql_dialect dialect, bool is_jsonb) {
    bool is_normal = dialect == SQL_MYSQL || (is_jsonb && dialect != SQL_MARIADB);
    if (is_normal) {
        return SQL_FORM_JSON;
    }
    return sql_has_postgres_values(dialect) ? SQL_FORM_JSON_TEXT : SQL_FORM_PLAIN;
}

/* What MySQL and MariaDB do with a division by zero, and with a text that is not a number. */
enum sql_strictness {
    SQL_LAX,    /* the results are NULL, and the number at the start of the text */
    SQL_STRICT, /* both fail */
    SQL_ADJUSTS /* INSERT IGNORE: as SQL_LAX, and a column of numbers also accepts such a text */
};

/* How long an object lives, from shortest to longest. A collection frees the unused objects. */
enum sql_liveness { SQL_UNUSED, SQL_USED, SQL_PERMANENT };

/* The times that a statement sees, in nanoseconds since the start of the clock. */
struct sql_clock {
    int64_t transaction_ns, statement_ns; /* when each began */
    int64_t present_ns;
};

/* The interned objects. An operation that fails returns SQL_NULL, and sets `failure` unless it is set already. */
struct sql_values {
    enum sql_dialect dialect;
    enum sql_strictness strictness; /* of the running statement */
    struct sql_clock clock;         /* of the running statement */
    /* The date and time at which the clock starts, counted from the year 1. It is 0 if the file does not set it. */
    int64_t start_us;
    int64_t lowest_maxvalue; /* among the file's sequences, or 0. It only decides on a note */
    struct sql_failure failure;
    bool may_be_uncomputed; /* a program has a call that ccsim does not compute (sql_uncomputed.h) */
    const char *clause;     /* names the clause that is being computed, in case it needs such a value; or NULL */
    struct sql_objects *objects;
    /* Interning raises the liveness of an object to at least this. Trees and programs need SQL_PERMANENT, the
     * default. */
    enum sql_liveness use;
    size_t bytes;            /* the memory that the objects and the labels of keys use */
    uint64_t sweeps;         /* a handle keeps its meaning until this count changes */
    uint8_t weights[2][256]; /* sql_collation_weigh of each byte, without and with SQL_OTHER_PUNCTUATION */
};

void sql_values_init(struct sql_values *values, enum sql_dialect dialect);
void sql_values_free(struct sql_values *values);

/* The steps of a collection: all objects become unused; interning and sql_value_keep mark them as used; the sweep frees
 * the objects that are still unused and in no used tuple. Their handles are then given to new objects. */
void sql_values_unmark(struct sql_values *values);
void sql_value_keep(struct sql_values *values, int64_t value); /* accepts any number */
void sql_values_sweep(struct sql_values *values);

/* Flags for the ways in which a result may differ from the server's. sql_values_guess collects them, and a play
 * prints a note for each. */
enum {
    SQL_GUESSES_LETTERS = 1,
    SQL_GUESSES_FLOATS = 2,
    SQL_GUESSES_BYTEA = 4,
    SQL_GUESSES_CACHE = 32,
    SQL_GUESSES_ZONE = 64,
    SQL_GUESSES_START = 128
};
void sql_values_guess(const struct sql_values *values, unsigned guess);
unsigned sql_values_guesses(const struct sql_values *values);
/* Collects the note for a difference that has no flag. The sentence is not copied. */
void sql_values_note(const struct sql_values *values, const char *sentence);
const char *sql_values_note_at(const struct sql_values *values, size_t position); /* NULL behind the last */

static inline bool sql_is_integer(int64_t value) { return value >= INT64_MIN + (INT64_C(1) << 32); }
static inline bool sql_is_true(int64_t value) { return value != 0 && value != SQL_NULL; }
static inline bool sql_kind_is_number(enum sql_kind kind) {
    return kind == SQL_INTEGER || kind == SQL_BOOLEAN || kind == SQL_DECIMAL;
}
static inline bool sql_kind_is_moment(enum sql_kind kind) { return kind == SQL_DATE || kind == SQL_TIMESTAMP; }

enum sql_kind sql_kind_of(const struct sql_values *values, int64_t value); /* never SQL_BOOLEAN */

int64_t sql_text(struct sql_values *values, const char *bytes, size_t length);
const char *sql_text_of(const struct sql_values *values, int64_t text); /* terminated; it never moves */
/* A literal such as 12, 1.50 or 2e3. */
int64_t sql_number(struct sql_values *values, const char *bytes, size_t length);
int64_t sql_tuple(struct sql_values *values, const int64_t *items, size_t count);
const int64_t *sql_tuple_of(const struct sql_values *values, int64_t tuple, size_t *count); /* tuples never move */

/* Returns a negative number, 0 or a positive number. NULL equals NULL, and sorts as in the dialect's indexes. A text
 * that meets another kind is converted to it. */
int sql_compare(struct sql_values *values, int64_t a, int64_t b);
/* Abbreviates a text, as PostgreSQL does in a sort. Any other value gives 0. If two abbreviations differ only in their
 * lowest SQL_ABBREVIATED_BITS, their order is that of sql_compare. */
enum { SQL_ABBREVIATED_BITS = 56 };
int64_t sql_abbreviate(const struct sql_values *values, int64_t value);
/* Converts a value as a column of this type stores it. */
int64_t sql_convert(struct sql_values *values, int64_t value, struct sql_type type);
/* The value of an enum that has this label, or in MySQL this position. Returns SQL_NULL, but does not fail, if there is
 * none. */
int64_t sql_enum_find(struct sql_values *values, int64_t value, struct sql_type type);
/* Adds the value as the product's client prints it. `kind` tells booleans from integers. NULL adds nothing. */
void sql_value_add(const struct sql_values *values, int64_t value, enum sql_kind kind, struct text *out);
/* Adds the value as a literal: NULL, 40, 'ada'. */
void sql_literal_add(const struct sql_values *values, int64_t value, enum sql_kind kind, struct text *out);

#endif
