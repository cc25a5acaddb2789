/* sql_mark.c - recognizes the marks of sessions and the prompts of clients. It looks at characters, because neither is
 * SQL. The reader's text is terminated, and no pattern crosses the end of a line. */
#include <string.h>
#include <strings.h>

#include "sim/sql/read/sql_reader.h"

#define DIGITS "0123456789"

enum { WEIGHT_DIGITS_MAX = 9 };

static const char *behind_blanks(const char *at) { return at + strspn(at, " \t"); }

static size_t name_length(const char *at) {
    size_t length = 0;
    for (;; length++) {
        unsigned char c = (unsigned char)at[length];
        bool is_letter = ((c | 0x20) >= 'a' && (c | 0x20) <= 'z') || c == '_';
        /* C2 and E2 begin signs, dashes and curly quotes. */
        if (!is_letter && (c < '0' || c > '9') && (c < 0x80 || c == 0xC2 || c == 0xE2)) {
            return length;
        }
    }
}

bool sql_mark_is_among(const char *word, size_t length, const char *list) {
    for (const char *at = list; *at != '\0'; at = strchr(at, ' ') + 1) {
        if (strcspn(at, " ") == length && strncasecmp(at, word, length) == 0) {
            return true;
        }
    }
    return false;
}

/* T1, s2, session3 and the like. */
static bool is_numbered(const char *word, size_t length) {
    size_t stem = strcspn(word, DIGITS "_ \n");
    size_t number = stem + (word[stem] == '_');
    return number < length && number + strspn(word + number, DIGITS) == length &&
           sql_mark_is_among(word, stem, "t s tx trx txn session transaction conn connection terminal client ");
}

/* Reads `session NAME` or `transaction NAME`, and returns its end or NULL. Session 1 gets the name S1. */
static const char *read_title(struct sql_reader *reader, const char *at, struct sql_mark *mark) {
    size_t title = name_length(at);
    const char *name = behind_blanks(at + title);
    name += *name == '#';
    size_t length = name_length(name);
    while (length > 0 && name[length] == '-' && name_length(name + length + 1) > 0) {
        length += 1 + name_length(name + length + 1);
    }
    bool is_number = length > 0 && strspn(name, DIGITS) == length;
    if (length == 0 ||
        !(sql_mark_is_among(at, title, "session transaction ") ||
          ((is_number || length == 1) && sql_mark_is_among(at, title, "connection terminal client tx trx txn "))) ||
        (sql_mark_is_among(name, length,
                           "begins starts ends commits committed aborts isolation variables settings table ") &&
         strncmp(name + length, ", weight ", strlen(", weight ")) != 0)) {
        return NULL;
    }
    char *copy = sql_arena_new(reader->arena, length + 2, 1);
    copy[0] = (char)(*at & ~0x20);
    memcpy(copy + is_number, name, length);
    mark->name = copy;
    mark->is_type = !is_number && sql_mark_is_among(at, title, "transaction ");
    return name + length;
}

static const char *read_weight(struct sql_reader *reader, const char *at, struct sql_mark *mark) {
    const char *word = behind_blanks(at);
    word = behind_blanks(word + (*word == ','));
    if (!sql_mark_is_among(word, name_length(word), "weight ")) {
        return at;
    }
    at = behind_blanks(word + strlen("weight"));
    at = behind_blanks(at + (*at == '=' || *at == ':'));
    size_t digits = strspn(at, DIGITS);
    for (size_t i = 0; i < digits && digits <= WEIGHT_DIGITS_MAX; i++) {
        mark->weight = mark->weight * 10 + (at[i] - '0');
    }
    if (digits == 0 || digits > WEIGHT_DIGITS_MAX || name_length(at) != digits ||
        (at[digits] == '.' && strspn(at + digits + 1, DIGITS) > 0)) {
        sql_refuse(reader->mistake, mark->place, "a weight is a whole number from 0 to 999999999");
    }
    mark->is_type = mark->has_weight = true;
    return at + digits;
}

static const char *read_known_name(struct sql_reader *reader, const char *at, struct sql_mark *mark) {
    size_t length = name_length(at);
    if (sql_mark_is_among(at, length, "either ")) {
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
    if (*rest == '\'' || strncmp(rest, "\xE2\x80\x99", 3) == 0 || (*rest == '.' && name_length(rest + 1) > 0)) {
        return SQL_MARK_NONE; /* T2's, t1.id */
    }
    rest = behind_blanks(rest);
    if (rest + strspn(rest, " \t-=*#:./]") >= end) {
        return SQL_MARK_ALONE;
    }
    return name_length(rest) > 0 ? SQL_MARK_IN_PROSE : SQL_MARK_BEFORE_PROSE;
}

struct sql_mark sql_mark_in_comment(struct sql_reader *reader, const struct sql_token *comment) {
    struct sql_mark mark = {.place = comment->place};
    const char *end = comment->start + comment->length;
    const char *at = behind_blanks(comment->start + strspn(comment->start, " \t-=*#/["));
    if (at >= end || sql_parse_is_pgbench(&reader->parse, comment->place)) {
        return mark;
    }
    const char *rest = read_title(reader, at, &mark);
    rest = rest != NULL ? read_weight(reader, rest, &mark) : read_known_name(reader, at, &mark);
    if (rest == NULL) {
        return mark;
    }
    mark.form = form_of(rest, end);
    /* Prose also begins with "either way", "session state" or the name of the table t1. */
    if (mark.form == SQL_MARK_IN_PROSE &&
        !(mark.name[0] >= 'A' && mark.name[0] <= 'Z' && is_numbered(mark.name, strlen(mark.name)))) {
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
    length += at[length + 1] == '*' || at[length + 1] == '!' ? 2 : 1;
    return at[length] == '#' || at[length] == '>' ? length + 1 : 0;
}

size_t sql_mark_prompt(struct sql_lexer lexer) {
    const char *at = lexer.at;
    size_t length = name_length(at);
    if (sql_mark_is_among(at, length, "mariadb mysql ") && strncmp(at + length, " [", 2) == 0) {
        length += strcspn(at + length, "]\n");
        return strncmp(at + length, "]>", 2) == 0 ? length + 2 : 0;
    }
    bool is_client =
        sql_mark_is_among(at, length, "mysql mariadb sqlite sql psql ") || (length > 0 && strspn(at, DIGITS) == length);
    return is_client && at[length] == '>' ? length + 1 : psql_prompt(at, "=");
}

size_t sql_mark_continuation(struct sql_lexer lexer) {
    size_t length = strncmp(lexer.at, "...", 3) == 0 ? 3 : *lexer.at == '-' ? 1 : strspn(lexer.at, DIGITS);
    return length > 0 && lexer.at[length] == '>' ? length + 1 : psql_prompt(lexer.at, "-(");
}

/* Whether the rest of the line is empty, or begins a statement. */
static bool leads_to_statement(struct sql_lexer lexer, const char *rest) {
    lexer.at = behind_blanks(rest);
    if (*lexer.at == '\n' || sql_mark_prompt(lexer) > 0) {
        return true;
    }
    struct sql_token token = sql_token_next(&lexer);
    return token.kind == SQL_TOKEN_END || token.kind == SQL_TOKEN_COMMAND || token.kind == SQL_TOKEN_COMMENT ||
           sql_token_is(&token, "(") || sql_parse_begins(&token);
}

size_t sql_mark_prefix(struct sql_reader *reader, struct sql_lexer lexer, struct sql_mark *mark) {
    if (sql_parse_is_pgbench(&reader->parse, lexer.place)) {
        return 0;
    }
    const char *at = lexer.at;
    size_t length = name_length(at);
    size_t prompt = sql_mark_prompt(lexer);
    struct sql_mark found = {.form = SQL_MARK_ALONE, .place = lexer.place};
    const char *rest = prompt > 0 ? NULL : read_title(reader, at, &found);
    bool is_certain = rest != NULL || is_numbered(at, length);
    if (prompt > 0) {
        rest = is_certain ? at + prompt : NULL;
    } else {
        rest = rest != NULL ? rest : at + length;
        bool has_sign = length > 0 && (*rest == '>' || (*rest == ':' && rest[1] != ':' && rest[1] != '='));
        bool is_message = sql_mark_is_among(at, length, "error detail hint context statement notice warning ");
        rest = has_sign && !is_message && (is_certain || leads_to_statement(lexer, rest + 1)) ? rest + 1 : NULL;
    }
    if (rest == NULL) {
        return 0;
    }
    found.name = found.name != NULL ? found.name : sql_arena_string(reader->arena, at, length);
    found.is_type = false;
    *mark = found;
    return (size_t)(rest - at);
}
