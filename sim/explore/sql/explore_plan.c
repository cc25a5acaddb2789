#include "sim/explore/sql/explore_plan.h"

#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/sql/compile/sql_plan.h"
#include "sim/sql/read/sql_token.h"
#include "sim/sql/session/sql_stage.h"

/* A hint of PostgreSQL applies to each use of the table. */
static bool names_table_once(const struct sql_query *query) {
    struct sql_uses uses = {0};
    size_t count = 0;
    sql_uses_list(query, &uses);
    for (size_t i = 0; i < uses.count; i++) {
        count += sql_same_name(uses.items[i].source->name, query->sources.items[0]->name);
    }
    vector_free(&uses);
    return count == 1;
}

static bool has_choice(const struct sql_statement *statement) {
    const struct sql_query *query = statement->query;
    if (statement->command != SQL_QUERY || query->sources.count == 0 || query->where == NULL ||
        query->sources.items[0]->query != NULL || query->sources.items[0]->index_hint != NULL) {
        return false;
    }
    bool locks = query->verb == SQL_UPDATE || query->verb == SQL_DELETE || query->locking.strength != SQL_UNLOCKED;
    return locks && names_table_once(query);
}

/* The first of these words outside brackets. */
static const char *find_word(const char *text, const char *word) {
    struct sql_lexer lexer = {.at = text, .end = text + strlen(text), .dialect = SQL_MYSQL};
    struct sql_token token;
    int depth = 0;
    while ((token = sql_token_next(&lexer)).kind != SQL_TOKEN_END && !(depth == 0 && sql_token_is(&token, word))) {
        depth += sql_token_is(&token, "(") - sql_token_is(&token, ")");
    }
    return token.start;
}

/* In MySQL, a DELETE takes a hint only in its form for several tables, which has no ORDER BY. */
static void add_innodb_text(const struct sql_statement *statement, const char *hint, struct text *out) {
    const struct sql_query *query = statement->query;
    const char *text = statement->text, *behind = find_word(text, query->verb == SQL_UPDATE ? "set" : "where");
    if (query->verb == SQL_DELETE) {
        text_add(out, "DELETE `%s` ", query->sources.items[0]->alias);
        text = find_word(text, "from");
    }
    const char *end = query->verb == SQL_DELETE ? find_word(behind, "order") : strchr(behind, '\0');
    text_add(out, "%.*s%s %.*s", (int)(behind - text), text, hint, (int)(end - behind), behind);
}

struct sql_statement *explore_plan_other(struct sql_script *script, const struct sql_statement *statement,
                                         const char **hint) {
    bool is_innodb = sql_is_innodb(script->values.dialect);
    if ((!is_innodb && script->values.dialect != SQL_POSTGRES) || !has_choice(statement) ||
        (is_innodb && (statement->query->sources.count > 1 || statement->query->limit != NULL)) ||
        strpbrk(statement->query->sources.items[0]->alias, "`\"*() ") != NULL) {
        return NULL;
    }
    struct sql_arena *arena = &script->arena;
    struct sql_statement *copy = sql_arena_copy(arena, statement, sizeof *copy);
    struct sql_query *query = copy->query = sql_arena_copy(arena, statement->query, sizeof *query);
    struct sql_source *source = sql_arena_copy(arena, query->sources.items[0], sizeof *source);
    source->index_hint = is_innodb ? "PRIMARY" : "";
    query->order.count = query->verb == SQL_DELETE ? 0 : query->order.count;
    query->target = query->target == query->sources.items[0] ? source : query->target;
    query->sources = (struct sql_sources){0};
    sql_push_all(arena, &query->sources, &statement->query->sources);
    query->sources.items[0] = source;
    SCOPED_TEXT(text);
    if (is_innodb) {
        *hint = "FORCE INDEX (PRIMARY)";
        add_innodb_text(statement, *hint, &text);
    } else {
        text_add(&text, "/*+ SeqScan(%s) */", source->alias);
        *hint = sql_arena_string(arena, text.bytes, text.length);
        text_add(&text, " %s", statement->text);
    }
    copy->text = sql_arena_string(arena, text.bytes, text.length);
    return copy;
}

/* InnoDB's entries with equal values already have the order of the primary key. It sorts rows after it has locked them,
 * so only an ORDER BY that the index gives fixes the order of the locks. */
static bool may_take_primary(const struct sql_query *query, const struct sql_loop *loop) {
    const struct sql_index *index = loop->index;
    return !index->primary && sql_rows_of(index->relation)->primary && loop->equal.count < index->declared &&
           (query->order.count == 0 ||
            !sql_numbers_have(&index->columns, index->declared, query->order.items[0].expr->column));
}

bool explore_plan_matters(const struct sql_play *play, const struct sql_play_statement *record) {
    const struct sql_program *program = record->program;
    bool has_several = record->count > 1 || record->matched > 1 || record->rows.count > 1;
    for (size_t i = 0; has_several && program != NULL && i < program->loops.count; i++) {
        const struct sql_loop *loop = program->loops.items[i];
        const struct sql_index *index = loop->index;
        if (index != NULL && program->query->sources.count > 0 && loop->source == program->query->sources.items[0]) {
            return play->script->values.dialect == SQL_POSTGRES ? program->query->order.count == 0
                                                                : may_take_primary(program->query, loop);
        }
    }
    return false;
}
