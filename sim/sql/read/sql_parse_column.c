/* sql_parse_column.c - parses types, columns, constraints and the keys of indexes.
 *
 * A constraint inside a column, such as `id int PRIMARY KEY`, is stored like one that follows the column. So
 * sim/sql/define handles both spellings with the same code. */
#include <string.h>

#include "sim/sql/read/sql_grammar.h"

/* ---- Types ---- */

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
    struct text words = {0};
    text_add(&words, "%s", name);
    while (sql_sees_name(parser) && !sql_sees(parser, "collate|generated")) {
        text_add(&words, " %s", sql_read_word(parser));
    }
    if (sql_sees(parser, "(")) {
        sql_skip_brackets(parser);
    }
    const char *all = sql_lower_case(sql_arena_string(parser->arena, text_string(&words), words.length));
    text_free(&words);
    bool is_text = strstr(all, "char") != NULL || strstr(all, "clob") != NULL || strstr(all, "text") != NULL;
    return (struct sql_type){.kind = strstr(all, "int") != NULL                               ? SQL_INTEGER
                                     : is_text                                                ? SQL_TEXT
                                     : strstr(all, "blob") != NULL || strcmp(all, "any") == 0 ? SQL_OPAQUE
                                                                                              : SQL_DECIMAL};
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
    if (column->type.kind == SQL_UNKNOWN && (parser->running == SQL_SQLITE || parser->written == SQL_SQLITE)) {
        column->type = read_affinity(parser, name);
    } else if (column->type.kind == SQL_UNKNOWN) {
        char hint[64];
        const char *meant = text_suggestion(hint, sizeof hint, name, common, sizeof common / sizeof *common);
        enum sql_mistake_kind kind = *meant != '\0' ? SQL_MISTAKE_UNREAD : SQL_MISTAKE_UNMODELLED;
        sql_stop_as(parser, kind, place, "ccsim does not model the type %.40s%s", name,
                    *meant != '\0' ? meant : "; write a common type, such as text");
    }
}

static int64_t read_size(struct sql_parser *parser, int64_t most) {
    struct sql_place place = parser->at->place;
    int64_t size = sql_read_integer(parser);
    if (size < 0 || size > most) {
        sql_stop_unmodelled(parser, place, "this size is out of range: ccsim models 0 to %lld", (long long)most);
        return 0;
    }
    return size;
}

/* What follows the name of a type in brackets. */
static void read_type_arguments(struct sql_parser *parser, const struct sql_token *name,
                                struct sql_column_definition *column) {
    struct sql_type *type = &column->type;
    if (sql_phrase_at(name, "enum|set")) {
        struct sql_names labels = {0};
        do {
            const char *label = sql_read_label(parser);
            sql_push(parser->arena, &labels, label);
        } while (sql_accept(parser, ","));
        *(sql_token_is(name, "set") ? &type->members : &type->labels) = sql_enum_type(parser, &labels).labels;
    } else if (type->form == SQL_FORM_BIT) {
        int64_t bits = read_size(parser, INT32_MAX);
        type->bits = (uint8_t)(bits < 64 ? bits : 64);
    } else if (sql_is_innodb(parser->running) && sql_phrase_at(name, "binary|varbinary") && !sql_sees(parser, "max")) {
        type->storage = sql_token_is(name, "binary") ? SQL_STORES_FIXED_BYTES : SQL_STORES_BYTES;
        type->bytes = (uint16_t)read_size(parser, UINT16_MAX);
    } else if (sql_phrase_at(name, "decimal|numeric|number|dec") ||
               (type->is_float && sql_token_is(sql_peek(parser, 1), ","))) {
        type->length = sql_accept(parser, "*") ? 0 : (uint32_t)read_size(parser, 1000);
        type->has_scale = true;
        type->scale = (uint8_t)(sql_accept(parser, ",") ? read_size(parser, UINT8_MAX) : 0);
    } else if (type->kind == SQL_TIMESTAMP || type->form == SQL_FORM_TIME) {
        type->has_scale = true;
        type->scale = (uint8_t)read_size(parser, 9);
    } else if (type->kind == SQL_TEXT && !type->keeps_case) {
        type->length =
            sql_accept(parser, "max") ? 0 : (uint32_t)read_size(parser, type->is_fixed ? 10485760 : UINT32_MAX);
        sql_accept(parser, "char|byte");
    } else {
        if (type->kind == SQL_INTERVAL && !sql_sees(parser, "6")) {
            sql_values_note(parser->file->values, "ccsim does not round an interval to the precision of its type");
        }
        parser->at--;
        sql_skip_brackets(parser);
        return;
    }
    sql_expect(parser, ")");
}

/* MySQL's collations ignore blanks at the end, except for `binary` and those with 0900 or nopad in their names. */
static void set_collation(const struct sql_parser *parser, const char *name, struct sql_type *type) {
    bool is_binary = strcmp(name, "binary") == 0;
    type->keeps_case = is_binary || strstr(name, "_bin") != NULL || strstr(name, "_cs") != NULL;
    if (sql_is_innodb(parser->running) && type->kind == SQL_TEXT) {
        bool pads = !is_binary && strstr(name, "_0900_") == NULL && strstr(name, "_nopad_") == NULL;
        bool is_known = strstr(name, "utf8") == name &&
                        strstr(name, parser->running == SQL_MYSQL && !pads ? "mb4_0900_ai_ci" : "_general_") != NULL;
        bool follows_unicode =
            strstr(name, "_0900_") != NULL || strstr(name, "_unicode_") != NULL || strstr(name, "_uca") != NULL;
        type->collation =
            (!type->keeps_case && follows_unicode != (parser->running == SQL_MYSQL) ? SQL_OTHER_PUNCTUATION : 0) |
            (pads != sql_pads_texts(parser->running) ? SQL_OTHER_PADDING : 0) |
            (is_known || type->keeps_case ? 0 : SQL_OTHER_LETTERS);
    }
}

void sql_read_charset(struct sql_parser *parser, struct sql_type *type) {
    const char *name = sql_read_word(parser);
    if (strcmp(name, "utf8mb4") == 0 && parser->running == SQL_MYSQL) {
        name = "utf8mb4_0900_ai_ci";
    } else if (strstr(name, "utf8") == name) {
        name = "utf8_general_ci";
    }
    set_collation(parser, name, type);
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

/* The same name means different things in different products. */
static void adapt_type(const struct sql_parser *parser, const struct sql_token *name, struct sql_type *type) {
    if (type->keeps_case) {
        set_collation(parser, "binary", type);
    } else if (type->is_fixed && !sql_ignores_case(parser->running)) {
        type->collation = SQL_OTHER_PADDING;
    }
    if (type->form == SQL_FORM_BIT && !sql_is_innodb(parser->running) && parser->written != SQL_POSTGRES) {
        *type = (struct sql_type){.kind = SQL_INTEGER};
    }
    if (type->form == SQL_FORM_JSON) {
        type->form = sql_document_form(parser->running, sql_token_is(name, "jsonb"));
    }
    if (parser->running == SQL_SQLITE) {
        *type = (struct sql_type){.kind = type->kind == SQL_BOOLEAN ? SQL_INTEGER : type->kind,
                                  .labels = type->labels,
                                  .is_float = type->kind == SQL_DECIMAL};
    } else if (sql_is_innodb(parser->running)) {
        if (type->kind == SQL_BOOLEAN) {
            *type = (struct sql_type){.kind = SQL_INTEGER, .bits = 8};
        }
        type->has_scale |=
            type->kind == SQL_TIMESTAMP || type->form == SQL_FORM_TIME || sql_phrase_at(name, "decimal|numeric|dec");
        type->bits = sql_token_is(name, "serial") ? 64 : type->bits;
        if (sql_is_innodb(parser->written)) {
            set_mysql_range(parser, name, type);
        }
    } else if (parser->running == SQL_POSTGRES && sql_phrase_at(name, "real|float4")) {
        type->storage = SQL_STORES_SHORT_FLOAT;
    } else if (parser->written == SQL_POSTGRES && type->is_fixed && type->length == 0 &&
               !sql_token_is(name, "bpchar")) {
        type->length = 1;
    } else if (parser->written == SQL_SQLSERVER) {
        type->is_unsigned |= sql_token_is(name, "tinyint");
    } else if (parser->written == SQL_ORACLE) {
        type->bits = 0;
        type->kind = type->kind == SQL_DATE ? SQL_TIMESTAMP : type->kind;
    }
}

/* SQL Server's scripts quote types, and so does pg_dump with --quote-all-identifiers. */
static bool is_quoted_type(const struct sql_parser *parser, const struct sql_token *name) {
    if (name->kind != SQL_TOKEN_NAME || *name->start == '[') {
        return name->kind == SQL_TOKEN_NAME;
    }
    const char *text = sql_token_text(parser->arena, name, parser->written);
    bool is_plain = *text != '\0' && text[strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789")] == '\0';
    return is_plain && sql_enum_named(parser->file, text) == NULL;
}

void sql_read_type(struct sql_parser *parser, struct sql_column_definition *column) {
    if (sql_token_is(sql_peek(parser, 1), ".")) {
        parser->at += 2; /* its schema */
    }
    const struct sql_token *name = parser->at;
    if (is_quoted_type(parser, name)) {
        parser->tokens[name - parser->tokens] =
            (struct sql_token){SQL_TOKEN_WORD, name->start + 1, name->length - 2, name->place};
    }
    column->type = (struct sql_type){0};
    column->is_serial = sql_sees(parser, "serial|bigserial|smallserial|serial2|serial4|serial8");
    column->is_rowid = sql_sees(parser, "integer");
    bool is_free = sql_sees(parser, "unsigned big|unsigned int") && parser->running == SQL_SQLITE;
    for (size_t i = 0; !is_free && column->type.kind == SQL_UNKNOWN && i < sizeof types / sizeof *types; i++) {
        column->type = sql_accept(parser, types[i].phrase) ? types[i].type : column->type;
    }
    if (column->type.kind == SQL_UNKNOWN) {
        read_user_type(parser, column);
    } else if (sql_accept(parser, "(")) {
        read_type_arguments(parser, name, column);
    }
    sql_accept(parser, "day to second|hour to second|year to month");
    bool has_zone = sql_accept(parser, "with time zone|with local time zone");
    sql_accept(parser, "without time zone|signed");
    if ((has_zone || sql_token_is(name, "timetz")) && column->type.form == SQL_FORM_TIME) {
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
        column->type.keeps_case = parser->table_text.keeps_case;
        column->type.collation |= parser->table_text.collation;
    }
    while (sql_accept(parser, "[ ]|array")) {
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
    set_collation(parser, name, type);
}

/* ---- Constraints ---- */

static struct sql_expr *read_uncollated(struct sql_parser *parser) {
    parser->leaves_collation = true;
    struct sql_expr *expr = sql_read_operand(parser);
    parser->leaves_collation = false;
    return expr;
}

static struct sql_expr *read_bracketed(struct sql_parser *parser) {
    sql_expect(parser, "(");
    struct sql_expr *expr = sql_read_expression(parser);
    sql_expect(parser, ")");
    return expr;
}

static struct sql_expr *column_named(struct sql_parser *parser, struct sql_place place, const char *name) {
    struct sql_expr *column = sql_expr_new(parser->arena, SQL_COLUMN, place);
    column->name = name;
    return column;
}

static struct sql_expr *read_key(struct sql_parser *parser) {
    struct sql_place place = parser->at->place;
    bool is_call = sql_token_is(sql_peek(parser, 1), "(");
    if (!sql_sees_name(parser) || (is_call && sql_peek(parser, 2)->kind != SQL_TOKEN_NUMBER) ||
        sql_token_is(sql_peek(parser, 1), ".")) {
        return read_uncollated(parser);
    }
    struct sql_expr *key = column_named(parser, place, sql_read_name(parser));
    if (is_call) {
        key = sql_expr_of(parser->arena, SQL_FUNCTION, key, read_bracketed(parser));
        key->name = "left";
    }
    return key;
}

/* Returns whether the method is a B-tree or a hash. */
static bool read_method(struct sql_parser *parser) {
    if (sql_sees(parser, "using index") || !sql_accept(parser, "using") || sql_accept(parser, "btree|hash")) {
        return true;
    }
    sql_read_word(parser);
    return false;
}

static void read_index_options(struct sql_parser *parser) {
    for (;;) {
        sql_forbid(parser, "nulls not distinct", "NULLS NOT DISTINCT");
        sql_forbid(parser, "invisible|ignored", "invisible indexes");
        sql_forbid(parser, "deferrable|initially deferred", "deferrable unique constraints");
        sql_forbid(parser, "on conflict", "ON CONFLICT in a constraint");
        if (sql_accept(parser, "include|with")) {
            if (sql_accept(parser, "parser")) {
                sql_read_word(parser);
            } else {
                sql_skip_brackets(parser);
            }
        } else if (sql_accept(parser, "using index tablespace|tablespace|comment|key_block_size|algorithm|lock") ||
                   (!sql_sees(parser, "on update|on delete") && sql_accept(parser, "on"))) {
            sql_accept(parser, "=");
            sql_read_word(parser);
        } else if (!sql_accept(parser, "using btree|using hash|visible|nulls distinct|not deferrable|"
                                       "initially immediate|enable|online")) {
            return;
        }
    }
}

bool sql_read_index(struct sql_parser *parser, struct sql_constraint *index) {
    if (!read_method(parser)) {
        sql_skip_brackets(parser);
        read_index_options(parser);
        return false;
    }
    sql_forbid(parser, "using index", "a constraint that takes over an index");
    sql_forbid(parser, "nulls not distinct", "NULLS NOT DISTINCT");
    sql_expect(parser, "(");
    do {
        struct sql_expr *key = read_key(parser);
        sql_push(parser->arena, &index->keys, key);
        if (sql_accept(parser, "collate")) {
            sql_read_collation(parser, &(struct sql_type){0});
        }
        sql_forbid(parser, "without overlaps", "WITHOUT OVERLAPS");
        if (sql_sees_name(parser) && !sql_sees(parser, "nulls|autoincrement")) {
            sql_read_path(parser, NULL); /* an operator class */
        }
        bool descends = !sql_accept(parser, "asc") && sql_accept(parser, "desc");
        index->descending |= (uint64_t)descends << (index->keys.count - 1) % 64;
        index->moves_nulls |= sql_sees(parser, descends ? "nulls last" : "nulls first");
        sql_accept(parser, "nulls first|nulls last");
    } while (sql_accept(parser, ","));
    sql_expect(parser, ")");
    read_index_options(parser);
    return true;
}

static enum sql_action read_action(struct sql_parser *parser) {
    sql_forbid(parser, "set default|set null (", "SET DEFAULT, or SET NULL of some columns, in a foreign key");
    if (sql_accept(parser, "cascade")) {
        return SQL_CASCADE;
    }
    if (sql_accept(parser, "set null")) {
        return SQL_SET_NULL;
    }
    if (sql_accept(parser, "restrict")) {
        return SQL_RESTRICT;
    }
    sql_expect(parser, "no action|cascade|set null|restrict");
    return SQL_NO_ACTION;
}

static void read_reference(struct sql_parser *parser, struct sql_constraint *key) {
    key->kind = SQL_FOREIGN_KEY;
    sql_expect(parser, "references");
    key->parent = sql_read_path(parser, &key->parent_schema);
    if (sql_sees(parser, "(")) {
        sql_read_names(parser, &key->parent_columns);
    }
    for (;;) {
        if (key->keys.count > 1) {
            sql_forbid(parser, "match full", "MATCH FULL");
        }
        if (sql_accept(parser, "on delete")) {
            key->on_delete = read_action(parser);
        } else if (sql_accept(parser, "on update")) {
            key->on_update = read_action(parser);
        } else if (sql_accept(parser, "initially deferred")) {
            key->deferred = true;
        } else if (!sql_accept(parser, "match simple|match full|deferrable|not deferrable|initially immediate")) {
            return;
        }
    }
}

/* Adds the constraint, unless the words behind it say that it is not enforced. */
static void add_constraint(struct sql_parser *parser, struct sql_definition *table, struct sql_alteration alteration) {
    alteration.kind = SQL_ADD_CONSTRAINT;
    sql_accept(parser, "no inherit");
    alteration.constraint.skips_rows = sql_accept(parser, "not valid");
    sql_accept(parser, "enforced|enable");
    if (!sql_accept(parser, "not enforced")) {
        sql_push(parser->arena, &table->alterations, alteration);
    }
}

bool sql_sees_constraint(const struct sql_parser *parser) {
    if (sql_sees(parser, "constraint|primary key|unique|foreign key|check|exclude using|exclude (|fulltext key|"
                         "fulltext index|fulltext (|spatial key|spatial index")) {
        return true;
    }
    if (!sql_sees(parser, "key|index")) {
        return false;
    }
    /* KEY by_name (name) is an index, and key varchar(10) is a column. */
    const struct sql_token *next = parser->at + 1;
    if (sql_phrase_at(next, "(|using|if not exists") || sql_token_is(sql_peek(parser, 2), "using")) {
        return true;
    }
    enum sql_token_kind inside = sql_peek(parser, 3)->kind;
    return sql_token_is(sql_peek(parser, 2), "(") && inside != SQL_TOKEN_NUMBER && inside != SQL_TOKEN_STRING &&
           !sql_token_is(sql_peek(parser, 3), "max");
}

void sql_read_constraint(struct sql_parser *parser, struct sql_definition *table) {
    struct sql_alteration alteration = {.place = parser->at->place};
    struct sql_constraint *constraint = &alteration.constraint;
    if (sql_accept(parser, "constraint") && sql_sees_name(parser)) {
        constraint->name = sql_read_name(parser);
    }
    sql_forbid(parser, "exclude", "exclusion constraints");
    if (sql_accept(parser, "check")) {
        constraint->kind = SQL_CHECK;
        constraint->expr = read_bracketed(parser);
    } else if (sql_accept(parser, "foreign key")) {
        constraint->index_name = sql_sees_name(parser) ? sql_read_name(parser) : NULL;
        struct sql_names names = {0};
        sql_read_names(parser, &names);
        for (size_t i = 0; i < names.count; i++) {
            sql_push(parser->arena, &constraint->keys, column_named(parser, alteration.place, names.items[i]));
        }
        read_reference(parser, constraint);
    } else {
        bool is_tree = !sql_accept(parser, "fulltext|spatial");
        constraint->kind = sql_accept(parser, "primary key") ? SQL_PRIMARY_KEY
                           : sql_accept(parser, "unique")    ? SQL_UNIQUE_KEY
                                                             : SQL_PLAIN_INDEX;
        if (!sql_accept(parser, "key|index") && is_tree && constraint->kind == SQL_PLAIN_INDEX) {
            sql_expect(parser, "primary key|unique|foreign key|check");
        }
        sql_accept(parser, "clustered|nonclustered");
        alteration.is_optional = sql_accept(parser, "if not exists");
        if (sql_sees_name(parser) && !sql_sees(parser, "nulls not")) {
            constraint->name = sql_read_name(parser);
        }
        if (!sql_read_index(parser, constraint) || !is_tree) {
            return;
        }
    }
    add_constraint(parser, table, alteration);
}

/* ---- Columns ---- */

void sql_read_default(struct sql_parser *parser, struct sql_column_definition *column) {
    struct sql_expr *value = read_uncollated(parser);
    if (sql_is_call(value, "nextval") && value->args.count == 1) {
        column->sequence = sql_sequence_in(parser, value->args.items[0]);
    }
    column->fallback = column->sequence == NULL ? value : NULL;
}

void sql_read_sequence_options(struct sql_parser *parser, struct sql_column_definition *column) {
    for (;;) {
        struct sql_place place = parser->at->place;
        sql_forbid(parser, "cycle", "sequences with CYCLE");
        if (sql_accept(parser, "start with|start =|start")) {
            column->start = sql_read_integer(parser);
        } else if (sql_accept(parser, "increment by|increment =|increment")) {
            column->step = sql_read_integer(parser);
            if (column->step <= 0) {
                sql_stop_unmodelled(parser, place, "ccsim does not model sequences that do not ascend");
            }
        } else if (sql_accept(parser, "minvalue")) {
            int64_t least = sql_read_integer(parser);
            column->start = column->start < least ? least : column->start;
        } else if (sql_accept(parser, "sequence name")) {
            column->sequence = sql_read_path(parser, NULL);
        } else if (sql_accept(parser, "owned by")) {
            sql_read_path(parser, NULL);
        } else if (sql_accept(parser, "cache")) {
            bool is_private = sql_read_integer(parser) > 1 && parser->running == SQL_POSTGRES;
            sql_values_guess(parser->file->values, is_private ? SQL_GUESSES_CACHE : 0);
        } else if (sql_accept(parser, "maxvalue")) {
            int64_t most = 0;
            if (text_parse_integer(sql_read_word(parser), &most) && most < INT32_MAX) {
                sql_values_note(parser->file->values, "ccsim ignores the MAXVALUE of a sequence");
            }
        } else if (sql_accept(parser, "as|engine =")) {
            sql_read_word(parser);
        } else if (!sql_accept(parser,
                               "no minvalue|no maxvalue|no cycle|nocycle|nocache|noorder|nominvalue|nomaxvalue")) {
            return;
        }
    }
}

void sql_read_identity(struct sql_parser *parser, struct sql_column_definition *column) {
    column->is_always = sql_sees(parser, "always");
    sql_expect(parser, "always|by default");
    sql_accept(parser, "on null");
    sql_expect(parser, "as identity");
    column->is_serial = true;
    if (sql_accept(parser, "(")) {
        sql_read_sequence_options(parser, column);
        sql_expect(parser, ")");
    }
}

/* Returns false if no property of the column itself follows. */
static bool read_property(struct sql_parser *parser, struct sql_column_definition *column) {
    if (sql_accept(parser, "not null")) {
        column->not_null = true;
    } else if (sql_accept(parser, "default")) {
        sql_read_default(parser, column);
    } else if (sql_accept(parser, "auto_increment|autoincrement")) {
        if (parser->running == SQL_SQLITE && column->is_rowid && sql_token_is(parser->at - 1, "auto_increment")) {
            sql_values_note(parser->file->values, "SQLite has no AUTO_INCREMENT, and ccsim reads it as AUTOINCREMENT");
        }
        column->is_serial = true;
    } else if (sql_accept(parser, "identity")) {
        column->is_serial = true;
        if (sql_accept(parser, "(")) {
            column->start = sql_read_integer(parser);
            sql_expect(parser, ",");
            column->step = read_size(parser, INT32_MAX);
            sql_expect(parser, ")");
        }
    } else if (sql_sees(parser, "generated always as (|as (")) {
        sql_accept(parser, "generated always as|as");
        column->generated = read_bracketed(parser);
    } else if (sql_accept(parser, "generated")) {
        sql_read_identity(parser, column);
    } else if (sql_accept(parser, "on update")) {
        column->on_update = read_uncollated(parser);
    } else if (sql_accept(parser, "collate")) {
        sql_read_collation(parser, &column->type);
    } else if (sql_accept(parser, "binary")) {
        set_collation(parser, "utf8mb4_bin", &column->type);
    } else if (sql_accept(parser, "comment|character set|charset|storage|compression|column_format|srid")) {
        sql_read_word(parser);
    } else if (sql_accept(parser, "first")) {
        column->first = true;
    } else if (sql_accept(parser, "after")) {
        column->after = sql_read_name(parser);
    } else {
        sql_forbid(parser, "invisible", "invisible columns");
        return sql_accept(parser, "null|stored|virtual|persistent|persisted|visible|enable");
    }
    return true;
}

/* Returns false if no constraint follows. */
static bool read_inline_constraint(struct sql_parser *parser, struct sql_definition *table, const char *column,
                                   const char *name) {
    struct sql_alteration alteration = {.place = parser->at->place, .constraint = {.name = name, .is_inline = true}};
    struct sql_constraint *constraint = &alteration.constraint;
    if (sql_accept(parser, "check")) {
        constraint->kind = SQL_CHECK;
        constraint->expr = read_bracketed(parser);
    } else if (sql_accept(parser, "foreign key") || sql_sees(parser, "references")) {
        read_reference(parser, constraint);
    } else if (sql_sees(parser, "primary key|key|unique")) {
        constraint->kind = sql_sees(parser, "unique") ? SQL_UNIQUE_KEY : SQL_PRIMARY_KEY;
        sql_accept(parser, "primary key|key|unique key|unique");
        sql_accept(parser, "asc|clustered|nonclustered");
        read_index_options(parser);
    } else {
        return false;
    }
    /* A CHECK has its column too, because PostgreSQL names the constraint after it. */
    sql_push(parser->arena, &constraint->keys, column_named(parser, alteration.place, column));
    add_constraint(parser, table, alteration);
    return true;
}

void sql_read_column(struct sql_parser *parser, struct sql_definition *table, struct sql_alteration alteration) {
    struct sql_column_definition column = {.name = sql_read_name(parser), .start = 1, .step = 1};
    size_t position = table->alterations.count;
    sql_push(parser->arena, &table->alterations, alteration);
    bool is_bpchar = sql_sees(parser, "bpchar"); /* without a length, `char` holds one character */
    bool may_lack_type = parser->running == SQL_SQLITE || parser->written == SQL_SQLITE || sql_sees(parser, "as (");
    if (!may_lack_type || (sql_sees_name(parser) && !sql_sees(parser, "collate|generated"))) {
        struct sql_clause clause = {parser->at, table->alterations.count};
        sql_read_type(parser, &column);
        sql_skip_property(parser, table, clause, &column, true);
    }
    column.not_null = column.is_serial && parser->running != SQL_SQLITE;
    column.type.length += column.type.is_fixed && column.type.length == 0 && !is_bpchar;
    for (bool more = true; more;) {
        struct sql_clause clause = {parser->at, table->alterations.count};
        const char *name = sql_accept(parser, "constraint") ? sql_read_name(parser) : NULL;
        more = read_property(parser, &column) || read_inline_constraint(parser, table, column.name, name);
        more |= sql_skip_property(parser, table, clause, &column, false);
    }
    table->alterations.items[position].column = column;
}
