#include "sim/experiments/table/legend.h"

#include <string.h>

#include "sim/experiments/config/label.h"

const struct figure *legend_find(const struct analysis *analysis) {
    if (analysis->experiment == NULL || !manifest_is_measured(&analysis->manifest)) {
        return NULL;
    }

    const struct experiment_facts *facts = experiment_facts(analysis->experiment);
    const struct figure *found = NULL;
    for (size_t i = 0; i < facts->figure_count; i++) {
        const struct figure *figure = &facts->figures[i];
        if (figure->names != NULL && (found == NULL || figure_is_overview(figure))) {
            found = figure;
        }
    }
    return found;
}

bool legend_names_axis(const struct figure *legend, const struct cells *table, size_t column) {
    if (column < CELLS_FIRST_AXIS || column >= cells_keys(table)) {
        return false;
    }
    for (size_t row = 1; row < table->rows; row++) {
        SCOPED_TEXT(name);
        if (!figure_add_given_name(legend, cells_at(table, 0, column), cells_at(table, row, column), &name)) {
            return false;
        }
    }
    return table->rows > 1;
}

static void add_name(const struct figure *legend, struct cells_row point, size_t column, struct text *out) {
    const char *axis = cells_at(point.file, 0, column);
    SCOPED_TEXT(name);
    figure_add_given_name(legend, axis, cells_at(point.file, point.row, column), &name);

    /* A name such as `Version column (optimistic)` ends with its key, for which a table has no room. */
    SCOPED_TEXT(key);
    text_add(&key, " (%s)", label_short(axis));
    size_t length = name.length;
    if (length > key.length && strcmp(name.bytes + length - key.length, key.bytes) == 0) {
        length -= key.length;
    }
    text_add(out, "%.*s", (int)length, text_string(&name));
}

struct grid_column legend_column(const struct figure *legend, const struct cells *table, size_t column) {
    char **cells = mem_new(table->rows, sizeof *cells);
    for (size_t row = 1; row < table->rows; row++) {
        SCOPED_TEXT(name);
        add_name(legend, (struct cells_row){table, row}, column, &name);
        cells[row - 1] = mem_string(text_string(&name));
    }
    return (struct grid_column){.heading = mem_string(""), .cells = cells, .words = true};
}

void legend_add_curve(const struct figure *legend, struct cells_row point, struct text *out) {
    SCOPED_TEXT(names);
    for (size_t column = CELLS_FIRST_AXIS; column < cells_keys(point.file); column++) {
        if (legend_names_axis(legend, point.file, column)) {
            text_add(&names, "%s", names.length > 0 ? " / " : "");
            add_name(legend, point, column, &names);
        }
    }

    const char *algorithm = cells_at(point.file, point.row, 0);
    if (names.length == 0) {
        text_add(out, "%s", algorithm);
    } else if (cells_vary(point.file, 0)) {
        text_add(out, "%s (%s)", algorithm, names.bytes);
    } else {
        text_add(out, "%s", names.bytes);
    }
}
