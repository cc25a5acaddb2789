/* sql_mark.c - recognizes the marks of sessions and the prompts of clients. It looks at characters, because neither is
 * SQL. The reader's text is terminated, and no pattern crosses the end of a line. */
#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "sim/sql/read/sql_reader.h"

#define DIGITS "0123456789"

enum { WEIGHT_DIGITS_MAX = 9 };

static bool is_name_byte(unsigned char byte) {
    if (byte < 0x80) {
        return isalnum(byte) || byte == '_';
    }
    return byte != 0xC2 && byte != 0xE2; /* in UTF-8, these begin signs, dashes and curly quotes */
}

static size_t name_length(const char *at) {
    size_t length = 0;
    while (is_name_byte((unsigned char)at[length])) {
        length++;
    }
    return length;
}

/* For a name such as new-order. */
static size_t hyphenated_length(const char *name) {
    size_t length = name_length(name);
    while (length > 0 && name[length] == '-' && name_length(name + length + 1) > 0) {
        length += 1 + name_length(name + length + 1);
    }
    return length;
}

bool sql_mark_is_among(const char *word, size_t length, const char *const *list) {
    for (size_t i = 0; list[i] != NULL; i++) {
        if (strlen(list[i]) == length && strncasecmp(list[i], word, length) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_number(const char *word, size_t length) { return length > 0 && strspn(word, DIGITS) == length; }

/* T1, s2, session3 and the like. */
static bool is_numbered(const char *word, size_t length) {
    size_t stem = strcspn(word, DIGITS "_ \n");
    size_t number_at = word[stem] == '_' ? stem + 1 : stem;
    bool ends_with_number = number_at < length && is_number(word + number_at, length - number_at);
    return ends_with_number && sql_mark_is_among(word, stem,
                                                 SQL_WORDS("t", "s", "tx", "trx", "txn", "session", "transaction",
                                                           "conn", "connection", "terminal", "client"));
}

/* The length of a clause such as `, at 10s`, or 0. Other words, as in `, at 3 am`, are a remark. */
static size_t start_length(const char *at, int64_t *start_ns) {
    if (!sql_begins_with(at, ", at ") || !isdigit((unsigned char)at[strlen(", at ")])) {
        return 0;
    }

    const char *number = at + strlen(", at ");
    size_t digits = strspn(number, DIGITS ".");
    const char *unit = number + digits + strspn(number + digits, " \t");
    size_t letters = name_length(unit);
    const char *end = unit + letters;

    SCOPED_TEXT(time);
    text_add_bytes(&time, number, digits);
    if (sql_mark_is_among(unit, letters, SQL_WORDS("sec", "secs", "second", "seconds"))) {
        text_add(&time, "s");
    } else if (sql_mark_is_among(unit, letters, SQL_WORDS("mins", "minute", "minutes"))) {
        text_add(&time, "min");
    } else {
        text_add_bytes(&time, unit, letters);
    }
    bool goes_on = isalnum((unsigned char)end[strspn(end, " \t")]) || (letters == 0 && *end == ':');
    return !goes_on && text_parse_duration(time.bytes, start_ns) ? (size_t)(end - at) : 0;
}

/* Whether the word behind a title continues a sentence, as in `transaction begins`. */
static bool continues_prose(const char *word, size_t length) {
    int64_t unused_ns;
    if (sql_begins_with(word + length, ", weight ") || start_length(word + length, &unused_ns) > 0) {
        return false;
    }
    return sql_mark_is_among(word, length,
                             SQL_WORDS("begins", "starts", "ends", "commits", "committed", "aborts", "isolation",
                                       "variables", "settings", "table"));
}

/* Whether the word at `title` is a title that may stand before this name. */
static bool fits_title(const char *title, const char *name, size_t length) {
    if (sql_mark_is_among(title, name_length(title), SQL_WORDS("session", "transaction"))) {
        return true;
    }
    bool is_short = length == 1 || is_number(name, length);
    return is_short && sql_mark_is_among(title, name_length(title),
                                         SQL_WORDS("connection", "terminal", "client", "tx", "trx", "txn"));
}

/* Reads `session NAME` or `transaction NAME`, and returns its end or NULL. Session 1 gets the name S1. */
static const char *read_title(struct sql_reader *reader, const char *title, struct sql_mark *mark) {
    size_t title_length = name_length(title);
    const char *name = sql_behind_blanks(title + title_length);
    if (*name == '#') {
        name++;
    }
    size_t length = hyphenated_length(name);
    if (length == 0 || !fits_title(title, name, length) || continues_prose(name, length)) {
        return NULL;
    }

    if (is_number(name, length)) {
        SCOPED_TEXT(numbered);
        text_add(&numbered, "%c%.*s", toupper((unsigned char)*title), (int)length, name);
        mark->name = sql_arena_string(reader->arena, numbered.bytes, numbered.length);
        mark->is_type = false;
    } else {
        mark->name = sql_arena_string(reader->arena, name, length);
        mark->is_type = sql_mark_is_among(title, title_length, SQL_WORDS("transaction"));
    }
    return name + length;
}

/* Reads `, weight 9`, and returns its end. Returns `at` if no weight follows. */
static const char *read_weight(struct sql_reader *reader, const char *at, struct sql_mark *mark) {
    const char *word = sql_behind_blanks(at);
    if (*word == ',') {
        word = sql_behind_blanks(word + 1);
    }
    if (!sql_mark_is_among(word, name_length(word), SQL_WORDS("weight"))) {
        return at;
    }

    const char *number = sql_behind_blanks(word + strlen("weight"));
    if (*number == '=' || *number == ':') {
        number = sql_behind_blanks(number + 1);
    }
    size_t digits = strspn(number, DIGITS);
    const char *end = number + digits;

    bool fits = digits > 0 && digits <= WEIGHT_DIGITS_MAX;
    bool has_letters = name_length(end) > 0;
    bool has_fraction = *end == '.' && isdigit((unsigned char)end[1]);
    if (!fits || has_letters || has_fraction) {
        sql_refuse(reader->mistake, mark->place, "a weight is a whole number from 0 to 999999999");
    }

    if (fits) {
        for (size_t i = 0; i < digits; i++) {
            mark->weight = mark->weight * 10 + (number[i] - '0');
        }
    }
    mark->is_type = true;
    mark->has_weight = true;
    return end;
}

/* Reads `, at 10s`, and returns its end. Returns `at` if no start time follows. */
static const char *read_start(struct sql_reader *reader, const char *at, struct sql_mark *mark) {
    constexpr int64_t START_MAX_NS = INT64_C(24) * 3600 * 1000000000;
    size_t length = mark->is_type ? start_length(at, &mark->start_ns) : 0;
    if (length == 0) {
        return at;
    }

    if (mark->start_ns > START_MAX_NS) {
        sql_refuse(reader->mistake, mark->place, "a start time may be at most 24h");
    }
    mark->has_start = true;
    mark->has_weight = true; /* the weight stays 0 */
    return at + length;
}

static const char *read_known_name(struct sql_reader *reader, const char *at, struct sql_mark *mark) {
    size_t length = name_length(at);
    if (sql_mark_is_among(at, length, SQL_WORDS("either"))) {
        mark->name = "either";
    } else if (is_numbered(at, length)) {
        mark->name = sql_arena_string(reader->arena, at, length);
    }

    for (size_t i = 0; i < reader->script->sessions.count; i++) {
        const char *name = reader->script->sessions.items[i].name;
        if (strlen(name) == length && strncasecmp(name, at, length) == 0) {
            mark->name = name;
        }
    }
    return mark->name != NULL ? at + length : NULL;
}

/* What the rest of a comment makes of the name before it. */
static enum sql_mark_form form_of(const char *rest, const char *end) {
    bool has_apostrophe = *rest == '\'' || sql_begins_with(rest, "’"); /* T2's */
    bool has_column = *rest == '.' && name_length(rest + 1) > 0;       /* t1.id */
    if (has_apostrophe || has_column) {
        return SQL_MARK_NONE;
    }

    rest = sql_behind_blanks(rest);
    if (rest + strspn(rest, " \t-=*#:./]") >= end) {
        return SQL_MARK_ALONE;
    }
    return name_length(rest) > 0 ? SQL_MARK_IN_PROSE : SQL_MARK_BEFORE_PROSE;
}

/* In a pgbench script, nothing names a session. */
static bool may_have_mark(const struct sql_reader *reader, struct sql_place place) {
    return !sql_parse_is_pgbench(&reader->parse, place) || sql_reader_lists_marks(reader);
}

struct sql_mark sql_mark_in_comment(struct sql_reader *reader, const struct sql_token *comment) {
    struct sql_mark mark = {.place = comment->place};
    const char *end = comment->start + comment->length;
    /* Skip the comment's opening and any decoration, as in `-- === T1`. */
    const char *at = sql_behind_blanks(comment->start + strspn(comment->start, " \t-=*#/["));
    if (at >= end || !may_have_mark(reader, comment->place)) {
        return mark;
    }

    const char *rest = read_title(reader, at, &mark);
    if (rest != NULL) {
        rest = read_start(reader, rest, &mark);
        if (!mark.has_start) {
            rest = read_weight(reader, rest, &mark);
        }
    } else {
        rest = read_known_name(reader, at, &mark);
    }
    if (rest == NULL) {
        return mark;
    }

    mark.form = form_of(rest, end);
    /* Prose also begins with "either way", "session state" or the name of the table t1. */
    bool is_clear_name = isupper((unsigned char)mark.name[0]) && is_numbered(mark.name, strlen(mark.name));
    if (mark.form == SQL_MARK_IN_PROSE && !is_clear_name) {
        mark.form = SQL_MARK_NONE;
    }
    return mark;
}

/* psql's prompt: the database, a sign for the statement's state, one for the transaction's state, and # or >. */
static size_t psql_prompt(const char *at, const char *states) {
    size_t length = name_length(at);
    if (length == 0 || at[length] == '\0' || strchr(states, at[length]) == NULL) {
        return 0;
    }
    length++;

    if (at[length] == '*' || at[length] == '!') {
        length++;
    }
    return at[length] == '#' || at[length] == '>' ? length + 1 : 0;
}

size_t sql_mark_prompt(struct sql_lexer lexer) {
    const char *at = lexer.at;
    size_t length = name_length(at);
    if (sql_mark_is_among(at, length, SQL_WORDS("mariadb", "mysql")) && sql_begins_with(at + length, " [")) {
        length += strcspn(at + length, "]\n");
        return sql_begins_with(at + length, "]>") ? length + 2 : 0;
    }

    bool is_client =
        sql_mark_is_among(at, length, SQL_WORDS("mysql", "mariadb", "sqlite", "sql", "psql")) || is_number(at, length);
    if (is_client && at[length] == '>') {
        return length + 1;
    }
    return psql_prompt(at, "=");
}

size_t sql_mark_continuation(struct sql_lexer lexer) {
    if (sql_begins_with(lexer.at, "...>")) {
        return strlen("...>");
    }
    if (sql_begins_with(lexer.at, "->")) {
        return strlen("->");
    }

    size_t digits = strspn(lexer.at, DIGITS);
    if (digits > 0 && lexer.at[digits] == '>') {
        return digits + 1;
    }
    return psql_prompt(lexer.at, "-(");
}

/* Whether the rest of the line is empty, or begins a statement. */
static bool leads_to_statement(struct sql_lexer lexer, const char *rest) {
    lexer.at = sql_behind_blanks(rest);
    if (*lexer.at == '\n' || sql_mark_prompt(lexer) > 0) {
        return true;
    }
    struct sql_token token = sql_token_next(&lexer);
    return token.kind == SQL_TOKEN_END || token.kind == SQL_TOKEN_COMMAND || token.kind == SQL_TOKEN_COMMENT ||
           sql_token_is(&token, "(") || sql_parse_begins(&token);
}

/* Returns the colon of a label such as `T1 :`, or else `name_end`. In `LIMIT :start`, the colon begins a variable. */
static const char *skip_blanks_before_colon(struct sql_lexer lexer, const char *name_end, bool is_certain) {
    const char *colon = sql_behind_blanks(name_end);
    if (*colon != ':') {
        return name_end;
    }
    bool may_be_variable = name_length(colon + 1) > 0 || colon[1] == '\'';
    bool is_label = !may_be_variable || (is_certain && leads_to_statement(lexer, colon + 1));
    return is_label ? colon : name_end;
}

/* Reads T1: or T1>, and returns its length or 0. Only a title, as in `session A:`, sets the mark's name. */
static size_t read_label(struct sql_reader *reader, struct sql_lexer lexer, struct sql_mark *mark) {
    const char *word = lexer.at;
    size_t length = name_length(word);
    /* A server's message, such as `ERROR: ...`, names no session. */
    if (length == 0 ||
        sql_mark_is_among(word, length,
                          SQL_WORDS("error", "detail", "hint", "context", "statement", "notice", "warning"))) {
        return 0;
    }

    const char *title_end = read_title(reader, word, mark);
    bool is_certain = title_end != NULL || is_numbered(word, length);
    const char *sign = skip_blanks_before_colon(lexer, title_end != NULL ? title_end : word + length, is_certain);
    bool is_colon = *sign == ':' && sign[1] != ':' && sign[1] != '=';
    if (!is_colon && *sign != '>') {
        return 0;
    }

    if (!is_certain && !leads_to_statement(lexer, sign + 1)) {
        return 0;
    }
    return (size_t)(sign + 1 - word);
}

/* Reads a mark before a statement: T1:, T1> or the prompt T1=#. Returns its length, or 0 if there is none. */
size_t sql_mark_prefix(struct sql_reader *reader, struct sql_lexer lexer, struct sql_mark *mark) {
    if (!may_have_mark(reader, lexer.place)) {
        return 0;
    }

    struct sql_mark found = {.form = SQL_MARK_ALONE, .place = lexer.place};
    size_t word_length = name_length(lexer.at);
    size_t length = sql_mark_prompt(lexer);
    if (length == 0) {
        length = read_label(reader, lexer, &found);
    } else if (!is_numbered(lexer.at, word_length)) {
        return 0; /* the prompt names no session */
    }
    if (length == 0) {
        return 0;
    }

    if (found.name == NULL) {
        found.name = sql_arena_string(reader->arena, lexer.at, word_length);
    }
    found.is_type = false; /* even `transaction A:` names a session, not a transaction type */
    *mark = found;
    return length;
}
