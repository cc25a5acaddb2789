/* sql_need.c - refuses a file in which some code has needed an uncomputed value (sql_uncomputed.h). */
#include "sim/sql/data/sql_function.h"
#include "sim/sql/data/sql_uncomputed.h"
#include "sim/sql/session/sql_stage.h"

static const char *clause_of(const struct sql_statement *statement) {
    switch (statement->command) {
    case SQL_IF: return "\\if";
    case SQL_ELIF: return "\\elif";
    case SQL_SLEEP: return "\\sleep";
    default: return "this statement";
    }
}

bool sql_need_refuse(struct sql_server *server, const struct sql_statement *statement, const char *clause) {
    struct sql_need *need = sql_need_of(&server->script->values);
    if (!need->is_open) {
        return false;
    }
    need->is_open = false;

    if (need->clause != NULL) {
        clause = need->clause;
    } else if (clause == NULL) {
        clause = clause_of(statement);
    }
    SCOPED_TEXT(source);
    text_add(&source, sql_function_is_named(need->function) ? "%s() in " : "the operator %s in ", need->function);
    sql_script_add_line(server->script, need->line, &source);

    /* Any other mistake was made with the text that stands for the value. */
    sql_mistake_clear(server->mistake);
    sql_refuse_unmodelled(server->mistake, need->place.line > 0 ? need->place : statement->place,
                          "%s needs the result of %s, which ccsim does not compute", clause, source.bytes);
    return true;
}
