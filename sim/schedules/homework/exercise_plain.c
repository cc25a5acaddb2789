/* exercise_plain.c - removes markup and copied passages from a file of answers (exercise_plain.h). */
#include "sim/schedules/homework/exercise_plain.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/core/base/text/spelling.h"
#include "sim/schedules/homework/exercise_sheet.h"

bool exercise_is_among(const char *word, size_t length, const char *words) {
    for (const char *at = words; at[1] != '\0'; at = strchr(at + 1, ' ')) {
        if (strncmp(at + 1, word, length) == 0 && at[1 + length] == ' ') {
            return true;
        }
    }
    return false;
}

size_t exercise_read_number(const char *text, long *number) {
    enum { DIGITS_MAX = 6 };
    size_t whole = strspn(text, "0123456789"), length = whole, shift = 0;
    const char *fraction = text + whole + (text[whole] == '.' || text[whole] == ',');
    size_t places = strspn(fraction, "0123456789");
    const char *after = places > 0 ? fraction + places : text + whole;
    if (after[0] == 'e' && isdigit((unsigned char)after[after[1] == '+' ? 2 : 1])) {
        char *end;
        shift = strtoul(after + 1, &end, 10);
        length = (size_t)(end - text);
    } else if (text[whole] == '.' && strspn(fraction, "0") == places) {
        length = (size_t)(after - text);
    } else {
        places = 0; /* as in `1.2 1 3', which answers exercise 1 */
    }
    if (whole == 0 || shift > DIGITS_MAX || whole + shift > DIGITS_MAX ||
        (places > shift && strspn(fraction + shift, "0") < places - shift)) {
        return 0;
    }
    *number = strtol(text, NULL, 10);
    for (size_t i = 0; i < shift; i++) {
        *number = 10 * *number + (i < places ? fraction[i] - '0' : 0);
    }
    return length;
}

/* {T1, T2} and {1, 2} are sets. The braces of T_{1} and \textbf{T1, T2} are markup. */
static bool opens_set(const char *text, const char *at) {
    if (*at != '{' || (at > text && (at[-1] == '_' || isalpha((unsigned char)at[-1])))) {
        return false;
    }
    at += 1 + strspn(at + 1, " $");
    return *at == 'T' || *at == 't' || (isdigit((unsigned char)*at) && at[1] == ',');
}

/* Returns the text in lower-case ASCII as far as possible, without markup, and with \n at the end of each line. */
static char *simplified(const char *text) {
    SCOPED_TEXT(plain);
    for (const char *at = text; *at != '\0'; at++) {
        if (strncmp(at, "\xe2\x82", 2) == 0 && (unsigned char)at[2] >= 0x80 && (unsigned char)at[2] <= 0x89) {
            text_add(&plain, "%d", (unsigned char)at[2] - 0x80); /* a subscript */
            at += 2;
        } else if (strncmp(at, "\xe2\x86\x90", 3) == 0) {
            text_add(&plain, "<-");
            at += 2;
        } else if (strncmp(at, "\xef\xbc", 2) == 0 && (unsigned char)at[2] > 0x80 && (unsigned char)at[2] < 0xc0) {
            text_add(&plain, "%c", (unsigned char)at[2] - 0x80 + ' '); /* a full-width digit, sign or capital */
            at += 2;
        } else if (encoding_break_length(at, strnlen(at, 3)) > 0) {
            text_add(&plain, "\n");
            at += 2;
        } else if (*at == '\r') {
            text_add_bytes(&plain, "\n", at[1] != '\n');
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
        if (*text++ != *passage) {
            return NULL;
        }
    }
    return text;
}

static void blank_out(char *from, const char *end) {
    for (; from < end; from++) {
        *from = *from == '\n' ? '\n' : ' ';
    }
}

/* Removes every copy of the passage `start` + `rest`, which begins with a letter. */
static void remove_passage(char *text, const char *start, const char *rest) {
    SCOPED_TEXT(passage);
    text_add(&passage, "%s%s", start, rest);
    spelling_lower(passage.bytes, passage.length);
    for (char *at = text; (at = strchr(at, passage.bytes[0])) != NULL; at++) {
        const char *end = passage_end(at, passage.bytes);
        blank_out(at, end != NULL ? end : at);
    }
}

/* The "If not" of a question and the steps of a schedule would otherwise count as an answer. */
static void remove_sheet(const struct exercise_sheet *sheet, char *text) {
    for (char *at = text, *end; (at = strstr(at, "<!--")) != NULL && (end = strstr(at, "-->")) != NULL; at = end) {
        blank_out(at, end);
    }
    remove_passage(text, exercise_sheet_instructions, exercise_sheet_example);
    for (int topic = 0; topic < EXERCISE_TOPICS; topic++) {
        remove_passage(text, exercise_topics[topic].title, exercise_topics[topic].conventions);
        remove_passage(text, exercise_topics[topic].conventions, "");
    }
    for (int kind = 0; kind < ASK_KINDS; kind++) {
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
    for (bool is_quoted = false; cell[length] != '\0' && (is_quoted || cell[length] != separator); length++) {
        is_quoted ^= cell[length] == '"';
    }
    return length;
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
            exercise_is_among(title, length, " exercise question problem task number nr # ")) {
            found.number_column = column;
        }
        found.is_ignored[column] = (column == 0 && length == 0) || /* the index that pandas and R write */
                                   exercise_is_among(title, length, " name student id email date time timestamp ");
        line += cell_length(line, found.separator);
        line += *line != '\0';
    }
    *table = found.number_column >= 0 ? found : *table;
}

/* Adds the number and then the answer's cells. A line without a number in its column stays as it is. */
static void add_row(const struct answer_table *table, const char *line, struct text *out) {
    SCOPED_TEXT(rest);
    const char *number = "";
    const char *cell = line;
    for (int column = 0; table->separator != 0 && *cell != '\0'; column++) {
        size_t width = cell_length(cell, table->separator);
        if (column == table->number_column) {
            number = cell + strspn(cell, " \"");
        } else if (column >= COLUMNS_MAX || !table->is_ignored[column]) {
            text_add(&rest, ",%.*s", (int)width, cell);
        }
        cell += width + (cell[width] != '\0');
    }
    long value;
    size_t length = exercise_read_number(number, &value);
    const char *after = number + length + strspn(number + length, ". ");
    if (length > 0 && rest.length > 0 && strchr(",;\t|\"", *after) != NULL) {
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
        add_row(&table, line, &plain);
        if (table.separator == 0) {
            read_header(line, &table);
        }
        text_add(&plain, "\n");
    }
    mem_free(simple);
    return plain.bytes;
}
