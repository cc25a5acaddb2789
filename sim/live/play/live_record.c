#include "sim/live/play/live_record.h"

#include <string.h>

#include "sim/sql/read/sql_token.h"

static const char *copy(struct sql_play *play, const char *words) {
    return sql_arena_string(&play->arena, words, strlen(words));
}

/* A number that no decimal can hold, such as NaN, stays a text. */
static int64_t value_of(struct sql_values *values, const char *cell, const struct live_cell *facts) {
    if (cell == NULL) {
        return SQL_NULL;
    }
    if (facts->is_boolean) {
        return *cell == 't';
    }
    int64_t number = facts->is_number ? sql_number(values, cell, strlen(cell)) : SQL_NULL;
    values->failure = (struct sql_failure){0};
    return number != SQL_NULL ? number : sql_text(values, cell, strlen(cell));
}

static struct sql_play_rows rows_of(struct sql_play *play, const struct live_answer *answer) {
    struct sql_play_rows rows = {.count = live_rows(answer)};
    int64_t *values = sql_arena_new(&play->arena, rows.count * answer->columns + 1, sizeof *values);
    for (size_t column = 0; column < answer->columns; column++) {
        struct sql_play_column head = {.name = copy(play, live_cell(answer, 0, column))};
        for (size_t row = 0; row < rows.count; row++) {
            const struct live_cell *facts = &answer->cells.items[(row + 1) * answer->columns + column];
            values[row * answer->columns + column] =
                value_of(&play->script->values, live_cell(answer, row + 1, column), facts);
            head.type.kind = facts->is_boolean ? SQL_BOOLEAN : head.type.kind;
        }
        sql_push(&play->arena, &rows.columns, head);
    }
    rows.values = values;
    return rows;
}

/* ---- Statements ---- */

enum live_verb { VERB_OTHER, VERB_CHANGES, VERB_COMMITS, VERB_ROLLS_BACK };

/* The verb is the first word. After WITH, it is the first verb outside of brackets. */
static enum live_verb verb_of(const struct sql_play *play, const char *text) {
    struct sql_lexer lexer = {text, text + strlen(text), {0}, play->script->values.dialect};
    struct sql_token token;
    do {
        token = sql_token_next(&lexer);
    } while (token.kind == SQL_TOKEN_COMMENT);
    if (sql_token_is(&token, "commit") || sql_token_is(&token, "end")) {
        return VERB_COMMITS;
    }
    if (sql_token_is(&token, "rollback") || sql_token_is(&token, "abort")) {
        while (token.kind != SQL_TOKEN_END && !sql_token_is(&token, "to")) {
            token = sql_token_next(&lexer);
        }
        return token.kind == SQL_TOKEN_END ? VERB_ROLLS_BACK : VERB_OTHER;
    }
    bool has_with = sql_token_is(&token, "with");
    for (int depth = 0; token.kind != SQL_TOKEN_END; token = sql_token_next(&lexer)) {
        if (depth == 0 &&
            (sql_token_is(&token, "insert") || sql_token_is(&token, "update") || sql_token_is(&token, "delete") ||
             sql_token_is(&token, "replace") || sql_token_is(&token, "merge"))) {
            return VERB_CHANGES;
        }
        if (!has_with || (depth == 0 && sql_token_is(&token, "select"))) {
            break;
        }
        depth += sql_token_is(&token, "(") - sql_token_is(&token, ")");
    }
    return VERB_OTHER;
}

void live_record_answer(struct sql_play *play, struct sql_play_statement *step, const struct live_answer *answer) {
    step->stays_open = answer->in_block;
    if (answer->code[0] != '\0') {
        step->outcome = SQL_PLAY_FAILED;
        step->code = copy(play, answer->code);
        step->message = copy(play, text_string(&answer->message));
        return;
    }
    enum live_verb verb = verb_of(play, step->statement->text);
    step->outcome = SQL_PLAY_OK;
    step->rolls_back = verb == VERB_ROLLS_BACK || (verb == VERB_COMMITS && answer->rolled_back);
    step->has_count = verb == VERB_CHANGES;
    step->count = answer->count;
    step->rows = rows_of(play, answer);
}

/* ---- The final rows ---- */

/* Each query gives a table's schema, its name, and its quoted name. */
static const char *table_list(const struct live_target *target) {
    if (target->driver->dialect == SQL_POSTGRES) {
        return "SELECT nspname, relname, format('%I.%I', nspname, relname) FROM pg_catalog.pg_class c "
               "JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'p') AND "
               "NOT relispartition AND nspname !~ '^(pg_|information_schema$)' AND '@' IN (current_database(), nspname) "
               "ORDER BY c.oid";
    }
    if (target->driver->dialect == SQL_SQLITE) {
        return "SELECT 'main', name, printf('\"%w\"', name) FROM sqlite_master "
               "WHERE type = 'table' AND name NOT GLOB 'sqlite_*'";
    }
    return "SELECT table_schema, table_name, concat('`', replace(table_name, '`', '``'), '`') "
           "FROM information_schema.tables WHERE table_schema = '@' AND table_type = 'BASE TABLE' ORDER BY 2";
}

void live_record_tables(struct sql_play *play, struct live_script *live) {
    struct live_link *link = live->link;
    struct sql_names quoted = {0};
    bool good = live_ask(link, table_list(live->target), live->target->scratch);
    for (size_t row = 1; good && row <= live_rows(&link->answer); row++) {
        struct sql_relation *relation = sql_arena_new(&play->arena, 1, sizeof *relation);
        relation->schema = copy(play, live_cell(&link->answer, row, 0));
        relation->name = copy(play, live_cell(&link->answer, row, 1));
        sql_push(&play->arena, &play->tables, (struct sql_play_table){.relation = relation});
        sql_push(&play->arena, &quoted, copy(play, live_cell(&link->answer, row, 2)));
    }
    for (size_t i = 0; good && i < quoted.count; i++) {
        /* Some types, such as PostgreSQL's json, have no order. */
        good = live_ask(link, "SELECT * FROM @ ORDER BY 1", quoted.items[i]) ||
               live_ask(link, "SELECT * FROM @", quoted.items[i]);
        play->tables.items[i].rows = rows_of(play, &link->answer);
    }
    live_script_take_error(live, link, (struct sql_place){0});
}
