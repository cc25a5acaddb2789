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
    return rows_value(cells_named(&chart->overlay->ranges.csv.cells, row, text_string(&name)));
}

/* Lets each error bar reach from the lowest to the highest measured run, and reads the curve's predicted points. */
void chart_read_measured(struct chart *chart, struct chart_curve *curve) {
    if (curve->points.count == 0 && !curve->has_overloads) {
        return;
    }

    for (size_t i = 0; i < curve->points.count; i++) {
        struct chart_point *point = &curve->points.items[i];
        point->above = fmax(range_end(chart, curve, point->row, "highest") - point->y, 0);
        point->below = fmax(point->y - range_end(chart, curve, point->row, "lowest"), 0);
    }

    /* The prediction has the rows of the data in the same order, so group_places applies to it too. */
    const struct cells *prediction = &chart->overlay->prediction.csv.cells;
    for (size_t row = 1; row < prediction->rows; row++) {
        if (chart->group_places[row] != curve->group) {
            continue;
        }
        struct chart_point point = {.x = chart_x_at(chart, curve, prediction, row),
                                    .y = rows_value(cells_named(prediction, row, chart->metrics.items[curve->metric])),
                                    .row = row};
        bool fits_y_axis = point.y > 0 || !chart->figure->log_y;
        if (isfinite(point.x) && isfinite(point.y) && fits_y_axis) {
            vector_push(&curve->predicted, point);
            chart->has_prediction = true;
        }
    }
}

/* Moves the points of each curve sideways. The shifts are centred on the true x. */
void chart_shift_measured(struct chart *chart) {
    bool x_is_metric = chart->x_column >= cells_keys(chart->data);
    if (chart->form != CHART_LINES || x_is_metric) {
        return;
    }

    const struct canvas *canvas = &chart->data->canvas;
    const struct chart_axis *x = &chart->x;
    bool is_logarithmic = x->log_base > 0;
    double gaps = (double)chart->curves.count - 1;
    /* The distance between neighbouring curves, as a share of the axis. */
    double step = fmin(SHIFT * canvas->font / canvas->width, SPREAD_MAX / fmax(gaps, 1));
    for (size_t c = 0; c < chart->curves.count; c++) {
        struct chart_curve *curve = &chart->curves.items[c];
        double share = ((double)c - gaps / 2) * step;
        if (is_logarithmic) {
            curve->shift = pow(x->to / x->from, share);
        } else {
            curve->shift = share * (x->to - x->from);
        }

        for (size_t i = 0; i < curve->points.count; i++) {
            if (is_logarithmic) {
                curve->points.items[i].x *= curve->shift;
            } else {
                curve->points.items[i].x += curve->shift;
            }
        }
    }
}

/* Adds a point and the words, from `left` on. */
static void add_measured_entry(const struct chart *chart, const char *words, double left, double y, struct text *out) {
    double font = KEY_FONT * chart->data->canvas.font;
    chart_add_label(chart, words, left + (0.5 + KEY_GAP) * font, y, font, out);
    text_add(out, " textcolor rgb '" DRAWING_SOFT "'\n");

    text_add(out, "set label '' at ");
    chart_add_position(chart, left + 0.3 * font, y, out);
    text_add(out, " front point pointtype 7 pointsize %g linecolor rgb '" DRAWING_SOFT "'\n",
             chart->is_in_row ? CHART_ROW_SYMBOL_SCALE : 1);
}

/* Adds a piece of line and the words, from `left` on. */
static void add_simulated_entry(const struct chart *chart, const char *words, double left, double y, struct text *out) {
    double font = KEY_FONT * chart->data->canvas.font;
    text_add(out, "set arrow from ");
    chart_add_position(chart, left, y, out);
    text_add(out, " to ");
    chart_add_position(chart, left + KEY_SAMPLE * font, y, out);
    text_add(out, " front nohead linewidth %.1f linecolor rgb '" DRAWING_SOFT "'\n", 0.215 * chart->data->canvas.font);

    chart_add_label(chart, words, left + (KEY_SAMPLE + KEY_GAP) * font, y, font, out);
    text_add(out, " textcolor rgb '" DRAWING_SOFT "'\n");
}

double chart_add_key(const struct chart *chart, double taken_width, double top, struct text *out) {
    const struct canvas *canvas = &chart->data->canvas;
    double font = KEY_FONT * canvas->font;
    double margin = DRAWING_MARGIN * canvas->width;
    double right_max = canvas->width - margin;
    double left_min = margin + taken_width + font;

    SCOPED_TEXT(simulated);
    figure_add_renamed(chart->figure->names, "simulated", &simulated);

    /* The piece of line, three gaps, the point and "simulated" have a fixed width. The words of the first entry
     * name the server if there is room. The point is 1 font size wide. */
    double fixed_width = (KEY_SAMPLE + 3 * KEY_GAP + 1) * font + canvas_text_width(text_string(&simulated), font);
    SCOPED_TEXT(with_server);
    text_add(&with_server, "measured on %s", text_string(&chart->overlay->measured->server));
    bool server_fits = left_min + canvas_text_width(with_server.bytes, font) + fixed_width <= right_max;
    const char *words = server_fits ? with_server.bytes : "measured";
    SCOPED_TEXT(given);
    if (figure_add_given_name(chart->figure, /* column */ "", "measured", &given)) {
        words = text_string(&given);
    }
    double width = canvas_text_width(words, font) + fixed_width;

    double left = fmax(left_min, chart->graph.right - width);
    double extra_height = 0;
    bool needs_own_line = left_min + width > right_max;
    if (needs_own_line) {
        left = margin;
        extra_height = CANVAS_LINE * font;
    }

    double y = top - extra_height - CANVAS_LINE / 2 * font;
    double point_and_gaps = (1 + 2 * KEY_GAP) * font;
    add_measured_entry(chart, words, left, y, out);
    double measured_entry_end = left + width - fixed_width + point_and_gaps;
    add_simulated_entry(chart, text_string(&simulated), measured_entry_end, y, out);
    return extra_height;
}
