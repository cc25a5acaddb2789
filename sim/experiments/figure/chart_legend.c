/* chart_legend.c - the legend of a chart. It stands in a free part of the graph, or in rows above the graph, so the
 * graph keeps its width. */
#include <math.h>
#include <string.h>

#include "sim/experiments/figure/chart.h"

/* The line height and the gap between entries, in units of the legend's font size. */
static const double LINE = 1.3, GAP = 1;
static const double HEIGHT_MAX = 0.3; /* share of the graph's height for a legend above it */

struct legend {
    double left, top, font;
    double room;    /* the available width */
    bool is_column; /* one entry in each row */
    bool is_bold;
    double width, height;
};

static bool has_bars(const struct chart *chart) { return chart->form == CHART_BARS || chart->form == CHART_STACKS; }

void chart_add_sample(const struct chart *chart, const struct chart_curve *curve, double x, double y, double width,
                      struct text *out) {
    if (chart->form != CHART_DOTS) {
        double half = has_bars(chart) ? width / 2 : 0;
        text_add(out, has_bars(chart) ? "set object rectangle from " : "set arrow from ");
        chart_add_position(chart, x, y - half, out);
        text_add(out, " to ");
        chart_add_position(chart, x + width, y + half, out);
        text_add(out, has_bars(chart) ? " front noclip" : " front nohead");
        if (has_bars(chart)) {
            chart_add_fill_style(curve, out);
        } else {
            chart_add_line_style(chart, curve, out);
        }
        text_add(out, "\n");
    }
    if (!has_bars(chart)) {
        chart_add_symbol(chart, curve, x + width / 2, y, out);
    }
}

static void add_name_lines(const struct chart *chart, const struct legend *legend, const struct chart_curve *curve,
                           char *lines, double x, double y, struct text *out) {
    while (lines != NULL) {
        const char *line = strsep(&lines, "\n");
        if (legend->is_bold) {
            chart_add_bold_label(chart, line, x, y, legend->font, out);
        } else {
            chart_add_label(chart, line, x, y, legend->font, out);
        }
        text_add(out, " textcolor rgb '%s'\n", look_colours[curve->look.hue].text);
        y -= LINE * legend->font;
    }
}

/* Sets the legend's width and height. Adds its commands unless `out` is NULL. */
static void legend_lay_out(const struct chart *chart, struct legend *legend, struct text *out) {
    double font = legend->font, sample = chart->form == CHART_LINES ? 2.1 * chart->data->canvas.font : 0.85 * font,
           indent = sample + 0.4 * font;
    double x = 0, row_top = 0;
    legend->width = legend->height = 0;
    for (size_t i = 0; i < chart->curves.count; i++) {
        const struct chart_curve *curve = &chart->curves.items[i];
        if (curve->leader != i || curve->name.length == 0) {
            continue;
        }
        SCOPED_TEXT(name);
        double letter = legend->is_bold ? CANVAS_BOLD * font : font;
        double width = indent + chart_wrap_name(curve, letter, legend->room - indent, &name);
        if (legend->is_column || x + width > legend->room) {
            x = 0;
            row_top = legend->height;
        }
        legend->width = fmax(legend->width, x + width);
        legend->height = fmax(legend->height, row_top + LINE * font * (double)chart_line_count(&name));
        if (out != NULL) {
            double y = legend->top - row_top - LINE * font / 2;
            chart_add_sample(chart, curve, legend->left + x, y, sample, out);
            add_name_lines(chart, legend, curve, name.bytes, legend->left + x + indent, y, out);
        }
        x += width + GAP * font;
    }
}

/* Whether the line from (x1, y1) to (x2, y2) touches the box. */
static bool touches(const struct chart_box *box, double x1, double y1, double x2, double y2) {
    double left = fmax(fmin(x1, x2), box->left), right = fmin(fmax(x1, x2), box->right);
    double a = x1 != x2 ? y1 + (y2 - y1) * (left - x1) / (x2 - x1) : y1;
    double b = x1 != x2 ? y1 + (y2 - y1) * (right - x1) / (x2 - x1) : y2;
    return left <= right && fmax(a, b) >= box->bottom && fmin(a, b) <= box->top;
}

bool chart_is_free(const struct chart *chart, struct chart_box box) {
    const struct chart_box *legend = &chart->legend;
    bool is_free = box.right <= legend->left || box.left >= legend->right || box.top <= legend->bottom ||
                   box.bottom >= legend->top;
    for (size_t c = 0; is_free && c < chart->curves.count; c++) {
        const struct chart_curve *curve = &chart->curves.items[c];
        for (size_t i = 0; is_free && i < curve->points.count; i++) {
            const struct chart_point *p = &curve->points.items[i], *before = i > 0 ? p - 1 : p;
            double x = chart_x(chart, p->x), high = chart_y(chart, p->y + p->above);
            if (has_bars(chart)) {
                double half = chart_x(chart, p->x + chart_bar_width(chart) / 2) - x;
                is_free = box.right < x - half || box.left > x + half || box.bottom > high;
            } else {
                is_free = !touches(&box, x, chart_y(chart, fmax(p->y - p->below, chart->y.from)), x, high) &&
                          !touches(&box, x, chart_y(chart, p->y), chart_x(chart, before->x), chart_y(chart, before->y));
            }
        }
        for (size_t i = 1; is_free && i < curve->predicted.count; i++) {
            const struct chart_point *p = &curve->predicted.items[i];
            is_free = !touches(&box, chart_x(chart, p->x), chart_y(chart, p->y), chart_x(chart, p[-1].x),
                               chart_y(chart, p[-1].y));
        }
    }
    return is_free;
}

void chart_add_paper(const struct chart *chart, struct chart_box box, struct text *out) {
    text_add(out, "set object rectangle from ");
    chart_add_position(chart, box.left, box.bottom, out);
    text_add(out, " to ");
    chart_add_position(chart, box.right, box.top, out);
    text_add(out, " front fillcolor rgb '#FFFFFF' fillstyle solid noborder\n");
}

/* Tries the corners of the graph, then the middles of its sides. */
static bool place_inside(const struct chart *chart, struct legend *legend) {
    static const double places[][2] = {{0, 1}, {1, 1}, {1, 0}, {0, 0}, {0, 0.5}, {1, 0.5}, {0.5, 1}, {0.5, 0}};
    double width = chart->graph.right - chart->graph.left, height = chart->graph.top - chart->graph.bottom;
    legend->room = width / 2;
    legend_lay_out(chart, legend, NULL);
    double pad = 0.5 * legend->font, wide = (legend->width + 2 * pad) / width, high = (legend->height + pad) / height;
    for (size_t i = 0; wide < 1 && high < 1 && i < sizeof places / sizeof places[0]; i++) {
        double left = chart->graph.left + places[i][0] * (1 - wide) * width;
        double bottom = chart->graph.bottom + places[i][1] * (1 - high) * height;
        if (chart_is_free(chart, (struct chart_box){left, left + wide * width, bottom, bottom + high * height})) {
            legend->left = left + pad;
            legend->top = bottom + high * height - pad / 2;
            return true;
        }
    }
    return false;
}

/* Reduces the font until the rows fit above the graph. */
static void place_above(struct chart *chart, struct legend *legend) {
    double edge = chart->data->canvas.width - legend->font / 2;
    double height = HEIGHT_MAX * (chart->graph.top - chart->graph.bottom);
    *legend = (struct legend){
        .top = chart->graph.top + legend->font / 2, .font = legend->font, .room = edge - chart->graph.left};
    legend_lay_out(chart, legend, NULL);
    while ((legend->height > height || legend->width > legend->room) && legend->font > 1) {
        legend->font *= 0.95;
        legend_lay_out(chart, legend, NULL);
    }
    legend->left = chart->graph.left;
    chart->graph.top -= legend->height;
}

void chart_add_legend(struct chart *chart, struct text *out) {
    struct legend legend = {.font = 0.85 * chart->data->canvas.font, .is_column = true};
    if (chart->form != CHART_LINES || !place_inside(chart, &legend)) {
        place_above(chart, &legend);
    } else if (legend.height > 0) {
        chart->legend =
            (struct chart_box){legend.left, legend.left + legend.width, legend.top - legend.height, legend.top};
        chart_add_paper(chart, chart->legend, out);
    }
    legend_lay_out(chart, &legend, out);
}

/* Uses the largest font at which the legend needs no more rows than with the smallest font. */
static double add_rows(const struct chart *chart, struct chart_box room, struct text *out) {
    static const double fonts[] = {0.9, 0.86, 0.82, 0.78};
    enum { FONTS = sizeof fonts / sizeof fonts[0] };
    struct legend legend = {.left = room.left, .top = room.top, .room = room.right - room.left, .is_bold = true};
    legend.font = fonts[FONTS - 1] * chart->data->canvas.font;
    legend_lay_out(chart, &legend, NULL);
    long fewest_rows = lround(legend.height / (LINE * legend.font));

    for (size_t i = 0; i < FONTS; i++) {
        legend.font = fonts[i] * chart->data->canvas.font;
        legend_lay_out(chart, &legend, NULL);
        if (lround(legend.height / (LINE * legend.font)) == fewest_rows) {
            break;
        }
    }
    legend_lay_out(chart, &legend, out);
    return legend.height;
}

double chart_add_shared_legend(const struct chart *chart, struct chart_box room, struct text *out) {
    if (!chart_has_algorithm_bars(chart) || chart->x_rows.count > CHART_CURVES_FEW) {
        return add_rows(chart, room, out);
    }

    /* The bars form one curve, so the legend comes from a copy of the chart that has a curve for each bar. */
    struct chart_curve bars[CHART_CURVES_FEW] = {0};
    struct chart copy = *chart;
    copy.curves.items = bars;
    copy.curves.count = chart->x_rows.count;
    struct drawing_look *looks =
        drawing_looks(chart->figure, chart->data, chart->x_rows.items, copy.curves.count, true);
    for (size_t i = 0; i < copy.curves.count; i++) {
        bars[i] = (struct chart_curve){.leader = i, .look.hue = looks[i].hue};
        drawing_add_label(chart->figure, chart->data, &chart->x_column, 1, chart->x_rows.items[i], false,
                          &bars[i].name);
    }

    double height = add_rows(&copy, room, out);
    for (size_t i = 0; i < copy.curves.count; i++) {
        text_free(&bars[i].name);
    }
    mem_free(looks);
    return height;
}
