/* chart_measured.c - a chart of measurements: points with bars, over the lines of the prediction (overlay.h).
 *
 * A bar spans the runs of its point, because a few short runs give a confidence interval that says little. The points
 * of different curves stand side by side, so that their bars do not hide each other. */
#include <math.h>

#include "sim/experiments/csv/rows.h"
#include "sim/experiments/figure/chart.h"

static const double SHIFT = 0.75; /* the distance between the points of two curves, in font sizes */
/* The largest distance between the outermost points, as a share of the x axis. */
static const double SPREAD_MAX = 0.04;
static const double KEY_FONT = 0.9, KEY_SAMPLE = 1.6, KEY_GAP = 0.5; /* in font sizes */

static double range_end(const struct chart *chart, const struct chart_curve *curve, size_t row, const char *end) {
    SCOPED_TEXT(name);
    text_add(&name, "%s_%s", chart->metrics.items[curve->metric], end);
    double value = rows_value(cells_named(&chart->overlay->ranges.csv.cells, row, text_string(&name)));
    return value;
}

void chart_read_measured(struct chart *chart, struct chart_curve *curve) {
    const struct cells *prediction = &chart->overlay->prediction.csv.cells;
    for (size_t i = 0; i < curve->points.count; i++) {
        struct chart_point *point = &curve->points.items[i];
        point->above = fmax(range_end(chart, curve, point->row, "highest") - point->y, 0);
        point->below = fmax(point->y - range_end(chart, curve, point->row, "lowest"), 0);
    }
    for (size_t row = 1; row < prediction->rows && curve->points.count > 0; row++) {
        struct chart_point point = {.x = chart_x_at(chart, curve, prediction, row),
                                    .y = rows_value(cells_named(prediction, row, chart->metrics.items[curve->metric])),
                                    .row = row};
        if (chart->group_places[row] == curve->group && isfinite(point.x) && isfinite(point.y) &&
            (point.y > 0 || !chart->figure->log_y)) {
            vector_push(&curve->predicted, point);
            chart->has_prediction = true;
        }
    }
}

void chart_shift_measured(struct chart *chart) {
    if (chart->form != CHART_LINES || chart->x_column >= cells_keys(chart->data)) {
        return;
    }
    const struct canvas *canvas = &chart->data->canvas;
    const struct chart_axis *x = &chart->x;
    double gaps = (double)chart->curves.count - 1;
    double step = fmin(SHIFT * canvas->font / canvas->width, SPREAD_MAX / fmax(gaps, 1));
    for (size_t c = 0; c < chart->curves.count; c++) {
        struct chart_curve *curve = &chart->curves.items[c];
        double share = ((double)c - gaps / 2) * step;
        curve->shift = x->log_base > 0 ? pow(x->to / x->from, share) : share * (x->to - x->from);
        for (struct chart_point *p = curve->points.items; p < curve->points.items + curve->points.count; p++) {
            p->x = x->log_base > 0 ? p->x * curve->shift : p->x + curve->shift;
        }
    }
}

double chart_add_key(const struct chart *chart, const char *unit, double top, struct text *out) {
    const struct canvas *canvas = &chart->data->canvas;
    double font = KEY_FONT * canvas->font, margin = DRAWING_MARGIN * canvas->width, edge = canvas->width - margin;
    double start = margin;
    if (unit[0] != '\0') {
        start += canvas_text_width(unit, font) + font;
    }
    double rest = (KEY_SAMPLE + 3 * KEY_GAP + 1) * font + canvas_text_width("simulated", font);
    SCOPED_TEXT(words);
    text_add(&words, "measured on %s", text_string(&chart->overlay->measured->server));
    const char *measured = start + canvas_text_width(words.bytes, font) + rest <= edge ? words.bytes : "measured";
    double width = canvas_text_width(measured, font) + rest, below = start + width > edge ? CANVAS_LINE * font : 0;
    double left = below > 0 ? margin : fmax(start, chart->graph.right - width), right = left + width;
    double y = top - below - CANVAS_LINE / 2 * font, line = right - rest + (1 + 2 * KEY_GAP) * font;
    chart_add_label(chart, measured, left + (0.5 + KEY_GAP) * font, y, font, out);
    text_add(out, " textcolor rgb '" DRAWING_SOFT "'\nset label '' at ");
    chart_add_position(chart, left + 0.3 * font, y, out);
    text_add(out, " front point pointtype 7 pointsize %g linecolor rgb '" DRAWING_SOFT "'\nset arrow from ",
             chart->is_in_row ? CHART_ROW_SYMBOL_SCALE : 1);
    chart_add_position(chart, line, y, out);
    text_add(out, " to ");
    chart_add_position(chart, line + KEY_SAMPLE * font, y, out);
    text_add(out, " front nohead linewidth %.1f linecolor rgb '" DRAWING_SOFT "'\n", 0.215 * canvas->font);
    chart_add_label(chart, "simulated", line + (KEY_SAMPLE + KEY_GAP) * font, y, font, out);
    text_add(out, " textcolor rgb '" DRAWING_SOFT "'\n");
    return below;
}
