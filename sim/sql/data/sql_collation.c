/* sql_collation.c - compares texts by their collation (sql_object.h).
 *
 * MySQL's utf8mb4_0900_ai_ci and the older utf8mb4_general_ci of MariaDB ignore case and accents. The tables below
 * hold what WEIGHT_STRING returns for Latin-1 and Latin Extended-A. Other letters compare by their code, with a note. */
#include <string.h>

#include "sim/sql/data/sql_object.h"

enum { FIRST_LETTER = 0xc0, END_OF_LETTERS = 0x180 };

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
    if ((dialect == SQL_MYSQL) == ((collation & SQL_OTHER_PUNCTUATION) != 0)) {
        return sql_char_is_letter(c) ? c - 'a' + 'A' : c;
    }
    return sql_char_is_letter(c)  ? c
           : sql_char_is_digit(c) ? c - '0' + 'A'
                                  : '!' + (int)(strchr(punctuation, c) - punctuation);
}

static int weigh(const struct sql_values *values, int collation, char c) {
    return values->weights[(collation & SQL_OTHER_PUNCTUATION) != 0][(unsigned char)c];
}

struct letter {
    int weight, second; /* `second` is 0 unless the character counts as two letters */
    bool is_guess;
};

/* Reads one character. A weight that is a guess follows all known weights. */
static struct letter read_letter(enum sql_dialect dialect, int collation, const char **at) {
    const unsigned char *bytes = (const unsigned char *)*at;
    if (bytes[0] < 0x80) {
        return (struct letter){.weight = sql_collation_weigh(dialect, collation, *(*at)++)};
    }
    int code = (bytes[0] & 0xe0) == 0xc0 && bytes[1] != 0 ? (bytes[0] & 0x1f) << 6 | (bytes[1] & 0x3f) : 0;
    if (code < FIRST_LETTER || code >= END_OF_LETTERS || !sql_is_innodb(dialect)) {
        ++*at; /* the byte 255 is no letter: it ends the range of a LIKE */
        return (struct letter){.weight = END_OF_LETTERS + bytes[0], .is_guess = bytes[0] != 0xff};
    }
    *at += 2;
    bool is_modern = dialect == SQL_MYSQL && (collation & SQL_OTHER_PADDING) == 0;
    const char *letters = is_modern ? modern : general;
    char entry = letters[code - FIRST_LETTER];
    if (sql_char_is_digit(entry)) {
        return (struct letter){sql_collation_weigh(dialect, collation, pairs[entry - '0'][0]),
                               sql_collation_weigh(dialect, collation, pairs[entry - '0'][1]), false};
    }
    if (sql_char_is_letter(entry)) {
        return (struct letter){.weight = sql_collation_weigh(dialect, collation, entry)};
    }
    return (struct letter){.weight = entry == '.' ? code : code < 0x100 ? code + 0x20 : code + 1};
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
    } else {
        *letter = *at < end ? read_letter(dialect, collation, at) : (struct letter){.weight = -1};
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
    int collation = a->detail | b->detail;
    bool folds = sql_collation_folds(dialect, a->kind, collation),
         pads = sql_collation_pads(dialect, a->kind, collation);
    const char *x = a->bytes, *y = b->bytes;
    size_t x_size = pads ? sql_collation_unpadded(a) : a->size, y_size = pads ? sql_collation_unpadded(b) : b->size;
    size_t i = 0;
    for (size_t common = x_size < y_size ? x_size : y_size; i < common; i++) {
        if (x[i] == y[i] && (x[i] & 0x80) == 0) {
            continue;
        }
        if (folds && ((x[i] | y[i]) & 0x80) != 0) {
            break;
        }
        int order = folds ? weigh(values, collation, x[i]) - weigh(values, collation, y[i])
                          : (unsigned char)x[i] - (unsigned char)y[i];
        if (order != 0) {
            return order;
        }
    }
    if (folds && ((x[i] | y[i]) & 0x80) != 0) {
        return compare_letters(values, collation, x + i, x + x_size, y + i, y + y_size);
    }
    return (x_size > y_size) - (x_size < y_size);
}

/* The collation plus 1, and the first seven bytes. Only ASCII is abbreviated. */
int64_t sql_abbreviate(const struct sql_values *values, int64_t value) {
    if (sql_kind_of(values, value) != SQL_TEXT) {
        return 0;
    }
    const struct sql_object *text = sql_object_of(values, value);
    bool folds = sql_collation_folds(values->dialect, SQL_TEXT, text->detail);
    size_t size =
        sql_collation_pads(values->dialect, SQL_TEXT, text->detail) ? sql_collation_unpadded(text) : text->size;
    int64_t word = text->detail + 1;
    for (size_t i = 0; i < SQL_ABBREVIATED_BITS / 8; i++) {
        const char *byte = i < size ? (const char *)text->bytes + i : "";
        word = word << 8 | (unsigned char)(folds ? weigh(values, text->detail, *byte) : *byte);
    }
    return (word & INT64_C(0x80808080808080)) == 0 ? word : 0;
}

bool sql_collation_match(const struct sql_values *values, int collation, const char **x, const char **y) {
    if ((collation & SQL_OTHER_LETTERS) != 0 && ((**x | **y) & 0x80) != 0) {
        sql_values_guess(values, SQL_GUESSES_LETTERS);
    }
    struct letter a = read_letter(values->dialect, collation, x), b = read_letter(values->dialect, collation, y);
    if (a.weight != b.weight && a.is_guess && b.is_guess && values->dialect != SQL_SQLITE) {
        sql_values_guess(values, SQL_GUESSES_LETTERS);
    }
    return a.weight == b.weight && a.second == b.second;
}
