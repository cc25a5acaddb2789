/* sql_parse_array.c - arrays whose elements are written in the statement, as in ARRAY[1, 2] or '{1,2}'.
 *
 * Applications send a batch of rows as one array for each column, and unnest() turns the arrays back into rows. The
 * parser collects them in SELECT * FROM (VALUES ..) LIMIT n. VALUES cannot be empty, so the LIMIT stays if it is 0. */
#include <stdio.h>
#include <string.h>

#include "sim/sql/read/sql_grammar.h"

/* Reads one element of a text such as {a,"b,c",NULL}, and moves *at to the character behind it. */
static struct sql_expr *read_element(struct sql_parser *parser, struct sql_place place, const char **at) {
    *at += strspn(*at, " ");
    if (**at != '"') {
        size_t length = strcspn(*at, ",{}\"\\");
        const char *word = text_trim(sql_arena_string(parser->arena, *at, length));
        *at += length;
        if (sql_same_name(word, "null")) {
            return sql_node_value(parser, place, SQL_NULL, SQL_UNKNOWN);
        }
        return sql_node_text(parser, place, word);
    }

    SCOPED_TEXT(element);
    for ((*at)++; **at != '"' && **at != '\0'; (*at)++) {
        if (**at == '\\' && (*at)[1] != '\0') {
            (*at)++;
        }
        text_add_bytes(&element, *at, 1);
    }
    if (**at == '"') {
        *at += 1 + strspn(*at + 1, " ");
    }
    return sql_node_text(parser, place, text_string(&element));
}

static void refuse_array(struct sql_parser *parser, const struct sql_expr *array) {
    sql_stop_unmodelled(parser, array->place,
                        "ccsim does not model this array here, only a flat list of elements such as ARRAY[a, b]");
}

struct sql_exprs sql_array_elements(struct sql_parser *parser, const struct sql_expr *array) {
    if (sql_is_call(array, "array")) {
        if (array->args.count > 0 && sql_is_call(array->args.items[0], "array")) {
            refuse_array(parser, array);
        }
        return array->args;
    }

    struct sql_exprs elements = {0};
    const char *at = sql_text_in(parser, array);
    if (at != NULL && strcmp(at, "{}") == 0) {
        return elements;
    }

    for (char separator = '{'; at != NULL && *at == separator; separator = ',') {
        at++;
        struct sql_expr *element = read_element(parser, array->place, &at);
        sql_push(parser->arena, &elements, element);
    }
    if (at == NULL || elements.count == 0 || strcmp(at, "}") != 0) {
        refuse_array(parser, array);
    }
    return elements;
}

/* ---- unnest ---- */

static struct sql_query *begin_rows(struct sql_parser *parser, struct sql_place place) {
    struct sql_source values = {.place = place, .alias = "unnest", .query = sql_query_begin(parser, SQL_ROWS)};
    sql_push(parser->arena, &values.query->rows, (struct sql_exprs){0});

    struct sql_query *query = sql_query_begin(parser, SQL_SELECT);
    query->limit = sql_node_value(parser, place, 0, SQL_INTEGER);
    sql_push(parser->arena, &query->items, (struct sql_item){.expr = sql_expr_new(parser->arena, SQL_STAR, place)});
    sql_push(parser->arena, &query->sources, sql_arena_copy(parser->arena, &values, sizeof values));
    return query;
}

/* Adds a column to the query from begin_rows, and returns its number from 1. Shorter columns are filled with NULL. */
static size_t add_column(struct sql_parser *parser, struct sql_query *query, struct sql_exprs elements,
                         const struct sql_type *type) {
    struct sql_query *values = query->sources.items[0]->query;
    struct sql_expr *null = sql_node_value(parser, query->place, SQL_NULL, SQL_UNKNOWN);
    size_t width = values->rows.items[0].count;
    while (values->rows.count < elements.count) {
        struct sql_exprs row = {0};
        for (size_t i = 0; i < width; i++) {
            sql_push(parser->arena, &row, null);
        }
        sql_push(parser->arena, &values->rows, row);
    }

    for (size_t i = 0; i < values->rows.count; i++) {
        struct sql_expr *element = i < elements.count ? elements.items[i] : null;
        if (type != NULL) {
            element = sql_node_cast(parser, element, *type);
        }
        sql_push(parser->arena, &values->rows.items[i], element);
    }
    if ((int64_t)elements.count > query->limit->value) {
        query->limit->value = (int64_t)elements.count;
    }
    return width + 1;
}

static size_t add_array(struct sql_parser *parser, struct sql_query *query, const struct sql_expr *array) {
    if (!sql_is_call(array, "array") && sql_text_in(parser, array) == NULL) {
        sql_stop_unmodelled(parser, array->place, "ccsim models unnest only for ARRAY[a, b] and '{a,b}'");
    }
    return add_column(parser, query, sql_array_elements(parser, array), array->element);
}

struct sql_query *sql_array_read_unnest(struct sql_parser *parser) {
    struct sql_query *query = begin_rows(parser, parser->at->place);
    do {
        add_array(parser, query, sql_read_expression(parser));
    } while (sql_accept(parser, ","));
    sql_expect(parser, ")");

    if (sql_accept(parser, "with ordinality")) {
        struct sql_exprs numbers = {0};
        for (int64_t i = 1; i <= query->limit->value; i++) {
            sql_push(parser->arena, &numbers, sql_node_value(parser, query->place, i, SQL_INTEGER));
        }
        add_column(parser, query, numbers, /*type=*/NULL);
    }
    return query;
}

/* All calls among the items of one SELECT share a source, because they advance together. */
struct sql_expr *sql_array_unnest_item(struct sql_parser *parser, const struct sql_expr *call) {
    struct sql_expr *column = sql_expr_new(parser->arena, SQL_COLUMN, call->place);
    column->table = call->name;
    column->name = call->name;
    struct sql_sources *sources = parser->series;
    if (sources == NULL || (sources->count > 0 && sources->items[0]->query->verb == SQL_SERIES)) {
        sql_stop_unmodelled(parser, call->place, "ccsim models unnest only in FROM, or among the items of a SELECT");
        return column;
    }

    if (sources->count == 0) {
        struct sql_source source = {
            .place = call->place, .alias = call->name, .query = begin_rows(parser, call->place)};
        sql_push(parser->arena, sources, sql_arena_copy(parser->arena, &source, sizeof source));
    }
    size_t number = add_array(parser, sources->items[0]->query, call->args.items[0]);
    if (number > 1) {
        char name[32];
        snprintf(name, sizeof name, "unnest %zu", number);
        column->name = sql_arena_string(parser->arena, name, strlen(name));
    }
    sql_push(parser->arena, &sources->items[0]->columns, column->name);
    return column;
}
