/* sql_spelling.c - recognizes the rare spellings of numbers and times that only a server reads (sql_object.h).
 *
 * A text that ccsim cannot read becomes the server's error only if it has none of these spellings. */
#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "sim/sql/data/sql_object.h"

static const char digits[] = "0123456789";

static bool has_word(const char *text, const char *word) {
    for (const char *at = strcasestr(text, word); at != NULL; at = strcasestr(at + 1, word)) {
        bool begins_word = at == text || !sql_char_is_letter(at[-1]);
        if (begins_word && !sql_char_is_letter(at[strlen(word)])) {
            return true;
        }
    }
    return false;
}

static bool has_only(const char *text, const char *characters) {
    return *sql_skip_blanks(text + strspn(text, characters)) == '\0';
}

/* 1_000 */
static bool has_groups(const char *text, enum sql_kind kind) {
    for (const char *at = strchr(text, '_'); at != NULL; at = strchr(at + 1, '_')) {
        if (at == text || !sql_char_is_digit(at[-1]) || !sql_char_is_digit(at[1])) {
            return false;
        }
    }
    return strchr(text, '_') != NULL && has_only(text, kind == SQL_INTEGER ? "0123456789_" : "0123456789_.eE+-");
}

/* 0x1f, 0o17 or 0b11 */
static bool has_base(const char *text) {
    bool has_prefix =
        strncasecmp(text, "0x", 2) == 0 || strncasecmp(text, "0o", 2) == 0 || strncasecmp(text, "0b", 2) == 0;
    return has_prefix && (isxdigit((unsigned char)text[2]) || text[2] == '_' || text[2] == '.');
}

bool sql_spelling_may_be_number(enum sql_dialect dialect, const char *text, struct sql_type type) {
    text = sql_skip_sign(sql_skip_blanks(text));

    if (type.storage == SQL_STORES_MONEY && has_only(text, "0123456789$,.()+- ")) {
        return true;
    }
    if (dialect == SQL_MYSQL) { /* an exponent may lack its digits */
        const char *rest = text + strspn(text, "0123456789.");
        return rest > text && sql_char_lower(*rest) == 'e' && has_only(rest + 1, "+-");
    }
    if (dialect == SQL_SQLSERVER) { /* the empty text is 0, and the words are values of a bit */
        return *text == '\0' || has_word(text, "true") || has_word(text, "false");
    }
    if (!sql_has_postgres_values(dialect)) {
        return false;
    }

    bool is_special = has_word(text, "nan") || has_word(text, "inf") || has_word(text, "infinity");
    if (is_special && type.kind == SQL_DECIMAL) {
        return true;
    }
    bool is_grouped = !type.is_float && has_groups(text, type.kind);
    return is_grouped || has_base(text);
}

bool sql_spelling_may_be_time(enum sql_dialect dialect, const char *text) {
    /* `pt` is the empty interval of ISO 8601. */
    static const char *const words[] = {"now", "today", "tomorrow", "yesterday", "epoch", "allballs", "infinity", "pt"};
    if (strpbrk(text, digits) != NULL) {
        return true;
    }
    if (!sql_has_postgres_values(dialect)) {
        return false;
    }

    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        if (has_word(text, words[i])) {
            return true;
        }
    }
    return false;
}
