/* sql_regex.c - regular expressions (sql_function.h).
 *
 * PostgreSQL, MySQL and MariaDB each have their own library. ccsim accepts only the patterns on which all three agree
 * with POSIX, and gives them to the C library. C libraries differ beyond ASCII and on wrong patterns, so these are
 * refused before they get there. */
#include <regex.h>
#include <stdlib.h>
#include <string.h>

#include "sim/sql/data/sql_function.h"
#include "sim/sql/data/sql_object.h"

/* The C library copies a group for each repetition, so the product of the bounds is limited. */
enum { PATTERN_BYTES_MAX = 500, BOUND_MAX = 255, COPIES_MAX = 50000 };

/* The members of \d, \s or \w, or NULL. */
static const char *class_of(char letter) {
    switch (letter) {
    case 'd': return "0-9";
    case 's': return "[:space:]";
    case 'w': return "[:alnum:]_";
    default: return NULL;
    }
}

/* Each function add_* adds one part of the pattern, and returns its end, or NULL if it is not modelled. */
static const char *add_escape(const char *at, struct text *out) {
    char escaped = at[1];
    const char *members = class_of(sql_char_lower(escaped));
    bool is_capital = escaped != sql_char_lower(escaped);

    if (members != NULL && is_capital) {
        text_add(out, "[^%s]", members);
    } else if (members != NULL) {
        text_add(out, "[%s]", members);
    } else if (escaped == '\0' || sql_char_is_letter(escaped) || sql_char_is_digit(escaped)) {
        return NULL;
    } else if (strchr(".[\\()*+?{|^$", escaped) != NULL) {
        text_add(out, "\\%c", escaped);
    } else {
        text_add(out, "%c", escaped);
    }
    return at + 2;
}

static bool starts_with(const char *text, const char *start) { return strncmp(text, start, strlen(start)) == 0; }

/* A class inside a set, such as [:alpha:]. */
static const char *add_named_class(const char *at, struct text *out) {
    static const char letters_of_names[] = "abcdeghilmnoprstuwx";
    const char *name = at + strlen("[:");
    size_t length = strspn(name, letters_of_names);
    if (length == 0 || !starts_with(name + length, ":]") || starts_with(name, "punct")) {
        return NULL;
    }

    const char *end = name + length + strlen(":]");
    text_add_bytes(out, at, (size_t)(end - at));
    return end;
}

/* POSIX has no escapes inside a set, so the backslash is dropped. */
static const char *add_escaped_member(const char *at, struct text *out) {
    char escaped = at[1];
    bool is_literal = escaped != '\0' && strchr(".+*?()/|$", escaped) != NULL;
    bool is_final_dash = starts_with(at, "\\-]");

    if (class_of(escaped) != NULL) {
        text_add(out, "%s", class_of(escaped));
    } else if (is_literal || is_final_dash) {
        text_add(out, "%c", escaped);
    } else {
        return NULL;
    }
    return at + 2;
}

static const char *add_member(const char *at, struct text *out) {
    if (starts_with(at, "[:")) {
        return add_named_class(at, out);
    }
    if (*at == '\\') {
        return add_escaped_member(at, out);
    }

    bool is_set_operator = starts_with(at, "&&") || starts_with(at, "--");
    if (*at == '\0' || *at == '[' || is_set_operator) {
        return NULL;
    }
    text_add(out, "%c", *at);
    return at + 1;
}

/* A set such as [a-z] or [^0-9]. */
static const char *add_set(const char *at, struct text *out) {
    const char *opening = starts_with(at, "[^") ? "[^" : "[";
    text_add(out, "%s", opening);
    at += strlen(opening);
    if (*at == ']' || *at == ':') {
        return NULL;
    }

    while (*at != ']') {
        at = add_member(at, out);
        if (at == NULL) {
            return NULL;
        }
    }
    text_add(out, "]");
    return at + 1;
}

/* Copies a repetition such as {2}, {2,} or {2,5}, and returns its end, or NULL if it is invalid. The C library
 * expands a repetition into copies of its operand, so *copies estimates the expanded size of the pattern. */
static const char *add_bounds(const char *at, int64_t *copies, struct text *out) {
    if (!sql_char_is_digit(at[1])) {
        return NULL;
    }

    char *end;
    long min = strtol(at + 1, &end, 10);
    long max = min;
    if (*end == ',') {
        end++;
        if (sql_char_is_digit(*end)) {
            max = strtol(end, &end, 10);
        }
    }
    if (*end != '}' || max < min || max > BOUND_MAX) {
        return NULL;
    }

    bool repeats_group = at[-1] == ')';
    if (repeats_group) {
        *copies *= max + 1;
    } else if (max > 0) {
        *copies *= 2;
    }
    text_add_bytes(out, at, (size_t)(end + 1 - at));
    return end + 1;
}

static const char *add_token(const char *at, int64_t *copies, struct text *out) {
    switch (*at) {
    case '\\': return add_escape(at, out);
    case '[': return add_set(at, out);
    case '{': return add_bounds(at, copies, out);
    default: break;
    }

    if (*at == '+' && at[-1] == ')') {
        *copies *= 2;
    }
    text_add(out, "%c", *at);
    return starts_with(at, "(?:") ? at + strlen("(?:") : at + 1;
}

/* Writes the pattern in the syntax of POSIX. Returns false if it is not modelled. */
static bool translate(const char *at, struct text *out) {
    /* An estimate of the pattern's size after the C library has expanded its repetitions. */
    int64_t copies = (int64_t)strlen(at);
    int depth = 0;
    bool follows_atom = false;
    while (*at != '\0') {
        bool is_repetition = strchr("*+?{", *at) != NULL;
        if (is_repetition && !follows_atom) {
            return false;
        }
        follows_atom = !is_repetition && strchr("(|^$", *at) == NULL;

        if (*at == '(') {
            depth++;
        } else if (*at == ')') {
            depth--;
        }

        at = add_token(at, &copies, out);
        if (at == NULL || depth < 0 || copies > COPIES_MAX) {
            return false;
        }
    }
    return depth == 0;
}

static bool compile(const struct sql_object *pattern, bool folds, regex_t *compiled) {
    if (pattern->size == 0 || pattern->size > PATTERN_BYTES_MAX) {
        return false;
    }
    SCOPED_TEXT(posix);
    if (!translate(pattern->bytes, &posix)) {
        return false;
    }

    int flags = REG_EXTENDED | REG_NOSUB;
    if (folds) {
        flags |= REG_ICASE;
    }
    return regcomp(compiled, text_string(&posix), flags) == 0;
}

/* In MySQL and MariaDB, the end of a line has a meaning for . and $. */
static bool is_plain(const struct sql_object *text, enum sql_dialect dialect) {
    for (const unsigned char *at = text->bytes; *at != '\0'; at++) {
        bool ends_mysql_line = *at >= '\n' && *at <= '\r' && sql_is_innodb(dialect);
        if (*at >= 0x80 || ends_mysql_line) {
            return false;
        }
    }
    return true;
}

int64_t sql_regex_match(const struct sql_invocation *call) {
    struct sql_values *values = call->values;
    int64_t subject = call->args[0];
    if (sql_kind_of(values, subject) != SQL_TEXT) { /* spelling a char(n) would strip its blanks */
        subject = sql_value_spell(values, subject);
    }
    const struct sql_object *text = sql_object_of(values, subject);
    const struct sql_object *pattern = sql_object_of(values, call->args[1]);
    if (!is_plain(text, values->dialect) || !is_plain(pattern, values->dialect)) {
        return sql_value_limit(values, "ccsim does not model a regular expression on a text beyond one line of ASCII");
    }

    bool ignores_case = call->variant == SQL_REGEX_IGNORES_CASE;
    if (call->variant == SQL_REGEX_BY_COLLATION) {
        int collation = text->detail | pattern->detail;
        ignores_case = sql_collation_folds(values->dialect, SQL_TEXT, collation);
    }
    regex_t compiled;
    if (!compile(pattern, ignores_case, &compiled)) {
        return sql_value_limit(values, "ccsim does not model this regular expression. It knows the extended syntax of "
                                       "POSIX with \\d, \\s and \\w, but no other escapes, flags or lazy repetitions");
    }

    bool matches = regexec(&compiled, text->bytes, 0, NULL, 0) == 0;
    regfree(&compiled);
    return matches;
}
