#include "sim/sql/read/sql_prose.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "sim/sql/read/sql_grammar.h"
#include "sim/sql/read/sql_mention.h"
#include "sim/sql/read/sql_reader.h"

bool sql_prose_has_operator(const char *line) { return sql_mentions(line, SQL_STANDARD, "=|<|>|<=|>=|<>|!="); }

static bool is_name(const struct sql_token *token) {
    static const char keywords[] =
        "select|distinct|from|as|left|right|inner|cross|outer|join|on|using|where|and|or|not|is|null|in|like|ilike|"
        "between|exists|case|when|then|else|end|group|order|by|asc|desc|having|limit|union|except|intersect";
    return token->kind == SQL_TOKEN_WORD && sql_phrase_at(token, keywords) == 0;
}

bool sql_prose_is_likely(const char *line) {
    enum { NAMES_MAX = 2 }; /* a table and its alias */
    if (sql_mentions(line, SQL_STANDARD, "the|. . .")) {
        return true;
    }
    if (sql_prose_has_operator(line)) {
        return false;
    }

    struct sql_lexer lexer = {.at = line, .end = line + strlen(line), .dialect = SQL_STANDARD};
    struct sql_token token;
    int names = 0;
    while (names <= NAMES_MAX && sql_token_read(&lexer, &token)) {
        names = is_name(&token) ? names + 1 : 0;
    }
    return names > NAMES_MAX;
}

/* Returns the keywords that begin the line, in capitals, or NULL. */
static const char *clause_of(const char *line) {
    static const char *const clauses[] = {"SELECT",   "FROM",  "JOIN",  "LEFT JOIN", "INNER JOIN", "CROSS JOIN",
                                          "ON",       "WHERE", "AND",   "OR",        "GROUP BY",   "HAVING",
                                          "ORDER BY", "LIMIT", "UNION", "EXCEPT",    "INTERSECT"};
    for (size_t i = 0; i < sizeof clauses / sizeof *clauses; i++) {
        size_t length = strlen(clauses[i]);
        if (strncasecmp(line, clauses[i], length) == 0 && strchr(" \t(", line[length]) != NULL) {
            return clauses[i];
        }
    }
    return NULL;
}

/* A query goes on in the comments below it that are indented by two or more spaces. A web page may have swallowed the
 * spaces, or added empty lines, so a clause continues the query too. */
bool sql_prose_continues_query(const char *query_end, const char *comment) {
    const char *indent = comment + strlen("--");
    const char *words = sql_behind_blanks(indent);
    bool is_on_next_line = comment == sql_behind_blanks(query_end + 1);
    bool is_indented = words - indent >= 2 || *indent == '\t';
    if (is_on_next_line && is_indented) {
        return true;
    }

    SCOPED_TEXT(copy);
    text_add_bytes(&copy, words, strcspn(words, "\n"));
    const char *line = text_string(&copy);
    const char *clause = clause_of(line);
    if (clause == NULL) {
        return false;
    }
    if (sql_begins_with(line, clause)) {
        return true;
    }

    /* A sentence can begin with "and" or "where" too. */
    bool ends_like_sentence = strchr(".:!?", line[copy.length - 1]) != NULL;
    if (query_end[-1] == ';' || ends_like_sentence || sql_prose_is_likely(line)) {
        return false;
    }
    bool begins_like_sentence = isupper((unsigned char)line[0]) && !sql_begins_with(line, "Where");
    return (is_on_next_line && !begins_like_sentence) || sql_prose_has_operator(line);
}

bool sql_prose_resembles_clause(const char *query_end, const char *comment) {
    bool is_on_next_line = comment == sql_behind_blanks(query_end + 1);
    return is_on_next_line && query_end[-1] != ';' && clause_of(sql_behind_blanks(comment + strlen("--"))) != NULL;
}
