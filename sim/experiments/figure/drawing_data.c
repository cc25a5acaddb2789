/* drawing_data.c - the questions about a figure's data that all kinds of figures ask. */
#include <string.h>

#include "sim/experiments/analysis/mark.h"
#include "sim/experiments/figure/drawing.h"

bool drawing_has_throughput(const char *metrics) { return strstr(metrics, "throughput_tps") != NULL; }

bool drawing_misleads(const struct figure *figure, const struct cells *data, size_t row, const char *metric) {
    if (data->misleading_throughput != NULL && data->misleading_throughput[row] && drawing_has_throughput(metric)) {
        return true;
    }

    /* The cross on a stack stands for all its layers. */
    bool marks_whole_row = figure->source == FIGURE_HISTOGRAMS || figure_is_stacked(figure->kind);
    bool shows_time = marks_whole_row || mark_distorts(figure->x) || mark_distorts(metric);
    return shows_time && data->misleading != NULL && data->misleading[row];
}

const char *drawing_x_column(const struct figure *figure) {
    return figure->source == FIGURE_HISTOGRAMS ? "below_ms" : figure->x;
}
