/* csv_read.c - finds the separator and the header of a CSV file, picks its columns by name, and cleans its numbers. */
#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/text/encoding.h"
#include "sim/core/base/text/text.h"
#include "sim/experiments/csv/csv.h"
#include "sim/system/outfile.h"
#include <math.h>

/* ---- Numbers as spreadsheets write them: 0,5  1,234.5  1.234,5  1 234  12.5%  1,00E-05 ---- */

/* A bit set of the decimal marks under which a cell is a valid number. `1,234` is valid under both: it is 1234 with a
 * decimal point, and 1.234 with a decimal comma. */
enum { NUMERAL_POINT = 1, NUMERAL_COMMA = 2, NUMERAL_EITHER = NUMERAL_POINT | NUMERAL_COMMA };
/* A further bit for a whole file: the file is known to use the other mark as a thousands separator. */
enum { NUMERAL_GROUPS = 4 };

enum numeral_result { NUMERAL_GOOD, NUMERAL_NO_NUMBER, NUMERAL_AMBIGUOUS };

enum { NUMERAL_BYTES = 400, GROUP = 3 };
static const char digits[] = "0123456789", minus_sign[] = "\u2212";

/* Returns the length of the sign that may separate thousands here, or 0. */
static size_t gap_length(const char *at, char decimal) {
    static const char *const gaps[] = {",", ".", " ", "'", "\u00a0", "\u202f", "\u2019"};
    for (size_t i = 0; *at != decimal && i < sizeof gaps / sizeof gaps[0]; i++) {
        if (strncmp(at, gaps[i], strlen(gaps[i])) == 0) {
            return strlen(gaps[i]);
        }
    }
    return 0;
}

/* Returns the cell's value with this decimal mark, or NaN. */
static double value_with(const char *cell, char decimal) {
    char plain[NUMERAL_BYTES], *to = plain;
    if (strlen(cell) >= sizeof plain) {
        return (double)NAN;
    }
    if (*cell == '-' || strncmp(cell, minus_sign, strlen(minus_sign)) == 0) {
        cell += *cell == '-' ? 1 : strlen(minus_sign);
        *to++ = '-';
    }
    size_t count = strspn(cell, digits);
    bool may_group = count >= 1 && count <= GROUP && *cell != '0';
    to = mempcpy(to, cell, count);
    cell += count;
    for (size_t gap = gap_length(cell, decimal); may_group && gap > 0 && strspn(cell + gap, digits) == GROUP;
         gap = gap_length(cell, decimal)) {
        to = mempcpy(to, cell + gap, GROUP);
        cell += gap + GROUP;
    }
    if (*cell == decimal) {
        *to++ = '.';
        cell++;
    }
    count = strspn(cell, "0123456789eE+-");
    *(char *)mempcpy(to, cell, count) = '\0';
    cell += count;
    bool is_percent =
        *cell != '\0' && strcmp(cell + (strpbrk(cell, ".,") == NULL ? gap_length(cell, decimal) : 0), "%") == 0;
    double value;
    if ((*cell != '\0' && !is_percent) || !text_parse_number(plain, &value)) {
        return (double)NAN;
    }
    return is_percent ? value / 100 : value;
}

static unsigned numeral_marks(const char *cell) {
    return (isnan(value_with(cell, '.')) ? 0U : NUMERAL_POINT) | (isnan(value_with(cell, ',')) ? 0U : NUMERAL_COMMA);
}

/* Adds the number as ccsim writes it, or nothing for an empty cell or NA. `file_marks` is the set of decimal marks that
 * the file uses. It decides for a cell that has two readings. The reading with thousands also needs NUMERAL_GROUPS,
 * because one cell may have been typed with the other decimal mark. */
static enum numeral_result numeral_add(const char *cell, unsigned file_marks, struct text *out) {
    static const char *const words[][2] = {{"", ""},     {"NA", ""},     {"NaN", ""},
                                           {"#N/A", ""}, {"inf", "inf"}, {"-inf", "-inf"}};
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
        if (strcasecmp(cell, words[i][0]) == 0) {
            text_add(out, "%s", words[i][1]);
            return NUMERAL_GOOD;
        }
    }
    if (cell[strspn(cell, digits)] == '\0') { /* a seed has more digits than a double */
        text_add(out, "%s", cell);
        return NUMERAL_GOOD;
    }
    double point = value_with(cell, '.'), comma = value_with(cell, ',');
    if (isnan(point) && isnan(comma)) {
        return NUMERAL_NO_NUMBER;
    }
    unsigned mark = file_marks & NUMERAL_EITHER;
    bool is_settled = (mark == NUMERAL_POINT || mark == NUMERAL_COMMA) &&
                      ((file_marks & NUMERAL_GROUPS) != 0 || strchr(cell, mark == NUMERAL_POINT ? ',' : '.') == NULL);
    if (fabs(point - comma) > 0 && !is_settled) {
        return NUMERAL_AMBIGUOUS;
    }
    char buffer[32];
    text_add(out, "%s", text_number(buffer, isnan(point) || (!isnan(comma) && mark == NUMERAL_COMMA) ? comma : point));
    return NUMERAL_GOOD;
}

/* ---- The reader ---- */

enum { HEADER_RECORDS = 20 /* a title or `sep=;` may precede the header */ };

struct csv_reader {
    const char *path;
    const struct csv_layout *layout;
    struct csv wanted;
    const char *next;       /* the unread text */
    size_t next_line, line; /* the line numbers of the unread text and of the current record */
    char separator;
    bool is_quote_open;
    struct text record;    /* the current record's cells, each with a terminator */
    VECTOR(size_t) starts; /* the offset of each cell in `record` */
    size_t header_width;
    VECTOR(size_t) sources; /* for each kept column: its position in the file */
    VECTOR(enum csv_type) types;
    struct text kept; /* the kept cells of all rows, each with a terminator */
    VECTOR(size_t) lines;
};

/* ---- Records ---- */

static const char *cell_of(const struct csv_reader *reader, size_t column) {
    return column < reader->starts.count ? reader->record.bytes + reader->starts.items[column] : "";
}

static const char *take_quoted(struct csv_reader *reader, const char *at) {
    for (; *at != '\0' && (*at != '"' || at[1] == '"'); at++) {
        at += *at == '"';
        reader->next_line += *at == '\n';
        text_add_bytes(&reader->record, at, 1);
    }
    reader->is_quote_open = *at == '\0';
    return at + !reader->is_quote_open;
}

static const char *take_cell(struct csv_reader *reader, const char *at) {
    const char ends[] = {reader->separator, '\r', '\n', '\0'};
    vector_push(&reader->starts, reader->record.length);
    at += strspn(at, " ");
    at = *at == '"' ? take_quoted(reader, at + 1) : at;
    size_t length = strcspn(at, ends), kept = length;
    while (kept > 0 && (at[kept - 1] == ' ' || at[kept - 1] == '\t')) {
        kept--;
    }
    text_add_bytes(&reader->record, at, kept);
    text_add_bytes(&reader->record, "", 1);
    return at + length;
}

/* Reads the next record that has a cell with content. Returns false at the end of the file. */
static bool take_record(struct csv_reader *reader) {
    while (*reader->next != '\0') {
        text_clear(&reader->record);
        reader->starts.count = 0;
        reader->is_quote_open = false;
        reader->line = reader->next_line;
        const char *at = take_cell(reader, reader->next + encoding_mark_length(reader->next, strnlen(reader->next, 3)));
        while (*at == reader->separator) {
            at = take_cell(reader, at + 1);
        }
        at += at[0] == '\r' && at[1] == '\n';
        reader->next = at + (*at != '\0');
        reader->next_line++;
        if (reader->record.length > reader->starts.count) {
            return true;
        }
    }
    return false;
}

/* ---- The header ---- */

/* A heading may have capitals, and blanks for underscores. */
static bool is_name(const char *heading, const char *name) {
    while (*name != '\0' &&
           (tolower((unsigned char)*heading) == tolower((unsigned char)*name) || (*heading == ' ' && *name == '_'))) {
        heading++;
        name++;
    }
    return *heading == '\0' && *name == '\0';
}

static size_t column_named(const struct csv_reader *reader, const char *name, size_t from) {
    while (from < reader->starts.count && !is_name(cell_of(reader, from), name)) {
        from++;
    }
    return from;
}

/* The header is the record with the most wanted names, under any separator. It becomes the current record. */
static bool header_find(struct csv_reader *reader, const char *content) {
    const char *best_start = content;
    size_t best = 0, best_line = 1;
    char best_separator = ',';
    for (const char *separator = ",;\t|"; *separator != '\0'; separator++) {
        reader->separator = *separator;
        reader->next = content;
        reader->next_line = 1;
        for (int record = 0; record < HEADER_RECORDS; record++) {
            const char *start = reader->next;
            size_t line = reader->next_line, found = 0;
            bool exists = take_record(reader);
            for (size_t i = 0; exists && i < reader->wanted.cells.width; i++) {
                found += column_named(reader, reader->wanted.cells.cells[i], 0) < reader->starts.count;
            }
            if (found > best) {
                best = found;
                best_start = start;
                best_line = line;
                best_separator = *separator;
            }
        }
    }
    reader->separator = best_separator;
    reader->next = best_start;
    reader->next_line = best_line;
    return take_record(reader);
}

static bool columns_choose(struct csv_reader *reader) {
    const struct csv_layout *layout = reader->layout;
    size_t width = reader->starts.count;
    for (size_t i = 0; i < reader->wanted.cells.width; i++) {
        const char *name = reader->wanted.cells.cells[i];
        size_t column = column_named(reader, name, 0);
        if (column == width && i < layout->required) {
            fprintf(stderr, "ccsim: %s:%zu: the header lacks the column %s. To restore the file: %s\n", reader->path,
                    reader->line, name, layout->restore);
            return false;
        }
        if (column < width && column_named(reader, name, column + 1) < width) {
            fprintf(stderr, "ccsim: %s:%zu: two columns are named %s. Rename or remove one\n", reader->path,
                    reader->line, name);
            return false;
        }
        if (column < width) {
            vector_push(&reader->sources, column);
            vector_push(&reader->types, layout->type_of(name, i, layout->context));
            csv_push(&reader->kept, name);
            reader->header_width = column >= reader->header_width ? column + 1 : reader->header_width;
        }
    }
    vector_push(&reader->lines, reader->line);
    return true;
}

/* ---- The rows ---- */

/* A row may end early only if it lacks no wanted column. Cells beyond the header mean that the columns have shifted. */
static bool rows_take(struct csv_reader *reader) {
    size_t width = reader->starts.count;
    while (take_record(reader)) {
        size_t count = reader->starts.count;
        if (reader->is_quote_open) {
            fprintf(stderr, "ccsim: %s:%zu: a quote is not closed\n", reader->path, reader->line);
            return false;
        }
        while (count > width && cell_of(reader, count - 1)[0] == '\0') {
            count--;
        }
        if (count < reader->header_width || count > width) {
            fprintf(stderr, "ccsim: %s:%zu: the row has %zu cells, but the header has %zu. To restore the file: %s\n",
                    reader->path, reader->line, reader->starts.count, width, reader->layout->restore);
            return false;
        }
        if (strcasecmp(cell_of(reader, reader->sources.items[0]), reader->kept.bytes) == 0) {
            continue; /* a repeated header */
        }
        for (size_t i = 0; i < reader->sources.count; i++) {
            csv_push(&reader->kept, cell_of(reader, reader->sources.items[i]));
        }
        vector_push(&reader->lines, reader->line);
    }
    if (reader->lines.count < 2 && !reader->layout->may_be_empty) {
        fprintf(stderr, "ccsim: %s:%zu: the file has no rows. To restore it: %s\n", reader->path,
                reader->lines.items[0], reader->layout->restore);
        return false;
    }
    return true;
}

/* Returns the decimal marks of the numbers that have only one reading. A program that separates cells with commas
 * and writes decimal points has no decimal commas. */
static unsigned marks_find(const struct csv_reader *reader, const struct cells *cells) {
    unsigned marks = 0;
    for (size_t i = cells->width; i < cells->rows * cells->width; i++) {
        if (reader->types.items[i % cells->width] == CSV_NUMBER && strpbrk(cells->cells[i], ".,") != NULL) {
            unsigned its = numeral_marks(cells->cells[i]);
            marks |= its != NUMERAL_EITHER ? its : 0;
            if ((its == NUMERAL_POINT || its == NUMERAL_COMMA) &&
                strchr(cells->cells[i], its == NUMERAL_POINT ? ',' : '.') != NULL) {
                marks |= NUMERAL_GROUPS;
            }
        }
    }
    return (marks & NUMERAL_COMMA) == 0 && reader->separator == ',' ? NUMERAL_POINT | NUMERAL_GROUPS : marks;
}

static bool numbers_clean(const struct csv_reader *reader, struct csv *csv) {
    const struct cells *cells = &csv->cells;
    unsigned marks = marks_find(reader, cells);
    struct text clean = {0};
    const size_t width = cells->width;
    for (size_t i = 0; i < cells->rows * width; i++) {
        const char *cell = cells->cells[i];
        /* NOLINTNEXTLINE(clang-analyzer-core.DivideZero): a table of width 0 has no cells */
        enum csv_type type = i < width ? CSV_TEXT : reader->types.items[i % width];
        enum numeral_result result = type == CSV_TEXT ? NUMERAL_NO_NUMBER : numeral_add(cell, marks, &clean);
        if (result == NUMERAL_AMBIGUOUS || (result == NUMERAL_NO_NUMBER && type == CSV_NUMBER)) {
            fprintf(stderr, "ccsim: %s:%zu: `%s' in the column %s %s. To restore the file: %s\n", reader->path,
                    csv->lines[i / cells->width], cell, cells->cells[i % cells->width],
                    result == NUMERAL_AMBIGUOUS
                        ? "has a decimal mark or a thousands separator; the file does not show which"
                        : "is not a number",
                    reader->layout->restore);
            text_free(&clean);
            return false;
        }
        csv_push(&clean, result == NUMERAL_GOOD || (type == CSV_TEXT && strcmp(cell, "NA") == 0 && i % cells->width > 0)
                             ? ""
                             : cell);
    }
    csv_take(csv, &clean, cells->rows);
    return true;
}

/* ---- The file ---- */

static bool is_text(const char *path, const char *content) {
    struct stat facts;
    size_t length = strlen(content), size = stat(path, &facts) == 0 ? (size_t)facts.st_size : length, line = 1;
    if (size <= length) {
        return true;
    }
    for (size_t i = 0; i < length; i++) {
        line += content[i] == '\n';
    }
    const char *problem = encoding_problem(content, length + 1);
    fprintf(stderr, "ccsim: %s:%zu: %s\n", path, line,
            problem != NULL ? problem : "the file is not UTF-8 text. Save it as CSV in UTF-8");
    return false;
}

static bool cells_read(struct csv_reader *reader, struct csv *csv) {
    if (!header_find(reader, csv->content)) {
        fprintf(stderr, "ccsim: %s:1: the file is empty. To restore it: %s\n", reader->path, reader->layout->restore);
        return false;
    }
    bool good = columns_choose(reader) && rows_take(reader);
    csv->lines = reader->lines.items;
    if (!good) {
        return false;
    }
    csv_take(csv, &reader->kept, reader->lines.count);
    return numbers_clean(reader, csv);
}

enum exit_code csv_read(struct csv *csv, const char *path, const struct csv_layout *layout) {
    *csv = (struct csv){.content = outfile_load(path)};
    if (csv->content == NULL) {
        fprintf(stderr, "ccsim: %s: %s\n", path, strerror(errno));
        return EXIT_CODE_INCOMPLETE;
    }
    struct csv_reader reader = {.path = path, .layout = layout};
    bool good =
        is_text(path, csv->content) && csv_parse(&reader.wanted, layout->header, path) && cells_read(&reader, csv);
    csv_free(&reader.wanted);
    text_free(&reader.record);
    text_free(&reader.kept);
    vector_free(&reader.starts);
    vector_free(&reader.sources);
    vector_free(&reader.types);
    return good ? EXIT_CODE_DONE : EXIT_CODE_USAGE;
}
