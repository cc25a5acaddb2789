/* sql_parse_change.c - INSERT, REPLACE, UPDATE and DELETE.
 *
 * The products spell upserts differently. All spellings become one INSERT with a `conflict`, and the proposed row is
 * always called `excluded`. */
#include "sim/core/base/assertion.h"
#include "sim/sql/read/sql_grammar.h"

/* (a, b) = (1, 2) */
static void read_row_assignment(struct sql_parser *parser, struct sql_query *query) {
    struct sql_names names = {0};
    struct sql_place place = parser->at->place;
    sql_read_names(parser, &names);
    sql_expect(parser, "=");
    struct sql_expr *row = sql_read_expression(parser);

    if (row->op == SQL_SCALAR) {
        sql_stop_unmodelled(parser, place, "ccsim does not model the assignment of several columns from one subquery");
    } else if (!sql_is_call(row, "row") || row->args.count != names.count) {
        sql_stop(parser, row->place, "expected a row with a value for each of the columns");
    } else {
        for (size_t i = 0; i < names.count; i++) {
            struct sql_assignment assignment = {.place = place, .name = names.items[i], .expr = row->args.items[i]};
            sql_push(parser->arena, &query->assignments, assignment);
        }
    }
}

static void read_assignments(struct sql_parser *parser, struct sql_query *query) {
    do {
        if (sql_sees(parser, "(")) {
            read_row_assignment(parser, query);
            continue;
        }

        struct sql_assignment assignment = {.place = parser->at->place, .name = sql_read_name(parser)};
        while (sql_accept(parser, ".")) {
            assignment.table = assignment.name;
            assignment.name = sql_read_label(parser);
        }
        bool forbids_table = parser->running == SQL_POSTGRES || parser->running == SQL_SQLITE;
        /* The note applies only if the file is written in the dialect that runs it. */
        if (assignment.table != NULL && forbids_table && parser->written == parser->running) {
            sql_values_note(parser->file->values, "the server rejects SET table.column. Write only the column");
        }

        if (sql_sees(parser, "+=|-=")) {
            enum sql_operator op = sql_sees(parser, "+=") ? SQL_ADD : SQL_SUBTRACT;
            sql_take(parser);
            struct sql_expr *column = sql_expr_new(parser->arena, SQL_COLUMN, assignment.place);
            column->table = assignment.table;
            column->name = assignment.name;
            assignment.expr = sql_expr_of(parser->arena, op, column, sql_read_expression(parser));
        } else {
            sql_expect(parser, "=");
            assignment.expr = sql_read_expression(parser);
        }
        sql_push(parser->arena, &query->assignments, assignment);
    } while (sql_accept(parser, ","));
}

static void forbid_output(struct sql_parser *parser) { sql_forbid(parser, "output", "the OUTPUT clause"); }

static void read_returning(struct sql_parser *parser, struct sql_query *query) {
    if (sql_accept(parser, "returning")) {
        sql_read_items(parser, query);
    }
}

static void note_mysql_form(struct sql_parser *parser, const char *form) {
    if (parser->running == SQL_POSTGRES || parser->running == SQL_SQLITE) {
        parser->statement->foreign_form = form;
    }
}

/* ---- INSERT ---- */

/* MySQL's INSERT INTO t SET a = 1 */
static void read_set_row(struct sql_parser *parser, struct sql_query *query) {
    struct sql_query set = {0};
    struct sql_exprs row = {0};
    query->input = sql_query_begin(parser, SQL_ROWS);
    read_assignments(parser, &set);
    for (size_t i = 0; i < set.assignments.count; i++) {
        sql_push(parser->arena, &query->columns, set.assignments.items[i].name);
        sql_push(parser->arena, &row, set.assignments.items[i].expr);
    }
    sql_push(parser->arena, &query->input->rows, row);
}

/* Reads the list of columns of an INSERT, and the source of its rows. */
static void read_input(struct sql_parser *parser, struct sql_query *query) {
    bool has_empty_list = sql_accept(parser, "( )");
    bool sees_query = sql_sees(parser, "( select|( with|( values|( (");
    if (!has_empty_list && !sees_query && sql_sees(parser, "(")) {
        sql_read_names(parser, &query->columns);
    }
    query->overrides = sql_accept(parser, "overriding system value");
    sql_forbid(parser, "overriding user", "OVERRIDING USER VALUE; leave the column out");
    forbid_output(parser);

    if (sql_accept(parser, "default values")) {
        query->input = sql_query_begin(parser, SQL_ROWS);
        sql_push(parser->arena, &query->input->rows, (struct sql_exprs){0});
    } else if (query->columns.count == 0 && sql_accept(parser, "set")) {
        note_mysql_form(parser, "INSERT with SET");
        read_set_row(parser, query);
    } else {
        if (!sql_sees(parser, "values|value|select|with|(")) {
            sql_expect(parser, "values|select"); /* fails, and names the usual forms */
        }
        query->input = sql_read_query(parser);
    }
}

static void read_conflict(struct sql_parser *parser, struct sql_query *query) {
    if (sql_accept(parser, "on constraint")) {
        query->arbiter_constraint = sql_read_name(parser);
    } else if (sql_accept(parser, "(")) {
        sql_read_expressions(parser, &query->arbiter);
        sql_expect(parser, ")");
        query->arbiter_where = sql_read_expression_behind(parser, "where");
    }

    sql_expect(parser, "do");
    if (sql_accept(parser, "update")) {
        query->conflict = SQL_CONFLICT_UPDATES;
        sql_expect(parser, "set");
        read_assignments(parser, query);
        query->where = sql_read_expression_behind(parser, "where");
    } else {
        query->conflict = SQL_CONFLICT_IGNORES;
        sql_expect(parser, "nothing|update"); /* UPDATE is listed only for the message */
    }
    sql_forbid(parser, "on conflict", "several ON CONFLICT clauses");
}

/* SQLite takes an ON right behind a table for the condition of a join. */
static void note_ambiguous_on(struct sql_parser *parser, const struct sql_query *input) {
    if (parser->running != SQL_SQLITE || input == NULL || input->sources.count == 0) {
        return;
    }

    bool has_later_clause = input->where != NULL || input->limit != NULL || input->group.count + input->order.count > 0;
    if (!has_later_clause) {
        parser->statement->foreign_form = "ON CONFLICT after a SELECT without WHERE";
    }
}

static void read_insert(struct sql_parser *parser, struct sql_query *query) {
    bool replaces = sql_token_is(sql_take(parser), "replace");
    sql_accept(parser, "low_priority|high_priority|delayed|or abort");
    sql_forbid(parser, "or fail|or rollback", "INSERT OR FAIL and INSERT OR ROLLBACK");
    sql_forbid(parser, "all|first into|first when", "an INSERT into several tables");
    if (replaces || sql_accept(parser, "or replace")) {
        query->conflict = SQL_CONFLICT_REPLACES;
    } else if (sql_accept(parser, "ignore|or ignore")) {
        query->is_lenient = true;
        query->conflict = SQL_CONFLICT_IGNORES;
    }

    if (!sql_accept(parser, "into")) {
        parser->alias = parser->at; /* if the parse fails behind this word, sql_expected may suggest INTO */
    }
    query->target = sql_read_table(parser);
    sql_push(parser->arena, &query->sources, query->target);
    if (sql_accept(parser, "as")) {
        query->target->alias = sql_read_name(parser);
    }
    if (sql_sees(parser, "with (|partition (")) {
        sql_read_table_hints(parser, query->target);
    }

    read_input(parser, query);
    if (sql_accept(parser, "as")) {
        /* MySQL's VALUES (..) AS new names the proposed row for the assignments that follow. */
        parser->new_row = sql_read_name(parser);
        sql_forbid(parser, "(", "aliases for the columns of the new row; write alias.column");
    }

    if (sql_accept(parser, "on")) {
        if (sql_accept(parser, "duplicate")) {
            sql_expect(parser, "key update");
            query->conflict = SQL_CONFLICT_UPDATES;
            read_assignments(parser, query);
        } else {
            /* DUPLICATE KEY UPDATE is listed only for the message. */
            sql_expect(parser, "conflict|duplicate key update");
            note_ambiguous_on(parser, query->input);
            read_conflict(parser, query);
        }
    }
    parser->new_row = NULL;
    read_returning(parser, query);
}

/* ---- UPDATE and DELETE ---- */

/* Reads the further tables behind FROM or USING. MySQL and SQL Server name the target again among them. */
static void read_joined(struct sql_parser *parser, struct sql_query *query) {
    struct sql_sources joined = {0};
    sql_read_sources(parser, &joined);

    const struct sql_source *named = query->target;
    bool lacks_alias = named != NULL && named->alias == named->name;
    if (lacks_alias) {
        for (size_t i = 0; i < joined.count; i++) {
            if (sql_same_name(joined.items[i]->alias, named->name)) {
                query->target = joined.items[i];
                query->sources.count = 0;
            }
        }
    }

    for (size_t i = 0; i < joined.count; i++) {
        sql_push(parser->arena, &query->sources, joined.items[i]);
    }
}

static void read_filter(struct sql_parser *parser, struct sql_query *query) {
    if (query->target != NULL && query->target->query != NULL) {
        sql_stop_unmodelled(parser, query->target->place,
                            "ccsim does not model a change of a subquery; name the table");
    }
    sql_forbid(parser, "where current of", "cursors");
    query->where = sql_read_expression_behind(parser, "where");
    sql_read_order_and_limit(parser, query);
    read_returning(parser, query);
    sql_read_order_and_limit(parser, query); /* SQLite has them last */
}

static void read_modifiers(struct sql_parser *parser, struct sql_query *query) {
    sql_take(parser);
    while (sql_accept(parser, "low_priority|quick|or abort")) {
        /* ccsim ignores these words. */
    }
    sql_forbid(parser, "ignore|or", "IGNORE or OR in an UPDATE or a DELETE");
    sql_read_top(parser, query);
}

static void read_update(struct sql_parser *parser, struct sql_query *query) {
    read_modifiers(parser, query);
    sql_read_sources(parser, &query->sources);
    query->target = query->sources.count == 1 ? query->sources.items[0] : NULL;
    if (query->target == NULL) {
        note_mysql_form(parser, "a join before SET");
    }

    sql_expect(parser, "set");
    read_assignments(parser, query);
    forbid_output(parser);
    if (sql_accept(parser, "from")) {
        read_joined(parser, query);
    }
    read_filter(parser, query);
}

static void read_delete(struct sql_parser *parser, struct sql_query *query) {
    read_modifiers(parser, query);
    bool begins_with_from = sql_accept(parser, "from");
    if (!begins_with_from) {
        note_mysql_form(parser, "a table right behind DELETE");
        parser->alias = parser->at; /* if the parse fails behind this word, sql_expected may suggest FROM */
    }

    struct sql_source *target = sql_read_table(parser);
    sql_accept(parser, ". *"); /* MySQL's DELETE t.* FROM t */
    if (begins_with_from) {
        const char *alias = sql_read_alias(parser);
        if (alias != NULL) {
            target->alias = alias;
        }
    }
    sql_read_table_hints(parser, target);
    query->target = target;
    sql_push(parser->arena, &query->sources, target);

    sql_forbid(parser, ",", "a DELETE from several tables at once");
    forbid_output(parser);
    if (sql_accept(parser, "using|from")) {
        read_joined(parser, query);
        /* In DELETE t FROM t JOIN u, read_joined replaces the target with its entry behind FROM. */
        bool is_target_missing = query->target == target;
        if (!begins_with_from && is_target_missing) {
            sql_stop(parser, target->place, "%.40s is not among the tables behind FROM", target->name);
        }
    }
    read_filter(parser, query);
}

struct sql_query *sql_read_change(struct sql_parser *parser) {
    struct sql_query *query = sql_query_begin(parser, SQL_INSERT);
    if (sql_sees(parser, "update")) {
        query->verb = SQL_UPDATE;
        read_update(parser, query);
    } else if (sql_sees(parser, "delete")) {
        query->verb = SQL_DELETE;
        read_delete(parser, query);
    } else {
        read_insert(parser, query);
    }
    CHECK(query->sources.count > 0 && (query->target != NULL || query->verb == SQL_UPDATE));
    return query;
}
