#include "sim/experiments/figure/overlay.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/experiments/analysis/overload.h"
#include "sim/experiments/csv/median.h"
#include "sim/experiments/csv/point_index.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/figure/drawing.h"
#include "sim/system/outfile.h"
#include "sim/system/picture/picture.h"

/* The script reads NAME.csv if it has this content, and otherwise a hidden file. */
static bool table_make(struct overlay_table *table, const char *folder, const struct figure *figure, const char *name,
                       const struct text *content) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s.csv", folder, name);
    char *original = outfile_load(text_string(&path));
    bool is_same = original != NULL && strcmp(original, text_string(content)) == 0;
    mem_free(original);

    CHECK(csv_parse(&table->csv, text_string(content), name));
    if (is_same) {
        text_add(&table->file, "%s.csv", name);
        return true;
    }
    text_add(&table->file, PICTURE_TABLE_NAME, figure->name, name);
    return picture_write(folder, text_string(&table->file), content);
}

/* Adds the row of the prediction for a row of the data. A point without a prediction gets empty cells. */
static void add_predicted(struct overlay *overlay, const struct figure *figure, const struct cells *data, size_t row,
                          const struct cells *prediction, struct text *out) {
    size_t keys = cells_keys(data);
    size_t found = cells_find_point(prediction, data, row);
    for (size_t column = 0; column < prediction->width; column++) {
        const char *name = cells_at(prediction, 0, column);
        const char *cell = "";
        if (column < keys) {
            cell = cells_at(data, row, column);
        } else if (overload_hides_predicted(prediction, found, name) && drawing_has_column(figure, name)) {
            overlay->predicts_overload = true;
        } else if (found < prediction->rows) {
            cell = cells_at(prediction, found, column);
        }
        rows_quoted(out, cell);
        text_add(out, column + 1 < prediction->width ? "," : "\n");
    }
}

/* Adds the metric's lowest and highest value among the runs of the row's point. fmin and fmax ignore NaN. */
static void add_range(struct overlay *overlay, const struct cells *data, size_t row, const struct cells *runs,
                      const char *metric, struct text *out) {
    double lowest = (double)NAN;
    double highest = (double)NAN;
    size_t keys = cells_keys(data);
    size_t count = 0;
    for (size_t run = 1; run < runs->rows; run++) {
        if (cells_same_point(runs, run, data, row, keys)) {
            double value = rows_value(cells_named(runs, run, metric));
            lowest = fmin(lowest, value);
            highest = fmax(highest, value);
            count++;
        }
    }
    rows_cell_number(out, lowest);
    rows_cell_number(out, highest);

    bool is_first_point = row == 1;
    if (is_first_point || count < overlay->runs_min) {
        overlay->runs_min = count;
    }
    overlay->runs_max = MAX(overlay->runs_max, count);
}

/* Adds a line of the table of ranges. Row 0 gives its header. */
static void add_ranges(struct overlay *overlay, const struct figure *figure, const struct cells *data, size_t row,
                       const struct cells *runs, struct text *out) {
    size_t keys = cells_keys(data);
    for (size_t column = 0; column < keys; column++) {
        if (column > 0) {
            text_add(out, ",");
        }
        rows_quoted(out, cells_at(data, row, column));
    }
    if (cells_column(data, figure->x) >= keys) { /* x is a metric */
        rows_cell(out, cells_named(data, row, figure->x));
    }

    char *metrics = mem_string(figure->y);
    for (char *rest = metrics; rest != NULL;) {
        const char *metric = strsep(&rest, " ");
        if (cells_column(data, metric) == data->width) {
            continue; /* drawing_script reports the missing column */
        }
        rows_cell(out, cells_named(data, row, metric));
        if (row > 0) {
            add_range(overlay, data, row, runs, metric, out);
        } else {
            text_add(out, ",%s_lowest,%s_highest", metric, metric);
        }
    }
    text_add(out, "\n");
    mem_free(metrics);
}

/* Adds a row of the data, with the median of `runs` in each column that the figure draws. */
static void add_medians(const struct figure *figure, const struct cells *data, size_t row, const struct cells *runs,
                        struct text *out) {
    SCOPED_TEXT(drawn);
    text_add(&drawn, " %s ", figure->y);
    rows_quoted(out, cells_at(data, row, 0));
    for (size_t column = 1; column < data->width; column++) {
        const char *name = cells_at(data, 0, column);
        SCOPED_TEXT(word);
        text_add(&word, " %s ", name);

        bool is_drawn = strstr(drawn.bytes, word.bytes) != NULL;
        double median = is_drawn ? median_of_column(runs, name) : (double)NAN;
        if (isnan(median) || drawing_is_overload(data, row, name)) {
            rows_cell(out, cells_at(data, row, column));
        } else {
            rows_cell_number(out, median);
        }
    }
    text_add(out, "\n");
}

static void medians_make(struct csv *medians, const struct figure *figure, const struct cells *data,
                         const struct cells *runs) {
    SCOPED_TEXT(content);
    csv_add(&(struct cells){.cells = data->cells, .width = data->width, .rows = 1}, &content);

    struct point_index index = point_index_new(runs, cells_keys(data));
    for (size_t row = 1; row < data->rows; row++) {
        struct cells its_runs = point_index_rows(&index, (struct cells_row){data, row});
        add_medians(figure, data, row, &its_runs, &content);
        mem_free(its_runs.cells);
    }
    point_index_free(&index);
    CHECK(csv_parse(medians, content.bytes, "medians"));
}

bool overlay_make(struct overlay *overlay, const char *folder, const struct figure *figure, struct cells *data,
                  const struct cells *prediction, const struct cells *runs) {
    bool has_curves_or_bars = figure->kind == FIGURE_CURVES || figure->kind == FIGURE_BARS;
    if (figure->source != FIGURE_SUMMARY || !has_curves_or_bars || data->rows == 0) {
        return true; /* such a figure needs no tables */
    }

    if (overlay->measured->has_short_rounds && runs->rows > 0) {
        medians_make(&overlay->medians, figure, data, runs);
        data->cells = overlay->medians.cells.cells;
    }

    SCOPED_TEXT(predicted);
    SCOPED_TEXT(ranges);
    for (size_t row = 0; row < data->rows; row++) {
        add_predicted(overlay, figure, data, row, prediction, &predicted);
        add_ranges(overlay, figure, data, row, runs, &ranges);
    }

    if (!table_make(&overlay->ranges, folder, figure, PICTURE_RANGES, &ranges)) {
        return false;
    }
    if (prediction->rows == 0) {
        return true;
    }
    return table_make(&overlay->prediction, folder, figure, PICTURE_PREDICTION, &predicted);
}

void overlay_free(struct overlay *overlay) {
    csv_free(&overlay->prediction.csv);
    csv_free(&overlay->ranges.csv);
    csv_free(&overlay->medians);
    text_free(&overlay->prediction.file);
    text_free(&overlay->ranges.file);
}
