/* sql_stamp.c - recognizes a trigger that only writes the time into the row that fired it.
 *
 *   PostgreSQL  EXECUTE FUNCTION f(), with the body BEGIN NEW.changed = now(); RETURN NEW; END
 *   MySQL       SET NEW.changed = now()
 *   SQLite      BEGIN UPDATE t SET changed = current_timestamp WHERE id = NEW.id; END
 *
 * The rules accept known forms only, because any other code could lock a row, write elsewhere or cancel the change. */
#include <string.h>

#include "sim/sql/data/sql_evaluate.h"
#include "sim/sql/define/sql_draft.h"
#include "sim/sql/read/sql_mention.h"
#include "sim/sql/read/sql_tokens.h"

struct stamp_reader {
    const struct sql_draft *draft;
    const struct sql_skipped *trigger;
    bool is_setup;
    enum sql_dialect written;
    struct sql_parse parse; /* has values of its own, so that the trigger's code adds no notes to the script */
    struct sql_numbers columns;
};

typedef bool stamp_rule(struct stamp_reader *reader, struct sql_parser *parser);

/* Whether the rule accepts the whole text. */
static bool read_text(struct stamp_reader *reader, const char *text, stamp_rule *rule) {
    struct sql_parser parser;
    struct sql_lexer range = {
        .at = text, .end = text + strlen(text), .place = reader->trigger->place, .dialect = reader->written};
    sql_parser_open(&parser, &reader->parse, range);
    bool fits = rule(reader, &parser);
    return sql_parser_close(&parser) && fits;
}

static bool is_function(const struct sql_skipped *object, const char *name) {
    return object->uses == SQL_USE_CALL && sql_same_name(object->name, name);
}

static bool is_defined_by_user(const struct stamp_reader *reader, const char *function) {
    const struct sql_skips *skips = &reader->draft->schema->skips;
    for (size_t i = 0; i < skips->count; i++) {
        if (is_function(&skips->items[i], function)) {
            return true;
        }
    }
    return false;
}

/* ---- Expressions ---- */

static bool names_row(const char *name) { return sql_same_name(name, "new") || sql_same_name(name, "old"); }

static bool converts_time(const struct sql_expr *expr) {
    static const char *const functions[] = {"timezone", "date_trunc", "extract",   "date_part", "strftime",
                                            "datetime", "julianday",  "unixepoch", "floor",     "round"};
    for (size_t i = 0; i < sizeof functions / sizeof *functions; i++) {
        if (sql_is_call(expr, functions[i])) {
            return true;
        }
    }
    return expr->op == SQL_CAST || expr->op == SQL_MULTIPLY;
}

/* Whether the expression has only constants, clocks and conversions. A clock sets *has_clock. */
static bool is_time(const struct stamp_reader *reader, const struct sql_parser *parser, const struct sql_expr *expr,
                    int depth, bool *has_clock) {
    if (expr->op == SQL_VALUE) {
        *has_clock |= sql_same_name(sql_text_in(parser, expr), "now");
        return expr->value != SQL_NULL;
    }
    if (depth > SQL_DEPTH_MAX || is_defined_by_user(reader, expr->name)) {
        return false;
    }

    int function = expr->op == SQL_FUNCTION ? sql_function_find(expr->name, expr->args.count) : -1;
    if (function >= 0 && sql_function_reads_clock(function)) {
        *has_clock = true;
    } else if (!converts_time(expr)) {
        return false;
    }
    for (size_t i = 0; i < expr->args.count; i++) {
        if (!is_time(reader, parser, expr->args.items[i], depth + 1, has_clock)) {
            return false;
        }
    }
    return true;
}

/* Whether the condition only compares constants and the values of the row. */
static bool only_compares(const struct stamp_reader *reader, const struct sql_expr *expr, int depth) {
    if (depth > SQL_DEPTH_MAX) {
        return false;
    }
    for (size_t i = 0; i < expr->args.count; i++) {
        if (!only_compares(reader, expr->args.items[i], depth + 1)) {
            return false;
        }
    }

    switch (expr->op) {
    case SQL_VALUE:
    case SQL_STAR:
    case SQL_IS_NULL: return true;
    case SQL_CAST: return expr->type.kind == SQL_TEXT; /* pg_dump adds such casts. Others can fail */
    case SQL_COLUMN:
        if (names_row(expr->table)) {
            return sql_column_find(reader->trigger->relation, expr->name) >= 0;
        }
        return names_row(expr->name) || sql_same_name(expr->name, "tg_op");
    default: return sql_operator_is_logical(expr->op) || sql_operator_compares(expr->op);
    }
}

static bool read_condition(const struct stamp_reader *reader, struct sql_parser *parser) {
    return only_compares(reader, sql_read_expression(parser), /*depth=*/0);
}

/* ---- Statements ---- */

static bool add_column(struct stamp_reader *reader, const char *name) {
    int column = sql_column_find(reader->trigger->relation, name);
    sql_push(reader->draft->arena, &reader->columns, column);
    return column >= 0;
}

/* Reads `column = time`. */
static bool read_assignment(struct stamp_reader *reader, struct sql_parser *parser) {
    const char *column = sql_read_label(parser);
    sql_expect(parser, "=|:=|: =");
    bool has_clock = false;
    bool has_known_parts = is_time(reader, parser, sql_read_expression(parser), /*depth=*/0, &has_clock);
    return has_known_parts && has_clock && add_column(reader, column);
}

/* Whether one of the conditions is `column = NEW.column`, or the same with OLD. */
static bool fixes_column(const struct sql_exprs *conditions, const char *column) {
    for (size_t i = 0; i < conditions->count; i++) {
        struct sql_expr **sides = conditions->items[i]->args.items;
        bool has_column = sql_same_name(sides[0]->name, column) && sql_same_name(sides[1]->name, column);
        if (has_column && names_row(sides[0]->table) != names_row(sides[1]->table)) {
            return true;
        }
    }
    return false;
}

static bool picks_own_row(const struct stamp_reader *reader, struct sql_expr *where) {
    struct sql_exprs conditions = {0};
    sql_expr_split(reader->parse.arena, where, &conditions);
    for (size_t i = 0; i < conditions.count; i++) {
        const struct sql_expr *test = conditions.items[i];
        if (test->op != SQL_EQ || test->args.items[0]->op != SQL_COLUMN || test->args.items[1]->op != SQL_COLUMN) {
            return false;
        }
    }

    const struct sql_relation *relation = reader->trigger->relation;
    if (fixes_column(&conditions, "rowid")) {
        return sql_column_find(relation, "rowid") < 0;
    }
    const struct sql_index *primary = sql_constraint_primary(relation);
    if (primary == NULL) {
        return false;
    }
    for (size_t i = 0; i < primary->declared; i++) {
        if (!fixes_column(&conditions, relation->columns.items[primary->columns.items[i]].name)) {
            return false;
        }
    }
    return true;
}

static bool may_fire_other_trigger(const struct stamp_reader *reader) {
    const struct sql_skips *skips = &reader->draft->schema->skips;
    for (size_t i = 0; i < skips->count; i++) {
        const struct sql_skipped *other = &skips->items[i];
        bool is_sibling = other != reader->trigger && other->relation == reader->trigger->relation;
        bool may_exist = reader->is_setup || other->end.line == 0;
        if (is_sibling && may_exist && other->changes_rows && (other->uses & SQL_USE_UPDATE) != 0) {
            return true;
        }
    }
    return false;
}

/* SQLite cannot assign to NEW, so its trigger updates the row once more. */
static bool read_own_update(struct stamp_reader *reader, struct sql_parser *parser) {
    bool is_own_table = sql_same_name(sql_read_name(parser), reader->trigger->table);
    sql_expect(parser, "set");
    do {
        if (!read_assignment(reader, parser)) {
            return false;
        }
    } while (sql_accept(parser, ","));

    sql_expect(parser, "where");
    struct sql_expr *where = sql_read_expression(parser);
    sql_expect(parser, "; end");
    return is_own_table && picks_own_row(reader, where) && !may_fire_other_trigger(reader);
}

/* Reads assignments to NEW, and the IFs around them. It stops at any other statement. */
static bool read_statements(struct stamp_reader *reader, struct sql_parser *parser) {
    int open_branches = 0;
    for (;;) {
        if (sql_sees(parser, "if")) {
            open_branches++;
        }

        if (sql_accept(parser, "if|elsif|elseif")) {
            if (!read_condition(reader, parser)) {
                return false;
            }
            sql_expect(parser, "then");
        } else if (sql_accept(parser, "new .|set new .|, new .")) {
            if (!read_assignment(reader, parser)) {
                return false;
            }
        } else if (sql_accept(parser, "end if")) {
            open_branches--;
        } else if (!sql_accept(parser, ";|else")) {
            return open_branches == 0;
        }
    }
}

/* ---- The functions of PostgreSQL ---- */

/* RETURN OLD cancels the change, so it is harmless only for a row that has not changed. */
static bool read_stamp_of_changed_row(struct stamp_reader *reader, struct sql_parser *parser) {
    sql_expect(parser, "begin if");
    sql_expect(parser, "row ( new . * )|new . *|new");
    sql_expect(parser, "is distinct from");
    sql_expect(parser, "row ( old . * )|old . *|old");
    sql_expect(parser, "then new .");
    bool is_stamp = read_assignment(reader, parser);
    sql_expect(parser, "; return new ; else return old ; end if ;");
    sql_expect(parser, "end ;|end");
    return is_stamp && (reader->trigger->uses & SQL_USE_INSERT) == 0;
}

static bool read_function_body(struct stamp_reader *reader, struct sql_parser *parser) {
    if (sql_tokens_have(parser->at, "return old")) {
        return read_stamp_of_changed_row(reader, parser);
    }
    sql_expect(parser, "begin");
    return read_statements(reader, parser) && sql_accept(parser, "return new ; end ;|return new ; end");
}

static bool read_function(struct stamp_reader *reader, const struct sql_skipped *function) {
    struct sql_arena *arena = reader->parse.arena;
    struct sql_tokens tokens = sql_tokens_read(arena, function->program, function->place, reader->written);
    const struct sql_token *as = sql_tokens_find(tokens.items, "as");
    return as->kind != SQL_TOKEN_END &&
           read_text(reader, sql_token_text(arena, as + 1, reader->written), read_function_body);
}

/* The names must be spelt alike, because quotes or a search path could make them two functions. */
static bool is_replaced(const struct stamp_reader *reader, const struct sql_skipped *function) {
    const struct sql_skips *skips = &reader->draft->schema->skips;
    for (const struct sql_skipped *later = function + 1; later < skips->items + skips->count; later++) {
        bool has_same_name = is_function(later, function->name) && strcmp(later->name, function->name) == 0;
        bool has_same_schema = later->schema == function->schema || sql_same_name(later->schema, function->schema);
        if (has_same_name && has_same_schema && sql_mentions_first(later->program, reader->written, "create or")) {
            return true;
        }
    }
    return false;
}

/* Whether a skipped DO block or an ALTER FUNCTION may give the name to other code. */
static bool may_be_redefined(const struct stamp_reader *reader, const char *function) {
    const struct sql_statements *setup = &reader->draft->script->setup;
    for (size_t i = 0; i < setup->count; i++) {
        const struct sql_statement *statement = setup->items[i];
        if (statement->skips.count == 0 || strcasestr(statement->text, function) == NULL) {
            continue;
        }
        bool is_program = statement->skips.items[0].action == SQL_SKIP_RUNS;
        if (is_program || sql_mentions(statement->text, reader->written, "rename to|set schema")) {
            return true;
        }
    }
    return false;
}

/* Each function of that name must be a stamp. The set-up may also have run a version that was replaced later. */
static bool read_call(struct stamp_reader *reader, struct sql_parser *parser) {
    const char *name = sql_read_path(parser, /*schema=*/NULL);
    if (may_be_redefined(reader, name)) {
        return false;
    }

    sql_expect(parser, "(");
    if (!is_defined_by_user(reader, name)) { /* PostgreSQL ships the extension moddatetime */
        const char *column = sql_read_word(parser);
        sql_expect(parser, ")");
        return sql_same_name(name, "moddatetime") && add_column(reader, column);
    }
    sql_expect(parser, ")");

    const struct sql_skips *skips = &reader->draft->schema->skips;
    for (size_t i = 0; i < skips->count; i++) {
        const struct sql_skipped *function = &skips->items[i];
        bool may_run = is_function(function, name) && (reader->is_setup || !is_replaced(reader, function));
        if (may_run && !read_function(reader, function)) {
            return false;
        }
    }
    return true;
}

/* ---- The trigger ---- */

static bool read_trigger(struct stamp_reader *reader, struct sql_parser *parser) {
    const struct sql_token *on = sql_tokens_find(parser->at, "on");
    bool is_before = sql_tokens_find(parser->at, "before insert|before update") < on;
    parser->at = on;
    sql_expect(parser, "on");
    sql_read_path(parser, /*schema=*/NULL);
    bool is_for_rows = sql_accept(parser, "for each row");
    if (sql_accept(parser, "when") && !read_condition(reader, parser)) {
        return false;
    }

    if (reader->draft->dialect == SQL_SQLITE && sql_accept(parser, "begin update")) {
        /* SQLite leaves the result undefined if a BEFORE trigger changes the row. BEFORE is its default. */
        bool is_after = sql_tokens_find(parser->tokens, "after insert|after update") < on;
        return is_after && read_own_update(reader, parser);
    }
    if (!is_before || !is_for_rows) {
        return false;
    }
    if (sql_accept(parser, "execute function|execute procedure")) {
        return read_call(reader, parser);
    }
    if (sql_accept(parser, "begin")) {
        return read_statements(reader, parser) && sql_accept(parser, "end ;|end");
    }
    return read_statements(reader, parser);
}

struct sql_numbers sql_stamp_columns(const struct sql_draft *draft, const struct sql_skipped *trigger, bool is_setup) {
    bool may_cancel = (trigger->uses & SQL_USE_DELETE) != 0;         /* in a deletion, RETURN NEW returns NULL */
    bool has_hidden_code = strstr(trigger->program, "/*M!") != NULL; /* MariaDB runs it, but the parser skips it */
    if (may_cancel || has_hidden_code) {
        return (struct sql_numbers){0};
    }

    struct sql_arena arena = {0};
    struct sql_names variables = {0};
    struct sql_mistake mistake = {0};
    struct sql_values values;
    sql_values_init(&values, draft->dialect);
    struct stamp_reader reader = {
        .draft = draft,
        .trigger = trigger,
        .is_setup = is_setup,
        .written = sql_draft_written(draft),
        .parse = {.arena = &arena, .values = &values, .variables = &variables, .mistake = &mistake}};
    if (!read_text(&reader, trigger->program, read_trigger)) {
        reader.columns.count = 0;
    }

    sql_values_free(&values);
    text_free(&mistake.message);
    sql_arena_free(&arena);
    return reader.columns;
}
