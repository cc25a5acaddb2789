/* report.c - formats the summary table. All numbers in a column have the same decimals. A blank line separates the
 * values of the axis that changes least often. */
#include "sim/lab/report.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/check.h"
#include "sim/base/memory.h"
#include "sim/base/terminal.h"
#include "sim/lab/label.h"
#include "sim/lab/report_grid.h"
#include "sim/lab/starvation.h"
#include "sim/lab/table.h"

/* KIND_SPREAD is the half-width of the previous column. A KIND_COUNT column is hidden if all its values are 0. */
enum kind { KIND_TEXT, KIND_NUMBER, KIND_SPREAD, KIND_PERCENT, KIND_COUNT };

struct sheet {
    char **cells; /* row after row; row 0 is the header */
    size_t width, rows;
    size_t starvation; /* index of the column REPORT_STARVATION, or `width` if it is absent */
    struct grid grid;
};

/* The metrics that the table shows after the axes. */
static const struct shown {
    const char *column, *heading;
    enum kind kind;
} shown[] = {
    {"throughput_tps", "commits/s", KIND_NUMBER},
    {"throughput_tps_ci95", "+-", KIND_SPREAD},
    {"abort_rate", "aborted", KIND_PERCENT},
    {"wait_mean_ms", "wait ms", KIND_NUMBER},
    {"response_p50_ms", "response p50", KIND_NUMBER},
    {"response_p99_ms", "p99 ms", KIND_NUMBER},
    {"fairness_jain", "fairness", KIND_NUMBER},
    {"anomalies", "anomalies", KIND_COUNT},
    {"audit", "audit", KIND_TEXT},
};

static const char *cell_of(const struct sheet *sheet, size_t row, size_t cell) {
    return sheet->cells[row * sheet->width + cell];
}

static void sheet_read(struct sheet *sheet, char *summary) {
    size_t records = 0, count;
    for (const char *p = summary; *p != '\0'; p++) {
        records += *p == '\n';
    }
    sheet->width = 1;
    for (const char *p = summary; *p != '\n' && *p != '\0'; p++) {
        sheet->width += *p == ',';
    }
    sheet->cells = mem_new((records + 1) * sheet->width, sizeof(char *));
    for (char *next = summary; next != NULL; sheet->rows++) {
        CHECK(sheet->rows <= records);
        next = table_split(next, sheet->cells + sheet->rows * sheet->width, sheet->width, &count);
        CHECK(count == sheet->width);
    }
}

static bool any_filled(const struct sheet *sheet, size_t cell) {
    for (size_t r = 1; r < sheet->rows && cell < sheet->width; r++) {
        if (cell_of(sheet, r, cell)[0] != '\0') {
            return true;
        }
    }
    return false;
}

static int decimals_of(const struct sheet *sheet, size_t cell) {
    double largest = 0;
    for (size_t r = 1; r < sheet->rows; r++) {
        double value = fabs(table_value(cell_of(sheet, r, cell)));
        largest = isfinite(value) && value > largest ? value : largest;
    }
    return largest >= 1e5 ? 0 : largest >= 100 ? 1 : largest >= 10 ? 2 : 3;
}

static void cell_show(const char *cell, enum kind kind, int decimals, struct text *out) {
    double value = table_value(cell);
    if (cell[0] == '\0') {
        text_add(out, "-");
    } else if (kind == KIND_TEXT || !isfinite(value)) {
        text_add(out, "%s", strcmp(cell, "inf") == 0 ? "unlimited" : cell);
    } else if (kind == KIND_PERCENT) {
        text_add(out, "%.1f%%", 100 * value);
    } else {
        text_add(out, "%.*f", decimals, value);
    }
}

static void column_add(struct sheet *sheet, size_t cell, const char *heading, const char *unit, enum kind kind) {
    bool filled = any_filled(sheet, cell);
    if (!filled && kind != KIND_TEXT) {
        return;
    }
    struct text title = {0};
    text_add(&title, "%s%s%s", heading, unit[0] != '\0' ? " " : "", unit);
    struct grid_column column = {.heading = title.bytes,
                                 .cells = mem_new(sheet->rows, sizeof(char *)),
                                 .words = cell == 0 || !filled,
                                 .attached = kind == KIND_SPREAD};
    int decimals = decimals_of(sheet, kind == KIND_SPREAD ? cell - 1 : cell);
    bool marked =
        kind == KIND_NUMBER && starvation_distorts(cell_of(sheet, 0, cell)) && any_filled(sheet, sheet->starvation);
    for (size_t r = 1; r < sheet->rows; r++) {
        const char *content = cell_of(sheet, r, cell);
        struct text text = {0};
        cell_show(content, kind, decimals, &text);
        if (marked) {
            text_add(&text, "%s", cell_of(sheet, r, sheet->starvation)[0] != '\0' ? "*" : " ");
        }
        column.cells[r - 1] = text.bytes;
        column.words = column.words || (content[0] != '\0' && isnan(table_value(content)));
    }
    vector_push(&sheet->grid.columns, column);
}

static size_t cell_named(const struct sheet *sheet, const char *name) {
    size_t cell = 0;
    while (cell < sheet->width && strcmp(cell_of(sheet, 0, cell), name) != 0) {
        cell++;
    }
    return cell;
}

static size_t moves(const struct sheet *sheet, size_t cell) {
    size_t count = 0;
    for (size_t r = 2; r < sheet->rows; r++) {
        count += strcmp(cell_of(sheet, r, cell), cell_of(sheet, r - 1, cell)) != 0;
    }
    return count;
}

static bool any_counted(const struct sheet *sheet, size_t cell) {
    for (size_t r = 1; r < sheet->rows; r++) {
        if (table_value(cell_of(sheet, r, cell)) > 0) {
            return true;
        }
    }
    return false;
}

/* Adds the table's columns: algorithm, workload (if it varies), axes, metrics and extra columns. */
static void columns_choose(struct sheet *sheet) {
    size_t end = cell_named(sheet, "replications");
    CHECK(end >= 2 && end < sheet->width);
    column_add(sheet, 0, "algorithm", "", KIND_TEXT);
    if (moves(sheet, 1) > 0) {
        column_add(sheet, 1, "workload", "", KIND_TEXT);
    }
    for (size_t i = 2; i < end; i++) {
        const char *name = cell_of(sheet, 0, i), *workload = cell_of(sheet, sheet->rows > 1 ? 1 : 0, 1);
        column_add(sheet, i, label_distinct(name, sheet->cells, end), label_unit(name, workload), KIND_TEXT);
    }
    sheet->grid.keys = sheet->grid.columns.count;
    for (size_t i = 0; i < sizeof shown / sizeof shown[0]; i++) {
        size_t cell = cell_named(sheet, shown[i].column);
        CHECK(cell < sheet->width);
        if (shown[i].kind == KIND_COUNT && !any_counted(sheet, cell)) {
            continue;
        }
        column_add(sheet, cell, shown[i].heading, "", shown[i].kind);
    }
    for (size_t cell = cell_named(sheet, "digest") + 1; cell < sheet->width; cell++) {
        if (cell != sheet->starvation) {
            column_add(sheet, cell, cell_of(sheet, 0, cell), "", KIND_TEXT);
        }
    }
}

/* Returns the column by which rows are grouped, or sheet->width for none. Groups must average at least two rows. */
static size_t cell_of_groups(const struct sheet *sheet) {
    size_t end = cell_named(sheet, "replications"), best = sheet->width, least = sheet->rows;
    for (size_t i = 0; i < end; i++) {
        size_t count = moves(sheet, i);
        if (count > 0 && count < least && 2 * (count + 1) <= sheet->rows - 1) {
            least = count;
            best = i;
        }
    }
    return best;
}

static void rows_group(struct sheet *sheet) {
    size_t cell = cell_of_groups(sheet);
    sheet->grid.rows = sheet->rows - 1;
    sheet->grid.starts_group = mem_new(sheet->rows, sizeof(bool));
    for (size_t r = 2; r < sheet->rows && cell < sheet->width; r++) {
        sheet->grid.starts_group[r - 1] = strcmp(cell_of(sheet, r, cell), cell_of(sheet, r - 1, cell)) != 0;
    }
}

/* Adds the notes on starved points, one for each algorithm and reason. */
static void add_starvation_notes(const struct sheet *sheet, size_t width, struct text *out) {
    struct text notes = {0}, note = {0};
    bool has_times = false;
    size_t response = cell_named(sheet, "response_p50_ms");
    for (size_t r = 1; r < sheet->rows; r++) {
        const char *sentence = cell_of(sheet, r, sheet->starvation);
        text_clear(&note);
        text_add(&note, "\n* %s: %s.", cell_of(sheet, r, 0), sentence);
        if (sentence[0] != '\0' && strstr(text_string(&notes), note.bytes) == NULL) {
            text_add(&notes, "%s", note.bytes);
            has_times = has_times || cell_of(sheet, r, response)[0] != '\0';
        }
    }
    text_add(&notes, "\n%s",
             has_times ? "  The marked times are too low: they omit transactions that never committed.\n" : "");
    terminal_add_wrapped(out, notes.bytes, 2, width);
    text_free(&notes);
    text_free(&note);
}

void report_add(char *summary, struct text *out) {
    struct sheet sheet = {0};
    size_t width = terminal_width(stdout);
    sheet_read(&sheet, summary);
    sheet.starvation = cell_named(&sheet, REPORT_STARVATION);
    columns_choose(&sheet);
    rows_group(&sheet);
    grid_add(&sheet.grid, width, out);
    if (any_filled(&sheet, sheet.starvation)) {
        add_starvation_notes(&sheet, width, out);
    }
    grid_free(&sheet.grid);
    mem_free(sheet.cells);
}
