/* exercise_plain.c - removes markup and copied passages from a file of answers (exercise_plain.h). */
#include "sim/schedules/homework/exercise_plain.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/core/base/text/spelling.h"
#include "sim/schedules/homework/exercise_sheet.h"

bool exercise_is_among(const char *word, size_t length, const char *const *words) {
    for (; *words != NULL; words++) {
        if (strncmp(*words, word, length) == 0 && strlen(*words) == length) {
            return true;
        }
    }
    return false;
}

static bool begins_with_exponent(const char *at) {
    if (at[0] != 'e') {
        return false;
    }
    const char *digits = at[1] == '+' ? at + 2 : at + 1;
    return isdigit((unsigned char)*digits);
}

/* Reads a whole number, also as a spreadsheet writes it: 213, 213.0 or 2.13e+2. Returns its length, or 0. */
size_t exercise_read_number(const char *text, long *number) {
    enum { DIGITS_MAX = 6 };
    size_t whole_digits = strspn(text, "0123456789");
    const char *fraction = text + whole_digits;
    if (*fraction == '.' || *fraction == ',') {
        fraction++;
    }
    size_t fraction_digits = strspn(fraction, "0123456789");
    const char *after = fraction_digits > 0 ? fraction + fraction_digits : text + whole_digits;

    size_t length = whole_digits;
    size_t exponent = 0;
    if (begins_with_exponent(after)) {
        char *end;
        exponent = strtoul(after + 1, &end, 10);
        length = (size_t)(end - text);
    } else if (text[whole_digits] == '.' && strspn(fraction, "0") == fraction_digits) {
        /* Only zeros follow the point, as in 213.0. */
        length = (size_t)(after - text);
    } else {
        fraction_digits = 0; /* as in `1.2 1 3', which answers exercise 1 */
    }

    bool is_too_large = exponent > DIGITS_MAX || whole_digits + exponent > DIGITS_MAX;
    /* A digit other than 0 remains behind the point after the exponent is applied, as in 2.135e+2. */
    bool keeps_fraction = fraction_digits > exponent && strspn(fraction + exponent, "0") < fraction_digits - exponent;
    if (whole_digits == 0 || is_too_large || keeps_fraction) {
        return 0;
    }

    *number = strtol(text, NULL, 10);
    for (size_t i = 0; i < exponent; i++) {
        int digit = i < fraction_digits ? fraction[i] - '0' : 0;
        *number = 10 * *number + digit;
    }
    return length;
}

/* {T1, T2} and {1, 2} are sets. The braces of T_{1} and \textbf{T1, T2} are markup. */
static bool opens_set(const char *text, const char *at) {
    bool is_argument = at > text && (at[-1] == '_' || isalpha((unsigned char)at[-1]));
    if (*at != '{' || is_argument) {
        return false;
    }
    at += 1 + strspn(at + 1, " $");
    return *at == 'T' || *at == 't' || (isdigit((unsigned char)*at) && at[1] == ',');
}

/* Adds the ASCII form of a UTF-8 character of three bytes. Returns false if `at` has no character with such a form. */
static bool add_ascii_form(const char *at, struct text *out) {
    enum { SUBSCRIPT_ZERO = 0x2080, LEFT_ARROW = 0x2190, FULL_WIDTH_FIRST = 0xff01, FULL_WIDTH_LAST = 0xff3f };
    uint32_t code = 0;
    size_t length = encoding_read_in_string(at, &code);
    if (code >= SUBSCRIPT_ZERO && code <= SUBSCRIPT_ZERO + 9) {
        text_add(out, "%d", (int)(code - SUBSCRIPT_ZERO));
    } else if (code == LEFT_ARROW) {
        text_add(out, "<-");
    } else if (code >= FULL_WIDTH_FIRST && code <= FULL_WIDTH_LAST) {
        /* These digits, signs and capitals have the order of ASCII. */
        text_add(out, "%c", '!' + (int)(code - FULL_WIDTH_FIRST));
    } else if (encoding_break_length(at, length) > 0) {
        text_add(out, "\n");
    } else {
        return false;
    }
    return true;
}

/* Returns the text in lower-case ASCII as far as possible, without markup, and with \n at the end of each line. */
static char *simplified(const char *text) {
    SCOPED_TEXT(plain);
    for (const char *at = text; *at != '\0'; at++) {
        if (add_ascii_form(at, &plain)) {
            at += 2; /* the rest of the character */
        } else if (*at == '\r') {
            if (at[1] != '\n') {
                text_add(&plain, "\n");
            }
        } else if (strchr("$_{}*`", *at) == NULL || opens_set(text, at)) {
            text_add_bytes(&plain, at, 1);
        }
    }

    char *ascii = spelling_ascii(text_string(&plain));
    spelling_lower(ascii, strlen(ascii));
    return ascii;
}

/* ---- Passages of the sheet ---- */

static bool is_alphanumeric(char byte) { return (unsigned char)byte < 0x80 && isalnum((unsigned char)byte); }

/* Returns the end of the passage if the text begins with it, or NULL. Only letters and digits are compared, because a
 * copy may have other line breaks, arrows and quotes. */
static char *passage_end(char *text, const char *passage) {
    for (; *passage != '\0'; passage++) {
        if (!is_alphanumeric(*passage)) {
            continue;
        }
        while (*text != '\0' && !is_alphanumeric(*text)) {
            text++;
        }
        if (*text != *passage) {
            return NULL;
        }
        text++;
    }
    return text;
}

static void blank_out(char *from, const char *end) {
    for (; from < end; from++) {
        if (*from != '\n') {
            *from = ' ';
        }
    }
}

/* Removes every copy of the passage `start` + `rest`, which begins with a letter. */
static void remove_passage(char *text, const char *start, const char *rest) {
    SCOPED_TEXT(passage);
    text_add(&passage, "%s%s", start, rest);
    spelling_lower(passage.bytes, passage.length);

    char first = passage.bytes[0];
    for (char *at = strchr(text, first); at != NULL; at = strchr(at + 1, first)) {
        const char *end = passage_end(at, passage.bytes);
        if (end != NULL) {
            blank_out(at, end);
        }
    }
}

static void remove_html_comments(char *text) {
    char *start = strstr(text, "<!--");
    while (start != NULL) {
        char *end = strstr(start, "-->");
        if (end == NULL) {
            return;
        }
        blank_out(start, end);
        start = strstr(end, "<!--");
    }
}

/* The "If not" of a question and the steps of a schedule would otherwise count as an answer. */
static void remove_sheet(const struct exercise_sheet *sheet, char *text) {
    remove_html_comments(text);
    remove_passage(text, exercise_sheet_instructions, exercise_sheet_example);
    for (int topic = 0; topic < EXERCISE_TOPICS; topic++) {
        remove_passage(text, exercise_topics[topic].title, exercise_topics[topic].conventions);
        remove_passage(text, exercise_topics[topic].conventions, "");
    }

    for (int kind = 0; kind < ASK_KINDS; kind++) {
        /* A label is removed only together with its question, so this must precede the removal of bare questions. */
        remove_passage(text, exercise_questions[kind].label, exercise_questions[kind].words);
    }
    for (int kind = 0; kind < ASK_KINDS; kind++) {
        remove_passage(text, exercise_questions[kind].words, "");
    }

    for (size_t i = 0; i < sheet->count; i++) {
        SCOPED_TEXT(steps);
        exercise_add_steps(&sheet->items[i], sheet->items[i].count, &steps);
        remove_passage(text, steps.bytes, "");
    }
}

/* ---- Tables ---- */

enum { COLUMNS_MAX = 32 };
struct answer_table {
    char separator; /* 0: no header has been read */
    int number_column;
    bool is_ignored[COLUMNS_MAX];
};

/* Returns the length of the first cell. A separator between quotes belongs to the cell. */
static size_t cell_length(const char *cell, char separator) {
    size_t length = 0;
    bool is_quoted = false;
    for (; cell[length] != '\0'; length++) {
        if (cell[length] == separator && !is_quoted) {
            break;
        }
        if (cell[length] == '"') {
            is_quoted = !is_quoted;
        }
    }
    return length;
}

static const char *next_cell(const char *cell, char separator) {
    const char *end = cell + cell_length(cell, separator);
    return *end == '\0' ? end : end + 1;
}

/* A header has several titles and no digit, and one title begins with a word such as "exercise". */
static void read_header(const char *line, struct answer_table *table) {
    const char *separator = strpbrk(line, ",;\t|");
    if (separator == NULL || strpbrk(line, "0123456789") != NULL) {
        return;
    }

    struct answer_table found = {.separator = *separator, .number_column = -1};
    for (int column = 0; column < COLUMNS_MAX && *line != '\0'; column++) {
        const char *title = line + strspn(line, " \"");
        size_t length = strspn(title, "abcdefghijklmnopqrstuvwxyz#");
        if (found.number_column < 0 &&
            exercise_is_among(title, length, WORDS("exercise", "question", "problem", "task", "number", "nr", "#"))) {
            found.number_column = column;
        }
        bool is_index = column == 0 && length == 0; /* as pandas and R write it */
        found.is_ignored[column] =
            is_index ||
            exercise_is_among(title, length, WORDS("name", "student", "id", "email", "date", "time", "timestamp"));
        line = next_cell(line, found.separator);
    }

    if (found.number_column >= 0) {
        *table = found;
    }
}

/* Adds the number and then the answer's cells. A line without a number in its column stays as it is. */
static void add_row(const struct answer_table *table, const char *line, struct text *out) {
    SCOPED_TEXT(rest);
    const char *number = "";
    const char *cell = line;
    for (int column = 0; *cell != '\0'; column++) {
        size_t width = cell_length(cell, table->separator);
        if (column == table->number_column) {
            number = cell + strspn(cell, " \"");
        } else if (column >= COLUMNS_MAX || !table->is_ignored[column]) {
            text_add(&rest, ",%.*s", (int)width, cell);
        }
        cell = next_cell(cell, table->separator);
    }

    long value;
    size_t length = exercise_read_number(number, &value);
    const char *after = number + length + strspn(number + length, ". ");
    bool number_fills_cell = strchr(",;\t|\"", *after) != NULL; /* also true at the end of the line */
    if (length > 0 && rest.length > 0 && number_fills_cell) {
        text_add(out, "%ld %s", value, rest.bytes);
    } else {
        text_add(out, "%s", line);
    }
}

char *exercise_plain(const struct exercise_sheet *sheet, const char *text) {
    char *simple = simplified(text);
    remove_sheet(sheet, simple);

    struct answer_table table = {0};
    struct text plain = {0};
    for (char *rest = simple; rest != NULL;) {
        const char *line = strsep(&rest, "\n");
        if (table.separator == 0) {
            text_add(&plain, "%s", line);
            read_header(line, &table);
        } else {
            add_row(&table, line, &plain);
        }
        text_add(&plain, "\n");
    }
    mem_free(simple);
    return plain.bytes;
}
