/* drawing_data.c - the questions about a figure's data that all kinds of figures ask. */
#include <string.h>

#include "sim/experiments/analysis/mark.h"
#include "sim/experiments/figure/drawing.h"

bool drawing_has_throughput(const char *metrics) {
    return strstr(metrics, "throughput_tps") != NULL || strstr(metrics, "jobs_tps") != NULL;
}

bool drawing_has_column(const struct figure *figure, const char *column) {
    SCOPED_TEXT(drawn);
    SCOPED_TEXT(word);
    text_add(&drawn, " %s %s ", figure->x, figure->y);
    text_add(&word, " %s ", column);
    return strstr(drawn.bytes, word.bytes) != NULL;
}

bool drawing_is_overload(const struct cells *data, size_t row, const char *metric) {
    return strcmp(cells_named(data, row, metric), DRAWING_OVERLOAD) == 0;
}

bool drawing_misleads(const struct figure *figure, const struct cells *data, size_t row, const char *metric) {
    if (data->misleading_throughput != NULL && data->misleading_throughput[row] && drawing_has_throughput(metric)) {
        return true;
    }

    /* The cross on a stack stands for all its layers. */
    bool marks_whole_row = figure->source == FIGURE_HISTOGRAMS || figure_is_stacked(figure->kind);
    bool shows_time = marks_whole_row || mark_distorts(figure->x) || mark_distorts(metric);
    return shows_time && data->misleading != NULL && data->misleading[row];
}

bool drawing_needs_wide_chart(const struct figure *figure) { return figure->note != NULL || figure->limits; }

bool drawing_is_over_time(const struct figure *figure) {
    return figure->source == FIGURE_SERIES || figure->source == FIGURE_WATCHES;
}

const char *drawing_x_column(const struct figure *figure) {
    return figure->source == FIGURE_HISTOGRAMS ? "below_ms" : figure->x;
}

size_t drawing_axes_end(const struct figure *figure, const struct cells *data) {
    return cells_column(data, figure->source == FIGURE_SUMMARY ? "replications" : "replication");
}

bool drawing_is_narrow(const struct canvas *canvas) {
    const double row_width_min = 39.4; /* in fonts. A slide has 46, and the column of a paper 30 */
    return canvas->width < row_width_min * canvas->font || canvas->width <= canvas->height;
}
