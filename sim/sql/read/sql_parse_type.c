/* sql_parse_type.c - parses types and collations. */
#include <string.h>
#include <sys/param.h>

#include "sim/sql/read/sql_grammar.h"

static const struct {
    const char *phrase;
    struct sql_type type;
} types[] = {
    {"int|integer|int4|serial4|serial", {.kind = SQL_INTEGER, .bits = 32}},
    {"bigint|int8|bigserial|serial8|oid|signed integer|signed", {.kind = SQL_INTEGER, .bits = 64}},
    {"unsigned integer|unsigned", {.kind = SQL_INTEGER, .bits = 64, .is_unsigned = true}},
    {"smallint|int2|smallserial|serial2|year", {.kind = SQL_INTEGER, .bits = 16}},
    {"mediumint", {.kind = SQL_INTEGER, .bits = 24}},
    {"tinyint", {.kind = SQL_INTEGER, .bits = 8}},
    {"bit varying|varbit", {.kind = SQL_INTEGER, .form = SQL_FORM_BIT}},
    {"bit", {.kind = SQL_INTEGER, .bits = 1, .is_unsigned = true, .form = SQL_FORM_BIT}},
    {"boolean|bool", {.kind = SQL_BOOLEAN}},
    {"decimal|numeric|number|dec", {.kind = SQL_DECIMAL}},
    {"double precision|double|float|float4|float8|real|binary_double", {.kind = SQL_DECIMAL, .is_float = true}},
    {"money|smallmoney", {.kind = SQL_DECIMAL, .has_scale = true, .scale = 2, .storage = SQL_STORES_MONEY}},
    {"character varying|char varying|varchar|varchar2|nvarchar|nvarchar2|text|tinytext|"
     "mediumtext|longtext|ntext|clob|name|enum|set",
     {.kind = SQL_TEXT}},
    {"character|char|nchar|bpchar", {.kind = SQL_TEXT, .is_fixed = true}},
    {"bytea|blob|tinyblob|mediumblob|longblob|binary|varbinary|raw", {.kind = SQL_TEXT, .keeps_case = true}},
    {"date", {.kind = SQL_DATE}},
    {"timestamp|timestamptz|datetime|datetime2|smalldatetime|datetimeoffset", {.kind = SQL_TIMESTAMP}},
    {"interval", {.kind = SQL_INTERVAL}},
    {"time|timetz", {.kind = SQL_INTERVAL, .form = SQL_FORM_TIME}},
    {"jsonb|json", {.kind = SQL_OPAQUE, .form = SQL_FORM_JSON}},
    {"uuid|uniqueidentifier", {.kind = SQL_UUID}},
    {"xml|inet|inet6|cidr|macaddr|tsvector|hstore|point|polygon|geometry|geography|vector|"
     "int4range|int8range|numrange|daterange|tsrange|tstzrange|ltree|image",
     {.kind = SQL_OPAQUE}}};

/* SQLite takes any words as a type, and looks for these substrings in them. */
static struct sql_type read_affinity(struct sql_parser *parser, const char *name) {
    SCOPED_TEXT(words);
    text_add(&words, "%s", name);
    while (sql_sees_name(parser) && !sql_sees(parser, "collate|generated")) {
        text_add(&words, " %s", sql_read_word(parser));
    }
    if (sql_sees(parser, "(")) {
        sql_skip_brackets(parser);
    }

    const char *all = sql_lower_case(sql_arena_string(parser->arena, text_string(&words), words.length));
    if (strstr(all, "int") != NULL) {
        return (struct sql_type){.kind = SQL_INTEGER};
    }
    if (strstr(all, "char") != NULL || strstr(all, "clob") != NULL || strstr(all, "text") != NULL) {
        return (struct sql_type){.kind = SQL_TEXT};
    }
    if (strstr(all, "blob") != NULL || strcmp(all, "any") == 0) {
        return (struct sql_type){.kind = SQL_OPAQUE};
    }
    return (struct sql_type){.kind = SQL_DECIMAL};
}

static void read_user_type(struct sql_parser *parser, struct sql_column_definition *column) {
    static const char *const common[] = {"integer", "bigint", "smallint", "boolean",   "numeric",  "decimal", "varchar",
                                         "text",    "serial", "date",     "timestamp", "datetime", "uuid"};
    struct sql_place place = parser->at->place;
    if (!sql_sees_name(parser)) {
        sql_expected(parser, "a type");
    }
    const char *name = sql_read_label(parser);

    sql_enum_use(parser, name, column);
    bool is_enum = column->type.kind != SQL_UNKNOWN;
    if (is_enum) {
        return;
    }
    if (parser->running == SQL_SQLITE || parser->written == SQL_SQLITE) {
        column->type = read_affinity(parser, name);
        return;
    }

    char buffer[64];
    const char *suggestion = text_suggestion(buffer, sizeof buffer, name, common, sizeof common / sizeof *common);
    if (*suggestion != '\0') {
        sql_stop_as(parser, SQL_MISTAKE_UNREAD, place, "ccsim does not model the type %.40s%s", name, suggestion);
    } else {
        sql_stop_unmodelled(parser, place, "ccsim does not model the type %.40s; write a common type, such as text",
                            name);
    }
}

int64_t sql_read_size(struct sql_parser *parser, int64_t max) {
    struct sql_place place = parser->at->place;
    int64_t size = sql_read_integer(parser);
    if (size < 0 || size > max) {
        sql_stop_unmodelled(parser, place, "this size is out of range: ccsim models 0 to %lld", (long long)max);
        return 0;
    }
    return size;
}

enum { PRECISION_MAX = 1000, SECOND_DIGITS_MAX = 9, FIXED_LENGTH_MAX = 10485760 };

/* Returns the labels of an ENUM or a SET as a tuple. */
static int64_t read_labels(struct sql_parser *parser) {
    struct sql_names labels = {0};
    do {
        const char *label = sql_read_label(parser);
        sql_push(parser->arena, &labels, label);
    } while (sql_accept(parser, ","));
    return sql_enum_type(parser, &labels).labels;
}

static void read_precision_and_scale(struct sql_parser *parser, struct sql_type *type) {
    if (!sql_accept(parser, "*")) {
        type->length = (uint32_t)sql_read_size(parser, PRECISION_MAX);
    }
    type->has_scale = true;
    if (sql_accept(parser, ",")) {
        type->scale = (uint8_t)sql_read_size(parser, UINT8_MAX);
    }
}

/* What follows the name of a type in brackets. */
static void read_type_arguments(struct sql_parser *parser, const struct sql_token *name,
                                struct sql_column_definition *column) {
    struct sql_type *type = &column->type;
    bool is_float_with_scale = type->is_float && sql_token_is(sql_peek(parser, 1), ",");

    if (sql_token_is(name, "enum")) {
        type->labels = read_labels(parser);
    } else if (sql_token_is(name, "set")) {
        type->members = read_labels(parser);
    } else if (type->form == SQL_FORM_BIT) {
        int64_t bits = sql_read_size(parser, INT32_MAX);
        type->bits = (uint8_t)MIN(bits, 64);
    } else if (sql_is_innodb(parser->running) && sql_phrase_at(name, "binary|varbinary") && !sql_sees(parser, "max")) {
        type->storage = sql_token_is(name, "binary") ? SQL_STORES_FIXED_BYTES : SQL_STORES_BYTES;
        type->bytes = (uint16_t)sql_read_size(parser, UINT16_MAX);
    } else if (sql_phrase_at(name, "decimal|numeric|number|dec") || is_float_with_scale) {
        read_precision_and_scale(parser, type);
    } else if (type->kind == SQL_TIMESTAMP || type->form == SQL_FORM_TIME) {
        type->has_scale = true;
        type->scale = (uint8_t)sql_read_size(parser, SECOND_DIGITS_MAX);
    } else if (type->kind == SQL_TEXT && !type->keeps_case) {
        if (!sql_accept(parser, "max")) {
            type->length = (uint32_t)sql_read_size(parser, type->is_fixed ? FIXED_LENGTH_MAX : UINT32_MAX);
        }
        sql_accept(parser, "char|byte");
    } else {
        /* The arguments of all other types are ignored. For interval(6), that changes nothing. */
        bool keeps_microseconds = parser->at->length == 1 && *parser->at->start == '6';
        if (type->kind == SQL_INTERVAL && !keeps_microseconds) {
            sql_values_note(parser->file->values, "ccsim does not round an interval to the precision of its type");
        }
        parser->at--; /* back to the opening bracket */
        sql_skip_brackets(parser);
        return;
    }
    sql_expect(parser, ")");
}

/* The bits of type->collation say how a collation of MySQL or MariaDB differs from the product's default. */
void sql_set_collation(const struct sql_parser *parser, const char *name, struct sql_type *type) {
    bool is_binary = strcmp(name, "binary") == 0;
    type->keeps_case = is_binary || strstr(name, "_bin") != NULL || strstr(name, "_cs") != NULL;
    if (!sql_is_innodb(parser->running) || type->kind != SQL_TEXT) {
        return;
    }

    /* A collation ignores blanks at the end, except for `binary` and those with 0900 or nopad in their names. */
    bool pads = !is_binary && strstr(name, "_0900_") == NULL && strstr(name, "_nopad_") == NULL;
    bool default_pads = sql_pads_texts(parser->running);
    type->collation = pads == default_pads ? 0 : SQL_OTHER_PADDING;
    if (type->keeps_case) {
        return;
    }

    bool follows_unicode =
        strstr(name, "_0900_") != NULL || strstr(name, "_unicode_") != NULL || strstr(name, "_uca") != NULL;
    bool default_follows_unicode = parser->running == SQL_MYSQL;
    if (follows_unicode != default_follows_unicode) {
        type->collation |= SQL_OTHER_PUNCTUATION;
    }

    /* ccsim models the letters beyond ASCII for only one family of collations. */
    const char *known_family = parser->running == SQL_MYSQL && !pads ? "mb4_0900_ai_ci" : "_general_";
    bool is_utf8 = strstr(name, "utf8") == name;
    if (!is_utf8 || strstr(name, known_family) == NULL) {
        type->collation |= SQL_OTHER_LETTERS;
    }
}

void sql_read_charset(struct sql_parser *parser, struct sql_type *type) {
    const char *name = sql_read_word(parser);
    if (strcmp(name, "utf8mb4") == 0 && parser->running == SQL_MYSQL) {
        name = "utf8mb4_0900_ai_ci";
    } else if (strstr(name, "utf8") == name) {
        name = "utf8_general_ci";
    }
    sql_set_collation(parser, name, type);
}

static void set_mysql_range(const struct sql_parser *parser, const struct sql_token *name, struct sql_type *type) {
    bool has_size = name != parser->last && sql_token_is(name + 1, "(");
    if (sql_token_is(name, "timestamp") && parser->at->kind != SQL_TOKEN_STRING) { /* a literal is a DATETIME */
        type->storage = SQL_STORES_UNIX_TIME;
    } else if (sql_token_is(name, "year")) {
        type->storage = SQL_STORES_YEAR;
        type->is_unsigned = true;
    } else if (sql_phrase_at(name, "tinytext|tinyblob|text|blob") && !has_size) {
        type->storage = SQL_STORES_BYTES;
        type->bytes = sql_phrase_at(name, "text|blob") ? UINT16_MAX : UINT8_MAX;
    } else if (sql_phrase_at(name, "decimal|numeric|dec") && !has_size) {
        type->length = 10;
    } else if (sql_token_is(name, "float")) {
        type->storage = SQL_STORES_SHORT_FLOAT;
    } else if (sql_token_is(name, "json") && parser->running == SQL_MARIADB) {
        type->storage = SQL_STORES_JSON;
    }
}

static void adapt_to_innodb(const struct sql_parser *parser, const struct sql_token *name, struct sql_type *type) {
    if (type->kind == SQL_BOOLEAN) {
        *type = (struct sql_type){.kind = SQL_INTEGER, .bits = 8};
    }
    if (type->kind == SQL_TIMESTAMP || type->form == SQL_FORM_TIME || sql_phrase_at(name, "decimal|numeric|dec")) {
        type->has_scale = true; /* the default scale is 0 */
    }
    if (sql_token_is(name, "serial")) {
        type->bits = 64;
    }
    if (sql_is_innodb(parser->written)) {
        set_mysql_range(parser, name, type);
    }
}

/* The same name means different things in different products. parser->written is the dialect of the file, and
 * parser->running that of the product that runs it. */
static void adapt_type(const struct sql_parser *parser, const struct sql_token *name, struct sql_type *type) {
    bool is_binary_string = type->keeps_case;
    if (is_binary_string) {
        sql_set_collation(parser, "binary", type);
    } else if (type->is_fixed && !sql_ignores_case(parser->running)) {
        /* char(n) ignores blanks at the end, unlike the other texts of this product. */
        type->collation = SQL_OTHER_PADDING;
    }

    if (type->form == SQL_FORM_BIT && !sql_is_innodb(parser->running) && parser->written != SQL_POSTGRES) {
        /* As in SQL Server, this bit is a number, not a string of bits. */
        *type = (struct sql_type){.kind = SQL_INTEGER};
    }
    if (type->form == SQL_FORM_JSON) {
        type->form = sql_document_form(parser->running, sql_token_is(name, "jsonb"));
    }

    bool is_single_character = type->is_fixed && type->length == 0 && !sql_token_is(name, "bpchar");
    if (parser->running == SQL_SQLITE) {
        /* SQLite ignores sizes, has no booleans, and stores decimals in binary. */
        *type = (struct sql_type){.kind = type->kind == SQL_BOOLEAN ? SQL_INTEGER : type->kind,
                                  .labels = type->labels,
                                  .is_float = type->kind == SQL_DECIMAL};
    } else if (sql_is_innodb(parser->running)) {
        adapt_to_innodb(parser, name, type);
    } else if (parser->running == SQL_POSTGRES && sql_phrase_at(name, "real|float4")) {
        type->storage = SQL_STORES_SHORT_FLOAT;
    } else if (parser->written == SQL_POSTGRES && is_single_character) {
        type->length = 1;
    } else if (parser->written == SQL_SQLSERVER) {
        type->is_unsigned |= sql_token_is(name, "tinyint");
    } else if (parser->written == SQL_ORACLE) {
        /* Oracle's integers have no width in bits, and its DATE includes the time of day. */
        type->bits = 0;
        if (type->kind == SQL_DATE) {
            type->kind = SQL_TIMESTAMP;
        }
    }
}

/* SQL Server's scripts quote types, and so does pg_dump with --quote-all-identifiers. */
static bool is_quoted_type(const struct sql_parser *parser, const struct sql_token *name) {
    if (name->kind != SQL_TOKEN_NAME) {
        return false;
    }
    if (*name->start == '[') {
        return true;
    }

    const char *text = sql_token_text(parser->arena, name, parser->written);
    bool is_plain = *text != '\0' && text[strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789")] == '\0';
    return is_plain && sql_enum_named(parser->file, text) == NULL;
}

/* Reads the name of a type of `types`. The result has the kind SQL_UNKNOWN for any other name. */
static struct sql_type accept_known_type(struct sql_parser *parser) {
    if (parser->running == SQL_SQLITE && sql_sees(parser, "unsigned big|unsigned int")) {
        return (struct sql_type){0}; /* read_affinity takes all of its words */
    }
    for (size_t i = 0; i < sizeof types / sizeof *types; i++) {
        if (sql_accept(parser, types[i].phrase)) {
            return types[i].type;
        }
    }
    return (struct sql_type){0};
}

void sql_read_type(struct sql_parser *parser, struct sql_column_definition *column) {
    if (sql_token_is(sql_peek(parser, 1), ".")) {
        parser->at += 2; /* its schema */
    }
    const struct sql_token *name = parser->at;
    if (is_quoted_type(parser, name)) {
        size_t position = (size_t)(name - parser->tokens);
        parser->tokens[position] = sql_token_unquoted(name);
    }

    column->is_serial = sql_sees(parser, "serial|bigserial|smallserial|serial2|serial4|serial8");
    /* In SQLite, a primary key numbers itself only if its type is spelt INTEGER. */
    column->is_rowid = sql_sees(parser, "integer");
    column->type = accept_known_type(parser);
    if (column->type.kind == SQL_UNKNOWN) {
        read_user_type(parser, column);
    } else if (sql_accept(parser, "(")) {
        read_type_arguments(parser, name, column);
    }

    sql_accept(parser, "day to second|hour to second|year to month");
    bool has_zone = sql_accept(parser, "with time zone|with local time zone") || sql_token_is(name, "timetz");
    sql_accept(parser, "without time zone|signed");
    if (has_zone && column->type.form == SQL_FORM_TIME) {
        column->type = (struct sql_type){.kind = SQL_OPAQUE, .form = SQL_FORM_ZONED_TIME};
    } else if (!has_zone && sql_token_is(name, "timestamp") && sql_has_postgres_values(parser->running)) {
        column->type.form = SQL_FORM_ZONELESS;
    }

    while (sql_accept(parser, "unsigned|zerofill")) {
        column->type.is_unsigned = true;
        if (sql_token_is(parser->at - 1, "zerofill")) {
            sql_values_note(parser->file->values,
                            "ccsim ignores ZEROFILL, so a number gets no leading zeros as a text");
        }
    }

    adapt_type(parser, name, &column->type);
    if (column->type.kind == SQL_TEXT && !column->type.keeps_case) {
        /* A text inherits the default collation of its table. */
        column->type.keeps_case = parser->table_text.keeps_case;
        column->type.collation |= parser->table_text.collation;
    }

    while (sql_accept(parser, "[ ]|array")) {
        column->element = sql_arena_copy(parser->arena, &column->type, sizeof column->type);
        column->type = (struct sql_type){.kind = SQL_OPAQUE};
    }
    if (sql_accept(parser, "character set|charset")) {
        sql_read_charset(parser, &column->type);
    }
}

void sql_read_collation(struct sql_parser *parser, struct sql_type *type) {
    struct sql_place place = parser->at->place;
    const char *name = sql_read_word(parser);
    if (sql_accept(parser, ".")) {
        name = sql_read_word(parser);
    }

    bool ignores_case = strstr(name, "_ci") != NULL || strcmp(name, "nocase") == 0;
    if (ignores_case && parser->running == parser->written && !sql_ignores_case(parser->running)) {
        sql_stop_unmodelled(parser, place, "ccsim does not model the collation %.40s", name);
    }
    sql_set_collation(parser, name, type);
}
