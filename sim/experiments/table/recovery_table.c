#include "sim/experiments/table/recovery_table.h"

#include <math.h>
#include <string.h>

#include "sim/core/base/text/terminal.h"
#include "sim/experiments/analysis/finding.h"
#include "sim/experiments/analysis/recovery_rows.h"
#include "sim/experiments/config/label.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/stats/statistics.h"
#include "sim/experiments/table/legend.h"
#include "sim/experiments/table/summary_table.h"

static void add_answer(const struct cells *rows, size_t row, struct text *out) {
    double seconds = recovery_rows_round(cells_value(rows, row, "recovery_s"));
    double growth = recovery_rows_round(cells_value(rows, row, "backlog_growth_tps"));
    double recovered = cells_value(rows, row, "recovered_runs");
    if (recovery_rows_say(rows, row, "yes") && seconds == 0) {
        text_add(out, "at once");
    } else if (recovery_rows_say(rows, row, "yes")) {
        text_add(out, "after %g s", seconds);
    } else if (recovery_rows_say(rows, row, "draining")) {
        text_add(out, "after about %g s: still draining", seconds);
    } else if (!recovery_rows_say(rows, row, "no")) {
        text_add(out, "unknown: set a longer --duration");
    } else if (cells_value(rows, row, "overloaded_runs") > 0) {
        text_add(out, "no: overloaded before the %s", cells_named(rows, row, "change"));
    } else if (cells_value(rows, row, "gave_up_share") > 0) {
        text_add(out, "no: %g%% give up", recovery_rows_round(100 * cells_value(rows, row, "gave_up_share")));
    } else if (recovered > 0) {
        text_add(out, "only in %g of %g runs", recovered, cells_value(rows, row, "replications"));
    } else if (growth > 0) {
        text_add(out, "no: the backlog grows by %g/s", growth);
    } else {
        text_add(out, "no: the backlog stays");
    }
}

static void add_cell(const struct cells *rows, size_t row, size_t column, struct text *out) {
    if (column < cells_keys(rows)) {
        label_add_value(cells_at(rows, 0, column), cells_named(rows, row, "workload"), cells_at(rows, row, column),
                        out);
    } else if (column == cells_column(rows, "recovers")) {
        add_answer(rows, row, out);
    } else if (isnan(cells_number(rows, row, column))) {
        text_add(out, "%s", cells_at(rows, row, column));
    } else {
        text_add(out, "%.9g", recovery_rows_round(cells_number(rows, row, column)));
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

static struct grid make_grid(const struct figure *legend, const struct cells *rows) {
    struct grid grid = {.rows = rows->rows - 1, .starts_group = mem_new(rows->rows, sizeof(bool))};
    for (size_t column = 0; column < rows->width; column++) {
        const char *name = cells_at(rows, 0, column);
        bool is_key = column < cells_keys(rows) || strcmp(name, "source") == 0;
        if (legend_names_axis(legend, rows, column)) {
            vector_push(&grid.columns, legend_column(legend, rows, column));
        } else if (column == 0 || (is_key && cells_vary(rows, column))) {
            add_column(&grid, rows, name, label_distinct(name, rows->cells, rows->width), /* has_words */ true);
        }
    }
    grid.keys = grid.columns.count;
    add_column(&grid, rows, "before_tps", "commits/s before", /* has_words */ false);
    add_column(&grid, rows, "end_tps", "at the end", /* has_words */ false);
    add_column(&grid, rows, "recovers", "recovers", /* has_words */ true);
    return grid;
}

struct grid recovery_table_grid(const struct cells *rows) { return make_grid(/*legend=*/NULL, rows); }

void recovery_table_add(const struct figure *legend, const struct cells *rows, struct text *out) {
    if (rows->rows < 2) {
        return;
    }

    struct grid grid = make_grid(legend, rows);
    grid_add(&grid, summary_width(), out);
    grid_free(&grid);

    SCOPED_TEXT(lines);
    finding_add_recovery(rows, &lines);
    if (lines.length > 0) {
        text_add(&lines, ".\n");
        finding_add_agreement(rows, &lines);
        text_add(out, "\n");
        terminal_add_wrapped(out, lines.bytes, /* indent */ 0, summary_width());
    }
}
