/* sql_parse_skip.c - turns a mistake in DDL into a skipped object (sql_skipped.h), so that a whole dump can be read.
 *
 * The smallest clause is skipped: a property of a column, an element of a table, or else the statement. Its tokens tell
 * which statements would use it. In doubt, it counts as used. */
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/sql/data/sql_evaluate.h"
#include "sim/sql/read/sql_grammar.h"

static bool must_skip(const struct sql_parser *parser) { return parser->may_skip && parser->file->mistake->found; }

static void keep(struct sql_parser *parser, struct sql_skipped object) {
    if (parser->file->mistake->found) {
        sql_skipped_take(&object, parser->arena, parser->file->mistake);
    }
    sql_push(parser->arena, &parser->statement->skips, object);
}

/* ---- Tokens ---- */

const struct sql_token *sql_phrase_find(const struct sql_token *token, const char *phrase) {
    for (int depth = 0; token->kind != SQL_TOKEN_END; token++) {
        if (depth == 0 && sql_phrase_at(token, phrase) && !sql_phrase_at(token - 1, "set|by")) {
            break;
        }
        depth += (int)sql_phrase_at(token, "(|[") - (int)sql_phrase_at(token, ")|]");
    }
    return token;
}

static bool is_name(const struct sql_token *token) {
    return token->kind == SQL_TOKEN_WORD || token->kind == SQL_TOKEN_NAME;
}

/* Reads a.b at the token. Returns NULL if no name stands there. */
static const char *path_at(struct sql_parser *parser, const struct sql_token *token, const char **schema) {
    token += sql_phrase_at(token, "if not exists|if exists");
    token += sql_phrase_at(token, "only");
    for (*schema = NULL; is_name(token) && sql_token_is(token + 1, "."); token += 2) {
        *schema = sql_token_text(parser->arena, token, parser->written);
    }
    return is_name(token) ? sql_token_text(parser->arena, token, parser->written) : NULL;
}

static const struct sql_token *behind(const struct sql_token *token, const char *phrase) {
    token = sql_phrase_find(token, phrase);
    return token + sql_phrase_at(token, phrase);
}

static struct sql_names names_in(struct sql_parser *parser, const struct sql_token *from, const struct sql_token *to) {
    struct sql_names names = {0};
    for (; from < to; from++) {
        if (is_name(from)) {
            const char *name = sql_token_text(parser->arena, from, parser->written);
            sql_push(parser->arena, &names, name);
        }
    }
    return names;
}

/* ---- Clauses of a table ---- */

/* Each write computes the checks and the keys of its table, so an unknown function must be found here. */
static void check_expr(struct sql_parser *parser, const struct sql_expr *expr, bool is_default, int depth) {
    if (expr == NULL || depth > SQL_DEPTH_MAX || parser->file->mistake->found || parser->checked_nodes++ > 100000) {
        return; /* sql_parser_close refuses a tree that is too large */
    }
    if (sql_is_call(expr, "row") || sql_is_call(expr, "array")) {
        sql_stop_unmodelled(parser, expr->place, "ccsim does not model %ss, except in comparisons with lists",
                            expr->name);
    } else if (expr->op == SQL_FUNCTION && !is_default && sql_function_find(expr->name, expr->args.count) < 0 &&
               strcmp(expr->name, "now") != 0 && strncmp(expr->name, "current_", strlen("current_")) != 0) {
        sql_stop_unmodelled(parser, expr->place, "the %s %s is not modelled",
                            strspn(expr->name, "&<>-#@~!*^|?") > 0 ? "operator" : "function", expr->name);
    }
    for (size_t i = 0; i < expr->args.count; i++) {
        check_expr(parser, expr->args.items[i], is_default, depth + 1);
    }
}

static void check_clause(struct sql_parser *parser, const struct sql_definition *table, size_t first) {
    for (size_t i = first; parser->may_skip && i < table->alterations.count; i++) {
        const struct sql_constraint *constraint = &table->alterations.items[i].constraint;
        check_expr(parser, table->alterations.items[i].column.fallback, true, 0);
        check_expr(parser, constraint->expr, false, 0);
        for (size_t k = 0; k < constraint->keys.count; k++) {
            check_expr(parser, constraint->keys.items[k], false, 0);
        }
    }
}

static struct sql_skipped whole(const struct sql_definition *table) {
    return (struct sql_skipped){"table", table->name, table->schema, table->name, .uses = SQL_USE_TABLE};
}

/* A partition or an inheriting table shares its rows with its parent. So the table at `name` is skipped too, for the
 * same reason as the statement's own table. */
static void keep_other_table(struct sql_parser *parser, const struct sql_token *name) {
    CHECK(parser->statement->skips.count > 0); /* the statement's own table has just been skipped */
    struct sql_skipped other = parser->statement->skips.items[parser->statement->skips.count - 1];
    other.name = other.table = path_at(parser, name, &other.schema);
    if (other.name != NULL) {
        keep(parser, other);
    }
}

/* Keeps the constraint or the index between `start` and the cursor. `column` is the column that it stands in. */
static void keep_constraint(struct sql_parser *parser, const struct sql_definition *table,
                            const struct sql_token *start, const char *column) {
    struct sql_skipped object = {"constraint", .schema = table->schema, .table = table->name,
                                 .uses = SQL_USE_INSERT | SQL_USE_UPDATE};
    const char *schema;
    if (sql_token_is(start, "constraint") && is_name(start + 1)) {
        object.name = path_at(parser, start + 1, &schema);
        start += 2;
    }
    object.columns = names_in(parser, start, parser->at);
    if (column != NULL) {
        sql_push(parser->arena, &object.columns, column);
    }
    if (sql_phrase_at(start, "check")) {
        object.kind = "check";
    } else if (sql_phrase_at(start, "key|index|unique|exclude")) {
        const struct sql_token *keys = sql_phrase_find(start, "(");
        struct sql_names first = names_in(parser, keys, parser->at);
        object.kind = "index";
        if (table->kind == SQL_CREATE_INDEX || sql_phrase_at(start, "key|index")) {
            const struct sql_token *name = behind(start, "index concurrently|index|key");
            object.name = sql_token_is(name, "on") ? NULL : path_at(parser, name, &schema);
        }
        object.column = column != NULL || first.count == 0 ? column : first.items[0];
        /* Any index may be in a plan. Only a unique index makes a writer wait. */
        object.uses = SQL_USE_NAME | (sql_phrase_at(start, "key|index") ? 0 : object.uses | SQL_USE_DELETE);
    } else if (sql_phrase_at(start, "foreign key|references")) {
        object.kind = "foreign key";
        object.uses |= SQL_USE_DELETE;
    } else {
        object = whole(table);
    }
    keep(parser, object);
    if (strcmp(object.kind, "foreign key") == 0) { /* the parent's side */
        object = parser->statement->skips.items[parser->statement->skips.count - 1];
        const struct sql_token *parent = behind(start, "references"), *keys = sql_phrase_find(parent, "(|on|match|,|)");
        object.table = path_at(parser, parent, &object.schema);
        object.columns = names_in(parser, keys, sql_token_is(keys, "(") ? sql_behind_brackets(keys) : keys);
        object.uses = SQL_USE_UPDATE | SQL_USE_DELETE | SQL_USE_TRUNCATE;
        keep(parser, object);
    }
}

bool sql_skip_property(struct sql_parser *parser, struct sql_definition *table, struct sql_clause clause,
                       struct sql_column_definition *column, bool is_type) {
    check_clause(parser, table, clause.alterations);
    if (parser->may_skip) {
        check_expr(parser, column->fallback, true, 0);
        check_expr(parser, column->generated, false, 0);
    }
    if (!must_skip(parser) || clause.start == parser->last) {
        return false;
    }
    const struct sql_token *word =
        clause.start + (sql_token_is(clause.start, "constraint") && is_name(clause.start + 1) ? 2 : 0);
    struct sql_skipped object = {"column", column->name, table->schema, table->name, .column = column->name};
    table->alterations.count = clause.alterations;
    parser->at =
        sql_phrase_find(word + (word != parser->last), ",|)|not null|default|constraint|check|references|primary key|"
                                                       "unique|comment|generated");
    if (is_type || sql_phrase_at(word, "collate")) {
        column->type = (struct sql_type){.kind = SQL_OPAQUE};
        object.uses = SQL_USE_NAME;
    } else if (sql_phrase_at(word, "default")) {
        column->fallback = NULL;
        object.kind = "default";
        object.uses = SQL_USE_DEFAULT;
    } else if (sql_phrase_at(word, "generated always as (|as (")) {
        column->generated = NULL;
        column->not_null = false;
        parser->at =
            sql_phrase_find(parser->at, ",|)|constraint|check|references|primary key|unique"); /* behind NOT NULL */
        object.kind = "generated column";
        object.uses = SQL_USE_NAME | SQL_USE_INSERT | SQL_USE_UPDATE;
        object.columns = names_in(parser, word, parser->at);
    } else {
        keep_constraint(parser, table, clause.start, column->name);
        return true;
    }
    keep(parser, object);
    return true;
}

/* DISABLE TRIGGER ALL also disables the foreign keys, so the table is skipped until ENABLE TRIGGER ALL. */
static void keep_switch(struct sql_parser *parser, const struct sql_definition *table, const struct sql_token *start) {
    const struct sql_token *name = behind(start, "trigger");
    const char *schema;
    bool enables = sql_token_is(start, "enable");
    struct sql_skipped object = {"trigger", sql_phrase_at(name, "all|user") ? NULL : path_at(parser, name, &schema),
                                 table->schema, table->name, .action = enables ? SQL_SKIP_RESUMES : SQL_SKIP_ENDS};
    keep(parser, object);
    if (sql_token_is(name, "all")) {
        keep(parser, (struct sql_skipped){"disabled foreign keys", NULL, table->schema, table->name, SQL_USE_TABLE,
                                          .action = enables ? SQL_SKIP_ENDS : SQL_SKIP_CREATES, .place = start->place,
                                          .reason = "ccsim does not model DISABLE TRIGGER ALL",
                                          .mistake_kind = SQL_MISTAKE_UNMODELLED});
    }
}

void sql_skip_element(struct sql_parser *parser, struct sql_definition *table, struct sql_clause clause) {
    check_clause(parser, table, clause.alterations);
    if (!must_skip(parser) || clause.start == parser->last) {
        return;
    }
    table->alterations.count = clause.alterations;
    parser->at = sql_phrase_find(clause.start, ",|)");
    const struct sql_token *name = clause.start + sql_phrase_at(clause.start, "alter column|alter");
    if (name != clause.start && is_name(name) && sql_phrase_at(name + 1, "set default")) {
        const char *column = sql_token_text(parser->arena, name, parser->written);
        keep(parser,
             (struct sql_skipped){"default", column, table->schema, table->name, SQL_USE_DEFAULT, .column = column});
    } else if (sql_phrase_at(clause.start, "enable trigger|disable trigger|enable always trigger")) {
        keep_switch(parser, table, clause.start);
    } else {
        keep_constraint(parser, table, clause.start, NULL);
    }
    if (sql_phrase_at(clause.start, "attach partition|inherit|rename to")) {
        keep_other_table(parser, behind(clause.start, "attach partition|inherit|rename to"));
    }
}

/* ---- Statements ---- */

/* Reads the events and the table of a trigger or a rule. SQL Server names the events behind the table. */
static void read_events(struct sql_parser *parser, const struct sql_token *token, const char *before_table,
                        struct sql_skipped *object) {
    const struct sql_token *table = behind(token, before_table);
    for (; token < table; token++) {
        object->uses |= sql_token_is(token, "insert")     ? SQL_USE_INSERT
                        : sql_token_is(token, "update")   ? SQL_USE_UPDATE
                        : sql_token_is(token, "delete")   ? SQL_USE_DELETE
                        : sql_token_is(token, "truncate") ? SQL_USE_TRUNCATE
                        : sql_token_is(token, "select")   ? SQL_USE_TABLE
                                                          : 0;
        if (sql_phrase_at(token, "update of")) {
            object->columns = names_in(parser, token + 2, table);
        }
    }
    object->uses = object->uses != 0 ? object->uses : SQL_USE_INSERT | SQL_USE_UPDATE | SQL_USE_DELETE;
    object->table = path_at(parser, table, &object->schema);
    object->changes_rows = true;
}

static const char kinds[] =
    "event trigger|trigger|rule|policy|view|foreign table|virtual table|temporary table|temp table|function|aggregate|"
    "procedure|proc|domain|type|event|package|collation|server|operator|cast|text search|"
    "attach partition|language|subscription|foreign data wrapper|access method|conversion|transform";

static void skip_object(struct sql_parser *parser) {
    const struct sql_token *kind = sql_phrase_find(parser->tokens + 1, kinds),
                           *name = kind + sql_phrase_at(kind, kinds);
    bool creates = sql_token_is(parser->tokens, "create");
    if (name == kind || kind > parser->tokens + 20) {
        return;
    }
    struct sql_skipped object = {
        .kind = sql_lower_case(
            sql_arena_string(parser->arena, kind->start, (size_t)(name[-1].start + name[-1].length - kind->start)))};
    object.name = path_at(parser, name, &object.schema);
    if (sql_phrase_at(kind, "trigger|rule")) {
        read_events(parser, name, sql_token_is(kind, "rule") ? "to" : "on", &object);
    } else if (sql_token_is(kind, "policy")) {
        object.table = path_at(parser, behind(name, "on"), &object.schema);
        object.uses = SQL_USE_TABLE;
    } else if (sql_phrase_at(kind, "view|foreign table|virtual table|temporary table|temp table")) {
        object.table = object.name;
        object.uses = SQL_USE_TABLE;
    } else if (sql_phrase_at(kind, "function|aggregate|procedure|proc")) {
        object.uses = SQL_USE_CALL;
    }
    if (parser->file->mistake->kind != SQL_MISTAKE_UNMODELLED) {
        parser->file->mistake->kind = SQL_MISTAKE_UNMODELLED;
        text_clear(&parser->file->mistake->message);
        text_add(&parser->file->mistake->message, "ccsim does not model this %s", object.kind);
    }
    bool ends = sql_token_is(parser->tokens, "drop") && object.uses != SQL_USE_CALL; /* a function may have namesakes */
    object.action = creates ? SQL_SKIP_CREATES : ends ? SQL_SKIP_ENDS : SQL_SKIP_ALTERS;
    keep(parser, object);
}

void sql_skip_statement(struct sql_parser *parser) {
    struct sql_statement *statement = parser->statement;
    struct sql_definition *table = statement->definition;
    bool is_index = table != NULL && table->kind == SQL_CREATE_INDEX;
    if (is_index) {
        check_clause(parser, table, 0);
    }
    if (parser->may_skip && table != NULL && parser->at != parser->last && !sql_parse_begins(parser->at)) {
        sql_expected(parser, "the end of the statement");
    }
    if (must_skip(parser) && sql_phrase_at(parser->tokens, sql_is_innodb(parser->written) ? "call" : "call|do")) {
        keep(parser, (struct sql_skipped){"statement", .action = SQL_SKIP_RUNS});
        statement->command = SQL_NOTHING;
        statement->query = NULL;
    }
    if (!must_skip(parser) || !sql_phrase_at(parser->tokens, "create|alter|drop|refresh")) {
        return;
    }
    if (is_index && table->name != NULL) {
        keep_constraint(parser, table, sql_phrase_find(parser->tokens + 1, "unique|clustered|index"), NULL);
        table->alterations.count = 0;
    } else if (table != NULL && table->name != NULL &&
               (table->kind == SQL_CREATE_TABLE || table->kind == SQL_ALTER_TABLE) && *table->name != '\0') {
        keep(parser, whole(table));
        keep_other_table(parser, behind(parser->tokens + 1, "partition of|inherits (")); /* its foreign keys stay */
    } else if (table != NULL && (table->kind == SQL_CREATE_SEQUENCE || table->kind == SQL_RESTART_SEQUENCE) &&
               *table->name != '\0') {
        keep(parser, (struct sql_skipped){"sequence", table->name, .uses = SQL_USE_SEQUENCE});
        table->kind = SQL_CREATE_SEQUENCE;
        table->is_optional = true;
        table->step = 1;
    } else if (table == NULL) {
        skip_object(parser);
    }
}
