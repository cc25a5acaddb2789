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
    return letter == 'd' ? "0-9" : letter == 's' ? "[:space:]" : letter == 'w' ? "[:alnum:]_" : NULL;
}

/* Each of these three adds one part of the pattern, and returns its end, or NULL if it is not modelled. */
static const char *add_escape(const char *at, struct text *out) {
    const char *members = class_of(sql_char_lower(at[1]));
    if (members != NULL) {
        text_add(out, "[%s%s]", at[1] < 'a' ? "^" : "", members);
    } else if (at[1] == '\0' || sql_char_is_letter(at[1]) || sql_char_is_digit(at[1])) {
        return NULL;
    } else {
        text_add(out, "%s%c", strchr(".[\\()*+?{|^$", at[1]) != NULL ? "\\" : "", at[1]);
    }
    return at + 2;
}

static const char *add_set(const char *at, struct text *out) {
    const char *first = at + 1 + (at[1] == '^');
    text_add_bytes(out, at, (size_t)(first - at));
    for (at = first; *at != ']' || at == first; at++) {
        size_t name = strncmp(at, "[:", 2) == 0 ? strspn(at + 2, "abcdeghilmnoprstuwx") : 0;
        if (name > 0 && strncmp(at + 2 + name, ":]", 2) == 0 && strncmp(at, "[:punct", 7) != 0) {
            text_add_bytes(out, at, name + 4);
            at += name + 3;
        } else if (*at == '\\' && class_of(at[1]) != NULL) {
            text_add(out, "%s", class_of(*++at));
        } else if (*at == '\\' && at[1] != '\0' && (strchr(".+*?()/|$", at[1]) || strncmp(at, "\\-]", 3) == 0)) {
            text_add(out, "%c", *++at);
        } else if (strchr("[]\\", *at) != NULL || (*at == at[1] && strchr("&-", *at)) || (at == first && *at == ':')) {
            return NULL;
        } else {
            text_add(out, "%c", *at);
        }
    }
    text_add(out, "]");
    return at + 1;
}

static const char *add_bounds(const char *at, int64_t *copies, struct text *out) {
    char *end;
    long least = strtol(at + 1, &end, 10), most = least;
    if (*end == ',') {
        end++;
        most = sql_char_is_digit(*end) ? strtol(end, &end, 10) : least;
    }
    if (!sql_char_is_digit(at[1]) || *end != '}' || most < least || most > BOUND_MAX) {
        return NULL;
    }
    *copies *= at[-1] == ')' || most < 2 ? most + 1 : 2;
    text_add_bytes(out, at, (size_t)(end + 1 - at));
    return end + 1;
}

static bool translate(const char *at, struct text *out) {
    int64_t copies = (int64_t)strlen(at), depth = 0;
    for (bool has_atom = false; at != NULL && *at != '\0' && depth >= 0 && copies <= COPIES_MAX;) {
        char c = *at;
        if (strchr("*+?{", c) != NULL && !has_atom) {
            return false;
        }
        has_atom = strchr("*+?{(|^$", c) == NULL;
        depth += (c == '(') - (c == ')');
        copies *= c == '+' && at[-1] == ')' ? 2 : 1;
        if (c == '\\' || c == '[' || c == '{') {
            at = c == '\\' ? add_escape(at, out) : c == '[' ? add_set(at, out) : add_bounds(at, &copies, out);
        } else {
            text_add(out, "%c", c);
            at += strncmp(at, "(?:", 3) == 0 ? 3 : 1;
        }
    }
    return at != NULL && depth == 0 && copies <= COPIES_MAX;
}

/* In MySQL and MariaDB, the end of a line has a meaning for . and $. */
static bool is_plain(const struct sql_object *text, enum sql_dialect dialect) {
    for (const unsigned char *at = text->bytes; *at != '\0'; at++) {
        if (*at >= 0x80 || (*at >= '\n' && *at <= '\r' && sql_is_innodb(dialect))) {
            return false;
        }
    }
    return true;
}

int64_t sql_regex_match(const struct sql_invocation *call) {
    struct sql_values *values = call->values;
    int64_t subject = sql_kind_of(values, call->args[0]) == SQL_TEXT ? call->args[0] /* char(n) keeps its blanks */
                                                                     : sql_value_spell(values, call->args[0]);
    const struct sql_object *text = sql_object_of(values, subject), *pattern = sql_object_of(values, call->args[1]);
    if (!is_plain(text, values->dialect) || !is_plain(pattern, values->dialect)) {
        return sql_value_limit(values, "ccsim does not model a regular expression on a text beyond one line of ASCII");
    }
    bool folds = call->variant == 'i' || (call->variant == 'c' && sql_collation_folds(values->dialect, SQL_TEXT,
                                                                                      text->detail | pattern->detail));
    SCOPED_TEXT(posix);
    regex_t compiled;
    bool is_known = pattern->size > 0 && pattern->size <= PATTERN_BYTES_MAX && translate(pattern->bytes, &posix) &&
                    regcomp(&compiled, text_string(&posix), REG_EXTENDED | REG_NOSUB | (folds ? REG_ICASE : 0)) == 0;
    if (!is_known) {
        return sql_value_limit(values, "ccsim does not model this regular expression. It knows the extended syntax of "
                                       "POSIX with \\d, \\s and \\w, but no other escapes, flags or lazy repetitions");
    }
    bool matches = regexec(&compiled, text->bytes, 0, NULL, 0) == 0;
    regfree(&compiled);
    return matches;
}
