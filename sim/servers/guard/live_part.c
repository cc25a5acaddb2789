#include "sim/servers/guard/live_part.h"

#include <strings.h>

/* Deeper nesting, and more dynamic SQL in one statement, count as unreadable. */
enum { DEPTH_MAX = 16, EXECUTES_MAX = 256 };

struct live_division {
    struct live_parts parts;
    size_t executes;
};

/* The statement, body or string that is being divided. */
struct live_code {
    struct live_division *division;
    struct live_words words;
    int depth;
    bool is_dynamic;
    bool is_template;
    bool is_declaring; /* PL/pgSQL: between DECLARE and BEGIN */
};

static void divide(struct live_code *code);

static void add(const struct live_code *code, enum live_part_kind kind, struct live_words words) {
    if (words.count > 0) {
        sql_push(words.arena, &code->division->parts,
                 ((struct live_part){kind, words, code->is_dynamic, code->is_template}));
    }
}

static void divide_string(const struct live_code *outer, const struct live_words *words, size_t at) {
    struct live_code inner = {.division = outer->division,
                              .words = live_words_in_string(words, at),
                              .depth = outer->depth + 1,
                              .is_dynamic = outer->is_dynamic,
                              .is_template = outer->is_template};
    if (inner.depth > DEPTH_MAX) {
        add(&inner, LIVE_PART_UNREADABLE, inner.words);
        return;
    }
    divide(&inner);
}

/* ---- Dynamic SQL ---- */

static bool ends_expression(const struct live_words *words, size_t at) {
    return at == words->count || LIVE_HAS(words, at, ";", "into", "using", "loop");
}

/* Divides the string with which an expression begins. Returns false if it begins with something else. */
static bool divide_leading_string(const struct live_code *code, const struct live_words *words, size_t at) {
    size_t string = LIVE_SKIP(words, at, "(", "pg_catalog .", "format (", "concat (");
    if (!live_words_is_string(words, string)) {
        return false;
    }

    struct live_code dynamic = *code;
    dynamic.is_dynamic = true;
    dynamic.is_template = code->is_template || !ends_expression(words, string + 1);

    size_t count_before = code->division->parts.count;
    divide_string(&dynamic, words, string);
    return code->division->parts.count > count_before;
}

static bool is_variable(const struct live_words *words, size_t at, const struct sql_token *variable) {
    return at < words->count && words->items[at].length == variable->length &&
           strncasecmp(words->items[at].start, variable->start, variable->length) == 0;
}

/* Divides the strings that the body assigns to a variable. Returns false if the variable may get another value. */
static bool divide_assigned_strings(const struct live_code *code, const struct sql_token *variable) {
    const struct live_words *words = &code->words;
    struct live_code assigned = *code;
    assigned.is_template = true;

    bool is_assigned = false;
    for (size_t at = 0; at < words->count; at++) {
        if (!is_variable(words, at, variable)) {
            continue;
        }
        if (LIVE_HAS(words, at - 1, "into", "strict", "for", "foreach")) {
            return false;
        }

        size_t sign = LIVE_SKIP(words, at + 1, "text", "varchar");
        bool appends = is_variable(words, sign + 1, variable);
        if (!LIVE_HAS(words, sign, ":=", "=", "default") || appends) {
            continue;
        }
        if (!divide_leading_string(&assigned, words, sign + 1)) {
            return false;
        }
        is_assigned = true;
    }
    return is_assigned;
}

/* Returns the position of the expression whose text the server runs, or 0. */
static size_t find_dynamic_sql(const struct live_code *code, const struct live_words *words) {
    if (sql_is_innodb(words->dialect)) {
        if (LIVE_HAS(words, 0, "prepare")) {
            return 3;
        }
        return live_words_match(words, 0, LIVE_PHRASES("execute immediate"));
    }

    /* Outside PL/pgSQL, EXECUTE names a prepared statement. */
    bool is_body = code->depth > 0 || LIVE_HAS(&code->words, 0, "begin", "declare", "<<");
    if (!is_body || !LIVE_HAS(words, 0, "execute", "for", "open", "return query")) {
        return 0;
    }
    size_t execute = LIVE_FIND(words, 0, "execute");
    return execute < words->count ? execute + 1 : 0;
}

static bool divide_dynamic_sql(const struct live_code *code, const struct live_words *words, size_t at) {
    code->division->executes++;
    if (code->division->executes > EXECUTES_MAX) {
        return false;
    }

    if (live_words_is_name(words, at) && ends_expression(words, at + 1)) {
        return divide_assigned_strings(code, &words->items[at]);
    }
    return divide_leading_string(code, words, at);
}

/* ---- Bodies ---- */

static bool defines_routine(const struct live_words *words) {
    return LIVE_HAS(words, 0, "create") && LIVE_HAS(words, live_words_object_kind(words), "function", "procedure");
}

/* PostgreSQL has the body of a DO block or a routine in a string. */
static void divide_quoted_body(const struct live_code *code, const struct live_words *words) {
    size_t language = LIVE_FIND(words, 0, "language") + 1;
    if (language < words->count && !live_words_is_among(words, language, LIVE_PHRASES("sql", "plpgsql"))) {
        add(code, LIVE_PART_UNREADABLE, *words);
        return;
    }

    for (size_t at = 1; at < words->count; at++) {
        bool is_place_of_body = LIVE_HAS(words, 0, "do") || LIVE_HAS(words, at - 1, "as");
        if (is_place_of_body && at != language && live_words_is_string(words, at)) {
            divide_string(code, words, at);
        }
    }
}

static size_t skip_characteristics(const struct live_words *words, size_t at) {
    while (true) {
        at = LIVE_SKIP(words, at, "language sql", "not deterministic", "deterministic", "contains sql", "no sql",
                       "reads sql data", "modifies sql data", "sql security definer", "sql security invoker");
        if (!LIVE_HAS(words, at, "comment", "follows", "precedes")) {
            return at;
        }
        at += 2;
    }
}

/* Returns the position of a statement that stands inside this one without quotes, or a position behind the end. */
static size_t find_inner_statement(const struct live_words *words) {
    if (!sql_is_innodb(words->dialect)) {
        return defines_routine(words) ? LIVE_FIND(words, 0, "begin atomic") : words->count;
    }
    if (LIVE_HAS(words, 0, "set statement")) {
        return LIVE_FIND(words, 0, "for") + 1;
    }
    if (!LIVE_HAS(words, 0, "create", "alter")) {
        return words->count;
    }

    size_t kind = live_words_object_kind(words);
    if (LIVE_HAS(words, kind, "event")) {
        return LIVE_FIND(words, kind, "do") + 1;
    }
    if (LIVE_HAS(words, kind, "trigger")) {
        return skip_characteristics(words, LIVE_FIND(words, kind, "for each row") + 3);
    }

    size_t behind_parameters = LIVE_FIND(words, LIVE_FIND(words, kind, "(") + 1, ")") + 1;
    if (LIVE_HAS(words, kind, "procedure")) {
        return skip_characteristics(words, behind_parameters);
    }
    if (LIVE_HAS(words, kind, "function")) {
        return LIVE_FIND(words, behind_parameters, "begin", "return", "if", "case", "while", "loop", "repeat");
    }
    return words->count;
}

/* ---- The control structures of a body ---- */

static size_t skip_handler_conditions(const struct live_words *words, size_t at) {
    while (true) {
        at = LIVE_SKIP(words, at, "sqlstate", "value", "not") + 1;
        if (!LIVE_HAS(words, at, ",")) {
            return at;
        }
        at++;
    }
}

/* Returns the number of words that only lead to the next statement, such as `IF x > 0 THEN`. */
static size_t control_length(const struct live_words *words) {
    bool begins_transaction =
        LIVE_HAS(words, 1, "work", "transaction", "isolation", "read", "deferrable", "not deferrable");
    if (LIVE_HAS(words, 0, "begin") && begins_transaction) {
        return 0;
    }

    if (LIVE_HAS(words, 0, "if", "elsif", "elseif", "case", "when")) {
        return LIVE_FIND(words, 1, "then") + 1;
    }
    if (LIVE_HAS(words, 0, "while", "for", "foreach")) {
        return LIVE_FIND(words, 1, sql_is_innodb(words->dialect) ? "do" : "loop") + 1;
    }
    if (LIVE_HAS(words, 0, "declare") && LIVE_HAS(words, 2, "handler for")) {
        return skip_handler_conditions(words, 4);
    }

    if (LIVE_HAS(words, 0, "<<", "#")) { /* a label, or an option such as #variable_conflict use_column */
        return 3;
    }
    if (LIVE_HAS(words, 1, ":")) { /* a label of MySQL */
        return 2;
    }
    return live_words_match(
        words, 0, LIVE_PHRASES("begin not atomic", "begin atomic", "begin", "else", "loop", "repeat", "exception"));
}

static bool is_assignment(const struct live_words *words) {
    return live_words_is_name(words, 0) && LIVE_HAS(words, 1, ":=", "=", ".", "[");
}

/* Adds the first part of words that have no semicolon. Returns its length. */
static size_t take_part(struct live_code *code, const struct live_words *words) {
    if (words->dialect == SQL_POSTGRES && LIVE_HAS(words, 0, "declare")) {
        code->is_declaring = true;
        return 1;
    }
    if (LIVE_HAS(words, 0, "begin")) {
        code->is_declaring = false;
    }

    enum live_part_kind kind = LIVE_PART_EXPRESSION;
    size_t length = control_length(words);
    if (code->is_declaring || is_assignment(words)) {
        length = words->count;
    } else if (length == 0) {
        kind = LIVE_PART_STATEMENT;
        length = find_inner_statement(words);
    }
    struct live_words part = live_words_slice(words, 0, length);
    add(code, kind, part);

    size_t dynamic_sql = find_dynamic_sql(code, &part);
    if (dynamic_sql > 0 && !divide_dynamic_sql(code, &part, dynamic_sql)) {
        add(code, LIVE_PART_UNREADABLE, part);
    }
    if (part.dialect == SQL_POSTGRES && (LIVE_HAS(&part, 0, "do") || defines_routine(&part))) {
        divide_quoted_body(code, &part);
    }
    return length;
}

static void divide(struct live_code *code) {
    const struct live_words *words = &code->words;
    size_t start = 0;
    for (size_t end = 0; end <= words->count; end++) {
        if (end < words->count && !LIVE_HAS(words, end, ";")) {
            continue;
        }

        while (start < end) {
            struct live_words rest = live_words_slice(words, start, end);
            start += take_part(code, &rest);
        }
        start = end + 1;
    }
}

struct live_parts live_parts_of(const struct live_words *words) {
    struct live_division division = {0};
    struct live_code code = {.division = &division, .words = *words};
    divide(&code);
    return division.parts;
}
