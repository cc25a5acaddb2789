/* sql_reject.c - the statements and clauses that the parser reads, but that a product rejects as a syntax error.
 *
 * A file in one dialect may run under another product, which compares their locks. Then a product rejects only the
 * locking clauses that it lacks. It accepts the file's other forms, as if somebody had translated them. */
#include "sim/sql/read/sql_grammar.h"

enum {
    POSTGRES = 1 << SQL_POSTGRES,
    MYSQL = 1 << SQL_MYSQL,
    MARIADB = 1 << SQL_MARIADB,
    SQLITE = 1 << SQL_SQLITE,
    INNODB = MYSQL | MARIADB
};

static const struct rejection {
    unsigned products;
    bool is_lock;       /* a lock is also rejected in a file of another dialect */
    const char *start;  /* the statement's first words; NULL matches any */
    const char *phrase; /* outside brackets, unless `start` is NULL; NULL: the start is rejected */
} rejections[] = {
    {SQLITE, true, NULL, "for update|for share|for no key update|for key share|lock in share mode"},
    {INNODB, true, NULL, "for no key update|for key share"},
    {MARIADB, false, NULL, "for share|for update of"},
    {POSTGRES, false, NULL, "lock in share mode|on duplicate key|force index|use index"},
    {POSTGRES, false, "update|delete", "limit|order by"},
    {POSTGRES, false, "replace|insert ignore|insert or|begin immediate|begin exclusive|begin deferred", NULL},
    {POSTGRES | SQLITE, false, "start|begin", "with consistent snapshot"},
    {INNODB, false, "insert", "on conflict"},
    {INNODB, false, "begin", "isolation|read|immediate|exclusive|deferred|transaction"},
    {INNODB, false, "start", "isolation|deferrable"},
    {INNODB | SQLITE, false, "notify|listen|unlisten", NULL},
    {MYSQL, false, "insert|replace|update|delete", "returning"},
    {MARIADB, false, "update", "returning"},
    {SQLITE, false, "insert", "on duplicate key"},
};

static bool runs_on(const struct sql_parser *parser, unsigned products) {
    return (products & (1u << parser->running)) != 0;
}

static bool is_in_own_dialect(const struct sql_parser *parser) {
    return parser->written == parser->running || (sql_is_innodb(parser->written) && sql_is_innodb(parser->running));
}

/* The first token that matches rejection->phrase, or NULL. A rule with a `start` applies only to statements that
 * begin so. A rule without a phrase rejects the whole statement. */
static const struct sql_token *find_rejected_token(const struct sql_parser *parser, const struct rejection *rejection) {
    const struct sql_token *token = parser->tokens;
    if (rejection->start != NULL && sql_phrase_at(token, rejection->start) == 0) {
        return NULL;
    }

    while (token < parser->last) {
        if (rejection->phrase == NULL || sql_phrase_at(token, rejection->phrase)) {
            return token;
        }
        /* A rule for one kind of statement does not apply to its subqueries. */
        if (rejection->start != NULL && sql_token_is(token, "(")) {
            token = sql_behind_brackets(token);
        } else if (sql_token_is(token, ".")) {
            token += 2; /* the word behind a dot is a name */
        } else {
            token++;
        }
    }
    return NULL;
}

/* The functions of ccsim that a product lacks. The user may have defined them, so they get only a note. */
static const struct {
    unsigned products;
    const char *names;
} missing_functions[] = {
    {POSTGRES | INNODB | SQLITE, "getdate|getutcdate|sysdatetime|sysutcdatetime|len|replicate|newid|scope_identity|"
                                 "hash_murmur2|hash_fnv1a|permute|random_exponential|random_gaussian|random_zipfian"},
    {POSTGRES | INNODB, "unixepoch|last_insert_rowid|iif"},
    {POSTGRES | SQLITE, "utc_timestamp|sysdate|curdate|utc_date|date_sub|year|month|day|hour|minute|second|"
                        "unix_timestamp|from_unixtime|datediff|timestampdiff|lcase|ucase|truncate|field|rand|uuid|"
                        "last_insert_id|sleep|isnull|if"},
    {INNODB | SQLITE, "transaction_timestamp|statement_timestamp|clock_timestamp|date_trunc|date_part|to_timestamp|"
                      "make_interval|jsonb_build_object|json_build_object|jsonb_build_array|json_build_array|"
                      "to_jsonb|to_json|btrim|hashtext|bitand|bitor|bitxor|bitnot|gen_random_uuid|uuid_generate_v4|"
                      "currval|pg_sleep|pg_notify|bool_and|bool_or|every"},
    {POSTGRES | MYSQL | SQLITE, "nvl"},
    {POSTGRES, "ifnull|datetime"},
    {INNODB, "trunc|random|datetime"},
    {MYSQL | SQLITE, "nextval|lastval"},
    {MARIADB | SQLITE, "regexp_like"},
    {SQLITE, "now|date_add|extract|char_length|character_length|left|right|repeat|lpad|rpad|md5|least|greatest"},
};

void sql_reject_note_call(const struct sql_parser *parser, const struct sql_token *name) {
    if (parser->is_client || !is_in_own_dialect(parser)) {
        return;
    }
    for (size_t i = 0; i < sizeof missing_functions / sizeof *missing_functions; i++) {
        if (runs_on(parser, missing_functions[i].products) && sql_phrase_at(name, missing_functions[i].names) > 0) {
            SCOPED_TEXT(note);
            text_add(&note, "ccsim computes %s(), but this database has no such function",
                     sql_lower_case(sql_token_text(parser->arena, name, parser->written)));
            sql_values_note(parser->file->values, sql_arena_string(parser->arena, note.bytes, note.length));
        }
    }
}

static bool is_dumped_insert(const struct sql_parser *parser) {
    enum { MANY_TOKENS = 1000 };
    return sql_phrase_at(parser->tokens, "insert") > 0 && parser->last - parser->tokens > MANY_TOKENS;
}

/* These words may also be names, or depend on the server's version, so they get only a note. */
static const struct {
    struct rejection where;
    const char *name;
} foreign_forms[] = {
    {{INNODB | SQLITE, false, NULL, "::"}, "a cast with ::"},
    {{INNODB | SQLITE, false, NULL, "any ( array|all ( array"}, "ARRAY"},
    {{INNODB | SQLITE, false, NULL, "generate_series ("}, "generate_series"},
    {{INNODB, false, NULL, "filter ( where"}, "FILTER"},
    {{INNODB, false, NULL, "nulls first|nulls last"}, "NULLS FIRST and NULLS LAST"},
    {{INNODB, false, "update", "set ("}, "a list of columns in SET"},
    {{MYSQL, false, NULL, "from ( values (|join ( values ("}, "VALUES without ROW"},
    {{MYSQL | SQLITE, false, NULL, "fetch first|fetch next"}, "FETCH"},
    {{POSTGRES | SQLITE, false, NULL, "from dual"}, "FROM dual"},
    {{POSTGRES | SQLITE, false, NULL, "convert ("}, "CONVERT"},
    {{POSTGRES | SQLITE, false, NULL,
      "delete quick|delete low_priority|update low_priority|insert low_priority|insert high_priority|insert delayed"},
     "MySQL's modifiers"},
    {{POSTGRES | INNODB, false, NULL, "insert or abort|update or abort"}, "OR ABORT"},
    {{SQLITE, false, NULL, "( default|, default|= default"}, "DEFAULT as a value"},
    {{SQLITE, false, NULL, "ilike"}, "ILIKE"},
    {{SQLITE, false, "delete", "using"}, "DELETE with USING"},
};

void sql_reject_note_forms(const struct sql_parser *parser) {
    if (parser->statement->query == NULL || is_dumped_insert(parser)) {
        return;
    }
    for (size_t i = 0; i < sizeof foreign_forms / sizeof *foreign_forms; i++) {
        const struct rejection *where = &foreign_forms[i].where;
        if (runs_on(parser, where->products) && find_rejected_token(parser, where) != NULL) {
            parser->statement->foreign_form = foreign_forms[i].name;
        }
    }
}

static bool knows_cast(const struct sql_parser *parser) {
    bool is_common =
        sql_sees(parser, "signed|unsigned|char|character|nchar|binary|date|datetime|time|decimal|dec|double|float");
    switch (parser->running) {
    case SQL_MYSQL: return is_common || sql_sees(parser, "json|real|year|point|polygon");
    case SQL_MARIADB: return is_common || sql_sees(parser, "int|integer|varchar|uuid|inet6");
    case SQL_POSTGRES: return !sql_sees(parser, "signed|unsigned|datetime|tinyint|binary|blob|double )");
    default: return true;
    }
}

void sql_reject_note_cast(const struct sql_parser *parser) {
    if (!knows_cast(parser)) {
        parser->statement->foreign_form = "a cast to this type";
    }
    if (parser->running == SQL_SQLITE && is_in_own_dialect(parser) &&
        sql_sees(parser, "date|datetime|timestamp|time|uuid|json")) {
        sql_values_note(parser->file->values, "in SQLite, a cast to a type such as date gives a number");
    }
}

const char *sql_reject_find(const struct sql_parser *parser) {
    bool has_rows = is_dumped_insert(parser);
    for (size_t i = 0; i < sizeof rejections / sizeof *rejections; i++) {
        const struct rejection *rejection = &rejections[i];
        if (has_rows && rejection->start == NULL) {
            continue; /* this search would read every value */
        }
        bool counts_as_translated = !rejection->is_lock && !is_in_own_dialect(parser);
        if (counts_as_translated || !runs_on(parser, rejection->products)) {
            continue;
        }

        const struct sql_token *token = find_rejected_token(parser, rejection);
        if (token != NULL) {
            return sql_arena_string(parser->arena, token->start, token->length);
        }
    }
    return NULL;
}
