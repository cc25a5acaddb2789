/* revision_sql.c - the SQL whose meaning has been corrected since version 0.3.0.
 *
 * The words of the files decide, without their comments. A rule may also match SQL whose result stays the same, which
 * only costs a run. It must match all SQL whose result can change. */
#include <string.h>

#include "sim/experiments/results/revision.h"
#include "sim/experiments/sweep/sweep_sql.h"
#include "sim/sql/data/sql_time.h"
#include "sim/sql/host/sql_host.h"
#include "sim/sql/read/sql_grammar.h"

enum {
    POSTGRES = 1 << SQL_POSTGRES,
    STANDARD = 1 << SQL_STANDARD,
    INNODB = 1 << SQL_MYSQL | 1 << SQL_MARIADB,
    SQLITE = 1 << SQL_SQLITE,
    OTHERS = 1 << SQL_SQLSERVER | 1 << SQL_ORACLE,
    ALL = POSTGRES | STANDARD | INNODB | SQLITE | OTHERS
};

/* `words` and `others` are lists with commas. A rule matches if the files have a word from each list. `others` may be NULL. */
static const struct rule {
    unsigned dialects;
    const char *words, *others;
} rules[] = {
    /* Operators and literals. */
    {ALL, "#,&,|,<<,>>,HEX,ESCAPES,CHAIN", NULL},
    {SQLITE | OTHERS, "||", NULL},
    {INNODB, "/,avg,last_insert_id", NULL},
    {POSTGRES | STANDARD, "concat", "boolean,bool,true,false"},
    {INNODB, "coalesce,ifnull", "decimal,numeric"},
    /* Types and their order. */
    {ALL, "enum,time,json,jsonb,bit,generated,quarter", NULL},
    {POSTGRES | STANDARD, "timestamp", "PUNCTUATION"},
    {INNODB, "char,varchar,text", "PUNCTUATION"},
    /* Plans. */
    {POSTGRES | INNODB, "in", "index,key,unique,references"},
    {POSTGRES | INNODB, "or,from (,join (", NULL},
    {POSTGRES, "is null", "index"},
    {POSTGRES | INNODB, "limit,fetch,offset", NULL},
    {POSTGRES | INNODB, "order by,min,max,desc", "index,key,unique,references"},
    {INNODB, "in ( select,join,) < (,) <= (,) > (,) >= (,desc", NULL},
    {INNODB, "and", "."}, /* a qualified column in a condition may belong to a join without the word JOIN */
    {INNODB, "and,not", "index,key,unique,references"},
    /* Locks and settings. */
    {INNODB, "= ( select,:= ( select,do,set local,fulltext,VERSIONED", NULL},
    {ALL, "rollback", NULL},
    {POSTGRES, "set session transaction,using gin,using gist", NULL},
};

/* A word in capitals stands for a kind of token. Returns NULL for any other token. */
static const char *kind_of(const struct sql_token *token) {
    const char *at = token->start;
    switch (token->kind) {
    case SQL_TOKEN_COMMENT: return strncmp(at, "/*!", 3) == 0 ? "VERSIONED" : *at == '#' ? "#" : "";
    case SQL_TOKEN_NUMBER: return token->length > 1 && (at[1] | 0x20) == 'x' ? "HEX" : "0";
    case SQL_TOKEN_STRING: break;
    default: return NULL;
    }
    bool has_punctuation = false;
    for (size_t i = 1; i + 1 < token->length; i++) {
        has_punctuation |= at[i] != '\0' && strchr("!\"#$%&()*+,-./:;<=>?@[\\]^_`{|}~", at[i]) != NULL;
    }
    return (*at | 0x20) == 'x'                       ? "HEX"
           : memchr(at, '\\', token->length) != NULL ? "ESCAPES"
           : has_punctuation                         ? "PUNCTUATION"
                                                     : "TEXT";
}

static bool is_one_of(struct sql_token token, const char *words) {
    return sql_phrase_at((struct sql_token[]){token, {.kind = SQL_TOKEN_END}}, words) > 0;
}

/* Adds the tokens in lower case, each between blanks. CHAIN follows a comparison that meets another without an AND or
 * a keyword between them, as in `a = b IS NULL`. The KEY of PRIMARY KEY and the NOT of NOT NULL are left out. */
static void add_words(const char *sql, enum sql_dialect dialect, struct text *out) {
    struct sql_lexer lexer = {.at = sql, .end = sql + strlen(sql), .dialect = dialect};
    struct sql_token before = {0}, token = sql_token_next(&lexer), behind;
    bool has_comparison = false, has_test = false;
    for (text_add(out, " "); token.kind != SQL_TOKEN_END; before = token, token = behind) {
        behind = sql_token_next(&lexer);
        const char *kind = kind_of(&token);
        if (kind != NULL) {
            text_add(out, "%s%s", kind, *kind != '\0' ? " " : "");
        } else if (!sql_token_is(&before, "primary") &&
                   !(sql_token_is(&token, "not") && sql_token_is(&behind, "null"))) {
            size_t start = out->length;
            text_add(out, "%.*s ", (int)token.length, token.start);
            sql_lower_case(out->bytes + start);
        }
        bool is_test =
            is_one_of(token, "in|like|between|is") || (dialect == SQL_SQLITE && is_one_of(token, "<|>|<=|>="));
        has_test |= is_test;
        has_comparison |= !is_test && is_one_of(token, "=|<>|!=|<|>|<=|>=");
        text_add(out, "%s", has_test && has_comparison ? "CHAIN " : "");
        if (token.kind == SQL_TOKEN_COMMAND ||
            is_one_of(token, ";|and|or|where|select|when|then|else|on|having|check")) {
            has_comparison = has_test = false;
        }
    }
}

static bool has_one(const struct text *words, const char *list) {
    bool found = list == NULL;
    SCOPED_TEXT(word);
    for (const char *at = list; !found && *at != '\0'; at += *at == ',') {
        size_t length = strcspn(at, ",");
        text_clear(&word);
        text_add(&word, " %.*s ", (int)length, at);
        found = strstr(text_string(words), text_string(&word)) != NULL;
        at += length;
    }
    return found;
}

bool revision_sql_is_corrected(const struct run_spec *spec) {
    const char *sql = sweep_sql_facts(spec).text;
    if (sql[0] == '\0') {
        return false;
    }
    enum sql_dialect dialect = product_dialect(spec->algorithm, spec->algorithm_options);
    SCOPED_TEXT(words);
    add_words(sql, dialect, &words);
    bool found = sql_time_is_read(sql);
    for (size_t i = 0; i < sizeof rules / sizeof *rules && !found; i++) {
        found = (rules[i].dialects >> dialect & 1) != 0 && has_one(&words, rules[i].words) &&
                has_one(&words, rules[i].others);
    }
    return found;
}
