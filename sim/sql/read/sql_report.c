/* sql_report.c - recognizes a *report*: a statement that only prints something. Many seeds end with one.
 *
 * The test reads tokens, because it matters most for SQL that the parser refuses. A function of unknown name may
 * change rows, so a statement that calls one is no report. */
#include "sim/sql/data/sql_evaluate.h"
#include "sim/sql/read/sql_grammar.h"

/* The words before a bracket that are harmless, apart from the model's own functions. */
static const char *const harmless_words[] = {
    "select|from|where|having|by|on|using|join|lateral|as|and|or|not|in|exists|any|all|some|union|except|intersect",
    "case|when|then|else|between|distinct|values|over|filter|group|rollup|cube|explain|array|row",
    "cast|convert|coalesce|ifnull|if|numeric|decimal|varchar|char|generate_series|unnest|format|to_char|age",
    "count|sum|min|max|avg|stddev|string_agg|group_concat|array_agg|json_agg|percentile_cont|percentile_disc",
    "rank|dense_rank|row_number|lag|lead|version|database|current_database|current_schema|current_setting",
    "pg_size_pretty|pg_database_size|pg_relation_size|pg_total_relation_size|pg_table_size|pg_indexes_size",
    "quote_ident|to_regclass|pg_get_indexdef|pg_get_constraintdef|obj_description|format_type"};

static bool is_harmless_call(const struct sql_parser *parser, const struct sql_token *word) {
    enum { ARGUMENTS_TRIED = 3 };
    for (size_t i = 0; i < sizeof harmless_words / sizeof *harmless_words; i++) {
        if (sql_phrase_at(word, harmless_words[i]) > 0) {
            return true;
        }
    }

    const char *name = sql_lower_case(sql_token_text(parser->arena, word, parser->written));
    for (size_t count = 0; count <= ARGUMENTS_TRIED; count++) {
        if (sql_function_find(name, count) >= 0) {
            return true;
        }
    }
    return false;
}

bool sql_report_is(const struct sql_parser *parser) {
    bool may_have_pasted_table = sql_phrase_at(parser->tokens, "show create") > 0;
    if (may_have_pasted_table || sql_phrase_at(parser->tokens, "select|with|explain|show|describe|desc") == 0) {
        return false;
    }

    bool runs_query = sql_phrase_at(parser->tokens, "select|with") > 0;
    for (const struct sql_token *token = parser->tokens; token < parser->last; token++) {
        if (sql_phrase_at(token, "analyze|analyse") > 0) {
            runs_query = true;
        }

        bool is_call = (token->kind == SQL_TOKEN_WORD || token->kind == SQL_TOKEN_NAME) && sql_token_is(token + 1, "(");
        bool writes = sql_phrase_at(token, "into|update|delete|create|execute|refresh|next value|:=") > 0;
        if (runs_query && (writes || (is_call && !is_harmless_call(parser, token)))) {
            return false;
        }
    }
    return true;
}
