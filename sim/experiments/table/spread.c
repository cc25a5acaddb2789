#include "sim/experiments/table/spread.h"

#include <math.h>

#include "sim/experiments/analysis/overload.h"
#include "sim/experiments/analysis/warning.h"

static bool has_given_rate(const struct experiment *experiment, size_t number) {
    if (experiment == NULL || number == SIZE_MAX) {
        return false;
    }
    struct point point;
    experiment_point(experiment, number, &point);
    bool is_given = warning_has_given_rate(&point.spec);
    point_free(&point);
    return is_given;
}

bool spread_is_of_p99(const struct analysis *analysis, const struct cells *rows) {
    bool has_interval = false;
    for (size_t row = 1; row < rows->rows; row++) {
        const struct mark *mark = analysis_mark(analysis, rows, row);
        if (!has_given_rate(analysis->experiment, mark->point)) {
            return false;
        }
        if (!overload_hides(mark, "response_p99_ms") && !isnan(cells_value(rows, row, "response_p99_ms_ci95"))) {
            has_interval = true;
        }
    }
    return has_interval;
}
