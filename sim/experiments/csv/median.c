#include "sim/experiments/csv/median.h"

#include <gsl/gsl_statistics_double.h>
#include <math.h>

#include "sim/core/base/memory.h"

double median_of_column(const struct cells *rows, const char *name) {
    VECTOR(double) values = {0};
    for (size_t row = 1; row < rows->rows; row++) {
        double value = cells_read_value(&(struct cells_row){rows, row}, name);
        if (!isnan(value)) {
            vector_push(&values, value);
        }
    }

    double median = values.count > 0 ? gsl_stats_median(values.items, 1, values.count) : (double)NAN;
    vector_free(&values);
    return median;
}
