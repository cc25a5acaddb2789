/* sql_collation.c - compares texts by their collation (sql_object.h).
 *
 * MySQL's utf8mb4_0900_ai_ci and the older utf8mb4_general_ci of MariaDB ignore case and accents. The tables below
 * hold what WEIGHT_STRING returns for Latin-1 and Latin Extended-A. Other letters compare by their code, with a note. */
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/text/encoding.h"
#include "sim/sql/data/sql_object.h"
#include "sim/sql/data/sql_uncomputed.h"

enum { FIRST_LETTER = 0xc0, END_OF_LATIN_1 = 0x100, END_OF_LETTERS = 0x180 };

/* An entry is the letter without its accent. A digit is a place in `pairs`, and `.` is a character of its own.
 * `+` is a capital that equals only its small letter. */
static const char modern[] = "aaaaaa0ceeeeiiiidnooooo.ouuuuy+1aaaaaa0ceeeeiiiidnooooo.ouuuuy.y"
                             "aaaaaaccccccccddddeeeeeeeeeegggggggghhhhiiiiiiiii.22jjkk.lllllll"
                             "lllnnnnnn.+.oooooo33rrrrrrsssssssstttt+.uuuuuuuuuuuuwwyyyzzzzzzs";
static const char general[] = "aaaaaa+ceeeeiiii+nooooo.+uuuuy+saaaaaa.ceeeeiiii.nooooo..uuuuy.y"
                              "aaaaaaccccccccdd+.eeeeeeeeeegggggggghh+.iiiiiiiiii+.jjkk.llllll+"
                              ".+.nnnnnn.+.oooooo+.rrrrrrsssssssstttt+.uuuuuuuuuuuuwwyyyzzzzzzs";
static const char pairs[][3] = {"ae", "ss", "ij", "oe"};

/* Unicode puts all punctuation before the digits. The older collations compare the codes of the capitals. */
int sql_collation_weigh(enum sql_dialect dialect, int collation, char c) {
    static const char punctuation[] = "_-,;:!?.'\"()[]{}@*/\\&#%`^+<=>|~$";
    c = sql_char_lower(c);
    if (!sql_is_innodb(dialect) || c <= ' ' || c > '~') {
        return (unsigned char)c;
    }

    bool has_unicode_order = dialect == SQL_MYSQL;
    /* The flag means the opposite of the product's default order. */
    if ((collation & SQL_OTHER_PUNCTUATION) != 0) {
        has_unicode_order = !has_unicode_order;
    }
    if (!has_unicode_order) {
        return sql_char_is_letter(c) ? c - 'a' + 'A' : c;
    }

    /* The weights of punctuation begin at '!', those of digits at 'A', and those of letters at 'a'. */
    if (sql_char_is_letter(c)) {
        return c;
    }
    if (sql_char_is_digit(c)) {
        return 'A' + (c - '0');
    }
    return '!' + (int)(strchr(punctuation, c) - punctuation);
}

static int weigh(const struct sql_values *values, int collation, char c) {
    size_t table = (collation & SQL_OTHER_PUNCTUATION) != 0 ? 1 : 0;
    return values->weights[table][(unsigned char)c];
}

struct letter {
    int weight, second; /* `second` is 0 unless the character counts as two letters */
    bool is_guess;
};

static struct letter look_up_letter(enum sql_dialect dialect, int collation, int code) {
    /* MySQL's default collation counts blanks at the end. A collation with the other padding is an older one. */
    bool is_modern = dialect == SQL_MYSQL && (collation & SQL_OTHER_PADDING) == 0;
    const char *letters = is_modern ? modern : general;
    /* An entry is a digit (the number of a pair of letters), an ASCII letter of the same weight, `.` (the character
     * weighs its own code) or `+` (a capital that weighs as its small letter). */
    char entry = letters[code - FIRST_LETTER];

    if (sql_char_is_digit(entry)) {
        const char *pair = pairs[entry - '0'];
        return (struct letter){.weight = sql_collation_weigh(dialect, collation, pair[0]),
                               .second = sql_collation_weigh(dialect, collation, pair[1])};
    }
    if (sql_char_is_letter(entry)) {
        return (struct letter){.weight = sql_collation_weigh(dialect, collation, entry)};
    }
    if (entry == '.') {
        return (struct letter){.weight = code};
    }

    /* The entry is `+`. In Latin-1, the cases are as far apart as in ASCII. Beyond it, they are neighbours. */
    int small_letter = code < END_OF_LATIN_1 ? code + ('a' - 'A') : code + 1;
    return (struct letter){.weight = small_letter};
}

/* Reads one character. A weight that is a guess follows all known weights. */
static struct letter read_letter(enum sql_dialect dialect, int collation, const char **at) {
    const unsigned char *bytes = (const unsigned char *)*at;
    if (sql_char_is_ascii(**at)) {
        *at += 1;
        return (struct letter){.weight = sql_collation_weigh(dialect, collation, (char)bytes[0])};
    }

    uint32_t code = 0;
    size_t length = encoding_read_in_string(*at, &code);
    if (code >= FIRST_LETTER && code < END_OF_LETTERS && sql_is_innodb(dialect)) {
        *at += length;
        return look_up_letter(dialect, collation, (int)code);
    }

    /* The byte 255 is no letter: it ends the range of a LIKE. */
    *at += 1;
    return (struct letter){.weight = END_OF_LETTERS + bytes[0], .is_guess = bytes[0] != 0xff};
}

static bool is_ascii(const char *at, const char *end) {
    while (at < end && (unsigned char)*at < 0x80) {
        at++;
    }
    return at == end;
}

/* Takes the next weight of a text, which is -1 at its end. */
static void advance(enum sql_dialect dialect, int collation, const char **at, const char *end, struct letter *letter) {
    if (letter->second != 0) {
        *letter = (struct letter){.weight = letter->second};
    } else if (*at < end) {
        *letter = read_letter(dialect, collation, at);
    } else {
        *letter = (struct letter){.weight = -1};
    }
}

static int compare_letters(const struct sql_values *values, int collation, const char *x, const char *x_end,
                           const char *y, const char *y_end) {
    if ((collation & SQL_OTHER_LETTERS) != 0 && !(is_ascii(x, x_end) && is_ascii(y, y_end))) {
        sql_values_guess(values, SQL_GUESSES_LETTERS);
    }

    struct letter a = {0}, b = {0};
    while (a.weight == b.weight && a.weight >= 0) {
        advance(values->dialect, collation, &x, x_end, &a);
        advance(values->dialect, collation, &y, y_end, &b);
    }

    if (a.is_guess || b.is_guess) {
        sql_values_guess(values, SQL_GUESSES_LETTERS);
    }
    return a.weight - b.weight;
}

size_t sql_collation_unpadded(const struct sql_object *text) {
    size_t size = text->size;
    while (size > 0 && ((const char *)text->bytes)[size - 1] == ' ') {
        size--;
    }
    return size;
}

int sql_collation_compare(const struct sql_values *values, const struct sql_object *a, const struct sql_object *b) {
    enum sql_dialect dialect = values->dialect;
    /* The `detail` of a text holds the flags of its collation. A flag of either text applies. */
    int collation = a->detail | b->detail;
    bool ignores_case = sql_collation_folds(dialect, a->kind, collation);
    bool ignores_final_blanks = sql_collation_pads(dialect, a->kind, collation);
    const char *x = a->bytes, *y = b->bytes;
    size_t x_size = ignores_final_blanks ? sql_collation_unpadded(a) : a->size;
    size_t y_size = ignores_final_blanks ? sql_collation_unpadded(b) : b->size;

    /* Compare byte by byte. If case is ignored, this works only up to the first character beyond ASCII. */
    size_t common_size = MIN(x_size, y_size);
    size_t i = 0;
    for (; i < common_size; i++) {
        if (x[i] == y[i] && sql_char_is_ascii(x[i])) {
            continue;
        }

        int order;
        if (!ignores_case) {
            order = (unsigned char)x[i] - (unsigned char)y[i];
        } else if (sql_chars_are_ascii(x[i], y[i])) {
            order = weigh(values, collation, x[i]) - weigh(values, collation, y[i]);
        } else {
            break;
        }
        if (order != 0) {
            return order;
        }
    }

    /* A zero byte follows each text, so position i can be read even at the end. */
    if (ignores_case && !sql_chars_are_ascii(x[i], y[i])) {
        return compare_letters(values, collation, x + i, x + x_size, y + i, y + y_size);
    }
    return sql_integer_order((int64_t)x_size, (int64_t)y_size);
}

/* Packs the start of a text into an integer for fast sorting. The top byte is the collation (`detail`) plus 1, and
 * the rest are the weights of the first seven bytes. Returns 0 unless the value is a computed text that begins in ASCII. */
int64_t sql_abbreviate(const struct sql_values *values, int64_t value) {
    if (sql_is_uncomputed(values, value) || sql_kind_of(values, value) != SQL_TEXT) {
        return 0;
    }

    const struct sql_object *text = sql_object_of(values, value);
    bool ignores_case = sql_collation_folds(values->dialect, SQL_TEXT, text->detail);
    bool ignores_final_blanks = sql_collation_pads(values->dialect, SQL_TEXT, text->detail);
    size_t size = ignores_final_blanks ? sql_collation_unpadded(text) : text->size;

    const unsigned char *bytes = text->bytes;
    int64_t word = text->detail + 1; /* never 0, which means no abbreviation */
    for (size_t i = 0; i < SQL_ABBREVIATED_BITS / 8; i++) {
        int byte = i < size ? bytes[i] : 0;
        int weight = ignores_case ? weigh(values, text->detail, (char)byte) : byte;
        word = word << 8 | weight;
    }

    bool is_all_ascii = (word & INT64_C(0x80808080808080)) == 0;
    return is_all_ascii ? word : 0;
}

bool sql_collation_match(const struct sql_values *values, int collation, const char **x, const char **y) {
    if ((collation & SQL_OTHER_LETTERS) != 0 && !sql_chars_are_ascii(**x, **y)) {
        sql_values_guess(values, SQL_GUESSES_LETTERS);
    }

    struct letter a = read_letter(values->dialect, collation, x);
    struct letter b = read_letter(values->dialect, collation, y);
    bool differ_by_guess = a.weight != b.weight && a.is_guess && b.is_guess;
    if (differ_by_guess && values->dialect != SQL_SQLITE) {
        sql_values_guess(values, SQL_GUESSES_LETTERS);
    }
    return a.weight == b.weight && a.second == b.second;
}
