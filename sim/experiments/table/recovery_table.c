#include "sim/experiments/table/recovery_table.h"

#include <math.h>
#include <string.h>

#include "sim/core/base/text/terminal.h"
#include "sim/experiments/config/label.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/stats/statistics.h"
#include "sim/experiments/table/summary_table.h"

enum { NAMED_POINTS_MAX = 2 };

static double value_at(const struct cells *rows, size_t row, const char *column) {
    return rows_value(cells_named(rows, row, column));
}

static bool has_answer(const struct cells *rows, size_t row, const char *answer) {
    return strcmp(cells_named(rows, row, "recovers"), answer) == 0;
}

static bool is_known(const struct cells *rows, size_t row) {
    return has_answer(rows, row, "yes") || has_answer(rows, row, "draining") || has_answer(rows, row, "no");
}

/* A prediction follows its measurement. */
static bool is_prediction(const struct cells *rows, size_t row) {
    return strcmp(cells_named(rows, row, "source"), cells_named(rows, 1, "source")) != 0;
}

static bool varies(const struct cells *rows, size_t column) {
    for (size_t row = 2; row < rows->rows && column < rows->width; row++) {
        if (strcmp(cells_at(rows, row, column), cells_at(rows, 1, column)) != 0) {
            return true;
        }
    }
    return false;
}

static double rounded(double value) { return fabs(value) >= 10 ? round(value) : statistics_round(value, 2); }

/* Adds a cell that names a point, or in row 0 its heading. */
static void add_key(const struct cells *rows, size_t row, size_t column, struct text *out) {
    const char *name = cells_at(rows, 0, column);
    if (row == 0) {
        text_add(out, "%s", label_distinct(name, rows->cells, rows->width));
    } else {
        label_add_value(name, cells_named(rows, row, "workload"), cells_at(rows, row, column), out);
    }
}

/* ---- The sentences ---- */

static void add_point(const struct cells *rows, size_t row, struct text *out) {
    text_add(out, "%s", cells_at(rows, row, 0));
    const char *separator = " with ";
    for (size_t column = 1; column < cells_keys(rows); column++) {
        if (varies(rows, column)) {
            text_add(out, "%s", separator);
            add_key(rows, 0, column, out);
            text_add(out, " ");
            add_key(rows, row, column, out);
            separator = ", ";
        }
    }
}

static const char *change_noun(const struct cells *rows) {
    bool has_several_kinds = varies(rows, cells_column(rows, "change"));
    return has_several_kinds ? "change of load" : cells_named(rows, 1, "change");
}

static void add_change(const struct cells *rows, struct text *out) {
    text_add(out, "After a %s", change_noun(rows));
    if (value_at(rows, 1, "change_s") > 0 && !varies(rows, cells_column(rows, "change_s"))) {
        text_add(out, " of %g s", value_at(rows, 1, "change_s"));
    }
    text_add(out, ", ");
}

void recovery_table_add_finding(const struct cells *rows, struct text *out) {
    size_t points = 0, failed = 0, overloaded = 0, unknown = 0;
    double longest_s = 0;
    const char *adverb = "";
    SCOPED_TEXT(names);
    for (size_t row = 1; row < rows->rows; row++) {
        if (is_prediction(rows, row)) {
            continue;
        }
        if (!is_known(rows, row)) {
            unknown++;
        }

        points++;
        longest_s = fmax(longest_s, value_at(rows, row, "recovery_s"));
        if (has_answer(rows, row, "no")) {
            text_add(&names, "%s", failed > 0 ? " and " : "");
            add_point(rows, row, &names);
            failed++;
            if (value_at(rows, row, "recovered_runs") > 0) {
                adverb = " always";
            }
            if (value_at(rows, row, "overloaded_runs") > 0) {
                overloaded++;
            }
        }
    }
    if (points == 0 || (unknown > 0 && failed == 0)) {
        return;
    }

    if (failed > 0 && failed <= NAMED_POINTS_MAX && overloaded == failed) {
        text_add(out, "%s %s overloaded even before the %s", names.bytes, failed == 1 ? "is" : "are",
                 change_noun(rows));
        return;
    }

    add_change(rows, out);
    if (failed > NAMED_POINTS_MAX) {
        text_add(out, "%zu of %zu cases do not%s recover", failed, points, adverb);
    } else if (failed > 0) {
        text_add(out, "%s %s not%s recover", names.bytes, failed == 1 ? "does" : "do", adverb);
    } else if (points == 1) {
        text_add(out, "%s recovers in about %g s", cells_at(rows, 1, 0), rounded(longest_s));
    } else {
        text_add(out, "every case recovers within about %g s", rounded(longest_s));
    }
}

void recovery_table_add_agreement(const struct cells *rows, struct text *out) {
    size_t pairs = 0, right = 0;
    for (size_t row = 2; row < rows->rows; row++) {
        if (!is_prediction(rows, row) || !is_known(rows, row) || !is_known(rows, row - 1)) {
            continue;
        }
        pairs++;
        if (has_answer(rows, row, "no") == has_answer(rows, row - 1, "no")) {
            right++;
        }
    }
    if (pairs > 0) {
        text_add(out, "The simulation predicted the outcome in %zu of %zu case%s.\n", right, pairs, text_plural(pairs));
    }
}

/* ---- The table ---- */

static void add_answer(const struct cells *rows, size_t row, struct text *out) {
    double seconds = rounded(value_at(rows, row, "recovery_s"));
    double growth = rounded(value_at(rows, row, "backlog_growth_tps"));
    double recovered = value_at(rows, row, "recovered_runs");
    if (has_answer(rows, row, "yes")) {
        text_add(out, "after %g s", seconds);
    } else if (has_answer(rows, row, "draining")) {
        text_add(out, "after about %g s: still draining", seconds);
    } else if (!has_answer(rows, row, "no")) {
        text_add(out, "unknown: set a longer --duration");
    } else if (value_at(rows, row, "overloaded_runs") > 0) {
        text_add(out, "no: overloaded before the %s", cells_named(rows, row, "change"));
    } else if (recovered > 0) {
        text_add(out, "only in %g of %g runs", recovered, value_at(rows, row, "replications"));
    } else if (growth > 0) {
        text_add(out, "no: the backlog grows by %g/s", growth);
    } else {
        text_add(out, "no: the backlog stays");
    }
}

static void add_cell(const struct cells *rows, size_t row, size_t column, struct text *out) {
    if (column < cells_keys(rows)) {
        add_key(rows, row, column, out);
    } else if (column == cells_column(rows, "recovers")) {
        add_answer(rows, row, out);
    } else if (isnan(cells_number(rows, row, column))) {
        text_add(out, "%s", cells_at(rows, row, column));
    } else {
        text_add(out, "%.9g", rounded(cells_number(rows, row, column)));
    }
}

/* A column without values is left out. */
static void add_column(struct grid *grid, const struct cells *rows, const char *name, const char *heading,
                       bool has_words) {
    if (cells_are_empty(rows, name)) {
        return;
    }
    struct grid_column column = {
        .heading = mem_string(heading), .cells = mem_new(grid->rows, sizeof(char *)), .words = has_words};
    for (size_t row = 1; row < rows->rows; row++) {
        SCOPED_TEXT(cell);
        add_cell(rows, row, cells_column(rows, name), &cell);
        column.cells[row - 1] = mem_string(text_string(&cell));
    }
    vector_push(&grid->columns, column);
}

struct grid recovery_table_grid(const struct cells *rows) {
    struct grid grid = {.rows = rows->rows - 1, .starts_group = mem_new(rows->rows, sizeof(bool))};
    for (size_t column = 0; column < rows->width; column++) {
        const char *name = cells_at(rows, 0, column);
        bool is_key = column < cells_keys(rows) || strcmp(name, "source") == 0;
        if (column == 0 || (is_key && varies(rows, column))) {
            add_column(&grid, rows, name, label_distinct(name, rows->cells, rows->width), /* has_words */ true);
        }
    }
    grid.keys = grid.columns.count;
    add_column(&grid, rows, "before_tps", "commits/s before", /* has_words */ false);
    add_column(&grid, rows, "end_tps", "at the end", /* has_words */ false);
    add_column(&grid, rows, "recovers", "recovers", /* has_words */ true);
    return grid;
}

void recovery_table_add(const struct cells *rows, struct text *out) {
    if (rows->rows < 2) {
        return;
    }

    struct grid grid = recovery_table_grid(rows);
    grid_add(&grid, summary_width(), out);
    grid_free(&grid);

    SCOPED_TEXT(lines);
    recovery_table_add_finding(rows, &lines);
    if (lines.length > 0) {
        text_add(&lines, ".\n");
        recovery_table_add_agreement(rows, &lines);
        text_add(out, "\n");
        terminal_add_wrapped(out, lines.bytes, /* indent */ 0, summary_width());
    }
    text_add(out, "\n");
}
