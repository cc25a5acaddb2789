#include "sim/experiments/figure/overlay.h"

#include <math.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/experiments/csv/rows.h"
#include "sim/system/outfile.h"
#include "sim/system/picture/picture.h"

/* The script reads NAME.csv if it has this content, and otherwise a hidden file. */
static bool table_make(struct overlay_table *table, const char *folder, const struct figure *figure, const char *name,
                       const struct text *content) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s.csv", folder, name);
    char *original = outfile_load(text_string(&path));
    bool is_same = original != NULL && strcmp(original, text_string(content)) == 0;
    if (is_same) {
        text_add(&table->file, "%s.csv", name);
    } else {
        text_add(&table->file, PICTURE_TABLE_NAME, figure->name, name);
    }
    mem_free(original);
    CHECK(csv_parse(&table->csv, text_string(content), name));
    return is_same || picture_write(folder, text_string(&table->file), content);
}

/* Adds the row of the prediction for a row of the data. A point without a prediction gets empty cells. */
static void add_predicted(const struct cells *data, size_t row, const struct cells *prediction, struct text *out) {
    size_t keys = cells_keys(data), found = cells_find_point(prediction, data, row);
    for (size_t column = 0; column < prediction->width; column++) {
        rows_quoted(out, column < keys              ? cells_at(data, row, column)
                         : found < prediction->rows ? cells_at(prediction, found, column)
                                                    : "");
        text_add(out, column + 1 < prediction->width ? "," : "\n");
    }
}

static void add_range(struct overlay *overlay, const struct cells *data, size_t row, const struct cells *runs,
                      const char *metric, struct text *out) {
    double lowest = (double)NAN, highest = (double)NAN;
    size_t keys = cells_keys(data), count = 0;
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
    overlay->runs_least = row == 1 || count < overlay->runs_least ? count : overlay->runs_least;
    overlay->runs_max = count > overlay->runs_max ? count : overlay->runs_max;
}

static void add_ranges(struct overlay *overlay, const struct figure *figure, const struct cells *data, size_t row,
                       const struct cells *runs, struct text *out) {
    size_t keys = cells_keys(data);
    for (size_t column = 0; column < keys; column++) {
        text_add(out, column > 0 ? "," : "");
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

bool overlay_make(struct overlay *overlay, const char *folder, const struct figure *figure, const struct cells *data,
                  const struct cells *prediction, const struct cells *runs) {
    if (figure->source != FIGURE_SUMMARY || (figure->kind != FIGURE_CURVES && figure->kind != FIGURE_BARS) ||
        data->rows == 0) {
        return true;
    }
    SCOPED_TEXT(predicted);
    SCOPED_TEXT(ranges);
    for (size_t row = 0; row < data->rows; row++) {
        add_predicted(data, row, prediction, &predicted);
        add_ranges(overlay, figure, data, row, runs, &ranges);
    }
    bool good =
        table_make(&overlay->ranges, folder, figure, PICTURE_RANGES, &ranges) &&
        (prediction->rows == 0 || table_make(&overlay->prediction, folder, figure, PICTURE_PREDICTION, &predicted));
    return good;
}

void overlay_free(struct overlay *overlay) {
    csv_free(&overlay->prediction.csv);
    csv_free(&overlay->ranges.csv);
    text_free(&overlay->prediction.file);
    text_free(&overlay->ranges.file);
}
