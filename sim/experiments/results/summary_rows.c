#include "sim/experiments/results/summary_rows.h"

#include <math.h>

#include "sim/experiments/csv/csv.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/table/summary_table.h"

/* Ends a cell whose text has been added already. */
static void end_cell(struct text *out) { csv_push(out, ""); }

/* Adds the difference in throughput from the baseline, such as `+12.3% +-0.8%`. */
static void add_difference(const struct cells_row *comparison, struct text *out) {
    double ratio = cells_read_value(comparison, "throughput_tps_ratio");
    double half_width = cells_read_value(comparison, "throughput_tps_ratio" SUMMARY_SPREAD);
    if (!isnan(ratio)) {
        text_add(out, "%+.1f%%", 100 * (ratio - 1));
    }
    if (!isnan(half_width)) {
        text_add(out, " +-%.1f%%", 100 * half_width);
    }
}

/* Adds the columns SUMMARY_SIMULATED, one for each metric. */
static void add_prediction(const struct cells_row *means, const struct cells *prediction, struct text *out) {
    size_t found = cells_find_point(prediction, means->file, means->row);
    bool is_header = means->row == 0;

    size_t count;
    const struct metric *metrics = metrics_all(&count);
    for (size_t i = 0; i < count; i++) {
        if (is_header) {
            text_add(out, SUMMARY_SIMULATED "%s", metrics[i].name);
        } else if (found < prediction->rows) {
            text_add(out, "%s", cells_named(prediction, found, metrics[i].name));
        }
        end_cell(out);
    }
}

void summary_rows_add(struct summary_rows *rows, const struct advice_point *point, const struct cells_row *comparison) {
    const struct experiment_facts *facts = rows->experiment != NULL ? experiment_facts(rows->experiment) : NULL;
    struct text *out = &rows->content;
    bool is_header = point->means.row == 0;
    /* advice_look notes the point's warnings. Its result says whether the calibration covers the point. */
    const char *range_cell = "";
    if (is_header) {
        range_cell = "range";
    } else if (facts != NULL && point->number < facts->points) {
        range_cell = advice_look(rows->advice, rows->experiment, point);
    }

    /* Copy the cells before the column `starvation`. A stored summary may lack that column, so it is written anew. */
    csv_push_cells(out, point->means.file, point->means.row, cells_column(point->means.file, SUMMARY_STARVATION));
    if (is_header) {
        text_add(out, SUMMARY_STARVATION);
    } else {
        mark_add_sentence(&point->mark, out);
    }
    end_cell(out);

    if (facts != NULL && advice_has_range(facts)) {
        csv_push(out, range_cell);
    }
    if (rows->baseline != NULL) {
        if (is_header) {
            text_add(out, "against %s", rows->baseline);
        } else if (comparison != NULL) {
            add_difference(comparison, out);
        }
        end_cell(out);
    }
    if (rows->prediction != NULL) {
        add_prediction(&point->means, rows->prediction, out);
    }
    rows->count++;
}
