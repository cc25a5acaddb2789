#include "sim/experiments/config/figure_x.h"

#include <math.h>
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/experiments/csv/rows.h"

#define WIDE_RATIO 16 /* the highest value, divided by the lowest */

enum x_rank { RANK_FIXED, RANK_ALGORITHM, RANK_WORDS, RANK_NUMBERS, RANK_LOAD };

void figure_x_add(struct figure_x *x, const char *cell) {
    double value = rows_value(cell);
    if (isnan(value)) {
        x->has_words = true;
    }
    if (x->values == 0 || value < x->lowest) {
        x->lowest = value;
    }
    if (x->values == 0 || value > x->highest) {
        x->highest = value;
    }
    x->values++;
}

struct figure_x figure_x_of_column(const struct cells *data, size_t column) {
    struct figure_x x = {.key = cells_at(data, 0, column)};
    size_t *value_numbers = cells_number_values(data, &column, 1);
    for (size_t row = 1; row < data->rows; row++) {
        bool is_new_value = value_numbers[row] == x.values;
        if (is_new_value) {
            figure_x_add(&x, cells_at(data, row, column));
        }
    }
    mem_free(value_numbers);
    return x;
}

bool figure_x_is_load(const char *key) {
    return strcmp(key, "system.terminals") == 0 || strcmp(key, "system.arrival_rate") == 0;
}

static enum x_rank rank_of(const struct figure_x *x) {
    if (x->values < 2) {
        return RANK_FIXED;
    }
    if (strcmp(x->key, "algorithm") == 0) {
        return RANK_ALGORITHM;
    }
    if (figure_x_is_load(x->key)) {
        return RANK_LOAD;
    }
    return x->has_words ? RANK_WORDS : RANK_NUMBERS;
}

bool figure_x_is_preferred(const struct figure_x *x, const struct figure_x *other) {
    if (rank_of(x) != rank_of(other)) {
        return rank_of(x) > rank_of(other);
    }
    return rank_of(x) != RANK_FIXED && x->values >= other->values;
}

struct figure_x figure_x_of_summary(const struct cells *summary) {
    struct figure_x best = {0};
    for (size_t column = 0; column < cells_keys(summary); column++) {
        struct figure_x x = figure_x_of_column(summary, column);
        if (figure_x_is_preferred(&x, &best)) {
            best = x;
        }
    }
    return best;
}

bool figure_x_is_wide(const struct figure_x *x) {
    return !x->has_words && x->lowest > 0 && isfinite(x->highest) && x->highest >= WIDE_RATIO * x->lowest;
}

bool figure_x_fits_slide(const struct figure_x *x, size_t points) {
    if (x->has_words && points > FIGURE_SLIDE_BARS_MAX) {
        return false;
    }
    return points <= FIGURE_SLIDE_CURVES_MAX * x->values;
}
