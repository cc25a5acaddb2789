#include "sim/servers/guard/server_part.h"

#include <strings.h>

/* Deeper nesting, and more dynamic SQL in one statement, count as unreadable. */
enum { DEPTH_MAX = 16, EXECUTES_MAX = 256 };

struct server_division {
    struct server_parts parts;
    size_t executes;
};

/* The statement, body or string that is being divided. */
struct server_code {
    struct server_division *division;
    struct server_words words;
    int depth;
    bool is_dynamic;
    bool is_template;
    bool is_declaring; /* PL/pgSQL: between DECLARE and BEGIN */
};

static void divide(struct server_code *code);

static void add(const struct server_code *code, enum server_part_kind kind, struct server_words words) {
    if (words.count > 0) {
        sql_push(words.arena, &code->division->parts,
                 ((struct server_part){kind, words, code->is_dynamic, code->is_template}));
    }
}

static void divide_inner(const struct server_code *outer, struct server_words words) {
    struct server_code inner = *outer;
    inner.words = words;
    inner.depth++;
    inner.is_declaring = false;

    if (inner.depth > DEPTH_MAX) {
        add(&inner, SERVER_PART_UNREADABLE, words);
        return;
    }
    divide(&inner);
}

/* ---- Dynamic SQL ---- */

static size_t expression_end(const struct server_words *words, size_t at) {
    return SERVER_FIND(words, at, ";", ")", "into", "using", "loop");
}

/* Adds what the file shows of a text that is joined from pieces. A question mark stands for each unknown piece. */
static void add_pieces(const struct server_words *words, size_t at, struct text *sql) {
    at = SERVER_SKIP(words, at, "(", "concat (");
    size_t end = expression_end(words, at);
    for (; at < end; at = SERVER_FIND(words, at, "||", ",") + 1) {
        size_t string = SERVER_SKIP(words, at, "pg_catalog .", "format (");
        if (server_words_is_string(words, string)) {
            text_add(sql, "%s", server_words_text(words, string));
        } else if (SERVER_HAS(words, string, "quote_ident (")) {
            text_add(sql, "%%I");
        } else {
            text_add(sql, "?");
        }
    }
}

static bool is_variable(const struct server_words *words, size_t at, const struct sql_token *variable) {
    return at < words->count && words->items[at].length == variable->length &&
           strncasecmp(words->items[at].start, variable->start, variable->length) == 0;
}

/* Adds each text that the body assigns to the variable, as a statement of its own. */
static void add_assigned_texts(const struct server_words *body, const struct sql_token *variable, struct text *sql) {
    for (size_t at = 0; at < body->count; at++) {
        if (!is_variable(body, at, variable)) {
            continue;
        }

        size_t sign = SERVER_SKIP(body, at + 1, "text", "varchar");
        bool is_assigned = SERVER_HAS(body, sign, ":=", "=", "default");
        bool appends = is_variable(body, sign + 1, variable) && SERVER_HAS(body, sign + 2, "||") && sql->length > 0;
        if (SERVER_HAS(body, at - 1, "into", "strict", "for", "foreach")) {
            text_add(sql, ";?");
        } else if (is_assigned && appends) {
            add_pieces(body, sign + 3, sql);
        } else if (is_assigned) {
            text_add(sql, ";");
            add_pieces(body, sign + 1, sql);
        }
    }
}

/* Returns the position of the expression whose text the server runs, or 0. */
static size_t find_dynamic_sql(const struct server_code *code, const struct server_words *words) {
    if (sql_is_innodb(words->dialect)) {
        if (SERVER_HAS(words, 0, "prepare")) {
            return 3; /* behind PREPARE name FROM */
        }
        return server_words_match(words, 0, SERVER_PHRASES("execute immediate"));
    }

    /* Outside PL/pgSQL, EXECUTE names a prepared statement. */
    bool is_body = code->depth > 0 || SERVER_HAS(&code->words, 0, "begin", "declare", "<<");
    if (!is_body || !SERVER_HAS(words, 0, "execute", "for", "open", "return query")) {
        return 0;
    }
    size_t execute = SERVER_FIND(words, 0, "execute");
    return execute < words->count ? execute + 1 : 0;
}

/* Whether a statement begins with an unknown piece. */
static bool hides_statement(const struct server_words *words) {
    for (size_t at = 0; at < words->count; at++) {
        bool begins_statement = at == 0 || SERVER_HAS(words, at - 1, ";");
        if (begins_statement && SERVER_HAS(words, at, "?", "%s", "%")) {
            return true;
        }
    }
    return words->count == 0;
}

/* Adds the parts of the SQL that EXECUTE or PREPARE gets from the expression at `at`. Returns false if it is unreadable. */
static bool divide_dynamic_sql(const struct server_code *code, const struct server_words *words, size_t at) {
    code->division->executes++;
    if (code->division->executes > EXECUTES_MAX) {
        return false;
    }

    SCOPED_TEXT(sql);
    bool is_one_word = expression_end(words, at) == at + 1;
    bool is_plain_variable = is_one_word && server_words_is_name(words, at);
    if (is_plain_variable) {
        add_assigned_texts(&code->words, &words->items[at], &sql);
    } else {
        add_pieces(words, at, &sql);
    }
    const char *text = sql_arena_string(words->arena, text_string(&sql), sql.length);

    struct server_words inner = server_words_split(words->arena, text, words->items[0].place, words->dialect);
    if (hides_statement(&inner)) {
        return false;
    }

    struct server_code dynamic = *code;
    dynamic.is_dynamic = true;
    bool is_literal = is_one_word && server_words_is_string(words, at);
    dynamic.is_template = code->is_template || !is_literal;
    divide_inner(&dynamic, inner);
    return true;
}

/* ---- Bodies ---- */

static bool defines_routine(const struct server_words *words) {
    return SERVER_HAS(words, 0, "create") &&
           SERVER_HAS(words, server_words_object_kind(words), "function", "procedure");
}

/* PostgreSQL has the body of a DO block or a routine in a string. */
static void divide_quoted_body(const struct server_code *code, const struct server_words *words) {
    size_t language = SERVER_FIND(words, 0, "language") + 1;
    if (language < words->count && !server_words_is_among(words, language, SERVER_PHRASES("sql", "plpgsql"))) {
        add(code, SERVER_PART_UNREADABLE, *words);
        return;
    }

    for (size_t at = 1; at < words->count; at++) {
        bool is_place_of_body = SERVER_HAS(words, 0, "do") || SERVER_HAS(words, at - 1, "as");
        if (is_place_of_body && at != language && server_words_is_string(words, at)) {
            divide_inner(code, server_words_in_string(words, at));
        }
    }
}

static size_t skip_characteristics(const struct server_words *words, size_t at) {
    while (true) {
        at = SERVER_SKIP(words, at, "language sql", "not deterministic", "deterministic", "contains sql", "no sql",
                         "reads sql data", "modifies sql data", "sql security definer", "sql security invoker");
        if (!SERVER_HAS(words, at, "comment", "follows", "precedes")) {
            return at;
        }
        at += 2;
    }
}

/* Returns the position of a statement that stands inside this one without quotes, or a position behind the end. An
 * example is the body of a MySQL trigger. SERVER_FIND returns words->count if it finds nothing. */
static size_t find_inner_statement(const struct server_words *words) {
    if (SERVER_HAS(words, 0, "create schema", "grant")) { /* CREATE SCHEMA may end with several GRANTs */
        size_t grant_at = SERVER_FIND(words, 1, "grant");
        size_t option_length = server_words_match(words, grant_at, SERVER_PHRASES("grant option"));
        return grant_at + option_length; /* WITH GRANT OPTION still belongs to this statement */
    }
    if (!sql_is_innodb(words->dialect)) {
        return defines_routine(words) ? SERVER_FIND(words, 0, "begin atomic") : words->count;
    }
    if (SERVER_HAS(words, 0, "set statement")) {
        return SERVER_FIND(words, 0, "for") + 1;
    }
    if (!SERVER_HAS(words, 0, "create", "alter")) {
        return words->count;
    }

    size_t kind_at = server_words_object_kind(words);
    if (SERVER_HAS(words, kind_at, "event")) {
        return SERVER_FIND(words, kind_at, "do") + 1;
    }
    if (SERVER_HAS(words, kind_at, "trigger")) {
        size_t behind_for_each_row = SERVER_FIND(words, kind_at, "for each row") + 3;
        return skip_characteristics(words, behind_for_each_row);
    }

    size_t parameters_at = SERVER_FIND(words, kind_at, "(") + 1;
    size_t behind_parameters = SERVER_FIND(words, parameters_at, ")") + 1;
    if (SERVER_HAS(words, kind_at, "procedure")) {
        return skip_characteristics(words, behind_parameters);
    }
    if (SERVER_HAS(words, kind_at, "function")) {
        return SERVER_FIND(words, behind_parameters, "begin", "return", "if", "case", "while", "loop", "repeat");
    }
    return words->count;
}

/* ---- The control structures of a body ---- */

static size_t skip_handler_conditions(const struct server_words *words, size_t at) {
    while (true) {
        at = SERVER_SKIP(words, at, "sqlstate", "value", "not") + 1;
        if (!SERVER_HAS(words, at, ",")) {
            return at;
        }
        at++;
    }
}

/* Returns the number of words that only lead to the next statement, such as `IF x > 0 THEN`. */
static size_t control_length(const struct server_words *words) {
    bool begins_transaction =
        SERVER_HAS(words, 1, "work", "transaction", "isolation", "read", "deferrable", "not deferrable");
    if (SERVER_HAS(words, 0, "begin") && begins_transaction) {
        return 0;
    }

    if (SERVER_HAS(words, 0, "if", "elsif", "elseif", "case", "when")) {
        return SERVER_FIND(words, 1, "then") + 1;
    }
    if (SERVER_HAS(words, 0, "while", "for", "foreach")) {
        const char *last_word = sql_is_innodb(words->dialect) ? "do" : "loop";
        return SERVER_FIND(words, 1, last_word) + 1;
    }
    if (SERVER_HAS(words, 0, "declare") && SERVER_HAS(words, 2, "handler for")) {
        return skip_handler_conditions(words, 4); /* behind DECLARE action HANDLER FOR */
    }

    if (SERVER_HAS(words, 0, "<<", "#")) { /* `<< label >>`, or an option such as `# variable_conflict use_column` */
        return 3;
    }
    if (SERVER_HAS(words, 1, ":")) { /* MySQL's `label :` */
        return 2;
    }
    return server_words_match(
        words, 0, SERVER_PHRASES("begin not atomic", "begin atomic", "begin", "else", "loop", "repeat", "exception"));
}

static bool is_assignment(const struct server_words *words) {
    return server_words_is_name(words, 0) && SERVER_HAS(words, 1, ":=", "=", ".", "[");
}

/* `words` is the code between two semicolons. Adds its first part, such as `IF x THEN` or a statement, and returns
 * the number of words to skip. */
static size_t take_part(struct server_code *code, const struct server_words *words) {
    if (words->dialect == SQL_POSTGRES && SERVER_HAS(words, 0, "declare")) {
        code->is_declaring = true;
        return 1;
    }
    if (SERVER_HAS(words, 0, "begin")) {
        code->is_declaring = false;
    }

    enum server_part_kind kind = SERVER_PART_EXPRESSION;
    size_t length = control_length(words);
    bool begins_with_control = length > 0;
    if (code->is_declaring || is_assignment(words)) {
        length = words->count;
    } else if (!begins_with_control) {
        kind = SERVER_PART_STATEMENT;
        length = find_inner_statement(words); /* an inner statement becomes the next part */
    }
    struct server_words part = server_words_slice(words, 0, length);
    add(code, kind, part);

    size_t dynamic_sql_at = find_dynamic_sql(code, &part);
    bool has_dynamic_sql = dynamic_sql_at > 0;
    if (has_dynamic_sql && !divide_dynamic_sql(code, &part, dynamic_sql_at)) {
        add(code, SERVER_PART_UNREADABLE, part);
    }

    bool has_body = SERVER_HAS(&part, 0, "do") || defines_routine(&part);
    if (part.dialect == SQL_POSTGRES && has_body) {
        divide_quoted_body(code, &part);
    }
    return length;
}

static void divide(struct server_code *code) {
    const struct server_words *words = &code->words;
    size_t start = 0;
    for (size_t end = 0; end <= words->count; end++) {
        if (end < words->count && !SERVER_HAS(words, end, ";")) {
            continue;
        }

        while (start < end) {
            struct server_words rest = server_words_slice(words, start, end);
            start += take_part(code, &rest);
        }
        start = end + 1;
    }
}

struct server_parts server_parts_of(const struct server_words *words) {
    struct server_division division = {0};
    struct server_code code = {.division = &division, .words = *words};
    divide(&code);
    return division.parts;
}
